//! Tracks what the clients of the `lin-kv` workload know for certain about each key.
//!
//! The linearizability checker ignores a refused compare-and-set, as Jepsen's does. On its own, it would pass a store that refuses
//! them all.

use crate::actors::fact::SharedRequest;
use std::collections::BTreeMap;
use workload::WorkloadRequest;

#[derive(Clone, Debug, Default)]
struct Register {
    /// The last acknowledged update, unless it overlapped another. Its last argument is the register's value.
    last_update: Option<SharedRequest>,
    /// The updates without a definite response. One that times out stays open, because it may take effect at any time.
    open_updates: u32,
    /// Whether the open updates overlap one another, or one that has ended.
    is_contended: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct KnownRegisters(BTreeMap<String, Register>);

impl KnownRegisters {
    /// Records that a client has sent a write or a compare-and-set.
    pub fn begin_update(&mut self, request: &WorkloadRequest) {
        let register = self.0.entry(request.key.clone()).or_default();
        register.is_contended = register.open_updates > 0;
        register.open_updates += 1;
    }

    pub fn acknowledge(&mut self, request: &SharedRequest) {
        if let Some(register) = self.end_update(request) {
            register.last_update = (!register.is_contended).then(|| SharedRequest::clone(request));
        }
    }

    /// The request that gave `key` its value, if that is certain.
    pub fn last_update(&self, key: &str) -> Option<&WorkloadRequest> {
        self.0.get(key)?.last_update.as_deref()
    }

    /// Records a definite failure. Returns whether it was a compare-and-set whose key certainly had the expected value.
    pub fn refuse(&mut self, request: &WorkloadRequest) -> bool {
        let register = self.end_update(request).filter(|it| !it.is_contended);
        let known = register.and_then(|it| it.last_update.as_ref()).and_then(|update| update.input.last());
        request.function == "cas" && known.is_some() && known == request.input.first()
    }

    fn end_update(&mut self, request: &WorkloadRequest) -> Option<&mut Register> {
        let register =
            self.0.get_mut(&request.key).filter(|_| matches!(request.function, "write" | "cas"))?;
        register.open_updates = register.open_updates.saturating_sub(1);
        Some(register)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_wrong_only_if_no_other_update_can_explain_it() {
        let request = |verb, words| WorkloadRequest::parse(workload::Workload::LinKv, verb, words).unwrap();
        let (write, mut registers) = (request("write", &["0", "1"]), KnownRegisters::default());
        let (matching, other) = (request("cas", &["0", "1", "2"]), request("cas", &["0", "3", "2"]));
        let is_wrong = |registers: &mut KnownRegisters, cas| {
            registers.begin_update(cas);
            registers.refuse(cas)
        };
        registers.begin_update(&write);
        registers.acknowledge(&SharedRequest::new(write));
        assert!(is_wrong(&mut registers, &matching) && !is_wrong(&mut registers, &other));
        registers.begin_update(&request("write", &["0", "4"]));
        assert!(!is_wrong(&mut registers, &matching));
    }
}
