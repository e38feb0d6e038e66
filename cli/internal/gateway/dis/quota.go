package dis

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
)

const (
	// maxOfSender bounds the entities of one address and port.
	maxOfSender = 4096
	// burstSeconds is for how long a sender can save up its rate.
	burstSeconds = 10
)

// quota is what a sender, a host or all hosts together are using.
type quota struct {
	// size is the number of senders whose limits it has.
	size     int
	entities int
	// spent counts the reports that time has not yet made up for.
	spent float64
}

// source is a sender: an address with a port, or a federate.
type source struct {
	address  netip.AddrPort
	federate string
	// isHost makes it stand for all ports of the address.
	isHost bool
}

func (s source) String() string {
	if s.federate != "" {
		return fmt.Sprintf("federate %.70q", s.federate)
	}
	return s.address.String()
}

// quotas holds that of all senders under the zero source.
type quotas map[source]*quota

// account lists the quotas against which an entity counts.
type account []*quota

// open counts another entity of a sender. It returns nil if there is no room for one.
func (all quotas) open(from source) (a account) {
	keys := []source{from, {netip.AddrPortFrom(from.address.Addr(), 0), from.federate, true}, {}}
	for _, key := range keys {
		if q := all[key]; q != nil && q.entities >= q.size*maxOfSender {
			return nil
		}
	}
	for i, key := range keys {
		if all[key] == nil {
			all[key] = &quota{size: []int{1, 4, 16}[i]}
		}
		all[key].entities++
		a = append(a, all[key])
	}
	return a
}

// refill allows each sender some more reports.
func (all quotas) refill(reports float64) {
	maps.DeleteFunc(all, func(_ source, q *quota) bool {
		q.spent = max(0, q.spent-reports*float64(q.size))
		return q.spent == 0 && q.entities == 0
	})
}

func (a account) close() {
	for _, q := range a {
		q.entities--
	}
}

func (a account) isSpent(rate float64) bool {
	return slices.ContainsFunc(a, func(q *quota) bool { return q.spent+1 > burstSeconds*rate*float64(q.size) })
}

func (a account) spend() {
	for _, q := range a {
		q.spent++
	}
}
