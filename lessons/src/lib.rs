//! Lessons: the file format, the condition language, the engine that guides a learner, and the built-in lessons in `text/`.
//!
//! [`Lesson::parse`] reads a lesson, and [`check::check_lesson`] verifies it. To ship lessons with your own lab, pass them to
//! `potholes::main_with_labs_and_lessons`.
//!
//! A lesson is a Markdown file ([`format::file`]) that is either built in or loaded from a user's [`LessonFolder`]. `web/manual/lessons.md` explains how to
//! write one. An [`Assignment`] is a similar file. Conditions ([`condition`]) are evaluated on a [`run::Playback`] at its current
//! position, so the same conditions check both the learner's actions and the recorded solution. [`LessonSession`] tracks a learner's
//! progress, and [`check`] replays the recorded solution in CI.
//!
//! This crate uses runs and labs only through type-erased interfaces. It does not depend on the UI or on any protocol's types.
//!
#![doc = include_str!("example.md")]

pub mod assignment;
pub mod check;
pub mod condition;
pub mod exercise;
pub mod format;
pub mod history_editor;
pub mod library;
pub mod scene;
pub mod session;
pub mod task;

pub use assignment::Assignment;
pub use condition::Condition;
pub use format::file::{
    AnswerChoice, Hint, HintKind, Lesson, LessonFileError, LessonStep, PredictionQuestion,
};
pub use format::suggestions::unknown_word_message;
pub use library::bundled::register_lessons;
pub use library::folder::{CourseFileKind, LessonFolder};
pub use library::handle::LessonHandle;
pub use session::{LessonSession, StepPhase, StepPhaseChange};

use run::sorting::SharedSort;
use std::sync::{LazyLock, OnceLock};

/// An entry of [`BUILT_IN_LESSON_TEXTS`]. The web app downloads the text, so there it is empty.
macro_rules! lesson {
    ($id:literal) => {
        ($id, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../text/", $id, ".md")) })
    };
}

/// The ID and text of each built-in lesson. In a WebAssembly build the texts are empty and are downloaded later, except for the
/// first lesson's, which the opening screen needs.
const BUILT_IN_LESSON_TEXTS: &[(&str, &str)] = &[
    ("lost-write", include_str!("../text/lost-write.md")),
    lesson!("one-then-two"),
    lesson!("lost-answer"),
    lesson!("slow-or-dead"),
    lesson!("two-who-lead"),
    lesson!("three-not-four"),
    lesson!("review-first"),
    lesson!("system-models"),
    lesson!("safety-and-liveness"),
    lesson!("whom-will-it-bury"),
    lesson!("consistency-hierarchy"),
    lesson!("cap-while-cut"),
    lesson!("review-models"),
    lesson!("leader-nobody-hears"),
    lesson!("vote-remembered"),
    lesson!("randomised-timeouts"),
    lesson!("which-log"),
    lesson!("log-repair"),
    lesson!("copied-not-committed"),
    lesson!("old-letter"),
    lesson!("taken-by-whom"),
    lesson!("who-may-read"),
    lesson!("half-broken-link"),
    lesson!("changing-members"),
    lesson!("raft-snapshots"),
    lesson!("review-one-leader"),
    lesson!("primary-dies"),
    lesson!("ask-the-tail"),
    lesson!("chain-failures"),
    lesson!("cut-for-seconds"),
    lesson!("kafka-partitions"),
    lesson!("in-sync-until-not"),
    lesson!("sent-again"),
    lesson!("consumer-groups"),
    lesson!("kafka-transactions"),
    lesson!("review-replication"),
    lesson!("two-proposers"),
    lesson!("one-of-five"),
    lesson!("duelling-proposers"),
    lesson!("multi-paxos"),
    lesson!("review-agreement"),
    lesson!("the-ring"),
    lesson!("quorum-overlap"),
    lesson!("clock-decides"),
    lesson!("siblings"),
    lesson!("merkle-trees"),
    lesson!("deleted-returns"),
    lesson!("crdt-convergence"),
    lesson!("edited-on-the-train"),
    lesson!("old-phone"),
    lesson!("review-no-leader"),
    lesson!("coordinator-gone"),
    lesson!("two-phase-locking"),
    lesson!("undoing"),
    lesson!("exactly-once"),
    lesson!("lock-expired"),
    lesson!("percolator-commit"),
    lesson!("write-skew"),
    lesson!("serializable-yet-stale"),
    lesson!("spanner-commit"),
    lesson!("only-the-second"),
    lesson!("a-second-ago"),
    lesson!("review-all-or-nothing"),
    lesson!("lost-updates"),
    lesson!("read-skew"),
    lesson!("double-booking"),
    lesson!("serializable-retries"),
    lesson!("review-isolation"),
    lesson!("retries-that-kill"),
    lesson!("the-breaker"),
    lesson!("cold-cache"),
    lesson!("index-that-lagged"),
    lesson!("late-answer"),
    lesson!("got-it"),
    lesson!("workflow-replay"),
    lesson!("agent-ran-twice"),
    lesson!("one-bad-order"),
    lesson!("review-calls-that-fail"),
    lesson!("no-now"),
    lesson!("ntp"),
    lesson!("clock-steps-back"),
    lesson!("before-and-after"),
    lesson!("vector-clocks"),
    lesson!("half-clock-half-count"),
    lesson!("waiting-out-doubt"),
    lesson!("moving-picture"),
    lesson!("review-time"),
    lesson!("which-shard"),
    lesson!("the-celebrity"),
    lesson!("everyone-asks"),
    lesson!("restart-of-hours"),
    lesson!("ten-more-servers"),
    lesson!("five-pieces"),
    lesson!("ten-each"),
    lesson!("all-wait-for-one"),
    lesson!("by-an-old-map"),
    lesson!("review-too-much"),
    lesson!("one-liar"),
    lesson!("pbft-phases"),
    lesson!("why-three-f-plus-one"),
    lesson!("pbft-view-change"),
    lesson!("old-signature"),
    lesson!("longer-signature"),
    lesson!("six-blocks-deep"),
    lesson!("two-histories"),
    lesson!("signed-token"),
    lesson!("may-not-leave"),
    lesson!("review-whom-to-trust"),
    lesson!("bully-election"),
    lesson!("ring-election"),
    lesson!("ricart-agrawala"),
    lesson!("token-ring"),
    lesson!("reliable-broadcast"),
    lesson!("causal-broadcast"),
    lesson!("total-order-broadcast"),
    lesson!("gossip"),
    lesson!("chord"),
    lesson!("abd"),
    lesson!("optimistic-concurrency"),
    lesson!("three-phase-commit"),
    lesson!("review-classic-algorithms"),
    lesson!("view-service"),
    lesson!("mapreduce"),
    lesson!("gfs"),
    lesson!("nfs-and-afs"),
    lesson!("zookeeper-lock"),
    lesson!("cops"),
    lesson!("bayou"),
    lesson!("review-case-studies"),
    lesson!("real-pysyncobj"),
    lesson!("real-raft-rs-votes"),
    lesson!("real-raft-rs-prevote"),
    lesson!("real-foca"),
    lesson!("real-yrs"),
    lesson!("review-real-bugs"),
    lesson!("every-order"),
    lesson!("small-scope"),
    lesson!("staying-undecided"),
    lesson!("review-model-checking"),
    lesson!("first-program"),
    lesson!("no-id-twice"),
    lesson!("follow-the-value"),
    lesson!("tell-everybody"),
    lesson!("efficient-broadcast"),
    lesson!("count-once"),
    lesson!("one-copy"),
    lesson!("one-holder"),
    lesson!("one-leader"),
    lesson!("more-than-half"),
    lesson!("one-order"),
    lesson!("whole-or-not"),
    lesson!("counter-on-seq-kv"),
    lesson!("log-on-lin-kv"),
    lesson!("available-transactions"),
    lesson!("review-write-it-yourself"),
    lesson!("build-raft-election"),
    lesson!("build-raft-log"),
    lesson!("build-raft-persistence"),
    lesson!("build-raft-store"),
    lesson!("review-build-raft"),
];

static ALL_LESSONS: LazyLock<Vec<Lesson>> = LazyLock::new(|| {
    BUILT_IN_LESSON_TEXTS
        .iter()
        .filter(|(id, _)| library::bundled::find_bundled_lesson(id).is_none())
        .filter_map(|(id, _)| find(id))
        .chain(library::bundled::bundled_lessons())
        .cloned()
        .collect()
});

/// The parsed form of each built-in lesson, or `None` if it does not parse. Each entry is filled on first use, so that the
/// welcome screen does not have to wait for all lessons to be parsed.
static PARSED_LESSON_CACHE: [OnceLock<Option<Lesson>>; BUILT_IN_LESSON_TEXTS.len()] =
    [const { OnceLock::new() }; BUILT_IN_LESSON_TEXTS.len()];

/// Returns the text of the built-in lesson with this ID.
pub type LessonTextLookup = fn(&str) -> Option<&'static str>;

static LESSON_TEXT_LOOKUP: OnceLock<LessonTextLookup> = OnceLock::new();

/// Registers the function that supplies the texts of the built-in lessons. Only a WebAssembly build needs this, because it embeds
/// just the first lesson's text. Until it is called in such a build, [`all`] is empty and [`find`] finds no other built-in
/// lesson.
pub fn set_lesson_text_lookup(source: LessonTextLookup) {
    LESSON_TEXT_LOOKUP.get_or_init(|| source);
}

/// Whether a built-in or [bundled](register_lessons) lesson has this ID, even if its text has not been [supplied](set_lesson_text_lookup) yet.
pub fn lesson_exists(id: &str) -> bool {
    BUILT_IN_LESSON_TEXTS.iter().any(|(name, _)| *name == id)
        || library::bundled::find_bundled_lesson(id).is_some()
}

/// All built-in lessons, ordered by learning path, followed by those added with [`register_lessons`].
pub fn all() -> &'static [Lesson] {
    if cfg!(target_arch = "wasm32") && LESSON_TEXT_LOOKUP.get().is_none() { &[] } else { &ALL_LESSONS }
}

/// The lessons on a learning path, in order.
pub fn lessons_on_learning_path(path: &str) -> Vec<&'static Lesson> {
    let mut lessons: Vec<&Lesson> = all().iter().filter(|lesson| lesson.path == path).collect();
    lessons.order_by(|lesson| lesson.number);
    lessons
}

/// Looks up a lesson by its ID, among the built-in lessons and those added with [`register_lessons`].
pub fn find(id: &str) -> Option<&'static Lesson> {
    if let Some(bundled) = library::bundled::find_bundled_lesson(id) {
        return Some(bundled);
    }
    let index = BUILT_IN_LESSON_TEXTS.iter().position(|(name, _)| *name == id)?;
    let text = embedded_or_downloaded(id, BUILT_IN_LESSON_TEXTS[index].1)?;
    // A test catches built-in lessons that do not parse. At runtime such a lesson is left out rather than crashing the app.
    PARSED_LESSON_CACHE[index].get_or_init(|| Lesson::parse(id, text).ok()).as_ref()
}

/// The first lesson in `lab` that uses the setting `set`, which is `ID=VALUE`, or else that lab's first lesson.
pub fn find_by_setting(lab: &str, set: &str) -> Option<&'static Lesson> {
    use format::file::StepAction;
    let has_it = |settings: &[String]| settings.iter().any(|other| other == set);
    let sets_it = |action: &StepAction| match action {
        StepAction::Command { command: sim::Command::Set { parameter, value }, .. } => {
            set.split_once('=') == Some((parameter, value))
        }
        StepAction::Lab(spec) => spec.lab_id == lab && has_it(&spec.setting_assignments),
        _ => false,
    };
    let uses_it = |lesson: &&Lesson| {
        let mut actions = lesson.steps.iter().flat_map(|step| step.setup.iter().chain(&step.solution));
        has_it(&lesson.set) || actions.any(sets_it)
    };

    let mut of_lab = all().iter().filter(|lesson| lesson.lab == lab && !lesson.is_review_lesson());
    of_lab.clone().find(uses_it).or_else(|| of_lab.next())
}

/// Returns `embedded` or, if this build left it empty, the downloaded text called `name`.
fn embedded_or_downloaded(name: &str, embedded: &'static str) -> Option<&'static str> {
    if embedded.is_empty() { LESSON_TEXT_LOOKUP.get()?(name) } else { Some(embedded) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_lesson_parses() {
        for (id, text) in BUILT_IN_LESSON_TEXTS {
            if let Err(error) = Lesson::parse(id, text) {
                panic!("{error}");
            }
        }
        assert_eq!(all().len(), BUILT_IN_LESSON_TEXTS.len());
        // These fields are optional only in user-written lessons.
        let whole =
            |lesson: &Lesson| !(lesson.path.is_empty() || lesson.source.is_empty() || lesson.say.is_empty());
        assert!(all().iter().all(whole));
    }
}
