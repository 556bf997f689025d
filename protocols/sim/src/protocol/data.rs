//! The traits of a protocol's plain data: its messages, facts and timers.

use crate::ids::ActorId;
use crate::trace::timeline_data::{Role, Value};
use serde::Serialize;
use smallvec::SmallVec;
use std::fmt::Debug;

/// A message between actors. It is plain data, and should keep large payloads in shared slices so that it is cheap to
/// clone.
pub trait Message: Clone + Debug + Serialize + Send + Sync + 'static {
    /// The message's kind, such as `append` or `vote`. The timeline uses it, and so do commands that select a message, as in
    /// `drop n1→n3 append`.
    fn kind(&self) -> &'static str;

    /// Whether this is a request (drawn filled) rather than a response (drawn hollow).
    fn asks(&self) -> bool;

    /// A label of about two words for the cluster diagram, such as `add milk` or `ok`.
    fn label(&self) -> String;

    /// Describes the message's full contents in the protocol's own terms, such as `vote granted in term 3`. The default is
    /// [`Message::label`].
    fn detail(&self) -> String {
        self.label()
    }

    /// The size on the wire in bytes, for bandwidth limits and metrics.
    fn bytes(&self) -> u32 {
        100
    }

    /// The number of bytes of real heap memory that the message occupies in the simulator, as opposed to its simulated size on
    /// the wire. Only labs whose messages can be large need to report it.
    fn heap_bytes(&self) -> u32 {
        0
    }

    /// A more specific name than its kind, by which a command can also select this message.
    fn subtype(&self) -> Option<&str> {
        None
    }

    /// The body as JSON, if this is the message of a learner's program.
    fn program_body(&self) -> Option<String> {
        None
    }

    /// The call by which a learner's program sent this message.
    fn send_call(&self) -> Option<crate::debug::SendCall> {
        None
    }

    /// Describes the message's contents to the debugger.
    fn write_body(&self, writer: &mut crate::debug::TreeWriter<'_>) {
        writer.serialize(self);
    }

    /// Mixes the message into `seed` for the trace hash. Its text is left out, because that may be the lab's wording. A
    /// lab whose messages only hold a user's data can override this.
    #[inline]
    fn trace_digest(&self, mut seed: u64) -> u64 {
        crate::trace::digest::mix_without_text(&mut seed, self);
        seed
    }

    /// Whether this is background traffic, such as an empty heartbeat, which is drawn fainter.
    fn routine(&self) -> bool {
        false
    }
}

/// The values that a [`Fact`] (an event that a protocol reports) carries, such as a term and a log index.
pub type FactValues = SmallVec<Value, 3>;

/// An event that a protocol reports, such as "n2 becomes the leader". Facts are always recorded. Monitors, the timeline,
/// metrics and lesson conditions read them.
pub trait Fact: Clone + Debug + Serialize + Send + Sync + 'static {
    /// The ID of this kind of event, such as `leader` or `committed`. A lesson uses it to wait for the event, as in `until:
    /// fact(removed, *, n3)`.
    fn name(&self) -> &'static str;

    /// The values that this event carries, such as a term and a log index. Their order matters, because a lesson that waits for
    /// the event matches them by position.
    fn values(&self) -> FactValues;

    /// The role that the reporting actor takes on with this event, such as leader. `None` if the event does not change its role.
    fn role(&self) -> Option<Role> {
        None
    }

    /// The sentence that users see, such as `n2 became leader of term 3`.
    fn sentence(&self, actor: ActorId) -> String;

    /// Whether a user who steps through a run by significant events should stop at this one. By default, only a change of role is
    /// significant.
    fn matters(&self) -> bool {
        self.role().is_some()
    }
}

/// Identifies one of a protocol's timers, such as the election timeout. The simulator stores it as a `u64`, and commands refer to
/// it by name, as in `fire n2 election`.
pub trait Timer: Copy + Eq + Debug + Send + Sync + 'static {
    /// Encodes the timer as a number. The number goes into the hash that fingerprints a run, so changing the encoding changes
    /// that hash.
    fn pack(self) -> u64;
    /// Decodes the result of [`Timer::pack`].
    fn unpack(packed: u64) -> Self;
    /// The name by which commands refer to the timer, such as `election` in `fire n2 election`.
    fn name(self) -> &'static str;
    /// Whether the cluster diagram shows the remaining time as an arc around the node, as for an election timeout or a
    /// lease.
    fn shown(self) -> bool {
        false
    }
    /// Whether the timer generates background load, as a client's think time does. Nothing relies on when it fires.
    fn is_load(self) -> bool {
        self.name() == "think"
    }
    /// The names of all the timers, if they are known.
    fn all_names() -> &'static [&'static str] {
        &[]
    }
}
