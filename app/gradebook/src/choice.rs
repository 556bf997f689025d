//! Chooses what to grade among a student's files, and accounts for the rest of them.
//!
//! If no candidate beats all the others, nothing is chosen. If one does, but the student may have meant something else, the choice
//! has a doubt: a pass then counts, and any other result is left to the teacher.

use std::collections::{BTreeMap, BTreeSet};

use sim::kit::pluralize;

use crate::candidates::{Candidate, Form, Layout, Purpose};
use crate::file_names::{has_extension, parse_moodle_name};
use crate::uploads::{Content, Upload, strip_common_folders};

/// A longer list of files ends with the number of the remaining ones.
const MAX_LISTED_FILES: usize = 8;

/// The work to grade.
pub struct Choice {
    /// The file. If it is a project's main file, its content is the whole program.
    pub upload: Upload,
    pub is_project: bool,
    /// Why this may not be the work that the student meant.
    pub doubt: Option<String>,
    /// The paths of the other programs, runs and modules, and of whatever could not be searched for them.
    pub skipped: Vec<String>,
    /// The paths of the remaining files, such as notes and tests.
    pub ignored: Vec<String>,
    /// Whether the folder says that it is for another assignment. That is then the doubt.
    pub is_for_other_assignment: bool,
    is_starter: bool,
}

impl Choice {
    pub fn of_file(upload: &Upload) -> Self {
        Self {
            upload: upload.clone(),
            is_project: false,
            doubt: None,
            skipped: Vec::new(),
            ignored: Vec::new(),
            is_for_other_assignment: false,
            is_starter: false,
        }
    }

    fn of(candidate: &Candidate<'_>) -> Self {
        let mut choice = Self { is_starter: candidate.is_starter, ..Self::of_file(candidate.upload) };
        if let Some(program) = &candidate.project {
            choice.is_project = true;
            choice.upload.content = program.clone().map(Content::Text);
        }
        if let Purpose::Other { title } = &candidate.purpose {
            choice.is_for_other_assignment = true;
            let title = console::truncate_for_error_message(title);
            choice.doubt = Some(format!(
                "this folder is for another assignment, “{title}”, according to its assignment.md"
            ));
        }
        choice
    }

    /// Records that `other` lost to `chosen`, from which this choice was made.
    fn skip(&mut self, chosen: &Candidate<'_>, other: &Candidate<'_>, layout: &Layout) {
        self.skipped.push(other.upload.source.clone());
        if layout.asks_for_program && may_be_meant(other, chosen) {
            self.suspect(other.upload, "");
        }
    }

    /// Records a file that is no candidate.
    fn leave_out(&mut self, upload: &Upload) {
        match &upload.content {
            Err(reason) if upload.is_unopened => {
                self.skipped.push(upload.source.clone());
                self.suspect(upload, &format!(", but it cannot be read: {reason}"));
            }
            _ => {
                self.ignored.push(upload.source.clone());
                if self.is_starter {
                    self.suspect(upload, "");
                }
            }
        }
    }

    fn suspect(&mut self, other: &Upload, ending: &str) {
        let names = strip_common_folders(&[&other.source, &self.upload.source]);
        let doubt = format!("the work may be in {} rather than {}{ending}", names[0], names[1]);
        self.doubt.get_or_insert(doubt);
    }

    /// What the student should know about the choice, apart from its doubt.
    pub fn remarks(&self) -> Vec<String> {
        let starter = self.is_starter.then(|| "the program is the unchanged starter".to_owned());
        let skipped =
            self.list(&self.skipped).map(|(chosen, others)| format!("graded {chosen} and skipped {others}"));
        starter.into_iter().chain(skipped).collect()
    }

    pub fn describe_ignored(&self) -> Option<String> {
        self.list(&self.ignored).map(|(_, others)| format!("ignored {others}"))
    }

    /// Lists every file that was skipped or ignored.
    pub fn describe_others(&self) -> Option<String> {
        self.list(&[&self.skipped[..], &self.ignored].concat()).map(|(_, others)| others)
    }

    /// The chosen file and a list of `paths`, without the folders that they all share. Returns `None` if there are no paths.
    fn list<'s>(&'s self, paths: &'s [String]) -> Option<(&'s str, String)> {
        let all = Vec::from_iter(std::iter::once(&self.upload.source).chain(paths).map(String::as_str));
        let names = strip_common_folders(&all);
        let mut list = names[1..].iter().take(MAX_LISTED_FILES).copied().collect::<Vec<_>>().join(", ");
        if let more @ 1.. = paths.len().saturating_sub(MAX_LISTED_FILES) {
            list += &format!(" and {}", pluralize(more as u64, "more file"));
        }
        (!paths.is_empty()).then_some((names[0], list))
    }
}

/// Chooses among the files of one student. The error says why that is impossible.
pub fn choose(files: &[&Upload], layout: &Layout) -> Result<Choice, String> {
    let candidates = layout.candidates(files, true);
    if candidates.is_empty() {
        // Grading the only file gives the most precise reason.
        return match files {
            [only] => Ok(Choice::of_file(only)),
            _ => Err(explain_no_candidates(files)),
        };
    }

    let is_unbeaten = |candidate: &&Candidate<'_>| !candidates.iter().any(|other| beats(other, candidate));
    let mut best = Vec::from_iter(candidates.iter().filter(is_unbeaten));
    if best.is_empty() {
        best.extend(&candidates);
    }
    let chosen = best[0];
    if let Some(other) = best[1..].iter().find(|other| !is_same_work(chosen, other)) {
        let what = match chosen.form {
            Form::Module => "a WebAssembly module",
            _ if chosen.is_run() => "a run",
            _ => "a program",
        };
        let names = strip_common_folders(&[&chosen.upload.source, &other.upload.source]);
        return Err(format!(
            "more than one file contains {what} ({}). Keep only one of them",
            names.join(", ")
        ));
    }

    let mut choice = Choice::of(chosen);
    for other in candidates.iter().filter(|other| !std::ptr::eq(*other, chosen)) {
        choice.skip(chosen, other, layout);
    }
    for file in unclaimed(files, &candidates).filter(|file| !layout.is_handout(file.file_name())) {
        choice.leave_out(file);
    }
    Ok(choice)
}

fn explain_no_candidates(files: &[&Upload]) -> String {
    let names = strip_common_folders(&Vec::from_iter(files.iter().map(|file| file.source.as_str())));
    let unreadable =
        files.iter().zip(names).filter_map(|(file, name)| Some((file, name, file.content.as_ref().err()?)));
    match unreadable.min_by_key(|(file, ..)| !file.is_unopened) {
        Some((_, name, reason)) => {
            format!("no link, saved run or program was found, and {name} cannot be read: {reason}")
        }
        None => "no link or saved run was found, and no program".to_owned(),
    }
}

/// The files that are neither a candidate nor part of one.
fn unclaimed<'u>(files: &[&'u Upload], candidates: &[Candidate<'u>]) -> impl Iterator<Item = &'u Upload> {
    let claimed = candidates.iter().flat_map(|candidate| candidate.parts.iter().chain([&candidate.upload]));
    let claimed: BTreeSet<*const Upload> = claimed.map(|upload| std::ptr::from_ref(*upload)).collect();
    files.iter().copied().filter(move |file| !claimed.contains(&std::ptr::from_ref(*file)))
}

/// Whether `a` is more likely than `b` to be the student's work for this assignment.
fn beats(a: &Candidate<'_>, b: &Candidate<'_>) -> bool {
    let is_own_work = |candidate: &Candidate<'_>| {
        !candidate.is_starter && !candidate.is_for_other_assignment() && candidate.form != Form::Excerpt
    };
    let rank = |candidate: &Candidate<'_>, rival: &Candidate<'_>| {
        let is_program = candidate.form == Form::Program;
        let is_this = candidate.purpose == Purpose::This;
        (
            rival.is_starter && is_own_work(candidate),
            !candidate.is_for_other_assignment(),
            candidate.form,
            is_program && !candidate.is_old_copy_of(rival),
            is_program && is_this,
            candidate.has_expected_name && candidate.is_beside(rival.upload),
            (candidate.has_expected_name || is_program && is_this) && candidate.encloses(rival.upload),
        )
    };
    rank(a, b) > rank(b, a)
}

fn is_same_work(a: &Candidate<'_>, b: &Candidate<'_>) -> bool {
    match (&a.project, &b.project) {
        (None, None) => a.upload.has_same_work(b.upload),
        _ => a.form == b.form && a.code.is_part_of(&b.code) && b.code.is_part_of(&a.code),
    }
}

/// Whether the student may have meant `other`, although `chosen` beats it.
fn may_be_meant(other: &Candidate<'_>, chosen: &Candidate<'_>) -> bool {
    let is_this = chosen.purpose == Purpose::This;
    let has_same_code = other.code.is_part_of(&chosen.code) || chosen.code.is_part_of(&other.code);
    if other.form == Form::Excerpt || is_same_work(other, chosen) || has_same_code && chosen.form != Form::Run
    {
        false
    } else if chosen.is_starter {
        !other.is_starter
    } else if other.is_starter {
        // A starter can earn points too, so it matters where `potholes test` would have run it.
        other.has_expected_name && other.is_beside(chosen.upload)
            || other.purpose == Purpose::This && !is_this
    } else if other.is_old_copy_of(chosen) || other.is_run() && chosen.form == Form::Submitted {
        false
    } else if other.is_for_other_assignment() {
        !is_this
    } else {
        let is_own_project = other.purpose == Purpose::This && !chosen.is_beside(other.upload);
        !(is_this && chosen.has_expected_name && chosen.encloses(other.upload) && !is_own_project)
    }
}

/// Divides files whose owners are unknown into submissions, in their order. A file that may be another student's work stays a
/// submission of its own, or is at least named.
pub fn separate(uploads: &[&Upload], layout: &Layout) -> Vec<Choice> {
    if !layout.asks_for_program {
        return uploads.iter().map(|upload| Choice::of_file(upload)).collect();
    }

    let mut by_folder: BTreeMap<Option<&str>, Vec<&Upload>> = BTreeMap::new();
    for upload in uploads {
        by_folder.entry(students_folder(upload)).or_default().push(upload);
    }
    let (mut choices, mut rest) = (Vec::new(), Vec::new());
    for (folder, files) in by_folder {
        match folder.and_then(|_| choose(&files, layout).ok()) {
            Some(choice) => choices.push(choice),
            None => rest.extend(files),
        }
    }
    choices.extend(separate_by_layout(&rest, layout));

    let positions: BTreeMap<&str, usize> =
        uploads.iter().map(|upload| upload.source.as_str()).zip(0..).collect();
    choices.sort_by_key(|choice| positions.get(choice.upload.source.as_str()).copied());
    choices
}

/// The path of the folder that Moodle or Gradescope made for the file's owner.
fn students_folder(upload: &Upload) -> Option<&str> {
    let mut ends = upload.source.match_indices(['/', '\\']).map(|(end, _)| &upload.source[..end]);
    let in_moodle =
        || ends.find(|path| path.rsplit(['/', '\\']).next().and_then(parse_moodle_name).is_some());
    upload.exported.as_ref().map(|exported| exported.folder.as_str()).or_else(in_moodle)
}

fn separate_by_layout(uploads: &[&Upload], layout: &Layout) -> Vec<Choice> {
    let candidates = layout.candidates(uploads, false);
    let (replaced, mut kept): (Vec<&Candidate<'_>>, Vec<&Candidate<'_>>) =
        candidates.iter().partition(|candidate| candidates.iter().any(|other| replaces(other, candidate)));
    let mut choices = Vec::from_iter(kept.iter().map(|candidate| Choice::of(candidate)));
    for candidate in replaced {
        // What replaces the candidate may have been replaced in turn.
        let parent = candidates.iter().find(|other| replaces(other, candidate));
        let stands_for = |chosen: &&Candidate<'_>| {
            replaces(chosen, candidate) || parent.is_some_and(|parent| replaces(chosen, parent))
        };
        match kept.iter().rposition(stands_for) {
            Some(index) => choices[index].skip(kept[index], candidate, layout),
            None => {
                kept.push(candidate);
                choices.push(Choice::of(candidate));
            }
        }
    }

    for (run, choice) in
        kept.iter().zip(&mut choices).filter(|(candidate, _)| candidate.form == Form::Leftover)
    {
        if let Some(main) = kept.iter().find(|main| main.has_expected_name && main.is_beside(run.upload)) {
            choice.suspect(main.upload, "");
        }
    }

    let is_alone = |project: &&Candidate<'_>| {
        kept.iter().all(|other| std::ptr::eq(*other, *project) || !project.encloses(other.upload))
    };
    let are_alone: Vec<bool> = kept.iter().map(is_alone).collect();
    for upload in unclaimed(uploads, &candidates) {
        let holds_file = |(project, is_alone): (&&Candidate<'_>, &bool)| {
            let is_project = project.project.is_some() && project.has_expected_name;
            let is_module = has_extension(&upload.source, "py") && project.is_beside(upload);
            let is_marked = project.project.is_some() && project.purpose != Purpose::Unknown;
            project.encloses(upload) && (is_marked || is_project && (*is_alone || is_module))
        };
        let holder = kept.iter().zip(&are_alone).rposition(holds_file);
        let holder = holder.or_else(|| only_project_in(upload.top_folder()?, &kept));
        let needs_own_line = upload.is_unopened && upload.is_argument();
        match holder.filter(|_| !needs_own_line) {
            Some(index) => choices[index].leave_out(upload),
            None => choices.push(Choice::of_file(upload)),
        }
    }
    choices
}

/// The index of the only candidate in `folder`, if that is a project. The folder is then one student's, such as a repository.
fn only_project_in(folder: &str, candidates: &[&Candidate<'_>]) -> Option<usize> {
    let mut inside =
        (0..candidates.len()).filter(|index| candidates[*index].upload.source.starts_with(folder));
    inside.next().filter(|index| inside.next().is_none() && candidates[*index].project.is_some())
}

/// Whether `b` needs no grade, because where it lies shows that `a` is the same student's real work.
fn replaces(a: &Candidate<'_>, b: &Candidate<'_>) -> bool {
    if a.form != Form::Program || b.upload.is_argument() && b.form != Form::Excerpt {
        return false;
    }
    let is_replaced = if a.encloses(b.upload) {
        let is_stray = a.has_expected_name && !b.has_expected_name;
        let is_outdated = b.is_starter || b.is_for_other_assignment() || b.form < Form::Program;
        b.is_old_copy_of(a) || a.purpose == Purpose::This && (is_stray || is_outdated)
    } else {
        a.purpose == Purpose::This && b.is_for_other_assignment() && b.encloses(a.upload)
    };
    is_replaced && beats(a, b)
}
