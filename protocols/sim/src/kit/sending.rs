//! Shortcuts for sending: to several actors, and after a sync that may have completed already.

use crate::ids::{ActorId, SyncId};
use crate::protocol::Protocol;
use crate::protocol::context::Context;

impl<P: Protocol> Context<'_, P> {
    /// Sends a copy of a message to each recipient, in order.
    pub fn broadcast(&mut self, recipients: impl IntoIterator<Item = ActorId>, message: &P::Message) {
        for to in recipients {
            self.send(to, message.clone());
        }
    }

    /// Sends a message when `pending_sync` completes, or at once if it is `None`.
    pub fn send_when_synced(&mut self, pending_sync: Option<SyncId>, to: ActorId, message: P::Message) {
        match pending_sync {
            Some(sync) => self.send_after_sync(sync, to, message),
            None => self.send(to, message),
        }
    }
}
