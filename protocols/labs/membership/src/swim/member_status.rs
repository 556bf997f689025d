//! A member's view of another member's status, and the rules that decide which update takes precedence.

use super::Settings;
use sim::prelude::*;

/// A member's status. At the same incarnation number, a later variant overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
pub enum MemberStatus {
    #[display("alive")]
    Alive,
    #[display("suspect")]
    Suspect,
    #[display("dead")]
    Dead,
}

/// A membership update, as spread by gossip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{about} is {word} (incarnation {number})")]
pub struct MembershipUpdate {
    /// The member whose status the update reports.
    pub about: ActorId,
    /// The status reported for the member `about`: alive, suspect or dead.
    pub word: MemberStatus,
    /// The incarnation number of the member that the update is about.
    pub number: u64,
    /// The member that originated the update. Suspicions from different members count as independent confirmations.
    pub by: ActorId,
}

/// The effect of an update on a [`MembershipEntry`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MembershipUpdateEffect {
    /// The update was stale or already known.
    Ignored,
    /// One more member suspects the same incarnation, which can shorten the suspicion timeout.
    SuspectedByAnotherMember,
    /// The status or the incarnation number changed.
    EntryChanged,
}

/// One entry of a membership list: what a member believes about another member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MembershipEntry {
    /// Whether this entry's member is believed to be alive, suspected or dead.
    pub word: MemberStatus,
    /// The member's latest known incarnation number.
    pub number: u64,
    /// The member that first made the latest accepted claim about this entry's member, as opposed to one that only relayed it by
    /// gossip.
    update_origin: ActorId,
    /// The highest incarnation number at which this entry's member was reported dead, or `None` if it never was.
    pub died: Option<u64>,
    /// The members known to suspect this entry's member at its current incarnation.
    suspected_by: SortedSet<ActorId>,
    /// The local protocol period in which the status last changed.
    changed_in_protocol_period: u64,
}

impl MembershipEntry {
    /// The initial belief: alive at incarnation 1.
    pub fn new(member: ActorId) -> Self {
        let (word, suspected_by) = (MemberStatus::Alive, SortedSet::new());
        Self {
            word,
            number: 1,
            update_origin: member,
            died: None,
            suspected_by,
            changed_in_protocol_period: 0,
        }
    }

    /// Applies an update received in protocol period `period_number`. A higher incarnation wins. At the same incarnation, dead
    /// overrides suspect, and suspect overrides alive.
    pub fn apply_update(&mut self, update: MembershipUpdate, period_number: u64) -> MembershipUpdateEffect {
        let MembershipUpdate { word, number, by, .. } = update;
        if word == MemberStatus::Dead {
            self.died = self.died.max(Some(number));
        }
        if (number, word) > (self.number, self.word) {
            self.suspected_by = (word == MemberStatus::Suspect).then_some(by).into_iter().collect();
            (self.word, self.number, self.update_origin) = (word, number, by);
            self.changed_in_protocol_period = period_number;
            return MembershipUpdateEffect::EntryChanged;
        }
        let same = (number, word) == (self.number, self.word);
        if same && self.word == MemberStatus::Suspect && self.suspected_by.insert(update.by) {
            self.update_origin = update.by;
            return MembershipUpdateEffect::SuspectedByAnotherMember;
        }
        MembershipUpdateEffect::Ignored
    }

    /// Marks this entry's member as alive, even if `update` has an outdated incarnation number. This is used only by the injected
    /// bug `stale_gossip_revives`.
    pub(super) fn mark_alive_ignoring_incarnation(&mut self, update: MembershipUpdate) {
        (self.word, self.number, self.update_origin) = (MemberStatus::Alive, update.number, update.by);
    }

    /// Converts this entry, which describes `member`, to an update that can be gossiped.
    pub fn to_update(&self, member: ActorId) -> MembershipUpdate {
        MembershipUpdate { about: member, word: self.word, number: self.number, by: self.update_origin }
    }

    /// Returns a pair: the protocol period in which this entry's member became suspected, and how many members are known to
    /// suspect it.
    pub(super) fn start_period_and_accuser_count(&self) -> (u64, u64) {
        (self.changed_in_protocol_period, self.suspected_by.len() as u64)
    }

    /// Whether this entry's member is suspected, and its suspicion timeout has expired by protocol period `period_number`.
    pub fn has_suspicion_expired(&self, period_number: u64, settings: &Settings) -> bool {
        let others = self.suspected_by.len().saturating_sub(1);
        self.word == MemberStatus::Suspect
            && period_number - self.changed_in_protocol_period >= settings.suspicion_timeout_periods(others)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const N3: ActorId = ActorId::node(3);

    fn news(word: MemberStatus, number: u64, by: ActorId) -> MembershipUpdate {
        MembershipUpdate { about: N1, word, number, by }
    }

    /// Members that receive the same updates reach the same belief, in any order.
    #[test]
    fn updates_commute() {
        let words = [MemberStatus::Alive, MemberStatus::Suspect, MemberStatus::Dead];
        let all: Vec<MembershipUpdate> =
            words.iter().flat_map(|word| (1..4).map(|number| news(*word, number, N2))).collect();
        for first in &all {
            for second in &all {
                let told = |news: [&MembershipUpdate; 2]| {
                    let mut belief = MembershipEntry::new(N1);
                    for news in news {
                        belief.apply_update(*news, 0);
                    }
                    (belief.word, belief.number, belief.died)
                };
                assert_eq!(told([first, second]), told([second, first]), "{first}, {second}");
            }
        }
    }

    #[test]
    fn only_a_higher_number_clears_a_suspicion_and_others_shorten_it() {
        let mut belief = MembershipEntry::new(N1);
        assert_eq!(
            belief.apply_update(news(MemberStatus::Suspect, 1, N2), 5),
            MembershipUpdateEffect::EntryChanged
        );
        assert_eq!(
            belief.apply_update(news(MemberStatus::Suspect, 1, N2), 6),
            MembershipUpdateEffect::Ignored
        );
        assert_eq!(belief.apply_update(news(MemberStatus::Alive, 1, N1), 6), MembershipUpdateEffect::Ignored);
        let settings = Settings::of(&sim::Parameters::defaults(Settings::PARAMETERS));
        assert!(!belief.has_suspicion_expired(14, &settings) && belief.has_suspicion_expired(15, &settings));
        assert_eq!(
            belief.apply_update(news(MemberStatus::Suspect, 1, N3), 6),
            MembershipUpdateEffect::SuspectedByAnotherMember
        );
        assert!(belief.has_suspicion_expired(12, &settings));
        assert_eq!(
            belief.apply_update(news(MemberStatus::Alive, 2, N1), 7),
            MembershipUpdateEffect::EntryChanged
        );
        assert!(!belief.has_suspicion_expired(100, &settings));
    }
}
