//! Compares every Cargo.toml in the workspace with the dependency table in ARCHITECTURE.md. Dev-dependencies are exempt.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

pub(crate) fn workspace_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn read_manifest(path: &Path) -> toml::Table {
    let text = std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    text.parse().unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The workspace's crates, read from their manifests.
pub(crate) struct Workspace {
    /// Each member's folder, and its manifest.
    member_folders_and_manifests: Vec<(String, toml::Table)>,
    /// Maps a dependency's name to its folder, such as `sim` to `protocols/sim`.
    folder_by_dependency: BTreeMap<String, String>,
}

impl Workspace {
    pub(crate) fn read() -> Self {
        let workspace =
            read_manifest(&workspace_root().join("Cargo.toml"))["workspace"].as_table().unwrap().clone();
        let member_folders_and_manifests: Vec<String> =
            workspace["members"].as_array().unwrap().iter().map(|m| m.as_str().unwrap().to_owned()).collect();
        let folder_by_dependency = workspace["dependencies"]
            .as_table()
            .unwrap()
            .iter()
            .filter_map(|(name, value)| Some((name.clone(), value.get("path")?.as_str()?.to_owned())))
            .collect();
        let member_folders_and_manifests = member_folders_and_manifests
            .into_iter()
            .map(|m| (m.clone(), read_manifest(&workspace_root().join(&m).join("Cargo.toml"))))
            .collect();
        Self { member_folders_and_manifests, folder_by_dependency }
    }

    /// The names of the packages whose tests depend on this crate.
    #[cfg(target_os = "linux")]
    pub(crate) fn packages_that_use(&self, name: &str) -> Vec<String> {
        let uses = |manifest: &&toml::Table| {
            manifest.get("dev-dependencies").is_some_and(|all| all.get(name).is_some())
        };
        let manifests = self.member_folders_and_manifests.iter().map(|(_, manifest)| manifest).filter(uses);
        manifests.map(|manifest| manifest["package"]["name"].as_str().unwrap().to_owned()).collect()
    }

    /// The name that ARCHITECTURE.md uses for the crate in this folder: its dependency name, or else its package name.
    fn crate_name_in_architecture_doc(&self, folder: &str) -> String {
        let package = || {
            let (_, manifest) =
                self.member_folders_and_manifests.iter().find(|(member, _)| member == folder).unwrap();
            manifest["package"]["name"].as_str().unwrap().to_owned()
        };
        self.folder_by_dependency
            .iter()
            .find(|(_, at)| *at == folder)
            .map_or_else(package, |(name, _)| name.clone())
    }

    /// Each crate's dependencies within the workspace, excluding dev-dependencies.
    fn internal_dependencies(&self) -> BTreeMap<String, BTreeSet<String>> {
        let of = |(folder, manifest): &(String, toml::Table)| {
            let used = dependencies(manifest).filter_map(|(name, value)| {
                assert!(
                    value.get("path").is_none(),
                    "{folder}/Cargo.toml: {name} is taken by its path; take it from the workspace"
                );
                self.folder_by_dependency.get(&name).map(|folder| self.crate_name_in_architecture_doc(folder))
            });
            (self.crate_name_in_architecture_doc(folder), used.collect())
        };
        self.member_folders_and_manifests.iter().map(of).collect()
    }

    /// The crates that contain labs.
    fn protocol_crates_with_labs(&self) -> BTreeSet<String> {
        let folders = self.member_folders_and_manifests.iter().map(|(folder, _)| folder);
        let labs = folders.filter_map(|folder| folder.strip_prefix("protocols/labs/"));
        let families = labs.filter(|name| !name.contains('/') && !["catalog", "glossary"].contains(name));
        families.chain(["yours"]).map(str::to_owned).collect()
    }
}

/// All dependencies except dev-dependencies, including platform-specific ones.
fn dependencies(manifest: &toml::Table) -> impl Iterator<Item = (String, toml::Value)> {
    fn dependencies_in_toml_table(table: &toml::Table) -> impl Iterator<Item = (String, toml::Value)> {
        ["dependencies", "build-dependencies"]
            .into_iter()
            .filter_map(|kind| table.get(kind)?.as_table().cloned())
            .flatten()
    }
    let targets = manifest.get("target").and_then(toml::Value::as_table).cloned().unwrap_or_default();
    let targets: Vec<_> =
        targets.values().filter_map(toml::Value::as_table).flat_map(dependencies_in_toml_table).collect();
    dependencies_in_toml_table(manifest).chain(targets).collect::<Vec<_>>().into_iter()
}

/// What a row of the table allows.
#[derive(Debug, PartialEq)]
enum AllowedDependencies {
    Everything,
    Only(BTreeSet<String>),
}

/// Parses the table in ARCHITECTURE.md into the allowed dependencies of each crate.
fn parse_dependency_table(text: &str, families: &BTreeSet<String>) -> BTreeMap<String, AllowedDependencies> {
    let rows = text.lines().skip_while(|line| line.trim() != "| crate | may use |").skip(2);
    let rows = rows.take_while(|line| line.starts_with('|')).map(|line| {
        let cells: Vec<&str> = line.trim_matches('|').split('|').map(str::trim).collect();
        let [name, uses] = cells[..] else { panic!("ARCHITECTURE.md: not two cells in “{line}”") };
        let name = name.split_whitespace().next().unwrap_or_default().to_owned();
        (name, parse_allowed_dependencies(uses, families))
    });
    rows.collect()
}

fn parse_allowed_dependencies(uses: &str, families: &BTreeSet<String>) -> AllowedDependencies {
    match uses {
        "everything" => return AllowedDependencies::Everything,
        "nothing" => return AllowedDependencies::Only(BTreeSet::new()),
        _ => {}
    }
    let mut these = BTreeSet::new();
    for word in uses.replace(" and ", ", ").split(',').map(str::trim) {
        match word {
            "the families" => these.extend(families.iter().cloned()),
            word => {
                assert!(!word.contains(' '), "ARCHITECTURE.md: “{word}” is no crate's name");
                these.insert(word.to_owned());
            }
        }
    }
    AllowedDependencies::Only(these)
}

/// Describes each forbidden dependency, and each crate that is missing from either the table or the workspace.
fn dependency_violations(
    uses: &BTreeMap<String, BTreeSet<String>>,
    table: &BTreeMap<String, AllowedDependencies>,
) -> Vec<String> {
    let mut wrong = Vec::new();
    for (name, used) in uses {
        match table.get(name) {
            None => wrong.push(format!("{name} is not in the table of ARCHITECTURE.md")),
            Some(AllowedDependencies::Everything) => {}
            Some(AllowedDependencies::Only(these)) => {
                wrong.extend(used.difference(these).map(|other| format!("{name} may not use {other}")));
            }
        }
    }
    wrong.extend(
        table.keys().filter(|name| !uses.contains_key(*name)).map(|name| format!("there is no {name}")),
    );
    wrong
}

#[test]
fn crate_dependencies_follow_architecture() {
    let workspace = Workspace::read();
    let families = workspace.protocol_crates_with_labs();
    assert!(families.contains("consensus"), "{families:?}");
    let text = std::fs::read_to_string(workspace_root().join("ARCHITECTURE.md")).unwrap();
    let table = parse_dependency_table(&text, &families);
    assert!(table.len() >= 9, "the table of ARCHITECTURE.md was not found, or has only {} rows", table.len());
    let wrong = dependency_violations(&workspace.internal_dependencies(), &table);
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn only_the_crates_that_paint_or_open_a_window_use_egui() {
    let members = Workspace::read().member_folders_and_manifests.into_iter();
    let painters = members.filter(|(_, manifest)| dependencies(manifest).any(|(name, _)| name == "eframe"));
    let folders: BTreeSet<String> = painters.map(|(folder, _)| folder).collect();
    assert_eq!(folders, ["app", "app/drawing", "app/window", "web"].map(str::to_owned).into());
}

#[test]
fn a_forbidden_dependency_is_reported() {
    let families = BTreeSet::from(["consensus".to_owned()]);
    let text = "\n| crate | may use |\n|-|-|\n| sim | nothing |\n| catalog | sim and the families |\n\
                | potholes (app) | catalog, sim |\n| potholes-tests | everything |\n\nno | row |\n";
    let table = parse_dependency_table(text, &families);
    assert_eq!(table["catalog"], parse_allowed_dependencies("sim, consensus", &families));
    let uses = |sim: &[&str]| {
        let some = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<BTreeSet<_>>();
        BTreeMap::from([
            ("sim".to_owned(), some(sim)),
            ("catalog".to_owned(), some(&["sim", "consensus"])),
            ("potholes".to_owned(), some(&["catalog"])),
            ("potholes-tests".to_owned(), some(&["potholes"])),
        ])
    };
    assert_eq!(dependency_violations(&uses(&[]), &table), Vec::<String>::new());
    assert_eq!(dependency_violations(&uses(&["catalog"]), &table), ["sim may not use catalog"]);
    let mut more = uses(&[]);
    more.insert("new".to_owned(), BTreeSet::new());
    assert_eq!(dependency_violations(&more, &table), ["new is not in the table of ARCHITECTURE.md"]);
    let mut fewer = uses(&[]);
    fewer.remove("potholes");
    assert_eq!(dependency_violations(&fewer, &table), ["there is no potholes"]);
}

#[test]
fn platform_dependencies_count_but_dev_dependencies_do_not() {
    let manifest: toml::Table = "[dependencies]\na = \"1\"\n[dev-dependencies]\nb = \"1\"\n\
        [target.'cfg(unix)'.dependencies]\nc = \"1\"\n[build-dependencies]\nd = \"1\""
        .parse()
        .unwrap();
    let names: BTreeSet<String> = dependencies(&manifest).map(|(name, _)| name).collect();
    assert_eq!(names, ["a", "c", "d"].map(str::to_owned).into());
}

/// The paths that a source file includes with `include_str!` or `include_bytes!`.
fn include_macro_paths(source: &str) -> impl Iterator<Item = &str> {
    ["include_str!(\"", "include_bytes!(\""]
        .into_iter()
        .flat_map(|call| source.split(call).skip(1).filter_map(|rest| rest.split('"').next()))
}

/// All Rust files under a folder.
pub(crate) fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries
        .flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] })
        .filter(|path| path.extension().is_some_and(|extension| extension == "rs"))
        .collect()
}

/// `cargo package` packs a crate's own folder and nothing else.
#[test]
fn a_crate_includes_nothing_from_outside() {
    let mut seen = 0;
    for (folder, manifest) in &Workspace::read().member_folders_and_manifests {
        let is_packed = manifest["package"].get("publish").is_none();
        let folder = workspace_root().join(folder).canonicalize().unwrap();
        for source in rust_files(&folder).into_iter().filter(|_| is_packed) {
            let text = std::fs::read_to_string(&source).unwrap();
            for name in include_macro_paths(&text) {
                let file = source.parent().unwrap().join(name).canonicalize();
                let file = file.unwrap_or_else(|error| panic!("{}: {name}: {error}", source.display()));
                assert!(file.starts_with(&folder), "{} includes {name}", source.display());
                seen += 1;
            }
            // These macros include a file by its path from the crate's folder, or from the lessons' folder.
            for call in ["text_file!(\"", "lesson!(\""] {
                for name in text.split(call).skip(1).filter_map(|rest| rest.split('"').next()) {
                    assert!(!name.contains(".."), "{} includes {name}", source.display());
                    seen += 1;
                }
            }
        }
    }
    assert!(seen > 50, "only {seen} files are included");
}

/// The test files next to `tests/all.rs` that it does not declare, and that would therefore never run.
fn undeclared_test_files(all_rs_text: &str, test_files: &[String]) -> Vec<String> {
    let named = |file: &&String| file.as_str() != "all" && !all_rs_text.contains(&format!("\nmod {file};"));
    test_files.iter().filter(named).cloned().collect()
}

#[test]
fn every_file_of_tests_is_run() {
    let workspace = Workspace::read();
    let mut seen = 0;
    for (folder, _) in &workspace.member_folders_and_manifests {
        let tests = workspace_root().join(folder).join("tests");
        let Ok(all) = std::fs::read_to_string(tests.join("all.rs")) else { continue };
        let files = std::fs::read_dir(&tests).unwrap().map(|entry| entry.unwrap().path());
        let files = files.filter(|path| path.extension().is_some_and(|extension| extension == "rs"));
        let beside: Vec<String> =
            files.map(|path| path.file_stem().unwrap().to_string_lossy().into_owned()).collect();
        assert_eq!(
            undeclared_test_files(&all, &beside),
            Vec::<String>::new(),
            "{folder}/tests/all.rs does not name them"
        );
        seen += beside.len();
    }
    assert!(seen >= 20, "only {seen} files of tests were found");
    let beside = ["all", "limits", "sweeps"].map(str::to_owned);
    assert_eq!(undeclared_test_files("//! All.\n\nmod limits;\n", &beside), ["sweeps"]);
}
