//! Looks for the ways in which Raft goes wrong, in a program whose state has the paper's names.

use super::calls::Call;
use super::changes::{Change, State, items};
use super::inquiry::Inquiry;
use serde_json::Value as Json;
use sim::ids::ActorId;

impl<'a> Inquiry<'a> {
    pub(super) fn check_raft(&mut self) {
        self.find_double_vote();
        self.find_stuck_candidates();
        // Once a term has two leaders, everything else follows.
        let elections = self.elections();
        if self.find_rival_leaders(&elections).is_none() {
            let end = self.find_unfit_leader(&elections).or_else(|| self.find_conflicting_commit());
            self.find_false_match(end.unwrap_or(usize::MAX));
        }
    }

    /// The changes of the field that the paper calls `plain`, in order, each with the index of its call.
    fn changes_of(
        &self,
        plain: &'static str,
    ) -> impl DoubleEndedIterator<Item = (usize, &'a Change)> + Clone + use<'a> {
        let all = self
            .calls
            .all
            .iter()
            .enumerate()
            .flat_map(|(index, call)| call.changes.iter().map(move |it| (index, it)));
        all.filter(move |(_, it)| is_named(it.field(), plain))
    }

    fn flag_change(&mut self, (index, change): (usize, &Change), points: i32, remark: Option<String>) {
        self.flag(index, points, remark).paths.insert(0, change.path.clone());
    }

    /// The state of `node` just before the call at `index`.
    fn state_before(&self, node: ActorId, index: usize) -> Option<&'a State> {
        Some(&self.calls.all[..index].iter().rfind(|it| it.node == node)?.state)
    }

    /// The entry at Raft's `index`. A log that starts with a placeholder has that at index 0.
    fn entry(&self, state: &'a State, index: u64) -> Option<&'a Json> {
        let first = self.calls.all.first().filter(|it| self.narrator.failure.time_of(it.event).0 == 0);
        let has_placeholder = first.is_some_and(|it| !items(field(&it.state, "log")).is_empty());
        let position = index.checked_sub(count(state, "snapshotindex") + u64::from(!has_placeholder))?;
        field(state, "log").get(usize::try_from(position).ok()?)
    }

    /// The changes by which a node becomes the leader, each with the index of its call.
    fn elections(&self) -> Vec<(usize, &'a Change)> {
        let is_leader = |it: &Json| it.as_str().is_some_and(|role| role.eq_ignore_ascii_case("leader"));
        self.changes_of("role").chain(self.changes_of("state")).filter(|(_, it)| is_leader(&it.now)).collect()
    }

    /// Flags the first two nodes that lead one term.
    fn find_rival_leaders(&mut self, elections: &[(usize, &'a Change)]) -> Option<()> {
        let calls = self.calls;
        let term = |index: usize| term(&calls.all[index].state);
        let mut pairs = elections.iter().flat_map(|second| {
            elections.iter().take_while(|it| it.0 < second.0).map(move |first| [*first, *second])
        });
        let [first, second] = pairs.find(|[first, second]| {
            term(first.0) == term(second.0)
                && term(first.0) > 0
                && self.call(first.0).node != self.call(second.0).node
        })?;
        let winners = [first.0, second.0].map(|it| self.call(it));
        let voters = winners.map(|it| it.message().map(|vote| vote.arrow.from));
        let votes = winners.into_iter().find_map(field_of_votes);
        let [one, other] = winners.map(|it| {
            let all = it.state.get(votes?)?;
            Some(format!("its `{}` is {}", votes?, self.print(|it| it.show(all))))
        });
        let rival = format!("{} has won the same term, {}", winners[0].node, term(first.0));
        self.flag_change(first, 6, one);
        self.flag_change(second, 8, Some(other.map_or(rival.clone(), |it| format!("{it}, but {rival}"))));
        // The second winner's deciding vote may come from a node that has already voted.
        if [voters[0], Some(winners[0].node)].contains(&voters[1]) {
            winners[1].cause.into_iter().for_each(|vote| _ = self.flag(vote, 7, None));
        }
        Some(())
    }

    /// Flags the first election whose winner lacks a committed entry, with its deciding vote, and returns the index of its call. If
    /// there is none, it flags the last change of leader.
    fn find_unfit_leader(&mut self, elections: &[(usize, &'a Change)]) -> Option<usize> {
        let [_, .., last] = *elections else { return None };
        let unfit = elections.iter().copied().find(|it| self.find_missing_commit(it.0).is_some());
        let (election, points) = unfit.map_or((last, 4), |it| (it, 8));
        let Call { state, cause: vote, .. } = self.call(election.0);
        for index in vote.iter().copied().chain([election.0]) {
            let log = items(field(&self.call(index).state, "log"));
            let end =
                log.iter().rfind(|it| it["term"] != term(state)).filter(|it| it["term"].as_u64() > Some(0));
            self.flag(index, points, end.map(|it| format!("its last log entry is from term {}", it["term"])));
        }
        self.flag_change(election, points + 1, None);
        self.changes_of("votedfor")
            .filter(|it| Some(it.0) == *vote)
            .for_each(|it| self.flag_change(it, points + 1, None));
        unfit.map(|it| it.0)
    }

    /// Flags the first commit of an entry that the winner of the call at `election` lacks, and the call that had appended that entry.
    fn find_missing_commit(&mut self, election: usize) -> Option<()> {
        let theirs = &self.call(election).state;
        let (commit, index, entry) =
            self.changes_of("commitindex").take_while(|it| it.0 < election).find_map(|commit| {
                let index = commit.1.now.as_u64().filter(|it| *it > count(theirs, "snapshotindex"))?;
                let entry = self.entry(&self.call(commit.0).state, index)?;
                (field(theirs, "log").is_array() && self.entry(theirs, index) != Some(entry))
                    .then_some((commit, index, entry))
            })?;
        let node = self.call(commit.0).node;
        let is_append = |(at, it): &(usize, &Change)| {
            *at <= commit.0 && self.call(*at).node == node && items(&it.now).contains(entry)
        };
        self.changes_of("log").rfind(is_append).into_iter().for_each(|it| self.flag_change(it, 5, None));
        self.flag_change(commit, 6, None);
        self.notes[commit.0].is_anchor = true;
        self.flag(election, 10, Some(format!("it lacks entry {index}, which {node} has committed")));
        Some(())
    }

    /// If the cluster makes no progress, flags the last changes of the nodes that are left campaigning.
    fn find_stuck_candidates(&mut self) {
        const CHANGES_PER_NODE: usize = 3;
        let failure = self.narrator.failure;
        let is_stalled = failure.harm.guarantee() == Some("majority-progress");
        for node in failure.trace.story.lanes.iter().map(|it| it.actor).filter(|_| is_stalled) {
            let role = self.state_before(node, self.notes.len()).and_then(|it| field(it, "role").as_str());
            let mut last = Vec::from_iter(self.changes_before(node, usize::MAX).map(|it| it.0));
            last.dedup();
            last.retain(|_| role.is_some_and(|it| it.ends_with("candidate")));
            for (age, index) in last.into_iter().take(CHANGES_PER_NODE).enumerate() {
                self.flag(index, 9, (age == 0).then(|| format!("{node}'s state does not change again")));
            }
        }
    }

    /// Flags the last call that takes back a vote within its term, and the call that had cast it.
    fn find_double_vote(&mut self) -> Option<()> {
        let is_retracted = |(index, change): &(usize, &Change)| {
            let call = self.call(*index);
            change.was.is_string()
                && self.state_before(call.node, *index).is_some_and(|it| term(it) == term(&call.state))
        };
        let second = self.changes_of("votedfor").rfind(is_retracted)?;
        let is_earlier =
            |it: &(usize, _)| it.0 < second.0 && self.call(it.0).node == self.call(second.0).node;
        self.changes_of("votedfor")
            .rfind(is_earlier)
            .into_iter()
            .for_each(|first| self.flag_change(first, 5, None));
        self.flag_change(
            second,
            9,
            Some(format!("it is still in term {}", term(&self.call(second.0).state))),
        );
        Some(())
    }

    /// Flags the last call up to the one at `end` in which a leader credits a follower with an entry that the follower does not have.
    fn find_false_match(&mut self, end: usize) -> Option<()> {
        let (found, peer) =
            self.changes_of("matchindex").rev().filter(|it| it.0 <= end).find_map(|(at, change)| {
                let (Call { node, state, .. }, index) = (self.call(at), change.now.as_u64()?);
                let peer = change.path.get(1)?.parse::<ActorId>().ok().filter(|it| it != node)?;
                let theirs = self
                    .state_before(peer, at)
                    .filter(|it| index > count(it, "snapshotindex") && term(it) <= term(state))?;
                (self.entry(theirs, index) != Some(self.entry(state, index)?)).then_some(((at, change), peer))
            })?;
        self.flag_change(found, 9, Some(format!("{peer} does not have that entry")));
        self.call(found.0).cause.into_iter().for_each(|reply| _ = self.flag(reply, 3, None));
        Some(())
    }

    /// Flags the first commit of an entry that a node later replaces or commits another entry in place of, and that later call, whose
    /// index it returns.
    fn find_conflicting_commit(&mut self) -> Option<usize> {
        let (commit, index, rival) = self.changes_of("commitindex").find_map(|commit @ (at, change)| {
            let mut indices = change.was.as_u64()? + 1..=change.now.as_u64()?;
            let (index, entry) =
                indices.next_back().and_then(|it| Some((it, self.entry(&self.call(at).state, it)?)))?;
            let differs = |state: &'a State| self.entry(state, index).is_some_and(|it| it != entry);
            let rival = self
                .calls
                .all
                .iter()
                .position(|it| count(&it.state, "commitindex") >= index && differs(&it.state));
            Some((
                commit,
                index,
                rival.or_else(|| {
                    let is_loss = |(other, it): &(usize, &Change)| {
                        *other > at
                            && it.is_regression()
                            && count(&self.call(*other).state, "snapshotindex") < index
                            && items(&it.was).contains(entry)
                            && self.entry(&self.call(*other).state, index) != Some(entry)
                    };
                    self.changes_of("log").find(is_loss).map(|it| it.0)
                })?,
            ))
        })?;
        self.flag_change(commit, 6, None);
        let (node, committer) = (self.call(rival).node, self.call(commit.0).node);
        let last = self.changes_of("log").rfind(|it| it.0 <= rival && self.call(it.0).node == node);
        last.into_iter().for_each(|it| self.flag_change(it, 5, None));
        let remark = format!("{committer} has a different committed entry at index {index}");
        self.changes_of("commitindex")
            .filter(|it| it.0 == rival)
            .for_each(|it| self.flag_change(it, 6, None));
        self.flag(rival, 6, Some(remark).filter(|_| node != committer));
        Some(rival)
    }
}

/// The list or set to which `call` adds the sender of its message.
fn field_of_votes(call: &Call) -> Option<&str> {
    let voter = Json::from(call.message()?.arrow.from.to_string());
    call.changes.iter().find(|it| it.path.len() == 1 && items(&it.now).contains(&voter)).map(Change::field)
}

/// Whether `name` is `plain` or a common synonym, once its case and underscores are ignored.
fn is_named(name: &str, plain: &str) -> bool {
    let synonyms: &[&str] = match plain {
        "log" => &["entries"],
        "commitindex" => &["commit", "committed"],
        "matchindex" => &["match", "matched"],
        "votedfor" => &["vote", "voted"],
        _ => &[],
    };
    let letters = name.bytes().filter(|it| *it != b'_').map(|it| it.to_ascii_lowercase());
    [plain].iter().chain(synonyms).any(|it| letters.clone().eq(it.bytes()))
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
