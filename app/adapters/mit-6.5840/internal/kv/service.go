// Package kv is a linearizable key-value service on top of a Raft.
//
// Every request, even a read, goes through the log. A node that is not the leader forwards the command, and answers
// the client when it applies the command itself. Clients therefore observe every replica, not only the leader's.
// A node never rejects a request for lack of a leader, because a duplicate of the request might still be executed.
package kv

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/internal/audit"
	"6.5840/internal/maelstrom"
	"6.5840/internal/watch"
	"6.5840/raftapi"
)

const (
	// ForwardType is the type of the message that passes a command to the leader.
	ForwardType = "forward"
	// retryInterval is how long a node waits for a command to be applied before it submits the command again.
	retryInterval = 400 * time.Millisecond
	// maxRetries limits those submissions. The node still answers if the command is applied later.
	maxRetries = 2
)

// Raft holds the methods of a Raft that the service calls.
type Raft struct {
	Start    func(command any) (index int, term int, isLeader bool)
	GetState func() (term int, isLeader bool)
	// Snapshot is nil before 2021.
	Snapshot func(index int, snapshot []byte)
	// CondInstallSnapshot is nil except in 2021 and 2022, when the Raft had to agree before the service installed a snapshot.
	CondInstallSnapshot func(term int, index int, snapshot []byte) bool
}

// Service is one node's replica of the key-value store.
type Service struct {
	node    *maelstrom.Node
	raft    Raft
	auditor *audit.Auditor
	watcher *watch.Watcher
	// incarnation and proposals make each proposed command unique.
	incarnation int64
	proposals   atomic.Int64

	// mu is never held while calling the Raft, which may hold its own lock while it sends on applyCh.
	mu    sync.Mutex
	store *store
	// waiting holds at most one request per client. It is a slice so that responses are sent in a fixed order.
	waiting []*pendingRequest
	// likelyLeader is the peer that most recently sent an RPC. Raft's interface does not name the leader,
	// but between elections only the leader sends RPCs.
	likelyLeader string
}

type pendingRequest struct {
	request maelstrom.Message
	command command
	// wake signals that the request is no longer waiting, or that the likely leader has changed.
	wake chan struct{}
}

func (p *pendingRequest) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// New returns a service with an empty store. incarnation is the number of times that the node has restarted.
func New(node *maelstrom.Node, raft Raft, auditor *audit.Auditor, watcher *watch.Watcher, incarnation int64) *Service {
	return &Service{node: node, raft: raft, auditor: auditor, watcher: watcher, incarnation: incarnation, store: newStore()}
}

// Run restores the saved snapshot, which may be empty, and applies the messages from receive, calling onApplied after each.
// It takes a snapshot every snapshotInterval entries unless that is 0. It returns as soon as the Raft breaks a rule.
func (s *Service) Run(saved []byte, receive func() (raftapi.ApplyMsg, bool), snapshotInterval int, onApplied func()) (watch.Rule, error) {
	context := "Nothing had been applied yet, and the first index is 1."
	if len(saved) > 0 {
		index, _ := SnapshotEnd(saved)
		if rule, err := s.apply(raftapi.ApplyMsg{SnapshotValid: true, Snapshot: saved, SnapshotIndex: index}); err != nil {
			return rule, err
		}
		context = fmt.Sprintf("The node had just restarted from its snapshot of entries 1 to %d.", index)
	}
	// Each node takes its snapshots at different indexes, as a service that goes by the log's size does. Otherwise a follower's
	// snapshot would never be ahead of the leader's, and the code for that case would not run.
	phase := slices.Index(s.node.IDs, s.node.ID) * snapshotInterval / len(s.node.IDs)
	installed := s.store.Applied.Index
	for message, ok := receive(); ok; message, ok = receive() {
		if isConditional := s.raft.CondInstallSnapshot != nil; isConditional && message.SnapshotValid {
			if !s.raft.CondInstallSnapshot(message.SnapshotTerm, message.SnapshotIndex, message.Snapshot) {
				continue
			}
			installed = message.SnapshotIndex
		} else if isConditional && installed > 0 && message.CommandIndex <= installed {
			// In 2021, the service had to skip the entries that a snapshot had overtaken.
			continue
		}
		// Only this goroutine modifies the store, so it can read the store without the lock.
		previous := s.store.Applied.Index
		if rule, err := s.apply(message); rule == watch.ApplyOrder {
			return rule, fmt.Errorf("%w %s", err, context)
		} else if err != nil {
			return rule, err
		}
		index := s.store.Applied.Index
		command, _ := message.Command.(string)
		if !message.CommandValid || message.SnapshotValid {
			command = ""
		}
		s.watcher.Applied(index, command)
		onApplied()
		if message.SnapshotValid {
			context = fmt.Sprintf("The previous message was a snapshot, which took the service from index %d to index %d.", previous, index)
		} else if index > previous {
			context = "Send each committed entry once, in log order, from a single goroutine."
			if s.raft.Snapshot != nil && snapshotInterval > 0 && index%snapshotInterval == phase {
				s.store.Term = s.watcher.Snapshotting(index)
				s.raft.Snapshot(index, s.store.snapshot())
			}
		}
	}
	return watch.ApplyOrder, fmt.Errorf("%s's Raft closed applyCh. Keep it open for as long as the node runs.", s.node.ID)
}

// propose passes a command to Start. A suffix tells retries apart, so that the watcher can recognise each log entry.
func (s *Service) propose(command string) (isLeader bool) {
	return s.watcher.Start(fmt.Sprintf("%s @%s.%d.%d", command, s.node.ID, s.incarnation, s.proposals.Add(1)), s.raft.Start)
}

// HandleRequest submits a client's request to the log, and retries until it is answered or out of retries.
func (s *Service) HandleRequest(request maelstrom.Message) {
	command, rejection := commandFor(request)
	if rejection != nil {
		s.node.Reply(request, rejection)
		return
	}
	pending := &pendingRequest{request, command, make(chan struct{}, 1)}
	s.register(pending)

	retry := time.NewTicker(retryInterval)
	defer retry.Stop()
	for retries := 0; retries <= maxRetries; {
		s.mu.Lock()
		isWaiting, leader := slices.Contains(s.waiting, pending), s.likelyLeader
		s.mu.Unlock()
		if !isWaiting {
			return
		}
		if !s.propose(command.String()) && leader != "" {
			s.node.Send(leader, maelstrom.NewBody(ForwardType).Set("command", command.String()))
		}
		select {
		case <-pending.wake:
		case <-retry.C:
			retries++
		}
	}
}

// HandleForward proposes a command that a peer forwarded. If this node is not the leader, the peer will retry.
func (s *Service) HandleForward(message maelstrom.Message) {
	var command string
	if message.Body.Get("command", &command) {
		s.propose(command)
	}
}

// ObserveRPC notes that a peer has sent this node an RPC, and so is probably the leader.
func (s *Service) ObserveRPC(peer string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if peer != s.likelyLeader && peer != s.node.ID {
		s.likelyLeader = peer
		for _, pending := range s.waiting {
			pending.signal()
		}
	}
}

// register makes a request its client's waiting request, unless it is a duplicate or has been superseded.
func (s *Service) register(pending *pendingRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.waiting, func(other *pendingRequest) bool {
		return other.command.client == pending.command.client
	})
	if i < 0 {
		s.waiting = append(s.waiting, pending)
	} else if previous := s.waiting[i]; previous.command.requestID < pending.command.requestID {
		s.waiting[i] = pending
		previous.signal()
	}
	s.answerExecutedRequests()
}

func (s *Service) apply(message raftapi.ApplyMsg) (watch.Rule, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.store.apply(message); err != nil && message.SnapshotValid {
		return watch.Snapshots, s.blameRaft(err)
	} else if err != nil {
		return watch.ApplyOrder, s.blameRaft(err)
	}
	if err := s.auditor.Record(s.store.Applied); err != nil {
		return watch.StateMachineSafety, err
	}
	s.answerExecutedRequests()
	return "", nil
}

// answerExecutedRequests responds to the waiting requests that the store has executed. The caller holds mu.
func (s *Service) answerExecutedRequests() {
	s.waiting = slices.DeleteFunc(s.waiting, func(pending *pendingRequest) bool {
		last, exists := s.store.Sessions[pending.command.client]
		if !exists || last.RequestID < pending.command.requestID {
			return false
		}
		if last.RequestID == pending.command.requestID {
			s.node.Reply(pending.request, last.Response)
		}
		pending.signal()
		return true
	})
}

func (s *Service) blameRaft(err error) error { return fmt.Errorf("%s's Raft %w.", s.node.ID, err) }
