//! Checks the invariants incrementally as events occur.
//!
//! [`Monitor`] totals the money sent and received on every channel. The totals at the moments when the sender
//! and receiver recorded their states determine the only correct state of that channel.

use super::Invariant::*;
use super::{Actor, ChandyLamport, Fact, Invariant, Settings, SnapshotId};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// An amount of money for each `(sender, receiver)` channel.
type MoneyPerChannel = SortedMap<(ActorId, ActorId), u64>;

/// What the monitor knows about a snapshot in progress.
#[derive(Clone, Debug, Default)]
struct TrackedSnapshot {
    /// Each node's recorded balance.
    recorded_balances: SortedMap<ActorId, u64>,
    /// The total coins sent on each channel up to the moment when its sender recorded its state.
    money_sent_before_cut: MoneyPerChannel,
    /// The total coins received on each channel up to the moment when its receiver recorded its state.
    money_received_before_cut: MoneyPerChannel,
    /// The coins that the snapshot recorded as in flight on each channel.
    money_recorded_in_flight: MoneyPerChannel,
    /// The value of `Monitor::balance_change_count` when the first node recorded its state for this snapshot.
    balance_changes_before_start: u64,
}

/// Checks that every snapshot is a consistent cut and has the correct total.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    branch_ids: Vec<ActorId>,
    expected_total_money: u64,
    balances: SortedMap<ActorId, u64>,
    cumulative_money_sent: MoneyPerChannel,
    cumulative_money_received: MoneyPerChannel,
    open_snapshots: Arc<SortedMap<SnapshotId, TrackedSnapshot>>,
    /// The recent history of `balances`, oldest first, with one copy per change.
    past_balances: VecDeque<Arc<SortedMap<ActorId, u64>>>,
    /// How many times any balance has changed so far.
    balance_change_count: u64,
}

/// The maximum number of entries in `Monitor::past_balances`, the history of all nodes' balances.
const MAX_PAST_BALANCE_STATES: usize = 200;
/// The maximum number of unfinished snapshots that the monitor tracks. To make room for another, it drops the one with the lowest
/// ID and assumes that it never completes.
const MAX_OPEN_SNAPSHOTS: usize = 32;

impl sim::Monitor<ChandyLamport> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let balances: SortedMap<_, _> =
            settings.node_ids().map(|node| (node, settings.opening_balance)).collect();
        let past_balances = VecDeque::from([Arc::new(balances.clone())]);
        let (nodes, expected_total_money) = (settings.node_ids().collect(), settings.total_money());
        Self { branch_ids: nodes, expected_total_money, past_balances, balances, ..Self::default() }
    }

    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Opens { coins } => self.set_balance(id, *coins),
            Fact::Paid { coins, to } => {
                *self.cumulative_money_sent.entry((id, *to)).or_default() += coins;
                self.set_balance(id, self.balance_of(id).saturating_sub(*coins));
            }
            Fact::Received { coins, from } => {
                *self.cumulative_money_received.entry((*from, id)).or_default() += coins;
                self.set_balance(id, self.balance_of(id) + coins);
            }
            Fact::Begins { .. } => {
                report.goal_reached_if(!self.open_snapshots.is_empty(), TwoSnapshotsOverlap)
            }
            Fact::Records { snapshot, coins, .. } => self.on_state_recorded(id, *snapshot, *coins),
            Fact::ChannelRecorded { snapshot, from, coins, .. } => {
                let Some(tracked) = Arc::make_mut(&mut self.open_snapshots).get_mut(snapshot) else { return };
                tracked.money_recorded_in_flight.insert((*from, id), *coins);
            }
            Fact::Taken { snapshot, accounts, channels } => {
                self.check_snapshot(*snapshot, accounts + channels, report)
            }
            _ => {}
        }
    }
}

fn amount_for_channel(flow: &MoneyPerChannel, from: ActorId, to: ActorId) -> u64 {
    flow.get(&(from, to)).copied().unwrap_or(0)
}

impl Monitor {
    fn balance_of(&self, node: ActorId) -> u64 {
        self.balances.get(&node).copied().unwrap_or(0)
    }

    fn set_balance(&mut self, node: ActorId, coins: u64) {
        self.balances.insert(node, coins);
        self.balance_change_count += 1;
        push_bounded(&mut self.past_balances, Arc::new(self.balances.clone()), MAX_PAST_BALANCE_STATES);
    }

    fn on_state_recorded(&mut self, node: ActorId, snapshot: SnapshotId, coins: u64) {
        let snapshots = Arc::make_mut(&mut self.open_snapshots);
        if snapshots.len() >= MAX_OPEN_SNAPSHOTS && !snapshots.contains_key(&snapshot) {
            snapshots.pop_first();
        }
        let balance_changes_before_start = self.balance_change_count;
        let new = || TrackedSnapshot { balance_changes_before_start, ..TrackedSnapshot::default() };
        let tracked = snapshots.entry(snapshot).or_insert_with(new);
        tracked.recorded_balances.insert(node, coins);
        for &other in &self.branch_ids {
            let sent = amount_for_channel(&self.cumulative_money_sent, node, other);
            let received = amount_for_channel(&self.cumulative_money_received, other, node);
            tracked.money_sent_before_cut.insert((node, other), sent);
            tracked.money_received_before_cut.insert((other, node), received);
        }
    }

    fn check_snapshot(&mut self, snapshot: SnapshotId, total: u64, report: &mut MonitorReport) {
        let Some(tracked) = Arc::make_mut(&mut self.open_snapshots).remove(&snapshot) else { return };
        report.goal_reached(SnapshotCompletes);
        let has_money_in_flight = tracked.money_recorded_in_flight.values().any(|coins| *coins > 0);
        report.goal_reached_if(has_money_in_flight, MoneyInFlight);
        let mut first_wrong_channel = None;
        for from in &self.branch_ids {
            for to in self.branch_ids.iter().filter(|to| *to != from) {
                let sent = amount_for_channel(&tracked.money_sent_before_cut, *from, *to);
                let got = amount_for_channel(&tracked.money_received_before_cut, *from, *to);
                let recorded = amount_for_channel(&tracked.money_recorded_in_flight, *from, *to);
                if sent < got {
                    let got = pluralize(got, "coin");
                    let sent = if sent == 0 { "none".to_owned() } else { format!("only {sent}") };
                    let sentence = format!(
                        "snapshot {snapshot} shows that {to} received {got} from {from}, but that {from} sent {sent}"
                    );
                    report.violation(ConsistentCut, sentence);
                } else if sent - got != recorded {
                    let sentence = format!(
                        "snapshot {snapshot} records {} in flight from {from} to {to}, but the true amount was {}",
                        pluralize(recorded, "coin"),
                        sent - got
                    );
                    report.violation(ConsistentCut, sentence);
                } else {
                    continue;
                }
                report.concerns(&(snapshot, from, to));
                first_wrong_channel = first_wrong_channel.or(Some((*from, *to)));
            }
        }
        report.violation_if(total != self.expected_total_money, Conservation, || {
            let (shown, actual) = (pluralize(total, "coin"), self.expected_total_money);
            format!("snapshot {snapshot} shows a total of {shown}, but the system holds {actual}")
        });
        report.concerns(&(snapshot, first_wrong_channel));
        self.report_if_state_never_occurred(&tracked, report);
    }

    /// Reports the `SometimesSnapshotOfUnvisitedState` coverage goal if the snapshot recorded a combination of balances that the cluster
    /// never had at any single instant while the snapshot was being taken.
    fn report_if_state_never_occurred(&self, tracked: &TrackedSnapshot, report: &mut MonitorReport) {
        // One state per change since the snapshot began, plus the state before them.
        let wanted = self.balance_change_count - tracked.balance_changes_before_start + 1;
        if wanted <= self.past_balances.len() as u64 {
            let mut states = self.past_balances.iter().rev().take(wanted as usize);
            let existed = states.any(|balances| **balances == tracked.recorded_balances);
            report.goal_reached_if(!existed, RecordedStateNeverExisted);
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
    const FIRST: SnapshotId = SnapshotId { by: N1, number: 1 };

    /// Feeds these facts to a monitor of two nodes with 100 coins each, and returns the violated invariants.
    fn after(facts: &[(ActorId, Fact)]) -> Vec<&'static str> {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        parameters.assign("nodes=2").unwrap();
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (actor, fact) in facts {
            monitor.observe(Time::ZERO, *actor, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(index, _)| Invariant::ALL[index].name).collect()
    }

    fn records(coins: u64) -> Fact {
        Fact::Records { snapshot: FIRST, coins, waits: false }
    }

    fn closes(from: ActorId, coins: u64) -> Fact {
        Fact::ChannelRecorded { snapshot: FIRST, from, coins, waits: false }
    }

    fn taken(accounts: u64, channels: u64) -> Fact {
        Fact::Taken { snapshot: FIRST, accounts, channels }
    }

    #[test]
    fn money_in_flight_must_be_recorded_in_its_channel() {
        let paid = (N1, Fact::Paid { coins: 20, to: N2 });
        let got = (N2, Fact::Received { coins: 20, from: N1 });
        let cut = |channel| {
            [
                paid.clone(),
                (N1, records(80)),
                (N2, records(100)),
                (N1, closes(N2, 0)),
                got.clone(),
                (N2, closes(N1, channel)),
                (N1, taken(180, channel)),
            ]
        };
        assert!(after(&cut(20)).is_empty());
        assert_eq!(after(&cut(0)), ["consistent-cut", "conservation"]);
    }

    #[test]
    fn detects_a_receive_recorded_without_its_send() {
        let facts = [
            (N1, records(100)),
            (N1, Fact::Paid { coins: 20, to: N2 }),
            (N2, Fact::Received { coins: 20, from: N1 }),
            (N2, records(120)),
            (N1, taken(220, 0)),
        ];
        assert_eq!(after(&facts), ["consistent-cut", "conservation"]);
    }
}
