//! The state that leaders and followers share: the disk, the safe time, and the snapshot reads that are
//! waiting for it.

use super::{AttemptResponse, Context, DiskRecord, DurableState, Fact, LogRecord, Message, truetime_now};
use crate::household::Account;
use sim::prelude::*;

/// A pending snapshot read of `accounts` at timestamp `at`.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct PendingRead {
    pub client: ActorId,
    /// The sequence number that the client gave this read attempt.
    pub number: u64,
    /// The timestamp of the snapshot to read.
    pub at: Time,
    pub accounts: Arc<[Account]>,
}

/// The state that a replica has in every role: its log, its safe time and the reads that are waiting.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ReplicaCore {
    /// The durable state, including writes that are not yet synced.
    pub disk: DurableState,
    pub unsynced: UnsyncedWrites,
    /// The highest timestamp that this replica has assigned to a transaction or declared safe to read at. Every timestamp that it
    /// assigns afterwards is higher.
    pub last: Time,
    /// The safe time (section 4.1.3 of the Spanner paper). Every write with a timestamp up to this one has been applied here, so
    /// the replica can serve reads up to it.
    pub safe: Time,
    pending_reads: Vec<PendingRead>,
}

impl ReplicaCore {
    pub fn new(disk: &DurableState) -> Self {
        Self { disk: disk.clone(), ..Self::default() }
    }

    /// Applies `write` to the in-memory copy of the durable state, writes it to disk and starts a sync, without waiting for the
    /// sync.
    pub fn persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.disk.apply(&write);
        self.unsynced.write_and_sync(write, context);
    }

    /// Appends a record to the log. Only the leader calls this.
    pub fn append_record(&mut self, record: LogRecord, context: &mut Context<'_>) {
        let (ballot, from) = (self.disk.accepted, self.disk.log.len());
        self.persist(DiskRecord::Append { ballot, from, records: [record].into() }, context);
    }

    /// Applies any of the first `chosen_count` log records that have not been applied yet. They must all be chosen, that is,
    /// committed by Paxos. If `is_leader` is set, each one is also reported in the trace.
    pub fn apply_chosen_records(&mut self, chosen_count: u64, is_leader: bool, context: &mut Context<'_>) {
        while self.disk.applied < chosen_count
            && let Some(record) = self.disk.log.get(self.disk.applied).cloned()
        {
            if is_leader {
                self.trace_applied_record(&record, context);
            }
            let write = DiskRecord::Apply(self.disk.applied + 1);
            self.disk.apply(&write);
            context.write(write);
        }
    }

    fn trace_applied_record(&self, record: &LogRecord, context: &mut Context<'_>) {
        use LogRecord::{Commit, Prepare, Settle};
        let (txn, books, at) = match record {
            Prepare { txn, part } => {
                return context.report_fact(Fact::Prepared { txn: txn.clone(), at: part.at });
            }
            Settle { txn, at: None } => return context.report_fact(Fact::Drops { txn: txn.clone() }),
            Settle { txn, at: Some(at) } => match self.disk.store.prepared.get(txn) {
                Some(part) => (txn, &part.books, *at),
                None => return,
            },
            Commit { txn, books, at } => (txn, books, *at),
        };
        for &(account, amount) in books.iter() {
            context.report_fact(Fact::Applied { account, txn: txn.clone(), amount, at });
        }
    }

    // --- snapshot reads ---

    /// Serves a snapshot read, or queues it until its timestamp is safe. It replaces any earlier read from
    /// the same client.
    pub fn serve_or_queue_read(&mut self, reader: PendingRead, context: &mut Context<'_>) {
        if self.pending_reads.contains(&reader) {
            return;
        }
        let PendingRead { client, at, .. } = reader;
        self.pending_reads.retain(|other| other.client != client);
        self.pending_reads.push(reader);
        self.serve_reads_within_safe_time(context);
        if self.pending_reads.iter().any(|reader| reader.client == client) {
            let safe = self.safe;
            context.report_fact(Fact::ReadDelayed { client, at, safe });
            context.rule("read", || format!("delays the read from {client}, because its timestamp ({at}) is after the safe time ({safe})"));
        }
    }

    /// Serves every queued read whose timestamp is at or before the safe time.
    pub fn serve_reads_within_safe_time(&mut self, context: &mut Context<'_>) {
        let safe = self.safe;
        let servable = self.pending_reads.extract_if(.., |reader| reader.at <= safe);
        for PendingRead { client, number, at, accounts } in servable {
            for account in accounts.iter() {
                context.report_fact(Fact::ReadServed { account: *account, client, at });
            }
            context.rule("read", || format!("serves {client}'s read of {}, because its timestamp ({at}) is not after the safe time ({safe}){}", join_as_prose_list(accounts.iter()), describe_omitted_write(&self.disk, at, &accounts).unwrap_or_default()));
            let answer = AttemptResponse::Seen { cells: self.disk.store.snapshot_at(at, &accounts) };
            context.send(client, Message::Reply { number, answer });
        }
    }

    /// How long until the next queued read stops being in the future, that is, until `TT.now().latest` reaches its timestamp.
    /// Returns `None` if no queued read has a future timestamp.
    pub fn time_until_read_servable(&self, context: &Context<'_>) -> Option<sim::Span> {
        let latest = truetime_now(context).latest;
        let ahead = self.pending_reads.iter().map(|reader| reader.at).filter(|at| *at > latest);
        ahead.min().map(|at| at.since(latest))
    }

    /// The number of reads waiting for the safe time.
    pub fn pending_read_count(&self) -> usize {
        self.pending_reads.len()
    }
}

/// A clause that names a write to `accounts` that this replica knows of, but that a read at timestamp `at` does not return.
fn describe_omitted_write(disk: &DurableState, at: Time, accounts: &[Account]) -> Option<String> {
    let mut prepared = disk.store.prepared.iter();
    if let Some((txn, part)) =
        prepared.find(|(_, it)| it.books.iter().any(|(account, _)| accounts.contains(account)))
    {
        return Some(format!(
            "; the result omits transaction “{txn}”, prepared at timestamp {} and still pending here",
            part.at
        ));
    }
    let versions = accounts.iter().flat_map(|account| disk.store.versions(*account));
    // A follower may have logged a commit that it has not applied yet.
    let logged = disk.log.iter().skip(disk.applied as usize).filter_map(|record| match record {
        LogRecord::Commit { txn, books, at } if books.iter().any(|(it, _)| accounts.contains(it)) => {
            Some((txn.to_string(), *at))
        }
        _ => None,
    });
    let (txn, later) = versions.map(|it| (it.txn.to_string(), it.at)).chain(logged).find(|it| it.1 > at)?;
    Some(format!("; the result omits transaction “{txn}”, whose timestamp ({later}) is later"))
}
