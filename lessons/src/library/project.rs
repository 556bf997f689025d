//! The semester's project: a series of assignments that lead from one server to a sharded, transactional store.
//!
//! The files are in `lessons/project`. Those in its `solutions` folder are never compiled in or downloaded. Stages 2 to 4
//! have none there, because each is solved by the `raft.py` that the next stage starts from.

use crate::assignment::format::includes;

/// One assignment of the project.
#[derive(Debug, PartialEq, Eq)]
pub struct Stage {
    pub id: &'static str,
    /// The stage's position in the project, from 1.
    pub number: u32,
    /// The title of its assignment, which includes the number.
    pub title: &'static str,
    pub summary: &'static str,
    /// Whether students extend their whole program from the previous stage. Otherwise the stage has a new main file.
    pub continues: bool,
}

/// The stages, in order.
pub const STAGES: &[Stage] = &[
    Stage {
        id: "exactly-once",
        number: 1,
        title: "Project 1: An exactly-once store",
        summary: "Write a server and a retrying client that apply each append once.",
        continues: false,
    },
    Stage {
        id: "election",
        number: 2,
        title: "Project 2: Leader election",
        summary: "Start Raft: elect at most one leader per term.",
        continues: false,
    },
    Stage {
        id: "log",
        number: 3,
        title: "Project 3: Log replication",
        summary: "Replicate a log, and apply its committed entries to a store.",
        continues: true,
    },
    Stage {
        id: "persistence",
        number: 4,
        title: "Project 4: Persistence",
        summary: "Keep the term, the vote and the log through crashes.",
        continues: true,
    },
    Stage {
        id: "store",
        number: 5,
        title: "Project 5: A linearizable store",
        summary: "Detect duplicate requests, whichever node is the leader.",
        continues: true,
    },
    Stage {
        id: "snapshots",
        number: 6,
        title: "Project 6: Snapshots",
        summary: "Compact the log, and send a snapshot to a follower that has fallen behind.",
        continues: false,
    },
    Stage {
        id: "shards",
        number: 7,
        title: "Project 7: Shards that move",
        summary: "Split the keys among replica groups, and move shards while serving.",
        continues: false,
    },
    Stage {
        id: "transactions",
        number: 8,
        title: "Project 8: Transactions across shards",
        summary: "Commit transactions atomically across shards.",
        continues: true,
    },
];

macro_rules! files {
    ($($path:literal)*) => {
        &[$(($path, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../../project/", $path)) })),*]
    };
}

/// The path and text of each file that students may see. The web app downloads the text, so there it is empty.
const FILES: &[(&str, &str)] = files! {
    "1-exactly-once.md"
    "2-election.md"
    "3-log.md"
    "4-persistence.md"
    "5-store.md"
    "6-snapshots.md"
    "7-shards.md"
    "8-transactions.md"
    "starters/1/gateway.py"
    "starters/1/main.py"
    "starters/1/server.py"
    "starters/1/store.py"
    "starters/2/main.py"
    "starters/2/raft.py"
    "starters/2/registers.py"
    "starters/3/raft.py"
    "starters/4/raft.py"
    "starters/6/main.py"
    "starters/6/store.py"
    "starters/7/caller.py"
    "starters/7/controller.py"
    "starters/7/gateway.py"
    "starters/7/main.py"
    "starters/7/storage.py"
    "starters/8/gateway.py"
    "supplied/layout.py"
    "supplied/raft.py"
    "workloads/lists.py"
    "workloads/shards.py"
};

/// Looks up a stage by its ID, its number or its [name](Stage::name).
pub fn find(name: &str) -> Option<&'static Stage> {
    STAGES.iter().find(|stage| stage.id == name || stage.number.to_string() == name || stage.name() == name)
}

fn read(path: &str) -> Option<&'static str> {
    let (_, text) = FILES.iter().find(|(known, _)| *known == path)?;
    crate::embedded_or_downloaded(&format!("project/{path}"), text)
}

impl Stage {
    /// The number and the ID, as in `7-shards`.
    pub fn name(&self) -> String {
        format!("{}-{}", self.number, self.id)
    }

    /// Whether this stage and `other` share a main file, because the later one [continues](Self::continues) the earlier one.
    pub fn shares_main_file_with(&self, other: &Self) -> bool {
        let later_numbers = self.number.min(other.number) + 1..=self.number.max(other.number);
        STAGES.iter().filter(|stage| later_numbers.contains(&stage.number)).all(|stage| stage.continues)
    }

    /// The self-contained assignment that students receive. Returns `None` until the web app has downloaded its files.
    pub fn text(&self) -> Option<String> {
        let file = format!("{}.md", self.name());
        let mut read_included = |path: &str| read(path).map(str::to_owned).ok_or_else(String::new);
        includes::expand_for_students(&file, read(&file)?, &mut read_included).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Assignment;
    use std::path::Path;

    const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/project");

    /// The paths of the Markdown and Python files under `folder`, relative to the project's folder.
    fn paths_under(folder: &Path) -> Vec<String> {
        let mut paths = Vec::new();
        for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                paths.extend(paths_under(&path));
            } else if path.extension().is_some_and(|extension| extension == "md" || extension == "py") {
                paths.push(path.strip_prefix(FOLDER).unwrap().to_str().unwrap().replace('\\', "/"));
            }
        }
        paths.sort();
        paths
    }

    #[test]
    fn every_file_but_the_solutions_is_embedded() {
        let mut public = paths_under(Path::new(FOLDER));
        public.retain(|path| !path.starts_with("solutions/"));
        assert_eq!(Vec::from_iter(FILES.iter().map(|(path, _)| *path)), public);
    }

    #[test]
    fn every_stage_is_an_assignment_with_tests_and_no_solution() {
        for (stage, number) in STAGES.iter().zip(1..) {
            let assignment = Assignment::parse(stage.id, &stage.text().expect(stage.id)).unwrap();
            assert_eq!((assignment.title.as_str(), stage.number), (stage.title, number));
            assert!(assignment.has_named_tests() && assignment.solution.is_none(), "{}", stage.id);
            for name in [stage.id, &number.to_string(), &stage.name()] {
                assert_eq!(find(name), Some(stage));
            }
        }
    }

    /// A solution shares lines with its starter, but some of its code must be nowhere in what students receive.
    #[test]
    fn no_solution_is_embedded() {
        let stages = STAGES.iter().filter_map(Stage::text);
        let embedded: String = FILES.iter().map(|(_, text)| (*text).to_owned()).chain(stages).collect();
        let solutions = paths_under(&Path::new(FOLDER).join("solutions"));
        assert!(!solutions.is_empty());
        for path in solutions {
            let text = std::fs::read_to_string(Path::new(FOLDER).join(&path)).unwrap();
            let mut code = text.lines().map(str::trim).filter(|line| !line.starts_with(['#', '"']));
            assert!(code.any(|line| !embedded.contains(line)), "all of {path} is embedded");
        }
    }

    #[test]
    fn the_raft_stages_end_with_the_searches_of_their_lessons() {
        for id in ["election", "log", "persistence", "store"] {
            let lesson = crate::find(&format!("build-raft-{id}")).unwrap();
            let (mut session, mut playback) = crate::LessonSession::begin(lesson).unwrap();
            while session.step().id != "implement" {
                session.skip_step(&mut playback);
                assert!(session.advance_to_next_step(&mut playback).unwrap());
            }
            let challenge = session.base_run_for_testing_program(playback.run()).unwrap();
            let text = find(id).unwrap().text().unwrap();
            let mut start = Assignment::parse(id, &text).unwrap().given.unwrap().run;
            start.parameters.set_code(challenge.parameters.code().cloned());
            assert_eq!(start.to_text(None, None).trim_end(), challenge.to_text(None, None).trim_end());
            let search = format!("\n  survives: {}\n---", session.required_test_count().unwrap());
            assert!(text.replace('\r', "").contains(&search), "{id}");
        }
    }
}
