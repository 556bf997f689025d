//! Finds who handed in each folder of Gradescope's “Export Submissions”, which has a folder per submission and one list of them.

use std::collections::BTreeMap;

use lessons::assignment::format::deadline::parse_timestamp;
use saphyr_parser::{Event, Parser};

use crate::uploads::Upload;

pub const METADATA_FILE: &str = "submission_metadata.yml";

/// One submission in an export.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exported {
    /// The path of its folder.
    pub folder: String,
    /// One student, or the members of a group.
    pub submitters: Vec<Submitter>,
    /// When it was handed in, in seconds since 1970.
    pub created_at: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Submitter {
    pub name: String,
    /// The email address and the student number, as far as the export has them.
    pub ids: Vec<String>,
}

impl Submitter {
    pub fn label(&self) -> &str {
        self.ids.first().filter(|_| self.name.is_empty()).unwrap_or(&self.name)
    }
}

/// Replaces each list of submissions with an [`Exported`] on the files that it describes.
pub fn assign_submitters(uploads: &mut Vec<Upload>) {
    let mut lists: Vec<Upload> =
        uploads.extract_if(.., |upload| upload.file_name() == METADATA_FILE).collect();
    lists.sort_by_key(|list| list.source.len());

    let mut exports: Vec<String> = Vec::new();
    for list in lists {
        // A list inside an export was uploaded by a student.
        let folder = list.folder().to_owned();
        if exports.iter().any(|outer| folder.starts_with(outer)) {
            continue;
        }
        match list.content.as_ref().map_err(String::clone).and_then(|_| parse(list.text(), &folder)) {
            Ok(submissions) => assign(&list, submissions, uploads),
            Err(reason) => {
                let content =
                    Err(format!("Gradescope's list cannot be read: {reason}. Export the submissions again"));
                uploads.push(Upload { content, is_unopened: true, ..list });
            }
        }
        exports.push(folder);
    }
}

fn assign(list: &Upload, submissions: BTreeMap<String, Exported>, uploads: &mut Vec<Upload>) {
    let mut without_files = submissions.clone();
    for upload in uploads.iter_mut() {
        let name = upload.source.strip_prefix(list.folder()).and_then(|path| path.split(['/', '\\']).next());
        if let Some((name, submission)) = name.and_then(|name| submissions.get_key_value(name)) {
            upload.exported = Some(submission.clone());
            without_files.remove(name);
        }
    }

    for submission in without_files.into_values() {
        let reason = "Gradescope lists this submission, but the export has no files for it";
        let absent = Upload::unopened(submission.folder.clone(), reason);
        let download_path_len = list.download_path_len.min(list.folder().len());
        uploads.push(Upload { download_path_len, exported: Some(submission), ..absent });
    }
}

/// Where the parser is in a mapping or a sequence.
enum Level {
    /// Holds the key whose value comes next, once that key has been read.
    Mapping(Option<String>),
    Sequence,
}

/// Returns the submissions by the names of their folders. It builds no tree, because most of the file is the autograder's output.
fn parse(text: &str, export_folder: &str) -> Result<BTreeMap<String, Exported>, String> {
    let mut submissions = BTreeMap::<String, Exported>::new();
    let mut levels = Vec::new();
    for event in Parser::new_from_str(text) {
        let (event, _) = event.map_err(|error| error.to_string())?;
        if let (Event::Scalar(text, ..), Some(Level::Mapping(key @ None))) = (&event, levels.last_mut()) {
            // Ruby writes its symbols with a leading colon.
            *key = Some(text.trim_start_matches(':').to_owned());
            continue;
        }

        if let [Level::Mapping(Some(name)), Level::Mapping(Some(field)), inner @ ..] = &levels[..] {
            let submission = submissions.entry(name.clone()).or_insert_with(|| Exported {
                folder: format!("{export_folder}{name}"),
                ..Exported::default()
            });
            submission.record(field, inner, &event);
        }

        match event {
            Event::MappingStart(..) => levels.push(Level::Mapping(None)),
            Event::SequenceStart(..) => levels.push(Level::Sequence),
            _ => {
                if matches!(event, Event::MappingEnd | Event::SequenceEnd) {
                    levels.pop();
                }
                if let Some(Level::Mapping(key)) = levels.last_mut() {
                    *key = None;
                }
            }
        }
    }
    Ok(submissions)
}

impl Exported {
    pub fn names(&self) -> String {
        Vec::from_iter(self.submitters.iter().map(Submitter::label)).join(" and ")
    }

    /// Takes what it needs from an event in `field`, at the position `inner` within the field's value.
    fn record(&mut self, field: &str, inner: &[Level], event: &Event<'_>) {
        match (field, inner, event) {
            ("created_at", [], Event::Scalar(text, ..)) => self.created_at = parse_time(text),
            ("submitters", [Level::Sequence], Event::MappingStart(..)) => {
                self.submitters.push(Submitter::default())
            }
            ("submitters", [Level::Sequence, Level::Mapping(Some(key))], Event::Scalar(text, ..)) => {
                let is_null = matches!(text.trim(), "" | "~" | "null");
                match (key.as_str(), self.submitters.last_mut().filter(|_| !is_null)) {
                    ("name", Some(submitter)) => submitter.name = text.trim().to_owned(),
                    ("email" | "sid", Some(submitter)) => submitter.ids.push(text.trim().to_owned()),
                    _ => {}
                }
            }
            _ => {}
        }
    }
}

/// Parses a time such as `2027-01-15 17:34:00.861687000 Z` or `2027-01-15 09:34:00.000000000 -08:00`.
fn parse_time(text: &str) -> Option<i64> {
    let (time, zone) = text.rsplit_once(' ')?;
    let time = time.split('.').next()?;
    parse_timestamp(&format!("{time} {}", if zone == "Z" { "UTC" } else { zone }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_submissions_own_submitters_count() {
        let text = "---\nsubmission_1:\n  :submitters:\n  - :name: \"Zo\\xEB O'Neil\"\n    :sid:\n    :email: zoe@x.edu\n  \
            - :sid: '007'\n  :created_at: &1 2027-01-15 09:00:00.500000000 -08:00\n  :results:\n    output: |-\n      \
            submission_2:\n        :submitters:\n        - :name: Eve\n    tests: []\n  :history:\n  - :submitters:\n    \
            - :name: Bob\n    :created_at: *1\nsubmission_3: {submitters: [{name: Dan}]}\n";
        let submitter = |name: &str, id: Option<&str>| Submitter {
            name: name.to_owned(),
            ids: id.into_iter().map(str::to_owned).collect(),
        };
        let expected = [
            Exported {
                folder: "all/submission_1".to_owned(),
                submitters: vec![submitter("Zoë O'Neil", Some("zoe@x.edu")), submitter("", Some("007"))],
                created_at: parse_timestamp("2027-01-15 17:00:00 UTC"),
            },
            Exported {
                folder: "all/submission_3".to_owned(),
                submitters: vec![submitter("Dan", None)],
                created_at: None,
            },
        ];
        assert_eq!(Vec::from_iter(parse(text, "all/").unwrap().into_values()), expected);
        assert!(parse("a: [b", "").is_err());
    }
}
