//! The browser's history, as the app sees it. Each run that is opened has an entry, and so has each page that covers a run.
//!
//! Entries are recorded once per frame, so a click with several effects adds only one.

use crate::State;
use actions::Action;
use actions::Page;

/// What one entry of the browser's history shows.
#[derive(Clone, Copy, PartialEq)]
struct Entry {
    /// The run's [`State::run_navigation_index`].
    run: u32,
    view: View,
}

#[derive(Clone, Copy, PartialEq)]
enum View {
    Run,
    Page(Page),
    HistoryEditor,
}

#[derive(Default)]
pub(super) struct BrowserHistory {
    entries: Vec<Entry>,
    /// The index in `entries` of the entry that was last recorded.
    current: usize,
}

impl BrowserHistory {
    /// The index that `shown` has, or will have once it is recorded.
    fn index_of(&self, shown: Entry) -> usize {
        let Some(current) = self.entries.get(self.current) else { return 0 };
        if *current == shown {
            return self.current;
        }

        // Undo has the effect of Back when it returns to an earlier run.
        let earlier = self.entries[..self.current].iter().rposition(|entry| entry.run == shown.run);
        earlier.filter(|_| shown.run < current.run).unwrap_or(self.current + 1)
    }

    fn record(&mut self, shown: Entry) {
        let index = self.index_of(shown);
        if index > self.current || self.entries.is_empty() {
            self.entries.truncate(index);
            self.entries.push(shown);
        } else {
            self.entries[index] = shown;
        }
        self.current = index;
    }
}

impl State {
    fn shown_browser_entry(&self) -> Entry {
        let view = match self.shown_page() {
            Some(page) => View::Page(page),
            None if self.shown_history_page().is_some() => View::HistoryEditor,
            None => View::Run,
        };
        Entry { run: self.run_navigation_index(), view }
    }

    /// Adds an entry if another run or page is shown. It is called once per frame, so a click with several effects adds only one.
    pub fn record_browser_entry(&mut self) {
        let shown = self.shown_browser_entry();
        self.navigation_history.browser.record(shown);
    }

    /// The index of the browser's history entry that belongs to what is shown.
    pub fn browser_entry_index(&self) -> u32 {
        self.navigation_history.browser.index_of(self.shown_browser_entry()) as u32
    }

    /// A link to what the previous entry shows. After a reload, Back opens this link.
    pub fn previous_browser_entry_link(&self) -> Option<String> {
        let index = (self.browser_entry_index() as usize).checked_sub(1)?;
        let previous = self.navigation_history.browser.entries.get(index)?;
        match previous.view {
            View::Page(page) => Some(self.address_of(page)),
            _ if previous.run == self.run_navigation_index() => Some(self.playback.shareable_link()),
            _ => self.previous_run_link(),
        }
    }

    /// Shows what the entry at `index` showed. Returns false if the app no longer has that entry or its run.
    pub fn go_to_browser_entry(&mut self, index: u32) -> bool {
        self.record_browser_entry();
        let index = index as usize;
        let Some(entry) = self.navigation_history.browser.entries.get(index).copied() else { return false };
        if !self.navigate_to_history_index(entry.run) {
            return false;
        }

        match entry.view {
            View::Run => self.leave_home_page(),
            View::Page(page) => {
                // The message that the run is back would describe something that the page hides.
                self.toasts.replace_messages(String::new());
                self.show_page(page);
            }
            View::HistoryEditor => self.apply_action(Action::OpenHistoryEditor),
        }

        let shown = self.shown_browser_entry();
        let browser = &mut self.navigation_history.browser;
        browser.current = index;
        browser.entries[index] = shown;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use actions::command::MenuCommand;

    /// Applies `actions`, one per frame, and returns the resulting state.
    fn after(actions: impl IntoIterator<Item = Action>) -> State {
        let mut state = State::at_welcome_screen(SavedState::default());
        for action in actions {
            state.record_browser_entry();
            state.apply_action(action);
        }
        state
    }

    #[test]
    fn back_and_forward_visit_every_page_and_run() {
        let mut state = after([
            Action::Navigate(Page::LESSONS),
            Action::Navigate(Page::Labs),
            Action::OpenLab("paxos"),
            Action::OpenHistoryEditor,
            Action::Navigate(Page::Project),
        ]);
        assert_eq!(state.browser_entry_index(), 5);

        let expected = [
            ("raft", View::Run),
            ("raft", View::Page(Page::LESSONS)),
            ("raft", View::Page(Page::Labs)),
            ("paxos", View::Run),
            ("paxos", View::HistoryEditor),
            ("paxos", View::Page(Page::Project)),
        ];
        for index in [4, 3, 2, 1, 0, 1, 2, 3, 4, 5, 0, 3] {
            assert!(state.go_to_browser_entry(index));
            let shown = (state.lab().about().id, state.shown_browser_entry().view);
            assert!(shown == expected[index as usize], "entry {index}");
            assert_eq!(state.browser_entry_index(), index);
        }

        // A new page replaces the entries ahead.
        state.apply_action(Action::Navigate(Page::Failures));
        assert_eq!(state.browser_entry_index(), 4);
        assert!(!state.go_to_browser_entry(5));
    }

    #[test]
    fn undo_returns_to_the_entry_of_the_earlier_run() {
        let state =
            after([Action::OpenLab("paxos"), Action::OpenLab("saga"), Action::Menu(MenuCommand::Undo)]);
        assert_eq!((state.lab().about().id, state.browser_entry_index()), ("paxos", 1));
    }

    #[test]
    fn the_previous_entry_has_a_link() {
        let state = after([Action::Navigate(Page::Labs), Action::OpenLab("paxos")]);
        assert_eq!(state.previous_browser_entry_link().as_deref(), Some("labs"));

        let state = after([Action::OpenLab("paxos"), Action::Navigate(Page::Labs)]);
        assert_eq!(state.previous_browser_entry_link(), Some(state.playback.shareable_link()));
    }
}
