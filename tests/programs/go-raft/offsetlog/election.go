package offsetlog

import "time"

// RequestVoteArgs names a candidate and describes the last entry of its log.
type RequestVoteArgs struct {
	Term      int
	From      int
	TailIndex int
	TailTerm  int
}

// RequestVoteReply carries the voter's term and decision.
type RequestVoteReply struct {
	Term    int
	Granted bool
}

// RequestVote grants at most one vote per term, and only to a candidate whose
// log is at least as up to date as this server's.
func (n *Replica) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(args.Term)
	reply.Term = n.term

	canVote := n.vote == noVote || n.vote == args.From
	upToDate := args.TailTerm > n.log.lastTerm() ||
		args.TailTerm == n.log.lastTerm() && args.TailIndex >= n.log.lastIndex()
	if args.Term == n.term && canVote && upToDate {
		n.vote = args.From
		n.persist()
		n.resetElectionTimer()
		reply.Granted = true
	}
}

func (n *Replica) resetElectionTimer() {
	jitter := n.rng.Int63n(int64(maxElectionTimeout - minElectionTimeout))
	n.electionAt = time.Now().Add(minElectionTimeout + time.Duration(jitter))
}

func (n *Replica) electionTimer() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		if !time.Now().Before(n.electionAt) {
			n.resetElectionTimer()
			if n.role != leader {
				n.campaign()
			}
		}
		// A reset can bring the deadline forward, so the sleep is capped.
		wait := time.Until(n.electionAt)
		if wait > minElectionTimeout {
			wait = minElectionTimeout
		}
		n.mu.Unlock()
		time.Sleep(wait)
		n.mu.Lock()
	}
}

// campaign starts an election in a new term.
func (n *Replica) campaign() {
	n.role, n.term, n.vote = candidate, n.term+1, n.me
	n.persist()

	votes := 0
	countVote := func() {
		votes++
		if votes == n.majority() {
			n.becomeLeader()
		}
	}
	countVote()

	args := &RequestVoteArgs{
		Term:      n.term,
		From:      n.me,
		TailIndex: n.log.lastIndex(),
		TailTerm:  n.log.lastTerm(),
	}
	for peer := 0; peer < n.size; peer++ {
		if peer == n.me {
			continue
		}
		go func(peer int) {
			var reply RequestVoteReply
			if !n.host.Exchange(peer, "RequestVote", args, &reply) {
				return
			}
			n.mu.Lock()
			defer n.mu.Unlock()
			n.observeTerm(reply.Term)
			if reply.Granted && n.still(candidate, args.Term) {
				countVote()
			}
		}(peer)
	}
}

func (n *Replica) becomeLeader() {
	n.role = leader
	for _, p := range n.progress {
		if p != nil {
			p.sendFrom, p.acked = n.log.lastIndex()+1, 0
		}
	}
	go n.heartbeatTimer(n.term)
}
