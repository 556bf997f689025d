//! Combines the objects of all keys into one, for guarantees that are not local.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::history::Operation;
use crate::models::{CallsMadeLegal, Model, ModelError};

/// A model of a whole keyed store, in which each key holds an independent object of model `M`.
#[derive(Clone, Debug)]
pub(super) struct PerKeyProductModel<M>(pub M);

type ObjectKey = Option<Arc<str>>;

impl<M: Model> Model for PerKeyProductModel<M> {
    /// The state of each key that differs from the initial state.
    type State = BTreeMap<ObjectKey, M::State>;
    type Call = (ObjectKey, M::Call);

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn call(&self, operation: &Operation) -> Result<Option<Self::Call>, ModelError> {
        let call = self.0.call(operation)?;
        Ok(call.map(|call| (self.0.part(operation).cloned(), call)))
    }

    fn step(&self, state: &Self::State, (key, call): &Self::Call) -> Option<Self::State> {
        let before = state.get(key).cloned().unwrap_or_else(|| self.0.initial());
        let after = self.0.step(&before, call)?;
        let mut all = state.clone();
        if after == self.0.initial() {
            all.remove(key);
        } else {
            all.insert(key.clone(), after);
        }
        Some(all)
    }

    fn is_pure(&self, (_, call): &Self::Call) -> bool {
        self.0.is_pure(call)
    }

    fn size(&self, state: &Self::State) -> u64 {
        // Every state has its own copy of the map, whose nodes are about half full. Only one object in it is new.
        let map = 2 * state.len().max(6) * size_of::<(ObjectKey, M::State)>();
        map as u64 + state.values().next().map_or(0, |object| self.0.size(object))
    }

    fn offers(&self, call: &Self::Call) -> CallsMadeLegal {
        if self.is_pure(call) {
            CallsMadeLegal::MakesNoCallLegal
        } else {
            CallsMadeLegal::MayMakeAnyCallLegal
        }
    }

    fn feeds(&self, (key, writer): &Self::Call, (other, reader): &Self::Call) -> bool {
        key == other && self.0.feeds(writer, reader)
    }

    fn only_adds(&self, (_, call): &Self::Call) -> bool {
        self.0.only_adds(call)
    }

    fn leads_to(&self, state: &Self::State, (key, goal): &Self::Call) -> bool {
        match state.get(key) {
            Some(state) => self.0.leads_to(state, goal),
            None => self.0.leads_to(&self.0.initial(), goal),
        }
    }

    fn part<'a>(&self, _operation: &'a Operation) -> Option<&'a Arc<str>> {
        None
    }
}
