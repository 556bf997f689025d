//! The gallery: failures that real systems have suffered or that papers warn about, each as a run that reproduces it.
//!
//! Each file in `app/state/gallery` is a run with these comment lines before it:
//! 1. The title, which names the failure and then, after a colon, the system.
//! 2. The story of the run.
//! 3. The source. A last part that starts with "This run" says how the run differs from the real system.
//! 4. `breaks:` and the ID of a guarantee, or `shows:` and a bound on a measure (`elections > 10`) if no guarantee is violated.
//! 5. `also:` and the names that people search for, separated by commas. Lessons link to a failure by one of these names, and
//!    the first failure that has the name is used, so existing names must stay.
//! 6. Optionally, `topics:` and the topics that it illustrates. They count less in a search than its names.
//! 7. `result:`, with a few words that say what goes wrong. It is required if there is a `shows:` line.
//! 8. Optionally, `figure:` and the ID of a panel that explains the failure better than the message diagram of its story.

use std::borrow::Cow;

use actions::ExtraPictureId;
use run::verdict::guarantees;
use run::{Playback, Run};
use sim::{RunPosition, Span, Time};

use crate::State;
use crate::downloads::{DownloadableText, text_file};
use crate::workbench::playback_speed::PlaybackDirection;

/// The gallery's files, in display order.
const GALLERY_FILES: &[DownloadableText] = &[
    text_file!("gallery/redis-sentinel.txt"),
    text_file!("gallery/two-coasts.txt"),
    text_file!("gallery/copy-abroad.txt"),
    text_file!("gallery/hours-behind.txt"),
    text_file!("gallery/postgres-standby.txt"),
    text_file!("gallery/kafka-acks-one.txt"),
    text_file!("gallery/empty-primary.txt"),
    text_file!("gallery/kafka-unclean-election.txt"),
    text_file!("gallery/kafka-sent-twice.txt"),
    text_file!("gallery/kafka-rebalance-twice.txt"),
    text_file!("gallery/kafka-rebalance-skip.txt"),
    text_file!("gallery/cassandra-quorum.txt"),
    text_file!("gallery/one-answer-is-enough.txt"),
    text_file!("gallery/stale-leader.txt"),
    text_file!("gallery/half-broken-switch.txt"),
    text_file!("gallery/everyone-asks.txt"),
    text_file!("gallery/whole-index-restarted.txt"),
    text_file!("gallery/retry-storm.txt"),
    text_file!("gallery/thundering-herd.txt"),
    text_file!("gallery/blank-field.txt"),
    text_file!("gallery/deleted-in-cache.txt"),
    text_file!("gallery/zero-behind.txt"),
    text_file!("gallery/somebody-elses-answer.txt"),
    text_file!("gallery/too-many-clients.txt"),
    text_file!("gallery/shrunk-in-the-rush.txt"),
    text_file!("gallery/one-server-more.txt"),
    text_file!("gallery/forgotten-server.txt"),
    text_file!("gallery/paid-twice.txt"),
    text_file!("gallery/newest-wins.txt"),
    text_file!("gallery/deleted-returns.txt"),
    text_file!("gallery/newest-note.txt"),
    text_file!("gallery/answer-first.txt"),
    text_file!("gallery/two-leaders.txt"),
    text_file!("gallery/forgotten-write.txt"),
    text_file!("gallery/old-term-counted.txt"),
    text_file!("gallery/members-change-too-early.txt"),
    text_file!("gallery/deaf-leader.txt"),
    text_file!("gallery/lease-and-clock.txt"),
    text_file!("gallery/etcd-lock.txt"),
    text_file!("gallery/write-skew.txt"),
    text_file!("gallery/sold-twice.txt"),
    text_file!("gallery/blind-retry.txt"),
    text_file!("gallery/causal-reverse.txt"),
    text_file!("gallery/abort-in-doubt.txt"),
    text_file!("gallery/half-a-transfer.txt"),
    text_file!("gallery/missing-coins.txt"),
    text_file!("gallery/everything-moves.txt"),
    text_file!("gallery/too-few-witnesses.txt"),
    text_file!("gallery/longer-signatures.txt"),
    text_file!("gallery/wrong-sum.txt"),
    text_file!("gallery/one-block.txt"),
    text_file!("gallery/two-versions.txt"),
    text_file!("gallery/signed-and-forgotten.txt"),
    text_file!("gallery/accepted-unpromised.txt"),
    text_file!("gallery/promise-of-yesterday.txt"),
    text_file!("gallery/slept-and-buried.txt"),
    text_file!("gallery/gray-failure.txt"),
];

/// How long before its first fault a gallery entry's run starts playing, in simulated time.
const LEAD_IN_BEFORE_FIRST_FAULT: Span = Span::millis(400);

/// An entry in the failure gallery: a failure from a real incident or a paper, with a run that reproduces it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GalleryEntry {
    /// The title, which names the failure and the system.
    pub title: &'static str,
    /// A short description of what happens in the run.
    pub description: &'static str,
    /// The incident report or paper that describes the failure.
    pub source: &'static str,
    /// How the failure shows in the run: as a violated guarantee, or as a metric that crosses a threshold.
    pub outcome: FailureSymptom,
    /// Other names that people search for, separated by commas.
    pub also: &'static str,
    /// The topics that this failure illustrates, separated by commas.
    pub(crate) topics: &'static str,
    /// A few words for what goes wrong, from the `result:` line of this entry's file in `app/state/gallery`. Used when the failure
    /// shows in a metric instead of violating a guarantee.
    measured_symptom_description: &'static str,
    /// The ID of the panel on which the run opens, in place of its story's diagram.
    pub(crate) figure: Option<&'static str>,
    /// The run that reproduces the failure, in the text format that `Run::parse` reads.
    run_text: &'static str,
}

/// The observable result of a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureSymptom {
    /// The guarantee or invariant with this ID is violated.
    Breaks(&'static str),
    /// A metric crosses a threshold. Holds the comparison as text, such as `elections > 10`.
    Shows(&'static str),
}

impl std::fmt::Display for FailureSymptom {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            FailureSymptom::Breaks(name) => {
                write!(f, "Violates {}", guarantees::describe_standard_guarantee(name).title)
            }
            FailureSymptom::Shows(measure) => write!(f, "Shows {measure}"),
        }
    }
}

/// Returns every entry of the failure gallery, in display order. In the web app this is empty until the gallery has been
/// downloaded.
pub fn all_gallery_failures() -> impl Iterator<Item = GalleryEntry> {
    GALLERY_FILES.iter().filter_map(|file| GalleryEntry::parse(file.text()))
}

impl GalleryEntry {
    fn parse(text: &'static str) -> Option<GalleryEntry> {
        let offset = text.find("potholes ")?;
        let mut lines = text[..offset].lines().map(|line| line.trim_start_matches('#').trim());
        let (title, told, source) = (lines.next()?, lines.next()?, lines.next()?);
        let outcome = match lines.next()?.split_once(": ")? {
            ("breaks", name) => FailureSymptom::Breaks(name),
            ("shows", measure) => FailureSymptom::Shows(measure),
            _ => return None,
        };
        let line = |key| lines.clone().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
        let (also, topics, measured_symptom_description) =
            (line("also: "), line("topics: "), line("result: "));
        Some(GalleryEntry {
            title,
            description: told,
            source,
            outcome,
            also,
            topics,
            measured_symptom_description,
            figure: lines.clone().find_map(|line| line.strip_prefix("figure: ")),
            run_text: &text[offset..],
        })
    }

    /// The ID of the lab in which this failure is reproduced, or an empty string if its run names none.
    pub fn lab_id(&self) -> &'static str {
        self.run_text
            .lines()
            .find_map(|line| line.strip_prefix("lab ")?.split(' ').next())
            .unwrap_or_default()
    }

    /// A few words for what goes wrong: "Lost write".
    pub fn symptom_label(&self) -> Cow<'static, str> {
        match (self.outcome, catalog::lab(self.lab_id())) {
            (FailureSymptom::Breaks(id), Some(lab)) => guarantees::describe_guarantee(lab, id).violation_name,
            _ => Cow::Borrowed(self.measured_symptom_description),
        }
    }

    /// Parses the failure's run.
    ///
    /// # Errors
    /// A message for the user, if this version cannot parse it.
    pub fn parse_run(&self) -> Result<Run, String> {
        Run::parse(self.run_text, catalog::labs()).map(|opened| opened.run).map_err(|error| error.to_string())
    }

    /// Returns the position at which a gallery run starts playing, shortly before its first fault. Earlier client requests are
    /// skipped, but remain visible on the timeline.
    fn moment_before_first_fault(run: &Run) -> RunPosition {
        let fault = run.commands.iter().find(|timed| timed.command.is_fault());
        let first = fault.or(run.commands.first()).map_or(Time::ZERO, |first| first.at.at);
        RunPosition::at(Time(first.0.saturating_sub(LEAD_IN_BEFORE_FIRST_FAULT.0)))
    }

    /// A link that opens and plays the failure, without the leading `#`.
    pub fn autoplay_link(&self) -> Option<String> {
        let run = self.parse_run().ok()?;
        let link = run.to_link(GalleryEntry::moment_before_first_fault(&run), None);
        let picture = self.figure.map(|figure| format!("&picture={figure}")).unwrap_or_default();
        Some(format!(
            "{link}&say={}&play{picture}",
            crate::links::percent_encoding::percent_encode(&self.caption())
        ))
    }

    /// Returns up to three lines: the failure's title, its description and any note on how the run differs from the real system.
    fn caption(&self) -> String {
        let caveat = self.source.find("This run ").map_or("", |offset| &self.source[offset..]);
        format!("{}\n{}\n{caveat}", self.title, self.description).trim_end().to_owned()
    }
}

impl State {
    /// Opens the run of the failure gallery's entry with this title, and plays it from just before its first fault. Does nothing
    /// if there is no such entry.
    pub(crate) fn play_gallery_failure(&mut self, title: &str) {
        let Some(failure) = all_gallery_failures().find(|failure| failure.title == title) else { return };
        match failure.parse_run() {
            Ok(run) => {
                let start = GalleryEntry::moment_before_first_fault(&run);
                self.open_run(Playback::new(run));
                self.playback.seek(start);
                self.reset_for_new_run();
                self.saved.layout.reveal_all_panels();
                self.start_summarizing_opened_run(
                    RunPosition::end_of(self.playback.run().end),
                    &failure.caption(),
                );
                if let Some(figure) = failure.figure {
                    self.show_view(&ExtraPictureId(figure).to_view_id());
                    self.open_workbench();
                }
                self.pace.motion = PlaybackDirection::Forwards;
            }
            Err(error) => self.toasts.show_message(format!("Could not open “{title}”. {error}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::report::RunExecution;
    use run::search::failure_search::{SearchGoal, run_until_violation};
    use sim::Parameters;

    /// Whether the run satisfies a bound such as `elections > 10`.
    fn shows(run: &Run, measure: &str) -> bool {
        let words: Vec<&str> = measure.split(' ').collect();
        let [name, sign, bound] = words[..] else { panic!("{measure}: write MEASURE > NUMBER") };
        let at = run.lab().measures().iter().position(|known| known.id == name).unwrap();
        let mut execution = RunExecution::new(run);
        while !execution.poll_run_ended(1_000_000) {}
        let (value, bound) = (execution.measure_values()[at], bound.parse::<f64>().unwrap());
        match sign {
            ">" => value > bound,
            "<" => value < bound,
            _ => panic!("{measure}: write > or <"),
        }
    }

    #[test]
    fn each_still_shows_its_violation() {
        assert_eq!(all_gallery_failures().count(), GALLERY_FILES.len());
        let runs = all_gallery_failures().map(|failure| {
            let run = failure.parse_run().unwrap_or_else(|wrong| panic!("{}: {wrong}", failure.title));
            (failure, run)
        });
        let is_short = |run: &Run| run.end <= sim::Time::millis(6_000);
        for (failure, run) in runs.filter(|(_, run)| testkit::is_deep_test_run() || is_short(run)) {
            let breaks = match failure.outcome {
                FailureSymptom::Breaks(name) => name,
                FailureSymptom::Shows(measure) => {
                    assert!(shows(&run, measure), "{}: no {measure}", failure.title);
                    let mut mended = run.clone();
                    mended.parameters = Parameters::defaults(run.lab().parameters());
                    assert!(!shows(&mended, measure), "{}: as the lab is by default, too", failure.title);
                    continue;
                }
            };
            let goal = SearchGoal::parse(&run, breaks).unwrap();
            let (broken, _) = run_until_violation(&run, goal);
            let again = format!(
                "{}: “{breaks}” holds; find it anew: potholes break {} --guarantee {} --set {} --for 8s --save FILE",
                failure.title,
                run.lab_id(),
                breaks.replace(' ', "-"),
                run.parameters.non_default_assignments().join(" --set ")
            );
            let broken = broken.unwrap_or_else(|| panic!("{again}"));
            assert!(
                matches!(broken.blame, run::ViolationCause::Pothole { .. }),
                "{}: {:?}",
                failure.title,
                broken.blame
            );
        }
    }

    /// Asynchronous replication is the default in both systems, so their runs must lose the write without a planted bug.
    #[test]
    fn redis_and_postgres_lose_a_write_without_a_pothole() {
        for system in ["Redis Sentinel", "PostgreSQL asynchronous"] {
            let run = all_gallery_failures()
                .find(|failure| failure.title.contains(system))
                .unwrap()
                .parse_run()
                .unwrap();
            let changed = run.parameters.non_default_assignments();
            let planted = |pothole: &str| changed.contains(&format!("{pothole}=on"));
            assert!(!run.lab().potholes().iter().any(|pothole| planted(pothole.id)), "{system}");
            assert!(shows(&run, "lost > 0"), "{system}");
        }
    }

    #[test]
    fn every_failure_that_a_lesson_links_to_exists() {
        let links = lessons::all().iter().flat_map(|lesson| &lesson.next);
        for name in links.filter_map(|link| link.strip_prefix("failure ")) {
            assert!(
                all_gallery_failures().any(|failure| failure.also.split(", ").any(|also| also == name)),
                "{name}"
            );
        }
    }

    /// In Figure 8 of the Raft paper, the run reports the step that causes the lost write.
    #[test]
    fn committing_an_old_entry_by_counting_replicas_is_reported() {
        let failure = all_gallery_failures().find(|failure| failure.title.contains("Figure 8")).unwrap();
        let mut execution = RunExecution::new(&failure.parse_run().unwrap());
        while !execution.poll_run_ended(1_000_000) {}
        let counted = "n1 commits entry 2 of term 1 in term 3 just by counting replicas";
        let mut facts = execution.trace().facts.iter();
        assert!(facts.any(|fact| fact.is_key_event && fact.sentence.to_string().starts_with(counted)));
    }

    #[test]
    fn every_failure_is_fully_described_and_a_link_plays_to_the_violation() {
        for failure in all_gallery_failures() {
            assert!(failure.description.ends_with('.') && failure.source.ends_with('.'), "{}", failure.title);
            assert!(!failure.symptom_label().is_empty(), "{}: add a line `result:`", failure.title);
        }
        let failure = all_gallery_failures()
            .find(|failure| matches!(failure.outcome, FailureSymptom::Breaks(_)))
            .unwrap();
        let mut state = State::restore(crate::storage::saved_state::SavedState::default());
        state.open_link_or_run_text(&failure.autoplay_link().unwrap()).unwrap();
        let FailureSymptom::Breaks(name) = failure.outcome else { unreachable!() };
        let broken = |state: &State| state.playback.violation_time_and_event(name).is_some();
        let mut frames = 0;
        // Playback pauses at each violation, so resume it until the expected one is reached.
        while !broken(&state) {
            assert!(state.playback.shown_moment().at < state.playback.run().end, "{name} is never violated");
            state.pace.motion = PlaybackDirection::Forwards;
            while state.tick(0.1) {
                frames += 1;
                assert!(frames < 20_000, "it stops where it breaks");
            }
            let invariants = state.playback.invariant_statuses();
            assert!(invariants.iter().any(|(_, standing)| standing.broken.is_some()), "it stops at a break");
        }
        let (at, _) = state.playback.violation_time_and_event(name).unwrap();
        assert!(state.playback.shown_moment().at >= at);
    }
}
