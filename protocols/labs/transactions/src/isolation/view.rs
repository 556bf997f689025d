//! The inspector fields of the server and of each connection.

use super::{Actor, Connection, Store};
use sim::kit::inspector::*;

const DATABASE_ROLE: Role = Role::new(RoleCategory::Follower, "database", 0);

pub(super) fn describe_actor(id: ActorId, state: Option<&Actor>, disk: &Store, view: &mut ActorView) {
    match state {
        Some(Actor::Connection(connection)) => describe_connection(id, connection, view),
        Some(Actor::Server(server)) => {
            view.set_heading(DATABASE_ROLE, "Database");
            describe_store(&server.store, view);
        }
        None => describe_store(disk, view),
    }
}

fn describe_store(store: &Store, view: &mut ActorView) {
    let database = &store.database;
    let versions = || database.tables().iter().flat_map(|table| &table.versions);
    let open = store.sessions.keys().filter(|connection| database.open_transaction(**connection).is_some());

    view.add_field(
        "rows",
        "committed rows",
        versions().filter(|version| database.is_current(version)).count(),
        "responds",
    );
    view.add_field("versions", "row versions", versions().count(), "responds");
    view.add_field("open", "open transactions", open.count(), "responds");
}

fn describe_connection(id: ActorId, connection: &Connection, view: &mut ActorView) {
    let place = if connection.is_in_transaction { "in" } else { "outside" };
    view.set_heading(Role::CLIENT, &format!("T{}, {place} a transaction", id.number()));

    let outstanding = connection.outstanding.as_ref().map(|outstanding| &outstanding.request.text);
    view.add_field_if_some("statement", "waiting for", outstanding, "sends");

    let variables = connection.cursor.iter().flat_map(|cursor| cursor.variables());
    let variables = join_with(variables.map(|(name, value)| format!(":{name} = {value}")), ", ");
    view.add_field_if_some(
        "variables",
        "variables",
        Some(variables).filter(|text| !text.is_empty()),
        "receives",
    );
}
