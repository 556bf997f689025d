//! The dependency graph: what each transaction read and wrote, and the order that this forces on them.

use super::attempts::{Attempt, Ending, Transaction};
use crate::bank::Coins;
use crate::household::Account;
use crate::whiteboard_helpers::has_path;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Pending, Plain, SeriesColour, Violation};

pub(super) const ID: &str = "dependencies";

/// The attempt that stands for a transaction in the graph.
type Node<'a> = (&'a Transaction<'a>, &'a Attempt);

/// The reason why one transaction must precede another in any serial order.
#[derive(Clone, Copy)]
enum Dependency {
    /// The later transaction read the earlier one's write to this account.
    WriteRead(Account),
    /// The earlier transaction read this account without seeing the later one's write to it.
    ReadWrite(Account),
}

pub(super) fn panel(past: &TraceSoFar<'_>, transactions: &[Transaction<'_>], opening: Coins) -> Panel {
    let shows_first = past.subject("attempt") == Some("first");
    let nodes: Vec<Node<'_>> = Vec::from_iter(transactions.iter().filter_map(|transaction| {
        let attempt = if shows_first { transaction.attempts.first() } else { transaction.attempts.last() };
        Some((transaction, attempt?))
    }));

    let mut dependencies = Vec::new();
    for (from, earlier) in nodes.iter().enumerate() {
        for (to, later) in nodes.iter().enumerate().filter(|(to, _)| *to != from) {
            dependencies.extend(find_dependency(*earlier, *later).map(|dependency| (from, to, dependency)));
        }
    }
    let edges = dependencies.iter().map(|(from, to, _)| (*from, *to));
    let final_edges =
        Vec::from_iter(edges.filter(|(from, to)| is_final(nodes[*from]) && is_final(nodes[*to])));

    let mut graph = Graph { layout: GraphLayout::Ring, ..Graph::default() };
    graph.cards.extend(nodes.iter().map(|node| card(*node, opening)));
    if nodes.is_empty() {
        graph.cards.push(GraphCard::new(DiagramItem::new("no transactions yet", Faint)));
    }
    for (from, to, dependency) in dependencies {
        let style = match final_edges.contains(&(from, to)) {
            true if has_path(&final_edges, to, from) => Violation,
            true => Plain,
            false => Pending,
        };
        graph.add_edge(from, to, edge_label(nodes[from].0, nodes[to].0, dependency, style));
    }

    Panel::new("Dependencies between transactions", Diagram::Graph(graph))
        .with_id(ID)
        .with_subject("attempt", &if shows_first { "first" } else { "last" })
        .with_note("An arrow leads from the transaction that must come first in a serial order.", Faint)
}

/// Whether the attempt has taken effect, or has told its client what it read.
fn is_final((transaction, attempt): Node<'_>) -> bool {
    let is_answered = transaction
        .request
        .read_set
        .iter()
        .any(|account| transaction.request.entries_read(*account).is_some());
    let is_last = transaction.attempts.last().is_some_and(|last| last.began == attempt.began);
    attempt.has_committed() || (is_last && is_answered)
}

fn find_dependency(earlier: Node<'_>, later: Node<'_>) -> Option<Dependency> {
    let seen = || find_account(later, earlier, true).filter(|_| earlier.1.has_committed());
    find_account(earlier, later, false)
        .map(Dependency::ReadWrite)
        .or_else(|| seen().map(Dependency::WriteRead))
}

/// Finds an account that `writer` writes, and in which `reader` did or did not see that write.
fn find_account((_, reader): Node<'_>, (writer, attempt): Node<'_>, has_seen: bool) -> Option<Account> {
    if matches!(attempt.ending(), Some(Ending::Declined(_))) {
        return None;
    }
    writer.request.changes().map(|(account, _)| account).find(|account| {
        let read = reader.reads.iter().find(|(read, _)| read == account);
        read.is_some_and(|(_, entries)| {
            entries.iter().any(|entry| *entry.what == *writer.purchase) == has_seen
        })
    })
}

fn card((transaction, attempt): Node<'_>, opening: Coins) -> GraphCard {
    let request = transaction.request;
    let heading = format!("{}\n{}", transaction.name(), request.operation.label);
    let heading = DiagramItem::new(&heading, SeriesColour(transaction.colour())).with_words("transaction");
    let mut card = GraphCard::new(heading.selecting(request.operation.client));
    card.lines.push(DiagramItem::new(&format!("reads {}", attempt.format_reads(opening)), Plain));

    let writes = attempt.format_writes(request, opening);
    card.lines.push(match attempt.ending() {
        Some(Ending::Committed(_)) => {
            DiagramItem::new(&format!("writes {writes}"), Plain).with_icon(ItemIcon::Yes)
        }
        Some(Ending::Aborted(_)) => {
            DiagramItem::new(&format!("writes {writes}"), Plain).with_icon(ItemIcon::No).struck_out()
        }
        Some(Ending::Declined(_)) => DiagramItem::new("is declined", Plain).with_icon(ItemIcon::No),
        None if request.is_read_only() => DiagramItem::new("writes nothing", Faint),
        None => DiagramItem::new(&format!("would write {writes}"), Faint),
    });
    card
}

fn edge_label(
    earlier: &Transaction<'_>,
    later: &Transaction<'_>,
    dependency: Dependency,
    style: ItemStyle,
) -> DiagramItem {
    let first = earlier.name();
    let second = later.name();
    let (text, tooltip) = match dependency {
        Dependency::WriteRead(account) => (
            format!("{second} saw the write to {account}"),
            format!("{second} read {first}'s write to account “{account}”, so {first} must come first."),
        ),
        Dependency::ReadWrite(account) => (
            format!("{first} missed the write to {account}"),
            format!(
                "Read-write conflict: {first} missed {second}'s write to account “{account}”, so {first} must come first."
            ),
        ),
    };
    DiagramItem::new(&text, style).tooltip(&tooltip).with_words("arrow")
}
