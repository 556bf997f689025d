//! Detects similar submissions: the same commands at nearly the same times, or the same program with different identifiers.
//!
//! Two students may well solve a small task in the same way independently. Each match is therefore scored by a rough estimate of
//! how unlikely it is by chance, in bits, and a pair is reported only if its score is unlikely for a class of that size. The
//! result is a note for the teacher, who should look at both submissions. It never changes a grade, although
//! `potholes grade` gives none to a copy of one of our own solutions.

pub mod solutions;

use crate::assignment::Assignment;
use crate::assignment::format::programs::Blocks;
use crate::library::project::{STAGES, Stage};
use run::Run;
use run::sorting::SharedSort;
use serde::{Deserialize, Serialize};
use sim::collections::ordered::SortedSet;
use sim::kit::pluralize;
use sim::lab::code::{Language, TokenKind, files};
use sim::{ActorId, Span, Time, TimedCommand};
use solutions::{PublishedSolution, Shape};

/// Commands from two submissions count as matching only if they were issued at most this far apart in simulated time.
const COMMAND_TIME_TOLERANCE: Span = Span::millis(10);
/// The maximum number of time offsets to try when looking for a copy whose commands were all shifted in time. One submission's
/// first command is lined up in turn with each of the other's earliest commands, up to this many.
const MAX_COMMAND_ALIGNMENTS_TRIED: usize = 8;
/// The number of bits deducted from the similarity score when two submissions' commands match only after a constant time shift,
/// because two students may simply work at the same pace.
const TIME_SHIFTED_MATCH_PENALTY_BITS: u32 = 4;
/// The maximum number of commands compared per submission.
const MAX_COMPARED_COMMANDS: usize = 300;
/// A safety margin, in bits, against reporting two submissions that match by chance. A pair's similarity score must be at least
/// log2 of the number of pairs in the class, plus this margin. With 4 bits, about one class of students in 16 gets a false
/// report.
const CHANCE_MATCH_SAFETY_MARGIN_BITS: u32 = 4;
/// The lowest similarity score, in bits, at which matching commands are reported. A larger class needs a higher score, because it
/// has more pairs that could match by chance.
const MIN_REPORTED_COPYING_EVIDENCE_BITS: u32 = 7;
/// Programs are compared as sets of n-grams of this many tokens.
const TOKENS_PER_NGRAM: usize = 5;
/// The minimum number of token n-grams, not counting those in the starter program, that each of two programs needs before their
/// overlap counts as evidence of copying.
const MIN_NGRAMS_TO_COMPARE: usize = 60;
/// Two programs are reported as similar if at least this percentage of the smaller one's token n-grams also occur in the other.
/// Independent solutions share about 50%.
const MIN_NGRAM_OVERLAP_PERCENT: usize = 80;
/// For a stage of the project, the lesson and the program that earlier releases started it from. Students may still build on it.
const FORMER_STARTERS: [(&str, &str, &str); 4] = [
    ("election", "build-raft-election", "starter"),
    ("log", "build-raft-election", "model"),
    ("persistence", "build-raft-log", "model"),
    ("store", "build-raft-persistence", "model"),
];
/// Rhai's keywords. Any other word may be an identifier that the author chose.
const RHAI_KEYWORDS: [&str; 15] = [
    "let", "const", "fn", "if", "else", "for", "in", "while", "loop", "return", "break", "continue", "this",
    "true", "false",
];

/// The fingerprint of a submission, used to compare it with others.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SubmissionFingerprint {
    /// The graded run serialised as text, with simultaneous commands in a fixed order. Two submissions count as identical if
    /// these texts are equal.
    #[serde(rename = "run")]
    canonical_run_text: String,
    commands: Vec<CommandFingerprint>,
    /// The hashed n-grams of the program, excluding those of the starter and supplied files.
    #[serde(rename = "program")]
    program_ngrams: SortedSet<u64>,
    /// The same code in the form that is compared with the project's published solutions.
    #[serde(default)]
    shapes: SortedSet<Shape>,
}

/// The parts of a student's command that are compared to detect copying: its time, its name and the actors that it names.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct CommandFingerprint {
    #[serde(rename = "at")]
    issued_at: Time,
    /// The command's first word.
    #[serde(rename = "verb")]
    command_name: String,
    /// The nodes and clients that the command names. `None` stands for a role such as `@leader`, which could be any of them.
    #[serde(rename = "who")]
    actors: Vec<Option<ActorId>>,
}

/// How a submission resembles an earlier one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SubmissionSimilarity {
    /// Whether independent work is unlikely to be this similar.
    is_beyond_chance: bool,
    /// Whether the two runs are identical.
    pub same: bool,
    /// The evidence that the commands were copied, in bits: a score of `n` means that they would match by chance with a
    /// probability of roughly 2^-n.
    copied_commands_evidence_bits: u32,
    /// A note for the teacher, such as "3 commands in common, at identical times". For identical runs it is empty, unless the run
    /// is so simple that the match may be a coincidence; then the note says so.
    pub how: String,
}

impl SubmissionSimilarity {
    /// Whether the runs are identical, but so simple that two students may well have found them independently.
    pub fn may_be_coincidence(&self) -> bool {
        !self.is_beyond_chance
    }
}

/// A program that comes with Potholes, so that any student can read it.
#[derive(Clone, Debug)]
pub struct PublishedProgram {
    /// Where it is, as in “the lab's built-in program”.
    pub origin: String,
    ngrams: SortedSet<u64>,
}

impl PublishedProgram {
    /// The lab's built-in programs and the programs in the built-in lessons, if `assignment` asks for a program.
    pub fn all_for(assignment: &Assignment) -> Vec<Self> {
        let Some(given) =
            assignment.given.as_ref().filter(|given| given.change.iter().any(|it| it == "program"))
        else {
            return Vec::new();
        };
        let program = |origin: String, text: &str| Self { origin, ngrams: hashed_ngrams(text) };
        let mut programs = Vec::new();
        for language in [Language::Python, Language::Rhai] {
            let mut parameters = given.run.parameters.clone();
            // A lab without this setting has only one built-in program.
            _ = parameters.assign(&format!("language={}", language.name().to_lowercase()));
            let built_in = given.run.lab().code(&parameters);
            programs.extend(built_in.map(|text| program("the lab's built-in program".to_owned(), text)));
            for lesson in crate::all().iter().filter(|lesson| lesson.lab == given.run.lab_id()) {
                let lesson = crate::library::editions::find(&lesson.id, language).unwrap_or(lesson);
                let origin = format!("a program in the built-in lesson “{}”", lesson.title);
                programs.extend(lesson.programs.iter().map(|(_, text)| program(origin.clone(), text)));
            }
        }
        programs
    }
}

impl SubmissionFingerprint {
    /// The percentage of the submitted program, apart from the starter code, that is also in `published`. Returns `None` if that
    /// much could be chance.
    pub fn percent_shared_with(&self, published: &PublishedProgram) -> Option<usize> {
        shared_percent(&self.program_ngrams, &published.ngrams)
    }

    /// Like [`Self::percent_shared_with`], for one of the project's solutions.
    pub fn percent_shared_with_solution(&self, solution: &PublishedSolution) -> Option<usize> {
        solution.percent_shared_with(&self.shapes)
    }

    /// The percentage of `solution` that is in the submitted program, if that is enough to call the program a copy of it.
    pub fn percent_copied_from(&self, solution: &PublishedSolution) -> Option<usize> {
        solution.percent_copied_into(&self.shapes)
    }

    /// Computes the fingerprint of a run submitted for `assignment`.
    pub fn new(assignment: &Assignment, submitted: &Run) -> Self {
        let mut checked = assignment.check_submission_rules(submitted);
        let own =
            checked.student_command_indices.iter().filter_map(|at| checked.normalized_run.commands.get(*at));
        let mut commands: Vec<CommandFingerprint> =
            own.take(MAX_COMPARED_COMMANDS).map(CommandFingerprint::from_command).collect();
        commands.order_by(|command| command.issued_at);

        let program = submitted.parameters.code().map_or("", |code| code.text());
        let given = given_programs(assignment);
        let own_program = own_ngrams(program, starter_text(assignment));
        let given_ngrams: SortedSet<u64> = given.iter().flat_map(|given| hashed_ngrams(given)).collect();
        let graded_program = checked.normalized_run.parameters.code().map_or("", |code| code.text());
        let shapes = &solutions::shapes_of(graded_program) - &solutions::shapes_of_all(&given);

        // The order of simultaneous commands must not affect the comparison.
        checked.normalized_run.commands.order_by(|timed| (timed.at, timed.to_string()));
        Self {
            canonical_run_text: checked.normalized_run.to_text(None, None),
            commands,
            program_ngrams: &own_program - &given_ngrams,
            shapes,
        }
    }

    /// Compares this submission with an earlier one, in a class with `submission_count` submissions. Returns `None` if the runs differ
    /// and any similarity could be chance.
    pub fn similarity_to(&self, earlier: &Self, submission_count: usize) -> Option<SubmissionSimilarity> {
        let pairs = submission_count * submission_count.saturating_sub(1) / 2;
        let needed =
            (pairs.max(1).ilog2() + CHANCE_MATCH_SAFETY_MARGIN_BITS).max(MIN_REPORTED_COPYING_EVIDENCE_BITS);
        if self.commands.is_empty() && self.program_ngrams.is_empty() {
            // An empty submission cannot be a copy.
            return None;
        }
        let CommandSequenceMatch { matched_count, copying_evidence_bits, max_time_difference, time_shift_ns } =
            self.best_command_match(earlier);
        let share = shared_percent(&self.program_ngrams, &earlier.program_ngrams);
        let is_chance = copying_evidence_bits < needed && share.is_none();
        if self.canonical_run_text == earlier.canonical_run_text {
            let how = if is_chance { "the run is so simple that this may be a coincidence" } else { "" };
            return Some(SubmissionSimilarity {
                is_beyond_chance: !is_chance,
                same: true,
                copied_commands_evidence_bits: copying_evidence_bits,
                how: how.to_owned(),
            });
        }
        if is_chance {
            return None;
        }
        let how = if let Some(share) = share {
            format!("{share}% of the program is identical apart from renaming")
        } else {
            let commands = pluralize(matched_count as u64, "command");
            let (shift, earlier_or_later) =
                (Span(time_shift_ns.unsigned_abs()), if time_shift_ns > 0 { "later" } else { "earlier" });
            match max_time_difference {
                _ if time_shift_ns != 0 => {
                    format!("{commands} in common, all issued {shift} {earlier_or_later}")
                }
                Span::ZERO => format!("{commands} in common, at identical times"),
                max_time_difference => {
                    format!("{commands} in common, with times that differ by at most {max_time_difference}")
                }
            }
        };
        Some(SubmissionSimilarity {
            is_beyond_chance: true,
            same: false,
            copied_commands_evidence_bits: copying_evidence_bits,
            how,
        })
    }

    /// Finds the best match between the two command lists, with or without a constant time shift.
    fn best_command_match(&self, other: &Self) -> CommandSequenceMatch {
        let as_it_is = self.match_commands(&other.commands);
        let Some(first) = self.commands.first() else { return as_it_is };
        let firsts = other
            .commands
            .iter()
            .take(MAX_COMMAND_ALIGNMENTS_TRIED)
            .filter(|theirs| first.is_same_action(theirs));
        let moves = firsts
            .map(|theirs| first.issued_at.0.cast_signed().wrapping_sub(theirs.issued_at.0.cast_signed()));
        let moved = moves.filter(|by| by.unsigned_abs() > COMMAND_TIME_TOLERANCE.0).map(|by| {
            let later = |command: &CommandFingerprint| CommandFingerprint {
                issued_at: Time(command.issued_at.0.saturating_add_signed(by)),
                ..command.clone()
            };
            let theirs: Vec<CommandFingerprint> = other.commands.iter().map(later).collect();
            let common = self.match_commands(&theirs);
            CommandSequenceMatch {
                copying_evidence_bits: common
                    .copying_evidence_bits
                    .saturating_sub(TIME_SHIFTED_MATCH_PENALTY_BITS),
                time_shift_ns: by,
                ..common
            }
        });
        moved.fold(as_it_is, |best, moved| {
            if moved.copying_evidence_bits > best.copying_evidence_bits { moved } else { best }
        })
    }

    fn match_commands(&self, theirs: &[CommandFingerprint]) -> CommandSequenceMatch {
        let (mut matched_count, mut copying_evidence_bits, mut max_difference) = (0, 0, Span::ZERO);
        let mut taken = vec![false; theirs.len()];
        for ours in &self.commands {
            let apart = |theirs: &CommandFingerprint| Span(ours.issued_at.0.abs_diff(theirs.issued_at.0));
            let from =
                theirs.partition_point(|theirs| theirs.issued_at + COMMAND_TIME_TOLERANCE < ours.issued_at);
            let near = theirs.iter().enumerate().skip(from);
            let near =
                near.take_while(|(_, theirs)| theirs.issued_at <= ours.issued_at + COMMAND_TIME_TOLERANCE);
            let alike = near.filter(|(at, theirs)| !taken[*at] && ours.is_same_action(theirs));
            let Some((at, theirs)) = alike.min_by_key(|(_, theirs)| apart(theirs)) else { continue };
            taken[at] = true;
            matched_count += 1;
            copying_evidence_bits += copying_evidence_bits_for_pair(ours.issued_at, apart(theirs));
            max_difference = max_difference.max(apart(theirs));
        }
        CommandSequenceMatch {
            matched_count,
            copying_evidence_bits,
            max_time_difference: max_difference,
            time_shift_ns: 0,
        }
    }
}

/// The result of matching two lists of commands.
struct CommandSequenceMatch {
    matched_count: usize,
    /// The evidence of copying, in bits: a score of `n` means that the commands would match by chance with a probability of
    /// roughly 2^-n.
    copying_evidence_bits: u32,
    /// The largest time difference between two matched commands.
    max_time_difference: Span,
    /// The offset that was added to the other submission's command times to line them up with this one's, in nanoseconds.
    /// Positive if this submission's commands are later.
    time_shift_ns: i64,
}

/// Scores one pair of matching commands, one issued at `at` and the other `time_difference` away from it. A score of `n` bits
/// means that independent students would match this closely with a probability of roughly 2^-n. The score includes one bit for
/// choosing the same command.
fn copying_evidence_bits_for_pair(at: Time, time_difference: Span) -> u32 {
    match time_difference.0 {
        // People type round times, and the app picks the roundest time before the next event.
        0 if at.0.is_multiple_of(100_000_000) => 3,
        0 if at.0.is_multiple_of(10_000_000) => 4,
        0 => 5,
        // Nobody gets within a microsecond by chance, so this time was copied and tweaked.
        1..1_000 => 21,
        1_000..1_000_000 => 5,
        _ => 4,
    }
}

impl CommandFingerprint {
    fn from_command(timed: &TimedCommand) -> Self {
        let named = timed
            .command
            .actors()
            .into_iter()
            .filter(|who| !matches!(who, sim::command::ActorSelector::Site(_)));
        let actors = named.map(|who| who.actor()).collect();
        Self { issued_at: timed.at.at, command_name: timed.command.keyword().to_owned(), actors }
    }

    /// Whether two commands could be the same action. They need the same name and an actor in common; a command that names a role
    /// such as `@leader`, or no actor, matches any actors. One common actor is enough because a partition has several spellings,
    /// such as `partition n1` and `partition n2 n3`.
    fn is_same_action(&self, other: &Self) -> bool {
        let is_anybody = |command: &Self| command.actors.is_empty() || command.actors.contains(&None);
        let meet = self.actors.iter().any(|actor| other.actors.contains(actor));
        self.command_name == other.command_name && (meet || is_anybody(self) || is_anybody(other))
    }
}

/// The percentage of the smaller program's n-grams that the other has too, unless independent programs could share that many.
fn shared_percent(one: &SortedSet<u64>, other: &SortedSet<u64>) -> Option<usize> {
    let smaller = one.len().min(other.len());
    let percent = one.intersection(other).count() * 100 / smaller.max(1);
    (smaller >= MIN_NGRAMS_TO_COMPARE && percent >= MIN_NGRAM_OVERLAP_PERCENT).then_some(percent)
}

fn starter_text(assignment: &Assignment) -> &str {
    assignment.given.as_ref().and_then(|given| given.run.parameters.code()).map_or("", |code| code.text())
}

/// A stage's starter program. Finding its blocks costs far less than parsing the assignment.
fn starter_of(stage: &Stage) -> Option<String> {
    let text = stage.text()?;
    let blocks = Blocks::parse(&Vec::from_iter(text.lines()), 0).ok()?;
    Some(blocks.starter().ok()??.text().to_owned())
}

impl Assignment {
    /// The stage of the project that this assignment is an edition of. A lecturer may have changed the title or the starter.
    pub(crate) fn project_stage(&self) -> Option<&'static Stage> {
        let has_same_starter =
            |stage: &&Stage| starter_of(stage).is_some_and(|starter| starter == starter_text(self));
        STAGES.iter().find(|stage| stage.title == self.title).or_else(|| STAGES.iter().find(has_same_starter))
    }
}

/// The programs that the students of `assignment` were given to build on. If it is a stage of the project, they include the
/// starters of the earlier stages, because students carry their files forward. In a stage without answers, they do not.
fn given_programs(assignment: &Assignment) -> Vec<String> {
    let starter = starter_text(assignment);
    if assignment.has_named_tests() {
        let has_answers = !crate::assignment::format::earlier_answers::has_skeleton(&assignment.text);
        let mut given = vec![starter.to_owned()];
        for stage in STAGES {
            let former = FORMER_STARTERS.iter().filter(|(id, ..)| *id == stage.id);
            let former =
                former.filter_map(|(_, lesson, name)| crate::find(lesson)?.node_program_source(name));
            given.extend(former.map(str::to_owned));

            // A lecturer may have changed the title or the starter.
            let shipped = starter_of(stage).unwrap_or_default();
            let is_this_stage = shipped == starter || has_answers && stage.title == assignment.title;
            given.push(shipped);
            if is_this_stage {
                return given;
            }
        }
    }
    vec![starter.to_owned()]
}

/// The n-grams that the student wrote. Only the assignment's program, `given`, can say that a file is supplied.
fn own_ngrams(submitted: &str, given: &str) -> SortedSet<u64> {
    let given_files = files::spans(given);
    let is_supplied = |name: &str| given_files.iter().any(|file| file.is_supplied && file.name == name);
    let (mut own, given) = (ngrams_of_files(submitted, &|name| !is_supplied(name)), hashed_ngrams(given));
    own.retain(|ngram| !given.contains(ngram));
    own
}

/// The hashed n-grams of a program, with comments removed and all variable names replaced by one token.
fn hashed_ngrams(program: &str) -> SortedSet<u64> {
    ngrams_of_files(program, &|_| true)
}

/// No n-gram spans two files, so the order of the files does not matter.
fn ngrams_of_files(program: &str, is_counted: &dyn Fn(&str) -> bool) -> SortedSet<u64> {
    let (language, mut ngrams) = (Language::of(program), Vec::new());
    for file in files::spans(program).iter().filter(|file| is_counted(file.name)) {
        let tokens = match language {
            Language::Rhai | Language::Sql => normalized_tokens(file.text),
            Language::Python => normalized_python_tokens(file.text),
        };
        ngrams.extend(tokens.windows(TOKENS_PER_NGRAM).map(sim::trace::digest::hash_of));
    }
    ngrams.into_iter().collect()
}

/// Like [`normalized_tokens`]. It also drops docstrings, and ignores the style of quotation marks.
fn normalized_python_tokens(program: &str) -> Vec<&str> {
    let mut tokens: Vec<&str> = Vec::new();
    for (range, kind) in Language::Python.tokenize(program) {
        let (token, rest) = (&program[range.clone()], &program[range.end..]);
        let is_given =
            || token == "self" || rest.trim_start().starts_with('(') || tokens.last() == Some(&".");
        match kind {
            TokenKind::Comment => {}
            _ if token.trim().is_empty() || token.starts_with("\"\"\"") || token.starts_with("'''") => {}
            TokenKind::Identifier if !is_given() => tokens.push("name"),
            _ => tokens.push(token.trim_matches(['"', '\''])),
        }
    }
    tokens
}

fn normalized_tokens(program: &str) -> Vec<&str> {
    let mut tokens: Vec<&str> = Vec::new();
    let mut rest = program.trim_start();
    while let Some(first) = rest.chars().next() {
        let comment = [("//", "\n"), ("/*", "*/")].into_iter().find(|(begin, _)| rest.starts_with(begin));
        if let Some((_, end)) = comment {
            rest = rest.split_once(end).map_or("", |(_, after)| after).trim_start();
            continue;
        }
        let is_word = |c: char| c.is_alphanumeric() || c == '_';
        let length = match first {
            '"' | '`' => rest[1..].find(first).map_or(rest.len(), |end| end + 2),
            c if is_word(c) => rest.find(|c| !is_word(c)).unwrap_or(rest.len()),
            c => c.len_utf8(),
        };
        let (token, after) = rest.split_at(length);
        rest = after.trim_start();
        // Keep function and field names, which the author usually does not choose.
        let is_given = rest.starts_with('(') || tokens.last() == Some(&".") || RHAI_KEYWORDS.contains(&token);
        let is_name = first.is_alphabetic() || first == '_';
        tokens.push(if is_name && !is_given { "name" } else { token });
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assignment(lab: &str) -> Assignment {
        let text = format!(
            "---\ntitle: T\nlab: {lab}\nfor: 20s\nat: 500ms put c1 list=corn\nkeeps: progress\n---\n"
        );
        Assignment::parse("x.md", &text).unwrap()
    }

    fn substance(commands: &[&str]) -> SubmissionFingerprint {
        let asked = assignment("raft seed=7 nodes=5 load=off");
        let mut run = asked.given.as_ref().unwrap().run.clone();
        run.end = Time::millis(30_000);
        run.commands
            .extend(commands.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()));
        run.sort_commands();
        SubmissionFingerprint::new(&asked, &run)
    }

    const ADA: [&str; 4] =
        ["1.2s partition n1 | n2 n3 n4 n5", "1.43s put c1 list=tea", "2.05s crash n2", "4s heal"];

    #[test]
    fn disguised_copies_are_detected() {
        let ada = substance(&ADA);
        let told = |commands: &[&str], hand_ins| substance(commands).similarity_to(&ada, hand_ins);
        let [cut, put, crash, heal] = ADA;
        for (disguise, how) in [
            (
                vec![cut, put, "2.050000001s crash n2", heal],
                "4 commands in common, with times that differ by at most 1 ns",
            ),
            (vec![cut, "1.43s put c1 list=milk", crash, heal], "4 commands in common, at identical times"),
            (vec![cut, put, crash, heal, "5s resume n3"], "4 commands in common, at identical times"),
            (
                vec!["1.2s partition n2 n3 n4 n5", put, crash, heal],
                "4 commands in common, at identical times",
            ),
            (
                vec!["1.203s partition n1", put, "2.051s crash n2 keep 0", heal],
                "4 commands in common, with times that differ by at most 3 ms",
            ),
            (vec![cut, put, crash], "3 commands in common, at identical times"),
            (
                vec!["1.9s partition n1", "2.13s put c1 list=tea", "2.75s crash n2", "4.7s heal"],
                "4 commands in common, all issued 700 ms later",
            ),
        ] {
            let alike = told(&disguise, 10).unwrap_or_else(|| panic!("{disguise:?}"));
            assert_eq!((alike.same, alike.how.as_str()), (false, how), "{disguise:?}");
        }
        // Commands after the end, and the order of simultaneous commands, do not make a run different.
        let late = told(&[cut, put, crash, heal, "21s crash n3"], 60).unwrap();
        assert_eq!((late.same, late.how.as_str()), (true, ""));
        let twice = ["2s crash n2", "2s crash n3"];
        let turned = substance(&["2s crash n3", "2s crash n2"]).similarity_to(&substance(&twice), 2).unwrap();
        assert!(turned.same && turned.how.contains("coincidence"), "{turned:?}");
        // A single command that is shifted by a few nanoseconds is strong evidence.
        assert!(
            substance(&["2.000000007s crash n2"]).similarity_to(&substance(&["2s crash n2"]), 60).is_some()
        );
    }

    #[test]
    fn independent_solutions_are_not_reported() {
        let honest = [
            (vec!["2s crash n2"], vec!["2s crash n2", "3s restart n2"]),
            (vec!["2.31s crash n2"], vec!["2.47s crash n2"]),
            (vec!["1s partition n1", "2s put c1 list=tea"], vec!["1s partition n1", "2s put c1 list=milk"]),
            (ADA.to_vec(), vec!["1.22s partition n1", "1.5s put c1 list=tea", "2.1s crash n2", "3.2s heal"]),
            (
                vec!["1s crash n1", "2s restart n1", "3s crash n2"],
                vec!["2s crash n1", "3s restart n1", "4s crash n2"],
            ),
            // Both have the assignment's own command, which does not count.
            (vec![], vec!["3s crash n4"]),
            (vec![], vec![]),
        ];
        for (one, other) in honest {
            assert_eq!(substance(&other).similarity_to(&substance(&one), 2), None, "{one:?} {other:?}");
        }
        // Identical one-command runs are reported as a possible coincidence.
        let same = substance(&["2s crash n2"]).similarity_to(&substance(&["2s crash n2"]), 60).unwrap();
        assert!(same.same && same.how.contains("may be a coincidence"));
        // A large class has more chance matches, so it needs stronger evidence.
        let three = ["1s partition n1", "2s crash n2", "3s crash n3"];
        let more = substance(&[&three[..], &["4.5s reseed 1"]].concat());
        assert!(
            more.similarity_to(&substance(&three), 4).is_some()
                && more.similarity_to(&substance(&three), 60).is_none()
        );
    }

    const BROADCAST: &str = "fn init(r) { this.seen = []; this.all = r.node_ids; }\n\
        fn request(r) {\n    if r.type == \"broadcast\" { // new to me?\n        if !this.seen.contains(r.message) {\n            \
        this.seen.push(r.message);\n            for other in this.all { if other != this.id { send(other, #{ type: \"tell\", \
        message: r.message }); } }\n        }\n        reply(r, #{ type: \"broadcast_ok\" });\n    } else if r.type == \"read\" \
        {\n        reply(r, #{ type: \"read_ok\", messages: this.seen });\n    }\n}\n";

    #[test]
    fn comments_quotes_and_names_do_not_disguise_python() {
        let original =
            "class Node:\n    def request(self, r):\n        reply(r, {\"half\": r[\"n\"] // 2})\n";
        let copy = "class Node:\n\t'''Mine.'''\n\tdef request(self, q):  # it's mine\n\t\treply(q, {'half': q['n']//2})\n";
        assert_eq!(hashed_ngrams(original), hashed_ngrams(copy));
        assert_ne!(hashed_ngrams(original), hashed_ngrams(&original.replace("// 2", "// 3")));
    }

    #[test]
    fn starter_and_supplied_files_are_not_the_students_work() {
        let (main, store) =
            ("# ==> main.py <==\nimport log, store\nclass Node: pass\n", "# ==> store.py <==\nx = [1, 2]\n");
        let given = format!("{main}{store}# ==> log.py (supplied) <==\ndef add(a): return a + 1\n");
        let edited = "def add(a): return {a: max(a, 7)}\n";
        assert!(own_ngrams(&format!("{main}# ==> log.py <==\n{edited}{store}"), &given).is_empty());
        let own = own_ngrams(&format!("{main}# ==> mine.py <==\n{edited}"), &given);
        assert!(!own.is_empty());
        assert_eq!(own_ngrams(&format!("{main}# ==> mine.py (supplied) <==\n{edited}"), &given), own);
    }

    #[test]
    fn renaming_does_not_hide_a_copied_program() {
        let of = |text: &str| SubmissionFingerprint {
            canonical_run_text: text.to_owned(),
            program_ngrams: hashed_ngrams(text),
            ..SubmissionFingerprint::default()
        };
        let ada = of(BROADCAST);
        assert!(ada.program_ngrams.len() >= MIN_NGRAMS_TO_COMPARE, "{}", ada.program_ngrams.len());
        let renamed =
            BROADCAST.replace("other", "neighbour").replace("(r)", "(question)").replace("r.", "question.");
        let renamed = renamed.replace("// new to me?", "/* looked up */").replace("    ", "\t");
        let padded = format!("{renamed}fn unused(x) {{ let y = x + 1; return y; }}\n");
        for copy in [&renamed, &padded] {
            let alike = of(copy).similarity_to(&ada, 60).unwrap_or_else(|| panic!("{copy}"));
            assert!(!alike.same && alike.how.contains("of the program is identical"), "{alike:?}");
        }
        let own = "fn init(r) { this.known = #{}; }\nfn tick() {\n    let missing = this.known.keys();\n    for key in missing { \
            let number = parse_int(key);\n        if this.known[key] < 3 { send_all(#{ type: \"gossip\", value: number }); \
            this.known[key] += 1; }\n    }\n}\nfn request(r) {\n    switch r.type {\n        \"broadcast\" => { \
            this.known[r.message.to_string()] = 0; reply(r); }\n        \"gossip\" => { let text = r.value.to_string(); if !(text in \
            this.known) { this.known[text] = 0; } }\n        _ => reply(r, #{ messages: this.known.keys() })\n    }\n}\n";
        assert!(hashed_ngrams(own).len() >= MIN_NGRAMS_TO_COMPARE);
        assert_eq!(of(own).similarity_to(&ada, 2), None);
        let echo = "fn request(r) { reply(r, #{ echo: r.echo }); }";
        assert_eq!(
            of(echo).similarity_to(&of("fn request(q) { reply(q, #{ echo: q.echo }); }"), 60),
            None,
            "too short to tell"
        );
    }
}
