//! A browser tab with the real window in it, and the means to act on that window as a user does.

use eframe::egui::accesskit::Action as Request;
use eframe::egui::{Pos2, pos2};
use egui_kittest::Node;
use egui_kittest::kittest::NodeT;
use sim::lab::code::Language;

use super::action::{Control, Edit, Input, Point, note};
use super::*;

/// The budget of a search in free play. Full searches would leave time for little else.
const SEARCH_EVENTS: u64 = 5_000;
/// How often the learner looks at a search before stopping it, because a challenge's trials and shrinking have budgets of their own.
const SEARCH_POLLS: usize = 30;
const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(10);
/// The learner stops watching after this many events. In some labs, a whole run has millions.
const MAX_EVENTS_PER_WAIT: u64 = 3_000;
/// More frames than any seek or check takes.
const MAX_BUSY_FRAMES: usize = 2_000;

/// A program that raises an exception on every request.
pub fn raising_program(language: Language) -> &'static str {
    if language == Language::Python {
        "class Node:\n    def request(self, r):\n        raise ValueError(\"always\")\n"
    } else {
        "fn request(r) {\n    throw \"always\";\n}\n"
    }
}

pub struct Browser {
    pub window: Harness<'static, App>,
    size: Vec2,
}

impl Browser {
    pub fn showing(size: Vec2, state: State) -> Self {
        let mut browser = Self { window: harness(size, state), size };
        browser.window.state_mut().discard_saved_files();
        browser.settle();
        browser
    }

    /// Loads the page at `address`, as `App::new` does.
    fn load(size: Vec2, saved: SavedState, address: &str) -> Self {
        let had_run = saved.has_open_run();
        let mut state = State::restore(saved);
        if !address.is_empty() {
            state.open_startup_link(&format!("#{address}"), had_run);
        }
        Self::showing(size, state)
    }

    /// Someone else's first visit, to this tab's address.
    pub fn visitor(&self) -> Self {
        // The size of the text decides the layout as much as that of the window does.
        let preferences = self.state().saved.preferences.clone();
        Self::load(self.size, SavedState { preferences, ..SavedState::default() }, &self.address())
    }

    pub fn reloaded(&self) -> Self {
        let saved = SavedState::from_json(&self.state().to_saved_state().to_json());
        Self::load(self.size, saved.expect("the saved state can be read"), &self.address())
    }

    pub fn state(&self) -> &State {
        self.window.state().state()
    }

    fn state_mut(&mut self) -> &mut State {
        self.window.state_mut().state_mut()
    }

    /// The part of the address bar after `#`.
    pub fn address(&self) -> String {
        self.state().saved.address.clone().unwrap_or_default()
    }

    pub fn has_run_in_address(&self) -> bool {
        self.address().starts_with(|first: char| first.is_ascii_digit())
    }

    /// The link that hands in the open assignment, or else the one that “Copy link” gives.
    pub fn link_with_program(&self) -> String {
        let state = self.state();
        if state.assignment.is_some() { state.submission_link() } else { state.share_link() }
    }

    pub fn open(&mut self, address: &str) {
        let opened = self.window.state_mut().open_link(&format!("#{address}"));
        opened.unwrap_or_else(|error| panic!("the window refuses its own link: {error}"));
        self.settle();
    }

    /// Pauses, and waits until the window has finished its work.
    pub fn rest(&mut self) {
        self.state_mut().run_frames_until_idle();
        self.settle();
    }

    /// The accessibility nodes that the learner can reach. An open dialog covers all others.
    pub fn nodes(&self) -> Vec<Node<'_>> {
        let all = Vec::from_iter(self.window.root().children_recursive());
        let dialog = self.window.ctx.memory(|memory| memory.top_modal_layer()).and_then(|layer| {
            all.iter().find(|node| node.accesskit_node().locate().0 == layer.id.accesskit_id())
        });
        match dialog {
            Some(dialog) => dialog.children_recursive().collect(),
            None => all,
        }
    }

    /// The enabled controls, each with its node.
    pub fn controls(&self) -> Vec<(Control, Node<'_>)> {
        let mut controls: Vec<(Control, Node<'_>)> = Vec::new();
        for node in self.nodes() {
            let data = node.accesskit_node();
            let is_control =
                [Request::Click, Request::Increment].iter().any(|it| data.data().supports_action(*it));
            let is_text = matches!(data.role(), Role::Label | Role::TextRun);
            let name = data.label().unwrap_or_default();
            if !is_control || is_text || data.is_disabled() || name.is_empty() && !data.is_text_input() {
                continue;
            }

            let role = data.role();
            let twin = controls.iter().filter(|(other, _)| other.role == role && other.name == name).count();
            controls.push((Control { role, name, twin }, node));
        }
        controls
    }

    fn find(&self, wanted: &Control) -> Option<Node<'_>> {
        self.controls().into_iter().find(|(control, _)| control == wanted).map(|(_, node)| node)
    }

    /// The program editor's text field, if it is on screen.
    pub fn editor(&self) -> Option<Node<'_>> {
        let has_program = self.state().program_text().is_some();
        self.nodes().into_iter().find(|node| {
            let data = node.accesskit_node();
            has_program
                && data.role() == Role::MultilineTextInput
                && data.label().is_some_and(|name| name.contains("rogram"))
        })
    }

    /// Performs an action within this window. Returns `None` if its control is not on screen.
    pub fn perform(&mut self, action: &Input) -> Option<()> {
        match action {
            Input::Click(control) => self.find(control)?.click_accesskit(),
            Input::Nudge(control, true) => self.find(control)?.increment_accesskit(),
            Input::Nudge(control, false) => self.find(control)?.decrement_accesskit(),
            Input::Fill(control, text) => {
                self.find(control)?.focus();
                self.replace_focused_text(text);
                self.press(Modifiers::NONE, Key::Enter);
            }
            Input::Type(edit, number) => self.type_program(*edit, *number)?,
            Input::Shortcut(command) => {
                let shortcut = drawing::shortcuts::shortcuts(*command).next()?;
                self.drop_focus();
                self.press(shortcut.modifiers, shortcut.logical_key);
            }
            Input::Escape => self.press(Modifiers::NONE, Key::Escape),
            Input::Drag(from, to) => self.drag(self.position(*from), self.position(*to)),
            Input::Wait(tenths) => self.wait(*tenths),
            Input::FastForward(tenths) => self.fast_forward(*tenths),
            Input::Back | Input::Forward => {
                let step = if *action == Input::Back { -1 } else { 1 };
                let entry = self.state().browser_entry_index().checked_add_signed(step)?;
                self.state_mut().go_to_browser_entry(entry);
            }
            Input::Reload | Input::SendLink | Input::OpenSentLink(_) | Input::OpenClassmatesLink(_) => {
                unreachable!("these take more than one window")
            }
        }
        self.settle();
        Some(())
    }

    fn type_program(&mut self, edit: Edit, number: usize) -> Option<()> {
        let editor = self.editor()?;
        let old = editor.value()?;
        editor.focus();

        let language = Language::of(self.state().program_text()?);
        let comment = if language == Language::Python { "#" } else { "//" };
        let (start, end) = match edit {
            Edit::AddComment => (old.trim_end_matches("(\n"), ""),
            Edit::AddSyntaxError => (old.trim_end_matches("(\n"), "(\n"),
            Edit::Raise => (raising_program(language), ""),
        };
        self.replace_focused_text(&format!("{start}\n{comment} {}\n{end}", note(number)));
        self.drop_focus();
        Some(())
    }

    fn replace_focused_text(&mut self, text: &str) {
        pass(&mut self.window, 2);
        self.press(Modifiers::COMMAND, Key::A);
        self.send([Event::Paste(text.to_owned())]);
    }

    /// A focused control would take the keys that are meant as shortcuts.
    fn drop_focus(&mut self) {
        if let Some(focused) = self.window.ctx.memory(|memory| memory.focused()) {
            self.window.ctx.memory_mut(|memory| memory.surrender_focus(focused));
        }
    }

    /// Runs one frame with these events.
    fn send(&mut self, events: impl IntoIterator<Item = Event>) {
        self.window.input_mut().events.extend(events);
        self.window.step();
    }

    fn press(&mut self, modifiers: Modifiers, key: Key) {
        let event = |pressed| Event::Key { key, physical_key: None, pressed, repeat: false, modifiers };
        self.send([event(true), event(false)]);
    }

    fn position(&self, (across, down): Point) -> Pos2 {
        pos2(self.size.x * f32::from(across) / 100.0, self.size.y * f32::from(down) / 100.0)
    }

    fn drag(&mut self, from: Pos2, to: Pos2) {
        let button = |pos, pressed| Event::PointerButton {
            pos,
            button: PointerButton::Primary,
            pressed,
            modifiers: Modifiers::NONE,
        };
        self.send([Event::PointerMoved(from)]);
        self.send([button(from, true)]);
        self.send([Event::PointerMoved(to)]);
        self.send([button(to, false)]);
        self.send([Event::PointerGone]);
    }

    /// Lets time pass without painting, which would take most of it.
    fn wait(&mut self, tenths: usize) {
        let limit = self.state().playback.shown_event_count().0 + MAX_EVENTS_PER_WAIT;
        for _ in 0..tenths {
            if !self.state_mut().tick(0.1) || self.state().playback.shown_event_count().0 > limit {
                break;
            }
        }
    }

    fn fast_forward(&mut self, tenths: usize) {
        let pace = self.state().pace.factor;
        self.drop_focus();
        self.press(Modifiers::NONE, Key::L);

        self.state_mut().apply_action(Action::Pace(16.0));
        self.wait(tenths);
        self.state_mut().apply_action(Action::Pace(pace));
        self.press(Modifiers::NONE, Key::K);
    }

    /// Lets an action take effect. A run that is playing goes on playing.
    fn settle(&mut self) {
        self.state_mut().search.limit_events(SEARCH_EVENTS);
        self.window.step();

        for _ in 0..SEARCH_POLLS {
            if !self.state().search.is_running() {
                break;
            }
            std::thread::sleep(POLL_INTERVAL);
            self.state_mut().tick(0.0);
        }
        if self.state().search.is_running() {
            self.state_mut().apply_action(Action::Search(ViolationSearchAction::StopSearch));
        }

        for _ in 0..MAX_BUSY_FRAMES {
            let state = self.state();
            if state.search.is_running() {
                std::thread::sleep(POLL_INTERVAL);
            } else if state.seek_progress.is_none() && state.playback.seek_target().is_none() {
                break;
            }
            self.state_mut().tick(0.0);
        }

        pass(&mut self.window, 2);
        self.state_mut().remember_url_fragment();
    }
}
