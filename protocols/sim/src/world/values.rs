//! Reads a cluster's states, disks and messages for the debugger.

use super::World;
use crate::debug::{Root, TreeWriter, write_inspector_fields};
use crate::lab::Simulation;
use crate::protocol::{Message, Protocol};

impl<P: Protocol> World<P> {
    pub(super) fn write_root(&self, root: Root, writer: &mut TreeWriter<'_>) -> Option<()> {
        let disk = |actor| self.messages_and_disks.disks.get(usize::from(self.kernel.actor_index_of(actor)?));
        match root {
            Root::State(actor) => P::write_state(self.actor(actor)?, writer),
            Root::Disk(actor) => P::write_disk(&disk(actor)?.peek_with_unsynced(), writer),
            Root::Durable(actor) => P::write_disk(disk(actor)?.durable(), writer),
            Root::Inspector(actor) => write_inspector_fields(self.actor_view(actor), writer),
            Root::Message(id) => {
                let handle = self.kernel.handle_of_message(id)?;
                self.messages_and_disks.get_message(handle)?.write_body(writer);
            }
        }
        Some(())
    }

    pub(super) fn root_version(&self, root: Root) -> Option<u64> {
        let slot = usize::from(self.kernel.actor_index_of(root.actor()?)?);
        let disk = &self.messages_and_disks.disks[slot];
        match root {
            Root::State(_) => P::state_version(self.actors[slot].as_ref()?),
            Root::Disk(_) => Some(disk.total_write_count()),
            Root::Durable(_) => Some(disk.total_write_count() - u64::from(disk.unsynced_write_count())),
            Root::Inspector(_) | Root::Message(_) => None,
        }
    }
}
