//! The whiteboard: the latest snapshot as a cut through a space-time diagram, beside the state that it
//! recorded. The user can drag the cut's points to try other cuts, each of which is a `sample` command.

use super::branch::SampledBalance;
use super::{ChandyLamport, Fact, Settings, SnapshotId};
use sim::command::{ActorSelector, Command};
use sim::ids::{EventId, MessageId};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Leader, PendingSeriesColour, Plain, Violation};

/// How far back in the trace the whiteboard looks for a snapshot to draw, unless the network is so slow that one takes longer.
const MAX_SHOWN_SNAPSHOT_AGE: Span = Span::secs(8);

/// A money transfer between two bank branches. `sender_index` and `receiver_index` are zero-based branch indices.
struct Transfer {
    sender_index: usize,
    receiver_index: usize,
    coins: u64,
    sent_at: Time,
    sent_in: EventId,
    received_at: Option<Time>,
    /// The message that brought the coins, which may be a retransmission.
    delivered_by: Option<MessageId>,
    /// Whether the send (index 0) and the receipt (index 1) of this transfer came after the snapshot's cut. An event is after the
    /// cut if its branch had already recorded its balance. A transfer that has not arrived counts as received after the cut.
    endpoints_after_cut: [bool; 2],
}

/// The data that the whiteboard draws for one snapshot: what each branch recorded, and the transfers made around that time.
#[derive(Default)]
struct SnapshotCut {
    id: Option<SnapshotId>,
    /// For each branch, by index: when it recorded its balance and that balance, or `None` if it has not recorded it yet.
    recorded_balances: Vec<Option<(Time, u64)>>,
    /// The money that each branch recorded as in flight to it.
    in_flight_coins_by_receiver: Vec<u64>,
    /// The coins that the snapshot adds up to, or `None` until it is complete.
    recorded_total_coins: Option<u64>,
    transfers: Vec<Transfer>,
    /// The markers that have arrived, each with the index of its receiver and the time.
    markers: Vec<(MessageId, usize, Time)>,
    /// Whether the user has moved a point, so that this is no longer the snapshot's own cut.
    is_moved: bool,
}

/// A point of the cut that the user has chosen.
#[derive(Clone, Copy)]
struct Sample {
    event: EventId,
    at: Time,
    coins: u64,
}

/// Each branch's latest sample in `period`, by index.
fn latest_samples(past: &TraceSoFar<'_>, (from, to): (Time, Time), branches: usize) -> Vec<Option<Sample>> {
    let trace = past.trace();
    let end = EventId(trace.events.partition_point(|event| event.at <= to) as u64).min(past.next_event_id());
    let start = EventId(trace.events.partition_point(|event| event.at < from) as u64).min(end);

    let mut samples = vec![None; branches];
    for (event, &SampledBalance(coins)) in trace.annotations_in::<SampledBalance>(start..end) {
        let Some(record) = trace.event(event) else { continue };
        if let Some(sample) = record.actor.and_then(|branch| samples.get_mut(branch_index(branch))) {
            *sample = Some(Sample { event, at: record.at, coins });
        }
    }
    samples
}

/// The handle of a branch's point of the cut, which can be dragged through the part of `period` that has happened.
fn point_handle(branch: ActorId, at: Time, (from, to): (Time, Time), now: Time) -> Handle {
    // A power of ten gives round times, and between 20 and 200 of them.
    let step = 10_u64.pow((to.since(from).0 / 20).max(1).ilog10());
    let command =
        Command::LabCommand { verb: "sample".into(), who: ActorSelector::Actor(branch), words: Vec::new() };
    Handle {
        id: format!("cut-{branch}"),
        name: format!("Cut at {branch}"),
        unit: HandleUnit::Nanoseconds,
        value: at.0.cast_signed(),
        // A busy branch handles a command late, so the last step is left out.
        range: (from.0 / step * step + step).cast_signed()..=to.min(now).0.saturating_sub(step).cast_signed(),
        step: step.cast_signed(),
        edit: HandleEdit::TimeOf(command),
    }
}

fn branch_index(branch: ActorId) -> usize {
    usize::from(branch.number()).saturating_sub(1)
}

pub(super) fn draw(cluster: &Cluster<'_, ChandyLamport>, past: &TraceSoFar<'_>) -> Whiteboard {
    let (settings, focus) = (cluster.settings, past.time_in_view());
    let age = MAX_SHOWN_SNAPSHOT_AGE.max((settings.latency_max + settings.retransmit_timeout) * 6);
    // A scene's total must not be that of an earlier step's snapshot.
    let since = past.scene_start().filter(|_| past.is_requested("recorded")).unwrap_or(Time::ZERO);
    let recent = || past.recent_facts::<Fact>(age).take_while(move |(at, ..)| *at >= since);
    let began = |wanted: Option<SnapshotId>| {
        recent().find_map(|(at, _, fact)| match fact {
            Fact::Begins { snapshot } if wanted.is_none_or(|id| id == *snapshot) => Some((at, *snapshot)),
            _ => None,
        })
    };
    // The last complete snapshot stays in view until the next one completes.
    let complete = recent()
        .find_map(|(.., fact)| if let Fact::Taken { snapshot, .. } = fact { Some(*snapshot) } else { None });
    let shown = began(complete);
    let margin = settings.latency_max * 2 + Span::millis(1);
    let start =
        shown.map_or(past.timeline_window(margin * 6).0, |(at, _)| Time(at.0.saturating_sub(margin.0)));
    let earlier = Time(start.0.saturating_sub(Span::secs(2).0));
    let id = shown.map(|(_, id)| id);
    let branches = usize::from(settings.nodes);
    let cut_with =
        |samples: &[Option<Sample>]| SnapshotCut::new(past, (earlier, focus + margin), id, samples);
    let cut = cut_with(&vec![None; branches]);
    let last = cut.recorded_balances.iter().flatten().map(|(at, _)| *at).max();
    let period = (start, last.map_or(start + margin * 6, |at| at + margin));
    let totals = match past.scene_start() {
        Some(_) => cut.sum_panel(settings),
        None => cut.recorded_state_panel(settings.total_money()),
    };

    let samples = latest_samples(past, period, branches);
    let is_moved = cut.recorded_total_coins.is_some() && samples.iter().any(Option::is_some);
    let cut = if is_moved { cut_with(&samples) } else { cut };
    Whiteboard { panels: vec![cut.space_time_panel(past, period), totals] }
}

impl SnapshotCut {
    /// `samples` has an entry for each branch. A sample takes the place of the point at which the branch recorded its balance.
    fn new(
        past: &TraceSoFar<'_>,
        period: (Time, Time),
        id: Option<SnapshotId>,
        samples: &[Option<Sample>],
    ) -> Self {
        let branches = samples.len();
        let (recorded_balances, in_flight_coins_by_receiver) = (vec![None; branches], vec![0; branches]);
        let mut cut = Self { id, recorded_balances, in_flight_coins_by_receiver, ..Self::default() };
        // The transfers before this index have all arrived.
        let mut settled = 0;
        for (at, actor, event, fact) in
            past.facts_with_events::<Fact>(period).filter(|(_, actor, ..)| actor.is_node())
        {
            let me = branch_index(actor);
            let has_recorded =
                samples[me].map_or(cut.recorded_balances[me].is_some(), |sample| event > sample.event);
            match *fact {
                Fact::Records { snapshot, coins, .. } if Some(snapshot) == id => {
                    cut.recorded_balances[me] = Some((at, coins))
                }
                Fact::ChannelRecorded { snapshot, coins, .. } if Some(snapshot) == id => {
                    cut.in_flight_coins_by_receiver[me] += coins;
                    cut.markers.extend(past.message_handled_in(event).map(|marker| (marker, me, at)));
                }
                Fact::Taken { snapshot, accounts, channels } if Some(snapshot) == id => {
                    cut.recorded_total_coins = Some(accounts + channels)
                }
                Fact::Paid { coins, to } => cut.transfers.push(Transfer {
                    sender_index: me,
                    receiver_index: branch_index(to),
                    coins,
                    sent_at: at,
                    sent_in: event,
                    received_at: None,
                    delivered_by: None,
                    endpoints_after_cut: [has_recorded, true],
                }),
                Fact::Received { coins, from } => {
                    let mut open = cut.transfers[settled..].iter_mut().filter(|it| it.received_at.is_none());
                    let key = (branch_index(from), me, coins);
                    let arrived = open.find(|it| (it.sender_index, it.receiver_index, it.coins) == key);
                    if let Some(transfer) = arrived {
                        (transfer.received_at, transfer.endpoints_after_cut[1]) = (Some(at), has_recorded);
                        transfer.delivered_by = past.message_handled_in(event);
                    }
                    settled +=
                        cut.transfers[settled..].iter().take_while(|it| it.received_at.is_some()).count();
                }
                _ => {}
            }
        }

        for (balance, sample) in cut.recorded_balances.iter_mut().zip(samples) {
            let Some(sample) = sample else { continue };
            *balance = Some((sample.at, sample.coins));
            cut.is_moved = true;
        }
        cut
    }

    /// Says whether the cut is consistent and, if not, which transfer makes it inconsistent.
    fn verdict(&self) -> DiagramItem {
        let crossing =
            |ends| self.transfers.iter().filter(move |transfer| transfer.endpoints_after_cut == ends);
        if let Some(transfer) = crossing([true, false]).next() {
            let [sender, receiver] =
                [transfer.sender_index, transfer.receiver_index].map(|index| ActorId::node(index as u16 + 1));
            let coins = pluralize(transfer.coins, "coin");
            let text =
                format!("Inconsistent cut: {receiver} has received {coins} that {sender} has not sent yet.");
            return DiagramItem::new(&text, Violation).with_words("verdict inconsistent");
        }

        let balances: u64 = self.recorded_balances.iter().flatten().map(|(_, coins)| coins).sum();
        let in_flight: u64 = crossing([false, true]).map(|transfer| transfer.coins).sum();
        let total = pluralize(balances + in_flight, "coin");
        let text = format!("Consistent cut: {balances} recorded + {in_flight} in flight = {total}.");
        DiagramItem::new(&text, Plain).with_words("verdict consistent")
    }

    /// Returns the label suffix and the style of a transfer's arrow. They show how the snapshot accounts for the coins: " in
    /// flight", " counted twice", " not counted", or no suffix otherwise.
    fn transfer_label_and_style(&self, transfer: &Transfer) -> (&'static str, ItemStyle) {
        match transfer.endpoints_after_cut {
            _ if self.recorded_total_coins.is_none() => ("", Plain),
            [true, false] => (" counted twice", Violation),
            [false, true]
                if !self.is_moved
                    && self.in_flight_coins_by_receiver[transfer.receiver_index] < transfer.coins =>
            {
                (" not counted", Violation)
            }
            [false, true] => (" in flight", InTransition),
            _ => ("", Plain),
        }
    }

    fn space_time_panel(&self, past: &TraceSoFar<'_>, period: (Time, Time)) -> Panel {
        let mut lanes = Swimlanes::new(period);
        for (number, balance) in (1..).zip(&self.recorded_balances) {
            let branch = ActorId::node(number);
            let mut lane = past.lane_with_downtime(&format!("bank branch {branch}"), branch, period);
            let point = |(at, coins)| {
                let mut item = DiagramItem::new(&format!("records {coins}"), Leader);
                if self.recorded_total_coins.is_some() {
                    item = item.with_handle(point_handle(branch, at, period, past.now()));
                }
                (at, item)
            };
            lane.points.extend(balance.map(point));
            lanes.lanes.push(lane);
        }
        let recorded =
            (0..).zip(&self.recorded_balances).filter_map(|(lane, it)| Some((lane, it.as_ref()?.0)));
        for (from, to) in recorded.clone().zip(recorded.skip(1)) {
            let item = DiagramItem::new("", Leader)
                .tooltip("The cut")
                .with_words("cut past")
                .with_lane_kind(LaneItemKind::EdgeOfCut)
                .bare();
            lanes.arrows.push(LaneArrow { from, to, item });
        }
        // The markers say nothing about a cut that the user has chosen.
        if !self.is_moved {
            self.add_markers(past, &mut lanes);
        }
        for transfer in &self.transfers {
            let (verdict, style) = self.transfer_label_and_style(transfer);
            let end = transfer.received_at.unwrap_or(past.now());
            if style == Violation {
                lanes.start_time = lanes.start_time.min(transfer.sent_at);
                lanes.end_time = lanes.end_time.max(transfer.received_at.unwrap_or(past.time_in_view()));
            } else if end < period.0 || transfer.sent_at > period.1 {
                continue;
            }

            // If the coins came by a retransmission, the first attempt is drawn too.
            let mut sent = past.messages_with_ids((transfer.sent_at, transfer.sent_at)).into_iter();
            let first = sent.find(|(_, message, _)| {
                message.sent_by == transfer.sent_in
                    && message.to.is_node()
                    && branch_index(message.to) == transfer.receiver_index
            });
            let first = first.map(|(id, ..)| id);
            let carrier = transfer.delivered_by.or(first);
            if let Some(id) = first.filter(|_| first != carrier) {
                past.add_message(&mut lanes, id, DiagramItem::new("", Faint));
            }
            if let Some(id) = carrier {
                let label = format!("{}{verdict}", pluralize(transfer.coins, "coin"));
                past.add_message(&mut lanes, id, DiagramItem::new(&label, style));
            }
        }
        let title = match self.id {
            Some(_) if self.is_moved => "Your cut".to_owned(),
            Some(id) => format!("The cut of snapshot {id}"),
            None => "Transfers between branches".to_owned(),
        };
        let key = if self.is_moved || self.markers.is_empty() {
            "The cut joins the instants at which the branches record their balances. Its past is shaded."
        } else {
            "The cut joins the instants at which the branches record their balances. Dashed arrows are markers."
        };
        let mut panel = Panel::new(&title, Diagram::Lanes(lanes)).with_id("cut");
        // Beside the recorded state, the snapshot's own cut needs no second verdict.
        if self.is_moved || self.recorded_total_coins.is_some() && past.scene_start().is_some() {
            panel.notes.push(self.verdict());
        }
        panel.with_note(key, Faint)
    }

    /// Adds the markers, and for each branch the time in which it was recording its incoming channels.
    fn add_markers(&self, past: &TraceSoFar<'_>, lanes: &mut Swimlanes) {
        for (marker, _, arrived_at) in &self.markers {
            lanes.end_time = lanes.end_time.max(*arrived_at);
            past.add_message(
                lanes,
                *marker,
                DiagramItem::new("", PendingSeriesColour(0)).with_words("marker"),
            );
        }

        for (index, balance) in self.recorded_balances.iter().enumerate() {
            let arrivals = self.markers.iter().filter(|(_, receiver, _)| *receiver == index);
            let last_arrival = arrivals.map(|(.., at)| *at).max();
            if let (Some((start, _)), Some(end)) = (*balance, last_arrival)
                && end > start
            {
                let item = DiagramItem::new("recording", Faint).tooltip("Records its incoming channels");
                lanes.lanes[index].add_bar(start, end, item);
            }
        }
    }

    /// The recorded state as a sum in one row, which fits below a scene's message diagram.
    fn sum_panel(&self, settings: &Settings) -> Panel {
        let cell = |coins: Option<u64>, style| match coins {
            Some(coins) => DiagramItem::new(&coins.to_string(), style),
            None => DiagramItem::new("?", Faint),
        };
        let mut headings = Vec::from_iter(settings.node_ids().map(|branch| branch.to_string()));
        let balances = self.recorded_balances.iter().map(|balance| balance.map(|(_, coins)| coins));
        let mut cells = Vec::from_iter(balances.map(|coins| cell(coins, Plain)));

        // Merely asking for the balances records no channels.
        if !settings.potholes.no_markers {
            let in_flight = self.recorded_total_coins.map(|_| self.in_flight_coins_by_receiver.iter().sum());
            headings.push("channels".to_owned());
            cells.push(cell(in_flight, Plain));
        }

        let is_wrong = self.recorded_total_coins.is_some_and(|total| total != settings.total_money());
        headings.extend([String::new(), "total".to_owned()]);
        cells.push(DiagramItem::new("=", Plain).bare());
        cells.push(cell(self.recorded_total_coins, if is_wrong { Violation } else { Plain }));

        let mut grid = Grid::with_columns("", headings);
        grid.push_row(DiagramItem::new("coins", Plain), cells);
        Panel::new("Recorded state", Diagram::Grid(grid)).with_id("recorded")
    }

    fn recorded_state_panel(&self, expected: u64) -> Panel {
        let mut grid = Grid::with_columns("", ["balance", "in flight"]);
        let cell = |coins: u64, style| DiagramItem::new(&coins.to_string(), style);
        let balances = (1..).zip(&self.recorded_balances);
        for ((number, balance), channel) in balances.zip(&self.in_flight_coins_by_receiver) {
            let branch = ActorId::node(number);
            let style = if *channel > 0 { InTransition } else { Faint };
            let cells = balance.iter().flat_map(|(_, coins)| [cell(*coins, Leader), cell(*channel, style)]);
            grid.push_row(DiagramItem::new(&branch.to_string(), Plain).selecting(branch), cells);
        }
        let (note, style) = match self.recorded_total_coins {
            Some(total) if total == expected => (format!("The total is {total}, as it should be."), Plain),
            Some(total) => {
                (format!("The snapshot adds up to {total} coins, but the bank has {expected}."), Violation)
            }
            None => (format!("The bank has {} in all.", pluralize(expected, "coin")), Faint),
        };
        Panel::new("Recorded state", Diagram::Grid(grid)).with_id("recorded").with_note(&note, style)
    }
}
