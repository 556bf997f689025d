//! Draws the one panel of a lab that a scene, or the menu of pictures, asks for.

use sim::ids::{ActorId, EventId};
use sim::kit::join_as_prose_list;
use sim::whiteboard::{
    Diagram, DiagramItem, ItemStyle, Panel, PanelRequest, TokenRing, TraceSoFar, Transcript,
};

use super::Playback;
use crate::pictures::history_figure;
use crate::pictures::scene::PanelSpec;

impl Playback {
    /// Every panel that a scene can ask for at the moment shown.
    pub fn panels(&self) -> Vec<Panel> {
        self.draw_panels(PanelRequest::default(), EventId(0))
    }

    /// The panel that `spec` asks for, at the moment shown. The error says which panels or subjects there are.
    pub fn panel(&self, spec: &PanelSpec) -> Result<Panel, String> {
        let first = self.trace.event(spec.since).filter(|_| spec.since < self.shown_event_count());
        let start = first.map_or(self.shown_moment.at, |event| event.at);
        let request = PanelRequest { panel: Some(&spec.id), subjects: &spec.subjects, start };
        let mut panels = self.draw_panels(request, spec.since).into_iter();
        let panel = panels.find(|panel| panel.id == spec.id).or_else(|| history_figure::panel(self, spec));
        let mut panel = panel.ok_or_else(|| self.unknown_panel(&spec.id))?;
        check_subjects(&panel, &spec.subjects)?;

        if self.harm().is_some_and(|harm| harm.event < spec.since) {
            panel.notes.retain(|note| note.style != ItemStyle::Violation);
        }
        if !spec.actors.is_empty() {
            keep_actors(&mut panel.diagram, &spec.actors);
        }
        add_words_of_headings(&mut panel.diagram);
        Ok(panel)
    }

    /// Whether the panel that `spec` asks for has nothing but headings and axes at the moment shown.
    pub fn is_panel_empty(&self, spec: &PanelSpec) -> bool {
        self.panel(spec).is_ok_and(|panel| match &panel.diagram {
            Diagram::Grid(grid) => grid.rows.iter().all(|row| row.cells.iter().all(Option::is_none)),
            Diagram::Chart(chart) => chart.series.iter().all(|series| series.points.is_empty()),
            Diagram::Lanes(_) => !has_content(&panel),
            other => other.items().is_empty(),
        })
    }

    /// The ID and the title of each picture that the overview leaves out at the moment shown. This draws them all, and omits
    /// empty timelines.
    pub fn extra_pictures(&self) -> Vec<(String, String)> {
        let usual = self.overview_diagrams().map_or(&[][..], |whiteboard| &whiteboard.panels);
        let is_extra =
            |panel: &Panel| usual.iter().all(|other| other.id != panel.id && other.title != panel.title);

        let panels = self
            .panels()
            .into_iter()
            .filter(is_extra)
            .filter(has_content)
            .map(|panel| (panel.id, panel.title));
        let histories = history_figure::offered(self).iter().map(|&(id, title)| (id.into(), title.into()));
        let mut pictures = Vec::from_iter(panels);
        for (id, title) in histories {
            let is_taken =
                usual.iter().any(|panel| panel.id == id) || pictures.iter().any(|other| other.0 == id);
            pictures.extend((!is_taken).then_some((id, title)));
        }
        pictures
    }

    /// Draws one of the [`Self::extra_pictures`] for the run so far, or returns `None` if there is no such picture now.
    pub fn extra_picture(&self, id: &str) -> Option<Panel> {
        let request = PanelRequest { panel: Some(id), ..PanelRequest::default() };
        let own = self.draw_panels(request, EventId(0)).into_iter().find(|panel| panel.id == id);
        own.or_else(|| history_figure::offered_panel(self, id))
    }

    fn draw_panels(&self, request: PanelRequest<'_>, since: EventId) -> Vec<Panel> {
        let is_new = self.harm().is_some_and(|harm| harm.event >= since);
        let violation = self.violation_to_draw().filter(|_| is_new);
        let past = TraceSoFar::new(&self.trace, self.shown_event_count(), self.shown_moment.at, violation);
        let whiteboard = self.shown_simulation().whiteboard(&past.with_request(request));

        let mut panels = whiteboard.unwrap_or_default().panels;
        for (number, panel) in (1..).zip(&mut panels).filter(|(_, panel)| panel.id.is_empty()) {
            panel.id = format!("panel-{number}");
        }
        panels
    }

    fn unknown_panel(&self, id: &str) -> String {
        let known = Vec::from_iter(self.panels().into_iter().map(|panel| panel.id));
        match known.is_empty() {
            true => format!("there is no panel “{id}”, because this lab draws none"),
            false => format!("this lab has no panel “{id}”; it has {}", join_as_prose_list(&known)),
        }
    }
}

fn has_content(panel: &Panel) -> bool {
    let Diagram::Lanes(lanes) = &panel.diagram else { return true };
    !lanes.arrows.is_empty()
        || lanes.lanes.iter().any(|lane| !lane.bars.is_empty() || !lane.points.is_empty())
}

fn check_subjects(panel: &Panel, subjects: &[(String, String)]) -> Result<(), String> {
    let id = &panel.id;
    for (name, value) in subjects {
        match panel.subjects.iter().find(|(known, _)| known == name) {
            Some((_, shown)) if shown == value => {}
            Some((_, shown)) => {
                return Err(format!(
                    "the panel “{id}” cannot show {name}={value}; try one like {name}={shown}"
                ));
            }
            None if panel.subjects.is_empty() => {
                return Err(format!("the panel “{id}” takes no subject; remove {name}={value}"));
            }
            None => {
                let known = join_as_prose_list(panel.subjects.iter().map(|(known, _)| known));
                return Err(format!("the panel “{id}” has no subject “{name}”; it takes {known}"));
            }
        }
    }
    Ok(())
}

/// Removes the rows, lanes, boxes and meters of other actors. Whatever belongs to no actor stays.
fn keep_actors(diagram: &mut Diagram, actors: &[ActorId]) {
    let is_kept = |heading: &DiagramItem| heading.actor().is_none_or(|actor| actors.contains(&actor));
    match diagram {
        Diagram::Grid(grid) => grid.rows.retain(|row| is_kept(&row.heading)),
        Diagram::MeterBars(meters) => meters.retain(|meter| is_kept(&meter.heading)),
        Diagram::Lanes(lanes) => {
            let kept = Vec::from_iter(lanes.lanes.iter().map(|lane| is_kept(&lane.heading)));
            lanes.lanes.retain(|lane| is_kept(&lane.heading));
            lanes.arrows.retain_mut(|arrow| renumber(&kept, [&mut arrow.from.0, &mut arrow.to.0]));
        }
        Diagram::Graph(graph) => {
            let kept = Vec::from_iter(graph.cards.iter().map(|card| is_kept(&card.heading)));
            graph.cards.retain(|card| is_kept(&card.heading));
            graph.edges.retain_mut(|edge| renumber(&kept, [&mut edge.from_card, &mut edge.to_card]));
        }
        Diagram::Frames(frames) => {
            frames.retain(|frame| is_kept(&frame.caption));
            frames.iter_mut().for_each(|frame| keep_actors(&mut frame.diagram, actors));
        }
        _ => {}
    }
}

/// Updates the ends of an arrow after a removal. Returns whether both remain.
fn renumber(kept: &[bool], ends: [&mut usize; 2]) -> bool {
    ends.into_iter().all(|end| {
        let remains = kept.get(*end) == Some(&true);
        *end = kept.iter().take(*end).filter(|is_kept| **is_kept).count();
        remains
    })
}

/// Lets a mark find an item by the row, column, lane or box that it is in.
fn add_words_of_headings(diagram: &mut Diagram) {
    // A heading's second line is a remark, such as `led by n5`, that does not identify the row.
    let add =
        |item: &mut DiagramItem, heading: &str| item.words.extend(heading.lines().next().map(str::to_owned));
    match diagram {
        Diagram::Grid(grid) | Diagram::TokenRing(TokenRing { table: grid, .. }) => {
            for row in &mut grid.rows {
                for (cell, column) in row.cells.iter_mut().zip(&grid.column_headings) {
                    let Some(cell) = cell else { continue };
                    add(cell, &row.heading.text);
                    add(cell, column);
                }
            }
        }
        Diagram::Lanes(lanes) => {
            for lane in &mut lanes.lanes {
                lane.bars.iter_mut().for_each(|bar| add(&mut bar.item, &lane.heading.text));
                lane.points.iter_mut().for_each(|(_, item)| add(item, &lane.heading.text));
            }
        }
        Diagram::Graph(graph) => {
            for card in &mut graph.cards {
                card.lines.iter_mut().for_each(|line| add(line, &card.heading.text));
            }
        }
        Diagram::Frames(frames) => {
            frames.iter_mut().for_each(|frame| add_words_of_headings(&mut frame.diagram))
        }
        Diagram::Transcript(Transcript { columns, entries, .. }) => {
            for (column, item) in entries {
                column
                    .and_then(|column| columns.get(column))
                    .into_iter()
                    .for_each(|column| add(item, &column.heading.text));
            }
        }
        Diagram::NestedSets(sets) => {
            for set in sets {
                set.members.iter_mut().for_each(|member| add(member, &set.heading.text));
            }
        }
        _ => {}
    }
}
