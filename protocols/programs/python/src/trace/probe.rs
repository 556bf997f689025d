//! The observer that is attached to a machine for one replay.

use super::line_filter::LineFilter;
use super::place::{Place, Reading};
use super::record::Moment;
use super::recorder::Recorder;
use super::{Replay, Trace};
use crate::bytecode::Op;
use crate::heap::{Heap, Value};
use crate::machine::Machine;
use crate::vm::Vm;
use crate::vm::probing::FrameView;

/// Reading a container hashes its items, and the meter does not see that work. After this many items, the watched places are
/// read only once more, at the end.
const MAX_HASHED_ITEMS: u64 = 40_000_000;
/// The moment of a change that was only noticed at the end. No instruction is its writer.
const UNKNOWN_MOMENT: Moment = Moment::MAX;

/// Observes one replay of an event. See [`Replay`].
#[derive(Debug, Default)]
pub struct Probe {
    /// The next moment.
    moment: Moment,
    /// The moment after which nothing more is wanted.
    last_moment: Moment,
    recorder: Option<Recorder>,
    wanted_detail: Option<Detail>,
    watches: Vec<Watch>,
    hashed_items: u64,
    filter: Option<LineFilter>,
    /// The moments at which to copy the machine, latest first.
    stops: Vec<Moment>,
    snapshots: Vec<Snapshot>,
    /// Whether the heap may have changed since the watched places were last read.
    may_have_written: bool,
    /// Whether the latest instruction is the learner's, and writes nothing if the inner loop runs it.
    is_quiet_if_simple: bool,
    is_in_user_code: bool,
}

/// How much a trace records.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Detail {
    WithValues,
    WithValuesOnLine(u32),
    WithoutValues,
}

#[derive(Debug)]
struct Watch {
    place: Place,
    reading: Option<Reading>,
    change: Option<Change>,
}

/// The latest change of a watched place.
#[derive(Clone, Copy, Debug)]
pub(super) struct Change {
    /// The first moment at which the place read `after`, or [`UNKNOWN_MOMENT`].
    pub moment: Moment,
    pub before: Reading,
    pub after: Reading,
}

#[derive(Clone, Debug)]
pub(super) struct Snapshot {
    pub machine: Machine,
    /// The slots of the learner's frames, outermost first, if one of their instructions is about to run.
    pub locals: Vec<Vec<Value>>,
}

/// A machine's probe. A clone of the machine has none.
#[derive(Debug, Default)]
pub(crate) struct Attached(pub Option<Box<Probe>>);

impl Clone for Attached {
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl Machine {
    /// Lets `probe` observe the machine until [`Machine::detach`].
    pub fn attach(&mut self, mut probe: Probe) {
        probe.recorder = probe.wanted_detail.map(|detail| Recorder::new(self.program.clone(), detail));
        probe.tick_outside(self);
        self.probe.0 = Some(Box::new(probe));
    }

    /// Takes the probe back. If none is attached, returns one that has seen nothing.
    pub fn detach(&mut self) -> Probe {
        let Some(mut probe) = self.probe.0.take() else { return Probe::default() };
        probe.tick_outside(self);
        if probe.hashed_items >= MAX_HASHED_ITEMS && probe.moment <= probe.last_moment {
            probe.read_watches(&self.heap, UNKNOWN_MOMENT);
        }
        let later = std::mem::take(&mut probe.stops).len();
        probe.snapshots.extend((0..later).map(|_| Snapshot { machine: self.clone(), locals: Vec::new() }));
        *probe
    }

    #[cold]
    pub(crate) fn probe_call(&mut self, args: &[Value]) {
        let Some(mut probe) = self.probe.0.take() else { return };
        let moment = probe.tick_outside(self);
        if let Some(recorder) = &mut probe.recorder {
            recorder.trace.arguments.get_or_insert_with(|| (args.to_vec(), moment));
        }
        self.probe.0 = Some(probe);
    }
}

/// Replays the event to record it, and finds the last change of each place.
pub(super) fn record(
    detail: Detail,
    places: &[Place],
    replay: Replay,
) -> Option<(Trace, Vec<Option<Change>>)> {
    let probe = replay(Probe { wanted_detail: Some(detail), ..Probe::watching(places, Moment::MAX) });
    Some((probe.recorder?.trace, probe.watches.iter().map(|watch| watch.change).collect()))
}

/// Replays the event to find the last change of a place up to a moment.
pub(super) fn last_change(place: &Place, until: Moment, replay: Replay) -> Option<Change> {
    replay(Probe::watching(std::slice::from_ref(place), until)).watches.first()?.change
}

/// Replays the event to copy the machine at each of these moments, which are in order.
pub(super) fn snapshots(moments: &[Moment], replay: Replay) -> Vec<Snapshot> {
    let Some(&last_moment) = moments.last() else { return Vec::new() };
    replay(Probe { last_moment, stops: moments.iter().rev().copied().collect(), ..Probe::default() })
        .snapshots
}

pub(super) fn machine_at(moment: Moment, replay: Replay) -> Option<Machine> {
    snapshots(&[moment], replay).pop().map(|snapshot| snapshot.machine)
}

impl Probe {
    pub(super) fn filtering(filter: LineFilter) -> Self {
        Self { filter: Some(filter), ..Self::default() }
    }

    pub(super) fn into_filter(self) -> Option<LineFilter> {
        self.filter
    }

    fn watching(places: &[Place], last_moment: Moment) -> Self {
        let watch = |place: &Place| Watch { place: place.clone(), reading: None, change: None };
        Self { last_moment, watches: places.iter().map(watch).collect(), ..Self::default() }
    }

    fn read_watches(&mut self, heap: &Heap, moment: Moment) {
        for watch in &mut self.watches {
            let after = watch.place.read(heap);
            self.hashed_items += 1 + after.hashed_items(heap);
            if let Some(before) = watch.reading.replace(after).filter(|before| *before != after) {
                watch.change = Some(Change { moment, before, after });
            }
        }
    }

    /// Passes a moment, and returns it.
    fn tick(&mut self, heap: &Heap, snapshot: &dyn Fn() -> Snapshot) -> Moment {
        let moment = self.moment;
        self.moment = moment.saturating_add(1);
        let may_have_written = std::mem::replace(&mut self.may_have_written, true);
        if self.hashed_items < MAX_HASHED_ITEMS {
            if may_have_written && moment <= self.last_moment {
                self.read_watches(heap, moment);
            }
        } else if moment == self.last_moment {
            self.read_watches(heap, UNKNOWN_MOMENT);
        }
        while self.stops.pop_if(|stop| *stop <= moment).is_some() {
            self.snapshots.push(snapshot());
        }
        if let Some(recorder) = &mut self.recorder {
            recorder.pass_moment();
        }
        moment
    }

    /// Passes a moment at which no code is running.
    fn tick_outside(&mut self, machine: &Machine) -> Moment {
        self.may_have_written = true;
        self.tick(&machine.heap, &|| Snapshot { machine: machine.clone(), locals: Vec::new() })
    }

    pub(crate) fn note_possible_write(&mut self) {
        (self.may_have_written, self.is_quiet_if_simple, self.is_in_user_code) = (true, false, false);
    }

    fn tick_in_frame(&mut self, vm: &Vm) {
        let locals = || vm.views_from(0).iter().map(|frame| frame.locals.to_vec()).collect();
        self.tick(&vm.heap, &|| Snapshot { machine: vm.snapshot(), locals: locals() });
    }

    pub(crate) fn before_throw(&mut self, vm: &Vm) {
        self.tick_in_frame(vm);
        if let Some(recorder) = &mut self.recorder {
            recorder.enter_new_frames(vm);
        }
    }

    pub(crate) fn before_instruction(&mut self, vm: &Vm, frame: FrameView) {
        self.tick_in_frame(vm);
        self.is_in_user_code = true;
        if let Some(filter) = &mut self.filter {
            filter.before_instruction(vm, frame);
        }
        self.is_quiet_if_simple =
            !matches!(frame.code.ops[frame.next_op], Op::StoreAttribute(_) | Op::StoreItem);
        if let Some(recorder) = &mut self.recorder {
            recorder.before_instruction(vm, frame);
        }
    }

    pub(crate) fn after_inner_loop(&mut self, vm: &Vm) {
        self.may_have_written = !self.is_quiet_if_simple;
        if let Some(recorder) = self.recorder.as_mut().filter(|_| self.is_in_user_code) {
            recorder.follow_fused(vm);
        }
    }

    pub(crate) fn after_exception(&mut self, depth: usize, is_caught: bool) {
        if let Some(filter) = &mut self.filter {
            filter.previous = None;
        }
        if let Some(recorder) = &mut self.recorder {
            recorder.unwind(depth, is_caught);
        }
    }

    pub(crate) fn before_suspension(&mut self, depth: usize) {
        // Another task may resume on the same line and at the same depth.
        if let Some(filter) = &mut self.filter {
            filter.previous = None;
        }
        if let Some(recorder) = &mut self.recorder {
            recorder.suspend(depth);
        }
    }

    pub(crate) fn after_host_call(&mut self, vm: &Vm, name: &str, args: &[Value]) {
        let moment = self.tick(&vm.heap, &|| Snapshot { machine: vm.snapshot(), locals: Vec::new() });
        if let Some(recorder) = &mut self.recorder {
            recorder.host_call(name, args, moment);
        }
    }
}
