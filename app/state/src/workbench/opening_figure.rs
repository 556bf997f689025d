//! The figure on which a run opens.
//!
//! The figure of a lab (`catalog::opening`) or a puzzle is only a default. It gives way to a panel that shows a violation, and to the
//! timeline's lanes if it has a time axis too. The figure that a gallery run names stays until the user chooses another view.

use actions::{MESSAGES_TAB_ID, OVERVIEW_TAB_ID, SidePanelTab};
use lessons::assignment::format::scheme::MESSAGES_FIGURE;
use run::Run;
use sim::Lab;

use crate::State;

/// The run with which a lab opens for free play.
pub(crate) fn opening_run(lab: &'static dyn Lab) -> Run {
    let mut run = Run::new(lab);
    for setting in catalog::opening(lab).iter().flat_map(|opening| opening.settings) {
        // A test checks that the lab has these settings.
        _ = run.parameters.assign(setting);
    }
    run
}

impl State {
    /// Shows the run's default figure. On a phone, it also brings the figure to the front, unless that would hide the editor.
    pub fn show_default_figure(&mut self) {
        if self.lab().has_whiteboard() {
            self.show_view(if self.opens_on_messages() { MESSAGES_TAB_ID } else { OVERVIEW_TAB_ID });
            if !self.is_program_editable() {
                self.saved.layout.sheet = SidePanelTab::LabSpecificViews;
            }
        }
    }

    /// Whether the default figure is the message diagram. An external program cannot draw its state, so its messages say the most.
    pub(crate) fn opens_on_messages(&self) -> bool {
        self.lesson.is_none() && self.playback.run().has_external_program()
    }

    /// The ID of the panel that the open assignment shows by default, if it names one.
    pub fn assignment_panel(&self) -> Option<&str> {
        self.assignment.as_ref()?.scheme.figure().filter(|figure| *figure != MESSAGES_FIGURE)
    }

    /// Gives the editor's space to the cluster and the figure. The editor stays one click away.
    pub(crate) fn collapse_editor(&mut self) {
        let layout = &mut self.saved.layout;
        (layout.inspector, layout.drawer) = (false, false);
        (layout.tab, layout.sheet) = (SidePanelTab::Inspector, SidePanelTab::LabSpecificViews);
    }

    /// Whether the nodes run a textbook algorithm that the learner has not edited.
    pub(crate) fn is_textbook_program(&self) -> bool {
        let run = self.playback.run();
        let mut algorithms = yours::algorithms::built_in().iter();
        run.parameters.code().is_none() && algorithms.any(|algorithm| algorithm.about().id == run.lab_id())
    }
}

#[cfg(test)]
mod tests {
    use run::Playback;
    use sim::{RunPosition, Time};

    use super::*;
    use crate::pages::gallery::all_gallery_failures;
    use crate::problems::practice;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    fn fresh() -> State {
        State::at_welcome_screen(SavedState::default())
    }

    fn draws_at(run: Run, time: Time, figure: &str) -> bool {
        let mut playback = Playback::new(run);
        playback.jump_to(RunPosition::end_of(time));
        playback.extra_picture(figure).is_some()
    }

    #[test]
    fn each_lab_s_opening_figure_is_drawn() {
        for lab in catalog::labs() {
            let Some(opening) = catalog::opening(*lab) else { continue };
            let run = opening_run(*lab);
            assert_eq!(run.parameters.non_default_assignments(), opening.settings);
            assert!(draws_at(run, Time::millis(1_500), opening.figure), "{}", lab.about().id);
        }
    }

    #[test]
    fn each_gallery_run_opens_on_the_figure_that_it_names() {
        let named = all_gallery_failures().filter_map(|failure| Some((failure, failure.figure?)));
        for (failure, figure) in testkit::every_nth_unless_deep(named, 4) {
            let run = failure.parse_run().unwrap();
            assert!(draws_at(run.clone(), run.end, figure), "{}", failure.title);

            let mut clicked = fresh();
            clicked.play_gallery_failure(failure.title);
            let mut linked = fresh();
            linked.open_link_or_run_text(&failure.autoplay_link().unwrap()).unwrap();
            for state in [clicked, linked] {
                assert_eq!(state.chosen_extra_picture(), Some(figure), "{}", failure.title);
            }
        }
    }

    #[test]
    fn each_puzzle_opens_on_the_figure_that_it_names() {
        let problems = lessons::assignment::format::practice::built_in_problems();
        let named = problems.filter(|(_, text)| text.contains("\nfigure: "));
        for (id, _) in testkit::every_nth_unless_deep(named, 3) {
            let mut state = fresh();
            state.apply_action(practice::find(id).unwrap().open_action());
            let figure = state.assignment.as_ref().unwrap().scheme.figure().unwrap();

            let is_shown = match figure {
                MESSAGES_FIGURE => state.active_view_id() == MESSAGES_TAB_ID,
                panel => state.is_overview_shown() && state.assignment_panel() == Some(panel),
            };
            assert!(is_shown, "{id}");
        }
    }

    #[test]
    fn a_recording_opens_on_its_messages_unless_its_link_names_a_view() {
        let mut state = fresh();
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/recordings/yrs-out-of-order.potholes");
        state.open_link_or_run_text(&std::fs::read_to_string(file).unwrap()).unwrap();
        assert_eq!(state.active_view_id(), MESSAGES_TAB_ID);

        let link = state.playback.shareable_link();
        state.open_link_or_run_text(&format!("#{link}&picture=1")).unwrap();
        assert_eq!((state.active_view_id(), state.chosen_picture()), (OVERVIEW_TAB_ID, Some(0)));

        for view in [OVERVIEW_TAB_ID, MESSAGES_TAB_ID] {
            state.show_view(view);
            let opened = State::from_link(&format!("#{}", state.share_link()), u64::MAX).unwrap();
            assert_eq!(opened.active_view_id(), view);
        }
    }

    #[test]
    fn an_algorithm_opens_on_its_figure_and_one_s_own_protocol_on_the_editor() {
        let mut state = fresh();
        state.wide = true;
        for (lab, shows_editor) in [("chord", false), ("yours", true)] {
            state.apply_action(Action::OpenLab(lab));
            assert_eq!((state.has_editor(), state.is_inspector_shown()), (true, shows_editor), "{lab}");

            let link = format!("#{}&explore=on", state.playback.shareable_link());
            let phone_tab = State::from_link(&link, u64::MAX).unwrap().saved.layout.sheet;
            assert_eq!(phone_tab == SidePanelTab::CodeEditor, shows_editor, "{lab}");
        }
    }
}
