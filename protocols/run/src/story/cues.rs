//! Adds the events that a lab's card names, in its `Tell` lines, as necessary to the story of a pothole.
//!
//! A lab's author knows which events carry a bug to its harm, where the general signs can only guess. A cue only chooses among
//! the events that happened in the run.

use super::context::Clue;
use super::effects::is_abort;
use super::mechanism::Misfire;
use super::steps::{Beat, Narrator, describe_rule, writes_of};
use super::terms::{Terms, mentions, restates};
use crate::liveness::are_all_faults_healed;
use sim::ids::{ActorId, EventId};
use sim::rules::{Cue, RuleFiring};
use std::cmp::Ordering;

/// The cues of the pothole that is responsible for a failure.
pub(super) struct Cues<'a> {
    narrator: &'a Narrator<'a>,
    cues: Vec<&'a Cue>,
    /// The event in which the bug struck, and its actor.
    strike: Option<(EventId, ActorId)>,
}

impl<'a> Cues<'a> {
    pub fn new(narrator: &'a Narrator<'a>, misfire: &Misfire, all: &'a [Cue]) -> Self {
        let cues = all.iter().filter(|cue| cue.pothole_id == misfire.entry && !cue.is_blame).collect();
        Self { narrator, cues, strike: misfire.firing.as_ref().map(|it| (it.event, it.actor)) }
    }

    /// The `Blame` lines under the card's `entry`. One with `{culprit}` matches only once the main `strike` is known.
    pub fn for_blame(
        narrator: &'a Narrator<'a>,
        entry: &str,
        strike: Option<&RuleFiring>,
        all: &'a [Cue],
    ) -> Self {
        let cues = all.iter().filter(|cue| cue.pothole_id == entry && cue.is_blame).collect();
        Self { narrator, cues, strike: strike.map(|it| (it.event, it.actor)) }
    }

    /// Chooses the strike that these `Blame` lines describe. `found` is the one that the reruns point to.
    pub fn choose_strike<'f>(
        &self,
        found: Option<&RuleFiring>,
        strikes: &[&'f RuleFiring],
    ) -> Option<&'f RuleFiring> {
        let topic = Terms::of(&self.narrator.failure.harm.evidence);
        let (keys, strays) = (topic.keys(), |it: &RuleFiring| Terms::of(&it.explanation).strays_from(&topic));
        let target = found.map_or(self.narrator.failure.harm.event, |it| it.event);
        self.cues.iter().find_map(|cue| {
            let matching =
                strikes.iter().copied().filter(|it| self.matches(cue, it.event, &describe_rule(it)));
            let matching = matching.filter(|it| !strays(it) || found.is_none_or(strays));
            matching.min_by_key(|it| {
                let distance = match cue.pick {
                    Ordering::Less => it.event.0,
                    Ordering::Equal => it.event.0.abs_diff(target.0),
                    Ordering::Greater => u64::MAX - it.event.0,
                };
                (
                    strays(it),
                    !keys.iter().any(|key| mentions(&it.explanation, key)),
                    distance,
                    Some(*it) != found,
                )
            })
        })
    }

    pub fn any_matches(&self, event: EventId, text: &str) -> bool {
        self.cues.iter().any(|cue| self.matches(cue, event, text))
    }

    fn matches(&self, cue: &Cue, event: EventId, text: &str) -> bool {
        cue.parts.iter().try_fold(text, |rest, part| self.text_after(part, event, rest)).is_some()
    }

    /// What follows the first occurrence of a pattern's `part` in `text`, which describes `event`.
    fn text_after<'t>(&self, part: &str, event: EventId, text: &'t str) -> Option<&'t str> {
        let Narrator { failure, values, witnesses, .. } = self.narrator;
        let after = |word: &str| text.split_once(word).map(|(_, rest)| rest);
        match part {
            "{stalled}" => return failure.harm.is_about_progress().then_some(text),
            "{healed}" => return are_all_faults_healed(&failure.trace, event).then_some(text),
            _ => {}
        }
        if part == "{value}" {
            let written: Vec<String> =
                witnesses.iter().flat_map(|it| writes_of(it)).map(|(_, value)| value.to_string()).collect();
            // A transaction such as “tea” may write the value “tea-70”.
            let mut names = values
                .iter()
                .chain(&written)
                .flat_map(|value| [value, value.split(['-', '+']).next().unwrap_or(value)]);
            return after(names.find(|name| !name.is_empty() && mentions(text, name))?);
        }
        if !part.starts_with('{') {
            return after(part);
        }
        // A placeholder stands for the next actor in the sentence, so one that begins a pattern is the sentence's subject.
        let mut words = text.split(|letter: char| !letter.is_alphanumeric());
        let (word, actor) = words.find_map(|word| Some((word, word.parse::<ActorId>().ok()?)))?;
        let is_culprit = self.strike.is_some_and(|(_, culprit)| culprit == actor);
        let fits = match part {
            "{culprit}" => is_culprit,
            "{other}" => !is_culprit,
            "{server}" => witnesses.last().is_some_and(|it| it.answered_by == Some(actor)),
            "{crashed}" => ["crashed", "aborted"].into_iter().any(|name| {
                let mut facts = failure.trace.facts_by_name_up_to(failure.harm.event, name);
                facts.any(|it| it.actor == actor && it.event >= event && (it.is_crash() || is_abort(&it)))
            }),
            "{named}" => {
                [&failure.harm.evidence, &failure.harm.sentence].iter().any(|it| mentions(it, word))
                    || witnesses.iter().any(|it| it.client == actor)
            }
            _ => false,
        };
        after(word).filter(|_| fits)
    }

    /// Adds an event for each cue that a clue matches, unless the story has it already. Returns how many matched.
    pub fn add_events(&self, clues: &[Clue<'_>], beats: &mut Vec<Beat>) -> usize {
        let mut chosen = Vec::new();
        for cue in &self.cues {
            let is_on_side = |clue: &Clue<'_>| {
                cue.side.is_eq() || self.strike.is_some_and(|(event, _)| clue.event.cmp(&event) == cue.side)
            };
            // A repeated cue asks for another event.
            let candidates = clues.iter().filter(|it| {
                is_on_side(it)
                    && self.matches(cue, it.event, &it.text)
                    && !chosen.contains(&(it.event, &cue.parts))
            });
            let best = candidates.max_by_key(|it| {
                let order = match cue.pick {
                    Ordering::Less => -(it.event.0 as i64),
                    Ordering::Equal => it.score.into(),
                    Ordering::Greater => it.event.0 as i64,
                };
                (!it.terms.strays_from(&self.narrator.topic), order, it.event)
            });
            let Some(clue) = best else { continue };
            chosen.push((clue.event, &cue.parts));
            let then = beats.iter().filter(|beat| beat.event == clue.event);
            if !then.flat_map(|beat| &beat.sentences).any(|said| restates(&clue.text, said)) {
                beats.push(clue.to_beat(self.narrator));
            }
        }
        chosen.len()
    }
}
