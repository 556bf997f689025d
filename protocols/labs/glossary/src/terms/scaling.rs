//! Sharding, scaling and distributed training.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("shard", "sharding 2pc saga percolator spanner",
        "A subset of a system's keys that is stored, served and moved as a unit.")
        .with_synonyms("sharding, data partitioning").with_lesson("which-shard"),
    define_term("shard map", "sharding",
        "The table that says which server owns each shard. Clients cache it, so their copies can be stale.")
        .with_synonyms("routing table").with_informal_names("map").with_lesson("which-shard"),
    define_term("hash partitioning", "sharding",
        "Assigning keys to shards by their hash. If the hash is taken modulo the number of servers, most keys move when that number changes.")
        .with_synonyms("hash sharding, modulo hashing").with_lesson("the-ring"),
    define_term("range partitioning", "sharding",
        "Assigning each shard a contiguous range of keys.")
        .with_synonyms("range sharding, key range").with_lesson("the-celebrity"),
    define_term("range split", "sharding",
        "Dividing a shard's key range in two, so that its load can be spread over two servers.")
        .with_synonyms("shard split").with_lesson("the-celebrity"),
    define_term("consistent hashing", "sharding dynamo",
        "Placing servers and keys on a circle of hash values, with each key owned by the next server. Adding or removing a server moves only that server's share.")
        .with_informal_names("ring").with_lesson("the-ring"),
    define_term("virtual node", "sharding dynamo",
        "One of several positions that a server takes on a hash ring, to even out the load.")
        .with_synonyms("vnode").with_lesson("the-ring"),
    define_term("rendezvous hashing", "sharding",
        "A placement scheme that hashes each key together with every server and picks the server with the highest result.")
        .with_synonyms("highest random weight"),
    define_term("jump hash", "sharding",
        "A consistent hash function for consecutively numbered servers that needs no ring or table.")
        .with_synonyms("jump consistent hash"),
    define_term("Maglev hashing", "sharding",
        "A placement scheme in which servers take turns filling a lookup table, so that all get nearly equal shares."),
    define_term("bounded loads", "sharding",
        "A variant of consistent hashing that caps each server's load and passes the excess to the next server on the ring."),
    define_term("rebalancing", "sharding",
        "Moving shards between servers to even out the load, or because a server has joined or left.")
        .with_synonyms("resharding, shard migration").with_informal_names("hand-over").with_lesson("the-ring"),
    define_term("hot key", "sharding",
        "A key that receives a large share of all requests. Splitting shards does not help, because a single key cannot be split.")
        .with_informal_names("celebrity").with_lesson("the-celebrity"),
    define_term("skewed load", "sharding",
        "A workload in which a few keys are far more popular than the rest.")
        .with_synonyms("Zipf distribution").with_lesson("the-celebrity"),
    define_term("metadata service", "index sharding",
        "A service that records where data is stored and which server is responsible for it. The rest of the system depends on it.")
        .with_synonyms("control plane").with_lesson("everyone-asks"),
    define_term("storage server", "index",
        "A server that stores a share of the data and serves client requests for it.")
        .with_lesson("everyone-asks"),
    define_term("horizontal scaling", "scale",
        "Increasing capacity by adding machines instead of using a larger one.")
        .with_synonyms("scale out, scalability").with_lesson("ten-more-servers"),
    define_term("load balancing", "sharding scale",
        "Spreading requests or data over several servers so that none is overloaded.")
        .with_synonyms("load balancer").with_lesson("the-ring"),
    define_term("remote procedure call", "scale resilience",
        "A request to another node that is written like a local function call. Unlike a local call, it can be lost, delayed or executed twice.")
        .with_synonyms("RPC, gRPC").with_lesson("five-pieces"),
    define_term("bottleneck", "scale",
        "The resource that saturates first and so limits the throughput of the whole system.")
        .with_lesson("ten-more-servers"),
    define_term("coordination", "scale",
        "The communication and waiting that nodes need in order to agree with each other, as opposed to work done for clients.")
        .with_synonyms("coordination overhead").with_lesson("ten-more-servers"),
    define_term("batching", "scale functions training",
        "Handling several items in one operation, so that they share its fixed cost.")
        .with_synonyms("batch").with_lesson("ten-more-servers"),
    define_term("group commit", "scale",
        "Making several writes durable with a single fsync."),
    define_term("pipelining", "scale",
        "Sending the next request without waiting for the response to the previous one.")
        .with_lesson("multi-paxos"),
    define_term("Amdahl's law", "scale",
        "The rule that the part of a task that cannot be parallelised limits the speed-up from adding machines.")
        .with_lesson("ten-more-servers"),
    define_term("Universal Scalability Law", "scale",
        "A model of throughput that accounts for both contention and coordination between nodes. It predicts that beyond some size, adding nodes reduces throughput.")
        .with_synonyms("USL").with_lesson("ten-more-servers"),
    define_term("monolith", "scale",
        "An application that is deployed and run as a single program.")
        .with_lesson("five-pieces"),
    define_term("microservices", "scale resilience",
        "An architecture in which an application is split into separately deployed services that call each other over the network.")
        .with_synonyms("service-oriented architecture").with_lesson("five-pieces"),
    define_term("distributed monolith", "scale",
        "A set of services so tightly coupled that none can work while another is down.")
        .with_lesson("five-pieces"),
    define_term("N+1 calls", "scale",
        "Making one remote call for each item in a list instead of one call for the whole list.")
        .with_synonyms("chatty interface, N+1 queries").with_lesson("five-pieces"),
    define_term("serverless", "functions",
        "A model in which a platform runs your code on demand, starting and stopping instances as the load changes.")
        .with_synonyms("serverless function, FaaS, function as a service").with_lesson("ten-each"),
    define_term("instance", "functions",
        "One running copy of a function or service. An idle serverless instance is frozen but keeps its open connections.")
        .with_lesson("ten-each"),
    define_term("cold start", "functions",
        "The delay that a request suffers when a new instance must be started to serve it.")
        .with_lesson("ten-each"),
    define_term("autoscaling", "functions",
        "Automatically adding and removing instances according to a measure of load.")
        .with_synonyms("autoscaler").with_lesson("ten-each"),
    define_term("concurrency limit", "functions",
        "The maximum number of requests or instances that may be active at once.")
        .with_synonyms("reserved concurrency").with_lesson("ten-each"),
    define_term("connection pool", "functions",
        "A set of open database connections that are reused across requests.")
        .with_synonyms("connection pooler").with_lesson("ten-each"),
    define_term("connection exhaustion", "functions",
        "A failure in which all of a database's connections are taken, so that new clients are refused.")
        .with_synonyms("too many connections").with_lesson("ten-each"),
    define_term("data parallelism", "training",
        "Training in which every worker holds the whole model and processes a different part of each batch.")
        .with_synonyms("distributed training").with_lesson("all-wait-for-one"),
    define_term("gradient", "training",
        "The rate at which a model's loss changes with respect to each weight. Each training step moves the weights against the gradient.")
        .with_synonyms("gradient descent, SGD").with_lesson("all-wait-for-one"),
    define_term("training loss", "training",
        "A measure of how wrong a model's predictions are.")
        .with_synonyms("loss function").with_lesson("by-an-old-map"),
    define_term("learning rate", "training",
        "The factor that determines how far each training step moves the weights.")
        .with_synonyms("step size").with_lesson("by-an-old-map"),
    define_term("all-reduce", "training",
        "A collective operation that leaves every worker with the sum of all workers' values.")
        .with_synonyms("ring all-reduce, allreduce").with_lesson("all-wait-for-one"),
    define_term("parameter server", "training",
        "A server that holds a model's weights, collects gradients from workers and sends back the updated weights.")
        .with_lesson("by-an-old-map"),
    define_term("synchronous training", "training",
        "Training in which each step waits for every worker's gradient, and so runs at the pace of the slowest worker.")
        .with_lesson("all-wait-for-one"),
    define_term("asynchronous training", "training",
        "Training in which workers continue without waiting for each other, at the cost of using stale weights.")
        .with_lesson("by-an-old-map"),
    define_term("barrier", "training",
        "A point that no process may pass until all processes have reached it.")
        .with_lesson("all-wait-for-one"),
    define_term("straggler", "training mapreduce",
        "A worker that is much slower than the others and holds them up.")
        .with_synonyms("slow worker").with_lesson("all-wait-for-one"),
    define_term("stale gradient", "training",
        "A gradient computed from weights that have since been updated.")
        .with_synonyms("gradient staleness").with_lesson("by-an-old-map"),
    define_term("request routing", "sharding",
        "Getting a request to the server that owns its key. The shard map can be held by the client, by a proxy or by every server.")
        .with_lesson("which-shard"),
    define_term("range scan", "sharding",
        "A read of all the keys between two bounds. It touches few shards under range partitioning, and every shard under hash partitioning.")
        .with_lesson("the-celebrity"),
    define_term("secondary index", "sharding",
        "A structure for finding records by a value other than their key.")
        .with_lesson("the-celebrity"),
    define_term("local index", "sharding",
        "A secondary index in which each shard indexes only its own records. A write touches one shard, but a search must query all of them (scatter-gather).")
        .with_lesson("the-celebrity"),
    define_term("global index", "sharding",
        "A secondary index that is sharded by the indexed value. A search goes to one shard, but a write may have to update several.")
        .with_lesson("the-celebrity"),
    define_term("recovery time", "index",
        "How long a server or service takes to serve requests again after a failure or restart.")
        .with_lesson("restart-of-hours"),
    define_term("correlated failure", "index",
        "The failure of several components from one cause, such as a bad command or a shared bug. Replication alone does not protect against it.")
        .with_lesson("restart-of-hours"),
    define_term("mean time to recovery", "index",
        "The average duration of an outage (MTTR). Availability is MTTF / (MTTF + MTTR), where MTTF is the mean time to failure.")
        .with_lesson("restart-of-hours"),
    define_term("cell", "index",
        "A small, independent partition of a service. Cells limit the blast radius of a failure and recover faster than the whole service would.")
        .with_lesson("restart-of-hours"),
    define_term("canary release", "index",
        "Running a new version on a small share of the servers before deploying it to the rest.")
        .with_lesson("restart-of-hours"),
    define_term("MapReduce", "mapreduce",
        "A model for batch jobs in which map tasks emit key-value pairs, a shuffle groups them by key, and reduce tasks combine each group. Failed tasks are rerun.")
        .with_lesson("mapreduce"),
    define_term("shuffle", "mapreduce",
        "The phase of MapReduce that moves the map tasks' output to the reduce tasks, so that all pairs with the same key reach the same task.")
        .with_lesson("mapreduce"),
    define_term("backup task", "mapreduce",
        "A second copy of a slow task, run on another machine; the first copy to finish is used. Also called speculative execution.")
        .with_lesson("mapreduce"),
    define_term("divergence", "training",
        "In training, the growth of the loss with further steps, usually because the learning rate is too high for the gradients' staleness.")
        .with_lesson("by-an-old-map"),
    define_term("stale synchronous parallel", "training",
        "A training scheme (SSP) in which a worker may run at most s steps ahead of the slowest worker, which bounds the staleness of its gradients.")
        .with_lesson("by-an-old-map"),
    define_term("stateless", "yours",
        "Describes a server that keeps no data between requests, so that any server can handle any request.")
        .with_lesson("log-on-lin-kv"),
    define_term("hot spot", "sharding",
        "A shard or server that receives far more than its share of the load.")
        .with_synonyms("hotspot, hot shard, hot partition").with_lesson("the-celebrity"),
    define_term("hash ring", "sharding dynamo",
        "The circle of hash values on which consistent hashing places servers and keys.")
        .with_lesson("the-ring"),
];
