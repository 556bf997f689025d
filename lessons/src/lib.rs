//! Lessons: their format, the language of their conditions, the engine that follows a learner through one, and the
//! lessons themselves as text under `text/`.
//!
//! A lesson is a Markdown file ([`file`]): some come with the program, others in a [`Folder`] of somebody's own, and
//! `README.md` says how to write one. An [`Assignment`] is a file as well. Its conditions ([`condition`]) are asked of a [`run::Playback`] at the moment
//! shown, so what a learner did and what the recorded solution did are judged by the same words. [`Session`] follows a
//! learner; [`check`] replays the recorded solution and is what CI runs.
//!
//! Knows: runs and labs by their erased types. Never knows: a window, a protocol's types.

pub mod assignment;
pub mod check;
pub mod condition;
pub mod file;
pub mod folder;
mod header;
mod held;
pub mod lecture;
mod markdown;
mod meant;
pub mod packed;
pub mod prose;
pub mod session;
pub mod text;
pub mod warnings;
pub mod write;

pub use assignment::Assignment;
pub use condition::Condition;
pub use file::{BadLesson, Choice, Hint, HintKind, Lesson, Prediction, Step};
pub use folder::{Folder, Form};
pub use held::Held;
pub use meant::{meant, unknown};
pub use session::{Phase, Session, Signal};

use std::sync::{LazyLock, OnceLock};

/// The lessons that come with the program: file name without ending, and text.
const TEXTS: &[(&str, &str)] = &[
    ("lost-write", include_str!("../text/lost-write.md")),
    ("leader-nobody-hears", include_str!("../text/leader-nobody-hears.md")),
    ("vote-remembered", include_str!("../text/vote-remembered.md")),
    ("which-log", include_str!("../text/which-log.md")),
    ("coordinator-gone", include_str!("../text/coordinator-gone.md")),
    ("undoing", include_str!("../text/undoing.md")),
    ("write-skew", include_str!("../text/write-skew.md")),
    ("all-wait-for-one", include_str!("../text/all-wait-for-one.md")),
    ("by-an-old-map", include_str!("../text/by-an-old-map.md")),
    ("serializable-yet-stale", include_str!("../text/serializable-yet-stale.md")),
    ("only-the-second", include_str!("../text/only-the-second.md")),
    ("a-second-ago", include_str!("../text/a-second-ago.md")),
    ("exactly-once", include_str!("../text/exactly-once.md")),
    ("lock-expired", include_str!("../text/lock-expired.md")),
    ("retries-that-kill", include_str!("../text/retries-that-kill.md")),
    ("the-breaker", include_str!("../text/the-breaker.md")),
    ("cold-cache", include_str!("../text/cold-cache.md")),
    ("one-bad-order", include_str!("../text/one-bad-order.md")),
    ("agent-ran-twice", include_str!("../text/agent-ran-twice.md")),
    ("got-it", include_str!("../text/got-it.md")),
    ("index-that-lagged", include_str!("../text/index-that-lagged.md")),
    ("late-answer", include_str!("../text/late-answer.md")),
    ("quorum-overlap", include_str!("../text/quorum-overlap.md")),
    ("the-ring", include_str!("../text/the-ring.md")),
    ("clock-decides", include_str!("../text/clock-decides.md")),
    ("siblings", include_str!("../text/siblings.md")),
    ("deleted-returns", include_str!("../text/deleted-returns.md")),
    ("which-shard", include_str!("../text/which-shard.md")),
    ("everyone-asks", include_str!("../text/everyone-asks.md")),
    ("the-celebrity", include_str!("../text/the-celebrity.md")),
    ("restart-of-hours", include_str!("../text/restart-of-hours.md")),
    ("ten-each", include_str!("../text/ten-each.md")),
    ("ten-more-servers", include_str!("../text/ten-more-servers.md")),
    ("five-pieces", include_str!("../text/five-pieces.md")),
    ("before-and-after", include_str!("../text/before-and-after.md")),
    ("clock-steps-back", include_str!("../text/clock-steps-back.md")),
    ("half-clock-half-count", include_str!("../text/half-clock-half-count.md")),
    ("waiting-out-doubt", include_str!("../text/waiting-out-doubt.md")),
    ("no-now", include_str!("../text/no-now.md")),
    ("moving-picture", include_str!("../text/moving-picture.md")),
    ("in-sync-until-not", include_str!("../text/in-sync-until-not.md")),
    ("sent-again", include_str!("../text/sent-again.md")),
    ("one-liar", include_str!("../text/one-liar.md")),
    ("why-three-f-plus-one", include_str!("../text/why-three-f-plus-one.md")),
    ("signed-token", include_str!("../text/signed-token.md")),
    ("old-signature", include_str!("../text/old-signature.md")),
    ("longer-signature", include_str!("../text/longer-signature.md")),
    ("six-blocks-deep", include_str!("../text/six-blocks-deep.md")),
    ("two-histories", include_str!("../text/two-histories.md")),
    ("primary-dies", include_str!("../text/primary-dies.md")),
    ("copied-not-committed", include_str!("../text/copied-not-committed.md")),
    ("old-letter", include_str!("../text/old-letter.md")),
    ("half-broken-link", include_str!("../text/half-broken-link.md")),
    ("changing-members", include_str!("../text/changing-members.md")),
    ("ask-the-tail", include_str!("../text/ask-the-tail.md")),
    ("who-may-read", include_str!("../text/who-may-read.md")),
    ("taken-by-whom", include_str!("../text/taken-by-whom.md")),
    ("edited-on-the-train", include_str!("../text/edited-on-the-train.md")),
    ("old-phone", include_str!("../text/old-phone.md")),
    ("two-proposers", include_str!("../text/two-proposers.md")),
    ("one-of-five", include_str!("../text/one-of-five.md")),
    ("slow-or-dead", include_str!("../text/slow-or-dead.md")),
    ("one-then-two", include_str!("../text/one-then-two.md")),
    ("lost-answer", include_str!("../text/lost-answer.md")),
    ("two-who-lead", include_str!("../text/two-who-lead.md")),
    ("three-not-four", include_str!("../text/three-not-four.md")),
    ("whom-will-it-bury", include_str!("../text/whom-will-it-bury.md")),
    ("cap-while-cut", include_str!("../text/cap-while-cut.md")),
    ("may-not-leave", include_str!("../text/may-not-leave.md")),
    ("cut-for-seconds", include_str!("../text/cut-for-seconds.md")),
    ("first-program", include_str!("../text/first-program.md")),
    ("no-id-twice", include_str!("../text/no-id-twice.md")),
    ("tell-everybody", include_str!("../text/tell-everybody.md")),
    ("count-once", include_str!("../text/count-once.md")),
    ("one-copy", include_str!("../text/one-copy.md")),
    ("one-holder", include_str!("../text/one-holder.md")),
    ("one-leader", include_str!("../text/one-leader.md")),
    ("more-than-half", include_str!("../text/more-than-half.md")),
    ("one-order", include_str!("../text/one-order.md")),
    ("whole-or-not", include_str!("../text/whole-or-not.md")),
];

static LESSONS: LazyLock<Vec<Lesson>> =
    LazyLock::new(|| TEXTS.iter().filter_map(|(id, _)| find(id).cloned()).collect());

/// Each by itself: the first screen needs one, and must not wait until all are read.
static EACH: [OnceLock<Option<Lesson>>; TEXTS.len()] = [const { OnceLock::new() }; TEXTS.len()];

/// All lessons, in the order of their paths.
pub fn all() -> &'static [Lesson] {
    &LESSONS
}

/// The lessons of a path, in its order.
pub fn of_path(path: &str) -> Vec<&'static Lesson> {
    let mut lessons: Vec<&Lesson> = all().iter().filter(|lesson| lesson.path == path).collect();
    lessons.sort_by_key(|lesson| lesson.number);
    lessons
}

/// The lesson of that name.
pub fn find(id: &str) -> Option<&'static Lesson> {
    let at = TEXTS.iter().position(|(name, _)| *name == id)?;
    // A lesson of ours that does not read is caught by a test below; a learner loses that lesson, not the program.
    EACH[at].get_or_init(|| Lesson::parse(id, TEXTS[at].1).ok()).as_ref()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_lesson_reads() {
        for (id, text) in TEXTS {
            if let Err(error) = Lesson::parse(id, text) {
                panic!("{error}");
            }
        }
        assert_eq!(all().len(), TEXTS.len());
        // Others may leave these out.
        let whole =
            |lesson: &Lesson| !(lesson.path.is_empty() || lesson.source.is_empty() || lesson.say.is_empty());
        assert!(all().iter().all(whole));
    }
}
