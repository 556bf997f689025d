//! The sentences in which the app explains a node's decisions. Nothing here is part of the algorithm.
//!
//! A sentence is returned as a closure, which runs only when an event is being explained. The `Tell` and
//! `Blame` lines of `card.md` match these sentences literally.

use crate::dynamo::in_flight::CoordinatedRequest;
use crate::dynamo::message::{KeyRequest, StoreReason, format_versions};
use crate::dynamo::settings::QuorumMode;
use crate::dynamo::{ConflictResolution, Context, Dot, Key, MembershipView, VectorClock, VersionSet};
use sim::prelude::*;

// --- coordinator ---

impl CoordinatedRequest {
    /// Lists the nodes in a quorum, and points out those that are not replicas of the key.
    fn describe_responders(&self, counted: &[ActorId], is_strict: bool) -> String {
        let is_fallback = |node: &&ActorId| self.replica_requests.iter().all(|leg| leg.owner != **node);
        let (all, fallbacks) =
            (join_as_prose_list(counted), join_as_prose_list(counted.iter().filter(is_fallback)));
        match (fallbacks.is_empty(), is_strict) {
            (true, _) => all,
            (false, false) => {
                format!("{all}, counting {fallbacks} as a fallback because the quorum is sloppy")
            }
            (false, true) => {
                let owners = join_as_prose_list(self.replica_requests.iter().map(|leg| leg.owner));
                format!(
                    "{all}, counting {fallbacks} as a fallback although a strict quorum counts only {owners}"
                )
            }
        }
    }

    /// Lists the replicas that have not responded, or returns `None` if all have.
    fn list_silent_replicas(&self) -> Option<String> {
        let silent = self.replica_requests.iter().filter(|leg| !leg.owner_responded);
        Some(join_as_prose_list(silent.map(|leg| leg.owner))).filter(|list| !list.is_empty())
    }

    /// Says what each of the `counted` nodes returned for a read.
    fn describe_responses(&self, counted: &[ActorId]) -> String {
        let legs = self.replica_requests.iter().filter(|leg| counted.contains(&leg.node));
        join_as_prose_list(legs.filter_map(|leg| {
            let versions = leg.returned_versions.as_ref()?;
            let found = if versions.is_empty() { "no version" } else { &format!("“{versions}”") };
            Some(format!("{} has {found}", leg.node))
        }))
    }
}

pub(crate) fn forwards(owner: ActorId, request: &KeyRequest, owners: &[ActorId]) -> impl FnOnce() -> String {
    move || {
        let (key, owners) = (&request.key, join_as_prose_list(owners));
        format!("forwards the request to {owner}, because key “{key}” is stored on {owners}")
    }
}

pub(crate) fn coordinates_itself(request: &KeyRequest, owners: &[ActorId]) -> impl FnOnce() -> String {
    move || {
        let (key, owners) = (&request.key, join_as_prose_list(owners));
        format!(
            "coordinates the request itself, because it suspects every replica of key “{key}” \
             ({owners})"
        )
    }
}

pub(crate) fn creates_version(
    client: ActorId,
    request: &KeyRequest,
    dot: Dot,
    read: &VectorClock,
    past: &VectorClock,
    new_write_counter: Option<u64>,
) -> impl FnOnce() -> String {
    move || {
        let source = if new_write_counter.is_some() { "its own counter" } else { "the client" };
        let replaces = if past.is_empty() { "nothing".to_owned() } else { past.to_string() };
        let unread = join_as_prose_list(past.dots_missing_from(read));
        let lapse =
            if unread.is_empty() { "" } else { &format!(", although {client} had not read {unread}") };
        let label = request.label();
        format!(
            "takes the ID {dot} for “{label}” from {source}, and records that it supersedes \
             {replaces}{lapse}"
        )
    }
}

pub(crate) fn write_quorum<'a>(
    pending: &'a CoordinatedRequest,
    counted: &'a [ActorId],
    needed: u16,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let is_strict = context.settings().quorum == QuorumMode::Strict;
    move || {
        let text = &pending.label;
        let holders = pending.describe_responders(counted, is_strict);
        let rest = pending.list_silent_replicas().map(|rest| format!("; it does not wait for {rest}"));
        let rest = rest.unwrap_or_default();
        format!(
            "has a write quorum for “{text}”, because W = {needed} and it is confirmed by \
             {holders}{rest}"
        )
    }
}

pub(crate) fn read_quorum<'a>(
    pending: &'a CoordinatedRequest,
    counted: &'a [ActorId],
    needed: usize,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let is_strict = context.settings().quorum == QuorumMode::Strict;
    move || {
        let responders = pending.describe_responders(counted, is_strict);
        let found = pending.describe_responses(counted);
        format!("has a read quorum, because R = {needed} and it has the response of {responders}: {found}")
    }
}

pub(crate) fn skips_read_repair(node: ActorId, key: &Key) -> impl FnOnce() -> String {
    move || format!("finds that {node}'s copy of key “{key}” is stale, but does not repair it")
}

pub(crate) fn repairs(node: ActorId, entry: &VersionSet) -> impl FnOnce() -> String {
    move || format!("finds that {node}'s response lacks part of the merged result, “{entry}”")
}

pub(crate) fn retries_replica(node: ActorId, owner: ActorId) -> impl FnOnce() -> String {
    move || match node == owner {
        true => format!("resends the request to replica {node}"),
        false => format!("sends the request to the fallback node {node} instead of replica {owner}"),
    }
}

pub(crate) fn no_quorum(had: u16, needed: u16) -> impl FnOnce() -> String {
    move || format!("stops waiting at the deadline, with {had} of {needed} required for a quorum")
}

pub(crate) fn gives_up(pending: &CoordinatedRequest) -> impl FnOnce() -> String {
    move || {
        let silent = pending.list_silent_replicas().unwrap_or_default();
        format!("gives up on sending “{}” to {silent}, because its deadline has passed", pending.label)
    }
}

// --- replica ---

/// If `kept` lacks a version that vector clocks would have kept, says how the two are related, as a clause to append.
fn describe_discarded_version(own: &VersionSet, incoming: &VersionSet, kept: &VersionSet) -> Option<String> {
    let mut siblings = own.clone();
    siblings.merge(incoming, ConflictResolution::Siblings);
    let lost = siblings.versions().iter().find(|it| kept.dots().all(|dot| dot != it.dot))?;
    Some(match kept.dots().any(|dot| lost.past.contains(dot)) {
        true => format!(", although “{lost}” was written to replace it"),
        false => {
            let is_older = kept.versions().iter().all(|it| lost.stamp < it.stamp);
            let (age, dot) = (if is_older { "the older " } else { "" }, lost.dot);
            format!(", and discards {age}“{lost}” (version {dot}) although the writes are concurrent")
        }
    })
}

pub(crate) fn merges(
    current: &VersionSet,
    entry: &VersionSet,
    merged: &VersionSet,
    conflicts: ConflictResolution,
) -> impl FnOnce() -> String {
    move || {
        let by_time = conflicts == ConflictResolution::Cassandra;
        let describe = |entry: &VersionSet| match entry.newest_version() {
            Some(newest) if by_time => format!("{newest} (timestamp {})", newest.stamp),
            _ => format_versions(entry),
        };
        let basis = if by_time { "timestamps" } else { "vector clocks" };
        let (own, incoming) = (describe(current), describe(entry));
        let lapse = describe_discarded_version(current, entry, merged).unwrap_or_default();
        let compared = format!("the {basis} of its own {own} and the incoming {incoming}");
        format!("keeps “{merged}” after comparing {compared}{lapse}")
    }
}

pub(crate) fn skips_fsync(key: &Key, entry: &VersionSet) -> impl FnOnce() -> String {
    move || format!("treats “{entry}” as stored for key “{key}”, without waiting for fsync")
}

pub(crate) fn skips_tombstone(key: &Key, hint_owner: Option<ActorId>) -> impl FnOnce() -> String {
    move || {
        let hint = hint_owner.map(|owner| format!(" as a hint for {owner}"));
        format!("forgets key “{key}” instead of keeping a tombstone{}", hint.unwrap_or_default())
    }
}

pub(crate) fn accepts_as_new(
    from: ActorId,
    route: &str,
    key: &Key,
    entry: &VersionSet,
) -> impl FnOnce() -> String {
    move || {
        let arrival = format!("receives “{entry}” from {from} through {route}");
        format!("{arrival} and accepts it as new, because it has no record of key “{key}”")
    }
}

pub(crate) fn reads(key: &Key, entry: &VersionSet) -> impl FnOnce() -> String {
    move || format!("reads key “{key}” locally and finds “{}”", format_versions(entry))
}

pub(crate) fn route(why: StoreReason) -> &'static str {
    match why {
        StoreReason::Handoff => "a handoff",
        StoreReason::ReadRepair => "read repair",
        StoreReason::ClientWrite => "a replica write",
    }
}

// --- repair ---

pub(crate) fn keeps_hint(key: &Key, owner: ActorId) -> impl FnOnce() -> String {
    move || format!("keeps its hint for key “{key}” instead of handing it off to {owner}")
}

pub(crate) fn keeps_key(key: &Key, owners: &[ActorId]) -> impl FnOnce() -> String {
    move || {
        let owners = join_as_prose_list(owners);
        format!("keeps key “{key}” instead of handing it off to its replicas, which are now {owners}")
    }
}

pub(crate) fn handed_off(key: &Key, recipients: &[ActorId]) -> impl FnOnce() -> String {
    move || {
        format!(
            "drops its copy of key “{key}”, because it is now stored on {}",
            join_as_prose_list(recipients)
        )
    }
}

pub(crate) fn sends_keys(from: ActorId) -> impl FnOnce() -> String {
    move || format!("sends {from} its keys under the leaves whose hashes differ")
}

// --- node ---

pub(crate) fn skips_anti_entropy() -> impl FnOnce() -> String {
    || "skips anti-entropy, instead of comparing its keys with another replica's".to_owned()
}

pub(crate) fn rebuilds_ring(members: &MembershipView) -> impl FnOnce() -> String {
    move || format!("rebuilds its ring with {}", join_as_prose_list(members.iter()))
}

// --- client ---

pub(crate) fn retries_request(node: ActorId) -> impl FnOnce() -> String {
    move || format!("tries {node} with the same request, because it has no result yet")
}

pub(crate) fn reconciles(siblings: &[Arc<str>]) -> impl FnOnce() -> String {
    move || format!("writes back the union, because its read returned {} siblings", siblings.len())
}
