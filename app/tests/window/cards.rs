//! Direct manipulation: the card beside the selection, the time bar and the menu of views.

use super::*;

fn click(window: &mut Harness<'_, App>, label: &str) {
    window.get_by_role_and_label(Role::Button, label).click();
    window.run();
}

fn last_command(window: &Harness<'_, App>) -> String {
    window.state().state().playback.run().commands.last().unwrap().command.to_string()
}

#[test]
fn a_node_is_isolated_and_written_to_from_its_card() {
    let mut window = harness(DESK, lab());
    window.run();
    window.get_by_label_contains("Node n3").click();
    window.run();
    click(&mut window, "Partition");
    assert!(last_command(&window).starts_with("partition n3"));
    click(&mut window, "Send");
    assert!(last_command(&window).ends_with("list=milk to n3"), "{}", last_command(&window));
    window.get_by_label("Details").click();
    window.run();
    assert!(
        window.query_by_label("Close the card").is_none()
            && window.query_by_label_contains("View: ").is_none()
    );
    window.key_press(Key::Escape);
    window.run();
    window.get_by_label("View: What your fault did");
}

#[test]
fn a_card_can_be_dragged_aside() {
    let mut window = harness(DESK, lab());
    window.run();
    window.get_by_label_contains("Node n3").click();
    window.run();
    let before = window.get_by_label("Details").rect().left_center();
    let grip = before - eframe::egui::vec2(40.0, 0.0);
    window.hover_at(grip);
    window.drag_at(grip);
    let path = [10.0, 20.0, 40.0].map(|up| grip - eframe::egui::vec2(0.0, up));
    path.into_iter().for_each(|at| window.hover_at(at));
    window.drop_at(path[2]);
    window.run();
    let moved = before - window.get_by_label("Details").rect().left_center();
    assert!(moved.x == 0.0 && moved.y >= 30.0, "{moved}");
}

#[test]
fn less_common_faults_are_under_more() {
    let mut window = harness(DESK, lab());
    window.run();
    window.get_by_label_contains("Node n2").click();
    window.run();
    window.get_by_label("Fire the election timer");
    click(&mut window, "More …");
    window.get_by_label("Fire the heartbeat timer");
    assert!(window.query_by_label("Fill the disk").is_none());
    window.get_by_label("Pause for 300 ms").click();
    window.run();
    assert_eq!(last_command(&window), "pause n2 for 300ms");
}

#[test]
fn a_link_is_cut_and_a_message_dropped_from_their_cards() {
    let mut state = lab();
    while state.playback.view().in_flight.is_empty() {
        state.playback.try_step_one_event();
    }
    let message = Selection::Message(state.playback.view().in_flight[0].id);
    let link = Selection::Link(ActorId::node(1), ActorId::node(2));
    let mut window = harness(DESK, state);
    for (selection, button, command) in
        [(message, "Drop", "drop"), (link, "Block only n1 to n2", "partition")]
    {
        window.state_mut().state_mut().apply_action(Action::Select(selection));
        window.run();
        window.get_by_label("Close the card");
        window.get_all_by_label_contains(button).last().unwrap().click();
        window.run();
        assert!(last_command(&window).starts_with(command), "{}", last_command(&window));
    }
}

#[test]
fn every_lab_offers_a_valid_request_on_a_client_s_card() {
    let labs = crate::support::sample_labs(catalog::LABS, &["raft", "2pc", "log", "clocks"]);
    for lab in labs.iter().filter(|lab| lab.about().id != "yours") {
        let mut state = super::lab();
        state.playback = Playback::new(Run::new(*lab));
        state.playback.jump_to(RunPosition::end_of(Time::millis(500)));
        state.apply_action(Action::Select(Selection::Actor(ActorId::client(1))));
        let mut window = harness(DESK, state);
        pass(&mut window, 3);
        // The request itself may be called “Send” too.
        window.get_all_by_role_and_label(Role::Button, "Send").last().unwrap().click();
        pass(&mut window, 2);
        assert_eq!(window.state().state().playback.run().commands.len(), 1, "{}", lab.about().id);
    }
}

#[test]
fn the_time_bar_seeks_and_expands_without_moving_the_play_button() {
    let mut window = harness(DESK, lab());
    window.run();
    let play = window.get_by_label("Play").rect();
    let below_requests =
        window.get_by_label_contains("What clients saw: ").rect().center_bottom() + vec2(0.0, 24.0);
    window.hover_at(below_requests);
    window.drag_at(below_requests);
    window.drop_at(below_requests);
    window.run();
    let (first, last) = window.state().timeline().visible_time_range().unwrap();
    let shown = window.state().state().playback.shown_moment().at.seconds();
    assert!(first == Time::ZERO && (shown - last.seconds() / 2.0).abs() < 0.05, "{shown} of {last}");
    for has_lanes in [true, false] {
        click(&mut window, "Timeline");
        assert_eq!(window.query_by_label("Position in the whole run").is_some(), has_lanes);
        assert_eq!(window.get_by_label("Play").rect(), play);
    }
}

#[test]
fn the_menu_of_views_lists_each_of_the_overview_s_pictures() {
    const OTHER: &str = "Leader elections and client requests";
    let mut window = harness(DESK, lab());
    window.run();
    assert!(window.query_by_label(OTHER).is_none());
    choose(&mut window, "View: Replicated log", "Logs");
    choose(&mut window, "View: Logs", OTHER);
    window.get_by_role_and_label(Role::Image, OTHER);
    assert!(window.state().state().share_link().ends_with("&picture=2"));
}

#[test]
fn the_menu_of_views_offers_the_pictures_that_are_drawn_on_request() {
    let mut window = harness(DESK, lab());
    window.run();
    let mut menu = "View: Replicated log".to_owned();
    for (id, title) in [("history", "The clients' history"), ("progress", "Leaders and requests over time")] {
        choose(&mut window, &menu, title);
        window.get_by_role_and_label(Role::Image, title);
        let state = window.state().state();
        assert!(state.share_link().ends_with(&format!("&picture={id}")));
        assert!(state.playback.overview_diagrams().unwrap().panels.iter().all(|panel| panel.id != id));
        menu = format!("View: {title}");
    }

    choose(&mut window, &menu, "Replicated log");
    window.get_by_role_and_label(Role::Image, "Replicated log");
}

#[test]
fn a_phone_sends_a_request_to_the_selected_node_without_scrolling() {
    let mut state = lab();
    state.apply_action(Action::Select(Selection::Actor(ActorId::node(3))));
    let mut window = harness(PHONE, state);
    window.run();
    click(&mut window, "Send");
    assert!(last_command(&window).ends_with("list=milk to n3"));
}

#[test]
fn a_playing_run_waits_for_a_request_to_the_leader_that_was_just_isolated() {
    for size in [DESK, PHONE] {
        let mut state = lab();
        // Both clients are waiting for the leader, and the run plays too slowly for that to change before the click.
        state.playback = Playback::new(Run::new(catalog::LABS[0]));
        state.playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        assert_eq!(state.playback.view().actors.iter().filter(|it| it.waiting.is_some()).count(), 2);
        state.pace.factor = 0.001;
        let leads = |actor: &sim::view::ActorView| actor.role.is_some_and(|role| role.label == "leader");
        let leader = state.playback.view().actors.iter().find(|it| leads(it)).unwrap().id;
        state.apply_action(Action::Select(Selection::Actor(leader)));
        state.apply_action(Action::Menu(MenuCommand::PlayOrPause));
        let mut window = harness(size, state);
        pass(&mut window, 3);
        // This fails unless the window comes to rest.
        click(&mut window, "Partition");
        assert!(leads(window.state().state().playback.view().actor(leader).unwrap()));
        window.get_by_role_and_label(Role::Button, "Send").click();
        pass(&mut window, 2);
        assert!(
            last_command(&window).ends_with(&format!("to {leader}"))
                && window.state().state().pace.is_playing()
        );
        let playback = &mut window.state_mut().state_mut().playback;
        playback.jump_to(RunPosition::end_of(playback.shown_moment().at + sim::Span::millis(50)));
        let request = playback.timeline().operations.last().unwrap();
        assert!(&*request.label == "write milk" && request.completed.is_none(), "{request:?}");
        assert!(leads(playback.view().actor(leader).unwrap()));
    }
}

#[test]
fn idle_nodes_are_folded_until_one_of_them_is_selected() {
    let mut state = lab();
    state.playback = Playback::new(Run::new(catalog::lab("functions").unwrap()));
    state.playback.jump_to(RunPosition::end_of(Time::millis(5_000)));
    let mut window = harness(DESK, state);
    pass(&mut window, 2);
    assert!(window.query_by_label_contains(" n12").is_none());
    window.get_by_label_contains("Node n10").click();
    pass(&mut window, 3);
    window.get_by_label_contains("Node n12");
}

#[test]
fn no_card_floats_over_a_gallery_run() {
    let has_scene = |failure: &state::pages::gallery::GalleryEntry| {
        let mut window = harness(DESK, lab());
        window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(ActorId::node(2))));
        pass(&mut window, 3);
        window.get_by_label("Close the card");

        let state = window.state_mut().state_mut();
        state.apply_action(Action::PlayFailure(failure.title));
        state.run_frames_until_idle();
        pass(&mut window, 3);
        assert!(window.query_by_label("Close the card").is_none(), "{}", failure.title);
        window.state().scene_rect().is_some()
    };

    // Only in a scene does a card have a place without a selection.
    assert!(state::pages::gallery::all_gallery_failures().any(|failure| has_scene(&failure)));
}

#[test]
fn a_spare_node_offers_to_join_in_every_lab_that_has_spares() {
    let has_spares = |lab: &&&dyn sim::Lab| lab.parameters().iter().any(|setting| setting.id == "spares");
    for lab in catalog::labs().iter().filter(has_spares) {
        let mut state = lab_with(*lab, &["spares=1"]);
        let actors = &state.playback.view().actors;
        let spare = actors.iter().find(|actor| actor.status == ActorStatus::NotStarted).unwrap().id;
        state.apply_action(Action::Select(Selection::Actor(spare)));

        let join =
            lab.verbs().iter().find(|verb| !verb.client && ["add", "join"].contains(&verb.name)).unwrap();
        let title = lab.names().title(sim::names::NameKind::LabCommand, join.name);
        let mut window = harness(DESK, state);
        pass(&mut window, 4);
        assert!(window.query_by_role_and_label(Role::Button, "Start").is_none());
        press(&mut window, &sim::kit::capitalized(&title));
        assert_eq!(status(&window, spare.number()), ActorStatus::Up, "{}", lab.about().id);
    }
}

fn lab_with(lab: &'static dyn sim::Lab, settings: &[&str]) -> State {
    let mut run = Run::new(lab);
    settings.iter().for_each(|setting| run.parameters.assign(setting).unwrap());
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
    state
}

#[test]
fn a_card_shows_a_timer_button_only_if_it_would_have_an_effect() {
    let mut seen = [0, 0];
    for id in ["raft", "sharding", "mapreduce"] {
        let lab = catalog::lab(id).unwrap();
        let actors = lab_with(lab, &[]).playback.view().actors.clone();
        for node in actors.iter().filter(|actor| actor.id.is_node() && actor.status == ActorStatus::Up) {
            let mut state = lab_with(lab, &[]);
            let mut copy = state.playback.fork();
            let fire = format!("fire {} {}", node.id, lab.timers()[0]);
            copy.issue_command(sim::command::parse_command(&fire).unwrap()).unwrap();
            copy.jump_to(RunPosition::end_of(Time::millis(1_100)));
            let has_effect = !copy.trace().timeline.marks.iter().any(|mark| mark.nothing_to_do);

            state.apply_action(Action::Select(Selection::Actor(node.id)));
            let mut window = harness(DESK, state);
            pass(&mut window, 4);
            assert_eq!(window.query_by_label_contains("Fire the ").is_some(), has_effect, "{id}: {fire}");
            seen[usize::from(has_effect)] += 1;
        }
    }
    assert!(seen.iter().all(|count| *count > 0), "{seen:?}");
}

#[test]
fn the_main_settings_and_the_first_pothole_are_in_view_in_every_lab() {
    for lab in testkit::every_nth_unless_deep(catalog::LABS, 4) {
        let mut state = lab_with(*lab, &[]);
        state.apply_action(Action::ShowTab(SidePanelTab::Settings));
        let mut window = harness(LAPTOP, state);
        pass(&mut window, 4);

        let pothole = window.get_by_role_and_label(Role::CheckBox, lab.potholes()[0].title).rect();
        assert!(pothole.bottom() < LAPTOP.y, "{}", lab.about().id);
        if lab.about().id == "raft" {
            assert!(window.get_by_role_and_label(Role::TextInput, "Nodes").rect().top() < pothole.top());
        }
    }
}
