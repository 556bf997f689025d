//! Finds the programs of several files among the uploads, and makes each of them one submission.
//!
//! A folder may be one student's project, or hold a file from each student in the class. Several files that define `Node` stay
//! separate submissions, which cannot import each other, unless one of them has the main file's name.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use console::program_folder::{ASSIGNMENT_FILE, PYTHON_MODULE_FILE};
use console::program_folder::{choose_main_file, read_program_with};
use lessons::Assignment;
use sim::code::files::{self, DEFAULT_MAIN_FILE, FilesError, ProgramFile};

use crate::file_names::{has_owner, split_owner};
use crate::uploads::{Content, Kind, Upload};

const HANDOUT_FILE: &str = "README.md";

/// What the assignment says about a student's folder.
pub struct Layout {
    main_name: String,
    supplied: Vec<ProgramFile>,
    has_named_tests: bool,
    /// Whether only the link from “Submit” can earn full marks, because it has the student's ID and answers.
    needs_link: bool,
}

/// An upload, with its index and the name that the student gave it.
struct Member<'a> {
    index: usize,
    name: String,
    upload: &'a Upload,
}

/// The files in one folder. Where Canvas or Moodle puts the whole class in one folder, these are one student's.
struct Group<'a> {
    is_renamed: bool,
    members: Vec<Member<'a>>,
}

struct Project {
    /// The index of the main file, which stands for the whole program.
    main: usize,
    program: Result<String, String>,
    /// The other uploads that are part of the program or came with the assignment.
    parts: BTreeSet<usize>,
    /// The uploads beside the main file and in its subfolders.
    neighbours: Vec<usize>,
    /// Whether the main file has the expected name, without which nothing shows that the folder is one student's.
    has_expected_name: bool,
    is_starter_folder: bool,
}

/// Why some files do not form a program.
struct Unusable(String);

impl From<FilesError> for Unusable {
    fn from(error: FilesError) -> Self {
        Self(error.to_string())
    }
}

impl Layout {
    pub fn of(assignment: &Assignment) -> Self {
        let mut supplied = assignment.starter_files();
        let main_name = supplied.first().map_or(DEFAULT_MAIN_FILE, |file| file.name.as_str()).to_owned();
        supplied.retain(|file| file.is_supplied);
        let needs_link = assignment.scheme().is_personal();
        Self { main_name, supplied, has_named_tests: assignment.has_named_tests(), needs_link }
    }

    fn supplied_file(&self, name: &str) -> Option<&ProgramFile> {
        self.supplied.iter().find(|file| file.name == name)
    }

    /// Replaces each project's main file with its whole program, and removes the project's other files.
    pub fn gather(&self, mut uploads: Vec<Upload>) -> Vec<Upload> {
        if self.has_named_tests {
            // A cloned repository can hold a link to the teacher's solution, or to a classmate's program.
            for upload in
                uploads.iter_mut().filter(|it| !it.is_argument() && Path::new(&it.source).is_symlink())
            {
                upload.content = Err("this is a symbolic link. Replace it with the file itself".to_owned());
            }
        }
        let projects: Vec<Project> =
            groups(&uploads).iter().filter_map(|group| self.find_project(group, &uploads)).collect();
        for project in &projects {
            uploads[project.main].is_project = true;
            uploads[project.main].content = project.program.clone().map(Content::Text);
        }
        let litter: BTreeSet<usize> = projects.iter().flat_map(|it| self.litter(it, &uploads)).collect();
        let kept = uploads.into_iter().enumerate().filter(|(index, _)| !litter.contains(index));
        kept.map(|(_, upload)| upload).collect()
    }

    fn find_project(&self, group: &Group<'_>, uploads: &[Upload]) -> Option<Project> {
        let main = self.find_main(group)?;
        let folder = main.upload.folder();
        let has = |name: &str| group.members.iter().any(|member| member.name == name);
        let has_expected_name = main.name == self.main_name || main.name == DEFAULT_MAIN_FILE;
        // The file that `--assignment` names is not among the uploads.
        let has_assignment = has(ASSIGNMENT_FILE)
            || has(PYTHON_MODULE_FILE) && Path::new(folder).join(ASSIGNMENT_FILE).is_file();
        let is_starter_folder = has_expected_name && has_assignment;

        let mut imported = BTreeSet::new();
        let own_files = self.read_files(main, group, &mut imported);
        let is_project = is_starter_folder || has_expected_name && self.has_named_tests;
        if imported.is_empty() && !is_project {
            return None;
        }
        let is_part = |name: &str| {
            name == main.name
                || imported.contains(name)
                || self.supplied_file(name).is_some()
                || [ASSIGNMENT_FILE, PYTHON_MODULE_FILE, HANDOUT_FILE].contains(&name)
        };
        let others = group.members.iter().filter(|member| member.index != main.index);
        let neighbours = if group.is_renamed || main.upload.is_argument() {
            others.clone().map(|member| member.index).collect()
        } else {
            (0..uploads.len())
                .filter(|at| *at != main.index && uploads[*at].source.starts_with(folder))
                .collect()
        };
        Some(Project {
            main: main.index,
            program: own_files.and_then(|own| Ok(files::join(&own)?)).map_err(|Unusable(reason)| reason),
            parts: others.filter(|member| is_part(&member.name)).map(|member| member.index).collect(),
            neighbours,
            has_expected_name,
            is_starter_folder,
        })
    }

    fn find_main<'g, 'u>(&self, group: &'g Group<'u>) -> Option<&'g Member<'u>> {
        let is_own_code =
            |member: &&Member<'_>| member.name.ends_with(".py") && self.supplied_file(&member.name).is_none();
        let code: Vec<&Member<'_>> = group.members.iter().filter(is_own_code).collect();
        let candidates: Vec<ProgramFile> =
            code.iter().map(|member| ProgramFile::new(&member.name, member.upload.text())).collect();
        let name = match code[..] {
            [only] if only.upload.is_argument() => &only.name,
            _ if code.iter().any(|member| member.name == self.main_name) => &self.main_name,
            _ => &choose_main_file(&candidates).ok()?.name,
        };
        group.find(name).ok()?.filter(|main| main.upload.kind() != Some(Kind::Run))
    }

    /// The main file and the student's files that it imports. Adds the names of those files to `imported`, even on failure.
    fn read_files(
        &self,
        main: &Member<'_>,
        group: &Group<'_>,
        imported: &mut BTreeSet<String>,
    ) -> Result<Vec<ProgramFile>, Unusable> {
        main.upload.content.as_ref().map_err(|reason| Unusable(reason.clone()))?;
        let first = ProgramFile::new(&main.name, main.upload.text());
        if files::has_headers(&first.text) {
            return Ok(vec![first]);
        }
        // A file that the teacher names has siblings that were not uploaded.
        let (path, is_on_disk) =
            (Path::new(&main.upload.source), main.upload.is_argument() && !group.is_renamed);
        let mut found = files::follow_imports::<Unusable>(first, |name| {
            if let Some(supplied) = self.supplied_file(name) {
                return Ok(Some(supplied.clone()));
            }
            let exists = if is_on_disk {
                path.with_file_name(name).exists()
            } else {
                group.members.iter().any(|member| member.name == name)
            };
            imported.extend(exists.then(|| name.to_owned()));
            if is_on_disk { Ok(None) } else { group.read(name) }
        })?;
        if is_on_disk && !imported.is_empty() {
            found = read_program_with(path, &self.supplied).map_err(|error| Unusable(error.to_string()))?;
            imported.extend(found.iter().map(|file| file.name.clone()));
        }
        found.retain(|file| !file.is_supplied);
        Ok(found)
    }

    /// The uploads that need no grade because of `project`. Whatever may be another student's work stays.
    fn litter(&self, project: &Project, uploads: &[Upload]) -> Vec<usize> {
        let folder = uploads[project.main].folder();
        let rest = project.neighbours.iter().copied().filter(|index| !project.parts.contains(index));
        let kinds: Vec<(usize, Option<Kind>)> = rest.map(|index| (index, uploads[index].kind())).collect();
        let is_one_students = project.is_starter_folder || kinds.iter().all(|(_, kind)| kind.is_none());
        let is_litter = |upload: &Upload, kind| {
            let is_submitted =
                upload.is_argument() || upload.source[folder.len()..].split(['/', '\\']).any(has_owner);
            match kind {
                None => is_one_students || upload.source.ends_with(".py") && upload.folder() == folder,
                Some(Kind::Module | Kind::Project) => false,
                Some(Kind::Run) if self.needs_link => false,
                Some(Kind::Run | Kind::Program) => project.is_starter_folder && !is_submitted,
            }
        };
        let found =
            kinds.iter().filter(|(at, kind)| project.has_expected_name && is_litter(&uploads[*at], *kind));
        found.map(|(index, _)| *index).chain(project.parts.iter().copied()).collect()
    }
}

fn groups(uploads: &[Upload]) -> Vec<Group<'_>> {
    let mut by_owner: BTreeMap<(&str, &str), Vec<Member<'_>>> = BTreeMap::new();
    for (index, upload) in uploads.iter().enumerate().filter(|(_, upload)| !upload.is_link) {
        let (owner, name) = split_owner(upload.file_name()).unwrap_or(("", upload.file_name().to_owned()));
        by_owner.entry((upload.folder(), owner)).or_default().push(Member { index, name, upload });
    }
    by_owner
        .into_iter()
        .map(|((_, owner), members)| Group { is_renamed: !owner.is_empty(), members })
        .collect()
}

impl<'a> Group<'a> {
    /// The file with this name. Canvas allows several, which must then be identical.
    fn find(&self, name: &str) -> Result<Option<&Member<'a>>, Unusable> {
        let mut found = self.members.iter().filter(|member| member.name == name);
        let Some(first) = found.next() else { return Ok(None) };
        match found.find(|other| other.upload.content != first.upload.content) {
            Some(other) => Err(Unusable(format!(
                "there are two versions of {name} ({}, {}). Remove one of them",
                first.upload.file_name(),
                other.upload.file_name()
            ))),
            None => Ok(Some(first)),
        }
    }

    fn read(&self, name: &str) -> Result<Option<ProgramFile>, Unusable> {
        let Some(Member { upload, .. }) = self.find(name)? else { return Ok(None) };
        if Path::new(&upload.source).is_symlink() {
            return Err(Unusable(format!("{name} is a symbolic link. Replace it with the file itself")));
        }
        upload.content.as_ref().map_err(|reason| Unusable(format!("{name}: {reason}")))?;
        Ok(Some(ProgramFile::new(name, upload.text())))
    }
}
