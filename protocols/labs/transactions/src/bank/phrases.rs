//! Expands the shorthand by which messages and facts name a request, such as `rent→food 20`, into words.

/// A request, as its shorthand gives it.
enum Shorthand<'a> {
    Audit,
    /// One account, or several that are joined by "and".
    Read(&'a str),
    Transfer {
        from: &'a str,
        to: &'a str,
        amount: &'a str,
    },
    Purchase {
        show: &'a str,
        account: &'a str,
    },
    /// Several accounts are separated by spaces.
    Withdrawal {
        accounts: &'a str,
        amount: &'a str,
    },
    Deposit {
        account: &'a str,
        amount: &'a str,
    },
}

impl<'a> Shorthand<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        if text == "audit" {
            return Some(Self::Audit);
        }
        if let Some(accounts) = text.strip_prefix("read ") {
            return Some(Self::Read(accounts));
        }
        if let Some((show, account)) = text.split_once(" from ") {
            return Some(Self::Purchase { show, account });
        }

        let (accounts, amount) = text.rsplit_once(' ')?;
        if let Some((from, to)) = accounts.split_once('→') {
            return Some(Self::Transfer { from, to, amount });
        }
        match amount.split_at_checked(1)? {
            ("-", amount) => Some(Self::Withdrawal { accounts, amount }),
            ("+", amount) => Some(Self::Deposit { account: accounts, amount }),
            _ => None,
        }
    }
}

/// A request's label on the timeline: `ann -20` becomes "withdraw 20 from ann".
pub(crate) fn operation_label(shorthand: &str) -> String {
    match Shorthand::parse(shorthand) {
        Some(Shorthand::Transfer { from, to, amount }) => format!("move {amount} from {from} to {to}"),
        Some(Shorthand::Purchase { show, account }) => format!("{show} seat ({account} account)"),
        Some(Shorthand::Withdrawal { accounts, amount }) => format!("withdraw {amount} from {accounts}"),
        Some(Shorthand::Deposit { account, amount }) => format!("deposit {amount} into {account}"),
        Some(Shorthand::Audit | Shorthand::Read(_)) | None => shorthand.to_owned(),
    }
}

/// A request as a verb phrase for a sentence: `ann -40` becomes "withdraw 40 from account “ann”".
pub(crate) fn request_phrase(shorthand: &str) -> String {
    match Shorthand::parse(shorthand) {
        Some(Shorthand::Audit) => "audit all accounts".to_owned(),
        Some(Shorthand::Read(accounts)) if accounts.contains(" and ") => {
            format!("read accounts “{}”", accounts.replace(" and ", "” and “"))
        }
        Some(Shorthand::Transfer { from, to, amount }) => {
            format!("transfer {amount} from account “{from}” to account “{to}”")
        }
        Some(Shorthand::Purchase { show, account }) => {
            format!("buy a seat at the “{show}” show and charge it to account “{account}”")
        }
        Some(Shorthand::Withdrawal { accounts, amount }) if accounts.contains(' ') => {
            format!("withdraw {amount} from each of several accounts ({accounts})")
        }
        Some(Shorthand::Withdrawal { accounts, amount }) => {
            format!("withdraw {amount} from account “{accounts}”")
        }
        Some(Shorthand::Deposit { account, amount }) => format!("deposit {amount} into account “{account}”"),
        Some(Shorthand::Read(_)) | None => shorthand.to_owned(),
    }
}
