//! Checks what stories claim, by rerunning with code that shares nothing with the investigation.

use run::report::RunExecution;
use run::story::{DEFAULT_BUDGET, Harm, Story, StoryBuilder};
use run::{Run, RunReport, execute_run};
use sim::command::chaos::ChaosLevel;
use sim::rules::RuleCard;
use sim::{ProgramSource, Time};
use std::path::Path;
use testkit::every_nth_unless_deep;

/// A step is one sentence. A story with more of them is a log, not an explanation.
const MAX_STEPS: usize = 19;

pub(crate) fn read(path: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)).unwrap()
}

pub(crate) fn parse(text: &str) -> Run {
    Run::parse(&text[text.find("potholes ").unwrap()..], catalog::labs()).unwrap().run
}

fn gallery(name: &str) -> Run {
    parse(&read(&format!("app/state/gallery/{name}.txt")))
}

pub(crate) fn harm_of(run: &Run) -> Option<Harm> {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    execution.harm()
}

pub(crate) fn tell(run: &Run) -> Story {
    Story::tell(run, harm_of(run).expect("the run fails"))
}

/// Whether the report has a violation of `id` that breaks a promise, and whether it has one at all.
fn violates(report: &RunReport, id: &str) -> (bool, bool) {
    let claims = report.claims.iter().filter(|it| it.guarantee == id).map(|it| (it.holds, it.promised));
    let invariants = report.invariants.iter().filter(|it| it.name == id).map(|it| (it.holds, it.promised));
    let found = claims.chain(invariants).find(|(holds, _)| *holds == Some(false));
    (found.is_some_and(|(_, promised)| promised), found.is_some())
}

/// When `id` is violated, and how.
fn violation_of(run: &Run, id: &str) -> Option<(Time, String)> {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    let report = execution.report();
    let claims = report.claims.iter().filter(|it| it.guarantee == id).filter_map(|it| it.evidence.as_ref());
    let invariants = report
        .invariants
        .iter()
        .filter(|it| it.name == id)
        .filter_map(|it| it.event.zip(it.sentence.clone()));
    let (event, sentence) = claims.map(|it| (it.event, it.sentence.clone())).chain(invariants).next()?;
    let record = execution.trace().event(sim::EventId(event))?;
    let facts = execution.trace().facts.iter_for_event(sim::EventId(event)).map(|it| it.sentence.to_string());
    Some((record.at, format!("{:?}: {sentence} {}", record.actor, String::from_iter(facts))))
}

/// Returns what a rerun contradicts in the story's conditions. A rerun that loses another value has another failure. Among random
/// faults, so has one that fails at another time or about something else.
fn check_conditions(story: &Story, has_random_faults: bool) -> Result<(), String> {
    let conditions =
        story.conditions.as_ref().ok_or_else(|| format!("no conditions: {:?}", story.unknown))?;
    let Some(id) = story.guarantee else { return Ok(()) };
    let mut minimal = parse(&conditions.run);
    minimal.end = conditions.until;

    let is_another = |run: &Run| {
        let lost =
            |run: &Run| harm_of(run).filter(|harm| harm.guarantee() == Some(id)).map(|harm| harm.lost_value);
        match lost(&minimal).flatten().zip(lost(run)) {
            Some((value, other)) => other != Some(value),
            None => {
                has_random_faults
                    && violation_of(&minimal, id).zip(violation_of(run, id)).is_some_and(
                        |((_, original), (at, other))| {
                            original != other || at.0.abs_diff(story.at.0) > Time::millis(100).0
                        },
                    )
            }
        }
    };
    let fails = |run: &Run| {
        let (is_promised, is_violated) = violates(&execute_run(run), id);
        (if story.promised { is_promised } else { is_violated }) && (*run == minimal || !is_another(run))
    };
    if !fails(&minimal) {
        return Err("its conditions do not reproduce the failure".to_owned());
    }
    for command in &conditions.commands {
        let mut without = minimal.clone();
        without.commands.remove(minimal.commands.iter().position(|it| it.to_string() == *command).unwrap());
        if fails(&without) {
            return Err(format!("“{command}” is not necessary"));
        }
    }
    for set in &conditions.settings {
        let mut without = minimal.clone();
        let (index, spec) = minimal.parameters.find(set.split('=').next().unwrap()).unwrap();
        without.parameters.set_value(index, spec.default);
        let is_valid = |timed: &sim::TimedCommand| {
            without.lab().check_in(&timed.command, &without.parameters, &without.commands).is_ok()
        };
        if without.commands.iter().all(is_valid) && fails(&without) {
            return Err(format!("{set} is not necessary"));
        }
    }
    Ok(())
}

/// Returns whatever the story blames, but does not list among its necessary conditions.
fn check_blame(story: &Story) -> Result<(), String> {
    let conditions = story.conditions.as_ref().ok_or("no conditions")?;
    let mut faults = story.steps.iter().flat_map(|step| &step.faults).map(ToString::to_string);
    if let Some(fault) = faults.find(|fault| !conditions.commands.contains(fault)) {
        return Err(format!("it tells “{fault}”, which it has not found necessary"));
    }
    let is_listed = |id: &&str| conditions.settings.iter().any(|set| set.split('=').next() == Some(id));
    match story.mechanism.as_ref().and_then(|it| it.pothole).filter(|id| !is_listed(id)) {
        Some(id) => Err(format!("it blames {id}, which it has not found necessary")),
        None => Ok(()),
    }
}

fn check_form(story: &Story) -> Result<(), String> {
    if story.steps.iter().any(|step| step.text.contains(story.headline.trim_end_matches('.'))) {
        return Err("a step repeats the headline".to_owned());
    }
    if story.steps.is_empty() || !story.steps.is_sorted_by_key(|step| step.at) {
        return Err("its steps are missing or out of order".to_owned());
    }
    if story.steps.len() > MAX_STEPS {
        return Err(format!("it has {} steps", story.steps.len()));
    }
    Ok(())
}

/// A failing run with random faults for each pothole, with its line of `tests/potholes.txt`. The quick tests take only a few that are
/// cheap to explain.
fn pothole_runs() -> Vec<(String, Run)> {
    let quick = [
        "2pc abort_in_doubt=",
        "paxos forget_promise=",
        "raft ack_before_majority=",
        "snapshot late_markers=",
    ];
    let run_of = |line: &str| {
        let [lab, set, seed] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let mut run = Run::new(catalog::lab(lab).unwrap()).with_seed(seed.parse().unwrap());
        run.chaos = ChaosLevel::High;
        run.lab().quick().iter().chain([&set]).for_each(|set| run.parameters.assign(set).unwrap());
        (line.to_owned(), run)
    };
    let text = read("tests/potholes.txt");
    let lines = testkit::sample_unless_deep(text.lines(), &quick, |line, it| line.starts_with(it));
    lines.into_iter().map(run_of).collect()
}

#[test]
fn scrambling_a_labs_wording_changes_neither_the_events_nor_the_blame() {
    let scramble: fn(String) -> String =
        |text| text.bytes().rev().map(|it| char::from(b'a' + it % 26)).collect();
    let findings = |story: &Story| {
        let steps = Vec::from_iter(story.steps.iter().map(|step| (step.event, step.faults.clone())));
        let conditions = story.conditions.clone().map(|it| (it.commands, it.settings));
        (steps, story.mechanism.clone(), conditions, story.fix.clone().map(|fix| fix.set))
    };
    let mut reworded = 0;
    for (line, run) in pothole_runs() {
        let [plain, scrambled] = [None, Some(scramble)].map(|rewording| {
            let (harm, card) = (harm_of(&run).unwrap(), RuleCard::parse(run.lab().card()).unwrap());
            let mut builder = StoryBuilder::with_rewording(&run, harm, card, DEFAULT_BUDGET, rewording);
            while !builder.advance(u64::MAX) {}
            builder.story().clone()
        });
        assert_eq!(findings(&plain), findings(&scrambled), "{line}");
        reworded += usize::from(plain.steps != scrambled.steps);
    }
    assert!(reworded > testkit::pick_by_test_depth(2, 8), "the scrambled sentences must reach the stories");
}

#[test]
fn reruns_confirm_the_story_of_every_pothole() {
    let mut wrong = Vec::new();
    for (line, run) in pothole_runs() {
        let Some(harm) = harm_of(&run) else {
            wrong.push(format!(
                "{line}: this seed does no harm. Run the lab's every_pothole test with UPDATE=1"
            ));
            continue;
        };
        let (story, pothole) = (Story::tell(&run, harm), line.split([' ', '=']).nth(1).unwrap());
        let card = RuleCard::parse(run.lab().card()).unwrap();
        let rule = story.mechanism.as_ref().filter(|it| it.step.is_some()).and_then(|it| card.rule(&it.rule));
        let is_right = rule.is_some_and(|rule| rule.is_changed_by_pothole(pothole));
        let rule = if is_right { Ok(()) } else { Err(format!("it names {:?}", story.mechanism)) };
        wrong.extend(
            check_conditions(&story, true)
                .and(check_blame(&story))
                .and(check_form(&story))
                .and(rule)
                .err()
                .map(|it| format!("{line}: {it}")),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn reruns_confirm_every_gallery_story_and_its_fix() {
    let files =
        std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../app/state/gallery")).unwrap();
    let names: std::collections::BTreeSet<_> = files.map(|file| file.unwrap().path()).collect();
    let mut wrong = Vec::new();
    for path in every_nth_unless_deep(names, 8) {
        let mut run = gallery(path.file_stem().unwrap().to_str().unwrap());
        let story = tell(&run);
        let fix = story.fix.as_ref().ok_or("no fix".to_owned()).and_then(|fix| {
            fix.keep.iter().chain([&fix.set]).for_each(|set| run.parameters.assign(set).unwrap());
            let still = harm_of(&run).filter(|harm| harm.guarantee() == story.guarantee);
            still.map_or(Ok(()), |harm| Err(format!("with {}: {}", fix.set, harm.sentence)))
        });
        let result =
            check_conditions(&story, false).and(check_blame(&story)).and(check_form(&story)).and(fix);
        wrong.extend(result.err().map(|it| format!("{}: {it}", path.display())));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_built_in_pothole_says_how_it_does_harm() {
    for lab in catalog::LABS {
        let card = RuleCard::parse(lab.card()).unwrap();
        for pothole in lab.potholes() {
            assert!(card.pothole_explanation(pothole.id).is_some(), "{}: {}", lab.about().id, pothole.id);
        }
    }
    let cause = tell(&gallery("two-leaders")).cause;
    let card = RuleCard::parse(catalog::lab("raft").unwrap().card()).unwrap();
    let (_, account) = cause.split_once("”: ").unwrap();
    assert!(card.pothole_explanation("vote_not_persisted").unwrap().starts_with(account), "{cause}");
}

#[test]
fn a_card_with_tell_and_blame_lines_still_loads() {
    let card = catalog::lab("raft").unwrap().card();
    let entry = card.lines().find(|line| line.starts_with("- vote_not_persisted")).unwrap();
    let old = card.replace(
        entry,
        &format!("{entry}\n  - Tell last after: wins the election\n  - Blame: does not persist"),
    );
    let explanation = |text: &str| {
        RuleCard::parse(text).unwrap().pothole_explanation("vote_not_persisted").map(str::to_owned)
    };
    assert!(explanation(card).is_some() && explanation(&old) == explanation(card));
}

#[test]
fn a_false_story_is_caught() {
    let story = tell(&gallery("redis-sentinel"));
    let mut unlisted = story.clone();
    unlisted.conditions.as_mut().unwrap().commands.clear();
    assert!(check_blame(&story).is_ok() && check_blame(&unlisted).is_err());
    let with_run = |edit: &dyn Fn(&str) -> String, command: &str| {
        let mut story = story.clone();
        let conditions = story.conditions.as_mut().unwrap();
        conditions.run = edit(&conditions.run);
        conditions.commands = parse(&conditions.run)
            .commands
            .iter()
            .map(ToString::to_string)
            .filter(|it| it.contains(command))
            .collect();
        check_conditions(&story, false).unwrap_err()
    };
    assert!(
        with_run(&|run| run.replace("at 1.5s partition", "at 1.9s partition"), "")
            .contains("do not reproduce")
    );
    assert!(
        with_run(&|run| run.replace("at 1.5s partition", "at 1s get c2 list\nat 1.5s partition"), "get")
            .contains("not necessary")
    );
}

#[test]
fn one_of_two_redundant_faults_is_necessary() {
    let mut run = gallery("kafka-sent-twice");
    let drop = run.commands[0].clone();
    let cut = sim::command::parse_timed_command("990ms partition n1→c1 for 200ms").unwrap();
    run.commands.insert(1, cut.clone());
    let commands = tell(&run).conditions.unwrap().commands;
    assert_eq!([drop, cut].iter().filter(|it| commands.contains(&it.to_string())).count(), 1, "{commands:?}");
}

#[test]
fn a_loss_that_the_settings_allow_names_the_value_and_the_setting() {
    let story = tell(&gallery("kafka-acks-one"));
    assert_eq!(story.headline, "Client c1's “send tea” was acknowledged and then lost.");
    assert_eq!((story.promised, story.fix.unwrap().set.as_str()), (false, "acks=all"));
    assert!(story.steps.iter().any(|step| step.values == ["tea"] && step.text.contains("acks=1")));
}

#[test]
fn slices_do_not_change_a_story_and_none_is_long() {
    let run = gallery("forgotten-write");
    let card = RuleCard::parse(run.lab().card()).unwrap();
    let mut builder = StoryBuilder::new(&run, harm_of(&run).unwrap(), card);
    assert!(!builder.story().headline.is_empty() && builder.events_used() == 0);
    let mut used = 0;
    while !builder.advance(500) {
        assert!(builder.events_used() - used <= 1_500);
        used = builder.events_used();
    }
    assert!(used > 5_000 && *builder.story() == tell(&run));
}

#[test]
fn nothing_is_claimed_once_the_budget_has_run_out() {
    let run = gallery("old-term-counted");
    for budget in [0, 3_000] {
        let mut builder =
            StoryBuilder::with_budget(&run, harm_of(&run).unwrap(), RuleCard::default(), budget);
        while !builder.advance(u64::MAX) {}
        let story = builder.story();
        assert!(story.conditions.is_none() && story.unknown.len() == 1, "{story:#?}");
    }
}

#[test]
fn faults_that_could_not_be_narrowed_down_are_not_listed() {
    let mut run = gallery("two-leaders");
    let noise = sim::command::parse_command("link n1-n2 delay 0ms for 1ms").unwrap();
    let at = sim::RunPosition::end_of(Time::millis(2_000));
    run.commands.splice(..0, vec![sim::TimedCommand::new(at, noise); 60]);
    let mut builder = StoryBuilder::with_budget(&run, harm_of(&run).unwrap(), RuleCard::default(), 600);
    while !builder.advance(u64::MAX) {}
    let story = builder.story();
    let told = story.steps.iter().flat_map(|step| &step.faults).count();
    assert!(
        told <= 5 && story.conditions.is_none() && story.unknown[0].contains("limit on events"),
        "{story:#?}"
    );
}

#[test]
fn markdown_has_only_the_messages_that_matter_and_a_run_that_replays() {
    let run = gallery("redis-sentinel");
    let story = tell(&run);
    let page = story.to_markdown(&run);
    let block =
        |language: &str| page.split(&format!("```{language}\n")).nth(1).unwrap().split("```").next().unwrap();
    assert!(page.starts_with(&format!("# {}\n", story.headline)));
    let arrows: Vec<&str> =
        block("mermaid").lines().filter(|line| line.contains(">>") || line.contains("-x")).collect();
    assert!(arrows.len() <= 10 && arrows.contains(&"    c1->>n1: write tea"), "{arrows:#?}");
    assert!(arrows.iter().any(|arrow| arrow.starts_with("    n1-xn2")), "{arrows:#?}");
    assert_eq!(parse(block("text")), run);
}

/// The story of a run of `lab`, given the rest of its run file with semicolons between the lines.
fn story_of(lab: &str, lines: &str) -> Story {
    tell(&parse(&format!("potholes 1\nlab {lab}\n{}\n", lines.replace("; ", "\n"))))
}

pub(crate) fn says(story: &Story, words: &str) -> bool {
    story.steps.iter().any(|step| step.text.contains(words))
}

#[test]
fn a_fault_is_told_with_the_message_that_it_cost() {
    let story = story_of(
        "2pc",
        "set load=off; set presume_while_deciding=on; seed 13; for 442ms; at 161ms transfer c2 books→food 36; \
         at 219ms drop next 1 *→n2",
    );
    assert!(says(&story, "VOTE message to coordinator n2"), "{story:#?}");
}

#[test]
fn a_harmless_strike_of_the_bug_is_not_blamed() {
    let story = story_of(
        "derived",
        "set load=off; set last_arrival_wins=on; seed 107; for 2.974s; at 200ms put c3 offer=dates2; at 250ms \
         pause n1 for 985ms; at 1s put c3 offer=soap3; at 2.8s ask c3 offer",
    );
    assert!(story.cause.starts_with("The bug, in step "), "{story:#?}");
}

#[test]
fn a_message_that_overtakes_another_is_pointed_out() {
    let story = story_of(
        "2pc",
        "set shards=2; set load=off; set forget_before_acks=on; seed 11; for 1.672s; at 443ms transfer c2 \
         food→fuel 35; at 556ms pause n2 for 1s",
    );
    assert!(says(&story, "only now"), "{story:#?}");
}

#[test]
fn a_fix_keeps_the_mode_that_its_pothole_implied() {
    let story = story_of(
        "dynamo",
        "set load=off; set fallbacks_count=on; seed 18; for 1.177s; at 200ms partition n1 n4; at 788.740628ms put \
         c3 list=eggs; at 1s get c1 list",
    );
    assert!(story.fix.as_ref().unwrap().keep.as_deref() == Some("quorum=strict"), "{story:#?}");
}

#[test]
fn a_compare_and_set_that_ran_twice_is_not_called_a_read_of_an_unwritten_value() {
    let story = story_of(
        "raft",
        "set load=off; set no_sessions=on; seed 5; for 1.905s; at 200ms put c2 list=kale; at 600ms cas c2 \
         list kale mint; at 600ms partition n1 n3 n4 n5 → n2 for 5.163s",
    );
    assert!(story.headline.contains("only that request itself could have written mint"), "{story:#?}");
}

#[test]
fn a_bug_in_a_built_in_program_is_told_by_the_state_that_it_changes() {
    let story = story_of(
        "yours",
        "set load=off; set last_message_wins=on; seed 7; for 2.368s; at 200ms add c2 1; at 2.289s read c1",
    );
    assert!(says(&story, "`sums"), "{story:#?}");
}

#[test]
fn a_fault_that_is_not_necessary_is_not_blamed() {
    let story =
        story_of("spanner", "seed 412; for 10s; at 2s clock n1 step -400ms; at 2s clock n4 step +400ms");
    assert_eq!(story.conditions.as_ref().unwrap().commands.len(), 1, "{story:#?}");
    assert!(story.cause.contains("n4's clock") && !says(&story, "n1's clock"), "{story:#?}");
}

#[testkit::needs(deep)]
#[test]
fn the_victim_is_the_request_that_was_lost_and_not_one_whose_value_it_mentions() {
    let run = parse("potholes 1\nlab raft\nset always_truncate=on\nseed 7307\nchaos high\nfor 30s\n");
    let story = tell(&run);
    assert_eq!(story.headline, "Client c1's “swap figs→flour” was acknowledged and then lost.");
    assert!(says(&story, "swap figs→flour") && story.steps.len() <= MAX_STEPS, "{story:#?}");
}

#[test]
fn a_handoff_is_told_before_the_request_that_ignores_it() {
    let story = story_of(
        "sharding",
        "set load=off; set epoch_unchecked=on; seed 24515; set keys=1; for 1s; at 200ms leave n2; at 266ms put c4 k0=oats",
    );
    assert!(says(&story, "hands it off"), "{story:#?}");
}

#[test]
fn the_delivery_that_takes_effect_is_told_and_not_its_harmless_repeat() {
    let story = story_of(
        "sharding",
        "set load=off; set epoch_unchecked=on; for 8s; at 0.5s put c1 k1=tea; at 1s leave n2; at 4s get c1 k1",
    );
    assert!(says(&story, "n3 takes over shard k0–k3") && !says(&story, "redundant"), "{story:#?}");
}

#[test]
fn a_crash_that_an_algorithm_does_not_assume_is_no_bug_in_potholes() {
    let story = story_of(
        "mapreduce",
        "set load=off; set assumptions=off; seed 69333; for 839ms; at 2ms count c1 other name name any a name; \
         at 730ms crash n1; at 731ms restart n1",
    );
    assert!(story.cause.contains("outside the algorithm's assumptions"), "{story:#?}");
}

#[test]
fn a_question_gets_no_full_stop() {
    let mut run = parse("potholes 1\nlab yours\nfor 1s\n");
    run.parameters.set_code(Some(ProgramSource::new(
        "class Node:\n    def request(self, r):\n        while True: pass\n",
    )));
    let story = tell(&run);
    assert!(story.cause.ends_with("infinite loop?") && !says(&story, "?."), "{story:#?}");
}

/// The story of 30 s of random faults. Narrowing those down is a search, so the costliest cases are deep tests.
fn chaotic(lab: &str, seed: u64, pothole: &str) -> Story {
    let mut run = Run::new(catalog::lab(lab).unwrap()).with_seed(seed);
    (run.chaos, run.end) = (ChaosLevel::High, Time::millis(30_000));
    run.parameters.assign(pothole).unwrap();
    tell(&run)
}

#[test]
fn a_story_says_when_its_guarantee_also_fails_without_faults() {
    let says_so = |story: Story| story.conditions.unwrap().sentence.contains("no faults at all");
    assert!(says_so(chaotic("regions", 79106, "keys_in_global_metadata=on")));
    assert!(!says_so(chaotic("saga", 14293, "dual_write=on")));
}

#[testkit::needs(deep)]
#[test]
fn a_stale_read_is_told_with_the_write_that_it_missed() {
    let story = chaotic("dynamo", 21253, "weak_quorum=on");
    assert!(story.headline.contains("peas") && story.steps.iter().any(|step| step.values == ["peas"]));
}

#[testkit::needs(deep)]
#[test]
fn a_busy_run_is_not_replaced_by_another_busy_one() {
    let story = chaotic("log", 55966, "unclean_election=on");
    assert!(story.smaller_run.is_none() && says(&story, "flour2"), "{story:#?}");
    assert_eq!(check_blame(&story), Ok(()));
}

#[testkit::needs(deep)]
#[test]
fn an_election_long_before_a_stale_read_is_not_blamed() {
    let story = chaotic("spanner", 94739, "old_lease_ignored=on");
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(strike.at > Time::millis(4_000) && story.cause.starts_with("The bug, in step "), "{story:#?}");
}

#[test]
fn what_becomes_of_the_transaction_that_a_bug_strikes_is_told() {
    let story = chaotic("2pc", 77354, "presume_while_deciding=on");
    assert!(says(&story, "decides to commit transaction T2.3.4"), "{story:#?}");
}

#[test]
fn a_bug_that_strikes_long_before_the_harm_is_told_with_the_faults_around_it() {
    let story = chaotic("saga", 64273, "dual_write=on");
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(story.headline.starts_with("Order 6") && strike.text.contains("order 6"), "{story:#?}");
    assert!(
        story.steps.iter().any(|step| !step.faults.is_empty() && step.at < Time::millis(4_000)),
        "{story:#?}"
    );
}

#[test]
fn the_decision_that_does_the_damage_is_blamed_and_not_the_send_before_it() {
    let story = tell(&gallery("newest-note"));
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(strike.text.contains("overwrites its own copy"), "{story:#?}");
}

#[test]
fn a_skipped_record_is_blamed_on_the_consumer_that_committed_it() {
    let story = chaotic("log", 28832, "commit_before_processing=on");
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(story.headline.starts_with("Offset 0") && strike.text.contains("at offset 0"), "{story:#?}");
}

#[testkit::needs(deep)]
#[test]
fn a_lost_write_is_blamed_on_a_strike_that_concerns_it() {
    for (seed, pothole, subject) in [(40465, "no_flush=on", "flour"), (10560, "unclean_election=on", "p1")] {
        let story = chaotic("log", seed, pothole);
        let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
        assert!(strike.text.contains(subject), "{story:#?}");
    }
}

#[test]
fn a_fault_that_is_healed_early_is_not_told_as_if_it_lasted() {
    let story = story_of("jobs", "set key_per_attempt=on; seed 50662; chaos high; for 15s");
    assert!(says(&story, "paid for twice") && !says(&story, "for 5.979 s."), "{story:#?}");
}

#[test]
fn an_early_unlock_is_blamed_where_another_transaction_takes_the_lock() {
    let story = story_of(
        "2pc",
        "set shards=1; set load=off; set unlock_at_vote=on; seed 442878; for 355ms; at 62ms transfer c1 fuel→rent 1; \
         at 119ms transfer c2 books→fuel 36",
    );
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(strike.text.contains("T1") && strike.text.contains("T2"), "{story:#?}");
}

#[test]
fn a_default_setting_does_not_stand_in_for_the_users_fault() {
    let text = "potholes 1; lab functions; set queue=sqs; set batch_size=1; set batch_window=0s; set instances=10; for 25s; \
        at 5s pause n2 for 12s";
    let run = parse(&text.replace("; ", "\n"));
    // With the default batches, a valid order is dead-lettered a little later without any fault.
    let mut playback = run::Playback::new(run.clone());
    playback.advance_to(Time::millis(13_300));
    let story = Story::tell(&run, playback.harm().unwrap().clone());
    assert!(story.smaller_run.is_none() && says(&story, "n2 pauses"), "{story:#?}");
}

#[testkit::needs(deep)]
#[test]
fn the_write_that_overwrites_is_blamed_and_not_its_victim() {
    let story = story_of("dynamo", "set no_dots=on; seed 28965; chaos high; for 15s");
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    assert!(strike.text.contains("ID n3:4"), "{story:#?}");
}

#[test]
fn a_write_that_was_overwritten_is_not_the_one_that_is_lost() {
    let story = story_of(
        "dynamo",
        "set n=1; set r=1; set w=1; set nodes=1; set load=off; for 6s; at 1s put c1 list=milk; at 2s get c1 list; at 3s put c1 list=tea; at 4s disk n1 wipe; at 5s restart n1",
    );
    assert!(story.headline.contains("tea"), "{story:#?}");
}

#[test]
fn a_partition_is_told_with_its_loss_on_the_link_where_the_bug_strikes() {
    let story = story_of("snapshot", "set unordered=on; seed 88086; chaos high; for 15s");
    assert!(says(&story, "n2's transfer"), "{story:#?}");
}

#[test]
fn of_two_records_at_one_offset_the_confirmation_of_the_lost_one_is_blamed() {
    let story = story_of("log", "set no_flush=on; seed 61663; chaos high; for 15s");
    let strike = &story.steps[story.mechanism.as_ref().unwrap().step.unwrap() - 1];
    let crash = format!("{} crashes", strike.actors[0]);
    assert!(story.steps.iter().any(|step| step.at > strike.at && step.text.contains(&crash)), "{story:#?}");
}

#[test]
fn a_node_that_the_headline_names_has_a_step() {
    let story = tell(&gallery("abort-in-doubt"));
    assert!(
        story.headline.contains("participant n3 committed") && says(&story, "Participant n3 commits"),
        "{story:#?}"
    );
}

#[test]
fn a_story_about_a_lock_tells_that_the_lease_expired_and_repeats_no_step() {
    let story = tell(&gallery("etcd-lock"));
    let texts = std::collections::BTreeSet::from_iter(story.steps.iter().map(|step| &step.text));
    assert!(says(&story, "lease on the lock expires") && texts.len() == story.steps.len(), "{story:#?}");
}
