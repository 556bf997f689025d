//! Checks the imports between `app`'s modules against the table of layers in ARCHITECTURE.md. Imports are found by searching the
//! source for `crate::…`, ignoring tests.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::{AllowedDependencies, dependency_violations, rust_files, workspace_root};

/// Removes comments and test-only items from source code.
fn strip_comments_and_tests(source: &str) -> String {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut lines = source.lines().map(|line| line.split("//").next().unwrap_or_default().trim_end());
    let mut code = String::new();
    while let Some(line) = lines.next() {
        if line.trim() == "#[cfg(test)]" {
            // In rustfmt's output, an item ends at the indentation at which it began.
            lines.find(|next| indent(next) == indent(line) && next.ends_with(['}', ';', ',']));
        } else {
            code.push_str(line);
            code.push('\n');
        }
    }
    code
}

/// The modules of its own crate that a source file refers to.
fn referenced_modules(source: &str) -> BTreeSet<String> {
    let code = strip_comments_and_tests(source);
    assert!(!code.contains("crate::{"), "write one `use crate::…` for each module");
    code.split("crate::").skip(1).filter_map(first_word).collect()
}

/// Collects the modules that each module uses. `source` is the crate's `src`, or a folder of the module `parent_module`.
fn collect_module_uses(
    source: &Path,
    parent_module: Option<&str>,
    found: &mut BTreeMap<String, BTreeSet<String>>,
) {
    for entry in std::fs::read_dir(source).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        let is_root = parent_module.is_none() && ["lib", "main"].contains(&name.as_str());
        if name == "tests" || is_root {
            continue;
        }
        let module = parent_module.unwrap_or(&name);
        if path.is_dir() {
            collect_module_uses(&path, Some(module), found);
        } else {
            let text = std::fs::read_to_string(&path).unwrap();
            let used = referenced_modules(&text).into_iter().filter(|other| other != module);
            found.entry(module.to_owned()).or_default().extend(used);
        }
    }
}

/// Parses the table of layers. Each module may use its own layer and the layers that its row lists.
fn parse_layer_table(text: &str) -> BTreeMap<String, AllowedDependencies> {
    let rows = text.lines().skip_while(|line| line.trim() != "| layer | modules | may use |").skip(2);
    let rows = rows.take_while(|line| line.starts_with('|')).map(|line| {
        let cells: Vec<&str> = line.trim_matches('|').split('|').map(str::trim).collect();
        let [layer, modules, uses] = cells[..] else {
            panic!("ARCHITECTURE.md: not three cells in “{line}”")
        };
        (layer, modules.split(", ").map(|name| name.trim_matches('`').to_owned()).collect(), uses)
    });
    let rows: Vec<(&str, BTreeSet<String>, &str)> = rows.collect();
    let modules_of = |layer: &str| {
        let row = rows.iter().find(|(name, ..)| *name == layer);
        row.unwrap_or_else(|| panic!("ARCHITECTURE.md: “{layer}” is no layer")).1.clone()
    };
    let allowed = |own: &str, uses: &str| -> BTreeSet<String> {
        let others = uses.split(", ").filter(|layer| *layer != "nothing else");
        others.chain([own]).flat_map(modules_of).collect()
    };
    let of_row = |(layer, modules, uses): &(&str, BTreeSet<String>, &str)| {
        let allowed = allowed(layer, uses);
        modules.clone().into_iter().map(move |module| (module, AllowedDependencies::Only(allowed.clone())))
    };
    rows.iter().flat_map(of_row).collect()
}

/// The modules that are in a dependency cycle, or on a path between two cycles.
fn modules_in_cycles(uses: &BTreeMap<String, BTreeSet<String>>) -> BTreeSet<String> {
    let mut left: BTreeSet<String> = uses.keys().cloned().collect();
    loop {
        let is_tied = |name: &&String| {
            !uses[*name].is_disjoint(&left) && left.iter().any(|other| uses[other].contains(*name))
        };
        let tied: BTreeSet<String> = left.iter().filter(is_tied).cloned().collect();
        if tied.len() == left.len() {
            return left;
        }
        left = tied;
    }
}

#[test]
fn modules_of_the_app_use_only_the_layers_below() {
    let text = std::fs::read_to_string(workspace_root().join("ARCHITECTURE.md")).unwrap();
    let mut found = BTreeMap::new();
    collect_module_uses(&workspace_root().join("app/src"), None, &mut found);
    assert!(found["state"].contains("action"), "the sources are read: {found:?}");
    let wrong = dependency_violations(&found, &parse_layer_table(&text));
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(modules_in_cycles(&found), BTreeSet::new(), "these use each other in a circle");
}

/// The modules in `folder`, each with those beside it that it imports as `super::name`.
fn sibling_imports(folder: &Path) -> BTreeMap<String, BTreeSet<String>> {
    let files = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let sources = files.filter_map(|path| {
        let name = path.file_name()?.to_str()?.strip_suffix(".rs")?.to_owned();
        Some((name, imports_from_parent(&std::fs::read_to_string(&path).unwrap())))
    });
    sources.collect()
}

fn imports_from_parent(source: &str) -> BTreeSet<String> {
    let code = strip_comments_and_tests(source);
    let paths = code.split("super::").skip(1).flat_map(|rest| match rest.strip_prefix('{') {
        Some(group) => group.split(';').next().unwrap_or_default().split(',').collect(),
        None => vec![rest],
    });
    paths.filter_map(|path| first_word(path.trim_start())).collect()
}

fn first_word(code: &str) -> Option<String> {
    code.split(|c: char| !c.is_alphanumeric() && c != '_').next().map(str::to_owned)
}

#[test]
fn the_files_in_a_folder_of_the_app_have_no_import_cycle() {
    let imports = imports_from_parent("use super::{a, b::C};\nfn f() { super::d::e() }");
    assert_eq!(imports, ["a", "b", "d"].map(str::to_owned).into());
    let source = workspace_root().join("app/src");
    assert!(sibling_imports(&source.join("panels/learning"))["lesson"].contains("notes"));
    let files = rust_files(&source);
    for folder in BTreeSet::from_iter(files.iter().filter_map(|file| file.parent())) {
        assert_eq!(modules_in_cycles(&sibling_imports(folder)), BTreeSet::new(), "{}", folder.display());
    }
}

#[test]
fn the_files_about_assignments_have_no_import_cycle() {
    let imports = sibling_imports(&workspace_root().join("lessons/src/assignment"));
    assert!(imports["grading"].contains("judge"));
    assert_eq!(modules_in_cycles(&imports), BTreeSet::new());
}

#[test]
fn a_forbidden_import_and_a_cycle_are_reported() {
    let table = parse_layer_table(
        "| layer | modules | may use |\n|-|-|-|\n| window | `shell` | state, drawing |\n\
         | drawing | `canvas`, `ink` | nothing else |\n| state | `state` | nothing else |\n",
    );
    let found = |state: &str, ink: &str| {
        let sources =
            [("shell", "use crate::state;\nuse crate::canvas::Canvas;"), ("canvas", "use crate::ink;")];
        let sources = sources.into_iter().chain([("state", state), ("ink", ink)]);
        sources
            .map(|(name, source)| (name.to_owned(), referenced_modules(source)))
            .collect::<BTreeMap<_, _>>()
    };
    let tests =
        "/// See [`crate::shell`].\nfn a() {}\n\n#[cfg(test)]\nmod tests {\n    use crate::shell::App;\n}\n";
    assert_eq!(dependency_violations(&found(tests, ""), &table), Vec::<String>::new());
    assert_eq!(modules_in_cycles(&found(tests, "")), BTreeSet::new());
    let up = format!("{tests}\nfn b() {{\n    crate::shell::open();\n}}\n");
    assert_eq!(dependency_violations(&found(&up, ""), &table), ["state may not use shell"]);
    let round = found("", "use crate::canvas::Canvas;");
    assert_eq!(dependency_violations(&round, &table), Vec::<String>::new(), "within a layer arrows are free");
    assert_eq!(modules_in_cycles(&round), ["canvas", "ink"].map(str::to_owned).into());
}
