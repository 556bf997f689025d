//! The welcome screen: a small running cluster, a short introduction and one button. It is really the first step of the first
//! lesson.

use actions::Page;
use actions::within::Within;
use actions::{Action, LessonAction, SidePanelTab};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Rect, Ui, pos2, vec2};
use lessons::StepPhase;
use run::Playback;
use sim::Command;
use sim::command::ActorSelector;
use sim::trace::timeline_data::RoleCategory;
use state::State;

const WELCOME_SCREEN_INTRO: &str = "Three servers store one shopping list. The leader wears the crown.";
const WELCOME_SCREEN_QUESTION: &str = "It copies your changes to the other two. What if it can't reach them?";

/// Whether the area is short and wide, like a phone in landscape. The text then goes beside the cluster.
fn is_landscape(area: Rect) -> bool {
    area.height() < 440.0 && area.width() > 1.3 * area.height()
}

/// Returns the part of the welcome screen in which the cluster is drawn: between the introduction and the button, or to the right
/// of both in landscape.
pub fn canvas_rect(area: Rect) -> Rect {
    if is_landscape(area) {
        return area.with_min_x(area.left() + area.width() * 0.46);
    }
    let top = area.top() + (area.height() * 0.17).within(84.0, 150.0);
    let bottom = area.bottom() - (area.height() * 0.3).within(150.0, 226.0);
    let width = area.width().min(920.0);
    Rect::from_x_y_ranges(
        area.center().x - width / 2.0..=area.center().x + width / 2.0,
        top..=bottom.max(top + 80.0),
    )
}

/// Shows the welcome screen's introduction, the button that isolates the leader, and the footer links. The caller paints the
/// cluster into [`canvas_rect`].
pub fn show_welcome_screen(ui: &mut Ui, state: &State, area: Rect, actions: &mut Vec<Action>) {
    let canvas = canvas_rect(area);
    if is_landscape(area) {
        let beside = area.with_max_x(canvas.left());
        return show_centred_in(ui, beside, "beside", |ui| {
            ui.add_space((area.height() - 300.0).max(8.0) / 2.0);
            show_intro_text(ui, true);
            show_isolate_leader_button(ui, state, actions);
            show_footer_links(ui, &state.playback, actions);
        });
    }
    let above = Rect::from_min_max(area.min, pos2(area.right(), canvas.top()));
    show_centred_in(ui, above, "above", |ui| {
        ui.add_space((above.height() - 90.0).max(8.0) * 0.75);
        show_intro_text(ui, area.width() < 560.0);
    });
    let below = Rect::from_min_max(pos2(area.left(), canvas.bottom()), area.max);
    show_centred_in(ui, below, "below", |ui| {
        show_isolate_leader_button(ui, state, actions);
        let rest = ui.available_height() - spacing::TOUCH_CONTROL_HEIGHT - spacing::SECTION_GAP;
        ui.add_space(rest.max(0.0));
        show_footer_links(ui, &state.playback, actions);
    });
}

fn show_intro_text(ui: &mut Ui, is_narrow: bool) {
    ui.label(if is_narrow {
        theme::title_text(WELCOME_SCREEN_INTRO)
    } else {
        theme::headline_text(WELCOME_SCREEN_INTRO)
    });
    ui.add_space(spacing::STANDARD_GAP);
    let question = eframe::egui::RichText::new(WELCOME_SCREEN_QUESTION)
        .font(theme::text_font(TextSize::Title, FontWeight::Regular));
    ui.label(if is_narrow {
        theme::muted_text(ui, WELCOME_SCREEN_QUESTION)
    } else {
        question.color(theme::palette(ui).soft)
    });
}

fn show_isolate_leader_button(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    ui.add_space(spacing::STANDARD_GAP);
    if Button::primary("Isolate the leader").large().show(ui).clicked() {
        actions.push(isolate_leader_action(state));
    }
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::muted_text(ui, "or drag a line across its links"));
}

fn show_centred_in(ui: &mut Ui, rect: Rect, id_salt: &str, add_contents: impl FnOnce(&mut Ui)) {
    let layout = Layout::top_down(Align::Center);
    let mut child = ui.new_child(
        eframe::egui::UiBuilder::new()
            .id_salt(id_salt)
            .max_rect(rect.shrink2(vec2(16.0, 0.0)))
            .layout(layout),
    );
    add_contents(&mut child);
}

/// Returns the action of the welcome screen's button, which partitions the leader from the other nodes. If a lesson step is
/// waiting for the learner, the action performs that step instead. The partition names the leader by node ID if possible, so that
/// a shared link records which node the user saw.
fn isolate_leader_action(state: &State) -> Action {
    if state.lesson.as_ref().is_some_and(|course| course.phase() == StepPhase::AwaitingLearnerAction) {
        return Action::Lesson(LessonAction::PerformStepAutomatically);
    }
    let actors = &state.playback.view().actors;
    let leader = actors
        .iter()
        .find(|actor| !actor.stale && actor.role.is_some_and(|role| role.rank == RoleCategory::Leader));
    let who =
        leader.map_or_else(|| ActorSelector::Role("leader".into()), |leader| ActorSelector::Actor(leader.id));
    Action::Do(Command::Partition { groups: vec![vec![who]], span: None })
}

fn show_footer_links(ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
    let width = 372.0_f32.min(ui.available_width());
    ui.allocate_ui_with_layout(
        vec2(width, spacing::ROW_HEIGHT),
        Layout::left_to_right(Align::Center),
        |ui| {
            ui.spacing_mut().item_spacing.x =
                if width < 372.0 { spacing::STANDARD_GAP } else { spacing::WIDE_GAP };
            if widgets::text_link(ui, "Lessons").clicked() {
                actions.push(Action::Navigate(Page::LESSONS));
            }
            if widgets::text_link(ui, "Practice").on_hover_text("Solve puzzles and find bugs").clicked() {
                actions.push(Action::Navigate(actions::Page::PRACTICE));
            }
            if widgets::text_link(ui, "Labs").clicked() {
                actions.push(Action::Navigate(Page::Labs));
            }
            let failures = widgets::text_link(ui, "Failures");
            if failures.on_hover_text("See how Redis, Postgres, Cassandra, etcd and Kafka can fail").clicked()
            {
                actions.push(Action::Navigate(Page::Failures));
            }
            if widgets::text_link(ui, "Break something")
                .on_hover_text("Skip the lesson and open the lab with all its controls")
                .clicked()
            {
                actions.push(Action::OpenLab(playback.lab().about().id));
                actions.push(Action::ShowTab(SidePanelTab::ViolationSearch));
            }
        },
    );
}
