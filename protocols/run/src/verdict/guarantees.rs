//! Display names of guarantees: the standard name, a one-line definition and the name of a violation.

use std::borrow::Cow;

use sim::kit::capitalized;
use sim::lab::Lab;
use sim::names::NameKind;

/// The display text for a guarantee, or for a coverage goal (a situation that some run should reach).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuaranteeDescription {
    /// The standard name: "Linearizability".
    pub title: Cow<'static, str>,
    /// What it guarantees, as one sentence. Empty for an unknown ID.
    pub definition: &'static str,
    /// What a violation is called: "Lost write".
    pub violation_name: Cow<'static, str>,
}

/// The maximum length, in characters, of a headline taken from the start of a violation's description. If the text before the
/// colon is longer, the violation's generic name is used instead.
const MAX_HEADLINE_CHARS: usize = 44;

/// Returns the display text for the guarantee `id` in `lab`. The ID may also be that of a coverage goal, a situation that some
/// run should reach. Text that the lab defines overrides the standard text.
pub fn describe_guarantee(lab: &dyn Lab, id: &str) -> GuaranteeDescription {
    let own = lab.names().get(NameKind::Guarantee, id);
    let doc = lab.invariants().iter().find(|invariant| invariant.name == id).map(|invariant| invariant.doc);
    let standard = describe_standard_guarantee(id);
    GuaranteeDescription {
        definition: doc.unwrap_or(standard.definition),
        violation_name: own
            .and_then(|name| name.violation_name())
            .map_or(standard.violation_name, Cow::Borrowed),
        title: own.map_or(standard.title, |name| Cow::Borrowed(name.title())),
    }
}

/// Returns the display text for a guarantee that the checkers know. For any other ID, the text is derived from the ID.
pub fn describe_standard_guarantee(id: &str) -> GuaranteeDescription {
    match STANDARD_GUARANTEE_DESCRIPTIONS.iter().find(|(known, ..)| *known == id) {
        Some(&(_, title, violation_name, definition)) => {
            GuaranteeDescription { title: title.into(), definition, violation_name: violation_name.into() }
        }
        None => {
            let words = id.replace(['-', '_'], " ");
            let violation_name = format!("Violation of “{words}”").into();
            GuaranteeDescription { title: capitalized(&words).into(), definition: "", violation_name }
        }
    }
}

/// The ID under which a program's own guarantees are checked.
pub(crate) const OWN_INVARIANTS: &str = "own-invariants";

/// Returns the NAME from an external program's line `violation NAME: text`, given the violation's description.
pub(crate) fn reported_name(sentence: &str) -> Option<&str> {
    let opening = sentence.strip_prefix('“')?.split(':').next()?;
    Some(opening.rsplit_once("” is violated at n")?.0)
}

/// Like [`describe_guarantee`], for a guarantee that may be violated as `sentence` describes. If a program reported that
/// violation, the guarantee has the name that the program gave it.
pub fn describe_violated(lab: &dyn Lab, id: &str, sentence: &str) -> GuaranteeDescription {
    let mut description = describe_guarantee(lab, id);
    if let Some(name) = reported_name(sentence) {
        description.title = name.to_owned().into();
        description.violation_name = format!("“{name}” violated").into();
    }
    description
}

/// Returns a short headline for a violation of the guarantee `id`, such as "Stale read" or "Offset 16 was never processed".
/// `sentence` is the violation's full description, whose opening clause serves as the headline for some guarantees.
pub fn violation_headline(lab: &dyn Lab, id: &str, sentence: &str) -> String {
    let quotes = lab
        .names()
        .get(NameKind::Guarantee, id)
        .is_some_and(|name| name.takes_headline_from_violation_text());
    match sentence.split_once(": ") {
        Some((clause, _)) if quotes && clause.chars().count() <= MAX_HEADLINE_CHARS => capitalized(clause),
        _ => basic_anomaly(sentence)
            .map_or_else(|| describe_violated(lab, id, sentence).violation_name.into_owned(), str::to_owned),
    }
}

/// Returns the name of the anomaly that `sentence` describes, if it is more basic than the one that any isolation level is known
/// for. A transaction that misses its own write violates read atomic, for example, but is not a fractured read.
pub fn basic_anomaly(sentence: &str) -> Option<&str> {
    use check::isolation::lattice::Anomaly::*;
    let basic = [
        Internal,
        FutureRead,
        DuplicateElements,
        IncompatibleOrder,
        CyclicVersions,
        UnwrittenRead,
        DirtyUpdate,
        NonRepeatableRead,
    ];
    let (name, _) = sentence.split_once(": ")?;
    let is_basic = basic.iter().any(|anomaly| anomaly.description().starts_with(&format!("{name}: ")));
    (is_basic || name == "Long fork").then_some(name)
}

/// The display text of each standard guarantee, as `(ID, title, violation name, definition)`.
#[rustfmt::skip]
const STANDARD_GUARANTEE_DESCRIPTIONS: &[(&str, &str, &str, &str)] = &[
    ("linearizable", "Linearizability", "Not linearizable",
        "Every operation appears to take effect at one instant between its request and its response."),
    ("sequential", "Sequential consistency", "Not sequentially consistent",
        "All operations appear to run in one order that preserves each client's own order."),
    ("causal", "Causal consistency", "Causality violation",
        "A client that sees a write also sees every write that causally precedes it."),
    ("weak-causal", "Weak causal consistency", "Causality violation",
        "Each read reflects its causal past, but different reads may order concurrent writes differently."),
    ("causal-convergence", "Causal convergence", "Not causally convergent",
        "Reads respect causality, and all clients order concurrent writes the same way."),
    ("pram", "PRAM consistency", "PRAM violation",
        "All clients see any one client's writes in the order in which it issued them."),
    ("read-your-writes", "Read your writes", "Client missed its own write",
        "A client's reads reflect its own earlier writes."),
    ("monotonic-reads", "Monotonic reads", "Read went back in time",
        "A client never reads an older value than one it has already read."),
    ("monotonic-writes", "Monotonic writes", "Writes reordered",
        "A client's writes take effect in the order in which it issued them."),
    ("writes-follow-reads", "Writes follow reads", "Write visible before its cause",
        "A write takes effect after every write that its client had already read."),
    ("convergent", "Eventual consistency", "Replicas did not converge",
        "Once writes stop, all reads eventually return the same value."),
    ("bounded-staleness", "Bounded staleness", "Read too stale",
        "A read may be stale, but only by a bounded amount of time."),
    ("regular", "Regular register", "Stale read",
        "A read returns the last completed write or a write that overlaps the read."),
    ("no-lost-write", "Durability", "Lost write",
        "An acknowledged write is never lost."),
    ("progress", "Liveness", "No progress",
        "Once faults have healed, requests complete within a bounded time."),
    ("read-uncommitted", "Read uncommitted", "Dirty write",
        "Concurrent transactions never interleave their writes to the same keys."),
    ("read-committed", "Read committed", "Dirty read",
        "A transaction reads only committed data."),
    ("read-atomic", "Read atomic", "Fractured read",
        "A transaction sees either all or none of another transaction's writes."),
    ("snapshot-isolation", "Snapshot isolation", "Snapshot isolation violated",
        "A transaction reads from one snapshot, and two concurrent transactions that write the same key cannot both commit."),
    ("repeatable-read", "Repeatable read", "Repeatable read violated",
        "The items that a transaction has read do not change until it ends."),
    ("serializable", "Serializability", "Not serializable",
        "The result is the same as if the transactions had run one at a time, in some order."),
    ("atomic", "Atomicity", "Partial transaction",
        "Either all of a transaction takes effect or none of it does."),
    ("strong-session-snapshot-isolation", "Strong session snapshot isolation", "Session snapshot isolation violated",
        "Snapshot isolation holds, and each transaction sees its session's earlier transactions."),
    ("strong-session-serializable", "Strong session serializability", "Not serializable in session order",
        "Transactions are serializable in an order that preserves each session's order."),
    ("strict-serializable", "Strict serializability", "Not strictly serializable",
        "Transactions are serializable in an order that is consistent with real time."),
    ("conservation", "Conservation of money", "Total balance changed",
        "Transfers never create or destroy money."),
    ("no-lost-or-stale", "No lost or stale elements", "Lost or stale element",
        "Once an element has been added to the set or seen in it, every later read contains it."),
    ("interval-counter", "Counter bounds", "Impossible counter value",
        "Each read includes every update that must have taken effect, and only updates that may have."),
    ("no-unseen", "Complete delivery", "Message never delivered",
        "Every acknowledged message is eventually returned by a poll."),
    ("no-duplicate", "No duplicates", "Duplicate message",
        "Each message is stored at only one offset."),
    ("no-inconsistent-offsets", "Consistent offsets", "Two messages at one offset",
        "Each offset holds only one message."),
    ("no-G1a", "No aborted reads (G1a)", "Aborted read",
        "A poll never returns a message whose send failed."),
    ("no-G1c", "No circular information flow (G1c)", "Circular information flow",
        "Transactions never read each other's messages in a cycle."),
    ("no-precommitted-read", "No precommitted reads", "Precommitted read",
        "A transaction never polls a message that it sent itself."),
    ("no-poll-skip", "No skips between polls", "Skipped message",
        "A consumer's successive polls do not skip any message."),
    ("no-nonmonotonic-poll", "Monotonic polls", "Poll went backwards",
        "A consumer's successive polls never return to an earlier offset."),
    ("no-int-poll-skip", "No skips within a transaction", "Message skipped in a transaction",
        "The polls within one transaction do not skip any message."),
    ("no-int-nonmonotonic-poll", "Monotonic polls within a transaction", "Poll went backwards in a transaction",
        "The polls within one transaction never return to an earlier offset."),
    ("no-nonmonotonic-send", "Monotonic sends", "Sends reordered",
        "A producer's later messages get higher offsets than its earlier ones."),
    ("no-int-nonmonotonic-send", "Monotonic sends within a transaction", "Sends reordered in a transaction",
        "The messages sent within one transaction get increasing offsets."),
    ("no-negative-balance", "No overdrafts", "Negative balance",
        "No read shows an overdrawn account."),
];

#[cfg(test)]
mod tests {
    use super::*;
    use check::names::Guarantee;

    #[test]
    fn every_guarantee_that_the_checkers_know_is_defined() {
        let ids: Vec<&str> = STANDARD_GUARANTEE_DESCRIPTIONS.iter().map(|(id, ..)| *id).collect();
        let known: Vec<&str> = Guarantee::ALL.iter().map(|guarantee| guarantee.name()).collect();
        assert_eq!(ids, known);
    }

    #[test]
    fn an_unknown_guarantee_is_named_after_its_id() {
        let name = describe_standard_guarantee("one-owner");
        assert_eq!((&*name.title, &*name.violation_name), ("One owner", "Violation of “one owner”"));
    }
}
