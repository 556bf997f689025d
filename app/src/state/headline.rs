//! The worst thing that is true at the moment shown, in a few words: what the lamp on top says, a run before an audience,
//! and `window.potholes.state()`.

use check::names::Guarantee;
use run::promises::{Promise, Promised};
use run::{LiveVerdict, Playback};
use sim::lab::{Invariant, Mode, Quorum};
use sim::story::{Operation, Outcome};
use sim::view::{Status, View};
use sim::{ActorId, Command, EventId, Time};

use super::State;
use crate::theme::Verdict;

/// The worst thing that is true now.
#[derive(Clone, Debug, PartialEq)]
pub struct Headline {
    /// The lamp.
    pub verdict: Verdict,
    /// In a few words.
    pub words: String,
    /// In fewer, for a narrow lamp.
    pub short: String,
    /// What it is about.
    pub about: About,
}

/// What a headline is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum About {
    /// The verdict on what clients were told.
    History,
    /// The guarantee of this name, which is broken.
    Guarantee(&'static str),
    /// The invariant of this name, which is broken.
    Invariant(&'static str),
    /// That nobody is answered.
    Service,
    /// Nothing that is broken.
    Promises,
}

/// So begins what is said of a promise that has no words of its own.
const BROKEN: &str = "Broken: ";

/// Something that is broken.
struct Broken {
    name: &'static str,
    event: EventId,
    about: About,
    promised: Promised,
}

impl Headline {
    fn new(verdict: Verdict, words: &str, after: &str, about: About) -> Self {
        let short = words.trim_end_matches(" so far").trim_end_matches(", though ok was said").to_owned();
        Self { verdict, words: format!("{words}{after}"), short, about }
    }

    /// In as few words as there are: which promise is broken may be asked.
    pub fn least(&self) -> &str {
        if self.short.starts_with(BROKEN) { "Promise broken" } else { &self.short }
    }

    /// Of a run at the moment shown: what broke, a lost write first; then that nobody is answered; then what is broken that
    /// nobody promised; then how the verdict stands.
    pub fn of(playback: &Playback) -> Self {
        let broken = broken(playback);
        let worst = |broken: &&Broken| {
            (!matches!(broken.promised, Promised::Yes), !is_loss(broken.name), !is_history(playback, broken))
        };
        let first = broken
            .iter()
            .filter(|broken| !matches!(broken.promised, Promised::No(_)))
            .min_by_key(|broken| (worst(broken), broken.event));
        if let Some(first) = first {
            return first.headline(playback);
        }
        if let Some(unserved) = playback.unserved() {
            // Where there are cells, what waits is a read or a write.
            let words = match (playback.judges_the_history(), unserved.only_writes) {
                (true, true) => "Nobody can write",
                (true, false) => "Nobody can read or write",
                (false, _) => "Nobody is answered",
            };
            return Self::new(Verdict::Open, words, "", About::Service);
        }
        if let Some(words) = blocked_writes(playback) {
            return Self::new(Verdict::Open, words, "", About::Service);
        }
        // Of levels of isolation the weakest one that is broken says most: labs claim the strictest first.
        let unpromised = broken.iter().find(|broken| is_history(playback, broken));
        if let Some(unpromised) = unpromised.or(broken.iter().rfind(|broken| is_isolation(broken.name))) {
            return unpromised.headline(playback);
        }
        standing(playback)
    }
}

/// Says so if replica groups have lost their quorum, whether or not any client has tried to write.
fn blocked_writes(playback: &Playback) -> Option<&'static str> {
    let quorums = playback.lab().write_quorums(&playback.run().parameters);
    match quorums.iter().filter(|quorum| !is_available(quorum, playback.view())).count() {
        0 => None,
        blocked if blocked == quorums.len() => Some("Nobody can write"),
        _ => Some("Some writes are blocked"),
    }
}

/// Whether some running voter can exchange messages with enough running voters, counting itself.
fn is_available(quorum: &Quorum, view: &View) -> bool {
    let voters = || quorum.voters.iter().filter_map(|id| view.actor(*id));
    let running = || voters().filter(|voter| voter.status == Status::Up);
    let majority = || voters().filter(|voter| voter.status != Status::Off).count() / 2 + 1;
    let needed = quorum.size.map_or_else(majority, usize::from);
    let is_partitioned = |a: ActorId, b: ActorId| {
        a != b
            && view.broken.iter().filter(|fault| matches!(fault.mend, Command::Mend(_))).any(|fault| {
                let sides_of =
                    |id| (0..fault.sides.len()).filter(move |side| fault.sides[*side].contains(&id));
                sides_of(a).any(|one| sides_of(b).any(|other| one != other))
            })
    };
    // Before the nodes have started, nothing is known.
    voters().all(|voter| voter.status == Status::Off)
        || running().any(|one| running().filter(|other| !is_partitioned(one.id, other.id)).count() >= needed)
}

impl Broken {
    fn headline(&self, playback: &Playback) -> Headline {
        let about = if is_history(playback, self) { About::History } else { self.about };
        let words = match self.lost(playback) {
            Some(lost) => format!("“{lost}” is lost, though ok was said"),
            None => broken_words(self.name),
        };
        match self.promised {
            // What is not due yet is not broken either.
            Promised::Yes | Promised::Later => Headline::new(Verdict::Broken, &words, "", about),
            Promised::Outside(_) => {
                Headline::new(Verdict::NotPromised, &words, ", outside the promise", about)
            }
            Promised::No(_) => Headline::new(Verdict::NotPromised, &words, ", nor promised", about),
        }
    }

    /// What was lost, where this is the loss of one thing whose client had been told ok.
    fn lost(&self, playback: &Playback) -> Option<String> {
        if !is_loss(self.name) {
            return None;
        }
        let operations = &playback.story().operations;
        let of_guarantee = || {
            let promise = playback.promises().iter().find(|promise| promise.guarantee == self.name)?;
            let write = promise.broken.as_ref()?.operations.first()?;
            word_of(operations.iter().find(|operation| operation.id == *write)?)
        };
        // An invariant says it in a sentence, which has what was written in brackets.
        let of_invariant = || {
            let violations = &playback.trace().violations;
            let sentence = &violations.iter().find(|violation| violation.event == self.event)?.sentence;
            let acknowledged = operations.iter().filter(|operation| operation.outcome == Outcome::Ok);
            let mut words = acknowledged.filter_map(word_of);
            words.find(|word| sentence.contains(&format!("({word})")))
        };
        of_guarantee().or_else(of_invariant)
    }
}

/// What an operation writes, as a word that fits into a headline.
fn word_of(operation: &Operation) -> Option<String> {
    const LONGEST: usize = 16;
    let word = operation.input.last()?.to_string().trim_start().to_owned();
    (!word.is_empty() && word.chars().count() <= LONGEST).then_some(word)
}

impl State {
    /// The headline; in a lesson for newcomers without a word of the trade.
    pub fn headline(&self) -> Headline {
        let mut headline = Headline::of(&self.playback);
        if self.is_plain() && headline.verdict == Verdict::Holds {
            headline.words = "Nothing is lost".to_owned();
            headline.short.clone_from(&headline.words);
        }
        headline
    }

    /// Whether the headline stands on the top line: a lesson that has not brought it yet lets it come with the first
    /// promise that breaks.
    pub fn headline_shown(&self) -> bool {
        self.saved.layout.verdict
            || self.lesson.is_some() && Headline::of(&self.playback).verdict == Verdict::Broken
    }
}

/// Nothing that counts is broken: how the verdict stands.
fn standing(playback: &Playback) -> Headline {
    let judges = playback.judges_the_history();
    if judges && matches!(playback.verdict(), LiveVerdict::NotDecided { .. }) {
        return Headline::new(Verdict::Open, "Not decided yet", "", About::History);
    }
    let (main, promised) = playback.judged();
    let of_history = judges && promised;
    let (words, about) = match of_history {
        true => (kept_words(main), About::History),
        false => ("Promises kept so far", About::Promises),
    };
    let is_outside = |promise: &&Promise| matches!(promise.promised, Promised::Outside(_));
    let told = |promise: &&Promise| !of_history || promise.guarantee == main.name();
    match playback.promises().iter().filter(told).any(|promise| is_outside(&promise)) {
        true if !of_history => Headline::new(Verdict::NotPromised, "No longer promised", "", about),
        true => Headline::new(Verdict::NotPromised, words, ", no longer promised", about),
        false => Headline::new(Verdict::Holds, words, "", about),
    }
}

/// Everything that is broken: guarantees, and invariants that are none.
fn broken(playback: &Playback) -> Vec<Broken> {
    let promises = playback.promises();
    let guarantee = |promise: &Promise| {
        let event = promise.broken.as_ref()?.event;
        let (name, promised) = (promise.guarantee, promise.promised.clone());
        Some(Broken { name, event, about: About::Guarantee(name), promised })
    };
    let mut broken: Vec<Broken> = promises.iter().filter_map(guarantee).collect();
    for (invariant, event, _) in broken_invariants(playback) {
        let promised = match playback.blame(invariant.name) {
            run::Blame::Outside { sentence, .. } => Promised::Outside(sentence),
            run::Blame::NotPromised { sentence } => Promised::No(sentence),
            _ => Promised::Yes,
        };
        let (name, about) = (invariant.name, About::Invariant(invariant.name));
        broken.push(Broken { name, event, about, promised });
    }
    broken
}

/// The invariants that are broken and no guarantee of their own, each with when.
pub fn broken_invariants(playback: &Playback) -> Vec<(&'static Invariant, EventId, Time)> {
    let is_told = |name: &str| playback.promises().iter().any(|promise| promise.guarantee == name);
    let standings = playback.standings().into_iter();
    let always =
        standings.filter(|(invariant, _)| invariant.mode == Mode::Always && !is_told(invariant.name));
    always
        .filter_map(|(invariant, standing)| {
            let (event, at, _) = standing.broken?;
            Some((invariant, event, at))
        })
        .collect()
}

fn is_history(playback: &Playback, broken: &Broken) -> bool {
    playback.judges_the_history() && broken.name == playback.judged().0.name()
}

/// Whether a name is that of a level of isolation, judged from what transactions were told.
fn is_isolation(name: &str) -> bool {
    matches!(
        name.parse(),
        Ok(Guarantee::Serializable | Guarantee::StrictSerializable | Guarantee::SnapshotIsolation)
    )
}

/// Whether a name says of a write that it is kept: labs call it either way.
pub(super) fn is_loss(name: &str) -> bool {
    matches!(name, "no-lost-write" | "an acknowledged write survives")
}

/// A guarantee that is broken, in a few words.
fn broken_words(name: &str) -> String {
    if is_loss(name) {
        return "A write was lost".to_owned();
    }
    match name.parse::<Guarantee>().ok().map(words_of) {
        Some((_, broken)) if !broken.is_empty() => broken.to_owned(),
        _ => format!("{BROKEN}{}", name.replace('-', " ")),
    }
}

fn kept_words(guarantee: Guarantee) -> &'static str {
    match words_of(guarantee) {
        ("", _) => "Promises kept so far",
        (kept, _) => kept,
    }
}

/// A guarantee that is kept, and one that is broken, in a few words; empty where its name says it best.
fn words_of(guarantee: Guarantee) -> (&'static str, &'static str) {
    match guarantee {
        Guarantee::Linearizable => ("Linearizable so far", "Not linearizable"),
        Guarantee::Sequential => ("Sequential so far", "Not sequential"),
        Guarantee::Causal | Guarantee::WeakCausal | Guarantee::CausalConvergence => {
            ("Causal so far", "Not causal")
        }
        Guarantee::Pram => ("PRAM so far", "Not PRAM"),
        Guarantee::ReadYourWrites => ("Own writes read so far", "Own write not read"),
        Guarantee::MonotonicReads => ("Reads monotonic so far", "Reads went back"),
        Guarantee::MonotonicWrites => ("Writes in order so far", "Writes out of order"),
        Guarantee::WritesFollowReads => ("Writes follow reads so far", "Writes do not follow reads"),
        Guarantee::Regular => ("Regular so far", "Not regular"),
        Guarantee::BoundedStaleness => ("Fresh enough so far", "Too stale"),
        Guarantee::Convergent => ("Convergent so far", "Not convergent"),
        Guarantee::NoLostOrStale => ("Nothing lost or stale so far", "Lost or stale"),
        Guarantee::IntervalCounter => ("Counts right so far", "Counts wrong"),
        Guarantee::Serializable => ("Serializable so far", "Not serializable"),
        Guarantee::StrictSerializable => ("Strict serializable so far", "Not strict serializable"),
        Guarantee::SnapshotIsolation => ("Snapshots whole so far", "No snapshot isolation"),
        Guarantee::Conservation => ("Money conserved so far", "Money made or lost"),
        Guarantee::NoNegativeBalance => ("No overdraft so far", "Account overdrawn"),
        _ => ("", ""),
    }
}
