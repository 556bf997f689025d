//! The look-aside cache. A change invalidates an entry, and the client that misses it fills it under a lease (Nishtala et al.
//! 2013, section 3.2.1).

use super::follower::ChangeLogFollower;
use super::{Context, DocumentId, Event, Fact, Message, ServiceKind, Timer, VersionedRow};
use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct Cache {
    pub follower: ChangeLogFollower,
    cached_row_by_document: SortedMap<DocumentId, VersionedRow>,
    /// For each missing document that a client is fetching: the ID of its lease (the permission to cache the result),
    /// and when the lease was granted, on the cache's clock.
    fill_leases: SortedMap<DocumentId, (u64, Time)>,
    /// The ID of the most recently granted lease. IDs are unique across restarts, so a fill from before a crash matches
    /// no new lease.
    last_lease_id: u64,
    /// The highest version of each document that the store has announced. With the injected bug `non_atomic_version`, the
    /// cache accepts any fetched row that is at least this new, instead of checking the client's lease.
    newest_version_by_document: SortedMap<DocumentId, u64>,
}

impl Cache {
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let follower = ChangeLogFollower::start(ServiceKind::Cache, context);
        let (cached_row_by_document, fill_leases, newest_version_by_document) = Default::default();
        let last_lease_id = recovery.first_request_number();
        Self { follower, cached_row_by_document, fill_leases, last_lease_id, newest_version_by_document }
    }

    pub fn cached_row(&self, document: DocumentId) -> Option<&VersionedRow> {
        self.cached_row_by_document.get(&document)
    }

    /// Returns true if a client was granted a lease (the permission to fetch `document` and cache it) that has been
    /// neither used nor revoked. An expired lease still counts.
    pub fn has_outstanding_lease(&self, document: DocumentId) -> bool {
        self.fill_leases.contains_key(&document)
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Poll) => self.follower.poll_store_for_changes(context),
            Event::Message { from, message } => match message {
                Message::Lookup { number, document } => self.on_read(from, number, document, context),
                Message::Fill { document, row, lease } => self.try_fill(document, row, lease, context),
                Message::Publish { document, row } => self.invalidate(document, &row, context),
                Message::Changes { asked, after, upto, rows }
                    if self.follower.advance_position_unless_gap(asked, after, upto, context) =>
                {
                    rows.iter().for_each(|(document, row)| self.invalidate(*document, row, context));
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn on_read(&mut self, client: ActorId, request_id: u64, document: DocumentId, context: &mut Context<'_>) {
        if !self.follower.admit_read(client, request_id, context) {
            return;
        }
        if let Some(row) = self.cached_row(document).cloned() {
            let version = row.version;
            context.rule("lookup", || format!("serves {client} the cached version {version} of {document}"));
            return context.send(client, Message::Found { number: request_id, source: document, row });
        }
        let (now, settings) = (context.monotonic_time(), context.settings());
        let granted_at = self.fill_leases.get(&document).map(|(_, at)| *at);
        if granted_at.is_some_and(|at| now.since(at) < settings.lease_ttl) && !settings.potholes.no_lease {
            context.rule("lookup", || {
                format!("tells {client} to wait, because a lease on {document} is still outstanding")
            });
            return context.send(client, Message::Wait { number: request_id });
        }
        self.last_lease_id += 1;
        self.fill_leases.insert(document, (self.last_lease_id, now));
        context.report_fact(Fact::Leases { document, client });
        context.rule("lookup", || {
            let lease = strip_incarnation_bits(self.last_lease_id);
            format!("gives {client} lease {lease} to fetch {document}, which is not cached")
        });
        context.send(client, Message::Miss { number: request_id, lease: self.last_lease_id });
    }

    /// Caches the `row` that a client fetched from the store, if `lease` still identifies its permission to do so. A
    /// change to the document revokes that lease, because the fetched row may then be stale.
    fn try_fill(&mut self, document: DocumentId, row: VersionedRow, lease: u64, context: &mut Context<'_>) {
        if self.cached_row(document) == Some(&row) {
            return context.rule("fill", || format!("already has this version of document {document}"));
        }
        let potholes = context.settings().potholes;
        let newest_version = self.newest_version_by_document.get(&document).copied().unwrap_or_default();
        let has_lease = self.fill_leases.get(&document).is_some_and(|(held, _)| *held == lease);
        let is_accepted = if potholes.non_atomic_version {
            row.version >= newest_version
        } else {
            potholes.no_lease || has_lease
        };
        context.rule("fill", || {
            let decision = if is_accepted { "caches" } else { "refuses to cache" };
            let reason = if potholes.non_atomic_version {
                format!("because the newest version that it has heard of is {newest_version}")
            } else if potholes.no_lease && !has_lease {
                "although the client's lease is no longer valid".to_owned()
            } else {
                let validity = if is_accepted { "still" } else { "no longer" };
                format!("because lease {} is {validity} valid", strip_incarnation_bits(lease))
            };
            format!("{decision} version {} of {document} ({row}), {reason}", row.version)
        });
        context.concerns(&document);
        let text = row.to_string().into();
        if !is_accepted {
            return context.report_fact(Fact::FillRejected { document, text });
        }
        context.report_fact(Fact::Cached { document, text });
        self.fill_leases.remove(&document);
        self.cached_row_by_document.insert(document, row);
    }

    /// Evicts a changed document and revokes its lease, because a fetch in progress may have read the old version.
    fn invalidate(&mut self, document: DocumentId, changed_row: &VersionedRow, context: &mut Context<'_>) {
        let version = changed_row.version;
        let newest = self.newest_version_by_document.entry(document).or_default();
        *newest = version.max(*newest);
        let is_up_to_date = self.cached_row(document).is_some_and(|row| row.version >= version);
        if context.settings().potholes.non_atomic_version && is_up_to_date {
            return context.rule("invalidate", || format!("skips invalidating document {document}, because the cached version number is already up to date"));
        }
        context.rule("invalidate", || {
            format!("discards any entry and lease for {document}, which changed in version {version}")
        });
        self.fill_leases.remove(&document);
        if self.cached_row_by_document.remove(&document).is_some() {
            context.report_fact(Fact::Invalidated { document });
        }
    }
}
