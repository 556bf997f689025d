//! A node, which hosts replicas and acts as a gateway for clients. It serves a request itself or forwards it to the leader.

use super::leader::reply_via_gateway;
use super::message::{ClientResponse, Message, RequestOrigin};
use super::{Context, DiskRecord, Durable, Event, Fact, RangeId, Replica, Timer};
use crate::chain::message::ClientOperation;
use sim::client::random_actor_among;
use sim::prelude::*;

/// How many times a request may be forwarded, for example to a former leader and from there to the current one.
const MAX_FORWARDING_HOPS: u8 = 3;

#[derive(Clone, Debug, Serialize)]
pub struct Node {
    pub(super) replicas: SortedMap<RangeId, Replica>,
    /// The keys of EU-only rows in this node's copy of the row directory, the global metadata that lists each row's region. Only
    /// the injected bug `keys_in_global_metadata` adds any.
    pub(super) eu_keys_in_row_directory: SortedSet<Arc<str>>,
}

impl Node {
    pub fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut node = Self { replicas: SortedMap::new(), eu_keys_in_row_directory: durable.listed.clone() };
        for range in RangeId::ALL {
            let log = durable.logs.get(&range);
            if log.is_some() || context.settings().voter_nodes(range).contains(&context.me()) {
                let log = log.cloned().unwrap_or_default();
                node.replicas.insert(range, Replica::start(range, &log, recovery, context));
            }
        }
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
        node
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Heartbeat) => {
                self.replicas.values_mut().for_each(|replica| replica.on_heartbeat_timer(context));
                context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
            }
            Event::Synced(sync) => self.replicas.values_mut().for_each(|it| it.on_synced(sync, context)),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        use Message::*;
        match message {
            Request { asker, ask, hops } => return self.on_request(asker, ask, hops, context),
            // This node forwarded the request, so it relays the response to the client.
            Reply { asker, .. } => return context.send(asker.client, message),
            Metadata { key } => {
                if self.eu_keys_in_row_directory.insert(Arc::clone(&key)) {
                    context.report_fact(Fact::KeyListed { key: Arc::clone(&key) });
                    context.write(DiskRecord::Lists(key));
                    context.sync();
                }
                return;
            }
            _ => {}
        }
        let Some(range) = message.range_id() else { return };
        if matches!(message, Updates { .. } | Snapshot { .. }) && !self.replicas.contains_key(&range) {
            let later = RecoveryInfo { starts: 1, ..RecoveryInfo::default() };
            self.replicas.insert(range, Replica::start(range, &Default::default(), later, context));
        }
        let Some(replica) = self.replicas.get_mut(&range) else { return };
        match message {
            Updates { epoch, after, updates, committed, sent, closed, .. } => {
                replica.on_log_entries(from, epoch, after, &updates, committed, sent, closed, context);
            }
            Snapshot { epoch, history, committed, sent, .. } => {
                replica.on_snapshot(from, epoch, history, committed, sent, context);
            }
            Ack { epoch, last, fits, wants, able, answers, spoke, .. } => {
                replica.on_follower_ack(from, epoch, last, fits, wants, able, answers, spoke, context);
            }
            PreVote { asked, .. } => replica.on_pre_vote_request(from, asked, context),
            PreVoteResponse { epoch, asked, free, .. } => {
                replica.on_pre_vote_response(from, epoch, asked, free, context)
            }
            VoteRequest { epoch, released, .. } => replica.on_vote_request(from, epoch, released, context),
            Vote { epoch, fits, history, .. } => replica.on_vote(from, epoch, fits, history, context),
            Outdated { epoch, .. } => replica.on_stale_epoch_rejection(epoch, context),
            TakeOver { epoch, .. } => replica.on_leadership_transfer(epoch, context),
            Request { .. } | Reply { .. } | Metadata { .. } => {}
        }
    }

    fn on_request(&mut self, from: RequestOrigin, ask: ClientOperation, hops: u8, context: &mut Context<'_>) {
        let (me, client, range) = (context.me(), from.client, RangeId::of_key(ask.key()));
        let is_follower_read =
            context.settings().allows_follower_reads() && matches!(ask, ClientOperation::Get { .. });
        let mut leader = None;
        if let Some(replica) = self.replicas.get_mut(&range) {
            if replica.is_leader() && !(is_follower_read && replica.has_lease_expired(context)) {
                return replica.on_client_request(from, &ask, context);
            }
            leader = replica.recently_heard_leader(context);
            if is_follower_read && let Some(answer) = replica.try_follower_read(client, ask.key(), context) {
                return reply_via_gateway(from, answer, context);
            }
            if is_follower_read && leader.is_none() {
                context.report_fact(Fact::TooStale { client });
                return reply_via_gateway(from, ClientResponse::ReplicaTooStale, context);
            }
        }
        if hops >= MAX_FORWARDING_HOPS {
            return context.rule("forward", || {
                let range = range.display_name();
                format!("drops the request, because three nodes in a row could not find a leader for the {range} range")
            });
        }
        let mut others = context.settings().voter_nodes(range).to_vec();
        others.retain(|voter| *voter != me);
        let voter = random_actor_among(&others, context.new_rng());
        let origin = RequestOrigin { through: from.through.or(Some(me)), ..from };
        context.rule("forward", || match leader {
            Some(leader) => format!("forwards {client}'s request to the leader, {leader}"),
            None => {
                format!("forwards {client}'s request to the voter {voter}, because it knows of no leader")
            }
        });
        context.send(leader.unwrap_or(voter), Message::Request { asker: origin, ask, hops: hops + 1 });
    }
}
