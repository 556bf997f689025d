//! Compares the general search with its own brute-force oracle on every model, with high concurrency, few values and
//! indeterminate operations. Pruning must never change the verdict.

#![allow(clippy::unwrap_used)]

#[allow(dead_code)]
use crate::common;

use std::collections::BTreeSet;
use std::fmt::Debug;

use check::linearizable::search::{LinearizabilitySearch, LinearizabilitySearchStatus};
use check::models::{
    CounterCall, CounterModel, LockCall, LockModel, LockState, Model, QueueCall, QueueModel, QueueState,
    RegisterCall, SingleValueModel, WriteCausalContext,
};
use check::models::{MultiValueCall, MultiValueRegisterModel, SetCall, SetModel};
use check::{Outcome, Value};
use common::{Random, rounds};

/// An operation with its invocation time, completion time (`None` if indeterminate) and result.
#[derive(Clone, Debug)]
struct Timed<C> {
    begun: u64,
    answered: Option<u64>,
    /// When it became indeterminate, if it did.
    lost: Option<u64>,
    asked: C,
    did: Option<C>,
}

impl<C: Clone> Timed<C> {
    /// The operation as known just after time `at`, or `None` if it had not been invoked.
    fn as_of(&self, at: u64) -> Option<(u64, Option<u64>, Option<C>)> {
        if self.begun > at {
            return None;
        }
        match self.answered {
            Some(answered) if answered <= at => Some((self.begun, Some(answered), self.did.clone())),
            _ => Some((self.begun, None, Some(self.asked.clone()))),
        }
    }
}

/// An operation's invocation time, completion time and call (`None` if it failed).
type KnownOp<C> = (u64, Option<u64>, Option<C>);

/// Whether a linearization exists, by a memoised exhaustive search.
fn holds<M: Model>(model: &M, all: &[KnownOp<M::Call>]) -> bool
where
    M::State: Debug,
{
    let all: Vec<_> =
        all.iter().filter_map(|(begun, answered, call)| Some((*begun, *answered, call.clone()?))).collect();
    let mut seen: BTreeSet<(u32, String)> = BTreeSet::new();
    let mut waiting = vec![(0_u32, model.initial())];
    while let Some((done, state)) = waiting.pop() {
        let open = |at: &usize| done & (1 << at) == 0;
        let Some(first) = (0..all.len()).filter(open).filter_map(|at| all[at].1).min() else { return true };
        for at in (0..all.len()).filter(open).filter(|at| all[*at].0 < first) {
            if let Some(after) = model.step(&state, &all[at].2)
                && seen.insert((done | 1 << at, format!("{after:?}")))
            {
                waiting.push((done | 1 << at, after));
            }
        }
    }
    false
}

/// Runs the search in slices of `slice` steps (after every event if that is 1), and returns the position of the
/// violation.
fn searched<M: Model>(model: &M, all: &[Timed<M::Call>], slice: u64) -> Option<u64> {
    let mut events: Vec<(u64, usize, u8)> = Vec::new();
    for (number, one) in all.iter().enumerate() {
        events.push((one.begun, number, 0));
        events.extend(one.answered.map(|at| (at, number, 1)));
        events.extend(one.lost.map(|at| (at, number, 2)));
    }
    events.sort_unstable();
    let mut search = LinearizabilitySearch::new(model.clone());
    let live = slice == 1;
    for (at, number, what) in events {
        let (one, op) = (&all[number], number as u32);
        match what {
            0 => assert_eq!(search.record_invocation(Some(one.asked.clone())), op),
            1 if one.did.is_some() => search.record_completion(op, at, Outcome::Ok, one.did.clone()),
            1 => search.record_completion(op, at, Outcome::Failed, None),
            _ => search.record_completion(op, at, Outcome::Unknown, None),
        }
        if live {
            while search.advance(3) == LinearizabilitySearchStatus::NotDecided {}
        }
    }
    loop {
        match search.advance(slice) {
            LinearizabilitySearchStatus::NotDecided => {}
            LinearizabilitySearchStatus::Holds => {
                check_order(model, all, &search.last_found_linearization());
                return None;
            }
            LinearizabilitySearchStatus::Broken { at } => return Some(at),
        }
    }
}

/// Checks that a witness is legal, respects real time and includes every completed operation.
fn check_order<M: Model>(model: &M, all: &[Timed<M::Call>], order: &[u32]) {
    let mut state = model.initial();
    for (place, number) in order.iter().enumerate() {
        let one = &all[*number as usize];
        let call = if one.answered.is_some() { one.did.as_ref() } else { Some(&one.asked) };
        state = model.step(&state, call.unwrap()).expect("legal");
        for later in &order[place + 1..] {
            let answered = all[*later as usize].answered;
            assert!(answered.is_none_or(|answered| answered > one.begun), "against time: {all:#?}");
        }
    }
    let answered = all.iter().enumerate().filter(|(_, one)| one.answered.is_some() && one.did.is_some());
    for (number, one) in answered {
        let unseen = model.is_pure(&one.asked) && one.did == Some(one.asked.clone());
        assert!(unseen || order.contains(&(number as u32)), "{number} is missing: {all:#?}");
    }
}

/// Records a history of concurrent clients on a real object. `effect` gives a call's new state and result.
fn record<M: Model>(
    random: &mut Random,
    model: &M,
    count: u64,
    clients: usize,
    mut ask: impl FnMut(&mut Random) -> M::Call,
    effect: impl Fn(&M::State, &M::Call) -> (M::State, Option<M::Call>),
    mut lie: impl FnMut(&mut Random, &M::Call) -> M::Call,
) -> Vec<Timed<M::Call>> {
    let lies = random.below(3) * 15;
    let lost = random.below(3) * 12;
    let mut all: Vec<Timed<M::Call>> = Vec::new();
    // The pending operations, each with its result once it has taken effect.
    let mut running: Vec<(usize, Option<Option<M::Call>>)> = Vec::new();
    let mut state = model.initial();
    let mut at = 0;
    while (all.len() as u64) < count || !running.is_empty() {
        at += 1;
        if (all.len() as u64) < count && running.len() < clients && random.percent(60) {
            let asked = ask(random);
            running.push((all.len(), None));
            all.push(Timed { begun: at, answered: None, lost: None, asked, did: None });
            continue;
        }
        if running.is_empty() {
            continue;
        }
        let place = random.below(running.len() as u64) as usize;
        let number = running[place].0;
        match running[place].1.clone() {
            None if random.percent(lost) => {
                all[number].lost = Some(at);
                running.remove(place);
            }
            None => {
                let (after, did) = effect(&state, &all[number].asked);
                state = after;
                running[place].1 = Some(did);
            }
            Some(_) if random.percent(lost) => {
                all[number].lost = Some(at);
                running.remove(place);
            }
            Some(did) => {
                all[number].answered = Some(at);
                all[number].did = match did {
                    Some(did) if random.percent(lies) => Some(lie(random, &did)),
                    did => did,
                };
                running.remove(place);
            }
        }
    }
    all
}

fn check<M: Model>(model: &M, all: &[Timed<M::Call>]) -> bool {
    let mut moments: Vec<u64> = all.iter().filter_map(|one| one.answered).collect();
    moments.sort_unstable();
    let holds_at = |at: u64| holds(model, &all.iter().filter_map(|one| one.as_of(at)).collect::<Vec<_>>());
    let truth = match moments.last() {
        Some(last) if holds_at(*last) => None,
        _ => moments.iter().copied().find(|at| !holds_at(*at)),
    };
    for slice in [10_000, 7, 1] {
        assert_eq!(searched(model, all, slice), truth, "slice {slice}: {all:#?}");
    }
    truth.is_none()
}

fn batch(name: &str, seed: u64, count: u32, mut one: impl FnMut(&mut Random) -> bool) {
    let mut random = Random(seed);
    let (rounds, mut held) = (rounds(count).max(count / 10), 0);
    for _ in 0..rounds {
        held += u32::from(one(&mut random));
    }
    println!("{name}: {held} of {rounds} hold");
    assert!(held > rounds / 10 && rounds - held > rounds / 20, "{name}: {held} of {rounds} hold");
}

fn cell(random: &mut Random, values: u64, appends: bool) -> Vec<Timed<RegisterCall>> {
    let value = move |random: &mut Random| match appends {
        true => Value::from(["a", "b", "ab"][random.below(values.min(3)) as usize]),
        false => Value::Int(random.below(values) as i64),
    };
    let (count, clients) = (4 + random.below(10), 2 + random.below(7) as usize);
    let mut seen: Vec<Value> = vec![Value::Nil];
    let ask = |random: &mut Random| match random.below(if appends { 5 } else { 6 }) {
        0 | 1 => RegisterCall::Read(None),
        2 => RegisterCall::Write(value(random)),
        3 if !appends => RegisterCall::Write(value(random)),
        3 | 4 if appends => RegisterCall::Append(value(random)),
        _ => RegisterCall::Cas { from: value(random), to: value(random) },
    };
    let effect = |state: &Value, call: &RegisterCall| match call {
        RegisterCall::Read(_) => (state.clone(), Some(RegisterCall::Read(Some(state.clone())))),
        RegisterCall::Cas { from, .. } if from != state => {
            let (expected, seen) = (from.clone(), state.clone());
            // Some failures do not report the value that they found.
            let did = match expected {
                Value::Int(1) => RegisterCall::Refused { expected },
                _ => RegisterCall::Mismatch { expected, seen },
            };
            (state.clone(), Some(did))
        }
        call => (SingleValueModel::KeyValue.step(state, call).unwrap(), Some(call.clone())),
    };
    let lie = |random: &mut Random, did: &RegisterCall| match did {
        RegisterCall::Read(Some(was)) => {
            seen.push(was.clone());
            RegisterCall::Read(Some(seen[random.below(seen.len() as u64) as usize].clone()))
        }
        RegisterCall::Mismatch { expected, .. } => {
            RegisterCall::Mismatch { expected: expected.clone(), seen: value(random) }
        }
        did => did.clone(),
    };
    record(random, &SingleValueModel::KeyValue, count, clients, ask, effect, lie)
}

#[test]
fn registers_of_few_values() {
    batch("three values", 1, 6_000, |random| {
        let values = 1 + random.below(4);
        check(&SingleValueModel::KeyValue, &cell(random, values, false))
    });
}

#[test]
fn string_appends() {
    batch("texts", 2, 4_000, |random| check(&SingleValueModel::KeyValue, &cell(random, 3, true)));
}

#[test]
fn counters() {
    batch("counter", 3, 4_000, |random| {
        let (count, clients) = (4 + random.below(9), 2 + random.below(6) as usize);
        let steps = [1, 1, 1, 2, -1][..2 + random.below(4) as usize].to_vec();
        let ask = |random: &mut Random| match random.below(2) {
            0 => CounterCall::Read(None),
            _ => CounterCall::Add(steps[random.below(steps.len() as u64) as usize]),
        };
        let effect = |state: &i128, call: &CounterCall| match call {
            CounterCall::Read(_) => (*state, Some(CounterCall::Read(Some(*state as i64)))),
            call => (CounterModel.step(state, call).unwrap(), Some(call.clone())),
        };
        let lie = |random: &mut Random, did: &CounterCall| match did {
            CounterCall::Read(Some(seen)) => CounterCall::Read(Some(seen + random.below(3) as i64 - 1)),
            did => did.clone(),
        };
        check(&CounterModel, &record(random, &CounterModel, count, clients, ask, effect, lie))
    });
}

#[test]
fn mutexes() {
    batch("mutex", 4, 4_000, |random| {
        let (count, clients) = (4 + random.below(9), 2 + random.below(6) as usize);
        let broken = random.percent(50);
        let (mutex, process, token) = (LockModel { anybody: true }, 0, None);
        let calls = [LockCall::Acquire { process, token }, LockCall::Release { process, token }];
        let ask = |random: &mut Random| calls[random.below(2) as usize];
        let effect = |held: &LockState, call: &LockCall| match mutex.step(held, call) {
            Some(after) => (after, Some(*call)),
            // A broken mutex lets every operation succeed.
            None => (*held, broken.then_some(*call)),
        };
        check(&mutex, &record(random, &mutex, count, clients, ask, effect, |_, did| *did))
    });
}

fn queue(random: &mut Random, queue: QueueModel) -> Vec<Timed<QueueCall>> {
    let (count, clients) = (4 + random.below(8), 2 + random.below(5) as usize);
    // With a hundred values, hardly any repeats.
    let values = [1, 2, 3, 4, 100, 100][random.below(6) as usize];
    let value = |random: &mut Random| Value::Int(random.below(values) as i64);
    let ask = |random: &mut Random| match random.below(2) {
        0 => QueueCall::Enqueue(value(random)),
        _ => QueueCall::Dequeue(None),
    };
    let seen = std::cell::RefCell::new(Vec::new());
    let effect = |state: &QueueState, call: &QueueCall| {
        let (oldest, newest) = (state.values.get(0), state.values.iter().last());
        let did = match (call, if queue.unordered { newest } else { oldest }) {
            (QueueCall::Dequeue(_), None) => QueueCall::DequeueEmpty,
            (QueueCall::Dequeue(_), Some(first)) => QueueCall::Dequeue(Some(first.clone())),
            _ => call.clone(),
        };
        seen.borrow_mut().extend(oldest.into_iter().chain(newest).cloned());
        (queue.step(state, &did).unwrap(), Some(did))
    };
    let lie = |random: &mut Random, did: &QueueCall| match did {
        QueueCall::Dequeue(_) | QueueCall::DequeueEmpty if random.percent(30) => QueueCall::DequeueEmpty,
        QueueCall::Dequeue(_) | QueueCall::DequeueEmpty => {
            let seen = seen.borrow();
            let known = seen.get(random.below(seen.len() as u64 + 1) as usize).cloned();
            QueueCall::Dequeue(Some(known.unwrap_or_else(|| value(random))))
        }
        did => did.clone(),
    };
    record(random, &queue, count, clients, ask, effect, lie)
}

#[test]
fn queues() {
    batch("queue", 5, 6_000, |random| {
        let model = QueueModel { unordered: random.percent(30) };
        check(&model, &queue(random, model))
    });
}

fn set(random: &mut Random) -> Vec<Timed<SetCall>> {
    let (count, clients) = (4 + random.below(9), 2 + random.below(6) as usize);
    let removes = random.below(4);
    let ask = |random: &mut Random| {
        let element = Value::Int(random.below(3) as i64);
        match random.below(10) {
            0..=3 => SetCall::Add(element),
            4..=5 => SetCall::Contains(element, None),
            what if what < 6 + removes => SetCall::Remove(element),
            _ => SetCall::Read(None),
        }
    };
    let effect = |state: &<SetModel as Model>::State, call: &SetCall| {
        let has =
            |element: &Value| SetModel.step(state, &SetCall::Contains(element.clone(), Some(true))).is_some();
        let did = match call {
            SetCall::Contains(element, _) => SetCall::Contains(element.clone(), Some(has(element))),
            SetCall::Read(_) => SetCall::Read(Some((0..3).map(Value::Int).filter(has).collect())),
            call => call.clone(),
        };
        (SetModel.step(state, call).unwrap(), Some(did))
    };
    let lie = |random: &mut Random, did: &SetCall| match did {
        SetCall::Contains(element, Some(seen)) => SetCall::Contains(element.clone(), Some(!seen)),
        SetCall::Read(Some(_)) => {
            SetCall::Read(Some((0..3).filter(|_| random.percent(50)).map(Value::Int).collect()))
        }
        did => did.clone(),
    };
    record(random, &SetModel, count, clients, ask, effect, lie)
}

#[test]
fn sets_of_few_elements() {
    batch("set", 7, 4_000, |random| check(&SetModel, &set(random)));
}

#[test]
fn siblings_of_few_values() {
    batch("siblings", 6, 4_000, |random| {
        let (count, clients) = (4 + random.below(8), 2 + random.below(4) as usize);
        let some = |random: &mut Random| -> std::sync::Arc<[Value]> {
            (0..4).filter(|_| random.percent(40)).map(Value::Int).collect()
        };
        let ask = |random: &mut Random| match random.below(9) {
            0..=4 => MultiValueCall::Read(None),
            what => MultiValueCall::Write {
                value: (what < 8).then(|| Value::Int(random.below(4) as i64)),
                by: random.below(3),
                known: random
                    .percent(90)
                    .then(|| WriteCausalContext { read: some(random), written: some(random) }),
            },
        };
        let effect = |state: &<MultiValueRegisterModel as Model>::State, call: &MultiValueCall| match call {
            MultiValueCall::Read(_) => {
                let mut seen: Vec<Value> = state.iter().map(|(value, _)| value.clone()).collect();
                seen.dedup();
                (state.clone(), Some(MultiValueCall::Read(Some(seen.into()))))
            }
            call => (MultiValueRegisterModel.step(state, call).unwrap(), Some(call.clone())),
        };
        let lie = |random: &mut Random, did: &MultiValueCall| match did {
            MultiValueCall::Read(_) => MultiValueCall::Read(Some(some(random))),
            did => did.clone(),
        };
        check(
            &MultiValueRegisterModel,
            &record(random, &MultiValueRegisterModel, count, clients, ask, effect, lie),
        )
    });
}
