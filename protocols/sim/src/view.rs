//! A type-erased snapshot of the cluster, which the canvas and the inspector can draw without knowing the lab.

use crate::code::ProgramError;
use crate::command::syntax::Command;
use crate::ids::{ActorId, EventId, MessageId, OperationId};
use crate::time::{RunPosition, Span, Time};
use crate::timeline_data::Role;
use smallvec::SmallVec;
use std::sync::Arc;

/// Whether an actor is running.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ActorStatus {
    /// Running.
    #[default]
    Up,
    /// Crashed.
    Down,
    /// A spare that has not been started.
    NotStarted,
    /// Frozen until it is resumed.
    Paused,
}

impl ActorStatus {
    /// The status as it is written in JSON.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::NotStarted => "off",
            Self::Paused => "paused",
        }
    }
}

/// A named value of an actor: a row of the inspector, and what lesson conditions read.
#[derive(Clone, Debug, PartialEq)]
pub struct InspectorField {
    /// The field's ID in lesson conditions, such as `committed`.
    pub id: &'static str,
    /// The field's label in the inspector, such as `voted for`.
    pub name: &'static str,
    /// The field's value, formatted for display.
    pub value: String,
    /// The name of the fact that changes this field, used to find its last change. Empty if there is none.
    pub since: &'static str,
}

/// The site (region or data centre) that an actor is in, with its distance from other sites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteView {
    /// The site's name.
    pub name: Arc<str>,
    /// The remote sites, each with its extra one-way latency.
    pub away: Vec<(Arc<str>, Span)>,
}

/// A snapshot of a node or client.
#[derive(Clone, Debug)]
pub struct ActorView {
    /// The actor's ID.
    pub id: ActorId,
    /// Its site, if it has one.
    pub site: Option<SiteView>,
    /// Whether it is running.
    pub status: ActorStatus,
    /// Its current role, or `None` if it is down or has not reported one.
    pub role: Option<Role>,
    /// Whether it is a stale leader, superseded by a leader with a newer term. Its crown is drawn hollow.
    pub stale: bool,
    /// A one-line summary of its state: `Leader of term 1`.
    pub headline: String,
    /// A second line of the actor's summary, shown below the headline.
    pub subline: String,
    /// A client's pending request and its status: `write tea`, `waits for n3`.
    pub waiting: Option<(String, String)>,
    /// The total duration and the remaining time of the timer that is drawn around the actor, such as an election timeout.
    pub timer: Option<(Span, Span)>,
    /// A small caption below its name on the canvas, replacing the role's version: `12 coins`.
    pub badge: String,
    /// The named values that the inspector panel lists for this actor.
    pub fields: Vec<InspectorField>,
    /// The number of events queued while it is busy or paused.
    pub queue: u32,
    /// Its slowdown factor; 1 is normal speed.
    pub slow: u32,
    /// Its wall clock minus true time, in nanoseconds.
    pub clock_offset: i64,
    /// Its clock drift, in parts per billion.
    pub clock_drift: i64,
    /// The number of writes that are not yet durable.
    pub unsynced: u32,
    /// The total number of writes to its disk.
    pub written: u64,
    /// Its disk fault, such as `slow 10x`. Empty if there is none.
    pub disk: String,
    /// Its Byzantine behaviour. Empty if it is honest.
    pub lies: String,
    /// Why it aborted, if it did.
    pub aborted: Option<AbortReason>,
    /// The number of nodes it can reach in both directions, including itself.
    pub reaches: u16,
}

/// Why a node aborted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AbortReason {
    /// The failed assertion (`context.require`) or the error message.
    pub reason: Arc<str>,
    /// The error in the learner's program, if that was the cause (`context.fail`).
    pub mistake: Option<Arc<ProgramError>>,
}

impl ActorView {
    /// Creates a blank view of a running actor.
    pub fn new(id: ActorId) -> Self {
        Self {
            id,
            site: None,
            status: ActorStatus::Up,
            role: None,
            stale: false,
            headline: String::new(),
            subline: String::new(),
            waiting: None,
            timer: None,
            badge: String::new(),
            fields: Vec::new(),
            queue: 0,
            slow: 1,
            clock_offset: 0,
            clock_drift: 0,
            unsynced: 0,
            written: 0,
            disk: String::new(),
            lies: String::new(),
            aborted: None,
            reaches: 0,
        }
    }

    /// Adds a row to the inspector.
    pub fn add_field(
        &mut self,
        id: &'static str,
        name: &'static str,
        value: impl ToString,
        changed_by_fact: &'static str,
    ) {
        self.fields.push(InspectorField { id, name, value: value.to_string(), since: changed_by_fact });
    }
}

/// A snapshot of a message in flight.
#[derive(Clone, Debug)]
pub struct InFlightMessageView {
    /// The message's ID.
    pub id: MessageId,
    /// The actor that sent the message.
    pub from: ActorId,
    /// The actor that the message is addressed to.
    pub to: ActorId,
    /// Its kind, as written in selectors.
    pub kind: &'static str,
    /// Its `#` in a selector: 1 for the oldest message of this kind on this link. 0 once it is queued at the receiver.
    pub number: u32,
    /// A short label, about two words long.
    pub label: String,
    /// A description of its full contents.
    pub detail: String,
    /// Whether it is a request rather than a response.
    pub asks: bool,
    /// Whether it is background traffic, such as a heartbeat.
    pub routine: bool,
    /// Its size on the wire, in bytes.
    pub bytes: u32,
    /// When it was sent.
    pub sent: Time,
    /// When it is scheduled to arrive.
    pub arrives: Time,
    /// Whether it is waiting on a held link.
    pub held: bool,
    /// Whether it has arrived and is queued at a busy or paused receiver.
    pub waiting: bool,
    /// Whether a partition will block it unless the link is reconnected first.
    pub doomed: bool,
}

/// An active fault or pothole with the command that ends it. The UI shows each as a chip.
#[derive(Clone, Debug, PartialEq)]
pub struct ActiveFault {
    /// A description of the fault: `n1 | n2 n3 n4 n5`.
    pub text: String,
    /// The label of the repair button: `reconnect`, `restart`, `turn off`.
    pub verb: &'static str,
    /// The command that ends the fault.
    pub mend: Command,
    /// Whether it is a pothole rather than a fault.
    pub pothole: bool,
    /// The affected actors, for drawing: the sides of a partition, or a single actor as the first side.
    pub sides: Vec<Vec<ActorId>>,
    /// Whether only messages from the first side to the second are affected.
    pub one_way: bool,
}

/// How a cell of a strip is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LogCellState {
    /// The entry is only in memory. It has a dashed outline.
    Volatile,
    /// The entry is written but not yet synced. It has a thin outline.
    Written,
    /// The entry is durable but not known to be committed. It has a solid outline.
    Durable,
    /// This node knows that the entry is committed. It is filled.
    Committed,
    /// Applied to the state machine: filled, with a mark.
    Applied,
    /// Compacted into a snapshot.
    Snapshot,
}

/// One cell in a strip's row, such as a log entry, a Paxos slot or a shard.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCell {
    /// The cell's column, such as its log index.
    pub column: u64,
    /// The term or version that determines the cell's colour.
    pub version: u64,
    /// The cell's label, such as `milk`.
    pub text: Arc<str>,
    /// How far the entry has got towards being durable and committed, which determines how it is drawn.
    pub state: LogCellState,
}

/// One actor's row of cells in a strip, such as a node's log.
#[derive(Clone, Debug, PartialEq)]
pub struct LogRow {
    /// The actor that the row belongs to.
    pub actor: ActorId,
    /// The row's cells in column order. The strip shows the newest ones that fit.
    pub cells: Vec<LogCell>,
    /// The first column that the row still holds. Earlier columns are in the snapshot.
    pub first: u64,
}

/// A lab-specific view below the canvas, which shows the protocol's main state.
#[derive(Clone, Debug, PartialEq)]
pub struct StatePanel {
    /// The strip's title, such as `Logs`.
    pub title: &'static str,
    /// The legend, which explains the strip's numbers, colours and fills.
    pub legend: &'static str,
    /// The strip's contents.
    pub body: StatePanelBody,
}

/// The contents of a strip. A lab picks the kind that fits, and the UI can draw each kind without knowing the lab.
#[derive(Clone, Debug, PartialEq)]
pub enum StatePanelBody {
    /// Rows of cells in numbered columns: logs, slots, write-ahead logs.
    Cells(Vec<LogRow>),
    /// Named columns: keys on nodes, accounts on shards, readings of clocks.
    Table(Table),
    /// A hash ring, its points and the keys on it.
    Ring(HashRingView),
    /// A bar chart: load, queue lengths.
    Bars(BarChart),
    /// A few quantities with expected values, such as the total of all balances.
    Gauges(Vec<Gauge>),
    /// Clock readings and uncertainty intervals, relative to true time.
    Scale(ClockOffsetChart),
}

impl StatePanel {
    /// Returns the rows of a [`StatePanelBody::Cells`] strip. Empty for other kinds.
    pub fn rows(&self) -> &[LogRow] {
        match &self.body {
            StatePanelBody::Cells(rows) => rows,
            _ => &[],
        }
    }

    /// Returns the entry in `actor`'s row and the named column, if the strip is a table.
    pub fn table_entry(&self, actor: ActorId, column: &str) -> Option<&TableEntry> {
        let StatePanelBody::Table(table) = &self.body else { return None };
        let at = table.columns.iter().position(|name| &**name == column)?;
        table.rows.iter().find(|row| row.actor == Some(actor))?.entries.get(at)
    }
}

/// The emphasis of an element. Strips never show verdicts, so there are no tones for pass or fail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Emphasis {
    /// The normal text colour.
    #[default]
    Plain,
    /// Dimmed: stale, empty or about to be removed.
    Faint,
    /// The leader's colour: a primary, an owner, a coordinator.
    Leader,
    /// The colour for a transitional state, such as locked, in doubt or migrating.
    InTransition,
    /// Outlined, because it disagrees with the other replicas.
    Divergent,
}

/// A table, typically with one row per node and one column per key.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Table {
    /// The column headings, excluding the column of row labels.
    pub columns: Vec<Arc<str>>,
    /// The rows, from top to bottom.
    pub rows: Vec<TableRow>,
}

/// A row of a table.
#[derive(Clone, Debug, PartialEq)]
pub struct TableRow {
    /// The actor that a click on the row selects.
    pub actor: Option<ActorId>,
    /// The row's label, such as `n1`.
    pub name: Arc<str>,
    /// One entry per column.
    pub entries: Vec<TableEntry>,
}

/// A cell of a table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TableEntry {
    /// A short text, such as `milk`.
    pub text: Arc<str>,
    /// The term, version or epoch that determines its tint, if any.
    pub version: Option<u64>,
    /// The colour or outline that highlights this element.
    pub tone: Emphasis,
    /// Its tooltip: `milk, written by c1, version n1:2 n3:1`. Empty if the text is complete.
    pub detail: Arc<str>,
}

impl TableEntry {
    /// Creates an entry with plain text.
    pub fn new(text: impl Into<Arc<str>>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// Sets the emphasis.
    #[must_use]
    pub fn emphasised(mut self, tone: Emphasis) -> Self {
        self.tone = tone;
        self
    }

    /// Tints the entry with this version's colour.
    #[must_use]
    pub fn with_version(mut self, version: u64) -> Self {
        self.version = Some(version);
        self
    }

    /// Sets the tooltip.
    #[must_use]
    pub fn with_tooltip(mut self, detail: impl Into<Arc<str>>) -> Self {
        self.detail = detail.into();
        self
    }
}

/// A consistent-hashing ring with 2³² positions.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HashRingView {
    /// The nodes' tokens, sorted by position. With virtual nodes, each node has several.
    pub points: Vec<HashRingToken>,
    /// The keys, sorted by position.
    pub keys: Vec<HashRingKey>,
}

/// A node's token on a ring. The node owns the arc that ends here.
#[derive(Clone, Debug, PartialEq)]
pub struct HashRingToken {
    /// The position on the ring.
    pub at: u32,
    /// The node that owns the token.
    pub actor: ActorId,
    /// Whether that node is available.
    pub up: bool,
}

/// A key on a ring.
#[derive(Clone, Debug, PartialEq)]
pub struct HashRingKey {
    /// The key's position on the ring.
    pub at: u32,
    /// The key's name.
    pub name: Arc<str>,
    /// The replicas that store the key, with the primary first.
    pub owners: Vec<ActorId>,
    /// The nodes that should store the key but do not, or that store it on behalf of another node. They are drawn separately.
    pub strays: Vec<ActorId>,
}

/// A bar chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BarChart {
    /// The unit, such as `keys`.
    pub unit: &'static str,
    /// The bars, from left to right.
    pub bars: Vec<Bar>,
    /// A labelled reference line, such as a capacity or an average.
    pub line: Option<(f64, &'static str)>,
}

/// One bar of a bar chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    /// The actor that the bar belongs to, if any.
    pub actor: Option<ActorId>,
    /// The label below the bar.
    pub name: Arc<str>,
    /// The stacked segments from the bottom up, each with its value and emphasis.
    pub parts: SmallVec<[(f64, Emphasis); 2]>,
    /// The bar's capacity, if it has one.
    pub limit: Option<f64>,
    /// The text of the bar's tooltip.
    pub detail: Arc<str>,
}

/// A quantity that is compared with its expected value.
#[derive(Clone, Debug, PartialEq)]
pub struct Gauge {
    /// The label, such as `all money`.
    pub name: Arc<str>,
    /// The current value.
    pub value: f64,
    /// The expected value, if known.
    pub expected: Option<f64>,
    /// The unit, such as `coins`.
    pub unit: &'static str,
    /// A breakdown of the value, such as the amounts in accounts and in transit.
    pub detail: Arc<str>,
}

/// All actors' clock readings on a common scale, as offsets from true time in nanoseconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ClockOffsetChart {
    /// One row per actor.
    pub rows: Vec<ClockOffsetRow>,
}

/// One actor's clock readings.
#[derive(Clone, Debug, PartialEq)]
pub struct ClockOffsetRow {
    /// The actor that the row belongs to.
    pub actor: ActorId,
    /// The readings of the actor's clocks.
    pub marks: SmallVec<[ClockReading; 2]>,
    /// The clock's uncertainty interval: the earliest and latest that it believes true time can be.
    pub doubt: Option<(i64, i64)>,
}

/// A clock reading on a scale.
#[derive(Clone, Debug, PartialEq)]
pub struct ClockReading {
    /// The reading minus true time, in nanoseconds.
    pub at: i64,
    /// The name of the clock or event: `wall`, `hlc`.
    pub name: Arc<str>,
    /// The colour or outline that highlights this element.
    pub tone: Emphasis,
}

/// An operation that a client still waits for.
#[derive(Clone, Debug, PartialEq)]
pub struct PendingOperation {
    /// The operation's ID.
    pub id: OperationId,
    /// The client that invoked it.
    pub client: ActorId,
}

/// The whole cluster at one moment.
#[derive(Clone, Debug)]
pub struct ClusterView {
    /// The moment of the snapshot.
    pub moment: RunPosition,
    /// How many events have happened.
    pub events: EventId,
    /// Nodes first, then clients.
    pub actors: Vec<ActorView>,
    /// The messages in flight, oldest first.
    pub flights: Vec<InFlightMessageView>,
    /// The active faults and potholes.
    pub broken: Vec<ActiveFault>,
    /// The lab's strips, starting with the default one.
    pub strips: Vec<StatePanel>,
    /// The pairs of actors that can exchange messages, each listed once.
    pub links: Vec<(ActorId, ActorId)>,
}

impl ClusterView {
    /// Returns the actor with this ID.
    pub fn actor(&self, id: ActorId) -> Option<&ActorView> {
        self.actors.iter().find(|actor| actor.id == id)
    }
}

crate::deprecated::aliases!(view);
