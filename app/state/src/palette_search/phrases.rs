//! The phrases by which each entry can be found, and how much each one counts.
//!
//! The glossary connects the entries. A term leads to its lesson and its labs, and an entry that has one of a term's names is also
//! found by the others.

use std::collections::HashMap;
use std::sync::LazyLock;

use actions::{Action, LessonAction};
use glossary::Term;
use sim::Lab;
use sim::names::NameKind;

use super::{SearchEntry, SearchEntryKind, lesson_topics, words};
use crate::pages::gallery;

/// The search weight of an entry's label and its other names. It is the highest weight.
const NAME_PHRASE_WEIGHT: f32 = 1.0;
/// The search weight, from 0 to 1, of a topic that an entry covers, such as a lesson's keyword.
const TOPIC_PHRASE_WEIGHT: f32 = 0.9;
/// The search weight, from 0 to 1, of a glossary term that an entry is an example of, such as a concept that a lab demonstrates.
const GLOSSARY_TERM_WEIGHT: f32 = 0.85;
/// The search weight of a lesson's ID, such as `quorum-overlap`. Many IDs are everyday words, so an ID does not count as a name.
const LESSON_ID_WEIGHT: f32 = 0.78;
/// The search weight, from 0 to 1, of phrases that only give context, such as the name of an entry's lab or a glossary term that
/// also occurs in a lab.
const CONTEXT_PHRASE_WEIGHT: f32 = 0.55;
/// The search weight, from 0 to 1, of an entry's description and other prose.
const DESCRIPTION_WEIGHT: f32 = 0.35;
/// The multiplier for a synonym's search weight, so that it counts slightly less than the name that it stands for.
const SYNONYM_WEIGHT_FACTOR: f32 = 0.92;

/// How many aliases of an entry in the failure gallery get the full search weight. The aliases come from the entry's `also:`
/// line, and those after this many get a lower weight.
const MAX_FULL_WEIGHT_FAILURE_ALIASES: usize = 6;

/// Maps each glossary term's name, and each of its synonyms, to the term. The keys are normalised with
/// [`words::normalized_name_key`].
static GLOSSARY_TERMS_BY_NORMALIZED_NAME: LazyLock<HashMap<String, &'static Term>> = LazyLock::new(|| {
    glossary::all_terms()
        .flat_map(|term| name_and_synonyms(term).map(move |name| (words::normalized_name_key(name), term)))
        .collect()
});

fn name_and_synonyms(term: &Term) -> impl Iterator<Item = &'static str> + use<> {
    std::iter::once(term.name()).chain(term.synonyms())
}

/// The phrases by which search can find `entry`, each with a weight from 0 to 1. The first is the entry's label. `open_lab` is
/// the lab that was open when the entry was made.
pub(super) fn searchable_phrases<'a>(
    entry: &'a SearchEntry,
    open_lab: &'static dyn Lab,
) -> Vec<(&'a str, f32)> {
    let mut phrases = WeightedPhrases(vec![
        (&entry.label, NAME_PHRASE_WEIGHT),
        (&entry.description, DESCRIPTION_WEIGHT),
        (entry.kind.display_name(), CONTEXT_PHRASE_WEIGHT),
    ]);
    let lab = catalog::labs().iter().copied().find(|lab| lab.about().title == entry.of).unwrap_or(open_lab);
    match entry.kind {
        SearchEntryKind::FailureGalleryEntry => phrases.add_gallery_failure_phrases(entry),
        SearchEntryKind::Lab => phrases.add_lab_phrases(entry),
        SearchEntryKind::Lesson | SearchEntryKind::Problem => phrases.add_lesson_phrases(entry),
        SearchEntryKind::Guarantee => phrases.add_guarantee_phrases(entry, lab),
        SearchEntryKind::GlossaryTerm => phrases.add_glossary_term_phrases(entry),
        SearchEntryKind::Setting | SearchEntryKind::Pothole => phrases.add_setting_phrases(entry, lab),
        SearchEntryKind::Fault => {
            phrases.add_phrases(entry.also.split(", "), NAME_PHRASE_WEIGHT);
            phrases.add_phrases(["node"], DESCRIPTION_WEIGHT);
        }
        SearchEntryKind::Link
        | SearchEntryKind::TypedCommand
        | SearchEntryKind::AppCommand
        | SearchEntryKind::Page
        | SearchEntryKind::SelectActor => {
            phrases.add_phrases(entry.also.split(", "), NAME_PHRASE_WEIGHT);
        }
    }
    phrases.0
}

struct WeightedPhrases<'a>(Vec<(&'a str, f32)>);

impl<'a> WeightedPhrases<'a> {
    fn add_phrases<'b: 'a>(&mut self, texts: impl IntoIterator<Item = &'b str>, weight: f32) {
        self.0.extend(texts.into_iter().map(|text| (text as &str, weight)));
    }

    fn add_with_synonyms(&mut self, names: impl IntoIterator<Item = &'a str>, weight: f32) {
        for name in names {
            self.0.push((name, weight));
            if let Some(term) = GLOSSARY_TERMS_BY_NORMALIZED_NAME.get(&words::normalized_name_key(name)) {
                self.add_phrases(
                    name_and_synonyms(term),
                    weight.min(TOPIC_PHRASE_WEIGHT) * SYNONYM_WEIGHT_FACTOR,
                );
            }
        }
    }

    /// Adds low-weight search phrases for the lab `lab_id`: its ID, its title, and the names of the real-world systems for which
    /// the glossary lists this lab first.
    fn add_lab_context_phrases(&mut self, lab_id: &str) {
        let Some(about) = catalog::lab(lab_id).map(|lab| lab.about()) else { return };
        self.add_phrases([about.id, about.title], CONTEXT_PHRASE_WEIGHT);
        let systems =
            glossary::REAL_WORLD_SYSTEM_TERMS.iter().filter(|system| system.lab_ids().next() == Some(lab_id));
        self.add_phrases(systems.map(Term::name), CONTEXT_PHRASE_WEIGHT * SYNONYM_WEIGHT_FACTOR);
    }

    fn add_gallery_failure_phrases(&mut self, entry: &'a SearchEntry) {
        // A long list starts with names for the failure itself and ends with looser associations.
        self.add_with_synonyms(
            entry.also.split(", ").take(MAX_FULL_WEIGHT_FAILURE_ALIASES),
            NAME_PHRASE_WEIGHT,
        );
        self.add_with_synonyms(
            entry.also.split(", ").skip(MAX_FULL_WEIGHT_FAILURE_ALIASES),
            GLOSSARY_TERM_WEIGHT,
        );
        self.add_phrases(entry.label.split([':', ',']), NAME_PHRASE_WEIGHT);
        if let Some(failure) = gallery::all_gallery_failures().find(|failure| failure.title == entry.label) {
            self.add_with_synonyms(failure.topics.split(", "), GLOSSARY_TERM_WEIGHT);
            self.0.push((failure.source, DESCRIPTION_WEIGHT));
            self.add_lab_context_phrases(failure.lab_id());
        }
    }

    fn add_lab_phrases(&mut self, entry: &'a SearchEntry) {
        self.add_with_synonyms(entry.label.split(['(', ')']), NAME_PHRASE_WEIGHT);
        self.0.push((entry.also, CONTEXT_PHRASE_WEIGHT));
        let [Action::OpenLab(id)] = entry.actions_when_chosen() else { return };
        let Some(about) = catalog::lab(id).map(|lab| lab.about()) else { return };
        self.0.extend([
            (about.id, NAME_PHRASE_WEIGHT),
            (about.family, CONTEXT_PHRASE_WEIGHT),
            (about.source, CONTEXT_PHRASE_WEIGHT),
        ]);
        for term in glossary::all_terms() {
            if let Some(rank) = term.lab_ids().position(|lab| lab == about.id) {
                self.add_phrases(
                    name_and_synonyms(term),
                    if rank == 0 { GLOSSARY_TERM_WEIGHT } else { CONTEXT_PHRASE_WEIGHT },
                );
            }
        }
        let lessons = lessons::all().iter().filter(|lesson| lesson.lab == about.id);
        let topics = lessons.filter_map(|lesson| lesson_topics::topic_of_lesson(&lesson.id));
        self.add_phrases(topics.flat_map(|topic| topic.keywords.split(", ")), CONTEXT_PHRASE_WEIGHT);
    }

    fn add_lesson_phrases(&mut self, entry: &'a SearchEntry) {
        self.add_with_synonyms(entry.also.split(", "), TOPIC_PHRASE_WEIGHT);
        if let Some(problem) = entry.problem() {
            self.add_phrases([problem.difficulty()], TOPIC_PHRASE_WEIGHT);
            let kind = [problem.kind.title(), problem.kind.noun(), "practice problems", "exercise"];
            self.add_phrases(
                kind.into_iter().chain([problem.practice.topic.as_str()]),
                CONTEXT_PHRASE_WEIGHT,
            );
            if let Some(given) = &problem.assignment.given {
                self.add_lab_context_phrases(given.run.lab_id());
            }
        }
        let [Action::Lesson(LessonAction::Begin(id))] = entry.actions_when_chosen() else { return };
        let Some(lesson) = lessons::find(id) else { return };
        self.0.extend([
            (entry.description.as_str(), GLOSSARY_TERM_WEIGHT),
            (&lesson.id, LESSON_ID_WEIGHT),
            (&lesson.path, CONTEXT_PHRASE_WEIGHT),
            (&lesson.source, DESCRIPTION_WEIGHT),
        ]);

        // A learner's question is closer to the lesson's takeaway and misconception than to its keywords.
        if !lesson.is_review_lesson() {
            self.add_phrases([lesson.say.as_str(), lesson.mistake.as_str()], CONTEXT_PHRASE_WEIGHT);
        }

        let taught = glossary::all_terms().filter(|term| term.lesson_id() == Some(id));
        self.add_phrases(taught.flat_map(name_and_synonyms), TOPIC_PHRASE_WEIGHT);
        self.add_lab_context_phrases(&lesson.lab);
    }

    fn add_glossary_term_phrases(&mut self, entry: &'a SearchEntry) {
        let Some(term) = GLOSSARY_TERMS_BY_NORMALIZED_NAME.get(&words::normalized_name_key(&entry.label))
        else {
            return;
        };
        self.add_phrases(term.synonyms(), NAME_PHRASE_WEIGHT * SYNONYM_WEIGHT_FACTOR);
        self.add_phrases(term.informal_names(), CONTEXT_PHRASE_WEIGHT);
        self.add_lab_context_phrases(term.lab_ids().next().unwrap_or_default());
    }

    fn add_guarantee_phrases(&mut self, entry: &'a SearchEntry, lab: &'static dyn Lab) {
        let violation =
            lab.names().get(NameKind::Guarantee, entry.also).and_then(|name| name.violation_name());
        self.add_phrases([entry.also], NAME_PHRASE_WEIGHT);
        self.add_phrases(violation, TOPIC_PHRASE_WEIGHT);
        self.add_lab_context_phrases(lab.about().id);
    }

    fn add_setting_phrases(&mut self, entry: &'a SearchEntry, lab: &'static dyn Lab) {
        self.add_phrases([entry.also], NAME_PHRASE_WEIGHT);
        let counterpart =
            lab.names().get(NameKind::Setting, entry.also).and_then(|name| name.real_world_equivalent());
        self.add_phrases(
            counterpart.map(|text| text.split_once(": ").map_or(text, |(_, setting)| setting)),
            NAME_PHRASE_WEIGHT,
        );
        let values = lab.names().lab_specific_names().iter().filter(|name| {
            name.kind() == NameKind::Choice
                && name.id().split_once('=').is_some_and(|(setting, _)| setting == entry.also)
        });
        self.add_phrases(values.map(|name| name.title()), CONTEXT_PHRASE_WEIGHT);
        self.add_lab_context_phrases(lab.about().id);
    }
}
