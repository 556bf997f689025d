//! The protected data: a shopping list with one entry per day, stored as a single value. Changing an entry
//! means reading and rewriting the whole list, which is why the lock is needed.

use sim::prelude::*;

/// The days that can have an entry on the shopping list. They serve as its keys.
pub const SHOPPING_LIST_DAYS: [&str; 3] = ["mon", "tue", "wed"];

/// An index into [`SHOPPING_LIST_DAYS`].
pub type DayIndex = u8;

/// The shopping list: an optional entry for each day.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ShoppingList(Arc<[Option<Arc<str>>; SHOPPING_LIST_DAYS.len()]>);

/// The name of a day, such as `mon`.
pub fn day_name(day: DayIndex) -> &'static str {
    SHOPPING_LIST_DAYS.get(usize::from(day)).copied().unwrap_or_default()
}

impl ShoppingList {
    pub fn get(&self, day: DayIndex) -> Option<&Arc<str>> {
        self.0.get(usize::from(day))?.as_ref()
    }

    /// Returns a copy of the list with one day's entry replaced.
    #[must_use]
    pub fn with_entry(&self, day: DayIndex, value: &Arc<str>) -> Self {
        let mut lines = (*self.0).clone();
        if let Some(line) = lines.get_mut(usize::from(day)) {
            *line = Some(Arc::clone(value));
        }
        Self(lines.into())
    }

    /// Lists the entries that would be lost if this list overwrote `stored`. Each is a day and a value, as in `mon milk, tue
    /// tea`. The entry for `day` is left out, because the client means to change it.
    pub fn describe_erased_entries(&self, stored: &Self, day: DayIndex) -> String {
        let gone = (0..).zip(self.0.iter().zip(stored.0.iter()));
        let gone = gone.filter(|(other, (new, old))| *other != day && new != old);
        let text =
            gone.filter_map(|(other, (_, old))| Some(format!("{} {}", day_name(other), old.as_ref()?)));
        join_with(text, ", ")
    }

    /// Formats the list as `mon milk, wed tea`, or `nothing` if it is empty.
    pub fn format_entries(&self) -> String {
        let entries = SHOPPING_LIST_DAYS.iter().zip(self.0.iter());
        let filled = entries.filter_map(|(day, line)| Some(format!("{day} {}", line.as_ref()?)));
        join_or_fallback(filled, ", ", "nothing")
    }

    /// Formats the list without its days, as `[milk, tea]`, which is short enough to label a message.
    pub(super) fn format_values(&self) -> String {
        format!("[{}]", join_with(self.0.iter().flatten(), ", "))
    }
}
