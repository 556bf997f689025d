//! What a link says about the view: one value, which is written as the link's options and parsed from them.
//!
//! `web/manual/lectures.md` lists the options. Each is optional, and versions that do not know one ignore it.

use actions::{Answer, ExtraPictureId, Pane, PictureId, Selection, SidePanelTab, ValuesTab};
use lessons::assignment::judge::unmet;
use run::debug::Position;
use sim::{ActorId, EventId, MessageId, OperationId, RunPosition, Time};

use super::percent_encoding::{percent_decode, percent_encode};
use crate::storage::saved_state::MAX_CHARTS_SHOWN;

const MAX_SELECTED_ACTORS: usize = 100;
const MAX_WATCHES: usize = 20;

/// The values of an option, each with its name in a link.
type Names<T> = [(&'static str, T)];

const SCREENS: &Names<Screen> = &[("workbench", Screen::Workbench), ("scene", Screen::Scene)];
const EXPLORING: &Names<Exploring> = &[("on", Exploring::Playing), ("paused", Exploring::Paused)];
const EXPANSIONS: &Names<[bool; 2]> = &[("1", [true, false]), ("2", [false, true]), ("both", [true, true])];
/// The side panels, followed by the tabs that only a phone has.
const TABS: &Names<SidePanelTab> = &[
    ("verdict", SidePanelTab::Verdict),
    ("commands", SidePanelTab::Commands),
    ("settings", SidePanelTab::Settings),
    ("inspector", SidePanelTab::Inspector),
    ("requests", SidePanelTab::ClientRequests),
    ("search", SidePanelTab::ViolationSearch),
    ("program", SidePanelTab::CodeEditor),
    ("comparison", SidePanelTab::Comparison),
    ("text", SidePanelTab::Lesson),
    ("view", SidePanelTab::LabSpecificViews),
    ("timeline", SidePanelTab::Timeline),
    ("cluster", SidePanelTab::Cluster),
];
const PANELS: &Names<SidePanelTab> = TABS.split_at(8).0;
const ANSWERS: &Names<Answer> = &[("failure", Answer::Failure), ("locals", Answer::Stack)];
const VALUES_TABS: &Names<ValuesTab> = &[
    ("disk", ValuesTab::Disk),
    ("clients", ValuesTab::Clients),
    ("messages", ValuesTab::Messages),
    ("output", ValuesTab::Output),
];
const PANES: &Names<Pane> = &[
    ("lesson", Pane::Lesson),
    ("code", Pane::Code),
    ("values", Pane::Values),
    ("answer", Pane::Answer),
    ("diagram", Pane::Messages),
    ("cluster", Pane::Cluster),
];

fn named<T: Copy>(names: &Names<T>, text: &str) -> Option<T> {
    names.iter().find(|(name, _)| *name == text).map(|(_, value)| *value)
}

/// The name of `value`. It is empty for a default, which is not written.
fn name_of<T: Copy + PartialEq>(names: &Names<T>, value: Option<T>) -> &'static str {
    names.iter().find(|(_, known)| Some(*known) == value).map_or("", |(name, _)| *name)
}

fn text_of(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

/// What the window shows of a run, apart from the moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct View {
    /// The window sets this in every link that it writes, and the link then opens nothing that it does not name. A link without it
    /// leaves the rest to the app, which tells the story of any failure.
    pub screen: Option<Screen>,
    /// The text above the summary.
    pub caption: Option<String>,
    /// The moment up to which the summary tells the run, if it is shown.
    pub summary: Option<RunPosition>,
    /// Whether the summary invites the reader to avert the failure.
    pub is_retrying: bool,
    /// The later time that the run has reached, if a story tells of it.
    pub played: Option<Time>,
    pub exploring: Option<Exploring>,
    /// Whether the lesson's step shows its result.
    pub is_step_done: bool,
    /// Whether “Show all” is on in each of the scene's figures.
    pub expanded_figures: [bool; 2],
    /// The ID or title of the view beside the cluster.
    pub tab: Option<String>,
    /// The view ID of the overview's picture.
    pub picture: Option<String>,
    pub charts: Option<Vec<String>>,
    pub point_of_view: Option<ActorId>,
    pub selection: Selection,
    /// Whether the selection is only a highlight, as that of a story's step is.
    pub hides_card: bool,
    pub why: Option<EventId>,
    pub panel: Option<SidePanelTab>,
    /// Whether the link names the panel before the selection. Without `screen`, the later of the two prevails.
    pub is_panel_first: bool,
    /// A phone's tab, if it differs from [`View::usual_sheet`].
    pub sheet: Option<SidePanelTab>,
    pub has_lanes: bool,
    /// The lanes' range, if the user has panned or zoomed.
    pub range: Option<(Time, Time)>,
    pub debugger: Option<DebuggerView>,
    /// The value of the `require:` line to check at the end of the run.
    pub requirement: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Screen {
    Workbench,
    /// The scene of the lesson, the story or the board, if there is one.
    Scene,
}

/// How the run opens if the lab's things to try are listed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Exploring {
    Playing,
    Paused,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DebuggerView {
    /// The position, if the user has gone to one.
    pub position: Option<Position>,
    /// The answer, if it differs from [`DebuggerView::usual_answer`].
    pub answer: Option<Answer>,
    pub values: ValuesTab,
    /// The panes that have been brought to the front, the latest last.
    pub raised: Vec<Pane>,
    pub watches: Vec<String>,
}

impl View {
    /// Parses a link's options. Also returns the names of those that were skipped because their values are not valid.
    pub fn parse(link: &str) -> (Self, Vec<&str>) {
        let mut view = Self::default();
        let mut invalid = Vec::new();
        for (key, text) in
            run::format::link::url_payload(link).split('&').filter_map(|option| option.split_once('='))
        {
            if view.set(key, &percent_decode(text)).is_none() {
                invalid.push(key);
            }
        }
        (view, invalid)
    }

    fn set(&mut self, key: &str, text: &str) -> Option<()> {
        match key {
            "screen" => self.screen = Some(named(SCREENS, text)?),
            "say" => self.caption = Some(text.to_owned()),
            "summary" => self.summary = Some(text.parse().ok()?),
            "retry" => self.is_retrying = (text == "on").then_some(true)?,
            "played" => self.played = Some(parse_time(text)?),
            "explore" => self.exploring = Some(named(EXPLORING, text)?),
            "done" => self.is_step_done = (text == "on").then_some(true)?,
            "all" => self.expanded_figures = named(EXPANSIONS, text)?,
            "view" => self.tab = Some(text.to_owned()),
            "picture" => self.picture = Some(parse_picture(text)?),
            "charts" => {
                self.charts = Some(text.split(',').take(MAX_CHARTS_SHOWN).map(str::to_owned).collect())
            }
            "pov" => self.point_of_view = Some(text.parse().ok()?),
            "select" => {
                (self.selection, self.is_panel_first) = (parse_selection(text)?, self.panel.is_some())
            }
            "card" => self.hides_card = (text == "off").then_some(true)?,
            "why" => self.why = Some(parse_event(text)?),
            "panel" => self.panel = Some(named(PANELS, text)?),
            "sheet" => self.sheet = Some(named(TABS, text)?),
            "lanes" => self.has_lanes = (text == "open").then_some(true)?,
            "range" => (self.range, self.has_lanes) = (Some(parse_time_range(text)?), true),
            "debug" | "answer" | "values" | "panes" | "watch" => {
                let mut debugger = self.debugger.clone().unwrap_or_default();
                debugger.set(key, text)?;
                self.debugger = Some(debugger);
            }
            unmet::LINK_KEY => self.requirement = Some(text.to_owned()),
            _ => {}
        }
        Some(())
    }

    /// The options, each preceded by `&`. Defaults are left out.
    pub fn to_options(&self) -> String {
        let mut options = String::new();
        let mut add = |key: &str, text: &str| {
            if !text.is_empty() {
                options += &format!("&{key}={}", percent_encode(text));
            }
        };

        add("say", self.caption.as_deref().unwrap_or_default());
        add("screen", name_of(SCREENS, self.screen));
        add("summary", &text_of(self.summary));
        add("retry", if self.is_retrying { "on" } else { "" });
        add("played", &text_of(self.played.map(RunPosition::at)));
        add("explore", name_of(EXPLORING, self.exploring));
        add("done", if self.is_step_done { "on" } else { "" });
        add("all", name_of(EXPANSIONS, Some(self.expanded_figures)));
        add("sheet", name_of(TABS, self.sheet));

        add("view", self.tab.as_deref().unwrap_or_default());
        add("charts", &self.charts.as_deref().unwrap_or_default().join(","));
        add("pov", &text_of(self.point_of_view));
        add("select", &format_selection(&self.selection));
        add("card", if self.hides_card { "off" } else { "" });
        add("why", &text_of(self.why.map(|event| event.0)));
        add("panel", name_of(PANELS, self.panel));
        add("lanes", if self.has_lanes && self.range.is_none() { "open" } else { "" });
        add("range", &text_of(self.range.map(format_time_range)));
        add("picture", &text_of(self.picture.as_deref().and_then(format_picture)));

        if let Some(debugger) = &self.debugger {
            debugger.write(&mut add);
        }
        add(unmet::LINK_KEY, self.requirement.as_deref().unwrap_or_default());
        options
    }

    /// Whether it names a view or the lanes, which a scene does not have.
    pub fn needs_workbench(&self) -> bool {
        self.tab.is_some() || self.picture.is_some() || self.has_lanes
    }

    /// Whether the selection has a card, unless the inspector replaces it.
    pub fn has_card(&self) -> bool {
        use Selection::{Actor, Actors, Link, Message};
        !self.hides_card && matches!(self.selection, Actor(_) | Actors(_) | Link(..) | Message(_))
    }

    /// The tab in which a phone shows what a larger window has beside the cluster.
    pub fn usual_sheet(&self, has_lesson: bool) -> SidePanelTab {
        match self.panel {
            _ if has_lesson || self.summary.is_some() => SidePanelTab::Lesson,
            _ if self.has_card() => SidePanelTab::Inspector,
            Some(panel) => panel,
            None => SidePanelTab::LabSpecificViews,
        }
    }
}

impl DebuggerView {
    pub fn usual_answer(&self) -> Answer {
        let is_in_handler = self.position.is_some_and(|position| position.step.is_some());
        if is_in_handler { Answer::Stack } else { Answer::Failure }
    }

    fn set(&mut self, key: &str, text: &str) -> Option<()> {
        match key {
            "debug" if text == "on" => {}
            "debug" => self.position = Some(parse_position(text)?),
            "answer" => self.answer = Some(named(ANSWERS, text).or(named(PANELS, text).map(Answer::Panel))?),
            "values" => self.values = named(VALUES_TABS, text)?,
            "panes" => self.raised = text.split(',').map(|name| named(PANES, name)).collect::<Option<_>>()?,
            _ => (self.watches.len() < MAX_WATCHES).then(|| self.watches.push(text.to_owned()))?,
        }
        Some(())
    }

    /// The value of `debug=`: `on`, `EVENT` or `EVENT.STEP`.
    pub fn format_position(&self) -> String {
        match self.position {
            None => "on".to_owned(),
            Some(Position { event, step: None }) => event.0.to_string(),
            Some(Position { event, step: Some(step) }) => format!("{}.{step}", event.0),
        }
    }

    fn write(&self, add: &mut dyn FnMut(&str, &str)) {
        add("debug", &self.format_position());
        match self.answer {
            Some(Answer::Panel(tab)) => add("answer", name_of(PANELS, Some(tab))),
            answer => add("answer", name_of(ANSWERS, answer)),
        }

        add("values", name_of(VALUES_TABS, Some(self.values)));
        add("panes", &Vec::from_iter(self.raised.iter().map(|pane| name_of(PANES, Some(*pane)))).join(","));
        self.watches.iter().take(MAX_WATCHES).for_each(|watch| add("watch", watch));
    }
}

fn parse_time(text: &str) -> Option<Time> {
    text.parse::<RunPosition>().ok().map(|moment| moment.at)
}

fn parse_event(text: &str) -> Option<EventId> {
    Some(EventId(text.parse::<u32>().ok()?.into()))
}

fn parse_position(text: &str) -> Option<Position> {
    Some(match text.split_once('.') {
        Some((event, step)) => Position { event: parse_event(event)?, step: Some(step.parse().ok()?) },
        None => Position { event: parse_event(text)?, step: None },
    })
}

/// A picture is named by its panel's ID, or by its position from 1.
fn format_picture(view_id: &str) -> Option<String> {
    let position = PictureId::from_view_id(view_id).map(|picture| (picture.0 + 1).to_string());
    position.or_else(|| Some(ExtraPictureId::from_view_id(view_id)?.0.to_owned()))
}

fn parse_picture(text: &str) -> Option<String> {
    Some(match ExtraPictureId::parse(text) {
        Some(extra) => extra.to_view_id(),
        None => PictureId(text.parse::<u8>().ok()?.checked_sub(1)?.into()).to_view_id(),
    })
}

fn format_selection(selection: &Selection) -> String {
    match selection {
        Selection::Link(one, other) => format!("{one}-{other}"),
        Selection::Message(id) => format!("message-{}", id.0),
        Selection::Event(id) => format!("event-{}", id.0),
        Selection::Operation(id) => format!("operation-{}", id.0),
        Selection::Violation(index) => format!("violation-{index}"),
        _ => selection.actors().iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    }
}

fn parse_selection(text: &str) -> Option<Selection> {
    let Some((kind, number)) = text.split_once('-') else {
        let mut actors = text.split(',').take(MAX_SELECTED_ACTORS);
        return actors
            .try_fold(Selection::None, |all, actor| Some(all.with_actor_toggled(actor.parse().ok()?)));
    };
    Some(match (kind, number.parse::<u32>().map(u64::from)) {
        ("message", Ok(id)) => Selection::Message(MessageId(id)),
        ("event", Ok(id)) => Selection::Event(EventId(id)),
        ("operation", Ok(id)) => Selection::Operation(OperationId(id as _)),
        ("violation", Ok(index)) => Selection::Violation(index as usize),
        _ => Selection::Link(kind.parse().ok()?, number.parse().ok()?),
    })
}

fn format_time_range((from, to): (Time, Time)) -> String {
    // A thousandth of the range is less than a pixel.
    let unit = 10_u64.pow((to.since(from).0 / 1_000).max(1).ilog10());
    let [from, to] = [from, to].map(|time| RunPosition::at(Time((time.0 + unit / 2) / unit * unit)));
    format!("{from}-{to}")
}

fn parse_time_range(text: &str) -> Option<(Time, Time)> {
    let (from, to) = text.split_once('-')?;
    Some((parse_time(from)?, parse_time(to)?)).filter(|(from, to)| from < to)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_option_survives_a_link_in_a_message() {
        let options = "&say=Look&screen=scene&summary=2s%2B&retry=on&played=3s&explore=paused&done=on&all=both&sheet=timeline\
            &view=charts&charts=latency&pov=n2&select=n1%2Cn3&card=off&why=40&panel=requests&range=1.9s-2.6s&picture=2\
            &debug=52.7&answer=settings&values=disk&panes=code%2Cdiagram&watch=self.term&watch=len%28self.log%29&require=x";
        let pasted = format!("See https://example.org/#lesson=undoing.1{options}, please");
        let link = run::format::pasted_link::extract_link(&pasted).unwrap();

        let (view, invalid) = View::parse(&link);
        assert_eq!((view.to_options().as_str(), invalid.len()), (options, 0));
    }

    #[test]
    fn every_kind_of_selection_survives_a_link() {
        for text in ["n1", "n2,c1", "n1-n2", "message-7", "event-7", "operation-1", "violation-0"] {
            assert_eq!(format_selection(&parse_selection(text).unwrap()), text);
        }
    }

    #[test]
    fn a_value_that_cannot_be_read_is_skipped() {
        let options = "select=x select=event--1 range=2s-1s range=1s panel= panel=view picture=0 lanes=wide why=x \
            debug=off debug=3.x screen=home summary=soon played=-1s all=3 values=x panes=code,x answer=x";
        for option in options.split(' ') {
            let (key, _) = option.split_once('=').unwrap();
            assert_eq!(View::parse(option), (View::default(), vec![key]));
        }
    }
}
