//! Turns the run's board into the cards that the learner sees, with only what the lesson or the puzzle allows.

use actions::icon::Icon;
use actions::moves::{Card, MAX_BUTTONS, MoveButton, Request, Row, Status, Waiting};
use run::Playback;
use run::explain::responses::{Response, last_response};
use run::moves::{ActorCard, ActorState, Board, Field, InboxMessage, Message, Move, MoveKind};
use run::pictures::scene::BoardSpec;
use sim::ActorId;
use sim::trace::timeline_data::{OperationOutcome, RoleCategory, TimelineActorState};
use sim::view::ActorStatus;
use text::shorten;

use super::requests::{self, Example};

/// How many of a node's fields its card shows, unless the author has chosen them.
const DEFAULT_FIELD_COUNT: usize = 3;
const MAX_VALUE_CHARS: usize = 300;
/// The ID of the row with a client's latest request.
const REQUEST_ROW: &str = "(request)";

pub(super) struct Dealer<'a> {
    pub playback: &'a Playback,
    pub board: &'a Board,
    pub spec: &'a BoardSpec,
    pub has_requests: bool,
    /// Whether the rules of the moment allow a move, apart from the spec.
    pub permits: &'a dyn Fn(&Move) -> bool,
}

impl Dealer<'_> {
    pub(super) fn cards(&self) -> Vec<Card> {
        let is_shown = |card: &&ActorCard| match self.spec.actors.is_empty() {
            true => card.state.status != ActorStatus::NotStarted || !card.inbox.is_empty(),
            false => self.spec.shows_actor(card.id),
        };
        let shown: Vec<&ActorCard> = self.board.actors.iter().filter(is_shown).collect();
        let nodes: Vec<ActorId> = shown.iter().map(|card| card.id).filter(|id| id.is_node()).collect();

        let examples = Example::all(self.playback);
        shown.iter().map(|card| self.card(card, self.requests(card.id, &examples, &nodes))).collect()
    }

    fn offered(&self, candidate: Option<&Move>) -> Option<Move> {
        candidate
            .filter(|candidate| self.spec.allows(&candidate.command) && (self.permits)(candidate))
            .cloned()
    }

    fn requests(&self, actor: ActorId, examples: &[Example], nodes: &[ActorId]) -> Vec<Request> {
        let mut requests = if !self.has_requests {
            Vec::new()
        } else if !self.spec.requests.is_empty() {
            requests::listed(&self.spec.requests, actor, self.playback)
        } else {
            let examples = examples.iter().filter(|_| actor.is_client());
            examples.filter_map(|example| example.for_client(actor, nodes, self.playback)).collect()
        };
        requests.retain(|request| request.offer.iter().all(self.permits));
        requests
    }

    fn card(&self, card: &ActorCard, mut requests: Vec<Request>) -> Card {
        let mut buttons = self.buttons(card, !requests.is_empty());
        // A client sends one request at a time.
        if card.request.is_some() {
            requests.clear();
        }

        // A menu is one click too many for a request or two.
        if buttons.len() + requests.len() <= MAX_BUTTONS
            && requests.iter().all(|request| request.targets.is_empty())
        {
            let direct = requests.drain(..).filter_map(|Request { label, offer, .. }| {
                Some(MoveButton {
                    icon: Icon::ArrowRight,
                    verb: "Send",
                    short_label: label.clone(),
                    label,
                    offer: offer?,
                })
            });
            buttons.extend(direct);
        }

        let shown = card.inbox.iter().filter(|waiting| self.spec.shows_message(waiting.message.kind));
        let (routine, significant): (Vec<_>, Vec<_>) = shown.partition(|waiting| waiting.message.is_routine);
        let inbox: Vec<Waiting> = significant
            .into_iter()
            .chain(routine)
            .map(|waiting| self.waiting(waiting, &card.inbox))
            .collect();

        let mut status = status_of(&card.state);
        let mut rows = self.rows(card);
        if card.id.is_client() {
            let latest = card.request.clone().map(|request| (request, "waiting".to_owned()));
            let latest = latest.or_else(|| last_result(self.playback, card.id));
            let (request, progress) = latest.unwrap_or_else(|| (String::new(), status.text.clone()));
            if status.category.is_some() {
                status.text = progress;
            }
            rows.extend((!request.is_empty()).then(|| row(REQUEST_ROW, "", &request)));
        }

        let crash = self.offered(card.crash.as_ref());
        Card {
            actor: card.id,
            status,
            rows,
            crash,
            buttons,
            requests,
            is_idle: card.request.is_none(),
            inbox,
        }
    }

    /// The term, view or epoch that a message's sender was in when it sent the message.
    fn version_of(&self, message: &Message) -> Option<u64> {
        let story = &self.playback.trace().timeline;
        let sent_by = story.arrow(message.id)?.sent_by;
        let states = &story.lane(message.from)?.bands;
        match states[..states.partition_point(|period| period.event <= sent_by)].last()?.state {
            TimelineActorState::Role(role) if message.from.is_node() => Some(role.version),
            _ => None,
        }
    }

    fn waiting(&self, waiting: &InboxMessage, inbox: &[InboxMessage]) -> Waiting {
        let message = &waiting.message;
        let noun = self.playback.lab().about().version;
        let mut lookalikes = inbox.iter().filter(|other| other.message.label == message.label);
        let version = self.version_of(message).filter(|version| {
            !noun.is_empty() && lookalikes.any(|other| self.version_of(&other.message) != Some(*version))
        });

        Waiting {
            id: message.id,
            from: message.from,
            version: version.map(|version| format!("{noun} {version}")),
            label: message.label.clone(),
            detail: message.detail.clone(),
            obstacle: waiting.obstacle.map(|obstacle| format!("It cannot be delivered now: {obstacle}.")),
            is_routine: message.is_routine,
            deliver: self.offered(waiting.deliver.as_ref()),
            drop: self.offered(waiting.drop.as_ref()),
            duplicate: self.offered(waiting.duplicate.as_ref()),
        }
    }

    fn buttons(&self, card: &ActorCard, has_requests: bool) -> Vec<MoveButton> {
        let button = |candidate: &Move, icon, verb, short_label: &str| {
            let offer = self.offered(Some(candidate))?;
            Some(MoveButton {
                icon,
                verb,
                label: offer.label.clone(),
                short_label: short_label.to_owned(),
                offer,
            })
        };
        let mut buttons = Vec::new();
        buttons.extend(
            card.restart
                .iter()
                .filter_map(|restart| button(restart, Icon::Restart, "Restart", &restart.label)),
        );
        buttons.extend(card.sync.iter().filter_map(|sync| button(sync, Icon::Disk, "Sync", "Sync")));

        // The ready-made requests take the place of the load. Sorting keeps a timer in place when it is set again.
        let mut timers: Vec<_> =
            card.timers.iter().filter(|timer| !(timer.is_load && has_requests)).collect();
        let known = self.playback.lab().timers();
        timers.sort_by_key(|timer| {
            (known.iter().position(|kind| *kind == timer.kind).unwrap_or(known.len()), &timer.kind)
        });
        buttons.extend(
            timers.into_iter().filter_map(|timer| button(&timer.fire, Icon::Clock, "Fire", &timer.title)),
        );
        buttons
    }

    fn rows(&self, card: &ActorCard) -> Vec<Row> {
        let state = &card.state;
        if !self.spec.fields.is_empty() {
            return self
                .spec
                .labelled_fields()
                .filter_map(|(label, name)| self.chosen_row(card, label, name))
                .collect();
        }
        if card.id.is_client() {
            return Vec::new();
        }

        let summary = (!state.summary.is_empty()).then_some(row(BoardSpec::SUMMARY, "", &state.summary));
        let count = DEFAULT_FIELD_COUNT + usize::from(summary.is_none());
        let fields = state
            .fields
            .iter()
            .filter(|field| !is_named(field, "role"))
            .take(count)
            .map(|field| row(field.id, &field.title, &field.value));
        summary.into_iter().chain(fields).collect()
    }

    /// A node has the row even while it lacks the field, so that a preview has somewhere to show its first value.
    fn chosen_row(&self, card: &ActorCard, label: Option<&str>, name: &str) -> Option<Row> {
        let value = value_of(&card.state, name);
        if card.id.is_client() && (value.is_none() || name == BoardSpec::SUMMARY) {
            return None;
        }

        let mut fields = self.board.actors.iter().flat_map(|other| &other.state.fields);
        let title = match fields.find(|field| is_named(field, name)) {
            _ if name == BoardSpec::SUMMARY => "",
            Some(field) => &field.title,
            None => name,
        };
        let label = label.unwrap_or(title).replace('_', " ");
        Some(row(name, &label, value.unwrap_or("–")))
    }
}

fn row(id: &str, label: &str, value: &str) -> Row {
    Row { id: id.to_owned(), label: label.to_owned(), value: one_line(value) }
}

pub(super) fn one_line(value: &str) -> String {
    if value.is_empty() {
        "empty".to_owned()
    } else {
        shorten::to_fit(value, MAX_VALUE_CHARS).replace(char::is_control, " ")
    }
}

pub(super) fn is_named(field: &Field, name: &str) -> bool {
    BoardSpec::is_name_of(name, field.id, &field.title.to_lowercase())
}

/// The value of the row with this ID.
pub(super) fn value_of<'a>(state: &'a ActorState, id: &str) -> Option<&'a str> {
    let field = state.fields.iter().find(|field| is_named(field, id));
    field
        .map(|field| field.value.as_str())
        .or((id == BoardSpec::SUMMARY && !state.summary.is_empty()).then_some(&state.summary))
}

pub(super) fn status_of(state: &ActorState) -> Status {
    let stopped = |text: &str| Status { text: text.to_owned(), category: None };
    match state.status {
        ActorStatus::Down => stopped("crashed"),
        ActorStatus::Paused => stopped("paused"),
        ActorStatus::NotStarted => stopped("not started"),
        ActorStatus::Up => Status {
            text: state.role_title.clone(),
            category: Some(state.role.map_or(RoleCategory::Follower, |role| role.rank)),
        },
    }
}

pub(super) fn describe_outcome(outcome: OperationOutcome) -> &'static str {
    match outcome {
        OperationOutcome::Pending => "waiting",
        OperationOutcome::Ok => "succeeded",
        OperationOutcome::Failed => "failed",
        OperationOutcome::Unknown => "gave up",
    }
}

/// The client's last finished request, and how it ended.
fn last_result(playback: &Playback, client: ActorId) -> Option<(String, String)> {
    let now = playback.shown_event_count();
    let mut operations = playback.timeline().operations.iter().rev();
    let last = operations.find(|operation| {
        operation.client == client && operation.completed_by.is_some_and(|event| event < now)
    })?;

    let outcome = match last_response(playback.trace(), last) {
        Some((_, Response::Returned(result))) => format!("got {result}"),
        Some((_, Response::Read(values))) => format!("read {values}"),
        _ => describe_outcome(last.outcome).to_owned(),
    };
    Some((last.label.to_string(), one_line(&outcome)))
}

/// Whether a puzzle counts a move of this kind against its limit on faults.
pub(super) fn is_fault(kind: MoveKind) -> bool {
    matches!(kind, MoveKind::Drop | MoveKind::Duplicate | MoveKind::Crash)
}
