//! The titles that the Percolator and Spanner labs share.

use sim::names::Name;

pub(crate) const HOUSEHOLD_DISPLAY_NAMES: &[Name] = &[
    Name::setting("households", "Active households"),
    Name::measure("messages", "Messages per request"),
    Name::field("open", "Open transactions"),
    Name::state_panel("Accounts", "Accounts"),
    Name::command(
        "withdraw",
        "Withdraw",
        "{who} withdraws from several accounts ({1} {2} {rest}) | {who} withdraws {2} from account “{1}”",
    ),
    Name::command("deposit", "Deposit", "{who} deposits {2} into account “{1}”"),
    Name::command("transfer", "Transfer", crate::bank::names::TRANSFER_SENTENCE_TEMPLATE),
    Name::command("read", "Read", "{who} reads account “{1}” and the other account in the same household"),
];

/// The titles of the account fields in the app's node inspector. Each title is the account's name, such as "ann".
pub(crate) const ACCOUNT_FIELD_NAMES: &[Name] =
    &crate::names::field_names_from_ids(super::account::FIRST_NAMES);
