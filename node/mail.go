package node

// mail holds the batches of events between the local regions.
type mail struct {
	// inbox holds, by region, the batches that the region has not processed yet.
	inbox [][]*outbox
	// spareInbox holds, by region, the previous inbox slice, whose capacity is reused.
	spareInbox [][]*outbox
	// spare holds the batches that have been processed.
	spare []*outbox
}

func newMail(regions int) mail {
	return mail{inbox: make([][]*outbox, regions), spareInbox: make([][]*outbox, regions)}
}

// newOutbox returns an empty batch, if possible a spare one.
func (m *mail) newOutbox() *outbox {
	if n := len(m.spare); n > 0 {
		o := m.spare[n-1]
		m.spare = m.spare[:n-1]
		return o
	}
	return newOutbox()
}

// passBatches moves r's outboxes for local regions to their inboxes, and gives r as many spare ones.
func (c *scheduler) passBatches(r *region) {
	remote := r.out.receivers[:0]
	for _, j := range r.out.receivers {
		if !c.w.isLocal(j) {
			remote = append(remote, j)
			continue
		}
		o := r.out.byRegion[j]
		r.out.byRegion[j] = nil
		if len(o.msgs) > 0 {
			c.grants.delivered(r.id, j, o.least)
		}
		if !o.isEmpty() {
			if c.w.checksPromises {
				c.checkDelivery(r.id, j, o)
			}
			c.mail.inbox[j] = append(c.mail.inbox[j], o)
			o = c.mail.newOutbox()
		}
		r.out.spare = append(r.out.spare, o)
	}
	r.out.receivers = remote
}
