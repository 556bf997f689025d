//! A problem's scenarios and requirements, with the results of the latest test.

use actions::ProblemAction;
use actions::text_format::bind_units;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Ui, accesskit};
use lessons::assignment::format::scenarios::Scenarios;
use lessons::assignment::judge::design_test::{RequirementResult, ScenarioResult};
use run::sorting::SharedSort;
use sim::{Lab, RunPosition};
use state::problems::attempt::Attempt;

use super::{show_step_heading, with_setting_titles};

/// Aligns a requirement's details with its text, after the verdict's icon.
const DETAIL_INDENT: f32 = 24.0;

pub(super) fn show(ui: &mut Ui, scenarios: &Scenarios, attempt: &Attempt, actions: &mut Vec<ProblemAction>) {
    let status = match &attempt.test {
        None => format!(
            "A test runs each scenario {} times, with different timing. Every run must meet the requirements.",
            scenarios.seeds()
        ),
        Some(_) if !attempt.is_design_tested() => {
            "These results are for your previous choice. Test again to update them.".to_owned()
        }
        Some(_) if attempt.is_testing() => "Testing …".to_owned(),
        Some(test) if test.is_passed() => format!("All {} runs meet the requirements.", test.progress().1),
        Some(test) if test.misses().all(|(_, it)| it.miss.is_none()) => {
            "These settings miss a requirement.".to_owned()
        }
        Some(_) => "The scenarios that failed are listed first. Open a run to see what happened.".to_owned(),
    };
    ui.add_space(spacing::STANDARD_GAP);
    let status = ui.label(theme::muted_text(ui, status));
    ui.ctx().accesskit_node_builder(status.id, |node| node.set_live(accesskit::Live::Polite));
    let mut listed = Vec::from_iter(scenarios.all().iter().enumerate());
    if let Some(test) = attempt.test.as_ref().filter(|test| test.is_finished()) {
        // Scenarios with a miss come first.
        listed
            .order_by(|(index, _)| test.results()[*index].requirements.iter().all(|it| it.missed_runs == 0));
    }
    for (index, scenario) in listed {
        show_step_heading(ui, &scenario.title);
        match attempt
            .test
            .as_ref()
            .map(|test| &test.results()[index])
            .filter(|it| it.runs == scenarios.seeds())
        {
            Some(result) => result.requirements.iter().enumerate().for_each(|(row, it)| {
                show_result(ui, attempt.design.lab(), result, it, attempt.previous_value(index, row), actions)
            }),
            None => scenario
                .requirements
                .iter()
                .for_each(|it| drop(widgets::guarantee_status_row(ui, Verdict::Undecided, &it.text))),
        }
        if let Some(test) = attempt.test.as_ref().filter(|test| test.is_passed())
            && widgets::text_link(ui, "Open a sample run")
                .accessible_name(format!("Open a sample run: {}", scenario.title))
                .clicked()
            && let Ok(run) = scenario.run(test.design(), 0)
        {
            let (shown, caption) = (
                RunPosition::end_of(run.end),
                format!("This run meets the requirements\n{}", scenario.title),
            );
            actions.push(ProblemAction::OpenRun { run: Box::new(run), shown, caption, missed: None });
        }
    }
}

fn show_result(
    ui: &mut Ui,
    lab: &dyn Lab,
    ScenarioResult { title, runs, .. }: &ScenarioResult,
    result: &RequirementResult,
    previous_value: Option<&str>,
    actions: &mut Vec<ProblemAction>,
) {
    let RequirementResult { text, missed_runs, detail, miss, quantity, .. } = result;
    widgets::guarantee_status_row(
        ui,
        if *missed_runs == 0 { Verdict::Holds } else { Verdict::Violated },
        text,
    );
    let mut detail = match missed_runs {
        0 => detail.clone(),
        _ if miss.is_none() => with_setting_titles(lab, detail),
        _ => format!("Missed in {missed_runs} of {runs} runs. {detail}"),
    };
    if let Some(previous) =
        previous_value.filter(|it| result.worst_value.as_ref().is_some_and(|now| now != it))
    {
        detail += &format!(" (previous test: {previous})");
    }
    if !detail.is_empty() {
        ui.add_space(-ui.spacing().item_spacing.y);
        widgets::indented_label(ui, DETAIL_INDENT, theme::secondary_text(ui, bind_units(&detail)));
    }
    if let Some((run, shown)) = miss {
        ui.horizontal(|ui| {
            ui.add_space(DETAIL_INDENT);
            if widgets::text_link(ui, "Open this run")
                .accessible_name(format!("Open this run: {text}"))
                .clicked()
            {
                let definition = quantity
                    .and_then(|it| lab.measures().get(it.measure()?))
                    .map(|it| format!("Measured: {}", it.doc));
                // A violation opens where it happens, with a headline of its own.
                let detail = if shown.at < run.end { "" } else { &result.detail };
                let caption = format!(
                    "This run misses “{text}”\nScenario: {title}\n{}\n{detail}",
                    definition.unwrap_or_default()
                );
                let (run, shown, missed) = (Box::new(run.clone()), *shown, *quantity);
                actions.push(ProblemAction::OpenRun { run, shown, caption, missed });
            }
        });
    }
}
