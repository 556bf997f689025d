//! Read-only views of a cluster: its [`ClusterView`], the chips for active faults, and previews of commands.

use super::World;
use crate::collections::ordered::SortedMap;
use crate::command::{
    ActorSelector, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector, MessageSelector,
};
use crate::environment::clock::InherentClockError;
use crate::environment::groups::Groups;
use crate::ids::ActorId;
use crate::kernel::in_flight::DeliveryStage;
use crate::kernel::links::PendingMessageDrops;
use crate::kernel::partitions::Partition;
use crate::kernel::state::ActorState;
use crate::kernel::{ActorIndex, Kernel};
use crate::lab::parameter::Parameters;
use crate::names::{DisplayNames, NameKind};
use crate::protocol::Protocol;
use crate::time::Span;
use crate::trace::timeline_data::RoleCategory;
use crate::view::{ActiveFault, ActorStatus, ActorView, ClusterView, InFlightMessageView, SiteView};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::sync::Arc;

pub(super) fn build_view<P: Protocol>(world: &World<P>) -> ClusterView {
    let kernel = &world.kernel;
    let mut actors: Vec<ActorView> =
        kernel.actor_indices().map(|slot| build_actor_view(world, slot)).collect();
    mark_stale_leaders(&mut actors, kernel.sites.groups());

    let cluster = world.cluster();
    let stopped =
        actors.iter().filter(|actor| matches!(actor.status, ActorStatus::Down | ActorStatus::Paused));
    let stopped = Vec::from_iter(stopped.map(|actor| actor.id));
    ClusterView {
        moment: kernel.run_position(),
        events: kernel.event_count(),
        actors,
        in_flight: in_flight_message_views(kernel, &|at| {
            world.messages_and_disks.get_message(at).map(super::message_label_and_detail)
        }),
        broken: active_faults(
            kernel,
            &world.parameters,
            crate::protocol::display_names_under::<P>(&world.parameters),
        ),
        state_panels: P::strips(&cluster),
        links: links_to_draw(kernel),
        unavailable: if stopped.is_empty() { None } else { P::unavailable_part(&cluster, &stopped) },
    }
}

/// Marks each leader that has a peer who leads in a newer term.
fn mark_stale_leaders(actors: &mut [ActorView], groups: &Groups) {
    let term_led = |actor: &ActorView| {
        actor.role.filter(|role| role.rank == RoleCategory::Leader).map(|role| role.version)
    };
    let leaders: Vec<(ActorId, u64)> = actors.iter().filter_map(|it| Some((it.id, term_led(it)?))).collect();
    for actor in actors {
        actor.stale = term_led(actor).is_some_and(|term| {
            leaders.iter().any(|(other, newer)| *newer > term && groups.are_peers(actor.id, *other))
        });
    }
}

pub(super) fn build_actor_view<P: Protocol>(world: &World<P>, slot: ActorIndex) -> ActorView {
    let at = usize::from(slot);
    let disk = &world.messages_and_disks.disks[at];
    let mut view = protocol_independent_actor_view(&world.kernel, slot);
    view.unsynced = disk.unsynced_write_count();
    view.written = disk.total_write_count();
    P::view(view.id, world.actors[at].as_ref(), disk.durable(), &mut view);
    if view.headline.is_empty() {
        view.headline = default_actor_headline(
            &view,
            &world.kernel,
            crate::protocol::display_names_under::<P>(&world.parameters),
        );
    }
    view
}

/// Returns a view of the actor at index `slot` with only the parts that are the same in every lab, such as its status, clock and
/// faults. The function is not generic, so it is compiled once for all labs.
fn protocol_independent_actor_view(kernel: &Kernel, slot: ActorIndex) -> ActorView {
    let state = kernel.actor(slot);
    let mut view = ActorView::new(state.id);
    view.status = state.status;
    view.role = if kernel.is_running(slot) { state.role } else { None };
    view.queue = state.queued_inputs.len() as u32;
    view.slow = state.faults.slowdown_factor();
    view.clock_offset = state.clock.wall_error_nanos(kernel.now());
    view.clock_drift = state.clock.drift_ppb();
    view.aborted = state.abort_reason.clone();
    view.disk = describe_disk_faults(kernel, slot);
    view.site = site_view(kernel, slot);
    view.lies = state.faults.byzantine_fault().map(|lie| lie.behaviour.to_string()).unwrap_or_default();
    let nodes = kernel.actor_indices().filter(|other| kernel.actor_id(*other).is_node());
    view.reaches = nodes
        .filter(|other| {
            kernel.is_running(slot) && kernel.can_reach(slot, *other) && kernel.can_reach(*other, slot)
        })
        .count() as u16;
    let shown = state.timers.min_matching_by_key(|timer| timer.is_shown_in_ui, |timer| timer.deadline);
    view.timer = shown.map(|timer| (timer.duration, timer.deadline.since(kernel.monotonic_time(slot))));
    view
}

fn site_view(kernel: &Kernel, slot: ActorIndex) -> Option<SiteView> {
    let sites = &kernel.sites;
    let name = sites.site_of(kernel.actor_id(slot))?;
    let away = sites.iter().map(|(other, _)| (Arc::clone(other), sites.latency_between(name, other)));
    let away = away.filter(|(_, by)| *by > Span::ZERO).collect();
    Some(SiteView { name: Arc::clone(name), away })
}

fn default_actor_headline(view: &ActorView, kernel: &Kernel, names: DisplayNames) -> String {
    match (view.status, view.role) {
        (ActorStatus::Down, _) => "Down".to_owned(),
        (ActorStatus::NotStarted, _) if kernel.now().0 == 0 => "Not started yet".to_owned(),
        (ActorStatus::NotStarted, _) => "Spare node, not started".to_owned(),
        (_, Some(role)) => text::english::capitalized(&names.title(NameKind::Role, role.label)),
        (_, None) => "Running".to_owned(),
    }
}

fn describe_disk_faults(kernel: &Kernel, slot: ActorIndex) -> String {
    let ActorState { disk, faults, .. } = kernel.actor(slot);
    let mut words = Vec::new();
    if faults.disk_slowdown.is_active() {
        words.push(format!("{}x slower", faults.disk_slowdown_factor()));
    }
    if faults.disk_failing.is_active() {
        words.push("failing".to_owned());
    }
    if faults.disk_full.is_active() {
        words.push("full".to_owned());
    }
    if disk.is_corrupt {
        words.push("corrupt".to_owned());
    }
    words.join(", ")
}

/// Returns a view of each message in flight, oldest first. `label_and_detail` maps a message's handle to its (label, details); a message
/// for which it returns `None` is left out.
fn in_flight_message_views(
    kernel: &Kernel,
    label_and_detail: &dyn Fn(u32) -> Option<(String, String)>,
) -> Vec<InFlightMessageView> {
    let mut counts: BTreeMap<(ActorIndex, ActorIndex, &'static str), u32> = BTreeMap::new();
    let mut all = Vec::new();
    for at in kernel.in_flight_messages.handles_oldest_first() {
        let flight = kernel.in_flight_messages.get(at);
        let Some((label, mut detail)) = label_and_detail(at) else { continue };
        // Show the size only if bandwidth makes it relevant.
        if kernel.link_bytes_per_second(flight.from, flight.to).is_some() {
            let _ = write!(detail, ", {} bytes", flight.size_bytes);
        }
        let number = if flight.stage == DeliveryStage::QueuedAtReceiver {
            0
        } else {
            let count = counts.entry((flight.from, flight.to, flight.kind)).or_default();
            *count += 1;
            *count
        };
        all.push(InFlightMessageView {
            id: flight.id,
            from: kernel.actor_id(flight.from),
            to: kernel.actor_id(flight.to),
            kind: flight.kind,
            number,
            label,
            detail,
            is_request: flight.is_request,
            routine: flight.is_background_traffic,
            bytes: flight.size_bytes,
            sent: flight.sent_at,
            arrives: flight.arrives_at,
            held: flight.stage == DeliveryStage::HeldOnLink,
            waiting: flight.stage == DeliveryStage::QueuedAtReceiver,
            will_be_lost: kernel.links.get(flight.from, flight.to).blocking_partition_count > 0,
        });
    }
    all
}

/// Returns the pairs of actors between which the cluster diagram draws a link. Each client is linked to every node, and the nodes
/// are linked to each other if the network's `mesh` flag is set. Actors that have not been started are left out.
fn links_to_draw(kernel: &Kernel) -> Vec<(ActorId, ActorId)> {
    let here = |slot: &ActorIndex| kernel.actor(*slot).status != ActorStatus::NotStarted;
    let slots: Vec<ActorIndex> = kernel.actor_indices().filter(here).collect();
    let mut links = Vec::new();
    for (at, a) in slots.iter().enumerate() {
        for b in &slots[at + 1..] {
            let (a, b) = (kernel.actor_id(*a), kernel.actor_id(*b));
            let linked = if b.is_client() { a.is_node() } else { kernel.network.mesh };
            if linked {
                links.push((a, b));
            }
        }
    }
    links
}

// --- chips ---

fn active_faults(kernel: &Kernel, parameters: &Parameters, names: DisplayNames) -> Vec<ActiveFault> {
    let mut chips: Vec<ActiveFault> =
        kernel.links.partitions.iter().map(|cut| partition_fault_view(kernel, cut)).collect();
    for slot in kernel.actor_indices() {
        collect_active_faults_of_actor(kernel, names, slot, &mut chips);
    }
    collect_active_link_faults(kernel, &mut chips);
    chips.extend(kernel.links.pending_message_drops.iter().map(|drop| pending_drop_fault_view(kernel, drop)));
    for spec in parameters.specs().iter().filter(|spec| spec.pothole) {
        if parameters.get_switch(spec.id) {
            chips.push(ActiveFault {
                text: format!("pothole: {}", names.title(NameKind::Setting, spec.id)),
                verb: "turn off",
                mend: Command::Set { parameter: spec.id.into(), value: "off".into() },
                pothole: true,
                sides: Vec::new(),
                one_way: false,
            });
        }
    }
    chips
}

fn actor_ids(kernel: &Kernel, slots: &[ActorIndex]) -> Vec<ActorId> {
    slots.iter().map(|slot| kernel.actor_id(*slot)).collect()
}

fn partition_fault_view(kernel: &Kernel, cut: &Partition) -> ActiveFault {
    let sides: Vec<Vec<ActorId>> = cut.sides.iter().map(|side| actor_ids(kernel, side)).collect();
    let between = if cut.is_one_way { " ⇥ " } else { " | " };
    // If a side is exactly one site, use the site's name.
    let called = |side: &Vec<ActorId>| match kernel.sites.site_with_members(side) {
        Some(name) => vec![ActorSelector::Site(Arc::clone(name))],
        None => side.iter().copied().map(ActorSelector::Actor).collect(),
    };
    let mut groups: Vec<Vec<ActorSelector>> = sides.iter().map(called).collect();
    let listed =
        |side: &Vec<ActorSelector>| side.iter().map(ActorSelector::to_string).collect::<Vec<_>>().join(" ");
    let text = groups.iter().map(listed).collect::<Vec<_>>().join(between);
    let made = if cut.is_one_way {
        let to = groups.pop().unwrap_or_default();
        Command::PartitionOneWay { from: groups.pop().unwrap_or_default(), to, span: None }
    } else {
        Command::Partition { groups, span: None }
    };
    ActiveFault {
        text,
        verb: "reconnect",
        mend: Command::Reconnect(Some(Box::new(made))),
        pothole: false,
        sides,
        one_way: cut.is_one_way,
    }
}

/// Returns the entry in the UI's list of active faults for a `drop next` command that still has messages to drop.
fn pending_drop_fault_view(kernel: &Kernel, drop: &PendingMessageDrops) -> ActiveFault {
    let end = |slot: Option<ActorIndex>| slot.map(|slot| kernel.actor_id(slot));
    let (from, to) = (end(drop.from), end(drop.to));
    let which = MessageSelector {
        from: from.map(ActorSelector::Actor),
        to: to.map(ActorSelector::Actor),
        kind: drop.message_kind.clone(),
        number: 1,
    };
    let kind = drop.message_kind.clone();
    let shown = MessageSelector { kind, ..which.clone() };
    ActiveFault {
        text: match drop.drops_remaining {
            1 => format!("{shown}: dropping the next message"),
            count => format!("{shown}: dropping the next {count} messages"),
        },
        verb: "stop",
        mend: Command::DropNext { count: 0, which },
        pothole: false,
        sides: from.into_iter().chain(to).map(|id| vec![id]).collect(),
        one_way: true,
    }
}

fn collect_active_faults_of_actor(
    kernel: &Kernel,
    names: DisplayNames,
    slot: ActorIndex,
    faults: &mut Vec<ActiveFault>,
) {
    let state = kernel.actor(slot);
    let id = state.id;
    let me = ActorSelector::Actor(id);
    let mut chip = |text: String, verb: &'static str, mend: Command| {
        faults.push(ActiveFault { text, verb, mend, pothole: false, sides: vec![vec![id]], one_way: false });
    };
    match state.status {
        ActorStatus::Down => chip(format!("{id} down"), "restart", Command::Restart(me.clone())),
        ActorStatus::Paused => chip(format!("{id} paused"), "resume", Command::Resume(me.clone())),
        ActorStatus::Up | ActorStatus::NotStarted => {}
    }
    if state.faults.slowdown_factor() > 1 {
        let mend = Command::Slow { who: me.clone(), factor: 1, span: None };
        chip(format!("{id} {}x slower", state.faults.slowdown_factor()), "fix", mend);
    }
    let natural = state.inherent_clock_error.drift;
    if state.clock.drift_ppb() != natural {
        let change = crate::command::ClockChange::Drift(natural);
        let ppm = state.clock.drift_ppb() / 1000;
        let mend = Command::Clock { who: me.clone(), change, span: None };
        chip(format!("{id} clock drifts {ppm:+} ppm"), "fix", mend);
    }
    // Inherent clock error is not a fault, so for an imperfect clock, count only the steps made by commands.
    let ideal = state.inherent_clock_error == InherentClockError::default();
    let offset =
        if ideal { state.clock.wall_error_nanos(kernel.now()) } else { state.total_clock_step_nanos };
    if offset.unsigned_abs() >= 1_000_000 && state.clock.drift_ppb() == natural {
        let change = crate::command::ClockChange::Step(-offset);
        let sign = if offset < 0 { "behind" } else { "ahead" };
        let mend = Command::Clock { who: me.clone(), change, span: None };
        let by = Span(offset.unsigned_abs() / 1_000_000 * 1_000_000);
        // An imperfect clock's total error differs from the step, so word it as a step.
        let text = match ideal {
            true => format!("{id} clock {by} {sign}"),
            false => format!("{id} clock was set {by} {sign}"),
        };
        chip(text, "reset", mend);
    }
    if state.faults.has_disk_fault() {
        let mend = Command::Disk { who: me.clone(), change: DiskFaultOrRepair::Healthy, span: None };
        chip(format!("{id} disk {}", describe_disk_faults(kernel, slot)), "fix", mend);
    }
    if let Some(lie) = state.faults.byzantine_fault() {
        let mend = Command::Byzantine { who: me, how: "off".into(), to: Vec::new(), span: None };
        chip(
            format!("{id} Byzantine: {}", names.title(NameKind::ByzantineBehaviour, &lie.behaviour)),
            "stop",
            mend,
        );
    }
}

fn describe_link_quality(quality: &LinkQualityOverrides) -> String {
    let mut words = String::new();
    let percent = |bp: u32| format!("{}%", f64::from(bp) / 100.0);
    let mut add = |text: String| {
        let space = if words.is_empty() { "" } else { ", " };
        let _ = write!(words, "{space}{text}");
    };
    if let Some(loss) = quality.loss {
        add(format!("{} loss", percent(loss)));
    }
    if let Some(delay) = quality.delay {
        add(format!("{delay} delay"));
    }
    if let Some(duplicate) = quality.duplicate {
        add(format!("{} duplication", percent(duplicate)));
    }
    if let Some(reorder) = quality.reorder {
        add(format!("{} reordering", percent(reorder)));
    }
    if let Some(bandwidth) = quality.bandwidth {
        add(format!("{bandwidth} bytes/s"));
    }
    words
}

/// Appends to `faults` the entries that the UI lists for degraded links and for links whose messages are held back. Links with
/// the same quality settings are grouped.
fn collect_active_link_faults(kernel: &Kernel, faults: &mut Vec<ActiveFault>) {
    let pairs = kernel.actor_indices().len() * (kernel.actor_indices().len().saturating_sub(1));
    let mut groups: SortedMap<String, Vec<(ActorIndex, ActorIndex)>> = SortedMap::new();
    for (from, to) in kernel.links.links_with_quality_override() {
        groups.entry(describe_link_quality(&kernel.links.quality(from, to))).or_default().push((from, to));
    }
    for (words, links) in groups {
        let ok = |links| Command::Link { links, quality: None, span: None };
        add_link_fault_views(kernel, &words, &links, pairs, "fix", ok, faults);
    }
    let held = kernel.links.held_links();
    if !held.is_empty() {
        add_link_fault_views(kernel, "held", &held, pairs, "release", Command::Release, faults);
    }
}

fn add_link_fault_views(
    kernel: &Kernel,
    description: &str,
    links: &[(ActorIndex, ActorIndex)],
    total_link_count: usize,
    verb: &'static str,
    mend: impl Fn(LinkSelector) -> Command,
    faults: &mut Vec<ActiveFault>,
) {
    let mut push = |text: String, mend: Command, sides: Vec<Vec<ActorId>>| {
        faults.push(ActiveFault { text, verb, mend, pothole: false, sides, one_way: false });
    };
    if links.len() == total_link_count {
        push(format!("all links: {description}"), mend(LinkSelector::All), Vec::new());
        return;
    }
    let mut left = links.to_vec();
    for (selector, sides) in extract_fully_linked_site_pairs(kernel, &mut left) {
        push(format!("{selector}: {description}"), mend(selector), sides);
    }
    for (from, to) in &left {
        let (a, b) = (kernel.actor_id(*from), kernel.actor_id(*to));
        let both = left.contains(&(*to, *from));
        if both && from > to {
            continue;
        }
        let (a, b, sides) = (ActorSelector::Actor(a), ActorSelector::Actor(b), vec![vec![a], vec![b]]);
        let selector = if both { LinkSelector::Both(a, b) } else { LinkSelector::Directed(a, b) };
        push(format!("{selector}: {description}"), mend(selector), sides);
    }
}

/// Removes from `links` every group of links that connects one whole site to another, so that the group can be described by its
/// sites. A group may run in one direction or both. Returns, for each such pair of sites, a selector for the removed links and
/// the members of the two sites.
fn extract_fully_linked_site_pairs(
    kernel: &Kernel,
    links: &mut Vec<(ActorIndex, ActorIndex)>,
) -> Vec<(LinkSelector, Vec<Vec<ActorId>>)> {
    let mut found = Vec::new();
    for (at, (one, here)) in kernel.sites.iter().enumerate() {
        for (other, there) in kernel.sites.iter().skip(at + 1) {
            let is = |link: &(ActorIndex, ActorIndex), from: &[ActorId], to: &[ActorId]| {
                from.contains(&kernel.actor_id(link.0)) && to.contains(&kernel.actor_id(link.1))
            };
            let all = here.len() * there.len();
            let forth = links.iter().filter(|link| is(link, here, there)).count() == all;
            let back = links.iter().filter(|link| is(link, there, here)).count() == all;
            let (a, b) = (ActorSelector::Site(Arc::clone(one)), ActorSelector::Site(Arc::clone(other)));
            let selector = match (forth, back) {
                (true, true) => LinkSelector::Both(a, b),
                (true, false) => LinkSelector::Directed(a, b),
                (false, true) => LinkSelector::Directed(b, a),
                (false, false) => continue,
            };
            links.retain(|link| !(forth && is(link, here, there) || back && is(link, there, here)));
            found.push((selector, vec![here.to_vec(), there.to_vec()]));
        }
    }
    found
}

// --- command previews ---

/// Describes what a command would do, without executing it.
pub(super) fn describe_command_without_executing<P: Protocol>(world: &World<P>, command: &Command) -> String {
    let expanded_commands = world.resolve_sites_and_roles(command);
    let mut told: Vec<String> = match command {
        Command::Partition { .. } | Command::PartitionOneWay { .. } | Command::Reconnect(_) => {
            vec![describe_reachability_after_commands(&world.kernel, &expanded_commands)]
        }
        Command::Heal(_) => vec!["heals all faults and restarts crashed nodes".to_owned()],
        _ => {
            let unsynced =
                |slot: ActorIndex| world.messages_and_disks.disks[usize::from(slot)].unsynced_write_count();
            let names = crate::protocol::display_names_under::<P>(&world.parameters);
            expanded_commands
                .iter()
                .map(|order| describe_command_effect(&world.kernel, names, order, &unsynced))
                .collect()
        }
    };
    told.dedup();
    if told.len() > 1 {
        told.retain(|one| one != COMMAND_HAS_NO_EFFECT_TEXT);
    }
    if told.is_empty() { COMMAND_HAS_NO_EFFECT_TEXT.to_owned() } else { told.join("; ") }
}

const COMMAND_HAS_NO_EFFECT_TEXT: &str = "no effect";

/// Describes how `expanded_commands` would change connectivity, without running them. It lists each node whose number of
/// reachable nodes would change, as in "n1 will reach 2 of 5 nodes". The commands must name actors by ID.
fn describe_reachability_after_commands(kernel: &Kernel, expanded_commands: &[Command]) -> String {
    let mut after = kernel.clone();
    for order in expanded_commands {
        after.apply_command(order, kernel.event_count(), &mut crate::trace::TraceRecorder::discarding());
    }
    let there = |slot: &ActorIndex| {
        kernel.actor_id(*slot).is_node() && kernel.actor(*slot).status != ActorStatus::NotStarted
    };
    let nodes: Vec<ActorIndex> = kernel.actor_indices().filter(there).collect();
    let reach = |kernel: &Kernel, slot: ActorIndex| {
        nodes.iter().filter(|o| kernel.can_reach(slot, **o) && kernel.can_reach(**o, slot)).count()
    };
    let changed = nodes.iter().filter(|slot| reach(kernel, **slot) != reach(&after, **slot));
    let told: Vec<String> = changed
        .map(|slot| {
            format!("{} will reach {} of {} nodes", kernel.actor_id(*slot), reach(&after, *slot), nodes.len())
        })
        .collect();
    if told.is_empty() { "nothing changes".to_owned() } else { told.join("; ") }
}

fn describe_command_effect(
    kernel: &Kernel,
    names: DisplayNames,
    command: &Command,
    count_unsynced_writes: &dyn Fn(ActorIndex) -> u32,
) -> String {
    let told = match command {
        Command::Crash { who, .. } => {
            kernel.resolve_actor(who).filter(|slot| kernel.is_running(*slot)).map(|slot| {
                let node = kernel.actor_id(slot);
                match count_unsynced_writes(slot) {
                    0 => format!("{node} crashes, with no unsynced writes to lose"),
                    n => {
                        format!(
                            "{node} crashes and may lose {}",
                            text::english::pluralize(n.into(), "unsynced write")
                        )
                    }
                }
            })
        }
        Command::Pause { who, .. } => kernel
            .resolve_actor(who)
            .map(|slot| format!("{} pauses, and incoming messages queue up", kernel.actor_id(slot))),
        Command::Restart(who) => {
            let down = kernel.resolve_actor(who).filter(|slot| !kernel.is_running(*slot));
            down.map(|slot| format!("{} restarts and recovers from its disk", kernel.actor_id(slot)))
        }
        Command::Drop(which) | Command::Deliver(which) | Command::Duplicate(which) => {
            kernel.resolve_message_handle(which).map(|at| {
                let flight = kernel.in_flight_messages.get(at);
                let noun = match names.get(NameKind::Message, flight.kind) {
                    Some(name) => name.title().to_owned(),
                    None => format!("“{}” message", flight.kind),
                };
                format!("the {noun} from {} to {}", kernel.actor_id(flight.from), kernel.actor_id(flight.to))
            })
        }
        _ => Some(String::new()),
    };
    told.unwrap_or_else(|| COMMAND_HAS_NO_EFFECT_TEXT.to_owned())
}
