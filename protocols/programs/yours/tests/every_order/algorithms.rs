//! The textbook algorithms' default scopes, and which potholes they expose. The manual has the same table.

use super::{algorithm_run, failure, finish, scope, started};
use run::search::every_order::{Check, Ending, Goal, default_scope};
use sim::Lab;

/// How a check exposes a pothole.
#[derive(Clone, Copy)]
enum Exposure {
    /// An order fails in this many moves.
    Fails(u32),
    /// As `Fails`, but only in this other scope.
    FailsIn(&'static str, u32),
    /// It breaks only liveness, and leaves a request stuck.
    Stuck,
    /// It breaks only liveness, and every request is answered.
    Unseen,
}

use Exposure::{Fails, FailsIn, Stuck, Unseen};

/// An algorithm, the number of states in its default scope, and its potholes.
type Row = (&'static str, u64, &'static [(&'static str, Exposure)]);

const SMALL: &[Row] = &[
    (
        "causal-broadcast",
        1_249,
        &[
            ("fifo_only", Fails(6)),
            ("skip_gaps", FailsIn("broadcast c1 milk; broadcast c1 tea", 6)),
            ("hold_concurrent", Unseen),
        ],
    ),
    ("total-order-broadcast", 14_173, &[("skip_queue", Fails(12))]),
    ("token-ring", 6_380, &[("regenerate_token", Fails(8))]),
    ("ring-election", 8_878, &[("forward_once", Stuck)]),
    ("optimistic-concurrency", 337, &[("writes_only", Fails(18))]),
];

const LARGE: &[Row] = &[
    ("abd", 56_965, &[("no_write_back", FailsIn("write c1 1 7; read c2 1; read c3 1", 14))]),
    ("ricart-agrawala", 77_113, &[("no_tie_break", Fails(14))]),
    ("reliable-broadcast", 89_173, &[("no_relay", Unseen)]),
    (
        "cops",
        8_141,
        &[
            ("no_dep_check", Fails(16)),
            (
                "untracked_reads",
                FailsIn(
                    "put c1 photo sunset; get c2 photo; put c2 album trip; get c3 album; get c3 photo",
                    18,
                ),
            ),
        ],
    ),
];

fn check(id: &str, pothole: Option<&str>, other_scope: Option<&str>) -> Check {
    let mut run = algorithm_run(id);
    if let Some(pothole) = pothole {
        run.parameters.assign(&format!("{pothole}=on")).unwrap();
    }
    let scope = other_scope.map_or_else(|| default_scope(&run), scope);
    finish(&started(run), &scope, Goal::FirstFailure)
}

fn has_stuck_request(check: &Check) -> bool {
    check.outcomes().iter().any(|outcome| matches!(outcome.ending, Ending::Stuck { .. }))
}

fn assert_row(&(id, states, potholes): &Row) {
    let sound = check(id, None, None);
    assert!(failure(&sound).is_none(), "{id}");
    assert_eq!(sound.counts().states, states, "{id}");

    let declared = algorithm_run(id).lab().potholes();
    assert_eq!(declared.len(), potholes.len(), "{id}");
    for (pothole, &(name, exposure)) in declared.iter().zip(potholes) {
        let by_default = check(id, Some(name), None);
        let (exposing, moves) = match exposure {
            Fails(moves) => (by_default, moves),
            FailsIn(other_scope, moves) => {
                assert!(failure(&by_default).is_none(), "{name}");
                (check(id, Some(name), Some(other_scope)), moves)
            }
            Stuck | Unseen => {
                assert!(!has_stuck_request(&sound), "{id}");
                assert!(failure(&by_default).is_none(), "{name}");
                assert_eq!(has_stuck_request(&by_default), matches!(exposure, Stuck), "{name}");
                assert!(pothole.breaks.iter().all(|broken| !sound.guarantees().contains(broken)), "{name}");
                continue;
            }
        };

        let found = failure(&exposing).expect(name);
        assert!(pothole.breaks.contains(&found.guarantee), "{name} violates {}", found.guarantee);
        assert_eq!(found.route.length(), moves, "{name}");
    }
}

#[test]
fn small_default_scopes_complete_and_expose_their_potholes() {
    SMALL.iter().for_each(assert_row);
}

#[testkit::needs(deep)]
#[test]
fn large_default_scopes_complete_and_expose_their_potholes() {
    LARGE.iter().for_each(assert_row);
}

#[test]
fn every_algorithm_with_a_scope_is_in_the_table() {
    for algorithm in yours::algorithms::built_in() {
        let id = algorithm.about().id;
        let is_listed = SMALL.iter().chain(LARGE).any(|(listed, ..)| *listed == id);
        assert_eq!(algorithm.files().definition.contains("\nscope:"), is_listed, "{id}");
    }
}
