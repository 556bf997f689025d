//! Checks the invariants incrementally as a run proceeds.

use super::Invariant::*;
use super::confirmation::OrphanedPaymentTracker;
use super::miner::MAX_PAYMENTS_PER_BLOCK;
use super::{Actor, Coin, Fact, LOG_OPERATOR, LedgerProtocol, Miner, Payment, Settings};
use sim::kit::monitor::DeadlineQueue;
use sim::prelude::*;
use sim::protocol::MonitorEvent;

/// The sum of the difficulties of a chain's blocks.
type TotalWork = u64;

/// A number that a violation concerns. Each field has the same name as in the facts and messages, so that the subjects are equal.
#[derive(Serialize)]
enum Position {
    Block {
        height: u64,
    },
    /// A chain's tip, identified by the total work up to it.
    Tip {
        total: TotalWork,
    },
    /// An entry of the signed log, counting from 1.
    LogEntry {
        size: u64,
    },
}

/// The simulator's checker for this lab's invariants. It is not a node, unlike a monitor in Certificate Transparency.
#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Arc<Settings>,
    /// The total work of each running node's chain.
    total_work_by_node: SortedMap<ActorId, TotalWork>,
    /// The deadlines by which all running nodes must catch up with the best chain. Each holds the total work that the best chain
    /// had when the deadline was set. No deadline applies while a fault is active.
    convergence_deadlines: DeadlineQueue<TotalWork>,
    /// For each coin for which the shop has delivered goods, the payment and the height of the block that held it at delivery.
    sales_by_coin: Arc<SortedMap<Coin, (Payment, u64)>>,
    /// The payments for which the shop has delivered goods, keyed by their index (from 0) in the shop's copy of the
    /// signed log.
    sales_by_log_index: Arc<SortedMap<u64, Payment>>,
    /// The log entries that each witness, and the shop, has accepted from the operator.
    entries_by_node: SortedMap<ActorId, ChunkedVec<Payment>>,
    /// For each position of the log, the first payment that a witness or the shop accepted there. A different payment
    /// at the same position proves that the operator has signed two logs.
    first_seen_entry_by_index: ChunkedVec<Payment>,
    orphaned_payments: OrphanedPaymentTracker,
    /// Whether a Byzantine operator has deliberately forked its log. Once this is true, conflicting logs no longer violate the
    /// invariant `OperatorNeverEquivocates`, which covers only an honest operator.
    log_forked_on_purpose: bool,
}

impl sim::Monitor<LedgerProtocol> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self {
            settings: Arc::new(settings.clone()),
            total_work_by_node: SortedMap::new(),
            convergence_deadlines: DeadlineQueue::default(),
            sales_by_coin: Arc::default(),
            sales_by_log_index: Arc::default(),
            entries_by_node: SortedMap::new(),
            first_seen_entry_by_index: ChunkedVec::new(),
            orphaned_payments: OrphanedPaymentTracker::default(),
            log_forked_on_purpose: false,
        }
    }

    fn observe(
        &mut self,
        at: Time,
        id: ActorId,
        happening: &MonitorEvent<'_, LedgerProtocol>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        use MonitorEvent::{Crashed, Disturbed, Fact as Reported, Healed, Started};
        if self.convergence_deadlines.is_suspended() && report.is_cluster_healthy() {
            self.on_faults_healed(at);
        }
        match (happening, state) {
            (Started, Some(Actor::Miner(miner))) => {
                self.total_work_by_node.insert(id, miner.chain.total_work());
                self.orphaned_payments.track_orphaned_payments(miner.shop.delivered.iter(), &miner.chain, at);
                if !self.convergence_deadlines.is_suspended() {
                    self.on_faults_healed(at);
                }
            }
            (Started, Some(Actor::Reader(reader))) if self.entries_by_node.contains_key(&id) => {
                self.entries_by_node.insert(id, reader.history.entries().clone());
            }
            (Crashed, _) => {
                self.total_work_by_node.remove(&id);
                if id == self.settings.shop_id() {
                    self.orphaned_payments.forget_all_payments();
                }
            }
            (Healed, _) => self.on_faults_healed(at),
            (Disturbed, _) => {
                self.convergence_deadlines.suspend();
                self.orphaned_payments.set_cluster_healthy(false, at);
            }
            (Reported(fact), Some(Actor::Miner(miner))) => self.on_miner_fact(at, id, fact, miner, report),
            (Reported(Fact::Reads { .. }), Some(Actor::Reader(reader))) => {
                self.check_new_log_entries(id, reader.history.entries(), report);
            }
            (Reported(Fact::Retried { .. }), _) => report.goal_reached(ClientRetries),
            (Reported(Fact::GaveUp { .. }), _) => report.goal_reached(ClientGivesUp),
            (Reported(fact), _) => self.on_signed_log_fact(fact, report),
            _ => {}
        }
    }

    fn looks_around(&self) -> bool {
        self.convergence_deadlines.is_suspended()
    }

    fn set(&mut self, settings: &Settings) {
        self.settings = Arc::new(settings.clone());
    }

    fn due(&self) -> Option<Time> {
        self.convergence_deadlines.earliest_deadline()
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        self.check_chain_convergence(at, report);
    }
}

impl Monitor {
    /// Checks the invariants against `fact`, an event that the blockchain node `id` (a miner or the shop) has just reported.
    fn on_miner_fact(
        &mut self,
        at: Time,
        id: ActorId,
        fact: &Fact,
        miner: &Miner,
        report: &mut MonitorReport,
    ) {
        self.check_chain_convergence(at, report);
        let (chain, propagation_time) = (&miner.chain, self.settings.max_propagation_time());
        match fact {
            Fact::Mines { height } => self.orphaned_payments.on_block_mined(*height, at, propagation_time),
            Fact::Adds { height, total, .. } => {
                let max_work = self.total_work_by_node.values().max().copied();
                self.total_work_by_node.insert(id, *total);
                if Some(*total) > max_work {
                    self.convergence_deadlines.push(at + propagation_time, *total);
                }
                if id == self.settings.shop_id() {
                    self.check_no_double_spend(*height, miner, report);
                    self.check_orphaned_payments_return(*height, miner, report);
                }
            }
            Fact::Reorganises { count, height, had, has, payments } => {
                report.goal_reached(ReorganisationAbandonsBlock);
                let coins = payments.iter().map(|payment| &payment.coin);
                let delivered = coins.filter(|coin| miner.shop.delivered.contains(coin));
                self.orphaned_payments.track_orphaned_payments(delivered, chain, at);
                report.goal_reached_if(*count >= 6, DeepReorganisation);
                report.violation_if(has < had, MostWork, || {
                    let blocks = pluralize(*count, "block");
                    format!(
                        "{id} abandoned {blocks} for a branch with less total work ({has} instead of {had})"
                    )
                });
                let tips = (Position::Tip { total: *had }, Position::Tip { total: *has });
                report.concerns(&(id, Position::Block { height: *height }, tips));
                let mut missing =
                    payments.iter().filter(|it| chain.spend_height_and_payee(&it.coin).is_none());
                if let Some(lost) = missing.find(|it| !miner.pool.contains_key(&it.coin)) {
                    let sentence = format!(
                        "{id} abandoned the block in which {lost}, and did not return that payment to its mempool"
                    );
                    report.violation(PaymentsSurvive, sentence);
                    report.concerns(&(id, lost));
                }
            }
            Fact::Returns { .. } => report.goal_reached(PaymentReturnsToMempool),
            Fact::MissedBlock => report.goal_reached(PausedMiner),
            Fact::Delivers { payment, at, .. } => {
                Arc::make_mut(&mut self.sales_by_coin).insert(payment.coin, (payment.clone(), *at));
                let is_unpaid = chain.spend_height_and_payee(&payment.coin).is_none_or(|(_, to)| to != id);
                report.violation_if(is_unpaid, PaymentFinality, || {
                    let item = &payment.text;
                    format!("the shop, {id}, delivered {item}, but its chain does not contain the payment")
                });
                report.concerns(&(id, payment, Position::Block { height: *at }));
            }
            _ => {}
        }
    }

    /// The payment for which the shop delivered goods and the block that held it then, as a violation's subjects.
    fn sale_paid_with(&self, coin: Coin) -> Option<(&Payment, Position)> {
        self.sales_by_coin.get(&coin).map(|(payment, height)| (payment, Position::Block { height: *height }))
    }

    /// Reports a violation if the block at `height` in the shop's chain contains a double spend. That is a payment to anyone but
    /// the shop, of a coin for which the shop has already delivered goods.
    fn check_no_double_spend(&self, height: u64, miner: &Miner, report: &mut MonitorReport) {
        let Some(block) = miner.chain.main_chain_block_at(height) else { return };
        let shop = self.settings.shop_id();
        let is_theft = |it: &&Payment| it.to != shop && self.sales_by_coin.contains_key(&it.coin);
        let Some(taken) = block.payments.iter().find(is_theft) else { return };
        let buyer = taken.coin.owner;
        let recipient =
            if taken.to == buyer { "back to the buyer".to_owned() } else { format!("to {}", taken.to) };
        let sentence = format!(
            "the shop, {shop}, delivered goods to {buyer}, but block {height} double-spends the coin that paid \
             for them, sending it {recipient}"
        );
        report.violation(PaymentFinality, sentence);
        report.concerns(&(self.sale_paid_with(taken.coin), taken, block.id, block.miner));
    }

    /// Reports a violation if the shop's block at `height` is not full but omits an overdue payment. A payment is overdue if a
    /// reorganisation removed it after the shop had delivered the goods, and every miner has since had time to receive it again.
    fn check_orphaned_payments_return(&mut self, height: u64, miner: &Miner, report: &mut MonitorReport) {
        // A miner with the old rules considers its block full after one payment.
        let capacity = if self.settings.potholes.inconsistent_rules { 1 } else { MAX_PAYMENTS_PER_BLOCK };
        let overdue = self.orphaned_payments.coin_of_overdue_payment(&miner.chain, height, capacity);
        let Some(coin) = overdue else { return };
        let (shop, buyer) = (self.settings.shop_id(), coin.owner);
        let sentence = format!(
            "the shop, {shop}, delivered goods to {buyer}, but the payment dropped out of the chain \
             and is still missing at block {height}"
        );
        report.violation(PaymentFinality, sentence);
        report.concerns(&(shop, coin, self.sale_paid_with(coin), Position::Block { height }));
    }

    /// Records and checks the entries that node `id` has newly accepted into its `log`. Each must equal the first entry that any
    /// node accepted at that position, unless a Byzantine operator has forked the log. Each position also goes through
    /// [`Self::check_sale_against_witness_logs`].
    fn check_new_log_entries(&mut self, id: ActorId, log: &ChunkedVec<Payment>, report: &mut MonitorReport) {
        let known = self.entries_by_node.insert(id, log.clone()).map_or(0, |before| before.len());
        for (index, entry) in (known..).zip(log.range(known.min(log.len()), log.len())) {
            match self.first_seen_entry_by_index.get(index) {
                None => self.first_seen_entry_by_index.push(entry.clone()),
                Some(first) if first != entry && !self.log_forked_on_purpose => {
                    let (number, one, other) = (index + 1, &first.text, &entry.text);
                    let sentence = format!(
                        "an honest operator signed two conflicting logs: entry {number} is “{one}” in one and “{other}” in the other"
                    );
                    report.violation(LogConsistency, sentence);
                    let other_reader =
                        self.entries_by_node.iter().find(|(_, it)| it.get(index) == Some(first));
                    let readers = (id, other_reader.map(|(reader, _)| *reader));
                    report.concerns(&(
                        LOG_OPERATOR,
                        readers,
                        Position::LogEntry { size: number },
                        first,
                        entry,
                    ));
                }
                Some(_) => {}
            }
            self.check_sale_against_witness_logs(index, report);
        }
    }

    fn on_signed_log_fact(&mut self, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            Fact::Delivers { payment, at, .. } => {
                let index = at.saturating_sub(1);
                Arc::make_mut(&mut self.sales_by_log_index).insert(index, payment.clone());
                self.check_sale_against_witness_logs(index, report);
            }
            Fact::Splits { .. } => self.log_forked_on_purpose = true,
            Fact::Catches { size } if !self.log_forked_on_purpose => {
                let sentence =
                    format!("an honest operator signed two logs that differ at or before entry {size}");
                report.violation(LogConsistency, sentence);
                report.concerns(&(LOG_OPERATOR, Position::LogEntry { size: *size }));
            }
            _ => {}
        }
    }

    /// Checks that the witnesses back the payment at `log_index` (from 0), if the shop has delivered goods for it. It is a
    /// violation if some witness holds a different payment there and no majority of witnesses holds the shop's version.
    fn check_sale_against_witness_logs(&self, log_index: u64, report: &mut MonitorReport) {
        let Some(sold) = self.sales_by_log_index.get(&log_index) else { return };
        let seen = self.settings.witness_ids().filter_map(|id| self.entries_by_node.get(&id)?.get(log_index));
        let (same, others): (Vec<&Payment>, Vec<&Payment>) = seen.partition(|payment| *payment == sold);
        if let Some(other) = others.first().filter(|_| same.len() < self.settings.witness_majority_size()) {
            let witnesses = pluralize(others.iter().filter(|it| *it == other).count() as u64, "witness");
            let (shop, instead) = match other.coin == sold.coin {
                true => (sold.to, format!("that coin went to {}", other.to)),
                false => (sold.to, format!("that entry says that {other}")),
            };
            let sentence = format!(
                "the shop, {shop}, delivered the order because its log says that {sold}, but according to \
                 {witnesses}, {instead}"
            );
            report.violation(PaymentFinality, sentence);
            let entry_at = |id: &ActorId| self.entries_by_node.get(id).and_then(|log| log.get(log_index));
            let witness = self.settings.witness_ids().find(|id| entry_at(id) == Some(*other));
            report.concerns(&(sold, other, witness, Position::LogEntry { size: log_index + 1 }));
        }
    }

    // --- convergence ---

    fn on_faults_healed(&mut self, at: Time) {
        self.orphaned_payments.set_cluster_healthy(true, at);
        let max_work = self.total_work_by_node.values().max().copied().unwrap_or(0);
        self.convergence_deadlines.resume_with_backlog(at + self.settings.max_propagation_time(), max_work);
    }

    fn check_chain_convergence(&mut self, at: Time, report: &mut MonitorReport) {
        while let Some(total) = self.convergence_deadlines.pop_overdue(at) {
            if let Some((id, work)) = self.total_work_by_node.iter().find(|(_, work)| **work < total) {
                let sentence = format!(
                    "{id}'s chain still has a total work of {work}, long after a chain with {total} was mined"
                );
                report.violation(Convergent, sentence);
                report.concerns(&(id, Position::Tip { total: *work }, Position::Tip { total }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::blocks::Invariant;
    use sim::Monitor as _;

    const SHOP: ActorId = ActorId::node(7);

    fn payment(number: u64, to: ActorId) -> Payment {
        Payment { coin: Coin { owner: ActorId::client(1), number }, to, text: "tea".into() }
    }

    /// The invariants that the monitor reports as violated after these facts.
    fn violations_after(facts: &[(ActorId, Fact)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (actor, fact) in facts {
            monitor.observe(Time::ZERO, *actor, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    #[test]
    fn catching_an_honest_operator_breaks_one_log() {
        let (n1, n2) = (ActorId::node(1), ActorId::node(2));
        let caught = (n2, Fact::Catches { size: 3 });
        assert_eq!(violations_after(std::slice::from_ref(&caught)), ["log-consistency"]);
        assert!(violations_after(&[(n1, Fact::Splits { text: "tea".into() }), caught]).is_empty());
    }

    #[test]
    fn readers_that_never_compare_must_still_see_one_log() {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        for (coin, broken) in [(1, vec![]), (2, vec!["log-consistency"])] {
            let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
            let mut report = MonitorReport::default();
            for (reader, coin) in [(2, 1), (3, coin)] {
                let mut entries = ChunkedVec::new();
                entries.push(payment(coin, SHOP));
                monitor.check_new_log_entries(ActorId::node(reader), &entries, &mut report);
            }
            let names: Vec<_> =
                report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect();
            assert_eq!(names, broken);
        }
    }

    #[test]
    fn a_witness_with_another_coin_is_not_said_to_dispute_the_payee() {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        for (coin, is_same) in [(1, true), (2, false)] {
            let (mut monitor, mut entries) =
                (Monitor::new(&Settings::of(&parameters), &parameters), ChunkedVec::new());
            entries.push(payment(coin, ActorId::node(1)));
            monitor.entries_by_node.insert(ActorId::node(2), entries);
            let sold = Fact::Delivers {
                text: "tea".into(),
                to: ActorId::client(1),
                at: 1,
                payment: payment(1, SHOP),
            };
            let mut report = MonitorReport::default();
            monitor.observe(Time::ZERO, SHOP, &MonitorEvent::Fact(&sold), None, &mut report);
            let (_, violation) = report.all_violations().next().unwrap();
            assert_eq!(violation.contains("that coin went to"), is_same, "{violation}");
        }
    }

    #[test]
    fn a_majority_of_witnesses_must_back_each_delivery() {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let sold =
            Fact::Delivers { text: "tea".into(), to: ActorId::client(1), at: 1, payment: payment(1, SHOP) };
        for (backers, dissenters, broken) in [(0, 0, 0), (3, 2, 0), (2, 3, 1), (0, 1, 1)] {
            let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
            for index in 0..backers + dissenters {
                let mut entries = ChunkedVec::new();
                entries.push(payment(1, if index < backers { SHOP } else { ActorId::node(1) }));
                monitor.entries_by_node.insert(ActorId::node(2 + index), entries);
            }
            let mut report = MonitorReport::default();
            monitor.observe(Time::ZERO, SHOP, &MonitorEvent::Fact(&sold), None, &mut report);
            assert_eq!(report.all_violations().count(), broken, "{backers} for, {dissenters} against");
        }
    }
}
