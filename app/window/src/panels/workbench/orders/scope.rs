//! Shows and edits the scope of a check: its requests, and how many timeouts and faults it allows.

use actions::icon::Icon;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Align, Key, Label, Layout, RichText, Role, Ui, vec2};
use run::Playback;
use run::search::every_order::{self, Allowance, Scope};
use sim::kit::capitalized;
use sim::{ActorId, Command};
use state::State;

/// The step after this many is “any”.
const MAX_STEPPED_ALLOWANCE: u8 = 5;
const MIN_WIDTH_FOR_TWO_COLUMNS: f32 = 400.0;
const VALUE_WIDTH: f32 = 28.0;

#[derive(Default)]
pub(super) struct ScopeForm {
    /// The lab and the workload that the form was filled in for.
    subject: Option<(String, Option<usize>)>,
    requests: String,
    /// Has the allowances. Its requests are not used.
    scope: Scope,
    error: Option<String>,
}

impl ScopeForm {
    pub(super) fn load(&mut self, scope: &Scope, playback: &Playback) {
        let requests = Vec::from_iter(scope.requests.iter().map(Command::to_string)).join("; ");
        *self = Self { subject: Some(subject_of(playback)), requests, scope: scope.clone(), error: None };
    }

    /// Returns whether the learner pressed Enter in the field.
    pub(super) fn show(&mut self, ui: &mut Ui, state: &State) -> bool {
        let playback = &state.playback;
        if self.subject.as_ref() != Some(&subject_of(playback)) {
            self.load(&every_order::default_scope(&state.order_check_start().run), playback);
        }

        ui.label(theme::secondary_text(ui, "Requests, separated by semicolons"));
        let field = widgets::text_field(ui, &mut self.requests, "write c1 1 7; read c2 1", "Requests");
        if field.changed() {
            self.error = None;
        }
        if let Some(error) = &self.error {
            ui.label(theme::body_text(capitalized(error)).color(theme::palette(ui).broken));
        }

        let Scope { timeouts, losses, duplicates, crashes, .. } = &mut self.scope;
        let mut steppers =
            [("Timeouts", timeouts), ("Losses", losses), ("Duplicates", duplicates), ("Crashes", crashes)];
        let columns = if ui.available_width() >= MIN_WIDTH_FOR_TWO_COLUMNS { 2 } else { 1 };
        let width = (ui.available_width() - (columns - 1) as f32 * spacing::SECTION_GAP) / columns as f32;
        ui.scope(|ui| {
            ui.spacing_mut().item_spacing = vec2(spacing::SECTION_GAP, 0.0);
            for row in steppers.chunks_mut(columns) {
                ui.horizontal(|ui| {
                    row.iter_mut().for_each(|(name, value)| show_stepper(ui, name, value, width))
                });
            }
        });

        field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter))
    }

    /// The scope, or `None` if the form now shows what is wrong with it.
    pub(super) fn submit(&mut self) -> Option<Scope> {
        let typed = self.requests.parse::<Scope>().and_then(|typed| {
            let has_only_requests = typed == Scope { requests: typed.requests.clone(), ..Scope::default() };
            has_only_requests.then_some(typed).ok_or_else(|| {
                "This field takes only requests. Set timeouts and faults with the buttons below.".to_owned()
            })
        });
        self.error = typed.as_ref().err().cloned();
        Some(Scope { requests: typed.ok()?.requests, ..self.scope.clone() })
    }
}

fn subject_of(playback: &Playback) -> (String, Option<usize>) {
    let workload = match playback.run().parameters.get("workload") {
        Some(sim::ParameterValue::Choice(index)) => Some(index as usize),
        _ => None,
    };
    (playback.run().lab_id().to_owned(), workload)
}

fn show_stepper(ui: &mut Ui, name: &str, value: &mut Allowance, width: f32) {
    let (fewer, more) = match *value {
        Allowance::Any => (Some(Allowance::UpTo(MAX_STEPPED_ALLOWANCE)), None),
        Allowance::UpTo(count) => {
            let more =
                if count < MAX_STEPPED_ALLOWANCE { Allowance::UpTo(count + 1) } else { Allowance::Any };
            (count.checked_sub(1).map(Allowance::UpTo), Some(more))
        }
    };
    let shown = value.to_string();
    let mut step = |ui: &mut Ui, icon, verb: &str, next: Option<Allowance>| {
        let label = format!("{verb} {}", name.to_lowercase());
        let button = ui.add_enabled_ui(next.is_some(), |ui| widgets::icon_button(ui, icon, &label, "")).inner;
        if let Some(next) = next.filter(|_| button.clicked()) {
            *value = next;
        }
    };

    let height = theme::control_height(ui);
    ui.allocate_ui_with_layout(vec2(width, height), Layout::left_to_right(Align::Center), |ui| {
        ui.spacing_mut().item_spacing.x = 0.0;
        let label = ui.label(theme::body_text(name));
        let controls = 2.0 * theme::square_control_size(ui).x + VALUE_WIDTH;
        ui.add_space((width - label.rect.width() - controls).max(0.0));

        step(ui, Icon::Minus, "Fewer", fewer);
        let text = RichText::new(&shown).font(theme::mono_medium_font(TextSize::Body));
        let number = ui.add_sized(vec2(VALUE_WIDTH, height), Label::new(text).extend());
        widgets::set_accessible_name(ui, &number, Role::Label, &format!("{name}: {shown}"));
        step(ui, Icon::Plus, "More", more);
    });
}

/// A request's client, and its other words, such as `write 1 7`.
pub(super) fn split_request(request: &Command) -> Option<(ActorId, String)> {
    let Command::LabCommand { verb, who, words } = request else { return None };
    let words = std::iter::once(&**verb).chain(words.iter().map(|word| &**word));
    Some((who.actor()?, Vec::from_iter(words).join(" ")))
}

/// Shows each client's requests on a line, and then the faults.
pub(super) fn show_summary(ui: &mut Ui, scope: &Scope) {
    let mut clients: Vec<(ActorId, String)> = Vec::new();
    for (client, words) in scope.requests.iter().filter_map(split_request) {
        match clients.iter_mut().find(|(known, _)| *known == client) {
            Some((_, line)) => *line += &format!(", then {words}"),
            None => clients.push((client, words)),
        }
    }

    ui.scope(|ui| {
        ui.spacing_mut().item_spacing.y = 2.0;
        ui.spacing_mut().interact_size.y = 0.0;
        for (client, line) in clients {
            ui.horizontal_wrapped(|ui| {
                ui.label(
                    theme::body_text(client.to_string())
                        .font(theme::text_font(TextSize::Body, FontWeight::Semibold)),
                );
                ui.label(theme::body_text(line));
            });
        }
        ui.label(theme::secondary_text(ui, capitalized(&scope.describe_faults())));
    });
}
