package rti

import (
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// A point is a synchronization point that not all of its members have achieved.
type point struct {
	label string
	tag   []byte
	// open says that it was registered for all, which includes those who join later.
	open    bool
	members map[uint32]progress
}

type progress uint8

const (
	announced progress = iota + 1
	achieved
	failed
)

func (f *federate) pointServices(c call) bool {
	switch r := c.args.(type) {
	case *fedpb.Point:
		f.registerPoint(r.Label, r.Tag, numbers(r.Federates))
	case *fedpb.PointAchieved:
		p := f.x.point(r.Label)
		require(p != nil && p.members[f.id] == announced, "SynchronizationPointLabelNotAnnounced",
			"%.256q was not announced to this federate, or it has achieved it already",
			r.Label)
		p.members[f.id] = failed
		if r.Successfully {
			p.members[f.id] = achieved
		}
		f.x.points = slices.DeleteFunc(f.x.points, f.x.synchronize)
	default:
		return false
	}
	return true
}

func (x *execution) point(label string) *point {
	for _, p := range x.points {
		if p.label == label {
			return p
		}
	}
	return nil
}

// An OpenPoint is a synchronization point that a federation has yet to reach.
type OpenPoint struct {
	Label string
	// WaitsFor names the latest joiner that has not achieved the point.
	WaitsFor string
}

// OldestPoint returns the open point of a federation that was registered first, if there is one.
func (r *RTI) OldestPoint(federation string) (OpenPoint, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	x := r.executions[federation]
	if x == nil || len(x.points) == 0 {
		return OpenPoint{}, false
	}
	oldest := OpenPoint{Label: x.points[0].label}
	for _, f := range x.federates {
		if x.points[0].members[f.id] == announced {
			oldest.WaitsFor = f.name
		}
	}
	return oldest, true
}

func (f *federate) registerPoint(label string, tag []byte, set []uint32) {
	x := f.x
	within(len(label), maxNameBytes, "bytes in a label")
	within(len(tag), maxTagBytes, "bytes in the tag")
	for _, id := range set {
		x.checkFederate(id)
	}
	fail := func(why fedpb.PointFailure) {
		f.tell(&fedpb.CallbackRequest_SynchronizationPointRegistrationFailed{
			SynchronizationPointRegistrationFailed: &fedpb.PointFailed{Label: label, Reason: why}})
	}
	if x.point(label) != nil {
		fail(fedpb.PointFailure_SYNCHRONIZATION_POINT_LABEL_NOT_UNIQUE)
		return
	}
	if slices.ContainsFunc(set, func(id uint32) bool { return x.federate(id) == nil }) {
		fail(fedpb.PointFailure_SYNCHRONIZATION_SET_MEMBER_NOT_JOINED)
		return
	}
	within(len(x.points)+1, f.rti.limits.points, "open synchronization points")
	p := &point{label: label, tag: tag, open: len(set) == 0, members: map[uint32]progress{}}
	x.points = append(x.points, p)
	f.tell(&fedpb.CallbackRequest_SynchronizationPointRegistrationSucceeded{
		SynchronizationPointRegistrationSucceeded: &fedpb.Point{Label: label}})
	for _, g := range x.federates {
		if p.open || has(set, g.id) {
			p.announce(g)
		}
	}
}

func (p *point) announce(f *federate) {
	p.members[f.id] = announced
	f.tell(&fedpb.CallbackRequest_AnnounceSynchronizationPoint{
		AnnounceSynchronizationPoint: &fedpb.Point{Label: p.label, Tag: p.tag}})
}

// synchronize reports whether p waits for nobody, and if so tells its members.
func (x *execution) synchronize(p *point) bool {
	for _, state := range p.members {
		if state == announced {
			return false
		}
	}
	members := keys(p.members)
	failures := filter(members, func(id uint32) bool { return p.members[id] == failed })
	done := &fedpb.Synchronized{Label: p.label, Failed: fedpb.NewHandleSet(failures...)}
	for _, id := range members {
		x.federate(id).tell(&fedpb.CallbackRequest_FederationSynchronized{FederationSynchronized: done})
	}
	return true
}
