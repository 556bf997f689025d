//! Parses and checks the options of the board on which the learner makes moves.

use run::pictures::scene::BoardSpec;
use run::{Playback, Run};
use sim::names::NameKind;
use sim::{ActorId, Command, Lab};

use crate::condition::vocabulary::{KnownLabNames, LabNameCategory};
use crate::format::suggestions::unknown_word_message;

const OPTIONS: [&str; 6] = ["fields", "offer", "timers", "only", "except", "facts"];

pub(super) fn set_option(spec: &mut BoardSpec, name: &str, value: &str) -> Result<(), String> {
    let list = match name {
        "fields" => &mut spec.fields,
        "offer" => &mut spec.offers,
        "timers" => &mut spec.timers,
        "only" => &mut spec.only,
        "except" => &mut spec.except,
        "facts" if value == "none" => {
            spec.hides_facts = true;
            return Ok(());
        }
        "facts" => return Err("on the board, “facts=” can only be “facts=none”".to_owned()),
        _ => return Err(unknown_word_message("option", name, &OPTIONS)),
    };

    for word in value.split(',').filter(|word| !word.is_empty()) {
        if name == "offer" && !BoardSpec::OFFERS.contains(&word) {
            return Err(unknown_word_message("move", word, &BoardSpec::OFFERS));
        }
        list.push(word.to_owned());
    }
    Ok(())
}

/// Replaces the former names of messages and timers by the current ones.
pub(crate) fn update_names(spec: &mut BoardSpec, lab: &dyn Lab) {
    let to_id = |kind, word: &mut String| *word = lab.names().current_id(kind, word).to_owned();
    spec.only.iter_mut().chain(&mut spec.except).for_each(|kind| to_id(NameKind::Message, kind));
    spec.timers.iter_mut().for_each(|timer| to_id(NameKind::Timer, timer));
}

/// Says which of the spec's fields, messages and timers the lab does not have.
pub(crate) fn unknown_names(spec: &BoardSpec, playback: &Playback) -> Vec<String> {
    let mut known = KnownLabNames::new(playback.run());
    known.add_names_from_playback(playback);
    let mut reasons = Vec::new();

    for kind in spec.only.iter().chain(&spec.except) {
        reasons.extend(known.check_name(LabNameCategory::MessageType, kind).err());
    }

    for (_, name) in spec.labelled_fields() {
        let cards = playback.board().into_iter().flat_map(|board| &board.actors);
        let mut fields = cards.flat_map(|card| &card.state.fields);
        if name != BoardSpec::SUMMARY
            && !fields.any(|field| BoardSpec::is_name_of(name, field.id, &field.title.to_lowercase()))
        {
            reasons.extend(known.check_name(LabNameCategory::ActorField, name).err());
        }
    }

    for timer in &spec.timers {
        let fire = Command::Fire {
            who: sim::command::ActorSelector::Actor(ActorId::node(1)),
            timer: timer.as_str().into(),
        };
        reasons.extend(playback.validate_command(&fire).err().map(|error| error.to_string()));
    }
    reasons
}

/// Whether the run has a `moves` command. A finished step may have left the mode again.
pub(super) fn takes_moves(run: &Run) -> bool {
    run.commands.iter().any(|timed| timed.command.keyword() == sim::command::moves::KEYWORD)
}
