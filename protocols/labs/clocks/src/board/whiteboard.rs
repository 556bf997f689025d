//! The whiteboard: posts in a space-time diagram, beside the message board in timestamp order. A scene can also ask
//! for two posts' vectors, compared entry by entry, and for the figures of physical time.

mod physical_clocks;

use super::Invariant::*;
use sim::whiteboard::ItemStyle::{Faint, Plain, Violation};

use super::settings::PostSortOrder;
use super::{Fact, Invariant, MessageBoard, Post, Settings, Timestamps, view};
use crate::sync::signed_difference_nanos;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::MessageOutcome;

/// The maximum number of recent posts that the whiteboard shows.
const MAX_SHOWN_POSTS: usize = 5;
/// How far back in the trace the whiteboard looks for posts to show.
const RECENT_POSTS_WINDOW: Span = Span::secs(20);

/// A post, and the true time at which it was timestamped.
type TimedPost<'a> = (Time, &'a Post);

pub(super) fn draw(cluster: &Cluster<'_, MessageBoard>, past: &TraceSoFar<'_>) -> Whiteboard {
    let posted = past.recent_facts(RECENT_POSTS_WINDOW).filter_map(|(at, _, fact)| match fact {
        Fact::Posted { post, .. } => Some((at, &**post)),
        _ => None,
    });
    let start = past.scene_start().unwrap_or(Time::ZERO);
    let mut posts: Vec<TimedPost<'_>> =
        posted.take_while(|(at, _)| *at >= start).take(MAX_SHOWN_POSTS).collect();
    posts.reverse();
    let problem = describe_violation(cluster.settings, past, &posts);
    let culprit = problem.as_ref().and_then(|(post, _)| *post);
    let mut board = match past.scene_start() {
        Some(_) => board_in_one_row(cluster.settings, past, &posts, culprit),
        None => sorted_board_panel(cluster.settings, &posts, culprit),
    };
    // In a scene, the lesson's text says what went wrong.
    let note = problem.filter(|_| past.scene_start().is_none());
    board.notes.extend(note.map(|(_, note)| DiagramItem::new(&note, Violation)));

    let mut panels = vec![space_time_panel(cluster, past, &posts, culprit), board];
    panels.extend(past.is_requested("vectors").then(|| vectors_panel(cluster.settings, past)));
    panels.extend(past.is_requested("offsets").then(|| physical_clocks::offsets_panel(cluster)));
    panels.extend(
        past.is_requested("exchange").then(|| physical_clocks::exchange_panel(cluster.settings, past)),
    );
    panels.extend(
        past.is_requested("corrections").then(|| physical_clocks::corrections_panel(cluster.settings, past)),
    );
    panels.extend(past.is_requested("commit-wait").then(|| physical_clocks::commit_wait_panel(past, &posts)));
    Whiteboard { panels }
}

/// Explains the invariant violation that the diagram should show, or returns `None` if there is none. The result is the post that
/// revealed the violation, if any, and a sentence for the user.
fn describe_violation<'a>(
    settings: &Settings,
    past: &TraceSoFar<'_>,
    posts: &[TimedPost<'a>],
) -> Option<(Option<&'a Post>, String)> {
    let violation = past.shown_violation()?;
    let is = |invariant: Invariant| violation.id == invariant.name();
    if is(LeaseExclusivity) {
        let note = "A server pinned a post under a lease that had already passed to another server.";
        return Some((None, note.to_owned()));
    }
    if is(BoundedOffset) {
        return Some((None, "A hybrid clock followed a timestamp from far in the future.".to_owned()));
    }
    let ((_, post), earlier) = posts.split_last()?;
    let (text, server) = (&post.text, post.id.origin);
    let overtaken = |is_later: &dyn Fn(&Post) -> bool| {
        let other = earlier.iter().rfind(|(_, other)| is_later(other));
        other.map_or("an earlier post".to_owned(), |(_, other)| format!("“{}”", other.text))
    };
    let note = if is(MonotonicTimestamps) {
        format!(
            "{server}'s clock went backwards, so “{text}” has an earlier wall-clock time than its previous post."
        )
    } else if is(IntervalAccuracy) {
        format!("The true time was outside {server}'s TrueTime interval when it timestamped “{text}”.")
    } else if is(ExternalConsistency) {
        let other = overtaken(&|other| other.stamps.commit >= post.stamps.commit);
        format!("“{text}” was posted after {other} was published, but has the smaller commit timestamp.")
    } else if is(CausalOrder) {
        let other = overtaken(&|other| settings.sort_key(other) > settings.sort_key(post));
        format!("“{text}” was written after seeing {other}, but its timestamp sorts it first.")
    } else {
        format!("The logical timestamps of “{text}” miss a post that happened before it.")
    };
    Some((Some(post), note))
}

fn post_style(post: &Post, culprit: Option<&Post>) -> ItemStyle {
    let colour = ItemStyle::series_colour_for(u64::from(post.id.origin.number()).saturating_sub(1));
    if culprit.is_some_and(|culprit| culprit.id == post.id) { Violation } else { colour }
}

fn space_time_panel(
    cluster: &Cluster<'_, MessageBoard>,
    past: &TraceSoFar<'_>,
    posts: &[TimedPost<'_>],
    culprit: Option<&Post>,
) -> Panel {
    let time_of = |posted: Option<&TimedPost<'_>>| posted.map_or(past.time_in_view(), |(at, _)| *at);
    let (first, last) = (time_of(posts.first()), time_of(posts.last()));
    let margin = Span(last.since(first).0 / 5).max(Span::millis(100));
    let period = (Time(first.0.saturating_sub(margin.0)), last + margin);
    let mut lanes = Swimlanes::new(period);
    for server in cluster.settings.server_ids() {
        // The error when the server last timestamped a post explains that timestamp; the clock may have been corrected since.
        let last_post = posts.iter().rfind(|(_, post)| post.id.origin == server);
        let at_post = last_post.map(|(at, post)| signed_difference_nanos(post.stamps.wall, *at));
        let running = || view::clocks_of_running_servers(cluster).find(|(id, ..)| *id == server);
        let error =
            at_post.or_else(|| running().map(|(_, _, wall, _)| signed_difference_nanos(wall, cluster.now)));
        let clock = error.map_or("down".to_owned(), |it| format!("clock {}", view::describe_offset(it)));
        let heading = match cluster.settings.order {
            // Lamport timestamps do not depend on the wall clocks.
            PostSortOrder::Lamport => format!("server {server}"),
            _ => format!("server {server}\n{clock}"),
        };
        lanes.lanes.push(past.lane_with_downtime(&heading, server, period));
    }
    let lane = |server| usize::from(Settings::server_index(server));
    for (at, post) in posts {
        let label = format!("{} ({})", post.text, sorting_timestamp(cluster.settings.order, post));
        let item = DiagramItem::new(&label, post_style(post, culprit))
            .with_words(&post.text)
            .tooltip(&format!("{} posts “{}”", post.client, post.text));
        lanes.lanes[lane(post.id.origin)].points.push((*at, item));
    }
    add_post_messages(past, &mut lanes, posts);
    past.add_partition_bars(&mut lanes);
    Panel::new("Posts in true time", Diagram::Lanes(lanes)).with_id("posts")
}

/// Draws each message that brought one of `posts` to a server, and each broadcast of one that is lost or still in flight.
fn add_post_messages(past: &TraceSoFar<'_>, lanes: &mut Swimlanes, posts: &[TimedPost<'_>]) {
    let shown = |id| posts.iter().map(|(_, post)| *post).find(|post| post.id == id);
    for (at, _, event, fact) in past.facts_with_events::<Fact>((lanes.start_time, lanes.end_time)) {
        let (post, messages) = match fact {
            Fact::Received { post, .. } => (shown(post.id), Vec::from_iter(past.message_handled_in(event))),
            Fact::Published { id, .. } => {
                let sent = past.messages_with_ids((at, at)).into_iter();
                let undelivered = sent.filter(|(_, message, _)| {
                    message.sent_by == event && message.end != MessageOutcome::Delivered
                });
                (shown(*id), undelivered.map(|(id, ..)| id).collect())
            }
            _ => continue,
        };
        let Some(post) = post else { continue };
        for id in messages {
            // One message can carry several posts.
            if lanes.arrows.iter().any(|arrow| arrow.item.message == Some(id)) {
                continue;
            }
            let is_relayed = past.message(id).is_some_and(|message| message.from != post.id.origin);
            let label = if is_relayed { format!("{}, relayed", post.text) } else { String::new() };
            past.add_message(
                lanes,
                id,
                DiagramItem::new(&label, post_style(post, None)).with_words(&post.text),
            );
        }
    }
}

/// Compares the vectors of the posts named `first` and `second`, which by default are the latest two.
fn vectors_panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    let posted = past.facts::<Fact>((Time::ZERO, past.now())).rev().filter_map(|(.., fact)| match fact {
        Fact::Posted { post, .. } => Some(&**post),
        _ => None,
    });
    let posts = Vec::from_iter(posted);
    let latest = |age: usize| posts.get(age).map_or("", |post| &*post.text);
    let names = [past.subject("first").unwrap_or(latest(1)), past.subject("second").unwrap_or(latest(0))];
    let pair = names.map(|name| posts.iter().copied().find(|post| *post.text == *name));

    let servers = Vec::from_iter(settings.server_ids());
    let mut grid = Grid::with_columns("", servers.iter().map(ToString::to_string).chain([String::new()]));
    for (index, name) in names.into_iter().enumerate().filter(|(_, name)| !name.is_empty()) {
        let Some(post) = pair[index] else {
            grid.push_row(
                DiagramItem::new(name, Faint),
                servers.iter().map(|_| DiagramItem::new("?", Faint)),
            );
            continue;
        };
        let other = pair[1 - index];
        let counter =
            |post: &Post, server| post.stamps.vector.counter_at_index(Settings::server_index(server));
        let lead = |server| {
            let entries = (counter(post, server), counter(other?, server));
            (entries.0 > entries.1).then_some(entries)
        };
        let cell = |server: &ActorId| {
            let text = counter(post, *server).to_string();
            match lead(*server) {
                Some(_) => DiagramItem::new(&text, post_style(post, None)).with_words("greater"),
                None => DiagramItem::new(&text, Faint),
            }
        };
        let verdict = other.map(|other| {
            let leads = servers
                .iter()
                .filter_map(|server| lead(*server))
                .map(|(own, other)| format!("{own} > {other}"));
            let text = match Vec::from_iter(leads) {
                leads if leads.is_empty() => {
                    format!("no entry is greater\n{} had seen “{name}”", other.id.origin)
                }
                leads => format!("{}\n{} had not seen “{name}”", leads.join(", "), other.id.origin),
            };
            DiagramItem::new(&text, Plain).with_words("verdict").bare()
        });
        grid.push_row(
            DiagramItem::new(name, post_style(post, None)),
            servers.iter().map(cell).chain(verdict),
        );
    }
    let panel = Panel::new("Entry by entry", Diagram::Grid(grid)).with_id("vectors");
    panel.with_subject("first", &names[0]).with_subject("second", &names[1])
}

/// The one of a post's timestamps that the board is sorted by.
fn sorting_timestamp(order: PostSortOrder, post: &Post) -> String {
    match order {
        PostSortOrder::Wall => post.stamps.wall.to_string(),
        PostSortOrder::Lamport => post.stamps.lamport.to_string(),
        PostSortOrder::Hybrid => post.stamps.hybrid.to_string(),
        PostSortOrder::Commit => post.stamps.commit.to_string(),
    }
}

fn clock_name(order: PostSortOrder) -> &'static str {
    match order {
        PostSortOrder::Wall => "wall-clock",
        PostSortOrder::Lamport => "Lamport",
        PostSortOrder::Hybrid => "hybrid",
        PostSortOrder::Commit => "commit",
    }
}

/// The board from left to right, with only the timestamp that sorts it. A scene can choose the `posts`, and with
/// `ties=on` a tie is shown with the server that breaks it.
fn board_in_one_row(
    settings: &Settings,
    past: &TraceSoFar<'_>,
    posts: &[TimedPost<'_>],
    culprit: Option<&Post>,
) -> Panel {
    let mut sorted = Vec::from_iter(posts.iter().map(|(_, post)| *post));
    let chosen = past.subject("posts").filter(|texts| *texts != "all");
    sorted.retain(|post| chosen.is_none_or(|texts| texts.split(',').any(|text| *text == *post.text)));
    sorted.sort_by_key(|post| settings.sort_key(post));

    let ties = past.subject("ties").unwrap_or("off");
    let timestamp = |post: &Post| sorting_timestamp(settings.order, post);
    let cell = |post: &&Post| {
        let own = timestamp(post);
        let is_tied = sorted.iter().any(|other| other.id != post.id && timestamp(other) == own);
        let key = if is_tied && ties == "on" { format!("({own}, {})", post.id.origin) } else { own };
        DiagramItem::new(&format!("{}\n{key}", post.text), post_style(post, culprit))
    };

    let places = ["first", "second", "third", "fourth", "fifth"];
    let mut grid = Grid::with_columns("", places.into_iter().take(sorted.len()));
    grid.push_row(DiagramItem::new("post\ntimestamp", Plain), sorted.iter().map(cell));
    let title = format!("The board, sorted by {} timestamp", clock_name(settings.order));
    let panel = Panel::new(&title, Diagram::Grid(grid)).with_id("board");
    panel.with_subject("posts", &chosen.unwrap_or("all")).with_subject("ties", &ties)
}

/// Builds a table of the posts and their timestamps, sorted as on the message board. `culprit` is the post to highlight for
/// revealing a violation.
fn sorted_board_panel(settings: &Settings, posts: &[TimedPost<'_>], culprit: Option<&Post>) -> Panel {
    let clock = clock_name(settings.order);
    let sorted_by = match settings.order {
        PostSortOrder::Wall => 0,
        PostSortOrder::Lamport => 1,
        PostSortOrder::Hybrid | PostSortOrder::Commit => 3,
    };
    let by_commit = settings.order == PostSortOrder::Commit;
    let last = if by_commit { "commit" } else { "hybrid" };
    let mut grid = Grid::with_columns("", ["wall clock", "Lamport", "vector", last]);
    let sorted: SortedMap<_, _> =
        posts.iter().rev().map(|(_, post)| (settings.sort_key(post), *post)).collect();
    for post in sorted.into_values() {
        let Timestamps { wall, lamport, vector, hybrid, commit, .. } = &post.stamps;
        let last = if by_commit { commit.to_string() } else { hybrid.to_string() };
        let texts = [wall.to_string(), lamport.to_string(), vector.to_string(), last];
        let cell_style = |column| if column == sorted_by { post_style(post, culprit) } else { Faint };
        let cells = texts.iter().enumerate().map(|(column, text)| DiagramItem::new(text, cell_style(column)));
        grid.push_row(DiagramItem::new(&post.text, post_style(post, culprit)), cells);
    }
    Panel::new(&format!("Message board, sorted by {clock} timestamp"), Diagram::Grid(grid)).with_id("board")
}
