//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (bank) => { sim::renamed! {
        struct Branches => AccountPlacement;
        fn read_account(text: &str) -> Result<Account, String> => parse_account;
        fn read_coins(text: &str) -> Result<Coins, String> => parse_coins;
        use alarm => deadline_timer;
        use answer => response;
        use books => views_and_metrics;
        use disk => write_ahead_log;
        use Alarm => DeadlineTimer;
        use Answer => BankResponse;
        use Reason => RejectionReason;
        use Customer => BankCustomer;
        use Request => AddressedRequest;
        use Disk => WriteAheadLog;
        impl Account { const TILL: Account => SELLER; fn named(name: &str) -> Option<Self> => from_name; }
        impl AccountPlacement {
            fn on(&self, shard: ActorId) -> impl DoubleEndedIterator<Item = Account> + use<> => accounts_on;
            fn total(&self) -> Coins => total_money;
            fn has(&self, account: Account) -> bool => has_account;
        }
    } };
    (bank::client) => { sim::renamed! {
        use Request => AddressedRequest;
        use Customer => BankCustomer;
    } };
    (bank::deadline_timer) => { sim::renamed! {
        use Alarm => DeadlineTimer;
        impl DeadlineTimer { fn rang(&mut self) => mark_fired; }
    } };
    (bank::response) => { sim::renamed! {
        use Answer => BankResponse;
        use Reason => RejectionReason;
        fn listed(balances: &[(Account, Coins)]) -> String => format_balances;
        fn sum(balances: &[(Account, Coins)]) -> Coins => total_balance;
        impl BankResponse { Done => Succeeded; }
        impl RejectionReason { Late => TimedOut; }
    } };
    (bank::views_and_metrics) => { sim::renamed! {
        fn logs<'a, P: Protocol>(cluster: &'a Cluster<'_, P>, log: ActorLogAccessor<P>) -> impl Iterator<Item = (ActorId, &'a P::Durable, u64)> => node_logs;
        fn answers(trace: &Trace, end: Time) -> (ResponseStats, f64) => stats_and_reject_percent;
    } };
    (bank::write_ahead_log) => { sim::renamed! {
        use Disk => WriteAheadLog;
        impl<L: Fold> WriteAheadLog<L> {
            fn durable(&self) -> u64 => durable_record_count;
            fn pending(&self) -> Option<SyncId> => pending_sync;
            fn write<P: Protocol<Write = L::Record>>(&mut self, record: L::Record, context: &mut Context<'_, P>) => append_unsynced;
            fn force<P>(&mut self, record: L::Record, context: &mut Context<'_, P>) -> SyncId where P: Protocol<Write = L::Record> => append_and_sync;
            fn send<P: Protocol<Write = L::Record>>(&self, to: sim::ActorId, message: P::Message, context: &mut Context<'_, P>) => send_when_durable;
        }
    } };
    (household) => { sim::renamed! {
        use order => request;
        use purse => generator;
        use Booking => LedgerEntry;
        use Cell => LedgerEntries;
        use listed => format_entries;
        use told => format_account;
        use too_little => insufficient_funds_text;
        use total => balance;
        use Order => TransactionRequest;
        use Habits => WorkloadMix;
        use Purse => HouseholdWorkload;
    } };
    (household::account) => { sim::renamed! {
        struct Booking => LedgerEntry;
        use Cell => LedgerEntries;
        fn total(entries: &[LedgerEntry], initial_balance: Coins) -> Coins => balance;
        fn listed(entries: &[LedgerEntry]) -> String => format_entries;
        fn told(account: Account, entries: &[LedgerEntry]) -> String => format_account;
        fn too_little(balance: Coins) -> String => insufficient_funds_text;
        impl Account {
            fn both(household: u32) -> [Account; 2] => of_household;
            fn pair(self) -> u32 => household;
            fn first_name(self) -> &'static str => holder_name_without_number;
            fn read(text: &str) -> Result<Self, String> => parse;
        }
    } };
    (household::generator) => { sim::renamed! {
        struct Habits => WorkloadMix;
        struct Purse => HouseholdWorkload;
        fn by_hand(operation: &OperationRecord) -> Option<String> => to_user_command;
        impl HouseholdWorkload {
            fn choose(&self, mix: WorkloadMix, draw: KeyedRng) -> TransactionRequest => random_transaction;
            fn next(&mut self, client: ActorId, mix: WorkloadMix) => name_next_transaction;
            fn done(&mut self, order: &TransactionRequest, values_read: &[(Account, LedgerEntries)], mix: WorkloadMix) -> (Vec<Value>, String) => record_success;
            fn refused(&mut self, order: &TransactionRequest, balance: Coins, values_read: &[(Account, LedgerEntries)], mix: WorkloadMix) -> (Vec<Value>, String) => record_insufficient_funds;
        }
    } };
    (household::request) => { sim::renamed! {
        struct Order => TransactionRequest;
        impl TransactionRequest {
            fn look(account: Account) -> Self => read_household;
            fn take(accounts: &[Account], amount: Coins) -> Self => withdrawal;
            fn add(account: Account, amount: Coins) -> Self => deposit;
            fn pay(from: Account, to: Account, amount: Coins) -> Self => transfer;
            fn only_looks(&self) -> bool => is_read_only;
            fn booking(&self, account: Account, name: &Arc<str>) -> Option<LedgerEntry> => entry_appended_to;
            fn lacks(&self, values_read: &SortedMap<Account, LedgerEntries>, opening: Coins) -> Option<Coins> => lowest_insufficient_balance;
            fn read(verb: &str, args: &[Arc<str>]) -> Result<Self, String> => parse;
            fn steps(&self, name: &Arc<str>, values_read: Option<&[(Account, LedgerEntries)]>) -> Vec<Value> => to_history_ops;
            fn reads(&self, values_read: &[(Account, LedgerEntries)]) -> impl Iterator<Item = Value> => to_history_read_ops;
            fn command(steps: &[Value]) -> Option<(&'static str, String)> => command_from_history_ops;
        }
    } };
    (household::view) => { sim::renamed! {
        struct Shown => ShownAccount;
        struct Held => ShownLock;
        fn accounts(shown: &SortedMap<Account, ShownAccount>, shard_of: impl Fn(Account) -> ActorId, opening: Coins) -> StatePanel => accounts_table_panel;
    } };
    (percolator) => { sim::renamed! {
        use stamp => timestamp;
        impl Timer {
            Again => ResendOrEndBackoff;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (percolator::invariants) => { sim::renamed! {
        impl Invariant {
            Atomic => Atomicity;
            Covered => NoHouseholdOverdrawn;
            Finished => SometimesLockRollForward;
            RolledBack => SometimesReaderRollsBackLock;
            Gone => SometimesSlowWorkerRolledBack;
            Anew => SometimesTransactionRetry;
            Skew => SometimesWriteSkewRejection;
            NotEnough => SometimesInsufficientFunds;
            Oracle => SometimesOracleRestart;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (percolator::message) => { sim::renamed! {
        use Answer => WorkerResponse;
        use Why => AbortReason;
        use Fate => TransactionStatus;
        impl AbortReason {
            Written => WriteConflict;
            Held => LockConflict;
            RolledBack => RolledBackByReader;
            NoOrder => NotSerializable;
            Forgotten => TooOldToCertify;
        }
        impl TransactionStatus { Open => StillRunning; }
    } };
    (percolator::oracle) => { sim::renamed! {
        struct Oracle => TimestampOracle;
        impl TimestampOracle {
            fn last(&self) -> Timestamp => last_timestamp;
            fn bound(&self) -> Timestamp => reserved_timestamp_limit;
        }
    } };
    (percolator::settings) => { sim::renamed! {
        use Looks => ReadMode;
        use Pace => CommitMode;
        struct Nodes => NodeLayout;
        impl CommitMode { Together => Parallel; OneByOne => Sequential; }
        impl NodeLayout { fn count(self) -> u16 => node_count; }
        impl Settings {
            fn nodes(&self) -> NodeLayout => node_layout;
            fn habits(&self) -> WorkloadMix => workload_mix;
            fn recovery(&self) -> Span => recovery_time_bound;
            fn is_timely(&self) -> bool => timeouts_allow_progress;
        }
    } };
    (percolator::store) => { sim::renamed! {
        struct Row => AccountRow;
        use Write => DiskRecord;
        struct Store => DurableState;
        impl AccountRow {
            fn at(&self, time: Timestamp) -> Option<&Version> => version_at;
            fn committed(&self, start: Timestamp) -> Option<Timestamp> => commit_timestamp_of;
            fn held(&self, start: Timestamp) -> Option<&Lock> => lock_held_by;
        }
    } };
    (percolator::timestamp) => { sim::renamed! { use Stamp => Timestamp; } };
    (percolator::worker) => { sim::renamed! {
        use Phase => TransactionPhase;
        struct Open => OpenTransaction;
        struct Past => FinishedTransaction;
        impl TransactionPhase {
            Rests => BackingOff;
            Begins => AwaitingStartTimestamp;
            Reads => Reading;
            Locks => Prewriting;
            Ends => AwaitingCommitTimestamp;
        }
        impl Worker {
            fn life(&self) -> u32 => incarnation;
            fn open(&self) -> impl ExactSizeIterator<Item = &OpenTransaction> => open_transactions;
            fn past(&self) -> impl Iterator<Item = &FinishedTransaction> => finished_transactions;
        }
    } };
    (saga) => { sim::renamed! {
        impl Actor { fn log(&self) -> Option<(&SagaLog, u64)> => log_and_durable_count; }
        impl Timer {
            Relay => OutboxResend;
            Patience => SagaDeadline;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (saga::invariants) => { sim::renamed! {
        impl Invariant {
            Atomic => Atomicity;
            Conservation => MoneyAndSeatsConserved;
            Once => StepAppliedAtMostOnce;
            Overdrawn => NoAccountOverdrawn;
            Ends => EveryOrderEnds;
            Done => SometimesCompletedOrder;
            Undone => SometimesCompensatedOrder;
            Cancelled => SometimesCancelledOrder;
            Overtaken => SometimesCompensationOvertakesStep;
            Known => SometimesDuplicateStep;
            Retry => SometimesDuplicateRequest;
            Survives => SometimesOrderResumed;
            LostRecord => SometimesUnsyncedRecordLoss;
            SoldOut => SometimesSoldOutShow;
            NotEnough => SometimesInsufficientFunds;
            Misses => SometimesAuditShortfall;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (saga::log) => { sim::renamed! {
        struct Parcel => OutboxMessage;
        use Contents => OutboxPayload;
        use Stage => OrderStage;
        use Ending => OrderOutcome;
        use Change => ParticipantStateChange;
        use Record => LogRecord;
        struct Entry => AtomicLogWrite;
        struct Open => OpenOrder;
        struct Session => ClientSession;
        struct Mark => StepResult;
        struct Log => SagaLog;
        impl OrderOutcome { Done => Completed; fn word(self) -> &'static str => label; }
        impl LogRecord { fn order(&self) -> OrderId => order_id; }
        impl SagaLog {
            fn seats(&self, show: TheatreShow, initial_seats: u64) -> u64 => free_seats;
            fn moved(&self) -> impl Iterator<Item = (Account, Coins)> => changed_balances;
            fn times(&self, order: OrderId, step: SagaStep, is_compensation: bool) -> u32 => times_step_applied;
        }
    } };
    (saga::message) => { sim::renamed! {
        use Outcome => StepOutcome;
        impl StepOutcome { Done => Succeeded; }
    } };
    (saga::order) => { sim::renamed! {
        use Show => TheatreShow;
        const MOST_SHOWS: u8 => MAX_THEATRE_SHOWS;
        struct Item => Purchase;
        use Wanted => TicketShopRequest;
        use Step => SagaStep;
        const STEPS: [SagaStep; 3] => SAGA_STEPS;
        struct Key => IdempotencyKey;
        impl TheatreShow {
            fn read(text: &str) -> Result<Self, String> => parse;
            fn shard(self, branches: &AccountPlacement) -> ActorId => selling_shard;
        }
        impl TicketShopRequest { Audit => AuditBalances; }
        impl SagaStep {
            Charge => ChargeBuyer;
            Book => BookSeat;
            Pay => PaySeller;
            fn shard(self, item: &Purchase, branches: &AccountPlacement) -> ActorId => executing_shard;
        }
        impl IdempotencyKey { fn verb(self) -> &'static str => short_action_name; }
    } };
    (saga::outbox) => { sim::renamed! {
        impl Outbox {
            fn durable(&self) -> u64 => durable_record_count;
            fn commit(&mut self, record: LogRecord, outgoing: Option<(IdempotencyKey, OutboxMessage)>, context: &mut Context<'_>) => commit_with_message;
            fn say(&self, to: ActorId, message: Message, context: &mut Context<'_>) => send_when_durable;
            fn arrived(&mut self, key: IdempotencyKey, context: &mut Context<'_>) => on_acknowledged;
            fn say_again(&self, key: IdempotencyKey, context: &mut Context<'_>) => resend_now;
            fn on_timer(&mut self, context: &mut Context<'_>) => on_resend_timer;
        }
    } };
    (saga::settings) => { sim::renamed! {
        impl Settings {
            fn branches(&self) -> AccountPlacement => account_placement;
            fn ending(&self) -> Span => max_order_duration;
            fn keeps_up(&self) -> bool => keeps_up_with_resends;
        }
    } };
    (saga::shard) => { sim::renamed! {
        impl Shard { fn seats(&self) -> impl Iterator<Item = (TheatreShow, u64)> => free_seats; }
    } };
    (spanner) => { sim::renamed! {
        use base => replica_core;
        use manager => transaction_manager;
        impl Timer {
            Stand => ElectionTimeout;
            Beat => Heartbeat;
            Pass => TimestampWaitEnded;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (spanner::groups) => { sim::renamed! {
        struct Groups => GroupLayout;
        use Guide => LeaderCache;
        impl GroupLayout {
            fn count(self) -> u16 => node_count;
            fn member(self, group: u16, index: u16) -> ActorId => member_at_index;
            fn of(self, node: ActorId) -> u16 => group_of_node;
            fn place(self, node: ActorId) -> u16 => index_in_group;
            fn keeping(self, account: Account) -> u16 => group_storing;
            fn majority(self) -> usize => majority_size;
        }
        impl LeaderCache {
            fn heard(&mut self, leader: ActorId, groups: GroupLayout) => record_leader;
            fn turn(&mut self, group: u16, groups: GroupLayout) => try_next_replica;
        }
    } };
    (spanner::invariants) => { sim::renamed! {
        impl Invariant {
            Atomic => Atomicity;
            Stays => SnapshotReadsAreRepeatable;
            Rise => WriteTimestampsIncrease;
            Waits => SometimesSafeTimeWait;
            Inherited => SometimesLeaderInheritsPreparedTransaction;
            Wounded => SometimesWoundWaitAbort;
            Aborted => SometimesPreparedTransactionAborts;
            Leads => SometimesLeaderReelection;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (spanner::leader) => { sim::renamed! {
        impl Leader {
            fn begin(base: &mut ReplicaCore, context: &mut Context<'_>) -> Self => from_election_win;
            fn manager(&self) -> &TransactionManager => transaction_manager;
            fn lease(&self) -> Time => lease_expiry;
            fn on_stored(&mut self, from: ActorId, length: u64, sent_at: Time, context: &Context<'_>) => on_append_ack;
            fn on_lacks(&mut self, from: ActorId, first_missing: u64) => on_missing_records;
            fn beat(&mut self, base: &ReplicaCore, context: &mut Context<'_>) => send_heartbeat;
            fn on_wanted(&mut self, request: Message, base: &mut ReplicaCore, context: &mut Context<'_>) => on_transaction_message;
            fn rang(&mut self) => on_timestamp_wait_timer;
            fn go_on(&mut self, base: &mut ReplicaCore, context: &mut Context<'_>) => perform_pending_leader_work;
        }
    } };
    (spanner::log) => { sim::renamed! {
        use Record => LogRecord;
        use Write => DiskRecord;
        struct Disk => DurableState;
        impl DurableState {
            fn since(&self, from: u64) -> Arc<[LogRecord]> => records_from;
            fn settles(&self, txn: &TransactionAttempt) -> bool => has_unapplied_decision;
            fn committed(&self, primary: Account, txn: &TransactionAttempt) -> Option<Time> => commit_timestamp_of;
        }
    } };
    (spanner::message) => { sim::renamed! {
        use Cells => LedgerEntriesByAccount;
        use Answer => AttemptResponse;
        struct Wish => CommitRequest;
        impl AttemptResponse { Held => LocksReleased; }
    } };
    (spanner::replica) => { sim::renamed! {
        struct Standing => Candidacy;
        impl Replica {
            fn base(&self) -> &ReplicaCore => core;
            fn leads(&self) -> Option<&Leader> => as_leader;
        }
    } };
    (spanner::replica_core) => { sim::renamed! {
        struct Reader => PendingRead;
        struct Base => ReplicaCore;
        impl ReplicaCore {
            fn write(&mut self, write: DiskRecord, context: &mut Context<'_>) => persist;
            fn append(&mut self, record: LogRecord, context: &mut Context<'_>) => append_record;
            fn apply(&mut self, chosen_count: u64, is_leader: bool, context: &mut Context<'_>) => apply_chosen_records;
            fn look(&mut self, reader: PendingRead, context: &mut Context<'_>) => serve_or_queue_read;
            fn answer(&mut self, context: &mut Context<'_>) => serve_reads_within_safe_time;
            fn comes(&self, context: &Context<'_>) -> Option<sim::Span> => time_until_read_servable;
            fn waiting(&self) -> usize => pending_read_count;
        }
    } };
    (spanner::settings) => { sim::renamed! {
        use Looks => ReadMode;
        impl ReadMode { Now => Strong; Past => Stale; }
        impl Settings {
            fn groups(&self) -> GroupLayout => group_layout;
            fn habits(&self) -> WorkloadMix => workload_mix;
            fn now(&self, wall: Time) -> TimeInterval => truetime_interval;
            fn crystal(&self, draw: &mut KeyedRng) -> InherentClockError => random_clock_error;
            fn recovery(&self) -> Span => recovery_time_bound;
            fn is_timely(&self) -> bool => timeouts_allow_progress;
        }
    } };
    (spanner::store) => { sim::renamed! {
        struct Store => MultiVersionStore;
        impl MultiVersionStore {
            fn rows(&self) -> impl DoubleEndedIterator<Item = (Account, &[Version])> => versions_by_account;
            fn at(&self, time: Time, accounts: &[Account]) -> Arc<[(Account, LedgerEntries)]> => snapshot_at;
        }
    } };
    (spanner::transaction_manager) => { sim::renamed! {
        struct Term => LeaderTerm;
        use Phase => TransactionPhase;
        struct Open => OpenTransaction;
        struct Manager => TransactionManager;
        impl TransactionPhase { Waits => WaitingForLocks; Holds => HoldingLocks; }
        impl OpenTransaction { fn claim(&self) -> &LockSet => lock_set; }
        impl TransactionManager {
            fn open(&self) -> impl Iterator<Item = (&TransactionAttempt, &OpenTransaction)> => open_transactions;
            fn go_on(&mut self, term: LeaderTerm, base: &mut ReplicaCore, context: &mut Context<'_>) -> Option<Span> => advance_open_transactions;
        }
    } };
    (spanner::txn) => { sim::renamed! {
        struct Txn => TransactionAttempt;
        struct Claim => LockSet;
        use Books => BalanceChanges;
        struct Part => PreparedParticipantState;
        impl LockSet { fn meets(&self, other: &Self) -> bool => conflicts_with; }
    } };
    (two_phase) => { sim::renamed! {
        use TwoPhase => TwoPhaseCommit;
        impl Actor { fn log(&self) -> Option<(&TransactionLog, u64)> => log_with_durable_len; }
        impl Timer {
            Decide => DecisionTimeout;
            Resend => ResendCommit;
            Ask => InquireOutcome;
            Idle => PrepareTimeout;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (two_phase::coordinator) => { sim::renamed! {
        struct Share => ParticipantProgress;
        use Phase => TransactionPhase;
        struct Open => OpenTransaction;
        impl TransactionPhase { Working => Executing; }
        impl Coordinator {
            fn disk(&self) -> &WriteAheadLog<TransactionLog> => write_ahead_log;
            fn open(&self) -> &SortedMap<TransactionId, OpenTransaction> => open_transactions;
            fn life(&self) -> u32 => incarnation;
        }
    } };
    (two_phase::fact) => { sim::renamed! {
        impl AbortCause { Idle => PrepareTimedOut; Again => PrepareForLostWork; Patience => TimedOutInDoubt; }
    } };
    (two_phase::invariants) => { sim::renamed! {
        impl Invariant {
            Atomic => Atomicity;
            Conservation => MoneyConserved;
            Strict => StrictSerializability;
            Yes => YesVoteIsBinding;
            Ok => AcknowledgedCommitIsDurable;
            Overdrawn => NoAccountOverdrawn;
            Locks => NoOrphanedLocks;
            Ends => InDoubtResolved;
            Gone => SometimesCoordinatorCrashUndecided;
            Blocked => SometimesInDoubtBlocking;
            DoubtSurvives => SometimesInDoubtAfterRestart;
            DecisionSurvives => SometimesCommitResend;
            Presumed => SometimesPresumedAbort;
            Helped => SometimesOutcomeLearnedFromPeer;
            Died => SometimesWaitDieAbort;
            Waited => SometimesLockWait;
            NotEnough => SometimesInsufficientFunds;
            No => SometimesParticipantVotedNo;
            Retry => SometimesDuplicateRequest;
            LostRecord => SometimesUnsyncedRecordLoss;
            GaveUp => SometimesClientGivesUp;
            Audit => SometimesSuccessfulAudit;
        }
    } };
    (two_phase::locks) => { sim::renamed! {
        use Mode => LockMode;
        struct Claim => LockRequest;
        use Attempt => AcquireResult;
        struct Locks => LockTable;
        impl AcquireResult { Held => Granted; }
        impl LockTable {
            fn restore(&mut self, account: Account, claim: LockRequest) => grant_without_conflict_check;
            fn release(&mut self, id: TransactionId) => release_all;
        }
    } };
    (two_phase::log) => { sim::renamed! {
        struct Change => BalanceChange;
        use Record => LogRecord;
        struct Unfinished => UnacknowledgedCommit;
        struct Prepared => PreparedTransaction;
        struct Log => TransactionLog;
        impl LogRecord { fn id(&self) -> Option<TransactionId> => transaction_id; }
        impl TransactionLog {
            fn is_settled(&self, id: TransactionId) -> bool => is_finished_everywhere;
            fn moved(&self) -> impl Iterator<Item = (Account, Coins)> => written_balances;
        }
    } };
    (two_phase::message) => { sim::renamed! {
        use Order => BankRequest;
        impl BankRequest { Audit => AuditBalances; }
        impl Vote { Read => ReadOnly; }
    } };
    (two_phase::settings) => { sim::renamed! {
        use Deadlocks => DeadlockPolicy;
        impl DeadlockPolicy { TimeOut => WaitUntilTimeout; }
        impl Settings {
            fn branches(&self) -> AccountPlacement => account_placement;
            fn exchange(&self) -> Span => max_message_exchange_time;
            fn keeps_up(&self) -> bool => nodes_can_keep_up;
            fn doubt(&self) -> Span => max_time_in_doubt;
        }
    } };
    (two_phase::shard) => { sim::renamed! {
        use Stage => ParticipantStage;
        struct Task => ParticipantTransaction;
        impl ParticipantStage { Waiting => WaitingForLock; Active => Executed; }
        impl Shard {
            fn disk(&self) -> &WriteAheadLog<TransactionLog> => write_ahead_log;
            fn tasks(&self) -> &SortedMap<TransactionId, ParticipantTransaction> => transactions;
            fn orphaned_lock(&self) -> Option<(Account, TransactionId)> => find_orphaned_lock;
            fn held_up(&self) -> (u64, u64) => blocked_transaction_counts;
        }
    } };
    (two_phase::transaction) => { sim::renamed! {
        struct Age => WaitDiePriority;
        use Part => ParticipantOperation;
        fn parts(order: BankRequest, branches: &AccountPlacement) -> SortedMap<ActorId, ParticipantOperation> => split_by_shard;
        impl TransactionId { fn version(self) -> u64 => log_record_colour_index; }
        impl ParticipantOperation { Read => ReadAllAccounts; fn writes(self) -> bool => is_write; }
    } };
}

pub(crate) use aliases;
