//! The inspector fields of each actor, and three strips: the board with each post's timestamps, the clock
//! offsets from true time, and the current clock readings.

use super::fact::{self, format_nanos};
use super::{Actor, BoardClient, DurableState, MessageBoard, Post, Server, Settings, TimeServer};
use crate::sync::signed_difference_nanos;
use crate::truetime::TimeInterval;
use sim::kit::inspector::*;
use sim::view::{ClockOffsetChart, ClockOffsetRow, ClockReading};
use smallvec::SmallVec;
use std::sync::Arc;

/// The maximum number of posts in the message board table.
const MAX_SHOWN_POSTS: usize = 10;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, log: &DurableState, view: &mut ActorView) {
    match state {
        Some(Actor::Master(master)) => describe_time_server(master, view),
        Some(Actor::Server(server)) => describe_server(server, log, view),
        Some(Actor::Client(client)) => describe_client(client, view),
        None => {}
    }
}

fn describe_time_server(time_server: &TimeServer, view: &mut ActorView) {
    view.set_heading(fact::TIME_SERVER_ROLE, "Time server");
    view.subline = "provides the reference time and grants leases".to_owned();
    if let Some(grant) = time_server.latest_lease_grant() {
        view.add_field("granted", "latest lease", format!("{} to {}", grant.epoch, grant.holder), "granted");
        view.add_field("until", "lease expiry", grant.until, "granted");
    }
}

fn describe_server(server: &Server, durable: &DurableState, view: &mut ActorView) {
    let (lamport, vector, hybrid) = server.logical_clocks();
    let held = server.lease_state().held_lease();
    match held.map(|held| held.epoch) {
        Some(epoch) => {
            view.set_heading(fact::leaseholder_role(epoch), &format!("Leaseholder (lease {epoch})"))
        }
        None => view.set_heading(fact::SERVER_ROLE, "Message board server"),
    }
    view.badge = format!("L {lamport}");
    let waiting: Vec<&str> = server.unpublished_posts().map(|pending| &*pending.post.text).collect();
    if !waiting.is_empty() {
        view.subline = format!("waiting to publish {}", waiting.join(", "));
    }
    view.add_field("wall", "last wall-clock reading", server.wall_clock().last_reading(), "received");
    view.add_field("lamport", "Lamport clock", lamport, "posted");
    view.add_field("vector", "vector clock", vector, "received");
    view.add_field("hybrid", "hybrid clock", hybrid, "received");
    let is_synchronised = if server.truetime().is_synchronised() { "yes" } else { "no" };
    view.add_field("synchronised", "clock synchronised", is_synchronised, "uncertainty");
    let known: u32 = server.posts_by_origin().iter().map(|shelf| shelf.last_post_number()).sum();
    view.add_field("posts", "known posts", known, "received");
    view.add_field("pending", "unpublished posts", waiting.len(), "posted");
    view.add_field("logged", "own posts saved to disk", durable.posts.last_post_number(), "posted");
    if let Some(held) = held {
        view.add_field("lease", "lease", held.epoch, "holds");
        view.add_field("until", "lease expiry (monotonic clock)", held.until, "holds");
    }
    let pinned = server.last_pinned_post().map(|(epoch, text)| format!("{text} (lease {epoch})"));
    view.add_field_if_some("pinned", "pinned post", pinned, "pinned");
}

fn describe_client(client: &Client<BoardClient>, view: &mut ActorView) {
    client.fill_view(view, |request| request.request.label());
    if let Some(told) = client.memory.seen_timestamps() {
        let stamps = format!("Lamport {}, vector {}, hybrid {}", told.lamport, told.vector, told.hybrid);
        view.add_field("seen", "latest timestamps seen", stamps, "response-received");
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, MessageBoard>) -> Vec<StatePanel> {
    vec![message_board_panel(cluster), clock_offsets_panel(cluster), clock_readings_panel(cluster)]
}

/// The servers that are up, each with its wall-clock reading and TrueTime interval.
pub(super) fn clocks_of_running_servers<'a>(
    cluster: &'a Cluster<'_, MessageBoard>,
) -> impl Iterator<Item = (ActorId, &'a Server, Time, Option<TimeInterval>)> {
    let settings = cluster.settings;
    settings.server_ids().filter_map(move |id| {
        let server = cluster.actor_state(id)?.server()?;
        let clock = cluster.clock(id)?;
        let (monotonic, wall) = (clock.monotonic_time(cluster.now), clock.wall_clock(cluster.now));
        let reading = server.wall_clock().peek_reading(wall, monotonic, settings.potholes.step_backwards);
        Some((id, server, reading, server.truetime().now(monotonic, settings.rate)))
    })
}

/// Builds the panel that plots each clock's offset from true time.
fn clock_offsets_panel(cluster: &Cluster<'_, MessageBoard>) -> StatePanel {
    let offset = |time| signed_difference_nanos(time, cluster.now);
    let mark = |time, name: &str, tone| ClockReading { at: offset(time), name: name.into(), tone };
    let mut rows = Vec::new();
    if let Some((monotonic, _)) = cluster.clock_readings(Settings::TIME_SERVER) {
        let marks = SmallVec::from([mark(monotonic, "time server", Emphasis::Leader)]);
        rows.push(ClockOffsetRow { actor: Settings::TIME_SERVER, marks, uncertainty: None });
    }
    rows.extend(clocks_of_running_servers(cluster).map(|(actor, server, reading, time)| {
        let (_, _, hybrid) = server.logical_clocks();
        // A hybrid clock advances only on events, so show it only when it is ahead of the wall clock.
        let hybrid = (hybrid.latest > reading).then(|| mark(hybrid.latest, "hybrid", Emphasis::InTransition));
        let marks = [mark(reading, "wall", Emphasis::Plain)].into_iter().chain(hybrid).collect();
        let doubt = time.map(|time| (offset(time.earliest), offset(time.latest)));
        ClockOffsetRow { actor, marks, uncertainty: doubt }
    }));
    StatePanel {
        title: "Clocks around true time",
        legend: "Each bar is a server's TrueTime interval. A hybrid clock is shown only when it is ahead of the \
             wall clock.",
        body: StatePanelBody::Scale(ClockOffsetChart { rows }),
    }
}

/// Describes how many nanoseconds a clock is ahead, such as `3.2 ms behind` for a negative number.
pub(super) fn describe_offset(nanos: i64) -> String {
    format!("{} {}", format_nanos(nanos.saturating_abs()), if nanos < 0 { "behind" } else { "ahead" })
}

/// A table of each server's current clock readings.
fn clock_readings_panel(cluster: &Cluster<'_, MessageBoard>) -> StatePanel {
    let rows = clocks_of_running_servers(cluster).map(|(actor, server, reading, time)| {
        let (lamport, vector, hybrid) = server.logical_clocks();
        let doubt = time.map_or(TableEntry::new("not synced").emphasised(Emphasis::Faint), |time| {
            let doubt = format_nanos(fact::to_signed_nanos(time.uncertainty()));
            TableEntry::new(format!("± {doubt}")).with_tooltip(time.to_string())
        });
        let offset = describe_offset(signed_difference_nanos(reading, cluster.now));
        let entry = |clock: &dyn ToString| TableEntry::new(clock.to_string());
        let wall = entry(&reading).with_tooltip(offset);
        let vector =
            entry(vector).with_tooltip("the number of posts that this server has seen from each server");
        TableRow::for_actor(actor, [wall, entry(&lamport), vector, entry(&hybrid), doubt])
    });
    let legend =
        "Each server's current clock readings. A vector clock has one post count per server, in node order.";
    let columns = ["wall", "Lamport", "vector", "hybrid", "TrueTime"];
    StatePanel::table("What the clocks show", legend, columns, rows)
}

/// A table of the newest published posts in the board's order, with their timestamps. A timestamp that
/// contradicts happens-before is highlighted.
fn message_board_panel(cluster: &Cluster<'_, MessageBoard>) -> StatePanel {
    let shelves = clocks_of_running_servers(cluster).flat_map(|(_, server, ..)| server.posts_by_origin());
    let mut posts = SortedMap::new();
    for post in shelves.flat_map(|shelf| shelf.iter().rev().take(MAX_SHOWN_POSTS)) {
        posts.insert(cluster.settings.sort_key(post), Arc::clone(post));
    }
    let all: Vec<Arc<Post>> = posts.into_values().collect();
    let shown = &all[all.len().saturating_sub(MAX_SHOWN_POSTS)..];
    let rows = shown.iter().map(|post| {
        let origin = format!("post {}, written by {}", post.id, post.client);
        let mut entries = vec![TableEntry::new(post.id.origin.to_string()).with_tooltip(origin)];
        entries.extend(timestamp_entries(post, shown));
        TableRow { actor: Some(post.id.origin), name: Arc::clone(&post.text), entries }
    });
    let legend = "The latest posts, in the board's order. An outlined timestamp would put a post before one that \
        happened before it.";
    StatePanel::table("The board", legend, ["server", "wall", "Lamport", "vector", "hybrid", "commit"], rows)
}

/// Builds the table cells for a post's wall-clock, Lamport, vector, hybrid and commit timestamps. A cell is highlighted if its
/// timestamp is out of order with a post in `others` that happened before this one.
fn timestamp_entries(post: &Post, others: &[Arc<Post>]) -> Vec<TableEntry> {
    let mine = &post.stamps;
    let earlier = || others.iter().filter(|other| other.stamps.vector < mine.vector);
    let before = || earlier().map(|other| &other.stamps);
    let entry = |text: String, inverted: bool| {
        TableEntry::new(text).emphasised(if inverted { Emphasis::Divergent } else { Emphasis::Plain })
    };
    let knew = match earlier().next() {
        None => "none of the posts shown happened before this post".to_owned(),
        Some(_) => format!("happened after {}", join_with(earlier().map(|other| &other.text), ", ")),
    };
    vec![
        entry(mine.wall.to_string(), before().any(|other| other.wall > mine.wall)),
        entry(mine.lamport.to_string(), before().any(|other| other.lamport >= mine.lamport)),
        entry(mine.vector.to_string(), false).with_tooltip(knew),
        entry(mine.hybrid.to_string(), before().any(|other| other.hybrid >= mine.hybrid)),
        entry(mine.commit.to_string(), before().any(|other| other.commit >= mine.commit))
            .with_tooltip(format!("TrueTime interval: {}", mine.interval)),
    ]
}
