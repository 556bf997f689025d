//! The arguments of `potholes grade`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;

use crate::{ProgramOptions, parse_byte_size};

#[derive(Debug, Args)]
pub struct GradeArgs {
    /// Grade against this assignment file, ignoring any task or goal in the submitted links.
    #[arg(long, value_name = "FILE")]
    pub assignment: Option<PathBuf>,
    /// The submissions to grade. Each can be a link, a file that contains a link, a program (.py, .rhai or .wasm), a
    /// program's folder, or a folder or zip file of these.
    #[arg(value_name = "SUBMISSION", required_unless_present = "bin", conflicts_with = "bin")]
    pub handed_in: Vec<String>,
    #[command(flatten)]
    pub program: ProgramOptions,
    /// Print one JSON document per line.
    #[arg(long)]
    pub json: bool,
    /// Print a CSV table for a spreadsheet.
    #[arg(long, conflicts_with = "json")]
    pub csv: bool,
    /// Treat the arguments as one student's submission, and also write Gradescope's results.json to this file.
    #[arg(long, value_name = "FILE", requires = "assignment")]
    pub gradescope: Option<PathBuf>,
    /// The points for full marks, such as 10 or 2.5 [default: the assignment's `points:`, or 100]
    #[arg(long, value_name = "N", value_parser = parse_points)]
    pub points: Option<f64>,
    /// CPU time limit per submission. A submission that exceeds it is reported as "undecided". The default rises to
    /// 200 s per named test. With --gradescope, the limit is on elapsed time, and is 480 s by default [default: 600]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(1..))]
    pub time_limit: Option<u32>,
    /// Memory limit per submission. Up to --jobs submissions are graded at a time. With --gradescope, the default is 600MB [default: 900MB]
    #[arg(long, value_name = "SIZE", value_parser = parse_byte_size)]
    pub memory_limit: Option<u64>,
    #[command(flatten)]
    pub class: ClassOptions,
}

/// The options of `potholes grade` that concern students and their marks.
#[derive(Debug, Default, Args)]
pub struct ClassOptions {
    /// Grade a whole class. Give Canvas's gradebook export, Moodle's grading worksheet, or a class list with a column
    /// "Email", "Username" or "Student ID".
    #[arg(long, value_name = "FILE.csv", requires = "assignment", requires = "output", conflicts_with_all = ["json", "csv", "gradescope", "bin", "student"])]
    pub roster: Option<PathBuf>,
    /// Write the marks to this file instead of printing them. With --roster, it is the file to import into the gradebook.
    #[arg(short, long, value_name = "FILE.csv")]
    pub output: Option<PathBuf>,
    /// The assignment's name in the gradebook [default: its title]
    #[arg(long, value_name = "NAME", requires = "roster")]
    pub column: Option<String>,
    /// Give 0 to students on the roster who submitted nothing. By default they get no mark.
    #[arg(long, requires = "roster")]
    pub zero_missing: bool,
    /// Replace a different mark that is already in the gradebook. By default it stays, and the student is listed for review.
    #[arg(long, requires = "roster")]
    pub replace_marks: bool,
    /// With --roster, also write each student's feedback to a text file in this folder.
    #[arg(long, value_name = "FOLDER", requires = "roster")]
    pub feedback: Option<PathBuf>,
    /// Accept only this student's variant of the assignment. Repeat it if the student has several IDs.
    #[arg(long, value_name = "ID", requires = "assignment")]
    pub student: Vec<String>,
    /// Store each submission's result in this folder, and reuse the results that it has. Repeat the option to also read
    /// folders from other machines [default with --roster: NAME.results, beside the output NAME.csv]
    #[arg(long, value_name = "FOLDER", conflicts_with = "bin")]
    pub results: Vec<PathBuf>,
    /// Split the submissions into N shards, and only store the results of shard I (numbered from 0). When every shard has
    /// run, repeat the command without this option to get the marks.
    #[arg(long, value_name = "I/N", value_parser = parse_shard, conflicts_with_all = ["gradescope", "bin"])]
    pub shard: Option<Shard>,
    /// Number of submissions to grade in parallel [default: the number of CPU cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<NonZeroUsize>,
}

/// One of `count` equal parts of the submissions.
#[derive(Clone, Copy, Debug)]
pub struct Shard {
    /// This is less than `count`.
    pub index: usize,
    pub count: usize,
}

fn parse_shard(text: &str) -> Result<Shard, String> {
    let parse =
        |(index, count): (&str, &str)| Some(Shard { index: index.parse().ok()?, count: count.parse().ok()? });
    let shard = text.split_once('/').and_then(parse).filter(|shard| shard.index < shard.count);
    shard.ok_or_else(|| "shards are numbered from 0, so eight of them are 0/8 to 7/8".to_owned())
}

fn parse_points(text: &str) -> Result<f64, &'static str> {
    let points = text.parse().ok().filter(|points| (0.0..=f64::from(u32::MAX)).contains(points));
    points.ok_or("use a number such as 10 or 2.5")
}
