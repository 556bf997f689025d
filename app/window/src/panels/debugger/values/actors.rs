//! The states or disks of all nodes, or the states of all clients, side by side.

use actions::Action;
use actions::{ValuesAction, ValuesTab};
use drawing::theme::{self, TextSize};
use drawing::widgets::tree::{Column, Table, TableEvent};
use eframe::egui::{Label, Ui, UiBuilder};
use run::debug::{self, ActorValues, Key, Location, Root, Tree};
use sim::ActorId;
use state::State;
use state::debugger::values::Snapshot;
use state::debugger::values::history::Topic;
use state::debugger::values::watches::Watch;

pub(super) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let values = &state.debugger.values;
    let Some(snapshot) = &values.snapshot else { return };
    let is_disk = values.tab == ValuesTab::Disk;
    let root_of = if is_disk { Root::Disk } else { Root::State };
    let is_listed = |it: &&ActorValues| it.actor.is_client() == (values.tab == ValuesTab::Clients);
    let actors: Vec<_> = snapshot.actors.iter().filter(is_listed).collect();
    let mut columns: Vec<_> = actors.iter().map(|actor| column(state, snapshot, actor, is_disk)).collect();
    let sites = state.lab().sites(state.playback.parameters());
    for (column, own) in columns.iter_mut().zip(&actors).filter(|(_, it)| it.actor.is_node()) {
        column.group =
            actors.iter().position(|it| sites.groups().are_peers(own.actor, it.actor)).unwrap_or(0);
    }
    let wrapper = wrap_unless_named(&mut columns, if is_disk { "disk" } else { "state" });
    let watches = if values.tab == ValuesTab::State { &values.watches[..] } else { &[] };
    for (column, actor) in columns.iter_mut().zip(&actors).filter(|_| !watches.is_empty()) {
        add_watches(column, actor.actor, watches);
    }
    if columns.iter().filter_map(|column| column.value.as_ref()).all(|tree| tree.parts().next().is_none()) {
        let notice =
            if is_disk { "No node has written to its disk." } else { "There is no state to show yet." };
        return super::show_notice(ui, notice);
    }

    let removable: Vec<_> = watches.iter().map(|watch| Key::Entry(watch.expression.clone())).collect();
    let selected = values.history.as_ref().and_then(|history| match &history.topic {
        Topic::Value(Location { root, path }) => {
            let column = actors.iter().position(|it| root_of(it.actor) == *root)?;
            Some((column, [wrapper.as_slice(), path].concat()))
        }
        Topic::Watch { expression, node } => Some((
            actors.iter().position(|it| Some(it.actor) == *node)?,
            vec![Key::Entry(expression.clone())],
        )),
    });
    let selected = selected.as_ref().map(|(column, path)| (*column, path.as_slice()));
    let table = Table { columns: &columns, removable: &removable, selected, ..Table::default() };
    let space = ui.available_rect_before_wrap();
    let (above, below) = space.split_top_bottom_at_y(space.bottom() - TextSize::Secondary.line_height());
    let event = table.show(&mut ui.new_child(UiBuilder::new().max_rect(above)), state.lab().about().id);
    let legend = Label::new(theme::secondary_text(ui, legend(state, snapshot, is_disk))).truncate();
    ui.new_child(UiBuilder::new().id_salt("legend").max_rect(below)).add(legend);

    actions.push(match event {
        Some(TableEvent::Remove(Key::Entry(expression))) => ValuesAction::RemoveWatch(expression).into(),
        Some(TableEvent::Ask(column, path)) => match path.first() {
            Some(key @ Key::Entry(expression)) if removable.contains(key) => {
                ValuesAction::AskWatchHistory(expression.clone(), Some(actors[column].actor)).into()
            }
            _ => {
                let path = path.strip_prefix(wrapper.as_slice()).unwrap_or(&path).to_vec();
                ValuesAction::AskHistory(Location { root: root_of(actors[column].actor), path }).into()
            }
        },
        Some(TableEvent::Remove(_)) | None => return,
    });
}

fn column(state: &State, snapshot: &Snapshot, now: &ActorValues, is_disk: bool) -> Column {
    let before = snapshot.before.iter().find(|before| before.actor == now.actor);
    let (title, note) = (state.actor_display_name(now.actor), if now.state.is_none() { "down" } else { "" });
    if is_disk {
        let before = before.map(|before| before.disk.clone());
        Column {
            title,
            note,
            value: Some(now.disk.clone()),
            before,
            durable: Some(now.durable.clone()),
            group: 0,
        }
    } else {
        // Every field of a node that has just started is new.
        let before = before.map(|before| before.state.clone().unwrap_or(Tree::Null));
        Column { title, note, value: now.state.clone(), before, durable: None, group: 0 }
    }
}

/// Makes each value the only field of a record, unless their parts have names. Returns the field's key if so.
fn wrap_unless_named(columns: &mut [Column], name: &str) -> Option<Key> {
    let is_named = |tree: &Tree| matches!(tree, Tree::Record { .. } | Tree::Map(_) | Tree::Null);
    if columns.iter().filter_map(|column| column.value.as_ref()).all(is_named) {
        return None;
    }
    let key = Key::Field(name.into());
    for Column { value, before, durable, .. } in columns {
        for tree in [value, before, durable] {
            *tree = tree.take().map(|tree| record(vec![(key.clone(), tree)]));
        }
    }
    Some(key)
}

fn add_watches(column: &mut Column, node: ActorId, watches: &[Watch]) {
    for (tree, is_before) in [(&mut column.value, false), (&mut column.before, true)] {
        let Some(tree) = tree else { continue };
        let watched = watches.iter().filter_map(|watch| {
            let now = watch.now.as_ref().ok()?;
            let (_, value) = if is_before { &watch.before } else { now }.iter().find(|it| it.0 == node)?;
            Some((Key::Entry(watch.expression.clone()), value.clone()))
        });
        *tree = record(watched.chain(tree.parts().map(|(key, part)| (key, part.clone()))).collect());
    }
}

fn record(fields: Vec<(Key, Tree)>) -> Tree {
    Tree::Record { name: "".into(), fields: fields.into() }
}

fn legend(state: &State, snapshot: &Snapshot, is_disk: bool) -> String {
    let unsynced = if is_disk { "    Dashed: not yet synced" } else { "" };
    let event = snapshot.moment.marked.map(|event| debug::describe_event(&state.playback, event));
    let changed = event.map(|event| format!("    • changed when {event}")).unwrap_or_default();
    format!("≠ differs{unsynced}{changed}")
}
