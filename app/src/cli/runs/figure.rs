//! `potholes figure`: makes one of a lab's figures on every core and compares it with its reference values.

use std::sync::atomic::Ordering;

use ::run::pictures::figure::compare::{self, ReferenceComparison};
use ::run::pictures::figure::{FigurePlan, SimulatedCurve, provenance};
use ::run::report::JSON_SCHEMA_VERSION;
use actions::number_format::format_number;
use console::{CliError, Console, Table, atomic_write, truncate_for_error_message};
use drawing::canvas::labels::LabelCache;
use drawing::raster::{self, ScreenshotOptions};
use drawing::raster::{ImageFormat, TextAlternative};
use drawing::theme::{self, Palette};
use eframe::egui::{Theme, Vec2};
use serde_json::{Value, json};
use sim::Lab;
use sim::figure::Figure;
use state::background::BackgroundFigureComputation;
use window::panels::pages::figures::{figure_chart, reference_curve_data_sources};

use super::run_spec;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK};
use args::FigureArgs;

/// The size of the chart image that `potholes figure` writes, in points.
const FIGURE_IMAGE_SIZE: Vec2 = Vec2::new(760.0, 380.0);
/// The height of the legend below the axes, in points.
const LEGEND_HEIGHT: f32 = 60.0;
/// The margin around the whole figure, in points.
const FIGURE_MARGIN: f32 = 14.0;

/// Runs `potholes figure`: computes the named figure, or lists the lab's figures if none is named.
pub(crate) fn run_figure_command(args: &FigureArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let lab = run_spec::find_lab(&args.lab)?;
    let Some(id) = &args.id else { return list_figures(lab, args.json, out) };
    let figure = find_figure(lab, id)?;
    let palette = parse_theme_palette(&args.theme)?;
    let ending = output_image_format(args)?;
    let plan = FigurePlan::for_figure(lab, figure, args.runs).map_err(CliError::from_display)?;
    let interrupted = out.interrupt_flag();
    let mut figures = BackgroundFigureComputation::new(plan);
    figures.run_to_completion(|computation| {
        out.show_progress(&format!("Computing the figure: {:.0} %", computation.fraction_done() * 100.0));
        !interrupted.load(Ordering::Relaxed)
    });
    let curves = figures.computation().curves();
    if let (Some(path), Some(ending)) = (&args.output, ending) {
        let chart = figure_chart(figure, &curves);
        let sources = reference_curve_data_sources(lab, figure);

        let theme = if palette.dark { Theme::Dark } else { Theme::Light };
        let size = FIGURE_IMAGE_SIZE + Vec2::new(2.0 * FIGURE_MARGIN, LEGEND_HEIGHT + 2.0 * FIGURE_MARGIN);
        let shot = ScreenshotOptions { size, scale: 2.0, theme, ..ScreenshotOptions::default() };
        let alternative =
            TextAlternative { title: figure.title.to_owned(), description: figure.source.to_owned() };
        let mut labels = LabelCache::default();
        let file = raster::image_file(ending, shot, &alternative, |ui| {
            labels.begin_frame(ui.ctx());
            theme::canvas_background_frame(ui).inner_margin(FIGURE_MARGIN).show(ui, |ui| {
                ui.set_min_size(ui.available_size());
                chart.show_with_sources(ui, &mut labels, FIGURE_IMAGE_SIZE.y, &sources);
            });
        });
        atomic_write::write_atomically(path, file)?;
    }
    if args.json {
        out.print_json(&json_report(lab, figure, &curves, figures.computation().plan().runs_per_point()))?;
    } else {
        out.print_line(&format_reference_comparison(
            lab,
            figure,
            &compare::pair_with_reference(figure, &curves),
            figures.computation().is_done(),
        ))?;
    }
    Ok(if figures.computation().is_done() { EXIT_OK } else { EXIT_INCONCLUSIVE })
}

/// Returns the image format that the output file's extension selects, or `None` if there is no output file. Fails unless the
/// extension is `.svg` or `.png`.
fn output_image_format(args: &FigureArgs) -> Result<Option<ImageFormat>, CliError> {
    let Some(path) = &args.output else { return Ok(None) };
    match path.extension().and_then(|ending| ending.to_str()).map(str::to_ascii_lowercase).as_deref() {
        Some("svg") => Ok(Some(ImageFormat::Svg)),
        Some("png") => Ok(Some(ImageFormat::Png)),
        _ => Err(CliError::Other(format!("-o {}: the file name must end in .svg or .png", path.display()))),
    }
}

fn parse_theme_palette(theme_name: &str) -> Result<&'static Palette, CliError> {
    match theme_name {
        "dark" => Ok(Palette::for_theme(true)),
        "light" => Ok(Palette::for_theme(false)),
        other => Err(CliError::Other(format!(
            "--theme {}: expected dark or light",
            truncate_for_error_message(other)
        ))),
    }
}

fn find_figure(lab: &'static dyn Lab, id: &str) -> Result<&'static Figure, CliError> {
    lab.figures().iter().find(|figure| figure.id == id).ok_or_else(|| {
        let ids: Vec<&str> = lab.figures().iter().map(|figure| figure.id).collect();
        let known = if ids.is_empty() {
            "This lab has no figures".to_owned()
        } else {
            format!("Choose from {}", ids.join(", "))
        };
        CliError::Other(format!(
            "the lab “{}” has no figure “{}”. {known}",
            lab.about().id,
            truncate_for_error_message(id)
        ))
    })
}

fn list_figures(lab: &'static dyn Lab, json: bool, out: &mut Console<'_>) -> Result<u8, CliError> {
    if json {
        let one = |figure: &Figure| json!({ "schema": JSON_SCHEMA_VERSION, "id": figure.id, "title": figure.title, "source": figure.source });
        let all: Value = lab.figures().iter().map(one).collect();
        out.print_json(&all)?;
        return Ok(EXIT_OK);
    }
    let mut table = Table::unindented();
    for figure in lab.figures() {
        table.add_row([figure.id, figure.title]);
    }
    let lines = table.format_lines();
    if lines.is_empty() {
        out.print_error(&format!("potholes: the lab “{}” has no figures", lab.about().id));
    }
    lines.iter().try_for_each(|line| out.print_line(line))?;
    Ok(EXIT_OK)
}

/// Builds the JSON report of `potholes figure`, with the simulated `curves` and the reference values that they are compared with.
/// Reference values go under the key `published` even if they do not come from a paper. The key `provenance` gives their actual
/// origin.
fn json_report(lab: &dyn Lab, figure: &Figure, curves: &[SimulatedCurve], run_count: u64) -> Value {
    let points = |points: &[(f64, f64)]| -> Vec<[f64; 2]> { points.iter().map(|&(x, y)| [x, y]).collect() };
    let finite = |value: Option<f64>| value.filter(|value| value.is_finite());
    let names = compare::curve_names(figure, curves);
    let curve = |name: &String| {
        let published = figure.published.iter().find(|curve| curve.name == name);
        let ours = curves.iter().find(|curve| curve.name == *name);
        json!({
            "name": name,
            "published": published.map(|curve| points(curve.points)),
            "provenance": provenance::provenance_label(provenance::curve_provenance(lab, figure, name)),
            "here": ours.map(|curve| points(&curve.points)),
            "without_value": ours.and_then(|curve| curve.spread.as_ref()).map(|spread| spread.runs_without_value_count()),
        })
    };
    let value = |pair: &ReferenceComparison| {
        json!({
            "curve": pair.curve,
            "what": pair.what,
            "published": finite(pair.published),
            "provenance": provenance::provenance_label(provenance::curve_provenance(lab, figure, &pair.curve)),
            "here": finite(pair.simulated),
            "difference": finite(pair.relative_difference()),
        })
    };
    json!({
        "schema": JSON_SCHEMA_VERSION,
        "lab": lab.about().id,
        "id": figure.id,
        "title": figure.title,
        "source": figure.source,
        "doc": figure.doc,
        "tolerance": figure.tolerance,
        "runs": run_count,
        "x": { "name": figure.x.name, "unit": figure.x.unit, "categories": figure.x.categories },
        "y": { "name": figure.y.name, "unit": figure.y.unit },
        "curves": names.iter().map(curve).collect::<Vec<_>>(),
        "values": compare::pair_with_reference(figure, curves).iter().map(value).collect::<Vec<_>>(),
    })
}

/// Formats a terminal table that compares simulated values with the reference values of `figure`, a published chart or table that
/// the lab reproduces. `is_complete` is false if the simulation was interrupted.
fn format_reference_comparison(
    lab: &dyn Lab,
    figure: &Figure,
    pairs: &[ReferenceComparison],
    is_complete: bool,
) -> String {
    let mut lines =
        vec![format!("{} ({})", figure.title, summarize_deviation_from_reference(pairs, is_complete))];
    lines.extend([figure.doc.to_owned(), format!("Source: {}", figure.source), String::new()]);
    let mut table = Table::new().with_right_aligned_columns(2..5);
    table.add_row(["curve", "value", "simulated", "reference", "difference", "provenance"]);
    for pair in pairs {
        let value = |value: Option<f64>| value.map_or_else(|| "–".to_owned(), format_number);
        table.add_row([
            &*pair.curve,
            &*pair.what,
            &value(pair.simulated),
            &value(pair.published),
            &pair.relative_difference().map_or_else(String::new, |by| format!("{:+.0} %", by * 100.0)),
            pair.published
                .map_or("", |_| provenance::provenance_label(lab.provenance(figure.id, &pair.curve))),
        ]);
    }
    lines.extend(table.format_lines());
    lines.push(String::new());
    lines.extend(provenance::provenance_notes(lab, figure));
    if !figure.tolerance.is_empty() {
        lines.push(format!("Checked by the test suite: {}", figure.tolerance));
    }
    lines.join("\n")
}

/// Returns a phrase that gives the largest relative difference between a simulated value and its reference value. If
/// `is_complete` is false, the phrase says instead that the simulation was interrupted.
fn summarize_deviation_from_reference(pairs: &[ReferenceComparison], is_complete: bool) -> String {
    let differences =
        pairs.iter().filter_map(ReferenceComparison::relative_difference).filter(|by| by.is_finite());
    match differences.map(f64::abs).max_by(f64::total_cmp) {
        _ if !is_complete => "interrupted, so the results are incomplete".to_owned(),
        Some(largest) => format!("the largest difference from a reference value is {:.0} %", largest * 100.0),
        None => "simulated values".to_owned(),
    }
}
