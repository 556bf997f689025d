//! Reads a simulated test's requests, messages and logs from its trace.

use std::collections::BTreeMap;

use ::node::{FinishedRun, MisbehaviourFinding, SimulatedRun};
use ::run::report::{InvariantReport, JsonReportDocument, RunExecution};
use console::Console;
use sim::ids::EventId;
use sim::trace::timeline_data::MessageOutcome;
use sim::{ActorId, Trace};
use yours::Fact;
use yours::checks::maelstrom;

use super::setup::Test;
use args::NodeArgs;

/// Checks the test's history as `potholes node` does in real time, and adds the violations that the lab found.
pub(super) fn judge(test: &Test, execution: &RunExecution, document: &JsonReportDocument) -> FinishedRun {
    let (trace, settings) = (execution.trace(), &test.settings);
    let index =
        |actor: ActorId| u32::from(actor.number() - 1 + if actor.is_node() { 0 } else { settings.nodes });
    let clients = (1..=settings.total_clients()).map(|number| ActorId::client(number).to_string()).collect();
    let services = settings.used_services.iter().map(|name| (*name).to_owned()).collect();
    let mut record =
        SimulatedRun::new(&test.config, (clients, services), &test.faults, document.report.virtual_ns);
    let (mut requests, final_reads) = (BTreeMap::new(), maelstrom::final_reads_start(settings));
    for fact in trace.facts.iter() {
        let (at, actor) = (fact.at, fact.actor);
        if let Some(Fact::Logs { text, .. }) = fact.downcast() {
            record.log(at.0, index(actor), text);
        } else if let Some(Fact::RequestSent { node, question, .. }) = fact.downcast() {
            let is_final = Some(at) >= final_reads && question.is_read_only();
            record.invoke(at.0, (index(actor), index(*node)), question, is_final);
            requests.insert(actor, question);
        } else if let Some(outcome) =
            requests.get(&actor).and_then(|it| maelstrom::reported_outcome(trace, &fact, it))
        {
            record.complete(at.0, index(actor), &outcome);
        }
    }
    for arrow in trace.timeline.arrows.iter() {
        let outcome = match arrow.end {
            MessageOutcome::InFlight => ::node::MessageOutcome::InFlight,
            MessageOutcome::Delivered => ::node::MessageOutcome::Arrived,
            MessageOutcome::LostToPartition => ::node::MessageOutcome::Partitioned,
            MessageOutcome::ReceiverDown => ::node::MessageOutcome::ReceiverDown,
            _ => ::node::MessageOutcome::Lost,
        };
        let kind = trace.timeline.kinds[usize::from(arrow.kind)];
        record.message((index(arrow.from), index(arrow.to)), kind, (arrow.sent.0, arrow.ended.0), outcome);
    }
    let early_end = super::has_node_failed(execution).then_some("a node stopped");
    let early_end = early_end.or(execution.stop_reason().map(|_| "the simulation could not continue"));
    let mut finished = record.judge(lab_findings(trace, document), early_end);
    let doubts = execution.guarantee_statuses().into_iter().filter_map(|status| status.doubt);
    finished.report.open.extend(doubts.filter(|doubt| !doubt.is_premature).map(|doubt| doubt.reason));
    match execution.stop_reason().and_then(|reason| reason.split_once(" are in flight")) {
        // No fault of a test holds messages up, so the program is to blame.
        Some((messages, _)) => finished.report.findings.push(MisbehaviourFinding {
            kind: "flood",
            node: None,
            at: finished.report.seconds,
            sentence: format!(
                "{messages} were in flight at once. Forward only what is new, and pause before a retry"
            ),
            line: None,
            times: 1,
        }),
        None => finished.report.open.extend(execution.stop_reason().map(str::to_owned)),
    }
    finished
}

fn is_violated(invariant: &InvariantReport) -> bool {
    invariant.counts && invariant.holds == Some(false)
}

/// The lab's violated invariants, earliest first.
fn lab_findings(trace: &Trace, document: &JsonReportDocument) -> Vec<MisbehaviourFinding> {
    let mut violated = Vec::from_iter(document.report.invariants.iter().filter(|it| is_violated(it)));
    violated.sort_by_key(|it| it.event);
    let findings = violated.into_iter().map(|it| MisbehaviourFinding {
        kind: "violation",
        node: None,
        at: it
            .event
            .and_then(|event| trace.event(EventId(event)))
            .map_or(0.0, |event| event.at.0 as f64 / 1e9),
        sentence: it.sentence.as_deref().unwrap_or(it.name).trim_end_matches('.').to_owned(),
        line: None,
        times: 1,
    });
    findings.collect()
}

/// Prints what the `--log` options ask for, in order of time.
pub(super) fn print_logs(args: &NodeArgs, test: &Test, trace: &Trace, out: &mut Console<'_>) {
    let name = |actor: ActorId| {
        let service =
            actor.number().checked_sub(test.settings.total_clients() + 1).filter(|_| actor.is_client());
        service.map_or_else(
            || actor.to_string(),
            |index| test.settings.used_services[usize::from(index)].to_owned(),
        )
    };
    let mut lines = Vec::new();
    for (at, node, fact) in trace.facts_of_type::<Fact>().take_while(|_| args.log_stderr) {
        if let Fact::Logs { text, .. } = fact
            && node.is_node()
        {
            lines.push((at, format!("{node}  {text}")));
        }
    }
    for (id, arrow) in trace.timeline.arrows.iter().enumerate() {
        let kind = trace.timeline.kinds[usize::from(arrow.kind)];
        let line = |verb: &str| format!("{verb}  #{id} {} → {} {kind}", name(arrow.from), name(arrow.to));
        lines.extend(args.log_net_send.then(|| (arrow.sent, line("send"))));
        let is_received = args.log_net_recv && arrow.end == MessageOutcome::Delivered;
        lines.extend(is_received.then(|| (arrow.ended, line("recv"))));
    }
    lines.sort_by_key(|(at, _)| *at);
    for (at, line) in lines {
        out.print_error(&format!("{:8.3} s  {line}", at.0 as f64 / 1e9));
    }
}
