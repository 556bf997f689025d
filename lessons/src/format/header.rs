//! The header syntax that lessons and assignments share, in particular the `lab:` line with its seed and settings.

use crate::format::suggestions::{unknown_word_message, validate_id};
use run::Run;
use sim::Parameters;
use sim::names::NameKind;

/// The keys that an assignment's header may have.
pub(crate) const ASSIGNMENT_HEADER_KEYS: &[&str] = &[
    "title", "lab", "for", "at", "chaos", "change", "faults", "commands", "smallest", "breaks", "keeps",
    "goal", "waiting", "survives", "solution", "points", "partial", "exercise", "due", "late", "vary",
    "variants", "student", "answer", "hints", "debrief", "topic", "minutes", "par", "lesson", "clue",
    "source", "scenario", "require", "seeds", "trap", "cause", "rival", "evidence", "remedy", "hide",
    "opens", "only", "feedback", "charts", "test", "board", "request", "figure", "key", "key-id",
];
/// A file is an assignment if its header has at least one of these keys.
pub const ASSIGNMENT_REQUIREMENT_KEYS: &[&str] =
    &["goal", "breaks", "keeps", "survives", "exercise", "scenario", "test"];

/// A parsed `lab:` line, such as `raft 2 seed=7 nodes=3`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LabRunSpec {
    /// The lab's ID.
    pub(crate) lab_id: String,
    /// The lab revision whose defaults apply. `None` means the current revision.
    pub(crate) revision: Option<u32>,
    /// The random seed.
    pub(crate) seed: u64,
    /// The settings that differ from the defaults, as `PARAM=VALUE`.
    pub(crate) setting_assignments: Vec<String>,
}

impl std::fmt::Display for LabRunSpec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.lab_id)?;
        if let Some(revision) = self.revision {
            write!(f, " {revision}")?;
        }
        if self.seed != 1 {
            write!(f, " seed={}", self.seed)?;
        }
        self.setting_assignments.iter().try_for_each(|setting| write!(f, " {setting}"))
    }
}

impl LabRunSpec {
    /// Parses the value of a `lab:` line.
    pub(crate) fn parse(value: &str) -> Result<Self, String> {
        let mut words = value.split_whitespace().peekable();
        let lab_id = words.next().unwrap_or_default().to_owned();
        let mut spec = LabRunSpec { lab_id, revision: None, seed: 1, setting_assignments: Vec::new() };
        if let Some(revision) = words.next_if(|word| word.bytes().all(|b| b.is_ascii_digit())) {
            let read =
                revision.parse().map_err(|_| format!("“{revision}” is not a valid revision number"))?;
            spec.revision = Some(read);
        }
        for word in words {
            match word.split_once('=') {
                Some(("seed", seed)) => {
                    spec.seed = run::format::text_format::parse_seed(seed).map_err(|e| e.to_string())?
                }
                Some(_) => spec.setting_assignments.push(word.to_owned()),
                None => return Err(format!("“{word}” should be SETTING=VALUE, as in nodes=3")),
            }
        }
        Ok(spec)
    }

    /// Creates a run with this lab, seed and settings.
    pub(crate) fn to_run(&self) -> Result<Run, String> {
        let labs: Vec<&str> = catalog::labs().iter().map(|lab| lab.about().id).collect();
        let lab =
            catalog::lab(&self.lab_id).ok_or_else(|| unknown_word_message("lab", &self.lab_id, &labs))?;
        self.to_run_of(lab)
    }

    /// Creates a run of `lab` with this seed and these settings.
    pub(crate) fn to_run_of(&self, lab: &'static dyn sim::Lab) -> Result<Run, String> {
        let mut run = Run::new(lab);
        if let Some(revision) = self.revision {
            let about = lab.about();
            // A lab that declares no revision has revision 0, while a lesson that names none asks for revision 1.
            if revision != about.revision && !(1..=about.revision.max(1)).contains(&revision) {
                return Err(format!(
                    "this version has no revision {revision} of “{}”. Use “{} {}”, or omit the number",
                    about.id, about.id, about.revision
                ));
            }
            run.parameters =
                Parameters::defaults_at_revision(lab.parameters(), revision).with_names(lab.names());
        }
        run.seed = self.seed;
        for assignment in &self.setting_assignments {
            let id = assignment.split('=').next().unwrap_or_default();
            let ids: Vec<&str> = lab.parameters().iter().map(|parameter| parameter.id).collect();
            validate_id(&run, NameKind::Setting, "setting", id, &ids)?;
            run.parameters.assign(assignment).map_err(|e| e.to_string())?;
        }
        Ok(run)
    }
}

/// Trims a header's value, and removes YAML quotes if they enclose all of it.
pub(crate) fn unquote(value: &str) -> String {
    let value = value.trim();
    let unquoted = [("\"", "\\\""), ("'", "''")].into_iter().find_map(|(quote, escaped)| {
        let inner = value.strip_prefix(quote)?.strip_suffix(quote)?;
        (!inner.replace(escaped, "").contains(quote)).then(|| inner.replace(escaped, quote))
    });
    unquoted.unwrap_or_else(|| value.to_owned())
}

/// The file name to show in error messages for the lesson `id`. An ID without an extension, like that of a built-in lesson, gets
/// `.md` appended.
pub(crate) fn display_file_name(id: &str) -> String {
    if id.contains('.') { id.to_owned() } else { format!("{id}.md") }
}
