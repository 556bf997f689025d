//! The whiteboard: the latest snapshot as a cut through a space-time diagram, beside the state that it
//! recorded.

use super::{ChandyLamport, Fact, SnapshotId};
use sim::prelude::drawing::*;

/// How far back to look for a snapshot.
const SNAPSHOT_LOOKBACK_WINDOW: Span = Span::secs(8);

/// A transfer between two branches, by their indices.
struct Transfer {
    sender_index: usize,
    receiver_index: usize,
    coins: u64,
    sent_at: Time,
    received_at: Option<Time>,
    /// Whether the sender, and then the receiver, had already recorded its balance.
    endpoints_had_recorded: [bool; 2],
}

/// One snapshot, and the transfers around it.
#[derive(Default)]
struct SnapshotCut {
    id: Option<SnapshotId>,
    /// When each branch recorded its balance, and the balance.
    recorded_states: Vec<Option<(Time, u64)>>,
    /// The money that each branch recorded as in flight to it.
    in_flight_by_branch: Vec<u64>,
    completion_time_and_total: Option<(Time, u64)>,
    transfers: Vec<Transfer>,
}

fn bank_branch_index(branch: ActorId) -> usize {
    usize::from(branch.number()).saturating_sub(1)
}

pub(super) fn draw(cluster: &Cluster<'_, ChandyLamport>, past: &TraceSoFar<'_>) -> Whiteboard {
    let (settings, focus) = (cluster.settings, past.focus_time());
    let recent = || past.recent_facts::<Fact>(SNAPSHOT_LOOKBACK_WINDOW);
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
    let start = shown.map_or(past.time_window(margin * 6).0, |(at, _)| Time(at.0.saturating_sub(margin.0)));
    let earlier = Time(start.0.saturating_sub(Span::secs(2).0));
    let cut = SnapshotCut::from_facts(
        past,
        (earlier, focus + margin),
        shown.map(|(_, id)| id),
        settings.nodes.into(),
    );
    let last = cut.recorded_states.iter().flatten().map(|(at, _)| *at).max();
    let period = (start, last.map_or(start + margin * 6, |at| at + margin));
    Whiteboard {
        panels: vec![cut.space_time_panel(past, period), cut.recorded_state_panel(settings.total_money())],
    }
}

impl SnapshotCut {
    fn from_facts(
        past: &TraceSoFar<'_>,
        period: (Time, Time),
        id: Option<SnapshotId>,
        branch_count: usize,
    ) -> Self {
        let mut cut = SnapshotCut {
            id,
            recorded_states: vec![None; branch_count],
            in_flight_by_branch: vec![0; branch_count],
            ..SnapshotCut::default()
        };
        // The transfers before this index have all arrived.
        let mut settled = 0;
        for (at, actor, fact) in past.facts::<Fact>(period).filter(|(_, actor, _)| actor.is_node()) {
            let me = bank_branch_index(actor);
            let has_recorded = cut.recorded_states[me].is_some();
            match *fact {
                Fact::Records { snapshot, coins, .. } if Some(snapshot) == id => {
                    cut.recorded_states[me] = Some((at, coins))
                }
                Fact::Closes { snapshot, coins, .. } if Some(snapshot) == id => {
                    cut.in_flight_by_branch[me] += coins
                }
                Fact::Taken { snapshot, accounts, channels } if Some(snapshot) == id => {
                    cut.completion_time_and_total = Some((at, accounts + channels))
                }
                Fact::Paid { coins, to: receiver_index } => {
                    let (receiver_index, endpoints_had_recorded) =
                        (bank_branch_index(receiver_index), [has_recorded, true]);
                    cut.transfers.push(Transfer {
                        sender_index: me,
                        receiver_index,
                        coins,
                        sent_at: at,
                        received_at: None,
                        endpoints_had_recorded,
                    });
                }
                Fact::Got { coins, from } => {
                    let matches = |it: &&mut Transfer| {
                        it.received_at.is_none()
                            && (it.sender_index, it.receiver_index, it.coins)
                                == (bank_branch_index(from), me, coins)
                    };
                    if let Some(transfer) = cut.transfers[settled..].iter_mut().find(matches) {
                        (transfer.received_at, transfer.endpoints_had_recorded[1]) = (Some(at), has_recorded);
                    }
                    settled +=
                        cut.transfers[settled..].iter().take_while(|it| it.received_at.is_some()).count();
                }
                _ => {}
            }
        }
        cut
    }

    /// How a transfer relates to the cut: what the snapshot does with its coins, and the style for that.
    fn transfer_label_and_style(&self, transfer: &Transfer) -> (&'static str, ItemStyle) {
        match transfer.endpoints_had_recorded {
            _ if self.completion_time_and_total.is_none() => ("", ItemStyle::Plain),
            [true, false] => (" counted twice", ItemStyle::Violation),
            [false, true] if self.in_flight_by_branch[transfer.receiver_index] < transfer.coins => {
                (" not counted", ItemStyle::Violation)
            }
            [false, true] => (" in flight", ItemStyle::InTransition),
            _ => ("", ItemStyle::Faint),
        }
    }

    fn space_time_panel(&self, past: &TraceSoFar<'_>, period: (Time, Time)) -> Panel {
        let mut lanes = Swimlanes::new(period);
        for (number, balance) in (1..).zip(&self.recorded_states) {
            let branch = ActorId::node(number);
            let mut lane = past.lane_with_downtime(&format!("bank branch {branch}"), branch, period);
            lane.points.extend(
                balance.map(|(at, coins)| {
                    (at, DiagramItem::new(&format!("records {coins}"), ItemStyle::Leader))
                }),
            );
            lanes.lanes.push(lane);
        }
        let recorded =
            (0..).zip(&self.recorded_states).filter_map(|(lane, balance)| Some((lane, balance.as_ref()?.0)));
        for (from, to) in recorded.clone().zip(recorded.skip(1)) {
            lanes.arrows.push(LaneArrow {
                from,
                to,
                item: DiagramItem::new("", ItemStyle::Leader).tooltip("The cut"),
            });
        }
        for transfer in &self.transfers {
            let ((verdict, style), end) =
                (self.transfer_label_and_style(transfer), transfer.received_at.unwrap_or(past.now()));
            if style == ItemStyle::Violation || end >= period.0 && transfer.sent_at <= period.1 {
                let item =
                    DiagramItem::new(&format!("{}{verdict}", pluralize(transfer.coins, "coin")), style);
                let (sent, end) = (transfer.sent_at.min(period.1), end.max(period.0));
                lanes.arrows.push(LaneArrow {
                    from: (transfer.sender_index, sent),
                    to: (transfer.receiver_index, end),
                    item,
                });
            }
        }
        let title =
            self.id.map_or("Transfers between branches".to_owned(), |id| format!("The cut of snapshot {id}"));
        let key = "The cut joins the instants at which the branches record their balances. Other arrows are transfers.";
        Panel::new(&title, Diagram::Lanes(lanes)).with_note(key, ItemStyle::Faint)
    }

    fn recorded_state_panel(&self, expected_total: u64) -> Panel {
        let mut grid = Grid::with_columns("", ["balance", "in flight"]);
        let cell = |coins: u64, style| DiagramItem::new(&coins.to_string(), style);
        for ((number, balance), channel) in (1..).zip(&self.recorded_states).zip(&self.in_flight_by_branch) {
            let branch = ActorId::node(number);
            let style = if *channel > 0 { ItemStyle::InTransition } else { ItemStyle::Faint };
            let cells = balance
                .iter()
                .flat_map(|(_, coins)| [cell(*coins, ItemStyle::Leader), cell(*channel, style)]);
            grid.push_row(DiagramItem::new(&branch.to_string(), ItemStyle::Plain).selecting(branch), cells);
        }
        let (note, style) = match self.completion_time_and_total {
            Some((_, total)) if total == expected_total => {
                (format!("The total is {total}, as it should be."), ItemStyle::Plain)
            }
            Some((_, total)) => (
                format!("The snapshot adds up to {total} coins, but the bank has {expected_total}."),
                ItemStyle::Violation,
            ),
            None => (format!("The bank has {} in all.", pluralize(expected_total, "coin")), ItemStyle::Faint),
        };
        Panel::new("Recorded state", Diagram::Grid(grid)).with_note(&note, style)
    }
}
