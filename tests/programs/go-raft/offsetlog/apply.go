package offsetlog

// commitTo raises the commit index to index. It never lowers it.
func (n *Replica) commitTo(index int) {
	if index > n.committed {
		n.committed = index
		n.applyReady.Signal()
	}
}

// applier makes every delivery, which keeps them in order.
func (n *Replica) applier() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		deliver := n.takeDelivery()
		if deliver == nil {
			n.applyReady.Wait()
			continue
		}
		n.mu.Unlock()
		deliver()
		n.mu.Lock()
	}
}

// takeDelivery returns the next call to the state machine, or nil if none is ready.
func (n *Replica) takeDelivery() func() {
	switch {
	case n.awaitingInstall:
		// A command sent now could arrive after a snapshot that already covers it.
	case n.incoming != nil:
		snapshot := *n.incoming
		n.incoming, n.awaitingInstall = nil, true
		return func() { n.host.Install(snapshot) }
	case n.delivered < n.committed:
		n.delivered++
		index, entry := n.delivered, n.log.at(n.delivered)
		return func() { n.host.Execute(index, entry.Command) }
	}
	return nil
}
