//! The names that Canvas and Moodle give to downloaded submissions.

use lessons::assignment::deadline::Lateness;

/// The name and participant number in `Ada Lovelace_101_assignsubmission_file`.
pub fn parse_moodle_name(component: &str) -> Option<(&str, &str)> {
    component.split_once("_assignsubmission_")?.0.rsplit_once('_')
}

/// The parts of a file name such as `lovelaceada_LATE_101_5550_run.txt` or `lovelaceada_101_text.html`.
pub struct CanvasName<'a> {
    pub student_name: String,
    pub user_id: &'a str,
    pub lateness: Lateness,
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
    })
}

pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
