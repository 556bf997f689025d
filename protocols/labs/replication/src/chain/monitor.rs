//! Checks the invariants during a run, using only reported facts.

use super::Invariant::*;
use super::fact::format_write_count;
use super::lost_writes::LostWriteDetector;
use super::{Actor, ChainConfig, ChainLab, Fact, Invariant, ReplicaRole, Settings, Topology, WriteId};
use sim::prelude::*;

/// A log position as a violation's subject. The field has the same name as in [`WriteId`].
#[derive(Serialize)]
struct LogPosition {
    place: u64,
}

#[derive(Clone, Debug)]
pub struct Monitor {
    lost_write_detector: Arc<LostWriteDetector>,
    /// Each server's configuration number and the position of its last write.
    config_and_position_by_server: SortedMap<ActorId, (u64, u64)>,
    topology: Topology,
}

impl sim::Monitor<ChainLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self {
            lost_write_detector: Arc::default(),
            config_and_position_by_server: SortedMap::new(),
            topology: settings.topology,
        }
    }

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::RoleAssigned { post, config, last } => {
                self.config_and_position_by_server.insert(actor, (*config, last.place));
                let detector = self.lost_write_detector_mut();
                let lost = detector.record_role_change(actor, post.is_leader(), *config, *last);
                report.violation_if(lost > 0, Durability, || {
                    let log = format_write_count(last.place);
                    let lacks = detector.describe_lost_writes(lost);
                    format!(
                        "{actor} leads configuration {config} with {log} in its log, but is missing {lacks}"
                    )
                });
                report.concerns(&(actor, detector.last_acked_request()));
                if let (Topology::Chain, Some(Actor::Server(server))) = (self.topology, state) {
                    self.check_successor_not_ahead(actor, server.config(), report);
                }
            }
            &Fact::Appended { id: id @ WriteId { place, .. }, ref text, from } => {
                let progress = self.config_and_position_by_server.entry(actor).or_default();
                let before = std::mem::replace(&mut progress.1, place);
                report.violation_if(place != before + 1, UpdatePropagation, || match place == before {
                    true => format!("{actor} applied write {before} twice"),
                    false => {
                        format!("{actor} applied write {place} out of order, directly after write {before}")
                    }
                });
                let skipped = (place > before).then_some(LogPosition { place: before + 1 });
                report.concerns(&(actor, id, text, skipped));
                let overwrites =
                    from.is_none() && self.lost_write_detector_mut().record_ordered_write(actor, id) > 0;
                let sentence = || format!("{actor} overwrote an acknowledged write at log position {place}");
                report.violation_if(overwrites, Durability, sentence);
                // The new value is left out, because a story would mistake it for the lost write.
                report.concerns(&(actor, id, self.lost_write_detector.last_acked_request()));
            }
            Fact::Copied { has, .. } => {
                self.config_and_position_by_server.entry(actor).or_default().1 = *has;
                report.goal_reached(ServerRejoins);
            }
            Fact::ResponseReceived { text, node, wrote, .. } if wrote.place > 0 => {
                self.lost_write_detector_mut().label_ack(*wrote, text);
                report.violation_if(self.lost_write_detector_mut().record_ack_detecting_loss(*wrote), Durability, || {
                    format!(
                        "{node} acknowledged {actor}'s request “{text}”, but a newer head or primary does not \
                         have that write"
                    )
                });
                report.concerns(&(actor, node, text, wrote, self.lost_write_detector.newest_leader_id()));
            }
            Fact::Removes { post: ReplicaRole::Head, .. } => report.goal_reached(HeadRemoved),
            Fact::Removes { post: ReplicaRole::Middle, .. } => report.goal_reached(MiddleServerRemoved),
            Fact::Removes { post: ReplicaRole::Tail, .. } => report.goal_reached(TailRemoved),
            _ => {}
        }
    }
}

impl Monitor {
    fn lost_write_detector_mut(&mut self) -> &mut LostWriteDetector {
        Arc::make_mut(&mut self.lost_write_detector)
    }

    /// Checks that a server in a chain has every write that its successor has. A successor that has just rejoined is exempt.
    fn check_successor_not_ahead(&self, id: ActorId, config: &ChainConfig, report: &mut MonitorReport) {
        let (number, position) = self.config_and_position_by_server.get(&id).copied().unwrap_or_default();
        for next in config.downstream_of(id, self.topology).iter().filter(|it| Some(**it) != config.fresh) {
            let Some(&(next_number, more)) = self.config_and_position_by_server.get(next) else { continue };
            if next_number == number && more > position {
                let writes = format_write_count(position);
                let sentence = format!("{next} has write {more}, but its predecessor {id} has only {writes}");
                report.violation(UpdatePropagation, sentence);
                report.concerns(&(id, next, LogPosition { place: more }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    /// Returns the names of the invariants that `facts` violate.
    fn violations_after(facts: &[(ActorId, Fact)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut watch = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (actor, fact) in facts {
            watch.observe(Time::ZERO, *actor, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    fn takes(place: u64) -> Fact {
        Fact::Appended { id: WriteId { place, config: 1 }, text: "milk".into(), from: None }
    }

    fn leads(config: u64, has: u64) -> Fact {
        Fact::RoleAssigned { post: ReplicaRole::Head, config, last: WriteId { place: has, config: 1 } }
    }

    #[test]
    fn an_acknowledged_write_that_the_next_head_lacks_is_lost() {
        let ok = |place| {
            let wrote = WriteId { place, config: 1 };
            (
                ActorId::client(1),
                Fact::ResponseReceived { text: "milk".into(), answer: "ok".into(), node: N1, wrote },
            )
        };
        assert!(violations_after(&[ok(1), (N2, leads(2, 1))]).is_empty());
        assert_eq!(violations_after(&[ok(1), ok(2), (N2, leads(2, 1))]), [Invariant::Durability.name()]);
        assert_eq!(violations_after(&[ok(1), (N2, leads(2, 1)), ok(2)]), [Invariant::Durability.name()]);
    }

    #[test]
    fn a_duplicate_or_out_of_order_write_is_reported() {
        assert!(violations_after(&[(N2, takes(1)), (N2, takes(2))]).is_empty());
        for places in [[1, 1], [1, 3]] {
            let facts = places.map(|place| (N2, takes(place)));
            assert_eq!(violations_after(&facts), [Invariant::UpdatePropagation.name()]);
        }
    }
}
