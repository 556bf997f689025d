//! Exports a chart as an SVG file, for use in an article or a slide.

use std::fmt::Write as _;

use eframe::egui::{Color32, Pos2, Rect, Vec2, pos2};

use super::chart::{Chart, ChartLayout, DataSourceByCurve, Series, Y_AXIS_LABEL_WIDTH};
use super::scale::AxisScale;
use crate::theme::Palette;
use text::escape::escape_markup;

/// The height of one row of the legend, in SVG pixels.
const LEGEND_LINE_HEIGHT: f32 = 18.0;
/// The approximate width of one character, in SVG pixels. It is used to estimate the width of labels and legend entries.
const CHAR_WIDTH: f32 = 6.4;

/// Returns the chart as an SVG document. `size` covers the plot and its axes; the legend is added below.
pub fn chart_to_svg(chart: &Chart<'_>, size: Vec2, palette: &Palette) -> String {
    chart_to_svg_with_sources(chart, size, palette, &[])
}

/// Like [`chart_to_svg`], but also labels each reference curve with where its data comes from, as listed in `sources`.
pub fn chart_to_svg_with_sources(
    chart: &Chart<'_>,
    size: Vec2,
    palette: &Palette,
    sources: DataSourceByCurve<'_>,
) -> String {
    let layout = chart.lay_out(Rect::from_min_size(Pos2::ZERO, size));
    let legend = legend_markup_and_height(chart, size, palette, sources);
    let height = size.y + legend.1;
    let mut markup = String::new();
    let ground = hex_colour(palette.canvas);
    let _ = writeln!(
        markup,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {:.0} {height:.0}\" font-family=\"Inter, Helvetica, \
         sans-serif\" font-size=\"11\" role=\"img\" aria-label=\"{}\">",
        size.x,
        escape_markup(chart.title)
    );
    let _ = writeln!(markup, "<rect width=\"100%\" height=\"100%\" fill=\"{ground}\"/>");
    write_axes(&mut markup, chart, &layout, palette);
    for (series, bars) in chart.bar_rects(&layout) {
        let colour = hex_colour(palette.series_colour(series.number));
        let look = if series.published {
            format!("fill=\"none\" stroke=\"{colour}\" stroke-width=\"1.4\" stroke-dasharray=\"4 3\"")
        } else {
            format!("fill=\"{colour}\"")
        };
        for bar in bars {
            let (left, top, width, height) = (bar.left(), bar.top(), bar.width(), bar.height());
            let _ = writeln!(
                markup,
                "<rect x=\"{left:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" {look}/>"
            );
            if !series.published && chart.curves_need_number_badges() {
                write_curve_number_badge(
                    &mut markup,
                    pos2(bar.center().x, bar.bottom() - 11.0),
                    series.number,
                    palette,
                );
            }
        }
    }
    for published in [true, false] {
        let curves = chart.series.iter().zip(&layout.curves).filter(|_| chart.categories.is_empty());
        for (series, curve) in curves.filter(|(series, _)| series.published == published) {
            write_curve(&mut markup, series, curve, palette);
        }
    }
    for bin in chart.bins.iter().filter(|bin| bin.count > 0) {
        let (left, right) = (layout.x.value_to_x(bin.from), layout.x.value_to_x(bin.to));
        let top = layout.y.value_to_y(bin.count as f64);
        let _ = writeln!(
            markup,
            "<rect x=\"{left:.1}\" y=\"{top:.1}\" width=\"{:.1}\" height=\"{:.1}\" fill=\"{}\"/>",
            (right - left - 1.0).max(1.0),
            layout.room.bottom() - top,
            hex_colour(palette.series_colour(0))
        );
    }
    for (series, at) in chart.series.iter().zip(&layout.discs) {
        if let Some(at) = at {
            write_curve_number_badge(&mut markup, *at, series.number, palette);
        }
    }
    markup.push_str(&legend.0);
    markup.push_str("</svg>\n");
    markup
}

fn hex_colour(colour: Color32) -> String {
    format!("#{:02x}{:02x}{:02x}", colour.r(), colour.g(), colour.b())
}

fn write_text(markup: &mut String, at: Pos2, anchor: &str, colour: Color32, text: &str) {
    let _ = writeln!(
        markup,
        "<text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"{anchor}\" fill=\"{}\">{}</text>",
        at.x,
        at.y + 4.0,
        hex_colour(colour),
        escape_markup(text)
    );
}

fn write_axes(markup: &mut String, chart: &Chart<'_>, layout: &ChartLayout, palette: &Palette) {
    let plot_area = layout.room;
    let mut rule = |from: Pos2, to: Pos2, colour: Color32| {
        let _ = writeln!(
            markup,
            "<line x1=\"{:.1}\" y1=\"{:.1}\" x2=\"{:.1}\" y2=\"{:.1}\" stroke=\"{}\"/>",
            from.x,
            from.y,
            to.x,
            to.y,
            hex_colour(colour)
        );
    };
    let (ys, xs) = chart.tick_values(layout);
    for value in &ys {
        let y = layout.y.value_to_y(*value);
        rule(pos2(plot_area.left(), y), pos2(plot_area.right(), y), palette.hairline);
    }
    for value in &xs {
        let x = layout.x.value_to_x(*value);
        rule(pos2(x, plot_area.top()), pos2(x, plot_area.bottom()), palette.hairline);
    }
    rule(plot_area.left_bottom(), plot_area.right_bottom(), palette.link);
    for value in ys {
        let at = pos2(plot_area.left() - 8.0, layout.y.value_to_y(value));
        write_text(markup, at, "end", palette.faint, &chart.y_tick_label(value));
    }
    let mut free = f32::MIN;
    for value in xs {
        let (x, words) = (layout.x.value_to_x(value), AxisScale::format_tick(value));
        let half = words.len() as f32 * CHAR_WIDTH / 2.0;
        if x - half > free {
            write_text(markup, pos2(x, plot_area.bottom() + 12.0), "middle", palette.faint, &words);
            free = x + half;
        }
    }
    for (at, _, name) in chart.lay_out_category_labels(layout) {
        write_text(markup, at, "middle", palette.soft, name);
    }
    let (x, y) = chart.axis_titles();
    write_text(markup, pos2(plot_area.right(), plot_area.bottom() + 29.0), "end", palette.soft, &x);
    write_text(
        markup,
        pos2(plot_area.left() - Y_AXIS_LABEL_WIDTH, plot_area.bottom() + 29.0),
        "start",
        palette.soft,
        &y,
    );
}

fn write_curve(markup: &mut String, series: &Series<'_>, curve: &[Pos2], palette: &Palette) {
    let colour = hex_colour(palette.series_colour(series.number));
    let (width, dash) = if series.published { ("1.4", " stroke-dasharray=\"4 3.5\"") } else { ("2", "") };
    for part in curve.split(|point| !point.y.is_finite()).filter(|part| part.len() > 1) {
        let points: Vec<String> = part.iter().map(|point| format!("{:.1},{:.1}", point.x, point.y)).collect();
        let _ = writeln!(
            markup,
            "<polyline fill=\"none\" stroke=\"{colour}\" stroke-width=\"{width}\"{dash} points=\"{}\"/>",
            points.join(" ")
        );
    }
}

fn write_curve_number_badge(markup: &mut String, at: Pos2, series_index: usize, palette: &Palette) {
    let _ = writeln!(
        markup,
        "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"7.5\" fill=\"{}\" stroke=\"{}\"/>",
        at.x,
        at.y,
        hex_colour(palette.series_colour(series_index)),
        hex_colour(palette.canvas)
    );
    write_text(markup, at, "middle", palette.canvas, &(series_index + 1).to_string());
}

/// Returns the SVG markup of the chart's legend and the legend's height in pixels. Returns an empty string and zero if the chart
/// needs no legend.
fn legend_markup_and_height(
    chart: &Chart<'_>,
    size: Vec2,
    palette: &Palette,
    sources: DataSourceByCurve<'_>,
) -> (String, f32) {
    let mut markup = String::new();
    let mut names: Vec<(&str, usize)> = Vec::new();
    for series in &chart.series {
        if !names.iter().any(|(name, _)| *name == series.name) {
            names.push((series.name, series.number));
        }
    }
    let references = chart.data_source_legend_entries(sources);
    if names.len() < 2 && references.is_empty() {
        return (markup, 0.0);
    }
    let numbered = chart.curves_need_number_badges();
    let (mut at, mut lines) = (pos2(Y_AXIS_LABEL_WIDTH, size.y + LEGEND_LINE_HEIGHT / 2.0), 1.0);
    let mut entry = |markup: &mut String, name: &str, stroke: &str, number: Option<usize>| {
        let width = 28.0 + name.chars().count() as f32 * CHAR_WIDTH + 18.0;
        if at.x + width > size.x && at.x > Y_AXIS_LABEL_WIDTH {
            at = pos2(Y_AXIS_LABEL_WIDTH, at.y + LEGEND_LINE_HEIGHT);
            lines += 1.0;
        }
        let (x, y) = (at.x, at.y);
        let _ = writeln!(
            markup,
            "<line x1=\"{x:.1}\" y1=\"{y:.1}\" x2=\"{:.1}\" y2=\"{y:.1}\" {stroke}/>",
            x + 20.0
        );
        if let Some(number) = number {
            write_curve_number_badge(markup, pos2(x + 10.0, y), number, palette);
        }
        write_text(markup, pos2(x + 28.0, y), "start", palette.text, name);
        at.x += width;
    };
    for (name, number) in names {
        let stroke = format!("stroke=\"{}\" stroke-width=\"2\"", hex_colour(palette.series_colour(number)));
        entry(&mut markup, name, &stroke, numbered.then_some(number));
    }
    if !references.is_empty() {
        let soft = hex_colour(palette.soft);
        for reference in &references {
            entry(&mut markup, reference, &format!("stroke=\"{soft}\" stroke-dasharray=\"4 3.5\""), None);
        }
        entry(&mut markup, "simulated", &format!("stroke=\"{soft}\" stroke-width=\"2\""), None);
    }
    (markup, lines * LEGEND_LINE_HEIGHT + 8.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plot::chart::{ChartAxis, SeriesInterpolation};

    #[test]
    fn a_file_holds_each_curve_and_its_name() {
        let points = [(10.0, 0.2), (90.0, 1.0)];
        let series = |name, number, published| Series {
            name,
            number,
            published,
            kind: SeriesInterpolation::EmpiricalCdf,
            points: &points,
        };
        let chart = Chart {
            title: "Outages & <others>",
            x: ChartAxis { name: "time", unit: "ms", log: true },
            y: ChartAxis { name: "crashes", unit: "", log: false },
            categories: &[],
            shares: true,
            series: vec![
                series("a", 0, true),
                series("a", 0, false),
                series("b", 1, false),
                series("c", 2, false),
            ],
            bins: vec![],
        };
        let file = chart_to_svg(&chart, Vec2::new(600.0, 300.0), Palette::for_theme(false));
        assert_eq!(file.matches("<polyline").count(), 4);
        assert_eq!(
            file.matches("stroke-dasharray").count(),
            2,
            "the published curve, and its place in the legend"
        );
        assert!(file.contains("Outages &amp; &lt;others&gt;") && file.contains("time (ms)"), "{file}");
        assert_eq!(file.matches("<circle").count(), 6, "three numbers, twice");
        assert!(file.starts_with("<svg ") && file.ends_with("</svg>\n") && !file.contains("NaN"));
        let bars = Chart { categories: &["disks", "SSDs"], shares: false, ..chart };
        let file = chart_to_svg(&bars, Vec2::new(600.0, 300.0), Palette::for_theme(false));
        assert!(file.contains(">SSDs</text>") && !file.contains("<polyline"), "{file}");
    }
}
