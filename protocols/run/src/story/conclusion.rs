//! Words what surrounds a story's steps: the settings that matter, the cause, the necessary conditions and the fix.

use super::conditions::{Minimal, assignment, changed_settings, is_request, with_givens};
use super::failure::Failure;
use super::fix::{Remedy, SCENARIO_SETTINGS, TIMING_SETTINGS};
use super::harm::opening_of;
use super::mechanism::{Misfire, pseudocode_diff};
use super::steps::{Beat, Purpose, polish};
use super::{Conditions, Mechanism, Story};
use crate::pictures::scene::Mark;
use crate::verdict::guarantee_status::ViolationCause;
use sim::command::TimedCommand;
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::{Name, NameKind};
use sim::rules::RuleCard;
use sim::time::RunPosition;

/// The conditions name at most this many faults, and as many requests. Longer lists are only counted.
const MAX_COMMANDS_LISTED: usize = 6;

/// The findings of an investigation.
pub(super) struct Conclusion<'a> {
    pub failure: &'a Failure,
    pub minimal: &'a Minimal,
    /// One for each step.
    pub beats: &'a [Beat],
    pub misfire: &'a Misfire,
    pub remedy: Option<&'a Remedy>,
    pub card: &'a RuleCard,
    /// Whether the steps have the letters of a scene's marks instead of numbers.
    pub has_letters: bool,
}

impl Conclusion<'_> {
    /// Refers to the steps with these numbers: "step 2", "steps 1 and 3" or "steps A and C".
    fn name_steps(&self, numbers: &[usize]) -> String {
        let name = |number: &usize| match self.has_letters {
            true => Mark::letter_of(number - 1).to_string(),
            false => number.to_string(),
        };
        format!(
            "step{} {}",
            if numbers.len() == 1 { "" } else { "s" },
            join_as_prose_list(numbers.iter().map(name))
        )
    }

    pub fn add_to(&self, story: &mut Story) {
        let first = self.misfire.firings.first();
        let step = first.and_then(|it| {
            self.step_numbers(|beat| (beat.event, beat.purpose) == (it.event, Purpose::Misfire)).pop()
        });
        (story.settings, story.cause) = (self.settings(), self.cause(step));
        let suspect =
            if let ViolationCause::Pothole { id, .. } = self.minimal.cause { Some(id) } else { None };
        let pothole = self.remedy.and_then(|remedy| remedy.change.pothole).map(|it| it.id).or(suspect);
        let changed = |id| self.card.rules.iter().find(|rule| rule.is_changed_by_pothole(id));
        story.mechanism =
            first.and_then(|it| self.card.rule(it.rule_id)).or(pothole.and_then(changed)).map(|rule| {
                Mechanism {
                    pothole,
                    rule: rule.id.clone(),
                    title: rule.title.clone(),
                    step,
                    pseudocode: pseudocode_diff(rule, pothole),
                }
            });
        story.conditions = self.minimal.is_proved.then(|| self.conditions());
        if let Some(fix) = &mut story.fix {
            fix.sentence = self.fix(&fix.set, fix.keep.as_deref(), step);
        }
    }

    fn step_numbers(&self, is_wanted: impl Fn(&Beat) -> bool) -> Vec<usize> {
        (1..).zip(self.beats).filter(|(_, beat)| is_wanted(beat)).map(|(number, _)| number).collect()
    }

    fn name_of_setting(&self, id: &str) -> Option<&'static Name> {
        self.failure.run.lab().names().get(NameKind::Setting, id)
    }

    /// Whether the fix turns off a pothole that is a bug, and not a real system's configuration.
    pub fn has_planted_bug(&self) -> bool {
        let pothole = self.remedy.and_then(|remedy| remedy.change.pothole);
        pothole.is_some_and(|it| self.name_of_setting(it.id).and_then(Name::real_world_equivalent).is_none())
    }

    /// The indices of the settings that the failure needs.
    fn necessary_settings(&self) -> impl Iterator<Item = usize> {
        changed_settings(&self.minimal.run)
            .into_iter()
            .filter(|index| !self.minimal.incidental.contains(index))
    }

    /// States the settings that configure the protocol and matter, each with its counterpart in a real system.
    fn settings(&self) -> Option<String> {
        let (run, necessary) = (&self.failure.run, Vec::from_iter(self.necessary_settings()));
        // A planted bug may override the settings that otherwise always matter.
        let pothole = self.remedy.and_then(|remedy| remedy.change.pothole);
        let is_configured = pothole
            .is_none_or(|it| self.name_of_setting(it.id).and_then(Name::real_world_equivalent).is_some());
        let stated = run.parameters.specs().iter().enumerate().filter_map(|(index, spec)| {
            let name = self.name_of_setting(spec.id);
            let real = name.and_then(Name::real_world_equivalent);
            let is_setup = !SCENARIO_SETTINGS.contains(&spec.id) && !TIMING_SETTINGS.contains(&spec.id);
            let matters = necessary.contains(&index) && is_setup && (!spec.pothole || real.is_some());
            let set = assignment(run, index).to_string();
            match real {
                Some(real) if matters => Some(format!("`{set}` ({real})")),
                _ => (matters || is_configured && name.is_some_and(Name::is_always_stated))
                    .then(|| format!("`{set}`")),
            }
        });
        let stated = Vec::from_iter(stated);
        (!stated.is_empty()).then(|| format!("Settings: {}.", stated.join(", ")))
    }

    /// `step` is the number of the step with the most telling misfire.
    fn cause(&self, step: Option<usize>) -> String {
        let (Failure { run, harm, .. }, card) = (self.failure, self.card);
        let account = |id: &str| {
            let doc = || run.parameters.find(id).ok().map(|(_, spec)| spec.doc);
            // The rest of the card's entry says what can follow in general. The steps say what did.
            format!(
                "{}.",
                opening_of(card.pothole_explanation(id).or_else(doc).unwrap_or("")).trim_end_matches('.')
            )
        };
        let steps = self.name_steps(&self.step_numbers(|beat| beat.purpose == Purpose::Misfire));
        let mut cause = match (self.remedy.and_then(|remedy| remedy.change.pothole), &self.minimal.cause) {
            (Some(pothole), _) => {
                let (what, kind) =
                    if self.has_planted_bug() { ("bug", "pothole") } else { ("cause", "configuration") };
                let opening = match step {
                    Some(_) if self.misfire.is_example => {
                        format!("The {what}, which acts in {steps} and at other times, is")
                    }
                    Some(_) => format!("The {what}, in {steps}, is"),
                    None => format!("The {what} is"),
                };
                format!("{opening} the {kind} “{}”: {}", pothole.title, account(pothole.id))
            }
            _ if harm.guarantee().is_none() => {
                "The lab does not promise progress while a fault lasts.".to_owned()
            }
            (_, ViolationCause::NotPromised { sentence }) => format!("This is not a bug. {sentence}"),
            (_, ViolationCause::Outside { .. }) if harm.is_tolerated_by_default => {
                "This is a weakness of the design that these settings select. The lab's default design tolerates the same faults."
                    .to_owned()
            }
            (_, ViolationCause::Pothole { id, title }) => format!(
                "The pothole “{title}” {}: {} No rerun showed that turning it off is enough to prevent this.",
                step.map_or_else(
                    || "is on".to_owned(),
                    |step| format!("changes the rule in {}", self.name_steps(&[step]))
                ),
                account(id)
            ),
            (_, cause) => cause.describe_for_lab(run.lab()),
        };
        // The headline has only the first sentence of the violation's description. A checker's proof is in the steps instead.
        let rest = harm.evidence[opening_of(&harm.evidence).len()..]
            .strip_prefix(". ")
            .filter(|_| !self.failure.has_proof());
        cause.extend(
            rest.filter(|_| self.failure.runs_program())
                .map(|rest| format!(" {}", super::steps::with_full_stop(rest))),
        );
        let is_setting = self.remedy.is_some_and(|remedy| remedy.change.pothole.is_none());
        let has_entry = is_setting && card.pothole_explanation(&self.misfire.entry).is_some();
        cause.extend(has_entry.then(|| format!(" {}", account(&self.misfire.entry))));
        cause
    }

    fn fix(&self, set: &str, keep: Option<&str>, step: Option<usize>) -> String {
        let Failure { run, harm, .. } = self.failure;
        let typed = |set: &str| format!("`{set}`");
        if self.remedy.is_some_and(|it| it.change.withdraws(run, harm)) {
            return format!(
                "A rerun with {} reports no violation, but with that setting the lab does not offer this guarantee.",
                typed(set)
            );
        }
        let keep =
            keep.map(|it| format!(" and {} (which the pothole implies)", typed(it))).unwrap_or_default();
        let mut sentence = format!("In a rerun with {}{keep}, this failure does not happen.", typed(set));
        let Some(change) = self.remedy.map(|it| it.change).filter(|it| it.assignment(run) == set) else {
            return sentence;
        };
        if let Some((instead, step)) = self.misfire.instead.as_ref().zip(step) {
            let does = format!(
                "With that setting, {} goes differently: {} {}",
                self.name_steps(&[step]),
                instead.actor,
                instead.explanation
            );
            sentence += &format!(" {}", polish(&run.lab().cast(&run.parameters), &does));
        } else if change.pothole.is_none() && self.card.pothole_explanation(&self.misfire.entry).is_none() {
            sentence += &format!(" About this setting: {}", run.parameters.specs()[change.index].doc);
        }
        sentence
    }

    fn conditions(&self) -> Conditions {
        let (Minimal { run, untested, .. }, failure) = (self.minimal, self.failure);
        let commands = || {
            with_givens(run)
                .filter(|(timed, is_given)| !is_given && !untested.contains(timed))
                .map(|(timed, _)| timed)
        };
        let settings = Vec::from_iter(self.necessary_settings().map(|index| assignment(run, index)));
        let (requests, faults): (Vec<_>, Vec<_>) = commands().partition(|timed| is_request(&timed.command));
        let typed = |timed: &&TimedCommand| {
            let is_repeated =
                failure.run.commands.iter().filter(|other| other.command == timed.command).count() > 1;
            let when = if is_repeated { format!(" at {}", timed.at.at) } else { String::new() };
            match &timed.command {
                // The command does not have the name that the program gives its timer.
                sim::Command::Fire { who, .. } if failure.runs_program() => {
                    format!("{who}'s timer firing early{when}")
                }
                command => format!("`{command}`{when}"),
            }
        };
        let mut parts: Vec<String> = Vec::new();
        let steps = self.step_numbers(|beat| !beat.faults.is_empty());
        match (faults.len(), faults.len().saturating_sub(steps.len())) {
            (..=MAX_COMMANDS_LISTED, _) => parts.extend(faults.iter().map(typed)),
            (count, 0) => parts.push(format!("{count} faults and repairs, in {}", self.name_steps(&steps))),
            (count, _) if steps.is_empty() => {
                parts.push(format!("{count} faults and repairs that set the timing"))
            }
            (_, others) => parts.push(format!(
                "the faults in {}, with {} that set the timing",
                self.name_steps(&steps),
                pluralize(others as u64, "other")
            )),
        }
        match requests.len() {
            ..=MAX_COMMANDS_LISTED => parts.extend(requests.iter().map(typed)),
            count => parts.push(format!("{count} requests")),
        }
        // A scripted failure always depends on its timing, and on the order of its statements.
        let is_timing =
            |set: &str| TIMING_SETTINGS.iter().chain(&["interleaving"]).any(|id| set.starts_with(id));
        let notable = settings.iter().filter(|set| !is_timing(set));
        parts.extend(notable.map(|set| format!("`{set}`")));
        let has_moves = sim::command::moves::with_mode(&run.commands)
            .any(|(timed, is_move)| is_move && timed.at.at <= self.minimal.harm.at);
        let opening = match (faults.is_empty() && untested.is_empty(), has_moves) {
            (true, false) => Some("No fault is involved."),
            (true, true) => Some("No fault is involved, apart from the order and timing of the moves."),
            (false, true) => Some("Every rerun keeps the order and timing of the moves."),
            (false, false) => None,
        };
        let mut sentences = Vec::from_iter(opening.map(str::to_owned));
        if !parts.is_empty() {
            let any = if commands().count() + settings.len() == 1 { "it" } else { "any one of these" };
            // In the whole run, another command may stand in for one of these.
            let proof = match failure.commands().all(|(_, timed, _)| run.commands.contains(timed))
                || !untested.is_empty()
            {
                true => format!("Without {any}, it does not happen."),
                false => {
                    format!("With the other commands left out, the run still fails, but not without {any}.")
                }
            };
            sentences.push(format!("The failure needs {}. {proof}", join_as_prose_list(&parts)));
        }
        if let Some(at) = self.minimal.fails_without_faults_at.filter(|_| !faults.is_empty()) {
            sentences
                .push(format!("However, a run with no faults at all violates the same guarantee, at {at}."));
        }
        if !untested.is_empty() {
            sentences.push(format!(
                "The reruns keep {} without testing each.",
                pluralize(untested.len() as u64, "earlier command")
            ));
        }
        let spare = failure.commands().map(|(_, timed, _)| timed);
        let spare = Vec::from_iter(
            spare.filter(|timed| !is_request(&timed.command) && !run.commands.contains(timed)),
        );
        match spare.len() {
            0 => {}
            1..=MAX_COMMANDS_LISTED => {
                sentences.push(format!("It does not need {}.", join_as_prose_list(spare.iter().map(typed))))
            }
            count => sentences.push(format!("The run's other {count} faults and repairs are not necessary.")),
        }
        Conditions {
            sentence: sentences.join(" "),
            commands: commands().map(ToString::to_string).collect(),
            settings,
            run: run.to_text(Some(RunPosition::end_of(self.minimal.harm.at)), None),
            until: self.minimal.until,
        }
    }
}
