//! The "Point of no return" panel: a chart of how often the failure recurs when the run is replayed from each point in time.

use actions::within::Within;
use actions::{Action, WhatIfAnalysisAction};
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{CornerRadius, Rect, Role, Sense, Shape, Stroke, Ui, WidgetInfo, pos2, vec2};
use run::explain::failure_forecast::{
    DEFAULT_CONTINUATIONS_PER_FORK, FailureForecaster, FailureProbabilityEstimate, FailureProbabilityJump,
    ViolationOnsetEstimate,
};
use sim::Time;
use state::State;

/// The height of the chart, in points.
const CHART_HEIGHT: f32 = 120.0;
/// The space left of the chart for the percentage labels, in points.
const LEFT_MARGIN: f32 = 34.0;
/// The space below the chart for the time labels, in points.
const BOTTOM_MARGIN: f32 = 16.0;
/// The maximum horizontal distance, in points, at which the pointer counts as hovering over a data point of the chart.
const HOVER_HIT_DISTANCE: f32 = 14.0;

/// Shows the "Point of no return" analysis, which replays a failing run from many points to find when the failure became
/// inevitable. Until it has been started, shows only the button that starts it.
pub fn show_failure_inevitability_analysis(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(futures) = state.failure_forecast() else {
        let tip = "Finds when the failure became inevitable by replaying the run from many points, with the same faults \
             but different random choices. Pending timers and messages in flight keep their timing.";
        if Button::secondary("Find the point of no return").tooltip(tip).full_width().show(ui).clicked() {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::Begin(DEFAULT_CONTINUATIONS_PER_FORK)));
        }
        return;
    };
    let analysis = futures.forecaster();
    widgets::full_width_separator(ui);
    widgets::heading(ui, 3, theme::heading_text("Point of no return"));
    if !state.forecast_matches_current_run() {
        ui.label(theme::secondary_text(ui, "These results are for another branch."));
        if Button::secondary("Switch to that branch").full_width().show(ui).clicked() {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::ReturnToOriginalRun));
        }
    }
    let steps = analysis.plan().fork_points().len();
    let text = format!(
        "The chart shows how often the failure recurs, based on {} started from {} in the run.",
        actions::text_format::format_count_with_noun(analysis.finished_continuation_count(), "replay"),
        actions::text_format::format_count_with_noun(steps as u64, "point")
    );
    ui.label(theme::secondary_text(ui, text));
    let decided = analysis.estimate_violation_onset();
    let jump = if let ViolationOnsetEstimate::At(jump) = decided { Some(jump) } else { None };
    show_failure_rate_chart(ui, state, analysis, jump, actions);
    show_forecast_conclusion(ui, analysis, decided, futures.is_running(), actions);
    ui.horizontal(|ui| {
        if Button::secondary("Close").show(ui).clicked() {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::Close));
        }
        // This button comes last, so that no other button moves under the pointer when it disappears.
        if futures.is_running()
            && Button::secondary("Stop").tooltip("Stop and keep the results so far").show(ui).clicked()
        {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::StopFailureForecast));
        }
    });
}

/// Formats how many replays failed out of those tried, with a confidence interval for the failure rate in per cent.
fn format_failure_count(point: &FailureProbabilityEstimate) -> String {
    let (low, high) = point.confidence_interval();
    format!("{} of {} ({:.0}–{})", point.broken, point.tried, low * 100.0, format_percent(high))
}

fn format_percent(fraction: f64) -> String {
    format!("{:.0} %", fraction * 100.0)
}

/// Shows a sentence that says when, if at all, the failure became inevitable. If one event was decisive, also offers replays from
/// just before and just after it.
fn show_forecast_conclusion(
    ui: &mut Ui,
    analysis: &FailureForecaster,
    conclusion: ViolationOnsetEstimate,
    is_running: bool,
    actions: &mut Vec<Action>,
) {
    let counted = |at: usize| analysis.estimates().get(at).map(format_failure_count).unwrap_or_default();
    let ViolationOnsetEstimate::At(jump) = conclusion else {
        let last = analysis.estimates().len().saturating_sub(1);
        let text = match (is_running, conclusion) {
            (true, _) => "No decisive event has been found yet.".to_owned(),
            (false, ViolationOnsetEstimate::TooFewSamples) => {
                "There were too few replays to draw a conclusion.".to_owned()
            }
            (false, ViolationOnsetEstimate::LikelyFromTheStart) => format!(
                "The failure was likely from the start. With these faults, it occurred in {} replays of the whole \
                 run.",
                counted(0)
            ),
            (false, ViolationOnsetEstimate::StayedAvoidable) => format!(
                "The outcome was open until the very end. The failure occurred in only {} replays from the last \
                 point before the violation.",
                counted(last)
            ),
            (false, ViolationOnsetEstimate::At(_) | ViolationOnsetEstimate::ProbabilityRisesGradually) => {
                "The failure became more likely gradually. No single event was decisive.".to_owned()
            }
        };
        ui.label(theme::secondary_text(ui, text));
        return;
    };
    let Some(step) = analysis.plan().fork_points().get(jump.step) else { return };
    let before = jump.step.saturating_sub(1);
    let mut sentence = format!(
        "The failure occurred in {} replays started before this event, and in {} started after it.",
        counted(before),
        counted(jump.step)
    );
    if step.between > 0 {
        // Only some events were tested, so the one shown may not be the decisive one.
        let others = actions::text_format::format_count_with_noun(step.between as u64, "event");
        sentence.push_str(&format!(
            " Not every event was tested, so the decisive one may be up to {others} earlier."
        ));
    }
    let row = widgets::timed_event_row(ui, &step.at.at.to_string(), &step.description);
    if let (true, Some(event)) =
        (row.on_hover_text("Go to this event and show its causes").clicked(), step.event)
    {
        actions.push(Action::ShowEvent(event));
        actions.push(Action::OpenWhy(event));
    }
    ui.label(theme::body_text(sentence));
    let open = |ui: &mut Ui, label: &str, step: usize, breaks: bool, actions: &mut Vec<Action>| {
        let tip = "Opens a branch with the same faults but different random choices from that point on";
        if Button::secondary(label).tooltip(tip).full_width().show(ui).clicked() {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::Open { step, breaks }));
        }
    };
    if analysis.estimates().get(before).is_some_and(|point| point.escapes.is_some()) {
        open(ui, "Open a replay that succeeds", before, false, actions);
    }
    if analysis.estimates().get(jump.step).is_some_and(|point| point.breaks.is_some()) {
        open(ui, "Open a replay that fails", jump.step, true, actions);
    }
}

fn show_failure_rate_chart(
    ui: &mut Ui,
    state: &State,
    analysis: &FailureForecaster,
    jump: Option<FailureProbabilityJump>,
    actions: &mut Vec<Action>,
) {
    let palette = theme::palette(ui);
    let (rect, response) = ui.allocate_exact_size(vec2(ui.available_width(), CHART_HEIGHT), Sense::click());
    let plot_area =
        Rect::from_min_max(rect.min + vec2(LEFT_MARGIN, 6.0), rect.max - vec2(8.0, BOTTOM_MARGIN));
    let end = analysis.plan().base_run_violation_time().seconds().max(1e-9);
    let x = |at: Time| plot_area.left() + plot_area.width() * (at.seconds() / end).within(0.0, 1.0) as f32;
    let y = |share: f64| plot_area.bottom() - plot_area.height() * share as f32;
    let small = theme::mono_font(TextSize::Small);
    let mut shapes = Vec::new();
    for share in [0.0, 0.5, 1.0] {
        shapes.push(Shape::hline(
            plot_area.x_range(),
            y(share),
            Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
        ));
        let galley = ui.painter().layout_no_wrap(format_percent(share), small.clone(), palette.faint);
        let at = pos2(plot_area.left() - 6.0 - galley.size().x, y(share) - galley.size().y / 2.0);
        shapes.push(Shape::galley(at, galley, palette.faint));
    }
    let galley = ui.painter().layout_no_wrap(
        analysis.plan().base_run_violation_time().to_string(),
        small,
        palette.faint,
    );
    shapes.push(Shape::galley(
        pos2(plot_area.right() - galley.size().x, plot_area.bottom() + 3.0),
        galley,
        palette.faint,
    ));
    let steps = analysis.plan().fork_points().iter().zip(analysis.estimates());
    let known: Vec<_> = steps
        .enumerate()
        .filter_map(|(at, (step, point))| Some((at, x(step.at.at), point, point.failure_fraction()?)))
        .collect();
    for (_, x, point, _) in &known {
        let (low, high) = point.confidence_interval();
        let band = Rect::from_min_max(pos2(x - 1.5, y(high)), pos2(x + 1.5, y(low)));
        shapes.push(Shape::rect_filled(
            band,
            CornerRadius::same(1),
            drawing::theme::blend_colours(palette.soft, palette.panel, 170),
        ));
    }
    let line: Vec<_> = known.iter().map(|(_, x, _, share)| pos2(*x, y(*share))).collect();
    shapes.push(Shape::line(line.clone(), Stroke::new(spacing::LINE_WIDTH, palette.broken)));
    shapes.extend(line.iter().map(|at| Shape::circle_filled(*at, 2.5, palette.broken)));
    if let Some(at) =
        jump.and_then(|jump| analysis.plan().fork_points().get(jump.step)).map(|step| x(step.at.at))
    {
        Shape::dashed_line_many(
            &[pos2(at, plot_area.top()), pos2(at, plot_area.bottom())],
            Stroke::new(spacing::LINE_WIDTH, palette.text),
            4.0,
            3.0,
            &mut shapes,
        );
    }
    let now = state.playback.shown_moment().at;
    if state.forecast_matches_current_run() && now <= analysis.plan().base_run_violation_time() {
        shapes.push(Shape::vline(
            x(now),
            plot_area.y_range(),
            Stroke::new(spacing::LINE_WIDTH, palette.accent),
        ));
    }
    ui.painter().extend(shapes);
    let spoken = match jump.and_then(|jump| Some((analysis.plan().fork_points().get(jump.step)?, jump))) {
        Some((step, jump)) => format!(
            "The share of replays that fail jumps from {} to {} at {}",
            format_percent(jump.before),
            format_percent(jump.after),
            step.at.at
        ),
        None => "Share of replays that fail".to_owned(),
    };
    response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &spoken));
    let Some(pointer) = response.hover_pos().or(response.interact_pointer_pos()) else { return };
    let near = known.iter().min_by(|a, b| (a.1 - pointer.x).abs().total_cmp(&(b.1 - pointer.x).abs()));
    let Some((at, _, point, _)) = near.filter(|(_, x, ..)| (x - pointer.x).abs() < HOVER_HIT_DISTANCE) else {
        return;
    };
    let step = &analysis.plan().fork_points()[*at];
    let text =
        format!("{}: {}\n{} replays failed", step.at.at, step.description, format_failure_count(point));
    let clicked = response.clicked();
    response.on_hover_text(text);
    if clicked && state.forecast_matches_current_run() {
        actions.push(Action::Seek(step.at));
    }
}
