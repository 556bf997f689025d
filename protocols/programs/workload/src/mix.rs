//! Workload variations for swarm testing. A mix's number determines the weight of each request type and the number of keys.

use crate::{Workload, WorkloadOptions};

/// One client's part in a mix.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mix {
    /// The only key that this client uses, or 0 if it shares the usual keys.
    pub own_key: u64,
    /// The relative frequencies of reads, blind writes and conditional writes. The first two are never zero.
    pub weights: [u32; 3],
}

impl Mix {
    /// The mix with this number, as the client with this index sees it.
    pub fn new(number: u32, workload: Workload, client_index: u16) -> (Self, WorkloadOptions) {
        // The low digits of the number decide what all clients share, and the rest vary from client to client.
        let mut digits = number;
        let mut next = |base: u32| (digits % base, digits /= base).0 as usize;
        let (keys, steps, has_roles) = ([1, 0, 2, 4][next(4)], [2, 4, 6][next(3)], next(2) == 1);
        let style = next(5) + if has_roles { usize::from(client_index) } else { 0 };
        let weights = [[1, 1, 16], [4, 4, 4], [8, 1, 8], [2, 8, 1], [12, 2, 1]][style % 5];
        let usual = WorkloadOptions::default_for(workload);
        let has_own_key = keys == 0 && workload == Workload::LinKv;
        let own_key = if has_own_key { u64::from(client_index) + 1 } else { 0 };
        let keys = if has_own_key {
            1
        } else if keys == 0 {
            usual.keys
        } else {
            keys
        };
        (Self { own_key, weights }, WorkloadOptions { keys, steps, ..usual })
    }
}
