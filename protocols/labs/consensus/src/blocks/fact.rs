//! The events that nodes and clients report. Monitors, timeline bands, measures and lesson conditions read them.

use super::Payment;
use super::names::DISPLAY_NAMES;
use sim::names::{DisplayNames, NameKind};
use sim::prelude::*;

pub(super) const MINER_ROLE: Role = Role::new(RoleCategory::Follower, "miner", 0);
pub(super) const WITHHOLDING_MINER_ROLE: Role = Role::new(RoleCategory::Candidate, "hides blocks", 0);
pub(super) const SHOP_ROLE: Role = Role::new(RoleCategory::Learner, "shop", 0);
pub(super) const LOG_OPERATOR_ROLE: Role = Role::new(RoleCategory::Leader, "operator", 0);
pub(super) const LOG_WITNESS_ROLE: Role = Role::new(RoleCategory::Follower, "witness", 0);

#[derive(Clone, Debug, PartialEq, Serialize, sim::Fact)]
pub enum Fact {
    /// A node starts or restarts in `role`, with `size` blocks or log entries on its disk.
    #[says("{me} starts as {}, with {} on its disk", role_title_with_article(*role), if *size == 0 { "an empty ledger".to_owned() } else { format!("a ledger of length {size}") })]
    #[values(size)]
    #[role(*role)]
    #[minor]
    Starts { role: Role, size: u64 },

    #[says("{me} mines block {height}")]
    Mines { height: u64 },
    #[says("{me} misses its chance to mine a block, because it was paused")]
    MissedBlock,
    #[says(
        "{me} adds {} block {height} to its chain",
        if me == *miner { "its own".to_owned() } else { format!("{miner}'s") }
    )]
    #[values(height, miner)]
    Adds { height: u64, miner: ActorId, total: u64 },
    /// A reorganisation: the node abandons `count` blocks, from `height` up, which held `payments`. `had` and `has` are
    /// its chain's total work before and after.
    #[says("{me} abandons {} and switches to a branch with {} work", format_block_range(*height, *count), less_or_more(*has, *had))]
    #[values(count, height)]
    #[matters]
    Reorganises { count: u64, height: u64, had: u64, has: u64, payments: Arc<[Payment]> },
    #[says("{me} returns the payment for {text} to its mempool")]
    Returns { text: Arc<str> },
    #[says("{me} rejects {miner}'s block {height}, because its rules allow only one payment per block")]
    Refuses { height: u64, miner: ActorId },

    #[says("{me} mines block {height} and keeps it secret")]
    #[role(WITHHOLDING_MINER_ROLE)]
    #[matters]
    Hides { height: u64 },
    #[says("{me} publishes {}", pluralize(*count, "secret block"))]
    #[role(MINER_ROLE)]
    #[matters]
    Publishes { count: u64 },
    #[says("{me} abandons {}", pluralize(*count, "secret block"))]
    #[role(MINER_ROLE)]
    #[matters]
    GivesUp { count: u64 },
    #[says("{me} pays for {text} while secretly mining a block that sends the same coin back to itself")]
    #[matters]
    Pays { text: Arc<str> },
    #[says("{me} completes a double spend, keeping both the goods ({text}) and the coin that paid for them")]
    #[matters]
    DoubleSpends { text: Arc<str> },

    #[says("{}", describe_appended_log_entry(me, text, *size))]
    #[values(size, text)]
    Writes { size: u64, text: Arc<str> },
    #[says("{me} forks its log, so that only one version contains the payment for {text}")]
    #[matters]
    Splits { text: Arc<str> },
    #[says("{me} verifies the signed log up to entry {size}")]
    Reads { size: u64 },
    #[says(
        "{me} holds two signed logs that contradict each other, which proves that the operator has equivocated"
    )]
    #[matters]
    Catches { size: u64 },

    /// The shop delivers the item `text` to the buyer `to`. `at` is the height of the payment's block, or its position
    /// in the log, counting from 1.
    #[says("{me} delivers {text} to {to}")]
    #[values(text, to, at)]
    #[matters]
    Delivers { text: Arc<str>, to: ActorId, at: u64, payment: Payment },
    #[says("{me} refuses to deliver {text} to {to}")]
    #[matters]
    Declines { text: Arc<str>, to: ActorId },

    #[says("{me} orders {text} and sends its payment")]
    RequestSent { text: Arc<str> },
    #[says("{me} retries its order for {text}")]
    Retried { text: Arc<str> },
    #[says("{me} receives the response “{answer}” to its order for {text}")]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str> },
    #[says("{me} gives up on its order for {text}")]
    #[matters]
    GaveUp { text: Arc<str> },
}

fn format_block_range(first: u64, count: u64) -> String {
    match count {
        1 => format!("block {first}"),
        2 => format!("blocks {first} and {}", first + 1),
        _ => format!("blocks {first} to {}", first + count - 1),
    }
}

/// Returns “less” if `new_work` is below `old_work`, and otherwise “more”, for the sentence that describes a switch of
/// branch. A node switches to less work only with the `count_blocks` pothole.
fn less_or_more(new_work: u64, old_work: u64) -> &'static str {
    if new_work < old_work { "less" } else { "more" }
}

/// A role's title with its article: "a miner", "the shop".
fn role_title_with_article(role: Role) -> String {
    let title = DisplayNames::new(DISPLAY_NAMES).title(NameKind::Role, role.label);
    let is_unique = role == SHOP_ROLE || role == LOG_OPERATOR_ROLE;
    if is_unique { format!("the {title}") } else { sim::kit::with_indefinite_article(&title) }
}

/// Returns the sentence that says that `operator` appends a payment as entry number `size`. `text` is the item bought,
/// such as `tea`, or `tea→n1` if the operator has redirected the coin to n1.
fn describe_appended_log_entry(operator: ActorId, text: &str, size: u64) -> String {
    match text.split_once('→') {
        Some((item, payee)) => format!(
            "{operator} appends the payment for {item} to its log as entry {size}, with {payee} as the payee"
        ),
        None => format!("{operator} appends the payment for {text} to its log as entry {size}"),
    }
}
