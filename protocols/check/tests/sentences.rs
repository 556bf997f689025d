//! One example of each kind of sentence that the checker writes, so that its wording can be reviewed in one place.
//!
//! The examples come from `text/histories.txt`, from the smaller files in `histories`, and from random histories. Run this
//! test with `UPDATE=1` to rewrite `text/sentences.txt`, and then read the difference.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::isolation::Anomaly;
use check::names::Guarantee;
use check::read::{HistoryReadOptions, read_history_from_bytes};

/// Larger files take too long and add no new sentences.
const MAX_FILE_BYTES: u64 = 3_000;
const RANDOM_HISTORIES_PER_MODEL: u64 = 60;

/// The sentences collected so far, by section.
#[derive(Default)]
struct Examples {
    sections: BTreeMap<&'static str, BTreeSet<String>>,
    word_pairs: BTreeSet<(&'static str, String)>,
}

impl Examples {
    /// Keeps a sentence if it has two adjacent words that its section lacks. Words with digits or brackets count as values.
    fn add(&mut self, section: &'static str, sentence: &str) {
        let is_value =
            |word: &str| word.contains(|letter: char| letter.is_ascii_digit() || "[]{}".contains(letter));
        let words: Vec<&str> =
            sentence.split_whitespace().map(|word| if is_value(word) { "#" } else { word }).collect();
        let known = self.word_pairs.len();
        self.word_pairs.extend(words.windows(2).map(|pair| (section, pair.join(" "))));
        if self.word_pairs.len() > known {
            self.sections.entry(section).or_default().insert(sentence.trim().to_owned());
        }
    }

    /// Checks a history and collects all the resulting sentences.
    fn check(&mut self, name: &str, file: &[u8], options: &HistoryReadOptions, guarantees: &[Guarantee]) {
        let imported = match read_history_from_bytes(name, file, options) {
            Ok(imported) => imported,
            Err(error) => return self.add("Errors", &error.to_string()),
        };
        imported.notes.iter().for_each(|note| self.add("Notes", note));
        let request =
            HistoryCheckOptions { guarantees: guarantees.to_vec(), ..HistoryCheckOptions::default() };
        let mut checking = match HistoryCheck::new(imported, &request) {
            Ok(checking) => checking,
            Err(error) => return self.add("Errors", &error.to_string()),
        };
        // Before any work is done, the claims give the reasons for running out of time.
        self.add_claims(&checking);
        while !checking.advance(10_000) {}
        self.add_claims(&checking);
    }

    fn add_claims(&mut self, checking: &HistoryCheck) {
        for claim in checking.guarantee_results() {
            claim.undecided.iter().for_each(|why| self.add("Why a guarantee is undecided", why));
            claim.witness.iter().for_each(|witness| self.add("Why a guarantee holds", &witness.sentence));
            let Some(evidence) = claim.evidence else { continue };
            self.add("Proofs: headlines", &evidence.sentence);
            evidence.because.iter().for_each(|reason| self.add("Proofs: reasons", reason));
            evidence.operations.iter().for_each(|shown| self.add("Proofs: operations", &shown.label));
        }
    }

    fn text(&self) -> String {
        let section = |(title, sentences): (&&str, &BTreeSet<String>)| {
            format!("# {title}\n{}\n", sentences.iter().cloned().collect::<Vec<_>>().join("\n"))
        };
        self.sections.iter().map(section).collect::<Vec<_>>().join("\n")
    }
}

fn tests_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests")
}

fn event(process: &str, kind: &str, function: &str, value: &str) -> String {
    format!("{{:process {process} :type :{kind} :f :{function} :value {value}}}\n")
}

/// Checks one case of `text/histories.txt`, whose header explains the notation.
fn check_written(examples: &mut Examples, case: &str) {
    let (mut file, mut options, mut guarantees) = (String::new(), HistoryReadOptions::default(), Vec::new());
    for line in case.lines().filter(|line| !line.starts_with('#')) {
        match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
            ["--model", model] => options.model = Some(model.parse().unwrap()),
            ["--initial", value] => options.initial = Some(value.parse::<i64>().unwrap().into()),
            ["--guarantee", guarantee] => guarantees.push(guarantee.parse().unwrap()),
            [">", ..] => file += &format!("{}\n", &line[2..]),
            [process, kind, function, values] => {
                let (input, output) = values.split_once(" -> ").unwrap_or((values, values));
                file +=
                    &(event(process, "invoke", function, input) + &event(process, kind, function, output));
            }
            _ => panic!("cannot parse {line:?}"),
        }
    }
    examples.check("", file.as_bytes(), &options, &guarantees);
}

fn check_files(examples: &mut Examples, folder: &Path) {
    let paths: BTreeSet<PathBuf> = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    for path in paths {
        let name = path.file_name().unwrap().to_string_lossy();
        let is_history = !name.starts_with(|first: char| first.is_uppercase());
        if path.is_dir() {
            check_files(examples, &path);
        } else if is_history && path.metadata().unwrap().len() <= MAX_FILE_BYTES {
            examples.check(&name, &fs::read(&path).unwrap(), &HistoryReadOptions::default(), &[]);
        }
    }
}

/// Generates short histories whose responses are random, so that most of them violate some guarantee.
struct Generator {
    state: u64,
    /// The last value written. Each write uses a new value.
    written: u64,
}

impl Generator {
    fn below(&mut self, bound: u64) -> u64 {
        self.state =
            self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) % bound
    }

    fn new_value(&mut self) -> String {
        self.written += 1;
        self.written.to_string()
    }

    fn old_value(&mut self) -> String {
        match self.below(self.written + 1) {
            0 => "nil".to_owned(),
            value => value.to_string(),
        }
    }

    fn old_values(&mut self) -> String {
        let values: Vec<String> =
            (1..=self.written).filter(|_| self.below(3) > 0).map(|value| value.to_string()).collect();
        format!("[{}]", values.join(" "))
    }

    /// A function with its input and output.
    fn operation(&mut self, model: &str) -> (&'static str, String, String) {
        let write = |function, value: String| (function, value.clone(), value);
        let read = |function, value| (function, "nil".to_owned(), value);
        match (model, self.below(5)) {
            ("cas-register", 0) => write("cas", format!("[{} {}]", self.old_value(), self.new_value())),
            ("register" | "cas-register", 0..=2) => write("write", self.new_value()),
            ("register" | "cas-register", _) => read("read", self.old_value()),
            ("set" | "counter", 0..=2) => write("add", self.new_value()),
            ("set", _) => read("read", self.old_values()),
            ("counter", _) => read("read", self.below(6).to_string()),
            ("queue", 0..=2) => write("enqueue", self.new_value()),
            ("queue", _) => read("dequeue", self.old_value()),
            _ => {
                let (input, output): (Vec<String>, Vec<String>) = (0..2).map(|_| self.step(model)).unzip();
                ("txn", format!("[{}]", input.join(" ")), format!("[{}]", output.join(" ")))
            }
        }
    }

    /// A step of a transaction, as requested and as returned.
    fn step(&mut self, model: &str) -> (String, String) {
        let is_list = model == "list-append";
        if self.below(2) == 0 {
            let write = format!("[:{} :x {}]", if is_list { "append" } else { "w" }, self.new_value());
            return (write.clone(), write);
        }
        let seen = if is_list { self.old_values() } else { self.old_value() };
        ("[:r :x nil]".to_owned(), format!("[:r :x {seen}]"))
    }

    fn history(&mut self, model: &str) -> String {
        let mut file = String::new();
        let mut in_flight: [Option<String>; 3] = Default::default();
        for _ in 0..12 {
            let process = self.below(3) as usize;
            if let Some(completion) = in_flight[process].take() {
                file += &completion;
                continue;
            }
            let (function, input, output) = self.operation(model);
            file += &event(&process.to_string(), "invoke", function, &input);
            let (kind, value) = if self.below(12) == 0 { ("fail", input) } else { ("ok", output) };
            in_flight[process] = Some(event(&process.to_string(), kind, function, &value));
        }
        file.extend(in_flight.into_iter().flatten());
        file
    }
}

#[test]
fn the_sentences_match_their_snapshot() {
    let mut examples = Examples::default();
    for case in fs::read_to_string(tests_folder().join("text/histories.txt")).unwrap().split("\n\n") {
        check_written(&mut examples, case);
    }
    check_files(&mut examples, &tests_folder().join("histories"));
    for model in ["register", "cas-register", "set", "counter", "queue", "list-append", "rw-register"] {
        let options =
            HistoryReadOptions { model: Some(model.parse().unwrap()), ..HistoryReadOptions::default() };
        for seed in 0..RANDOM_HISTORIES_PER_MODEL {
            let file = Generator { state: seed, written: 0 }.history(model);
            examples.check("", file.as_bytes(), &options, &[]);
        }
    }
    for anomaly in Anomaly::all().into_iter().filter(|anomaly| !matches!(anomaly, Anomaly::NoOrder(_))) {
        examples.add("Anomalies", &anomaly.description());
    }

    let (snapshot, text) = (tests_folder().join("text/sentences.txt"), examples.text());
    if std::env::var_os("UPDATE").is_some() {
        fs::write(&snapshot, &text).unwrap();
    }
    let expected = fs::read_to_string(&snapshot).unwrap_or_default();
    let difference = text.lines().zip(expected.lines()).find(|(new, old)| new != old);
    assert!(text == expected, "the sentences changed; run with UPDATE=1 and review them: {difference:#?}");
}
