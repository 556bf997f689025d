//! A bank branch: a node with an account, channels to all other nodes, and its share of each snapshot.
//!
//! It follows the two rules of Chandy and Lamport (1985, section 3.2). *Marker sending*: record the local
//! state, and then send a marker on every channel before any other message (`BankBranch::record_local_snapshot`). *Marker
//! receiving*: on a snapshot's first marker, record the local state and record that channel as empty. On a
//! later marker, the channel's state is whatever arrived on it since the local state was recorded
//! (`BankBranch::on_marker`).

use super::channel::{ChannelReceiver, ChannelSender};
use super::message::ChannelPayload::{GetBalance, LocalState, Marker, Money};
use super::message::{ChannelPayload, ClientRequest, Response};
use super::{Context, Event, Fact, Message, SnapshotId, Timer};
use sim::prelude::*;

/// The local state and channel states that a node is recording for one snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LocalSnapshotRecording {
    /// The node's balance when it recorded its state.
    pub account: u64,
    /// The money recorded as in flight on each incoming channel, keyed by sender. This is the money that arrived after the local
    /// state was recorded and before that sender's marker.
    pub channels: SortedMap<ActorId, u64>,
    /// The nodes whose marker has not arrived yet. The channels from these nodes are still being recorded.
    pub open: SortedSet<ActorId>,
}

/// A snapshot, as assembled by its initiator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GlobalSnapshot {
    pub id: SnapshotId,
    /// The local snapshots that the initiator has collected so far, keyed by node. Each is `(recorded balance, money in flight to
    /// that node)`.
    pub parts: SortedMap<ActorId, (u64, u64)>,
    /// The clients waiting for the result, with their request numbers.
    waiting_requests: Vec<(ActorId, u64)>,
}

impl GlobalSnapshot {
    /// The total of all balances, and the total in flight.
    pub fn balance_and_in_flight_totals(&self) -> (u64, u64) {
        let parts = self.parts.values();
        (parts.clone().map(|(balance, _)| balance).sum(), parts.map(|(_, in_flight)| in_flight).sum())
    }
}

/// Annotates the event in which a branch handles a `sample` command with its balance, for the lab's picture.
pub(super) struct SampledBalance(pub u64);

#[derive(Clone, Debug, Default, Serialize)]
pub struct BankBranch {
    /// The current balance, in coins.
    pub account: u64,
    outgoing_channels: SortedMap<ActorId, ChannelSender>,
    incoming_channels: SortedMap<ActorId, ChannelReceiver>,
    /// The snapshots for which this node still expects markers.
    pub recordings: SortedMap<SnapshotId, LocalSnapshotRecording>,
    /// The snapshots whose markers this branch has yet to send because the `late_markers` bug is on. They are sent when
    /// `Timer::Late` fires.
    postponed_markers: Vec<SnapshotId>,
    /// The snapshot that this node has initiated and is still assembling.
    pub running: Option<GlobalSnapshot>,
    /// The most recent complete snapshot that this node initiated.
    pub taken: Option<GlobalSnapshot>,
    initiated_snapshot_count: u32,
    /// For each client, the number of its latest request and the response to it. The response is `None` while the request is in
    /// progress.
    last_request_by_client: SortedMap<ActorId, (u64, Option<Response>)>,
}

impl BankBranch {
    pub fn start(context: &mut Context<'_>) -> Self {
        let (me, opening) = (context.me(), context.settings().opening_balance);
        let others: Vec<ActorId> = context.settings().node_ids().filter(|node| *node != me).collect();
        context.report_fact(Fact::Opens { coins: opening });
        Self {
            account: opening,
            outgoing_channels: others.iter().map(|node| (*node, ChannelSender::default())).collect(),
            incoming_channels: others.iter().map(|node| (*node, ChannelReceiver::default())).collect(),
            ..Self::default()
        }
    }

    /// The money sent to other nodes that has not been acknowledged.
    pub fn unacknowledged_money(&self) -> u64 {
        let payload = self.outgoing_channels.values().flat_map(ChannelSender::unacknowledged_payloads);
        payload.map(|payload| if let Money { coins } = payload { *coins } else { 0 }).sum()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Packet { number, cargo } => self.on_packet(from, number, cargo, context),
                Message::Ack { number } => {
                    let Some(out) = self.outgoing_channels.get_mut(&from) else { return };
                    out.acknowledge_up_to(number);
                }
                Message::Request { number, ask } => self.on_request(from, number, &ask, context),
                Message::Reply { .. } => {}
            },
            Event::Timer(Timer::Resend) => self.resend_unacknowledged(context),
            Event::Timer(Timer::Late) => {
                for snapshot in std::mem::take(&mut self.postponed_markers) {
                    context.rule("record", || format!("only now sends its markers for snapshot {snapshot}"));
                    context.concerns(&snapshot);
                    self.send_on_all_channels(&Marker(snapshot), context);
                }
            }
            Event::LabCommand { verb, .. } if &*verb == "sample" => {
                context.annotate(SampledBalance(self.account))
            }
            _ => {}
        }
    }

    fn on_request(
        &mut self,
        client: ActorId,
        number: u64,
        request: &ClientRequest,
        context: &mut Context<'_>,
    ) {
        let last = self.last_request_by_client.get(&client);
        if let Some((newest, answer)) = last.filter(|(newest, _)| number <= *newest) {
            context.report_fact(Fact::Duplicate { client, number });
            if let Some(answer) = answer.filter(|_| number == *newest) {
                context.send(client, Message::Reply { number, answer });
            }
            return;
        }
        self.last_request_by_client.insert(client, (number, None));
        match request {
            ClientRequest::Send { coins, to } => {
                let answer = self.transfer_money(*coins, *to, context);
                self.reply(client, number, answer, context);
            }
            ClientRequest::Snapshot => self.initiate_snapshot(client, number, context),
        }
    }

    fn reply(&mut self, client: ActorId, number: u64, answer: Response, context: &mut Context<'_>) {
        let last = self.last_request_by_client.get_mut(&client);
        if let Some((_, saved)) = last.filter(|(newest, _)| *newest == number) {
            *saved = Some(answer);
        }
        context.send(client, Message::Reply { number, answer });
    }

    fn transfer_money(&mut self, coins: u64, to: ActorId, context: &mut Context<'_>) -> Response {
        if !self.outgoing_channels.contains_key(&to) {
            context.rule("transfer", || format!("sends no money because {to} does not exist"));
            return Response::UnknownRecipient;
        }
        let is_short = self.account < coins;
        context.rule("transfer", || {
            let decision = if is_short { "declines to send" } else { "sends" };
            format!("{decision} {} to {to}, out of a balance of {}", pluralize(coins, "coin"), self.account)
        });
        if is_short {
            context.report_fact(Fact::InsufficientFunds { coins });
            return Response::InsufficientBalance;
        }
        for snapshot in &self.postponed_markers {
            context.rule("record", || {
                format!(
                    "sends {} to {to} ahead of its marker for snapshot {snapshot}, although it has already \
                     recorded its balance",
                    pluralize(coins, "coin")
                )
            });
            context.concerns(&(snapshot, to));
        }
        self.account -= coins;
        context.report_fact(Fact::Paid { coins, to });
        self.send_on_channel(to, Money { coins }, context);
        Response::MoneySent
    }

    // --- channels ---

    fn send_on_channel(&mut self, to: ActorId, payload: ChannelPayload, context: &mut Context<'_>) {
        let Some(out) = self.outgoing_channels.get_mut(&to) else { return };
        let number = out.enqueue(payload.clone());
        context.send(to, Message::Packet { number, cargo: payload });
        if !context.is_timer_set(Timer::Resend) {
            context.set_timer(Timer::Resend, context.settings().retransmit_timeout);
        }
    }

    fn resend_unacknowledged(&mut self, context: &mut Context<'_>) {
        for (to, out) in &self.outgoing_channels {
            for (number, payload) in out.messages_to_retransmit() {
                context.send(*to, Message::Packet { number: *number, cargo: payload.clone() });
            }
        }
        if self.outgoing_channels.values().any(|out| out.messages_to_retransmit().next().is_some()) {
            context.rule("retransmit", || "resends the messages that have not been acknowledged".to_owned());
            context.set_timer(Timer::Resend, context.settings().retransmit_timeout);
        }
    }

    fn on_packet(&mut self, from: ActorId, sequence: u64, cargo: ChannelPayload, context: &mut Context<'_>) {
        let unordered = context.settings().potholes.non_fifo;
        let Some(inward) = self.incoming_channels.get_mut(&from) else { return };
        let (taken, upto) = (inward.accept_for_delivery(sequence, unordered), inward.delivered_up_to());
        context.send(from, Message::Ack { number: upto });
        if !taken && sequence > upto {
            context.rule("deliver", || {
                format!("discards message {sequence} from {from}, because message {} is missing", upto + 1)
            });
            return context.report_fact(Fact::OutOfOrder { from, number: sequence });
        }
        if !taken {
            return context.rule("deliver", || format!("ignores duplicate message {sequence} from {from}, having already delivered messages up to {upto}"));
        }
        if sequence != upto {
            context.rule("deliver", || {
                let content = match &cargo {
                    Money { coins } => pluralize(*coins, "coin"),
                    Marker(snapshot) => format!("the marker for snapshot {snapshot}"),
                    GetBalance(_) => "a balance request".to_owned(),
                    LocalState { .. } => "a recorded state".to_owned(),
                };
                let order = match sequence > upto {
                    true => format!("although message {} is missing", upto + 1),
                    false => format!("which message {upto} has overtaken"),
                };
                format!("delivers message {sequence} from {from} ({content}), {order}")
            });
            context.concerns(&from);
        }
        match cargo {
            Money { coins } => self.on_money_received(from, coins, context),
            Marker(snapshot) => self.on_marker(from, snapshot, context),
            GetBalance(snapshot) => {
                self.report_balance_recorded(snapshot, context);
                let part = LocalState { snapshot, account: self.account, channels: [].into() };
                self.send_on_channel(from, part, context);
            }
            LocalState { snapshot, account, channels } => {
                let in_flight = channels.iter().map(|(_, coins)| *coins).sum();
                self.on_local_snapshot_report(from, snapshot, (account, in_flight), context);
            }
        }
    }

    fn on_money_received(&mut self, from: ActorId, coins: u64, context: &mut Context<'_>) {
        self.account += coins;
        context.report_fact(Fact::Received { coins, from });
        let forgets = context.settings().potholes.ignore_channels;
        context.rule("receive", || {
            let is_recording = self.recordings.values().any(|recording| recording.open.contains(&from));
            let in_flight = match (is_recording, forgets) {
                (false, _) => "",
                (true, false) => {
                    ", and records the money as in flight because that channel's marker is still due"
                }
                (true, true) => {
                    ", but leaves the money out of the snapshot although that channel's marker is still due"
                }
            };
            format!("credits {} from {from}{in_flight}", pluralize(coins, "coin"))
        });
        context.concerns(&from);
        // Money sent before the sender recorded its state and received after this node did was in flight.
        for recording in self.recordings.values_mut().filter(|it| !forgets && it.open.contains(&from)) {
            *recording.channels.entry(from).or_default() += coins;
        }
    }

    // --- snapshots ---

    /// Reports a `Fact::Records` event with the balance that this branch has just recorded for `snapshot`.
    fn report_balance_recorded(&self, snapshot: SnapshotId, context: &mut Context<'_>) {
        let waits = self.is_awaiting_markers();
        context.report_fact(Fact::Records { snapshot, coins: self.account, waits });
    }

    fn initiate_snapshot(&mut self, client: ActorId, number: u64, context: &mut Context<'_>) {
        if let Some(running) = &mut self.running {
            let id = running.id;
            context.rule("initiate", || {
                format!(
                    "adds {client} to the clients waiting for snapshot {id}, which is already in progress"
                )
            });
            return running.waiting_requests.push((client, number));
        }
        self.initiated_snapshot_count += 1;
        let snapshot = SnapshotId { by: context.me(), number: self.initiated_snapshot_count };
        context.report_fact(Fact::Begins { snapshot });
        let waiting_requests = vec![(client, number)];
        self.running = Some(GlobalSnapshot { id: snapshot, parts: SortedMap::new(), waiting_requests });
        let just_asks = context.settings().potholes.no_markers;
        context.rule("initiate", || {
            let method = if just_asks {
                format!("recording its own balance, {}, and asking the other branches for theirs instead of sending \
                     markers", self.account) } else { "recording its own state".to_owned()
            };
            format!("starts snapshot {snapshot} by {method}")
        });
        context.concerns(&snapshot);
        if just_asks {
            self.send_on_all_channels(&GetBalance(snapshot), context);
            self.report_balance_recorded(snapshot, context);
            return self.on_local_snapshot_report(context.me(), snapshot, (self.account, 0), context);
        }
        self.record_local_snapshot(snapshot, None, context);
    }

    /// Records this branch's balance for `snapshot` and sends a marker on every outgoing channel. `marker_sender` is the node whose
    /// marker triggered this, or `None` on the initiator.
    fn record_local_snapshot(
        &mut self,
        snapshot: SnapshotId,
        marker_sender: Option<ActorId>,
        context: &mut Context<'_>,
    ) {
        let open =
            self.incoming_channels.keys().copied().filter(|from| Some(*from) != marker_sender).collect();
        let recording = LocalSnapshotRecording { account: self.account, channels: SortedMap::new(), open };
        self.recordings.insert(snapshot, recording);
        self.report_balance_recorded(snapshot, context);
        if let Some(from) = marker_sender {
            context.report_fact(Fact::ChannelRecorded {
                snapshot,
                from,
                coins: 0,
                waits: self.is_awaiting_markers(),
            });
        }
        let is_late = context.settings().potholes.late_markers;
        context.rule("record", || {
            let markers =
                if is_late { "but postpones its markers" } else { "and sends a marker on every channel" };
            format!(
                "records a balance of {} for snapshot {snapshot} {markers}",
                pluralize(self.account, "coin")
            )
        });
        context.concerns(&snapshot);
        if is_late {
            self.postponed_markers.push(snapshot);
            context.set_timer(Timer::Late, context.settings().late_markers_bug_delay());
        } else {
            self.send_on_all_channels(&Marker(snapshot), context);
        }
        self.finish_recording_if_complete(snapshot, context);
    }

    /// Whether any recording is still waiting for a marker.
    fn is_awaiting_markers(&self) -> bool {
        self.recordings.values().any(|recording| !recording.open.is_empty())
    }

    fn send_on_all_channels(&mut self, payload: &ChannelPayload, context: &mut Context<'_>) {
        let others: Vec<ActorId> = self.outgoing_channels.keys().copied().collect();
        others.into_iter().for_each(|other| self.send_on_channel(other, payload.clone(), context));
    }

    fn on_marker(&mut self, from: ActorId, snapshot: SnapshotId, context: &mut Context<'_>) {
        let Some(recording) = self.recordings.get_mut(&snapshot) else {
            context.rule("marker", || {
                format!("gets its first marker from {from}, so that channel's state is empty")
            });
            return self.record_local_snapshot(snapshot, Some(from), context);
        };
        if recording.open.remove(&from) {
            let coins = recording.channels.get(&from).copied().unwrap_or(0);
            context.rule("marker", || {
                format!("stops recording the channel from {from}, which carried {}", pluralize(coins, "coin"))
            });
            context.report_fact(Fact::ChannelRecorded {
                snapshot,
                from,
                coins,
                waits: self.is_awaiting_markers(),
            });
        }
        self.finish_recording_if_complete(snapshot, context);
    }

    /// Sends the local recording to the initiator, if markers have arrived on all channels.
    fn finish_recording_if_complete(&mut self, snapshot: SnapshotId, context: &mut Context<'_>) {
        if self.recordings.get(&snapshot).is_none_or(|recording| !recording.open.is_empty()) {
            return;
        }
        let Some(recording) = self.recordings.remove(&snapshot) else { return };
        if snapshot.by == context.me() {
            let amounts = (recording.account, recording.channels.values().sum());
            return self.on_local_snapshot_report(snapshot.by, snapshot, amounts, context);
        }
        let (account, channels) = (recording.account, recording.channels.into_iter().collect());
        self.send_on_channel(snapshot.by, LocalState { snapshot, account, channels }, context);
    }

    fn on_local_snapshot_report(
        &mut self,
        from: ActorId,
        snapshot: SnapshotId,
        balance_and_in_flight: (u64, u64),
        context: &mut Context<'_>,
    ) {
        let Some(running) = self.running.as_mut().filter(|running| running.id == snapshot) else { return };
        running.parts.insert(from, balance_and_in_flight);
        if running.parts.len() <= self.outgoing_channels.len() {
            return;
        }
        let Some(mut taken) = self.running.take() else { return };
        let (accounts, channels) = taken.balance_and_in_flight_totals();
        context.rule("complete", || format!("adds up {accounts} in balances and {channels} in flight"));
        context.report_fact(Fact::Taken { snapshot, accounts, channels });
        for (client, number) in std::mem::take(&mut taken.waiting_requests) {
            self.reply(client, number, Response::Total(accounts + channels), context);
        }
        self.taken = Some(taken);
    }
}
