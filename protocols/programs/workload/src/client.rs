//! A workload client, which generates requests and tracks the state that they depend on.

use std::collections::BTreeMap;

use rand::{Rng, RngExt};
use serde::Serialize;
use serde_json::{Value, json};

use crate::{RequestOutcome, Workload, WorkloadRequest, response};

use crate::mix::Mix;

/// Settings for a generated workload: how many keys it uses, how often it replaces them and how large its transactions are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct WorkloadOptions {
    /// The number of keys or logs in use at a time.
    pub keys: u32,
    /// The approximate number of writes to a key before clients move on to a new key. For Kafka logs, only a
    /// [`KafkaGenerator`](crate::KafkaGenerator) applies this limit.
    pub writes: u32,
    /// The maximum number of micro-operations in a transaction.
    pub steps: u32,
}

impl WorkloadOptions {
    /// Returns a workload's default options.
    pub fn default_for(workload: Workload) -> Self {
        match workload {
            Workload::TxnListAppend | Workload::TxnRwRegister => Self { keys: 10, writes: 16, steps: 4 },
            _ => Self { keys: 3, writes: 100, steps: 4 },
        }
    }

    /// Returns a workload's default options, using Maelstrom's values for `kafka`. Those are meant for a
    /// [`KafkaGenerator`](crate::KafkaGenerator). For other workloads, this is the same as [`WorkloadOptions::default_for`].
    pub fn maelstrom_default_for(workload: Workload) -> Self {
        match workload {
            Workload::Kafka => Self { keys: 10, writes: 16, steps: 1 },
            _ => Self::default_for(workload),
        }
    }
}

/// For each log in the `kafka` workload, the highest offset that a node returned for a successful `send`.
#[derive(Clone, Debug, Default)]
pub struct LogEndOffsets(BTreeMap<String, i64>);

impl LogEndOffsets {
    /// Records the offset from a successful `send`. Other responses are ignored.
    pub fn record_offset_from_send(&mut self, request: &WorkloadRequest, answer: &RequestOutcome) {
        let RequestOutcome::Ok(output) = answer else { return };
        if request.function != "send" {
            return;
        }
        // [["send", log, [offset, message]]]
        let step = output.first().map(|steps| &steps[0]);
        let acknowledged = step.and_then(|step| Some((step[1].as_str()?, step[2][0].as_i64()?)));
        if let Some((log, offset)) = acknowledged {
            let end = self.0.entry(log.to_owned()).or_insert(offset);
            *end = offset.max(*end);
        }
    }
}

/// One client's state. The values it writes are unique across clients, because they encode its index and a counter.
#[derive(Clone, Debug, Serialize)]
pub struct WorkloadClient {
    workload: Workload,
    options: WorkloadOptions,
    client_index: u16,
    total_client_count: u16,
    /// The number of unique values generated so far.
    generated_value_count: u64,
    /// The value that this client last saw in each key, from which it builds compare-and-set requests.
    last_seen_value_by_key: BTreeMap<String, i64>,
    /// The next offset to poll in each log.
    next_poll_offset_by_log: BTreeMap<String, i64>,
    /// For each log, the highest offset that this client has polled since it last sent a request to commit offsets.
    uncommitted_offset_by_log: BTreeMap<String, i64>,
    /// In the lock workload, whether this client holds the lock or might hold it because a request's outcome is unknown.
    may_hold_lock: bool,
    /// Whether the final reads have started.
    has_started_final_reads: bool,
    /// Whether the last poll returned new messages.
    has_more_to_poll: bool,
    #[serde(skip)]
    mix: Option<Mix>,
}

impl WorkloadClient {
    /// Creates client number `client_index`, counting from 0, out of `client_count` clients, with the default options.
    pub fn new(workload: Workload, client_index: u16, client_count: u16) -> Self {
        Self::with_options(workload, client_index, client_count, WorkloadOptions::default_for(workload))
    }

    /// Like [`WorkloadClient::new`], with these options.
    pub fn with_options(
        workload: Workload,
        client_index: u16,
        total_client_count: u16,
        options: WorkloadOptions,
    ) -> Self {
        let (last_seen_value_by_key, next_poll_offset_by_log, uncommitted_offset_by_log) = Default::default();
        Self {
            workload,
            options,
            client_index,
            total_client_count,
            generated_value_count: 0,
            last_seen_value_by_key,
            next_poll_offset_by_log,
            uncommitted_offset_by_log,
            may_hold_lock: false,
            has_started_final_reads: false,
            has_more_to_poll: true,
            mix: None,
        }
    }

    /// Makes the client follow the request mix with this number. Mix 0 is the usual one.
    pub fn with_mix(self, number: u32) -> Self {
        let Some(number) = number.checked_sub(1) else { return self };
        let (mix, options) = Mix::new(number, self.workload, self.client_index);
        Self { mix: Some(mix), options, ..self }
    }

    /// Decides whether the next request or step changes anything.
    fn draw_update(&self, rng: &mut impl Rng, usual_face: i32) -> bool {
        match self.mix {
            Some(Mix { weights: [reads, writes, _], .. }) => rng.random_ratio(writes, reads + writes),
            None => rng.random_range(0..2) == usual_face,
        }
    }

    /// Makes the client never write 0, which some programs return for an unwritten key.
    pub fn never_writing_value_zero(self) -> Self {
        Self { generated_value_count: self.generated_value_count.max(1), ..self }
    }

    /// Generates the next random request.
    pub fn next_request<R: Rng>(&mut self, rng: &mut R) -> WorkloadRequest {
        match self.workload {
            Workload::Echo => {
                WorkloadRequest::echo_request(format!("Please echo {}", self.next_unique_value()).into())
            }
            Workload::UniqueIds => WorkloadRequest::generate_id(),
            Workload::Broadcast | Workload::GSet if self.draw_update(rng, 0) => {
                WorkloadRequest::add_to_set_or_counter(self.workload, self.next_unique_value().into())
            }
            Workload::PnCounter if self.draw_update(rng, 0) => {
                WorkloadRequest::add_to_set_or_counter(self.workload, rng.random_range(-5_i64..5).into())
            }
            Workload::GCounter if self.draw_update(rng, 0) => {
                WorkloadRequest::add_to_set_or_counter(self.workload, rng.random_range(0_i64..5).into())
            }
            Workload::Broadcast | Workload::GSet | Workload::PnCounter | Workload::GCounter => {
                WorkloadRequest::read_whole_object()
            }
            Workload::LinKv => self.next_register_request(rng),
            Workload::Election => WorkloadRequest::query_leader(),
            Workload::Lock if self.may_hold_lock => WorkloadRequest::release_lock(),
            Workload::Lock => {
                self.may_hold_lock = true;
                WorkloadRequest::acquire_lock()
            }
            Workload::Kafka => self.next_log_request(rng),
            Workload::TxnListAppend | Workload::TxnRwRegister => {
                let steps = rng.random_range(1..=self.options.steps.max(1));
                let writes = if self.workload == Workload::TxnListAppend { "append" } else { "w" };
                let step = |_| {
                    let key = self.random_key(rng);
                    if self.draw_update(rng, 1) {
                        json!([writes, key, self.next_unique_value()])
                    } else {
                        json!(["r", key, null])
                    }
                };
                WorkloadRequest::txn((0..steps).map(step).collect())
            }
        }
    }

    /// Like [`WorkloadClient::next_request`], but mixes in `lin-kv` compare-and-set requests that should fail. One request in 16
    /// expects the value 0, and half of those use a key that is not in use yet. After
    /// [`WorkloadClient::never_writing_value_zero`], no key ever holds 0, so a correct node rejects them all.
    pub fn next_request_or_failing_cas<R: Rng>(&mut self, rng: &mut R) -> WorkloadRequest {
        if self.workload != Workload::LinKv || rng.random_range(0..16) != 0 {
            return self.next_request(rng);
        }
        let key = self.lowest_active_key() + rng.random_range(0..2 * u64::from(self.options.keys.max(1)));
        WorkloadRequest::cas(key.into(), 0.into(), self.next_unique_value().into())
    }

    /// Returns the next request for a client that only reads, or `None` if the workload has no [final
    /// reads](Workload::has_final_reads). For `kafka` this is a poll, or a request to assign logs to poll if the client has none
    /// yet. For other workloads it reads the whole state.
    pub fn next_read_only_request(&self) -> Option<WorkloadRequest> {
        match self.workload {
            Workload::Kafka if self.next_poll_offset_by_log.is_empty() => Some(self.assign_logs_request()),
            Workload::Kafka => Some(self.poll_logs_request()),
            workload => workload.has_final_reads().then(WorkloadRequest::read_whole_object),
        }
    }

    /// Returns the next final read, or `None` when there are no more. Call it after writes have stopped and the cluster has
    /// had time to converge. Most workloads have a single final read.
    pub fn next_final_read(&mut self) -> Option<WorkloadRequest> {
        let first = !std::mem::replace(&mut self.has_started_final_reads, true);
        match self.workload {
            Workload::Broadcast | Workload::GSet | Workload::PnCounter | Workload::GCounter => {
                first.then(WorkloadRequest::read_whole_object)
            }
            Workload::Kafka if first && self.next_poll_offset_by_log.is_empty() => {
                self.has_more_to_poll = true;
                Some(self.assign_logs_request())
            }
            // Poll until a poll returns nothing new.
            Workload::Kafka => (first || self.has_more_to_poll).then(|| self.poll_logs_request()),
            _ => None,
        }
    }

    /// Whether this client has yet to poll some log up to its offset in `log_ends`. The missing messages may still be
    /// replicating, so the caller can poll again after [`WorkloadClient::restart_final_reads`].
    pub fn has_unpolled_messages(&self, log_ends: &LogEndOffsets) -> bool {
        log_ends
            .0
            .iter()
            .any(|(log, end)| self.next_poll_offset_by_log.get(log).is_none_or(|next| next <= end))
    }

    /// Restarts the final reads, so that [`WorkloadClient::next_final_read`] returns requests again.
    pub fn restart_final_reads(&mut self) {
        // A client that knows no logs must list them first.
        self.has_started_final_reads = !self.next_poll_offset_by_log.is_empty();
        self.has_more_to_poll = true;
    }

    /// Interprets a response's body and updates the client's state.
    ///
    /// # Errors
    /// Describes what is wrong with a malformed response.
    pub fn handle_response(
        &mut self,
        request: &WorkloadRequest,
        body: &Value,
    ) -> Result<RequestOutcome, String> {
        let answer = response::interpret_response(self.workload, request, body)?;
        match &answer {
            RequestOutcome::Ok(output) => self.record_result(request, output),
            RequestOutcome::Failed(..) if request.function == "acquire" => self.may_hold_lock = false,
            // The remembered value is stale, so repeating the compare-and-set would fail again.
            RequestOutcome::Failed(..) if request.function == "cas" => {
                self.last_seen_value_by_key.remove(&request.key);
            }
            _ => {}
        }
        Ok(answer)
    }

    fn record_result(&mut self, request: &WorkloadRequest, output: &[Value]) {
        let key = &request.key;
        match (self.workload, request.function) {
            (Workload::LinKv, function) => {
                let now = if function == "read" { output.first() } else { request.input.last() };
                match now.and_then(Value::as_i64) {
                    Some(now) => drop(self.last_seen_value_by_key.insert(key.clone(), now)),
                    None => drop(self.last_seen_value_by_key.remove(key)),
                }
            }
            (Workload::Lock, function) => self.may_hold_lock = function == "acquire",
            (Workload::Kafka, "assign") => {
                let logs = request.input.first().and_then(Value::as_array).into_iter().flatten();
                for log in logs.filter_map(Value::as_str) {
                    // Like Maelstrom's clients, ignore the committed offsets and poll from the client's own position or from
                    // 0.
                    self.next_poll_offset_by_log.entry(log.to_owned()).or_insert(0);
                }
            }
            (Workload::Kafka, "poll") => {
                self.has_more_to_poll = false;
                for (log, messages) in
                    output.first().and_then(|steps| steps[0][1].as_object()).into_iter().flatten()
                {
                    let offsets =
                        messages.as_array().into_iter().flatten().filter_map(|pair| pair[0].as_i64());
                    let Some(highest) = offsets.max() else { continue };
                    // Every later poll repeats the logs that are remembered here, so a node must not add them without limit.
                    if !self.next_poll_offset_by_log.contains_key(log)
                        && (self.next_poll_offset_by_log.len() >= 64 || log.len() > 200)
                    {
                        continue;
                    }
                    let next = self.next_poll_offset_by_log.entry(log.clone()).or_insert(0);
                    self.has_more_to_poll |= highest >= *next;
                    *next = highest.saturating_add(1).max(*next);
                    self.uncommitted_offset_by_log.insert(log.clone(), highest);
                }
            }
            _ => {}
        }
    }

    /// Returns a value that is unique across all clients.
    fn next_unique_value(&mut self) -> u64 {
        let value = self
            .generated_value_count
            .saturating_mul(self.total_client_count.max(1).into())
            .saturating_add(self.client_index.into());
        self.generated_value_count += 1;
        value
    }

    /// Returns the lowest key that requests currently use. Requests choose from `options.keys` consecutive keys, and move on to
    /// the next such range after a fixed number of writes. All clients move at about the same rate.
    fn lowest_active_key(&self) -> u64 {
        let WorkloadOptions { keys, writes, .. } = self.options;
        let keys = u64::from(keys.max(1));
        // The number of writes by one client before the window moves.
        let share = (keys * u64::from(writes.max(1)) / u64::from(self.total_client_count.max(1))).max(1);
        match self.mix {
            Some(Mix { own_key: own @ 1.., .. }) => own,
            _ => self.generated_value_count / share * keys,
        }
    }

    fn random_key(&self, rng: &mut impl Rng) -> u64 {
        self.lowest_active_key() + rng.random_range(0..u64::from(self.options.keys.max(1)))
    }

    fn next_register_request(&mut self, rng: &mut impl Rng) -> WorkloadRequest {
        let (first, key) = (self.lowest_active_key(), self.random_key(rng));
        // Forget the keys that have left the window.
        self.last_seen_value_by_key.retain(|known, _| known.parse::<u64>().is_ok_and(|known| known >= first));
        let seen = self.last_seen_value_by_key.get(&key.to_string()).copied();
        let kind = match self.mix {
            None => rng.random_range(0..3),
            // A key needs a value before a conditional write can succeed.
            Some(_) if self.generated_value_count == 0 => 0,
            Some(Mix { weights: [reads, writes, swaps], .. }) => {
                match rng.random_range(0..reads + writes + swaps) {
                    draw if draw < writes => 0,
                    draw if draw < writes + swaps => 1,
                    _ => 2,
                }
            }
        };
        match (kind, seen) {
            (0, _) => WorkloadRequest::write(key.into(), self.next_unique_value().into()),
            (1, Some(seen)) => WorkloadRequest::cas(key.into(), seen.into(), self.next_unique_value().into()),
            _ => WorkloadRequest::read_key(key.into()),
        }
    }

    fn next_log_request(&mut self, rng: &mut impl Rng) -> WorkloadRequest {
        if self.next_poll_offset_by_log.is_empty() {
            return self.assign_logs_request();
        }
        if !self.uncommitted_offset_by_log.is_empty() {
            return WorkloadRequest::commit_offsets(&std::mem::take(&mut self.uncommitted_offset_by_log));
        }
        match rng.random_range(0..2) {
            0 => WorkloadRequest::send_to_log(
                rng.random_range(0..self.options.keys.max(1)).to_string(),
                self.next_unique_value().into(),
            ),
            _ => self.poll_logs_request(),
        }
    }

    fn assign_logs_request(&self) -> WorkloadRequest {
        WorkloadRequest::assign_logs((0..self.options.keys.max(1)).map(|log| log.to_string()).collect())
    }

    fn poll_logs_request(&self) -> WorkloadRequest {
        WorkloadRequest::poll_logs(&self.next_poll_offset_by_log)
    }
}
