//! No guarantee is reported as held while one that it implies is broken, in any model, whether the two are requested
//! together or separately.

use check::check::model_map::ModelStatus;
use check::check::{HistoryCheck, HistoryCheckOptions};
use check::isolation::lattice::Model;
use check::names::{DataModelName, Guarantee};
use check::read::{HistoryReadOptions, ImportedHistory, NilReadMeaning, read_history_from_bytes};
use proptest::prelude::*;
use proptest::test_runner::{Config, TestRunner};

/// Direct implications, written down from the definitions rather than taken from the checker.
const IMPLIES: &[(&str, &[&str])] = &[
    ("linearizable", &["sequential", "regular", "convergent", "no-lost-or-stale", "interval-counter"]),
    ("sequential", &["causal", "causal-convergence", "conservation"]),
    ("causal", &["weak-causal", "pram", "writes-follow-reads", "read-atomic"]),
    ("causal-convergence", &["weak-causal"]),
    ("pram", &["read-your-writes", "monotonic-reads", "monotonic-writes"]),
    ("regular", &["bounded-staleness", "no-lost-write"]),
    ("no-lost-or-stale", &["no-lost-write"]),
    ("strict-serializable", &["strong-session-serializable"]),
    ("strong-session-serializable", &["serializable", "strong-session-snapshot-isolation"]),
    ("strong-session-snapshot-isolation", &["snapshot-isolation", "causal"]),
    ("serializable", &["snapshot-isolation", "repeatable-read"]),
    ("snapshot-isolation", &["read-atomic"]),
    ("repeatable-read", &["read-committed"]),
    ("read-atomic", &["read-committed"]),
    ("read-committed", &["read-uncommitted"]),
];

fn implies(stronger: &str, weaker: &str) -> bool {
    let direct = IMPLIES.iter().filter(|(name, _)| *name == stronger).flat_map(|(_, implied)| *implied);
    direct.into_iter().any(|implied| *implied == weaker || implies(implied, weaker))
}

/// The function, argument and result of operation number `n`, chosen by three small numbers.
fn operation(model: DataModelName, n: usize, [kind, a, b]: [usize; 3]) -> (&'static str, String, String) {
    use DataModelName as M;
    let nil = || "nil".to_owned();
    let write = |function, value: String| (function, value.clone(), value);
    // The value of a recent operation, or occasionally of the next one.
    let recent =
        |back: usize| (n + 1).checked_sub([2, 2, 3, 3, 4, 0][back]).map_or_else(nil, |n| n.to_string());
    let up_to = |missing: usize| {
        let elements = (0..n.saturating_sub(a / 4)).filter(|element| element % 2 == 0 && *element != missing);
        format!("[{}]", elements.map(|element| element.to_string()).collect::<Vec<_>>().join(" "))
    };
    let writes = n.is_multiple_of(2);
    match model {
        M::CasRegister if kind == 0 => write("cas", format!("[{} {n}]", recent(a))),
        M::Kv if kind == 0 => write("delete", nil()),
        M::Register | M::CasRegister | M::Kv | M::MvRegister if writes || kind == 1 => {
            write("write", (if kind == 2 { a % 2 } else { n }).to_string())
        }
        M::Register | M::CasRegister | M::Kv | M::MvRegister => ("read", nil(), recent(a)),
        M::Counter if writes => write("add", (a as i64 % 3 * 2 - 1).to_string()),
        M::Counter => ("read", nil(), (a as i64 - 1).to_string()),
        M::Set if writes => write("add", n.to_string()),
        M::Set if kind == 0 => ("contains", recent(a), (b < 3).to_string()),
        M::Set if kind == 1 && a == 0 => write("remove", recent(b)),
        M::Log if writes => write("append", n.to_string()),
        M::Set | M::Log => ("read", nil(), up_to(b * 2)),
        M::Queue | M::UnorderedQueue if writes => write("enqueue", n.to_string()),
        M::Queue | M::UnorderedQueue => ("dequeue", nil(), recent(a)),
        M::Mutex | M::Lock if writes => ("acquire", nil(), (n + a).to_string()),
        M::Mutex | M::Lock => write("release", nil()),
        M::Bank if kind < 2 => write("transfer", format!("{{:from {} :to {} :amount 1}}", a % 2, 1 - a % 2)),
        M::Bank => {
            ("read", nil(), ["{0 1, 1 1}", "{0 1, 1 1}", "{0 0, 1 2}", "{0 2}", "{0 1}", "{}"][a].to_owned())
        }
        M::UniqueIds => ("generate", nil(), (n * a).to_string()),
        M::Kafka if writes => ("send", format!("[[:send :x {n}]]"), format!("[[:send :x [{n} {n}]]]")),
        M::Kafka => ("poll", "[[:poll]]".to_owned(), format!("[[:poll {{:x [[{0} {0}]]}}]]", a / 2 * 2)),
        M::MultiRegister | M::RwRegister | M::ListAppend => {
            let (function, seen) =
                if model == M::ListAppend { ("append", up_to(b * 2)) } else { ("w", recent(a)) };
            let steps = |seen: &str| match writes {
                true if kind < 3 => format!("[[:{function} 0 {n}] [:{function} 1 {n}]]"),
                true => format!("[[:r 0 {seen}] [:{function} 0 {n}]]"),
                false => format!("[[:r {} {seen}]]", kind % 2),
            };
            ("txn", steps("nil"), steps(&seen))
        }
    }
}

/// One operation: its client, its outcome, whether it overlaps the next one, and the choices for [`operation`].
type Draft = (usize, u8, bool, [usize; 3]);

fn history(model: DataModelName, drafts: &[Draft]) -> String {
    let mut text = String::new();
    let mut processes = [0, 1, 2];
    let mut pending = [const { String::new() }; 3];
    for (n, (client, outcome, overlaps, choices)) in drafts.iter().enumerate() {
        let (function, argument, result) = operation(model, n, *choices);
        let process = processes[*client];
        let event = |kind: &str, value: &str| {
            format!("{{:process {process} :type :{kind} :f :{function} :value {value}}}\n")
        };
        text += &std::mem::take(&mut pending[*client]);
        text += &event("invoke", &argument);
        let completion = match outcome {
            0 => event("fail", &argument),
            1 => event("info", &argument),
            _ => event("ok", &result),
        };
        processes[*client] += if *outcome == 1 { 3 } else { 0 };
        if *overlaps {
            pending[*client] = completion;
        } else {
            text += &completion;
        }
    }
    text + &pending.concat()
}

fn checked(imported: &ImportedHistory, guarantees: Vec<Guarantee>) -> Option<HistoryCheck> {
    let mut checking = HistoryCheck::new(
        imported.clone(),
        &HistoryCheckOptions { guarantees, ..HistoryCheckOptions::default() },
    )
    .ok()?;
    while !checking.advance(10_000) {}
    Some(checking)
}

/// Every verdict on a history: of each guarantee alone, of all together, and on the map of models.
fn verdicts(imported: &ImportedHistory) -> Vec<(&'static str, bool)> {
    let requests = Guarantee::ALL.iter().map(|guarantee| vec![*guarantee]).chain([Vec::new()]);
    let mut verdicts = Vec::new();
    for checking in requests.filter_map(|guarantees| checked(imported, guarantees)) {
        let claims = checking.guarantee_results();
        verdicts.extend(claims.iter().filter_map(|claim| Some((claim.guarantee.name(), claim.holds?))));
        if claims.len() > 1 && !imported.model.is_transactional() {
            let map = checking.consistency_model_statuses();
            for model in [Model::Linearizable, Model::Sequential, Model::Causal, Model::NoLostWrite] {
                let standing = map.entry(model).standing;
                verdicts.extend(
                    (standing != ModelStatus::Undecided)
                        .then(|| (model.name(), standing == ModelStatus::Holds)),
                );
            }
        }
    }
    verdicts
}

#[test]
fn nothing_holds_while_something_that_it_implies_is_broken() {
    let draft = (0..3_usize, 0..10_u8, prop::bool::weighted(0.3), prop::array::uniform3(0..6_usize));
    let drafts = prop::collection::vec(draft, 2..8);
    for model in DataModelName::ALL {
        let config = Config {
            cases: testkit::pick_by_test_depth(6, 400),
            failure_persistence: None,
            ..Config::default()
        };
        let rng = proptest::test_runner::TestRng::deterministic_rng(config.rng_algorithm);
        let decided = std::cell::Cell::new(0);
        let result = TestRunner::new_with_rng(config, rng).run(&drafts, |drafts| {
            let text = history(*model, &drafts);
            let options = HistoryReadOptions {
                model: Some(*model),
                nil_reads: Some(NilReadMeaning::Absent),
                ..HistoryReadOptions::default()
            };
            let verdicts = verdicts(&read_history_from_bytes("", text.as_bytes(), &options).unwrap());
            decided.set(decided.get() + verdicts.len());
            for (held, _) in verdicts.iter().filter(|(_, holds)| *holds) {
                for (broken, _) in verdicts.iter().filter(|(_, holds)| !*holds) {
                    prop_assert!(
                        held != broken && !implies(held, broken),
                        "{held} holds, {broken} is broken:\n{text}"
                    );
                }
            }
            Ok(())
        });
        result.unwrap_or_else(|failure| panic!("{model}: {failure}"));
        assert!(decided.get() > 0, "{model}");
    }
}
