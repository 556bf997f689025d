//! Titles and aliases that the transaction labs share.

use sim::names::{DisplayNames, Name, Reword};

/// The display names shared by all four transaction labs: two-phase commit, sagas, Percolator and Spanner.
pub(crate) const TRANSACTION_DISPLAY_NAMES: &[Name] = &[
    Name::setting("opening", "Initial balance").with_alias("initial_balance"),
    Name::guarantee("atomic", "Atomicity", "Partial transaction"),
    Name::coverage("a client gives up", "A client gives up"),
    Name::measure("refused", "Rejected requests").with_alias("rejected"),
    Name::fact("asked", "Request sent").with_alias("requested"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Client gave up"),
    Name::message("reply", "response"),
];

/// The display names shared by the two labs that run the bank workload: two-phase commit and sagas.
pub(crate) const BANK_DISPLAY_NAMES: &[Name] = &[
    Name::setting("shards", "Participants"),
    Name::setting("accounts", "Accounts"),
    Name::setting("audits", "Share of audits"),
    Name::guarantee("no account is overdrawn", "No overdrafts", "Negative balance")
        .with_alias("no-overdraft"),
    Name::coverage("there is not enough money", "An account has insufficient funds")
        .with_alias("insufficient-funds"),
    Name::coverage("an unsynced record is lost", "An unsynced log record is lost"),
    Name::measure("availability", "Availability").success_rate(),
    Name::fact("keeps", "Participant started").with_alias("participant-started"),
    Name::fact("recognised", "Retry recognised"),
    Name::field("records", "Log records"),
    Name::message("read", "audit request"),
    Name::role("shard", "participant"),
    Name::state_panel("Logs", "Logs"),
    Name::command("audit", "Audit", "{who} audits all accounts"),
    Name::reworded("nothing", "none"),
];

/// The titles of the account fields in the app's node inspector. Each title is the account's name, such as "rent".
pub(crate) const ACCOUNT_FIELD_NAMES: &[Name] = &crate::names::field_names_from_ids(super::ACCOUNTS);

/// Patterns that reword the bank responses and rejection reasons in the trace for display. The first match is used. The trace's
/// own text cannot change, because recorded runs are verified by a hash that includes it.
pub(crate) const BANK_RESPONSE_DISPLAY_TEXTS: &[Name] = &[
    Name::reworded("{} in all: {}", "total {} ({})"),
    Name::reworded("no, not enough in {}", "rejected because account “{}” has insufficient funds"),
    Name::reworded("no, {} is locked", "aborted because account “{}” is locked"),
    Name::reworded("no, it took too long", "aborted because the deadline passed"),
    Name::reworded(
        "no, {} has forgotten it",
        "aborted because participant {} no longer had a record of the transaction",
    ),
    Name::reworded("no, there is no account {}", "rejected because account “{}” does not exist"),
    Name::reworded("no, {} is sold out", "rejected because the “{}” show is sold out"),
    Name::reworded("no, there is no show {}", "rejected because there is no “{}” show"),
    Name::reworded("not enough in {}", "account “{}” has insufficient funds"),
    Name::reworded("{} is locked", "account “{}” is locked"),
    Name::reworded("it took too long", "the deadline passed"),
    Name::reworded("{} has forgotten it", "participant {} no longer had a record of the transaction"),
    Name::reworded("there is no account {}", "account “{}” does not exist"),
    Name::reworded("{} is sold out", "the “{}” show is sold out"),
    Name::reworded("there is no show {}", "there is no “{}” show"),
];

/// Patterns that reword the failure reasons in Percolator and Spanner traces for display. The trace's own text cannot change,
/// because recorded runs are verified by a hash that includes it.
pub(crate) const FAILURE_DISPLAY_TEXTS: &[Name] = &[
    Name::reworded(
        "no, there are only {} coins in both accounts together",
        "declined because the household's balance is only {}",
    ),
    Name::reworded(
        "no, it was tried as often as it may be, and the last time somebody has written there since it began",
        "the last attempt failed because a concurrent transaction wrote to the same account",
    ),
    Name::reworded(
        "no, it was tried as often as it may be, and the last time somebody else is at it",
        "the last attempt failed because another transaction held the lock",
    ),
    Name::reworded(
        "no, it was tried as often as it may be, and the last time it was taken for dead, and rolled back",
        "the last attempt failed because another transaction rolled it back",
    ),
    Name::reworded(
        "no, it was tried as often as it may be, and the last time it and others would each have missed what the next one wrote",
        "the last attempt failed because committing could have violated serializability",
    ),
    Name::reworded(
        "no, it was tried as often as it may be, and the last time the oracle no longer knows what has committed since it began",
        "the last attempt failed because the oracle no longer had enough commit history to check for conflicts",
    ),
    Name::reworded(
        "somebody has written there since it began",
        "a concurrent transaction wrote to the same account",
    ),
    Name::reworded("somebody else is at it", "another transaction holds the lock"),
    Name::reworded(
        "it was taken for dead, and rolled back",
        "another transaction presumed that the worker had crashed and rolled the attempt back",
    ),
    Name::reworded(
        "it and others would each have missed what the next one wrote",
        "committing could violate serializability",
    ),
    Name::reworded(
        "the oracle no longer knows what has committed since it began",
        "the oracle no longer has enough commit history to check for conflicts",
    ),
];

/// Rewords a response or failure reason from the trace for display, in any transaction lab. For example, "it took too long"
/// becomes "the deadline passed".
pub(crate) fn response_display_text(text: &str) -> String {
    let household = FAILURE_DISPLAY_TEXTS.reword(text);
    if household == text {
        BANK_RESPONSE_DISPLAY_TEXTS.reword(text).into_owned()
    } else {
        household.into_owned()
    }
}

/// The template from which [`Name::command`] describes a transfer command, as in "c1 transfers 20 from account “rent” to account
/// “food”". Its three variants, separated by `|`, match the arguments `rent -> food 20`, `rent food 20` and `rent→food 20`.
pub(crate) const TRANSFER_SENTENCE_TEMPLATE: &str = "{who} transfers {4} from account “{1}” to account “{3}” | \
    {who} transfers {3} from account “{1}” to account “{2}” | \
    {who} transfers {2} from one account to another ({1})";

/// Rewords the label of a transfer on the timeline: `rent→food 20` is shown as "move 20 from rent to food".
pub(crate) const TRANSFER_LABEL_DISPLAY_TEXTS: &[Name] =
    &[Name::reworded("{}→{} {}", "move {3} from {1} to {2}")];

/// Expands the short form in which the trace records a request into a verb phrase for display: `ann -40` becomes "withdraw 40
/// from account “ann”".
pub(crate) fn recorded_request_to_display_text(request: &str) -> String {
    const REQUEST_REWORDINGS: DisplayNames = DisplayNames::new(&[
        Name::reworded("audit", "audit all accounts"),
        Name::reworded("read {} and {}", "read accounts “{}” and “{}”"),
        Name::reworded("{}→{} {}", "transfer {3} from account “{1}” to account “{2}”"),
        Name::reworded("{} from {}", "buy a seat at the “{}” show and charge it to account “{}”"),
        Name::reworded("{} {} -{}", "withdraw {3} from each of several accounts ({1} {2})"),
        Name::reworded("{} -{}", "withdraw {2} from account “{1}”"),
        Name::reworded("{} +{}", "deposit {2} into account “{1}”"),
    ]);
    REQUEST_REWORDINGS.current_wording(request).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bank::{Account, BankResponse, Coins, RejectionReason};
    use crate::household::insufficient_funds_text;
    use crate::percolator::message::{self, AbortReason};
    use sim::{ActorId, Message};

    /// Rewording matches on text, so a typo in a table would silently show the hashed wording.
    #[test]
    fn every_hashed_reason_has_a_display_wording() {
        let rent = Account(0);
        let reasons = [
            RejectionReason::NotEnough(rent),
            RejectionReason::Held(rent),
            RejectionReason::TimedOut,
            RejectionReason::Forgotten(ActorId::node(3)),
            RejectionReason::NoAccount(rent),
            RejectionReason::SoldOut("jazz"),
            RejectionReason::NoShow("jazz"),
            RejectionReason::Cancelled,
        ];
        let conflicts = [
            AbortReason::WriteConflict,
            AbortReason::LockConflict,
            AbortReason::RolledBackByReader,
            AbortReason::NotSerializable,
            AbortReason::TooOldToCertify,
        ];
        let mut hashed = vec![insufficient_funds_text(Coins(5))];
        for reason in reasons {
            hashed.extend([reason.detail(), BankResponse::Refused(reason).detail()]);
        }
        for why in conflicts {
            hashed.extend([why.to_string(), message::WorkerResponse::Beaten { why }.detail()]);
        }
        for text in hashed {
            let shown = response_display_text(&text);
            assert!(shown != text && !shown.contains("no, "), "{text}");
        }
    }
}
