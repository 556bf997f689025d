//! A type-erased snapshot of the cluster, which the canvas and the inspector can draw without knowing the lab.

use crate::command::syntax::Command;
use crate::ids::{ActorId, EventId, MessageId};
use crate::lab::code::ProgramError;
use crate::time::{RunPosition, Span, Time};
use crate::trace::timeline_data::Role;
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
    /// Not started yet, like a spare node that waits to be added to the cluster.
    NotStarted,
    /// Frozen until it is resumed.
    Paused,
}

impl ActorStatus {
    /// Returns the status's name in JSON output: `up`, `down`, `off` or `paused`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::NotStarted => "off",
            Self::Paused => "paused",
        }
    }
}

/// One named piece of an actor's state, such as whom it voted for. The inspector panel shows it as a row, and lessons can test
/// its value.
#[derive(Clone, Debug, PartialEq)]
pub struct InspectorField {
    /// The name by which lessons refer to the field in their conditions, such as `committed` in `field(n1, committed)`.
    pub id: &'static str,
    /// The field's label in the inspector, such as `voted for`.
    pub name: &'static str,
    /// The field's value, formatted for display.
    pub value: String,
    /// The name of the fact (a record that an actor adds to the trace) that is reported when this field changes. The inspector
    /// uses it to show when the field last changed. Empty if there is none.
    pub since: &'static str,
}

/// The site (region or data centre) that an actor is in, with the extra latency from there to other sites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteView {
    /// The site's name.
    pub name: Arc<str>,
    /// The extra one-way latency from this site to other sites, as (site name, latency) pairs. Sites with no extra latency are
    /// omitted.
    pub away: Vec<(Arc<str>, Span)>,
}

/// A snapshot of a node or client.
#[derive(Clone, Debug)]
pub struct ActorView {
    /// The actor's ID.
    pub id: ActorId,
    /// The site (region or data centre) that the actor is in, if any.
    pub site: Option<SiteView>,
    /// Whether the actor is running, crashed, paused or not yet started.
    pub status: ActorStatus,
    /// Its current role, or `None` if it is down or has not reported one.
    pub role: Option<Role>,
    /// Whether the actor is a stale leader: it still acts as leader although another leader has a newer term. The cluster diagram
    /// draws its leader icon, a crown, as an outline only.
    pub stale: bool,
    /// A one-line summary of its state: `Leader of term 1`.
    pub headline: String,
    /// A second line of the actor's summary, shown below the headline.
    pub subline: String,
    /// For a client with a pending request, the request's description and its status, such as `("write tea", "waits for n3")`.
    pub waiting: Option<(String, String)>,
    /// The total duration and the remaining time of the timer that is drawn around the actor, such as an election timeout.
    pub timer: Option<(Span, Span)>,
    /// A small caption for the actor in the cluster diagram, such as `12 coins`. If it is not empty, it replaces the term or
    /// epoch that is normally shown below the actor's name.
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
    /// A description of the faults of the actor's disk, such as `10x slower, full`. Empty if there are none.
    pub disk: String,
    /// The name of the actor's Byzantine behaviour, as set by the `byzantine` command. Empty if the actor is honest.
    pub lies: String,
    /// Why it aborted, if it did.
    pub aborted: Option<AbortReason>,
    /// The number of nodes that the actor can both send to and receive from. A node counts itself. It is 0 if the actor is not
    /// running.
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

    /// Adds a named value for the inspector panel to list, with the label `name`. Lessons refer to it by `id`, as in `field(n1,
    /// committed)`. `changed_by_fact` names the trace record (fact) that the actor reports when the value changes, and is empty
    /// if there is none.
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
    /// The message's kind as commands name it, such as `append` in `drop n1->n3 append`.
    pub kind: &'static str,
    /// The message's position among the messages of its kind on its link, counted from 1 for the oldest. Commands use it to pick
    /// a message, as in `drop n1->n3 append #2`. It is 0 once the message is queued at the receiver.
    pub number: u32,
    /// A short label, about two words long.
    pub label: String,
    /// A description of its full contents.
    pub detail: String,
    /// Whether it is a request rather than a response.
    pub is_request: bool,
    /// Whether it is background traffic, such as a heartbeat.
    pub routine: bool,
    /// Its size on the wire, in bytes.
    pub bytes: u32,
    /// When it was sent.
    pub sent: Time,
    /// When it is scheduled to arrive.
    pub arrives: Time,
    /// Whether a `hold` command keeps the message on its link until it is released or delivered manually.
    pub held: bool,
    /// Whether it has arrived and is queued at a busy or paused receiver.
    pub waiting: bool,
    /// Whether the message's link is partitioned, so that the message will be lost unless the link is reconnected before it
    /// arrives.
    pub will_be_lost: bool,
}

/// An active fault or an enabled pothole (a planted bug), with the command that ends it. The UI shows each as a small label with
/// a repair button.
#[derive(Clone, Debug, PartialEq)]
pub struct ActiveFault {
    /// The fault's description for the user, such as `n1 | n2 n3 n4 n5` for a partition.
    pub text: String,
    /// The label of the repair button: `reconnect`, `restart`, `turn off`.
    pub verb: &'static str,
    /// The command that ends the fault.
    pub mend: Command,
    /// Whether this is a pothole (a planted bug in the protocol) rather than an injected fault.
    pub pothole: bool,
    /// The affected actors in groups, for drawing. A partition has one group for each side, and a fault on a single actor has one
    /// group that holds that actor.
    pub sides: Vec<Vec<ActorId>>,
    /// Whether the fault affects only messages from the actors in `sides[0]` to those in `sides[1]`.
    pub one_way: bool,
}

/// How far a log entry has got towards being durable, committed and applied, which determines how its [`LogCell`] is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LogCellState {
    /// The entry is only in memory. It has a dashed outline.
    Volatile,
    /// The entry is written but not yet synced. It has a thin outline.
    Written,
    /// The entry is durable but not known to be committed. It has a solid outline.
    Durable,
    /// This node knows that the entry is committed. Its cell is drawn filled with colour.
    Committed,
    /// The entry has been applied to the state machine. Its cell is filled with colour and has a notch in one corner.
    Applied,
    /// Compacted into a snapshot.
    Snapshot,
}

/// One cell of a [`LogRow`], such as a log entry, a Paxos slot or a shard.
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

/// One actor's row of cells in a [`StatePanel`], such as a node's log.
#[derive(Clone, Debug, PartialEq)]
pub struct LogRow {
    /// The actor that the row belongs to.
    pub actor: ActorId,
    /// The row's cells in column order. The panel shows the newest ones that fit.
    pub cells: Vec<LogCell>,
    /// The lowest column, such as a log index, that the row still holds. Earlier entries have been compacted into a snapshot.
    pub first: u64,
}

/// A lab-specific panel below the cluster diagram that shows the protocol's main state, such as each node's log.
#[derive(Clone, Debug, PartialEq)]
pub struct StatePanel {
    /// The panel's title, such as `Logs`.
    pub title: &'static str,
    /// The text that explains the panel's numbers, colours and fills.
    pub legend: &'static str,
    /// What the panel shows, such as logs, a table or a chart.
    pub body: StatePanelBody,
}

/// The contents of a [`StatePanel`]. A lab picks the kind that fits, and the UI can draw each kind without knowing the lab.
#[derive(Clone, Debug, PartialEq)]
pub enum StatePanelBody {
    /// Rows of cells in numbered columns: logs, slots, write-ahead logs.
    Cells(Vec<LogRow>),
    /// A table with named columns, such as the keys on each node, the accounts on each shard or the readings of each clock.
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
    /// Returns the panel's rows if its body is [`StatePanelBody::Cells`], and an empty slice otherwise.
    pub fn rows(&self) -> &[LogRow] {
        match &self.body {
            StatePanelBody::Cells(rows) => rows,
            _ => &[],
        }
    }

    /// Returns the cell in `actor`'s row and the named column, or `None` if the panel is not a table or has no such cell.
    pub fn table_entry(&self, actor: ActorId, column: &str) -> Option<&TableEntry> {
        let StatePanelBody::Table(table) = &self.body else { return None };
        let at = table.columns.iter().position(|name| &**name == column)?;
        table.rows.iter().find(|row| row.actor == Some(actor))?.entries.get(at)
    }
}

/// How an element of a [`StatePanel`] is highlighted. There are no variants for pass and fail, because these panels never show
/// whether a check passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Emphasis {
    /// The normal text colour.
    #[default]
    Plain,
    /// Dimmed: stale, empty or about to be removed.
    Faint,
    /// The colour of leaders, for a primary, an owner or a coordinator.
    Leader,
    /// The colour for a transitional state, such as locked, in doubt or migrating.
    InTransition,
    /// An outline that marks a value that disagrees with the other replicas.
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
    /// The term, version or epoch number that determines the cell's tint, if any.
    pub version: Option<u64>,
    /// The colour or outline that highlights this element.
    pub tone: Emphasis,
    /// The cell's tooltip, such as `milk, written by c1, version n1:2 n3:1`. Empty if there is nothing to add to `text`.
    pub detail: Arc<str>,
}

impl TableEntry {
    /// Creates an entry with plain text.
    pub fn new(text: impl Into<Arc<str>>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// Sets the emphasis.
    #[must_use]
    pub fn emphasised(mut self, emphasis: Emphasis) -> Self {
        self.tone = emphasis;
        self
    }

    /// Sets the term, version or epoch number that determines the cell's tint.
    #[must_use]
    pub fn with_version(mut self, version: u64) -> Self {
        self.version = Some(version);
        self
    }

    /// Sets the tooltip.
    #[must_use]
    pub fn with_tooltip(mut self, tooltip: impl Into<Arc<str>>) -> Self {
        self.detail = tooltip.into();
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
    /// Whether the node that owns the token is available.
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
    /// The nodes that are out of step with `owners`. Such a node lacks the key although it should store it, or stores it although
    /// it should not or on behalf of another node. They are drawn apart from the owners.
    pub strays: Vec<ActorId>,
}

/// A bar chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BarChart {
    /// The unit of the bars' values, such as `keys`.
    pub unit: &'static str,
    /// The bars, from left to right.
    pub bars: Vec<Bar>,
    /// A reference line across the chart, such as a capacity or an average, given as its value and its label.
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
    pub parts: SmallVec<(f64, Emphasis), 2>,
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
    /// The unit of the gauge's value, such as `coins`.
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
    pub marks: SmallVec<ClockReading, 2>,
    /// The clock's uncertainty interval, if it has one: the earliest and the latest that the actor believes the time can be, both
    /// as offsets from true time in nanoseconds.
    pub uncertainty: Option<(i64, i64)>,
}

/// One clock's reading, plotted as a point in a [`ClockOffsetChart`].
#[derive(Clone, Debug, PartialEq)]
pub struct ClockReading {
    /// The reading minus true time, in nanoseconds.
    pub at: i64,
    /// The reading's label. It names a clock, such as `wall` or `hlc`, or whatever a timestamp belongs to, such as a transaction.
    pub name: Arc<str>,
    /// The colour or outline that highlights this element.
    pub tone: Emphasis,
}

/// The whole cluster at one moment.
#[derive(Clone, Debug)]
pub struct ClusterView {
    /// The point in the run that this view shows: a virtual time, and how many of the events at that time have happened.
    pub moment: RunPosition,
    /// The number of events that have happened so far, which is also the ID of the next event.
    pub events: EventId,
    /// Nodes first, then clients.
    pub actors: Vec<ActorView>,
    /// The messages in flight, oldest first.
    pub in_flight: Vec<InFlightMessageView>,
    /// The active faults and the enabled potholes (planted bugs).
    pub broken: Vec<ActiveFault>,
    /// The lab's panels of protocol state, such as the nodes' logs. The first is shown by default.
    pub state_panels: Vec<StatePanel>,
    /// The pairs of actors that can exchange messages, each listed once.
    pub links: Vec<(ActorId, ActorId)>,
    /// The part of the data that no running node can serve, if the lab reports one.
    pub unavailable: Option<UnavailablePart>,
}

/// Some of a system's shards or similar parts, which clients cannot use while the others still work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnavailablePart {
    /// How many are unavailable.
    pub count: usize,
    /// How many there are.
    pub total: usize,
    /// What they are called, in the plural.
    pub noun: &'static str,
}

impl std::fmt::Display for UnavailablePart {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} of {} {}", self.count, self.total, self.noun)
    }
}

impl ClusterView {
    /// Returns the actor with this ID.
    pub fn actor(&self, id: ActorId) -> Option<&ActorView> {
        self.actors.iter().find(|actor| actor.id == id)
    }
}
