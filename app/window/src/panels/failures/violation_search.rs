//! The "Break something" panel. It offers ready-made bugs and a search for a run that violates a guarantee, with the search's
//! target, progress and result.

use actions::command::MenuCommand;
use actions::text_format::format_count_with_noun;
use actions::verdict::Verdict;
use actions::{Action, RunEdit, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{CollapsingHeader, ProgressBar, Ui};
use lessons::assignment::judge::test_result::TestOutcome;
use run::Playback;
use run::Run;
use run::search::failure_search::{self, FoundViolation, SearchGoal, ShrinkStats};
use run::verdict::guarantees;
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::Pothole;
use sim::{Lab, RunPosition};
use state::State;
use state::failures::search::{ViolationSearch, available_search_goals, with_program_of};
use state::pages::pothole_demos::{self, InjectedBugDemo};

use super::guarantees::{clause_to_sentence, describe_broken_guarantees};
use super::{allowed, tested_program};
use crate::panels::workbench::settings;

/// Shows the "Break something" panel. It offers ready-made demonstrations of the lab's planted bugs and a form that starts a
/// search for a violation. It also shows the search's progress or result.
pub fn show_violation_search_panel(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let search = state.search.latest_search().filter(|search| is_search_of_open_lab(&state.playback, search));
    let is_challenge = state.is_program_challenge();
    let title = if is_challenge { "Test your program" } else { "Break something" };
    // A failed test has a heading of its own, and its story needs the room.
    if !is_challenge || search.is_none_or(|search| search.smallest_failing_run().is_none()) {
        widgets::heading(ui, 2, theme::title_text(title));
    }
    // A violation of an offered guarantee matters more, and needs the room.
    let unbroken =
        search.filter(|search| search.smallest_failing_run().is_none() && !is_outdated(state, search));
    if let Some(allowed) = unbroken.and_then(ViolationSearch::allowed) {
        run::on_demand::call(|| allowed::show_anomalies(ui, allowed, actions));
    }
    match search {
        Some(search) if search.is_running() && search.smallest_failing_run().is_none() => {
            show_search_progress(ui, state, search, actions)
        }
        Some(search) => show_search_result(ui, state, search, actions),
        None if is_challenge => _ = ui.label(theme::body_text("Press “Test” above your program.")),
        None => {
            let press = if theme::is_touch_mode(ui) { "Tap" } else { "Click" };
            let by_hand = format!(
                "Drag a line across links to partition the network. {press} a node to crash or pause it."
            );
            ui.label(theme::secondary_text(ui, by_hand));
        }
    }
    // A challenge fixes what is searched for.
    if is_challenge {
        return;
    }
    let is_searching = search.is_some_and(ViolationSearch::is_running);
    ui.add_space(spacing::STANDARD_GAP);
    show_search_form(ui, state, is_searching, actions);
    // The ready-made bugs are in the lab's built-in program, so they do not apply to the learner's.
    if !is_searching && state.playback.run().parameters.code().is_none() {
        widgets::full_width_separator(ui);
        show_pothole_demo_cards(ui, &state.playback, actions);
    }
}

fn is_search_of_open_lab(playback: &Playback, search: &ViolationSearch) -> bool {
    run::run::is_same_lab(search.lab(), playback.lab())
}

/// Returns a copy of the open run whose initial settings and potholes (planted bugs) are those in effect at the playback
/// position.
fn run_with_current_settings(playback: &Playback) -> Run {
    let mut run = playback.run().clone();
    run.parameters = playback.parameters().clone();
    run
}

/// Shows a card for each planted bug that the lab has a ready-made demonstration of, with a hint on how to trigger the bug.
fn show_pothole_demo_cards(ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
    let ready = pothole_demos::demos_for_lab(playback.lab());
    if !crate::panels::loading::check_downloaded_or_show_status(ui, "the ready-made bugs") || ready.is_empty()
    {
        return;
    }
    let text = "A pothole is a classic bug, planted on purpose. Plant one to see what goes wrong.";
    ui.label(theme::secondary_text(ui, text));
    for (index, bug) in ready.iter().enumerate() {
        ui.add_space(spacing::TIGHT_GAP);
        let card = theme::card_frame(ui).fill(theme::palette(ui).canvas).stroke(theme::divider_stroke(ui));
        card.show(ui, |ui| {
            ui.set_min_width(ui.available_width());
            ui.label(theme::heading_text(bug.pothole.title))
                .on_hover_text(describe_broken_guarantees(playback.lab(), bug.pothole));
            ui.label(theme::secondary_text(ui, bug.hint));
            ui.add_space(spacing::TIGHT_GAP);
            show_plant_bug_button(ui, playback, (index, bug), actions);
        });
    }
}

/// Shows the button on the card that demonstrates the planted bug `bug`, which has index `demo_index` among the lab's demos. At
/// first the button loads a run with the bug enabled. Once that run is loaded, it applies the commands that trigger the bug, or
/// starts over if the user has added a command.
fn show_plant_bug_button(
    ui: &mut Ui,
    playback: &Playback,
    (demo_index, bug): (usize, &InjectedBugDemo),
    actions: &mut Vec<Action>,
) {
    let run = playback.run();
    let name = |what: &str| format!("{what}: {}", bug.pothole.title);
    if !bug.is_demo_run(run) || bug.has_user_added_command(run) {
        let again = bug.is_demo_run(run);
        let button = Button::secondary(if again { "Start over" } else { "Plant this bug" }).show(ui);
        ui.ctx().accesskit_node_builder(button.id, |node| node.set_label(name("Plant this bug")));
        if button.clicked() {
            actions.push(Action::Search(actions::ViolationSearchAction::Ready(demo_index)));
        }
        return;
    }
    ui.label(theme::secondary_text(
        ui,
        "The bug is planted and the run is paused. Follow the hint above to trigger it.",
    ));
    let button = Button::primary("Do it for me").show(ui);
    ui.ctx().accesskit_node_builder(button.id, |node| node.set_label(name("Do it for me")));
    if button.clicked() {
        actions.extend(bug.does.iter().cloned().map(Action::Do));
        actions.push(Action::Menu(MenuCommand::Play));
    }
}

/// The title and the definition of the guarantee that a search tries to violate.
fn goal_title_and_definition(lab: &'static dyn Lab, goal: SearchGoal) -> (String, &'static str) {
    if goal == SearchGoal::AnyViolation {
        return ("Any guarantee".to_owned(), "Stop at the first violation of any guarantee.");
    }
    let name = guarantees::describe_guarantee(lab, goal.guarantee_id(lab));
    (name.title.into_owned(), name.definition)
}

/// Shows the button that starts a search, and the search's options behind a disclosure. After a search that found nothing, it also
/// suggests potholes.
fn show_search_form(ui: &mut Ui, state: &State, is_searching: bool, actions: &mut Vec<Action>) {
    let run = run_with_current_settings(&state.playback);
    let chosen = state.search.selected_goal(state.lab());
    let has_passed = state
        .passed_search()
        .is_some_and(|search| search.goal() == chosen && !is_program_outdated(state, search));
    let has_searched =
        state.search.latest_search().is_some_and(|it| is_search_of_open_lab(&state.playback, it));
    let has_found_nothing =
        |search: &ViolationSearch| search.smallest_failing_run().is_none() && !search.is_idle();
    if has_searched && state.search.latest_search().is_some_and(has_found_nothing) {
        show_pothole_suggestions(ui, state, (&run, chosen), actions);
    }
    let button = match (has_passed, has_searched) {
        (true, _) => Button::secondary("Search longer"),
        (false, true) => Button::secondary("Break it for me"),
        (false, false) => Button::primary("Break it for me"),
    };
    if !is_searching && button.full_width().show(ui).clicked() {
        actions.push(Action::Search(actions::ViolationSearchAction::StartSearch));
    }
    CollapsingHeader::new(theme::secondary_text(ui, "Search options"))
        .show(ui, |ui| show_search_options(ui, state, &run, actions));
}

/// Shows the choice of the guarantee that the search tries to violate. Changes also apply to a search that is already running.
fn show_search_options(ui: &mut Ui, state: &State, run: &Run, actions: &mut Vec<Action>) {
    let (chosen_title, _) = goal_title_and_definition(state.lab(), state.search.selected_goal(state.lab()));
    let text = "The search tries different sizes, requests and faults until a guarantee is violated. Choose the guarantee to \
         target.";
    ui.label(theme::secondary_text(ui, text));
    let mut listed = Vec::new();
    for (goal, ..) in available_search_goals(run) {
        let (title, doc) = goal_title_and_definition(state.lab(), goal);
        // A claim and an invariant can check the same guarantee.
        if listed.contains(&title) {
            continue;
        }
        let row = widgets::radio_row(ui, title == chosen_title, &title);
        listed.push(title);
        let row = if doc.is_empty() { row } else { row.on_hover_text(doc) };
        if row.clicked() {
            actions.push(Action::Search(actions::ViolationSearchAction::Choose(goal)));
        }
    }
    if !run.commands.is_empty() {
        ui.add_space(spacing::TIGHT_GAP);
        let words = "Keep the commands already in this run";
        if widgets::checkbox_row(ui, state.search.includes_open_run_commands(), words).clicked() {
            actions.push(Action::Search(actions::ViolationSearchAction::Keep(
                !state.search.includes_open_run_commands(),
            )));
        }
    }
}

/// Suggests potholes (planted bugs) that would let the search find a violation of `goal`. Shows nothing if there are none, if one
/// is already enabled, or if the nodes run the learner's own program.
fn show_pothole_suggestions(
    ui: &mut Ui,
    state: &State,
    (run, goal): (&Run, SearchGoal),
    actions: &mut Vec<Action>,
) {
    let known: Vec<&Pothole> =
        failure_search::relevant_potholes::potholes_able_to_violate(run, goal).collect();
    // The lab's potholes do not apply to the learner's own program.
    if known.is_empty()
        || run.parameters.code().is_some()
        || known.iter().any(|pothole| failure_search::relevant_potholes::is_pothole_enabled(run, pothole))
    {
        return;
    }
    widgets::heading(ui, 3, theme::heading_text("A violation of an offered guarantee is unlikely"));
    ui.label(theme::secondary_text(ui, "Turn on one of these planted bugs to find a violation quickly:"));
    for pothole in known {
        if widgets::checkbox_row(ui, false, pothole.title)
            .on_hover_text(describe_broken_guarantees(state.lab(), pothole))
            .clicked()
        {
            actions.extend(settings::edit_to_toggle_pothole(state, pothole.set).map(Action::Edit));
            actions.push(Action::Search(actions::ViolationSearchAction::StartSearch));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// The name of the guarantee that a search tries to violate, for use inside a sentence.
fn search_goal_text(search: &ViolationSearch) -> String {
    match search.goal() {
        SearchGoal::AnyViolation => "any guarantee".to_owned(),
        goal => goal_title_and_definition(search.lab(), goal).0,
    }
}

/// Shows the progress of a search that has found nothing yet.
fn show_search_progress(ui: &mut Ui, state: &State, search: &ViolationSearch, actions: &mut Vec<Action>) {
    let is_outdated = show_if_out_of_date(ui, state, search, actions);
    if !search.is_test() {
        ui.label(theme::heading_text(format!("Trying to violate {}", search_goal_text(search))));
    }
    let text = ui.label(theme::body_text(search.describe_progress()));
    ui.ctx().accesskit_node_builder(text.id, |node| node.set_live(eframe::egui::accesskit::Live::Polite));
    if let Some(share) = search.share_done() {
        ui.add(ProgressBar::new(share).desired_width(ui.available_width()));
    }
    ui.add_space(spacing::STANDARD_GAP);
    if !is_outdated {
        show_version(ui, state, search);
    }
    if search.is_idle() && !search.is_test() {
        show_missing_requests(ui, search, actions);
    }
    if search.passes_earlier_failures() {
        ui.label(theme::body_text(
            "The runs that failed before now pass. The trials are looking for other failures.",
        ));
    }
    let note = if search.is_test() {
        "The trials run in the background, and can take a few minutes. They start again if you run a new program."
    } else {
        "The search runs in the background. It starts again if you change a setting or run a new program."
    };
    ui.label(theme::secondary_text(ui, note));
    ui.add_space(spacing::STANDARD_GAP);
    if Button::secondary("Stop").full_width().show(ui).clicked() {
        actions.push(Action::Search(actions::ViolationSearchAction::StopSearch));
    }
}

fn show_violation(ui: &mut Ui, lab: &'static dyn Lab, violation: &FoundViolation) {
    let headline = guarantees::violation_headline(lab, violation.goal.guarantee_id(lab), &violation.sentence);
    widgets::verdict_heading(ui, Verdict::Violated, &headline);
    ui.label(theme::body_text(clause_to_sentence(&violation.sentence)));
}

fn is_program_outdated(state: &State, search: &ViolationSearch) -> bool {
    search.program().and_then(|text| state.tested_program(text)).is_some_and(|tested| !tested.is_current)
}

fn is_outdated(state: &State, search: &ViolationSearch) -> bool {
    is_program_outdated(state, search) || state.has_task_changed_since(search)
}

fn show_version(ui: &mut Ui, state: &State, search: &ViolationSearch) {
    if let Some(tested) = search.program().and_then(|text| state.tested_program(text)) {
        tested_program::show_version(ui, state, tested);
    }
}

/// Says so if the program or the settings have changed since `search` started. Returns whether they have.
fn show_if_out_of_date(
    ui: &mut Ui,
    state: &State,
    search: &ViolationSearch,
    actions: &mut Vec<Action>,
) -> bool {
    match search.program().and_then(|text| state.tested_program(text)) {
        Some(tested) if !tested.is_current => {
            if tested_program::show_out_of_date(ui, state, tested, "Test this version") {
                actions.push(Action::Search(actions::ViolationSearchAction::StartSearch));
            }
        }
        _ if state.has_task_changed_since(search) => {
            widgets::verdict_heading(ui, Verdict::Undecided, "Out of date");
            ui.label(theme::body_text("The settings have changed since the last search."));
        }
        _ => return false,
    }
    ui.add_space(spacing::STANDARD_GAP);
    true
}

fn show_search_result(ui: &mut Ui, state: &State, search: &ViolationSearch, actions: &mut Vec<Action>) {
    let is_outdated = show_if_out_of_date(ui, state, search, actions);
    match search.shown_failure(state.playback.run()) {
        // An old failure is still worth replaying, whereas an old pass says nothing.
        Some(failure) => show_failing_run(ui, state, search, failure, actions),
        None if is_outdated => {}
        None => show_no_violation_found(ui, state, search, actions),
    }
}

/// Says that the failure in `shown` is being shrunk, or offers the result if that is another run.
fn show_shrinking(ui: &mut Ui, search: &ViolationSearch, shown: &Run, actions: &mut Vec<Action>) {
    if search.is_running() {
        let text = ui.label(theme::secondary_text(ui, "Shrinking this failure to the fewest commands …"));
        ui.ctx().accesskit_node_builder(text.id, |node| node.set_live(eframe::egui::accesskit::Live::Polite));
        if Button::secondary("Stop").full_width().show(ui).clicked() {
            actions.push(Action::Search(actions::ViolationSearchAction::StopSearch));
        }
    } else if search.smallest_failing_run().is_some_and(|(smallest, ..)| smallest != shown) {
        ui.label(theme::secondary_text(ui, "Shrinking has found a simpler failing run."));
        if Button::secondary("Show the shrunk run").full_width().show(ui).clicked() {
            actions.push(Action::OpenShrunkRun);
        }
    }
}

fn show_failing_run(
    ui: &mut Ui,
    state: &State,
    search: &ViolationSearch,
    (run, violation, shrink_stats): (&Run, &FoundViolation, ShrinkStats),
    actions: &mut Vec<Action>,
) {
    show_violation(ui, run.lab(), violation);
    if !search.is_test() {
        ui.label(theme::muted_text(ui, violation.blame.describe_for_lab(run.lab())));
    }
    ui.add_space(spacing::STANDARD_GAP);
    if !is_outdated(state, search) {
        show_version(ui, state, search);
    }
    if let Some(changes) = failure_search::describe_changed_settings(search.base_run(), &run.parameters) {
        ui.label(theme::secondary_text(ui, changes));
    }
    show_shrinking(ui, search, run, actions);
    let current = with_program_of(state.playback.run(), run);
    if current != *run {
        let note = "An earlier version of your program failed like this. The same faults now run on the current one.";
        ui.label(theme::secondary_text(ui, note));
    }
    let here = *state.playback.run() == current;
    if here {
        super::verdict::show_story(ui, state, &clause_to_sentence(&violation.sentence), actions);
    }
    if state.program_text().is_some()
        && Button::secondary("Edit your program").full_width().show(ui).clicked()
    {
        actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
    }
    if here && Button::primary("Replay the failure").full_width().show(ui).clicked() {
        actions.push(Action::Search(actions::ViolationSearchAction::PlayFoundRun));
    }
    if !here && Button::primary("Show the failure").full_width().show(ui).clicked() {
        actions.push(Action::Search(actions::ViolationSearchAction::OpenFoundRun));
    }
    // Until it has been shrunk, a run may have hundreds of commands.
    if search.is_running() {
        return;
    }
    ui.add_space(spacing::STANDARD_GAP);
    if run.commands.is_empty() && run.chaos != sim::command::chaos::ChaosLevel::None {
        ui.label(theme::secondary_text(ui, "This run has random faults, and no commands."));
    } else if run.commands.is_empty() {
        ui.label(theme::secondary_text(
            ui,
            "No commands are needed. This seed triggers the failure by itself.",
        ));
    } else {
        widgets::heading(ui, 3, theme::heading_text("Steps to reproduce"));
        if shrink_stats.before > run.commands.len() {
            let text = format!(
                "The failing run was shrunk from {} to {}.",
                format_count_with_noun(shrink_stats.before as u64, "command"),
                run.commands.len()
            );
            ui.label(theme::secondary_text(ui, text));
        }
        if run.parameters.get_switch("load") {
            ui.label(theme::secondary_text(ui, "The clients also send requests by themselves."));
        }
    }
    let names = run.lab().names();
    for timed in &run.commands {
        if widgets::timed_event_row(
            ui,
            &timed.at.at.to_string(),
            &capitalized(&names.describe_command(&timed.command)),
        )
        .clicked()
        {
            actions.push(Action::Search(actions::ViolationSearchAction::OpenFoundRun));
            actions.push(Action::Seek(timed.at));
        }
        widgets::indented_label(
            ui,
            widgets::TIME_COLUMN_WIDTH,
            theme::mono_text(timed.command.to_string()).color(theme::palette(ui).soft),
        );
    }
    let violated = format!("“{}” is violated", goal_title_and_definition(run.lab(), violation.goal).0);
    if widgets::timed_event_row(ui, &violation.at.to_string(), &violated).clicked() {
        actions.push(Action::Search(actions::ViolationSearchAction::OpenFoundRun));
        actions.push(Action::Seek(RunPosition::end_of(violation.at)));
    }
    ui.add_space(spacing::STANDARD_GAP);
    if here && Button::secondary("Copy link to this failure").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
    if let Some(back) = branch_index_before_search(&state.playback).filter(|_| here)
        && Button::secondary("Back to my previous run").full_width().show(ui).clicked()
    {
        actions.push(Action::Edit(RunEdit::Branch(back)));
    }
    let stopped = if search.was_stopped() {
        " before you stopped the search, so a shorter failure may exist"
    } else {
        ""
    };
    ui.label(theme::secondary_text(ui, format!("{}{stopped}.", search.describe_progress())));
}

/// Returns the index of the timeline branch that the learner was viewing before the violation search opened the failing run that
/// it found. This is a guess: the last branch whose run differs from the open one.
fn branch_index_before_search(playback: &Playback) -> Option<usize> {
    let (here, run) = (playback.current_branch_index(), playback.run());
    let mut others = playback.branches().iter().enumerate();
    others.rfind(|(index, branch)| *index != here && branch.run != *run).map(|(index, _)| index)
}

/// Lists the settings that a search started from, because the open run may be a failure that has others.
fn describe_settings(run: &Run) -> String {
    let changed = run.parameters.non_default_assignments();
    match changed.is_empty() {
        true => "The search started from the default settings.".to_owned(),
        false => format!("The search started from {}.", join_as_prose_list(&changed)),
    }
}

/// Says that a search's runs have had no requests, and offers to turn on the background load if it is off.
fn show_missing_requests(ui: &mut Ui, search: &ViolationSearch, actions: &mut Vec<Action>) {
    let parameters = &search.base_run().parameters;
    let changed = parameters.non_default_assignments();
    let silencing =
        search.lab().quiet().iter().filter(|setting| changed.iter().any(|changed| changed == *setting));
    let resets = Vec::from_iter(silencing.filter_map(|setting| {
        let (_, spec) = parameters.find(setting.split_once('=')?.0).ok()?;
        Some(Action::Edit(RunEdit::Parameter(format!("{}={}", spec.id, spec.format_value(spec.default)))))
    }));

    let advice =
        if resets.is_empty() { "Check the clients in the settings." } else { "The background load is off." };
    ui.label(theme::body_text(format!(
        "No client has sent a request, so no response has been checked. {advice}"
    )));
    if !resets.is_empty()
        && Button::primary("Turn on the load and search again").full_width().show(ui).clicked()
    {
        actions.extend(resets);
        actions.push(Action::Search(actions::ViolationSearchAction::StartSearch));
    }
}

fn show_no_violation_found(ui: &mut Ui, state: &State, search: &ViolationSearch, actions: &mut Vec<Action>) {
    let progress = search.describe_progress();
    let (verdict, heading, text) = match (search.is_test(), search.outcome()) {
        (true, Some(TestOutcome::Passed)) => (
            Verdict::Holds,
            "Your program passed",
            format!("{progress}. That is strong evidence, but not a proof."),
        ),
        (true, Some(TestOutcome::Failed(failure))) => {
            (Verdict::Violated, "The goal is not met", clause_to_sentence(&failure.reason.to_string()))
        }
        (true, Some(TestOutcome::Undecided(reason))) => {
            (Verdict::Undecided, "Undecided", format!("No trial failed, but {reason}."))
        }
        (true, None) => (
            Verdict::Undecided,
            "The trials were stopped",
            format!("{progress}. Press “Test” to start again."),
        ),
        (false, _) if search.is_idle() => {
            widgets::verdict_heading(ui, Verdict::Undecided, "Nothing was tested");
            return show_missing_requests(ui, search, actions);
        }
        (false, _) if let Some(doubt) = search.doubt() => (
            Verdict::Undecided,
            "Undecided",
            format!("{progress}. The search may have missed a violation. {doubt}"),
        ),
        (false, _) if !search.has_passed() => (
            Verdict::Undecided,
            "The search was stopped",
            format!("{progress}. No run had violated {} by then.", search_goal_text(search)),
        ),
        (false, _) => (
            Verdict::Undecided,
            match search.goal() {
                SearchGoal::AnyViolation if search.allowed().is_some_and(|it| !it.anomalies.is_empty()) => {
                    "The guarantees that remain held"
                }
                SearchGoal::AnyViolation => "No violation found",
                _ => "No violation of that guarantee found",
            },
            format!(
                "{progress}. No run violated {}, but that does not prove that no run can.",
                search_goal_text(search)
            ),
        ),
    };
    widgets::verdict_heading(ui, verdict, heading);
    ui.label(theme::body_text(text));
    if let Some(allowed) = search.allowed() {
        run::on_demand::call(|| allowed::show_gaps(ui, allowed, search.base_run()));
    }
    show_version(ui, state, search);
    if !search.is_test() {
        ui.label(theme::secondary_text(ui, describe_settings(search.base_run())));
    }
    crate::panels::code::coverage::show_report(ui, state, actions);
    if let Some(coverage) = search.exhaustive_coverage() {
        CollapsingHeader::new(theme::secondary_text(ui, "What was tested exhaustively"))
            .show(ui, |ui| ui.label(theme::secondary_text(ui, coverage)));
    }
}
