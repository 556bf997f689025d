//! Checks election safety from the roles that nodes declare: each group has at most one leader per term.

use crate::checks::invariants::Invariant;
use crate::settings::Settings;
use sim::environment::groups::Groups;
use sim::prelude::*;

/// A term as a subject. The field has the same name as in [`Role`], so it matches the facts about that term's roles.
#[derive(Serialize)]
pub(super) struct Term {
    pub version: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ElectionMonitor {
    /// The index of the guarantee among the lab's.
    invariant: usize,
    groups: Arc<Groups>,
    /// The first leader of each term, by the name of its group.
    winners: SortedMap<(Option<Arc<str>>, u64), ActorId>,
}

impl ElectionMonitor {
    /// Returns `None` unless the task requires election safety.
    pub fn new(settings: &Settings) -> Option<Self> {
        let lab: &dyn sim::Lab = match settings.algorithm() {
            Some(configured) => configured.algorithm,
            None => &crate::LAB,
        };
        let invariant = lab.invariants().iter().position(|it| it.name == Invariant::ElectionSafety.name())?;
        settings.election_safety.then(|| Self {
            invariant,
            groups: Arc::new(crate::actors::groups::electorates(settings)),
            winners: SortedMap::new(),
        })
    }

    pub fn write_identity(&self, bytes: &mut Vec<u8>) {
        crate::every_order::push_json(bytes, &Vec::from_iter(self.winners.iter()));
    }

    pub fn on_role(&mut self, node: ActorId, role: Role, report: &mut MonitorReport) {
        // A program that declares no term has version 0.
        let Role { rank: RoleCategory::Leader, version: term @ 1.., .. } = role else { return };
        let group = self.groups.of(node);
        if group.is_some_and(|group| !group.is_replicated) {
            return;
        }
        let name = group.map(|group| Arc::clone(&group.name));
        let first = *self.winners.entry((name, term)).or_insert(node);
        report.violation_if(first != node, self.invariant, || {
            let within = group.map(|group| format!(" in {}", group.name)).unwrap_or_default();
            format!("{node} became the leader of term {term}{within}, which {first} had already won")
        });
        report.concerns(&(node, first, Term { version: term }));
    }
}
