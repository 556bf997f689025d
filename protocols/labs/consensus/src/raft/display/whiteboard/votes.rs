//! The votes of the latest elections, beside the votedFor in each server's memory and on its disk.

use super::history::{History, Record};
use crate::raft::{Durable, Fact, RaftNode, Term};
use sim::EventId;
use sim::prelude::drawing::*;

const MAX_SHOWN_ELECTIONS: usize = 2;
/// The columns that a scene can list under the subject `show`, in this order. Without a list, the panel has them all.
const DETAILS: [&str; 3] = ["memory", "disk", "votes"];

/// One candidate's attempt to win one term.
pub(super) struct Election {
    candidate: ActorId,
    term: Term,
    /// The event in which the candidate began the election.
    start: EventId,
    /// The latest answer of each server that has given one.
    answers: SortedMap<ActorId, DiagramItem>,
    votes: usize,
    voters: usize,
}

impl Election {
    pub fn heading(&self) -> String {
        format!("votes for {}", self.candidate)
    }

    pub fn cell(&self, server: ActorId) -> Option<DiagramItem> {
        self.answers.get(&server).cloned()
    }

    /// The word that the granted votes share, such as `n1term2`.
    fn word(&self) -> String {
        format!("{}term{}", self.candidate, self.term)
    }
}

/// The latest elections, oldest first. A scene gets those that began in its period, and free play those of one term.
pub(super) fn recent_elections(history: &History<'_>, voters: usize) -> Vec<Election> {
    let since = history.past.scene_start().unwrap_or(Time::ZERO);
    let is_scene = history.past.scene_start().is_some();

    let mut elections: Vec<Election> = Vec::new();
    for record in history.records.iter().rev().take_while(|record| record.at >= since) {
        if let Fact::Candidate { term, .. } = *record.fact
            && elections.len() < MAX_SHOWN_ELECTIONS
            && (is_scene || elections.iter().all(|later| later.term == term))
        {
            elections.insert(0, count_votes(history, record, term, voters));
        }
    }
    elections
}

fn count_votes(history: &History<'_>, candidacy: &Record<'_>, term: Term, voters: usize) -> Election {
    let candidate = candidacy.server;
    let mut election =
        Election { candidate, term, start: candidacy.event, answers: SortedMap::new(), votes: 0, voters };
    for record in &history.records {
        let is_granted = *record.fact == Fact::Voted { term, candidate };
        let is_denied = *record.fact == Fact::Denied { term, candidate };
        let had_granted =
            election.answers.get(&record.server).is_some_and(|item| item.icon == Some(ItemIcon::Yes));
        if had_granted || !is_granted && !is_denied {
            continue;
        }

        let (text, icon, style) = match is_granted {
            false => ("denied", ItemIcon::No, ItemStyle::Plain),
            true if is_second_vote(history, record, term) => {
                ("second vote", ItemIcon::Yes, ItemStyle::Violation)
            }
            true if record.server == candidate => ("itself", ItemIcon::Yes, ItemStyle::Plain),
            true => ("granted", ItemIcon::Yes, ItemStyle::Plain),
        };
        let words = if is_granted { format!("vote {}", election.word()) } else { String::new() };
        let item = DiagramItem::new(&format!("{text}\nin term {term}"), style).with_icon(icon).bare();
        election.answers.insert(record.server, item.with_words(&words).for_event(record.event));
        election.votes += usize::from(is_granted);
    }
    election
}

/// Whether a server had already voted for another candidate in `term`. That is harmless if the first vote never left the server,
/// so it counts only once there is a violation.
fn is_second_vote(history: &History<'_>, vote: &Record<'_>, term: Term) -> bool {
    let is_first_vote = |record: &Record<'_>| {
        record.server == vote.server
            && record.event < vote.event
            && matches!(*record.fact, Fact::Voted { term: other, .. } if other == term)
    };
    history.past.violation().is_some() && history.records.iter().any(is_first_vote)
}

pub(super) fn outline_majorities(panel: &mut Panel, elections: &[Election]) {
    for election in elections.iter().filter(|election| election.votes > election.voters / 2) {
        let label = format!("{}'s majority", election.candidate);
        panel.add_outline(&election.word(), DiagramItem::new(&label, ItemStyle::Leader));
    }
}

pub(super) fn panel(history: &History<'_>, leader: Option<&RaftNode>, voters: usize) -> Panel {
    let chosen = super::chosen_details(history.past, &DETAILS);
    let details = if chosen.is_empty() { DETAILS.to_vec() } else { chosen };
    let shows_memory = details.contains(&"memory");
    let shows_disk = details.contains(&"disk");
    let elections = if details.contains(&"votes") { recent_elections(history, voters) } else { Vec::new() };
    let restarted = restarted_servers(history, &elections);

    let mut grid = Grid::default();
    grid.column_headings.extend(shows_memory.then(|| "in memory".to_owned()));
    grid.column_headings.extend(shows_disk.then(|| "on disk".to_owned()));
    let restart_column = (!restarted.is_empty()).then_some(grid.column_headings.len() + 1);
    grid.column_headings.extend(elections.iter().map(Election::heading));
    if let Some(column) = restart_column {
        grid.column_headings.insert(column, "then".to_owned());
    }

    for server in history.servers {
        let mut cells = Vec::new();
        cells.extend(shows_memory.then(|| server.live_node.map(|raft| vote_cell(raft.durable_state()))));
        cells.extend(shows_disk.then(|| Some(vote_cell(server.disk).with_icon(ItemIcon::Disk))));
        cells.extend(elections.iter().map(|election| election.cell(server.id)));
        if let Some(column) = restart_column {
            let restart = DiagramItem::new("restarted", ItemStyle::Plain).bare();
            cells.insert(column, restarted.contains(&server.id).then_some(restart));
        }

        // The heading gives the term unless a cell does.
        grid.push_row(server.heading(leader, !shows_memory && !shows_disk), cells);
    }
    super::trim_rows(&mut grid);

    let mut panel = Panel::new("Votes", Diagram::Grid(grid)).with_id("votes");
    outline_majorities(&mut panel, &elections);
    panel.with_subject("show", &details.join(","))
}

/// The servers that restarted after the first of the `elections` began, and before any second one did.
fn restarted_servers(history: &History<'_>, elections: &[Election]) -> Vec<ActorId> {
    let Some(first) = elections.first() else { return Vec::new() };
    let end = elections.get(1).map_or(history.past.next_event_id(), |second| second.start);

    let between = history.records.iter().filter(|record| (first.start..end).contains(&record.event));
    between
        .filter(|record| matches!(record.fact, Fact::Recovered { .. }))
        .map(|record| record.server)
        .collect()
}

fn vote_cell(state: &Durable) -> DiagramItem {
    let (vote, style) = match state.vote {
        Some(candidate) => (format!("votedFor {candidate}"), ItemStyle::Plain),
        None => ("no vote".to_owned(), ItemStyle::Faint),
    };
    DiagramItem::new(&format!("{vote}\ncurrentTerm {}", state.term), style)
}
