//! The on-call console: an incident's charts, client history, logs and nodes.

use actions::ProblemAction;
use actions::number_format::format_number;
use actions::verdict::Verdict;
use drawing::canvas::labels::LabelCache;
use drawing::plot::chart::{Badges, Chart, ChartAxis, Series, SeriesInterpolation};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Key, Role, Ui, WidgetInfo};
use lessons::assignment::observations::{LogLine, ObservedChart, ObservedCurve};
use sim::Time;
use state::problems::attempt::Attempt;
use state::problems::investigation::Investigation;

use super::{announce, show_step_heading};

/// A page fits in a laptop's window, so that turning it skips no unseen lines.
const LINES_PER_PAGE: usize = 20;
const MIN_LINES_SHOWN: usize = 10;
const CHART_HEIGHT: f32 = 200.0;
/// The number of values of each curve that a screen reader is given.
const SPOKEN_POINTS: usize = 15;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum ConsoleTab {
    Charts,
    Clients,
    Logs,
    Nodes,
}

impl ConsoleTab {
    pub const ALL: [(Self, &'static str); 4] =
        [(Self::Charts, "Charts"), (Self::Clients, "Clients"), (Self::Logs, "Logs"), (Self::Nodes, "Nodes")];
}

#[derive(Default)]
pub(super) struct Console {
    labels: LabelCache,
    /// The filter of the clients' history, and that of the logs.
    pub filters: [String; 2],
    time_text: String,
    command: String,
    listing: Option<Listing>,
}

/// The lines that pass the filter, and the page of them that is shown.
struct Listing {
    /// The tab, its filter, the number of commands in the experiment and the length of the log.
    source: (ConsoleTab, String, usize, usize),
    /// Indices into the log.
    matches: Vec<usize>,
    /// The index in `matches` of the first line on the page.
    first: usize,
}

impl Listing {
    /// Turns to the page that starts at `time`, or to the last few lines.
    fn turn_to(&mut self, log: &[LogLine], time: Time) {
        let first = self.matches.partition_point(|index| log[*index].at < time);
        self.first = first.min(self.matches.len().saturating_sub(MIN_LINES_SHOWN));
    }
}

impl Console {
    /// Changes whenever the learner turns to another page of lines.
    pub fn page_key(&self) -> Option<usize> {
        self.listing.as_ref().map(|listing| listing.first)
    }

    pub fn show(
        &mut self,
        ui: &mut Ui,
        tab: ConsoleTab,
        attempt: &Attempt,
        investigation: &Investigation,
        actions: &mut Vec<ProblemAction>,
    ) {
        show_experiment_notice(ui, investigation, actions);
        if tab == ConsoleTab::Charts {
            self.labels.begin_frame(ui.ctx());
            return investigation.observations().charts().iter().for_each(|chart| self.show_chart(ui, chart));
        }
        let time = self.show_time_controls(ui, investigation);
        actions.extend(time.map(ProblemAction::LookAt));
        if tab == ConsoleTab::Nodes {
            self.listing = None;
            show_nodes(ui, investigation);
            self.show_experiment_form(ui, attempt, investigation, actions);
        } else {
            self.show_lines(ui, tab, investigation, time, actions);
        }
    }

    fn show_chart(&mut self, ui: &mut Ui, chart: &ObservedChart) {
        show_step_heading(ui, &chart.title);
        // Number each badge after its node, so that n4's curve is labelled 4.
        let series =
            chart.curves.iter().enumerate().map(|(index, ObservedCurve { name, actor, points })| Series {
                name: if name.is_empty() { &chart.title } else { name },
                number: actor.map_or(index, |actor| usize::from(actor.number()).saturating_sub(1)),
                published: false,
                kind: SeriesInterpolation::Linear,
                points,
            });
        let drawn = Chart {
            title: &chart.title,
            x: ChartAxis { name: "time", unit: "s", log: false },
            y: ChartAxis { name: "", unit: &chart.unit, log: false },
            categories: &[],
            shares: false,
            series: series.collect(),
            bins: Vec::new(),
        };
        let is_per_node = chart.curves.iter().all(|curve| curve.actor.is_some_and(sim::ActorId::is_node));
        let badges = if is_per_node { Badges::Numbers } else { Badges::Letters };
        let whole =
            ui.scope(|ui| drawn.show_with_badges(ui, &mut self.labels, CHART_HEIGHT, &[], badges)).response;
        whole.widget_info(|| WidgetInfo::labeled(Role::Group, true, describe_chart(chart)));
    }

    /// Shows the field for going to a time. Returns the time that the learner chose.
    fn show_time_controls(&mut self, ui: &mut Ui, investigation: &Investigation) -> Option<Time> {
        // The lines show their times rounded down.
        let (now, end) = (
            Time::millis(investigation.moment.0 / 1_000_000).seconds(),
            investigation.observations().end().seconds(),
        );
        let mut chosen = None;
        ui.horizontal(|ui| {
            ui.label(theme::secondary_text(ui, "Time (s)"));
            let field = ui.allocate_ui([72.0, theme::control_height(ui)].into(), |ui| {
                widgets::text_field(ui, &mut self.time_text, "", "Time in seconds")
            });
            if field.inner.lost_focus() {
                let typed = self.time_text.trim().trim_end_matches('s').trim().parse::<f64>().ok();
                chosen = typed.filter(|seconds| (seconds - now).abs() >= 0.001);
            }
            if !field.inner.has_focus() {
                self.time_text = format!("{:.3}", chosen.unwrap_or(now));
            }
            let (mut seconds, width) = (now as f32, ui.available_width().max(40.0));
            let slider = widgets::slider(ui, &mut seconds, 0.0..=end as f32, 0.1, width, "Time");
            // The slider also reports a change when it only rounds the time to its step.
            if slider.changed() && (f64::from(seconds) - now).abs() > 0.051 {
                chosen = Some(f64::from(seconds));
            }
        });
        chosen.map(|seconds| Time::millis((seconds.min(end) * 1_000.0).round() as u64))
    }

    /// Shows a page of the clients' history or of the logs. `new_time` is set if the learner has just chosen a time.
    fn show_lines(
        &mut self,
        ui: &mut Ui,
        tab: ConsoleTab,
        investigation: &Investigation,
        new_time: Option<Time>,
        actions: &mut Vec<ProblemAction>,
    ) {
        let (log, is_history) = (investigation.observations().log(), tab == ConsoleTab::Clients);
        let filter = &mut self.filters[usize::from(!is_history)];
        widgets::text_field(ui, filter, "Filter by words, and use -word to exclude one", "Filter the lines");
        let source = (tab, filter.clone(), investigation.experiment_commands().len(), log.len());
        self.listing.take_if(|listing| listing.source != source);
        let listing = self.listing.get_or_insert_with(|| {
            let is_listed = |index: &usize| {
                log[*index].actor.is_client() == is_history && passes_filter(&log[*index].text, &source.1)
            };
            let mut listing =
                Listing { matches: (0..log.len()).filter(is_listed).collect(), source, first: 0 };
            if listing.matches.len() > LINES_PER_PAGE {
                listing.turn_to(log, investigation.moment);
            }
            listing
        });
        new_time.into_iter().for_each(|time| listing.turn_to(log, time));
        let first = listing.first;
        show_pager(ui, listing);
        for line in listing.matches.iter().skip(listing.first).take(LINES_PER_PAGE).map(|index| &log[*index])
        {
            let is_chosen = investigation.evidence.as_ref() == Some(line);
            if widgets::radio_row(ui, is_chosen, &format!("{}   {}", line.at, line.text)).clicked() {
                actions.push(ProblemAction::ChooseEvidence(line.clone()));
            }
        }
        if listing.matches.len() > LINES_PER_PAGE {
            show_pager(ui, listing);
        }
        if listing.first != first {
            actions.push(ProblemAction::LookAt(log[listing.matches[listing.first]].at));
        }
    }

    fn show_experiment_form(
        &mut self,
        ui: &mut Ui,
        attempt: &Attempt,
        investigation: &Investigation,
        actions: &mut Vec<ProblemAction>,
    ) {
        show_step_heading(ui, "Experiment");
        let request = attempt.design.lab().verbs().iter().find(|verb| verb.client);
        let request = request
            .map(|verb| {
                format!(", or a request such as “{}”", verb.usage.split(" [").next().unwrap_or_default())
            })
            .unwrap_or_default();
        let help = format!(
            "Replay the incident with a command of your own at {}: “crash n1”, “restart n1”{request}.",
            investigation.moment
        );
        ui.label(theme::muted_text(ui, help));
        let field = widgets::text_field(ui, &mut self.command, "crash n1", "Command for the experiment");
        let is_entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        if (Button::secondary("Run the experiment").show(ui).clicked() || is_entered)
            && !self.command.trim().is_empty()
        {
            actions.push(ProblemAction::Experiment(self.command.clone()));
        }
        if let Some(error) = &attempt.input_error {
            announce(ui, Verdict::Violated, "That command was not accepted", &sim::kit::capitalized(error));
        } else if !investigation.experiment_commands().is_empty() {
            ui.label(theme::body_text("Every tab now shows the experiment."));
        }
    }
}

fn show_experiment_notice(ui: &mut Ui, investigation: &Investigation, actions: &mut Vec<ProblemAction>) {
    let describe = |timed: &sim::TimedCommand| format!("“{}” at {}", timed.command, timed.at.at);
    if investigation.experiment_commands().is_empty() {
        return;
    }
    let commands = sim::kit::join_as_prose_list(investigation.experiment_commands().iter().map(describe));
    ui.label(theme::body_text(format!(
        "This is an experiment with {commands}. Its lines cannot be your evidence."
    )));
    if widgets::text_link(ui, "Back to the real incident").clicked() {
        actions.push(ProblemAction::EndExperiment);
    }
}

fn show_pager(ui: &mut Ui, listing: &mut Listing) {
    let (first, count) = (listing.first, listing.matches.len());
    let last = (first + LINES_PER_PAGE).min(count);
    ui.horizontal(|ui| {
        for (label, is_possible, to) in
            [("Earlier", first > 0, first.saturating_sub(LINES_PER_PAGE)), ("Later", last < count, last)]
        {
            if ui.add_enabled_ui(is_possible, |ui| Button::secondary(label).show(ui)).inner.clicked() {
                listing.first = to;
            }
        }
        let range = if count == 0 {
            "No lines match".to_owned()
        } else {
            format!("Lines {} to {last} of {count}", first + 1)
        };
        ui.label(theme::secondary_text(ui, range));
    });
}

fn show_nodes(ui: &mut Ui, investigation: &Investigation) {
    let columns = (ui.available_width() / 290.0).max(1.0) as usize;
    for row in investigation.nodes.chunks(columns) {
        ui.spacing_mut().item_spacing.x = spacing::SECTION_GAP;
        ui.columns(columns, |cells| {
            for (ui, node) in cells.iter_mut().zip(row) {
                let summary =
                    if node.summary.is_empty() { String::new() } else { format!(": {}", node.summary) };
                // A column would justify the text.
                ui.vertical(|ui| {
                    show_step_heading(ui, &format!("{}{summary}", node.node));
                    for (label, value) in &node.fields {
                        ui.label(
                            theme::secondary_text(ui, format!("{label}: {value}"))
                                .color(theme::palette(ui).text),
                        );
                    }
                });
            }
        });
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Whether `text` has every word of `filter`, and none that `filter` gives with a minus sign. Case is ignored.
fn passes_filter(text: &str, filter: &str) -> bool {
    let text = text.to_lowercase();
    filter.to_lowercase().split_whitespace().all(|word| match word.strip_prefix('-') {
        Some(excluded) => excluded.is_empty() || !text.contains(excluded),
        None => text.contains(word),
    })
}

/// Lists a sample of each curve's values, for screen readers.
fn describe_chart(chart: &ObservedChart) -> String {
    let describe = |ObservedCurve { name, points, .. }: &ObservedCurve| {
        let sample = points.iter().step_by(points.len().div_ceil(SPOKEN_POINTS).max(1)).map(|(at, value)| {
            format!(
                "{} at {at:.1} s",
                if value.is_finite() { format_number(*value) } else { "none".to_owned() }
            )
        });
        format!("{name}: {}", sample.collect::<Vec<_>>().join(", "))
    };
    format!("{} over time. {}", chart.title, chart.curves.iter().map(describe).collect::<Vec<_>>().join(". "))
}

#[cfg(test)]
mod tests {
    use super::passes_filter;

    #[test]
    fn a_filter_requires_and_excludes_words() {
        let passes = |filter| passes_filter("n2 becomes the Leader", filter);
        assert_eq!(
            ["", "leader N2", "leader -n3", "-", "leader n3", "-n2"].map(passes),
            [true, true, true, true, false, false]
        );
    }
}
