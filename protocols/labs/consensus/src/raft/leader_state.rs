//! What a node keeps only while it is the leader. Basic Raft needs just `progress`, which holds figure 2's
//! nextIndex and matchIndex, and `waiting`. The other fields belong to the extensions.

use super::extensions::reads::PendingRead;
use super::node::{FollowerProgress, JoiningServer, LeadershipTransfer, Role};
use super::{ClientResponse, Configuration, Context, LogIndex, Message, MessageBody, RaftNode, Settings};
use crate::store::ClientCommand;
use sim::prelude::*;
use smallvec::SmallVec;

/// The leader's volatile state.
#[derive(Clone, Debug, Default, Serialize)]
pub struct LeaderState {
    /// The index of the first entry that the leader appended in its term. Until that entry is committed, the leader's commit
    /// index may be out of date.
    pub start: LogIndex,
    /// The replication progress of each follower.
    pub progress: SortedMap<ActorId, FollowerProgress>,
    /// The number of the latest heartbeat round. A round is one broadcast to all followers, whose responses confirm that this
    /// node is still the leader.
    pub round: u64,
    /// The number and send time of each recent heartbeat round. Rounds older than the last one that a majority acknowledged are
    /// dropped.
    pub rounds: VecDeque<(u64, ClockReadings)>,
    /// When the leader lease expires, or `None` if there is no lease to rely on.
    pub lease: Option<ClockReadings>,
    /// Whether the leader has sent TimeoutNow to transfer its leadership. Followers vote in the resulting election even if they
    /// have just heard from the leader, so no lease is valid for the rest of the term.
    pub lease_given_away: bool,
    /// The client reads that are waiting for a majority to confirm this node's leadership, or for their read index to be applied.
    pub reads: Vec<PendingRead>,
    /// The clients that are waiting for an entry to be applied, by index.
    pub waiting: SortedMap<LogIndex, WaitingClient>,
    /// The highest log index whose write this leader has acknowledged to a client.
    pub acknowledged: LogIndex,
    /// The leadership transfer in progress, if any.
    pub transfer: Option<LeadershipTransfer>,
    /// The new server that is catching up before it becomes a voter, if any.
    pub joining: Option<JoiningServer>,
    /// How long the leader may go without hearing from a majority before it steps down, or `None` if `check_quorum` is off. This
    /// field is only for display: the app uses it to explain why the node is still the leader.
    #[serde(skip)]
    pub patience: Option<Span>,
}

impl LeaderState {
    /// The state of a new leader whose first entry will be at index `start`.
    pub(super) fn new(start: LogIndex, settings: &Settings) -> Self {
        Self { start, patience: settings.check_quorum.then_some(settings.election_max), ..Self::default() }
    }

    /// When the leader, `me`, last heard from a majority of `members`, on its own clock. The leader counts towards the majority,
    /// and the time is that of the oldest response needed to complete it. Returns `None` if the leader is the only voter.
    pub(super) fn majority_last_heard_at(&self, me: ActorId, members: &Configuration) -> Option<Time> {
        let heard = |node| if node == me { Time::MAX } else { self.last_heard_at(node) };
        members.majority_value(heard).filter(|heard| *heard < Time::MAX)
    }

    /// When `node` last responded, or time zero if the leader does not replicate to it.
    pub(super) fn last_heard_at(&self, node: ActorId) -> Time {
        self.progress.get(&node).map_or(Time::ZERO, |progress| progress.heard)
    }
}

/// One instant, as read from a node's monotonic clock and from its wall clock. Only the monotonic clock is safe for leases.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ClockReadings {
    pub monotonic: Time,
    pub wall: Time,
}

/// A client request that is waiting for its entry to be applied.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct WaitingClient {
    pub client: ActorId,
    pub sequence: u64,
}

impl WaitingClient {
    pub(super) fn of(command: &ClientCommand) -> Self {
        Self { client: command.client, sequence: command.sequence }
    }

    pub(super) fn reply(self, answer: ClientResponse, context: &mut Context<'_>) {
        let reply = MessageBody::Reply { sequence: self.sequence, answer };
        context.send(self.client, Message::new_without_term(reply));
    }
}

impl RaftNode {
    /// The nodes that the leader replicates to: the other voters, servers being removed, and a new server that is catching up.
    pub(super) fn followers(&self) -> SmallVec<ActorId, 9> {
        let Role::Leader(leader) = &self.role else { return SmallVec::new() };
        leader.progress.keys().copied().collect()
    }

    /// The leader's record of `follower`, or `None` if this node does not replicate to it.
    pub(super) fn progress_mut(&mut self, follower: ActorId) -> Option<&mut FollowerProgress> {
        let Role::Leader(leader) = &mut self.role else { return None };
        leader.progress.get_mut(&follower)
    }

    /// Notes that `requester` is owed the result of the entry at `index`. `apply_command` sends it.
    pub(super) fn respond_when_applied(&mut self, index: LogIndex, requester: WaitingClient) {
        if let Role::Leader(leader) = &mut self.role {
            leader.waiting.insert(index, requester);
        }
    }

    /// The highest value, such as a match index, that a majority of the voters has reached. `leader_value` is the leader's value, and `follower_value`
    /// extracts a follower's from its replication state. Returns `None` if this node is not the leader or there are no voters.
    pub(super) fn majority_value<T: Ord + Copy + Default>(
        &self,
        leader_value: T,
        follower_value: fn(&FollowerProgress) -> T,
    ) -> Option<T> {
        let Role::Leader(leader) = &self.role else { return None };
        self.configuration().majority_value(|node| match leader.progress.get(&node) {
            Some(progress) => follower_value(progress),
            None if node == self.id => leader_value,
            None => T::default(),
        })
    }
}
