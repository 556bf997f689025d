//! The page of figures. It compares a lab's results with reference values and says where those come from. It also plots any
//! measure over many runs of the open scenario.

use actions::number_format::format_number;
use actions::{Action, CustomFigureForm, FigureChoice, FiguresAction};
use drawing::canvas::labels::LabelCache;
use drawing::plot::chart::{Chart, ChartAxis, Series, SeriesInterpolation};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Grid, Label, Layout, Popup, ProgressBar, ScrollArea, Ui, vec2};
use run::Playback;
use run::pictures::figure::compare::{self, ReferenceComparison};
use run::pictures::figure::distribution::EmpiricalDistribution;
use run::pictures::figure::provenance;
use sim::Lab;
use sim::figure::{CurveDataSource, Figure, FigureReproductionMethod};
use sim::names;
use state::State;
use state::pages::figures::{self, CUSTOM_FIGURE_RUN_COUNT_OPTIONS, FigureResult};

/// The approximate number of bins in a histogram.
const HISTOGRAM_BIN_COUNT: usize = 30;
/// The height of the chart, in points.
const CHART_HEIGHT: f32 = 300.0;
/// The maximum width of the page, in points.
pub const MAX_PAGE_WIDTH: f32 = 940.0;

/// The state of the figures page: its cached label layouts.
#[derive(Default)]
pub struct FiguresPage {
    label_cache: LabelCache,
}

impl FiguresPage {
    /// Shows the figures page, which compares the lab's simulated results with reference values or plots a custom figure.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        self.label_cache.begin_frame(ui.ctx());
        let lab = state.lab();
        let choice = state.figures.displayed_figure(lab);
        show_figure_selector(ui, &state.playback, choice, actions);
        ui.add_space(spacing::STANDARD_GAP);
        let computed = state.figures.selected_result(lab);
        match (choice, chosen_figure(&state.playback, choice)) {
            (FigureChoice::Published(_), Some(figure)) => {
                self.show_published_figure(ui, lab, figure, computed, actions)
            }
            _ => self.show_custom_figure_section(ui, state, computed, actions),
        }
    }

    fn show_published_figure(
        &mut self,
        ui: &mut Ui,
        lab: &dyn Lab,
        figure: &Figure,
        computed: Option<&FigureResult>,
        actions: &mut Vec<Action>,
    ) {
        ui.label(theme::body_text(figure.doc));
        ui.label(theme::secondary_text(ui, figure.source));
        ui.label(theme::secondary_text(ui, provenance::provenance_notes(lab, figure).join(" ")));
        ui.add_space(spacing::TIGHT_GAP);
        show_compute_buttons(ui, &figures::run_count_options(figure), computed, "Reproduce", actions);
        ui.add_space(spacing::STANDARD_GAP);
        let simulated_curves = computed.map(|computed| computed.curves.as_slice()).unwrap_or_default();
        let chart = figure_chart(figure, simulated_curves);
        let sources = reference_curve_data_sources(lab, figure);
        chart.show_with_sources(ui, &mut self.label_cache, CHART_HEIGHT, &sources);
        ui.add_space(spacing::WIDE_GAP);
        show_comparison_table(ui, figure, &compare::pair_with_reference(figure, simulated_curves));
        if !figure.tolerance.is_empty() {
            ui.add_space(spacing::STANDARD_GAP);
            let tolerance = format!(
                "An automated test compares the simulated results with the reference values. {}",
                crate::panels::failures::guarantees::clause_to_sentence(figure.tolerance)
            );
            ui.label(theme::secondary_text(ui, tolerance));
        }
    }

    fn show_custom_figure_section(
        &mut self,
        ui: &mut Ui,
        state: &State,
        computed: Option<&FigureResult>,
        actions: &mut Vec<Action>,
    ) {
        let run = state.playback.run();
        let form = state.figures.custom_figure_form(run);
        let told = "Repeat the current run, with the same settings and commands, using many different seeds.";
        ui.label(theme::body_text(told));
        ui.add_space(spacing::TIGHT_GAP);
        show_custom_figure_form(ui, &state.playback, &form, actions);
        ui.add_space(spacing::TIGHT_GAP);
        show_compute_buttons(ui, &[], computed, "Start sweep", actions);
        ui.add_space(spacing::STANDARD_GAP);
        let Some((computed, asked)) = computed.and_then(|computed| Some((computed, computed.form.as_ref()?)))
        else {
            return;
        };
        if computed.run.as_ref() != Some(run)
            || *asked != (CustomFigureForm { shares: asked.shares, ..form.clone() })
        {
            ui.label(theme::secondary_text(
                ui,
                "These results are out of date. Start the sweep again to apply your changes.",
            ));
        }
        let measure = state.lab().measures().iter().find(|measure| measure.id == asked.measure);
        let (id, unit) = measure.map_or(("", ""), |measure| (measure.id, measure.unit));
        let names = state.lab().names();
        let title = &names.title(names::NameKind::Measure, id);
        if let Some(distribution) = computed.curves.first().and_then(|curve| curve.spread.as_ref()) {
            ui.label(theme::body_text(distribution_summary(distribution, unit)));
            self.show_distribution(ui, title, unit, distribution, form.shares);
        } else if let Some(setting) = &asked.along {
            self.show_setting_sweep_chart(ui, computed, (names, setting), title, unit);
        }
    }

    fn show_distribution(
        &mut self,
        ui: &mut Ui,
        title: &str,
        unit: &str,
        distribution: &EmpiricalDistribution,
        is_cumulative: bool,
    ) {
        let x = ChartAxis { name: title, unit, log: false };
        let y = ChartAxis { name: "runs", unit: "", log: false };
        let steps = if is_cumulative { distribution.cdf_points() } else { Vec::new() };
        let curve = Series {
            name: title,
            number: 0,
            published: false,
            kind: SeriesInterpolation::EmpiricalCdf,
            points: &steps,
        };
        let chart = Chart {
            title: "Distribution",
            x,
            y,
            categories: &[],
            shares: is_cumulative,
            series: if is_cumulative { vec![curve] } else { Vec::new() },
            bins: if is_cumulative { Vec::new() } else { distribution.histogram(HISTOGRAM_BIN_COUNT) },
        };
        chart.show(ui, &mut self.label_cache, CHART_HEIGHT);
    }

    fn show_setting_sweep_chart(
        &mut self,
        ui: &mut Ui,
        computed: &FigureResult,
        (names, setting): (names::DisplayNames, &str),
        title: &str,
        unit: &str,
    ) {
        let parameter = &*names.title(names::NameKind::Setting, setting);
        let series = |(number, curve)| series_from_curve(number, curve, SeriesInterpolation::Linear);
        let chart = Chart {
            title: "Results by setting value",
            x: ChartAxis { name: parameter, unit: computed.plan().x_unit(), log: needs_log_axis(computed) },
            y: ChartAxis { name: title, unit, log: false },
            categories: &[],
            shares: false,
            series: computed.curves.iter().enumerate().map(series).collect(),
            bins: Vec::new(),
        };
        chart.show(ui, &mut self.label_cache, CHART_HEIGHT);
        ui.add_space(spacing::STANDARD_GAP);
        Grid::new("along")
            .num_columns(computed.curves.len() + 2)
            .spacing(vec2(spacing::SECTION_GAP, spacing::TIGHT_GAP))
            .show(ui, |ui| {
                ui.label(theme::secondary_text(ui, parameter));
                for curve in &computed.curves {
                    show_right_aligned(ui, theme::secondary_text(ui, curve.name.as_str()));
                }
                // An empty last column absorbs the remaining width.
                ui.label("");
                ui.end_row();
                for (place, value) in computed.plan().swept_values() {
                    ui.label(theme::mono_text(names.choice_title(setting, value)));
                    for curve in &computed.curves {
                        let point = curve.points.iter().find(|point| point.0 == *place);
                        let told = point.map_or_else(
                            || "–".to_owned(),
                            |point| actions::number_format::format_with_unit(point.1, unit),
                        );
                        show_right_aligned(ui, theme::mono_text(told));
                    }
                    ui.label("");
                    ui.end_row();
                }
            });
    }
}

/// Whether the x values span a wide enough range to need a logarithmic axis.
fn needs_log_axis(computed: &FigureResult) -> bool {
    let places = || computed.plan().swept_values().iter().map(|place| place.0);
    let (low, high) = (places().fold(f64::INFINITY, f64::min), places().fold(0.0, f64::max));
    low > 0.0 && high / low >= 8.0
}

fn series_from_curve(
    style_index: usize,
    curve: &run::pictures::figure::SimulatedCurve,
    kind: SeriesInterpolation,
) -> Series<'_> {
    Series { name: &curve.name, number: style_index, published: false, kind, points: &curve.points }
}

/// The selected published figure, or `None` for a custom sweep.
fn chosen_figure(playback: &Playback, choice: FigureChoice) -> Option<&'static Figure> {
    match choice {
        FigureChoice::Published(index) => playback.lab().figures().get(index),
        FigureChoice::LabDefault | FigureChoice::CustomFigure => None,
    }
}

/// Returns the name of each reference curve in `figure` with the source of its numbers: published, derived from a formula, or
/// measured by this project. Curves with no declared source are omitted.
pub fn reference_curve_data_sources(lab: &dyn Lab, figure: &Figure) -> Vec<(&'static str, CurveDataSource)> {
    figure
        .published
        .iter()
        .filter_map(|curve| Some((curve.name, lab.provenance(figure.id, curve.name)?)))
        .collect()
}

/// Builds a chart that plots the simulation's results, `simulated_curves`, alongside the reference curves of `figure`.
pub fn figure_chart<'a>(
    figure: &'a Figure,
    simulated_curves: &'a [run::pictures::figure::SimulatedCurve],
) -> Chart<'a> {
    let shares = matches!(figure.simulated, FigureReproductionMethod::Distribution { .. });
    let kind = if shares { SeriesInterpolation::EmpiricalCdf } else { SeriesInterpolation::Linear };
    let names = compare::curve_names(figure, simulated_curves);
    let number = |name: &str| names.iter().position(|known| known == name).unwrap_or(0);
    let published = figure.published.iter().map(|curve| Series {
        name: curve.name,
        number: number(curve.name),
        published: true,
        kind,
        points: curve.points,
    });
    let ours = simulated_curves.iter().map(|curve| series_from_curve(number(&curve.name), curve, kind));
    Chart {
        title: figure.title,
        x: figure.x.into(),
        y: figure.y.into(),
        categories: figure.x.categories,
        shares,
        series: published.chain(ours).collect(),
        bins: vec![],
    }
}

/// Shows the selector for one of the lab's figures or a custom sweep.
fn show_figure_selector(ui: &mut Ui, playback: &Playback, choice: FigureChoice, actions: &mut Vec<Action>) {
    let lab = playback.lab();
    let mut names: Vec<&str> = lab.figures().iter().map(|figure| figure.title).collect();
    names.push("Custom sweep");
    let index = match choice {
        FigureChoice::Published(index) => index,
        FigureChoice::LabDefault | FigureChoice::CustomFigure => names.len() - 1,
    };
    let subject_at = |index: usize| {
        let choice = if index < lab.figures().len() {
            FigureChoice::Published(index)
        } else {
            FigureChoice::CustomFigure
        };
        Action::Figures(FiguresAction::Show(choice))
    };
    let letters: usize = names.iter().map(|name| name.chars().count() + 3).sum();
    if letters as f32 * 7.6 <= ui.available_width() {
        actions.extend(widgets::tab_bar(ui, &names, index).map(subject_at));
        return;
    }
    // Use a menu when the tabs would be truncated.
    let picker = widgets::dropdown_button(ui, names[index], "");
    Popup::menu(&picker).show(|ui| {
        for (index, name) in names.iter().enumerate() {
            if ui.button(*name).clicked() {
                actions.push(subject_at(index));
                ui.close();
            }
        }
    });
}

/// Shows the buttons that start computing a figure: one for each number of runs in `run_counts`, or a single one if the list is
/// empty. The first button's text starts with `label`. While the figure is being computed, shows a progress bar and a Cancel
/// button instead.
fn show_compute_buttons(
    ui: &mut Ui,
    run_counts: &[u64],
    computed: Option<&FigureResult>,
    label: &str,
    actions: &mut Vec<Action>,
) {
    if let Some(computed) = computed.filter(|computed| computed.is_computing()) {
        ui.horizontal(|ui| {
            let share = computed.progress_fraction();
            ui.add(ProgressBar::new(share).desired_width(220.0).text(format!("{:.0} %", share * 100.0)));
            if widgets::secondary_button(ui, "Cancel").clicked() {
                actions.push(Action::Figures(FiguresAction::CancelComputation));
            }
        });
        return;
    }
    ui.horizontal_wrapped(|ui| {
        if run_counts.is_empty() && Button::primary(label).show(ui).clicked() {
            actions.push(Action::Figures(FiguresAction::Compute(None)));
        }
        for (index, runs) in run_counts.iter().enumerate() {
            let words = if index + 1 == run_counts.len() && index > 0 {
                format!("{runs} runs (full figure)")
            } else if index == 0 {
                format!("{label} with {runs} runs per curve")
            } else {
                format!("{runs} runs")
            };
            let button = if index == 0 { Button::primary(&words) } else { Button::secondary(&words) };
            if button.show(ui).clicked() {
                actions.push(Action::Figures(FiguresAction::Compute(Some(*runs))));
            }
        }
        if let Some(computed) = computed {
            let told = match (computed.cancelled, computed.run_count()) {
                (true, _) => format!("stopped at {:.0} %", computed.progress_fraction() * 100.0),
                (false, 0) => "computed".to_owned(),
                (false, runs) => format!("based on {} runs each", format_number(runs as f64)),
            };
            ui.add(Label::new(theme::secondary_text(ui, told)).extend());
            if widgets::text_link(ui, "Save as CSV").clicked() {
                actions.push(Action::Save(
                    "figure.csv".to_owned(),
                    curves_as_csv(&computed.curves).into_bytes(),
                ));
            }
        }
    });
}

/// A table with a row for each point of each curve.
fn curves_as_csv(curves: &[run::pictures::figure::SimulatedCurve]) -> String {
    let mut csv = "curve,x,y\n".to_owned();
    for curve in curves {
        // A spreadsheet would take a leading sign for the start of a formula.
        let guard = if curve.name.starts_with(['=', '+', '-', '@']) { "'" } else { "" };
        for (x, y) in &curve.points {
            csv += &format!("\"{guard}{}\",{x},{y}\n", curve.name.replace('"', "\"\""));
        }
    }
    csv
}

/// Shows the form that defines a custom figure, which plots a measure over many runs of the open scenario.
fn show_custom_figure_form(
    ui: &mut Ui,
    playback: &Playback,
    form: &CustomFigureForm,
    actions: &mut Vec<Action>,
) {
    let mut filled = form.clone();
    ui.horizontal_wrapped(|ui| {
        let lab = playback.lab();
        let doc = lab
            .measures()
            .iter()
            .find(|measure| measure.id == form.measure)
            .map_or("", |measure| measure.doc);
        let picker =
            widgets::dropdown_button(ui, &lab.names().title(names::NameKind::Measure, &form.measure), "")
                .on_hover_text(doc);
        Popup::menu(&picker).show(|ui| {
            ScrollArea::vertical().max_height(300.0).show(ui, |ui| {
                for measure in lab.measures() {
                    if ui
                        .button(&*lab.names().title(names::NameKind::Measure, measure.id))
                        .on_hover_text(measure.doc)
                        .clicked()
                    {
                        measure.id.clone_into(&mut filled.measure);
                        ui.close();
                    }
                }
            });
        });
        let along = form.along.as_deref().map(|id| lab.names().title(names::NameKind::Setting, id));
        let picker = widgets::dropdown_button(
            ui,
            along.as_deref().unwrap_or("Vary only the seed"),
            if form.along.is_some() { "on the x-axis" } else { "" },
        );
        Popup::menu(&picker).show(|ui| {
            ScrollArea::vertical().max_height(300.0).show(ui, |ui| {
                if ui.button("Vary only the seed").clicked() {
                    filled.along = None;
                    ui.close();
                }
                for parameter in lab.parameters() {
                    if ui
                        .button(&*lab.names().title(names::NameKind::Setting, parameter.id))
                        .on_hover_text(parameter.doc)
                        .clicked()
                    {
                        filled.along = Some(parameter.id.to_owned());
                        ui.close();
                    }
                }
            });
        });
        let names: Vec<String> = CUSTOM_FIGURE_RUN_COUNT_OPTIONS
            .iter()
            .map(|runs| format!("{} runs", format_number(*runs as f64)))
            .collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let index =
            CUSTOM_FIGURE_RUN_COUNT_OPTIONS.iter().position(|runs| *runs == form.runs).unwrap_or(usize::MAX);
        if let Some(index) = widgets::segmented_control(ui, &names, index) {
            filled.runs = CUSTOM_FIGURE_RUN_COUNT_OPTIONS[index];
        }
        if form.along.is_none()
            && let Some(index) =
                widgets::segmented_control(ui, &["histogram", "cumulative"], usize::from(form.shares))
        {
            filled.shares = index == 1;
        }
    });
    if form.along.is_some() {
        ui.horizontal(|ui| {
            ui.set_max_width(ui.available_width().min(420.0));
            widgets::text_field(ui, &mut filled.values, "Comma-separated values", "Values for the x-axis");
        });
    }
    if filled != *form {
        actions.push(Action::Figures(FiguresAction::Fill(filled)));
    }
}

/// Summarises a distribution by its median and its 5th and 95th percentiles.
fn distribution_summary(distribution: &EmpiricalDistribution, unit: &str) -> String {
    let told = |value: Option<f64>| {
        value.map_or_else(
            || "unknown".to_owned(),
            |value| actions::number_format::format_with_unit(value, unit),
        )
    };
    let beyond = match distribution.runs_without_value_count() {
        0 => String::new(),
        count => format!("; no measurement in {count} of the runs"),
    };
    format!(
        "{} runs: median {}, 5th percentile {}, 95th percentile {}{beyond}",
        format_number(distribution.run_count() as f64),
        told(distribution.quantile(0.5)),
        told(distribution.quantile(0.05)),
        told(distribution.quantile(0.95))
    )
}

fn show_right_aligned(ui: &mut Ui, text: impl Into<eframe::egui::WidgetText>) {
    ui.with_layout(Layout::right_to_left(Align::Center), |ui| ui.label(text));
}

/// Shows a table that compares a figure's reference values with the simulated ones. A figure that plots distributions gets one
/// row per curve. Any other figure gets one row per x value.
fn show_comparison_table(ui: &mut Ui, figure: &Figure, pairs: &[ReferenceComparison]) {
    let mut curves: Vec<&str> = Vec::new();
    let mut whats: Vec<&str> = Vec::new();
    for pair in pairs {
        if !curves.contains(&&*pair.curve) {
            curves.push(&pair.curve);
        }
        if !whats.contains(&&*pair.what) {
            whats.push(&pair.what);
        }
    }
    let by_curve = matches!(figure.simulated, FigureReproductionMethod::Distribution { .. });
    let (rows, columns) = if by_curve { (curves, whats) } else { (whats, curves) };
    let find = |row: &str, column: &str| {
        let (curve, what) = if by_curve { (row, column) } else { (column, row) };
        pairs.iter().find(|pair| pair.curve == curve && pair.what == what)
    };
    let unit = if by_curve { figure.x.unit } else { figure.y.unit };
    ScrollArea::horizontal().id_salt("pairs").show(ui, |ui| {
        Grid::new("pairs").spacing(vec2(spacing::WIDE_GAP, spacing::TIGHT_GAP)).show(ui, |ui| {
            let unit = if unit.is_empty() { String::new() } else { format!("in {unit}") };
            ui.label(theme::secondary_text(ui, unit));
            for column in &columns {
                show_right_aligned(ui, theme::heading_text(*column));
                ui.label("");
                ui.label("");
            }
            ui.end_row();
            ui.label("");
            for _ in &columns {
                for word in ["reference", "simulated"] {
                    show_right_aligned(ui, theme::secondary_text(ui, word));
                }
                ui.label(theme::secondary_text(ui, "difference"));
            }
            ui.end_row();
            for row in rows {
                ui.label(theme::body_text(row));
                for column in &columns {
                    show_reference_vs_simulated_cells(ui, find(row, column));
                }
                ui.end_row();
            }
        });
    });
}

/// Shows three cells: the reference value, the simulated value and their relative difference.
fn show_reference_vs_simulated_cells(ui: &mut Ui, comparison: Option<&ReferenceComparison>) {
    let told = |value: Option<f64>| value.map_or_else(|| "–".to_owned(), format_three_significant_figures);
    let soft = theme::palette(ui).soft;
    show_right_aligned(
        ui,
        theme::mono_text(told(comparison.and_then(|comparison| comparison.published))).color(soft),
    );
    show_right_aligned(ui, theme::mono_text(told(comparison.and_then(|comparison| comparison.simulated))));
    let words =
        comparison.and_then(ReferenceComparison::relative_difference).map_or_else(String::new, |by| {
            let sign = if by > 0.0 { "+" } else { "" };
            format!("{sign}{:.0} %", by * 100.0)
        });
    ui.label(theme::mono_text(words).color(soft));
}

/// Formats a value to three significant figures, but keeps every digit before the decimal point. For example, 1.2345 is rounded
/// to 1.23, and 12345.6 to 12346.
fn format_three_significant_figures(value: f64) -> String {
    let power = if value == 0.0 { 1.0 } else { 10f64.powi((2 - value.abs().log10().floor() as i32).max(0)) };
    format_number((value * power).round() / power)
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::Action;

    use state::storage::saved_state::SavedState;

    use run::{Playback, Run};

    fn state() -> State {
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut run = Run::new(catalog::LABS[0]);
        run.end = sim::Time::millis(4_000);
        let mut state = State::new(Playback::new(run), saved);
        state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(2_690)));
        state.overlay = Some(actions::Overlay::Figures);
        state
    }

    #[test]
    fn a_figure_is_saved_with_a_row_for_each_point() {
        let mut state = state();
        state.apply_action(Action::Figures(FiguresAction::Compute(Some(1))));
        state.figures.finish_all_computations();
        let mut curve = state.figures.selected_result(state.lab()).unwrap().curves[0].clone();
        (curve.name, curve.points) = ("=\"a\", b".to_owned(), vec![(1.0, 0.5), (2.0, 1.0)]);
        let name = "\"'=\"\"a\"\", b\"";
        assert_eq!(curves_as_csv(&[curve]), format!("curve,x,y\n{name},1,0.5\n{name},2,1\n"));
    }

    #[test]
    fn the_legend_gives_the_provenance_of_each_reference_curve() {
        let entries = |lab| {
            let lab = catalog::lab(lab).unwrap();
            let figure = &lab.figures()[0];
            let chart = figure_chart(figure, &[]);
            let sources = reference_curve_data_sources(lab, figure);
            chart.data_source_legend_entries(&sources)
        };
        assert_eq!(entries("raft"), ["reference (published)"]);
        assert_eq!(entries("derived"), ["reference (ours)"]);
        assert_eq!(entries("percolator"), ["reference (derived): sequential", "reference (ours): parallel"]);
    }

    #[test]
    fn a_distribution_in_a_sentence() {
        let spread = EmpiricalDistribution::new((0..100).map(f64::from).chain([f64::NAN]).collect());
        assert_eq!(
            distribution_summary(&spread, "ms"),
            "101 runs: median 50 ms, 5th percentile 5 ms, 95th percentile 95 ms; no measurement in 1 of the runs"
        );
        assert_eq!(
            distribution_summary(&EmpiricalDistribution::new(vec![f64::NAN]), "s").matches("unknown").count(),
            3
        );
    }

    #[test]
    fn a_figure_has_each_curve_twice_in_one_colour() {
        let figure = &catalog::lab("raft").unwrap().figures()[0];
        let plan =
            run::pictures::figure::FigurePlan::for_figure(catalog::lab("raft").unwrap(), figure, Some(1))
                .unwrap();
        let mut making = run::pictures::figure::FigureComputation::new(plan);
        while !making.advance_and_check_done(100_000) {}
        let made = making.curves();
        let chart = figure_chart(figure, &made);
        assert_eq!(chart.series.len(), 12);
        for series in chart.series.iter().filter(|series| !series.published) {
            let paper =
                chart.series.iter().find(|other| other.published && other.name == series.name).unwrap();
            assert_eq!(paper.number, series.number);
        }
        assert_eq!(format_three_significant_figures(1234.567), "1235");
        assert_eq!(format_three_significant_figures(0.012_345), "0.0123");
    }
}
