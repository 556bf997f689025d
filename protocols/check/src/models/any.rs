//! [`Any`]: a model chosen at run time.
//!
//! Checkers are monomorphised for each model. That pays off for registers, which most histories use. All other models
//! share one instantiation through this enum, at the cost of one branch per call.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::{
    BankModel, CallsMadeLegal, CounterModel, LockModel, LogModel, Model, ModelError, MultiRegisterModel,
    MultiValueRegisterModel, QueueModel, SetModel, SingleValueModel, UniqueIdsModel,
};
use crate::history::Operation;
use crate::names::DataModelName;
use crate::value::Value;

/// Defines the model, state and call enums, and forwards every method to the chosen model.
macro_rules! any {
    ($($model:ident($type:ident)),* $(,)?) => {
        /// One of the built-in models, chosen at run time.
        #[derive(Clone, Debug)]
        pub enum Any {
            $(
                #[doc = concat!("A [`", stringify!($type), "`].")]
                $model($type),
            )*
        }

        /// The state of one of the built-in models.
        #[derive(Clone, PartialEq, Eq)]
        pub enum AnyState {
            $(
                #[doc = concat!("What a [`", stringify!($type), "`] holds.")]
                $model(<$type as Model>::State),
            )*
        }

        /// A call on one of the models.
        #[derive(Clone, PartialEq, Eq)]
        pub enum AnyCall {
            $(
                #[doc = concat!("A call on a [`", stringify!($type), "`].")]
                $model(<$type as Model>::Call),
            )*
        }

        // `Hash` and `Debug` delegate to the inner value, so that wrapping a model does not change them.
        impl Hash for AnyState {
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                match self { $(AnyState::$model(state) => state.hash(hasher),)* }
            }
        }

        impl Hash for AnyCall {
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                match self { $(AnyCall::$model(call) => call.hash(hasher),)* }
            }
        }

        impl fmt::Debug for AnyState {
            fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(AnyState::$model(state) => state.fmt(to),)* }
            }
        }

        impl fmt::Debug for AnyCall {
            fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(AnyCall::$model(call) => call.fmt(to),)* }
            }
        }

        impl Model for Any {
            type State = AnyState;
            type Call = AnyCall;

            fn initial(&self) -> AnyState {
                match self { $(Any::$model(model) => AnyState::$model(model.initial()),)* }
            }

            fn call(&self, operation: &Operation) -> Result<Option<AnyCall>, ModelError> {
                match self { $(Any::$model(model) => Ok(model.call(operation)?.map(AnyCall::$model)),)* }
            }

            fn step(&self, state: &AnyState, call: &AnyCall) -> Option<AnyState> {
                match (self, state, call) {
                    $((Any::$model(model), AnyState::$model(state), AnyCall::$model(call)) => {
                        model.step(state, call).map(AnyState::$model)
                    })*
                    _ => None,
                }
            }

            any!(@ [$($model)*] is_pure(AnyCall) -> bool, false);
            any!(@ [$($model)*] is_blind(AnyCall) -> bool, false);
            any!(@ [$($model)*] commute(AnyCall, AnyCall) -> bool, false);
            any!(@ [$($model)*] size(AnyState) -> u64, 0);
            any!(@ [$($model)*] needs(AnyCall) -> Option<u64>, None);
            any!(@ [$($model)*] uses_up(AnyCall) -> bool, false);
            any!(@ [$($model)*] offers(AnyCall) -> CallsMadeLegal, CallsMadeLegal::MayMakeAnyCallLegal);
            any!(@ [$($model)*] takes(AnyCall) -> CallsMadeLegal, CallsMadeLegal::MakesNoCallLegal);
            any!(@ [$($model)*] feeds(AnyCall, AnyCall) -> bool, true);
            any!(@ [$($model)*] only_adds(AnyCall) -> bool, false);
            any!(@ [$($model)*] leads_to(AnyState, AnyCall) -> bool, true);
            any!(@ [$($model)*] wrote(AnyCall, AnyCall) -> bool, false);

            fn known_as(&self) -> Option<DataModelName> {
                Some(self.name())
            }

            fn part<'a>(&self, operation: &'a Operation) -> Option<&'a Arc<str>> {
                match self { $(Any::$model(model) => model.part(operation),)* }
            }
        }
    };
    // Forwards one method. `$other` is the result for calls and states that belong to a different model.
    (@ [$($model:ident)*] $method:ident($one:ident) -> $answer:ty, $other:expr) => {
        fn $method(&self, one: &$one) -> $answer {
            match (self, one) {
                $((Any::$model(model), $one::$model(one)) => model.$method(one),)*
                _ => $other,
            }
        }
    };
    (@ [$($model:ident)*] $method:ident($one:ident, $two:ident) -> $answer:ty, $other:expr) => {
        fn $method(&self, one: &$one, two: &$two) -> $answer {
            match (self, one, two) {
                $((Any::$model(model), $one::$model(one), $two::$model(two)) => model.$method(one, two),)*
                _ => $other,
            }
        }
    };
}

any!(
    Cell(SingleValueModel),
    Counter(CounterModel),
    Set(SetModel),
    Queue(QueueModel),
    Log(LogModel),
    Lock(LockModel),
    Bank(BankModel),
    Registers(MultiRegisterModel),
    Siblings(MultiValueRegisterModel),
    UniqueIds(UniqueIdsModel)
);

impl Any {
    /// Returns the model called `name`, or `None` for the single-register, key-value, Kafka and transactional models.
    /// `initial_balances` maps each account to its starting balance, if known, and is used only by the bank model.
    pub fn from_name(name: DataModelName, initial_balances: Option<Value>) -> Option<Self> {
        Some(match name {
            DataModelName::Counter => Any::Counter(CounterModel),
            DataModelName::Set => Any::Set(SetModel),
            DataModelName::Queue => Any::Queue(QueueModel { unordered: false }),
            DataModelName::UnorderedQueue => Any::Queue(QueueModel { unordered: true }),
            DataModelName::Log => Any::Log(LogModel),
            DataModelName::Mutex => Any::Lock(LockModel { anybody: true }),
            DataModelName::Lock => Any::Lock(LockModel { anybody: false }),
            DataModelName::Bank => Any::Bank(BankModel { initial: initial_balances }),
            DataModelName::MultiRegister => Any::Registers(MultiRegisterModel::default()),
            DataModelName::MvRegister => Any::Siblings(MultiValueRegisterModel),
            DataModelName::UniqueIds => Any::UniqueIds(UniqueIdsModel),
            DataModelName::Register
            | DataModelName::CasRegister
            | DataModelName::Kv
            | DataModelName::Kafka
            | DataModelName::ListAppend
            | DataModelName::RwRegister => return None,
        })
    }

    /// The [`DataModelName`] of the wrapped model.
    pub fn name(&self) -> DataModelName {
        match self {
            Any::Cell(cell) => cell.known_as().unwrap_or(DataModelName::Kv),
            Any::Counter(_) => DataModelName::Counter,
            Any::Set(_) => DataModelName::Set,
            Any::Queue(QueueModel { unordered: true }) => DataModelName::UnorderedQueue,
            Any::Queue(_) => DataModelName::Queue,
            Any::Log(_) => DataModelName::Log,
            Any::Lock(LockModel { anybody: true }) => DataModelName::Mutex,
            Any::Lock(_) => DataModelName::Lock,
            Any::Bank(_) => DataModelName::Bank,
            Any::Registers(_) => DataModelName::MultiRegister,
            Any::Siblings(_) => DataModelName::MvRegister,
            Any::UniqueIds(_) => DataModelName::UniqueIds,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Outcome;
    use crate::intern::hash_of;

    /// Sample operations of every kind. Most are valid for only some of the models.
    fn operations() -> Vec<Operation> {
        let pair = |one: Value, other: Value| Value::from(vec![one, other]);
        let micro = |function: &str, value: Value| Value::from(vec![function.into(), "x".into(), value]);
        let balances = Value::map([("a".into(), 5.into()), ("b".into(), 1.into())]);
        let said: Vec<(&str, Vec<Value>, Vec<Value>)> = vec![
            ("add", vec![1.into()], vec![]),
            ("add", vec![2.into()], vec![]),
            ("remove", vec![1.into()], vec![]),
            ("contains", vec![1.into()], vec![1.into()]),
            ("read", vec![], vec![3.into()]),
            ("read", vec![], vec![Value::from(vec![1.into(), 2.into()])]),
            ("read", vec![], vec![balances]),
            ("read", vec![0.into()], vec![1.into()]),
            ("dec", vec![], vec![]),
            ("generate", vec![], vec!["a".into()]),
            ("generate", vec![], vec![]),
            ("enqueue", vec![1.into()], vec![]),
            ("dequeue", vec![], vec![1.into()]),
            ("dequeue", vec![], vec![]),
            ("drain", vec![3.into(), 0.into()], vec![1.into()]),
            ("drain", vec![3.into(), 1.into()], vec![Value::Nil]),
            ("append", vec![1.into()], vec![0.into()]),
            ("acquire", vec![], vec![7.into()]),
            ("release", vec![7.into()], vec![]),
            ("transfer", vec!["a".into(), "b".into(), 2.into()], vec![]),
            ("txn", vec![Value::from(vec![micro("w", 1.into())])], vec![]),
            (
                "txn",
                vec![Value::from(vec![micro("r", Value::Nil)])],
                vec![Value::from(vec![micro("r", 1.into())])],
            ),
            ("write", vec![pair(1.into(), 2.into())], vec![]),
            ("write", vec![1.into()], vec![]),
            ("write", vec![2.into(), Value::from(vec![1.into()]), Value::from(vec![])], vec![]),
            ("delete", vec![Value::from(vec![]), Value::from(vec![2.into()])], vec![]),
        ];
        let outcomes = [Outcome::Ok, Outcome::Failed, Outcome::Unknown];
        let each = said.into_iter().flat_map(|said| outcomes.map(|outcome| (said.clone(), outcome)));
        let numbered = (0..).zip(each);
        numbered
            .map(|(id, ((function, input, output), outcome))| Operation {
                id,
                lane: 0,
                process: id % 2,
                function: function.into(),
                key: None,
                input: input.into(),
                output: output.into(),
                invoked: id,
                completed: Some(id + 1),
                outcome,
            })
            .collect()
    }

    /// Records a model's results for all sample operations and reachable states, including debug output and hashes.
    fn transcript<M: Model>(model: &M) -> Vec<String> {
        let operations = operations();
        let mut calls = Vec::new();
        let mut said = Vec::new();
        for operation in &operations {
            match model.call(operation) {
                Ok(call) => calls.extend(call),
                Err(error) => said.push(error.to_string()),
            }
            said.push(format!("{:?}", model.part(operation)));
        }
        let mut states = vec![model.initial()];
        for _ in 0..2 {
            let more: Vec<M::State> = states
                .iter()
                .flat_map(|state| calls.iter().filter_map(|call| model.step(state, call)))
                .collect();
            states.extend(more);
            states.truncate(300);
        }
        for call in &calls {
            said.push(format!("{call:?} {}", hash_of(call)));
            said.push(format!(
                "{} {} {:?} {} {:?} {}",
                model.is_pure(call),
                model.is_blind(call),
                model.needs(call),
                model.uses_up(call),
                model.offers(call),
                model.only_adds(call)
            ));
            said.extend(
                calls
                    .iter()
                    .map(|other| format!("{} {}", model.feeds(call, other), model.wrote(call, other))),
            );
            for state in &states {
                said.push(format!("{state:?} {} {:?}", hash_of(state), model.step(state, call)));
                said.push(model.leads_to(state, call).to_string());
            }
        }
        assert!(calls.len() > 3, "the check can fail");
        said
    }

    #[test]
    fn any_behaves_like_the_chosen_model() {
        for name in DataModelName::ALL {
            let Some(any) = Any::from_name(*name, None) else { continue };
            assert_eq!(any.name(), *name);
            let own = match *name {
                DataModelName::Counter => transcript(&CounterModel),
                DataModelName::Set => transcript(&SetModel),
                DataModelName::Queue => transcript(&QueueModel::default()),
                DataModelName::UnorderedQueue => transcript(&QueueModel { unordered: true }),
                DataModelName::Log => transcript(&LogModel),
                DataModelName::Mutex => transcript(&LockModel { anybody: true }),
                DataModelName::Lock => transcript(&LockModel::default()),
                DataModelName::Bank => transcript(&BankModel::default()),
                DataModelName::MvRegister => transcript(&MultiValueRegisterModel),
                DataModelName::UniqueIds => transcript(&UniqueIdsModel),
                _ => transcript(&MultiRegisterModel::default()),
            };
            assert_eq!(transcript(&any), own, "{name}");
        }
        let (queue, lock) = (Any::Queue(QueueModel::default()), Any::Lock(LockModel::default()));
        let calls = operations()
            .iter()
            .filter_map(|operation| queue.call(operation).ok().flatten())
            .collect::<Vec<_>>();
        assert_eq!(lock.step(&lock.initial(), &calls[0]), None, "of another model nothing can happen");
    }
}
