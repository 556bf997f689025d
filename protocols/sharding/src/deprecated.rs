//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (crate) => { sim::renamed! { use place => placement; } };
    (index) => { sim::renamed! {
        use Index => MetadataOutageLab;
        impl Timer {
            Pace => RestartStatusTick;
            Load => IndexLoaded;
            Answer => LookupProcessed;
            Ask => RenewLease;
            Patience => LookupTimeout;
            Expire => LeaseExpiry;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (index::console) => { sim::renamed! {
        struct Console => OperatorConsole;
        impl OperatorConsole {
            fn waiting(&self) -> &VecDeque<ActorId> => restart_queue;
            fn busy_with(&self) -> Option<ActorId> => restarting_server;
        }
    } };
    (index::fact) => { sim::renamed! { impl Fact { Serves => IndexLoaded; Failed => ClientGaveUp; } } };
    (index::message) => { sim::renamed! {
        struct Hard => DurableRestartState;
        struct Ordered => RestartCommand;
    } };
    (index::monitor) => { sim::renamed! {
        struct Watch => Monitor;
    } };
    (index::server) => { sim::renamed! {
        impl IndexServer {
            fn is_away_by_order(&self) -> bool => is_in_planned_restart;
            fn waiting(&self) -> u64 => queue_length;
        }
    } };
    (index::settings) => { sim::renamed! {
        impl Settings {
            const CONSOLE: ActorId => CONSOLE_NODE;
            fn index(&self) -> impl ExactSizeIterator<Item = ActorId> + use<> => index_server_ids;
            fn storage(&self) -> impl ExactSizeIterator<Item = ActorId> + use<> => storage_server_ids;
            fn is_index(&self, actor: ActorId) -> bool => is_index_server;
            fn is_sound(&self) -> bool => can_guarantee_progress;
            fn patience(&self) -> Span => client_retry_timeout;
            fn answers_within(&self) -> Span => max_recovery_time;
        }
    } };
    (index::storage) => { sim::renamed! {
        struct Storage => StorageServer;
        impl StorageServer {
            fn in_service(&self) -> bool => is_in_service;
            fn tries(&self) -> u32 => consecutive_timeouts;
        }
    } };
    (placement) => { sim::renamed! {
        use Scheme => PlacementScheme;
        struct Tuning => PlacementParameters;
        fn place(scheme: PlacementScheme, shard_count: u32, nodes: &[u32], tuning: PlacementParameters) -> Vec<u32> => assign_shards;
        impl PlacementScheme {
            Bounded => BoundedLoads;
            const SHOWN: [PlacementScheme; 7] => DISPLAY_ORDER;
            fn joins_quietly(self) -> bool => minimizes_moves_on_join;
            fn leaves_quietly(self) -> bool => minimizes_moves_on_leave;
        }
    } };
    (placement::bounded) => { sim::renamed! {
        fn capacity(balls: u32, bins: u32, load_factor_percent: u32) -> u32 => bin_capacity;
        fn fill(ring: &HashRing, positions: &[u64], capacity: u32) -> Vec<(u32, u32)> => assign_with_bounded_loads;
    } };
    (placement::hash) => { sim::renamed! { const fn pair(first: u64, second: u64) -> u64 => hash_pair; } };
    (placement::jump) => { sim::renamed! { fn jump(key: u64, buckets: u32) -> u32 => jump_consistent_hash; } };
    (placement::maglev) => { sim::renamed! {
        struct Wishes => PreferenceList;
        fn fill(preferences: &[PreferenceList], slot_count: u32) -> Vec<u32> => populate_table;
        fn table(nodes: &[u32], slot_count: u32) -> Vec<u32> => build_lookup_table;
        impl PreferenceList { fn of(node: u32, slot_count: u32) -> Self => for_node; }
    } };
    (placement::rendezvous) => { sim::renamed! {
        fn rendezvous(key: u64, nodes: impl IntoIterator<Item = u32>) -> Option<u32> => rendezvous_owner;
    } };
    (placement::ring) => { sim::renamed! {
        struct Ring => HashRing;
        const fn place_of(node: u32, virtual_node_index: u32) -> u64 => virtual_node_position;
        impl HashRing {
            fn points(&self) -> &[(u64, u32)] => virtual_nodes;
            fn next(&self, position: u64) -> Option<usize> => successor_index;
            fn clockwise(&self, position: u64) -> impl Iterator<Item = u32> => owners_clockwise_from;
            fn shares(&self, node_count: u32) -> Vec<f64> => ownership_fractions;
        }
    } };
    (store) => { sim::renamed! {
        use Sharding => ShardingLab;
        use keeper => metadata_service;
        use map => shard_map;
        impl Timer {
            Drive => AdvanceReconfigurations;
            Window => LoadWindowEnd;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (store::client) => { sim::renamed! {
        struct Memory => ClientState;
        fn read_key(word: &str) -> Result<u16, String> => parse_key;
        struct Request => ClientRequest;
        impl ClientState { fn map(&self) -> &ShardMap => cached_shard_map; }
    } };
    (store::durable) => { sim::renamed! {
        impl ShardStatus { Gone => Deleted; }
        impl StoredShard { fn serves(&self, position: u16) -> bool => serves_key_position; }
        impl DurableShards {
            fn held(&self, shard: ShardId) -> Option<&StoredShard> => stored_shard;
            fn serving(&self) -> impl Iterator<Item = &StoredShard> => serving_shards;
            fn handing(&self) -> usize => pending_handoff_count;
            fn epoch(&self) -> u64 => max_served_epoch;
        }
    } };
    (store::message) => { sim::renamed! {
        struct Request => KeyOperation;
        use Answer => ServerResponse;
        use Order => ShardCommand;
        impl ServerResponse { Stored => WriteStored; }
    } };
    (store::fact) => { sim::renamed! {
        struct Named => ShardIdWithRange;
    } };
    (store::monitor) => { sim::renamed! {
        struct Watch => Monitor;
    } };
    (store::metadata_service) => { sim::renamed! {
        struct Keeper => MetadataService;
        impl MetadataService {
            fn map(&self) -> &ShardMap => shard_map;
            fn heat(&self) -> &SortedMap<u16, u32> => requests_by_key_position;
            fn asked(&self, shard: &Shard) -> u32 => shard_load;
        }
    } };
    (store::server) => { sim::renamed! {
        impl Server {
            fn written(&self) -> &DurableShards => state_including_unsynced;
            fn rate(&self) -> u64 => requests_per_second;
        }
    } };
    (store::settings) => { sim::renamed! {
        use Load => KeyDistribution;
        impl KeyDistribution { Even => Uniform; Celebrity => SingleHotKey; Off => NoRequests; }
        impl Settings {
            const KEEPER: ActorId => METADATA_SERVICE;
            fn scheme(&self) -> PlacementScheme => effective_placement_scheme;
            fn tuning(&self) -> PlacementParameters => placement_parameters;
            fn servers(&self) -> impl Iterator<Item = ActorId> + use<> => server_ids;
            fn by_range(&self) -> bool => is_range_partitioned;
            fn space(&self) -> u16 => key_position_count;
            fn position(&self, key: u16) -> u16 => key_position;
            fn first_map(&self) -> ShardMap => initial_shard_map;
            fn placed(&self, shard_count: u16, members: &[ActorId]) -> Vec<ActorId> => owners_by_scheme;
            fn exchange(&self) -> Span => max_message_exchange_time;
            fn is_timely(&self) -> bool => are_timeouts_sufficient;
            fn answers_within(&self) -> Span => max_recovery_time;
            fn promises_progress(&self) -> bool => can_guarantee_progress;
            fn promises_splits(&self) -> bool => can_guarantee_hot_range_splits;
            fn splits_within(&self) -> Span => max_split_delay;
        }
    } };
    (store::shard_map) => { sim::renamed! {
        use Task => Reconfiguration;
        impl Shard {
            fn covers(&self, position: u16) -> bool => contains_key_position;
            fn is_settled(&self) -> bool => is_settled_on_planned_owner;
        }
        impl ShardMap {
            fn at(&self, position: u16) -> Option<&Shard> => shard_at_position;
            fn wanted_at(&self, node: ActorId) -> usize => planned_shard_count;
            fn busy(&self) -> usize => reconfiguring_shard_count;
            fn hole(&self, position_count: u16) -> Option<u16> => first_gap_or_overlap;
            fn arrived(&mut self, id: ShardId, new_owner: ActorId, epoch: u64) -> bool => try_complete_move;
            fn was_split(&mut self, id: ShardId, split_epoch: u64, upper_owner: ActorId) -> bool => try_complete_split;
        }
        impl Reconfiguration { None => Idle; }
    } };
}

pub(crate) use aliases;
