//! The titles that the transaction labs share.

use sim::names::Name;

/// The display names shared by all four transaction labs: two-phase commit, sagas, Percolator and Spanner.
pub(crate) const TRANSACTION_DISPLAY_NAMES: &[Name] = &[
    Name::setting("initial_balance", "Initial balance"),
    Name::guarantee("atomic", "Atomicity", "Partial transaction"),
    Name::coverage("client-gives-up", "A client gives up"),
    Name::measure("rejected", "Rejected requests"),
    Name::fact("request-sent", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("response-received", "Response received"),
    Name::fact("gave-up", "Client gave up"),
    Name::message("reply", "response"),
];

/// The display names shared by the two labs that run the bank workload: two-phase commit and sagas.
pub(crate) const BANK_DISPLAY_NAMES: &[Name] = &[
    Name::setting("shards", "Participants"),
    Name::setting("accounts", "Accounts"),
    Name::setting("audits", "Share of audits"),
    Name::guarantee("no-overdraft", "No overdrafts", "Negative balance"),
    Name::coverage("insufficient-funds", "An account has insufficient funds"),
    Name::coverage("unsynced-log-record-lost", "An unsynced log record is lost"),
    Name::measure("availability", "Availability").success_rate(),
    Name::fact("participant-started", "Participant started"),
    Name::fact("recognised", "Retry recognised"),
    Name::field("records", "Log records"),
    Name::message("read", "audit request"),
    Name::role("shard", "participant"),
    Name::state_panel("Logs", "Logs"),
    Name::command("audit", "Audit", "{who} audits all accounts"),
];

/// The titles of the account fields in the app's node inspector. Each title is the account's name, such as "rent".
pub(crate) const ACCOUNT_FIELD_NAMES: &[Name] = &crate::names::field_names_from_ids(super::ACCOUNTS);

/// The template from which [`Name::command`] describes a transfer command, as in "c1 transfers 20 from account “rent” to account
/// “food”". Its three variants, separated by `|`, match the arguments `rent -> food 20`, `rent food 20` and `rent→food 20`.
pub(crate) const TRANSFER_SENTENCE_TEMPLATE: &str = "{who} transfers {4} from account “{1}” to account “{3}” | \
    {who} transfers {3} from account “{1}” to account “{2}” | \
    {who} transfers {2} from one account to another ({1})";
