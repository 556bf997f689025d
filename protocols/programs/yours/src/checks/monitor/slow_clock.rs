//! Notices a safety check that depends on time, which the check of [every order](crate::every_order) leaves out.

use super::Monitor;
use crate::{Actor, UserProgramProtocol};
use sim::Monitor as _;
use sim::prelude::*;
use sim::protocol::MonitorEvent;

const TIME_PER_EVENT: Span = Span::secs(3_600);

/// A copy of a monitor for which a long time passes between any two events.
#[derive(Clone)]
pub(crate) struct SlowMonitor {
    monitor: Monitor,
    now: Time,
}

impl SlowMonitor {
    /// Returns `None` unless an assignment defines the lab. A built-in check that depends on time assumes bounded delays.
    pub fn new(monitor: &Monitor, now: Time) -> Option<Box<Self>> {
        sim::Lab::definition(monitor.algorithm.as_ref()?.configured.algorithm)?;
        Some(Box::new(Self { monitor: monitor.clone(), now }))
    }

    pub fn observe(
        &mut self,
        actor: ActorId,
        event: &MonitorEvent<'_, UserProgramProtocol>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        self.now += TIME_PER_EVENT;
        self.monitor.observe(self.now, actor, event, state, report);
    }

    /// Reports what the workload's checker would find if nothing more happened.
    pub fn wait(&self, report: &mut MonitorReport) {
        self.monitor.clone().on_due(self.now + TIME_PER_EVENT, report);
    }
}
