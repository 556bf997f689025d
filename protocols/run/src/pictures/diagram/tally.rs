//! Accounts for every message in a diagram's period.

use sim::collections::ordered::SortedMap;
use sim::kit::{join_as_prose_list, pluralize};

/// The drawn, folded and hidden messages add up to the total.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    /// The messages that were in flight at any time in the period.
    pub total: u64,
    pub drawn: u64,
    pub folded: u64,
    pub hidden: SortedMap<HiddenReason, u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HiddenReason {
    /// Its sender or its receiver has no lane.
    OtherActors,
    OtherKinds,
    OtherSubjects,
    Routine,
    ToItself,
    /// The marks do not need it.
    Unmarked,
    /// It was sent before the part that there is room for.
    Earlier,
    Later,
}

impl HiddenReason {
    /// The words before and after the noun, as in “3 routine messages”.
    fn qualifiers(self, count: u64) -> (&'static str, &'static str) {
        match self {
            Self::OtherActors if count == 1 => ("", " with another actor"),
            Self::OtherKinds if count == 1 => ("", " of another kind"),
            Self::OtherSubjects if count == 1 => ("", " on another subject"),
            Self::OtherActors => ("", " with other actors"),
            Self::OtherKinds => ("", " of other kinds"),
            Self::OtherSubjects => ("", " on other subjects"),
            Self::Routine => (" routine", ""),
            Self::ToItself => ("", " from a node to itself"),
            Self::Unmarked => (" other", ""),
            Self::Earlier => (" earlier", ""),
            Self::Later => (" later", ""),
        }
    }
}

impl Tally {
    pub(super) fn hide(&mut self, reason: HiddenReason, count: u64) {
        if count > 0 {
            *self.hidden.entry(reason).or_default() += count;
        }
    }

    /// Adds messages that were never looked at.
    pub(super) fn leave_out(&mut self, reason: HiddenReason, count: u64) {
        self.total += count;
        self.hide(reason, count);
    }

    pub fn hidden_count(&self) -> u64 {
        self.hidden.values().sum()
    }

    /// Says what is not drawn, with or without the reasons. It is empty if everything is drawn.
    pub fn describe(&self, gives_reasons: bool) -> String {
        let verb = |count: u64| if count == 1 { "is" } else { "are" };
        let mut sentences = Vec::new();
        if self.folded > 0 {
            sentences.push(format!("{} {} folded.", pluralize(self.folded, "repeat"), verb(self.folded)));
        }

        let hidden = self.hidden_count();
        let reasons = self.hidden.iter().enumerate().map(|(index, (reason, count))| {
            let (before, after) = reason.qualifiers(*count);
            let noun = if *count == 1 { " message" } else { " messages" };
            format!("{count}{before}{}{after}", if index == 0 || after.is_empty() { noun } else { "" })
        });
        if hidden > 0 {
            let messages =
                if gives_reasons { join_as_prose_list(reasons) } else { pluralize(hidden, "message") };
            sentences.push(format!("{messages} {} hidden.", verb(hidden)));
        }
        sentences.join(" ")
    }
}
