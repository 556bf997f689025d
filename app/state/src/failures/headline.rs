//! The headline: the most serious problem at the current moment, in a few words. The status indicator in the top bar,
//! presentations and `window.potholes.state()` all show it.

use actions::SidePanelTab;
use actions::verdict::Verdict;
use check::names::Guarantee;
use lessons::assignment::judge::unmet::RequirementStatus;
use run::story::{Harm, HarmKind};
use run::verdict::guarantee_status::{GuaranteeOfferStatus, GuaranteeStatus};
use run::verdict::guarantees;
use run::{LiveVerdict, Playback};
use sim::lab::Quorum;
use sim::view::{ActorStatus, ClusterView};
use sim::{ActorId, EventId};

use crate::State;
use crate::workbench::faults::separates;
use actions::ProblemKind;

/// A short statement of the run's most serious problem, or that there is none.
#[derive(Clone, Debug, PartialEq)]
pub struct VerdictHeadline {
    /// The severity, which sets the status indicator's colour.
    pub verdict: Verdict,
    /// The headline's full text, including details such as the value that was lost.
    pub words: String,
    /// The headline without its details, such as "Lost write", for a narrow status indicator.
    pub short: String,
    /// The guarantee or problem that the headline refers to.
    pub about: HeadlineSubject,
}

/// The check, guarantee or problem that a [`VerdictHeadline`] reports on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HeadlineSubject {
    /// The consistency check of the clients' history.
    HistoryCheck,
    /// A violation of the guarantee with this ID.
    Guarantee(&'static str),
    /// A violation of the invariant with this ID.
    Invariant(&'static str),
    /// Unavailability: requests get no response.
    Unavailability,
    /// The guarantees in general, none of which is violated.
    NoViolation,
}

/// The maximum length, in characters, of the top bar's verdict badge when space is short. See
/// [`VerdictHeadline::status_badge_text`].
const MAX_STATUS_BADGE_CHARS: usize = 24;
/// The generic headline for a run that violates no guarantee.
const GUARANTEES_HOLD_TEXT: &str = "Guarantees hold";
const WRITES_BLOCKED_TEXT: &str = "Writes are blocked";

impl VerdictHeadline {
    /// Creates a headline whose full text is `short` followed by `detail`.
    fn new(verdict: Verdict, short: &str, detail: &str, about: HeadlineSubject) -> Self {
        Self { verdict, words: format!("{short}{detail}"), short: short.to_owned(), about }
    }

    /// The text for the top bar's verdict badge when space is short. It is [`Self::short`] if that has at most
    /// `MAX_STATUS_BADGE_CHARS` characters, and otherwise a generic phrase such as "Guarantee violated".
    pub fn status_badge_text(&self) -> &str {
        match self.verdict {
            _ if self.short.chars().count() <= MAX_STATUS_BADGE_CHARS => &self.short,
            Verdict::Violated => "Guarantee violated",
            Verdict::NotGuaranteed => "Not guaranteed",
            Verdict::Holds => GUARANTEES_HOLD_TEXT,
            _ => "Unavailable",
        }
    }

    /// The headline at the current moment. In order of priority, it reports a violated guarantee (lost writes first),
    /// unavailability, an anomaly that the settings allow, or that the guarantees hold.
    pub fn for_playback(playback: &Playback) -> Self {
        let consistency = Self::for_consistency(playback);
        let has_failed = playback.harm().is_some_and(|harm| harm.guarantee().is_some() && harm.is_failure());
        if has_failed || playback.lab_error().is_some() {
            return consistency;
        }
        Self::for_unavailability(playback, true).unwrap_or(consistency)
    }

    /// The first half of the verdict, which says whether the responses so far are right.
    pub fn for_consistency(playback: &Playback) -> Self {
        let violation = playback.harm().and_then(|harm| Some((harm, Self::for_violation(playback, harm)?)));
        match violation {
            Some((harm, headline)) if harm.is_failure() => headline,
            _ if playback.lab_error().is_some() => {
                Self::new(Verdict::Undecided, "Stopped by an error", "", HeadlineSubject::NoViolation)
            }
            Some((_, allowed)) => allowed,
            None => headline_without_violation(playback),
        }
    }

    /// The headline for a lost quorum, for leaders that do not last or, if `judges_waits` is set, for requests that get no response.
    pub(super) fn for_unavailability(playback: &Playback, judges_waits: bool) -> Option<Self> {
        // Labs whose history is checked store data, so the blocked requests are reads and writes.
        let outage = playback.current_outage().filter(|_| judges_waits).map(|unserved| {
            match (playback.is_checker_verdict_overall_result(), unserved.only_writes) {
                (true, true) => WRITES_BLOCKED_TEXT,
                (true, false) if are_writes_blocked(playback) => "Reads and writes are blocked",
                _ => "Requests get no response",
            }
        });
        let churn =
            || playback.harm().filter(|harm| harm.kind == HarmKind::Churn).map(|harm| harm.name.as_str());

        let words = outage.or_else(|| quorum_loss_headline(playback)).or_else(churn)?;
        Some(Self::new(Verdict::Undecided, words, "", HeadlineSubject::Unavailability))
    }

    fn no_violation_yet() -> Self {
        Self::new(Verdict::Undecided, "No violation yet", "", HeadlineSubject::NoViolation)
    }

    /// Adapts the headline to a puzzle that asks for a violation of `targets`. A puzzle may call for long waits, or for faults that
    /// the lab does not tolerate, and a warning about those would read like a broken rule.
    fn in_puzzle(self, playback: &Playback, targets: &[&'static str]) -> Self {
        if let Some(id) = targets.iter().find(|id| playback.violation_time_and_event(id).is_some()) {
            let name = guarantees::describe_guarantee(playback.lab(), id).violation_name;
            return Self::new(Verdict::Violated, &name, "", HeadlineSubject::of_violation(playback, id));
        }
        match playback.harm().filter(|harm| harm.guarantee().is_some()) {
            _ if playback.lab_error().is_some() => self,
            Some(_) if self.verdict == Verdict::Violated => self,
            // A puzzle's network may be slow on purpose.
            Some(harm) if harm.guarantee() == Some("progress") => Self::no_violation_yet(),
            Some(harm) => Self::new(Verdict::NotGuaranteed, &harm.name, "", self.about),
            None if quorum_loss_headline(playback).is_some() => self,
            // A goal that is not a violation may be an outage, once there is a fault to cause one.
            None if targets.is_empty()
                && self.about == HeadlineSubject::Unavailability
                && lessons::assignment::fault_count(playback.run()) > 0 =>
            {
                self
            }
            None => Self::no_violation_yet(),
        }
    }

    /// The headline for a violated guarantee or invariant. Returns `None` for any other harm.
    fn for_violation(playback: &Playback, harm: &Harm) -> Option<Self> {
        const MAX_VALUE_CHARS: usize = 16;
        let id = harm.guarantee()?;
        let about = HeadlineSubject::of_violation(playback, id);
        let qualifier = harm.qualifier();
        let verdict = if qualifier.is_empty() { Verdict::Violated } else { Verdict::NotGuaranteed };
        let value = harm.lost_value.as_ref().filter(|value| value.chars().count() <= MAX_VALUE_CHARS);
        let value = value.map_or_else(String::new, |value| format!(": “{value}”"));
        Some(Self::new(verdict, &harm.name, &format!("{value}{qualifier}"), about))
    }
}

impl HeadlineSubject {
    fn of_violation(playback: &Playback, id: &'static str) -> Self {
        let is_history = playback.is_checker_verdict_overall_result()
            && id == playback.first_checked_guarantee_claim_status().0.name();
        match playback.guarantee_statuses().iter().any(|status| status.guarantee == id) {
            _ if is_history => Self::HistoryCheck,
            true => Self::Guarantee(id),
            false => Self::Invariant(id),
        }
    }
}

/// Whether an outage, in which reads are waiting, is known to affect writes too.
fn are_writes_blocked(playback: &Playback) -> bool {
    run::verdict::outage::is_write_waiting(playback.trace(), playback.shown_moment().at)
        || quorum_loss_headline(playback) == Some(WRITES_BLOCKED_TEXT)
}

/// Returns a headline if replica groups have lost their write quorum, whether or not any client has tried to write.
fn quorum_loss_headline(playback: &Playback) -> Option<&'static str> {
    let quorums = playback.lab().write_quorums(&playback.run().parameters);
    match quorums.iter().filter(|quorum| !is_quorum_reachable(quorum, playback.view())).count() {
        0 => None,
        blocked if blocked == quorums.len() => Some(WRITES_BLOCKED_TEXT),
        _ => Some("Some writes are blocked"),
    }
}

/// Whether `quorum` can still commit a write in `view`: some running voter is connected to the required number of running voters,
/// counting itself. Also true before any voter has started.
fn is_quorum_reachable(quorum: &Quorum, view: &ClusterView) -> bool {
    let voters = || quorum.voters.iter().filter_map(|id| view.actor(*id));
    let running = || voters().filter(|voter| voter.status == ActorStatus::Up);
    let majority = || voters().filter(|voter| voter.status != ActorStatus::NotStarted).count() / 2 + 1;
    let needed = quorum.required_size.map_or_else(majority, usize::from);
    let is_partitioned =
        |a: ActorId, b: ActorId| a != b && view.broken.iter().any(|fault| separates(fault, a, b));
    // Before the nodes have started, nothing is known.
    voters().all(|voter| voter.status == ActorStatus::NotStarted)
        || running().any(|one| running().filter(|other| !is_partitioned(one.id, other.id)).count() >= needed)
}

impl State {
    /// The top bar's headline, which states the run's most serious problem at the current moment, or that there is none. Beginner
    /// lessons get a version without technical terms.
    pub fn verdict_headline(&self) -> VerdictHeadline {
        if let Some((headline, _)) = self.failed_test_headline() {
            return headline;
        }
        if let Some(id) =
            self.start_of_scene_after_harm().and_then(|since| violation_since(&self.playback, since))
            && self.playback.harm().and_then(Harm::guarantee) != Some(id)
        {
            let name = guarantees::describe_guarantee(self.lab(), id).violation_name;
            return VerdictHeadline::new(
                Verdict::Violated,
                &name,
                "",
                HeadlineSubject::of_violation(&self.playback, id),
            );
        }
        let mut headline = VerdictHeadline::for_playback(&self.playback);
        if headline.verdict == Verdict::Holds
            && self.requirement_check().is_some_and(|check| check.status() != Some(&RequirementStatus::Met))
        {
            return VerdictHeadline::no_violation_yet();
        }
        if self.is_beginner_mode() && headline.verdict == Verdict::Holds {
            headline.words = "No data lost".to_owned();
            headline.short.clone_from(&headline.words);
        }
        match self.assignment.as_ref().filter(|open| open.scheme.practice.is_problem()) {
            Some(open) if open.kind() == ProblemKind::Puzzle => {
                let headline = headline.in_puzzle(&self.playback, &open.definition().breaks);
                // Not every goal is a violation.
                let is_won =
                    open.is_passed() && open.definition().describe_shortfalls(&self.playback).is_empty();
                if is_won && (headline.verdict != Verdict::Violated || open.takes_moves()) {
                    return VerdictHeadline::new(Verdict::Holds, "Goal met", "", headline.about);
                }
                // The board explains any violation, so its badge is only about the goal.
                if open.takes_moves() {
                    return VerdictHeadline::new(Verdict::Undecided, "Goal not met yet", "", headline.about);
                }
                if let Some((number, target)) =
                    self.unsolved_puzzle().and_then(|it| it.definition().goal_progress(&self.playback))
                {
                    let words = format!("Goal: {number} of {target}");
                    return VerdictHeadline::new(
                        Verdict::Undecided,
                        &words,
                        "",
                        HeadlineSubject::NoViolation,
                    );
                }
                // A red badge would look like a win.
                if headline.verdict == Verdict::Violated && self.is_puzzle_goal_unmet() {
                    let detail = format!(" ({})", headline.short);
                    return VerdictHeadline::new(Verdict::Undecided, "Goal not met", &detail, headline.about);
                }
                headline
            }
            // A green tick would look like a win, but only the tests can show that a repair works.
            Some(open) if open.is_repair() && !open.is_passed() && headline.verdict == Verdict::Holds => {
                VerdictHeadline::no_violation_yet()
            }
            _ if headline.verdict != Verdict::Violated && self.is_showing_missed_requirement() => {
                VerdictHeadline::new(Verdict::Violated, "Requirement missed", "", headline.about)
            }
            _ if headline.verdict != Verdict::Violated && self.is_showing_passing_sample() => {
                VerdictHeadline::new(Verdict::Holds, "Requirements met", "", headline.about)
            }
            _ => headline,
        }
    }

    /// The headline for a failed test that the run does not show as a violation at this moment, and the tab that has the details.
    pub fn failed_test_headline(&self) -> Option<(VerdictHeadline, SidePanelTab)> {
        let (short, tab) = if self.unmet_requirement().is_some() {
            ("Requirement not met".to_owned(), SidePanelTab::Verdict)
        } else if self.debugged_test().is_some() {
            ("This run fails a test".to_owned(), SidePanelTab::Verdict)
        } else {
            match self.failed_test_count() {
                0 => return None,
                1 => ("1 test fails".to_owned(), SidePanelTab::ViolationSearch),
                count => (format!("{count} tests fail"), SidePanelTab::ViolationSearch),
            }
        };

        // A failure in another run takes the place of good news only.
        let own = VerdictHeadline::for_playback(&self.playback);
        let is_shown =
            own.verdict == Verdict::Holds || own.verdict != Verdict::Violated && tab == SidePanelTab::Verdict;
        is_shown.then(|| (VerdictHeadline::new(Verdict::Violated, &short, "", own.about), tab))
    }

    /// How many tests the current program is known to fail. A challenge's search counts as one.
    fn failed_test_count(&self) -> usize {
        if let Some(suite) = self.test_suite() {
            return suite.marks().failed;
        }
        let found = self.search.latest_search().and_then(|search| search.smallest_failing_run());
        let open = self.playback.run();
        let is_current = found.is_some_and(|(run, ..)| {
            run.has_same_lab(open) && run.parameters.code() == open.parameters.code()
        });
        usize::from(is_current && self.is_program_challenge())
    }

    /// Returns the headline for the open puzzle's target violation, or `None` if it has not occurred.
    pub fn puzzle_target_headline(&self) -> Option<VerdictHeadline> {
        let targets =
            &self.assignment.as_ref().filter(|open| open.kind() == ProblemKind::Puzzle)?.definition().breaks;
        targets
            .iter()
            .any(|id| self.playback.violation_time_and_event(id).is_some())
            .then(|| VerdictHeadline::for_playback(&self.playback).in_puzzle(&self.playback, targets))
    }

    /// Makes a sentence about the run easier to read by saying what kind of actor each ID is: "n5 skips offset 3" becomes
    /// "consumer n5 skips offset 3". In beginner lessons and for imported histories, `sentence` is returned unchanged.
    pub fn add_actor_kinds_to_sentence(&self, sentence: &str) -> String {
        let has_cast = !self.is_beginner_mode() && self.history.is_none();
        if has_cast {
            self.playback.actor_roles().label_ids_with_actor_kinds(sentence)
        } else {
            sentence.to_owned()
        }
    }

    /// Whether the top bar shows the run's verdict, such as "Lost write". A lesson may hide the verdict until a later step, but a
    /// violation always reveals it.
    pub fn is_headline_shown(&self) -> bool {
        if self.shown_exercise().is_some() || self.shown_history_task().is_some() {
            // The hidden run's verdict would seem to be about the exercise.
            return false;
        }
        if self.is_scene_draggable() {
            // The figure has a verdict of its own, which the run's may seem to contradict.
            return false;
        }
        // An earlier step's violation would distract, and good news would be false.
        if self
            .start_of_scene_after_harm()
            .is_some_and(|since| violation_since(&self.playback, since).is_none())
        {
            return false;
        }
        self.saved.layout.verdict
            || self.lesson.is_some()
                && VerdictHeadline::for_playback(&self.playback).verdict == Verdict::Violated
    }

    /// The first event of the scene that is shown, if the run's most serious violation came before it.
    fn start_of_scene_after_harm(&self) -> Option<EventId> {
        let since = self.shown_scene()?.since;
        self.playback.harm().filter(|harm| harm.guarantee().is_some() && harm.event < since).map(|_| since)
    }
}

/// The ID of a guarantee or invariant whose violation, between `since` and the moment shown, fails the run.
fn violation_since(playback: &Playback, since: EventId) -> Option<&'static str> {
    let period = since..playback.shown_event_count();
    let invariants = playback.trace().violations.iter().filter(|it| period.contains(&it.event));
    let invariants =
        invariants.filter_map(|it| Some((playback.lab().invariants().get(it.invariant)?.name, it.event)));
    let guarantees = playback.guarantee_statuses().iter().filter_map(|status| {
        let (_, event) = playback.violation_time_and_event(status.guarantee)?;
        period.contains(&event).then_some((status.guarantee, event))
    });
    let mut all = invariants.chain(guarantees);
    all.find(|(id, event)| playback.violation_counts_as_failure(id, *event)).map(|(id, _)| id)
}

/// Why some guarantee cannot be said to hold at the moment shown, and what to do. A guarantee whose deadline is still to come
/// holds so far, until the run ends.
pub fn unchecked_reason(playback: &Playback) -> Option<&str> {
    let mut doubts = playback.guarantee_statuses().iter().filter_map(|status| status.doubt.as_ref());
    doubts.find(|doubt| playback.is_at_end() || !doubt.is_premature).map(|doubt| doubt.reason.as_str())
}

/// The headline for a run without violations.
fn headline_without_violation(playback: &Playback) -> VerdictHeadline {
    let judges = playback.is_checker_verdict_overall_result();
    if judges && matches!(playback.first_checked_guarantee_verdict(), LiveVerdict::NotDecided { .. }) {
        return VerdictHeadline::new(Verdict::Undecided, "No verdict yet", "", HeadlineSubject::HistoryCheck);
    }
    if unchecked_reason(playback).is_some() {
        return VerdictHeadline::new(
            Verdict::Undecided,
            "Not fully checked",
            "",
            HeadlineSubject::NoViolation,
        );
    }
    let (main, promised) = playback.first_checked_guarantee_claim_status();
    let of_history = judges && promised;
    let about = if of_history { HeadlineSubject::HistoryCheck } else { HeadlineSubject::NoViolation };
    let holds = if of_history { guarantee_holds_text(main) } else { GUARANTEES_HOLD_TEXT.to_owned() };
    let is_outside =
        |promise: &&GuaranteeStatus| matches!(promise.promised, GuaranteeOfferStatus::Outside(_));
    let is_relevant = |promise: &&GuaranteeStatus| !of_history || promise.guarantee == main.name();
    match playback.guarantee_statuses().iter().filter(is_relevant).any(|promise| is_outside(&promise)) {
        true if !of_history && !run::verdict::guarantee_status::is_outside_fault_model(playback) => {
            VerdictHeadline::new(Verdict::Holds, &holds, " so far", about)
        }
        true if holds == GUARANTEES_HOLD_TEXT => {
            VerdictHeadline::new(Verdict::NotGuaranteed, "Outside the fault model", "", about)
        }
        true => VerdictHeadline::new(Verdict::NotGuaranteed, &holds, " so far (no longer guaranteed)", about),
        false => VerdictHeadline::new(Verdict::Holds, &holds, " so far", about),
    }
}

/// Returns the headline saying that `guarantee` holds: "Linearizable", or the guarantee's title followed by "holds". For a title
/// that would read badly in that form, returns the generic "Guarantees hold".
fn guarantee_holds_text(guarantee: Guarantee) -> String {
    match guarantee {
        Guarantee::Linearizable => "Linearizable".to_owned(),
        Guarantee::Sequential
        | Guarantee::Causal
        | Guarantee::WeakCausal
        | Guarantee::CausalConvergence
        | Guarantee::Pram
        | Guarantee::BoundedStaleness
        | Guarantee::Convergent => {
            format!("{} holds", guarantees::describe_standard_guarantee(guarantee.name()).title)
        }
        _ => GUARANTEES_HOLD_TEXT.to_owned(),
    }
}
