//! One member's heartbeats as another receives them, at true scale: the truth above, the timeout as a bar, and the belief below.

use super::ALIVE_STYLE;
use crate::swim::{Actor, Fact, FailureDetector, MemberStatus, Settings, Swim};
use ItemStyle::{Down, Faint, InTransition, Plain, Violation};
use sim::prelude::drawing::*;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, TimelineActorState};

/// A gap between heartbeats that is longer than this many periods gets a timeout bar.
const MIN_SILENCE_IN_PERIODS: u64 = 2;
const MAX_TICKS: usize = 150;
/// The longest timeout that the setting allows.
const MAX_TIMEOUT: Span = Span::secs(600);

/// What one member, the observer, has heard from another in a period.
struct Watch<'a> {
    settings: &'a Settings,
    past: &'a TraceSoFar<'a>,
    period: (Time, Time),
    observer: ActorId,
    member: ActorId,
    arrivals: Vec<Time>,
}

pub(super) fn panel(cluster: &Cluster<'_, Swim>, past: &TraceSoFar<'_>, period: (Time, Time)) -> Panel {
    let watch = Watch::choose(cluster.settings, past, period, "observer");
    let (observer, member) = (watch.observer, watch.member);
    let burials = watch.burials(cluster);

    let mut lanes = Swimlanes { lanes: vec![watch.truth_lane()], ..Swimlanes::new(period) };
    watch.add_network_lane(&mut lanes);
    lanes.lanes.extend([watch.heartbeat_lane(), watch.belief_lane(&burials)]);

    // A scene can compare a second observer's belief.
    let second = past.subject("second").map(|_| Watch::choose(cluster.settings, past, period, "second"));
    let second = second.filter(|second| second.member == member && second.observer != observer);
    if let Some(second) = &second {
        lanes.lanes.extend([second.heartbeat_lane(), second.belief_lane(&second.burials(cluster))]);
    }

    let has_verdict = past.subject("verdict") != Some("off");
    let title = format!("{member}'s heartbeats, as {observer} receives them");
    let mut panel = Panel::new(&title, Diagram::Lanes(lanes))
        .with_id("heartbeats")
        .with_subject("observer", &observer)
        .with_subject("member", &member)
        .with_subject("second", &second.map_or("none".to_owned(), |second| second.observer.to_string()))
        .with_subject("verdict", &if has_verdict { "on" } else { "off" });
    if has_verdict {
        panel.notes.push(watch.accuracy_note(&burials));
        panel.notes.extend(watch.detection_note(&burials));
    }
    panel
}

fn tick(tooltip: &str) -> DiagramItem {
    DiagramItem::new("", Plain).tooltip(tooltip).bare()
}

impl<'a> Watch<'a> {
    /// Unless a scene chooses, the observer is a member that has kept running, and it watches the one that it has heard least.
    /// `subject` is the subject by which a scene names the observer.
    fn choose(settings: &'a Settings, past: &'a TraceSoFar<'a>, period: (Time, Time), subject: &str) -> Self {
        let named = |subject: &str| {
            let actor: ActorId = past.subject(subject)?.parse().ok()?;
            settings.member_ids().find(|member| *member == actor)
        };
        let has_kept_running =
            |member: &ActorId| past.lane_with_downtime("", *member, period).bars.is_empty();
        let observer = named(subject).or_else(|| settings.member_ids().find(has_kept_running));
        let observer = observer.unwrap_or(ActorId::node(1));

        let mut heard = past.messages(period);
        heard.retain(|(message, kind)| {
            *kind == "heartbeat" && message.to == observer && message.end == MessageOutcome::Delivered
        });
        let arrivals_from = |member: ActorId| {
            heard.iter().filter(move |(message, _)| message.from == member).map(|(message, _)| message.ended)
        };
        // Healthy members differ by a heartbeat or two, which must not make the picture switch between them.
        let others = settings.member_ids().filter(|member| *member != observer);
        let most = others.clone().map(|member| arrivals_from(member).count()).max().unwrap_or(0);
        let quietest = others.min_by_key(|member| arrivals_from(*member).count().min(most.saturating_sub(2)));
        let member = named("member").or(quietest).unwrap_or(observer);

        let mut arrivals = Vec::from_iter(arrivals_from(member));
        arrivals.sort_unstable();
        Self { settings, past, period, observer, member, arrivals }
    }

    /// Red is for a scene that watches a chosen observer. Elsewhere it is kept for a violated guarantee.
    fn mistake_style(&self) -> ItemStyle {
        if self.past.subject("observer").is_some() { Violation } else { InTransition }
    }

    fn state_at(&self, time: Time) -> Option<TimelineActorState> {
        self.past.actor_states(self.member, (time, time)).last().map(|(.., state)| *state)
    }

    fn is_mistake(&self, burial: Time) -> bool {
        self.state_at(burial) != Some(TimelineActorState::Down)
    }

    fn truth_lane(&self) -> Lane {
        let heading = DiagramItem::new(&format!("{}\nin truth", self.member), Plain).selecting(self.member);
        let mut lane = Lane::new(heading);
        for (from, to, state) in self.past.actor_states(self.member, self.period) {
            let item = match state {
                TimelineActorState::Down => DiagramItem::new("crashed", Down),
                TimelineActorState::Paused => DiagramItem::new("paused", InTransition),
                _ => DiagramItem::new("running", ALIVE_STYLE),
            };
            match lane.bars.last_mut() {
                Some(last) if last.item == item => last.to = to,
                _ if to > from => lane.add_bar(from, to, item),
                _ => {}
            }
        }
        lane
    }

    /// If the network has lost or delayed heartbeats, adds a lane that shows when they were sent. The observer's lane must be next.
    fn add_network_lane(&self, lanes: &mut Swimlanes) {
        let mut sent = self.past.messages_with_ids(self.period);
        sent.retain(|(_, message, kind)| {
            *kind == "heartbeat" && message.from == self.member && message.to == self.observer
        });
        let longest_delay = self.settings.latency_max + self.settings.period;
        let fate = |message: &MessageArrow| match message.end {
            MessageOutcome::Delivered | MessageOutcome::InFlight => {
                (message.ended.min(self.past.now()).since(message.sent) > longest_delay).then_some("delayed")
            }
            _ => Some("lost"),
        };

        let heading = DiagramItem::new(&format!("heartbeats\nsent to {}", self.observer), Plain);
        let mut lane = Lane::new(heading.selecting(self.member));
        let sent = &sent[sent.len().saturating_sub(MAX_TICKS)..];
        for run in sent.chunk_by(|one, other| fate(&one.1) == fate(&other.1)) {
            let [(id, first, _), .., (_, last, _)] = run else { continue };
            let Some(text) = fate(first) else { continue };
            let mut item = DiagramItem::new(text, InTransition).with_words("network");
            if text == "lost" {
                lane.add_bar(first.sent, last.sent, item);
                continue;
            }

            // One arrow shows how long the delay is. A bar's length would be mistaken for it.
            if first.end == MessageOutcome::Delivered {
                item.text = format!("{:.1} s delay", first.ended.seconds() - first.sent.seconds());
            }
            let index = lanes.lanes.len();
            let lane_of = |actor: ActorId| Some(index + usize::from(actor == self.observer));
            lanes.arrows.extend(self.past.message_arrow(*id, &lane_of, item));
        }

        if !lane.bars.is_empty() || !lanes.arrows.is_empty() {
            lane.points
                .extend(sent.iter().map(|(_, message, _)| (message.sent, tick("A heartbeat is sent"))));
            lanes.lanes.push(lane);
        }
    }

    fn heartbeat_lane(&self) -> Lane {
        let heading = DiagramItem::new(&format!("heartbeats\nat {}", self.observer), Plain);
        let mut lane = Lane::new(heading.selecting(self.observer));
        let ticks = self.arrivals.iter().rev().take(MAX_TICKS);
        lane.points.extend(ticks.map(|at| (*at, tick("A heartbeat arrives"))));
        if self.settings.detector != FailureDetector::Timeout {
            return lane;
        }

        // Every heartbeat restarts the timeout, but only those before a silence are worth a bar.
        let ends = self.arrivals.iter().skip(1).copied().chain([self.past.now().min(self.period.1)]);
        let gaps = self.arrivals.iter().copied().zip(ends);
        let is_silence =
            |(from, to): &(Time, Time)| to.since(*from) > self.settings.period * MIN_SILENCE_IN_PERIODS;
        let mut silences = Vec::from_iter(gaps.filter(is_silence));
        if silences.is_empty() && self.past.subject("verdict") != Some("off") {
            silences.extend(self.arrivals.first().map(|first| (*first, *first)));
        }

        let timeout = self.settings.heartbeat_timeout;
        for (start, end) in silences {
            let outcome = if end.since(start) > timeout { "expired" } else { "unexpired" };
            let mut item = DiagramItem::new(&format!("timeout {timeout}"), ItemStyle::SeriesColour(0))
                .with_words(outcome);
            if lane.bars.is_empty() {
                item = item.with_handle(self.timeout_handle(start));
            }
            lane.add_bar(start, start + timeout, item);

            if let Some((_, tick)) = lane.points.iter_mut().find(|(at, _)| *at == end && end > start) {
                tick.words.push("resumed".to_owned());
            }
        }
        lane
    }

    fn timeout_handle(&self, start: Time) -> Handle {
        let period = self.settings.period;
        let longest =
            self.period.1.since(start).max(self.settings.heartbeat_timeout).max(period).min(MAX_TIMEOUT);
        Handle {
            id: "timeout".to_owned(),
            name: "Heartbeat timeout".to_owned(),
            unit: HandleUnit::Nanoseconds,
            value: self.settings.heartbeat_timeout.0.cast_signed(),
            range: period.0.cast_signed()..=longest.0.cast_signed(),
            step: (period.0 / 2).cast_signed(),
            edit: HandleEdit::Setting("heartbeat_timeout"),
        }
    }

    /// The periods in which the observer listed the member as dead. One that began before the picture's period has no start.
    fn burials(&self, cluster: &Cluster<'_, Swim>) -> Vec<(Option<Time>, Time)> {
        let state = cluster.actor_state(self.observer).and_then(Actor::member);
        let is_dead_now = state
            .is_some_and(|state| state.believed_status_with_incarnation(self.member).0 == MemberStatus::Dead);

        let now = self.past.now();
        let mut burials: Vec<(Option<Time>, Time)> = Vec::new();
        for (at, _, fact) in
            self.past.facts::<Fact>(self.period).filter(|(_, actor, _)| *actor == self.observer)
        {
            let is_open = burials.last().is_some_and(|(_, end)| *end == now);
            match fact {
                Fact::DeclaresDead { about, .. } | Fact::HearsDead { about, .. } if *about == self.member => {
                    burials.push((Some(at), now));
                }
                Fact::Returns { about, .. } if *about == self.member && burials.is_empty() => {
                    burials.push((None, at))
                }
                Fact::Returns { about, .. } if *about != self.member => {}
                Fact::Returns { .. } | Fact::Begins { .. } if is_open => {
                    burials.last_mut().into_iter().for_each(|(_, end)| *end = at);
                }
                _ => {}
            }
        }

        if burials.is_empty() && is_dead_now && now <= self.period.1 {
            burials.push((None, now));
        }
        burials
    }

    fn belief_lane(&self, burials: &[(Option<Time>, Time)]) -> Lane {
        let heading =
            DiagramItem::new(&format!("{} believes\nthat {} is", self.observer, self.member), Plain)
                .selecting(self.observer);
        let mut lane = Lane::new(heading);
        let add_alive = |lane: &mut Lane, from: Time, to: Time| {
            // From a crash until its detection, the belief is out of date.
            let crash = match self.past.actor_states(self.member, (from, to)).last() {
                Some((crash, _, TimelineActorState::Down)) => from.max(*crash),
                _ => to,
            };
            if crash > from {
                lane.add_bar(from, crash, DiagramItem::new("alive", ALIVE_STYLE));
            }
            if to > crash {
                let item = DiagramItem::new("wrongly alive", ItemStyle::PendingSeriesColour(3));
                lane.add_bar(crash, to, item.with_words("undetected"));
            }
        };

        let mut alive_since = self.period.0;
        for &(start, end) in burials {
            let from = start.unwrap_or(self.period.0);
            add_alive(&mut lane, alive_since, from);
            let item = match start {
                Some(start) if self.is_mistake(start) => {
                    DiagramItem::new("dead", self.mistake_style()).with_words("mistake")
                }
                _ => DiagramItem::new("dead", Down).with_words("detection"),
            };
            lane.add_bar(from, end, item);
            alive_since = end;
        }
        add_alive(&mut lane, alive_since, self.past.now());
        lane
    }

    fn accuracy_note(&self, burials: &[(Option<Time>, Time)]) -> DiagramItem {
        let Self { observer, member, .. } = self;
        match burials.iter().filter_map(|(start, _)| *start).filter(|start| self.is_mistake(*start)).count() {
            0 => DiagramItem::new("No false positive.", Plain).with_words("accurate"),
            count => {
                let mistakes = pluralize(count as u64, "false positive");
                let text = format!("{mistakes}: {observer} declared {member} dead while it was alive.");
                DiagramItem::new(&text, self.mistake_style()).with_words("inaccurate")
            }
        }
    }

    /// Says how long the member's latest crash went unnoticed, if it crashed in the picture's period.
    fn detection_note(&self, burials: &[(Option<Time>, Time)]) -> Option<DiagramItem> {
        let mut states = self.past.actor_states(self.member, self.period).into_iter();
        let (crash, end, _) = states.rfind(|(from, to, state)| {
            *state == TimelineActorState::Down && *from > self.period.0 && to > from
        })?;

        let burial =
            burials.iter().find(|(start, until)| *until > crash && start.is_none_or(|start| start <= end));
        Some(match burial {
            Some((Some(start), _)) if *start >= crash => {
                let text = format!("The crash was detected after {}.", start.since(crash).rounded());
                DiagramItem::new(&text, Plain).with_words("complete")
            }
            Some(_) => DiagramItem::new("It was already listed as dead when it crashed.", Faint),
            None => {
                let text = format!("The crash went unnoticed for {}.", end.since(crash).rounded());
                DiagramItem::new(&text, InTransition).with_words("incomplete")
            }
        })
    }
}
