//! Sorts requests into a grid with one column per point, so that a frame's cost does not grow with the run.

use run::story::outcome::{Baseline, RequestStatus};
use sim::{OperationId, Time};
use std::ops::Range;

use super::{Requests, row_count};

const STATUSES: [RequestStatus; 7] = [
    RequestStatus::InProgress,
    RequestStatus::Prompt,
    RequestStatus::Refused,
    RequestStatus::Slow,
    RequestStatus::Waiting,
    RequestStatus::Unknown,
    RequestStatus::Wrong,
];

/// Neighbouring cells with the same status.
pub(super) struct Bar {
    pub row: usize,
    pub columns: Range<usize>,
    pub status: RequestStatus,
    /// The index of the request in its first cell.
    pub request: usize,
    pub is_one_request: bool,
}

/// The most serious request that covers a cell.
type Cell = Option<(RequestStatus, u32)>;

/// What the grid of ended requests depends on.
#[derive(Default, PartialEq)]
struct Inputs {
    width: usize,
    period: Range<Time>,
    clients: usize,
    version: u64,
    wrong: Option<OperationId>,
}

#[derive(Default)]
pub(super) struct Cells {
    inputs: Inputs,
    baseline: Baseline,
    known: Time,
    /// The requests that have ended, row by row.
    ended: Vec<Cell>,
    ended_counts: [usize; STATUSES.len()],
    /// The index of the first request that has not been looked at.
    next: usize,
    /// The earlier ones that are still open, each with its latest status.
    open: Vec<(usize, RequestStatus)>,
}

impl Cells {
    /// Calls `visit` for each bar of a grid that is `width` cells wide, row by row.
    pub fn for_each_bar(
        &mut self,
        width: usize,
        period: Range<Time>,
        requests: &Requests<'_>,
        mut visit: impl FnMut(Bar),
    ) {
        let Requests { clients, version, wrong, .. } = *requests;
        let inputs = Inputs { width, period, clients, version, wrong };
        let has_gone_back = requests.known < self.known || requests.all.len() < self.next;
        if inputs != self.inputs || *requests.baseline != self.baseline || has_gone_back {
            let ended = vec![None; width * row_count(clients)];
            *self = Self { inputs, baseline: requests.baseline.clone(), ended, ..Self::default() };
        }
        self.catch_up(requests);

        let mut cells = self.ended.clone();
        for &(index, status) in &self.open {
            self.inputs.stamp(&mut cells, requests, index, status);
        }
        for (row, cells) in cells.chunks(width.max(1)).enumerate() {
            let mut start = 0;
            for run in cells.chunk_by(|one, next| one == next || is_crowd(*one, *next)) {
                let columns = start..start + run.len();
                start = columns.end;
                if let Some((status, request)) = run[0] {
                    visit(Bar {
                        row,
                        columns,
                        status,
                        request: request as usize,
                        is_one_request: run[0] == run[run.len() - 1],
                    });
                }
            }
        }
    }

    /// The number of requests with each status.
    pub fn counts(&self) -> impl Iterator<Item = (RequestStatus, usize)> {
        let open = |status| self.open.iter().filter(|(_, other)| *other == status).count();
        STATUSES.into_iter().zip(self.ended_counts).map(move |(status, ended)| (status, ended + open(status)))
    }

    fn catch_up(&mut self, requests: &Requests<'_>) {
        let sent = requests.all.partition_point(|request| request.invoked <= requests.known);
        let earlier = std::mem::take(&mut self.open).into_iter().map(|(index, _)| index);

        for index in earlier.chain(self.next..sent) {
            let request = &requests.all[index];
            let status = requests.status(request);
            if request.completed.is_some_and(|at| at <= requests.known) {
                self.inputs.stamp(&mut self.ended, requests, index, status);
                self.ended_counts[status as usize] += 1;
            } else {
                self.open.push((index, status));
            }
        }
        self.next = sent;
        self.known = requests.known;
    }
}

/// Whether two cells have different requests that are drawn as one bar. Only those that may get a label are kept apart.
fn is_crowd(one: Cell, next: Cell) -> bool {
    matches!((one, next), (Some((one, _)), Some((next, _))) if one == next && one <= RequestStatus::Prompt)
}

impl Inputs {
    fn stamp(&self, cells: &mut [Cell], requests: &Requests<'_>, index: usize, status: RequestStatus) {
        let request = &requests.all[index];
        let end = request.completed.map_or(requests.known, |at| at.min(requests.known));
        if end < self.period.start || request.invoked >= self.period.end {
            return;
        }

        let length = self.period.end.since(self.period.start).seconds();
        let column =
            |time: Time| (time.since(self.period.start).seconds() / length * self.width as f64) as usize;
        let first = column(request.invoked).min(self.width);
        let last = column(end).max(first + 1).min(self.width);

        let row = requests.row_of(request, status) * self.width;
        for cell in cells.get_mut(row + first..row + last).unwrap_or_default() {
            if cell.is_none_or(|(other, _)| other < status) {
                *cell = Some((status, index as u32));
            }
        }
    }
}
