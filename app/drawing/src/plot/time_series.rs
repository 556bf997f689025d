//! Time series charts for one run, stacked vertically and aligned with the timeline's axis. The cursor marks the current
//! moment, and clicking or dragging seeks, as on the timeline.
//!
//! Data after the current moment is drawn pale. While the learner is making a prediction, that data is hidden and does not
//! affect the y-axis range either.

use std::fmt;

use actions::number_format::{format_number, format_with_unit};
use actions::within::Within;
use actions::{Action, CHARTS_TAB_ID, Overlay};
use eframe::egui::{
    Align, Align2, CornerRadius, EventFilter, Key, Layout, PointerButton, Popup, PopupCloseBehavior, Pos2,
    Rangef, Rect, Response, Role, ScrollArea, Sense, Shape, Stroke, StrokeKind, Ui, UiBuilder, WidgetInfo,
    pos2, vec2,
};
use run::Playback;
use run::pictures::plot::{self, Plot, PlotDataCache, PlotLine, PlotLineSource};
use sim::{RunPosition, Time};

use super::line_style::{self, DashPattern, LineStyle};
use super::scale::AxisScale;
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, Palette, TextSize, spacing};
use crate::timeline::axis::TimeAxis;
use crate::timeline::{self, Timeline};
use crate::widgets::{self, view_tabs};

/// The inputs for one frame of the charts panel.
#[derive(Clone, Copy)]
pub struct TimeSeriesInputs<'a> {
    /// The run being charted.
    pub playback: &'a Playback,
    /// The IDs of the charts to draw.
    pub chosen: &'a [String],
    /// The IDs of the tabs in the panel's header, which switch between the charts and the lab's other views.
    pub tabs: &'a [&'a str],
    /// The timeline's inputs, which determine the shared time axis.
    pub time: timeline::TimelineInputs<'a>,
    /// Whether the timeline's time labels are visible. If not, this panel draws its own.
    pub seconds_in_sight: bool,
}

/// The charts panel. Holds the computed series and the scroll position.
#[derive(Default)]
pub struct TimeSeriesPanel {
    /// Whether the menu of views has an entry for each of the overview's pictures.
    pub lists_pictures: bool,
    plot_data_cache: PlotDataCache,
    /// The charts to draw, resolved from their IDs and cached.
    displayed_plots: Vec<Plot>,
    displayed_plots_cache_key: (&'static str, Vec<String>),
    scroll_offset: f32,
    /// The run and the position of the previous frame.
    previous_position: Option<(run::Run, RunPosition)>,
    /// The lab's measures at that position, once the playhead has come to rest. Their curves are only sampled.
    exact_measures: Option<Vec<f64>>,
    label_cache: LabelCache,
}

/// The approximate maximum number of events replayed per frame to compute the charts. Charts of a lab's metrics need the run to
/// be simulated a second time, and this limit spreads that work over several frames.
const MAX_REPLAYED_EVENTS_PER_FRAME: u64 = 5_000;
/// The minimum and maximum height of a chart, in points.
const PLOT_HEIGHT_RANGE: [f32; 2] = [78.0, 200.0];
/// A chart with height to spare leaves up to this many points free above and below its curves.
const MAX_PLOT_PADDING: f32 = 8.0;
/// The panel asks for enough height to show at most this many charts. Any further charts may need scrolling.
const MAX_PLOTS_WITHOUT_SCROLLING: usize = 2;
/// The width of a legend entry that has only a node's name, in points.
const NODE_ENTRY_WIDTH: f32 = 30.0;
/// The height of the row that holds a chart's title and legend, in points.
const TITLE_HEIGHT: f32 = 22.0;
/// The height of the time axis labels below the charts, in points. They are drawn only if the timeline's own labels are not
/// visible.
const TIME_LABEL_HEIGHT: f32 = 18.0;
/// The target distance between ticks on the y-axis, in points.
const Y_TICK_SPACING: f32 = 26.0;
/// An arrow key seeks by this fraction of the visible range.
const ARROW_KEY_SEEK_FRACTION: f64 = 0.01;

/// The label of the link in the panel's header that lets the user choose which charts to show.
const CHOOSE_CHARTS_LABEL: &str = "Choose …";
/// The label of the link in the panel's header that opens the figures page.
const PARAMETER_SWEEP_LINK_LABEL: &str = "Sweep …";
/// The margin to the right of the header's links, in points.
const HEADER_RIGHT_MARGIN: f32 = 14.0;
/// The placeholder text for a chart without curves.
const NO_DATA_TEXT: &str = "No data yet";

/// The panel's preferred height for this many charts, in points.
pub fn preferred_height(plot_count: usize) -> f32 {
    view_tabs::HEADER_HEIGHT + 92.0 * plot_count.within(1, MAX_PLOTS_WITHOUT_SCROLLING) as f32 + 6.0
}

/// One curve of a chart, converted to screen coordinates, with its name and line style.
struct LaidOutCurve {
    name: String,
    actor: Option<sim::ActorId>,
    line_style: LineStyle,
    /// The curve's screen positions up to the current playback time. Later ones are in `future_points`.
    points_up_to_playhead: Vec<Pos2>,
    future_points: Vec<Pos2>,
    /// The value at the current moment.
    current_value: Option<f64>,
    /// The curve's minimum and maximum value, ignoring future values while those are hidden. `None` if it has no values.
    value_range: Option<(f64, f64)>,
}

/// The screen geometry of one chart. It depends only on the chart's curves, the time axis and the chart's rectangle.
struct PlotLayout {
    /// The whole chart, including its title.
    rect: Rect,
    /// The part of the chart in which the curves are drawn, without the title and the axis labels.
    plot_area: Rect,
    y_scale: AxisScale,
    curves: Vec<LaidOutCurve>,
}

/// The time axis, current moment and palette that all charts share.
struct SharedPlotContext<'a> {
    time_axis: TimeAxis<'a>,
    playhead_time: Time,
    /// The time up to which data is drawn, in seconds.
    data_end_seconds: f64,
    palette: &'static Palette,
}

/// Returns a curve's value at the simulated time `seconds`. After the last recorded point, the value may come from `line.tail`,
/// which extends the curve to the latest simulated time. Returns `None` before the first point and in a gap.
fn value_at(line: &PlotLine<'_>, seconds: f64) -> Option<f64> {
    match (line.tail, line.series.points().last()) {
        (Some((end, value)), Some(last)) if seconds > last.0 => {
            if line.series.is_step_function() || seconds >= end {
                Some(value)
            } else {
                line.series.value_at(seconds)
            }
        }
        _ => {
            let (points, value) = (line.series.points(), line.series.value_at(seconds)?);
            let next = points.partition_point(|it| it.0 <= seconds);
            // A count is a whole number between its samples too.
            let is_count = points[next - 1..].iter().take(2).all(|it| it.1.fract() == 0.0);
            Some(if is_count { value.ceil() } else { value })
        }
    }
}

impl SharedPlotContext<'_> {
    fn lay_out_plot(&self, rect: Rect, lines: &[PlotLine<'_>]) -> PlotLayout {
        let across = self.time_axis.across;
        let padding = ((rect.height() - 100.0) / 8.0).within(0.0, MAX_PLOT_PADDING);
        let plot_area = Rect::from_min_max(
            pos2(across.min, (rect.top() + TITLE_HEIGHT).min(rect.bottom())),
            pos2(across.max, (rect.bottom() - 6.0).max(rect.top() + TITLE_HEIGHT)),
        )
        .shrink2(vec2(0.0, padding));
        let ranges: Vec<Option<(f64, f64)>> = lines.iter().map(|line| self.value_range(line)).collect();
        let (low, high) =
            ranges.iter().flatten().fold((f64::INFINITY, f64::NEG_INFINITY), |(low, high), value_range| {
                (low.min(value_range.0), high.max(value_range.1))
            });
        let y_scale = AxisScale::from_value_range(low, high, false, plot_area.y_range(), Y_TICK_SPACING);
        let several = lines.len() > 1;
        let draw = |number: usize, line: &PlotLine<'_>, value_range: Option<(f64, f64)>| {
            let number = line.actor.map_or(number, |actor| usize::from(actor.number()).saturating_sub(1));
            let line_style = LineStyle {
                colour: self.palette.series_colour(number),
                width: 1.6,
                dash: if several { DashPattern::for_curve_index(number) } else { DashPattern::Solid },
            };
            let (points_up_to_playhead, future_points) =
                self.past_and_future_points(line, &y_scale, plot_area);
            LaidOutCurve {
                name: line.name.clone(),
                actor: line.actor,
                line_style,
                points_up_to_playhead,
                future_points,
                current_value: value_at(line, self.playhead_time.seconds()),
                value_range,
            }
        };
        let curves = lines.iter().zip(ranges).enumerate();
        let curves = curves.map(|(number, (line, value_range))| draw(number, line, value_range)).collect();
        PlotLayout { rect, plot_area, y_scale, curves }
    }

    /// Returns the minimum and maximum of a curve's values up to `data_end_seconds`, or `None` if it has no values by then.
    fn value_range(&self, line: &PlotLine<'_>) -> Option<(f64, f64)> {
        let range = line.series.value_range(0.0, self.data_end_seconds);
        let tail =
            line.tail.filter(|tail| tail.0 <= self.data_end_seconds && tail.1.is_finite()).map(|tail| tail.1);
        match (range, tail) {
            (Some((low, high)), Some(tail)) => Some((low.min(tail), high.max(tail))),
            (range, tail) => range.or(tail.map(|tail| (tail, tail))),
        }
    }

    /// A curve's screen points, split into those up to the current moment and those after it.
    fn past_and_future_points(
        &self,
        line: &PlotLine<'_>,
        y: &AxisScale,
        plot_area: Rect,
    ) -> (Vec<Pos2>, Vec<Pos2>) {
        let (from, to) = self.time_axis.visible_time_range();
        let columns = plot_area.width().max(1.0) as usize;
        let mut points = line.series.downsampled(from.seconds(), to.seconds(), columns);
        points.extend(line.tail.filter(|tail| points.last().is_none_or(|last| tail.0 > last.0)));
        let steps = line.series.is_step_function();
        let place = |at: f64, value: f64| {
            let x = self.time_axis.time_to_x(Time((at.max(0.0) * 1e9) as u64));
            pos2(x, if value.is_finite() { y.value_to_y(value) } else { f32::NAN })
        };
        let now = self.playhead_time.seconds();
        let split = points.partition_point(|point| point.0 <= now);
        let mut past: Vec<Pos2> = points[..split].iter().map(|point| place(point.0, point.1)).collect();
        let visible = points[split..].iter().take_while(|point| point.0 <= self.data_end_seconds);
        let mut future: Vec<Pos2> = visible.map(|point| place(point.0, point.1)).collect();
        // If the curve passes through the current moment, both halves meet there.
        if let Some(value) = value_at(line, now).filter(|_| split > 0 && (split < points.len() || steps)) {
            let here = place(now, value);
            past.push(here);
            if !future.is_empty() {
                future.insert(0, here);
            }
        }
        if steps {
            (line_style::to_step_line(&past), line_style::to_step_line(&future))
        } else {
            (past, future)
        }
    }
}

impl PlotLayout {
    /// A summary for screen readers: each curve's current value and its range so far.
    fn accessible_summary(&self, unit: &str) -> String {
        let curve = |drawn: &LaidOutCurve| {
            let name = if drawn.name.is_empty() { String::new() } else { format!("{}: ", drawn.name) };
            let now =
                drawn.current_value.map_or_else(|| "no value".to_owned(), |now| format_with_unit(now, unit));
            match drawn.value_range {
                Some((low, high)) => {
                    format!(
                        "{name}currently {now}, ranging from {} to {} so far",
                        format_number(low),
                        format_number(high)
                    )
                }
                None => format!("{name}currently {now}"),
            }
        };
        let told: Vec<String> = self.curves.iter().map(curve).collect();
        if told.is_empty() { NO_DATA_TEXT.to_owned() } else { told.join("; ") }
    }
}

impl fmt::Display for PlotLayout {
    /// Writes the y-axis range, then one line per curve.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "axis {} to {}", format_number(self.y_scale.from), format_number(self.y_scale.to))?;
        for drawn in &self.curves {
            let (past, future) = (drawn.points_up_to_playhead.len(), drawn.future_points.len());
            let now = drawn.current_value.map_or_else(|| "nothing".to_owned(), format_number);
            writeln!(f, "{} {now}: {past} points, {future} later", drawn.name)?;
        }
        Ok(())
    }
}

impl TimeSeriesPanel {
    /// Paints the charts, handles input and returns the actions that the user requested.
    pub fn show(
        &mut self,
        ui: &mut Ui,
        timeline: &mut Timeline,
        inputs: TimeSeriesInputs<'_>,
    ) -> Vec<Action> {
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click_and_drag());
        let mut actions = Vec::new();
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        self.refresh_displayed_plots(&inputs);
        if self.plot_data_cache.update_incrementally(
            inputs.playback,
            &self.displayed_plots,
            MAX_REPLAYED_EVENTS_PER_FRAME,
        ) {
            ui.ctx().request_repaint();
        }
        self.refresh_exact_measures(ui, inputs.playback);
        self.label_cache.begin_frame(ui.ctx());
        let height = view_tabs::header_height(ui, inputs.tabs.len());
        let header = Rect::from_min_size(rect.min, vec2(rect.width(), height));
        let buttons_width = widgets::link_width(ui, CHOOSE_CHARTS_LABEL)
            + widgets::link_width(ui, PARAMETER_SWEEP_LINK_LABEL)
            + 2.0 * spacing::STANDARD_GAP
            + HEADER_RIGHT_MARGIN;
        let (tabs_rect, buttons_rect) =
            header.split_left_right_at_x((header.right() - buttons_width).max(header.center().x));
        let tabs = view_tabs::ViewTabs {
            pictures_of: self.lists_pictures.then_some(inputs.playback),
            ..view_tabs::ViewTabs::new(inputs.playback.lab().names(), inputs.tabs, CHARTS_TAB_ID)
        };
        tabs.show(ui, tabs_rect, "", &mut actions);
        show_header_links(ui, buttons_rect, &inputs, &mut actions);

        let foot = if inputs.seconds_in_sight { 0.0 } else { TIME_LABEL_HEIGHT };
        let body = Rect::from_min_max(
            pos2(rect.left(), header.bottom().min(rect.bottom())),
            pos2(rect.right(), (rect.bottom() - foot).max(header.bottom())),
        );
        let count = self.displayed_plots.len().max(1) as f32;
        let each = (body.height() / count).within(PLOT_HEIGHT_RANGE[0], PLOT_HEIGHT_RANGE[1]);
        let max_scroll = (each * count - body.height()).max(0.0);
        if response.contains_pointer() && max_scroll > 0.0 {
            let (zoom, scroll) = ui.input(|input| (input.zoom_delta(), input.smooth_scroll_delta()));
            self.scroll_offset -= if zoom == 1.0 { scroll.y } else { 0.0 };
        }
        self.scroll_offset = self.scroll_offset.within(0.0, max_scroll);
        let time_axis = timeline.time_axis_for_chart(ui, &inputs.time, rect, &response, max_scroll <= 0.0);
        let story_end = inputs.time.timeline.end;
        let until = if inputs.time.future { story_end } else { story_end.min(inputs.time.moment.at) };
        let palette = theme::palette(ui);
        let viewport = SharedPlotContext {
            time_axis,
            playhead_time: inputs.time.moment.at,
            data_end_seconds: until.seconds(),
            palette,
        };

        let mut paint = ChartPainter::new(ui.painter_at(rect), palette, &mut self.label_cache);
        let filled = body.with_max_y(body.bottom().min(body.top() + each * count));
        paint_time_grid(
            &mut paint,
            &time_axis,
            filled,
            (!inputs.seconds_in_sight).then_some(filled.bottom() + foot),
        );
        let outer = paint.painter.clone();
        let mut placed = Vec::with_capacity(self.displayed_plots.len());
        for (at, plot) in (0u16..).zip(&self.displayed_plots) {
            let top = body.top() - self.scroll_offset + each * f32::from(at);
            let row = Rect::from_min_size(pos2(rect.left(), top), vec2(rect.width(), each));
            if !row.intersects(body) {
                continue;
            }
            let mut layout = viewport.lay_out_plot(row, &self.plot_data_cache.lines(plot));
            if let ([(_, PlotLineSource::Measure(index))], [curve]) =
                (&plot.lines[..], &mut layout.curves[..])
                && let Some(exact) = self.exact_measures.as_ref().and_then(|all| all.get(*index))
            {
                curve.current_value = exact.is_finite().then_some(*exact);
            }
            paint.painter = outer.clone();
            paint.clip_to(body);
            paint_plot(&mut paint, plot, &layout);
            placed.push((plot, layout));
        }
        paint.painter = outer;
        if self.displayed_plots.is_empty() {
            let style = LabelStyle::proportional(TextSize::Body, FontWeight::Regular);
            let words = "No charts are selected. Choose one above.";
            paint.draw_text(body.center(), Align2::CENTER_CENTER, style, words, palette.soft);
        }
        paint_time_cursor(&mut paint, &viewport, placed.iter().map(|(_, layout)| layout.plot_area), body);
        paint.flush_shapes();
        for (plot, layout) in &placed {
            add_accessible_name(ui, plot, layout, body);
        }
        handle_seek_input(ui, &inputs, &response, &time_axis, &mut actions);
        let pointed = ui.input(|input| input.pointer.hover_pos()).filter(|at| body.contains(*at));
        let pointed = pointed.filter(|at| time_axis.across.contains(at.x) && response.contains_pointer());
        if let Some((at, (plot, layout))) =
            pointed.and_then(|at| Some((at, placed.iter().find(|(_, layout)| layout.rect.contains(at))?)))
        {
            let timeline = time_axis.x_to_time(at.x);
            if timeline.seconds() <= viewport.data_end_seconds {
                let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
                ui.painter_at(body).vline(at.x, layout.plot_area.y_range(), line);
                let lines = self.plot_data_cache.lines(plot);
                let told = tooltip_text(&lines, plot, timeline);
                response.on_hover_ui_at_pointer(|ui| {
                    ui.label(theme::heading_text(format!("{} at {timeline}", plot.title)));
                    ui.label(theme::secondary_text(ui, told));
                });
            }
        }
        actions
    }

    fn refresh_exact_measures(&mut self, ui: &Ui, playback: &Playback) {
        let mut lines = self.displayed_plots.iter().flat_map(|plot| &plot.lines);
        let is_needed = lines.any(|(_, source)| matches!(source, PlotLineSource::Measure(_)));
        let position = is_needed.then(|| (playback.run(), playback.shown_moment()));
        if self.previous_position.as_ref().map(|(run, moment)| (run, *moment)) != position {
            self.previous_position = position.map(|(run, moment)| (run.clone(), moment));
            self.exact_measures = None;
            ui.ctx().request_repaint();
        } else if is_needed && self.exact_measures.is_none() {
            self.exact_measures =
                playback.measure_values_before(playback.view().events, playback.shown_moment().at);
        }
    }

    /// Updates `displayed_plots` to hold the charts whose IDs are in `inputs.chosen`. A chart of a value that actors record in
    /// the trace (a fact) is left out until the run has recorded that value.
    fn refresh_displayed_plots(&mut self, inputs: &TimeSeriesInputs<'_>) {
        let lab = inputs.playback.lab();
        let known = self.displayed_plots_cache_key.0 == lab.about().id
            && self.displayed_plots_cache_key.1 == inputs.chosen;
        if known && self.displayed_plots.len() == inputs.chosen.len() {
            return;
        }
        let trace = inputs.playback.trace();
        self.displayed_plots =
            inputs.chosen.iter().filter_map(|id| plot::find_plot_by_id(lab, trace, id)).collect();
        self.displayed_plots_cache_key = (lab.about().id, inputs.chosen.to_vec());
    }
}

/// The tooltip text for the time `at`: each curve's value, then the chart's description.
fn tooltip_text(lines: &[PlotLine<'_>], plot: &Plot, at: Time) -> String {
    let describe_line = |line: &PlotLine<'_>| {
        let value = value_at(line, at.seconds())
            .map_or_else(|| "no value".to_owned(), |v| format_with_unit(v, &plot.unit));
        if line.name.is_empty() { value } else { format!("{}: {value}", line.name) }
    };
    let told: Vec<String> = lines.iter().map(describe_line).chain([plot.doc.clone()]).collect();
    told.join("\n")
}

/// Paints dotted grid lines at the timeline's ticks. If `labels_bottom` gives a bottom edge, also paints the time labels there.
fn paint_time_grid(
    paint: &mut ChartPainter<'_>,
    axis: &TimeAxis<'_>,
    body: Rect,
    labels_bottom: Option<f32>,
) {
    let palette = paint.palette;
    for (x, words) in
        axis.tick_marks(if body.width() > 500.0 && labels_bottom.is_none() { 110.0 } else { 74.0 })
    {
        let line = [pos2(x, body.top() + 4.0), pos2(x, body.bottom())];
        let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
        Shape::dashed_line_many(&line, stroke, 2.0, 5.0, &mut paint.shapes);
        if let Some(bottom) = labels_bottom {
            let x = x.min(axis.across.max + 6.0);
            let style = LabelStyle::monospace(TextSize::Small);
            paint.draw_text(
                pos2(x, bottom - TIME_LABEL_HEIGHT / 2.0),
                Align2::CENTER_CENTER,
                style,
                &words,
                palette.faint,
            );
        }
    }
}

fn paint_plot(paint: &mut ChartPainter<'_>, plot: &Plot, layout: &PlotLayout) {
    let palette = paint.palette;
    let outer = paint.painter.clone();
    let small = LabelStyle::monospace(TextSize::Small);
    let mut ranges = layout.curves.iter().filter_map(|it| it.value_range);
    let is_count =
        plot.unit.is_empty() && ranges.all(|(low, high)| low.fract() == 0.0 && high.fract() == 0.0);
    let ticks = layout.y_scale.tick_values(Y_TICK_SPACING).into_iter();
    for value in ticks.filter(|it| !layout.curves.is_empty() && (!is_count || (it - it.round()).abs() < 1e-9))
    {
        let y = layout.y_scale.value_to_y(value);
        paint.shapes.push(Shape::hline(
            layout.plot_area.x_range(),
            y,
            Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
        ));
        // The top label would otherwise touch the title.
        let at = pos2(layout.plot_area.left() - 8.0, y.max(layout.plot_area.top() + 4.0));
        paint.draw_text(at, Align2::RIGHT_CENTER, small, &AxisScale::format_tick(value), palette.faint);
    }
    paint_title_and_legend(paint, plot, layout);
    // A chart of events has no curve until the first such event.
    if layout.curves.is_empty() {
        let style = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
        let at = layout.plot_area.left_center() + vec2(spacing::STANDARD_GAP, 0.0);
        paint.draw_text(at, Align2::LEFT_CENTER, style, NO_DATA_TEXT, palette.soft);
    }
    let plot_area = Rect::from_x_y_ranges(layout.plot_area.x_range(), layout.plot_area.y_range().expand(3.0));
    paint.clip_to(plot_area);
    for drawn in &layout.curves {
        let pale = LineStyle { colour: palette.faded_colour(drawn.line_style.colour), ..drawn.line_style };
        line_style::push_curve(&mut paint.shapes, &drawn.future_points, pale);
        line_style::push_curve(&mut paint.shapes, &drawn.points_up_to_playhead, drawn.line_style);
    }
    paint.flush_shapes();
    paint.painter = outer;
}

/// Paints a chart's title and unit, followed by a legend with each curve's current value.
fn paint_title_and_legend(paint: &mut ChartPainter<'_>, plot: &Plot, layout: &PlotLayout) {
    let palette = paint.palette;
    let middle = layout.rect.top() + TITLE_HEIGHT / 2.0;
    let style = LabelStyle::proportional(TextSize::Label, FontWeight::Semibold);
    let title = paint.draw_truncated_text(
        pos2(layout.rect.left() + 17.0, middle),
        Align2::LEFT_CENTER,
        style,
        &plot.title,
        palette.text,
        layout.plot_area.right() - layout.rect.left() - 17.0,
    );
    let words = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
    let mut left = title.right() + 6.0;
    // Omit the unit if the title already includes it.
    if !plot.unit.is_empty()
        && plot.unit != "1/s"
        && !plot.title.split(' ').any(|it| it.eq_ignore_ascii_case(&plot.unit))
        && !plot.title.ends_with(&format!(" {}", plot.unit))
    {
        left =
            paint.draw_text(pos2(left, middle), Align2::LEFT_CENTER, words, &plot.unit, palette.soft).right()
                + 6.0;
    }
    left += 10.0;
    let values = LabelStyle::monospace(TextSize::Label);
    let last = layout.curves.len();
    let mut current = Vec::from_iter(
        layout.curves.iter().map(|it| it.current_value.map_or_else(|| "–".to_owned(), format_number)),
    );
    let entry_widths = layout.curves.iter().zip(&current).map(|(drawn, now)| {
        line_style::LEGEND_SAMPLE_LENGTH
            + 28.0
            + paint.text_width(words, &drawn.name)
            + paint.text_width(values, now)
    });
    // Naming every curve matters more than its current value, which the tooltip has too.
    let is_crowded = last > 1 && left + entry_widths.sum::<f32>() - 16.0 > layout.plot_area.right();
    if is_crowded {
        current.fill(String::new());
    }
    let actors = Option::<Vec<_>>::from_iter(layout.curves.iter().map(|it| it.actor));
    // The curves of one value on many nodes need only the nodes' names, each underlined in its style.
    if let Some(actors) = actors.filter(|_| is_crowded && plot.lines.len() == 1)
        && left + last as f32 * NODE_ENTRY_WIDTH <= layout.plot_area.right()
    {
        for (drawn, actor) in layout.curves.iter().zip(actors) {
            paint.draw_text(
                pos2(left + 2.0, middle - 1.0),
                Align2::LEFT_CENTER,
                words,
                &actor.to_string(),
                palette.soft,
            );
            line_style::push_legend_sample(&mut paint.shapes, pos2(left, middle + 7.0), drawn.line_style);
            left += NODE_ENTRY_WIDTH;
        }
        return;
    }
    let gap = if is_crowded { 2.0 } else { 16.0 };
    for (at, (drawn, now)) in layout.curves.iter().zip(current).enumerate() {
        let name = paint.text_width(words, &drawn.name);
        let width = line_style::LEGEND_SAMPLE_LENGTH + 6.0 + name + 6.0 + paint.text_width(values, &now);
        let rest = format!("+{}", last - at);
        let reserved = if at + 1 < last { gap + paint.text_width(words, &rest) } else { 0.0 };
        if left + width + reserved > layout.plot_area.right() {
            let fits = [format!("{rest} more"), rest]
                .into_iter()
                .find(|it| left + paint.text_width(words, it) <= layout.plot_area.right());
            if let Some(text) = fits {
                paint.draw_text(pos2(left, middle), Align2::LEFT_CENTER, words, &text, palette.soft);
            }
            break;
        }
        line_style::push_legend_sample(&mut paint.shapes, pos2(left, middle), drawn.line_style);
        left += line_style::LEGEND_SAMPLE_LENGTH + 6.0;
        if !drawn.name.is_empty() {
            left = paint
                .draw_text(pos2(left, middle), Align2::LEFT_CENTER, words, &drawn.name, palette.soft)
                .right()
                + 6.0;
        }
        left = paint.draw_text(pos2(left, middle), Align2::LEFT_CENTER, values, &now, palette.text).right()
            + gap;
    }
}

/// Paints a vertical line at the current playback time, aligned with the timeline's playhead. It crosses each plot area but not
/// the chart titles.
fn paint_time_cursor(
    paint: &mut ChartPainter<'_>,
    viewport: &SharedPlotContext<'_>,
    plot_areas: impl Iterator<Item = Rect>,
    body: Rect,
) {
    let x = viewport.time_axis.time_to_x(viewport.playhead_time);
    if !viewport.time_axis.across.expand(4.0).contains(x) {
        return;
    }
    // The cursor is a grey band, because a line in a curve's colour would look like a curve that drops to zero.
    let stroke = Stroke::new(5.0, paint.palette.soft.gamma_multiply(0.25));
    for plot_area in plot_areas {
        let range = Rangef::new(plot_area.top().max(body.top()), plot_area.bottom().min(body.bottom()));
        paint.shapes.push(Shape::vline(x, range, stroke));
    }
}

/// Gives a chart a name and a summary for screen readers.
fn add_accessible_name(ui: &Ui, plot: &Plot, layout: &PlotLayout, body: Rect) {
    let rect = layout.rect.intersect(body);
    let response = ui.interact(rect, ui.scope_id().with(("plot", &plot.id)), Sense::hover());
    response.widget_info(|| WidgetInfo::labeled(Role::Figure, true, &plot.title));
    ui.ctx().accesskit_node_builder(response.id, |node| {
        node.set_description(format!("{} {}", plot.doc, layout.accessible_summary(&plot.unit)));
    });
}

/// Seeks in response to clicks, drags and arrow keys.
fn handle_seek_input(
    ui: &Ui,
    inputs: &TimeSeriesInputs<'_>,
    response: &Response,
    axis: &TimeAxis<'_>,
    actions: &mut Vec<Action>,
) {
    let moment = inputs.time.moment.at;
    response.widget_info(|| WidgetInfo::slider(true, moment.seconds(), "Charts, current time"));
    let end = inputs.time.whole.max(inputs.time.timeline.end);
    let seek = |to: Time| Action::Seek(RunPosition::end_of(to.min(end)));
    let pressed = response.clicked() || response.dragged_by(PointerButton::Primary);
    if let Some(at) = response.interact_pointer_pos().filter(|_| pressed) {
        let to = axis.x_to_time(at.x.within(axis.across.min, axis.across.max)).min(end);
        if to != moment {
            actions.push(seek(to));
        }
    }
    if !response.has_focus() {
        return;
    }
    let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
    ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
    let (now, step) = (axis.time_to_axis_position(moment), axis.window.span * ARROW_KEY_SEEK_FRACTION);
    let to =
        ui.input(|input| match (input.key_pressed(Key::ArrowLeft), input.key_pressed(Key::ArrowRight)) {
            (true, false) => Some(axis.axis_position_to_time(now - step)),
            (false, true) => Some(axis.axis_position_to_time(now + step)),
            _ => None,
        });
    actions.extend(to.map(seek));
    let ring = theme::focus_ring_stroke(ui);
    let painter = ui.painter_at(response.rect);
    painter.rect_stroke(response.rect.shrink(2.0), CornerRadius::same(4), ring, StrokeKind::Inside);
}

/// Shows the two links at the right end of the panel's header. One opens a menu for choosing the charts. The other opens the
/// figures page, which plots results aggregated over many runs.
fn show_header_links(ui: &mut Ui, header: Rect, inputs: &TimeSeriesInputs<'_>, actions: &mut Vec<Action>) {
    let rect = header.with_max_x(header.right() - HEADER_RIGHT_MARGIN);
    let layout = Layout::right_to_left(Align::Center);
    let mut ui = ui.new_child(UiBuilder::new().id_salt("figures head").max_rect(rect).layout(layout));
    let button = widgets::text_link(&mut ui, CHOOSE_CHARTS_LABEL);
    let button = widgets::with_tooltip(button, "Choose which charts to show", "");
    Popup::menu(&button).close_behavior(PopupCloseBehavior::CloseOnClickOutside).show(|ui| {
        ui.set_min_width(260.0);
        ScrollArea::vertical().max_height(320.0).show(ui, |ui| {
            for plot in plot::available_plots(inputs.playback.lab(), inputs.playback.trace()) {
                let on = inputs.chosen.contains(&plot.id);
                if widgets::checkbox_row(ui, on, &plot.title).on_hover_text(&plot.doc).clicked() {
                    actions.push(Action::TogglePlot(plot.id));
                }
            }
        });
    });
    ui.add_space(spacing::STANDARD_GAP);
    let many = widgets::text_link(&mut ui, PARAMETER_SWEEP_LINK_LABEL);
    if widgets::with_tooltip(many, "Reproduce reference figures, or chart a measure over many runs", "")
        .clicked()
    {
        actions.push(Action::Open(Overlay::Figures));
    }
}

#[cfg(test)]
mod tests;
