//! A step's `scene:` lines and the marks in its text, and how they become a [`run::pictures::scene::Scene`] of the learner's run.

pub(crate) mod board;
mod candidates;
mod check;
mod figure;
mod handles;
mod mark;
mod resolve;
mod tracking;

pub(crate) use candidates::split_choice_and_target;
pub(crate) use check::SceneChecker;
pub(crate) use figure::{FigureLine, parse_actors, resembles_figure};
pub(crate) use mark::parse_marked_paragraph;
pub(crate) use resolve::{SceneCache, StepPeriods};

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use run::pictures::scene::Mark;

/// One of a step's paragraphs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passage {
    /// The paragraph of the step's text with this index.
    Intro(usize),
    /// The reply to the choice with this index.
    Reply(usize),
    /// The `then:` text.
    Closing,
}

impl fmt::Display for Passage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Intro(index) => write!(f, "intro:{index}"),
            Self::Reply(index) => write!(f, "reply:{index}"),
            Self::Closing => f.write_str("closing:0"),
        }
    }
}

impl FromStr for Passage {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (kind, index) = text.split_once(':').ok_or(())?;
        let index = index.parse().map_err(drop)?;
        match kind {
            "intro" => Ok(Self::Intro(index)),
            "reply" => Ok(Self::Reply(index)),
            "closing" => Ok(Self::Closing),
            _ => Err(()),
        }
    }
}

/// A mark as the lesson file has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WrittenMark {
    pub passage: Passage,
    /// The phrase's spans within the paragraph.
    pub spans: Range<usize>,
    /// What follows the `@`.
    pub source: String,
}

/// A phrase whose mark matches something in the learner's run.
#[derive(Clone, Debug, PartialEq)]
pub struct MarkedPhrase {
    pub passage: Passage,
    /// The phrase's spans within the rendered paragraph.
    pub spans: Range<usize>,
    pub mark: Mark,
}
