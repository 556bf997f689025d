//! Stuck requests, and searches that do not finish.

use super::{failure, finish, program_run, scope, started};
use run::Playback;
use run::search::every_order::{Answer, Check, Ending, Goal, Limit, Options, Response};

/// It has infinitely many states, and twice as many at each depth.
const ENDLESS: &str = "class Node:
    def request(self, r): pass
    def start(self, disk):
        self.n = 1
        set_timer('a', 10)
        set_timer('b', 10)
    def timer(self, name):
        self.n = 2 * self.n + (name == 'a')
        set_timer(name, 10)
";

fn one_node(code: &str) -> Playback {
    started(program_run(code, &["workload=echo", "nodes=1", "clients=1"]))
}

fn endless_check(max_bytes: u64) -> Check {
    let options = Options { max_bytes, ..Options::default() };
    Check::new(&one_node(ENDLESS), &scope("timeouts=any"), options)
        .unwrap_or_else(|refusal| panic!("{refusal}"))
}

/// Asserts that the search has seen every state up to the depth that it reports, and claims no more than that.
fn assert_depth_is_honest(check: &Check) {
    let counts = check.counts();
    assert!(counts.depth >= 3, "{}", check.summary());
    assert!(counts.states >= (2 << counts.depth) - 1, "{}", check.summary());
    assert!(!check.has_every_outcome());
}

#[test]
fn the_memory_limit_leaves_the_search_unfinished() {
    let max_bytes = 2 << 20;
    let mut check = endless_check(max_bytes);
    while !check.advance(1_000) {}

    assert!(matches!(check.answer(), Some(Answer::Unfinished(Limit::Memory))));
    assert!(check.counts().bytes <= 2 * max_bytes);
    assert_depth_is_honest(&check);
}

#[test]
fn stopping_leaves_the_search_unfinished() {
    let mut check = endless_check(run::search::every_order::MAX_BYTES);
    while check.counts().states < 100 {
        assert!(!check.advance(10));
    }
    check.stop();

    assert!(check.advance(1));
    assert!(matches!(check.answer(), Some(Answer::Unfinished(Limit::Stopped))));
    assert_depth_is_honest(&check);
}

#[test]
fn the_size_of_the_work_slices_changes_nothing() {
    let playback = one_node(ENDLESS);
    let whole = finish(&playback, &scope("timeouts=6"), Goal::FirstFailure);
    let mut sliced = Check::new(&playback, &scope("timeouts=6"), Options::default())
        .unwrap_or_else(|refusal| panic!("{refusal}"));
    while !sliced.advance(1) {}

    assert_eq!(whole.counts().states, 127);
    assert_eq!(sliced.summary(), whole.summary());
}

#[test]
fn an_unanswered_request_is_stuck_but_does_not_fail() {
    let silent = "class Node:\n    def request(self, r): pass";
    let slow = "class Node:\n    async def request(self, r):\n        await sleep(5)\n        reply(r, {'echo': r['echo']})";
    for (code, waits_for_timer) in [(silent, false), (slow, true)] {
        let check = finish(&one_node(code), &scope("echo c1 tea; echo c1 milk"), Goal::FirstFailure);
        assert!(failure(&check).is_none());

        let [outcome] = check.outcomes() else { panic!("there are several outcomes:\n{code}") };
        assert!(
            matches!(outcome.ending, Ending::Stuck { needs_timeout } if needs_timeout == waits_for_timer)
        );
        assert!(matches!(outcome.results[0].response, Response::Waiting));
        assert!(matches!(outcome.results[1].response, Response::NotSent));
    }
}
