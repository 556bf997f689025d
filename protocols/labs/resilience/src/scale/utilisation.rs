//! Per-second accounting of a node's processing time, split between client work and coordination with other nodes.

use super::{Context, Fact, Timer};
use sim::prelude::*;

/// A node's processing time during one second, and the numbers of orders and reads that it handled in that second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CpuTimeTotals {
    /// The time spent on orders and reads.
    client_work_time: Span,
    /// The time spent on messages from and to other nodes.
    coordination_time: Span,
    pub orders: u32,
    pub reads: u32,
}

impl CpuTimeTotals {
    /// Returns `(client work, coordination with other nodes)`, each as a percentage of one second of processing time.
    pub fn client_vs_coordination_percent(&self) -> (u64, u64) {
        (self.client_work_time.0 / 10_000_000, self.coordination_time.0 / 10_000_000)
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct UtilisationMeter {
    current_second_totals: CpuTimeTotals,
    last_second_totals: CpuTimeTotals,
}

impl UtilisationMeter {
    pub fn start(context: &mut Context<'_>) -> Self {
        context.set_timer(Timer::Metrics, Span::secs(1));
        Self::default()
    }

    /// The totals of the last complete second.
    pub fn last_second_cpu_totals(&self) -> CpuTimeTotals {
        self.last_second_totals
    }

    /// Spends `span` of processing time on client work.
    pub fn spend_cpu_on_client_work(&mut self, span: Span, context: &mut Context<'_>) {
        self.current_second_totals.client_work_time = self.current_second_totals.client_work_time + span;
        context.simulate_processing_time(span);
    }

    /// Spends the processing time for `count` messages from or to other nodes.
    pub fn spend_cpu_on_peer_messages(&mut self, count: u64, context: &mut Context<'_>) {
        let span = context.settings().message_time * count;
        self.current_second_totals.coordination_time = self.current_second_totals.coordination_time + span;
        context.simulate_processing_time(span);
    }

    /// Counts one processed order.
    pub fn record_order(&mut self) {
        self.current_second_totals.orders += 1;
    }

    /// Counts one served read.
    pub fn record_read(&mut self) {
        self.current_second_totals.reads += 1;
    }

    pub fn on_second_elapsed(&mut self, context: &mut Context<'_>) {
        self.last_second_totals = std::mem::take(&mut self.current_second_totals);
        let (own, others) = self.last_second_totals.client_vs_coordination_percent();
        let CpuTimeTotals { orders, reads, .. } = self.last_second_totals;
        context.report_fact(Fact::Busy { own, others, orders, reads });
        context.set_timer(Timer::Metrics, Span::secs(1));
    }
}
