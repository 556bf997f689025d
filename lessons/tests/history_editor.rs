//! The history editor's verdicts and proofs against brute force, its text, and its lesson steps.

use lessons::Lesson;
use lessons::history_editor::{END_OF_TIME, Edit, History, Model, Operation, Proof, Verdicts};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

/// Follows each model's definition literally, and shares no code with the editor or the checkers.
struct Oracle<'a>(&'a [Operation]);

impl Oracle<'_> {
    fn all(&self) -> std::ops::Range<usize> {
        0..self.0.len()
    }

    fn in_session_order(&self, first: usize, second: usize) -> bool {
        self.0[first].client == self.0[second].client && self.0[first].start < self.0[second].start
    }

    /// The write that a read returns. It is `None` for a write, and for a read of nothing.
    fn origin(&self, read: usize) -> Option<usize> {
        let own = &self.0[read];
        let wrote =
            |write: &Operation| write.is_write() && write.key == own.key && write.value() == own.value();
        self.0.iter().position(wrote).filter(|_| !own.is_write())
    }

    /// For each operation, those that it can be reached from by session order and reads-from.
    fn causal_pasts(&self) -> Vec<Vec<usize>> {
        let past = |last: usize| {
            let (mut past, mut frontier) = (Vec::new(), vec![last]);
            while let Some(effect) = frontier.pop() {
                for cause in self.all() {
                    let is_direct =
                        self.in_session_order(cause, effect) || self.origin(effect) == Some(cause);
                    if is_direct && !past.contains(&cause) {
                        past.push(cause);
                        frontier.push(cause);
                    }
                }
            }
            past
        };
        self.all().map(past).collect()
    }

    fn has_causal_cycle(&self) -> bool {
        self.causal_pasts().iter().enumerate().any(|(index, past)| past.contains(&index))
    }

    /// Whether `model` requires one operation to come before another.
    fn constraint(&self, model: Model) -> impl Fn(usize, usize) -> bool {
        let pasts = self.causal_pasts();
        move |first, second| match model {
            Model::Linearizable => self.0[first].end <= self.0[second].start,
            Model::Sequential => self.in_session_order(first, second),
            _ => pasts[second].contains(&first),
        }
    }

    /// Whether `next` may follow `order`, ahead of the other `members`.
    fn may_follow(
        &self,
        order: &[usize],
        next: usize,
        members: &[usize],
        before: &dyn Fn(usize, usize) -> bool,
    ) -> bool {
        let latest =
            order.iter().rfind(|index| self.0[**index].is_write() && self.0[**index].key == self.0[next].key);
        !order.contains(&next)
            && members.iter().all(|other| !before(*other, next) || order.contains(other))
            && (self.0[next].is_write() || latest.copied() == self.origin(next))
    }

    /// Tries every permutation of `members` that begins with `order`.
    fn can_order(&self, order: &[usize], members: &[usize], before: &dyn Fn(usize, usize) -> bool) -> bool {
        order.len() == members.len()
            || members.iter().any(|next| {
                self.may_follow(order, *next, members, before)
                    && self.can_order(&[order, &[*next]].concat(), members, before)
            })
    }

    fn accepts(&self, model: Model, order: &[usize], members: &[usize]) -> bool {
        let before = self.constraint(model);
        order.len() == members.len()
            && (0..order.len()).all(|at| {
                members.contains(&order[at]) && self.may_follow(&order[..at], order[at], members, &before)
            })
    }

    fn seen_by(&self, client: usize) -> Vec<usize> {
        self.all().filter(|index| self.0[*index].is_write() || self.0[*index].client == client).collect()
    }

    fn holds(&self, model: Model) -> bool {
        let before = self.constraint(model);
        match model {
            Model::Linearizable | Model::Sequential => {
                self.can_order(&[], &Vec::from_iter(self.all()), &before)
            }
            Model::Causal => {
                !self.has_causal_cycle()
                    && (0..4).all(|client| self.can_order(&[], &self.seen_by(client), &before))
            }
            _ => !self.all().any(|read| !self.0[read].is_write() && self.breaks(model, read)),
        }
    }

    /// Whether a read breaks a session guarantee. A value is older than a write only if that is certain: it is the initial value,
    /// or the same client wrote it earlier.
    fn breaks(&self, model: Model, read: usize) -> bool {
        let result = self.origin(read);
        let is_same_key = |other: &usize| self.0[*other].key == self.0[read].key;
        let earlier = |last: usize| self.all().filter(move |other| self.in_session_order(*other, last));
        let writes_before =
            |last: usize| earlier(last).filter(|other| self.0[*other].is_write()).filter(is_same_key);
        let misses = |write: usize| result.is_none_or(|result| self.in_session_order(result, write));

        let mut own_reads = Vec::from_iter(earlier(read));
        own_reads.sort_by_key(|index| self.0[*index].start);
        let seen = Vec::from_iter(own_reads.into_iter().filter_map(|other| self.origin(other)));
        let seen_here = Vec::from_iter(seen.iter().copied().filter(is_same_key));
        let is_new = result.is_some_and(|result| !seen.contains(&result));

        // To lose a write that the client has already seen is a matter for monotonic reads.
        let never_saw = |write: usize| {
            !seen_here.iter().any(|other| *other == write || self.in_session_order(write, *other))
        };
        match model {
            Model::ReadYourWrites => writes_before(read).any(misses),
            Model::MonotonicReads => {
                let returns = result.is_some() && !is_new && seen_here.last() != result.as_ref();
                returns || seen_here.iter().any(|write| misses(*write))
            }
            Model::MonotonicWrites => {
                seen.iter().flat_map(|met| writes_before(*met)).any(|write| misses(write) && never_saw(write))
                    || is_new && seen_here.iter().any(|write| misses(*write))
            }
            _ => seen.iter().any(|met| {
                earlier(*met).filter_map(|other| self.origin(other)).filter(is_same_key).any(|dependency| {
                    match is_same_key(met) {
                        true => is_new && (result == Some(dependency) || misses(dependency)),
                        false => misses(dependency) && never_saw(dependency),
                    }
                })
            }),
        }
    }
}

fn verify(history: &History, model: Model, proof: &Proof) {
    let operations = history.operations();
    let oracle = Oracle(operations);
    let all = Vec::from_iter(oracle.all());
    let context = format!("{model:?} of “{history}”: {proof:?}");

    // The checker leaves the session guarantees open if an operation causally precedes itself.
    let is_open = model.is_session_guarantee() && oracle.has_causal_cycle();
    assert_eq!(proof.holds(), (!is_open).then(|| oracle.holds(model)), "{context}");

    match proof {
        Proof::Points(points) => {
            let order = Vec::from_iter(points.iter().map(|(index, _)| *index));
            assert!(oracle.accepts(model, &order, &all), "{context}");
            assert!(points.windows(2).all(|pair| pair[0].1 < pair[1].1), "{context}");
            for (index, time) in points {
                assert!(
                    (operations[*index].start as f32) < *time && *time < operations[*index].end as f32,
                    "{context}"
                );
            }
        }
        Proof::Order(order) => assert!(oracle.accepts(model, order, &all), "{context}"),
        Proof::ClientOrders(orders) => {
            for read in operations.iter().filter(|operation| !operation.is_write()) {
                let (client, order) =
                    orders.iter().find(|(client, _)| *client == read.client).expect(&context);
                assert!(oracle.accepts(model, order, &oracle.seen_by(*client)), "{context}");
            }
        }
        Proof::Refutation { operations: members, .. } => {
            assert!(
                members.iter().filter_map(|read| oracle.origin(*read)).all(|write| members.contains(&write))
            );
            let alone = Vec::from_iter(members.iter().map(|index| operations[*index].clone()));
            assert!(!Oracle(&alone).holds(model), "{context}");
        }
        Proof::NoOffendingRead | Proof::Undecided(_) => {}
    }
}

/// Any edit, including ones that name no operation or client.
fn random_edit(history: &History, rng: &mut SplitMix64) -> Edit {
    let mut below = |bound: usize| (rng.next_u64() % bound as u64) as usize;
    let operation = below(history.operations().len() + 1);
    let client = below(history.clients() + 1);
    let time = below(END_OF_TIME + 3);

    let key = history.operations().get(operation).map_or("x", |operation| &operation.key);
    match below(40) {
        0..10 => Edit::Move { operation, client, start: time },
        10..12 => Edit::SetStart { operation, time },
        12..14 => Edit::SetEnd { operation, time },
        14..25 => {
            let result = history.values(key).nth(below(history.values(key).count() + 1));
            Edit::SetResult { operation, result: result.map(str::to_owned) }
        }
        25..28 => Edit::SetKey { operation, key: ["x", "y", "x", "y", "z", "w"][below(6)].to_owned() },
        28..34 => Edit::Add { client: (below(2) == 0).then_some(client), is_write: below(5) < 2 },
        34..37 => Edit::Remove { operation },
        37..39 => Edit::AddClient,
        _ => Edit::RemoveClient { client },
    }
}

#[test]
fn verdicts_and_proofs_agree_with_brute_force_after_every_edit() {
    // Random edits seldom build a chain of dependencies, so some runs begin with one.
    let starts = [
        "c1; c2",
        "c1: write x=1 0-2, write y=2 3-5; c2: read y=2 4-6, read x=nothing 7-9; c3",
        "c1: write x=1 0-2; c2: read x=1 3-5, write y=2 6-8; c3: read y=2 9-11, read x=nothing 12-14",
        "c1: write x=1 0-4, read y=nothing 8-12; c2: write y=2 1-5, read x=1 9-13",
    ];
    let mut counts = [[0; 2]; Model::ALL.len()];
    for seed in 0..testkit::pick_by_test_depth(8, 1_000) {
        let mut rng = SplitMix64::seed_from_u64(seed);
        let mut history: History = starts[seed as usize % starts.len()].parse().unwrap();
        for _ in 0..60 {
            let Ok(edited) = history.edited(&random_edit(&history, &mut rng)) else { continue };
            history = edited;

            // The parser enforces the limits and every rule of a valid history.
            assert_eq!(History::from_link(&history.to_link()).unwrap().to_string(), history.to_string());

            let verdicts = Verdicts::of(&history);
            for (position, model) in Model::ALL.into_iter().enumerate() {
                let proof = verdicts.proof(model);
                verify(&history, model, proof);
                counts[position][usize::from(proof.holds() == Some(false))] += 1;

                // The editor draws the models as nested sets.
                let mut stronger = Model::ALL[..position.min(3)].iter();
                let is_implied = stronger.any(|stronger| verdicts.proof(*stronger).holds() == Some(true));
                assert!(!is_implied || proof.holds() == Some(true), "{model:?} of “{history}”");
            }
        }
    }
    let enough = testkit::pick_by_test_depth(1, 20);
    assert!(
        counts.as_flattened().iter().all(|count| *count >= enough),
        "too few of some verdict: {counts:?}"
    );
}

#[test]
fn a_read_from_the_future_is_refuted_by_its_write() {
    let history: History = "c1: write x=soup 6-9; c2: read x=soup 1-6".parse().unwrap();
    let reason = "c2 reads x = soup before c1 begins to write that value.".to_owned();
    assert_eq!(
        Verdicts::of(&history).proof(Model::Linearizable),
        &Proof::Refutation { operations: vec![1, 0], reason }
    );
}

#[test]
fn readers_that_disagree_are_both_named() {
    let text = "c1: write x=a 0-4; c2: write x=b 0-4; c3: read x=a 5-9, read x=b 12-16; c4: read x=b 5-9, read x=a 12-16";
    let verdicts = Verdicts::of(&text.parse().unwrap());
    let Proof::Refutation { reason, .. } = verdicts.proof(Model::Sequential) else { panic!("{verdicts:?}") };
    let orders = "c3 reads x = a, then reads x = b. c4 reads x = b, then reads x = a. No single order";
    assert!(reason.starts_with(orders), "{reason}");
}

#[test]
fn a_malformed_or_oversized_history_is_refused_with_the_reason() {
    let reads = |client: usize| {
        format!("c{client}: read x=nothing 0-2, read x=nothing 2-4, read x=nothing 4-6, read x=nothing 6-8")
    };
    for (text, expected) in [
        ("", "expected “c1:”"),
        ("c1; c3", "expected “c2:”"),
        ("c1: put x=1 0-2", "write an operation as"),
        ("c1: write x=1 0-99999999999999999999999", "write an operation as"),
        ("c1: write x=é 0-2", "letters or digits"),
        ("c1: write x=nothing 0-2", "only a read"),
        ("c1: write x=1 5-3", "must last at least 2"),
        ("c1: write x=1 5-17", "between the times 0 and 16"),
        ("c1: write x=1 0-4, read x=1 3-6", "overlaps"),
        ("c1: write x=1 0-4; c2: write x=1 0-4", "repeats"),
        ("c1: read x=1 0-4", "no operation writes"),
        ("c1; c2; c3; c4; c5", "too large"),
        ("c1: write a=1 0-2, write b=1 2-4, write c=1 4-6, write d=1 6-8", "too large"),
        (&[1, 2, 3, 4].map(reads).join("; "), "up to 12 operations"),
        (&"c1;".repeat(1_000_000), "too large"),
    ] {
        let error = History::from_link(text).unwrap_err();
        assert!(error.contains(expected), "{text:.80}: {error}");
    }
    assert_eq!(History::from_link("c1%3Awrite_x%3D1_0-2%3Bc2").unwrap().to_string(), "c1: write x=1 0-2; c2");
}

const LESSON: &str = "---\ntitle: Edit\nlab: raft\n---\n## Edit {#edit}\nDrag the read.
exercise: history edits=times c1: write x=1 1-5; c2: read x=nothing 3-7
do: c1: write x=1 1-5; c2: read x=nothing 6-10
until: sequential and not linearizable
hint 9s: offer\n";

/// The line and the reason of each mistake that `lesson check` reports.
fn mistakes(text: &str) -> Vec<(usize, String)> {
    match Lesson::parse("edit.md", text) {
        Ok(lesson) => lessons::check::check_lesson(lesson)
            .problems
            .into_iter()
            .map(|problem| (problem.line, problem.reason))
            .collect(),
        Err(error) => vec![(error.line, error.reason)],
    }
}

#[test]
fn lesson_check_names_the_line_of_each_mistake() {
    assert_eq!(mistakes(LESSON), []);
    for (right, wrong, line, expected) in [
        ("edits=times", "edit=times", 7, "did you mean “edits”"),
        ("edits=times", "edits=time", 7, "did you mean “times”"),
        ("3-7", "3-4", 7, "must last"),
        ("6-10", "6", 8, "write an operation as"),
        ("6-10", "4-10", 8, "does not violate linearizability"),
        ("edits=times", "edits=results", 8, "does not let the learner change"),
        ("3-7", "5-7", 9, "already meets the goal"),
        ("edits=times", "models=sequential", 9, "add it to “models=”"),
        ("not linearizable", "not linearisable", 9, "did you mean “linearizable”"),
        (" and ", " or ", 9, "lists models"),
        ("until:", "button: Go\nuntil:", 9, "cannot have “button:”"),
        ("until: sequential and not linearizable\n", "", 5, "needs a solution"),
        ("offer", "point n1", 5, "“point” hint"),
    ] {
        let found = mistakes(&LESSON.replace(right, wrong));
        assert!(
            matches!(&found[..], [(at, reason)] if *at == line && reason.contains(expected)),
            "{wrong}: {found:?}"
        );
    }
}

#[test]
fn older_prose_that_mentions_history_stays_prose() {
    let text = "---\ntitle: Old\nlab: raft\n---\n## Old {#old}\nexercise: history repeats itself.\ndo: crash n1\nuntil: down(n1)\n";
    let step = &Lesson::parse("old.md", text).unwrap().steps[0];
    assert!(step.history_task().is_none() && step.prose.len() == 1);
}
