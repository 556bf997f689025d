//! Resolves selectors to actors, links and messages when a command runs. Roles and sites have already been expanded
//! ([`crate::environment::sites`]), so any that remain match nothing.

use super::in_flight::{DeliveryStage, InFlightMessage};
use super::{ActorIndex, Kernel};
use crate::command::syntax::{ActorSelector, LinkSelector, MessageSelector};

impl Kernel {
    pub(crate) fn resolve_actor(&self, selector: &ActorSelector) -> Option<ActorIndex> {
        self.actor_index_of(selector.actor()?)
    }

    pub(crate) fn resolve_actors(&self, selectors: &[ActorSelector]) -> Vec<ActorIndex> {
        let mut slots: Vec<ActorIndex> =
            selectors.iter().filter_map(|selector| self.resolve_actor(selector)).collect();
        slots.sort_unstable();
        slots.dedup();
        slots
    }

    /// Returns the directed links that a selector matches.
    pub(crate) fn resolve_links(&self, links: &LinkSelector) -> Vec<(ActorIndex, ActorIndex)> {
        let others = |of: ActorIndex| self.actor_indices().filter(move |other| *other != of);
        match links {
            LinkSelector::All => {
                self.actor_indices().flat_map(|from| others(from).map(move |to| (from, to))).collect()
            }
            LinkSelector::Of(who) => match self.resolve_actor(who) {
                None => Vec::new(),
                Some(of) => others(of).flat_map(|other| [(of, other), (other, of)]).collect(),
            },
            LinkSelector::Directed(from, to) => match (self.resolve_actor(from), self.resolve_actor(to)) {
                (Some(from), Some(to)) if from != to => vec![(from, to)],
                _ => Vec::new(),
            },
            LinkSelector::Both(a, b) => match (self.resolve_actor(a), self.resolve_actor(b)) {
                (Some(a), Some(b)) if a != b => vec![(a, b), (b, a)],
                _ => Vec::new(),
            },
        }
    }

    /// Returns the handle of the message in flight that `selector` selects, if any. A message that a `hold` command has stopped
    /// can be selected, but one that has already reached its receiver's queue cannot.
    pub(crate) fn resolve_message_handle(&self, selector: &MessageSelector) -> Option<u32> {
        let from = selector.from.as_ref().map(|who| self.resolve_actor(who));
        let to = selector.to.as_ref().map(|who| self.resolve_actor(who));
        let fits = |flight: &InFlightMessage| {
            flight.stage != DeliveryStage::QueuedAtReceiver
                && from.is_none_or(|from| from == Some(flight.from))
                && to.is_none_or(|to| to == Some(flight.to))
                && selector.kind.as_deref().is_none_or(|kind| flight.is_named(kind))
        };
        let mut fitting = self.in_flight_messages.matching_handles(fits);
        let nth = selector.number.max(1) as usize - 1;
        // Select instead of sorting, because a script may do this often with many messages in flight.
        (nth < fitting.len())
            .then(|| *fitting.select_nth_unstable_by_key(nth, |at| self.in_flight_messages.get(*at).id).1)
    }
}
