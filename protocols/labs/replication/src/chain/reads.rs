//! CRAQ reads from any replica (Terrace and Freedman 2009, section 2.3). A replica returns its newest version if that is
//! committed. Otherwise it asks the tail or primary for the commit position and returns the newest committed version.

use super::settings::ReadPolicy;
use super::{ClientResponse, Context, Fact, Message, Server};
use crate::caller::ReplyTo;
use sim::prelude::*;

/// A read that is waiting for the tail or primary to report its commit position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PendingRead {
    client: ActorId,
    request_id: u64,
    key: Arc<str>,
    /// The ID of the query for the commit position that was issued for this read. The response to that query or any later one can
    /// complete the read.
    version_query_id: u64,
}

impl Server {
    /// Returns true if the server may serve reads: it is an up-to-date member with a valid lease.
    fn can_serve_reads(&self, context: &Context<'_>) -> bool {
        context.settings().potholes.no_read_lease
            || self.is_up_to_date_member(context.me()) && context.monotonic_time() < self.lease_expires_at
    }

    fn is_up_to_date_member(&self, me: ActorId) -> bool {
        self.is_caught_up() && self.config().has_member(me)
    }

    /// Says why a correct server would refuse to serve reads, as a clause to append. It is empty if there is no such reason.
    fn describe_missing_lease(&self, context: &Context<'_>) -> String {
        let now = context.monotonic_time();
        let reason = if !self.config().has_member(context.me()) {
            "it has been removed"
        } else if !self.is_caught_up() {
            "it has not caught up since it was removed"
        } else if self.lease_expires_at == Time::ZERO {
            "it has had no lease since it restarted"
        } else if now >= self.lease_expires_at {
            &format!("its lease expired {} ago", now.since(self.lease_expires_at).rounded())
        } else {
            return String::new();
        };
        format!(", although {reason}")
    }

    fn quote_value(&self, key: &str, position: u64) -> String {
        self.log().value_as_of(key, position).map_or("no value".to_owned(), |value| format!("“{value}”"))
    }

    pub(super) fn on_get(&mut self, caller: ReplyTo, key: Arc<str>, context: &mut Context<'_>) {
        let (settings, ReplyTo { client, request_id }) = (context.settings(), caller);
        let committer = self.config().tail_or_primary(settings.topology);
        let decides_commits = committer == Some(context.me());
        let remote_committer = committer.filter(|_| !decides_commits);
        if !self.can_serve_reads(context) {
            if self.is_up_to_date_member(context.me()) {
                context.report_fact(Fact::NoLease);
                let ago = context.monotonic_time().since(self.lease_expires_at);
                context.rule("read", || {
                    format!("refuses {client}'s read, because its lease expired {} ago", ago.rounded())
                });
            } else {
                context.rule("read", || {
                    format!("refuses {client}'s read, because it is not an up-to-date member")
                });
            }
            return self.reply_to_client(caller, ClientResponse::Elsewhere(remote_committer), context);
        }
        let serves_reads = decides_commits || settings.reads == ReadPolicy::Any;
        if !serves_reads && !settings.potholes.no_read_lease {
            context.rule("read", || {
                format!("redirects {client}'s read, because only the tail or primary serves reads")
            });
            return self.reply_to_client(caller, ClientResponse::Elsewhere(committer), context);
        }
        let explains = context.is_replaying_for_explanation();
        let lapse = if explains { self.describe_missing_lease(context) } else { String::new() };
        context.simulate_processing_time(settings.read_time);
        let (newest, committed) = (self.log().last_write_position(&key), self.commit_position);
        let positions = || {
            if newest > committed {
                format!("write {newest} to the key is dirty, as its commit position is {committed}")
            } else {
                format!("it has received no later write to the key, and its commit position is {committed}")
            }
        };
        if context.settings().potholes.read_uncommitted {
            context.rule("read", || {
                let check = if newest > committed { ", without checking that it is committed" } else { "" };
                format!(
                    "returns its newest version ({}){check}: {}",
                    self.quote_value(&key, newest),
                    positions()
                )
            });
            context.concerns(&(client, &key));
            return self.reply_with_value(caller, &key, newest, context);
        }
        // If the newest version is committed, no newer committed version can exist elsewhere.
        let is_clean = committed >= if decides_commits { self.log_end_at_role_change } else { newest };
        if is_clean || !self.config().has_member(context.me()) {
            context.rule("read", || {
                let value = self.quote_value(&key, committed);
                format!("returns its committed version ({value}){lapse}: {}", positions())
            });
            context.concerns(&(client, &key));
            return self.reply_with_value(caller, &key, self.commit_position, context);
        }
        context.rule("read", || {
            format!("delays {client}'s read until it knows what is committed: {}", positions())
        });
        self.last_version_query_id += 1;
        let version_query_id = self.last_version_query_id;
        self.pending_reads.push(PendingRead { client, request_id, key, version_query_id });
        if let Some(judge) = remote_committer {
            context.report_fact(Fact::VersionQuery { client, judge });
        }
        self.send_version_query(context);
    }

    fn reply_with_value(&self, caller: ReplyTo, key: &str, as_of_position: u64, context: &mut Context<'_>) {
        let value = self.log().value_as_of(key, as_of_position).cloned();
        self.reply_to_client(caller, ClientResponse::Found(value), context);
    }

    pub(super) fn on_version_query(&self, from: ActorId, query_id: u64, context: &mut Context<'_>) {
        let (config, place) = (self.config().number, self.commit_position);
        if self.has_authoritative_commit_position(context) && self.can_serve_reads(context) {
            if context.is_replaying_for_explanation() {
                let lapse = self.describe_missing_lease(context);
                context.rule("read", || format!("tells {from} that the commit position is {place}{lapse}"));
            }
            self.send_after_sync(from, Message::Committed { config, ticket: query_id, place }, context);
        }
    }

    /// Asks the tail or primary for its commit position, or retransmits that query. Does nothing if no reads are waiting for the
    /// answer, or if this server is itself the tail or primary.
    pub(super) fn send_version_query(&self, context: &mut Context<'_>) {
        let Some(committer) = self.config().tail_or_primary(context.settings().topology) else { return };
        if committer != context.me() && !self.pending_reads.is_empty() {
            let which =
                Message::VersionQuery { config: self.config().number, ticket: self.last_version_query_id };
            self.send_after_sync(committer, which, context);
        }
    }

    /// Answers the pending reads once the tail or primary has reported its commit position, `committed`. It covers the reads that
    /// wait for the query `query_id` or an earlier one. They get the values as of `committed` or this server's own commit
    /// position, whichever is higher, since both are committed.
    pub(super) fn complete_pending_reads(
        &mut self,
        query_id: u64,
        committed: u64,
        context: &mut Context<'_>,
    ) {
        let max_position = committed.max(self.commit_position);
        let due: Vec<_> = self.pending_reads.extract_if(.., |it| it.version_query_id <= query_id).collect();
        for PendingRead { client, request_id, key, .. } in due {
            context.rule("read", || {
                let value = self.quote_value(&key, max_position);
                format!("returns {value} to {client}, because the commit position is {max_position}")
            });
            context.concerns(&(client, &key));
            self.reply_with_value(ReplyTo { client, request_id }, &key, max_position, context);
        }
    }
}
