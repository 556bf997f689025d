//! Actions that a member defers until a disk write has completed.

use super::member::DeferredAction::{self, *};
use super::{Context, DiskRecord, Fact, Member, Message};
use sim::ids::ActorId;

impl Member {
    /// Performs `action` after a disk write has become durable, or at once if it need not wait. Answering a client and adopting
    /// an incarnation number always wait. Messages to other members wait only with the `check_disk` setting or while a new
    /// incarnation number is being persisted, and never with the injected bug `ping_as_health_check`.
    pub(super) fn defer_until_synced(&mut self, action: DeferredAction, context: &mut Context<'_>) {
        let settings = context.settings();
        let waits = (settings.check_disk || self.pending_incarnation.is_some())
            && !settings.potholes.ping_as_health_check;
        if let SendAck { to, .. } = action {
            let vouches_for_disk = settings.potholes.ping_as_health_check;
            context.rule("ping", || {
                if waits {
                    return format!("waits for a disk write before it acknowledges {to}'s ping");
                }
                let ack = format!("acknowledges {to}'s ping from memory, without using its disk");
                match self.waiting_clients().next().filter(|_| vouches_for_disk) {
                    Some(client) => format!("{ack}, although {client}'s job is still waiting for that disk"),
                    None => ack,
                }
            });
            context.concerns(&to);
        }
        let write = match action {
            RaiseOwnIncarnation(number) => DiskRecord::Number(number),
            FinishJob { .. } => DiskRecord::Work,
            _ if !waits => return self.run_deferred(action, context),
            _ => DiskRecord::Mark,
        };
        context.write(write);
        self.deferred_actions.push_back((context.sync(), action));
    }

    /// The clients whose jobs are waiting for the disk, oldest job first.
    pub(super) fn waiting_clients(&self) -> impl Iterator<Item = ActorId> {
        self.deferred_actions.iter().filter_map(|(_, action)| match action {
            FinishJob { client, .. } => Some(*client),
            _ => None,
        })
    }

    pub(super) fn run_deferred(&mut self, action: DeferredAction, context: &mut Context<'_>) {
        let me = context.me();
        match action {
            RaiseOwnIncarnation(number) => {
                // On a full disk, the fsync can succeed although the new number was never written.
                if self.pending_incarnation == Some(number) && context.disk_contents().number == number {
                    (self.incarnation, self.pending_incarnation) = (number, None);
                    // Incarnation 1 needs no announcement, because every member assumes it initially.
                    if number > 1 {
                        self.queue_gossip(me, context);
                    }
                }
            }
            SendAck { to, probe } => {
                let news = self.take_piggyback_updates(to, context);
                context.send(to, Message::Ack { probe, news });
            }
            ReplyToReconnect { to } => context.send(to, Message::Alive { news: self.membership_list(me) }),
            SendHeartbeats => {
                let calls_all = !context.settings().potholes.no_reconnect;
                context.rule("heartbeat", || {
                    let except = if calls_all { "" } else { " that it does not consider dead" };
                    format!("sends a heartbeat to every other member{except}")
                });
                let others = self.membership.keys().filter(|id| calls_all || !self.considers_dead(**id));
                others.for_each(|id| context.send(*id, Message::Heartbeat { number: self.incarnation }));
            }
            FinishJob { client, request_number: number } => {
                context.report_fact(Fact::Works { client, number });
                context.rule("job", || {
                    format!("responds to {client}, because the result of its job is durable")
                });
                context.send(client, Message::Done { number, alive: self.live_members(me).into() });
            }
        }
    }

    /// Starts to persist a new incarnation number. It takes effect once it is durable.
    pub(super) fn raise_incarnation(&mut self, incarnation: u64, context: &mut Context<'_>) {
        self.pending_incarnation = Some(incarnation);
        self.defer_until_synced(RaiseOwnIncarnation(incarnation), context);
    }
}
