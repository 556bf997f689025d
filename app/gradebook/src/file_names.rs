//! The names that Canvas and Moodle give to downloaded submissions, and what other names say about a file.

use lessons::assignment::format::deadline::Lateness;

/// The name and participant number in `Ada Lovelace_101_assignsubmission_file`.
pub fn parse_moodle_name(component: &str) -> Option<(&str, &str)> {
    component.split_once("_assignsubmission_")?.0.rsplit_once('_')
}

/// The parts of a file name such as `lovelaceada_LATE_101_5550_run.txt` or `lovelaceada_101_text.html`.
pub struct CanvasName<'a> {
    pub student_name: String,
    pub user_id: &'a str,
    pub lateness: Lateness,
    /// Whether the student uploaded a file. Otherwise Canvas made it from a text entry or a URL.
    pub is_attachment: bool,
}

pub fn parse_canvas_name(component: &str) -> Option<CanvasName<'_>> {
    let parts: Vec<&str> = component.split('_').collect();
    let at = (1..parts.len()).find(|index| is_number(parts[*index]))?;
    let has_suffix = match parts[at + 1..] {
        ["text.html" | "link.html"] => true,
        [attachment, _, ..] => is_number(attachment),
        _ => false,
    };
    let is_late = at > 1 && parts[at - 1].eq_ignore_ascii_case("late");
    (has_suffix && parts[at - 1] != "anon").then(|| CanvasName {
        student_name: parts[..at - usize::from(is_late)].concat(),
        user_id: parts[at],
        lateness: if is_late { Lateness::Late } else { Lateness::OnTime },
        is_attachment: is_number(parts[at + 1]),
    })
}

/// Whether Canvas or Moodle gave a file or a folder this name.
pub fn has_owner(component: &str) -> bool {
    parse_moodle_name(component).is_some() || parse_canvas_name(component).is_some()
}

/// Splits the name that Canvas or Moodle gave a file into the student's number and the name that the student gave it.
pub fn split_owner(file_name: &str) -> Option<(&str, String)> {
    if let Some((_, number)) = parse_moodle_name(file_name) {
        return Some((number, file_name.split_once("_assignsubmission_file_")?.1.to_owned()));
    }
    let user_id = parse_canvas_name(file_name)?.user_id;
    let (_attachment, name) = file_name.split_once(&format!("_{user_id}_"))?.1.split_once('_')?;
    let (stem, extension) = name.rsplit_once('.')?;
    // Canvas adds a counter or a UUID to a name that the student has used before. No module's name has a hyphen.
    let is_added = |suffix: &str| {
        suffix.split('-').all(is_number)
            || suffix.len() >= 36 && suffix.chars().all(|c| c == '-' || c.is_ascii_hexdigit())
    };
    let end = stem.match_indices('-').map(|(at, _)| at).find(|at| is_added(&stem[at + 1..]));
    Some((user_id, format!("{}.{extension}", &stem[..end.unwrap_or(stem.len())])))
}

/// Whether a folder in this relative path has a name such as `starter` or `echo (backup 2)`.
pub fn is_old_copy(folders: &str) -> bool {
    let mut words = folders.split(|character: char| !character.is_alphabetic()).map(str::to_lowercase);
    words.any(|word| matches!(&*word, "starter" | "old" | "backup" | "backups" | "bak"))
}

pub fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, found)| found.eq_ignore_ascii_case(extension))
}

/// Whether this is the name of a stored result.
pub fn is_result_file(name: &str) -> bool {
    name.strip_suffix(".json")
        .is_some_and(|key| key.len() == 64 && key.bytes().all(|it| it.is_ascii_hexdigit()))
}

pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_students_name_for_a_file_is_restored() {
        for (renamed, original) in [
            ("liada_7_55_raft_log.py", Some("raft_log.py")),
            ("liada_LATE_7_7_log-2.py", Some("log.py")),
            ("li_ada_7_55_log-0f8fad5b-d9cb-469f-a165-70867728950e.py", Some("log.py")),
            ("liada_7_55_my-node-1-2.py", Some("my-node.py")),
            ("liada_7_55_log-bad.py", Some("log-bad.py")),
            ("Ada Li_7_assignsubmission_file_log_2.py", Some("log_2.py")),
            ("liada_7_text.html", None),
            ("stage_7_log.py", None),
        ] {
            assert_eq!(split_owner(renamed), original.map(|name| ("7", name.to_owned())), "{renamed}");
        }
    }
}
