//! A client that simulates many devices behind one connection to the front end. The load is open-loop: each device calls at its
//! own pace however slow the responses are, just as a shop's customers do not slow down when the shop does.

use super::caller::{CallPurpose, FinishedCall, OutboundCallManager};
use super::{Context, Event, FRONT_END_NODE, Fact, ItemKey, Message, ResponseStatus, Timer};
use sim::prelude::*;

/// The number of recent call outcomes that a client tracks.
const OUTCOME_WINDOW_LEN: u32 = 32;

/// A sliding window of recent call outcomes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RecentCallOutcomes {
    /// One bit per call, newest in the lowest bit, set if the call completed in time.
    recent_success_bitmap: u32,
    outcome_count: u32,
}

impl RecentCallOutcomes {
    fn record(&mut self, is_success: bool) {
        self.recent_success_bitmap = self.recent_success_bitmap << 1 | u32::from(is_success);
        self.outcome_count = (self.outcome_count + 1).min(OUTCOME_WINDOW_LEN);
    }

    /// Returns `(calls that completed in time, all calls)`, counted over at most the last `OUTCOME_WINDOW_LEN` finished calls.
    pub fn success_and_total_counts(&self) -> (u32, u32) {
        (self.recent_success_bitmap.count_ones(), self.outcome_count)
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct Client {
    outbound_calls: OutboundCallManager,
    /// The current request rate multiplier, which is 1 outside a surge.
    load_surge_factor: u32,
    recent_outcomes: RecentCallOutcomes,
}

impl Client {
    /// Creates the client. If the background workload (the `load` setting) is on, schedules the first call of each end-user
    /// device that it simulates at a random time.
    pub fn start(context: &mut Context<'_>) -> Self {
        schedule_background_calls(context.settings().request_interval, context);
        let outbound_calls = OutboundCallManager::new(RecoveryInfo::default());
        Self { outbound_calls, load_surge_factor: 1, recent_outcomes: RecentCallOutcomes::default() }
    }

    pub fn outbound_calls(&self) -> &OutboundCallManager {
        &self.outbound_calls
    }

    pub fn recent_outcomes(&self) -> RecentCallOutcomes {
        self.recent_outcomes
    }

    pub fn load_surge_factor(&self) -> u32 {
        self.load_surge_factor
    }

    pub(super) fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(timer) => self.on_timer(timer, context),
            Event::LabCommand { verb, words } => match parse_command(&verb, &words) {
                Ok(UserCommand::Get(key)) => self.start_call(key, context),
                Ok(UserCommand::Surge(factor, duration)) => self.on_surge(factor, duration, context),
                _ => {}
            },
            _ => {}
        }
    }

    pub fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Reply { call, attempt, answer, .. } => {
                let done = self.outbound_calls.on_reply(from, call, attempt, answer, context);
                self.on_call_finished(done, context);
            }
            Message::Hello => self.reschedule_calls_after_reconnect(context),
            Message::Request { .. } => {}
        }
    }

    /// Reschedules the next call of each end-user device that the client simulates, after the front end has restarted and dropped
    /// their connections.
    fn reschedule_calls_after_reconnect(&mut self, context: &mut Context<'_>) {
        if !context.settings().load {
            return;
        }
        context.report_fact(Fact::Reconnects);
        let (in_lockstep, period) =
            (context.settings().potholes.no_jitter, context.settings().request_interval);
        context.rule("reconnect", || match in_lockstep {
            true => {
                format!("reconnects all its devices at the same moment, so they call together every {period}")
            }
            false => format!("spreads its devices' reconnections over {period}"),
        });
        let mut draw = context.new_rng();
        for device in 0..context.settings().devices {
            context.set_timer(Timer::NextCall(device), context.settings().reconnect_delay(&mut draw));
        }
    }

    pub fn on_timer(&mut self, timer: Timer, context: &mut Context<'_>) {
        let done = match timer {
            Timer::NextCall(device) => return self.make_periodic_call(device, context),
            Timer::SurgeEnd => {
                self.load_surge_factor = 1;
                return context.report_fact(Fact::Surge { times: 1 });
            }
            Timer::Attempt(call) => self.outbound_calls.on_attempt_timeout(call, context),
            Timer::Hedge(_) | Timer::Next => None,
            Timer::Retry(call) => self.outbound_calls.on_backoff_elapsed(call, context),
            Timer::Deadline(call) => self.outbound_calls.on_deadline(call, context),
        };
        self.on_call_finished(done, context);
    }

    /// Makes a call for a random key on behalf of the simulated end-user device with index `device`, and schedules that device's
    /// next call.
    fn make_periodic_call(&mut self, device: u16, context: &mut Context<'_>) {
        let mut draw = context.new_rng();
        let wait = context.settings().apply_jitter(context.settings().request_interval, &mut draw);
        let wait = Span((wait.0 / u64::from(self.load_surge_factor.max(1))).max(1));
        context.set_timer(Timer::NextCall(device), wait);
        let key = draw.random_range(0..u64::from(context.settings().keys));
        self.start_call(ItemKey(u16::try_from(key).unwrap_or_default()), context);
    }

    /// Starts a call that reads the item `key`, and records its invocation in the run's history of client operations.
    pub fn start_call(&mut self, key: ItemKey, context: &mut Context<'_>) {
        let operation = context.invoke_operation("get", &key.to_string(), [], format!("get {key}"));
        let deadline = context.settings().deadline;
        context.rule("call", || format!("begins a call for {key} with a deadline of {deadline}"));
        let done = self.outbound_calls.start_call(CallPurpose::Wish(operation), key, deadline, context);
        self.on_call_finished(done, context);
    }

    /// Handles the `surge` command, which multiplies this client's rate of background calls by `factor` for `duration`.
    pub fn on_surge(&mut self, factor: u32, duration: Span, context: &mut Context<'_>) {
        self.load_surge_factor = factor.max(1);
        context.report_fact(Fact::Surge { times: self.load_surge_factor });
        context.set_timer(Timer::SurgeEnd, duration);
        let period = Span(context.settings().request_interval.0 / u64::from(self.load_surge_factor));
        schedule_background_calls(period, context);
    }

    fn on_call_finished(&mut self, result: Option<FinishedCall>, context: &mut Context<'_>) {
        let Some(FinishedCall { cause, answer, took, .. }) = result else { return };
        let CallPurpose::Wish(operation) = cause else { return };
        self.recent_outcomes.record(answer == ResponseStatus::Ok);
        let (fact, outcome, responder) = match answer {
            ResponseStatus::Ok => {
                (Fact::ResponseReceived { took }, OperationOutcome::Ok, Some(FRONT_END_NODE))
            }
            _ => (Fact::GaveUp { took, answer }, OperationOutcome::Unknown, None),
        };
        context.report_fact(fact);
        context.complete_operation(operation, outcome, [], responder);
    }
}

/// Schedules the next call of each end-user device that the client simulates, at a random time within `period` from now. Does
/// nothing if the background workload (the `load` setting) is off.
fn schedule_background_calls(period: Span, context: &mut Context<'_>) {
    if context.settings().load {
        let mut draw = context.new_rng();
        for device in 0..context.settings().devices {
            context.set_timer(Timer::NextCall(device), Span(draw.random_range(0..period.0.max(1))));
        }
    }
}

/// A parsed user command for a client or a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserCommand {
    /// Makes one call for this item, as in `get c1 milk`.
    Get(ItemKey),
    /// Multiplies the client's request rate by this factor for this long, as in `surge c1 4x 2s`.
    Surge(u32, Span),
    /// Empties a service's cache, as in `flush n2`.
    FlushCache,
}

/// Parses a command from its verb and the arguments that follow the actor's name.
///
/// # Errors
/// Returns a message that describes the expected arguments.
pub fn parse_command(verb: &str, args: &[std::sync::Arc<str>]) -> Result<UserCommand, String> {
    match (verb, args) {
        ("get", [key]) => Ok(UserCommand::Get(super::message::parse_item_key(key)?)),
        ("get", _) => Err("get needs one item, as in “get c1 milk”".to_owned()),
        ("surge", [times, span]) => {
            let Some(Ok(factor @ 1..=50)) = times.strip_suffix('x').map(str::parse::<u32>) else {
                return Err(format!("“{times}” is not a valid factor. Use 1x to 50x"));
            };
            let Ok(span) = span.parse::<Span>() else {
                return Err(format!("“{span}” is not a valid duration. Use a number and a unit, such as 2s"));
            };
            Ok(UserCommand::Surge(factor, span.min(Span::secs(600))))
        }
        ("surge", _) => Err("surge needs a factor and a duration, as in “surge c1 4x 2s”".to_owned()),
        // A command for a node also carries the node's own name.
        ("flush", [] | [_]) => Ok(UserCommand::FlushCache),
        _ => Err("flush takes only a service, as in “flush n2”".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(verb: &str, words: &str) -> Result<UserCommand, String> {
        parse_command(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        assert_eq!(parse("get", "tea"), Ok(UserCommand::Get(ItemKey(1))));
        assert_eq!(parse("surge", "4x 2s"), Ok(UserCommand::Surge(4, Span::secs(2))));
        assert_eq!(parse("flush", ""), Ok(UserCommand::FlushCache));
        for (verb, words) in [
            ("get", ""),
            ("get", "beer"),
            ("surge", "2s"),
            ("surge", "0x 2s"),
            ("surge", "4x soon"),
            ("flush", "n2 now"),
        ] {
            assert!(parse(verb, words).is_err(), "{verb} {words}");
        }
    }
}
