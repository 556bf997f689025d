//! Checks that explanations name the decisive step, for every gallery run and for one run per pothole of every lab.
//! Each step is verified by simulation: fixing the bug just before it prevents the violation, and fixing it just after
//! does not.

use std::path::{Path, PathBuf};

use run::search::failure_search::{ExecutionUntilViolation, SearchGoal};
use run::{Playback, PlaybackProgress, Run};
use sim::command::chaos::ChaosLevel;
use sim::command::{Command, TimedCommand};
use sim::{RunPosition, Span, Time};
use testkit::{every_nth_unless_deep, pick_by_test_depth};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Guarantees about a period of time, whose violation has no single decisive step.
const WITHOUT_DECISIVE_STEP: &[&str] = &["progress", "in time", "growth stops nobody"];

/// Whether `goal` is still violated by time `by` if the pothole is fixed at the moment `fixed_at`.
fn breaks(run: &Run, goal: SearchGoal, pothole: &str, fixed_at: RunPosition, by: Time) -> bool {
    let mut run = run.clone();
    let command = Command::Set { parameter: pothole.into(), value: "off".into() };
    let place = run.commands.partition_point(|timed| timed.at <= fixed_at);
    run.commands.insert(place, TimedCommand::new(fixed_at, command));
    if run.chaos == ChaosLevel::None {
        run.end = run.end.min(by);
    }
    let mut look = ExecutionUntilViolation::new(run, goal);
    while !look.advance_and_check_done(u64::MAX) {}
    look.violation().is_some_and(|broken| broken.at <= by)
}

/// Returns what is wrong with the explanation of the first violation, or `None` if it names the correct decisive step.
fn explanation_error(run: Run, pothole: &str) -> Option<String> {
    let end = run.end;
    let mut playback = Playback::new(run.clone());
    playback.seek(RunPosition::end_of(end));
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
    let Some((goal, at, event)) = run::explain::failure_forecast::first_violation(&playback) else {
        return Some("nothing broke".to_owned());
    };
    for promise in playback.guarantee_statuses() {
        let broken = promise.broken.as_ref().map(|breach| (breach.at, breach.event));
        if playback.violation_time_and_event(promise.guarantee) != broken {
            return Some(format!("{} broke at {broken:?}, and a lesson hears otherwise", promise.guarantee));
        }
    }
    while playback.advance_counterfactual_searches(1_000_000) {}
    let found = playback.find_counterfactual_causes(|found| found.broken == event && found.goal == goal);
    let Some((before, after)) = found.and_then(|found| found.between) else {
        // Liveness and latency violations have no single decisive step. Neither does a guarantee that is claimed only
        // while the pothole is enabled.
        let mut mended = run.parameters.clone();
        mended.assign(&format!("{pothole}=off")).unwrap();
        let claims = run.lab().claims(&mended);
        let is_made = |name: &str| {
            !WITHOUT_DECISIVE_STEP.contains(&name) && claims.iter().any(|claim| claim.guarantee == name)
        };
        let is_one_step = !matches!(goal, SearchGoal::Guarantee(name) if !is_made(name));
        return is_one_step.then(|| format!("{goal:?}: no step decides"));
    };
    let mistake = found.and_then(|found| found.mistake.clone())?;
    if !playback.explain_event(event).iter().any(|step| step.sentence == mistake.sentence) {
        return Some("“why?” does not tell it".to_owned());
    }
    let evidence = playback
        .counterexample()
        .filter(|_| goal == SearchGoal::Guarantee(playback.first_checked_guarantee_claim_status().0.name()));
    if evidence.is_some_and(|evidence| !evidence.moments.contains(&mistake)) {
        return Some("“how could it happen?” does not tell it".to_owned());
    }
    let by = at + Span::millis(1_000);
    match (breaks(&run, goal, pothole, before, by), breaks(&run, goal, pothole, after, by)) {
        (false, true) => None,
        (true, _) => Some(format!("it breaks without this too: {}", mistake.sentence)),
        (_, false) => Some(format!("it could still be helped after this: {}", mistake.sentence)),
    }
}

#[test]
fn every_gallery_violation_names_its_decisive_step() {
    let mut told = 0;
    let files = std::fs::read_dir(root().join("app/state/gallery")).unwrap();
    let paths: std::collections::BTreeSet<_> = files.map(|file| file.unwrap().path()).collect();
    for path in every_nth_unless_deep(paths, 16) {
        let text = std::fs::read_to_string(&path).unwrap();
        let run = Run::parse(&text[text.find("potholes ").unwrap()..], catalog::LABS).unwrap().run;
        let on =
            |id: &str| run.parameters.non_default_assignments().iter().any(|set| *set == format!("{id}=on"));
        let Some(pothole) = run.lab().potholes().iter().find(|pothole| on(pothole.id)) else { continue };
        assert_eq!(explanation_error(run.clone(), pothole.id), None, "{}", path.display());
        told += 1;
    }
    assert!(told >= pick_by_test_depth(2, 10), "{told}");
}

#[test]
fn every_pothole_has_a_verified_decisive_step() {
    let text = std::fs::read_to_string(root().join("tests/potholes.txt")).unwrap();
    let mut all = Vec::new();
    let quick = ["2pc abort_in_doubt=", "snapshot late_markers="];
    for line in testkit::sample_unless_deep(text.lines(), &quick, |line, it| line.starts_with(it)) {
        let [lab, set, seed] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let mut run = Run::new(catalog::lab(lab).unwrap()).with_seed(seed.parse().unwrap());
        run.chaos = ChaosLevel::High;
        run.lab().quick().iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.parameters.assign(set).unwrap();
        // SWIM replies from memory by default, so fixing this pothole changes a run only if replies should wait for the disk.
        if set == "ack_without_work=on" {
            run.parameters.assign("check_disk=on").unwrap();
        }
        let pothole = set.split('=').next().unwrap();
        all.extend(explanation_error(run, pothole).map(|wrong| format!("{line}: {wrong}")));
    }
    assert!(all.is_empty(), "{}", all.join("\n"));
}

/// The first violation here is an invariant's. The explanation of the client's empty read must name the same step.
#[test]
fn figure_8_is_explained_by_the_commit_of_an_old_term_entry() {
    let text = std::fs::read_to_string(root().join("app/state/gallery/old-term-counted.txt")).unwrap();
    let run = Run::parse(&text[text.find("potholes 1").unwrap()..], catalog::LABS).unwrap().run;
    let end = run.end;
    let mut playback = Playback::new(run);
    playback.seek(RunPosition::end_of(end));
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
    while playback.advance_counterfactual_searches(1_000_000) {}
    let moments = &playback.counterexample().unwrap().moments;
    let told = "n1 commits entry 2 of term 1 in term 3 just by counting replicas";
    assert!(moments.iter().any(|step| step.sentence.starts_with(told)), "{moments:#?}");
}
