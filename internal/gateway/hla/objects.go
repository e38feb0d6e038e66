package hla

import (
	"bytes"
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// maxRead is how many attributes are read at once. A request takes 256, with those of exchange.
const maxRead = 190

// maxReserved bounds the names that the run reserves, so that the RTI has room for those of others.
const maxReserved = 100_000

// objects keeps an object for each published entity of the kinds that have subscribers.
type objects struct {
	link       *link
	run        *participant.Client
	tally      *tally
	axes       []axis
	dimensions []uint32

	// wanted holds the classes that are read, and attributes those of them all.
	wanted     []*class
	attributes []string
	reader     *exchange.Reader
	byKind     map[int]*reading

	known map[sim.EntityID]*object
	// round counts the steps.
	round    int
	reserved int
}

// reading is a class, with the places of its own attributes among all that are read.
type reading struct {
	*class
	places []int
}

type object struct {
	class          *class
	handle, region uint32
	cells          [2]uint32
	// sent holds the last value of each attribute, and is nil if all are due.
	sent [][]byte
	// round is the last in which its entity was there.
	round int
}

func newObjects(l *link, m *model, run *participant.Client, t *tally) *objects {
	s := &objects{link: l, run: run, tally: t, axes: m.axes, known: map[sim.EntityID]*object{}}
	l.call(&fedpb.CallRequest_SetObjectClassRelevanceAdvisorySwitch{SetObjectClassRelevanceAdvisorySwitch: &fedpb.Switch{On: true}})
	for _, a := range m.axes {
		r := l.call(&fedpb.CallRequest_GetDimensionHandle{GetDimensionHandle: &fedpb.Name{Name: a.name}})
		s.dimensions = append(s.dimensions, r.GetHandle().ID())
	}
	for _, c := range m.kinds {
		l.findObjectClass(c)
		l.call(&fedpb.CallRequest_PublishObjectClassAttributes{PublishObjectClassAttributes: &fedpb.Members{
			Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(c.handles...)}})
	}
	return s
}

// question returns what the next step must read for some classes, or nil.
func (s *objects) question(wanted []*class) *node.ReadQuestion {
	if len(wanted) == 0 {
		s.wanted = nil
		return nil
	}
	if slices.Equal(wanted, s.wanted) {
		return s.reader.Question
	}
	s.wanted, s.attributes, s.byKind = wanted, nil, map[int]*reading{}
	var kinds sim.KindSet
	for _, c := range wanted {
		r := &reading{class: c}
		for _, name := range c.attributes {
			if !slices.Contains(s.attributes, name) {
				s.attributes = append(s.attributes, name)
			}
			r.places = append(r.places, slices.Index(s.attributes, name))
		}
		s.byKind[c.index], kinds = r, kinds|1<<c.index
	}
	s.reader = exchange.NewReader(s.run.Description, s.attributes[:min(len(s.attributes), maxRead)]...)
	s.reader.Question.Kinds = kinds
	return s.reader.Question
}

// complete returns the values of all attributes, of which the step has read the first.
func (s *objects) complete(read *node.Readings) ([]node.Packed[float64], error) {
	values := slices.Clone(read.Values[:min(len(s.attributes), maxRead)])
	for names := range slices.Chunk(s.attributes[len(values):], maxRead) {
		step, err := s.run.AdvanceTo(s.link.ctx, s.run.Now(), &node.ReadQuestion{Kinds: s.reader.Question.Kinds, Attributes: names, Shown: true})
		if err != nil {
			return nil, err
		}
		if step.Read == nil || !slices.Equal(step.Read.IDs, read.IDs) {
			return nil, errors.New("the run's entities have changed while it was held")
		}
		values = append(values, step.Read.Values...)
	}
	return values, nil
}

// update registers new entities, and sends what has changed or was asked for.
func (s *objects) update(read *node.Readings, stamp *fedpb.Handle) error {
	if s.round++; s.wanted == nil {
		return nil
	}
	entities, err := s.reader.Entities(read)
	if err != nil {
		return err
	}
	columns, err := s.complete(read)
	if err != nil {
		return err
	}
	// The regions move first: the RTI then asks for the objects that have come into somebody's.
	s.place(entities)
	asked := s.link.box.takeAsked()
	for i, e := range entities {
		o := s.known[e.ID]
		if o == nil || o.round != s.round {
			continue
		}
		values := [][]byte{idAt: encodeWhole(int64(e.ID)), nameAt: encodeText(e.Name), sideAt: encodeText(e.Side),
			positionAt: encodeVector(e.Position), velocityAt: encodeVector(e.Velocity)}
		for _, at := range s.byKind[e.Kind].places {
			values = append(values, encodeNumbers(columns[at][i]))
		}
		if asked[o.handle] {
			o.sent = nil
		}
		s.send(o, values, stamp)
	}
	return nil
}

// place gives each of the run's own entities an object, with a region where it is.
func (s *objects) place(entities []exchange.Entity) {
	var moved []uint32
	for i := range entities {
		e := &entities[i]
		if e.Key < s.run.Description.LeastKey {
			continue // it stands for a federate's object
		}
		o, cells := s.known[e.ID], [2]uint32{s.axes[0].cell(e.Position.X), s.axes[1].cell(e.Position.Y)}
		if o == nil {
			o = &object{class: s.byKind[e.Kind].class}
			if err := s.register(o, e, cells); err != nil {
				s.tally.sent(nil, o.class, err)
				continue
			}
			s.known[e.ID] = o
		} else if cells != o.cells {
			s.setRegion(o, cells)
			moved = append(moved, o.region)
		}
		o.round = s.round
	}
	s.commit(moved...)
}

func (s *objects) setRegion(o *object, cells [2]uint32) {
	for i, cell := range cells {
		if o.handle == 0 || cell != o.cells[i] {
			s.link.call(&fedpb.CallRequest_SetRangeBounds{SetRangeBounds: &fedpb.Bounds{
				Region: fedpb.NewHandle(o.region), Dimension: fedpb.NewHandle(s.dimensions[i]), Range: &fedpb.Range{Lower: cell, Upper: cell + 1}}})
		}
	}
	o.cells = cells
}

func (s *objects) commit(regions ...uint32) {
	if len(regions) > 0 {
		s.link.call(&fedpb.CallRequest_CommitRegionModifications{CommitRegionModifications: &fedpb.Subjects{Subjects: fedpb.NewHandleSet(regions...)}})
	}
}

// register fails if the RTI has no room. It gives an object its entity's name if that is free.
func (s *objects) register(o *object, e *exchange.Entity, cells [2]uint32) error {
	l := s.link
	r, err := l.try(&fedpb.CallRequest_CreateRegion{CreateRegion: &fedpb.Subjects{Subjects: fedpb.NewHandleSet(s.dimensions...)}})
	if err != nil {
		return err
	}
	o.region = r.Handle.ID()
	s.setRegion(o, cells)
	s.commit(o.region)
	class, list := fedpb.NewHandle(o.class.handle), &fedpb.AssociationList{Associations: []*fedpb.Association{
		{Attributes: fedpb.NewHandleSet(o.class.handles...), Regions: fedpb.NewHandleSet(o.region)}}}
	isNamed := e.Name != "" && s.reserved < maxReserved
	if isNamed {
		s.reserved++
		// The registration shows whether the reservation has succeeded.
		_, _ = l.try(&fedpb.CallRequest_ReserveObjectInstanceName{ReserveObjectInstanceName: &fedpb.Name{Name: e.Name}})
		r, err = l.try(&fedpb.CallRequest_RegisterObjectInstanceWithNameAndRegions{
			RegisterObjectInstanceWithNameAndRegions: &fedpb.RegisterWithRegions{Subject: class, List: list, Name: e.Name}})
	}
	if !isNamed || err != nil {
		r, err = l.try(&fedpb.CallRequest_RegisterObjectInstanceWithRegions{
			RegisterObjectInstanceWithRegions: &fedpb.RegisterWithRegions{Subject: class, List: list}})
	}
	if o.handle = r.GetHandle().ID(); err != nil {
		l.call(&fedpb.CallRequest_DeleteRegion{DeleteRegion: subject(o.region)})
	}
	return err
}

func (s *objects) send(o *object, values [][]byte, stamp *fedpb.Handle) {
	changed := slices.Clone(values)
	for i, last := range o.sent {
		if bytes.Equal(last, values[i]) {
			changed[i] = nil
		}
	}
	if m := o.class.valueMap(changed); len(m.Values) > 0 {
		_, err := s.link.try(&fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: &fedpb.Send{
			Subject: fedpb.NewHandle(o.handle), Values: m, Time: stamp}})
		if s.tally.sent(&s.tally.Updates, o.class, err); err == nil {
			o.sent = values
		}
	}
}

// removeAbsent deletes the objects of entities that are gone, hidden or no longer wanted.
func (s *objects) removeAbsent(stamp *fedpb.Handle) {
	var absent []sim.EntityID
	for id, o := range s.known {
		if o.round != s.round {
			absent = append(absent, id)
		}
	}
	slices.Sort(absent)
	for _, id := range absent {
		o := s.known[id]
		_, err := s.link.try(&fedpb.CallRequest_DeleteObjectInstanceWithTime{DeleteObjectInstanceWithTime: &fedpb.Delete{
			Subject: fedpb.NewHandle(o.handle), Time: stamp}})
		if s.tally.sent(&s.tally.Updates, o.class, err); err == nil {
			s.link.call(&fedpb.CallRequest_DeleteRegion{DeleteRegion: subject(o.region)})
			delete(s.known, id)
		}
	}
}
