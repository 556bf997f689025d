//! The lab's settings and potholes, and the values derived from them.

use super::{Invariant, Shard, ShardId, ShardMap};
use crate::placement::hash::splitmix;
use crate::placement::{PlacementParameters, PlacementScheme, assign_shards};
use sim::lab::relation::Relation;
use sim::prelude::*;

/// The key distribution of the generated requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum KeyDistribution {
    /// Key k is requested 1/(k + 1) times as often as key 0.
    Zipf,
    Uniform,
    /// Half of all requests are for one key.
    HotKey,
    Off,
}

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of storage servers at the start, not counting the metadata service, n1.
    #[count(4, 1..=8, "nodes")]
    pub servers: u16,
    /// Number of spare servers that can join the cluster later.
    #[count(1, 0..=4, "nodes")]
    pub spares: u16,
    /// Number of clients.
    #[count(4, 0..=12, "clients")]
    pub clients: u16,
    /// Number of shards at the start. Each shard is a range of keys or a hash bucket.
    #[count(12, 1..=32, "shards")]
    pub shards: u16,
    /// Number of keys, named k0, k1 and so on.
    #[count(48, 1..=512, "keys")]
    pub keys: u16,
    /// How shards are assigned to servers. “range” keeps adjacent keys together. The other values hash each key and
    /// then use consistent hashing (“ring”), rendezvous hashing (“rendezvous”), jump hash (“jump”), Maglev hashing
    /// (“maglev”), consistent hashing with bounded loads (“bounded”) or the hash modulo the number of servers
    /// (“modulo”).
    #[choice]
    pub placement: PlacementScheme,
    /// Number of virtual nodes (tokens) that each server has on the hash ring.
    #[count(8, 1..=64, "points")]
    pub virtual_nodes: u32,
    /// With placement=bounded, the most shards that one server may hold, as a percentage of the average.
    #[count(125, 100..=400, "%")]
    pub load_bound: u32,
    /// Maximum number of shards that may be moving at the same time.
    #[count(2, 1..=16, "shards")]
    pub max_moves: u16,
    /// Which keys the generated requests use. “zipf” makes k0 the most popular key, k1 half as popular, and so on.
    /// “uniform” picks every key equally often, “hot-key” sends half of all requests to one key, and “off” generates no
    /// requests.
    #[choice]
    pub load: KeyDistribution,
    #[common(50)]
    pub reads_share: u64,
    #[common(60ms)]
    pub think_time: Span,
    /// The interval over which servers count requests before they report their load to the metadata service.
    #[span(1s, 50ms..=600s)]
    pub load_window: Span,
    /// A range is split when it receives more than this share of all requests.
    #[count(30, 5..=100, "%")]
    pub split_threshold: u32,
    /// How long a server takes to process one request.
    #[span(1ms, 0s..=1s)]
    pub service_time: Span,
    /// How often the metadata service resends a move or split command that has not been confirmed.
    #[span(200ms, 5ms..=60s)]
    pub resend_interval: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    /// How long a client waits for a response before it refreshes its shard map and retries.
    #[span(400ms, 5ms..=60s)]
    pub timeout: Span,
    #[common(1500ms)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A server answers requests for any shard that it has ever owned, even if the shard has since moved.
    #[breaks("Shard epoch is not checked", Invariant::OnlyOwnerServes, "linearizable", "no-lost-write")]
    pub epoch_unchecked: bool,
    /// Shards are placed by their hash modulo the number of servers, so most of them move whenever a server joins or
    /// leaves.
    #[breaks("Placement by hash mod N", Invariant::MinimalMovementJoin, Invariant::MinimalMovementLeave)]
    pub modulo_placement: bool,
    /// The metadata service never splits a range, however hot it gets.
    #[breaks("Hot ranges are never split", Invariant::HotRangeSplit)]
    pub no_split: bool,
    /// A server sends a shard to its new owner before its own record of the handoff is durable.
    #[breaks("Hand off before fsync", Invariant::SingleOwner, "linearizable", "no-lost-write")]
    pub handover_before_fsync: bool,
    /// A server keeps serving a shard after it has sent a copy to the new owner.
    #[breaks("Serve a shard during its handoff", Invariant::SingleOwner, "linearizable", "no-lost-write")]
    pub serve_while_moving: bool,
}

/// The size of the Maglev lookup table.
const MAGLEV_SLOTS: u32 = 2_039;

/// The maximum number of shards. Once there are this many, no shard is split.
pub const MAX_SHARDS: usize = 64;

impl Settings {
    /// The metadata service's node.
    pub const METADATA_SERVICE: ActorId = ActorId::node(1);

    /// Reads the settings from `parameters`, and overrides any that would keep an injected bug from violating a guarantee. The
    /// `no_split` bug forces range placement, and turns a uniform load into a Zipf one. The `modulo_placement` bug changes the
    /// `placement` setting from range or modulo to ring, whose guarantee of minimal movement it then breaks.
    pub fn of(parameters: &Parameters) -> Self {
        use PlacementScheme::{Modulo, Range, Ring};
        let mut settings = Self::read(parameters);
        if settings.potholes.no_split {
            settings.placement = Range;
            if settings.load == KeyDistribution::Uniform {
                settings.load = KeyDistribution::Zipf;
            }
        }
        if settings.potholes.modulo_placement && matches!(settings.placement, Range | Modulo) {
            settings.placement = Ring;
        }
        settings
    }

    /// The placement scheme that is actually used: the `placement` setting, unless the `modulo_placement` bug is injected, which
    /// forces modulo placement. The run is still checked against the guarantees of the configured scheme.
    pub fn effective_placement_scheme(&self) -> PlacementScheme {
        if self.potholes.modulo_placement { PlacementScheme::Modulo } else { self.placement }
    }

    /// Returns true if the scheme in effect places shards on a hash ring.
    pub(super) fn uses_hash_ring(&self) -> bool {
        matches!(self.effective_placement_scheme(), PlacementScheme::Ring | PlacementScheme::Bounded)
    }

    pub fn placement_parameters(&self) -> PlacementParameters {
        PlacementParameters { points: self.virtual_nodes, percent: self.load_bound, slots: MAGLEV_SLOTS }
    }

    /// Returns true if `actor` is a storage server, including a spare.
    pub fn is_server(&self, actor: ActorId) -> bool {
        self.server_ids().any(|server| server == actor)
    }

    /// The IDs of all storage servers, including spares and servers that have left the cluster.
    pub fn server_ids(&self) -> impl Iterator<Item = ActorId> + use<> {
        (2..self.servers + self.spares + 2).map(ActorId::node)
    }

    /// Returns true if keys are partitioned by range. Only then can shards be split.
    pub fn is_range_partitioned(&self) -> bool {
        self.effective_placement_scheme() == PlacementScheme::Range
    }

    /// The number of key positions, which are the units that shards cover. With range placement there is one per key, and
    /// otherwise one per hash bucket.
    pub fn key_position_count(&self) -> u16 {
        if self.is_range_partitioned() { self.keys } else { self.shards }
    }

    /// Returns the position in the key space that determines a key's shard: the key itself with range placement, and otherwise
    /// the key's hash bucket.
    pub fn key_position(&self, key: u16) -> u16 {
        if self.is_range_partitioned() {
            return key.min(self.keys.saturating_sub(1));
        }
        (splitmix(u64::from(key) + 1_000) % u64::from(self.shards.max(1))) as u16
    }

    /// The initial shard map.
    pub fn initial_shard_map(&self) -> ShardMap {
        let members: Vec<ActorId> = self.server_ids().take(self.servers.into()).collect();
        let shards = if self.is_range_partitioned() { self.shards.min(self.keys) } else { self.shards };
        let owners = self.owners_by_scheme(shards, &members);
        let space = u32::from(self.key_position_count());
        let bound = |index: u16| (u32::from(index) * space / u32::from(shards.max(1))) as u16;
        let shard = |(i, owner): (u16, _)| Shard::new(ShardId(i + 1), bound(i), bound(i + 1), 1, owner);
        let (next, before) = (ShardId(shards + 1), members.clone());
        ShardMap { epoch: 1, next, members, before, shards: (0..).zip(owners).map(shard).collect() }
    }

    /// Returns the server that the placement scheme assigns to each of `shard_count` shards, in shard order. The result depends
    /// only on the settings and `members`, not on where the shards are now.
    pub fn owners_by_scheme(&self, shard_count: u16, members: &[ActorId]) -> Vec<ActorId> {
        let numbers: Vec<u32> = members.iter().map(|node| u32::from(node.number())).collect();
        let tuning = self.placement_parameters();
        let owners = assign_shards(self.effective_placement_scheme(), shard_count.into(), &numbers, tuning);
        owners.into_iter().map(|node| ActorId::node(node as u16)).collect()
    }

    /// Returns the display name of the key positions `low..high`: `k0–k3` for a range of keys, `k0` for a single key, or `s3` for
    /// a hash bucket.
    pub fn range_name(&self, low: u16, high: u16) -> Arc<str> {
        let (kind, last) = (if self.is_range_partitioned() { "k" } else { "s" }, high.saturating_sub(1));
        if last <= low { format!("{kind}{low}").into() } else { format!("{kind}{low}–{kind}{last}").into() }
    }

    /// A generous upper bound on how long a short protocol exchange (eight message hops, each with an fsync and some request
    /// processing) takes when there are no faults.
    pub fn max_message_exchange_time(&self) -> Span {
        (self.latency_max + self.sync_max + self.service_time * 8) * 8
    }

    /// Returns true if the timing settings let a request succeed without a timeout when there are no faults. For example, the
    /// client's timeout must cover network, disk and queueing delays, and its deadline must exceed two timeouts.
    pub fn are_timeouts_sufficient(&self) -> bool {
        self.think_time >= Span::millis(5) && self.timing_relations().iter().all(Relation::holds)
    }

    pub(super) fn timing_relations(&self) -> [Relation; 4] {
        [
            Relation::at_least(
                "timeout",
                self.timeout,
                "the longest response time",
                self.max_message_exchange_time(),
            ),
            Relation::above("client_deadline", self.client_deadline, "2 × timeout", self.timeout * 2),
            Relation::at_least("resend_interval", self.resend_interval, "latency_max", self.latency_max),
            Relation::at_least(
                "timeout",
                self.timeout,
                "4 × service_time × clients",
                self.service_time * u64::from(self.clients) * 4,
            ),
        ]
    }

    /// The time within which a client must get a response after all faults heal.
    pub fn max_recovery_time(&self) -> Span {
        self.timeout * 5
            + self.resend_interval * 4
            + self.max_message_exchange_time() * 3
            + self.think_time * 2
    }

    /// Returns true if the timeouts allow the lab to guarantee that clients make progress after all faults heal. They must be
    /// long enough for a response, yet short enough that clients stuck on a dead server move on in time.
    ///
    /// A server can be dead even after the faults have healed: if it notices its failing disk only then, it stays down for good.
    pub fn can_guarantee_progress(&self) -> bool {
        self.are_timeouts_sufficient() && self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 1] {
        [Relation::at_least(
            "the longest recovery time",
            self.max_recovery_time(),
            "2 × client_deadline",
            self.client_deadline * 2,
        )]
    }

    /// Whether the lab can guarantee that a hot shard gets split. That needs range placement, [`Self::are_timeouts_sufficient`],
    /// and a load reporting interval of at least [`Self::max_message_exchange_time`].
    pub fn can_guarantee_hot_range_splits(&self) -> bool {
        self.is_range_partitioned()
            && self.are_timeouts_sufficient()
            && self.split_relations().iter().all(Relation::holds)
    }

    pub(super) fn split_relations(&self) -> [Relation; 1] {
        [Relation::at_least(
            "load_window",
            self.load_window,
            "the longest response time",
            self.max_message_exchange_time(),
        )]
    }

    /// The longest that a shard may stay hot without being split, counted from the first report that it is hot.
    pub fn max_split_delay(&self) -> Span {
        self.load_window * 3 + self.resend_interval * 2 + self.max_message_exchange_time() * 2
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        Settings::of(&parameters)
    }

    #[test]
    fn a_pothole_enables_the_guarantee_that_it_breaks() {
        let plain = settings(&[]);
        assert!(
            plain.are_timeouts_sufficient()
                && plain.can_guarantee_hot_range_splits()
                && plain.placement == plain.effective_placement_scheme()
        );
        let modulo = settings(&["modulo_placement=on"]);
        assert_eq!(
            (modulo.placement, modulo.effective_placement_scheme()),
            (PlacementScheme::Ring, PlacementScheme::Modulo)
        );
        assert_eq!(settings(&["placement=modulo"]).placement, PlacementScheme::Modulo);
        assert!(settings(&["placement=ring", "no_split=on"]).can_guarantee_hot_range_splits());
        assert!(!settings(&["placement=ring"]).can_guarantee_hot_range_splits());
    }

    #[test]
    fn progress_is_not_guaranteed_with_unsuitable_client_timeouts() {
        assert!(settings(&[]).can_guarantee_progress());
        for set in ["client_deadline=4s", "client_deadline=500ms", "timeout=50ms"] {
            assert!(!settings(&[set]).can_guarantee_progress(), "{set}");
        }
    }

    #[test]
    fn the_first_map_covers_every_key_once() {
        for set in
            [&["keys=5", "shards=12"][..], &["placement=ring"], &["keys=1"], &["shards=1"], &["servers=1"]]
        {
            let settings = settings(set);
            let map = settings.initial_shard_map();
            assert_eq!(map.first_gap_or_overlap(settings.key_position_count()), None, "{set:?}");
            for key in 0..settings.keys {
                assert!(map.shard_at_position(settings.key_position(key)).is_some(), "{set:?}: k{key}");
            }
        }
    }
}
