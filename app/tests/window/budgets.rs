//! Keeps the window calm: on a student's laptop, every lab stays within limits on size, text and controls, fresh and after a
//! failure.

use drawing::canvas::overlap::{self, ElementOutline, PaintedElementKind};
use eframe::egui::Rect;
use egui_kittest::kittest::NodeT;
use state::failures::headline::VerdictHeadline;

use super::*;
use crate::support::sample_labs;

const LAPTOP: Vec2 = vec2(1366.0, 650.0);
const MAX_WORDS: usize = 120;
const MAX_CONTROLS: usize = 16;

/// A run of the only lab that has no failure in the gallery, whose program counts duplicated messages twice.
fn failing_program_link(lab: &'static dyn sim::Lab) -> String {
    assert_eq!(lab.about().id, "yours");
    let mut run = Run::new(lab);
    run.parameters.assign("no_deduplication=on").unwrap();
    run.parameters.assign("load=off").unwrap();
    let commands = ["0s link c2 duplicate 100%", "1s add c2 5", "2s heal", "6s read c2"];
    run.commands = commands.map(|text| run::format::text_format::parse_timed_command(text).unwrap()).into();
    let end = RunPosition::end_of(Time::millis(6_500));
    let link = run.to_link(end, None);
    assert!(State::from_link(&link, u64::MAX).unwrap().playback.harm().is_some());
    link
}

/// Each lab and textbook algorithm after three seconds, and then the first of each lab's failures in the gallery.
fn scenes() -> Vec<(String, State)> {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/state/gallery")).unwrap();
    let mut files: Vec<_> = folder.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    let runs: Vec<_> = files.iter().map(|file| std::fs::read_to_string(file).unwrap()).collect();
    let runs: Vec<_> = runs.iter().map(|text| Run::parse(text, catalog::LABS).unwrap()).collect();
    let mut scenes = Vec::new();
    for about in sample_labs(catalog::labs(), &["raft", "dynamo", "yours", "chord"]) {
        let (id, mut state) = (about.about().id, lab());
        state.apply_action(Action::OpenLab(id));
        state.apply_action(Action::Menu(MenuCommand::Pause));
        state.playback.jump_to(RunPosition::end_of(Time::millis(3_000)));
        scenes.push((id.to_owned(), state));
    }
    for about in sample_labs(catalog::LABS, &["raft", "yours"]) {
        let failure = runs.iter().find(|it| it.run.lab_id() == about.about().id);
        let link = failure.map_or_else(|| failing_program_link(about), |it| it.run.to_link(it.shown, None));
        let mut state = State::restore(SavedState::default());
        state.open_startup_link(&format!("#{link}"), false);
        state.run_frames_until_idle();
        if state.program_text().is_some() {
            state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
        }
        scenes.push((format!("{} after a failure", about.about().id), state));
    }
    scenes
}

/// The practice problems that are solved in the workbench, after a second.
fn problem_scenes() -> Vec<(String, State)> {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/practice")).unwrap();
    let mut texts: Vec<_> =
        folder.map(|entry| std::fs::read_to_string(entry.unwrap().path()).unwrap()).collect();
    texts.sort();
    let problems = texts.iter().map(|text| lessons::Assignment::parse("problem.md", text).unwrap());
    let scene = |problem: lessons::Assignment| {
        let (title, mut state) = (problem.title.clone(), lab());
        state.open_assignment(problem);
        state.apply_action(Action::Close);
        state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(1_000))));
        state.run_frames_until_idle();
        (title, state)
    };
    testkit::every_nth_unless_deep(problems.filter(|problem| !problem.has_scenarios()), 6)
        .map(scene)
        .collect()
}

/// The buttons, sliders and tabs within `area`, apart from those that stand for something in the run.
fn controls(window: &Harness<'_, App>, area: Rect, of_run: &[Rect]) -> Vec<String> {
    let all =
        [Role::Button, Role::Slider, Role::Tab].into_iter().flat_map(|role| window.query_all_by_role(role));
    let is_of_run = |rect: Rect| of_run.iter().any(|part| part.contains(rect.center()) && *part != rect);
    let own = all.filter(|node| area.contains(node.rect().center()) && !is_of_run(node.rect()));
    own.map(|node| node.accesskit_node().label().unwrap_or_default()).collect()
}

/// A window under test, and what is wrong with it so far.
struct Audit {
    window: Harness<'static, App>,
    wrong: Vec<String>,
}

impl Audit {
    fn check(&mut self, holds: bool, what: String) {
        self.wrong.extend((!holds).then_some(what));
    }

    fn rect(&self, label: &str) -> Rect {
        self.window.get_by_label(label).rect()
    }

    fn editor(&self) -> Option<Rect> {
        self.window.query_by_role(Role::MultilineTextInput).map(|node| node.rect())
    }

    /// The area of the story: the left column or, beside the editor, the picture's place.
    fn story(&self) -> Rect {
        let cluster = self.rect("Cluster");
        match self.window.query_by_label("Close the story").map(|node| node.rect()) {
            Some(button) if button.left() > cluster.right() => {
                cluster.with_min_x(cluster.right()).with_max_x(button.right() + 8.0)
            }
            Some(_) => Rect::everything_left_of(cluster.left()).with_min_y(cluster.top()),
            None => Rect::NOTHING,
        }
    }

    fn press(&mut self, role: Role, label: &str) {
        self.window.get_by_role_and_label(role, label).click_accesskit();
        pass(&mut self.window, 3);
    }

    fn check_budgets(&mut self) {
        let (cluster, axis, editor) =
            (self.rect("Cluster"), self.rect("Timeline, current time"), self.editor());
        self.check(cluster.height() >= 420.0, format!("the cluster is {cluster}"));
        self.check(editor.is_none_or(|it| it.height() >= 24.0 * 18.0), format!("the editor is {editor:?}"));
        let columns = usize::from(cluster.left() > 1.0) + usize::from(axis.right() < LAPTOP.x - 1.0);
        self.check(columns <= 1, format!("{columns} side columns"));

        // Stories and code do not count.
        let (area, story) =
            (Rect::from_x_y_ranges(cluster.left()..=axis.right(), 0.0..=LAPTOP.y), self.story());
        let mut labels = labels::painted(&self.window.output().shapes);
        labels.retain(|label| label.rect.top() < cluster.top() || area.contains(label.rect.center()));
        labels.retain(|label| !story.contains(label.rect.center()));
        // “A–B” on the time axis is a range of a story's steps.
        let has_letters = |part: &str| part.chars().filter(|letter| letter.is_alphabetic()).count() > 1;
        let is_word = |word: &&str| word.split('–').any(has_letters);
        let words = labels.iter().flat_map(|label| label.text.split_whitespace()).filter(is_word).count();
        self.check(words <= MAX_WORDS, format!("{words} words"));

        // A problem rewords the run's headline. Either form counts as a verdict.
        let state = self.window.state().state();
        let mut headlines = vec![VerdictHeadline::for_consistency(&state.playback)];
        headlines.extend((!state.has_split_verdict()).then(|| state.verdict_headline()));
        let is_verdict = |text: &str| {
            headlines.iter().any(|it| it.words == text || it.short == text) || text.ends_with(" hold")
        };
        let verdicts = labels.iter().filter(|label| is_verdict(&label.text)).count();
        self.check(verdicts == 1, format!("{verdicts} verdicts"));

        let pictures = self.window.query_all_by_role(Role::Image).map(|node| node.rect());
        let of_run: Vec<Rect> = pictures.chain([cluster, axis, story]).collect();
        let controls = controls(&self.window, area, &of_run);
        self.check(controls.len() <= MAX_CONTROLS, format!("controls: {controls:?}"));
    }

    fn check_open_lanes(&mut self) {
        let cluster = self.rect("Cluster");
        self.check(cluster.height() >= 260.0, format!("with lanes, the cluster is {cluster}"));
        let painted = self.window.state().timeline().painted_elements().iter();
        let lanes: Vec<f32> = painted
            .filter_map(|it| match (it.what, it.outline) {
                (PaintedElementKind::Name(_), ElementOutline::Box(rect)) => Some(rect.center().y),
                _ => None,
            })
            .collect();
        let is_spaced = lanes.len() > 1 && lanes.windows(2).all(|pair| pair[1] - pair[0] > 21.9);
        self.check(is_spaced, format!("the lanes are at {lanes:?}"));
    }

    /// Checks all text in the window. Only text within `scrolling` may run past the top or the bottom of its pane.
    fn check_labels(&mut self, place: &str, scrolling: Rect) {
        let mut labels = labels::painted(&self.window.output().shapes);
        let small = labels.iter().filter(|label| label.font_size < 12.0);
        let mut found: Vec<String> = small.map(|label| format!("“{}” is too small", label.text)).collect();
        // Code scrolls in both directions.
        let code = self.editor().map_or(Rect::NOTHING, |editor| editor.expand2(vec2(50.0, 0.0)));
        labels.retain(|label| !code.intersects(label.rect));
        found.extend(labels::defects(&labels, scrolling));
        // A request's bar may be labelled with its wait.
        let requests = self.window.query_by_label_contains("What clients saw: ").map(|node| node.rect());
        let ticks =
            labels.iter().filter(|label| requests.is_none_or(|rows| !rows.contains(label.rect.center())));
        let axes = labels::count_time_axes(&Vec::from_iter(ticks.cloned()));
        found.extend((axes > 1).then(|| format!("{axes} time axes")));

        let app = self.window.state();
        let painted = app.canvas().painted_elements();
        found.extend(overlap::overlapping_pairs(painted).iter().map(|pair| format!("{pair:?} overlap")));
        let is_named = |id| painted.iter().any(|it| it.what == PaintedElementKind::Name(id));
        // One idle node may stand for those after it.
        let folded =
            labels.iter().find_map(|label| label.text.strip_prefix('+')?.strip_suffix(" idle")?.parse().ok());
        let unnamed = app.state().playback.view().actors.iter().filter(|actor| !is_named(actor.id));
        found.extend(unnamed.skip(folded.unwrap_or(0)).map(|actor| format!("{} has no name", actor.id)));
        self.wrong.extend(found.iter().map(|what| format!("{place}, {what}")));
    }

    fn resize(&mut self, size: Vec2) {
        self.window.set_size(size);
        pass(&mut self.window, 3);
    }
}

#[test]
fn every_lab_keeps_to_the_budgets() {
    check_scenes(scenes());
}

#[test]
fn every_problem_keeps_to_the_budgets() {
    check_scenes(problem_scenes());
}

#[test]
fn the_debugger_shows_the_cluster_thirty_lines_and_the_values_together() {
    let mut wrong = Vec::new();
    for (name, state) in [("a program", debugger::problem("bug-raft-read")), ("a lab", lab())] {
        let mut audit = Audit { window: harness(vec2(1366.0, 768.0), state), wrong: Vec::new() };
        audit
            .window
            .state_mut()
            .state_mut()
            .apply_action(Action::Seek(RunPosition::end_of(Time::millis(520))));
        audit.press(Role::Button, "Debug");
        pass(&mut audit.window, 4);
        let (cluster, axis, editor) =
            (audit.rect("Cluster"), audit.rect("Timeline, current time"), audit.editor());
        let [answer, values] = [if editor.is_some() { "Failure" } else { "Verdict" }, "State"]
            .map(|tab| audit.window.get_by_role_and_label(Role::Tab, tab).rect());
        audit.check(cluster.size().min_elem() >= 320.0, format!("the cluster is {cluster}"));
        audit.check(editor.is_none_or(|it| it.height() >= 30.0 * 18.0), format!("the editor is {editor:?}"));
        audit.check(editor.is_some() == (name == "a program"), "the wrong code is shown".to_owned());
        audit.check(answer.left() > cluster.right(), format!("the answer is at {answer}"));
        let has_room = values.top() >= cluster.bottom() && axis.top() - values.top() >= 280.0;
        audit.check(has_room, format!("the values are at {values}"));
        audit.check_labels("on a laptop", Rect::EVERYTHING);
        // A long value is shortened until it is expanded.
        audit.wrong.retain(|what| !what.ends_with("is shortened"));
        wrong.extend(audit.wrong.iter().map(|what| format!("{name}: {what}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn check_scenes(scenes: Vec<(String, State)>) {
    let mut wrong = Vec::new();
    for (name, state) in scenes {
        let mut audit = Audit { window: harness(LAPTOP, state), wrong: Vec::new() };
        pass(&mut audit.window, 2);
        leave_scene(&mut audit.window);
        audit.check_budgets();
        audit.check_labels("on a laptop", audit.story());

        audit.press(Role::Button, "Timeline");
        audit.check_open_lanes();
        // The picture may be taller than the space that the lanes leave.
        audit.check_labels("with lanes", Rect::EVERYTHING);
        audit.press(Role::Button, "Timeline");

        audit.resize(vec2(1920.0, 1080.0));
        audit.check_labels("on a large screen", audit.story());

        audit.resize(PHONE);
        if audit.window.query_by_role_and_label(Role::Tab, "Story").is_some() {
            audit.press(Role::Tab, "Story");
            audit.check_labels("in a phone's story", Rect::everything_below(audit.rect("Cluster").bottom()));
        }
        // A puzzle may open on its message diagram, which then takes the picture's tab.
        let shows_messages = audit.window.state().state().active_view_id() == "Messages";
        audit.press(Role::Tab, if shows_messages { "Messages" } else { "Overview" });
        audit.check_labels("on a phone", Rect::everything_below(audit.rect("Cluster").bottom()));
        wrong.extend(audit.wrong.iter().map(|what| format!("{name}: {what}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn views_panels_and_node_faults_are_within_two_actions() {
    for about in testkit::every_nth_unless_deep(catalog::LABS, 13) {
        let mut state = lab();
        state.playback = Playback::new(Run::new(*about));
        state.playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        let pictures = state.playback.overview_diagrams().unwrap().clone();
        let views = pictures.panels.iter().map(|it| it.title.as_str()).chain(["Charts", "Rules"]).collect();
        let panels = [
            MenuCommand::ShowLabSettings,
            MenuCommand::ShowCommandList,
            MenuCommand::SendRequest,
            MenuCommand::SearchForViolation,
            MenuCommand::CompareSideBySide,
        ];
        let mut window = harness(LAPTOP, state);
        for (first, seconds) in [
            ("View: ", views),
            (about.about().title, panels.map(|it| it.entry().label).to_vec()),
            ("Node n1,", vec!["Crash", "Pause", "Partition", "Slow", "Clock", "Disk", "Details"]),
        ] {
            let controls = |window: &Harness<'_, App>| -> Vec<String> {
                let nodes =
                    [Role::Button, Role::Link].into_iter().flat_map(|role| window.query_all_by_role(role));
                nodes.filter_map(|node| node.accesskit_node().label()).collect()
            };
            let opener = controls(&window).into_iter().find(|label| label.starts_with(first)).expect(first);
            window.get_by_role_and_label(Role::Button, &opener).click();
            pass(&mut window, 4);
            let offered = controls(&window);
            for second in seconds {
                assert!(
                    offered.iter().any(|label| label.starts_with(second)),
                    "“{second}” is not in {offered:?}"
                );
            }
            window.key_press(Key::Escape);
            pass(&mut window, 2);
        }
    }
}
