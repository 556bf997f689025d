//! Orders that the ordinary board cannot show. Each is found where a timed run can have it, and only there.

use super::{algorithm_run, failure, finish, moves_of, program_run, scope, started};
use run::moves::Granularity;
use run::search::every_order::{Answer, Check, Goal, Limit, Options, Outlook};
use run::{Playback, Run};
use sim::command::parse_command;
use sim::{ProgramSource, RunPosition, Time, TimedCommand};

/// The lock is taken only when the node's message to itself arrives.
const LATE_LOCK: &str = "class Node:
    def start(self, disk):
        self.holder = None
    def request(self, r):
        if self.holder:
            return fail(r, 11, 'held')
        $before
        send(me(), {'type': 'take', 'r': r})
    def message(self, m):
        self.holder = m['r']['src']
        reply(m['r'])";

const TWO_ACQUIRES: &str = "acquire c1; acquire c2";

fn late_lock(before: &str, work: &str) -> Run {
    program_run(&LATE_LOCK.replace("$before", before), &["workload=lock", "nodes=1", "clients=2", work])
}

fn check(run: Run, scope_text: &str) -> Check {
    finish(&started(run), &scope(scope_text), Goal::FirstFailure)
}

/// Whether a timed run with a fixed latency and these commands violates a guarantee.
fn violates(mut run: Run, commands: &[(u64, &str)]) -> bool {
    for setting in ["latency_min=10ms", "latency_max=10ms"] {
        run.parameters.assign(setting).unwrap();
    }
    let timed = |(millis, text): &(u64, &str)| {
        TimedCommand::new(RunPosition::at(Time::millis(*millis)), parse_command(text).unwrap())
    };
    run.commands = commands.iter().map(timed).collect();

    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(900)));
    playback.guarantee_statuses().iter().any(|status| status.is_violated())
}

#[test]
fn a_request_overtakes_a_message_to_oneself_only_if_the_node_or_its_disk_takes_time() {
    for (before, work, can_overtake) in [
        ("flush()", "processing_time=0s", true),
        ("pass", "processing_time=20us", true),
        ("pass", "processing_time=0s", false),
    ] {
        let run = late_lock(before, work);
        assert_eq!(violates(run.clone(), &[(1, "acquire c1"), (1, "acquire c2")]), can_overtake);
        assert_eq!(failure(&check(run, TWO_ACQUIRES)).is_some(), can_overtake, "{before}, {work}");
    }
}

/// n1 sends itself a chain of `$length` messages, and expects the last before n2's reply.
const RACE_WITH_REPLY: &str = "class Node:
    def request(self, r):
        self.has_arrived = False
        send(me(), {'type': 'own', 'left': $length})
        send('n2', {'type': 'ping', 'r': r})
    def message(self, m):
        if m['type'] == 'ping':
            send('n1', {'type': 'pong', 'r': m['r']})
        elif m['type'] == 'pong':
            assert self.has_arrived
            reply(m['r'], {'echo': m['r']['echo']})
        elif m['left'] > 1:
            send(me(), {'type': 'own', 'left': m['left'] - 1})
        else:
            log('arrived')
            self.has_arrived = True";

#[test]
fn a_reply_overtakes_messages_to_oneself_only_if_they_outlast_a_round_trip() {
    for (length, work, can_overtake) in [
        ("3", "processing_time=20us", false),
        ("5", "processing_time=15ms", true),
        ("150", "processing_time=200us", true),
    ] {
        let run =
            program_run(&RACE_WITH_REPLY.replace("$length", length), &["workload=echo", "nodes=2", work]);
        assert_eq!(violates(run.clone(), &[(100, "echo c1 tea")]), can_overtake, "{length}, {work}");
        assert_eq!(failure(&check(run, "echo c1 tea")).is_some(), can_overtake, "{length}, {work}");
    }
}

#[test]
fn an_invariant_sees_two_nodes_that_are_both_busy() {
    let code = "class Node:
    def start(self, disk):
        self.is_busy = False
    def request(self, r):
        self.is_busy = True
        send(me(), {'type': 'own', 'r': r})
    def message(self, m):
        self.is_busy = False
        reply(m['r'], {'echo': m['r']['echo']})
@invariant
def one_is_idle(cluster):
    assert sum(node.is_busy for node in cluster.values()) < 2";
    let run = program_run(code, &["workload=echo", "nodes=2"]);

    assert!(violates(run.clone(), &[(1, "echo c1 tea"), (1, "echo c2 tea")]));
    assert!(failure(&check(run, "echo c1 tea; echo c2 tea")).is_some());
}

#[test]
fn a_crash_can_lose_what_the_start_of_a_node_has_flushed() {
    let code = "class Node:
    def start(self, disk):
        self.epoch = disk.get('epoch', 0) + 1
        write('epoch', self.epoch)
        flush()
    def request(self, r): pass
seen = []
@invariant
def epochs_differ(cluster):
    epoch = cluster['n1'].epoch if cluster else None
    assert seen != [epoch, None]
    if seen[-1:] != [epoch]:
        seen.append(epoch)";
    let crashed = check(program_run(code, &["nodes=1", "clients=0"]), "crashes=1");

    assert_eq!(moves_of(&crashed, failure(&crashed).unwrap()), ["crash n1 keep 0", "restart n1"]);
}

#[test]
fn a_timer_does_not_excuse_a_message_that_a_log_holds_twice() {
    let code = "class Node:
    def start(self, disk):
        self.log = []
    def request(self, r):
        if r['type'] == 'poll':
            return reply(r, {'msgs': {'1': list(enumerate(self.log))}})
        self.log.append(r['msg'])
        set_timer('again', 5)
        reply(r, {'offset': 0})
    def timer(self, name):
        self.log.append(self.log[0])";
    let run = program_run(code, &["workload=kafka", "nodes=1", "clients=1"]);
    assert!(violates(run.clone(), &[(1, "send c1 1 7"), (100, "poll c1 1 0")]));

    assert!(failure(&check(run.clone(), "send c1 1 7; poll c1 1 0")).is_none());
    assert!(failure(&check(run, "send c1 1 7; poll c1 1 0; timeouts=1")).is_some());

    // The timer must now overtake a message. A replay calls that a delay, so it cannot show the violation.
    let code = code.replace("5)", "5); send(others()[0], {'type': 'ping'})")
        + "
    def message(self, m):
        send('n1', {'type': 'pong'}) if me() == 'n2' else cancel_timer('again')";
    let run = program_run(&code, &["workload=kafka", "nodes=2", "clients=1"]);
    assert!(violates(run.clone(), &[(1, "send c1 1 7"), (100, "poll c1 1 0")]));
    assert!(check(run, "send c1 1 7; poll c1 1 0; timeouts=1").refusal().is_some());
}

/// n1 sends the numbers 1 and 2 to n2, and `$rule` judges the sequence that n2 has received.
const NUMBERED: &str = "class Node:
    def start(self, disk):
        self.unsent, self.received = [1, 2], []
    def request(self, r):
        while self.unsent:
            send('n2', {'type': 'value', 'number': self.unsent.pop(0)})
    def message(self, m):
        self.received.append(m['number'])
seen = []
@invariant
def in_order(cluster):
    if 'n2' in cluster:
        seen.extend(cluster['n2'].received[-1:])
    assert $rule";

fn on_fifo_links(rule: &str) -> Run {
    let mut run = algorithm_run("ring-election");
    run.parameters.set_code(Some(ProgramSource::new(&NUMBERED.replace("$rule", rule))));
    run
}

#[test]
fn a_duplicate_does_not_reorder_a_fifo_link() {
    let run = on_fifo_links("seen == sorted(seen)");
    assert!(!violates(run.clone(), &[(1, "elect c1"), (15, "duplicate n1->n2")]));
    assert!(failure(&check(run, "elect c1; duplicates=1")).is_none());

    // The first of two messages can be duplicated, and the copy is delivered before the second.
    let run = on_fifo_links("cluster.get('n2') is None or cluster['n2'].received != [1, 1, 2]");
    assert!(violates(run.clone(), &[(1, "elect c1"), (15, "duplicate n1->n2")]));
    assert!(failure(&check(run, "elect c1; duplicates=1")).is_some());
}

#[test]
fn a_stored_move_can_still_overtake_a_copy_although_the_board_does_not_offer_it() {
    let mut playback = started(on_fifo_links("seen == sorted(seen)"));
    let play = |playback: &mut Playback, commands: &[&str]| {
        for text in commands {
            playback.issue_command(parse_command(text).unwrap()).unwrap();
        }
    };
    play(&mut playback, &["moves on", "elect c1", "deliver c1->n1", "duplicate n1->n2", "deliver n1->n2"]);

    let offered = playback.board().unwrap().messages().filter_map(|message| message.deliver.as_ref());
    assert_eq!(
        Vec::from_iter(offered.map(|offered| offered.sentence.as_str())),
        ["Deliver n1's second value to n2"]
    );

    play(&mut playback, &["deliver n1->n2", "deliver n1->n2"]);
    assert!(playback.has_violation());
}

#[test]
fn a_crashed_node_misses_a_message_on_a_fifo_link_without_a_loss() {
    let run = on_fifo_links("seen[:1] != [2]");
    assert!(failure(&check(run.clone(), "elect c1")).is_none());

    let crashed = check(run, "elect c1; crashes=1");
    let replayed = crashed.replay(failure(&crashed).unwrap().route).unwrap();
    assert!(replayed.played_moves().iter().any(|played| played.sentence.ends_with("is down and loses it")));
}

#[test]
fn a_guide_makes_the_board_fine_enough_to_play_the_failure() {
    let mut playback = started(late_lock("flush()", "processing_time=20us"));
    playback.request_order_guide(scope(TWO_ACQUIRES)).unwrap();
    playback.finish_order_check();
    assert_eq!(playback.board().unwrap().granularity, Granularity::All);

    let path = playback.order_report().unwrap().failure.clone().unwrap();
    for (command, moves) in path.moves.iter().zip((1..=path.moves.len() as u32).rev()) {
        assert_eq!(
            playback.order_report().unwrap().outlook(command),
            Some(Outlook::CanFail { moves }),
            "{command}"
        );
        playback.issue_command(command.clone()).unwrap();
        playback.finish_order_check();
    }
    assert!(playback.has_violation());
    assert_eq!(path.end().unwrap().run.commands, playback.run().commands);
}

#[test]
fn a_check_that_is_stopped_in_its_second_pass_is_no_proof() {
    let playback = started(late_lock("pass", "processing_time=20us"));
    let mut check = Check::new(&playback, &scope(TWO_ACQUIRES), Options::default()).unwrap();

    // The first pass ends within one slice, and finds no failure.
    assert!(!check.advance(u64::MAX));
    check.stop();
    assert_eq!(check.answer(), Some(&Answer::Unfinished(Limit::Stopped)));
    assert!(!check.has_every_outcome());
}

#[test]
fn a_partition_that_will_heal_is_refused() {
    let mut playback = started(on_fifo_links("True"));
    playback.issue_command(parse_command("partition n1 | n2 for 1s").unwrap()).unwrap();

    let refusal = Check::new(&playback, &scope("elect c1"), Options::default()).err().unwrap();
    assert!(refusal.reason.contains("partition"), "{refusal}");
}
