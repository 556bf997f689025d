//! The verdict, told in this order: what happened, in one sentence; the smallest proof as a drawing; how it could happen,
//! as moments one can jump to; what to do; which promises are left.

use check::names::Guarantee;
use eframe::egui::{
    CollapsingHeader, CornerRadius, Frame, Margin, Response, Sense, Stroke, StrokeKind, Ui, pos2, vec2,
};
use run::judge::Proof;
use run::promises::{Due, Promise};
use run::{Blame, Evidence, LiveVerdict};
use sim::lab::{Invariant, Mode, Standing};
use sim::story::Outcome;
use sim::view::Status;
use sim::{EventId, Moment, OperationId};

use crate::action::{Action, Selection};
use crate::command::Command as Key;
use crate::state::State;
use crate::state::headline::{About, Headline};
use crate::theme::{self, Size, Verdict, space};
use crate::widgets::{self, Button};
use crate::words::{capital, rounded};

/// The whole panel.
pub fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let headline = Headline::of(&state.playback);
    let breach = breach_of(state, headline.about);
    match (state.playback.verdict(), breach) {
        // The proof of what clients were told says more than that one promise or another is broken by it.
        (LiveVerdict::Broken { at, event, .. }, breach) if breach.is_none() || is_promised(state) => {
            let moment = state.playback.moment_of(*event).unwrap_or(Moment::end_of(*at));
            broken_ui(ui, state, &headline, moment, actions);
        }
        (_, Some(breach)) => breach_ui(ui, state, &headline, &breach, actions),
        _ => {
            summary_ui(ui, state);
            ui.add_space(space::GAP);
            if Button::secondary("Break it for me").wide().show(ui).clicked() {
                actions.push(Action::Window(Key::BreakIt));
            }
        }
    }
    widgets::hairline_across(ui);
    promises_ui(ui, state, actions);
}

/// Whether the lab promises the guarantee that the verdict on the history is about.
fn is_promised(state: &State) -> bool {
    state.playback.judged().1
}

/// Something that broke: what it is called, where, and how.
struct Broke {
    name: &'static str,
    event: EventId,
    sentence: String,
}

/// How that broke which a headline is about, where it is a guarantee or an invariant.
fn breach_of(state: &State, about: About) -> Option<Broke> {
    match about {
        About::Guarantee(name) => {
            let promise = state.playback.promises().iter().find(|promise| promise.guarantee == name)?;
            let breach = promise.broken.as_ref()?;
            Some(Broke { name, event: breach.event, sentence: breach.sentence.clone() })
        }
        About::Invariant(name) => {
            let standings = state.playback.standings();
            let (_, standing) = standings.into_iter().find(|(invariant, _)| invariant.name == name)?;
            let (event, _, sentence) = standing.broken?;
            Some(Broke { name, event, sentence: sentence.to_string() })
        }
        About::History | About::Service | About::Promises => None,
    }
}

/// The first thing to do here; beside a lesson that has the one thing to do, it is one of several.
fn main_button<'a>(state: &State, words: &'a str) -> Button<'a> {
    if state.lesson.is_some() { Button::secondary(words) } else { Button::primary(words) }
}

/// How a promise broke that is no matter of a history.
fn breach_ui(ui: &mut Ui, state: &State, headline: &Headline, broke: &Broke, actions: &mut Vec<Action>) {
    widgets::verdict_line(ui, headline.verdict, &headline.words);
    ui.add_space(space::TIGHT);
    ui.label(theme::text(rounded(&broke.sentence)));
    ui.add_space(space::GAP);
    let blame = state.playback.blame(broke.name);
    if blame != Blame::Held {
        ui.label(theme::soft(ui, blame.sentence()));
        ui.add_space(space::GAP);
    }
    if main_button(state, "Show me the moment").wide().show(ui).clicked() {
        actions.push(Action::ShowEvent(broke.event));
        actions.push(Action::OpenWhy(broke.event));
    }
    if Button::secondary("Copy link to this failure").wide().show(ui).clicked() {
        actions.push(Action::Window(Key::CopyLink));
    }
    super::futures::show(ui, state, actions);
}

/// The worst thing that is true now in a line and a sentence, under what is selected.
pub fn summary_ui(ui: &mut Ui, state: &State) {
    let headline = Headline::of(&state.playback);
    widgets::verdict_line(ui, headline.verdict, &headline.words);
    let told = match (headline.about, state.playback.verdict()) {
        (About::Service, _) => served_words(state),
        (About::Promises, _) => {
            "Each of the promises below is watched as the run goes on; none is broken.".to_owned()
        }
        (about @ (About::Guarantee(_) | About::Invariant(_)), _) => {
            breach_of(state, about).map(|broke| broke.sentence).unwrap_or_default()
        }
        (About::History, LiveVerdict::Holds { answered, open }) => {
            let kept = match state.playback.judged().0 {
                Guarantee::Linearizable | Guarantee::Sequential => fit_one_order(*answered),
                _ => keep_it(*answered),
            };
            format!("{kept} {}", still_open(*open))
        }
        (About::History, LiveVerdict::Broken { .. }) => return,
        (About::History, LiveVerdict::NotDecided { .. }) => match state.playback.undecidable() {
            Some(why) => why,
            None => "The search goes on; it grows with every request whose fate is unknown.".to_owned(),
        },
    };
    ui.label(theme::secondary(ui, told.trim_end()));
}

/// Who waits, since when, and how many nodes are down.
fn served_words(state: &State) -> String {
    let Some(unserved) = state.playback.unserved() else {
        return "For that a majority of the nodes must run, and be able to talk.".to_owned();
    };
    let names: Vec<String> = unserved.clients.iter().map(|client| state.name_of(*client)).collect();
    let who = match &names[..] {
        [one] => format!("{one} waits"),
        [first, second] => format!("{first} and {second} wait"),
        [first, .., last] if names.len() < 5 => {
            format!("{first}, {} and {last} wait", names[1..names.len() - 1].join(", "))
        }
        _ => format!("{} clients wait", names.len()),
    };
    let what = if unserved.only_writes { "No write has been answered" } else { "Nobody has been answered" };
    let nodes = || state.playback.view().actors.iter().filter(|actor| actor.id.is_node());
    let down = nodes().filter(|actor| actor.status == Status::Down).count();
    let down = match down {
        0 => String::new(),
        down => {
            format!(" {down} of {} nodes {} down.", nodes().count(), if down == 1 { "is" } else { "are" })
        }
    };
    format!("{what} since {}, and {who}.{down}", unserved.since)
}

fn fit_one_order(answered: u64) -> String {
    match answered {
        0 => "No operation has been answered yet.".to_owned(),
        1 => "One operation has been answered.".to_owned(),
        n => format!("The {n} answered operations fit one order."),
    }
}

fn keep_it(answered: u64) -> String {
    match answered {
        0 | 1 => fit_one_order(answered),
        n => format!("None of the {n} answers speaks against it."),
    }
}

fn still_open(open: u64) -> String {
    match open {
        0 => String::new(),
        1 => "One request has no answer.".to_owned(),
        n => format!("{n} requests have no answer."),
    }
}

fn broken_ui(ui: &mut Ui, state: &State, headline: &Headline, at: Moment, actions: &mut Vec<Action>) {
    widgets::verdict_line(ui, headline.verdict, &headline.words);
    ui.add_space(space::TIGHT);
    match state.playback.evidence() {
        Some(evidence) => {
            ui.label(theme::text(evidence.headline.as_str()));
            ui.add_space(space::GAP);
            proof_ui(ui, state, evidence, actions);
            ui.add_space(space::GAP);
            moments_ui(ui, evidence, actions);
        }
        None => {
            ui.label(theme::text(
                "What the clients were told cannot be. The smallest proof is being sought.",
            ));
        }
    }
    ui.add_space(space::GAP);
    blame_ui(ui, state);
    ui.add_space(space::GAP);
    if main_button(state, "Show me the moment").wide().show(ui).clicked() {
        actions.push(Action::Seek(at));
    }
    if Button::secondary("Copy link to this failure").wide().show(ui).clicked() {
        actions.push(Action::Window(Key::CopyLink));
    }
    super::futures::show(ui, state, actions);
    if Button::secondary("Go back to before it").wide().show(ui).clicked() {
        let first = state.playback.evidence().and_then(|evidence| evidence.moments.first());
        actions
            .push(Action::Seek(first.map_or(Moment::START, |step| state.playback.just_before(step.event))));
    }
}

fn blame_ui(ui: &mut Ui, state: &State) {
    if !is_promised(state) {
        let title = state.playback.run().lab().about().title;
        let told = format!("{title} does not promise this. What it promises stands below.");
        ui.label(theme::soft(ui, told));
        return;
    }
    let blame = state.playback.blame(state.playback.judged().0.name());
    if blame == Blame::Held {
        return;
    }
    let told = blame.sentence();
    ui.label(theme::soft(ui, told));
}

/// The operations of the proof as boxes in the order they were asked for, joined where one was answered before the next
/// began.
fn proof_ui(ui: &mut Ui, state: &State, evidence: &Evidence, actions: &mut Vec<Action>) {
    let proof = &evidence.proof;
    theme::verdict_frame(ui, Verdict::Broken).inner_margin(Margin::symmetric(8, 12)).show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        ui.label(theme::secondary(ui, evidence.counted.as_str()));
        let in_turn = proof.windows(2).all(|pair| pair[0].answered.is_some_and(|at| at <= pair[1].invoked));
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing.x = if in_turn { 0.0 } else { space::GAP };
            for (at, operation) in proof.iter().enumerate() {
                if at > 0 && in_turn {
                    let (rect, _) = ui.allocate_exact_size(vec2(space::GAP, space::ROW), Sense::hover());
                    let line = Stroke::new(space::LINE, theme::palette(ui).broken);
                    ui.painter().hline(rect.x_range(), rect.center().y, line);
                }
                if box_ui(ui, operation, box_words(state, operation)).clicked() {
                    actions.push(Action::Select(Selection::Operation(operation.operation)));
                    actions
                        .push(Action::Seek(Moment::end_of(operation.answered.unwrap_or(operation.invoked))));
                }
            }
        });
        if let Some(between) = &evidence.between {
            ui.label(theme::secondary(ui, between.as_str()));
        }
        for line in &evidence.lines {
            ui.label(theme::text(line.as_str()));
        }
    });
}

/// A proof calls transactions T1 and T2 and spells out their steps; the time line knows them by client and request.
fn box_words(state: &State, proof: &Proof) -> String {
    match run::history::operation(state.playback.trace(), proof.operation) {
        Some(operation) if operation.function == "txn" && proof.label.starts_with('T') => {
            let refused = if operation.outcome == Outcome::Failed { ", refused" } else { "" };
            format!("{} ({}: {}{refused})", proof.label, proof.client, operation.label)
        }
        _ => proof.label.clone(),
    }
}

fn box_ui(ui: &mut Ui, operation: &Proof, label: String) -> Response {
    let palette = theme::palette(ui);
    let widest = ui.max_rect().width() - 10.0;
    let galley = ui.painter().layout(label, theme::values(Size::Small), palette.text, widest);
    let (rect, response) = ui.allocate_exact_size(galley.size() + vec2(10.0, 10.0), Sense::click());
    let spoken = format!("{} {}", operation.client, operation.label);
    response.widget_info(|| eframe::egui::WidgetInfo::labeled(eframe::egui::Role::Button, true, &spoken));
    let line = Stroke::new(space::LINE, palette.broken);
    ui.painter().rect(rect, CornerRadius::same(4), palette.broken_ground, line, StrokeKind::Inside);
    ui.painter().galley(
        pos2(rect.left() + 5.0, rect.center().y - galley.size().y / 2.0),
        galley,
        palette.text,
    );
    let when = match operation.answered {
        Some(at) => format!("{}, {} to {at}", operation.client, operation.invoked),
        None => format!("{}, from {}, not answered", operation.client, operation.invoked),
    };
    response.on_hover_text(when)
}

fn moments_ui(ui: &mut Ui, evidence: &Evidence, actions: &mut Vec<Action>) {
    if evidence.moments.is_empty() {
        return;
    }
    ui.label(theme::heading("How could it happen?"));
    for moment in &evidence.moments {
        if widgets::moment_row(ui, &moment.at.to_string(), &moment.sentence).clicked() {
            actions.push(Action::ShowEvent(moment.event));
            actions.push(Action::OpenWhy(moment.event));
        }
    }
}

/// Each promise with what is known of it, then every invariant; and apart from them what is not promised here, with what
/// became of it all the same.
fn promises_ui(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let (promised, others): (Vec<&Promise>, Vec<&Promise>) =
        state.playback.promises().iter().partition(|promise| promise.is_promised());
    ui.label(theme::heading("Which promises are left?"));
    for promise in promised {
        promise_ui(ui, promise, actions);
    }
    let standings = state.playback.standings();
    // An invariant that is promised as such has been told.
    let told = |name: &str| state.playback.promises().iter().any(|promise| promise.guarantee == name);
    let always = standings.iter().filter(|(i, _)| i.mode == Mode::Always && !told(i.name));
    for (invariant, standing) in always {
        invariant_ui(ui, state, invariant, standing, actions);
    }
    if !others.is_empty() {
        ui.add_space(space::GAP);
        ui.label(theme::heading("Not promised here"));
    }
    let mut said = "";
    for promise in others {
        promise_ui(ui, promise, actions);
        let why = promise.promised.why_not().unwrap_or_default();
        if why != said {
            ui.label(theme::secondary(ui, why));
            said = why;
        }
    }
    reached_ui(ui, state);
}

fn promise_ui(ui: &mut Ui, promise: &Promise, actions: &mut Vec<Action>) {
    let row = promise_row(ui, promise);
    if let Some(broken) = &promise.broken
        && row.on_hover_text(broken.sentence.as_str()).clicked()
    {
        actions.push(Action::ShowEvent(broken.event));
        actions.push(Action::OpenWhy(broken.event));
    }
}

/// A guarantee with its lamp, and in words what no lamp says.
pub fn promise_row(ui: &mut Ui, promise: &Promise) -> Response {
    let name = capital(&promise.guarantee.replace('-', " "));
    let (verdict, after) = match (promise.is_promised(), promise.holds) {
        (true, Some(true)) => (Verdict::Holds, ""),
        (true, Some(false)) => (Verdict::Broken, ""),
        (true, None) => (Verdict::Open, ": not decided yet"),
        (false, Some(true)) => (Verdict::NotPromised, ": held all the same"),
        (false, Some(false)) => (Verdict::NotPromised, ": broken"),
        (false, None) => (Verdict::NotPromised, ""),
    };
    widgets::promise_row(ui, verdict, &format!("{name}{after}"))
}

/// When and how a guarantee broke, and why it is not promised, where there is anything to say.
pub fn told(promise: &Promise) -> Option<String> {
    let broken = promise.broken.as_ref().map(|broken| format!("{}: {}", broken.at, broken.sentence));
    let why_not = promise.promised.why_not().map(str::to_owned);
    let told: Vec<String> = broken.into_iter().chain(why_not).collect();
    (!told.is_empty()).then(|| told.join(" "))
}

fn invariant_ui(
    ui: &mut Ui,
    state: &State,
    invariant: &Invariant,
    standing: &Standing,
    actions: &mut Vec<Action>,
) {
    let name = capital(invariant.name);
    let blame = standing.broken.as_ref().map(|_| state.playback.blame(invariant.name));
    let (verdict, name) = match &blame {
        None => match state.playback.due(invariant.name) {
            Due::Now => (Verdict::Holds, name),
            Due::Later => (Verdict::NotPromised, format!("{name}: due once everything is mended")),
            Due::Never => (Verdict::NotPromised, format!("{name}: held all the same")),
        },
        Some(Blame::Outside { .. } | Blame::NotPromised { .. }) => {
            (Verdict::NotPromised, format!("{name}: broken"))
        }
        Some(_) => (Verdict::Broken, name),
    };
    let row = widgets::promise_row(ui, verdict, &name);
    let Some((event, at, sentence)) = &standing.broken else {
        row.on_hover_text(invariant.doc);
        return;
    };
    let told = match (verdict, &blame) {
        (Verdict::NotPromised, Some(blame)) => format!("{at}: {sentence}. {}", blame.sentence()),
        _ => format!("{at}: {sentence}"),
    };
    if row.on_hover_text(told.as_str()).clicked() {
        actions.push(Action::ShowEvent(*event));
        actions.push(Action::OpenWhy(*event));
    }
    ui.label(theme::secondary(ui, told));
}

/// What this run has come to: a run that never replaced a leader has shown little.
fn reached_ui(ui: &mut Ui, state: &State) {
    let standings = state.playback.standings();
    let sometimes: Vec<_> =
        standings.iter().filter(|(invariant, _)| invariant.mode == Mode::Sometimes).collect();
    if sometimes.is_empty() {
        return;
    }
    ui.add_space(space::GAP);
    let reached = sometimes.iter().filter(|(_, standing)| standing.reached.is_some()).count();
    let head = format!("Situations met so far: {reached} of {}", sometimes.len());
    CollapsingHeader::new(theme::secondary(ui, head)).id_salt("reached").show(ui, |ui| {
        for (invariant, standing) in sometimes {
            let told = match standing.reached {
                Some((_, at)) => format!("{}, at {at}", capital(invariant.name)),
                None => format!("Not yet: {}", invariant.name),
            };
            ui.label(theme::secondary(ui, told)).on_hover_text(invariant.doc);
        }
    });
}

/// An operation that is selected.
pub fn operation_ui(ui: &mut Ui, state: &State, id: OperationId, actions: &mut Vec<Action>) {
    let Some(operation) = state.playback.story().operations.iter().find(|operation| operation.id == id)
    else {
        ui.label(theme::soft(ui, "This operation does not happen on this branch."));
        return;
    };
    ui.label(theme::title(operation.told()));
    let told = match (operation.completed, operation.answered_by) {
        (Some(at), Some(by)) => {
            format!("{} asked at {}; {by} answered at {at}", operation.client, operation.invoked)
        }
        (Some(at), None) => {
            format!("{} asked at {} and gave up at {at}", operation.client, operation.invoked)
        }
        (None, _) => format!("{} asked at {} and waits", operation.client, operation.invoked),
    };
    ui.label(theme::secondary(ui, told));
    ui.add_space(space::GAP);
    Frame::new().show(ui, |ui| {
        let outcome = format!("{:?}", operation.outcome).to_lowercase();
        widgets::key_value(ui, "outcome", &outcome);
        if widgets::key_value(ui, "asked", &operation.invoked.to_string()).clicked() {
            actions.push(Action::ShowEvent(operation.invoked_by));
        }
        if let (Some(at), Some(event)) = (operation.completed, operation.completed_by)
            && widgets::key_value(ui, "answered", &at.to_string()).clicked()
        {
            actions.push(Action::ShowEvent(event));
            actions.push(Action::OpenWhy(event));
        }
    });
}
