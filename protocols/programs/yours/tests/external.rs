//! External programs, tested with a fake process that runs in the test itself.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use serde_json::{Value as Json, json};
use sim::command::chaos::ChaosLevel;
use sim::lab::RunSetup;
use sim::trace::timeline_data::OperationOutcome;
use sim::{ProgramSource, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, high_chaos_run, run_to_end};
use yours::LAB;
use yours::external::{self, Launcher, Process, ProcessInput, ProcessOutput, ProgramDescription};

/// How a fake process departs from generating unique IDs correctly.
#[derive(Clone, Copy, PartialEq)]
enum Behaviour {
    Correct,
    /// Does not save its counter, so it repeats IDs after a restart.
    Forgetful,
    /// Logs how many processes were started before it.
    Nondeterministic,
    /// Answers `init` only after an alarm.
    SlowStart,
    Silent,
    /// Prints this line when it gets a request.
    Prints(&'static str),
    Exits,
}

#[derive(Clone)]
struct FakeProgram {
    behaviour: Behaviour,
    launch_count: Arc<AtomicU64>,
}

struct FakeProcess {
    behaviour: Behaviour,
    launch_number: u64,
    id: Json,
    counter: u64,
    /// The replies to send once the disk has answered, oldest first.
    waiting_replies: Vec<String>,
}

impl Launcher for FakeProgram {
    fn launch(&self, _: u64) -> Result<Box<dyn Process>, String> {
        let launch_number = self.launch_count.fetch_add(1, Ordering::Relaxed);
        let behaviour = self.behaviour;
        Ok(Box::new(FakeProcess {
            behaviour,
            launch_number,
            id: Json::Null,
            counter: 0,
            waiting_replies: Vec::new(),
        }))
    }
}

impl FakeProcess {
    fn line(&self, to: &Json, body: Json) -> String {
        json!({"src": self.id, "dest": to, "body": body}).to_string()
    }
}

impl Process for FakeProcess {
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
        let prints = |line: String| ProcessOutput { stdout_lines: vec![line], ..ProcessOutput::default() };
        let Some(line) = &input.stdin_line else {
            return ProcessOutput {
                stdout_lines: std::mem::take(&mut self.waiting_replies),
                ..ProcessOutput::default()
            };
        };
        let message: Json = serde_json::from_str(line).unwrap();
        let (body, disk) = (&message["body"], json!("disk"));
        match (body["type"].as_str().unwrap(), self.behaviour) {
            (_, Behaviour::Silent) => ProcessOutput::default(),
            ("init", behaviour) => {
                self.id = body["node_id"].clone();
                let reply =
                    self.line(&message["src"], json!({"type": "init_ok", "in_reply_to": body["msg_id"]}));
                self.waiting_replies.push(reply);
                if behaviour == Behaviour::SlowStart {
                    return ProcessOutput { alarm_after_ns: Some(700_000_000), ..ProcessOutput::default() };
                }
                let number = if behaviour == Behaviour::Nondeterministic { self.launch_number } else { 0 };
                ProcessOutput {
                    stderr: vec![format!("started {number}")],
                    ..prints(self.line(&disk, json!({"type": "load", "msg_id": 1})))
                }
            }
            ("load_ok", behaviour) => {
                self.counter =
                    body["data"].as_u64().filter(|_| behaviour != Behaviour::Forgetful).unwrap_or(0);
                prints(self.waiting_replies.remove(0))
            }
            ("save_ok", _) => prints(self.waiting_replies.remove(0)),
            (_, Behaviour::Prints(line)) => prints(line.to_owned()),
            (_, Behaviour::Exits) => ProcessOutput::failed("The program exited with status 3".to_owned()),
            _ => {
                assert!(
                    self.waiting_replies.iter().all(|reply| !reply.contains("init_ok")),
                    "a request overtook setup"
                );
                self.counter += 1;
                let id = format!("{}-{}", self.id.as_str().unwrap(), self.counter);
                let reply = json!({"type": "generate_ok", "in_reply_to": body["msg_id"], "id": id});
                self.waiting_replies.push(self.line(&message["src"], reply));
                prints(self.line(&disk, json!({"type": "save", "msg_id": 2, "data": self.counter})))
            }
        }
    }
}

/// Registers a fake program. Returns it with the number of processes that it has started.
fn register_program(
    behaviour: Behaviour,
    description: ProgramDescription,
) -> (ProgramSource, Arc<AtomicU64>) {
    let launch_count = Arc::new(AtomicU64::new(0));
    let program = FakeProgram { behaviour, launch_count: Arc::clone(&launch_count) };
    (external::register_program(&description, Vec::new(), Box::new(program)), launch_count)
}

fn program(behaviour: Behaviour) -> ProgramSource {
    register_program(behaviour, ProgramDescription::default()).0
}

fn setup(program: &ProgramSource, commands: &[&str]) -> RunSetup {
    let mut setup =
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(12_000), &["workload=unique-ids"], commands);
    setup.parameters.set_code(Some(program.clone()));
    setup
}

fn run(program: &ProgramSource, commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, setup(program, commands))
}

fn violation(run: &FinishedRun) -> String {
    run.trace.violations.first().map(|violation| violation.sentence.to_string()).unwrap_or_default()
}

fn success_count(run: &FinishedRun) -> usize {
    run.trace.timeline.operations.iter().filter(|operation| operation.outcome == OperationOutcome::Ok).count()
}

const RESTART: &[&str] = &["3s crash n1", "4s restart n1"];

#[test]
fn saved_data_survives_a_crash_and_memory_does_not() {
    let correct = run(&program(Behaviour::Correct), RESTART);
    assert_eq!(violation(&correct), "");
    assert!(success_count(&correct) > 50);
    assert!(violation(&run(&program(Behaviour::Forgetful), RESTART)).contains("had already been given"));
}

#[test]
fn a_repeated_run_starts_no_process_and_a_branch_matches_a_fresh_run() {
    let (source, launches) = register_program(Behaviour::Correct, ProgramDescription::default());
    let digest = run(&source, &[]).simulation.digest();
    assert_eq!(run(&source, &[]).simulation.digest(), digest);
    assert_eq!(launches.load(Ordering::Relaxed), 3);
    let pause = ["5s pause n1 for 1s"];
    let branch = run(&source, &pause).simulation.digest();
    assert_ne!(branch, digest);
    assert_eq!(branch, run(&program(Behaviour::Correct), &pause).simulation.digest());
}

#[test]
fn nondeterminism_is_reported_with_the_first_differing_output() {
    let source = program(Behaviour::Nondeterministic);
    let incarnations = external::replay_incarnations(&setup(&source, &[])).unwrap();
    let found = external::find_nondeterminism(&source, &incarnations).unwrap();
    assert!(found.contains("first logged “started 0”, but in a replay it logged “started 3”"), "{found}");
    assert!(violation(&run(&source, &["5s pause n1 for 1s"])).contains("not deterministic"));

    let source = program(Behaviour::Correct);
    let incarnations = external::replay_incarnations(&setup(&source, RESTART)).unwrap();
    assert_eq!((incarnations.len(), external::find_nondeterminism(&source, &incarnations)), (4, None));
}

#[test]
fn a_recording_replays_without_the_program_and_stops_at_a_branch() {
    let (source, launches) = register_program(Behaviour::Correct, ProgramDescription::default());
    let incarnations = external::replay_incarnations(&setup(&source, RESTART)).unwrap();
    let recorded = external::with_recording(&source, &incarnations).unwrap();
    assert_eq!(run(&recorded, RESTART).simulation.digest(), run(&source, RESTART).simulation.digest());
    let stop = external::replay_incarnations(&setup(&recorded, &["2s pause n2 for 1s"])).unwrap_err();
    assert!(stop.contains("left the path") && stop.contains("--bin"), "{stop}");
    assert_eq!(launches.load(Ordering::Relaxed), 4);

    let damaged = ProgramSource::for_external_program(source.text(), Vec::new(), Some("AAAA"));
    assert!(external::replay_incarnations(&setup(&damaged, &[])).unwrap_err().contains("damaged"));
}

#[test]
fn a_description_selects_a_program_only_while_that_is_registered() {
    let (source, _) = register_program(
        Behaviour::Correct,
        ProgramDescription { name: "unique".to_owned(), ..ProgramDescription::default() },
    );
    let text = source.text().to_owned();
    let open =
        || external::replay_incarnations(&setup(&ProgramSource::new(&text), &[])).map(|found| found.len());
    assert_eq!(open(), Ok(3));
    drop(source);
    assert!(open().unwrap_err().contains("does not include its program's output"));
}

#[test]
fn requests_wait_for_a_slow_start() {
    let played = run(&program(Behaviour::SlowStart), &[]);
    assert_eq!(violation(&played), "");
    assert!(success_count(&played) > 50);
}

#[test]
fn zero_based_ids_rename_only_the_last_node() {
    let (source, _) = register_program(
        Behaviour::Correct,
        ProgramDescription { has_zero_based_ids: true, ..ProgramDescription::default() },
    );
    for incarnation in external::replay_incarnations(&setup(&source, &[])).unwrap() {
        let init: Json = serde_json::from_str(incarnation.input_lines()[0].1).unwrap();
        assert_eq!(init["body"]["node_id"], format!("n{}", incarnation.node().number() % 3));
        assert_eq!(init["body"]["node_ids"], json!(["n0", "n1", "n2"]));
    }
}

#[test]
fn a_misbehaving_program_fails_with_the_cause() {
    for (behaviour, cause) in [
        (Behaviour::Exits, "stopped: The program exited with status 3"),
        (Behaviour::Prints("hello"), "printed “hello”, which is not a JSON message"),
        (Behaviour::Prints(r#"{"src":"n1","dest":"n9","body":{}}"#), "“n9”, which does not exist"),
        (Behaviour::Prints(r#"{"src":"n1","dest":"n0","body":{}}"#), "add --zero-based-ids"),
        (Behaviour::Prints(r#"{"src":"n1","dest":"disk","body":{}}"#), "neither “save” nor “load”"),
        (Behaviour::Silent, "did not answer “init” within 10"),
    ] {
        let played = run(&program(behaviour), &[]);
        let sentences: Vec<_> = played.trace.violations.iter().map(|violation| &violation.sentence).collect();
        assert!(sentences.iter().any(|sentence| sentence.contains(cause)), "{cause}: {sentences:?}");
    }
}

#[test]
fn a_run_file_carries_its_recording() {
    let source = program(Behaviour::Correct);
    let mut saved = high_chaos_run(&LAB);
    saved.parameters = setup(&source, &[]).parameters;
    let incarnations = external::replay_incarnations(&saved.simulator_setup()).unwrap();
    let digest = run_to_end(&LAB, saved.simulator_setup()).simulation.digest();
    saved.parameters.set_code(external::with_recording(&source, &incarnations));
    let opened = run::Run::from_link(&saved.to_link(sim::RunPosition::START, None), &[&LAB]).unwrap().run;
    assert!(opened.parameters.code().unwrap().recorded_output().is_some());
    assert_eq!(run_to_end(&LAB, opened.simulator_setup()).simulation.digest(), digest);
}

#[test]
fn with_a_time_limit_clients_keep_their_rate_and_then_stop() {
    let mut setup = setup(&program(Behaviour::Correct), &[]);
    // Each request waits about 2.5 ms for the disk, which must not lower the rate.
    for setting in ["time_limit=2s", "think_time=6ms", "convergence_time=10s"] {
        setup.parameters.assign(setting).unwrap();
    }
    let run = run_to_end(&LAB, setup);
    assert_eq!(violation(&run), "");
    assert!((900..1_100).contains(&success_count(&run)), "{}", success_count(&run));
    let period = Time::millis(1_000)..Time::millis(3_000);
    assert!(run.trace.timeline.operations.iter().all(|operation| period.contains(&operation.invoked)));
}
