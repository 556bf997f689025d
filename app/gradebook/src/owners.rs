//! Works out which student on the roster handed in a file. A name is used only if there is no ID, and only if it is unique.

use std::collections::{BTreeMap, BTreeSet};

use icu_normalizer::DecomposingNormalizerBorrowed;
use lessons::assignment::format::deadline::Lateness;
use lessons::assignment::format::scheme::Scheme;

use crate::file_names::{has_owner, is_number, parse_canvas_name, parse_moodle_name};
use crate::gradescope_export::Submitter;
use crate::receipt::{SubmissionReceipt, lateness_at};
use crate::roster::{Format, Roster, Student};
use crate::uploads::Upload;

/// A file whose owner is known.
pub struct HandIn<'a> {
    pub upload: &'a Upload,
    /// The owner's index in the roster.
    pub student: usize,
    pub is_matched_by_name: bool,
    pub lateness: Lateness,
    pub receipt: Option<SubmissionReceipt>,
    /// Another student, whom a later part of the path names.
    pub classmate: Option<usize>,
}

/// A student's index in the roster, and whether it took the name to find that student.
type Found = (usize, bool);

const NOBODY: &str = "it matches nobody on the roster";

/// Whether the name in a downloaded file's name can be that of `student`. This tells a student's ID from the number of a course
/// or a group. Downloads run the words of a name together, and may drop or garble letters outside ASCII.
fn is_name_of(student: &Student, in_file: &str) -> bool {
    let ascii_letters = |name: &str| {
        let mut letters: Vec<u8> = name.to_lowercase().bytes().filter(u8::is_ascii_alphanumeric).collect();
        letters.sort_unstable();
        letters
    };
    let joined = name_words(in_file).concat();
    let is_part = |word: &String| word.chars().count() > 1 && joined.contains(word);
    student.name.is_empty()
        || name_words(&student.name).iter().any(is_part)
        || ascii_letters(in_file) == ascii_letters(&student.name)
        || student.ids.iter().any(|id| is_same_id(id, in_file))
}

/// Finds the student whose folder in a Moodle download has this name and number.
fn find_moodle_participant(roster: &Roster, name: &str, number: &str) -> Result<Found, String> {
    if roster.format != Format::Moodle {
        if roster.students.iter().all(|student| student.name.is_empty()) {
            return Err("the download is from Moodle, but the roster has no column of names. If it is Moodle's worksheet, set your \
                        language to English and download it again"
                .to_owned());
        }
        return find_by_label(roster, &[name])?.ok_or_else(|| NOBODY.to_owned());
    }
    if roster
        .students
        .iter()
        .any(|student| !student.group.is_empty() && name_words(&student.group) == name_words(name))
    {
        return Err(format!(
            "it is from the group “{name}”, and group submissions cannot be entered in a worksheet. Grade the download without --roster"
        ));
    }
    let index = roster
        .position_of_key(number)
        .ok_or_else(|| format!("participant {number} is not in this worksheet"))?;
    match &roster.students[index] {
        student if is_name_of(student, name) => Ok((index, false)),
        student => Err(format!(
            "participant {number} is {}, not “{name}”. This may be a group's folder, or the worksheet of another assignment",
            student.name
        )),
    }
}

/// The words of a name, sorted and without case or accents, so that “Müller, Zoë” equals “zoe muller”.
fn name_words(name: &str) -> Vec<String> {
    let plain = DecomposingNormalizerBorrowed::new_nfd().normalize(name).to_lowercase();
    let plain = plain.replace(|c| matches!(c, '\u{300}'..='\u{36f}' | '\'' | '’'), "");
    let words = plain.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation());
    let mut words: Vec<String> = words.filter(|word| !word.is_empty()).map(str::to_owned).collect();
    words.sort();
    words
}

/// Whether two IDs are the same. A username equals an email address that starts with it.
fn is_same_id(a: &str, b: &str) -> bool {
    let normalize = lessons::assignment::format::variants::normalize_id;
    if a.contains('@') && b.contains('@') { a.eq_ignore_ascii_case(b) } else { normalize(a) == normalize(b) }
}

/// Finds the student whose ID or full name is one of `labels`. Fails if there are several.
fn find_by_label(roster: &Roster, labels: &[&str]) -> Result<Option<Found>, String> {
    let names: Vec<_> =
        labels.iter().map(|label| name_words(label)).filter(|words| !words.is_empty()).collect();
    for by_name in [false, true] {
        let fits = |student: &Student| match by_name {
            false => student.ids.iter().any(|known| labels.iter().any(|id| is_same_id(known, id))),
            true => names.contains(&name_words(&student.name)),
        };
        let mut found = roster.students.iter().enumerate().filter(|(_, student)| fits(student));
        match (found.next(), found.next()) {
            (Some((index, _)), None) => return Ok(Some((index, by_name))),
            (Some((_, a)), Some((_, b))) => {
                return Err(format!("it could be from {} or {}", a.label(), b.label()));
            }
            (None, _) => {}
        }
    }
    Ok(None)
}

fn find_submitter(roster: &Roster, submitter: &Submitter) -> Result<Found, String> {
    let labels = submitter.ids.iter().chain([&submitter.name]).map(String::as_str);
    let found = find_by_label(roster, &Vec::from_iter(labels.filter(|label| !label.is_empty())))?;
    found.ok_or_else(|| {
        format!("Gradescope says that it is from {}, who is not on the roster", submitter.label())
    })
}

/// Finds the student after whom Canvas or Moodle named a part of the path. Returns `None` if neither did.
fn find_in_download(roster: &Roster, upload: &Upload) -> Result<Option<(Found, Lateness)>, String> {
    let mut doubtful_owner = None;
    for component in upload.source.split(['/', '\\']) {
        if let Some((name, number)) = parse_moodle_name(component) {
            let found = find_moodle_participant(roster, name, number)?;
            return Ok(Some((found, roster.students[found.0].moodle_lateness())));
        }
        if roster.format == Format::Canvas
            && let Some(name) = parse_canvas_name(component)
            && let Some(index) = roster.position_of_key(name.user_id)
        {
            if is_name_of(&roster.students[index], &name.student_name) {
                return Ok(Some(((index, false), name.lateness)));
            }
            doubtful_owner = (component == upload.file_name()).then_some(&roster.students[index]);
        }
    }
    doubtful_owner.map_or(Ok(None), |student| {
        Err(format!(
            "its name has the Canvas ID of {}, but not that student's name. If it is theirs, name it after their username",
            student.label()
        ))
    })
}

/// The parts of the path that may name a student, each after the path that precedes it. The outermost comes first.
fn named_parts(upload: &Upload) -> Vec<(&str, &str)> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for name in upload.source.split(['/', '\\']) {
        parts.extend((!name.is_empty()).then(|| (&upload.source[..start], name)));
        start += name.len() + 1;
    }
    let count = 2.max(upload.depth_in_download() + 1);
    parts.split_off(parts.len().saturating_sub(count))
}

/// A file's name with and without its extension.
fn labels_in(name: &str) -> Vec<&str> {
    let stem = name.rsplit_once('.').map(|(stem, _)| stem.strip_suffix(".tar").unwrap_or(stem));
    [name].into_iter().chain(stem.filter(|stem| !stem.is_empty())).collect()
}

/// The name of a repository, given the name of its folder or of GitHub's zip file of it.
fn repository_name(name: &str) -> &str {
    let name = [".zip", ".tar.gz"].iter().find_map(|extension| name.strip_suffix(extension)).unwrap_or(name);
    ["-main", "-master"].iter().find_map(|branch| name.strip_suffix(branch)).unwrap_or(name)
}

/// Finds the owners of the files in one download.
pub struct Owners<'a, 'r> {
    roster: &'r Roster,
    scheme: &'r Scheme,
    /// The student whom each name in a path stands for, by the name and the path that precedes it.
    by_part: BTreeMap<(&'a str, &'a str), Result<Found, String>>,
}

impl<'a, 'r> Owners<'a, 'r> {
    pub fn new(uploads: &'a [Upload], roster: &'r Roster, scheme: &'r Scheme) -> Self {
        let (mut by_name, mut by_part) = (BTreeMap::new(), BTreeMap::new());
        let mut folders: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for upload in uploads {
            for (parent, name) in named_parts(upload) {
                // Most names recur in every student's folder.
                let found = by_name.entry(name).or_insert_with(|| find_by_label(roster, &labels_in(name)));
                let is_folder = upload.is_unopened || parent.len() + name.len() < upload.source.len();
                if let Some(found) = found.clone().transpose() {
                    by_part.insert((parent, name), found);
                } else if is_folder {
                    folders.entry(parent).or_default().insert(name);
                }
            }
        }

        for (parent, names) in folders {
            for (name, student) in find_repository_owners(roster, parent, &names) {
                by_part.insert((parent, name), Ok((student, false)));
            }
        }
        Self { roster, scheme, by_part }
    }

    /// Returns the file's owner, or each member of the group that handed it in. An error says why one of them is unknown.
    pub fn identify(&self, upload: &'a Upload) -> Vec<Result<HandIn<'a>, String>> {
        let Some(exported) = &upload.exported else {
            return vec![find_in_download(self.roster, upload).and_then(|found| match found {
                Some((found, lateness)) => Ok(HandIn::new(upload, found, lateness)),
                None => self.identify_by_path(upload),
            })];
        };

        // A student could add a list of submissions to their own folder, to hand in work under a classmate's name.
        let is_in_students_folder = named_parts(upload).into_iter().any(|part @ (parent, name)| {
            let is_around =
                parent.len() >= upload.download_path_len && parent.len() + name.len() < exported.folder.len();
            is_around && (self.by_part.contains_key(&part) || has_owner(name))
        });
        if is_in_students_folder {
            return vec![
                Err("it is in an export from Gradescope that lies in a student's folder".to_owned()),
            ];
        }
        if exported.submitters.is_empty() {
            return vec![Err("Gradescope names no student for it".to_owned())];
        }
        let lateness = lateness_at(exported.created_at, self.scheme);
        let identify = |submitter| Ok(HandIn::new(upload, find_submitter(self.roster, submitter)?, lateness));
        exported.submitters.iter().map(identify).collect()
    }

    /// The outermost part of the path wins, because students choose the inner parts.
    fn identify_by_path(&self, upload: &'a Upload) -> Result<HandIn<'a>, String> {
        let advise = |reason: &str| {
            format!("{reason}. Name the file or its folder after the student's username or email address")
        };
        let parts = named_parts(upload);
        if let Some(receipt) = upload.receipt() {
            let mut labels = Vec::from_iter(parts.iter().rev().take(2).flat_map(|(_, name)| labels_in(name)));
            labels.push(&receipt.student_name);
            // An ID may follow the name. An ordinary word is part of the name, even if it is also somebody's username.
            let is_id = |word: &&str| word.contains(|c: char| c == '@' || c.is_ascii_digit());
            labels.extend(receipt.student_name.split(' ').filter(is_id));

            let found = find_by_label(self.roster, &labels).map_err(|reason| advise(&reason))?;
            let hand_in =
                HandIn::new(upload, found.ok_or_else(|| advise(NOBODY))?, receipt.lateness(self.scheme));
            return Ok(HandIn { receipt: Some(receipt), ..hand_in });
        }

        let mut named = parts.iter().filter_map(|part| self.by_part.get(part));
        let found = named.next().ok_or_else(|| advise(NOBODY))?.clone().map_err(|reason| advise(&reason))?;
        let classmate = named.flatten().map(|(student, _)| *student).find(|student| *student != found.0);
        Ok(HandIn { classmate, ..HandIn::new(upload, found, Lateness::Unknown) })
    }
}

impl<'a> HandIn<'a> {
    fn new(upload: &'a Upload, (student, is_matched_by_name): Found, lateness: Lateness) -> Self {
        Self { upload, student, is_matched_by_name, lateness, receipt: None, classmate: None }
    }
}

/// Finds the owners of the folders in `parent` that GitHub Classroom named `ASSIGNMENT-USERNAME`. Both parts may have hyphens, so
/// the assignment's name is a prefix that most similar folders share.
fn find_repository_owners<'n>(
    roster: &Roster,
    parent: &str,
    names: &BTreeSet<&'n str>,
) -> Vec<(&'n str, usize)> {
    let student_with_id = |id: &str| match is_number(id) || id.is_empty() {
        true => None,
        false => find_by_label(roster, &[id]).ok()?.filter(|(_, by_name)| !by_name).map(|(index, _)| index),
    };
    let mut by_prefix: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for name in names {
        for (at, _) in repository_name(name).match_indices('-') {
            by_prefix.entry(&name[..=at]).or_default().push(name);
        }
    }

    // `gh classroom clone student-repos` also names the folder around the repositories after the assignment.
    let stated = parent.trim_end_matches(['/', '\\']).rsplit(['/', '\\']).next();
    let stated = stated
        .and_then(|name| name.strip_suffix("submissions"))
        .filter(|prefix| by_prefix.contains_key(prefix));

    let mut by_first_word: BTreeMap<&str, Vec<(&str, usize)>> = BTreeMap::new();
    for (prefix, sharing) in &by_prefix {
        let first_word = prefix.split_inclusive('-').next().unwrap_or_default();
        let is_shared =
            stated.map_or(2 * sharing.len() > by_prefix[first_word].len(), |stated| stated == *prefix);
        // A name with two usernames is a team's.
        if !is_shared || prefix.split('-').any(|word| student_with_id(word).is_some()) {
            continue;
        }
        let with_owner =
            |name: &&'n str| Some((*name, student_with_id(&repository_name(name)[prefix.len()..])?));
        let owners = Vec::from_iter(sharing.iter().filter_map(with_owner));
        let best = by_first_word.entry(first_word).or_default();
        if owners.len() > best.len() {
            *best = owners;
        }
    }
    by_first_word.into_values().flatten().collect()
}
