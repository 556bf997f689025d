//! Finds the calls that explain a failure of an external program that reports Raft's state under the paper's names.

use super::calls::{Call, State};
use super::inquiry::Inquiry;
use serde_json::Value as Json;
use sim::ids::ActorId;

impl Inquiry<'_> {
    /// Returns whether the program reports a Raft log and has reported a violation.
    pub(super) fn check_raft_reports(&mut self) -> bool {
        let failure = self.narrator.failure;
        let reports_log = self.calls.iter().any(|call| field(&call.after, "log").is_array());
        if !failure.run.has_external_program() || !reports_log {
            return false;
        }
        self.find_false_match();
        self.find_forgotten_field();
        self.find_double_vote();
        self.find_conflicting_commit();
        let elections = || self.calls.iter().filter(|it| !leads(&it.before) && leads(&it.after));
        if let Some(last) = elections().next_back() {
            let rival = elections().find(|it| term(&it.after) == term(&last.after) && it.node != last.node);
            self.flag_for(last, "role", 10, None);
            rival.into_iter().for_each(|rival| self.flag_for(rival, "role", 14, None));
        }
        let Some(anchor) = self.node_of(failure.harm.event).map(|_| failure.harm.event) else { return false };
        self.trace_back(anchor, 9, 2);
        true
    }

    /// Flags `call` because of what it does to the field that the paper calls `plain`.
    fn flag_for(&mut self, call: &Call, plain: &str, points: u32, remark: Option<String>) {
        self.flag(call.event, points, remark);
        call.after
            .keys()
            .filter(|name| is_named(name, plain))
            .for_each(|name| self.point_at(call.event, name));
    }

    /// Finds the last call in which a leader credits a follower with an entry that the follower does not have.
    fn find_false_match(&mut self) -> Option<()> {
        let calls = self.calls;
        let (call, peer) = calls.iter().enumerate().rev().find_map(|(at, call)| {
            let (_, was, now) = call.changes().find(|(name, ..)| is_named(name, "matchindex"))?;
            now.as_object()?.iter().filter(|(peer, it)| was.get(peer) != Some(it)).find_map(
                |(peer, index)| {
                    let (peer, index) =
                        (peer.parse::<ActorId>().ok().filter(|it| *it != call.node)?, index.as_u64()?);
                    let theirs = &calls[..at].iter().rfind(|it| it.node == peer)?.after;
                    let is_comparable = index
                        > count(theirs, "snapshotindex").max(count(&call.after, "snapshotindex"))
                        && term(theirs) <= term(&call.after);
                    let is_false =
                        entry(theirs, index).is_none_or(|it| entry(&call.after, index) != Some(it));
                    (is_comparable && is_false).then_some((call, peer))
                },
            )
        })?;
        self.flag_for(call, "matchindex", 17, Some(format!("{peer} does not have that entry")));
        self.trace_back(call.event, 14, 2);
        Some(())
    }

    /// Finds the last restart that changes a term, a vote or a log, and the call that had set it.
    fn find_forgotten_field(&mut self) -> Option<()> {
        let mut restarts = self.calls.iter().rev().filter(|call| call.is_restart);
        let (restart, name) =
            restarts.find_map(|it| Some((it, it.changes().map(|it| it.0).find(|name| is_durable(name))?)))?;
        let setter = self
            .before(restart.event)
            .rfind(|it| it.node == restart.node && it.changes().any(|it| it.0 == name));
        for call in setter.into_iter().chain([restart]) {
            self.flag(call.event, 16, None);
            self.point_at(call.event, name);
        }
        Some(())
    }

    /// Finds the last call that changes a vote within its term, and the call that had cast it.
    fn find_double_vote(&mut self) -> Option<()> {
        let votes =
            self.calls.iter().filter(|it| field(&it.before, "votedfor") != field(&it.after, "votedfor"));
        let is_second =
            |it: &&Call| term(&it.before) == term(&it.after) && field(&it.before, "votedfor").is_string();
        let second = votes.clone().rfind(is_second)?;
        let first = votes.clone().rfind(|it| it.node == second.node && it.event < second.event);
        first.into_iter().chain([second]).for_each(|call| self.flag_for(call, "votedfor", 15, None));
        Some(())
    }

    /// Finds the first entry that was committed and that the node with the violation lacks, and the calls that commit and overwrite it.
    fn find_conflicting_commit(&mut self) -> Option<()> {
        let node = self.node_of(self.narrator.failure.harm.event)?;
        let last = &self.calls.iter().rfind(|it| it.node == node)?.after;
        let (commit, index) = self.calls.iter().find_map(|call| {
            let first =
                count(&call.before, "commitindex").max(count(last, "snapshotindex")).saturating_add(1);
            let known = (first..=count(&call.after, "commitindex"))
                .map_while(|index| Some((index, entry(&call.after, index)?)));
            known
                .into_iter()
                .find(|(index, it)| entry(last, *index) != Some(it))
                .map(|(index, _)| (call, index))
        })?;
        self.flag_for(commit, "commitindex", 13, None);
        let is_changed = |it: &&Call| {
            entry(&it.before, index) != entry(&it.after, index) && count(&it.after, "snapshotindex") < index
        };
        let overwrite = self.calls.iter().filter(is_changed).find(|it| entry(&it.before, index).is_some());
        let own = self.calls.iter().filter(is_changed).rfind(|it| it.node == node);
        overwrite.into_iter().chain(own).for_each(|call| self.flag_for(call, "log", 12, None));
        Some(())
    }
}

/// Whether `name` is `plain` once its case and underscores are ignored.
fn is_named(name: &str, plain: &str) -> bool {
    name.bytes().filter(|it| *it != b'_').map(|it| it.to_ascii_lowercase()).eq(plain.bytes())
}

/// Whether Raft requires the field to survive a crash.
fn is_durable(name: &str) -> bool {
    ["term", "currentterm", "votedfor", "log"].iter().any(|it| is_named(name, it))
}

fn field<'a>(state: &'a State, plain: &str) -> &'a Json {
    state.iter().find(|(name, _)| is_named(name, plain)).map_or(&Json::Null, |(_, value)| value)
}

fn count(state: &State, plain: &str) -> u64 {
    field(state, plain).as_u64().unwrap_or(0)
}

fn term(state: &State) -> u64 {
    count(state, "term").max(count(state, "currentterm"))
}

fn leads(state: &State) -> bool {
    field(state, "role").as_str().is_some_and(|role| role.eq_ignore_ascii_case("leader"))
}

fn entry(state: &State, index: u64) -> Option<&Json> {
    field(state, "log").get(usize::try_from(index.checked_sub(count(state, "snapshotindex") + 1)?).ok()?)
}
