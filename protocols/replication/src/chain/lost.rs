//! Which writes are lost: those for which a client heard ok, and that whoever orders writes later does not have.

use super::history::Id;
use sim::ActorId;
use sim::ordered::SortedMap;
use std::cmp::Ordering;

/// So many writes are remembered, and so many configurations: more are never lost at once here.
const MOST: usize = 4_096;

/// What clients were told, held against what each new first copy has, and what it puts in the place of other writes.
#[derive(Clone, Debug, Default)]
pub struct Lost {
    /// The configurations of acknowledged writes, by place.
    acknowledged: SortedMap<u64, u64>,
    /// The first write of each configuration, and who ordered it: what an older one had from there on is gone.
    started: Vec<(ActorId, Id)>,
    newest: u64,
    /// None once the newest leader has restarted in an older configuration: nobody else ever saw it lead.
    leader: Option<Leader>,
}

/// The history of the leader of the newest configuration.
#[derive(Clone, Copy, Debug)]
struct Leader {
    node: ActorId,
    /// Its last write when it became leader.
    inherited: Id,
    /// The position of its last write.
    end: u64,
}

impl Lost {
    /// Whether the newest leader is known not to have this write.
    fn leader_lacks(&self, id: Id) -> bool {
        self.leader.is_some_and(|Leader { inherited, end, .. }| match id.config.cmp(&self.newest) {
            Ordering::Less => id.place > inherited.place || id.config > inherited.config,
            Ordering::Equal => id.place > end,
            Ordering::Greater => false,
        })
    }

    /// A client receives an acknowledgement. Returns true if the write is already lost.
    pub fn answered(&mut self, id: Id) -> bool {
        let overwrites = |(_, first): &(ActorId, Id)| first.config > id.config && first.place <= id.place;
        if self.leader_lacks(id) || self.started.iter().any(overwrites) {
            return true;
        }
        self.acknowledged.insert(id.place, id.config);
        if self.acknowledged.len() > MOST {
            self.acknowledged.pop_first();
        }
        false
    }

    /// A write gets its place. How many acknowledged ones it takes the place of. One who was removed and has not heard of it takes
    /// nothing from anybody.
    pub fn ordered(&mut self, who: ActorId, id: Id) -> u64 {
        if id.config < self.newest {
            return 0;
        }
        if let Some(leader) = &mut self.leader {
            leader.end = id.place;
        }
        if self.started.last().is_none_or(|(_, first)| first.config != id.config) {
            self.started.push((who, id));
            if self.started.len() > MOST {
                self.started.remove(0);
            }
        }
        self.acknowledged.split_off(&id.place).len() as u64
    }

    /// A server begins a configuration, or a life in it, with all writes up to this one; what it had ordered beyond that nobody
    /// ever heard of. How many acknowledged ones it lacks, where it is the first.
    pub fn stands(&mut self, who: ActorId, leads: bool, config: u64, last: Id) -> u64 {
        self.started.retain(|(by, first)| *by != who || first.place <= last.place);
        self.leader.take_if(|leader| leader.node == who && config < self.newest);
        if !leads || config < self.newest {
            return 0;
        }
        self.newest = config;
        self.leader = Some(Leader { node: who, inherited: last, end: last.place });
        // Configurations only rise along a history: of those after that of its last write it has nothing, whatever stood there.
        self.started.retain(|(_, first)| first.config <= last.config);
        let before = self.acknowledged.len();
        self.acknowledged.retain(|place, by| *place <= last.place && *by <= last.config);
        (before - self.acknowledged.len()) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    fn id(place: u64, config: u64) -> Id {
        Id { place, config }
    }

    #[test]
    fn what_the_next_first_lacks_is_lost_once() {
        let mut lost = Lost::default();
        assert!((1..=5).all(|place| !lost.answered(id(place, 1))));
        assert_eq!((lost.stands(N2, true, 2, id(3, 1)), lost.stands(N2, true, 3, id(3, 1))), (2, 0));
        assert_eq!(
            lost.stands(N1, true, 1, id(0, 0)),
            0,
            "who hears late that it leads an old configuration leads nobody"
        );
        assert_eq!(lost.stands(N2, true, 3, id(0, 0)), 3, "it came back with nothing");
    }

    #[test]
    fn an_ok_that_comes_late_is_for_a_lost_write_if_the_new_leader_lacks_it() {
        let mut lost = Lost::default();
        lost.stands(N2, true, 2, id(3, 1));
        assert!(lost.answered(id(4, 1)));
        assert_eq!(lost.ordered(N2, id(4, 2)), 0, "the loss is counted once");
        assert_eq!(lost.ordered(N1, id(4, 1)), 0, "n1 has not heard yet that others go on");
        assert!(lost.answered(id(5, 1)) && !lost.answered(id(3, 1)) && !lost.answered(id(4, 2)));
        lost.stands(N2, false, 1, id(3, 1));
        assert!(!lost.answered(id(5, 1)), "n2 forgot its write before anybody heard of it");
    }

    #[test]
    fn a_history_that_is_taken_up_again_has_its_own_writes_and_no_others() {
        let mut lost = Lost::default();
        lost.stands(N1, true, 2, id(3, 1));
        lost.ordered(N1, id(4, 2));
        // n2 never copied that. It has a fourth write of its own, of configuration 1, and is first now.
        assert_eq!(lost.stands(N2, true, 3, id(4, 1)), 0);
        assert!(!lost.answered(id(4, 1)), "the one that n1 had in its place is gone");
        lost.ordered(N2, id(5, 3));
        assert!(!lost.answered(id(5, 3)));
        assert_eq!(
            lost.stands(N1, true, 4, id(6, 2)),
            1,
            "n1 has a fifth write, and not the one that was acknowledged"
        );
    }
}
