//! The selection, and the card or side panel that shows it.

use actions::{Action, Selection, SidePanelTab};
use sim::ActorId;
use sim::kit::join_as_prose_list;

use crate::State;

/// What a screen reader says about a new selection on the cluster. The text is empty for any other.
fn describe_selection(selection: &Selection) -> String {
    match selection {
        Selection::Actor(_) | Selection::Actors(_) => {
            format!("Selected {}", join_as_prose_list(selection.actors().iter().map(ToString::to_string)))
        }
        Selection::Link(from, to) => format!("Selected the link between {from} and {to}"),
        Selection::Message(_) => "Selected a message".to_owned(),
        _ => String::new(),
    }
}

impl State {
    pub(crate) fn select(&mut self, selection: Selection) {
        let is_in_scene = self.shown_scene().is_some();
        let has_card = match &selection {
            Selection::Message(_) if is_in_scene => true,
            Selection::Actor(_) | Selection::Actors(_) | Selection::Link(..) => self.beside.is_none(),
            Selection::Message(id) => {
                self.beside.is_none() && self.playback.view().in_flight.iter().any(|flight| flight.id == *id)
            }
            _ => false,
        };
        let (has_editor, is_allowed) = (self.has_editor(), self.lesson_allows_ui_element("inspector"));
        let is_debugging = self.is_debugging();
        let layout = &mut self.saved.layout;
        match selection {
            _ if is_debugging || is_in_scene => {}
            Selection::None if layout.tab != SidePanelTab::Inspector => {}
            Selection::None if has_editor => layout.tab = SidePanelTab::CodeEditor,
            Selection::None => layout.drawer = false,
            // Selecting something does not open the inspector before the lesson has introduced it.
            _ if !is_allowed => {}
            _ if has_card || layout.first => layout.sheet = SidePanelTab::Inspector,
            _ => layout.show_tab(SidePanelTab::Inspector),
        }
        self.is_selected_by_user = has_card;
        if selection != self.selection || selection == Selection::None {
            self.why = None;
        }
        self.toasts.announcement = describe_selection(&selection);
        self.selection = selection;
        if is_debugging {
            self.show_selection_in_debugger();
        }
    }

    /// Selects the node with this number. With `extend_selection`, toggles it in the current selection instead.
    pub fn select_node(&mut self, number: u16, extend_selection: bool) {
        let actor = ActorId::node(number);
        if self.playback.view().actor(actor).is_some() {
            self.apply_action(if extend_selection {
                Action::Toggle(actor)
            } else {
                Action::Select(Selection::Actor(actor))
            });
        }
    }

    pub(crate) fn show_event_causes(&mut self, event: sim::EventId) {
        self.leave_scene();
        self.why = Some(event);
        // The lanes highlight the event's causes.
        (self.saved.layout.time, self.are_lanes_open) = (true, true);
        self.saved.layout.show_tab(SidePanelTab::Inspector);
        if self.is_debugging() {
            self.show_tab_in_debugger(SidePanelTab::Inspector);
        }
    }

    pub(crate) fn show_tab(&mut self, tab: SidePanelTab) {
        self.leave_scene_for_tab(tab);
        self.saved.layout.show_tab(tab);
        if self.is_debugging() {
            self.show_tab_in_debugger(tab);
        }
        match tab {
            SidePanelTab::Verdict => (self.selection, self.why) = (Selection::None, None),
            SidePanelTab::Timeline => self.are_lanes_open = true,
            SidePanelTab::Cluster => self.are_lanes_open = false,
            // The card would cover the panel.
            _ => self.is_selected_by_user = false,
        }
    }

    /// Whether the program editor or a panel such as the inspector is open. `PanelLayout::tab` says which.
    pub fn is_inspector_shown(&self) -> bool {
        self.saved.layout.inspector && (self.saved.layout.drawer || self.wide && self.has_editor())
    }

    /// Whether the time bar is expanded into lanes. A newcomer's lesson has no button for that, and always shows them.
    pub fn are_lanes_shown(&self) -> bool {
        self.saved.layout.time && (self.are_lanes_open || self.is_beginner_mode())
    }

    /// Whether the selection has a card beside it. The inspector replaces the card.
    pub fn is_selection_card_shown(&self) -> bool {
        let layout = &self.saved.layout;
        let is_inspected = layout.inspector && layout.drawer && layout.tab == SidePanelTab::Inspector;
        let is_inspected = is_inspected && self.shown_scene().is_none();

        // Opening another run clears the selection, and a smaller cluster may lack the selected actor.
        let has_subject = match &self.selection {
            Selection::Actor(actor) => self.displayed_view().actor(*actor).is_some(),
            Selection::Actors(_) | Selection::Link(..) | Selection::Message(_) => true,
            _ => false,
        };
        self.is_selected_by_user && has_subject && !is_inspected && self.lesson_allows_ui_element("inspector")
    }
}
