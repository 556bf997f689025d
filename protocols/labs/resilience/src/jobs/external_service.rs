//! The external payment and email services. Their actions cannot be undone, and are recorded in their ledgers.
//!
//! The payment service deduplicates by idempotency key, and stores the key atomically with the payment. The email service does
//! not deduplicate.

use super::store::LedgerEntry;
use super::{Activity, Context, DiskWrite, DurableJobStore, Event, Fact, IdempotencyKey, JobId, Message};
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct ExternalService {
    /// True for the payment service, false for the email service.
    is_payment_service: bool,
    /// The ledger, including writes that are not durable yet.
    store: DurableJobStore,
    unsynced_writes: UnsyncedWrites,
}

impl ExternalService {
    pub fn start(is_payment_service: bool, store: &DurableJobStore, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Serves { pays: is_payment_service });
        Self { is_payment_service, store: store.clone(), unsynced_writes: UnsyncedWrites::default() }
    }

    pub fn is_payment_service(&self) -> bool {
        self.is_payment_service
    }

    pub fn store(&self) -> &DurableJobStore {
        &self.store
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let (from, message) = match event {
            Event::Message { from, message } => (from, message),
            Event::Synced(sync) => return self.unsynced_writes.on_synced(sync),
            _ => return,
        };
        let answer = match message {
            Message::Use { key, call } => {
                Message::Used { key, call, known: !self.execute_unless_duplicate_payment(key, call, context) }
            }
            Message::Ledger { number, page } => {
                let jobs: Vec<JobId> = self.store.ledger_page(page).iter().map(|line| line.key.job).collect();
                Message::LedgerPage { number, jobs: jobs.into() }
            }
            _ => return,
        };
        self.unsynced_writes.send_after_sync(from, answer, context);
    }

    /// Makes the payment or sends the email, and records it in the ledger. Returns false, without charging, for a payment whose
    /// idempotency key is already in the ledger. Emails are never deduplicated.
    fn execute_unless_duplicate_payment(
        &mut self,
        key: IdempotencyKey,
        call: Activity,
        context: &mut Context<'_>,
    ) -> bool {
        let job = key.job;
        let has_key = |entry: &LedgerEntry| entry.key == key;
        if self.is_payment_service && self.store.ledger_page(job.ledger_page()).iter().any(has_key) {
            context.rule("pay", || {
                format!("does not charge again, because the idempotency key {key} is in its ledger")
            });
            context.report_fact(Fact::Deduplicated { job });
            return false;
        }
        let write = DiskWrite::Book(key, call);
        self.store.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
        let times = self.store.activity_execution_count(job, call);
        if self.is_payment_service {
            context.rule("pay", || {
                format!("charges for “{job}”, because the idempotency key {key} is not in its ledger")
            });
            context.report_fact(Fact::Pays { job, times });
        } else {
            context.rule("email", || {
                format!("carries out “{call}” for “{job}” without checking for duplicates")
            });
            context.report_fact(Fact::Mails { job, whom: call, times });
        }
        true
    }
}
