//! The search field, which finds failures, labs, lessons, terms, nodes, faults, commands and settings, and opens pasted links. It
//! appears as a modal command palette and inline on the home page.

use actions::Action;
use actions::within::Within;
use drawing::shortcuts::shortcut_label;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, SearchResultRow};
use eframe::egui::{Align2, Area, Event, Id, Key, Modal, Modifiers, ScrollArea, Ui, vec2};
use state::State;
use state::palette_search::{self, SearchEntry, SearchEntryAction, SearchEntryKind, SearchIndex};

/// The search field of the command palette or the home page, with its results.
#[derive(Default)]
pub struct CommandSearch {
    query: String,
    /// The index of the highlighted result, which Enter activates.
    highlighted_index: usize,
    /// Whether the search field should request the keyboard focus. Until it has the focus, typed text is read directly from
    /// egui's input events.
    wants_focus: bool,
    /// Whether Enter was pressed and has yet to be applied to the results.
    should_activate_highlighted_result: bool,
    /// Whether an arrow key has moved the highlight, which must then be scrolled into view.
    should_scroll_to_highlight: bool,
    /// The search index, built when the search began.
    search_index: Option<SearchIndex>,
    results: Vec<SearchEntry>,
    /// The query that produced `results`.
    last_searched_query: String,
}

/// The maximum number of lines of description per result.
const MAX_DESCRIPTION_LINES: usize = 2;

impl CommandSearch {
    /// Focuses the search field and applies `typed_events`, the key presses and text that arrived before the field had the focus.
    pub fn focus_with_early_input(&mut self, typed_events: &[Event]) {
        self.wants_focus = true;
        self.apply_keyboard_events(typed_events);
    }

    /// Starts a new search for `query`.
    pub fn start_search(&mut self, query: &str) {
        *self = Self { query: query.to_owned(), wants_focus: true, ..Self::default() };
    }

    /// Shows the results of an earlier `query` again, without taking the focus.
    pub(crate) fn restore_query(&mut self, query: &str) {
        *self = Self { query: query.to_owned(), ..Self::default() };
    }

    pub(crate) fn query(&self) -> &str {
        &self.query
    }

    /// Clears the query and the results.
    pub fn clear(&mut self) {
        *self = Self::default();
    }

    /// Whether the query is blank.
    pub fn is_query_blank(&self) -> bool {
        self.query.trim().is_empty()
    }

    fn apply_keyboard_events(&mut self, typed_events: &[Event]) {
        for event in typed_events {
            match event {
                Event::Text(text) | Event::Paste(text) => self.query.push_str(text),
                Event::Key { key: Key::Backspace, pressed: true, .. } => {
                    self.query.pop();
                }
                Event::Key { key: Key::Enter, pressed: true, .. } => {
                    self.should_activate_highlighted_result = true
                }
                _ => {}
            }
        }
    }

    /// Shows the field and runs the search, so that the results are up to date in the same frame.
    pub fn show_field(&mut self, ui: &mut Ui, state: &State, hint: &str) {
        if self.wants_focus {
            let typed_events = ui.input_mut(|input| {
                let is_typed = |event: &mut Event| matches!(event, Event::Text(_) | Event::Paste(_));
                input.events.extract_if(.., is_typed).collect::<Vec<_>>()
            });
            self.apply_keyboard_events(&typed_events);
        }
        let field = widgets::text_field(ui, &mut self.query, hint, "Search");
        if self.wants_focus {
            field.request_focus();
            // egui disables a new modal while it measures it, and the field accepts no keys during that pass.
            self.wants_focus = !ui.is_enabled();
        }
        let needs_index =
            self.search_index.as_ref().is_none_or(SearchIndex::is_stale) || field.gained_focus();
        if needs_index {
            self.search_index = Some(SearchIndex::new(state, palette_search::all_entries(state)));
        }
        if let Some(index) =
            self.search_index.as_ref().filter(|_| needs_index || self.last_searched_query != self.query)
        {
            self.results = index.search(state, &self.query);
            (self.last_searched_query, self.highlighted_index) = (self.query.clone(), 0);
        }
        if field.has_focus() {
            let (up, down) = ui.input_mut(|input| {
                let mut took = |key| input.consume_key(Modifiers::NONE, key);
                (took(Key::ArrowUp), took(Key::ArrowDown))
            });
            let to = if up {
                self.highlighted_index.saturating_sub(1)
            } else {
                self.highlighted_index + usize::from(down)
            };
            self.highlighted_index = to.min(self.results.len().saturating_sub(1));
            self.should_scroll_to_highlight = up || down;
        }
        self.should_activate_highlighted_result |=
            ui.input(|input| input.key_pressed(Key::Enter)) && (field.has_focus() || field.lost_focus());
    }

    /// Shows the results. Returns true if the user activated one, which ends the search.
    pub fn pick_from_results(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) -> bool {
        if self.search_index.is_none() {
            // The query was set in this frame, so the results arrive in the next one.
            ui.ctx().request_repaint();
            return false;
        }
        let entered = std::mem::take(&mut self.should_activate_highlighted_result);
        let mut chosen = self.results.get(self.highlighted_index).filter(|_| entered).cloned();
        let complete =
            super::loading::check_downloaded_or_show_status(ui, "the lessons, failures and definitions");
        if !self.results.is_empty() && !self.is_query_blank() {
            let count = match self.results.len() {
                count @ palette_search::MAX_SEARCH_RESULTS.. => format!("The {count} best results"),
                count => sim::kit::pluralize(count as u64, "result"),
            };
            let label = ui.label(theme::secondary_text(ui, count));
            announce(ui, &label);
        }
        for (index, entry) in self.results.iter().enumerate() {
            let row = show_result_row(ui, entry, index == self.highlighted_index);
            if index == self.highlighted_index && std::mem::take(&mut self.should_scroll_to_highlight) {
                row.scroll_to_me(None);
            }
            if index == self.highlighted_index {
                announce(ui, &row);
            }
            if row.clicked() {
                chosen = Some(entry.clone());
            }
        }
        if self.results.is_empty() {
            if complete {
                let hint = "No results. Try a topic such as “quorum” or a system such as “Kafka”.";
                let label = ui.label(theme::muted_text(ui, hint));
                announce(ui, &label);
            }
            // Pressing Enter took the focus from the field, so give it back.
            self.wants_focus |= entered;
        }
        match chosen.map(|entry| (entry.chosen, entry.label)) {
            Some((SearchEntryAction::Does(does), _)) => actions.extend(does),
            Some((SearchEntryAction::Opens(text), _)) => actions.push(Action::OpenText(text)),
            Some((SearchEntryAction::NoAction, word)) => {
                self.start_search(&word);
                ui.ctx().request_repaint();
                return false;
            }
            None => return false,
        }
        true
    }
}

/// Has screen readers read `response` aloud, because the focus stays in the search field.
pub(super) fn announce(ui: &Ui, response: &eframe::egui::Response) {
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_live(eframe::egui::accesskit::Live::Polite));
}

fn show_result_row(ui: &mut Ui, entry: &SearchEntry, is_highlighted: bool) -> eframe::egui::Response {
    let kind = match entry.of {
        "" => entry.kind.display_name().to_owned(),
        lab => format!("{} · {lab}", entry.kind.display_name()),
    };
    let key = entry.key.map(|key| shortcut_label(ui.ctx(), key)).unwrap_or_default();
    // Show a term's whole definition, but only the start of other descriptions.
    let lines = match entry.kind {
        SearchEntryKind::GlossaryTerm | SearchEntryKind::Guarantee => usize::MAX,
        _ => MAX_DESCRIPTION_LINES,
    };
    let (label, told) = (entry.label.as_str(), entry.description.as_str());
    widgets::search_result_row(
        ui,
        SearchResultRow { label, description: told, lines, kind: &kind, key: &key },
        is_highlighted,
    )
}

/// The modal command palette.
#[derive(Default)]
pub struct CommandPalette {
    is_open: bool,
    search_field: CommandSearch,
}

impl CommandPalette {
    /// Opens the command palette and applies `typed_events`, the key presses and text that arrived before it opened.
    pub fn open(&mut self, typed_events: &[Event]) {
        *self = Self { is_open: true, ..Self::default() };
        self.search_field.focus_with_early_input(typed_events);
    }

    /// Whether the palette is open.
    pub fn is_open(&self) -> bool {
        self.is_open
    }

    /// Shows the palette if it is open.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        if !self.is_open {
            return;
        }
        let room = ui.content_rect().size();
        let area = Area::new(Id::unique("palette area")).anchor(Align2::CENTER_TOP, vec2(0.0, room.y * 0.08));
        let area = area.order(eframe::egui::Order::Foreground);
        let modal = Modal::new(Id::unique("palette")).area(area).show(ui.ctx(), |ui| {
            ui.set_width((room.x - 2.0 * spacing::WIDE_GAP - 12.0).within(160.0, 600.0));
            self.search_field.show_field(ui, state, "Search or type a command");
            ui.add_space(spacing::TIGHT_GAP);
            let tall = (room.y * 0.84 - 90.0).within(80.0, 480.0);
            // Use the full available height, even if the previous search had fewer results.
            let list = ScrollArea::vertical().max_height(tall).min_scrolled_height(tall);
            let list = list.show(ui, |ui| self.search_field.pick_from_results(ui, actions));
            list.inner
        });
        if modal.should_close() || modal.inner {
            self.is_open = false;
        }
    }
}
