//! Small protocols that check that the kernel and the kit suit very different systems: a ring of replicas with siblings, a
//! blocking coordinator, a server overloaded by retries, Byzantine nodes, an open-loop client and an embedded replicated
//! log. Each shows one well-known behaviour, and none is a full lab.

mod dynamo;
mod open_loop;
mod overload;
mod pbft;
mod two_phase_commit;
