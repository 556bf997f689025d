//! Works out which student on the roster handed in a file. A name is used only if there is no ID, and only if it is unique.

use icu_normalizer::DecomposingNormalizerBorrowed;
use lessons::assignment::deadline::Lateness;
use lessons::assignment::scheme::Scheme;

use crate::file_names::{parse_canvas_name, parse_moodle_name};
use crate::receipt::SubmissionReceipt;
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
}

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
fn find_moodle_participant(roster: &Roster, name: &str, number: &str) -> Result<(usize, bool), String> {
    if roster.format != Format::Moodle {
        if roster.students.iter().all(|student| student.name.is_empty()) {
            return Err("the download is from Moodle, but the roster has no column of names. If it is Moodle's worksheet, set your \
                        language to English and download it again"
                .to_owned());
        }
        return find_by_label(roster, &[name]);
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
    let normalize = lessons::assignment::variants::normalize_id;
    if a.contains('@') && b.contains('@') { a.eq_ignore_ascii_case(b) } else { normalize(a) == normalize(b) }
}

/// Finds the student whose ID or full name is one of `labels`. Also returns whether the name was needed.
fn find_by_label(roster: &Roster, labels: &[&str]) -> Result<(usize, bool), String> {
    let names: Vec<_> =
        labels.iter().map(|label| name_words(label)).filter(|words| !words.is_empty()).collect();
    for by_name in [false, true] {
        let fits = |student: &Student| match by_name {
            false => student.ids.iter().any(|known| labels.iter().any(|id| is_same_id(known, id))),
            true => names.contains(&name_words(&student.name)),
        };
        let mut found = roster.students.iter().enumerate().filter(|(_, student)| fits(student));
        match (found.next(), found.next()) {
            (Some((index, _)), None) => return Ok((index, by_name)),
            (Some((_, a)), Some((_, b))) => {
                return Err(format!("it could be from {} or {}", a.label(), b.label()));
            }
            (None, _) => {}
        }
    }
    Err("it matches nobody on the roster".to_owned())
}

/// Finds the owner of a file. The outermost part of the path wins, because students choose the inner parts.
pub fn identify<'a>(upload: &'a Upload, roster: &Roster, scheme: &Scheme) -> Result<HandIn<'a>, String> {
    let hand_in = |(student, is_matched_by_name), lateness| HandIn {
        upload,
        student,
        is_matched_by_name,
        lateness,
        receipt: None,
    };
    let components: Vec<&str> = upload.source.split(['/', '\\']).collect();
    let mut doubtful_owner = None;
    for component in &components {
        if let Some((name, number)) = parse_moodle_name(component) {
            let found = find_moodle_participant(roster, name, number)?;
            return Ok(hand_in(found, roster.students[found.0].moodle_lateness()));
        }
        if roster.format == Format::Canvas
            && let Some(name) = parse_canvas_name(component)
            && let Some(index) = roster.position_of_key(name.user_id)
        {
            if is_name_of(&roster.students[index], &name.student_name) {
                return Ok(hand_in((index, false), name.lateness));
            }
            doubtful_owner = Some(&roster.students[index]).filter(|_| *component == upload.file_name());
        }
    }
    if let Some(student) = doubtful_owner {
        return Err(format!(
            "its name has the Canvas ID of {}, but not that student's name. If it is theirs, name it after their username",
            student.label()
        ));
    }
    let mut labels = Vec::new();
    // A project may lie deep inside the folder or the zip file that has the student's name.
    let depth = if upload.is_project { 2.max(upload.depth_in_download() + 1) } else { 2 };
    for component in components.iter().rev().take(depth) {
        labels.push(*component);
        labels.extend(component.rsplit_once('.').map(|(stem, _)| stem).filter(|stem| !stem.is_empty()));
    }
    let receipt = upload.receipt();
    if let Some(SubmissionReceipt { student_name, .. }) = &receipt {
        labels.push(student_name);
        // An ID may follow the name. An ordinary word is part of the name, even if it is also somebody's username.
        labels.extend(
            student_name.split(' ').filter(|word| word.contains(|c: char| c == '@' || c.is_ascii_digit())),
        );
    }
    let found = find_by_label(roster, &labels)
        .map_err(|reason| format!("{reason}. Name the file after the student's username or email address"))?;
    let lateness = receipt.as_ref().map_or(Lateness::Unknown, |receipt| receipt.lateness(scheme));
    Ok(HandIn { receipt, ..hand_in(found, lateness) })
}
