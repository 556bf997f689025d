//! Titles and aliases that the Percolator and Spanner labs share.

use sim::names::{Name, Reword};

pub(crate) const HOUSEHOLD_DISPLAY_NAMES: &[Name] = &[
    Name::setting("households", "Active households"),
    Name::measure("messages", "Messages per request"),
    Name::field("open", "Open transactions"),
    Name::state_panel("Accounts", "Accounts"),
    Name::command(
        "take",
        "Withdraw",
        "{who} withdraws from several accounts ({1} {2} {rest}) | {who} withdraws {2} from account “{1}”",
    )
    .with_alias("withdraw"),
    Name::command("add", "Deposit", "{who} deposits {2} into account “{1}”").with_alias("deposit"),
    Name::command("pay", "Transfer", crate::bank::names::TRANSFER_SENTENCE_TEMPLATE).with_alias("transfer"),
    Name::command("read", "Read", "{who} reads account “{1}” and the other account in the same household"),
    Name::reworded("holds", "balance"),
    Name::reworded("locked for", "locked by"),
    Name::reworded("last bookings", "latest entries"),
    // The current wording comes first here, because a pattern cannot require two equal numbers.
    Name::reworded("{} (unchanged)", "{1} or {1}?"),
];

/// Patterns that expand a request's shorthand into its label on the timeline. For example, "ann -20" becomes "withdraw 20 from
/// ann".
pub(crate) const OPERATION_LABELS: &[Name] = &[
    crate::bank::names::TRANSFER_LABEL_DISPLAY_TEXTS[0],
    Name::reworded("{} -{}", "withdraw {2} from {1}"),
    Name::reworded("{} +{}", "deposit {2} into {1}"),
];

/// Expands a request's shorthand, such as "ann -20", into its label on the timeline, "withdraw 20 from ann". The shorthand cannot
/// change, because recorded runs are verified by a hash that includes it.
pub(crate) fn operation_label(request: &str) -> String {
    OPERATION_LABELS.reword(request).into_owned()
}

/// The titles of the account fields in the app's node inspector. Each title is the account's name, such as "ann".
pub(crate) const ACCOUNT_FIELD_NAMES: &[Name] =
    &crate::names::field_names_from_ids(super::account::FIRST_NAMES);
