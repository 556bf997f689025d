//! Incidents and design briefs in the window: what they hide, and how a learner fails and wins them.

use eframe::egui::{Role, Theme};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use lessons::Assignment;
use lessons::assignment::audit::marked_incident_log;
use lessons::assignment::format::practice::built_in_text;
use lessons::assignment::observations::Observations;
use run::{Playback, Run};
use sim::{RunPosition, Time};
use state::storage::saved_state::SavedState;
use state::{State, palette_search};
use window::App;

use super::{DESK, PHONE, harness, snapshot, until};

fn incident_text() -> &'static str {
    built_in_text("incident-old-plan").unwrap()
}

fn brief_text() -> &'static str {
    built_in_text("design-shopping-cart").unwrap()
}

fn opened(text: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("problem.md", text).unwrap());
    state.run_frames_until_idle();
    state
}

fn press(window: &mut Harness<'_, App>, role: Role, label: &str) {
    window.get_by_role_and_label(role, label).click_accesskit();
    window.run_steps(3);
}

fn start_typing(window: &mut Harness<'_, App>, field: &str, text: &str) {
    window.get_by_role_and_label(Role::TextInput, field).focus();
    window.run_steps(2);
    window.key_press_modifiers(eframe::egui::Modifiers::COMMAND, eframe::egui::Key::A);
    window.get_by_role_and_label(Role::TextInput, field).type_text(text);
}

fn type_in(window: &mut Harness<'_, App>, field: &str, text: &str) {
    start_typing(window, field, text);
    window.key_press(eframe::egui::Key::Enter);
    window.run_steps(3);
}

fn finish_test(window: &mut Harness<'_, App>, button: &str) {
    press(window, Role::Button, button);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
}

/// Everything in the accessibility tree and everything that is painted as text.
fn all_text(window: &Harness<'_, App>) -> String {
    let of_node = |node: egui_kittest::Node<'_>| {
        let node = node.accesskit_node();
        [node.label(), node.value(), node.description()]
    };
    let painted = window.output().shapes.iter().filter_map(|it| match &it.shape {
        eframe::egui::Shape::Text(text) => Some(text.galley.text().to_owned()),
        _ => None,
    });
    window.query_all_by(|_| true).flat_map(of_node).flatten().chain(painted).collect::<Vec<_>>().join("\n")
}

/// What each tab of the console shows, at the start of the incident and at its middle.
fn console_text(text: &str) -> String {
    let mut window = harness(DESK, opened(text));
    let middle = Assignment::parse("problem.md", text).unwrap().given.unwrap().run.end.seconds() / 2.0;
    window.run_steps(2);
    let mut seen = all_text(&window);
    for tab in ["Clients", "Logs", "Nodes"] {
        press(&mut window, Role::Tab, tab);
        for seconds in [0.0, middle] {
            type_in(&mut window, "Time in seconds", &seconds.to_string());
            seen += &all_text(&window);
        }
    }
    seen
}

/// The texts that would give the answer away: the hidden parts of the file, and what the workbench says about the run.
fn secrets(assignment: &Assignment) -> Vec<String> {
    let (scheme, given) = (assignment.scheme(), &assignment.given.as_ref().unwrap().run);
    let mut secrets = vec![scheme.practice.debrief.clone(), scheme.practice.source.clone()];
    secrets.extend(scheme.practice.clues.iter().cloned());
    secrets.extend(scheme.incident.causes.iter().filter_map(|cause| cause.rebuttal.clone()));
    secrets.extend(scheme.incident.remedies.iter().map(|remedy| remedy.text.clone()));
    secrets.extend(scheme.scenarios.all().iter().map(|scenario| scenario.title.clone()));
    for setting in given.parameters.non_default_assignments() {
        secrets.extend([setting.to_string(), setting]);
    }
    let mut playback = Playback::new(scheme.scenarios.all()[0].run(given, 0).unwrap());
    for timed in playback.run().commands.clone() {
        secrets.extend(timed.command.is_fault().then(|| format!("{} {}", timed.at, timed.command)));
        playback.jump_to(RunPosition::end_of(timed.at.at));
        secrets.extend(playback.view().broken.iter().map(|fault| fault.text.clone()));
    }
    playback.jump_to(RunPosition::end_of(given.end));
    secrets.extend(playback.view().broken.iter().map(|fault| fault.text.clone()));
    secrets.extend(playback.first_violated_guarantee().map(|(_, violation)| violation.sentence.clone()));
    secrets
}

/// What search, the page's JSON and the readable part of the URL say.
fn outside_the_page(state: &State) -> String {
    let entries = palette_search::all_entries(state);
    let entries: Vec<_> = entries.iter().map(|entry| (&entry.label, &entry.description)).collect();
    let url = state.url_fragment().unwrap();
    let names_problem =
        |part: &str| ["assignment=", "problem=", "resume="].iter().any(|it| part.starts_with(it));
    let readable: Vec<_> =
        url.split('&').filter(|part| !names_problem(part) && *part != "screen=workbench").collect();
    let run = readable.first().filter(|link| !link.is_empty());
    let lab = Run::new(state.lab());
    assert!(run.is_none_or(|link| Run::from_link(link, catalog::labs()).unwrap().run == lab), "{url}");
    format!("{entries:?} {} {:?}", state.state_json(), readable[run.iter().count()..].concat())
}

#[test]
fn no_incident_gives_its_answer_away() {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/practice")).unwrap();
    let mut incidents =
        Vec::from_iter(folder.map(|entry| std::fs::read_to_string(entry.unwrap().path()).unwrap()));
    incidents.retain(|text| Assignment::parse("problem.md", text).unwrap().scheme().incident.is_defined());
    assert_eq!(incidents.len(), 12);
    for text in testkit::pick_by_test_depth(vec![incident_text().to_owned()], incidents) {
        let assignment = Assignment::parse("problem.md", &text).unwrap();
        let (title, on_screen) = (&assignment.title, console_text(&text));
        let mut observations = Observations::of_incident(&assignment, &[]).unwrap();
        let seconds = (0..=observations.end().seconds() as u64).map(|second| Time::millis(1_000 * second));
        let nodes: Vec<_> = seconds.map(|time| observations.nodes_at(time)).collect();
        let reachable = format!("{on_screen} {:?} {nodes:?}", observations.log());
        for secret in secrets(&assignment) {
            assert!(!reachable.contains(&secret), "{title}: “{secret}” can be seen");
        }
        // An incident in the same lab with another cause, other settings and no faults must look the same from outside.
        let lab = assignment.given.as_ref().unwrap().run.lab_id();
        let decoy = format!(
            "---\ntitle: {title}\nlab: {lab}\nfor: 1s\nscenario: S\nrequire: up(n1) | Up\ncause: A\nrival: B | b\nrival: C | c\n\
             evidence: up(n1)\nremedy: D | latency_max=50ms\nremedy: E | latency_max=60ms\n---\n"
        );
        assert_eq!(outside_the_page(&opened(&text)), outside_the_page(&opened(&decoy)), "{title}");
    }
}

#[test]
fn the_correct_cause_looks_like_its_rivals() {
    let swapped = incident_text()
        .replace(
            "cause: A replica that had not received the write took over as the leader",
            "rival: A replica that had not received the write took over as the leader | No",
        )
        .replacen(
            "rival: A follower served the read from a snapshot that predated the write |",
            "cause: A follower served the read from a snapshot that predated the write\nclue:",
            1,
        );
    assert_ne!(swapped, incident_text());
    assert_eq!(console_text(&swapped), console_text(incident_text()));
}

#[test]
fn an_incident_is_failed_and_then_won() {
    let assignment = Assignment::parse("problem.md", incident_text()).unwrap();
    let (log, causes) = (marked_incident_log(&assignment).unwrap(), assignment.scheme().incident.causes);
    for size in [DESK, PHONE] {
        let mut window = harness(size, opened(incident_text()));
        window.run_steps(2);
        let show_task =
            |window: &mut Harness<'_, App>| (size == PHONE).then(|| press(window, Role::Tab, "Task"));
        let mut submit = |is_evidence: bool, is_cause: bool, reply: &str| {
            let (line, _) = log
                .iter()
                .find(|(line, it)| *it == is_evidence && line.actor.is_node() && line.at > Time::millis(900))
                .unwrap();
            press(&mut window, Role::Tab, "Logs");
            type_in(&mut window, "Filter the lines", &line.text);
            press(&mut window, Role::RadioButton, &format!("{}   {}", line.at, line.text));
            show_task(&mut window);
            let cause = causes.iter().find(|cause| cause.rebuttal.is_none() == is_cause).unwrap();
            press(&mut window, Role::RadioButton, &cause.text);
            press(&mut window, Role::Button, "Submit the diagnosis");
            window.get_by_label(reply);
        };
        submit(false, true, "That line does not show the cause");
        submit(true, false, "Right line, wrong cause");
        submit(true, true, "Correct diagnosis");
        press(&mut window, Role::RadioButton, "Send every read to the leader");
        finish_test(&mut window, "Test the remedy");
        window.get_by_label_contains("Not yet");
        press(&mut window, Role::RadioButton, "Commit each write on a majority across three eastern zones");
        finish_test(&mut window, "Test the remedy");
        window.get_by_label("Solved in 4 attempts");
        press(&mut window, Role::Link, "Replay the incident with nothing hidden");
        until(&mut window, |state| state.seek_progress.is_none());
        assert_eq!(
            window.state().state().playback.run().parameters,
            assignment.given.as_ref().unwrap().run.parameters
        );
    }
}

#[test]
fn an_experiment_adds_a_command_but_cannot_repair_anything() {
    let mut window = harness(DESK, opened(incident_text()));
    window.run_steps(2);
    press(&mut window, Role::Tab, "Nodes");
    type_in(&mut window, "Time in seconds", "2");
    for command in ["heal", "set reads=leader"] {
        type_in(&mut window, "Command for the experiment", command);
        window.get_by_label("That command was not accepted");
    }
    type_in(&mut window, "Command for the experiment", "crash n5");
    window.get_by_label("n5: Does not respond");
    press(&mut window, Role::Link, "Back to the real incident");
    assert!(window.query_by_label("n5: Does not respond").is_none());
}

#[test]
fn a_miss_opens_as_a_run_and_the_design_survives_a_reload() {
    let mut window = harness(DESK, opened(brief_text()));
    window.run_steps(2);
    type_in(&mut window, "Write quorum (W)", "many");
    window.get_by_label("That value was not accepted");
    type_in(&mut window, "Write quorum (W)", "3");
    finish_test(&mut window, "Test the design");
    window.query_all_by_label_contains("Open this run").next().unwrap().click_accesskit();
    window.run_steps(3);
    assert!(!window.state().state().playback.run().commands.is_empty());
    let saved = SavedState::from_json(&window.state().state().to_saved_state().to_json()).unwrap();
    press(&mut window, Role::Button, "Back to the problem");
    window.get_by_label_contains("Not yet");

    let mut window = harness(DESK, State::restore(saved));
    window.run_steps(2);
    press(&mut window, Role::Button, "Continue");
    assert_eq!(
        window.get_by_role_and_label(Role::TextInput, "Write quorum (W)").value().as_deref(),
        Some("3")
    );
}

#[test]
fn the_failure_of_a_bug_problem_offers_only_its_authors_clues() {
    let text = built_in_text("bug-duplicate-id").unwrap().replace("self.limit on n1", "`self.limit` on n1");
    let mut state = opened(&text);
    state.apply_action(actions::Action::Close);
    let mut window = harness(DESK, state);
    window.run_steps(2);
    window.get_by_label("Debug").click();
    window.run_steps(2);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
    assert!(window.query_by_label("Help me find my bug").is_none());
    press(&mut window, Role::Link, "Show a clue");
    window.get_by_label_contains("and self.limit on n1");
    window.get_by_role_and_label(Role::Link, "Show another clue");
}

#[test]
fn a_reloaded_puzzle_keeps_its_clue_and_offers_another_tabs_copy() {
    let [mut state, other] = ["partition n3", "crash n1"].map(|command| {
        let mut state = opened(built_in_text("two-bullies").unwrap());
        state.apply_action(actions::Action::Do(sim::command::parse_command(command).unwrap()));
        state.run_frames_until_idle();
        state
    });
    state.saved.merge_from(&other.saved);
    let address = state.remember_url_fragment().unwrap();
    let mut window = harness(DESK, state);
    window.run_steps(2);
    press(&mut window, Role::Link, "Show a clue");

    let mut reloaded = State::restore(window.state().state().to_saved_state());
    reloaded.open_startup_link(&address, true);
    let mut window = harness(DESK, reloaded);
    window.run_steps(3);
    window.get_by_label("1 command (par 1)");
    window.get_by_role_and_label(Role::Button, "Play");
    window.get_by_label_contains("Clue: ");
    press(&mut window, Role::Link, "Restore copy 1 (unfinished, 1 command)");
    assert_eq!(window.state().state().playback.run(), other.playback.run());
    press(&mut window, Role::Button, "Start again");
    assert!(window.state().state().playback.run().commands.is_empty());
}

#[test]
fn a_student_can_change_their_id() {
    let text = "---\ntitle: T\nvary: a = n1 n2\nlab: raft\ngoal: down({a})\nstudent: ada\n---\nCrash {a}.\n";
    let mut window = harness(DESK, opened(text));
    window.run_steps(2);
    press(&mut window, Role::Link, "Use another ID");
    type_in(&mut window, "Username or email address", "ben");
    window.get_by_label("This is the variant for ben.");
}

#[test]
fn clicking_the_test_button_tests_the_value_that_is_being_typed() {
    let mut window = harness(DESK, opened(brief_text()));
    window.run_steps(2);
    for (value, reply) in [("many", "That value was not accepted"), ("3", "Not yet")] {
        start_typing(&mut window, "Write quorum (W)", value);
        window.run_steps(2);
        window.get_by_label("Test the design").click();
        window.run_steps(3);
        window.state_mut().state_mut().run_frames_until_idle();
        window.run_steps(3);
        window.get_by_label_contains(reply);
    }
}

#[test]
fn a_puzzles_card_and_task_are_beside_the_run() {
    let mut window = harness(DESK, opened(built_in_text("paid-for-nothing").unwrap()));
    window.run_steps(2);
    press(&mut window, Role::Button, "Start");
    let cluster = window.get_by_label("Cluster").rect();
    press(&mut window, Role::Button, "Link n1-n2");
    assert_eq!(window.get_by_label("Cluster").rect(), cluster);
    for label in ["Hold messages", "Task: Paid for nothing"] {
        assert!(window.get_by_label(label).rect().right() <= cluster.left(), "{label}");
    }
}

#[test]
fn on_a_phone_a_new_selection_starts_in_view_and_moves_no_tab() {
    use actions::{Action, Selection, SidePanelTab};
    let mut state = opened(built_in_text("free-money").unwrap());
    state.apply_action(Action::Close);
    let mut window = harness(PHONE, state);
    let select = |window: &mut Harness<'_, App>, selection| {
        for action in [Action::Select(selection), Action::ShowTab(SidePanelTab::Inspector)] {
            window.state_mut().state_mut().apply_action(action);
        }
        window.run_steps(5);
        window.get_by_role_and_label(Role::Tab, "Node").rect()
    };
    let [n1, n2] = [1, 2].map(sim::ActorId::node);
    let tab = select(&mut window, Selection::Actor(n2));
    window.get_by_label("What can n2 know?").scroll_down();
    window.run_steps(30);
    assert_eq!(select(&mut window, Selection::Link(n1, n2)), tab);
    assert!(window.get_by_label("Link between n1 and n2").rect().top() >= tab.bottom());
}

#[test]
fn the_first_tap_on_a_field_places_its_cursor() {
    use eframe::egui::{Event, PointerButton, TouchDeviceId, TouchId, TouchPhase, vec2};
    let mut window = harness(DESK, opened(built_in_text("design-failure-detector").unwrap()));
    window.run_steps(3);
    let pos = window.get_all_by_role(Role::TextInput).next().unwrap().rect().left_center() + vec2(4.0, 0.0);
    for (phase, pressed) in [(TouchPhase::Start, true), (TouchPhase::End, false)] {
        window.input_mut().events.extend([
            Event::Touch { device_id: TouchDeviceId(0), id: TouchId(0), phase, pos, force: None },
            Event::PointerButton {
                pos,
                button: PointerButton::Primary,
                pressed,
                modifiers: Default::default(),
            },
        ]);
    }
    window.run_steps(3);
    window.event(Event::Text("2".to_owned()));
    window.run_steps(2);
    assert_eq!(window.get_all_by_role(Role::TextInput).next().unwrap().value().as_deref(), Some("21s"));
}

#[test]
fn a_missed_limit_opens_with_its_chart_and_no_green_badge() {
    let mut window = harness(DESK, opened(brief_text()));
    window.run_steps(2);
    finish_test(&mut window, "Test the design");
    window.query_all_by_label_contains("Open this run").next().unwrap().click_accesskit();
    window.run_steps(3);
    let state = window.state_mut().state_mut();
    state.run_frames_until_idle();
    assert_eq!(state.verdict_headline().words, "Requirement missed");
    assert!(state.selected_chart_ids()[0].starts_with("measure "));
}

#[test]
fn matches_the_snapshots() {
    snapshot("incident", DESK, Theme::Dark, opened(incident_text()));
    snapshot("design-brief", PHONE, Theme::Light, opened(brief_text()));
}
