//! What a screen reader says about a lesson: one announcement per change, with whatever is new in reading order.
//!
//! Screen readers shuffle live regions that change together, so the panel's own labels are not live.

use eframe::egui::accesskit::{Live, Role};
use eframe::egui::os::OperatingSystem;
use eframe::egui::{Id, Rect, Sense, Ui, Vec2};
use lessons::scene::Passage;

const MIN_SECONDS_ON_PAGE: f64 = 1.0;

/// A part of a step that is announced once, even if its wording changes afterwards.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Title,
    Text(Passage),
    /// The mark with this index.
    Mark(usize),
    Question,
    /// The selection of the choice with this index.
    Choice(usize),
    Goal,
    /// Why the goal is out of reach.
    Miss,
    Success,
    Hint(usize),
    /// What the step is waiting for, in the phase with this ordinal.
    Status(u8),
    /// Why the step's text does not apply to the run.
    Departure,
    /// That the learner's changes are set aside.
    Experiment,
    Skipped,
    Prediction,
    Outcome,
    /// The shopping lists beside the nodes.
    Lists,
    /// A review's score.
    Score,
    Complete,
    Takeaway,
}

/// The parts that are on screen in this frame, in reading order.
#[derive(Default)]
pub(super) struct Announcement {
    parts: Vec<(Part, String)>,
    /// The control that has the keyboard focus, if it is one of the lesson's.
    pub focused_control: Option<Id>,
}

#[derive(Clone, Default)]
struct Spoken {
    step: Option<Id>,
    phase: u8,
    parts: Vec<Part>,
    latest: String,
    /// When `latest` was last changed, in seconds.
    latest_time: f64,
}

impl Announcement {
    pub(super) fn add(&mut self, part: Part, text: impl Into<String>) {
        self.parts.push((part, text.into()));
    }

    /// Announces the parts that have not been spoken since the learner entered or restarted `step`.
    pub(super) fn speak(self, ui: &Ui, step: Id, phase: u8) {
        let id = Id::unique("lesson announcement");
        let mut spoken: Spoken = ui.data_mut(|data| data.remove_temp(id)).unwrap_or_default();
        if spoken.step != Some(step) || phase < spoken.phase {
            spoken.parts.clear();
        }
        (spoken.step, spoken.phase) = (Some(step), phase);
        // The learner may select the same choice, or leave the step's run, again later.
        spoken.parts.retain(|part| {
            !matches!(part, Part::Choice(_) | Part::Departure | Part::Experiment)
                || self.parts.iter().any(|(shown, _)| shown == part)
        });

        let mut sentences = Vec::new();
        for (part, text) in self.parts {
            if !spoken.parts.contains(&part) {
                spoken.parts.push(part);
                // A full stop makes the voice pause.
                let is_closed = text.trim_end_matches('”').ends_with(['.', '?', '!', ':']);
                sentences.push(if is_closed { text } else { text + "." });
            }
        }
        if !sentences.is_empty() {
            // The page reads announcements on a timer, and takes each new line as one. It must not miss one that was brief.
            let now = ui.input(|input| input.time);
            let is_unread = cfg!(target_arch = "wasm32") && now - spoken.latest_time < MIN_SECONDS_ON_PAGE;
            let previous = if is_unread { format!("{}\n", spoken.latest) } else { String::new() };
            spoken.latest = previous + sentences.join(" ").as_str();
            spoken.latest_time = now;
        }

        let region = ui.interact(Rect::from_min_size(ui.min_rect().min, Vec2::ZERO), id, Sense::hover());
        ui.ctx().accesskit_node_builder(region.id, |node| {
            node.set_role(Role::Status);
            node.set_label(spoken.latest.as_str());
            node.set_live(Live::Polite);
        });
        // Older versions of Orca ignore a desktop app's live regions, but read the description of the focused control.
        let is_linux_desktop = cfg!(not(target_arch = "wasm32")) && ui.ctx().os() == OperatingSystem::Nix;
        if let Some(control) = self.focused_control.filter(|_| is_linux_desktop) {
            ui.ctx().accesskit_node_builder(control, |node| node.set_description(spoken.latest.as_str()));
        }
        ui.data_mut(|data| data.insert_temp(id, spoken));
    }
}
