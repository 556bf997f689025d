//! Checks the invariants during a run, using only reported facts.

use super::{Actor, Fact, Invariant, MultiRegionLab, RangeId, Region, ReplicaRole, Settings};
use crate::chain::lost_writes::LostWriteDetector;
use sim::prelude::*;

#[derive(Clone, Debug)]
pub struct Monitor {
    /// For each range, the highest epoch in which a write was acknowledged, and that epoch's leader.
    latest_acking_leader: SortedMap<RangeId, (super::replica::Epoch, ActorId)>,
    lost_write_detectors: SortedMap<RangeId, Arc<LostWriteDetector>>,
}

impl sim::Monitor<MultiRegionLab> for Monitor {
    fn new(_: &Settings, _: &Parameters) -> Self {
        Self { latest_acking_leader: SortedMap::new(), lost_write_detectors: SortedMap::new() }
    }

    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        self.check_lost_writes(id, fact, report);
        let abroad = |range: RangeId| !range.may_be_stored_on(id);
        let region = Region::of_actor(id).display_name();
        match fact {
            Fact::Acknowledged { rows, epoch, client } => match self.latest_acking_leader.get(rows) {
                Some((newest, by)) if newest > epoch => {
                    let sentence = format!(
                        "{id} acknowledged {client}'s write as the leader of epoch {epoch}, although {by} \
                         had already acknowledged a write as the leader of epoch {newest}"
                    );
                    report.violation(Invariant::SingleActiveLeader, sentence);
                    // The second fact only names the newer epoch in the form that facts use.
                    let newer = Fact::Acknowledged { rows: *rows, epoch: *newest, client: *client };
                    report.concerns(&(id, fact, by, newer));
                }
                _ => _ = self.latest_acking_leader.insert(*rows, (*epoch, id)),
            },
            Fact::Appended { key, text, from, .. } if abroad(RangeId::of_key(key)) => {
                let sentence = format!("{id}, in {region}, stores the EU-only row {key}={text} on its disk");
                report.violation(Invariant::DataResidency, sentence);
                report.concerns(&(id, from, key, text));
            }
            Fact::Copied { rows, from, has, dropped } => {
                let sentence = || format!("{id}, in {region}, holds a replica of the EU-only rows");
                report.violation_if(*has > 0 && abroad(*rows), Invariant::DataResidency, sentence);
                report.concerns(&(id, from));
                report.goal_reached_if(*dropped > 0, Invariant::ReplicaDiscardsWrites);
            }
            Fact::KeyListed { key } if abroad(RangeId::of_key(key)) => {
                let sentence = format!(
                    "{id}, in {region}, stores the EU-only key “{key}” in its copy of the global metadata"
                );
                report.violation(Invariant::DataResidency, sentence);
                report.concerns(&(id, key));
            }
            Fact::RoleAssigned { rows, post: ReplicaRole::Leader, .. } => {
                let is_away = |node| Region::of_actor(node) != rows.home_region();
                let was_away = self.latest_acking_leader.get(rows).is_some_and(|(_, by)| is_away(*by));
                report.goal_reached_if(is_away(id), Invariant::RegionTakesOver);
                report.goal_reached_if(was_away && !is_away(id), Invariant::LeadershipReturnsToHomeRegion);
            }
            _ => {}
        }
    }
}

impl Monitor {
    fn loss_detector(&mut self, range: RangeId) -> &mut LostWriteDetector {
        Arc::make_mut(self.lost_write_detectors.entry(range).or_default())
    }

    fn check_lost_writes(&mut self, actor: ActorId, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            Fact::RoleAssigned { rows, post, epoch, last } => {
                let (leads, range) = (*post == ReplicaRole::Leader, rows.display_name());
                let detector = self.loss_detector(*rows);
                let lost = detector.record_role_change(actor, leads, *epoch, *last);
                report.violation_if(lost > 0, Invariant::Durability, || {
                    let missing = detector.describe_lost_writes(lost);
                    format!("{actor} leads the {range} range in epoch {epoch}, but is missing {missing}")
                });
                report.concerns(&(actor, detector.last_acked_request()));
            }
            Fact::Appended { id, key, from: None, .. } => {
                let detector = self.loss_detector(RangeId::of_key(key));
                let lost = detector.record_ordered_write(actor, *id);
                report.violation_if(lost > 0, Invariant::Durability, || {
                    format!("{actor} overwrote an acknowledged write at log position {}", id.place)
                });
                // The new value is left out, because a story would mistake it for the lost write.
                report.concerns(&(actor, id, detector.last_acked_request()));
            }
            Fact::ResponseReceived { text, node, wrote, eu_only_write, .. } => {
                let (range, id) = super::fact::pick_nonzero_write_id(*wrote, *eu_only_write);
                let detector = self.loss_detector(range);
                detector.label_ack(id, text);
                let is_lost = id.place > 0 && detector.record_ack_detecting_loss(id);
                report.violation_if(is_lost, Invariant::Durability, || {
                    format!("{node} acknowledged {actor}'s request “{text}”, but a newer leader does not have that write")
                });
                report.concerns(&(actor, node, text, id, detector.newest_leader_id()));
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chain::write_log::WriteId;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    /// Returns the names of the invariants that `facts` violate.
    fn violations_after(facts: &[(u16, Fact)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut watch = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (node, fact) in facts {
            watch.observe(Time::ZERO, ActorId::node(*node), &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    #[test]
    fn a_deposed_leader_must_not_acknowledge() {
        let ok = |rows, epoch| Fact::Acknowledged { rows, epoch, client: ActorId::client(1) };
        assert!(
            violations_after(&[
                (1, ok(RangeId::AnyRegion, 1)),
                (5, ok(RangeId::AnyRegion, 3)),
                (5, ok(RangeId::EuOnly, 1))
            ])
            .is_empty()
        );
        assert_eq!(
            violations_after(&[(5, ok(RangeId::AnyRegion, 3)), (1, ok(RangeId::AnyRegion, 1))]),
            [Invariant::SingleActiveLeader.name()]
        );
    }

    #[test]
    fn an_eu_only_row_or_key_outside_europe_is_a_violation() {
        let key: std::sync::Arc<str> = "eu/anna".into();
        let takes =
            Fact::Appended { id: WriteId::default(), key: key.clone(), text: "milk".into(), from: None };
        let copied = Fact::Copied { rows: RangeId::EuOnly, from: ActorId::node(5), has: 1, dropped: 0 };
        for fact in [takes, copied, Fact::KeyListed { key }] {
            assert!(violations_after(&[(6, fact.clone())]).is_empty(), "{fact:?}");
            assert_eq!(violations_after(&[(4, fact)]), [Invariant::DataResidency.name()]);
        }
    }
}
