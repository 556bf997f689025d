//! CRDTs: a shared document that several devices can edit while offline.
//!
//! A device applies each edit locally, without coordination, and replicates it when it can. Devices that have applied the same
//! changes show the same document, regardless of the order of delivery. This is strong eventual consistency (Shapiro et al.,
//! INRIA research report 7506, 2011, cited below by section and specification).
//!
//! # Changes ([`change`], [`device`])
//!
//! A change is identified by its device and a sequence number, and is made durable before it is sent. Delivery is causal: a
//! receiver buffers the change until it has everything that the author had seen. Devices periodically exchange version vectors
//! and send each other the missing changes.
//!
//! # Merging ([`document`])
//!
//! The counter is a grow-only counter with one entry per device (Specification 6). The tags are an observed-remove set: a removal
//! affects only the additions that its author had seen, so a concurrent addition wins (Specification 15). Each key is a
//! last-write-wins register, ordered by Lamport timestamp and then by device ID.
//!
//! # The list ([`list`])
//!
//! Items form a tree, so that concurrent insertions at the same position do not interleave (Weidner and Kleppmann, “The Art of
//! the Fugue”, 2025; Kleppmann et al., “Interleaving anomalies in collaborative text editors”, 2019).
//!
//! # Tombstones ([`replica`])
//!
//! A deleted item remains as a tombstone, which is garbage-collected in two phases. Once a device knows that every device has the
//! deletion, the deletion is stable (*closed* in the code), and the device attaches no new children to the tombstone. Once every
//! device has reported it stable, the tombstone is removed and its child takes its place. The report's section 4.1 uses a single
//! phase, which is not enough when tombstones can have children. One device that stays offline blocks all garbage collection.
//!
//! # Checking
//!
//! Only the lab's invariants check a run. A history mixes a list, registers, tags and a counter, and no model in `check` covers
//! all of them; its set guarantees apply only to grow-only sets.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`.

mod anomalies;
pub(crate) mod change;
mod client;
pub(crate) mod device;
pub(crate) mod document;
mod expected_contents;
mod explain;
mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
pub(crate) mod list;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
pub(crate) mod replica;
mod scan;
pub(crate) mod settings;
mod view;
mod whiteboard;

use change::{Change, ChangeId, ChildSide, Edit, TreePosition, VersionVector};
use client::UserState;
use device::Device;
use document::Document;
pub use fact::Fact;
use invariants::Invariant;
use list::ListCrdt;
use message::{DeviceResponse, Message};
use replica::{DiskRecord, Replica};
use settings::Settings;
use sim::prelude::*;

/// The CRDT protocol: one document replicated on several devices.
#[derive(Clone, Debug)]
pub struct DocumentsLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Device(Box<Device>),
    Person(Box<Client<UserState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A device garbage-collects tombstones and sends its version vector to the others.
    Sync,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    clients = settings.nodes,
    setting_warnings = lab::setting_warnings,
    parse_verb = UserState::read,
    arrangement = view::canvas_layout
)]
impl Protocol for DocumentsLab {
    type Durable = Replica;
    type Write = DiskRecord;

    fn start(durable: &Replica, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Person(Box::new(Client::start(UserState::default(), context)))
        } else {
            Actor::Device(Box::new(Device::start(durable, context)))
        }
    }
}
