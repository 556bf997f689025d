//! A service's in-memory cache of values read from the store. It is soft state: a crash loses it, and it is refilled on demand.
//!
//! A cold cache sends all its traffic to the store, which was never sized for that load. To prevent a stampede, misses on the
//! same key share one read ([`Cache::coalesce_store_read`]), and a bulkhead limits the number of reads in flight ([`Cache::pop_key_awaiting_store_read`]). Cache hits
//! are served as usual in the meantime.

use super::{ItemKey, ReceivedRequest};
use sim::prelude::*;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Cache {
    /// The expiry time of each cached key, on the service's clock.
    expiry_by_key: SortedMap<ItemKey, Time>,
    /// The requests that are waiting for each key to be read from the store.
    waiters_by_key: SortedMap<ItemKey, Vec<ReceivedRequest>>,
    /// Keys whose store read has not started yet, oldest first.
    keys_awaiting_store_read: VecDeque<ItemKey>,
}

impl Cache {
    /// Returns true if `key` is cached and has not expired. Evicts the key if it has expired.
    pub fn is_fresh(&mut self, key: ItemKey, now: Time) -> bool {
        let fresh = self.expiry_by_key.get(&key).is_some_and(|until| now < *until);
        if !fresh {
            self.expiry_by_key.remove(&key);
        }
        fresh
    }

    /// Caches `key` until the given expiry time.
    pub fn insert(&mut self, key: ItemKey, expires_at: Time) {
        self.expiry_by_key.insert(key, expires_at);
    }

    /// The number of cached keys, including expired keys that no lookup has evicted yet.
    pub fn cached_key_count(&self) -> u32 {
        u32::try_from(self.expiry_by_key.len()).unwrap_or(u32::MAX)
    }

    pub fn flush(&mut self) {
        self.expiry_by_key.clear();
    }

    /// The number of requests that are waiting for a store read.
    pub fn waiter_count(&self) -> u32 {
        u32::try_from(self.waiters_by_key.values().map(Vec::len).sum::<usize>()).unwrap_or(u32::MAX)
    }

    /// Makes `request` wait for its key to be read. Returns true if another request was already waiting for that key.
    pub fn coalesce_store_read(&mut self, request: ReceivedRequest) -> bool {
        let waiters = self.waiters_by_key.entry(request.key).or_default();
        waiters.push(request);
        if waiters.len() == 1 {
            self.keys_awaiting_store_read.push_back(request.key);
        }
        waiters.len() > 1
    }

    /// Removes and returns the next key to read from the store.
    pub fn pop_key_awaiting_store_read(&mut self) -> Option<ItemKey> {
        self.keys_awaiting_store_read.pop_front()
    }

    /// Removes and returns the requests that are waiting for `key`.
    pub fn take_waiters(&mut self, key: ItemKey) -> Vec<ReceivedRequest> {
        self.waiters_by_key.remove(&key).unwrap_or_default()
    }
}
