//! Finds the candidates among some files: each program with the files that it imports, each run and each module.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use console::program_folder::{ASSIGNMENT_FILE, PYTHON_MODULE_FILE, choose_main_file, read_program_with};
use lessons::Assignment;
use run::format::pasted_link::extract_link;
use run::format::text_format::has_run_header;
use sim::lab::code::files::{self, DEFAULT_MAIN_FILE, FilesError, ProgramFile, may_be_main_file};

use crate::file_names::{has_extension, has_owner, is_old_copy, split_owner};
use crate::marking::{program_in_run, run_for_program};
use crate::programs::{is_program, without_comments};
use crate::uploads::{Upload, strip_common_folders};

const HANDOUT_FILE: &str = "README.md";

/// What the assignment says about a student's folder.
#[derive(Default)]
pub struct Layout {
    pub asks_for_program: bool,
    identity: Identity,
    main_name: String,
    starter: Code,
    supplied: Vec<ProgramFile>,
    has_named_tests: bool,
    tests_program: bool,
    /// Whether only the link from “Submit” can earn full marks, because it has the student's ID and answers.
    needs_link: bool,
}

/// What the versions and variants of one assignment have in common.
#[derive(Default, PartialEq)]
struct Identity {
    title: String,
    workload: String,
}

/// Which assignment a folder is for, according to its `assignment.md`.
#[derive(Clone, PartialEq)]
pub enum Purpose {
    This,
    Other { title: String },
    Unknown,
}

/// What a candidate is. A later form is preferred.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    /// A test or a document that defines `Node`.
    Excerpt,
    /// A run where a program is expected, such as a saved failure.
    Leftover,
    Program,
    Run,
    /// The link from “Submit”, in an assignment that asks for a program.
    Submitted,
    Module,
}

/// The texts of a program's own files, without blank lines and trailing spaces. It is empty if they are unknown.
#[derive(Default, PartialEq)]
pub struct Code(BTreeSet<String>);

/// Something that could be graded.
pub struct Candidate<'a> {
    /// The file, which for a program is its main file.
    pub upload: &'a Upload,
    pub form: Form,
    pub purpose: Purpose,
    /// Whether this is a main file with the name that the assignment expects.
    pub has_expected_name: bool,
    /// The whole program, if the file is the main file of a project.
    pub project: Option<Result<String, String>>,
    /// The files that it imports, and those that came with the assignment.
    pub parts: Vec<&'a Upload>,
    pub code: Code,
    /// Whether its code is the assignment's starter, unchanged.
    pub is_starter: bool,
    /// The student's number, if Canvas or Moodle put it in the file's name.
    owner: &'a str,
}

/// An upload, with the name that the student gave it.
struct Member<'a> {
    name: String,
    upload: &'a Upload,
}

/// The files in one folder. Where Canvas or Moodle puts the whole class in one folder, these are one student's.
struct Group<'a> {
    folder: &'a str,
    owner: &'a str,
    members: Vec<Member<'a>>,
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
        if run_for_program(assignment).is_err() {
            return Self::default();
        }
        let mut supplied = assignment.starter_files();
        let main_name = supplied.first().map_or(DEFAULT_MAIN_FILE, |file| file.name.as_str()).to_owned();
        let starter = Code::of(&supplied);
        supplied.retain(|file| file.is_supplied);
        Self {
            asks_for_program: true,
            identity: Identity::read(&assignment.text).unwrap_or_default(),
            main_name,
            starter,
            supplied,
            has_named_tests: assignment.has_named_tests(),
            tests_program: assignment.tests_program(),
            needs_link: assignment.scheme().is_personal(),
        }
    }

    /// Finds the candidates in `uploads`. Unless those `are_one_students`, programs in one folder may be classmates', and only
    /// the folder's main file can import the others.
    pub fn candidates<'a>(&self, uploads: &[&'a Upload], are_one_students: bool) -> Vec<Candidate<'a>> {
        let groups = groups(uploads);
        let purposes: Vec<Purpose> = groups.iter().map(|group| self.purpose_of(group)).collect();
        let mut found = Vec::new();
        for (group, purpose) in groups.iter().zip(&purposes) {
            let enclosing = groups.iter().zip(&purposes).rfind(|(outer, purpose)| {
                **purpose != Purpose::Unknown
                    && outer.owner.is_empty()
                    && group.folder.starts_with(outer.folder)
            });
            let purpose = match (purpose, enclosing) {
                // Another assignment's starter or backup is no more this assignment's work than the folder around it.
                (Purpose::Unknown, Some((outer, other @ Purpose::Other { .. })))
                    if is_old_copy(&group.folder[outer.folder.len()..]) =>
                {
                    other
                }
                _ => purpose,
            };
            let is_in_project = group.owner.is_empty() && matches!(enclosing, Some((_, Purpose::This)));
            found.extend(self.candidates_in(group, purpose, is_in_project, are_one_students));
        }

        if self.asks_for_program && found.iter().any(|candidate| candidate.form == Form::Program) {
            for run in found.iter_mut().filter(|candidate| candidate.is_run()) {
                run.code = Code::of(&program_in_run(run.upload.text()));
                run.is_starter = self.tests_program && !self.needs_link && run.code.is_part_of(&self.starter);
            }
        }
        found
    }

    fn purpose_of(&self, group: &Group<'_>) -> Purpose {
        let find = |name: &str| group.members.iter().find(|member| member.name == name);
        match find(ASSIGNMENT_FILE).map(|member| Identity::read(member.upload.text())) {
            _ if !self.asks_for_program => Purpose::Unknown,
            Some(Some(identity)) if identity == self.identity => Purpose::This,
            Some(Some(Identity { title, .. })) => Purpose::Other { title },
            // The file that `--assignment` names is not among the uploads.
            None if find(PYTHON_MODULE_FILE).is_some()
                && Path::new(group.folder).join(ASSIGNMENT_FILE).is_file() =>
            {
                Purpose::This
            }
            _ => Purpose::Unknown,
        }
    }

    /// `is_in_project` says that the group is this assignment's folder, or lies inside it.
    fn candidates_in<'a>(
        &self,
        group: &Group<'a>,
        purpose: &Purpose,
        is_in_project: bool,
        are_one_students: bool,
    ) -> Vec<Candidate<'a>> {
        let main_name = self.find_main(group);
        let mut found = Vec::new();
        for member in &group.members {
            let is_main = main_name == Some(&member.name);
            let Some(form) = self.form_of(member, is_main, is_in_project) else { continue };
            let mut candidate = Candidate {
                upload: member.upload,
                form,
                purpose: purpose.clone(),
                has_expected_name: form == Form::Program && is_main && self.is_expected_name(&member.name),
                project: None,
                parts: Vec::new(),
                code: Code::default(),
                is_starter: false,
                owner: group.owner,
            };
            if form == Form::Program && self.asks_for_program {
                self.read_program(&mut candidate, member, group, is_main || are_one_students);
            }
            found.push(candidate);
        }

        // A module that defines `Node` for another file is not a program of its own.
        let is_module = |candidate: &Candidate<'_>| {
            let is_imported = found.iter().any(|other| {
                other.has_part(candidate.upload)
                    && (other.has_expected_name || !candidate.has_part(other.upload))
            });
            candidate.form <= Form::Program
                && !candidate.is_run()
                && !candidate.has_expected_name
                && is_imported
        };
        let are_modules: Vec<bool> = found.iter().map(is_module).collect();
        found
            .into_iter()
            .zip(are_modules)
            .filter(|(_, is_module)| !is_module)
            .map(|(candidate, _)| candidate)
            .collect()
    }

    fn form_of(&self, member: &Member<'_>, is_main: bool, is_in_project: bool) -> Option<Form> {
        let Member { name, upload } = member;
        if has_extension(name, "wasm") {
            return Some(Form::Module);
        }
        if self.asks_for_program && name == ASSIGNMENT_FILE {
            return None;
        }

        let text = upload.text();
        let link =
            extract_link(&without_comments(text)).ok().filter(|link| !link.starts_with("#assignment="));
        if has_run_header(text) || link.is_some() {
            let is_submitted =
                !has_run_header(text) && link.is_some_and(|link| link.contains("&assignment="));
            let may_be_leftover = !self.needs_link && !upload.is_link;
            return Some(match is_submitted {
                _ if !self.asks_for_program => Form::Run,
                _ if may_be_leftover && is_in_project && !upload.is_argument() => Form::Leftover,
                true => Form::Submitted,
                false if may_be_leftover && self.tests_program => Form::Leftover,
                false => Form::Run,
            });
        }

        if is_main {
            Some(Form::Program)
        } else if !is_program(text) || self.asks_for_program && self.is_handout(name) {
            None
        } else if has_extension(name, "md") || name.ends_with(".py") && !may_be_main_file(name) {
            Some(Form::Excerpt)
        } else {
            Some(Form::Program)
        }
    }

    fn is_expected_name(&self, name: &str) -> bool {
        [&self.main_name, DEFAULT_MAIN_FILE, "main.rhai"].contains(&name)
    }

    fn supplied_file(&self, name: &str) -> Option<&ProgramFile> {
        self.supplied.iter().find(|file| file.name == name)
    }

    /// Whether a file with this name comes with the assignment.
    pub fn is_handout(&self, name: &str) -> bool {
        self.supplied_file(name).is_some()
            || [ASSIGNMENT_FILE, PYTHON_MODULE_FILE, HANDOUT_FILE].contains(&name)
    }

    /// The name of the file that `potholes test` would run in this folder.
    fn find_main<'g>(&self, group: &'g Group<'_>) -> Option<&'g String> {
        if !self.asks_for_program {
            return None;
        }
        let named = |name: &str| group.members.iter().map(|member| &member.name).find(|found| *found == name);
        let is_own_code =
            |member: &&Member<'_>| member.name.ends_with(".py") && !self.is_handout(&member.name);
        let code: Vec<&Member<'_>> = group.members.iter().filter(is_own_code).collect();
        if let [only] = code[..]
            && only.upload.is_argument()
        {
            return Some(&only.name);
        }

        let code: Vec<ProgramFile> =
            code.iter().map(|member| ProgramFile::new(&member.name, member.upload.text())).collect();
        named(&self.main_name)
            .or_else(|| named(&choose_main_file(&code).ok()?.name))
            .or_else(|| named("main.rhai"))
    }

    /// Fills in what depends on the program's files.
    fn read_program<'a>(
        &self,
        candidate: &mut Candidate<'a>,
        main: &Member<'a>,
        group: &Group<'a>,
        may_import: bool,
    ) {
        let mut imported = BTreeSet::new();
        let own_files = match may_import && main.name.ends_with(".py") {
            true => self.read_files(main, group, &mut imported),
            false => main.read().map(|file| vec![file]),
        };
        if let Ok(own_files) = &own_files {
            candidate.code =
                Code::of(&Vec::from_iter(own_files.iter().flat_map(|file| files::split(&file.text))));
            candidate.is_starter = candidate.code.is_part_of(&self.starter);
        }

        let is_part = |member: &&Member<'_>| imported.contains(&member.name) || self.is_handout(&member.name);
        let others = group.members.iter().filter(|member| member.name != main.name);
        candidate.parts = others.filter(is_part).map(|member| member.upload).collect();

        let is_marked = candidate.purpose != Purpose::Unknown;
        if !imported.is_empty()
            || may_import && is_marked
            || candidate.has_expected_name && self.has_named_tests
        {
            let program = own_files.and_then(|own_files| Ok(files::join(&own_files)?));
            candidate.project = Some(program.map_err(|Unusable(reason)| reason));
        }
    }

    /// The main file and the student's files that it imports. Adds the names of those files to `imported`, even on failure.
    fn read_files(
        &self,
        main: &Member<'_>,
        group: &Group<'_>,
        imported: &mut BTreeSet<String>,
    ) -> Result<Vec<ProgramFile>, Unusable> {
        let first = main.read()?;
        if files::has_headers(&first.text) {
            return Ok(vec![first]);
        }

        // A file that the teacher names has siblings that were not uploaded.
        let path = Path::new(&main.upload.source);
        let is_on_disk = main.upload.is_argument() && group.owner.is_empty();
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
}

impl Identity {
    /// Reads two lines of the header. Parsing all of a student's copy would also register the lab that it defines.
    fn read(text: &str) -> Option<Self> {
        let is_fence = |line: &&str| line.trim_end() == "---";
        let header =
            text.lines().skip_while(|line| !is_fence(line)).skip(1).take_while(|line| !is_fence(line));
        let value_of = |key: &str| {
            let mut entries = header.clone().filter_map(|line| line.split_once(':'));
            entries
                .find(|(found, _)| found.trim_end().eq_ignore_ascii_case(key))
                .map(|(_, value)| value.trim())
        };
        let mut settings = value_of("lab")?.split_whitespace();
        Some(Self {
            title: value_of("title").unwrap_or_default().to_owned(),
            workload: settings
                .find(|setting| setting.starts_with("workload="))
                .unwrap_or_default()
                .to_owned(),
        })
    }
}

impl Code {
    fn of(files: &[ProgramFile]) -> Self {
        let normalize = |file: &ProgramFile| {
            Vec::from_iter(file.text.lines().map(str::trim_end).filter(|line| !line.is_empty())).join("\n")
        };
        Self(files.iter().filter(|file| !file.is_supplied).map(normalize).collect())
    }

    /// A starter or a link may also have files that nothing imports.
    pub fn is_part_of(&self, other: &Self) -> bool {
        !self.0.is_empty() && self.0.is_subset(&other.0)
    }
}

impl Candidate<'_> {
    pub fn is_run(&self) -> bool {
        matches!(self.form, Form::Leftover | Form::Run | Form::Submitted)
    }

    pub fn is_for_other_assignment(&self) -> bool {
        matches!(self.purpose, Purpose::Other { .. })
    }

    pub fn has_part(&self, upload: &Upload) -> bool {
        self.parts.iter().any(|part| std::ptr::eq(*part, upload))
    }

    pub fn is_beside(&self, upload: &Upload) -> bool {
        self.upload.folder() == upload.folder() && self.encloses(upload)
    }

    /// Whether `upload` lies in this candidate's folder or below it, and nothing shows that it was handed in separately.
    pub fn encloses(&self, upload: &Upload) -> bool {
        let Some(path) = upload.source.strip_prefix(self.upload.folder()).filter(|_| !upload.is_link) else {
            return false;
        };
        let is_beside = path == upload.file_name();
        if !self.owner.is_empty() {
            return is_beside && split_owner(path).is_some_and(|(owner, _)| owner == self.owner);
        }
        let has_subfolders = !self.upload.is_argument() || self.purpose != Purpose::Unknown;
        !self.upload.is_link && (is_beside || has_subfolders) && !path.split(['/', '\\']).any(has_owner)
    }

    /// Whether a folder's name, such as `starter` or `backup`, sets this candidate apart from `other`.
    pub fn is_old_copy_of(&self, other: &Self) -> bool {
        let folders = strip_common_folders(&[self.upload.folder(), other.upload.folder()]);
        is_old_copy(folders[0]) && !is_old_copy(folders[1])
    }
}

/// Returns the groups, each before those in its subfolders.
fn groups<'a>(uploads: &[&'a Upload]) -> Vec<Group<'a>> {
    let mut by_owner: BTreeMap<(&str, &str), Vec<Member<'a>>> = BTreeMap::new();
    for upload in uploads {
        let (owner, name) = split_owner(upload.file_name()).unwrap_or(("", upload.file_name().to_owned()));
        let (folder, name) =
            if upload.is_link { (&*upload.source, String::new()) } else { (upload.folder(), name) };
        by_owner.entry((folder, owner)).or_default().push(Member { name, upload });
    }
    by_owner.into_iter().map(|((folder, owner), members)| Group { folder, owner, members }).collect()
}

impl Member<'_> {
    fn read(&self) -> Result<ProgramFile, Unusable> {
        self.upload.content.as_ref().map_err(|reason| Unusable(reason.clone()))?;
        Ok(ProgramFile::new(&self.name, self.upload.text()))
    }
}

impl Group<'_> {
    /// Reads the file with this name. Canvas allows several, which must then be identical.
    fn read(&self, name: &str) -> Result<Option<ProgramFile>, Unusable> {
        let mut found = self.members.iter().filter(|member| member.name == name);
        let Some(first) = found.next() else { return Ok(None) };
        if let Some(other) = found.find(|other| other.upload.content != first.upload.content) {
            return Err(Unusable(format!(
                "there are two versions of {name} ({}, {}). Remove one of them",
                first.upload.file_name(),
                other.upload.file_name()
            )));
        }
        first.read().map(Some).map_err(|Unusable(reason)| Unusable(format!("{name}: {reason}")))
    }
}
