//! Tests a program that adds the labs and the lesson from the guide in `web/manual/rust-lab.md`.
//!
//! Labs are registered for a whole process, so this test has its own executable. With [`ROLE`] set, the executable is the program
//! under test. Otherwise it runs the checks, and starts itself for each command.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a panic here is a test failure")]

#[path = "../../../protocols/sim/tests/protocol_macro/backup.rs"]
mod backup;
#[path = "../../../protocols/sim/tests/protocol_macro/extended.rs"]
mod extended;
#[path = "../../../tests/guide/lab.rs"]
mod primary;

use std::path::Path;
use std::process::{Command, ExitCode};

use actions::Page;
use actions::{Action, Overlay, Selection, SidePanelTab};
use eframe::egui::accesskit::Role;
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use serde_json::Value;
use sim::{ActorId, LabList, RunPosition, Time};
use state::storage::saved_state::SavedState;
use state::{State, palette_search};
use window::App;

/// The environment variable that makes this executable act as the program.
const ROLE: &str = "POTHOLES_OWN_LAB";
const LABS: &LabList = &[&backup::LAB, &primary::LAB, &extended::LAB];
const LESSON: &str = include_str!("stale-read.md");
const LESSONS: &[(&str, &str)] = &[("stale-read", LESSON)];

/// A lesson for the minimal lab, which has no revision, names or view.
const MINIMAL_LESSON: &str = "---\ntitle: Mine\nlab: backup\n---\n## Partition {#cut}\nPartition n1 from n2.\nfirst: wait 1s\n\
    do: partition n1 | n2\nuntil: cut(n1, n2) and broken(linearizable)\nwaiting: a stale read\nhint 20s: offer\n";

fn main() -> ExitCode {
    match std::env::var(ROLE).as_deref() {
        Ok("program") => return potholes::main_with_labs_and_lessons(LABS, LESSONS),
        Ok("duplicate") => return potholes::main_with_labs(&[&backup::LAB, &backup::LAB]),
        Ok("misspelt") => return potholes::main_with_labs(&[&misspelt::LAB]),
        _ => {}
    }
    // Follow the standard harness in treating arguments as filters.
    let filters: Vec<String> = std::env::args().skip(1).filter(|arg| !arg.starts_with('-')).collect();
    let tests = [
        ("own_lab::commands", commands as fn(&Path)),
        #[cfg(all(unix, not(target_os = "macos")))]
        ("own_lab::commands_of_the_guide", commands_of_the_guide),
        ("own_lab::links_and_run_files", links_and_run_files),
        ("own_lab::lessons_and_grading", lessons_and_grading),
        ("own_lab::second_pothole", second_pothole),
        ("own_lab::pictures", pictures),
        ("own_lab::bad_ids", bad_ids),
        ("own_lab::window", window),
    ];
    let scratch = tempfile::tempdir().unwrap();
    let folder = scratch.path();
    for (name, test) in tests {
        if filters.is_empty() || filters.iter().any(|filter| name.contains(filter)) {
            test(folder);
            println!("test {name} ... ok");
        }
    }
    ExitCode::SUCCESS
}

/// Runs the program in a folder, asserts its exit code, and returns its standard output followed by its standard error.
fn run_as(role: &str, folder: &Path, args: &[&str], code: i32) -> String {
    let mut command = Command::new(std::env::current_exe().unwrap());
    let output = command.env(ROLE, role).current_dir(folder).args(args).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{args:?}\n{text}");
    text
}

fn run(folder: &Path, args: &[&str], code: i32) -> String {
    run_as("program", folder, args, code)
}

fn run_json(folder: &Path, args: &[&str], code: i32) -> Value {
    let text = run(folder, &[args, &["--json"]].concat(), code);
    serde_json::Deserializer::from_str(&text).into_iter().next().unwrap().unwrap()
}

/// Runs `break`, which must find a violation. At quick depth, it searches short runs.
fn search(folder: &Path, args: &[&str]) -> String {
    let length = testkit::pick_by_test_depth(vec!["--for", "500ms"], Vec::new());
    run(folder, &[&["break"][..], args, &length[..]].concat(), 1)
}

fn commands(folder: &Path) {
    let list = run(folder, &["labs"], 0);
    assert!(["raft", "backup", "Primary-backup register"].iter().all(|lab| list.contains(lab)), "{list}");
    assert!(run(folder, &["lab", "backup"], 0).contains("Linearizability"));
    assert!(run(folder, &["lab", "primary"], 0).contains("read_from_backup"));
    let sweep = |lab, code| run(folder, &["sweep", lab, "--seeds", "0..3", "--chaos", "high"], code);
    assert!(sweep("backup", 1).contains("run backup --seed"));
    sweep("primary", 0);
    search(folder, &["backup", "--save", "broken.txt"]);
    run(folder, &["replay", "broken.txt"], 1);
    let report = run(folder, &["run", "backup", "--for", "2s", "--at", "1s partition n1 | n2"], 1);
    assert!(report.contains("a bug in the lab “backup”") && !report.contains("bug in Potholes"), "{report}");
}

/// There is no display, so a command that would open the window passes if it reports that.
#[cfg(all(unix, not(target_os = "macos")))]
fn commands_of_the_guide(folder: &Path) {
    std::fs::create_dir_all(folder.join("src")).unwrap();
    std::fs::write(folder.join("src/stale-read.md"), LESSON).unwrap();
    let guide = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/rust-lab.md");
    let mut guide = std::fs::read_to_string(guide).unwrap();
    if !testkit::is_deep_test_run() {
        guide = guide.replace("--seeds 0..50", "--seeds 0..3").replace("-- break ", "-- break --for 500ms ");
    }
    let run = |arguments: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("unset DISPLAY WAYLAND_DISPLAY WAYLAND_SOCKET; \"$0\" {arguments}")]);
        let shell = shell.arg(std::env::current_exe().unwrap()).env(ROLE, "program").current_dir(folder);
        let output = shell.output().unwrap();
        let code = output.status.code().unwrap();
        assert!(
            code != 2 || String::from_utf8_lossy(&output.stderr).contains("there is no display"),
            "{output:?}"
        );
        code
    };
    let codes = Vec::from_iter(guide.lines().filter_map(|line| line.strip_prefix("cargo run -- ")).map(run));
    assert_eq!(codes, [2, 0, 1, 1, 1, 0, 0, 2, 2]);
}

fn links_and_run_files(folder: &Path) {
    let args = ["run", "backup", "--for", "2s", "--at", "1s partition n1 | n2", "--save", "run.txt"];
    let original = run_json(folder, &args, 1);
    let saved = run::Run::parse(&std::fs::read_to_string(folder.join("run.txt")).unwrap(), LABS).unwrap();
    let link = format!("#{}", saved.run.to_link(saved.shown, saved.digest));
    assert!(original["trace_hash"].is_string());
    for source in ["run.txt", &link] {
        assert_eq!(run_json(folder, &["replay", source], 1)["trace_hash"], original["trace_hash"]);
    }
}

fn lessons_and_grading(folder: &Path) {
    std::fs::write(folder.join("mine.md"), MINIMAL_LESSON).unwrap();
    let report = run(folder, &["lesson", "check", "stale-read", "mine.md"], 0);
    assert!(!report.contains("warning"), "{report}");
    // `grade` opens the submission in a worker process, which must know the lab too.
    let assignment = "---\ntitle: Stale\nlab: backup\nfor: 2s\nbreaks: linearizable\nsolution: 1s partition n1 | n2\n---\nBreak it.\n";
    std::fs::write(folder.join("homework.md"), assignment).unwrap();
    run(folder, &["run", "homework.md", "--at", "500ms partition n1 | n2", "--save", "answer.txt"], 1);
    run(folder, &["grade", "--assignment", "homework.md", "answer.txt"], 0);
}

/// The second of a lab's potholes is found, blamed with its rule, and shared.
fn second_pothole(folder: &Path) {
    let story = search(folder, &["extended", "--set", "read_from_backup=on", "--save", "added.txt"]);
    assert!(story.contains("Read from the backup") && story.contains("The backup may lag"), "{story}");
    let saved = run::Run::parse(&std::fs::read_to_string(folder.join("added.txt")).unwrap(), LABS).unwrap();
    run(folder, &["replay", &format!("#{}", saved.run.to_link(saved.shown, saved.digest))], 1);
}

fn pictures(folder: &Path) {
    let picture = |source: &[&str]| {
        run(folder, &[&["picture", "--size", "640x480", "-o", "window.png"], source].concat(), 0);
        image::open(folder.join("window.png")).unwrap().into_rgba8()
    };
    let lab = picture(&["--open", "backup", "--for", "1s"]);
    assert_eq!(lab.dimensions(), (640, 480));
    assert!(lab != picture(&["--open", "stale-read"]), "the lab and the lesson look the same");
}

fn bad_ids(folder: &Path) {
    let message = run_as("duplicate", folder, &["labs"], 2);
    assert!(message.contains("there is already a lab with the ID “backup”"), "{message}");
    let message = run_as("misspelt", folder, &["labs"], 2);
    assert!(message.contains("claims the guarantee “linearisible”, but no"), "{message}");
    let error = catalog::register_labs(&[&invalid::LAB]).unwrap_err();
    assert_eq!(error, catalog::LabRegistrationError::InvalidId("My lab"));
    assert_eq!(
        catalog::register_labs(&[catalog::LABS[0]]),
        Err(catalog::LabRegistrationError::DuplicateId("raft"))
    );
}

mod misspelt {
    use sim::prelude::*;

    #[derive(Clone, Debug)]
    pub struct Misspelt;

    #[sim::protocol(id = "misspelt", model = "register")]
    #[guarantees("linearisible")]
    impl Protocol for Misspelt {
        type Actor = ();
        type Message = crate::backup::Message;

        fn start(_: &(), _: RecoveryInfo, _: &mut Context<'_>) {}
        fn handle(_: &mut (), _: Event, _: &mut Context<'_>) {}
    }
}

mod invalid {
    use sim::prelude::*;

    #[derive(Clone, Debug)]
    pub struct Invalid;

    #[sim::protocol(id = "My lab")]
    impl Protocol for Invalid {
        type Actor = ();
        type Message = crate::backup::Message;

        fn start(_: &(), _: RecoveryInfo, _: &mut Context<'_>) {}
        fn handle(_: &mut (), _: Event, _: &mut Context<'_>) {}
    }
}

/// The home page and search offer the additions, and every panel can show a violation in the minimal lab.
fn window(_: &Path) {
    catalog::register_labs(LABS).unwrap();
    lessons::register_lessons(LESSONS).unwrap();
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(run::Playback::new(run::Run::new(catalog::LABS[0])), saved);
    state.apply_action(Action::OpenText("#lessons=electives".to_owned()));
    for title in ["Primary-backup register", "Reading from a backup"] {
        assert!(
            palette_search::search_entries(&state, title, &palette_search::all_entries(&state))
                .iter()
                .any(|entry| entry.label == title)
        );
    }
    let mut window = Harness::builder().with_size([1280.0, 800.0]).build_eframe(move |cc| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state)
    });
    window.run_steps(3);
    window.get_by_role_and_label(Role::Button, "Reading from a backup");
    window.state_mut().state_mut().apply_action(Action::Navigate(Page::Labs));
    window.run_steps(3);
    window.get_by_role_and_label(Role::Button, "backup").click_accesskit();
    window.run_steps(3);
    let state = window.state_mut().state_mut();
    assert_eq!(state.playback.run().lab_id(), "backup");
    state.apply_action(Action::Do(sim::command::parse_command("partition n1 | n2").unwrap()));
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(2_000))));
    state.run_frames_until_idle();
    assert!(state.playback.has_violation());
    let tabs = [
        SidePanelTab::Inspector,
        SidePanelTab::LabSpecificViews,
        SidePanelTab::Verdict,
        SidePanelTab::Commands,
        SidePanelTab::Settings,
        SidePanelTab::ClientRequests,
        SidePanelTab::ViolationSearch,
    ];
    let strips = state.view_tab_ids().into_iter().map(|strip| Action::ShowView(strip.to_owned()));
    let actors = [ActorId::node(1), ActorId::client(1)].map(|id| Action::Select(Selection::Actor(id)));
    let pages = [Overlay::UserViolationList, Overlay::Glossary, Overlay::Figures, Overlay::ConsistencyModels]
        .map(Action::Open);
    for action in actors.into_iter().chain(tabs.map(Action::ShowTab)).chain(strips).chain(pages) {
        window.state_mut().state_mut().apply_action(action);
        window.run_steps(2);
    }
    assert_eq!(window.state().state().playback.run().lab_id(), "backup");

    // An outside lab has no source code to show, even for a pothole that is switched on.
    let mut run = run::Run::new(LABS[1]);
    run.parameters.assign(LABS[1].potholes()[0].set).unwrap();
    let state = window.state_mut().state_mut();
    *state = State::new(run::Playback::new(run), state.saved.clone());
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    window.run_steps(3);
    window.get_by_role_and_label(Role::Link, "Break it for me");
    assert!(window.query_by_label_contains("Show the code").is_none());

    // Each pothole has a switch.
    let state = window.state_mut().state_mut();
    *state = State::new(run::Playback::new(run::Run::new(&extended::LAB)), state.saved.clone());
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    window.run_steps(3);
    window.get_by_role_and_label(Role::CheckBox, "Read from the backup").click_accesskit();
    window.run_steps(3);
    window.get_by_role_and_label(Role::Link, "Break it for me");
}
