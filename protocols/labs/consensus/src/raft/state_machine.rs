//! What every node does with committed entries: it applies them in order (§5.3), and skips duplicate
//! requests (§8).

use super::display::narrate;
use super::node::{Role, WaitingClient};
use super::{ClientResponse, Context, Entry, EntryId, EntryPayload, Fact, LogIndex, RaftNode};
use crate::store::{ClientCommand, Response};
use sim::prelude::*;

impl RaftNode {
    /// Advances the commit index to `index`, applies the newly committed entries, and responds to the clients
    /// that are waiting for them.
    pub(super) fn commit_and_apply(&mut self, index: LogIndex, context: &mut Context<'_>) {
        let before = std::mem::replace(&mut self.commit_index, index);
        context.report_fact(narrate::committed_fact(self, before));
        self.apply_committed(context);
        self.on_config_committed(before, context); // Extension: membership.
        self.serve_ready_reads(context); // Extension: reads.
    }

    fn apply_committed(&mut self, context: &mut Context<'_>) {
        // Every node applies the same entries in the same order, and so reaches the same state. It stops at
        // the commit index, because applying cannot be undone (§5.3; figure 2, All Servers).
        while self.last_applied < self.commit_index {
            let index = self.last_applied.next();
            let Some(Entry { term, payload }) = self.durable_state.log.get(index).cloned() else { break };
            self.last_applied = index;
            if let EntryPayload::Command(command) = payload {
                self.apply_command(EntryId { term, index }, &command, context);
            }
        }
        context.report_fact(Fact::Applied { index: self.last_applied });
    }

    /// Applies a command unless it is a duplicate, so that a request takes effect once however often it is in the log (§8).
    /// Then responds to the client that is waiting for the entry, if there is one.
    fn apply_command(&mut self, entry: EntryId, command: &ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, .. } = *command;
        // A retry can be appended before the original is applied, so `try_answer_retry` is not enough.
        // The session table is part of the replicated state, so all nodes skip the same entries (Ongaro 2014,
        // §6.3).
        let cached = self.cached_response(client, sequence, context);
        if let Some(response) = &cached {
            context.rule("apply", narrate::skips_duplicate(client, sequence));
            context.report_fact(Fact::Deduplicated { client, late: *response == Response::Superseded });
        } else if let Some(sentence) = narrate::missed_duplicate(self, entry.index, command, context) {
            context.rule("apply", sentence);
            context.concerns(&(entry, command));
        }
        let is_duplicate = cached.is_some();
        let response = cached.unwrap_or_else(|| self.store.apply(command));

        // Only the leader that received the request responds. If it was deposed, the client retries.
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(waiting) = leader.waiting.remove(&entry.index) else {
            if !is_duplicate && response == Response::Done {
                context.rule("apply", narrate::applies_write(entry, command));
                context.concerns(&(entry, command));
            }
            return;
        };
        let client = waiting.client;
        leader.acknowledged = leader.acknowledged.max(entry.index);
        context.rule("apply", narrate::responds(entry, client));
        context.concerns(&(entry, command));
        if response == Response::Done {
            context.report_fact(narrate::acknowledged_fact(client, entry, command));
        }
        waiting.reply(ClientResponse::Response(response), context);
    }

    /// Looks up the response to an already applied request in the session table.
    fn cached_response(&self, client: ActorId, sequence: u64, context: &Context<'_>) -> Option<Response> {
        // Pothole: without sessions, a retry looks like a new request and takes effect again.
        let has_sessions = !context.settings().potholes.no_sessions;
        if has_sessions { self.store.cached_response(client, sequence) } else { None }
    }

    /// Repeats the response to a request that has already been applied, and returns whether it did. A client
    /// retries if its response is lost, and the operation must not take effect again (§8).
    pub(super) fn try_answer_retry(&self, requester: WaitingClient, context: &mut Context<'_>) -> bool {
        let WaitingClient { client, sequence } = requester;
        let Some(response) = self.cached_response(client, sequence, context) else { return false };
        context.rule("request", narrate::answers_from_session(client, sequence));
        context.report_fact(Fact::Deduplicated { client, late: response == Response::Superseded });
        requester.reply(ClientResponse::Response(response), context);
        true
    }
}
