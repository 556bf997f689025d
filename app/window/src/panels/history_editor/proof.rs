//! The chosen model's proof in words, with a key to what the figure shows.

use actions::Action;
use actions::HistoryEditorAction;
use drawing::theme::{self, FontWeight, TextSize};
use drawing::widgets;
use eframe::egui::accesskit::Live;
use eframe::egui::{RichText, Ui};
use lessons::history_editor::{Model, Proof, client_name};
use state::history_editor::editor::HistoryEditor;

use super::arrows::{self, Reason};
use super::models;

pub(super) fn show(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    let (verdict, word) = models::verdict(editor.proof());
    let verb = if editor.proof().holds() == Some(true) { "" } else { "is " };
    let heading = format!("{} {verb}{word}", sim::kit::capitalized(editor.model.noun()));
    let heading = widgets::verdict_heading(ui, verdict, &heading);
    ui.ctx().accesskit_node_builder(heading.id, |node| node.set_live(Live::Polite));

    let font = theme::text_font(TextSize::Subtitle, FontWeight::Regular);
    ui.label(RichText::new(sentence(editor)).font(font).line_height(Some(TextSize::Subtitle.line_height())));

    show_client_switch(ui, editor, actions);
    ui.label(theme::muted_text(
        ui,
        format!("The model requires that {}. {}", editor.model.rule(), key(editor)),
    ));
}

fn sentence(editor: &HistoryEditor) -> String {
    let operations = editor.history().operations();
    let steps = arrows::numbered_operations(editor)
        .into_iter()
        .map(|index| operations[index].describe().replace(' ', "\u{a0}"));
    let order = Vec::from_iter(steps).join(", ");

    match (editor.proof(), editor.client_order()) {
        (Proof::Refutation { reason, .. } | Proof::Undecided(reason), _) => reason.clone(),
        _ if operations.iter().all(|operation| operation.is_write()) => {
            "There are no reads, so nothing can contradict the model.".to_owned()
        }
        (Proof::NoOffendingRead, _) => "No client's reads break the rule.".to_owned(),
        (_, Some((client, _))) => {
            format!("This order explains what {} reads: {order}.", client_name(*client))
        }
        _ => format!("In this order, every read returns the latest write: {order}."),
    }
}

/// What the numbers and arrows in the figure mean.
fn key(editor: &HistoryEditor) -> String {
    let numbers = match editor.proof() {
        Proof::Points(_) => Some("The numbered dots are those instants."),
        Proof::Order(_) => Some("The numbers give that order, which may ignore real time."),
        Proof::ClientOrders(_) => Some("Different clients may see different orders."),
        _ => None,
    };
    if let Some(numbers) = numbers {
        return numbers.to_owned();
    }

    let order = match editor.model {
        Model::Linearizable => "A dashed arrow shows the order in real time.",
        _ => "A dashed arrow shows a client's own order.",
    };
    let meanings = [
        (Reason::ReadsFrom, "A solid arrow leads from a write to a read of its value."),
        (Reason::ModelOrder, order),
        (Reason::MissedWrite, "A dotted arrow leads from a read to a write that it misses."),
    ];
    let arrows = arrows::arrows(editor);
    let shown = meanings.into_iter().filter(|(reason, _)| arrows.iter().any(|arrow| arrow.reason == *reason));
    Vec::from_iter(shown.map(|(_, meaning)| meaning)).join(" ")
}

/// Chooses whose order the proof of causal consistency shows.
fn show_client_switch(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    let (Proof::ClientOrders(orders), Some(shown)) = (editor.proof(), editor.client_order()) else { return };
    if orders.len() < 2 {
        return;
    }

    let labels = Vec::from_iter(orders.iter().map(|(client, _)| format!("{}'s order", client_name(*client))));
    let labels = Vec::from_iter(labels.iter().map(String::as_str));
    let selected = orders.iter().position(|order| order == shown).unwrap_or(0);
    if let Some(position) = widgets::segmented_control(ui, &labels, selected) {
        actions.push(HistoryEditorAction::ChooseClient(orders[position].0).into());
    }
}
