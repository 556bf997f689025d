// Package host is the interface between the Rafts in this module and the process that runs them.
package host

// Host gives one replica its network, its disk and its state machine.
type Host interface {
	// Membership returns the replica's number, which starts at 0, and the size of the cluster.
	Membership() (self, size int)
	// Exchange runs a handler on a peer and fills in the response. It returns false if no response arrives.
	Exchange(peer int, handler string, request, response interface{}) bool

	// Store replaces the replica's durable state and its snapshot atomically.
	Store(state interface{}, snapshot []byte)
	// Load fills in the state that was last stored, and returns the snapshot. It returns false if nothing was stored.
	Load(state interface{}) (snapshot []byte, found bool)

	// Execute and Install update the state machine. It may call the replica, so the replica must not hold its lock.
	Execute(index int, command interface{})
	Install(snapshot Snapshot)
}

// Position identifies a log entry.
type Position struct{ Index, Term int }

// Snapshot is the state machine's state after the entry at Position.
type Snapshot struct {
	Position
	Data []byte
}

// Status is what a replica believes about its own role.
type Status struct {
	Term  int
	Leads bool
}

// Replica is what each Raft offers to its host.
type Replica interface {
	// Propose appends a command to the log. It returns nil if the replica is not the leader.
	Propose(command string) *Position
	Status() Status
	// Compact replaces the log up to and including index with a snapshot.
	Compact(index int, snapshot []byte)
}
