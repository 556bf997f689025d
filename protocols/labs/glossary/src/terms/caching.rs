//! Caches and other derived data.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("derived data", "derived",
        "Data that is computed from other data and can be rebuilt from it, such as a cache or a search index.")
        .with_synonyms("materialised view").with_lesson("index-that-lagged"),
    define_term("source of truth", "derived",
        "The store that holds the authoritative version of some data.")
        .with_synonyms("system of record").with_lesson("index-that-lagged"),
    define_term("change data capture", "derived",
        "Streaming a database's changes, in order, to other systems that keep derived data up to date.")
        .with_synonyms("CDC, change log").with_lesson("index-that-lagged"),
    define_term("dual write", "derived saga",
        "Writing the same change to two systems without a transaction. If one write fails, the systems stay inconsistent.")
        .with_lesson("index-that-lagged"),
    define_term("search index", "derived",
        "A derived data structure for finding documents by their content.")
        .with_lesson("index-that-lagged"),
    define_term("embedding", "derived",
        "A vector of numbers that represents a text, so that similar texts have nearby vectors. Vectors from different models cannot be compared.")
        .with_synonyms("embedding model, vector search"),
    define_term("cache", "derived resilience",
        "A fast store that keeps copies of recently used data to spare the slower store behind it.")
        .with_lesson("late-answer"),
    define_term("cache miss", "derived resilience",
        "A lookup for data that is not in the cache and must be fetched from the underlying store.")
        .with_lesson("cold-cache"),
    define_term("cache-aside", "derived",
        "A caching pattern in which the application reads the database after a cache miss and then puts the value in the cache itself.")
        .with_synonyms("look-aside cache").with_lesson("late-answer"),
    define_term("cache invalidation", "derived",
        "Removing a cached value because the underlying data has changed.")
        .with_synonyms("invalidation").with_lesson("late-answer"),
    define_term("time to live", "lock derived",
        "The period after which a cached value, lease or lock expires.")
        .with_synonyms("TTL, expiry").with_lesson("lock-expired"),
    define_term("cold cache", "resilience",
        "An empty cache, for example after a restart. Until it fills, every request reaches the store behind it.")
        .with_synonyms("cache warming").with_lesson("cold-cache"),
    define_term("cache stampede", "resilience derived",
        "A surge of requests to a store, caused by many clients missing the cache at the same time.")
        .with_synonyms("dogpile").with_lesson("cold-cache"),
    define_term("request coalescing", "resilience derived",
        "Letting one request fetch a missing value while identical requests wait for its result.")
        .with_synonyms("single flight, singleflight").with_lesson("cold-cache"),
    define_term("stale set", "derived",
        "A cache fill that stores an outdated value, because the key was changed and invalidated while the client was fetching it.")
        .with_lesson("late-answer"),
    define_term("callback", "nfs-and-afs",
        "A server's undertaking to notify a client when data that the client has cached changes, as in the file system AFS.")
        .with_lesson("nfs-and-afs"),
    define_term("remote marker", "derived",
        "In Facebook's memcache, a flag showing that the local database replica may lack a recent write to a key. Cache misses for that key go to the primary region.")
        .with_lesson("late-answer"),
    define_term("thundering herd", "resilience index",
        "Many clients reacting to the same event at once, and overloading the service that they all need.")
        .with_lesson("everyone-asks"),
    define_term("close-to-open consistency", "nfs-and-afs",
        "The guarantee that opening a file shows the changes of every writer that has already closed it.")
        .with_lesson("nfs-and-afs"),
];
