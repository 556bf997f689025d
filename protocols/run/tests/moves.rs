//! Move mode: seeded random moves in every lab, and the mode's rules one by one.

use crate::explain::stories::{parse, tell};
use run::moves::{ActorState, Board, Caveat, Granularity, ModeCommand, Move, MoveKind, Obstacle, Preview};
use run::search::failure_search::{SearchGoal, Shrinker, run_until_violation};
use run::{Playback, PlaybackProgress, Run, ViolationCause, execute_run};
use sim::command::chaos::ChaosLevel;
use sim::command::parse_command;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::trace::{EventKind, HistoryStep};
use sim::{ActorId, EventId, RunPosition, Span, Time};
use testkit::pick_by_test_depth;

/// Opens a run of `lab`, whose further lines are separated by semicolons.
fn open(lab: &str, lines: &str) -> Playback {
    Playback::new(parse(&format!("potholes 1\nlab {lab}\n{}", lines.replace("; ", "\n"))))
}

fn quiet_raft(lines: &str) -> Playback {
    open("raft", &format!("set nodes=3; set load=off; set prevote=off; {lines}"))
}

/// Issues commands, each of which must have an effect.
fn play(playback: &mut Playback, commands: &str) {
    for text in commands.split("; ") {
        playback.issue_command(parse_command(text).unwrap()).unwrap();
        let mark = playback.timeline().marks.last().unwrap();
        assert!(!mark.nothing_to_do, "{text}: {}", mark.why);
    }
}

fn why_not(playback: &Playback, command: &str) -> String {
    playback.preview_move(&parse_command(command).unwrap()).unwrap().no_effect.unwrap()
}

fn finish(playback: &mut Playback) {
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
}

fn roles(playback: &Playback) -> Vec<&str> {
    let nodes = playback.board().unwrap().actors.iter().take(3);
    nodes.map(|card| &*card.state.role_title).collect()
}

fn fingerprint(playback: &Playback) -> (u64, u64, Option<Board>) {
    (playback.trace_digest(), playback.state_digest(), playback.board().cloned())
}

// --- random moves ---

/// Every lab's default run, and each built-in program in both languages.
fn runs_of_all_labs() -> Vec<Run> {
    let mut runs = Vec::from_iter(catalog::labs().iter().map(|lab| Run::new(*lab)));
    for language in ["python", "rhai"] {
        for workload in ["lin-kv", "broadcast", "kafka", "lock", "election", "txn-list-append"] {
            runs.push(
                open("yours", &format!("set language={language}; set workload={workload}")).run().clone(),
            );
        }
    }
    runs
}

fn choose_move(playback: &Playback, rng: &mut KeyedRng) -> Option<Move> {
    use MoveKind::*;
    let kinds =
        [Deliver, Deliver, Deliver, Deliver, Fire, Fire, Sync, Drop, Duplicate, Crash, Restart, Request];
    let verbs = playback.lab().verbs().iter().filter(|verb| verb.client);
    let requests = verbs.filter_map(|verb| parse_command(verb.usage).ok());
    let requests = requests.filter(|request| playback.validate_command(request).is_ok());
    let requests = Vec::from_iter(requests.map(|request| playback.move_for(request)));

    let all = Vec::from_iter(playback.board()?.moves().chain(&requests));
    (0..100).find_map(|_| {
        let kind = kinds[rng.random_below(kinds.len() as u64) as usize];
        let of_kind = Vec::from_iter(all.iter().filter(|offered| offered.kind == kind));
        of_kind.get(rng.random_below(of_kind.len().max(1) as u64) as usize).map(|chosen| Move::clone(chosen))
    })
}

fn assert_preview_came_true(preview: &Preview, before: &Board, first_event: EventId, playback: &Playback) {
    let after = playback.board().unwrap();
    let trace = playback.trace();
    assert_eq!(preview.digest, playback.trace_digest());
    assert_eq!(preview.position.at, playback.shown_moment().at);

    let expected =
        before.actors.iter().map(|card| preview.change(card.id).map_or(&card.state, |change| &change.after));
    let states: Vec<&ActorState> = after.actors.iter().map(|card| &card.state).collect();
    assert_eq!(Vec::from_iter(expected), states);

    let is_new = |id| before.messages().all(|old| old.message.id != id);
    let mut sent = Vec::from_iter(after.messages().map(|waiting| waiting.message.clone()));
    sent.retain(|message| is_new(message.id));
    sent.sort_by_key(|message| message.id);
    assert_eq!(preview.sent, sent);

    let facts = trace.facts.range(trace.facts.first_fact_index_from_event(first_event)..);
    assert!(
        facts
            .map(|fact| fact.sentence.to_string())
            .eq(preview.facts.iter().map(|fact| fact.sentence.clone()))
    );

    let completed = trace.history.iter().filter_map(|(event, step)| match step {
        HistoryStep::Completed(operation) if *event >= first_event => Some(*operation),
        _ => None,
    });
    assert!(completed.eq(preview.responses.iter().map(|response| response.operation)));
    assert_eq!(
        trace.violations.iter().filter(|found| found.event >= first_event).count(),
        preview.violations.len()
    );
}

/// A move's events are at one instant and one actor, and it takes no other message out of an inbox.
fn assert_nothing_else_happened(
    preview: &Preview,
    before: &Board,
    first_event: EventId,
    playback: &Playback,
) {
    let events = Vec::from_iter(playback.trace().events.range(first_event.0 as usize..));
    assert!(events.iter().all(|event| event.at == preview.position.at));
    assert!(events.iter().all(|event| event.actor.is_none() || event.actor == preview.actor), "{events:?}");

    let timeouts = events.iter().filter(|event| matches!(event.kind, EventKind::Timer(_))).count();
    assert_eq!(timeouts, usize::from(MoveKind::of(&preview.command) == MoveKind::Fire));

    let after = playback.board().unwrap();
    let others = before.messages().map(|old| &old.message).filter(|old| old.from != old.to);
    let gone = others.filter(|old| after.messages().all(|waiting| waiting.message.id != old.id));
    assert!(gone.map(|message| message.id).all(|id| Some(id) == preview.message));
}

fn make_random_move(playback: &mut Playback, rng: &mut KeyedRng) {
    let Some(chosen) = choose_move(playback, rng) else { return };
    let before = playback.board().unwrap().clone();
    let first_event = playback.shown_event_count();
    let preview = playback.preview_move(&chosen.command).unwrap();
    assert_eq!(preview.no_effect, None, "{}", chosen.command);

    let mut on_messages =
        before.messages().filter(|waiting| waiting.moves().any(|offered| *offered == chosen));
    assert_eq!(preview.message, on_messages.next().map(|waiting| waiting.message.id));

    playback.make_move(&chosen).unwrap();
    assert_preview_came_true(&preview, &before, first_event, playback);
    assert_nothing_else_happened(&preview, &before, first_event, playback);
    assert_eq!(playback.played_moves().last().unwrap().sentence, chosen.sentence);

    let made = (playback.shown_moment(), fingerprint(playback));
    playback.advance_to(playback.run().end);
    assert!(made == (playback.shown_moment(), fingerprint(playback)), "playing on changed something");
}

fn assert_link_replays(playback: &Playback) {
    let mut replay = Playback::open(Run::from_link(&playback.shareable_link(), catalog::labs()).unwrap());
    replay.jump_to(replay.seek_target().unwrap());
    assert_eq!(replay.replay_mismatch_warning(), None);
    assert!(fingerprint(&replay) == fingerprint(playback), "the link replays differently");
}

/// Enters the mode, makes random moves, rewinds, undoes and redoes some, and leaves.
fn play_session(playback: &mut Playback, rng: &mut KeyedRng) {
    playback.advance_to(playback.shown_moment().at + Span::micros(rng.random_below(600_000)));
    (0..rng.random_below(4)).for_each(|_| _ = playback.try_step_one_event());
    let entry =
        ModeCommand::On(if rng.random_below(3) == 0 { Granularity::Syncs } else { Granularity::Plain });
    playback.issue_command(entry.into()).unwrap();
    let time_left = playback.run().end.since(playback.shown_moment().at);

    let mut history = vec![(playback.shown_moment(), fingerprint(playback))];
    for _ in 0..pick_by_test_depth(10, 30) {
        make_random_move(playback, rng);
        history.push((playback.shown_moment(), fingerprint(playback)));
    }
    history.dedup();
    assert_eq!(playback.run().end.since(playback.shown_moment().at), time_left);
    assert_link_replays(playback);

    for (position, expected) in history.iter().rev().step_by(5).chain(history.last()) {
        playback.jump_to(*position);
        assert!(fingerprint(playback) == *expected, "rewinding to {position} shows something else");
    }
    if let [.., (_, previous), (_, last)] = &history[..] {
        for (edit, expected) in [(Playback::undo as fn(&mut Playback) -> _, previous), (Playback::redo, last)]
        {
            edit(playback).unwrap();
            playback.jump_to(playback.seek_target().unwrap());
            assert!(fingerprint(playback) == *expected, "undo or redo shows something else");
        }
    }

    playback.jump_to(history[rng.random_below(history.len() as u64) as usize].0);
    make_random_move(playback, rng);
    play(playback, "moves off");
}

fn play_random_run(mut run: Run, seed: u64) {
    let mut rng =
        KeyedRng::new(seed, RandomPurpose::ProtocolChoice, sim::trace::digest::hash_of(&run.lab_id()), 0, 0);
    (run.seed, run.end) = (seed, Time::millis(2_500));
    run.chaos = if rng.random_below(2) == 0 { ChaosLevel::High } else { ChaosLevel::None };
    let mut playback = Playback::new(run);
    playback.set_events_per_keyframe(7);

    (0..2).for_each(|_| play_session(&mut playback, &mut rng));
    playback.advance_to(playback.shown_moment().at + Span::millis(pick_by_test_depth(300, 2_000)));
    assert_eq!(playback.stop_reason(), None);
    assert_link_replays(&playback);

    finish(&mut playback);
    let guarantees = playback.guarantee_statuses().iter().map(|status| status.guarantee);
    for id in guarantees.chain(playback.lab().invariants().iter().map(|invariant| invariant.name)) {
        assert_ne!(
            playback.attribute_violation(id),
            ViolationCause::SimulatorBug,
            "{id}: {:?}",
            playback.run()
        );
    }
}

#[test]
fn random_moves_in_every_lab_do_what_their_previews_say_and_replay() {
    let mut failures = Vec::new();
    for (index, run) in runs_of_all_labs().into_iter().enumerate() {
        for seed in 1..=pick_by_test_depth(1, 5) {
            let attempt = std::panic::AssertUnwindSafe(|| play_random_run(run.clone(), seed));
            if std::panic::catch_unwind(attempt).is_err() {
                failures.push(format!("run {index} ({}), seed {seed}", run.lab_id()));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

// --- the rules ---

#[test]
fn a_raft_vote_is_split_and_then_won_from_the_start() {
    let mut playback = quiet_raft("");
    play(&mut playback, "moves on; fire n1 election; fire n3 election");
    play(&mut playback, "deliver n1→n2 RequestVote; deliver n3→n2 RequestVote");
    assert_eq!(roles(&playback), ["candidate", "follower", "candidate"]);

    play(&mut playback, "deliver n2→n3; deliver n2→n1");
    assert_eq!(roles(&playback), ["leader", "follower", "candidate"]);
    let sentences = Vec::from_iter(playback.played_moves().iter().map(|played| &*played.sentence));
    assert_eq!(sentences[1..3], ["Fire n3's election timer", "Deliver n1's RequestVote to n2"]);
    assert!(playback.view().broken.is_empty());
    assert!(!run::verdict::guarantee_status::is_outside_fault_model(&playback));
}

#[test]
fn a_raft_vote_is_split_and_then_won_in_a_running_cluster() {
    for seed in 1..=5 {
        let mut playback = quiet_raft(&format!("seed {seed}"));
        playback.advance_to(Time::millis(2_000));
        play(&mut playback, "moves on");
        let followers = (1..).zip(roles(&playback)).filter(|(_, role)| *role == "follower");
        let [one, other] = Vec::from_iter(followers.map(|(number, _)| number))[..] else {
            panic!("no leader")
        };
        let old = 6 - one - other;

        play(&mut playback, &format!("fire n{one} election; fire n{other} election"));
        play(
            &mut playback,
            &format!("deliver n{one}→n{old} RequestVote; deliver n{other}→n{old} RequestVote"),
        );
        let inbox = &playback.board().unwrap().card(ActorId::node(one as u16)).unwrap().inbox;
        let vote = inbox.last().unwrap().deliver.clone().unwrap();
        playback.make_move(&vote).unwrap();
        assert_eq!(
            [one, other, old].map(|number| roles(&playback)[number - 1]),
            ["leader", "candidate", "follower"]
        );
    }
}

#[test]
fn firing_advances_time_to_the_deadline_while_other_timers_wait() {
    let mut playback = quiet_raft("");
    play(&mut playback, "moves on");
    let timers = playback.board().unwrap().actors.iter().flat_map(|card| &card.timers);
    let last = timers.max_by_key(|timer| timer.remaining).unwrap().clone();

    playback.make_move(&last.fire).unwrap();
    assert_eq!(playback.shown_moment().at, Time::ZERO + last.remaining);
    assert_eq!(roles(&playback).iter().filter(|role| **role == "candidate").count(), 1);
}

#[test]
fn a_sync_is_a_move_only_on_request() {
    let mut playback = quiet_raft("");
    play(&mut playback, "moves on syncs; fire n1 election; moves sync n1; deliver n1→n2");
    assert_eq!(why_not(&playback, "deliver n2→n1"), "there was no such message");
    assert_eq!(why_not(&playback, "moves sync n3"), "n3 had no sync in progress");
    play(&mut playback, "moves sync n2; deliver n2→n1");
    assert_eq!(roles(&playback)[0], "leader");
}

#[test]
fn a_message_waits_for_its_receiver_to_restart() {
    let mut playback = quiet_raft("");
    play(&mut playback, "moves on; fire n1 election; crash n2; partition n1 | n3");
    assert_eq!(why_not(&playback, "deliver n1→n2"), "the receiver is down");
    assert_eq!(why_not(&playback, "deliver n1→n3"), "a partition blocks the link");
    play(&mut playback, "restart n2; deliver n1→n2");
}

#[test]
fn a_fifo_link_offers_only_its_oldest_message() {
    let mut playback = open("ring-election", "");
    play(&mut playback, "moves on");
    let mut rng = KeyedRng::new(1, RandomPurpose::ProtocolChoice, 0, 0, 0);
    let behind = (0..200).find_map(|_| {
        make_random_move(&mut playback, &mut rng);
        playback
            .board()?
            .messages()
            .find(|waiting| waiting.obstacle == Some(Obstacle::BehindOlderMessage))
            .cloned()
    });

    let behind = behind.unwrap();
    assert_eq!(behind.moves().count(), 0);
    let command = format!("deliver {}→{} #2", behind.message.from, behind.message.to);
    assert_eq!(why_not(&playback, &command), "the link is FIFO, so an older message must go first");
}

#[test]
fn timers_of_one_kind_are_numbered() {
    let mut playback = open("resilience", "");
    playback.advance_to(Time::millis(1_000));
    play(&mut playback, "moves on");
    let timers = || playback.board().unwrap().actors.iter().flat_map(|card| &card.timers);
    let second = timers().find(|timer| timer.fire.command.to_string().ends_with(" #2")).unwrap();
    let first = parse_command(second.fire.command.to_string().trim_end_matches(" #2")).unwrap();

    assert_eq!(parse_command(&second.fire.command.to_string()).unwrap(), second.fire.command);
    assert_ne!(
        playback.preview_move(&first).unwrap().digest,
        playback.preview_move(&second.fire.command).unwrap().digest
    );
    assert!(timers().any(|timer| timer.is_load) && timers().any(|timer| !timer.is_load));
}

#[test]
fn leaving_postpones_scripted_commands_and_the_ends_of_faults() {
    let mut playback = quiet_raft("at 10ms pause n3 for 100ms; at 60ms crash n2");
    playback.advance_to(Time::millis(20));
    play(&mut playback, "moves on");
    let entered = playback.shown_moment().at;
    play(&mut playback, "fire n1 election; deliver n1→n2");
    assert_link_replays(&playback);

    play(&mut playback, "moves off");
    let pause = playback.shown_moment().at.since(entered);
    playback.advance_to(Time::millis(1_000));
    let resumed = playback.trace().events.iter().find(|event| event.kind == EventKind::FaultEnded).unwrap();
    assert_eq!(resumed.at, Time::millis(110) + pause);
    assert_eq!(playback.timeline().marks.last().unwrap().at, Time::millis(60) + pause);
    assert_eq!(playback.run().end, Time::millis(30_000) + pause);
}

#[test]
fn leaving_does_not_enable_what_the_user_disabled() {
    let enabled = |playback: &Playback| {
        let commands = playback.run().commands.iter().filter(|timed| !timed.disabled);
        Vec::from_iter(commands.map(|timed| timed.command.to_string()))
    };
    for (script, waiting) in [("off at 5s crash n3", None), ("at 5s crash n3", Some("crash n3"))] {
        let mut playback = quiet_raft(script);
        play(&mut playback, "moves on; fire n1 election; crash n2");
        assert!(playback.toggle_command(2));
        finish(&mut playback);

        play(&mut playback, "deliver n1→n2; moves off");
        let moves = ["moves on", "fire n1 election", "deliver n1→n2", "moves off"];
        assert_eq!(enabled(&playback), Vec::from_iter(moves.into_iter().chain(waiting)));
        assert_eq!(playback.run().commands.len(), 6, "the disabled commands are still listed");
        assert_link_replays(&playback);

        // After an undo, the script waits again.
        playback.undo().unwrap();
        finish(&mut playback);
        play(&mut playback, "deliver n2→n1; moves off");
        assert_eq!(
            enabled(&playback)[3..],
            Vec::from_iter(["deliver n2→n1", "moves off"].into_iter().chain(waiting))
        );
    }
}

#[test]
fn leaving_postpones_random_faults() {
    let mut playback = quiet_raft("chaos high");
    let planned = playback.chaos_generated_commands().to_vec();
    play(&mut playback, "moves on; fire n1 election; moves off");
    let pause = playback.shown_moment().at.since(Time::ZERO);

    playback.advance_to(playback.run().end);
    let injected = playback.timeline().marks.iter().filter(|mark| mark.by_chaos).map(|mark| mark.at);
    assert!(injected.eq(planned.iter().map(|timed| timed.at.at + pause)));
    assert_eq!(execute_run(playback.run()).exit_code(), 0);
}

#[test]
fn a_script_needs_no_times_between_moves_and_outlasts_the_run() {
    let moves = ["fire n1 election", "deliver n1→n2", "deliver n2→n1", "moves off"];
    let mut commands = Vec::new();
    for text in ["0s moves on"].into_iter().chain(moves) {
        commands.push(run::moves::parse_script_command(text, &commands).unwrap());
    }
    assert!(run::moves::parse_script_command("crash n1", &commands).is_err(), "the mode is off");

    let mut by_hand = quiet_raft("for 10ms");
    let mut script = by_hand.run().clone();
    script.commands = commands;
    play(&mut by_hand, &format!("moves on; {}", moves.join("; ")));
    assert_eq!(Playback::new(script).run(), by_hand.run());
}

#[test]
fn the_debugger_sees_the_rules_of_a_move() {
    let mut playback = quiet_raft("");
    play(&mut playback, "moves on; fire n1 election; deliver n1→n2");
    let delivery = EventId(playback.played_moves()[1].event.0 + 1);
    assert!(playback.rules_fired_in(delivery).iter().any(|firing| firing.rule_id == "vote"));

    playback.jump_to(RunPosition::at(playback.shown_moment().at));
    play(&mut playback, "deliver n2→n1");
    assert_eq!(roles(&playback)[0], "leader", "the move that was under way is finished first");
}

#[test]
fn an_external_program_refuses_the_mode() {
    let mut run = open("yours", "").run().clone();
    let source =
        sim::ProgramSource::for_external_program(sim::lab::code::EXTERNAL_PROGRAM_HEADER, Vec::new(), None);
    run.parameters.set_code(Some(source));
    let error = run.lab().check(&parse_command("moves on").unwrap(), &run.parameters).unwrap_err();
    assert!(
        error.to_string().contains("an external program or its recording cannot wait for moves"),
        "{error}"
    );
    assert!(parse_command("moves of").unwrap_err().to_string().contains("“moves off”"));
}

// --- verdicts and stories ---

#[test]
fn a_late_move_is_outside_the_model_of_a_synchronous_algorithm() {
    let mut playback = open("bully", "");
    play(&mut playback, "moves on");
    let is_timely = |offered: &&Move| {
        matches!(offered.kind, MoveKind::Deliver | MoveKind::Fire) && offered.caveat.is_none()
    };
    for _ in 0..40 {
        let timely = playback.board().unwrap().moves().find(is_timely).unwrap().clone();
        playback.make_move(&timely).unwrap();
    }
    assert!(!run::verdict::guarantee_status::is_outside_fault_model(&playback));

    let has_made_late_move = (0..100).any(|_| {
        let board = playback.board().unwrap();
        let late = board.moves().find(|offered| offered.caveat == Some(Caveat::LateMessage));
        let chosen = late.or_else(|| board.moves().find(is_timely)).unwrap().clone();
        playback.make_move(&chosen).unwrap();
        chosen.caveat.is_some()
    });
    assert!(has_made_late_move);
    let mut reasons =
        playback.guarantee_statuses().iter().filter_map(|status| status.promised.not_offered_reason());
    assert!(reasons.any(|reason| reason.ends_with("but the protocol assumes timely messages.")));
}

#[test]
fn time_spent_on_moves_is_not_a_stall() {
    let mut playback = open("2pc", "set load=off");
    play(&mut playback, "moves on");
    let request = "transfer c1 rent→food 20";
    for _ in 0..3 {
        play(&mut playback, &format!("{request}; fire c1 give-up"));
    }
    play(&mut playback, &format!("{request}; moves off"));

    playback.advance_to(playback.run().end);
    let progress =
        playback.guarantee_statuses().iter().find(|status| status.guarantee == "progress").unwrap();
    assert_eq!((progress.holds, progress.is_offered()), (Some(true), true));
}

#[test]
fn a_story_takes_the_order_of_moves_as_given() {
    let mut playback = quiet_raft("");
    play(
        &mut playback,
        "moves on; fire n1 election; fire n3 election; deliver n1→n2; deliver n2→n1; drop n1→n3",
    );
    play(&mut playback, "disk n2 wipe; restart n2; deliver n3→n2");
    let preview = playback.preview_move(&parse_command("deliver n2→n3").unwrap()).unwrap();
    assert!(!preview.violations.is_empty());
    assert_eq!(
        playback.move_for(parse_command("disk n2 wipe").unwrap()).caveat,
        Some(Caveat::OutsideFaultModel)
    );

    play(&mut playback, "deliver n2→n3");
    let story = tell(playback.run());
    let conditions = story.conditions.unwrap();
    let necessary = Vec::from_iter(conditions.commands.iter().map(|timed| timed.split_once(' ').unwrap().1));
    assert_eq!(necessary, ["disk n2 wipe", "restart n2"]);
    assert!(conditions.sentence.starts_with("Every rerun keeps the order and timing of the moves."));
    assert!(story.cause.contains("outside the fault model"), "{}", story.cause);
}

/// A hand-written run in which n2 forgets its vote and two leaders are elected. All its moves have the same time.
fn run_with_unplaced_moves() -> Run {
    let moves = "moves on; fire n1 election; fire n3 election; deliver n1→n2; deliver n2→n1; drop n1→n3; \
                 duplicate n3→n1; crash n2; restart n2; deliver n3→n2; deliver n2→n3";
    let mut run = quiet_raft("set vote_not_persisted=on; for 100ms").run().clone();
    let timed = |text| sim::TimedCommand::new(RunPosition::START, parse_command(text).unwrap());
    run.commands = moves.split("; ").map(timed).collect();
    run
}

#[test]
fn moves_with_the_same_time_are_placed_however_the_run_is_executed() {
    let run = run_with_unplaced_moves();
    assert_eq!(execute_run(&run).exit_code(), 1);

    let placed = Playback::new(run.clone()).run().clone();
    let violation = |run| run_until_violation(run, SearchGoal::AnyViolation).0.unwrap();
    assert_eq!(violation(&run), violation(&placed));
}

#[test]
fn a_run_with_moves_shrinks_to_one_that_playback_reproduces() {
    let run = Playback::new(run_with_unplaced_moves()).run().clone();
    let violation = run_until_violation(&run, SearchGoal::AnyViolation).0.unwrap();
    let mut shrinker = Shrinker::without_reseeding(&run, violation);
    while !shrinker.advance_by_attempts(50) {}

    let small = shrinker.smallest_run();
    assert!(small.commands.len() <= run.commands.len() - 2, "the drop and the duplicate are not needed");
    assert!(sim::command::moves::ends_in_mode(&small.commands), "{small:?}");

    let mut playback = Playback::new(small.clone());
    assert_eq!(playback.run(), small);
    playback.advance_to(small.end);
    assert!(playback.trace().violations.iter().any(|found| found.at == shrinker.violation().at));
    assert_link_replays(&playback);
}
