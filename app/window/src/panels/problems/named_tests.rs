//! The list of an assignment's named tests, with their results and the marks that they earn.

use actions::icon::Icon;
use actions::text_format::bind_units;
use actions::verdict::Verdict;
use actions::{Action, TestAction};
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Id, Layout, ProgressBar, Response, Role, Sense, Ui, accesskit, vec2};
use lessons::assignment::format::named_tests::NamedTest;
use lessons::assignment::format::scheme::{describe_points, format_points};
use lessons::assignment::judge::test_result::{FailureReason, TestOutcome, TestResult};
use state::State;
use state::problems::project;
use state::problems::test_suite::{Marks, TestStatus, TestSuite};

use crate::panels::failures::story::plain;

/// The room for a test's icon, by which the lines below its name are indented, in points.
const ICON_COLUMN_WIDTH: f32 = 24.0;
const PROGRESS_BAR_HEIGHT: f32 = 4.0;

/// Shows the marks so far, and each test with the controls that run and debug it.
pub(crate) fn show_list(ui: &mut Ui, state: &State, suite: &TestSuite, actions: &mut Vec<Action>) {
    ui.horizontal(|ui| {
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            let (button, action) = match suite.is_running() {
                true => (Button::secondary("Stop"), TestAction::Stop),
                false => (Button::secondary("Run all tests"), TestAction::RunAll),
            };
            if button.show(ui).clicked() {
                actions.push(action.into());
            }
            ui.with_layout(Layout::left_to_right(Align::Center), |ui| show_total(ui, suite.marks()));
        });
    });
    show_counts(ui, suite);
    if let Some(stage) = state.assignment.as_ref().and_then(|open| open.stage())
        && let Some(next) = project::stage_after(stage).filter(|_| suite.is_passed())
        && widgets::wrapped_link(ui, &format!("Continue with “{}”", next.title)).clicked()
    {
        actions.push(Action::OpenStage(next.id));
    }
    for (index, test) in suite.tests().iter().enumerate() {
        ui.separator();
        ui.push_id(index, |ui| {
            let (status, id) = (suite.status(index), Id::unique(("test details", &test.name)));
            let mut is_expanded = ui.data(|data| data.get_temp(id)).unwrap_or(false);
            ui.horizontal(|ui| {
                ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                    let is_idle = !matches!(status, TestStatus::Waiting | TestStatus::Running(_));
                    let run = ui.add_enabled_ui(is_idle, |ui| widgets::text_link(ui, "Run")).inner;
                    if run.accessible_name(format!("Run {}", test.name)).clicked() {
                        actions.push(TestAction::Run(index).into());
                    }
                    if show_name_and_result(ui, test, status, Some(is_expanded)).clicked() {
                        is_expanded ^= true;
                        ui.data_mut(|data| _ = data.insert_temp(id, is_expanded));
                    }
                });
            });
            ui.horizontal_top(|ui| {
                ui.add_space(ICON_COLUMN_WIDTH);
                ui.vertical(|ui| {
                    show_description(ui, test, is_expanded);
                    show_outcome(ui, (index, test), status, actions);
                });
            });
        });
    }
}

/// Shows the marks that grading will give to the submission.
pub(super) fn show_marks(ui: &mut Ui, suite: &TestSuite, is_from_link: bool) {
    let marks = suite.marks();
    show_total(ui, marks);
    let note = match marks {
        Marks { untested: 1.., .. } if is_from_link => "The tests are running to find the marks.",
        Marks { untested: 1.., .. } => {
            "The tests are running to find your marks. You can submit without waiting."
        }
        Marks { undecided: 1.., .. } => {
            "Some tests could not be decided, so your teacher has to review them."
        }
        _ => "Grading runs the same tests, and gives the same marks with this version of Potholes.",
    };
    ui.label(theme::muted_text(ui, note));
    for (index, test) in suite.tests().iter().enumerate() {
        let status = suite.status(index);
        ui.horizontal(|ui| {
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                show_name_and_result(ui, test, status, None)
            });
        });
        show_progress(ui, status);
        if let TestStatus::Finished(result) = status
            && result.blocked_by.is_some()
        {
            show_reason(ui, result);
        }
    }
    // Every test then fails for the same reason.
    if let TestStatus::Finished(result) = suite.status(0)
        && is_program_invalid(result)
    {
        show_reason(ui, result);
    }
    widgets::full_width_separator(ui);
}

/// Says which test the open run has failed. Returns whether that is the whole explanation, because the run has no violation or
/// requirement to show.
pub(crate) fn show_debugged_test(ui: &mut Ui, state: &State) -> bool {
    let Some(result) = state.debugged_test() else { return false };
    let title = format!("The test “{}” fails in this run", result.name);
    let is_violation =
        result.failure().is_some_and(|failure| matches!(failure.reason, FailureReason::Violation { .. }));
    if is_violation || state.requirement_check().is_some() {
        ui.label(theme::secondary_text(ui, title));
        return false;
    }
    widgets::verdict_heading(ui, Verdict::Violated, &title);
    ui.label(theme::muted_text(ui, plain(&result.sentence)));
    show_reason(ui, result);
    ui.label(theme::secondary_text(
        ui,
        "Click any value to list its changes, or rewind to see what led here.",
    ));
    true
}

fn is_program_invalid(result: &TestResult) -> bool {
    result.failure().is_some_and(|it| matches!(it.reason, FailureReason::InvalidProgram { .. }))
}

fn show_total(ui: &mut Ui, marks: Marks) {
    let verdict = match marks {
        Marks { failed: 1.., .. } => Verdict::Violated,
        Marks { undecided: 0, untested: 0, .. } => Verdict::Holds,
        _ => Verdict::Undecided,
    };
    let so_far = if marks.untested > 0 { " so far" } else { "" };
    let total = format!("{} of {}{so_far}", format_points(marks.earned), describe_points(marks.possible));
    let heading = widgets::elided_verdict_heading(ui, verdict, &total);
    ui.ctx().accesskit_node_builder(heading.id, |node| node.set_live(accesskit::Live::Polite));
}

fn show_counts(ui: &mut Ui, suite: &TestSuite) {
    let Marks { passed, failed, undecided, untested, .. } = suite.marks();
    let counts = [(passed, "passed"), (failed, "failed"), (undecided, "undecided"), (untested, "to run")];
    let counts = counts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}"));
    let mut text = Vec::from_iter(counts).join(", ");
    if (0..suite.tests().len()).any(|index| matches!(suite.status(index), TestStatus::OutOfDate(_))) {
        text += ". Your program has changed since some of them ran.";
    }
    ui.label(theme::secondary_text(ui, text));
}

/// The word for a test's status, and the verdict that colours it.
fn describe_status(status: TestStatus<'_>) -> (&'static str, Option<Verdict>) {
    match status {
        TestStatus::NotRun => ("not run", None),
        TestStatus::Waiting => ("waiting", None),
        TestStatus::Running(_) => ("running", None),
        TestStatus::OutOfDate(_) => ("out of date", None),
        TestStatus::Finished(result) if result.blocked_by.is_some() => {
            ("passed, no points", Some(Verdict::Undecided))
        }
        TestStatus::Finished(result) => match result.outcome {
            TestOutcome::Passed => ("passed", Some(Verdict::Holds)),
            TestOutcome::Failed(_) => ("failed", Some(Verdict::Violated)),
            TestOutcome::Undecided(_) => ("undecided", Some(Verdict::Undecided)),
        },
    }
}

/// Fills the rest of a row with a test's icon and name, and with its status and points on the right. If `is_expanded` is given, the row is
/// a button that shows or hides how the test runs.
fn show_name_and_result(
    ui: &mut Ui,
    test: &NamedTest,
    status: TestStatus<'_>,
    is_expanded: Option<bool>,
) -> Response {
    let palette = theme::palette(ui);
    let (word, verdict) = describe_status(status);
    let points = match status {
        TestStatus::Finished(result) => {
            format!("{} of {}", format_points(result.earned()), format_points(test.points))
        }
        _ => describe_points(test.points),
    };
    let (role, sense) = is_expanded.map_or((Role::Label, Sense::hover()), |_| (Role::Button, Sense::click()));
    let height = if is_expanded.is_some() { theme::control_height(ui) } else { spacing::ROW_HEIGHT };
    let (rect, row) = ui.allocate_exact_size(vec2(ui.available_width(), height), sense);
    widgets::set_accessible_name(ui, &row, role, &format!("{}: {word}, {points}", test.name));
    widgets::paint_focus_ring(ui, &row, rect.shrink2(vec2(0.0, 3.0)), 2);
    // The icon says the rest, which leaves room for a long name.
    let is_plain =
        status == TestStatus::NotRun || matches!(verdict, Some(Verdict::Holds | Verdict::Violated));
    let outcome = if is_plain { points.as_str() } else { word };
    let colour = verdict.map_or(palette.soft, |verdict| palette.verdict_colour(verdict));
    let icon = match status {
        TestStatus::Finished(result) | TestStatus::OutOfDate(result) if result.is_passed() => {
            widgets::verdict_icon(Verdict::Holds)
        }
        TestStatus::Finished(result) | TestStatus::OutOfDate(result) if result.failure().is_some() => {
            widgets::verdict_icon(Verdict::Violated)
        }
        TestStatus::Waiting | TestStatus::Running(_) => Icon::Clock,
        _ => widgets::verdict_icon(Verdict::Undecided),
    };
    let centre = rect.left_center() + vec2(spacing::ICON_SIZE / 2.0, 0.0);
    icons::paint_icon_on_background(ui.painter(), icon, centre, spacing::ICON_SIZE, colour, palette.panel);
    let font = theme::text_font(TextSize::Secondary, FontWeight::Regular);
    let outcome = widgets::layout_single_line(ui, outcome, font, colour, rect.width() / 2.0);
    let room = rect.width() - ICON_COLUMN_WIDTH - outcome.size().x - spacing::LARGE_ICON_SIZE;
    let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
    let name = widgets::layout_single_line(ui, &test.name, font, palette.text, room);
    let is_elided = name.elided;
    if let Some(is_expanded) = is_expanded {
        ui.ctx().accesskit_node_builder(row.id, |node| node.set_expanded(is_expanded));
        let chevron = if is_expanded { Icon::ChevronUp } else { Icon::ChevronDown };
        let left = ICON_COLUMN_WIDTH + name.size().x + spacing::LARGE_ICON_SIZE / 2.0;
        let centre = rect.left_center() + vec2(left, 0.0);
        icons::paint_icon(ui.painter(), chevron, centre, spacing::SMALL_ICON_SIZE, palette.soft);
    }
    let corner = rect.left_center() + vec2(ICON_COLUMN_WIDTH, -name.size().y / 2.0);
    ui.painter().galley(corner, name, palette.text);
    ui.painter().galley(
        rect.right_center() - vec2(outcome.size().x, outcome.size().y / 2.0),
        outcome,
        colour,
    );
    if is_elided { row.on_hover_text(&test.name) } else { row }
}

fn show_progress(ui: &mut Ui, status: TestStatus<'_>) {
    if let TestStatus::Running(share) = status {
        ui.add(
            ProgressBar::new(share).desired_height(PROGRESS_BAR_HEIGHT).desired_width(ui.available_width()),
        );
    }
}

fn show_reason(ui: &mut Ui, result: &TestResult) {
    if let Some(reason) = result.message() {
        let reason = sim::kit::capitalized(plain(&reason).trim_end_matches('.'));
        ui.label(theme::body_text(bind_units(&format!("{reason}."))));
    }
}

/// Shows a test's sentence and, if `is_expanded`, its faults and requirements.
fn show_description(ui: &mut Ui, test: &NamedTest, is_expanded: bool) {
    ui.label(theme::secondary_text(ui, bind_units(&plain(&test.sentence))));
    if is_expanded {
        theme::card_frame(ui).show(ui, |ui| {
            ui.label(theme::secondary_text(ui, bind_units(&plain(&test.describe().join("\n")))));
        });
    }
}

fn show_outcome(
    ui: &mut Ui,
    (index, test): (usize, &NamedTest),
    status: TestStatus<'_>,
    actions: &mut Vec<Action>,
) {
    show_progress(ui, status);
    if let TestStatus::Finished(result) = status {
        show_reason(ui, result);
        if result.failure().is_some() && !is_program_invalid(result) {
            let debug = Button::secondary("Debug this failure").show(ui);
            if debug.accessible_name(format!("Debug this failure of {}", test.name)).clicked() {
                actions.push(TestAction::Debug(index).into());
            }
        }
    }
}
