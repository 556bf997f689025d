//! The whiteboard: one order's steps and compensations, beside a sequence diagram of its messages.

use super::order::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use super::scan::{LogsByNode, node_logs};
use super::{Fact, IdempotencyKey, Invariant, LogRecord, OrderId, OrderOutcome, OrderStage, Purchase};
use super::{SAGA_STEPS, Saga, SagaLog, SagaStep, Settings};
use crate::bank::{Account, RejectionReason};
use crate::whiteboard_helpers::{self, SequenceDiagram};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Leader, Pending, Plain, Violation};

/// How many of a participant's newest log records are searched for an order's steps.
const MAX_LOG_RECORDS_SCANNED: u64 = 600;
/// How many of the most recently active orders the whiteboard examines to find the one that caused a violation.
const MAX_ORDERS_SCANNED_FOR_VIOLATION: usize = 16;

type TimedTraceFacts<'a> = [(Time, ActorId, &'a Fact)];

/// How far an order has got, reconstructed for the diagram from the trace and the nodes' logs.
struct OrderProgress {
    id: OrderId,
    purchase: Purchase,
    stage: Option<OrderStage>,
    outcome: Option<OrderOutcome>,
    /// For each step in saga order, `[times the step was applied, times its compensation was applied]`.
    forward_and_compensation_counts: [[u32; 2]; 3],
}

impl OrderProgress {
    fn reconstruct(id: OrderId, facts: &TimedTraceFacts<'_>, logs: &LogsByNode<'_>) -> Option<Self> {
        let open = logs.first().and_then(|(_, log)| log.open.get(&id));
        let (mut purchase, mut outcome) = (open.map(|open| open.item), None);
        for (.., fact) in facts.iter().filter(|(.., fact)| order_id_mentioned_by(fact) == Some(id)) {
            match fact {
                Fact::Begun { item, .. } | Fact::Applied { item, .. } => purchase = Some(*item),
                Fact::Ended { item, ending: how, .. } => (purchase, outcome) = (Some(*item), Some(*how)),
                _ => {}
            }
        }
        let mut counts = [[0; 2]; 3];
        for (_, log) in logs.iter().skip(1) {
            // A participant drops the keys of finished orders, which leaves only their log records.
            let records = log.records();
            let searched = if id < log.settled { MAX_LOG_RECORDS_SCANNED } else { 0 };
            for record in records.range(records.len().saturating_sub(searched), records.len()) {
                let LogRecord::Step { key, change: Some(_), .. } = record else { continue };
                counts[key.step as usize][usize::from(key.undo)] += u32::from(key.order == id);
            }
            for (key, mark) in log.keys.iter().filter(|(key, _)| key.order == id && id >= log.settled) {
                counts[key.step as usize][usize::from(key.undo)] += mark.times;
            }
        }
        let stage = open.map(|open| open.stage);
        Some(Self { id, purchase: purchase?, stage, outcome, forward_and_compensation_counts: counts })
    }

    /// The step or compensation that the orchestrator is waiting for.
    fn awaited_step_key(&self) -> Option<IdempotencyKey> {
        self.stage.map(|stage| stage.pending_step_idempotency_key(self.id))
    }

    /// Returns the key of the step or compensation that this order is waiting for, and a sentence that reports the order as stuck
    /// on it. Returns `None` if the order is not open.
    fn describe_stall(&self) -> Option<(IdempotencyKey, String)> {
        let (id, key) = (self.id, self.awaited_step_key()?);
        let step = key.descriptive_action_name();
        Some((key, format!("Order {id} is stuck: the orchestrator never gets a result for the {step}.")))
    }

    /// Finds a step or compensation that was applied more than once, or whose effect contradicts the order's outcome. Returns its
    /// key and a sentence that explains the problem.
    fn find_anomaly(&self) -> Option<(IdempotencyKey, String)> {
        let Self { id, purchase: Purchase { account, price, .. }, .. } = *self;
        SAGA_STEPS.into_iter().zip(self.forward_and_compensation_counts).find_map(|(step, [done, undone])| {
            let key = IdempotencyKey { order: id, step, undo: undone > 1 };
            let (noun, times) = (key.descriptive_action_name(), done.max(undone));
            let text = match self.outcome {
                _ if times > 1 && step == ChargeBuyer => format!(
                    "Duplicate {noun}: a retry applied it again, so account “{account}” got {times} {noun}s of {price} coins for one seat."
                ),
                _ if times > 1 => format!("Duplicate {noun}: a retry applied it again for order {id}."),
                Some(OrderOutcome::Undone(_)) if done > undone => {
                    format!("Order {id} was rolled back, but its {noun} was applied and never compensated.")
                }
                Some(OrderOutcome::Completed) if done == undone => format!("Order {id} completed, but its {noun} is not in effect."),
                _ => return None,
            };
            Some((key, text))
        })
    }
}

pub(super) fn draw(cluster: &Cluster<'_, Saga>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> = past.facts::<Fact>(whiteboard_helpers::diagram_time_range(past)).collect();
    let logs = node_logs(cluster);
    let read = |id| OrderProgress::reconstruct(id, &facts, &logs);
    let oldest = logs.first().and_then(|(_, log)| read(*log.open.keys().next()?));
    let mut suspects: Vec<OrderId> = Vec::new();
    let earlier = facts.iter().rev().filter(|(at, ..)| *at <= past.time_in_view());
    for id in earlier.filter_map(|(.., fact)| order_id_mentioned_by(fact)) {
        if suspects.len() < MAX_ORDERS_SCANNED_FOR_VIOLATION && !suspects.contains(&id) {
            suspects.push(id);
        }
    }
    let violation = past.violation();
    let find_wrong = |_| suspects.iter().filter_map(|id| read(*id)).find(|it| it.find_anomaly().is_some());
    let order = violation.and_then(find_wrong).or(oldest).or_else(|| read(*suspects.first()?));
    let liveness = [Invariant::Termination.name(), "progress"];
    let is_stuck = past.shown_violation().is_some_and(|it| liveness.contains(&it.id));
    let diagnose =
        |it: &OrderProgress| it.find_anomaly().or_else(|| it.describe_stall().filter(|_| is_stuck));
    let anomaly = order.as_ref().filter(|_| violation.is_some()).and_then(diagnose);
    let violating_step = anomaly.as_ref().map(|(key, _)| *key);
    let mut messages = sequence_panel(cluster, past, &facts, order.as_ref(), violating_step);
    whiteboard_helpers::add_violation_note(&mut messages, anomaly.as_ref().map(|(_, text)| &**text), past);
    let steps = steps_panel(cluster.settings, &logs, order.as_ref(), violating_step);
    Whiteboard { panels: vec![messages, steps] }
}

/// The ID of the order that a trace event concerns, or `None` if it does not concern a single order.
fn order_id_mentioned_by(fact: &Fact) -> Option<OrderId> {
    use Fact::*;
    match fact {
        Begun { order, .. } | Cancelled { order } | Ended { order, .. } => Some(*order),
        StepRequested { key } | Applied { key, .. } | Refused { key, .. } => Some(key.order),
        EmptyCompensation { key } | Duplicate { key } => Some(key.order),
        _ => None,
    }
}

/// Builds the panel with a sequence diagram of the messages and steps of `order`. `violating_step` is the step or compensation
/// blamed for a violation, if any.
fn sequence_panel(
    cluster: &Cluster<'_, Saga>,
    past: &TraceSoFar<'_>,
    facts: &TimedTraceFacts<'_>,
    order: Option<&OrderProgress>,
    violating_step: Option<IdempotencyKey>,
) -> Panel {
    let (branches, id) = (cluster.settings.account_placement(), order.map(|order| order.id));
    let own = || facts.iter().filter(|(.., fact)| id.is_some() && order_id_mentioned_by(fact) == id);
    let mut sequence = SequenceDiagram::new(past);
    if let Some((.., Fact::Begun { client, .. })) = own().next() {
        sequence.add_lane(*client, &format!("client {client}"));
    }
    sequence.add_lane(Settings::ORCHESTRATOR, &format!("orchestrator {}", Settings::ORCHESTRATOR));
    let shards = order.map(|order| SAGA_STEPS.map(|step| step.executing_shard(&order.purchase, &branches)));
    for node in branches.shards().filter(|node| shards.is_none_or(|shards| shards.contains(node))) {
        sequence.add_lane(node, &format!("participant {node}"));
    }
    for &(at, node, fact) in own() {
        let (text, style) = match fact {
            Fact::Applied { key, times: 2.., .. } => {
                (&*format!("{} again", key.descriptive_action_name()), Violation)
            }
            Fact::Applied { key, .. } if key.undo => (key.descriptive_action_name(), InTransition),
            Fact::Applied { key, .. } => (key.descriptive_action_name(), Leader),
            Fact::Refused { reason: RejectionReason::SoldOut(_), .. } => ("sold out", InTransition),
            Fact::Refused { reason: RejectionReason::NotEnough(_), .. } => ("low balance", InTransition),
            Fact::Refused { .. } => ("rejected", InTransition),
            Fact::EmptyCompensation { .. } => ("nothing to undo", Plain),
            Fact::Duplicate { .. } => ("duplicate skipped", Plain),
            Fact::Cancelled { .. } => ("deadline", InTransition),
            Fact::Ended { ending: OrderOutcome::Completed, .. } => ("completed", Leader),
            Fact::Ended { .. } => ("rolled back", InTransition),
            _ => {
                sequence.record_actor_activity(at, node);
                continue;
            }
        };
        sequence.add_point(at, node, DiagramItem::new(text, style));
    }
    let is_open = violating_step.is_none() && order.is_some_and(|order| order.outcome.is_none());
    let title = order.map_or("Saga for an order".to_owned(), |OrderProgress { id, purchase, .. }| {
        format!("Saga for order {id}: one “{}” seat for {} coins", purchase.show, purchase.price)
    });
    let panel = Panel::new(
        &title,
        Diagram::Lanes(sequence.into_lane_diagram(is_open, sequence_diagram_message_label)),
    )
    .with_id("order");
    // The diagram stays near a violation, while the counts beside it go on.
    let end = whiteboard_helpers::diagram_time_range(past).1;
    let mut later = past.facts::<Fact>((end, past.now()));
    match later.any(|(at, _, fact)| at > end && id.is_some() && order_id_mentioned_by(fact) == id) {
        true => panel.with_note(&format!("This order's events after {end} are not drawn."), Faint),
        false => panel,
    }
}

/// The sequence diagram's label for a message of this `kind`, or `None` for a kind that is not drawn. Messages for steps are
/// labelled only "request", "undo" or "result", because the participant's lane names the step.
fn sequence_diagram_message_label(kind: &'static str) -> Option<&'static str> {
    match kind {
        "charge" | "book" | "pay" => Some("request"),
        "refund" | "unbook" => Some("undo"),
        "done" | "rejected" => Some("result"),
        "buy" | "reply" => Some(kind),
        _ => None,
    }
}

/// Draws the state of each step of `order`: charge, book and pay from top to bottom, with the refund and seat release beside
/// them. `violating_step` is the step or compensation to highlight as the cause of a violation.
fn steps_panel(
    settings: &Settings,
    logs: &LogsByNode<'_>,
    order: Option<&OrderProgress>,
    violating_step: Option<IdempotencyKey>,
) -> Panel {
    const STEP_AND_COMPENSATION_CARDS: [(SagaStep, bool, &str); 5] = [
        (ChargeBuyer, false, "1. Charge account"),
        (BookSeat, false, "2. Book seat"),
        (PaySeller, false, "3. Pay seller"),
        (BookSeat, true, "Release seat"),
        (ChargeBuyer, true, "Refund"),
    ];
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (step, undo, name) in STEP_AND_COMPENSATION_CARDS {
        let mut card = GraphCard::new(DiagramItem::new(name, Faint));
        if let Some(order) = order {
            let key = IdempotencyKey { order: order.id, step, undo };
            let node = step.executing_shard(&order.purchase, &settings.account_placement());
            let times = order.forward_and_compensation_counts[step as usize][usize::from(undo)];
            let (state, style) = match times {
                0 if order.awaited_step_key() == Some(key) => ("requested".to_owned(), Pending),
                0 => ("not applied".to_owned(), Faint),
                1 => ("applied".to_owned(), if undo { InTransition } else { Leader }),
                _ => (format!("applied {times} times"), Violation),
            };
            let style = if violating_step == Some(key) { Violation } else { style };
            card.heading = DiagramItem::new(&format!("{name}\n{state} at {node}"), style).selecting(node);
            let log = logs.iter().find(|(of, _)| *of == node).filter(|_| !undo);
            let value = log.map(|(_, log)| describe_balance_or_seats(settings, log, step, order.purchase));
            card.lines.extend(value.map(|value| DiagramItem::new(&value, Plain)));
        }
        graph.cards.push(card.placed_at(undo.into(), step as u16));
    }
    for (from, to, style) in [(0, 1, Plain), (1, 2, Plain), (1, 3, Pending), (3, 4, Pending), (0, 4, Pending)]
    {
        graph.add_edge(from, to, DiagramItem::new("", style));
    }
    Panel::new("Steps and compensations", Diagram::Graph(graph))
        .with_id("steps")
        .with_note("After a failure, compensations run in reverse order.", Faint)
}

/// Formats the current value of the balance or free-seat count that `step` changes, such as "seller's balance: 40".
fn describe_balance_or_seats(settings: &Settings, log: &SagaLog, step: SagaStep, item: Purchase) -> String {
    let Purchase { show, account, .. } = item;
    match step {
        ChargeBuyer => format!("“{account}” balance: {}", log.balance(account, settings.initial_balance)),
        BookSeat => format!("free “{show}” seats: {}", log.free_seats(show, settings.seats)),
        PaySeller => format!("seller's balance: {}", log.balance(Account::SELLER, settings.initial_balance)),
    }
}
