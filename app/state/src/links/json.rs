//! The JSON document that `window.potholes.state()` returns: the run, the moment, the selection and the verdicts.

use actions::Selection;
use run::LiveVerdict;
use run::verdict::guarantee_status::GuaranteeStatus;
use run::verdict::guarantees;
use serde_json::{Value, json};
use sim::Lab;
use sim::names::NameKind;

use crate::State;
use crate::failures::headline::VerdictHeadline;
use crate::workbench::playback_speed::PlaybackDirection;

impl State {
    /// Returns the app's state as one JSON document: the open run, its playback position, what the user has selected, and the
    /// verdicts.
    pub fn state_json(&self) -> String {
        let playback = &self.playback;
        let (run, lab) = (playback.run(), playback.lab());
        let shown = playback.shown_moment();
        let commands: Vec<Value> = run
            .commands
            .iter()
            .map(|timed| {
                json!({ "at": timed.at.to_string(), "command": timed.command.to_string(), "disabled": timed.disabled })
            })
            .collect();
        let actors: Vec<Value> = playback
            .view()
            .actors
            .iter()
            .map(|actor| {
                json!({
                    "id": actor.id.to_string(),
                    "status": actor.status.id(),
                    "headline": actor.headline,
                    "role": actor.role.map(|role| role.label),
                    "role_title": actor.role.map(|role| lab.names().title(NameKind::Role, role.label)),
                    "version": actor.role.map(|role| role.version),
                })
            })
            .collect();
        let broken: Vec<&str> = playback.view().broken.iter().map(|broken| broken.text.as_str()).collect();
        let invariants: Vec<Value> = playback
            .invariant_statuses()
            .iter()
            .map(|(invariant, standing)| {
                let title = guarantees::describe_guarantee(lab, invariant.name).title;
                json!({ "name": invariant.name, "title": title, "holds": standing.holds(invariant.mode) })
            })
            .collect();
        json!({
            "schema": run::report::JSON_SCHEMA_VERSION,
            "first": self.is_welcome_screen(),
            "home": self.page.is_some(),
            "run": {
                "lab": run.lab_id(),
                "seed": run.seed,
                "chaos": run.chaos.to_string(),
                "for_ns": run.end.0,
                "set": run.parameters.non_default_assignments(),
                "commands": commands,
                "code": run.parameters.code().map(sim::ProgramSource::text),
            },
            "moment": { "time_ns": shown.at.0, "after": shown.after, "text": shown.to_string() },
            "frontier_ns": playback.latest_simulated_moment().at.0,
            "past": playback.is_showing_past(),
            "playing": self.pace.motion != PlaybackDirection::Paused,
            "selection": self.selection_json(),
            "actors": actors,
            "broken": broken,
            "headline": VerdictHeadline::for_playback(playback).words,
            "verdict": self.verdict_json(),
            "claims": playback.guarantee_statuses().iter().map(|promise| guarantee_json(lab, promise)).collect::<Vec<_>>(),
            "invariants": invariants,
            "lesson": self.lesson.as_ref().map(|course| json!({ "name": course.lesson_id(), "step": course.step_index(), "held": course.is_prediction_pending() })),
            "link": playback.shareable_link(),
        })
        .to_string()
    }

    fn selection_json(&self) -> Value {
        match &self.selection {
            Selection::None => Value::Null,
            Selection::Actor(actor) => json!({ "actors": [actor.to_string()] }),
            Selection::Actors(actors) => {
                json!({ "actors": actors.iter().map(ToString::to_string).collect::<Vec<_>>() })
            }
            Selection::Link(from, to) => json!({ "link": [from.to_string(), to.to_string()] }),
            Selection::Message(id) => json!({ "message": id.0 }),
            Selection::Event(id) => json!({ "event": id.0 }),
            Selection::Operation(id) => json!({ "operation": id.0 }),
            Selection::Violation(at) => json!({ "violation": at }),
        }
    }

    /// Returns the run's overall verdict as JSON. For a lab that is judged by a history checker, this is the checker's result.
    /// For other labs it is the status of the first violated guarantee, or of the first guarantee if none is violated.
    fn verdict_json(&self) -> Value {
        let playback = &self.playback;
        if !playback.is_checker_verdict_overall_result() {
            let promises = playback.guarantee_statuses();
            let broken = playback.first_violated_guarantee().map(|(promise, _)| promise);
            let Some(document) = broken.or(promises.first()) else { return Value::Null };
            return guarantee_json(playback.lab(), document);
        }
        let (guarantee, claimed) = playback.first_checked_guarantee_claim_status();
        let promise =
            playback.guarantee_statuses().iter().find(|promise| promise.guarantee == guarantee.name());
        let promised = promise.map_or(claimed, GuaranteeStatus::is_offered);
        let title = guarantees::describe_guarantee(playback.lab(), guarantee.name()).title;
        let mut document = json!({ "guarantee": guarantee.name(), "title": title, "promised": promised });
        match playback.first_checked_guarantee_verdict() {
            LiveVerdict::Holds { answered, open } => {
                document["holds"] = true.into();
                document["answered"] = (*answered).into();
                document["open"] = (*open).into();
            }
            LiveVerdict::Broken { at, event, .. } => {
                document["holds"] = false.into();
                document["at"] = at.to_string().into();
                document["event"] = event.0.into();
                document["sentence"] =
                    playback.counterexample().map(|evidence| evidence.headline.clone()).into();
            }
            LiveVerdict::NotDecided { .. } => document["holds"] = Value::Null,
        }
        document
    }
}

fn guarantee_json(lab: &dyn Lab, status: &GuaranteeStatus) -> Value {
    let sentence = status.broken.as_ref().map_or("", |breach| &breach.sentence);
    let mut document = json!({
        "guarantee": status.guarantee, "holds": status.holds, "promised": status.is_offered(),
        "title": guarantees::describe_violated(lab, status.guarantee, sentence).title,
    });
    if let Some(breach) = &status.broken {
        document["at"] = breach.at.to_string().into();
        document["event"] = breach.event.0.into();
        document["sentence"] = breach.sentence.as_str().into();
    }
    if let Some(why_not) = status.promised.not_offered_reason() {
        document["why_not"] = why_not.into();
    }
    document
}
