//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (blocks) => { sim::renamed! {
        use Blocks => LedgerProtocol;
        use Write => DiskRecord;
        use history => merkle_log;
        use liar => byzantine;
        use reader => log_node;
        impl Timer {
            Block => MiningFinished;
            Status => SyncWithPeers;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (blocks::block) => { sim::renamed! {
        const WORK: u64 => INITIAL_DIFFICULTY;
        struct Chain => BlockTree;
        struct Change => Reorganisation;
        impl BlockTree {
            fn read(main: &ChunkedVec<Arc<Block>>) -> Self => from_main_chain;
            fn total(&self) -> u64 => total_work;
            fn at(&self, height: u64) -> Option<&Arc<Block>> => main_chain_block_at;
            fn id_at(&self, height: u64) -> BlockId => block_id_at_height;
            fn range(&self, above_height: u64, max_height: u64) -> impl DoubleEndedIterator<Item = &Arc<Block>> => blocks_between;
            fn has(&self, id: BlockId) -> bool => contains;
            fn spent(&self, coin: &Coin) -> Option<(u64, ActorId)> => spend_height_and_payee;
            fn next(&self, miner: ActorId, wall_time: Time, payments: Vec<Payment>, target_interval: Option<sim::Span>) -> Block => build_next_block;
            fn work(&self, target_interval: Option<sim::Span>) -> u64 => next_difficulty;
            fn allows(&self, block: &Block, target_interval: Option<sim::Span>) -> bool => is_valid_block;
            fn follow(&mut self, id: BlockId) -> Reorganisation => switch_to_tip;
            fn known(&self, max_height: u64) -> Arc<[BlockId]> => block_locator;
            fn after(&self, locator: &[BlockId], max_height: u64) -> Arc<[Arc<Block>]> => blocks_after_locator;
        }
    } };
    (blocks::byzantine) => { sim::renamed! {
        use Plan => MiningStrategy;
        struct Secret => WithheldBranchState;
        impl MiningStrategy { Steal => DoubleSpend; fn of(context: &Context<'_>) -> Self => active_on_this_node; }
        impl Miner {
            fn shown(&self) -> u64 => published_chain_height;
            fn tell_the_truth_again(&mut self, context: &mut Context<'_>) => publish_withheld_blocks_if_honest;
            fn keeps_its_coin(&self, strategy: MiningStrategy, context: &Context<'_>) -> Option<Payment> => double_spend_payment;
            fn found(&mut self, strategy: MiningStrategy, context: &mut Context<'_>) => publish_or_withhold_block;
            fn race(&mut self, id: super::block::BlockId, context: &mut Context<'_>) => on_competing_block;
            fn is_delivered(&mut self, order: u64, context: &mut Context<'_>) => on_goods_received;
            fn surround(&self, context: &mut Context<'_>) => launch_eclipse_attack;
        }
    } };
    (blocks::fact) => { sim::renamed! { impl Fact { Slept => MiningChanceLostToPause; } } };
    (blocks::invariants) => { sim::renamed! {
        impl Invariant {
            DeliveredIsPaid => DeliveredGoodsArePaid;
            PaymentsSurvive => PaymentsSurviveReorg;
            WorkNeverShrinks => ChainWorkNeverDecreases;
            OneLog => OperatorNeverEquivocates;
            Convergent => ChainsConverge;
            Dropped => SometimesAbandonedBlock;
            SixDropped => SometimesSixBlockReorg;
            Returned => SometimesReturnToMempool;
            Slept => SometimesPauseFaultPreventsMining;
            Again => SometimesClientRetry;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (blocks::log_node) => { sim::renamed! {
        struct Reader => SignedLogNode;
        impl SignedLogNode { fn settled(&self, majority: usize) -> u64 => witness_confirmed_log_size; }
    } };
    (blocks::merkle_log) => { sim::renamed! {
        struct History => PaymentLog;
        struct Head => SignedTreeHead;
        impl PaymentLog {
            fn read(entries: &ChunkedVec<Payment>) -> Self => from_entries;
            fn spent(&self, coin: &Coin) -> Option<(u64, &Payment)> => find_spend;
            fn root(&self, size: u64) -> Option<Digest> => merkle_root;
            fn root_with(&self, appended: &[Payment], size: u64) -> Option<Digest> => merkle_root_after_appending;
            fn head(&self) -> Option<SignedTreeHead> => signed_tree_head;
        }
        impl SignedTreeHead {
            fn is_signed(&self) -> bool => has_valid_signature;
            fn contradicts(&self, history: &PaymentLog) -> Option<bool> => try_detect_conflict;
        }
    } };
    (blocks::message) => { sim::renamed! {
        use Answer => OrderOutcome;
        impl OrderOutcome { LogLies => SplitViewDetected; }
    } };
    (blocks::miner) => { sim::renamed! { const PLACES: u8 => PEER_TABLE_SLOTS; } };
    (blocks::payment) => { sim::renamed! {
        impl Payment {
            fn elsewhere(&self, to: ActorId) -> Self => with_payee;
            fn bytes(&self) -> Vec<u8> => to_leaf_bytes;
        }
    } };
    (blocks::settings) => { sim::renamed! {
        const OPERATOR: ActorId => LOG_OPERATOR;
        use Ledger => LedgerKind;
        impl LedgerKind { Chain => Blockchain; Log => SignedLog; }
        impl Settings {
            fn shop(&self) -> ActorId => shop_id;
            fn everybody(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => node_ids;
            fn watchers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => witness_ids;
            fn majority(&self) -> usize => witness_majority_size;
            fn share(&self, node: ActorId) -> u64 => hash_rate_basis_points;
            fn keeps_up(&self) -> bool => can_keep_up_with_load;
            fn arrival(&self) -> Span => max_propagation_time;
            fn recovery(&self) -> Span => recovery_time_bound;
            fn is_patient(&self) -> bool => timing_assumptions_hold;
            fn stands_a_thief(&self) -> bool => shop_resists_double_spending;
            fn has_liars(&self) -> bool => allows_byzantine_nodes;
        }
    } };
    (blocks::shop) => { sim::renamed! {
        struct Order => PurchaseOrder;
        impl Shop {
            fn read(delivered: &Arc<SortedSet<Coin>>) -> Self => from_delivered_coins;
            fn open(&self) -> Vec<Coin> => coins_of_open_orders;
            fn take(&mut self, buyer: ActorId, request_number: u64, payment: &Payment, unsynced: UnsyncedWrites, context: &mut Context<'_>) -> bool => try_open_order;
            fn settle(&mut self, coin: Coin, answer: OrderOutcome, ledger_position: u64, unsynced: &mut UnsyncedWrites, context: &mut Context<'_>) => settle_order;
        }
    } };
    (paxos) => { sim::renamed! {
        impl Timer {
            Propose => ProposerBackoff;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (paxos::invariants) => { sim::renamed! {
        impl Invariant {
            OneValue => OneValueChosenPerSlot;
            PromisesRise => PromisesNeverDecrease;
            Finished => SometimesLeaderAdoptsAcceptedValue;
            Filled => SometimesNoOpGapFill;
            TwoLead => SometimesConcurrentLeaders;
            Incomplete => SometimesLeaderCatchUp;
            GivesWay => SometimesLeaderPreemption;
            Retry => SometimesDuplicateRequest;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (paxos::log) => { sim::renamed! {
        use Payload => SlotValue;
        struct Vote => AcceptedValue;
        use Write => DiskRecord;
        impl Ballot { fn next(self, node: ActorId, node_count: u16) -> Self => next_owned_by; }
        impl SlotValue { Nothing => NoOp; fn text(&self) -> String => short_label; }
        impl Durable {
            fn get(&self, slot: Slot) -> Option<&AcceptedValue> => vote_in_slot;
            fn chosen(&self, slot: Slot) -> Option<&SlotValue> => chosen_value;
            fn last(&self) -> Slot => last_slot;
            fn votes(&self, from: Slot, to: Slot) -> impl DoubleEndedIterator<Item = (Slot, &AcceptedValue)> => votes_in_range;
        }
    } };
    (paxos::message) => { sim::renamed! { use Votes => SlotVotes; } };
    (paxos::node) => { sim::renamed! {
        use Role => ProposerRole;
        struct Preparing => PrepareState;
        struct Leading => LeaderState;
        struct Proposal => OpenProposal;
        struct Wanted => PendingRequest;
        struct Paxos => PaxosNode;
        impl PaxosNode {
            fn leads(&self) -> bool => is_leader;
            fn ballot(&self) -> Option<Ballot> => own_ballot;
            fn disk(&self) -> &Durable => durable_state;
        }
    } };
    (paxos::proposer) => { sim::renamed! {
        impl PaxosNode { fn leader(&self, context: &Context<'_>) -> Option<ActorId> => forwarding_target; }
    } };
    (paxos::settings) => { sim::renamed! {
        impl Settings {
            fn all(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => node_ids;
            fn wait(&self, failed_attempts: u32) -> Span => backoff_after;
            fn longest_wait(&self) -> Span => max_backoff;
            fn one_answer(&self) -> Span => max_request_latency;
            fn habits(&self) -> WorkloadMix => workload_mix;
        }
    } };
    (pbft) => { sim::renamed! {
        use lies => byzantine;
        use schemes => signature_schemes;
        use signed => signed_messages;
        impl Timer {
            Suspect => ViewChange;
            Status => ReportStatus;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (pbft::client) => { sim::renamed! {
        struct Asker => PbftClient;
        struct Heard => ReceivedReply;
        impl PbftClient { fn most(&self) -> usize => max_matching_reply_count; }
    } };
    (pbft::durable) => { sim::renamed! {
        use Write => DiskRecord;
        impl Durable {
            fn stable(&self) -> SequenceNumber => stable_checkpoint_number;
            fn newest(&self) -> Option<&Arc<Snapshot>> => latest_snapshot;
            fn body(&self, digest: Digest) -> Option<&Arc<Request>> => request_with_digest;
            fn text(&self, digest: Digest) -> Arc<str> => request_label;
        }
    } };
    (pbft::fact) => { sim::renamed! {
        use Why => ViewChangeReason;
        use Falsehood => RejectionReason;
        struct Done => ExecutionResult;
        impl ViewChangeReason {
            Waited => RequestTimedOut;
            Told => UserSuspectedPrimary;
            Expired => NewViewTimedOut;
            Joined => RequestedByOtherReplicas;
        }
        impl RejectionReason {
            Signature => InvalidSignature;
            Malformed => MalformedCertificate;
            NewView => InvalidNewView;
            State => StateDigestMismatch;
        }
    } };
    (pbft::invariants) => { sim::renamed! {
        impl Invariant {
            Prepared => OnePreparedRequestPerSlot;
            Kept => NewViewKeepsExecutedRequests;
            States => CheckpointStatesMatch;
            TrueAnswers => AcceptedResultsWereExecuted;
            Own => VotesAreAuthentic;
            OneVote => OneVotePerReplica;
            Changed => SometimesViewChange;
            TakenOver => SometimesPreparedRequestSurvivesViewChange;
            Null => SometimesNullRequestGapFill;
            Joined => SometimesReplicaJoinsViewChange;
            Expired => SometimesViewChangeTimeout;
            Stable => SometimesStableCheckpoint;
            Installed => SometimesStateTransfer;
            Equivocation => SometimesEquivocationDetected;
            Forged => SometimesForgedSignature;
            FalseCertificate => SometimesInvalidCertificate;
            FalseView => SometimesInvalidNewView;
            FalseState => SometimesUncertifiedStateRejected;
            Differ => SometimesConflictingReplies;
            Retry => SometimesDuplicateRequest;
            Twice => SometimesRequestOrderedTwice;
            Recovered => SometimesStaleStateRestart;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (pbft::keys) => { sim::renamed! {
        use Hashing => DigestBuilder;
        use Statement => SignedStatement;
        struct Keys => Keyring;
        use Scheme => SignatureScheme;
        impl DigestBuilder {
            fn word(&mut self, word: u64) => update_u64;
            fn words(&mut self, words: &[u64]) => update_u64s;
            fn text(&mut self, text: &str) => update_text;
            fn of(bytes: &[u8]) -> Digest => digest_bytes;
            fn digest(self) -> Digest => finish;
        }
        impl Keyring {
            fn taking(self, accepts_ed25519: bool, accepts_any_scheme: bool) -> Self => with_other_schemes_accepted;
            fn verify(&self, signer: ActorId, statement: &SignedStatement, signature: &Signature) -> bool => accepts_signature;
            fn is_own(&self, signer: ActorId, statement: &SignedStatement, signature: &Signature) -> bool => was_really_signed_by;
        }
    } };
    (pbft::message) => { sim::renamed! {
        struct Status => ReplicaStatus;
        struct Relayed => ResentSlot;
        const WORD: u32 => UNSIGNED_VOTE_BYTES;
    } };
    (pbft::replica) => { sim::renamed! {
        struct Order => PrimaryState;
        struct Slot => SlotVotes;
        struct Waiting => PendingRequest;
        impl Replica {
            fn is_left_out(&self) -> bool => is_outside_replica_group;
            fn disk(&self) -> &Durable => durable_state;
            fn slots(&self) -> &SortedMap<SequenceNumber, SlotVotes> => votes_by_slot;
            fn executed(&self) -> SequenceNumber => last_executed;
            fn stable(&self) -> SequenceNumber => stable_checkpoint;
            fn pending(&self) -> impl Iterator<Item = &Arc<Request>> => pending_requests;
            fn changes(&self) -> impl Iterator<Item = &Arc<ViewChange>> => view_changes;
            fn patience(&self) -> Span => view_change_timeout;
            fn committed(&self, number: SequenceNumber) -> Option<Digest> => committed_digest;
        }
    } };
    (pbft::settings) => { sim::renamed! {
        const DRIFT_LIMIT: i64 => MAX_CLOCK_DRIFT_PPB;
        use Reads => ReadMode;
        impl ReadMode { Ordered => ThroughConsensus; }
        impl Settings {
            fn habits(&self) -> WorkloadMix => workload_mix;
            fn direct_reads(&self) -> bool => uses_unordered_reads;
            fn on_link(&self, vote_count: u64) -> Span => transmission_time;
            fn voices<'a>(&self, votes: impl Iterator<Item = &'a Vote>) -> usize => count_distinct_signers;
            fn nodes(&self) -> u16 => node_count;
            fn replicas(&self) -> u16 => replica_count;
            fn members(&self) -> impl Iterator<Item = ActorId> + use<> => replica_ids;
            fn quorum(&self) -> u16 => quorum_size;
            fn prepares(&self) -> u16 => required_prepares;
            fn weak(&self) -> u16 => weak_quorum_size;
            fn replies(&self) -> u16 => required_replies;
            fn within(&self, stable: SequenceNumber, number: SequenceNumber) -> bool => is_within_watermarks;
            fn is_checkpoint(&self, number: SequenceNumber) -> bool => is_checkpoint_number;
        }
    } };
    (pbft::signature_schemes) => { sim::renamed! {
        use Scheme => SignatureScheme;
        struct Long => SignatureBytesWithDigest;
        impl SignatureScheme {
            Tags => SimulatedEd25519;
            Keyed => ForgeableKeyedHash;
            const fn bytes(self) -> u32 => signature_size_bytes;
        }
        impl Signature { fn words(&self) -> &[u64] => as_u64s; }
    } };
    (pbft::signed_messages) => { sim::renamed! {
        use Number => SequenceNumber;
        use Phase => VotePhase;
        struct Certificate => PreparedCertificate;
        impl Vote {
            fn statement(phase: VotePhase, view: View, number: SequenceNumber, digest: Digest) -> SignedStatement => statement_to_sign;
            fn signed(&self) -> SignedStatement => signed_statement;
            fn matches(&self, other: &Vote) -> bool => matches_slot_and_digest;
        }
        impl Request {
            fn text(&self) -> Arc<str> => short_label;
            fn statement(client: ActorId, timestamp: u64, digest: Digest, direct: bool) -> SignedStatement => statement_to_sign;
        }
        impl Reply { fn signed(&self) -> SignedStatement => signed_statement; }
        impl ViewChange {
            fn statement(view: View, stable: SequenceNumber, proof: &[Vote], prepared: &[Arc<PreparedCertificate>]) -> SignedStatement => statement_to_sign;
            fn votes(&self) -> usize => vote_count;
            fn signed(&self) -> SignedStatement => signed_statement;
        }
        impl NewView {
            fn statement(view: View, changes: &[Arc<ViewChange>], proposals: &[Vote]) -> SignedStatement => statement_to_sign;
            fn votes(&self) -> usize => vote_count;
            fn signed(&self) -> SignedStatement => signed_statement;
        }
    } };
    (raft) => { sim::renamed! {
        use members => configuration;
        impl Timer {
            Transfer => TransferTimeout;
            Operate => NextMembershipChange;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (raft::client) => { sim::renamed! { struct Asker => RaftClient; } };
    (raft::configuration) => { sim::renamed! {
        struct Members => Configuration;
        impl Configuration {
            fn first(count: u16) -> Self => with_voter_count;
            fn has(&self, node: ActorId) -> bool => is_voter;
            fn with(&self, node: ActorId) -> Self => with_voter;
            fn without(&self, node: ActorId) -> Self => without_voter;
            fn majority(&self) -> usize => majority_size;
            fn are_majority(&self, nodes: &SortedSet<ActorId>) -> bool => has_majority;
            fn reached<T: Ord + Copy>(&self, value_of: impl Fn(ActorId) -> T) -> Option<T> => majority_value;
        }
    } };
    (raft::durable) => { sim::renamed! {
        use Write => DiskRecord;
        impl Durable {
            fn covered(&self) -> LogIndex => snapshot_index;
            fn members(&self) -> Option<(LogIndex, &Configuration)> => latest_configuration;
            fn members_as_of(&self, index: LogIndex) -> Option<&Configuration> => configuration_at;
        }
    } };
    (raft::fact) => { sim::renamed! {
        use Why => BecameFollowerReason;
        use Sure => ReadConfirmation;
        impl BecameFollowerReason { Started => NodeStarted; Removed => RemovedFromCluster; }
        impl ReadConfirmation { Asked => ReadIndex; Lease => LeaderLease; NotAtAll => Unconfirmed; }
    } };
    (raft::invariants) => { sim::renamed! {
        impl Invariant {
            Election => ElectionSafety;
            AppendOnly => LeaderAppendOnly;
            Matching => LogMatching;
            Completeness => LeaderCompleteness;
            StateMachine => StateMachineSafety;
            OneVote => OneVotePerTerm;
            Survives => AcknowledgedWriteSurvives;
            Replaced => SometimesLeaderReplacement;
            Split => SometimesSplitVote;
            Overwritten => SometimesEntryOverwrite;
            Installed => SometimesSnapshotInstall;
            Added => SometimesMemberAddition;
            Removed => SometimesMemberRemoval;
            OldTerm => SometimesOldTermEntryCommit;
            Retry => SometimesDuplicateRequest;
            Stale => SometimesStaleLeaderStepDown;
            Lost => SometimesUnsyncedEntryLoss;
            Transferred => SometimesLeadershipTransfer;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (raft::log) => { sim::renamed! {
        use Payload => EntryPayload;
        impl EntryPayload { Start => NoOp; fn text(&self) -> Arc<str> => short_label; }
        impl Log {
            fn base(&self) -> EntryId => last_compacted;
            fn last(&self) -> EntryId => last_entry_id;
            fn has(&self, id: EntryId) -> bool => contains;
            fn compact(&mut self, last: EntryId) => compact_up_to;
            fn slice(&self, from: LogIndex, limit: u64) -> Arc<[Entry]> => entries_from;
            fn first_of_term(&self, index: LogIndex) -> LogIndex => first_index_with_same_term;
            fn last_of_term(&self, term: Term, before: LogIndex) -> Option<LogIndex> => last_index_of_term;
        }
    } };
    (raft::message) => { sim::renamed! {
        use Body => MessageBody;
        use Order => AdminCommand;
        use Answer => ClientResponse;
        impl Message { fn of_client(body: MessageBody) -> Self => new_without_term; }
        impl AdminCommand {
            Add => AddServer;
            Remove => RemoveServer;
            Transfer => TransferLeadership;
            fn named(name: &str) -> Option<Self> => from_name;
        }
    } };
    (raft::node) => { sim::renamed! {
        struct Votes => VoteTally;
        struct Leader => LeaderState;
        struct Instants => ClockReadings;
        struct Waiting => WaitingClient;
        struct Transfer => LeadershipTransfer;
        struct Joining => JoiningServer;
        struct Progress => FollowerProgress;
        use Flow => ReplicationMode;
        struct Raft => RaftNode;
        impl ReplicationMode { Stream => Pipelining; }
        impl RaftNode {
            fn last(&self) -> EntryId => last_entry_id;
            fn disk(&self) -> &Durable => durable_state;
            fn committed(&self) -> LogIndex => commit_index;
            fn applied(&self) -> LogIndex => last_applied;
            fn durable(&self) -> LogIndex => durable_index;
            fn members(&self) -> &Configuration => configuration;
            fn leads(&self) -> bool => is_leader;
            fn leader(&self) -> Option<ActorId> => known_leader;
        }
    } };
    (raft::settings) => { sim::renamed! {
        use Reads => ReadMode;
        impl ReadMode { Index => ReadIndex; Lease => LeaderLease; }
        impl Settings {
            fn drift_ppb(&self) -> i64 => max_drift_ppb;
            fn lease(&self) -> Span => lease_duration;
            fn habits(&self) -> WorkloadMix => workload_mix;
        }
    } };
    (requests) => { sim::renamed! {
        struct Request => StoreRequest;
        struct Habits => WorkloadMix;
        struct Knowledge => WorkloadGenerator;
        const PUT: CommandSpec => PUT_COMMAND;
        const GET: CommandSpec => GET_COMMAND;
        const CAS: CommandSpec => CAS_COMMAND;
        const APPEND: CommandSpec => APPEND_COMMAND;
        const PUSH: CommandSpec => PUSH_COMMAND;
        fn read(verb: &str, args: &[Arc<str>]) -> Result<StoreRequest, String> => parse_request;
        fn by_hand(operation: &timeline_data::OperationRecord) -> Option<String> => to_user_command;
        impl StoreRequest {
            fn invoke<P: sim::Protocol>(&self, context: &mut sim::Context<'_, P>) -> sim::OperationId => record_invocation;
            fn text(&self) -> Arc<str> => label;
        }
        impl WorkloadGenerator {
            fn choose(&mut self, mix: WorkloadMix, me: ActorId, draw: KeyedRng) -> StoreRequest => next_request;
            fn learn(&mut self, operation: &Operation, response: &Response) -> (OperationOutcome, Option<Value>) => record_response;
        }
    } };
    (store) => { sim::renamed! {
        const LIST: &str => DEFAULT_KEY;
        const NOTHING: &str => ABSENT_VALUE_TEXT;
        const NEXT_WORD: char => LIST_ITEM_SEPARATOR;
        fn word(value: &Option<Arc<str>>) -> Cow<'_, str> => format_optional_value;
        fn listed(value: &str) -> Cow<'_, str> => format_value;
        struct Command => ClientCommand;
        struct Session => ClientSession;
        struct Store => KeyValueStore;
        impl Operation {
            fn function(&self) -> &'static str => name_in_history;
            fn input(&self) -> Vec<Value> => arguments_in_history;
            fn text(&self) -> String => short_label;
        }
        impl Response { Late => Superseded; }
        impl KeyValueStore {
            fn entries(&self) -> usize => entry_count;
            fn seen(&self, client: ActorId, sequence: u64) -> Option<Response> => cached_response;
            fn written(&self, key: &str) -> u64 => write_sequence_number;
            fn writes(&self) -> impl Iterator<Item = (&Arc<str>, &u64)> => last_write_sequence_numbers;
            fn note_write(&mut self, key: &Arc<str>, number: u64) => record_write_sequence_number;
        }
    } };
}

pub(crate) use aliases;
