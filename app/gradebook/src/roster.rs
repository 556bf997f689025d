//! Reads a Canvas gradebook, a Moodle grading worksheet or a plain class list, and writes it back with marks, ready to import.

use std::collections::BTreeSet;
use std::path::Path;

use lessons::assignment::format::deadline::{Lateness, parse_timestamp};
use lessons::assignment::format::scheme::format_points;

use crate::file_names::is_number;
use crate::{classroom50, uploads};
use lessons::format::text_decoding::DecodedText;
use text::escape::escape_markup;

const MAX_ROSTER_BYTES: u64 = 16 << 20;
/// The columns that hold an ID that a student would know, as [`column_key`] spells them. The best comes first.
const ID_COLUMNS: [&str; 9] = [
    "sisloginid",
    "emailaddress",
    "email",
    "username",
    "login",
    "sisuserid",
    "idnumber",
    "studentid",
    "studentnumber",
];
/// More columns with IDs, in a plain list such as the roster of Gradescope or Classroom 50.
const PLAIN_ID_COLUMNS: [&str; 6] =
    ["id", "sid", "identifier", "rosteridentifier", "githubusername", "github"];
const NAME_COLUMNS: [&str; 6] = ["student", "fullname", "name", "firstname", "lastname", "surname"];
/// The columns that Moodle's importer needs, and two that help a reader.
const MOODLE_COLUMNS: [&str; 6] =
    ["identifier", "fullname", "grade", "maximumgrade", "lastmodifiedgrade", "feedbackcomments"];

#[derive(Clone, Copy, PartialEq)]
pub enum Format {
    Canvas,
    Moodle,
    Plain,
}

pub struct Student {
    pub name: String,
    /// Canvas's user ID or Moodle's participant number, which is in the names of downloaded files. In a plain list, the first ID.
    pub key: String,
    /// The student's username, email address and student number, as far as the roster has them.
    pub ids: Vec<String>,
    /// Moodle's description of the submission in lower case, such as `submitted for grading - 2 hours late`.
    pub status: String,
    /// The student's group, if Moodle takes one submission per group.
    pub group: String,
    /// The mark that the gradebook already has.
    pub mark: String,
    /// Whether this is the account that Canvas creates for its “Student View”.
    pub is_test_student: bool,
    /// The new mark for each named test, or none if the student has no new mark.
    pub test_marks: Vec<String>,
    cells: Vec<String>,
    /// Whether a mark or feedback has been entered.
    is_changed: bool,
}

pub struct Roster {
    pub format: Format,
    pub students: Vec<Student>,
    /// The points that the gradebook gives this assignment.
    pub maximum: Option<f64>,
    /// Whether the file was not Unicode, so that its encoding had to be guessed.
    guessed_encoding: Option<&'static str>,
    header: Vec<String>,
    mark_column: usize,
}

/// What the feedback that Potholes adds to a comment in Moodle starts with.
const FEEDBACK_OPENING: &str = "[Automatic feedback: ";

/// A column's title in lower case, without spaces or punctuation.
fn column_key(title: &str) -> String {
    title.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "")
}

fn find_column(header: &[String], key: &str) -> Option<usize> {
    header.iter().position(|title| column_key(title) == key)
}

/// Parses a mark with a decimal point or a decimal comma. `1,000` could be either of two numbers, so it is refused.
fn parse_mark(text: &str) -> Option<f64> {
    let is_ambiguous = text.rsplit_once([',', '.']).is_some_and(|(_, decimals)| decimals.len() == 3);
    text.replace(',', ".").parse().ok().filter(|mark: &f64| mark.is_finite() && !is_ambiguous)
}

/// Parses a number from Moodle, which has up to five decimals and never a thousands separator.
fn parse_moodle_mark(text: &str) -> Option<f64> {
    text.replace(',', ".").parse().ok().filter(|mark: &f64| mark.is_finite())
}

/// How much a row looks like the header, as opposed to a title row such as `Email,lecturer@example.edu`.
fn header_score(row: &[String]) -> (bool, usize) {
    let is_title = |cell: &&String| {
        let key = column_key(cell);
        PLAIN_ID_COLUMNS.contains(&&*key)
            || ID_COLUMNS.contains(&&*key)
            || NAME_COLUMNS.contains(&&*key)
            || MOODLE_COLUMNS.contains(&&*key)
    };
    (!row.iter().any(|cell| cell.contains('@')), row.iter().filter(is_title).count())
}

fn detect(header: &[String]) -> Option<Format> {
    let has = |key: &str| find_column(header, key).is_some();
    if has("identifier") && has("grade") {
        Some(Format::Moodle)
    } else if has("id") && has("section") && (has("student") || has("lastname") && has("sisloginid")) {
        Some(Format::Canvas)
    } else {
        // A Moodle worksheet that lacks its grades must not pass for a plain list because of “Identifier”.
        let mut keys = ID_COLUMNS.into_iter().chain(PLAIN_ID_COLUMNS).filter(|key| *key != "identifier");
        keys.any(has).then_some(Format::Plain)
    }
}

/// Splits `text` into rows at `delimiter`. Returns them from the header on, with the format and the header's row number.
fn read_table(text: &str, delimiter: u8) -> Option<(Format, usize, Vec<Vec<String>>)> {
    let reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let cells = |record: csv::StringRecord| record.iter().map(|cell| cell.trim().to_owned()).collect();
    let mut rows: Vec<Vec<String>> =
        reader.into_records().map(|record| record.ok().map(cells)).collect::<Option<_>>()?;
    // Title rows come before the header, so the last of the best candidates wins.
    let header = rows.iter().filter(|row| detect(row).is_some()).max_by_key(|row| header_score(row))?;
    let (start, format) = (rows.iter().position(|row| row == header)?, detect(header)?);
    Some((format, start + 1, rows.split_off(start)))
}

/// Finds an assignment's column, which Canvas titles `Name (1234)`, by its name, its number or both.
fn find_canvas_column(header: &[String], wanted: &str) -> Result<usize, String> {
    let (mut all, mut matching) = (Vec::new(), Vec::new());
    for (index, title) in header.iter().enumerate() {
        let parts = title.strip_suffix(')').and_then(|title| title.rsplit_once('('));
        let Some((name, number)) = parts.filter(|(_, number)| is_number(number)) else { continue };
        all.push(format!("“{title}”"));
        matching.extend(
            [title.as_str(), name, number].map(column_key).contains(&column_key(wanted)).then_some(index),
        );
    }
    match matching[..] {
        [index] => Ok(index),
        _ if all.is_empty() => {
            Err("the gradebook has no assignments. Publish the assignment in Canvas and export again"
                .to_owned())
        }
        _ => Err(format!(
            "cannot tell which column is “{wanted}”. Pass --column with one of {}",
            all.join(", ")
        )),
    }
}

impl Roster {
    /// Reads a roster. `column` is the assignment's name in the gradebook.
    pub fn read(path: &Path, column: &str) -> Result<Self, String> {
        let bytes = uploads::read_file(path, MAX_ROSTER_BYTES)?;
        let DecodedText { text, guessed_encoding } =
            DecodedText::new(&bytes).map_err(|reason| format!("{reason}. Save the roster as CSV"))?;
        let (format, header_row, mut rows) = b",;\t".iter().find_map(|delimiter| read_table(&text, *delimiter)).ok_or(
            "no column identifies the students. Use Canvas's gradebook export, Moodle's grading worksheet (in English), or a CSV \
             file with a column “Email”, “Username” or “Student ID”",
        )?;
        let mut header = rows.remove(0);
        let width = header.len();
        let mark_column = match format {
            Format::Canvas => find_canvas_column(&header, column)?,
            Format::Moodle => {
                let missing = "the worksheet needs its columns “Status”, “Maximum grade” and “Last modified (grade)”. Download it again";
                let is_whole = ["status", "maximumgrade", "lastmodifiedgrade"]
                    .iter()
                    .all(|key| find_column(&header, key).is_some());
                find_column(&header, "grade").filter(|_| is_whole).ok_or(missing)?
            }
            Format::Plain => find_column(&header, &column_key(column)).unwrap_or_else(|| {
                header.push(column.to_owned());
                width
            }),
        };
        let mut roster =
            Self { format, students: Vec::new(), maximum: None, guessed_encoding, header, mark_column };
        for (number, mut cells) in (header_row + 1..).zip(rows) {
            if cells.iter().skip(width).any(|cell| !cell.is_empty()) {
                return Err(format!(
                    "row {number} has more cells than the header. Put quotes around any name with a comma"
                ));
            }
            cells.resize(roster.header.len(), String::new());
            roster.add_row(cells).map_err(|reason| format!("row {number}: {reason}"))?;
        }
        if classroom50::is_scores_header(&roster.header) {
            roster.students.dedup_by(|next, first| next.ids == first.ids);
        }
        let mut keys = BTreeSet::new();
        if let Some(twice) = roster.students.iter().find(|student| !keys.insert(student.key.to_lowercase())) {
            return Err(format!("the ID “{}” is in two rows. Remove one of them", twice.key));
        }
        if roster.students.is_empty() {
            return Err("the roster has no students".to_owned());
        }
        Ok(roster)
    }

    fn add_row(&mut self, cells: Vec<String>) -> Result<(), String> {
        let keys: Vec<String> = self.header.iter().map(|title| column_key(title)).collect();
        let cell = |key: &str| keys.iter().position(|it| it == key).map_or("", |index| cells[index].as_str());
        let filled = |keys: &[&str]| -> Vec<String> {
            keys.iter().map(|key| cell(key).to_owned()).filter(|it| !it.is_empty()).collect()
        };
        let (name, mut ids, mark) =
            (filled(&NAME_COLUMNS).join(" "), filled(&ID_COLUMNS), cells[self.mark_column].clone());
        let maximum =
            |text: &str| {
                self.parse_mark(text).filter(|points| *points > 0.0).ok_or_else(|| {
            format!("the assignment's maximum is “{text}”. Make it a positive number of points, such as 10")
        })
            };
        let key = match self.format {
            Format::Canvas => cell("id").to_owned(),
            Format::Moodle => cell("identifier").trim_start_matches(|c: char| !c.is_ascii_digit()).to_owned(),
            Format::Plain => {
                ids.extend(filled(&PLAIN_ID_COLUMNS));
                ids.first().cloned().unwrap_or_default()
            }
        };
        if key.is_empty() && column_key(&name) == "pointspossible" {
            self.maximum = Some(maximum(&mark)?);
            return Ok(());
        }
        // Besides empty rows, this skips Canvas's row of posting policies.
        if key.is_empty() && name.is_empty() && ids.is_empty() {
            return Ok(());
        }
        if key.is_empty() || self.format != Format::Plain && !is_number(&key) {
            return Err(format!(
                "“{key}” is not a valid ID for “{name}”. Remove the row, or export the roster again"
            ));
        }
        if self.format == Format::Moodle {
            self.maximum = Some(maximum(cell("maximumgrade"))?);
        }
        let status =
            if self.format == Format::Moodle { cell("status").to_lowercase() } else { String::new() };
        let is_test_student = self.format == Format::Canvas
            && matches!(&*column_key(&name), "studenttest" | "teststudent")
            && cell("sisuserid").is_empty();
        let group = if self.format == Format::Moodle { cell("group").to_owned() } else { String::new() };
        self.students.push(Student {
            name,
            key,
            ids,
            status,
            group,
            mark,
            is_test_student,
            test_marks: Vec::new(),
            cells,
            is_changed: false,
        });
        Ok(())
    }

    pub fn parse_mark(&self, text: &str) -> Option<f64> {
        if self.format == Format::Moodle { parse_moodle_mark(text) } else { parse_mark(text) }
    }

    pub fn position_of_key(&self, key: &str) -> Option<usize> {
        self.students.iter().position(|student| student.key == key)
    }

    /// Whether the student's comment has automatic feedback that starts with `text`.
    pub fn has_feedback_starting_with(&self, student: usize, text: &str) -> bool {
        let comment =
            find_column(&self.header, "feedbackcomments").map(|index| &self.students[student].cells[index]);
        comment.is_some_and(|comment| comment.contains(&format!("{FEEDBACK_OPENING}{text}")))
    }

    pub fn enter_mark(&mut self, student: usize, points: f64) {
        self.students[student].cells[self.mark_column] = format_points(points);
        self.students[student].is_changed = true;
    }

    /// Enters feedback, if the roster has a column for it. It replaces earlier automatic feedback, but nothing that a teacher
    /// wrote around that. Returns whether there is such a comment.
    pub fn enter_feedback(&mut self, student: usize, feedback: &str) -> bool {
        let Some(index) = find_column(&self.header, "feedbackcomments") else { return false };
        self.students[student].is_changed = true;
        let cell = &mut self.students[student].cells[index];
        let around = cell
            .split_once(FEEDBACK_OPENING)
            .and_then(|(before, rest)| Some([before, rest.split_once(']')?.1].concat()));
        let comment = around.unwrap_or_else(|| cell.clone());
        // Moodle displays this as HTML, and it can quote a student's program.
        let feedback = escape_markup(feedback).replace('[', "(").replace(']', ")");
        let feedback = escape_formula(&feedback);
        format!("{} {FEEDBACK_OPENING}{feedback}]", comment.trim()).trim_start().clone_into(cell);
        !comment.trim().is_empty()
    }

    /// The students in the file to import. A gradebook gets only the changed rows, because importing any other row would undo
    /// what has been entered since the export.
    fn students_to_write(&self) -> impl Iterator<Item = &Student> {
        self.students.iter().filter(|student| student.is_changed || self.format == Format::Plain)
    }

    /// The encoding that was guessed for the roster, if a wrong guess would garble letters in the file to import.
    pub fn doubtful_encoding(&self) -> Option<&'static str> {
        let mut cells = self.students_to_write().flat_map(|student| &student.cells);
        self.guessed_encoding.filter(|_| cells.any(|cell| !cell.is_ascii()))
    }

    /// The file to import. It leaves out other assignments, so that importing it cannot undo newer marks there. The marks per
    /// test follow under `test_titles`, if there are any.
    pub fn to_csv(&self, test_titles: &[String]) -> Result<Vec<u8>, csv::Error> {
        let is_kept = |index: &usize| {
            let key = column_key(&self.header[*index]);
            let is_identity = ID_COLUMNS.contains(&&*key)
                || NAME_COLUMNS.contains(&&*key)
                || self.format == Format::Plain && PLAIN_ID_COLUMNS.contains(&&*key)
                || matches!(&*key, "id" | "section" | "integrationid" | "rootaccount");
            *index == self.mark_column
                || if self.format == Format::Moodle { MOODLE_COLUMNS.contains(&&*key) } else { is_identity }
        };
        let columns: Vec<usize> = (0..self.header.len()).filter(is_kept).collect();
        // Both systems accept the byte order mark, and Excel needs it to show accents.
        let mut writer = csv::Writer::from_writer("\u{feff}".as_bytes().to_vec());
        let comments = find_column(&self.header, "feedbackcomments");
        let rows = self.students_to_write().map(|student| (&student.cells, &student.test_marks[..]));
        for (row, tests) in std::iter::once((&self.header, test_titles)).chain(rows) {
            // Moodle would import an apostrophe as part of the teacher's comment.
            let cell = |index: &usize| {
                if Some(*index) == comments { row[*index].clone() } else { escape_formula(&row[*index]) }
            };
            let tests = (0..test_titles.len()).map(|index| tests.get(index).cloned().unwrap_or_default());
            writer.write_record(columns.iter().map(cell).chain(tests))?;
        }
        writer.into_inner().map_err(|error| error.into_error().into())
    }
}

/// Puts an apostrophe wherever a spreadsheet could see the start of a formula. That includes text after a semicolon, which is the
/// separator in many locales.
pub fn escape_formula(cell: &str) -> String {
    if cell == "-" || parse_mark(cell).is_some() {
        return cell.to_owned();
    }
    let is_formula = |part: &str| part.trim_start_matches([' ', '"']).starts_with(['=', '+', '-', '@']);
    cell.split_inclusive([';', '\t', '\r', '\n'])
        .flat_map(|part| [if is_formula(part) { "'" } else { "" }, part])
        .collect()
}

impl Student {
    /// Whether Moodle has granted the student an extension that may not have ended by `now`, in seconds since 1970.
    pub fn has_running_extension(&self, now: i64) -> bool {
        const MONTHS: [&str; 12] =
            ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
        let Some((_, until)) = self.status.split_once("extension granted") else { return false };
        let words: Vec<&str> = until.split([' ', ',']).filter(|word| !word.is_empty()).collect();
        let date = words.windows(3).find_map(|words| {
            let (day, month) = if is_number(words[0]) { (words[0], words[1]) } else { (words[1], words[0]) };
            let month = 1 + MONTHS.iter().position(|name| month.starts_with(name))?;
            parse_timestamp(&format!("{}-{month:02}-{day:0>2} 00:00 UTC", words[2]))
        });
        // The worksheet names no time zone, so this allows for the end of that day in any of them.
        !self.status.contains("overdue") && date.is_none_or(|date| now < date + 36 * 3_600)
    }

    /// How late the submission was according to Moodle, which takes extensions into account.
    pub fn moodle_lateness(&self) -> Lateness {
        let words: Vec<&str> = self.status.split_whitespace().collect();
        let Some(end) = words.iter().position(|word| word.starts_with("late")) else {
            return if self.status.starts_with("submitted") { Lateness::OnTime } else { Lateness::Unknown };
        };
        let seconds = |pair: &[&str]| {
            let units = [("sec", 1), ("min", 60), ("hour", 3_600), ("day", 86_400), ("year", 365 * 86_400)];
            let (_, length) = units.into_iter().find(|(unit, _)| pair[1].starts_with(unit))?;
            Some(i64::from(pair[0].parse::<u16>().ok()?) * length)
        };
        match words[..end].windows(2).filter_map(seconds).sum::<i64>() {
            0 => Lateness::Late,
            // Moodle rounds down, so “1 day late” is in the second day.
            seconds => Lateness::after(seconds + 1),
        }
    }

    pub fn label(&self) -> String {
        format!("{} ({})", self.name, self.ids.first().unwrap_or(&self.key))
    }
}
