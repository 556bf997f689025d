//! The store: holds the list and fences off stale lock holders.
//!
//! A holder cannot know that it still has the lock, because it may have paused since it checked, and the lock
//! service cannot stop requests in flight. Every request, including a read, therefore carries a fencing
//! token, and the store rejects any token lower than the highest it has seen (Burrows, “The Chubby lock
//! service”, OSDI 2006, section 2.4: sequencers). Clients also number their requests, so a duplicate write is
//! applied once and an earlier write never follows a later one.

use super::message::StoreResponse;
use super::{
    Caveat, Context, Event, Fact, LockCredential, Message, RejectionReason, Settings, ShoppingList,
    StoreRequest, StoreTokenCheck,
};
use sim::prelude::*;

/// The state that a node keeps on disk. The lock service and the store share this type but use different fields. The lock service
/// uses `given` and `holder`, and the store uses `book`.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    /// The last fencing token that the lock service issued. Other nodes leave this at 0.
    pub given: u64,
    /// The client that holds the lock, and when it requested the lock by its own clock. Its fencing token is `given`. Set only
    /// with the `durable_leases` setting.
    pub holder: Option<(ActorId, Time)>,
    /// The store's list and fencing state.
    pub book: StoreState,
}

#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// The lock service's record that it has issued this fencing token. After a restart, it continues from the last one recorded.
    Given(u64),
    /// The store served `client`'s request with sequence number `number`. `newest` is the highest fencing token that the store
    /// has seen. `list` is the new list, or `None` if the request was a read.
    Served { client: ActorId, number: u64, newest: u64, list: Option<ShoppingList> },
    /// The lock's new holder and the time of its request, or `None` if the lock is now free. Written only with the
    /// `durable_leases` setting.
    LockHolder(Option<(ActorId, Time)>),
}

impl Durable {
    /// Updates this state with one record written to disk.
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Given(token) => self.given = *token,
            DiskRecord::LockHolder(holder) => self.holder = *holder,
            DiskRecord::Served { client, number, newest, list } => {
                self.book.newest = *newest;
                self.book.last_served_request_by_client.insert(*client, (*number, list.is_some()));
                if let Some(list) = list {
                    self.book.list = list.clone();
                }
            }
        }
    }
}

/// The store's state: the list, the fencing high-water mark and each client's last request.
#[derive(Clone, Debug, Default, Serialize)]
pub struct StoreState {
    pub list: ShoppingList,
    /// The highest fencing token seen.
    pub newest: u64,
    /// For each client, the sequence number of its last served request, and whether that request was a write.
    last_served_request_by_client: SortedMap<ActorId, (u64, bool)>,
}

/// The store's decision on a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FencingDecision {
    Serve,
    /// A duplicate of a write that has already been applied.
    DuplicateWrite,
    /// The client has since sent a newer request.
    SupersededRequest,
    Refuse(RejectionReason),
}

impl StoreState {
    /// Decides how the store handles `client`'s `request`. A request whose sequence number is below the client's last served one
    /// is superseded, and a repeat of its last write is a duplicate. Any other request is served or refused according to
    /// `credential`.
    pub fn fencing_decision(
        &self,
        client: ActorId,
        request_number: u64,
        credential: &LockCredential,
        request: &StoreRequest,
        settings: &Settings,
    ) -> FencingDecision {
        use FencingDecision::{DuplicateWrite, Refuse, Serve, SupersededRequest};
        match self.last_served_request_by_client.get(&client) {
            Some((last, _)) if request_number < *last => SupersededRequest,
            Some((last, true)) if request_number == *last => DuplicateWrite,
            _ => self.rejection_reason(credential, request, settings).map_or(Serve, Refuse),
        }
    }

    fn rejection_reason(
        &self,
        credential: &LockCredential,
        request: &StoreRequest,
        settings: &Settings,
    ) -> Option<RejectionReason> {
        let is_write = matches!(request, StoreRequest::Write { .. });
        let newer = |lock: u64| (lock < self.newest).then_some(RejectionReason::Newer(self.newest));
        let token = match credential {
            _ if !settings.store_checks_token(is_write) => return None,
            _ if settings.store == StoreTokenCheck::Fencing => return newer(credential.fencing_token()),
            LockCredential::Token(token) if token.has_valid_signature() => token,
            _ => return Some(RejectionReason::ForgedToken),
        };
        let mut caveats = token.caveats().iter().filter(|_| !settings.potholes.ignore_caveats);
        caveats.find_map(|caveat| match caveat {
            Caveat::Lock(lock) => newer(*lock),
            Caveat::ReadOnly => is_write.then_some(RejectionReason::ReadOnlyToken),
        })
    }

    /// Builds the record that the store writes to disk after serving `client`'s `request`, which has sequence number `request_number`
    /// and carries `credential`.
    pub fn disk_record_for(
        &self,
        client: ActorId,
        request_number: u64,
        credential: &LockCredential,
        request: &StoreRequest,
        settings: &Settings,
    ) -> DiskRecord {
        let list = if let StoreRequest::Write { list, .. } = request { Some(list.clone()) } else { None };
        let seen = if settings.store_checks_token(list.is_some()) { credential.fencing_token() } else { 0 };
        DiskRecord::Served { client, number: request_number, newest: self.newest.max(seen), list }
    }
}

impl Settings {
    /// Whether the store checks the token on a write (`is_write` is true) or on a read.
    fn store_checks_token(&self, is_write: bool) -> bool {
        use StoreTokenCheck::{Fencing, SignedToken, Unchecked};
        match self.store {
            Fencing => !self.potholes.no_fencing && (is_write || !self.potholes.unfenced_reads),
            SignedToken => !self.potholes.trust_the_network,
            Unchecked => false,
        }
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct Store {
    /// The store's state, including writes that are not yet durable.
    state_including_unsynced: Durable,
    unsynced_writes: UnsyncedWrites,
    /// The highest token served since the last restart, whether or not it was recorded. Only explanations use it.
    #[serde(skip)]
    highest_served_token: u64,
}

impl Store {
    pub fn start(durable: &Durable) -> Self {
        Self {
            state_including_unsynced: durable.clone(),
            unsynced_writes: UnsyncedWrites::default(),
            highest_served_token: 0,
        }
    }

    pub fn state(&self) -> &StoreState {
        &self.state_including_unsynced.book
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, &message, context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            _ => {}
        }
    }

    /// Handles a client's read or write. Every response waits until the state that it depends on is durable. That includes
    /// rejections, because a rejected client starts over and relies on its old token never being accepted again.
    fn on_message(&mut self, client: ActorId, message: &Message, context: &mut Context<'_>) {
        let Message::Request { number, ref pass, ref ask } = *message else { return };
        let lock = pass.fencing_token();
        let answer = match self.state().fencing_decision(client, number, pass, ask, context.settings()) {
            FencingDecision::SupersededRequest => {
                return context.rule("fence", || {
                    format!("ignores stale request {number} because {client} has sent a newer one")
                });
            }
            FencingDecision::DuplicateWrite => {
                context.rule("fence", || {
                    format!("acknowledges {client}'s request {number} again without repeating the write")
                });
                context.report_fact(Fact::Duplicate { client });
                StoreResponse::Stored
            }
            FencingDecision::Refuse(refusal) => {
                context.rule("fence", || {
                    format!("rejects {client}'s request with token {lock}, because {refusal}")
                });
                context.report_fact(Fact::Refused { client, why: refusal });
                StoreResponse::Refused(refusal)
            }
            FencingDecision::Serve => {
                self.explain_serving(client, pass, ask, context);
                self.highest_served_token = self.highest_served_token.max(lock);
                let answer = self.execute_request(client, lock, ask, context);
                let write = self.state().disk_record_for(client, number, pass, ask, context.settings());
                self.state_including_unsynced.apply(&write);
                self.unsynced_writes.write_and_sync(write, context);
                answer
            }
        };
        self.unsynced_writes.send_after_sync(client, Message::Reply { number, answer }, context);
    }

    /// Explains why the store serves a request, and names any check that should have rejected it.
    fn explain_serving(
        &self,
        client: ActorId,
        credential: &LockCredential,
        request: &StoreRequest,
        context: &mut Context<'_>,
    ) {
        let is_write = matches!(request, StoreRequest::Write { .. });
        let is_checked = context.settings().store_checks_token(is_write);
        let has_tokens = context.settings().store != StoreTokenCheck::Unchecked;
        let fences_only_writes = context.settings().potholes.unfenced_reads;
        context.rule("fence", || {
            let (token, recorded) = (credential.fencing_token(), self.state().newest);
            let highest = recorded.max(self.highest_served_token);
            let kind = if is_write { "write" } else { "read" };
            let remark = match credential {
                _ if !has_tokens => {
                    return format!("serves {client}'s {kind} without checking a fencing token");
                }
                LockCredential::Token(it) if !it.has_valid_signature() => {
                    ", although the token's signature is invalid".to_owned()
                }
                LockCredential::Token(it) if is_write && it.caveats().contains(&Caveat::ReadOnly) => {
                    ", although the token has a read-only caveat".to_owned()
                }
                _ if fences_only_writes && is_checked && token < highest => {
                    format!(", which passes the check because token {highest} was never recorded")
                }
                _ if token < highest => format!(", although it has already served token {highest}"),
                _ if is_checked && token > recorded => ", which it records as the highest so far".to_owned(),
                _ if is_checked => format!("; the highest token recorded is {recorded}"),
                _ => ", which it neither checks nor records".to_owned(),
            };
            format!("serves {client}'s {kind} with token {token}{remark}")
        });
        context.concerns(&Fact::ListRead { client, lock: credential.fencing_token() });
    }

    fn execute_request(
        &self,
        client: ActorId,
        fencing_token: u64,
        request: &StoreRequest,
        context: &mut Context<'_>,
    ) -> StoreResponse {
        match request {
            StoreRequest::Read => {
                context.report_fact(Fact::ListRead { client, lock: fencing_token });
                StoreResponse::Shown(self.state().list.clone())
            }
            StoreRequest::Write { day, list } => {
                context.report_fact(Fact::WriteAccepted {
                    client,
                    text: request.label().into(),
                    lock: fencing_token,
                });
                let text = list.describe_erased_entries(&self.state().list, *day);
                if !text.is_empty() {
                    context.report_fact(Fact::LostUpdate { client, text });
                }
                StoreResponse::Stored
            }
        }
    }
}
