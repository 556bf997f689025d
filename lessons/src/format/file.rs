//! The lesson file format: a header between `---` lines, followed by one section per step.
//!
//! ```text
//! ---
//! title: The lost write            the title
//! path: first 1                    the learning path and the position on it (optional)
//! lab: raft 2 seed=7 nodes=3       the lab, the revision whose defaults apply (1 by default), the seed and settings
//! needs: slow-or-dead              prerequisite lessons (may be empty)
//! mistake: majority                the misconception that the lesson addresses
//! source: …                        paper and section
//! say: …                           the one-sentence takeaway
//! next: raft reads=lease; 2pc      related labs and lessons; optional, like the three keys above
//! ---
//! ```program NAME                 a program for the nodes, in labs that run user programs
//! ```                             the closing fence, on a line of its own
//! ## Title of a step {#id}
//! Prose, at most 60 words.
//! show: time logs                  UI elements that appear from this step on ([`REVEALABLE_UI_ELEMENTS`]);
//!                                  `strip=open-rows` brings that view of the lab to the front
//! scene: FIGURE | title | caption  a figure that replaces the workbench from this step on; a step may have two. In a lesson
//!                                  with scenes, `[phrase](@ TARGET)` marks something in them (`web/manual/scenes.md`)
//! first: command; until CONDITION  setup actions, performed as soon as the step is entered;
//!                                  `lab paxos 1 seed=3` at the start of the line begins a new run;
//!                                  `continue LESSON~STEP` carries the learner's program over from that step ([`crate::session::staged_challenges`])
//! exercise: lamport seed=7         a generated exercise, instead of the lines from `play:` to `waiting:`
//! exercise: history c1: …          a history to edit; `do:` is then a history too, and `until:` lists consistency models
//! play: CONDITION                  the run plays until the condition holds, and then pauses
//! meanwhile: words                 the text shown while it plays
//! predict: a question?
//! - a choice | if CONDITION        correct if the condition holds in this run; `- * choice` in a transfer question
//!   its reply. see: EXPRESSION     the time that its link jumps to, in this step or earlier
//! do: command; command             the recorded solution; also `wait 2s`, `until CONDITION`, `back #id`,
//!                                  `look EXPRESSION` to jump to that time; `program NAME`, or `program own` for the lab's;
//!                                  `search 100` to require that 100 runs violate no guarantee
//! button: words                    a button that performs the solution at playback speed
//! until: CONDITION                 the condition that completes the step
//! waiting: words                   that condition in plain words
//! goal: A sentence.                the task of a step without a button, instead of `waiting:`
//! controls: label | command; …     buttons for that task; `{n1..n3}` or `{a,b}` gives a word choices (`web/manual/hands-on.md`)
//! missed: CONDITION | words        when and why the learner has to start again
//! demo: command; command           a run that shows the learner's program at work, once it has passed its trials
//! hint 20s: words                  shown after this long without progress
//! hint 0s: a title                 a specification, shown from the start
//! - an item                        any text hint may be followed by a list
//! hint 60s: point NAME             points to a control; `offer` offers to perform the step
//! then: prose                      shown when the step is done
//! ### Going further: Title {#id}   optional reading after the step; also `### Proof: Title {#id}`
//! ```
//!
//! A step's instructions must be in this order. A line that starts with a misspelt key is reported as an error.

mod action;
mod history_step;
mod parser;
mod step;

pub use action::StepAction;
pub(crate) use parser::{is_indented, parse_setup_actions, starts_with_instruction};
pub(crate) use step::Numbered;
pub use step::{
    AnswerChoice, Hint, HintKind, LessonStep, PredictionQuestion, StepInstructionLineNumbers, StepTask,
};

use crate::format::notes::Note;

/// The maximum number of words in a step's prose.
pub const MAX_PROSE_WORDS_PER_STEP: usize = 60;
/// The maximum size of a lesson or assignment file, in bytes.
pub const MAX_LESSON_FILE_BYTES: usize = 200_000;
/// The maximum number of steps. Opening a link to the last step has to replay all the earlier ones.
const MAX_STEPS_PER_LESSON: usize = 60;
/// The largest `N` allowed in a step's `search N` action, which tests a program in `N` generated runs.
const MAX_RUNS_PER_SEARCH_ACTION: u64 = 1_000;

/// The UI elements that a lesson step can reveal with a `show:` line. An element that a step lists stays hidden until that step.
///
/// `plain` and `lists` turn on a display mode instead of revealing an element. `plain` is for complete beginners: it hides
/// technical terms and every element that has not been revealed. `lists` displays each node's stored items beside the node.
/// `story` and `fix` apply only to their own step: they open the failure's story, and a recording's fixed build beside the run.
/// So does `debugger`, which opens the debugger.
pub const REVEALABLE_UI_ELEMENTS: &[&str] = &[
    "plain",
    "lists",
    "chips",
    "verdict",
    "inspector",
    "time",
    "timeline",
    "logs",
    "strip",
    "figures",
    "program",
    "story",
    "fix",
    "debugger",
];

/// A parsed lesson.
#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    /// The lesson's file name, without the extension if it is built in.
    pub id: String,
    /// The title shown to learners.
    pub title: String,
    /// The name of the learning path that it belongs to, such as `write it yourself`.
    pub path: String,
    /// The lesson's position in its learning path, counting from 1.
    pub number: u32,
    /// The ID of the lab that it uses.
    pub lab: String,
    /// The lab revision that it was written for. Settings that it does not mention take that revision's defaults.
    pub revision: u32,
    /// The seed of its run.
    pub seed: u64,
    /// Parameters that differ from the defaults, as `PARAM=VALUE`.
    pub set: Vec<String>,
    /// The IDs of the prerequisite lessons.
    pub needs: Vec<String>,
    /// The misconception that the lesson is meant to correct.
    pub mistake: String,
    /// The paper and section that it is based on.
    pub source: String,
    /// The one-sentence takeaway.
    pub say: String,
    /// The links to offer when the lesson ends. Each is a lesson ID, an entry in the app's gallery of failures (`failure redis`),
    /// or a lab ID with settings (`raft reads=lease`).
    pub next: Vec<String>,
    /// The node programs that the lesson's steps can load into the simulated nodes, as (name, source code).
    pub programs: Vec<(String, String)>,
    /// The steps, in order.
    pub steps: Vec<LessonStep>,
}

impl Lesson {
    /// All notes and proofs, each with the index of the step that it follows.
    pub fn notes(&self) -> impl Iterator<Item = (usize, &Note)> {
        self.steps
            .iter()
            .enumerate()
            .flat_map(|(index, step)| step.notes.iter().map(move |note| (index, note)))
    }

    /// The note or proof with this ID, and the index of the step that it follows.
    pub fn note(&self, id: &str) -> Option<(usize, &Note)> {
        self.notes().find(|(_, note)| note.ids.iter().any(|known| known == id))
    }
}

/// An error in a lesson, assignment or course file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}: {reason}")]
pub struct LessonFileError {
    /// The file's name.
    pub file: String,
    /// The line number, from 1.
    pub line: usize,
    /// What is wrong, and what was expected.
    pub reason: String,
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const GOOD: &str = "---\ntitle: T\npath: first 1\nlab: raft seed=7 nodes=3\nsource: S\nsay: X.\n---\n\
        ## One {#one}\nSome prose.\nplay: leads(n1)\npredict: What?\n- a | if leads(n1)\n  Yes. see: asked(c1, tea)\n\
        - b | if not leads(n1)\n  No.\ndo: partition n1; wait 1s\nuntil: down(n1)\nhint 20s: Look.\nhint 60s: point n1\nthen: Done.\n";

    #[test]
    fn a_valid_lesson_parses() {
        let lesson = Lesson::parse("x", GOOD).unwrap();
        assert_eq!((lesson.seed, lesson.set.len(), lesson.steps.len()), (7, 1, 1));
        assert_eq!(lesson.revision, 1);
        let newer = Lesson::parse("x", &GOOD.replace("raft seed", "raft 2 seed")).unwrap();
        assert_eq!((newer.revision, newer.seed), (2, 7));
        assert!(Lesson::parse("x", &GOOD.replace("raft seed", "raft 99999999999 seed")).is_err());
        let step = &lesson.steps[0];
        assert_eq!((step.solution.len(), step.hints.len(), step.then.len()), (2, 2, 1));
        assert_eq!(step.predict.as_ref().unwrap().choices.len(), 2);
    }

    #[test]
    fn a_hint_can_be_followed_by_a_list() {
        let lesson = Lesson::parse("x", &GOOD.replace("Look.\n", "Rules\n- One: `a`\n* Two\n")).unwrap();
        let kinds: Vec<_> = lesson.steps[0].hints.iter().map(|hint| hint.kind.clone()).collect();
        assert_eq!(kinds, [HintKind::Words("Rules\nOne: `a`\nTwo".into()), HintKind::Point("n1".into())]);
    }

    #[test]
    fn errors_report_their_line() {
        let cases: &[(&str, &str, usize)] = &[
            ("until: down(n1)", "untill: down(n1)", 17),
            ("until: down(n1)", "until: down(n1", 17),
            ("until: down(n1)", "until: nonsense(n1)", 17),
            ("do: partition n1; wait 1s", "do: partition n1; wait x", 16),
            ("## One {#one}", "## One", 8),
            ("- b | if not leads(n1)", "- b", 16),
            ("do: partition n1; wait 1s", "do: continue #one", 16),
            ("play: leads(n1)", "first: continue one\nplay: leads(n1)", 10),
            ("say: X.", "sai: X.", 6),
            ("hint 20s: Look.", "hint soon: Look.", 18),
            ("play: leads(n1)", "show: tyme\nplay: leads(n1)", 10),
            ("do: partition n1; wait 1s", "do: look nonsense(n1)", 16),
        ];
        for (from, to, line) in cases {
            let error = Lesson::parse("x", &GOOD.replace(from, to)).unwrap_err();
            assert_eq!(error.line, *line, "{to}: {error}");
        }
        let long = GOOD.replace("Some prose.", &"word ".repeat(61));
        assert!(Lesson::parse("x", &long).unwrap_err().to_string().contains("61 words"));
    }

    proptest! {
        #[test]
        fn never_panics(at in 0usize..400, cut in 0usize..40, with in ".{0,10}") {
            let mut text = GOOD.to_owned();
            let from = text.floor_char_boundary(at.min(text.len()));
            let to = text.floor_char_boundary((from + cut).min(text.len()));
            text.replace_range(from..to, &with);
            let _ = Lesson::parse("x", &text);
        }
    }
}
