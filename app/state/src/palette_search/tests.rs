//! Tests of search: realistic queries find fitting results, and every kind of result opens.

use actions::Page;
use actions::{LessonAction, Overlay, Selection};
use sim::names::NameKind;

use super::*;
use crate::storage::saved_state::SavedState;

fn state() -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::OpenLab("raft"));
    state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(1_000)));
    state
}

/// A search of everything, with the Raft lab open.
fn search() -> impl Fn(&str) -> Vec<SearchEntry> {
    let state = state();
    let index = SearchIndex::new(&state, all_entries(&state));
    move |query| index.search(&state, query)
}

/// The state after choosing an entry on the home page.
fn choose(entry: &SearchEntry) -> State {
    let mut state = state();
    state.apply_action(Action::Navigate(Page::Home));
    match entry.chosen.clone() {
        SearchEntryAction::Does(actions) => actions.into_iter().for_each(|action| state.apply_action(action)),
        SearchEntryAction::Opens(text) => state.apply_action(Action::OpenText(text)),
        SearchEntryAction::NoAction => panic!("{} opens nothing", entry.label),
    }
    state
}

/// Whether an entry is the result that `searches.txt` describes.
fn is(entry: &SearchEntry, result: &str) -> bool {
    match (result.split_once(' ').expect("a kind and a name"), entry.kind, entry.actions_when_chosen()) {
        (("lab", id), SearchEntryKind::Lab, [Action::OpenLab(lab)]) => *lab == id,
        (("lesson", id), _, [Action::Lesson(LessonAction::Begin(lesson))]) => lesson == id,
        (("failure", part), SearchEntryKind::FailureGalleryEntry, _) => entry.label.contains(part),
        (("term", name), SearchEntryKind::GlossaryTerm, _) => entry.label == name,
        (("command", id), SearchEntryKind::AppCommand, [Action::Menu(key)]) => key.entry().id == id,
        (("page", address), _, [Action::Navigate(page)]) => {
            Page::from_link(&format!("#{address}")) == Some(*page)
        }
        (("problem", id), _, _) => entry.problem().is_some_and(|problem| problem.id == id),
        _ => false,
    }
}

fn first_three(found: &[SearchEntry]) -> Vec<String> {
    found.iter().take(3).map(|entry| format!("{}: {}", entry.kind.display_name(), entry.label)).collect()
}

#[test]
fn realistic_searches_find_a_fitting_result_among_the_first_three() {
    let (search, all) = (search(), all_entries(&state()));
    let searches: Vec<_> =
        include_str!("searches.txt").lines().filter_map(|line| line.split_once(" => ")).collect();
    assert!(searches.len() >= 100);
    for (query, fitting) in &searches {
        for result in fitting.split("; ") {
            assert!(all.iter().any(|entry| is(entry, result)), "{query}: there is no {result}");
        }
    }
    let mut misses = Vec::new();
    for (query, fitting) in testkit::every_nth_unless_deep(searches, 4) {
        let found = search(query);
        if !found.iter().take(3).any(|entry| fitting.split("; ").any(|result| is(entry, result))) {
            misses.push(format!("{query}: {:?}", first_three(&found)));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn a_whole_word_does_not_match_the_start_of_another() {
    let search = search();
    let mentions_captions = |query| search(query).iter().any(|entry| entry.label.contains("caption"));
    assert!(!mentions_captions("CAP") && mentions_captions("capt"));
    assert!(search("CAP").iter().take(3).any(|entry| is(entry, "lesson cap-while-cut")));
}

#[test]
fn a_question_in_everyday_words_finds_its_lesson() {
    let search = search();
    for (query, id) in [
        ("why did my write disappear", "lost-write"),
        ("why does the cache show an outdated value", "late-answer"),
        ("what happens if the master goes away", "primary-dies"),
        ("paxos never finishes", "duelling-proposers"),
        ("time went backwards", "clock-steps-back"),
    ] {
        let found = search(query);
        let is_found = found.iter().take(5).any(|entry| is(entry, &format!("lesson {id}")));
        assert!(is_found, "{query}: {:?}", first_three(&found));
    }
}

#[test]
fn a_topic_that_shares_a_word_with_a_fault_does_not_offer_that_fault() {
    let search = search();
    let offers_fault = |query| search(query).iter().any(|entry| entry.kind == SearchEntryKind::Fault);
    for topic in ["isolation levels", "partition tolerance", "crash recovery"] {
        assert!(!offers_fault(topic), "{topic}");
    }
    for request in ["isolate", "kill n2", "crash a node"] {
        assert!(offers_fault(request), "{request}");
    }
}

#[test]
fn the_id_of_a_core_lesson_finds_it() {
    let search = search();
    for id in ["quorum-overlap", "vote-remembered", "coordinator-gone", "which-shard"] {
        let found = search(&id.replace('-', " "));
        let is_found = found.iter().take(3).any(|entry| is(entry, &format!("lesson {id}")));
        assert!(is_found, "{id}: {:?}", first_three(&found));
    }
}

#[test]
fn a_difficulty_finds_only_problems_that_have_it() {
    let search = search();
    for (query, difficulty) in
        [("hard", "Hard"), ("hardest problems", "Hard"), ("easy raft puzzles", "Easy"), ("medium", "Medium")]
    {
        let found = search(query);
        assert!(found[0].problem().is_some(), "{query}: {:?}", first_three(&found));
        assert!(
            found.iter().filter_map(SearchEntry::problem).all(|problem| problem.difficulty() == difficulty)
        );
    }
}

#[test]
fn a_topic_offers_a_lesson_a_lab_and_a_failure_near_the_top() {
    let search = search();
    for topic in [
        "replication",
        "vector clocks",
        "split brain",
        "paxos",
        "kafka",
        "two-phase commit",
        "leader election",
        "distributed lock",
        "consistent hashing",
        "snapshot isolation",
        "byzantine",
        "cache invalidation",
    ] {
        let top: Vec<SearchEntryKind> = search(topic).iter().take(6).map(|entry| entry.kind).collect();
        assert!(
            [SearchEntryKind::Lesson, SearchEntryKind::Lab, SearchEntryKind::FailureGalleryEntry]
                .iter()
                .all(|kind| top.contains(kind)),
            "{topic}: {top:?}"
        );
    }
}

#[test]
fn what_people_call_a_failure_opens_a_run_that_shows_it() {
    let search = search();
    let names = "failover, split brain, stale read, lost update, retry storm, metastable, thundering herd, double charge, \
        clock skew, distributed lock, redlock, fencing token, zookeeper lock, etcd lock, redis, postgres, cassandra, dynamodb, \
        etcd, kafka, acks=all, min.insync.replicas, unclean leader election, exactly once, github, cloudflare, cassandar";
    for name in names.split(", ") {
        let found = search(name);
        let first = found.first().unwrap_or_else(|| panic!("{name} finds nothing"));
        assert_eq!(first.kind, SearchEntryKind::FailureGalleryEntry, "{name}: {:?}", first_three(&found));
        assert!(first.description.len() > 40, "{name}: {}", first.description);
        assert!(choose(first).pace.is_playing(), "{name}: {} does not play", first.label);
    }
}

#[test]
fn each_kind_of_thing_is_found_by_its_name() {
    let search = search();
    let title = |lab: &str| catalog::lab(lab).unwrap().about().title;
    for (query, kind, label) in [
        ("quorum", SearchEntryKind::GlossaryTerm, "quorum"),
        ("siblings", SearchEntryKind::GlossaryTerm, "siblings"),
        ("dynamo", SearchEntryKind::Lab, title("dynamo")),
        ("two phase", SearchEntryKind::Lab, title("2pc")),
        ("sagas compensating", SearchEntryKind::Lesson, "Sagas: compensating transactions"),
        ("crash 2", SearchEntryKind::Fault, "Crash n2"),
        ("isolate n3", SearchEntryKind::Fault, "Partition n3"),
        ("undo", SearchEntryKind::AppCommand, MenuCommand::Undo.entry().label),
        ("glossary", SearchEntryKind::AppCommand, MenuCommand::ShowGlossary.entry().label),
    ] {
        let found = search(query);
        let first = found.first().map(|entry| (entry.kind, entry.label.as_str()));
        assert_eq!(first, Some((kind, label)), "{query}: {:?}", first_three(&found));
    }
    assert_eq!(first_three(&search("zzzz qqqq like it")), [""; 0]);
    assert!(index::matches_initials("coli", "Copy link") && !index::matches_initials("colx", "Copy link"));
}

#[test]
fn the_exact_title_of_a_lesson_a_failure_or_a_command_finds_it_first() {
    let search = search();
    let titled = |entry: &SearchEntry| {
        matches!(
            entry.kind,
            SearchEntryKind::Lesson | SearchEntryKind::FailureGalleryEntry | SearchEntryKind::AppCommand
        )
    };
    for entry in testkit::every_nth_unless_deep(all_entries(&state()).into_iter().filter(titled), 20) {
        let found = search(&entry.label);
        let first = found.iter().find(|found| found.kind != SearchEntryKind::TypedCommand);
        assert_eq!(first.map(|first| &first.label), Some(&entry.label), "{:?}", first_three(&found));
    }
}

#[test]
fn settings_potholes_and_guarantees_are_found_by_title_and_id() {
    let (search, raft) = (search(), state().lab());
    let names = raft.names();
    for (kind, id, category) in [
        (NameKind::Setting, "election_max", "Setting"),
        (NameKind::Setting, "client_deadline", "Setting"),
        (NameKind::Setting, "ack_before_fsync", "Pothole"),
        (NameKind::Guarantee, "election-safety", "Guarantee"),
    ] {
        let title = sim::kit::capitalized(&names.title(kind, id));
        for query in [&title, id] {
            let found = search(query);
            let fits = |entry: &SearchEntry| {
                entry.label == title && entry.kind.display_name() == category && entry.of.is_empty()
            };
            assert!(found.iter().take(5).any(fits), "{query}: {:?}", first_three(&found));
        }
    }
}

#[test]
fn every_kind_of_hit_opens() {
    let search = search();
    let hit = |query: &str, category: &str| {
        let entry = search(query).into_iter().find(|entry| entry.kind.display_name() == category);
        let state = choose(&entry.unwrap_or_else(|| panic!("{query} finds no {category}")));
        assert!(state.page.is_none() || state.overlay.is_some(), "{query}: the {category} stays at home");
        state
    };
    let lab = |state: &State| state.lab().about().id;
    let commands = |state: &State| {
        state.playback.run().commands.iter().map(|timed| timed.command.to_string()).collect::<Vec<_>>()
    };

    assert_eq!(lab(&hit("paxos", "Lab")), "paxos");
    assert_eq!(lab(&hit("kafka", "Failure")), "log");
    assert_eq!(hit("chord", "Lesson").lesson.map(|course| course.lesson_id().to_owned()).unwrap(), "chord");
    assert_eq!(lab(&hit("saga conservation", "Guarantee")), "saga");
    assert_eq!(lab(&hit("min_insync", "Setting")), "log");
    let pothole = hit("fallbacks_count", "Pothole");
    assert_eq!(
        (lab(&pothole), pothole.playback.run().parameters.non_default_assignments()),
        ("dynamo", vec!["fallbacks_count=on".to_owned()])
    );
    assert_eq!(hit("n2", "Select").selection, Selection::Actor(sim::ActorId::node(2)));
    assert_eq!(commands(&hit("kill n2", "Fault")), ["crash n2"]);
    assert_eq!(commands(&hit("partition n2", "Command")), ["partition n2"]);
    assert_eq!(lab(&hit("potholes 1\nlab swim 2\n", "Link")), "swim");

    let term = hit("ISR", "Glossary");
    assert_eq!(lab(&term), "log");
    assert!(term.toasts.visible_toasts().iter().any(|toast| toast.text.starts_with("in-sync replicas: ")));
    assert_eq!(
        hit("quorum", "Glossary").playback.run(),
        state().playback.run(),
        "a term of the open lab keeps the run"
    );
    assert_eq!(hit("sweep", "Glossary").overlay, Some(Overlay::Glossary));
    assert!(all_entries(&state()).iter().all(|entry| !entry.actions_when_chosen().is_empty()));
}

#[test]
fn a_link_and_a_command_are_entries_of_their_own() {
    let state = state();
    assert_eq!(search_entries(&state, "#1abc", &[])[0].chosen, SearchEntryAction::Opens("#1abc".to_owned()));
    assert_eq!(search_entries(&state, "crash n2", &[])[0].kind, SearchEntryKind::TypedCommand);
    for none in ["nothing like it", "isolate n3", "crash n33", "http 429"] {
        assert!(search_entries(&state, none, &[]).is_empty(), "{none}");
    }
}

#[test]
fn labs_are_found_by_topic_product_and_paper() {
    for (query, id) in
        [("byzantine", "pbft"), ("cassandra", "dynamo"), ("vector clocks", "clocks"), ("ongaro", "raft")]
    {
        assert_eq!(matching_labs(query).first().map(|lab| lab.about().id), Some(id), "{query}");
    }
    assert_eq!((matching_labs(" ").len(), matching_labs("zzzz").len()), (catalog::labs().len(), 0));
}

#[test]
fn the_glossary_names_only_labs_and_lessons_that_exist() {
    for term in glossary::all_terms() {
        assert!(term.lab_ids().all(|id| catalog::lab(id).is_some()), "{}", term.name());
        assert!(term.lesson_id().is_none_or(|id| lessons::find(id).is_some()), "{}", term.name());
    }
    for lab in catalog::LABS {
        let id = lab.about().id;
        assert!(glossary::has_terms_for(id) || !lab.glossary().is_empty(), "{id} has no terms");
    }
}
