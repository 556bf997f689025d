package nestedstate

import (
	"math/rand"
	"time"
)

type RequestVoteArgs struct {
	Term      int
	From      int
	TailIndex int // Index of the candidate's last entry.
	TailTerm  int
}

type RequestVoteReply struct {
	Term    int
	Granted bool
}

// RequestVote votes for at most one candidate per term, and only if that
// candidate's log is at least as up to date as this server's.
func (n *Replica) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(args.Term)
	reply.Term = n.stable.Term

	tail := n.stable.Entries.last()
	upToDate := args.TailTerm > tail.Term || (args.TailTerm == tail.Term && args.TailIndex >= tail.Index)
	canVote := n.stable.Vote == nobody || n.stable.Vote == args.From
	if args.Term == n.stable.Term && canVote && upToDate {
		n.stable.Vote = args.From
		n.persist()
		n.resetElectionTimer()
		reply.Granted = true
	}
}

// observeTerm makes this server a follower if term is newer than its own.
func (n *Replica) observeTerm(term int) {
	if term <= n.stable.Term {
		return
	}
	// Only a leader lets its timer lapse. Resetting a running timer here would let
	// a candidate with a stale log delay the servers that can win.
	if n.role == leader {
		n.resetElectionTimer()
	}
	n.role = follower
	n.stable.Term = term
	n.stable.Vote = nobody
	n.persist()
}

// acceptLeader follows the leader of term. It returns false if term is stale.
func (n *Replica) acceptLeader(term int) bool {
	if term < n.stable.Term {
		return false
	}
	n.observeTerm(term)
	n.role = follower
	n.resetElectionTimer()
	return true
}

// stillIn reports whether the role and term in which a request was sent still hold.
func (n *Replica) stillIn(role string, term int) bool {
	return n.role == role && n.stable.Term == term
}

func (n *Replica) resetElectionTimer() {
	timeout := minElectionTimeout + time.Duration(rand.Int63n(int64(maxElectionTimeout-minElectionTimeout)))
	n.electionDue = time.Now().Add(timeout)
	n.electionTimer.Reset(timeout)
}

func (n *Replica) onElectionTimeout() {
	if n.role == leader {
		return
	}
	// A handler may have reset the timer just after it fired.
	if remaining := time.Until(n.electionDue); remaining > 0 {
		n.electionTimer.Reset(remaining)
		return
	}
	n.role = candidate
	n.stable.Term++
	n.stable.Vote = n.me
	n.persist()
	n.resetElectionTimer()
	n.votes = make(map[int]bool)
	n.countVote(n.me)

	tail := n.stable.Entries.last()
	args := RequestVoteArgs{Term: n.stable.Term, From: n.me, TailIndex: tail.Index, TailTerm: tail.Term}
	for peer := 0; peer < n.size; peer++ {
		if peer != n.me {
			go n.sendRequestVote(peer, &args)
		}
	}
}

func (n *Replica) sendRequestVote(peer int, args *RequestVoteArgs) {
	var reply RequestVoteReply
	if !n.host.Exchange(peer, "RequestVote", args, &reply) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	if reply.Granted && n.stillIn(candidate, args.Term) {
		n.countVote(peer)
	}
}

// countVote records a vote and makes the candidate the leader once it has a majority.
func (n *Replica) countVote(voter int) {
	n.votes[voter] = true
	if len(n.votes) <= n.size/2 {
		return
	}
	n.role = leader
	n.progress = make([]progress, n.size)
	for peer := range n.progress {
		n.progress[peer].sendFrom = n.stable.Entries.last().Index + 1
	}
	n.broadcast()
}
