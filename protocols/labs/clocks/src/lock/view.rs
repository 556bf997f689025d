//! The inspector fields of each actor, and two strips: the lock holder according to each node and client, and
//! the stored list beside the copies that clients are about to write.

use super::client::ClientPhase;
use super::client::ClientPhase::{AcquiringLock, EditingList, Idle, ReadingList, WritingList};
use super::store::StoreState;
use super::{
    Actor, DistributedLock, Durable, LockClient, LockCredential, LockService, SHOPPING_LIST_DAYS,
    ShoppingList, fact,
};
use sim::kit::inspector::*;
use sim::view::Emphasis::{Divergent, Faint};

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Store(store)) => describe_store(store.state(), view),
        Some(Actor::Service(service)) => describe_lock_service(service, view),
        Some(Actor::Voter(voter)) => {
            view.set_heading(Role::new(RoleCategory::Follower, "lock node", 0), "One of five Redlock nodes");
            let holder = voter.held_lock().map_or_else(|| "free".to_owned(), |key| key.client.to_string());
            // A node notices that a lease has expired only when the next request arrives.
            view.badge =
                if voter.held_lock().is_some() { format!("last: {holder}") } else { "no key".to_owned() };
            view.add_field("holder", "lock holder", holder, "votes");
        }
        Some(Actor::Client(client)) => describe_client(client, view),
        None => {}
    }
}

fn describe_store(store: &StoreState, view: &mut ActorView) {
    view.set_heading(Role::new(RoleCategory::Follower, "store", 0), "Stores the shopping list");
    view.subline = store.list.format_entries();
    view.add_field("list", "shopping list", store.list.format_entries(), "write-accepted");
    view.badge = "no fence".to_owned();
    if store.newest > 0 {
        view.badge = format!("token ≥ {}", store.newest);
        view.add_field("highest-token", "highest fencing token seen", store.newest, "list-read");
    }
}

fn describe_lock_service(service: &LockService, view: &mut ActorView) {
    let role = Role::new(RoleCategory::Follower, "lock service", 0);
    match service.current_grant() {
        Some(given) => {
            view.set_heading(role, &format!("Granted the lock to {1} (token {0})", given.lock, given.client));
            view.badge = format!("{}: token {}", given.client, given.lock);
            view.add_field("holder", "lock holder", given.client, "granted");
            view.add_field("lock", "fencing token", given.lock, "granted");
        }
        // The lock may still be blocked, to let the last holder's requests drain.
        None => {
            view.set_heading(role, "No client holds the lock");
            view.badge = "no holder".to_owned();
        }
    }
    view.subline = describe_wait_queue(service);
    if !view.subline.is_empty() {
        view.add_field("waiting", "queued clients", join_with(service.queued_clients(), ", "), "queued");
    }
}

/// Formats the clients queued for the lock as `waiting: c1, c3`. Returns an empty string if there are none.
fn describe_wait_queue(service: &LockService) -> String {
    let waiting = join_with(service.queued_clients(), ", ");
    if waiting.is_empty() { waiting } else { format!("waiting: {waiting}") }
}

fn describe_client(client: &Client<LockClient>, view: &mut ActorView) {
    client.fill_view(view, |wish| wish.to_string());
    let Some(lease) = &client.memory.lease else {
        // A Redlock client asks all the lock nodes at once.
        if let Some((_, status)) = view
            .waiting
            .as_mut()
            .filter(|_| client.outstanding_request().is_some_and(|it| it.node != super::Settings::STORE_NODE))
        {
            *status = "wants the lock".to_owned();
            view.subline = "Waiting for the lock".to_owned();
        }
        return;
    };
    if let Some((_, status)) = view.waiting.as_mut().filter(|_| client.memory.step == EditingList) {
        // The request is still open, but the client is not waiting for any node.
        *status = phase_label(EditingList).to_owned();
        view.subline = sim::kit::capitalized(status);
    }
    let lock = lease.pass.fencing_token();
    view.set_heading(fact::lock_holder_role(lock), "Believes that it holds the lock");
    view.badge = if lock > 0 { format!("token {lock}") } else { "holder".to_owned() };
    let claim = if lock > 0 { format!("token {lock}") } else { "the lock".to_owned() };
    view.add_field("lock", "client claims to hold", claim, "holds");
    if let LockCredential::Token(token) = &lease.pass {
        view.add_field("token", "signed token", token.to_text(), "holds");
    }
    view.add_field("step", "current step", phase_label(client.memory.step), "checked");
}

fn phase_label(phase: ClientPhase) -> &'static str {
    match phase {
        Idle => "",
        AcquiringLock => "acquiring the lock",
        ReadingList => "reading the list",
        EditingList => "editing the list",
        WritingList => "writing the list",
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, DistributedLock>) -> Vec<StatePanel> {
    vec![lock_holders_panel(cluster), shopping_lists_panel(cluster)]
}

/// Formats the time remaining until `until`, or returns `None` if it has passed.
fn format_time_left(until: Time, now: Time) -> Option<String> {
    let Span(left) = until.since(now);
    // Tenths of a second change slowly enough to read.
    (left > 0).then(|| format!("{}.{} s", left / 1_000_000_000, left / 100_000_000 % 10))
}

/// A table of the lock holder according to each lock node, and of the clients that believe they hold the
/// lock.
fn lock_holders_panel(cluster: &Cluster<'_, DistributedLock>) -> StatePanel {
    let free = || [TableEntry::new("free").emphasised(Faint), TableEntry::default()];
    let newest = cluster.running(Actor::service).find_map(|(_, service)| service.current_grant());
    let rows = cluster.actors.iter().filter_map(|(id, actor, _)| {
        let clocks = cluster.clock(*id)?;
        let (monotonic, wall) = (clocks.monotonic_time(cluster.now), clocks.wall_clock(cluster.now));
        let clock = if cluster.settings.leases_use_wall_clock() { wall } else { monotonic.on_wall_clock() };
        let of = |lock: u64, whose: ActorId, until: Time, now: Time| {
            let entry = TableEntry::new(whose.to_string());
            let entry = if lock > 0 { entry.with_version(lock) } else { entry };
            match format_time_left(until, now) {
                Some(left) => [entry, TableEntry::new(left)],
                None => [entry.emphasised(Divergent), TableEntry::new("expired").emphasised(Divergent)],
            }
        };
        let ([lock, left], status) = match actor.as_ref()? {
            Actor::Store(_) => return None,
            Actor::Service(service) => {
                let granted = service.current_grant().map(|it| of(it.lock, it.client, it.until, clock));
                let label = TableEntry::new("blocked").with_tooltip("no client can acquire the lock yet");
                let blocked_for = format_time_left(service.grants_blocked_until(), clock);
                let blocked = blocked_for.map(|left| [label, TableEntry::new(left)]);
                (granted.or(blocked).unwrap_or_else(free), TableEntry::new(describe_wait_queue(service)))
            }
            Actor::Voter(voter) => {
                let held = voter.held_lock().map(|key| of(0, key.client, key.until, clock));
                (held.unwrap_or_else(free), TableEntry::default())
            }
            Actor::Client(client) => {
                let phase = client.outstanding_request().map_or("", |_| phase_label(client.memory.step));
                let Some(lease) = &client.memory.lease else {
                    let (empty, status) = (TableEntry::default, TableEntry::new(phase).emphasised(Faint));
                    return Some(TableRow::for_actor(*id, [empty(), empty(), status]));
                };
                let number = lease.pass.fencing_token();
                let [lock, left] = of(number, *id, lease.until, monotonic);
                let is_over = newest.is_some_and(|given| given.lock > number);
                ([if is_over { lock.emphasised(Divergent) } else { lock }, left], TableEntry::new(phase))
            }
        };
        Some(TableRow::for_actor(*id, [lock, left, status]))
    });
    let legend = "The lock holder according to each lock node and client. Expired leases are outlined.";
    StatePanel::table("Who has the lock", legend, ["holder", "time left", "status"], rows)
}

/// Builds a table that compares the store's shopping list with the edited copies that clients are about to write.
fn shopping_lists_panel(cluster: &Cluster<'_, DistributedLock>) -> StatePanel {
    let stored = cluster.running(Actor::store).next().map(|(_, store)| &store.state().list);
    let cell = |list: &ShoppingList, day| {
        let line = list.get(day);
        let entry = line.cloned().map_or_else(|| TableEntry::new("–").emphasised(Faint), TableEntry::new);
        if stored.is_some_and(|stored| stored.get(day) != line) { entry.emphasised(Divergent) } else { entry }
    };
    let days = 0..SHOPPING_LIST_DAYS.len() as u8;
    let row = |id, list: &ShoppingList| TableRow::for_actor(id, days.clone().map(|day| cell(list, day)));
    let rows = cluster.actors.iter().filter_map(|(id, actor, _)| match actor.as_ref()? {
        Actor::Store(store) => Some(row(*id, &store.state().list)),
        Actor::Client(client) if matches!(client.memory.step, EditingList | WritingList) => {
            let request = &client.outstanding_request()?.request;
            Some(row(*id, &client.memory.list.with_entry(request.day, request.put.as_ref()?)))
        }
        _ => None,
    });
    let legend = "The shopping list in the store, n1, and the copies that clients are about to write. Differences \
        are outlined.";
    StatePanel::table("The list", legend, SHOPPING_LIST_DAYS, rows)
}
