//! The inspector: details of the selection, the faults that apply to it and its causes.

use actions::command::MenuCommand;
use actions::number_format::format_grouped_digits;
use actions::{Action, Selection, ValuesAction};
use drawing::canvas::nodes::role_with_article;
use drawing::shortcuts::shortcut_label;
use drawing::theme::{self, FontWeight, NodeRole, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Label, Popup, Rect, Sense, Stroke, Ui, vec2};
use run::Playback;
use run::debug::{self, Location, Root};
use sim::kit::capitalized;
use sim::names::NameKind;
use sim::rules::RuleFiring;
use sim::trace::timeline_data::{MessageArrow, RoleCategory, TimelineActorState, TimelineLane};
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, EventId, MessageId, RunPosition, TimelineData};
use state::State;
use state::workbench::faults::{self, FaultMenuItem};

use super::client::ClientRequestForm;
use super::fault_buttons::{show_fault_buttons, show_fault_preview};
use super::rules;
use crate::panels::debugger::values::messages::MessageFields;
use crate::panels::failures::{guarantees, verdict};

/// The state of the inspector. It caches the displayed chain of causes, which takes a pass over the trace to compute.
#[derive(Default)]
pub struct Inspector {
    cached_causal_chain: Option<(CausalChainCacheKey, Vec<run::ExplanationStep>)>,
    /// The protocol rules that fired in each step of the explanation in `cached_causal_chain`, in the same order as the steps.
    rule_firings_per_cause: Vec<Vec<RuleFiring>>,
    fired_rules: rules::RuleFiringsCache,
    request_form: ClientRequestForm,
    previous_selection: Selection,
    message_fields: MessageFields,
}

/// The cache key for the explanation of an event: `(event, run position)`.
/// The position is normally how far the run has been simulated. When explaining a deposed leader that still acts as leader, it is
/// the playback position, because the answer depends on the time shown.
type CausalChainCacheKey = (EventId, RunPosition);

impl Inspector {
    /// Shows the details of whatever is selected, such as an actor, a message or an event. If nothing is selected, describes the
    /// lab and lists its actors.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        self.scroll_to_new_selection(ui, &state.selection);
        match &state.selection {
            Selection::None if state.why.is_some() => {}
            Selection::None => {
                show_lab_summary(ui, state, actions);
                show_cluster_table(ui, state, actions);
                return;
            }
            Selection::Actor(actor) => match state.displayed_view().actor(*actor) {
                Some(actor) => show_actor_details(ui, state, actor, &mut self.request_form, actions),
                None => show_missing_selection_notice(ui),
            },
            Selection::Actors(selected_actors) => show_multi_selection(ui, state, selected_actors, actions),
            Selection::Link(from, to) => show_link_details(ui, state, *from, *to, actions),
            Selection::Message(id) => {
                show_message_details(ui, state, *id, actions);
                if state.can_debug() {
                    run::on_demand::call(|| self.message_fields.show(ui, state, *id, actions));
                }
            }
            Selection::Event(event) => show_event_details(ui, state, *event),
            Selection::Operation(id) => verdict::show_operation_details(ui, state, *id, actions),
            Selection::Violation(at) => show_violation_details(ui, state, *at, actions),
        }
        rules::show_fired_rules(ui, state, &mut self.fired_rules, actions);
        self.show_causal_chain(ui, state, actions);
    }

    fn scroll_to_new_selection(&mut self, ui: &Ui, selection: &Selection) {
        let keeps_position = match (&self.previous_selection, selection) {
            (old, new) if old == new => return,
            // The user may be comparing a field. A phone, however, has no other place for the actor's buttons.
            (Selection::Actor(_), Selection::Actor(_)) => !theme::is_touch_mode(ui),
            // The user may be following the chain of causes.
            (_, Selection::Event(_)) => true,
            _ => false,
        };
        if !keeps_position {
            ui.scroll_to_cursor_animation(Some(Align::Max), eframe::egui::style::ScrollAnimation::none());
        }
        self.previous_selection = selection.clone();
    }

    /// Shows the chain of causes that led to an event: the one in `state.why` or, failing that, the selected one. For a selected
    /// actor, the chain explains how the actor reached its current role or status.
    fn show_causal_chain(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let Some((question, event)) = why_question_for_selection(state) else { return };
        // The causes of a wrong result are seldom on the path of its request, so the failure's story answers instead.
        if is_evidence_selected(state) && state.story().is_some_and(|story| !story.story().steps.is_empty()) {
            widgets::full_width_separator(ui);
            ui.label(theme::heading_text(question));
            return verdict::show_story_without_heading(ui, state, "", actions);
        }
        // For an actor rather than an event, the answer refers to the current time.
        let actor = match &state.selection {
            Selection::Actor(actor) if state.why.is_none() => state.playback.view().actor(*actor),
            _ => None,
        };
        let is_stale = actor.is_some_and(|actor| actor.stale);
        let upto =
            if is_stale { state.playback.shown_moment() } else { state.playback.latest_simulated_moment() };
        let asked = (event, upto);
        if self.cached_causal_chain.as_ref().is_none_or(|(of, _)| *of != asked) {
            let steps = match actor {
                Some(actor) => state.playback.explain_role(actor.id, event),
                None => state.playback.explain_event(event),
            };
            if self.cached_causal_chain.as_ref().is_none_or(|(_, before)| *before != steps) {
                self.rule_firings_per_cause = state.playback.rules_explaining_steps(&steps);
            }
            self.cached_causal_chain = Some((asked, steps));
        }
        let Some((_, steps)) = &self.cached_causal_chain else { return };
        if steps.is_empty() {
            return;
        }
        widgets::full_width_separator(ui);
        ui.label(theme::heading_text(question));
        // The chain explains how the node became leader, but not why it still is.
        if let Some(actor) = actor
            && let Some(leads) = actor.fields.iter().find(|field| field.id == "leads")
        {
            ui.label(theme::body_text(format!("{} is still the leader because {}.", actor.id, leads.value)));
        }
        let (selected, cast) = (rules::selected_event(state), state.playback.actor_roles());
        // Where all nodes play the same part, naming it in every step would add nothing.
        let mut nodes = state.displayed_view().actors.iter().filter(|actor| actor.id.is_node());
        let parts_differ = nodes.any(|node| cast.kind_of(node.id) != cast.kind_of(ActorId::node(1)));
        for (index, step) in steps.iter().enumerate() {
            // Each later row is an earlier event, which may only have preceded this one on the same node.
            let after = if index == 0 { "" } else { "after " };
            let sentence = if parts_differ {
                cast.label_ids_with_actor_kinds(&step.sentence)
            } else {
                step.sentence.clone()
            };
            let row = widgets::timed_event_row(ui, &step.at.to_string(), &format!("{after}{sentence}"));
            let reasons = self.rule_firings_per_cause.get(index).map_or(&[][..], Vec::as_slice);
            let note = step.note.as_deref().filter(|_| reasons.is_empty());
            if row.on_hover_text(note.unwrap_or("Go to this event and show its causes")).clicked() {
                actions.push(Action::ShowEvent(step.event));
                actions.push(Action::OpenWhy(step.event));
            }
            // The selected event's own rules are shown in full above.
            for firing in reasons.iter().filter(|firing| Some(firing.event) != selected) {
                let reason = format!("{} {}.", firing.actor, firing.explanation);
                ui.add(Label::new(theme::secondary_text(ui, reason)).wrap());
            }
        }
        show_causally_related_event_counts(ui, state);
        ui.add_space(spacing::TIGHT_GAP);
        let button = Button::secondary("What if …")
            .tooltip("Rewind to just before one of these events and try something different")
            .show(ui);
        Popup::menu(&button).show(|ui| {
            ui.label(theme::secondary_text(ui, "Rewind to just before:"));
            for step in steps {
                if ui.button(step.sentence.as_str()).clicked() {
                    actions.push(Action::Seek(state.playback.position_before_event(step.event)));
                    ui.close();
                }
            }
        });
    }
}

/// Shows three counts for the event whose causes and effects are highlighted: the events that happened before it, those that it
/// could have affected, and those concurrent with it.
fn show_causally_related_event_counts(ui: &mut Ui, state: &State) {
    let Some(cone) = state.highlighted_causal_cone() else { return };
    let all = state.playback.trace().events.len() as u64;
    let (past, future) = (cone.causal_past().len(), cone.causal_future().len());
    let beside = all.saturating_sub(past + future + if cone.first == cone.last { 1 } else { 2 });
    let count = |events: u64| format_grouped_digits(i64::try_from(events).unwrap_or(i64::MAX));
    let told = format!(
        "Of the {} events so far, {} happened before this event and could have caused it, {} could have been \
         affected by it, and {} were concurrent with it.",
        count(all),
        count(past),
        count(future),
        count(beside)
    );
    ui.label(theme::secondary_text(ui, told));
}

/// Whether the selection is one of the operations that show the run's violation.
fn is_evidence_selected(state: &State) -> bool {
    let Selection::Operation(id) = &state.selection else { return false };
    let Some(harm) = state.playback.harm().filter(|_| state.why.is_none()) else { return false };
    harm.witnesses.contains(id)
        || state.playback.counterexample().is_some_and(|proof| proof.operations.contains(id))
}

/// Returns the question that the inspector answers for the selection, such as "Why is n1 down?", and the event whose causes
/// answer it. Returns `None` if there is nothing to explain.
fn why_question_for_selection(state: &State) -> Option<(String, EventId)> {
    if let Some(event) = state.why {
        return Some(("Why did this happen?".to_owned(), event));
    }
    let story = state.playback.timeline();
    match &state.selection {
        Selection::Actor(actor) => {
            let view = state.playback.view().actor(*actor)?;
            let band = story.state_period_at(*actor, state.playback.shown_moment().at)?;
            let what = match (view.status, view.role) {
                (ActorStatus::Down, _) => "down".to_owned(),
                (ActorStatus::Paused, _) => "paused".to_owned(),
                (_, Some(role))
                    if role.rank != RoleCategory::Client
                        && (view.stale || role_ever_changes(story, role.label)) =>
                {
                    let noun = role_with_article(state.lab().names(), role);
                    if view.stale { format!("still {noun}") } else { noun }
                }
                _ => return None,
            };
            Some((format!("Why is {actor} {what}?"), band.event))
        }
        Selection::Message(id) => Some(("Why was this message sent?".to_owned(), story.arrow(*id)?.sent_by)),
        Selection::Event(event) => Some(("Why did this happen?".to_owned(), *event)),
        Selection::Operation(id) => {
            let operation = story.operations.iter().find(|operation| operation.id == *id)?;
            Some(("Why did the client get this result?".to_owned(), operation.completed_by?))
        }
        Selection::Violation(at) => {
            let violation = state.playback.trace().violations.get(*at)?;
            Some(("How did this happen?".to_owned(), violation.event))
        }
        Selection::None | Selection::Actors(_) | Selection::Link(..) => None,
    }
}

/// Whether any node takes on or gives up this role during the run.
fn role_ever_changes(timeline: &TimelineData, role_label: &str) -> bool {
    let changes = |lane: &TimelineLane| {
        let mut has_role = lane.bands.iter().filter_map(|band| match band.state {
            TimelineActorState::Role(role) => Some(role.label == role_label),
            TimelineActorState::Up | TimelineActorState::Down | TimelineActorState::Paused => None,
        });
        has_role.next().is_some_and(|first| has_role.any(|later| later != first))
    };
    timeline.lanes.iter().any(changes)
}

fn show_missing_selection_notice(ui: &mut Ui) {
    ui.label(theme::muted_text(ui, "The selected item does not exist at this point in the run."));
}

/// Shows an actor's name inside a ring, with two lines of text beside it: `headline` above `subline`. A client gets a rounded
/// square instead of a ring.
fn show_actor_header(
    ui: &mut Ui,
    name: &str,
    role: NodeRole,
    is_client: bool,
    headline: &str,
    subline: &str,
) {
    let palette = theme::palette(ui);
    ui.horizontal(|ui| {
        let (rect, _) = ui.allocate_exact_size(vec2(32.0, 36.0), Sense::hover());
        let ring = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.role_colour(role));
        if is_client {
            let corner = eframe::egui::CornerRadius::same(8);
            let face = Rect::from_center_size(rect.center(), vec2(30.0, 30.0));
            ui.painter().rect_stroke(face, corner, ring, eframe::egui::StrokeKind::Inside);
        } else {
            ui.painter().circle_stroke(rect.center(), 15.0, ring);
        }
        let short: String = name.chars().take(4).collect();
        let galley = ui.painter().layout_no_wrap(
            short,
            theme::text_font(TextSize::Label, FontWeight::Semibold),
            palette.text,
        );
        ui.painter().galley(rect.center() - galley.size() / 2.0, galley, palette.text);
        ui.add_space(spacing::TIGHT_GAP);
        ui.vertical(|ui| {
            ui.spacing_mut().item_spacing.y = 2.0;
            ui.add(Label::new(theme::subtitle_text(headline)).wrap());
            if !subline.is_empty() {
                ui.add(Label::new(theme::secondary_text(ui, subline)).wrap());
            }
        });
    });
    ui.add_space(spacing::STANDARD_GAP);
}

fn role_for_styling(actor: &ActorView) -> NodeRole {
    match (actor.status, actor.role.map(|role| role.rank)) {
        (ActorStatus::Down | ActorStatus::NotStarted, _) => NodeRole::Down,
        (_, Some(RoleCategory::Leader)) => NodeRole::Leader,
        (_, Some(RoleCategory::Candidate)) => NodeRole::Candidate,
        _ => NodeRole::Follower,
    }
}

/// Returns the lab's one-line summary of an actor's state, such as `Leader of term 1`. Without one, returns the title of the
/// actor's role if the actor is up.
pub(super) fn actor_state_summary(playback: &Playback, actor: &ActorView) -> Option<String> {
    if !actor.headline.is_empty() {
        return Some(actor.headline.clone());
    }
    let role = actor.role.filter(|_| actor.status == ActorStatus::Up)?;
    Some(capitalized(&playback.lab().names().title(NameKind::Role, role.label)))
}

fn show_actor_details(
    ui: &mut Ui,
    state: &State,
    actor: &ActorView,
    form: &mut ClientRequestForm,
    actions: &mut Vec<Action>,
) {
    let name = state.actor_display_name(actor.id);
    let headline = actor_state_summary(&state.playback, actor).unwrap_or_else(|| name.clone());
    // A phone needs the height for the buttons, and its cluster names the actor's kind.
    if !theme::is_touch_mode(ui) {
        ui.label(theme::uppercase_label_text(ui, state.playback.actor_roles().kind_of(actor.id).name));
    }
    let result = super::client::visible_last_result(state, actor);
    let subline = result.as_ref().unwrap_or(&actor.subline);
    show_actor_header(ui, &name, role_for_styling(actor), actor.id.is_client(), &headline, subline);
    if let Some(aborted) = &actor.aborted {
        ui.label(theme::body_text(format!("This node shut itself down: {}", aborted.reason)));
    }
    // The available faults depend on the actor's true state, even when viewing from another node's point of view.
    show_fault_buttons(
        ui,
        state,
        state.playback.view().actor(actor.id).unwrap_or(actor),
        theme::is_touch_mode(ui),
        actions,
    );
    // A phone has no card, so its requests are sent from here.
    if theme::is_touch_mode(ui) {
        form.show_for_actor(ui, state, actor.id, actions);
    }
    show_fault_preview(ui, state);
    show_node_knowledge_toggle(ui, state, actor.id, actions);
    ui.add_space(spacing::STANDARD_GAP);
    if has_values_in_debugger(state, actor.id)
        && !state.is_debugging()
        && widgets::text_link(ui, "Show its values in the debugger").clicked()
    {
        actions.push(Action::Menu(MenuCommand::ToggleDebugger));
    }
    show_actor_fields(ui, state, actor, actions);
}

/// Whether `actor`'s state is a program's, which only the debugger can show whole.
pub(super) fn has_values_in_debugger(state: &State, actor: ActorId) -> bool {
    actor.is_node() && state.program_text().is_some() && state.can_debug()
}

/// Shows the button that switches between the view of the whole cluster and `actor`'s point of view, which shows only what that
/// actor could know. Shows nothing while another actor's point of view is active.
fn show_node_knowledge_toggle(ui: &mut Ui, state: &State, actor: ActorId, actions: &mut Vec<Action>) {
    let label = match state.point_of_view_actor() {
        None => format!("What can {} know?", state.actor_display_name(actor)),
        Some(of) if of == actor => "Show the whole cluster".to_owned(),
        Some(_) => return,
    };
    if Button::secondary(&label)
        .tooltip(MenuCommand::ToggleNodePointOfView.entry().tooltip)
        .full_width()
        .show(ui)
        .clicked()
    {
        actions.push(Action::Menu(MenuCommand::ToggleNodePointOfView));
    }
}

fn show_actor_fields(ui: &mut Ui, state: &State, actor: &ActorView, actions: &mut Vec<Action>) {
    let playback = &state.playback;
    let ask_history = |root, path| Action::from(ValuesAction::AskHistory(Location { root, path }));
    let fields = if has_values_in_debugger(state, actor.id) { &[][..] } else { &actor.fields };
    // The "leads" field is shown in the chain of causes instead.
    for field in fields.iter().filter(|field| field.id != "leads") {
        let id = field.id;
        let row = widgets::key_value_row(ui, field.name, &field.value).on_hover_ui(|ui| {
            ui.label(theme::mono_text(format!("field({}, {id})", actor.id)));
        });
        if state.can_debug() {
            if row.on_hover_text("Click to list its changes").clicked() {
                actions
                    .push(ask_history(Root::Inspector(actor.id), vec![debug::Key::Field(field.id.into())]));
            }
            continue;
        }
        if field.since.is_empty() {
            continue;
        }
        let since = (row.hovered() || row.clicked())
            .then(|| playback.when_actor_last_recorded_fact(actor.id, field.since))
            .flatten();
        let Some((at, event)) = since else { continue };
        if row.on_hover_text(format!("Last changed at {at}")).clicked() {
            actions.push(Action::ShowEvent(event));
            actions.push(Action::OpenWhy(event));
        }
    }
    if let Some((what, beside)) = &actor.waiting {
        widgets::plain_key_value_row(ui, what, beside);
    }
    let told_by_the_lab = actor.fields.iter().any(|field| field.id == "durable");
    if actor.id.is_node() && !told_by_the_lab {
        let durable = actor.written.saturating_sub(u64::from(actor.unsynced));
        let row = widgets::key_value_row(ui, "disk writes", &format!("{} ({durable} synced)", actor.written));
        if row.clicked() && state.can_debug() {
            actions.push(ask_history(Root::Disk(actor.id), Vec::new()));
        }
    }
    if let Some(told) = clock_error_text(actor) {
        widgets::plain_key_value_row(ui, "clock", &told);
    }
    if !actor.disk.is_empty() {
        widgets::plain_key_value_row(ui, "disk", &actor.disk);
    }
    if actor.slow > 1 {
        widgets::plain_key_value_row(ui, "slowdown", &format!("{}×", actor.slow));
    }
    if actor.queue > 0 {
        widgets::plain_key_value_row(ui, "queued events", &actor.queue.to_string());
    }
    if !actor.lies.is_empty() {
        widgets::plain_key_value_row(
            ui,
            "Byzantine behaviour",
            &playback.lab().names().title(NameKind::ByzantineBehaviour, &actor.lies),
        );
    }
}

/// Describes a clock's error, such as `12 ms ahead, 40 ppm fast`. Returns `None` for an accurate clock.
fn clock_error_text(actor: &ActorView) -> Option<String> {
    let mut words = Vec::new();
    if actor.clock_offset.unsigned_abs() >= 1_000_000 {
        let side = if actor.clock_offset > 0 { "ahead" } else { "behind" };
        words.push(format!("{} ms {side}", actor.clock_offset.unsigned_abs() / 1_000_000));
    }
    if actor.clock_drift != 0 {
        let side = if actor.clock_drift > 0 { "fast" } else { "slow" };
        words.push(format!("{} ppm {side}", actor.clock_drift.unsigned_abs() / 1_000));
    }
    (!words.is_empty()).then(|| words.join(", "))
}

pub(super) fn show_multi_selection(
    ui: &mut Ui,
    state: &State,
    selected_actors: &[ActorId],
    actions: &mut Vec<Action>,
) {
    let names: Vec<String> = selected_actors.iter().map(|actor| state.actor_display_name(*actor)).collect();
    widgets::heading(ui, 2, theme::title_text(names.join(", ")));
    ui.label(theme::secondary_text(ui, "These actions apply to all the selected nodes."));
    ui.add_space(spacing::STANDARD_GAP);
    for key in [
        MenuCommand::PartitionNodes,
        MenuCommand::CrashNode,
        MenuCommand::PauseNode,
        MenuCommand::SlowDownNode,
    ] {
        let response = widgets::shortcut_button(
            ui,
            key.entry().label,
            &shortcut_label(ui.ctx(), key),
            key.entry().tooltip,
        );
        if response.clicked() {
            actions.push(Action::Menu(key));
        } else if key == MenuCommand::PartitionNodes && response.hovered() {
            actions.push(Action::Preview(Some(faults::toggle_partition_command(
                selected_actors,
                state.playback.view(),
            ))));
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
    show_fault_preview(ui, state);
}

pub(super) fn show_link_details(
    ui: &mut Ui,
    state: &State,
    from: ActorId,
    to: ActorId,
    actions: &mut Vec<Action>,
) {
    widgets::heading(
        ui,
        2,
        theme::title_text(format!(
            "Link between {} and {}",
            state.actor_display_name(from),
            state.actor_display_name(to)
        )),
    );
    let between = |a: ActorId, b: ActorId| (a, b) == (from, to) || (b, a) == (from, to);
    let flights: Vec<_> =
        state.playback.view().in_flight.iter().filter(|flight| between(flight.from, flight.to)).collect();
    let told = match flights.len() {
        0 => "No messages in flight".to_owned(),
        1 => "1 message in flight".to_owned(),
        n => format!("{n} messages in flight"),
    };
    ui.label(theme::secondary_text(ui, told));
    ui.add_space(spacing::STANDARD_GAP);
    let partitions = state.playback.view().broken.iter().filter(|it| faults::separates(it, from, to));
    let repairs = partitions.map(|it| faults::FaultMenuItem {
        label: format!("Reconnect {}", it.text),
        command: it.mend.clone(),
    });
    show_command_buttons(ui, state, repairs.chain(faults::link_fault_menu(from, to)).collect(), actions);
    show_fault_preview(ui, state);
    for flight in flights {
        let row = widgets::timed_event_row(
            ui,
            &flight.sent.to_string(),
            &format!("{} to {}: {}", flight.from, flight.to, flight.label),
        );
        if row.clicked() {
            actions.push(Action::Select(Selection::Message(flight.id)));
        }
    }
}

/// Shows a full-width button for each of `choices` whose command can be applied to the run right now.
fn show_command_buttons(ui: &mut Ui, state: &State, choices: Vec<FaultMenuItem>, actions: &mut Vec<Action>) {
    for FaultMenuItem { label, command } in choices {
        if state.playback.validate_command(&command).is_err() || !state.offers_command(&command) {
            continue;
        }
        let response = Button::secondary(&label).full_width().show(ui);
        if response.clicked() {
            actions.push(Action::Do(command));
        } else if response.hovered() || response.has_focus() {
            actions.push(Action::Preview(Some(command)));
        }
    }
}

pub(super) fn show_message_details(ui: &mut Ui, state: &State, id: MessageId, actions: &mut Vec<Action>) {
    let story = state.playback.timeline();
    if let Some(flight) = state.playback.view().in_flight.iter().find(|flight| flight.id == id) {
        widgets::heading(ui, 2, theme::title_text(flight.label.as_str()));
        let held = if flight.held { ", held on the link" } else { "" };
        ui.label(theme::secondary_text(
            ui,
            format!("Sent from {} to {} at {}{held}", flight.from, flight.to, flight.sent),
        ));
        ui.label(theme::mono_text(flight.detail.as_str()));
        ui.add_space(spacing::STANDARD_GAP);
        show_command_buttons(ui, state, faults::message_fault_menu(flight, state.lab()), actions);
        if flight.from != flight.to && widgets::text_link(ui, "Select its link").clicked() {
            actions.push(Action::Select(Selection::Link(
                flight.from.min(flight.to),
                flight.from.max(flight.to),
            )));
        }
        show_message_type(ui, &state.playback, flight.kind);
        show_fault_preview(ui, state);
        return;
    }
    let Some(arrow) = story.arrow(id) else { return show_missing_selection_notice(ui) };
    let kind = story.kinds.get(usize::from(arrow.kind)).copied().unwrap_or("message");
    widgets::heading(
        ui,
        2,
        theme::title_text(capitalized(&state.lab().names().title(NameKind::Message, kind))),
    );
    ui.label(theme::secondary_text(ui, format!("From {} to {}", arrow.from, arrow.to)));
    ui.add_space(spacing::STANDARD_GAP);
    show_message_timing(ui, &state.playback, &arrow, actions);
}

/// Shows two rows for the message type `kind`: its display name, and the name to type for it in commands.
fn show_message_type(ui: &mut Ui, playback: &Playback, kind: &str) {
    let names = playback.lab().names();
    widgets::plain_key_value_row(ui, "message type", &names.title(NameKind::Message, kind));
    widgets::plain_key_value_row(ui, "name in commands", kind);
}

fn show_message_timing(ui: &mut Ui, playback: &Playback, arrow: &MessageArrow, actions: &mut Vec<Action>) {
    if widgets::key_value_row(ui, "sent", &arrow.sent.to_string()).clicked() {
        actions.push(Action::ShowEvent(arrow.sent_by));
    }
    let over = arrow.ended <= playback.shown_moment().at;
    let ended = if over { arrow.ended.to_string() } else { "in flight".to_owned() };
    let words = if over { arrow.end.description() } else { "status" };
    if widgets::key_value_row(ui, words, &ended).clicked() && over {
        actions.push(Action::ShowEvent(arrow.end_event));
        actions.push(Action::OpenWhy(arrow.end_event));
    }
}

fn show_event_details(ui: &mut Ui, state: &State, event: EventId) {
    let trace = state.playback.trace();
    let Some(record) = trace.event(event) else { return show_missing_selection_notice(ui) };
    let who = record.actor.map_or_else(|| "Cluster".to_owned(), |actor| state.actor_display_name(actor));
    widgets::heading(ui, 2, theme::title_text(format!("{who} at {}", record.at)));
    for fact in trace.facts.iter_for_event(event) {
        ui.label(theme::body_text(fact.sentence.to_string()));
    }
}

fn show_violation_details(ui: &mut Ui, state: &State, violation_index: usize, actions: &mut Vec<Action>) {
    let Some(violation) = state.playback.trace().violations.get(violation_index) else {
        return verdict::show_verdict_panel(ui, state, actions);
    };
    let name = state.lab().invariants().get(violation.invariant).map_or("", |invariant| invariant.name);
    let sentence = violation.sentence.to_string();
    widgets::verdict_heading(
        ui,
        actions::verdict::Verdict::Violated,
        &run::verdict::guarantees::violation_headline(state.lab(), name, &sentence),
    );
    ui.label(theme::body_text(guarantees::clause_to_sentence(&sentence)));
    let guarantee = run::verdict::guarantees::describe_violated(state.lab(), name, &sentence);
    ui.label(theme::secondary_text(
        ui,
        format!("This violates {}. {}", guarantee.title, guarantee.definition),
    ));
    ui.add_space(spacing::STANDARD_GAP);
    if Button::primary("Go to the violation").full_width().show(ui).clicked() {
        actions.push(Action::ShowEvent(violation.event));
    }
    crate::panels::failures::failure_forecast::show_failure_inevitability_analysis(ui, state, actions);
}

/// Shows the "About this lab" section, which introduces the lab to visitors such as those who arrive by link. It is hidden during
/// lessons, where it would give away answers.
fn show_lab_summary(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let summary = state.lab().about().summary;
    if state.lesson.is_none() && !summary.is_empty() {
        widgets::heading(ui, 3, theme::heading_text("About this lab"));
        ui.label(theme::secondary_text(ui, summary));
        rules::show_protocol_rules_links(ui, state, actions);
        if !state.things_to_try().is_empty() {
            widgets::heading(ui, 3, theme::heading_text("Things to try"));
            super::things_to_try::show_list(ui, state.things_to_try());
        }
        widgets::full_width_separator(ui);
    }
}

/// The width of the name column in the table that lists every actor, in points.
const NAME_COLUMN_WIDTH: f32 = 56.0;

/// Lists every actor in a table, as an accessible alternative to the canvas. Clicking a name selects the actor.
pub fn show_cluster_table(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    widgets::heading(ui, 3, theme::heading_text("Nodes and clients"));
    for actor in &state.displayed_view().actors {
        let name = state.actor_display_name(actor.id);
        let told = match &actor.waiting {
            Some((what, beside)) => format!("{what}, {beside}"),
            None => {
                actor_state_summary(&state.playback, actor).unwrap_or_else(|| capitalized(actor.status.id()))
            }
        };
        ui.horizontal(|ui| {
            let left = ui.cursor().left();
            if widgets::text_link(ui, &name).clicked() {
                actions.push(Action::Select(Selection::Actor(actor.id)));
            }
            ui.add_space((left + NAME_COLUMN_WIDTH - ui.cursor().left()).max(0.0));
            ui.add(Label::new(theme::secondary_text(ui, told)).wrap());
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::{Playback, Run};
    use state::storage::saved_state::SavedState;

    fn questions(lab: &str) -> Vec<String> {
        let mut state =
            State::new(Playback::new(Run::new(catalog::lab(lab).unwrap())), SavedState::default());
        state.playback.jump_to(RunPosition::end_of(sim::Time::millis(1_000)));
        let actors: Vec<ActorId> = state.playback.view().actors.iter().map(|actor| actor.id).collect();
        let ask = |actor| {
            state.selection = Selection::Actor(actor);
            why_question_for_selection(&state).map(|(text, _)| text)
        };
        actors.into_iter().filter_map(ask).collect()
    }

    #[test]
    fn only_roles_that_change_are_explained() {
        let raft = questions("raft");
        let count = |ending: &str| {
            raft.iter().filter(|text| text.starts_with("Why is n") && text.ends_with(ending)).count()
        };
        assert_eq!((count(" the leader?"), count(" a follower?")), (1, raft.len() - 1), "{raft:?}");
        assert_eq!(questions("percolator"), Vec::<String>::new());
    }
}
