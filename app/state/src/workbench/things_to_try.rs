//! The three things to try that each lab opens with, and which of them have happened.
//!
//! `reference/things-to-try.txt` has a `# LAB` line for each lab, followed by lines of the form `TEXT | CONDITION | COMMANDS`.
//! The commands are one way to achieve it. An item is done when its condition holds, and the learner has changed the same settings
//! and injected the same kinds of fault.

use lessons::condition::{Condition, ConditionEventWindow};
use run::Playback;
use sim::{Command, RunPosition};

use crate::State;
use crate::downloads::{self, DownloadableText, text_file};

const FILE: DownloadableText = text_file!("reference/things-to-try.txt");
/// The real time between checks while the run plays, in seconds. A condition may scan the whole trace.
const CHECK_INTERVAL_SECONDS: f64 = 0.25;

pub struct ThingToTry {
    pub text: &'static str,
    pub is_done: bool,
    condition: Condition,
    commands: Vec<Command>,
}

impl ThingToTry {
    fn parse([text, condition, commands]: [&'static str; 3]) -> Option<Self> {
        let parse_command =
            |text: &str| Some(run::format::text_format::parse_timed_command(text.trim()).ok()?.command);
        Some(Self {
            text,
            is_done: false,
            condition: Condition::parse(condition).ok()?,
            commands: commands.split(';').map(parse_command).collect::<Option<_>>()?,
        })
    }

    fn has_happened(&self, playback: &Playback) -> bool {
        self.condition.holds(playback, ConditionEventWindow::default())
            && self.commands.iter().all(|command| has_done_alike(playback, command))
    }
}

/// Whether the learner has changed the same setting as `command`, or injected the same kind of fault. Any other command counts as
/// done, because a repair has several forms and the condition names the rest.
fn has_done_alike(playback: &Playback, command: &Command) -> bool {
    let marks = playback.timeline().marks.iter();
    let effective = marks.filter(|mark| mark.event < playback.shown_event_count() && !mark.nothing_to_do);
    let mut done = effective.filter_map(|mark| Some((mark.event, mark.command.as_ref()?)));

    let Command::Set { parameter, .. } = command else {
        return !command.is_fault()
            || done.any(|(_, done)| done.is_fault() && done.keyword() == command.keyword());
    };
    let Ok((index, spec)) = playback.parameters().find(parameter) else { return false };
    let is_changed = playback.parameters().value_at(index) != Some(spec.default);

    // A guarantee that was violated before the pothole was turned on had another cause.
    let turned_on =
        done.find(|(_, done)| matches!(done, Command::Set { parameter, .. } if **parameter == *spec.id));
    let potholes = playback.lab().potholes().iter().filter(|pothole| pothole.id == spec.id);
    let mut violations =
        potholes.flat_map(|pothole| pothole.breaks).filter_map(|id| playback.violation_time_and_event(id));
    is_changed && turned_on.is_none_or(|(since, _)| violations.all(|(_, event)| event >= since))
}

/// The list for the lab that the learner has opened.
#[derive(Default)]
pub(crate) struct ThingsToTry {
    /// It is read once the web app has downloaded the file.
    items: Option<Vec<ThingToTry>>,
    /// The version of the trace and the moment at the last check.
    last_checked: Option<(u64, RunPosition)>,
    seconds_since_check: f64,
}

/// The three parts of each of the lab's lines.
fn entries(lab: &str) -> impl Iterator<Item = [&'static str; 3]> {
    let lines = FILE.text().lines().skip_while(move |line| line.strip_prefix("# ") != Some(lab)).skip(1);
    lines.map_while(|line| <[&str; 3]>::try_from(line.splitn(3, " | ").collect::<Vec<_>>()).ok())
}

impl ThingsToTry {
    /// Ticks whatever has happened. `frame_seconds` is `None` while the run is paused.
    fn check(&mut self, playback: &Playback, frame_seconds: Option<f64>) {
        let now = Some((playback.trace_version(), playback.shown_moment()));
        self.seconds_since_check += frame_seconds.unwrap_or(CHECK_INTERVAL_SECONDS);
        let is_due = self.seconds_since_check >= CHECK_INTERVAL_SECONDS && self.last_checked != now;
        if !downloads::are_downloaded_texts_ready() || self.items.is_some() && !is_due {
            return;
        }
        (self.last_checked, self.seconds_since_check) = (now, 0.0);
        let items = self
            .items
            .get_or_insert_with(|| entries(playback.run().lab_id()).filter_map(ThingToTry::parse).collect());
        for item in items.iter_mut().filter(|item| !item.is_done) {
            item.is_done = item.has_happened(playback);
        }
    }
}

impl State {
    /// The things to try in the open lab. There are none unless the learner opened it as a lab, and not from a link or a lesson.
    pub fn things_to_try(&self) -> &[ThingToTry] {
        self.narration.things_to_try.as_ref().and_then(|list| list.items.as_deref()).unwrap_or_default()
    }

    pub fn next_thing_to_try(&self) -> Option<&'static str> {
        self.things_to_try().iter().find(|item| !item.is_done).map(|item| item.text)
    }

    pub(crate) fn check_things_to_try(&mut self, frame_seconds: f64) {
        let count_done = |items: &[ThingToTry]| items.iter().filter(|item| item.is_done).count();
        let before = count_done(self.things_to_try());
        if let Some(list) = self.narration.things_to_try.as_mut().filter(|_| self.seek_progress.is_none()) {
            list.check(&self.playback, self.pace.is_playing().then_some(frame_seconds));
        }
        if count_done(self.things_to_try()) > before {
            self.toasts.show_message(match self.next_thing_to_try() {
                Some(next) => format!("Done. Next: {next}"),
                None => "You have tried all three things".to_owned(),
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use sim::Time;

    /// Opens the lab, plays it for 15 s with these commands, and returns which things are ticked.
    fn ticks(lab: &'static str, commands: &str) -> Vec<bool> {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab(lab));
        let play_to = |state: &mut State, time| {
            state.apply_action(Action::Seek(RunPosition::end_of(time).max(state.playback.shown_moment())));
            state.run_frames_until_idle();
        };
        for text in commands.split(';').filter(|text| !text.is_empty()) {
            let timed = run::format::text_format::parse_timed_command(text.trim()).unwrap();
            play_to(&mut state, timed.at.at);
            state.apply_action(Action::Do(timed.command));
        }
        (1..=15).for_each(|second| play_to(&mut state, Time::millis(1_000 * second)));
        state.things_to_try().iter().map(|item| item.is_done).collect()
    }

    #[test]
    fn a_potholes_item_is_not_ticked_when_another_broke_the_guarantee() {
        assert!(ticks("snapshot", "1s set ignore_channels=on")[2]);
        assert!(!ticks("snapshot", "1s set late_markers=on")[2]);
        assert!(!ticks("snapshot", "1s set late_markers=on; 14s set ignore_channels=on")[2]);
    }

    #[test]
    fn every_lab_has_three() {
        for lab in catalog::labs() {
            let conditions =
                entries(lab.about().id).map(|[_, condition, _]| Condition::parse(condition).unwrap());
            let results =
                Vec::from_iter(conditions.map(|it| it.validate_as_boolean(Some(&run::Run::new(*lab)))));
            assert_eq!(results, [Ok(()), Ok(()), Ok(())], "{}", lab.about().id);
        }
    }

    #[test]
    fn each_is_ticked_when_the_learner_causes_it_and_not_before() {
        let mut wrong = Vec::new();
        for lab in testkit::every_nth_unless_deep(catalog::labs(), 9).map(|lab| lab.about().id) {
            let unaided = ticks(lab, "");
            for (index, [text, _, commands]) in entries(lab).enumerate() {
                wrong.extend((unaided[index] || !ticks(lab, commands)[index]).then_some((lab, text)));
            }
        }
        assert_eq!(wrong, []);
    }
}
