//! The database, which stores completed orders and has a connection limit.
//!
//! Instances share a few connections through a pooler, like PgBouncer or RDS Proxy: a query holds a connection while it runs, and
//! other queries wait. With [`super::settings::Potholes::pool_per_instance`], each instance keeps its own connections until their
//! idle timeout, because a frozen or stopped instance never closes them.

use super::settings::INSTANCE_POOL_SIZE;
use super::store::{DurableOrderStore, InMemoryOrderStore, OrderStoreDiskWrite};
use super::{Context, DatabaseQuery, DatabaseResponse, Event, Fact, Message, Timer};
use sim::prelude::*;

/// How long after an instance's last query the database closes the connections in that instance's own pool.
const CONNECTION_IDLE_TIMEOUT: Span = Span::secs(10);

type InstanceConnectionCount = u32;
type ClientConnectionCount = u32;

#[derive(Clone, Debug, Serialize)]
struct QueryRequest {
    sender: ActorId,
    request_id: u64,
    /// The zero-based position of the query's order in the batch that the sending instance is processing. It is 0 for queries
    /// that look up an order or count the orders. The reply repeats it, so that the sender can ignore stale replies.
    index_in_batch: u32,
    statement: DatabaseQuery,
}

impl QueryRequest {
    fn build_reply(&self, answer: DatabaseResponse) -> Message {
        Message::QueryResult { number: self.request_id, part: self.index_in_batch, answer }
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Database {
    order_store: InMemoryOrderStore,
    /// The number of connections that each function instance keeps open for itself. Instances do that only when the
    /// `pool_per_instance` bug is injected.
    connections_by_instance: SortedMap<ActorId, u32>,
    executing_queries_by_id: SortedMap<u64, QueryRequest>,
    /// Queries from instances that are waiting for a pooled connection.
    queries_awaiting_connection: VecDeque<QueryRequest>,
    last_query_id: u64,
    /// The numbers of connections in use that the database last wrote to the run's trace: those of function instances, then those
    /// of other clients. It writes them again only when they change.
    last_traced_connection_counts: (InstanceConnectionCount, ClientConnectionCount),
}

impl Database {
    pub fn start(store: &DurableOrderStore, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Serves { database: true });
        let last_query_id = recovery.first_request_number();
        Self { order_store: InMemoryOrderStore::new(store), last_query_id, ..Self::default() }
    }

    pub fn order_store(&self) -> &DurableOrderStore {
        &self.order_store.store
    }

    /// The number of connections that `instance` keeps open for itself under the `pool_per_instance` bug, or 0 if none.
    fn dedicated_connection_count(&self, instance: ActorId) -> u32 {
        self.connections_by_instance.get(&instance).copied().unwrap_or(0)
    }

    /// The instance or client that sent each query that the database is executing.
    fn running_query_senders(&self) -> impl Iterator<Item = ActorId> {
        self.executing_queries_by_id.values().map(|query| query.sender)
    }

    /// The number of connections that `actor` holds, either in its own pool or for a running query.
    pub fn connections_held_by(&self, actor: ActorId) -> u32 {
        match self.dedicated_connection_count(actor) {
            0 => u32::from(self.running_query_senders().any(|sender| sender == actor)),
            own => own,
        }
    }

    /// The number of running queries that have borrowed a connection from the pool that all function instances share.
    fn shared_connections_in_use(&self) -> u32 {
        let is_pooled = |from: &ActorId| from.is_node() && !self.connections_by_instance.contains_key(from);
        saturating_u32(self.running_query_senders().filter(is_pooled).count())
    }

    /// The number of connections in use, as (by function instances, by other clients).
    pub fn connection_counts(&self) -> (InstanceConnectionCount, ClientConnectionCount) {
        let others = SortedSet::from_iter(self.running_query_senders().filter(|from| from.is_client()));
        let functions = self.connections_by_instance.values().sum::<u32>() + self.shared_connections_in_use();
        (functions, saturating_u32(others.len()))
    }

    /// The number of queries that are waiting for a pooled connection.
    pub fn waiting_query_count(&self) -> u32 {
        saturating_u32(self.queries_awaiting_connection.len())
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from: sender, message: Message::Query { number, part, ask } } => {
                context.simulate_processing_time(context.settings().query_cpu_time());
                let query = QueryRequest { sender, request_id: number, index_in_batch: part, statement: ask };
                self.handle_new_query(query, context);
            }
            Event::Timer(Timer::Query(request_id)) => {
                context.simulate_processing_time(context.settings().query_cpu_time());
                self.complete_query(request_id, context);
            }
            Event::Timer(Timer::IdleConnection(number)) => {
                let instance = ActorId::node(number);
                if let Some(held) = self.connections_by_instance.remove(&instance) {
                    context.rule("connect", || {
                        let connections = pluralize(held.into(), "connection");
                        format!("closes {instance}'s {connections}, unused for {CONNECTION_IDLE_TIMEOUT}")
                    });
                }
            }
            Event::Synced(sync) => self.order_store.on_synced(sync),
            _ => {}
        }
        let taken = self.connection_counts();
        if self.last_traced_connection_counts != taken {
            self.last_traced_connection_counts = taken;
            context.report_fact(Fact::Connections { functions: taken.0, others: taken.1 });
        }
    }

    fn handle_new_query(&mut self, query: QueryRequest, context: &mut Context<'_>) {
        let from = query.sender;
        let (functions, others) = self.connection_counts();
        let (slots, pool) = (context.settings().max_connections, context.settings().pool_size);
        let free = slots.saturating_sub(functions + others);
        if from.is_node() && !context.settings().potholes.pool_per_instance {
            self.connections_by_instance.remove(&from);
            let used = self.shared_connections_in_use();
            if used >= pool {
                context.rule("connect", || {
                    let size = pluralize(pool.into(), "connection");
                    format!("queues {from}'s query because the pool of {size} is fully in use")
                });
                context.report_fact(Fact::Waits { whom: from });
                return self.queries_awaiting_connection.push_back(query);
            }
            context.rule("connect", || {
                format!("lends {from} a pooled connection, because the pool has {used} of {pool} in use")
            });
        } else if from.is_node() {
            if self.dedicated_connection_count(from) == 0 && free > 0 {
                let size = INSTANCE_POOL_SIZE.min(free);
                self.connections_by_instance.insert(from, size);
                context.rule("connect", || {
                    let (left, size) = (free - size, pluralize(size.into(), "connection"));
                    format!("gives {from} its own pool of {size}, which leaves {left} of {slots} free")
                });
                context.concerns(&from);
            }
            context.set_timer(Timer::IdleConnection(from.number()), CONNECTION_IDLE_TIMEOUT);
            if self.dedicated_connection_count(from) == 0 {
                return self.refuse_connection(&query, context);
            }
        } else if free == 0 && !self.running_query_senders().any(|sender| sender == from) {
            return self.refuse_connection(&query, context);
        } else {
            context.rule("connect", || {
                format!("accepts {from}'s query, with {free} of {slots} connections free")
            });
        }
        self.start_query(query, context);
    }

    fn refuse_connection(&self, query: &QueryRequest, context: &mut Context<'_>) {
        let (from, slots) = (query.sender, context.settings().max_connections);
        context.rule("connect", || {
            let held = self.connection_counts().0;
            format!("refuses {from}, because all {slots} connections are in use and function instances hold {held}")
        });
        context.concerns(&from);
        context.report_fact(Fact::Refuses { whom: from });
        context.send(from, query.build_reply(DatabaseResponse::ConnectionRefused));
    }

    fn start_query(&mut self, query: QueryRequest, context: &mut Context<'_>) {
        self.last_query_id += 1;
        self.executing_queries_by_id.insert(self.last_query_id, query);
        context.set_timer(Timer::Query(self.last_query_id), context.settings().query_time);
    }

    /// Applies a query once its simulated duration is over, replies when any write is durable, and passes the freed
    /// connection to a waiting query.
    fn complete_query(&mut self, query_id: u64, context: &mut Context<'_>) {
        let Some(query) = self.executing_queries_by_id.remove(&query_id) else { return };
        let done = &self.order_store().done;
        let answer = match query.statement.clone() {
            DatabaseQuery::Add { order, .. } if done.contains_key(&order) => {
                context.rule("store", || {
                    format!("recognises order {order} as a duplicate and does not store it again")
                });
                DatabaseResponse::OrderStored
            }
            DatabaseQuery::Add { order, word } => {
                context.rule("store", || format!("stores order {order} and replies after fsync"));
                context.report_fact(Fact::Done { order, word: word.clone() });
                self.order_store.write(OrderStoreDiskWrite::Done(order, word), context);
                DatabaseResponse::OrderStored
            }
            DatabaseQuery::Find(order) => DatabaseResponse::Found { word: done.get(&order).cloned() },
            DatabaseQuery::CountOrders => DatabaseResponse::Counted(saturating_u32(done.len())),
        };
        self.order_store.send_when_durable(query.sender, query.build_reply(answer), context);
        while self.shared_connections_in_use() < context.settings().pool_size
            && let Some(next) = self.queries_awaiting_connection.pop_front()
        {
            self.start_query(next, context);
        }
    }
}

pub(super) fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
