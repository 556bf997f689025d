//! A lab's address, such as `#lab=spanner`, and the messages for addresses that lead nowhere.

use actions::SidePanelTab;
use sim::{Lab, RunPosition, Time};

use super::link_params::ParsedLinkParams;
use super::percent_encoding::percent_decode;
use super::view::{Exploring, View};
use crate::State;
use crate::workbench::playback_speed::PlaybackDirection;

/// The most characters of a wrong address that a message repeats.
const MAX_QUOTED_CHARS: usize = 40;

/// The ID in a lab's address, whether or not there is such a lab.
pub(crate) fn lab_id_in(link: &str) -> Option<String> {
    let id = run::format::link::url_payload(link).split('&').next()?.strip_prefix("lab=")?;
    Some(percent_decode(id).to_lowercase())
}

/// A message for `link`, which opens nothing. Returns `None` if it is empty or begins as an encoded run does, with a digit.
pub(crate) fn describe_unknown_address(link: &str) -> Option<String> {
    let address = run::format::link::url_payload(link).split('&').next()?;
    address.starts_with(char::is_alphabetic).then(|| {
        let advice = advice_for(address, "Check that you copied all of it");
        format!("There is nothing at the address “#{address:.MAX_QUOTED_CHARS$}”. {advice}")
    })
}

/// Gives the right address if `id` belongs to a lab or a lesson, and otherwise returns `fallback`.
fn advice_for(id: &str, fallback: &str) -> String {
    let kind = catalog::lab(id).map(|_| "lab").or_else(|| lessons::lesson_exists(id).then_some("lesson"));
    kind.map_or_else(|| fallback.to_owned(), |kind| format!("The {kind} of that name is at #{kind}={id}"))
}

fn find_lab(id: &str) -> Result<&'static dyn Lab, String> {
    catalog::lab(id).ok_or_else(|| {
        let advice = advice_for(id, "Choose one under “Labs”");
        format!("There is no lab called “{id:.MAX_QUOTED_CHARS$}”. {advice}")
    })
}

impl State {
    /// Says that the lesson which `linked` names does not exist, if that is so. A file may still be on the server.
    pub(crate) fn describe_missing_lesson(&self, linked: &ParsedLinkParams) -> Option<String> {
        let (id, _) = lessons::library::step_references::split_lesson_and_step(&linked.lesson.as_ref()?.0);
        let is_saved = self.saved.folder.as_ref().is_some_and(|folder| folder.find_file(id).is_some());
        let exists = linked.text.is_some() || id.ends_with(".md") || is_saved || lessons::lesson_exists(id);
        (!exists).then(|| {
            let advice = advice_for(id, "Choose one under “Lessons”");
            format!("There is no lesson called “{id:.MAX_QUOTED_CHARS$}”. {advice}")
        })
    }

    pub(crate) fn open_lab_at_address(&mut self, id: &str) -> Result<(), String> {
        self.open_lab(find_lab(id)?);
        // No node has started before the end of time zero.
        self.playback.seek(RunPosition::end_of(Time::ZERO));
        self.forget_earlier_view();
        self.start_exploring();
        Ok(())
    }

    /// Whether the open run is the one with which the lab `id` opens.
    pub(crate) fn is_opening_run_of(&self, id: &str) -> bool {
        let run = self.playback.run();
        let is_free_play = self.lesson.is_none() && self.assignment.is_none() && self.beside.is_none();
        is_free_play
            && run.lab_id() == id
            && run.commands.is_empty()
            && *run == self.saved_or_default_run(self.lab())
    }

    /// The lab's address, if the user has done nothing since opening the lab. Pausing chooses a moment, which needs a full link.
    pub(super) fn untouched_lab_address(&self, view: &View) -> Option<String> {
        let id = self.lab().about().id;
        let has_editor = self.has_editor() && !self.is_textbook_program();
        let opening = View {
            screen: view.screen,
            exploring: Some(Exploring::Paused),
            panel: has_editor.then_some(SidePanelTab::CodeEditor),
            ..View::default()
        };

        let is_at_no_moment =
            self.pace.motion == PlaybackDirection::Forwards || self.playback.shown_moment().at == Time::ZERO;
        let has_own_program = self.playback.run().parameters.code().is_some();
        (is_at_no_moment && !has_own_program && *view == opening && self.is_opening_run_of(id))
            .then(|| format!("lab={id}"))
    }
}
