//! The verdict panel. From top to bottom, it shows a one-sentence summary, a diagram of the smallest proof, the story of the
//! failure, buttons and the list of guarantees.

use actions::command::MenuCommand;
use actions::verdict::Verdict;
use actions::{Action, Selection};
use check::names::Guarantee;
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{CornerRadius, Frame, Margin, Response, Sense, Stroke, StrokeKind, Ui, pos2, vec2};
use run::Playback;
use run::verdict::live_checker::CounterexampleOperation;
use run::{Counterexample, LiveVerdict};
use sim::kit::{capitalized, join_as_prose_list};
use sim::trace::timeline_data::OperationOutcome;
use sim::view::ActorStatus;
use sim::{EventId, OperationId, RunPosition};
use state::State;
use state::failures::headline::{HeadlineSubject, VerdictHeadline, unchecked_reason};

use super::guarantees::{self, clause_to_sentence};
use super::story;

/// Shows the verdict panel: the run's verdict, any counterexample and the list of guarantees.
pub fn show_verdict_panel(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    show_verdict_and_counterexample(ui, state, actions);
    widgets::full_width_separator(ui);
    guarantees::show_guarantee_list(ui, &state.playback, actions);
}

/// Shows the run's verdict and, if there is one, the counterexample. Unlike the full verdict panel, it omits the list of
/// guarantees.
pub(super) fn show_verdict_and_counterexample(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if super::requirement::show(ui, state, actions) {
        return;
    }
    let target = state.puzzle_target_headline();
    let may_lead_with_history = target.is_none() && lab_guarantees_checked_consistency(&state.playback);
    let headline = target.unwrap_or_else(|| VerdictHeadline::for_playback(&state.playback));
    let breach = violation_details_for(&state.playback, headline.about);
    match (state.playback.first_checked_guarantee_verdict(), breach) {
        // The proof from the clients' history is more informative than the name of a violated guarantee.
        (LiveVerdict::Broken { at, event, .. }, breach) if breach.is_none() || may_lead_with_history => {
            let moment = state.playback.position_after_event(*event).unwrap_or(RunPosition::end_of(*at));
            show_consistency_violation(ui, state, &headline, moment, actions);
        }
        (_, Some(breach)) => show_invariant_violation(ui, state, &headline, &breach, actions),
        _ => {
            show_verdict_summary(ui, state);
            ui.add_space(spacing::STANDARD_GAP);
            show_story(ui, state, "", actions);
            if state.unsolved_puzzle().is_none()
                && Button::secondary("Break it for me").full_width().show(ui).clicked()
            {
                actions.extend(actions::BREAK_IT);
            }
        }
    }
}

/// Inserts each actor's kind before its ID in `text`, so that "n1" becomes "broker n1". Also capitalises the first letter of the
/// text. In beginner mode, returns `text` unchanged.
fn prefix_actor_ids_with_roles(state: &State, text: &str) -> String {
    if state.is_beginner_mode() {
        text.to_owned()
    } else {
        capitalized(&state.playback.actor_roles().label_ids_with_actor_kinds(text))
    }
}

/// Whether the lab guarantees the consistency model that the history is checked against.
fn lab_guarantees_checked_consistency(playback: &Playback) -> bool {
    playback.first_checked_guarantee_claim_status().1
}

/// A violated guarantee or invariant: its name, the violating event and a description.
struct ViolationDetails {
    violating_event: EventId,
    description: String,
}

/// Looks up the violation of the guarantee or invariant that `subject` names. Returns `None` if it has not been violated, or if
/// `subject` is something else, such as an outage.
fn violation_details_for(playback: &Playback, subject: HeadlineSubject) -> Option<ViolationDetails> {
    match subject {
        HeadlineSubject::Guarantee(guarantee_id) => {
            let status =
                playback.guarantee_statuses().iter().find(|status| status.guarantee == guarantee_id)?;
            let breach = status.broken.as_ref()?;
            Some(ViolationDetails { violating_event: breach.event, description: breach.sentence.clone() })
        }
        HeadlineSubject::Invariant(guarantee_id) => {
            let standings = playback.invariant_statuses();
            let (_, standing) =
                standings.into_iter().find(|(invariant, _)| invariant.name == guarantee_id)?;
            let (violating_event, _, sentence) = standing.broken?;
            Some(ViolationDetails { violating_event, description: sentence.to_string() })
        }
        HeadlineSubject::HistoryCheck | HeadlineSubject::Unavailability | HeadlineSubject::NoViolation => {
            None
        }
    }
}

/// Creates the button for the verdict panel's main action. It has the primary style, except during a lesson, which has its own
/// primary button.
fn primary_button_unless_in_lesson<'a>(state: &State, label: &'a str) -> Button<'a> {
    if state.lesson.is_some() { Button::secondary(label) } else { Button::primary(label) }
}

/// Shows a violated invariant or guarantee, with a description and a button that jumps to the violating event. The verdict panel
/// uses this when it shows no counterexample made of client operations.
fn show_invariant_violation(
    ui: &mut Ui,
    state: &State,
    headline: &VerdictHeadline,
    violation: &ViolationDetails,
    actions: &mut Vec<Action>,
) {
    widgets::verdict_heading(ui, headline.verdict, &headline.words);
    ui.add_space(spacing::TIGHT_GAP);
    let sentence = prefix_actor_ids_with_roles(state, &clause_to_sentence(&violation.description));
    ui.label(theme::body_text(&sentence));
    ui.add_space(spacing::STANDARD_GAP);
    show_story(ui, state, &sentence, actions);
    if primary_button_unless_in_lesson(state, "Go to the violation").full_width().show(ui).clicked() {
        actions.push(Action::ShowEvent(violation.violating_event));
        actions.push(Action::OpenWhy(violation.violating_event));
    }
    if Button::secondary("Copy link to this failure").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
    super::failure_forecast::show_failure_inevitability_analysis(ui, state, actions);
}

/// Shows a headline and a short explanation for the run's most serious verdict so far, such as a violation or an outage.
pub fn show_verdict_summary(ui: &mut Ui, state: &State) {
    let headline = VerdictHeadline::for_playback(&state.playback);
    widgets::verdict_heading(ui, headline.verdict, &headline.words);
    let explanation = match (headline.about, state.playback.first_checked_guarantee_verdict()) {
        (HeadlineSubject::Unavailability, _) => describe_service_outage(state),
        (HeadlineSubject::NoViolation, _) => unchecked_reason(&state.playback)
            .unwrap_or("None of the guarantees that apply to this run has been violated so far.")
            .to_owned(),
        (about @ (HeadlineSubject::Guarantee(_) | HeadlineSubject::Invariant(_)), _) => {
            violation_details_for(&state.playback, about).map(|violation| clause_to_sentence(&violation.description)).unwrap_or_default()
        }
        (HeadlineSubject::HistoryCheck, LiveVerdict::Holds { answered: completed_count, open: pending_count }) => {
            let kept = match state.playback.first_checked_guarantee_claim_status().0 {
                Guarantee::Linearizable | Guarantee::Sequential => describe_consistent_history(*completed_count),
                _ => no_violation_text(*completed_count),
            };
            format!("{kept} {}", pending_requests_text(*pending_count))
        }
        (HeadlineSubject::HistoryCheck, LiveVerdict::Broken { .. }) => return,
        (HeadlineSubject::HistoryCheck, LiveVerdict::NotDecided { .. }) => match state.playback.uncheckable_history_reason() {
            Some(why) => why,
            None => "The checker is still working. Each request with an unknown outcome makes the check take longer.".to_owned(),
        },
    };
    ui.label(theme::secondary_text(ui, prefix_actor_ids_with_roles(state, explanation.trim_end())));
}

/// Describes an outage: which clients are waiting, since when, and how many nodes are down.
fn describe_service_outage(state: &State) -> String {
    let Some(unserved) = state.playback.current_outage() else {
        let churn = state.playback.harm().filter(|harm| harm.guarantee().is_none());
        let no_quorum = "Writes need a quorum of nodes that are running and can reach each other.";
        return churn.map_or(no_quorum, |harm| &harm.sentence).to_owned();
    };
    let names: Vec<String> =
        unserved.clients.iter().map(|client| state.actor_display_name(*client)).collect();
    let clients_are = match &names[..] {
        [one] if one != "you" => format!("{one} is"),
        names if names.len() < 5 => format!("{} are", join_as_prose_list(names)),
        names => format!("{} clients are", names.len()),
    };
    let no_progress =
        if unserved.only_writes { "No write has been acknowledged" } else { "No request has completed" };
    let nodes = || state.playback.view().actors.iter().filter(|actor| actor.id.is_node());
    let down = nodes().filter(|actor| actor.status == ActorStatus::Down).count();
    let down = match down {
        0 => String::new(),
        down => {
            format!(" {down} of {} nodes {} down.", nodes().count(), if down == 1 { "is" } else { "are" })
        }
    };
    format!("{no_progress} since {time}, and {clients_are} still waiting.{down}", time = unserved.since)
}

fn describe_consistent_history(completed_count: u64) -> String {
    match completed_count {
        0 => "No operation has completed yet.".to_owned(),
        1 => "One operation has completed.".to_owned(),
        n => format!("The {n} completed operations can be arranged in a single valid order."),
    }
}

fn no_violation_text(completed_count: u64) -> String {
    match completed_count {
        0 | 1 => describe_consistent_history(completed_count),
        n => format!("None of the {n} completed operations violates this guarantee."),
    }
}

fn pending_requests_text(pending_count: u64) -> String {
    match pending_count {
        0 => String::new(),
        1 => "One request has had no response.".to_owned(),
        n => format!("{n} requests have had no response."),
    }
}

fn show_consistency_violation(
    ui: &mut Ui,
    state: &State,
    headline: &VerdictHeadline,
    violated_at: RunPosition,
    actions: &mut Vec<Action>,
) {
    widgets::verdict_heading(ui, headline.verdict, &headline.words);
    ui.add_space(spacing::TIGHT_GAP);
    match state.playback.counterexample() {
        Some(evidence) => {
            ui.label(theme::body_text(prefix_actor_ids_with_roles(state, &evidence.headline)));
            ui.add_space(spacing::STANDARD_GAP);
            show_counterexample(ui, &state.playback, evidence, actions);
        }
        None => {
            ui.label(theme::body_text(
                "The responses that clients received violate this guarantee. Looking for the smallest proof …",
            ));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
    show_story(ui, state, state.playback.counterexample().map_or("", |evidence| &evidence.headline), actions);
    if primary_button_unless_in_lesson(state, "Go to the violation").full_width().show(ui).clicked() {
        actions.push(Action::Seek(violated_at));
    }
    if Button::secondary("Copy link to this failure").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
    super::failure_forecast::show_failure_inevitability_analysis(ui, state, actions);
    if Button::secondary("Rewind to before the failure").full_width().show(ui).clicked() {
        let story = state.story().map(|builder| builder.story()).filter(|story| story.smaller_run.is_none());
        let first = story.and_then(|story| story.steps.first()).map_or(0, |step| step.at.0);
        actions.push(Action::Seek(RunPosition::end_of(sim::Time(first.saturating_sub(1)))));
    }
}

/// Shows the story of the run's failure, if it has one, without its headline if that would repeat the sentence `above`.
pub(super) fn show_story(ui: &mut Ui, state: &State, above: &str, actions: &mut Vec<Action>) {
    let Some(builder) = state.story() else { return };
    let is_ahead = state.playback.shown_moment().at < builder.harm().at;
    ui.label(theme::heading_text(if is_ahead { "How this run will fail" } else { "How did this happen?" }));
    crate::panels::debugger::failure::show_debug_button(ui, state, actions);
    show_story_without_heading(ui, state, above, actions);
}

pub(in crate::panels) fn show_story_without_heading(
    ui: &mut Ui,
    state: &State,
    above: &str,
    actions: &mut Vec<Action>,
) {
    let Some(builder) = state.story() else { return };
    let show_trail_starts = |ui: &mut Ui, actions: &mut Vec<Action>| {
        crate::panels::debugger::origin::show_trail_starts(ui, state, &builder.harm().witnesses, actions)
    };
    // The headline alone can fill the debugger's pane, and the steps often fill any other.
    if state.is_debugging() {
        show_trail_starts(ui, actions);
    }
    let headline = &builder.story().headline;
    if !above.starts_with(headline) && !prefix_actor_ids_with_roles(state, above).starts_with(headline) {
        ui.label(theme::body_text(headline));
    }
    if !state.is_debugging() {
        show_trail_starts(ui, actions);
    }
    super::hints::show_hints(ui, state, actions);
    story::show_steps(ui, state, builder, actions);
    story::show_conclusions(ui, builder);
    story::show_fix_button(ui, state, builder, actions);
    story::show_copy_button(ui, builder, actions);
}

/// Shows the counterexample's operations as boxes, in invocation order. If each operation completed before the next began, lines
/// join the boxes to show that they form a sequence.
fn show_counterexample(
    ui: &mut Ui,
    playback: &Playback,
    evidence: &Counterexample,
    actions: &mut Vec<Action>,
) {
    let proof = &evidence.proof;
    theme::verdict_frame(ui, Verdict::Violated).inner_margin(Margin::symmetric(8, 12)).show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        ui.label(theme::secondary_text(ui, evidence.counted.as_str()));
        let in_turn = proof.windows(2).all(|pair| pair[0].answered.is_some_and(|at| at <= pair[1].invoked));
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing.x = if in_turn { 0.0 } else { spacing::STANDARD_GAP };
            for (at, operation) in proof.iter().enumerate() {
                if at > 0 && in_turn {
                    let (rect, _) = ui.allocate_exact_size(
                        vec2(spacing::STANDARD_GAP, spacing::ROW_HEIGHT),
                        Sense::hover(),
                    );
                    let line = Stroke::new(spacing::LINE_WIDTH, theme::palette(ui).broken);
                    ui.painter().hline(rect.x_range(), rect.center().y, line);
                }
                if show_counterexample_operation_box(
                    ui,
                    operation,
                    counterexample_operation_label(playback, operation),
                )
                .clicked()
                {
                    actions.push(Action::Select(Selection::Operation(operation.operation)));
                    actions.push(Action::Seek(RunPosition::end_of(
                        operation.answered.unwrap_or(operation.invoked),
                    )));
                }
            }
        });
        if let Some(between) = &evidence.between {
            ui.label(theme::secondary_text(ui, between.as_str()));
        }
        for line in &evidence.lines {
            ui.label(theme::body_text(line.as_str()));
        }
    });
}

/// Returns the label of an operation in the counterexample diagram. For a transaction, the client and the request are appended to
/// the checker's name for it, such as `T1`, so that the user can find it on the timeline.
fn counterexample_operation_label(playback: &Playback, proof: &CounterexampleOperation) -> String {
    match run::format::history::find_operation(playback.trace(), proof.operation) {
        Some(operation) if operation.function == "txn" && proof.label.starts_with('T') => {
            let refused = if operation.outcome == OperationOutcome::Failed { ", failed" } else { "" };
            format!("{} ({}: {}{refused})", proof.label, proof.client, operation.label)
        }
        _ => proof.label.clone(),
    }
}

fn show_counterexample_operation_box(
    ui: &mut Ui,
    operation: &CounterexampleOperation,
    label: String,
) -> Response {
    let palette = theme::palette(ui);
    let widest = ui.max_rect().width() - 10.0;
    let galley = ui.painter().layout(label, theme::mono_font(TextSize::Small), palette.text, widest);
    let (rect, response) = ui.allocate_exact_size(galley.size() + vec2(10.0, 10.0), Sense::click());
    let spoken = format!("{} {}", operation.client, operation.label);
    response.widget_info(|| eframe::egui::WidgetInfo::labeled(eframe::egui::Role::Button, true, &spoken));
    let line = Stroke::new(spacing::LINE_WIDTH, palette.broken);
    ui.painter().rect(rect, CornerRadius::same(4), palette.broken_background, line, StrokeKind::Inside);
    ui.painter().galley(
        pos2(rect.left() + 5.0, rect.center().y - galley.size().y / 2.0),
        galley,
        palette.text,
    );
    let when = match operation.answered {
        Some(at) => format!("Sent by {} at {}, completed at {at}", operation.client, operation.invoked),
        None => {
            format!("Sent by {} at {}, no response before the violation", operation.client, operation.invoked)
        }
    };
    response.on_hover_text(when)
}

/// An operation's outcome as the inspector shows it.
pub(in crate::panels) fn outcome_text(outcome: OperationOutcome) -> &'static str {
    match outcome {
        OperationOutcome::Pending => "pending",
        OperationOutcome::Ok => "succeeded",
        OperationOutcome::Failed => "failed",
        OperationOutcome::Unknown => "unknown",
    }
}

/// Shows the details of the selected operation.
pub fn show_operation_details(ui: &mut Ui, state: &State, id: OperationId, actions: &mut Vec<Action>) {
    let Some(operation) = state.playback.timeline().operations.iter().find(|operation| operation.id == id)
    else {
        ui.label(theme::muted_text(ui, "This operation does not occur on this branch."));
        return;
    };
    widgets::heading(ui, 2, theme::title_text(operation.result_label()));
    let explanation = match (operation.completed, operation.answered_by) {
        (Some(at), Some(by)) => {
            format!(
                "{} sent the request at {}, and the response from {by} arrived at {at}.",
                operation.client, operation.invoked
            )
        }
        (Some(at), None) => {
            format!("{} sent the request at {} and gave up at {at}.", operation.client, operation.invoked)
        }
        (None, _) => {
            format!("{} sent the request at {} and is still waiting.", operation.client, operation.invoked)
        }
    };
    ui.label(theme::secondary_text(ui, prefix_actor_ids_with_roles(state, &explanation)));
    if let Some(fate) = run::on_demand::call(|| state.describe_fate_of(operation)) {
        ui.label(theme::body_text(fate));
    }
    ui.add_space(spacing::STANDARD_GAP);
    Frame::new().show(ui, |ui| {
        widgets::key_value_row(ui, "outcome", outcome_text(operation.outcome));
        if widgets::key_value_row(ui, "invoked", &operation.invoked.to_string()).clicked() {
            actions.push(Action::ShowEvent(operation.invoked_by));
        }
        if let (Some(at), Some(event)) = (operation.completed, operation.completed_by)
            && widgets::key_value_row(ui, "completed", &at.to_string()).clicked()
        {
            actions.push(Action::ShowEvent(event));
            actions.push(Action::OpenWhy(event));
        }
    });
}
