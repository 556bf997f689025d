//! The facts of a run, stored in the protocol's own type and formatted lazily.
//!
//! A run reports a fact about every third event, and few are ever read. [`FactLog`] therefore stores the typed values in a
//! type-erased column, next to each fact's time and actor. Names, values and sentences are computed on demand.

use crate::collections::paged_vec::{List, PagedVec, list, partition_point};
use crate::ids::{ActorId, EventId, narrow_id_to_u32};
use crate::names::DisplayNames;
use crate::protocol::data::Fact;
use crate::time::Time;
use crate::trace::subject::{Subject, subjects_of};
use crate::trace::timeline_data::Value;
use smallvec::SmallVec;
use std::any::Any;
use std::cell::OnceCell;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// A view of one fact that works for any protocol. A fact is something that an actor or the kernel reported during a run, such as
/// becoming leader or crashing.
#[derive(Clone)]
pub struct FactRecord<'a> {
    /// When the fact was reported.
    pub at: Time,
    /// The simulation event during which the fact was reported.
    pub event: EventId,
    /// The node or client that the fact is about.
    pub actor: ActorId,
    /// The fact's kind, such as `leader` or `committed`. The kernel itself reports `crashed`, `started`, `aborted` and `wiped`.
    pub name: &'static str,
    /// The fact's values, such as a term and a log index.
    pub values: LazyFactValues<'a>,
    /// The sentence that describes the fact to the user.
    pub sentence: LazyFactDescription<'a>,
    /// Whether playback stops at this fact when the user skips to the next significant event.
    pub is_key_event: bool,
}

impl<'a> FactRecord<'a> {
    /// The fact as a value of the lab's own type `F`. Returns `None` for the kernel's own facts.
    pub fn downcast<F: Fact>(&self) -> Option<&'a F> {
        let FactContentsRef::ProtocolFact(column, index) = self.values.storage else { return None };
        column.as_any_ref().downcast_ref::<TypedFactColumn<F>>()?.facts.get(index)
    }

    /// What the fact is about, apart from its actor.
    pub fn subjects(&self) -> Vec<Subject> {
        match self.values.storage {
            FactContentsRef::ProtocolFact(column, index) => column.fact_subjects_at(index),
            FactContentsRef::KernelSentence(_) => Vec::new(),
        }
    }

    /// Whether the kernel reported this fact, and not the protocol.
    pub fn is_from_kernel(&self) -> bool {
        matches!(self.values.storage, FactContentsRef::KernelSentence(_))
    }

    /// Whether this is the kernel's record that the actor crashed.
    pub fn is_crash(&self) -> bool {
        self.is_from_kernel() && self.name == "crashed"
    }
}

/// A fact's values, computed on first access. Dereferences to a slice of [`Value`]s.
#[derive(Clone)]
pub struct LazyFactValues<'a> {
    storage: FactContentsRef<'a>,
    cache: OnceCell<SmallVec<Value, 3>>,
}

/// A fact's description, formatted on first access. Dereferences to a string.
#[derive(Clone)]
pub struct LazyFactDescription<'a> {
    fact_storage: FactContentsRef<'a>,
    actor: ActorId,
    log: &'a FactLog,
    cache: OnceCell<String>,
}

/// A reference to a fact's contents. For a fact from the protocol, this is its list and its index in that list. For a fact from
/// the kernel, it is the sentence that describes it.
#[derive(Clone, Copy)]
enum FactContentsRef<'a> {
    ProtocolFact(&'a dyn FactColumn, usize),
    KernelSentence(&'a str),
}

impl Deref for LazyFactValues<'_> {
    type Target = [Value];
    fn deref(&self) -> &[Value] {
        self.cache.get_or_init(|| match self.storage {
            FactContentsRef::ProtocolFact(column, at) => column.fact_values_at(at),
            FactContentsRef::KernelSentence(_) => SmallVec::new(),
        })
    }
}

impl Deref for LazyFactDescription<'_> {
    type Target = str;
    fn deref(&self) -> &str {
        match self.fact_storage {
            FactContentsRef::ProtocolFact(column, at) => self.cache.get_or_init(|| {
                let sentence = column.fact_sentence_at(at, self.actor);
                self.log.rewording.unwrap_or(std::convert::identity)(sentence)
            }),
            FactContentsRef::KernelSentence(text) => text,
        }
    }
}

impl fmt::Display for LazyFactDescription<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self)
    }
}

impl fmt::Debug for LazyFactDescription<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

impl fmt::Debug for LazyFactValues<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

impl fmt::Debug for FactRecord<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut record = f.debug_struct("FactRecord");
        record.field("at", &self.at).field("event", &self.event).field("actor", &self.actor);
        record.field("name", &self.name).field("values", &self.values).field("sentence", &self.sentence);
        record.field("matters", &self.is_key_event).finish()
    }
}

impl PartialEq for FactRecord<'_> {
    fn eq(&self, other: &Self) -> bool {
        let index = |fact: &Self| (fact.at, fact.event, fact.actor, fact.name, fact.is_key_event);
        index(self) == index(other) && *self.values == *other.values && *self.sentence == *other.sentence
    }
}

/// The protocol-independent part of a reported fact: its time, event and actor, and where its contents are stored.
#[derive(Clone, Copy, Debug)]
struct FactMetadata {
    at: Time,
    event_index: u32,
    /// The fact's index in `FactLog::kernel_facts` if `is_kernel_fact` is set, and otherwise in
    /// `FactLog::protocol_facts`.
    storage_index: u32,
    actor: ActorId,
    is_kernel_fact: bool,
    is_significant: bool,
}

/// All the facts of a run, in the order reported. A fact is something that an actor or the kernel reported, such as becoming
/// leader or crashing.
#[derive(Default)]
pub struct FactLog {
    metadata: PagedVec<FactMetadata>,
    /// The facts that the protocol reported. `None` until the first one.
    protocol_facts: Option<Box<dyn FactColumn>>,
    /// The name and user-facing description of each fact that the kernel reported, such as a crash.
    kernel_facts: Vec<(&'static str, Arc<str>)>,
    /// The lab's table of user-facing names for its IDs, such as those of its facts and roles. See
    /// [`Trace::names`](crate::Trace::names).
    pub(crate) display_names: DisplayNames,
    /// What the monitor said that the first violation of each invariant concerns, by the invariant's index.
    pub(crate) violation_subjects: crate::collections::ordered::SortedMap<usize, Vec<Subject>>,
    /// The values passed to [`Context::annotate`](crate::Context::annotate), in the order of their events.
    pub(crate) annotations: Vec<(EventId, Arc<dyn Any + Send + Sync>)>,
    pub(crate) goals: crate::command::progress::GoalLog,
    /// The error that stopped the run, and its event.
    pub(crate) lab_error: Option<(EventId, crate::lab::LabError)>,
    rewording: Option<fn(String) -> String>,
}

list!(FactLog, FactRecord<'_>);

impl List for FactLog {
    type Item<'a> = FactRecord<'a>;

    fn count(&self) -> usize {
        self.metadata.len()
    }

    fn at(&self, index: usize) -> FactRecord<'_> {
        self.record_at(index)
            .unwrap_or_else(|| panic!("there are {} facts, so index {index} is out of range", self.len()))
    }
}

impl FactLog {
    fn record_at(&self, index: usize) -> Option<FactRecord<'_>> {
        let FactMetadata { at, event_index, storage_index, actor, is_kernel_fact, is_significant } =
            *self.metadata.get(index)?;
        let storage_index = storage_index as usize;
        let (name, storage) = if is_kernel_fact {
            let (name, sentence) = self.kernel_facts.get(storage_index)?;
            (*name, FactContentsRef::KernelSentence(sentence))
        } else {
            let column = self.protocol_facts.as_deref()?;
            (column.fact_name_at(storage_index), FactContentsRef::ProtocolFact(column, storage_index))
        };
        let values = LazyFactValues { storage, cache: OnceCell::new() };
        let event = EventId(event_index.into());
        let sentence =
            LazyFactDescription { fact_storage: storage, actor, log: self, cache: OnceCell::new() };
        Some(FactRecord { at, event, actor, name, values, sentence, is_key_event: is_significant })
    }

    pub(crate) fn annotation<T: 'static>(&self, event: EventId) -> Option<&T> {
        let from_event = &self.annotations[self.annotations.partition_point(|(other, _)| *other < event)..];
        from_event.iter().take_while(|(other, _)| *other == event).find_map(|(_, value)| value.downcast_ref())
    }

    /// Passes every sentence of the protocol's through `rewording` from now on. Tests use it to show that nothing depends on them.
    pub fn reword(&mut self, rewording: fn(String) -> String) {
        self.rewording = Some(rewording);
    }

    /// Records a fact that the protocol reported.
    pub(crate) fn push_protocol_fact<F: Fact>(&mut self, at: Time, event: EventId, actor: ActorId, fact: F) {
        let is_significant = fact.matters();
        let column = self.protocol_facts.get_or_insert_with(|| Box::new(TypedFactColumn::<F>::default()));
        // A run has one protocol, so the downcast cannot fail.
        let Some(stated) = column.as_any().downcast_mut::<TypedFactColumn<F>>() else { return };
        let storage_index = stated.facts.len() as u32;
        stated.facts.push(fact);
        self.metadata.push(FactMetadata {
            at,
            event_index: narrow_id_to_u32(event.0),
            storage_index,
            actor,
            is_kernel_fact: false,
            is_significant,
        });
    }

    /// Records a fact that the kernel reported.
    pub(crate) fn push_kernel_fact(
        &mut self,
        at: Time,
        event: EventId,
        actor: ActorId,
        name: &'static str,
        sentence: Arc<str>,
    ) {
        let storage_index = self.kernel_facts.len() as u32;
        self.kernel_facts.push((name, sentence));
        self.metadata.push(FactMetadata {
            at,
            event_index: narrow_id_to_u32(event.0),
            storage_index,
            actor,
            is_kernel_fact: true,
            is_significant: true,
        });
    }

    /// The facts that the protocol reported, as values of its own type. `None` if there are none or `F` is another type.
    pub(crate) fn typed_protocol_facts<F: Fact>(&self) -> Option<&PagedVec<F>> {
        Some(&self.protocol_facts.as_deref()?.as_any_ref().downcast_ref::<TypedFactColumn<F>>()?.facts)
    }

    /// Whether the protocol has reported any fact.
    pub(crate) fn has_protocol_facts(&self) -> bool {
        self.protocol_facts.is_some()
    }

    /// Returns the time and actor of the fact at `index` in this log, and the fact's index in [`FactLog::typed_protocol_facts`].
    /// Returns `None` if the kernel reported the fact or `index` is out of range.
    pub(crate) fn locate_protocol_fact(&self, index: usize) -> Option<(Time, ActorId, usize)> {
        let place = self.metadata.get(index).filter(|place| !place.is_kernel_fact)?;
        Some((place.at, place.actor, place.storage_index as usize))
    }

    /// Returns how many facts at the start of the log have a time that satisfies `is_early_enough`. This is a binary search, so
    /// the predicate must be true up to some time and false after it.
    pub(crate) fn count_leading_facts_by_time(&self, is_early_enough: &dyn Fn(Time) -> bool) -> usize {
        partition_point(&self.metadata, |index| is_early_enough(index.at))
    }

    /// Returns the index of the first fact that was reported during `event` or a later event. Returns the log's length if there
    /// is none.
    pub fn first_fact_index_from_event(&self, event: EventId) -> usize {
        partition_point(&self.metadata, |index| u64::from(index.event_index) < event.0)
    }

    /// Iterates over the facts that were reported while `event` was being handled.
    pub fn iter_for_event(&self, event: EventId) -> crate::collections::paged_vec::Iter<'_, FactLog> {
        self.range(
            self.first_fact_index_from_event(event)
                ..self.first_fact_index_from_event(EventId(event.0.saturating_add(1))),
        )
    }

    /// Returns the index of the first significant fact (see [`FactRecord::is_key_event`]) at or after index `from`.
    pub fn next_significant_fact_index(&self, from: usize) -> Option<usize> {
        (from..self.len()).find(|index| self.is_significant(*index))
    }

    /// Returns the index of the last significant fact (see [`FactRecord::is_key_event`]) before index `before`.
    pub fn previous_significant_fact_index(&self, before: usize) -> Option<usize> {
        (0..before.min(self.len())).rev().find(|index| self.is_significant(*index))
    }

    fn is_significant(&self, index: usize) -> bool {
        self.metadata.get(index).is_some_and(|index| index.is_significant)
    }

    /// Keeps the first `len` facts and discards the rest.
    pub fn truncate(&mut self, len: usize) {
        let gone = || (len..self.metadata.len()).filter_map(|index| self.metadata.get(index));
        let first = |own: bool| {
            gone().find(|index| index.is_kernel_fact == own).map(|index| index.storage_index as usize)
        };
        let (own, stated) = (first(true), first(false));
        if let Some(own) = own {
            self.kernel_facts.truncate(own);
        }
        if let (Some(stated), Some(column)) = (stated, &mut self.protocol_facts) {
            column.truncate(stated);
        }
        self.metadata.truncate(len);
    }

    /// The approximate memory use, in bytes.
    pub fn size_bytes(&self) -> u64 {
        let own: usize = self.kernel_facts.iter().map(|(_, sentence)| sentence.len() + 48).sum();
        self.metadata.size_bytes()
            + self.protocol_facts.as_ref().map_or(0, |column| column.size_bytes())
            + (own + self.annotations.iter().map(|(_, value)| size_of_val(&**value) + 40).sum::<usize>())
                as u64
    }
}

impl Clone for FactLog {
    fn clone(&self) -> Self {
        let protocol_facts = self.protocol_facts.as_ref().map(|protocol_facts| protocol_facts.clone_box());
        Self {
            metadata: self.metadata.clone(),
            protocol_facts,
            kernel_facts: self.kernel_facts.clone(),
            display_names: self.display_names,
            violation_subjects: self.violation_subjects.clone(),
            annotations: self.annotations.clone(),
            goals: self.goals.clone(),
            lab_error: self.lab_error.clone(),
            rewording: self.rewording,
        }
    }
}

impl fmt::Debug for FactLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self).finish()
    }
}

impl PartialEq for FactLog {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

/// A type-erased list of one protocol's facts.
trait FactColumn: Send + Sync {
    fn fact_name_at(&self, index: usize) -> &'static str;
    fn fact_values_at(&self, index: usize) -> SmallVec<Value, 3>;
    fn fact_sentence_at(&self, index: usize, actor: ActorId) -> String;
    fn fact_subjects_at(&self, index: usize) -> Vec<Subject>;
    fn truncate(&mut self, len: usize);
    fn size_bytes(&self) -> u64;
    fn clone_box(&self) -> Box<dyn FactColumn>;
    fn as_any(&mut self) -> &mut dyn Any;
    fn as_any_ref(&self) -> &dyn Any;
}

/// The list of facts (notable occurrences, such as becoming leader) that a protocol reported, stored as its own type `F`.
#[derive(Clone)]
struct TypedFactColumn<F> {
    facts: PagedVec<F>,
}

impl<F> Default for TypedFactColumn<F> {
    fn default() -> Self {
        Self { facts: PagedVec::default() }
    }
}

impl<F: Fact> FactColumn for TypedFactColumn<F> {
    fn fact_name_at(&self, index: usize) -> &'static str {
        self.facts.get(index).map_or("", Fact::name)
    }

    fn fact_values_at(&self, index: usize) -> SmallVec<Value, 3> {
        self.facts.get(index).map(Fact::values).unwrap_or_default()
    }

    fn fact_sentence_at(&self, index: usize, actor: ActorId) -> String {
        self.facts.get(index).map(|fact| fact.sentence(actor)).unwrap_or_default()
    }

    fn fact_subjects_at(&self, index: usize) -> Vec<Subject> {
        self.facts.get(index).map(subjects_of).unwrap_or_default()
    }

    fn truncate(&mut self, len: usize) {
        self.facts.truncate(len);
    }

    fn size_bytes(&self) -> u64 {
        self.facts.size_bytes()
    }

    fn clone_box(&self) -> Box<dyn FactColumn> {
        Box::new(self.clone())
    }

    fn as_any_ref(&self) -> &dyn Any {
        self
    }

    fn as_any(&mut self) -> &mut dyn Any {
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use smallvec::SmallVec;

    #[derive(Clone, Debug, serde::Serialize)]
    struct Counted(u64);

    impl Fact for Counted {
        fn name(&self) -> &'static str {
            "counted"
        }
        fn values(&self) -> SmallVec<Value, 3> {
            SmallVec::from([self.0.into()])
        }
        fn sentence(&self, actor: ActorId) -> String {
            format!("{actor} counted to {}", self.0)
        }
        fn matters(&self) -> bool {
            self.0.is_multiple_of(10)
        }
    }

    const N1: ActorId = ActorId::node(1);

    /// Three facts at each of a hundred events, and a crash at every tenth event.
    fn facts() -> FactLog {
        let mut facts = FactLog::default();
        for event in 0..100 {
            for count in 0..3 {
                facts.push_protocol_fact(Time(event), EventId(event), N1, Counted(event + count));
            }
            if event % 10 == 5 {
                facts.push_kernel_fact(Time(event), EventId(event), N1, "crashed", "n1 crashes".into());
            }
        }
        facts
    }

    #[test]
    fn facts_are_formatted_on_demand() {
        let facts = facts();
        assert_eq!(facts.len(), 310);
        let told: Vec<String> =
            facts.iter_for_event(EventId(5)).map(|fact| fact.sentence.to_string()).collect();
        assert_eq!(told, ["n1 counted to 5", "n1 counted to 6", "n1 counted to 7", "n1 crashes"]);
        let last = facts.last().unwrap();
        assert_eq!(
            (last.name, last.event, last.values.first()),
            ("counted", EventId(99), Some(&Value::Int(101)))
        );
        assert!(facts.iter().filter(|fact| fact.name == "crashed").all(|fact| fact.values.is_empty()));
    }

    #[test]
    fn those_that_matter_are_found_either_way() {
        let facts = facts();
        let mattering: Vec<usize> =
            (0..facts.len()).filter(|at| facts.get(*at).unwrap().is_key_event).collect();
        let (mut forward, mut from) = (Vec::new(), 0);
        while let Some(place) = facts.next_significant_fact_index(from) {
            forward.push(place);
            from = place + 1;
        }
        assert_eq!(forward, mattering);
        assert_eq!(facts.previous_significant_fact_index(usize::MAX), mattering.last().copied());
        assert_eq!(facts.previous_significant_fact_index(mattering[3]), Some(mattering[2]));
    }

    #[test]
    fn truncation_discards_only_later_facts() {
        let all = facts();
        for len in [310, 309, 200, 17, 16, 1, 0] {
            let mut cut = all.clone();
            cut.truncate(len);
            assert!(cut.iter().eq(all.range(..len)), "{len}");
            // Facts appended after a truncation must not show the discarded contents.
            cut.push_kernel_fact(Time(200), EventId(200), N1, "wiped", "the disk of n1 is wiped".into());
            cut.push_protocol_fact(Time(201), EventId(201), N1, Counted(7));
            let told: Vec<String> = cut.range(len..).map(|fact| fact.sentence.to_string()).collect();
            assert_eq!(told, ["the disk of n1 is wiped", "n1 counted to 7"]);
            assert_ne!(cut, all);
        }
        assert_eq!(all, facts());
    }
}
