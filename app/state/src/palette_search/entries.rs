//! Builds the search entries: commands, gallery failures, lessons, labs, actors, glossary terms and settings.

use actions::command::MenuCommand;
use actions::orders;
use actions::{Action, LessonAction, Overlay, RunEdit, Selection, SidePanelTab};
use glossary::Term;
use run::verdict::guarantees;
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::InvariantMode;
use sim::names::{DisplayNames, NameKind};
use sim::{ActorId, Lab, Parameters};

use super::{SearchEntry, SearchEntryKind, lesson_topics};
use crate::State;
use crate::downloads;
use crate::history_editor::address;
use crate::pages::core_course::Week;
use crate::pages::gallery;
use crate::workbench::faults;
use actions::Page;
use actions::ProblemKind;
use actions::command::CommandCategory;
use actions::page::LessonSection;

/// Comma-separated search terms that also find this UI command, such as "kill" for crashing a node. Empty if there are none.
const fn command_synonyms(key: MenuCommand) -> &'static str {
    match key {
        MenuCommand::ToggleDebugger => "breakpoint, variables",
        MenuCommand::CrashNode => "kill, power failure, reboot",
        MenuCommand::PauseNode => "gc pause, stop the world, freeze",
        MenuCommand::PartitionNodes => "partition, isolate, disconnect, cut off",
        MenuCommand::SlowDownNode => "slow down, straggler",
        MenuCommand::InjectClockFault => "ntp, set the clock",
        MenuCommand::InjectDiskFault => "disk full, wipe",
        MenuCommand::SearchForViolation => "break something, fuzz, find a bug",
        MenuCommand::EditProgram => "code, editor, write your own",
        MenuCommand::CompareSideBySide => "compare, side by side",
        MenuCommand::CopyLink => "share",
        MenuCommand::Export => "download, save, svg, shiviz, perfetto",
        MenuCommand::ShowFigures => "benchmark, plot, chart",
        MenuCommand::ShowConsistencyModels => "consistency models, isolation levels",
        MenuCommand::ShowFailureGallery => "failures, outages, incidents, postmortems",
        MenuCommand::CreateAssignment => "make an assignment, homework, exercise, teacher, classroom",
        MenuCommand::ShowGlossary => "glossary, dictionary, definitions, terminology",
        MenuCommand::ToggleTheme => "dark mode, light mode, theme",
        MenuCommand::ShowPreferences => {
            "keyboard shortcuts, hotkeys, preferences, text size, font size, help, manual, documentation, save progress, load progress"
        }
        MenuCommand::ShowWelcomeScreen => "start over",
        _ => "",
    }
}

/// Returns every entry that the search can find in this state.
pub fn all_entries(state: &State) -> Vec<SearchEntry> {
    let mut entries = Vec::new();
    for key in MenuCommand::ALL.iter().filter(|key| **key != MenuCommand::OpenCommandPalette) {
        if key.needs_selected_actor() && state.selection.actors().is_empty() {
            continue;
        }
        if key.entry().topic == CommandCategory::Debugging && !state.offers_debug_command(*key) {
            continue;
        }
        let entry =
            SearchEntry::new(SearchEntryKind::AppCommand, key.entry().label, vec![Action::Menu(*key)]);
        entries.push(
            SearchEntry { also: command_synonyms(*key), key: Some(*key), ..entry }
                .with_description(key.entry().tooltip),
        );
    }
    let editor =
        SearchEntry::new(SearchEntryKind::AppCommand, address::TITLE, vec![Action::OpenHistoryEditor]);
    let also = "edit a history, consistency playground, linearization points";
    entries.push(SearchEntry { also, ..editor }.with_description(address::DESCRIPTION));
    entries.extend(state.mode_switch().map(|switch| {
        let entry = SearchEntry::new(
            SearchEntryKind::AppCommand,
            switch.label,
            vec![Action::Do(switch.command.into())],
        );
        SearchEntry { also: "moves, manual delivery", ..entry }.with_description(switch.tooltip)
    }));
    entries.extend(state.can_check_orders().then(|| {
        let open = actions::OrderAction::OpenPanel.into();
        let entry = SearchEntry::new(SearchEntryKind::AppCommand, orders::TITLE, vec![open]);
        SearchEntry { also: "model checking, exhaustive search, interleavings", ..entry }
            .with_description(orders::TOOLTIP)
    }));
    for (label, request) in state.picture_menu_entries() {
        let entry = SearchEntry::new(SearchEntryKind::AppCommand, label, vec![Action::Export(request)]);
        let entry = SearchEntry { also: "export, download, slide, image, figure", ..entry };
        entries.push(entry.with_description("Save the figures, without the rest of the window, for a slide"));
    }
    entries.extend(gallery::all_gallery_failures().map(|failure| {
        let entry = SearchEntry::new(
            SearchEntryKind::FailureGalleryEntry,
            failure.title,
            vec![Action::PlayFailure(failure.title)],
        );
        SearchEntry { also: failure.also, ..entry }.with_description(failure.description)
    }));
    add_page_entries(&mut entries);
    let own =
        state.saved.folder.iter().flat_map(|folder| folder.files.iter().map(move |file| (folder, file)));
    entries.extend(own.map(|(folder, file)| {
        let begin = Action::Lesson(LessonAction::Begin(file.name.clone()));
        SearchEntry::new(SearchEntryKind::Lesson, file.title.as_str(), vec![begin])
            .with_description(folder.title.as_str())
    }));
    entries.extend(lessons::all().iter().map(lesson_entry));
    entries.extend(lessons::all().iter().flat_map(note_entries));
    entries.extend(crate::problems::practice::problems().iter().map(|problem| {
        SearchEntry::new(
            SearchEntryKind::Problem,
            problem.assignment.title.as_str(),
            vec![problem.open_action()],
        )
        .with_description(format!(
            "{} · {} · {}, {} min",
            problem.kind.title(),
            problem.practice.topic,
            problem.difficulty(),
            problem.practice.minutes.unwrap_or_default()
        ))
    }));
    entries.extend(lessons::library::project::STAGES.iter().map(|stage| {
        let open = Action::OpenStage(stage.id);
        let entry = SearchEntry::new(SearchEntryKind::Problem, stage.title, vec![open]);
        SearchEntry { also: "project", ..entry }.with_description(stage.summary)
    }));
    entries.extend(catalog::labs().iter().map(|lab| lab_entry(*lab)));
    add_actor_entries(state, &mut entries);
    let open_lab = state.lab();
    if downloads::are_downloaded_texts_ready() {
        entries.extend(glossary::all_terms().map(|term| glossary_entry(term, open_lab)));
    }
    // Among equally good results, those of the open lab come first.
    add_lab_entries(open_lab, true, &mut entries);
    for lab in catalog::labs().iter().filter(|lab| lab.about().id != open_lab.about().id) {
        add_lab_entries(*lab, false, &mut entries);
    }
    entries
}

/// Appends an entry for each page that no command opens, and for each week of the course.
fn add_page_entries(entries: &mut Vec<SearchEntry>) {
    let mut add = |page: Page, label: &str, also, description: &str| {
        let entry = SearchEntry::new(SearchEntryKind::Page, label, vec![Action::Navigate(page)]);
        entries.push(SearchEntry { also, ..entry }.with_description(description));
    };
    add(
        Page::LESSONS,
        "Core course",
        "syllabus, curriculum, beginner, getting started, introduction",
        "Twelve weeks of lessons",
    );
    add(
        Page::Lessons(LessonSection::Electives),
        "Electives",
        "advanced",
        "The lessons beyond the core course",
    );
    add(
        Page::Lessons(LessonSection::Routes),
        "Short routes",
        "system design interview, interview preparation, essentials",
        "The essentials in two hours, and system-design interviews",
    );
    add(
        Page::PRACTICE,
        "Practice",
        "problems, exercises, puzzles, challenges, homework",
        "Problems to solve on your own",
    );
    for kind in [ProblemKind::FindTheBug, ProblemKind::Incident, ProblemKind::Brief] {
        add(Page::problems(kind), &format!("Practice: {}", kind.title()), kind.title(), kind.description());
    }
    add(
        Page::OneFault,
        Page::OneFault.title(),
        "compare systems, same fault, lineup",
        "What the same partition or crash does to Raft, Kafka, Dynamo and others",
    );
    add(
        Page::Project,
        "Project",
        "build a store, semester project, capstone",
        "Build a key-value store, stage by stage",
    );

    for week in Week::all() {
        add(Page::Lessons(LessonSection::Week(week.number)), &week.name(), "", "Core course");
    }
}

pub(super) fn lab_entry(lab: &dyn Lab) -> SearchEntry {
    let about = lab.about();
    let entry = SearchEntry::new(SearchEntryKind::Lab, about.title, vec![Action::OpenLab(about.id)]);
    SearchEntry { also: about.subtitle, ..entry }.with_description(about.summary)
}

fn lesson_entry(lesson: &'static lessons::Lesson) -> SearchEntry {
    let begin = Action::Lesson(LessonAction::Begin(lesson.id.clone()));
    let entry = SearchEntry::new(SearchEntryKind::Lesson, lesson.title.as_str(), vec![begin]);
    match lesson_topics::topic_of_lesson(&lesson.id) {
        Some(topic) => SearchEntry { also: topic.keywords, ..entry }.with_description(topic.description),
        None => entry.with_description(lesson.say.as_str()),
    }
}

/// The entries for a lesson's notes and proofs, which are found by their titles and their bold terms.
fn note_entries(lesson: &'static lessons::Lesson) -> impl Iterator<Item = SearchEntry> {
    lesson.notes().map(move |(_, note)| {
        let open = Action::Lesson(LessonAction::Begin(
            lessons::library::step_references::format_step_reference(&lesson.id, note.id()),
        ));
        let terms = note.blocks.iter().flat_map(|block| &block.text.pieces).filter_map(|piece| match piece {
            lessons::format::prose::ProseSpan::Strong(term) => Some(term.as_str()),
            _ => None,
        });
        let description = std::iter::once(lesson.title.as_str()).chain(terms).collect::<Vec<_>>().join(" · ");
        SearchEntry::new(SearchEntryKind::Lesson, note.title.as_str(), vec![open])
            .with_description(description)
    })
}

/// Builds the search entry for a glossary term. If the term applies to `open_lab`, choosing the entry keeps the current run.
/// Otherwise it opens the lab that best demonstrates the term, or the glossary if there is none.
fn glossary_entry(term: &Term, open_lab: &dyn Lab) -> SearchEntry {
    let (open_action, of) = match term.lab_ids().next().and_then(catalog::lab) {
        _ if term.lab_ids().any(|id| id == open_lab.about().id) => (Action::Close, ""),
        Some(lab) => (Action::OpenLab(lab.about().id), lab.about().title),
        None => (Action::Open(Overlay::Glossary), ""),
    };
    let text = downloads::glossary_definition(term.name(), term.definition());
    let mut entry = SearchEntry { of, ..definition_entry(term.name(), text, open_action) };
    let synonyms: Vec<&str> = term.synonyms().collect();
    if !synonyms.is_empty() {
        entry.description += &format!(" Also: {}.", synonyms.join(", "));
    }
    entry
}

/// Builds the search entry for a term and its definition. Choosing the entry runs `open_action` and shows the definition in a
/// toast.
fn definition_entry(name: &str, definition: &str, open_action: Action) -> SearchEntry {
    let reminder = Action::Toast(format!("{name}: {definition}"));
    SearchEntry::new(SearchEntryKind::GlossaryTerm, name, vec![open_action, reminder])
        .with_description(definition)
}

/// Appends a search entry for each of `lab`'s guarantees, potholes and settings. If `lab` is not the open lab (`is_open` is
/// false), choosing an entry opens it first.
fn add_lab_entries(lab: &'static dyn Lab, is_open: bool, entries: &mut Vec<SearchEntry>) {
    let (about, names) = (lab.about(), lab.names());
    let of = if is_open { "" } else { about.title };
    let open = |then: Vec<Action>| {
        let mut actions = if is_open { Vec::new() } else { vec![Action::OpenLab(about.id)] };
        actions.extend(then);
        actions
    };
    // A lab that the shared glossary does not know brings its own terms.
    if !glossary::has_terms_for(about.id) || catalog::LABS.iter().all(|lab| lab.about().id != about.id) {
        let open_action = if is_open { Action::Close } else { Action::OpenLab(about.id) };
        let own = lab
            .glossary()
            .iter()
            .map(|(name, definition)| definition_entry(name, definition, open_action.clone()));
        entries.extend(own.map(|entry| SearchEntry { of, ..entry }));
    }
    // What the textbook algorithms share with the `yours` lab is listed once.
    let parent = catalog::lab("yours").filter(|_| !is_open && about.family == yours::algorithms::FAMILY);
    for invariant in lab.invariants().iter().filter(|invariant| invariant.mode == InvariantMode::Always) {
        if parent.is_some_and(|parent| parent.invariants().iter().any(|it| it.name == invariant.name)) {
            continue;
        }
        let name = guarantees::describe_guarantee(lab, invariant.name);
        let entry = SearchEntry::new(
            SearchEntryKind::Guarantee,
            name.title,
            open(vec![Action::ShowTab(SidePanelTab::Verdict)]),
        );
        let also = invariant.name;
        entries.push(SearchEntry { of, also, ..entry }.with_description(name.definition));
    }
    // The user's own program does not have the lab's potholes, so they need a run with the built-in program.
    let runs_code = lab.code(&Parameters::defaults(lab.parameters())).is_some();
    for pothole in lab.potholes() {
        let set = Action::Edit(RunEdit::Parameter(pothole.set.to_owned()));
        let mut actions = open(vec![set, Action::ShowTab(SidePanelTab::ViolationSearch)]);
        if runs_code && !is_open {
            actions[0] = Action::OpenBuiltInProgram(about.id);
        }
        let entry = SearchEntry::new(SearchEntryKind::Pothole, capitalized(pothole.title), actions);
        let doc = lab
            .parameters()
            .iter()
            .find(|setting| setting.id == pothole.id)
            .map_or("", |setting| setting.doc);
        let violated =
            join_as_prose_list(pothole.breaks.iter().map(|id| guarantees::describe_guarantee(lab, id).title));
        let description =
            if violated.is_empty() { doc.to_owned() } else { format!("{doc} Violates {violated}.") };
        entries
            .push(SearchEntry { of, also: pothole.id, ..entry }.with_description(description.trim_start()));
    }
    for setting in lab.parameters().iter().filter(|setting| !setting.pothole) {
        if parent.is_some_and(|parent| parent.parameters().iter().any(|it| it.id == setting.id)) {
            continue;
        }
        // Settings that all labs share, such as the message latency, are listed once.
        if !is_open && DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.get(NameKind::Setting, setting.id).is_some() {
            continue;
        }
        let title = capitalized(&names.title(NameKind::Setting, setting.id));
        let entry = SearchEntry::new(
            SearchEntryKind::Setting,
            title,
            open(vec![Action::ShowTab(SidePanelTab::Settings)]),
        );
        let description =
            match names.get(NameKind::Setting, setting.id).and_then(|name| name.real_world_equivalent()) {
                Some(counterpart) => format!("{} ({counterpart})", setting.doc),
                None => setting.doc.to_owned(),
            };
        entries.push(SearchEntry { of, also: setting.id, ..entry }.with_description(description));
    }
}

/// Appends search entries for selecting each node and client, and for the faults that can be injected into each.
fn add_actor_entries(state: &State, entries: &mut Vec<SearchEntry>) {
    let fault =
        |label: String, command| SearchEntry::new(SearchEntryKind::Fault, label, vec![Action::Do(command)]);
    for actor in &state.playback.view().actors {
        let name = state.actor_display_name(actor.id);
        let select = Action::Select(Selection::Actor(actor.id));
        entries.push(
            SearchEntry::new(SearchEntryKind::SelectActor, name.as_str(), vec![select])
                .with_description(actor.headline.as_str()),
        );
        for key in [MenuCommand::CrashNode, MenuCommand::PauseNode, MenuCommand::SlowDownNode] {
            if let Some(command) = faults::toggle_fault_command(key, actor, state.lab()) {
                let label = format!("{} {name}", faults::fault_button_label(key, actor));
                entries.push(SearchEntry { also: command_synonyms(key), ..fault(label, command) });
            }
        }
        if actor.id.is_node() {
            let command = faults::toggle_partition_command(&[actor.id], state.playback.view());
            let (verb, also) = match command {
                sim::Command::Reconnect(_) => ("Reconnect", "mend"),
                _ => ("Partition", command_synonyms(MenuCommand::PartitionNodes)),
            };
            entries.push(SearchEntry { also, ..fault(format!("{verb} {name}"), command) });
            add_fault_menu_entries(state, actor.id, entries);
        }
    }
}

/// Appends a search entry for each fault in the clock, disk and "other" fault menus of the node `actor`, labelled with the
/// fault's effect.
fn add_fault_menu_entries(state: &State, actor: ActorId, entries: &mut Vec<SearchEntry>) {
    let names = state.lab().names();
    let choices = [
        faults::clock_fault_menu(actor),
        faults::disk_fault_menu(actor),
        faults::advanced_actor_fault_menu(actor, state.lab()),
    ];
    for command in choices.into_iter().flatten().map(|choice| choice.command) {
        let (label, spelling) = (capitalized(&names.describe_command(&command)), command.to_string());
        entries.push(
            SearchEntry::new(SearchEntryKind::Fault, label, vec![Action::Do(command)])
                .with_description(format!("Runs “{spelling}”.")),
        );
    }
}
