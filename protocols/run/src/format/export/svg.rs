//! Exports a run as an SVG space-time diagram, with one lane per actor and time running to the right.
//!
//! It uses the same notation as the UI. A lane is a thick band while its actor is the leader, has another tint while it
//! is a candidate, and has a gap while it is down. Messages are arrows, faint if routine and ending in a cross if lost.
//! Commands are flags. A client request is a box, open on the right while it has no response, and red if it is part of
//! a counterexample. Timers that fired are short strokes across the lane, and significant facts are dots. Every element
//! has a `<title>`, which viewers show as a tooltip.
//!
//! The caller supplies the colours ([`DiagramStyle`]), because this crate knows nothing about themes.

use super::{ExportError, ExportSelection, ExportSource, collapse_whitespace, describe_event};
use sim::collections::ordered::SortedMap;
use sim::ids::{ActorId, EventId};
use sim::time::Time;
use sim::trace::EventKind;
use sim::trace::timeline_data::{
    MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, RoleCategory, TimelineActorState,
};
use std::fmt::Write as _;
use text::escape::escape_markup;

/// The maximum number of message arrows. More would merge into a grey area and take minutes to render.
pub const MAX_MESSAGE_ARROWS: u64 = 20_000;
/// The maximum number of timer markers in a diagram, and also of the dots that mark significant facts such as an election. With
/// more timers than this, none is marked. With more facts, only the earliest are.
const MAX_EVENT_MARKERS: usize = 600;
/// The maximum number of message arrows, not counting faint ones such as heartbeats, that a diagram can have and still label them
/// with their message types.
const MAX_LABELLED_ARROWS: usize = 60;

/// A colour as red, green and blue components.
pub type Rgb = [u8; 3];

/// The width and colours of a diagram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DiagramStyle {
    /// The width in pixels.
    pub width: f64,
    /// The background colour.
    pub ground: Rgb,
    /// The colour of primary text.
    pub text: Rgb,
    /// The colour of secondary text, boxes and lane names.
    pub soft: Rgb,
    /// The colour of grid lines.
    pub hairline: Rgb,
    /// The colour of a leader.
    pub leader: Rgb,
    /// The colour of a node that is changing its role, such as a candidate.
    pub candidate: Rgb,
    /// The colour of followers and clients.
    pub follower: Rgb,
    /// The colour of a crashed or paused node.
    pub down: Rgb,
    /// The colour of a violation.
    pub broken: Rgb,
    /// The fill colour of the operations in a counterexample.
    pub broken_ground: Rgb,
}

const LEFT_MARGIN: f64 = 64.0;
const RIGHT_MARGIN: f64 = 28.0;
/// The height of the diagram's header, in pixels. It holds the title, the time axis and the labels of commands, such as crashes.
const HEADER_HEIGHT: f64 = 74.0;
const FOOTER_HEIGHT: f64 = 20.0;
const NODE_LANE_HEIGHT: f64 = 38.0;
const CLIENT_LANE_HEIGHT: f64 = 46.0;
/// The approximate width of a character of small text, in pixels.
const CHAR_WIDTH: f64 = 6.1;
const ROLE_BAND_THICKNESS: f64 = 8.0;
/// The fraction of the distance to the receiver at which a lost message's arrow ends.
const LOST_ARROW_LENGTH_FRACTION: f64 = 0.5;

/// Returns `selection` as an SVG document.
///
/// # Errors
/// Fails if no actor is selected or there are too many messages.
pub fn export_svg(
    source: &ExportSource<'_>,
    selection: &ExportSelection,
    style: &DiagramStyle,
) -> Result<String, ExportError> {
    let story = &source.trace.timeline;
    let lanes = selection.selected_lanes(source.trace);
    if lanes.is_empty() {
        return Err(ExportError::Nothing(selection.from, selection.to));
    }
    let range = story.arrow_indices_between(selection.from, selection.to);
    let mut arrows: Vec<MessageArrow> =
        story.arrows.range(range).filter(|arrow| selection.includes_arrow(arrow)).collect();
    let without_routine = arrows.len() as u64 > MAX_MESSAGE_ARROWS;
    if without_routine {
        arrows.retain(|arrow| !arrow.routine);
    }
    let count = arrows.len() as u64;
    if count > MAX_MESSAGE_ARROWS {
        return Err(ExportError::TooMuch {
            format: "an SVG diagram",
            what: "messages",
            count,
            most: MAX_MESSAGE_ARROWS,
        });
    }
    let mut lane_y_by_actor = SortedMap::new();
    let mut y = HEADER_HEIGHT;
    for lane in &lanes {
        let tall = if lane.actor.is_client() { CLIENT_LANE_HEIGHT } else { NODE_LANE_HEIGHT };
        lane_y_by_actor.insert(lane.actor, y + tall * if lane.actor.is_client() { 0.62 } else { 0.5 });
        y += tall;
    }
    let mut drawing =
        SvgWriter { svg: String::new(), source, selection, style, lane_y_by_actor, lanes_bottom_y: y };
    drawing.draw_header(y + FOOTER_HEIGHT, without_routine);
    drawing.draw_time_axis();
    drawing.draw_arrows(&arrows);
    for lane in &lanes {
        drawing.draw_lane(lane);
    }
    drawing.draw_event_markers();
    drawing.draw_operations();
    drawing.draw_command_markers();
    drawing.draw_violation_line();
    drawing.svg.push_str("</svg>\n");
    Ok(drawing.svg)
}

struct SvgWriter<'a> {
    svg: String,
    source: &'a ExportSource<'a>,
    selection: &'a ExportSelection,
    style: &'a DiagramStyle,
    lane_y_by_actor: SortedMap<ActorId, f64>,
    lanes_bottom_y: f64,
}

fn hex_colour([red, green, blue]: Rgb) -> String {
    format!("#{red:02x}{green:02x}{blue:02x}")
}

/// Interpolates linearly between two colours. `fraction` ranges from 0 to 1.
fn mix_colours(from: Rgb, to: Rgb, fraction: f64) -> Rgb {
    let channel =
        |at: usize| (f64::from(from[at]) + (f64::from(to[at]) - f64::from(from[at])) * fraction) as u8;
    [channel(0), channel(1), channel(2)]
}

/// Escapes a label or a tooltip, and puts it on one line.
fn escape_line(text: &str) -> String {
    escape_markup(&collapse_whitespace(text))
}

impl SvgWriter<'_> {
    fn right_edge_x(&self) -> f64 {
        self.style.width - RIGHT_MARGIN
    }

    /// The x coordinate of a time.
    fn time_to_x(&self, at: Time) -> f64 {
        let span = self.selection.to.since(self.selection.from).0.max(1) as f64;
        let at = at.clamp(self.selection.from, self.selection.to);
        LEFT_MARGIN + (self.right_edge_x() - LEFT_MARGIN) * (at.since(self.selection.from).0 as f64 / span)
    }

    fn role_colour(&self, role: RoleCategory) -> Rgb {
        match role {
            RoleCategory::Leader => self.style.leader,
            RoleCategory::Candidate => self.style.candidate,
            RoleCategory::Follower | RoleCategory::Learner | RoleCategory::Client => self.style.follower,
        }
    }

    fn write_line(&mut self, text: std::fmt::Arguments<'_>) {
        let _ = self.svg.write_fmt(text);
        self.svg.push('\n');
    }

    fn draw_text(&mut self, (x, y): (f64, f64), anchor: &str, colour: Rgb, text: &str) {
        let (colour, text) = (hex_colour(colour), escape_line(text));
        self.write_line(format_args!(
            "<text x=\"{x:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\" fill=\"{colour}\">{text}</text>"
        ));
    }

    fn draw_header(&mut self, height: f64, omits_heartbeats: bool) {
        let width = self.style.width;
        let title = escape_line(self.source.title);
        let (from, to) = (self.selection.from, self.selection.to);
        self.write_line(format_args!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width:.0}\" height=\"{height:.0}\" \
             viewBox=\"0 0 {width:.0} {height:.0}\" font-family=\"Inter, Inter Variable, Helvetica, Arial, sans-serif\" \
             font-size=\"11\" role=\"img\" aria-label=\"{title}, {from} to {to}\">"
        ));
        let ground = hex_colour(self.style.ground);
        self.write_line(format_args!("<rect width=\"100%\" height=\"100%\" fill=\"{ground}\"/>"));
        let text = hex_colour(self.style.text);
        self.write_line(format_args!(
            "<text x=\"16\" y=\"24\" font-size=\"14\" font-weight=\"600\" fill=\"{text}\">{title}</text>"
        ));
        let left_out = if omits_heartbeats { "heartbeats omitted; " } else { "" };
        self.draw_text(
            (width - RIGHT_MARGIN, 24.0),
            "end",
            self.style.soft,
            &format!("{left_out}{from} to {to}"),
        );
    }

    /// Draws the time axis and its grid lines.
    fn draw_time_axis(&mut self) {
        let span = self.selection.to.since(self.selection.from).seconds();
        let room = self.right_edge_x() - LEFT_MARGIN;
        let rough = (span * 110.0 / room).max(1e-9);
        // Round the step up to 1, 2 or 5 times a power of ten.
        let mut step = 1e-9;
        'found: loop {
            for by in [1.0, 2.0, 5.0] {
                if step * by >= rough {
                    step *= by;
                    break 'found;
                }
            }
            step *= 10.0;
        }
        let nanos = (step * 1e9).round().max(1.0) as u64;
        let digits = (0..9).find(|digits| nanos.is_multiple_of(10u64.pow(9 - digits))).unwrap_or(9) as usize;
        let first = self.selection.from.0.div_ceil(nanos);
        let hairline = hex_colour(self.style.hairline);
        for at in (first..)
            .map(|tick| Time(tick.saturating_mul(nanos)))
            .take_while(|at| *at <= self.selection.to)
            .take(64)
        {
            let x = self.time_to_x(at);
            let bottom = self.lanes_bottom_y;
            self.write_line(format_args!(
                "<line x1=\"{x:.1}\" y1=\"{:.1}\" x2=\"{x:.1}\" y2=\"{bottom:.1}\" stroke=\"{hairline}\" \
                 stroke-dasharray=\"2 5\"/>",
                HEADER_HEIGHT - 26.0
            ));
            self.draw_text(
                (x, HEADER_HEIGHT - 32.0),
                "middle",
                self.style.soft,
                &format!("{:.digits$} s", at.seconds()),
            );
        }
    }

    // --- messages ---

    fn draw_arrows(&mut self, arrows: &[MessageArrow]) {
        let mut label_boxes: Vec<[f64; 4]> = Vec::new();
        let names = arrows.iter().filter(|arrow| !is_drawn_faintly(arrow)).count() <= MAX_LABELLED_ARROWS;
        for faint in [true, false] {
            for arrow in arrows.iter().filter(|arrow| is_drawn_faintly(arrow) == faint) {
                self.draw_arrow(arrow, names && !faint, &mut label_boxes);
            }
        }
    }

    /// The start and end points of a message's arrow, or `None` if it is not drawn.
    fn arrow_endpoints(&self, arrow: &MessageArrow) -> Option<[(f64, f64); 2]> {
        let (from, to) = (*self.lane_y_by_actor.get(&arrow.from)?, *self.lane_y_by_actor.get(&arrow.to)?);
        let part = match arrow.end {
            MessageOutcome::Delivered | MessageOutcome::ReceiverDown | MessageOutcome::QueueFull => 1.0,
            MessageOutcome::NeverSent => return None,
            MessageOutcome::InFlight => LOST_ARROW_LENGTH_FRACTION,
            MessageOutcome::LostOnLink
            | MessageOutcome::LostToPartition
            | MessageOutcome::DroppedByCommand => LOST_ARROW_LENGTH_FRACTION,
        };
        // Clip an arrow at the edge of the time range without changing its slope.
        let ended = if arrow.end == MessageOutcome::InFlight { self.selection.to } else { arrow.ended };
        let whole = ended.since(arrow.sent).0.max(1) as f64;
        let height = |at: Time| from + (to - from) * part * (at.since(arrow.sent).0 as f64 / whole).min(1.0);
        let (start, end) = (arrow.sent.max(self.selection.from), ended.min(self.selection.to));
        let start_height = if arrow.sent < self.selection.from { height(start) } else { from };
        let end_height = if ended > self.selection.to { height(end) } else { from + (to - from) * part };
        Some([(self.time_to_x(start), start_height), (self.time_to_x(end), end_height)])
    }

    fn draw_arrow(&mut self, arrow: &MessageArrow, with_label: bool, label_boxes: &mut Vec<[f64; 4]>) {
        let Some([(x1, y1), (x2, y2)]) = self.arrow_endpoints(arrow) else { return };
        let faint = is_drawn_faintly(arrow);
        let colour = self.role_colour(arrow.rank);
        let colour = hex_colour(if faint { mix_colours(colour, self.style.ground, 0.55) } else { colour });
        let kind = self.source.trace_explainer().message_type_title(arrow);
        let title = match arrow.end {
            MessageOutcome::Delivered => format!("arrived {}", arrow.ended),
            MessageOutcome::InFlight => "in flight".to_owned(),
            lost => format!("{} at {}", lost.description(), arrow.ended),
        };
        let title = escape_line(&format!("{kind} {}→{}: sent {}, {title}", arrow.from, arrow.to, arrow.sent));
        let width = if faint { 0.8 } else { 1.3 };
        self.write_line(format_args!(
            "<g stroke=\"{colour}\" fill=\"none\" stroke-width=\"{width}\"><title>{title}</title>\
             <path d=\"M{x1:.1} {y1:.1}L{x2:.1} {y2:.1}\"/>"
        ));
        let long = (x2 - x1).hypot(y2 - y1).max(0.01);
        let (dx, dy) = ((x2 - x1) / long, (y2 - y1) / long);
        if arrow.end.is_lost() && arrow.ended <= self.selection.to {
            let soft = hex_colour(self.style.soft);
            self.write_line(format_args!(
                "<path stroke=\"{soft}\" stroke-width=\"1.4\" d=\"M{:.1} {:.1}l7 7m0 -7l-7 7\"/>",
                x2 - 3.5,
                y2 - 3.5
            ));
        } else if arrow.end == MessageOutcome::Delivered && arrow.ended <= self.selection.to && long > 6.0 {
            let (length, half) = if faint { (5.0, 1.8) } else { (7.5, 2.8) };
            let (bx, by) = (x2 - dx * length, y2 - dy * length);
            self.write_line(format_args!(
                "<path stroke=\"none\" fill=\"{colour}\" d=\"M{x2:.1} {y2:.1}L{:.1} {:.1}L{:.1} {:.1}Z\"/>",
                bx - dy * half,
                by + dx * half,
                bx + dy * half,
                by - dx * half
            ));
        }
        self.write_line(format_args!("</g>"));
        if with_label && long > 24.0 {
            self.draw_arrow_label(&kind, ((x1 + x2) / 2.0, (y1 + y2) / 2.0), &colour, label_boxes);
        }
    }

    /// Labels an arrow near its midpoint, unless the label would overlap another.
    fn draw_arrow_label(
        &mut self,
        kind: &str,
        (x, y): (f64, f64),
        colour: &str,
        placed_label_boxes: &mut Vec<[f64; 4]>,
    ) {
        let wide = kind.chars().count() as f64 * CHAR_WIDTH;
        let place = [x + 4.0, y - 9.0, x + 4.0 + wide, y + 3.0];
        let meets = |other: &[f64; 4]| {
            place[0] < other[2] && other[0] < place[2] && place[1] < other[3] && other[1] < place[3]
        };
        if place[2] > self.right_edge_x() || placed_label_boxes.iter().any(meets) {
            return;
        }
        let (ground, kind) = (hex_colour(self.style.ground), escape_line(kind));
        self.write_line(format_args!(
            "<text x=\"{:.1}\" y=\"{y:.1}\" font-size=\"10\" fill=\"{colour}\" stroke=\"{ground}\" stroke-width=\"3\" \
             paint-order=\"stroke\">{kind}</text>",
            place[0]
        ));
        placed_label_boxes.push(place);
    }

    // --- lanes ---

    fn draw_lane(&mut self, lane: &sim::trace::timeline_data::TimelineLane) {
        let Some(y) = self.lane_y_by_actor.get(&lane.actor).copied() else { return };
        let soft = self.style.soft;
        let name = escape_line(&lane.name);
        self.write_line(format_args!(
            "<text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"end\" font-weight=\"600\" font-size=\"12\" fill=\"{}\">{name}</text>",
            LEFT_MARGIN - 12.0,
            y + 4.0,
            hex_colour(soft)
        ));
        if lane.actor.is_client() {
            let (right, colour) = (self.right_edge_x(), hex_colour(self.style.hairline));
            self.write_line(format_args!(
                "<path stroke=\"{colour}\" d=\"M{LEFT_MARGIN:.1} {y:.1}H{right:.1}\"/>"
            ));
            return;
        }
        let mut numbered = f64::MIN;
        for (at, band) in lane.bands.iter().enumerate() {
            let until =
                lane.bands.get(at + 1).map_or(self.selection.to, |next| next.from).min(self.selection.to);
            if until < self.selection.from || band.from > self.selection.to {
                continue;
            }
            let (x1, x2) = (self.time_to_x(band.from), self.time_to_x(until));
            self.draw_state_band(y, (x1, x2), band.state, band.from >= self.selection.from);
            let TimelineActorState::Role(role) = band.state else { continue };
            let words = role.version.to_string();
            let wide = words.len() as f64 * CHAR_WIDTH + 4.0;
            let leads = matches!(role.rank, RoleCategory::Leader | RoleCategory::Candidate);
            if x1 >= numbered && (leads || x2 - x1 > wide) {
                self.draw_text(
                    (x1 + 2.0, y - ROLE_BAND_THICKNESS / 2.0 - 3.0),
                    "start",
                    self.role_colour(role.rank),
                    &words,
                );
                numbered = x1 + wide;
            }
        }
    }

    fn draw_state_band(
        &mut self,
        y: f64,
        (x1, x2): (f64, f64),
        state: TimelineActorState,
        starts_in_range: bool,
    ) {
        let (top, wide) = (y - ROLE_BAND_THICKNESS / 2.0, (x2 - x1).max(0.5));
        match state {
            TimelineActorState::Role(role) => {
                let colour = hex_colour(self.role_colour(role.rank));
                let title = escape_line(&format!(
                    "{}, {} {}",
                    self.source.trace.names().title(sim::names::NameKind::Role, role.label),
                    self.source.version,
                    role.version
                ));
                match role.rank {
                    RoleCategory::Leader | RoleCategory::Candidate => self.write_line(format_args!(
                        "<rect x=\"{x1:.1}\" y=\"{top:.1}\" width=\"{wide:.1}\" height=\"{ROLE_BAND_THICKNESS}\" rx=\"2.5\" \
                         fill=\"{colour}\"><title>{title}</title></rect>"
                    )),
                    rank => {
                        let dash = if rank == RoleCategory::Learner { " stroke-dasharray=\"5 4\"" } else { "" };
                        self.write_line(format_args!(
                            "<path stroke=\"{colour}\" stroke-width=\"1.5\"{dash} d=\"M{x1:.1} {y:.1}H{x2:.1}\">\
                             <title>{title}</title></path>"
                        ));
                    }
                }
            }
            TimelineActorState::Up => {
                let colour = hex_colour(self.style.follower);
                self.write_line(format_args!("<path stroke=\"{colour}\" d=\"M{x1:.1} {y:.1}H{x2:.1}\"/>"));
            }
            // Leave a gap, and mark the crash with a cross.
            TimelineActorState::Down if starts_in_range => {
                let colour = hex_colour(self.style.down);
                self.write_line(format_args!(
                    "<path stroke=\"{colour}\" stroke-width=\"1.6\" d=\"M{:.1} {:.1}l8 8m0 -8l-8 8\"><title>down</title></path>",
                    x1 - 4.0,
                    y - 4.0
                ));
            }
            TimelineActorState::Down => {}
            TimelineActorState::Paused => {
                let colour = hex_colour(self.style.down);
                self.write_line(format_args!(
                    "<rect x=\"{x1:.1}\" y=\"{top:.1}\" width=\"{wide:.1}\" height=\"{ROLE_BAND_THICKNESS}\" rx=\"2\" fill=\"none\" \
                     stroke=\"{colour}\" stroke-dasharray=\"3 2\"><title>paused</title></rect>"
                ));
            }
        }
    }

    /// Marks each timer event with a short vertical line, and each significant fact (such as a node becoming leader) with a dot.
    /// [`MAX_EVENT_MARKERS`] limits how many are drawn.
    fn draw_event_markers(&mut self) {
        let trace = self.source.trace;
        let range = self.selection.event_indices(trace);
        let (first, last) = (EventId(range.start as u64), EventId(range.end as u64));
        let timers = range.clone().zip(trace.events.range(range)).filter(|(at, record)| {
            matches!(record.kind, EventKind::Timer(_)) && self.selection.includes_event(EventId(*at as u64))
        });
        let timers: Vec<_> = timers.take(MAX_EVENT_MARKERS + 1).collect();
        let few = timers.len() <= MAX_EVENT_MARKERS;
        for (at, record) in timers.into_iter().filter(|_| few) {
            let Some(y) = record
                .actor
                .filter(|actor| actor.is_node())
                .and_then(|actor| self.lane_y_by_actor.get(&actor))
                .copied()
            else {
                continue;
            };
            let (x, colour) = (self.time_to_x(record.at), hex_colour(self.style.soft));
            let title = escape_line(&describe_event(self.source, EventId(at as u64), record));
            self.write_line(format_args!(
                "<path stroke=\"{colour}\" d=\"M{x:.1} {:.1}v7\"><title>timer, {}: {title}</title></path>",
                y - 3.5,
                record.at
            ));
        }
        let facts = trace.facts.range(
            trace.facts.first_fact_index_from_event(first)..trace.facts.first_fact_index_from_event(last),
        );
        let facts = facts.filter(|fact| fact.is_key_event && self.selection.includes_event(fact.event));
        let facts: Vec<_> = facts.take(MAX_EVENT_MARKERS).collect();
        for fact in facts {
            let Some(y) = self.lane_y_by_actor.get(&fact.actor).copied() else { continue };
            let (x, colour, ground) =
                (self.time_to_x(fact.at), hex_colour(self.style.text), hex_colour(self.style.ground));
            let title = escape_line(&fact.sentence);
            self.write_line(format_args!(
                "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3\" fill=\"{colour}\" stroke=\"{ground}\">\
                 <title>{title}, {}</title></circle>",
                fact.at
            ));
        }
    }

    // --- clients ---

    fn draw_operations(&mut self) {
        let mut label_ends: SortedMap<ActorId, f64> = SortedMap::new();
        for operation in &self.source.trace.timeline.operations {
            let until = operation.completed.unwrap_or(self.selection.to);
            let within = operation.invoked <= self.selection.to && until >= self.selection.from;
            let asked = self.selection.cone.as_ref().is_none_or(|cone| {
                cone.classify_operation(operation) != crate::explain::causal_cone::CausalRelation::Concurrent
            });
            if within && asked {
                self.draw_operation(operation, until.min(self.selection.to), &mut label_ends);
            }
        }
    }

    fn draw_operation(
        &mut self,
        operation: &OperationRecord,
        until: Time,
        label_ends: &mut SortedMap<ActorId, f64>,
    ) {
        let Some(y) = self.lane_y_by_actor.get(&operation.client).copied() else { return };
        let proof = self.source.proof.contains(&operation.id);
        let colour = hex_colour(if proof { self.style.broken } else { self.style.soft });
        let fill = hex_colour(if proof { self.style.broken_ground } else { self.style.ground });
        let (x1, x2) = (
            self.time_to_x(operation.invoked),
            self.time_to_x(until).max(self.time_to_x(operation.invoked) + 3.0),
        );
        let open = matches!(operation.outcome, OperationOutcome::Pending | OperationOutcome::Unknown)
            || operation.completed.is_some_and(|at| at > self.selection.to);
        let (top, bottom) = (y - 8.0, y + 8.0);
        let title = escape_line(&format!(
            "{} {}, {} to {until}",
            operation.client,
            operation.result_label(),
            operation.invoked
        ));
        let shape = if open {
            format!(
                "M{x2:.1} {top:.1}H{:.1}Q{x1:.1} {top:.1} {x1:.1} {:.1}V{:.1}Q{x1:.1} {bottom:.1} {:.1} {bottom:.1}H{x2:.1}",
                x1 + 3.0,
                top + 3.0,
                bottom - 3.0,
                x1 + 3.0
            )
        } else {
            format!("M{x1:.1} {top:.1}H{x2:.1}V{bottom:.1}H{x1:.1}Z")
        };
        self.write_line(format_args!(
            "<path stroke=\"{colour}\" stroke-width=\"1.2\" stroke-linejoin=\"round\" fill=\"{fill}\" d=\"{shape}\">\
             <title>{title}</title></path>"
        ));
        if operation.outcome == OperationOutcome::Failed && x2 - x1 > 14.0 {
            self.write_line(format_args!(
                "<path stroke=\"{colour}\" d=\"M{:.1} {:.1}l5 5m0 -5l-5 5\"/>",
                x2 - 10.0,
                y - 2.5
            ));
        }
        let words = operation.result_label();
        let wide = words.chars().count() as f64 * CHAR_WIDTH;
        let ink = if proof { self.style.broken } else { self.style.text };
        if x2 - x1 > wide + 8.0 {
            self.draw_text((x1 + 5.0, y + 4.0), "start", ink, &words);
        } else {
            let after = label_ends.entry(operation.client).or_insert(f64::MIN);
            if x1 > *after && x1 + wide < self.style.width {
                *after = x1 + wide + 4.0;
                self.draw_text((x1, top - 3.0), "start", ink, &words);
            }
        }
    }

    // --- commands and violations ---

    fn draw_command_markers(&mut self) {
        let (source, part) = (self.source, self.selection);
        let nodes = self.lane_y_by_actor.iter().filter(|(actor, _)| actor.is_node()).map(|(_, y)| *y);
        let bottom = nodes.fold(HEADER_HEIGHT, f64::max) + NODE_LANE_HEIGHT / 2.0;
        let mut taken = f64::MIN;
        for mark in part.included_commands(source.trace).filter(|mark| part.includes_event(mark.event)) {
            let x = self.time_to_x(mark.at);
            let faint = mark.by_chaos || mark.nothing_to_do;
            let colour =
                if faint { mix_colours(self.style.soft, self.style.ground, 0.4) } else { self.style.soft };
            let title = escape_line(&format!(
                "{}: {}",
                mark.at,
                source.trace.names().reformat_with_aliases(&mark.text)
            ));
            let word = source.trace.names().command_display_name(&mark.word);
            self.write_line(format_args!(
                "<path stroke=\"{}\" stroke-dasharray=\"5 4\" d=\"M{x:.1} {:.1}V{bottom:.1}\"><title>{title}</title></path>",
                hex_colour(colour),
                HEADER_HEIGHT - 14.0
            ));
            let wide = word.chars().count() as f64 * CHAR_WIDTH + 12.0;
            let left = (x - wide / 2.0).clamp(2.0, (self.style.width - wide).max(2.0));
            if left < taken {
                continue;
            }
            taken = left + wide + 3.0;
            let (ground, top) = (hex_colour(self.style.ground), HEADER_HEIGHT - 26.0);
            self.write_line(format_args!(
                "<rect x=\"{left:.1}\" y=\"{top:.1}\" width=\"{wide:.1}\" height=\"17\" rx=\"4\" fill=\"{ground}\" \
                 stroke=\"{}\"><title>{title}</title></rect>",
                hex_colour(colour)
            ));
            let ink = if faint { self.style.soft } else { self.style.text };
            self.draw_text((left + wide / 2.0, HEADER_HEIGHT - 14.0), "middle", ink, word);
        }
    }

    fn draw_violation_line(&mut self) {
        let within = |at: &Time| *at >= self.selection.from && *at <= self.selection.to;
        let Some(at) = self.source.broken_at.filter(within) else { return };
        let (x, bottom, colour) = (self.time_to_x(at), self.lanes_bottom_y, hex_colour(self.style.broken));
        self.write_line(format_args!(
            "<path stroke=\"{colour}\" stroke-width=\"1.6\" d=\"M{x:.1} {:.1}V{bottom:.1}\">\
             <title>guarantee violated at {at}</title></path>",
            HEADER_HEIGHT - 20.0
        ));
    }
}

/// Whether a message is drawn faintly: a heartbeat, or a client's request or response, which the operation's box
/// already shows.
fn is_drawn_faintly(arrow: &MessageArrow) -> bool {
    arrow.routine || arrow.from.is_client() || arrow.to.is_client()
}
