//! Addresses the values of a running cluster.

use super::{Container, Key, Tree, TreeWriter};
use crate::ids::{ActorId, EventId, MessageId};
use crate::lab::Simulation;
use crate::view::ActorView;

/// A value that is not a part of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Root {
    /// An actor's memory, which is `self` in a Python program. It does not exist while the actor is down.
    State(ActorId),
    /// A node's disk, including the writes that are not yet durable.
    Disk(ActorId),
    /// What a crash would be certain to leave of a node's disk.
    Durable(ActorId),
    /// An actor's [fields in the inspector](ActorView::fields), as a record of symbols by ID.
    Inspector(ActorId),
    /// The body of a message.
    Message(MessageId),
}

impl Root {
    /// The actor that holds the value, unless it is a message.
    pub fn actor(self) -> Option<ActorId> {
        match self {
            Self::State(actor) | Self::Disk(actor) | Self::Durable(actor) | Self::Inspector(actor) => {
                Some(actor)
            }
            Self::Message(_) => None,
        }
    }
}

/// What one call of `print` wrote, before it was shortened for the trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Printed {
    /// The node that printed it.
    pub actor: ActorId,
    /// The event during which it was printed.
    pub event: EventId,
    /// The line of the call, or 0 for an external program.
    pub line: u32,
    /// The text, which may have several lines.
    pub text: String,
}

/// The part of `root` at `path` as it is now, if there is one. A message can be read only while it is in flight. The result shares
/// its unchanged parts with `previous`, an earlier result for the same path.
pub fn read(simulation: &dyn Simulation, root: Root, path: &[Key], previous: Option<&Tree>) -> Option<Tree> {
    let mut writer = TreeWriter::new(path, previous);
    simulation.write_value(root, &mut writer);
    writer.finish()
}

/// Writes a [`Root::Inspector`].
pub(crate) fn write_inspector_fields(view: Option<ActorView>, writer: &mut TreeWriter<'_>) {
    let Some(view) = view else { return };
    writer.open(Container::Record(""));
    for field in &view.fields {
        if writer.field(field.id) {
            writer.symbol(&field.value);
        }
    }
    writer.close();
}
