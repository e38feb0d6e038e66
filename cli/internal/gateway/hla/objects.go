package hla

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// maxRead is how many attributes are read at once. A request can have 256, including the attributes
// that package exchange adds.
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

	// wanted holds the classes that are read. attributes holds the attributes of all these classes.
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
	// values holds the value of each attribute at the run's time.
	values [][]byte
	// sent holds the values of the last step. It is nil if all values must be sent.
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

// question returns what must be read for some classes at a time, or nil.
func (s *objects) question(wanted []*class, at sim.Time) *node.ReadQuestion {
	if len(wanted) == 0 {
		s.wanted = nil
		return nil
	}
	if !slices.Equal(wanted, s.wanted) {
		s.want(wanted)
	}
	// Nothing is published before the events of time 0, which cannot run while a federate may still
	// send for that time. So at time 0, read the entities as setup has left them.
	s.reader.Question.Shown = at > 0
	return s.reader.Question
}

func (s *objects) want(wanted []*class) {
	s.wanted = wanted
	s.attributes = nil
	s.byKind = map[int]*reading{}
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
}

// complete returns the values of all attributes, of which the step has read the first.
func (s *objects) complete(read *node.Readings) ([]node.Packed[float64], error) {
	values := slices.Clone(read.Values[:min(len(s.attributes), maxRead)])
	for names := range slices.Chunk(s.attributes[len(values):], maxRead) {
		q := &node.ReadQuestion{Kinds: s.reader.Question.Kinds, Attributes: names, Shown: s.reader.Question.Shown}
		step, err := s.run.AdvanceTo(s.link.ctx, s.run.Now(), q)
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

// refresh registers new entities, and returns the objects of all that were read, with their values.
func (s *objects) refresh(read *node.Readings) (list []*object, err error) {
	if s.wanted == nil {
		return nil, nil
	}
	entities, err := s.reader.Entities(read)
	if err != nil {
		return nil, err
	}
	columns, err := s.complete(read)
	if err != nil {
		return nil, err
	}
	s.place(entities)
	for i, e := range entities {
		o := s.known[e.ID]
		if o == nil || o.round != s.round {
			continue
		}
		o.values = [][]byte{idAt: encodeWhole(int64(e.ID)), nameAt: encodeText(e.Name), sideAt: encodeText(e.Side),
			positionAt: encodeVector(e.Position), velocityAt: encodeVector(e.Velocity)}
		for _, at := range s.byKind[e.Kind].places {
			o.values = append(o.values, encodeNumbers(columns[at][i]))
		}
		list = append(list, o)
	}
	return list, nil
}

// update sends what has changed in a step or was asked for.
func (s *objects) update(read *node.Readings, stamp *fedpb.Handle) error {
	s.round++
	// Move the regions first, so that the RTI asks for the objects that have entered a federate's
	// region.
	list, err := s.refresh(read)
	asked := s.link.box.take(&s.link.box.asked)
	for _, o := range list {
		if asked[o.handle] {
			o.sent = nil
		}
		s.send(o, stamp)
	}
	return err
}

// answer sends the current values to the federates that have asked. The updates have no time stamp,
// so they arrive without an advance. They are not counted, since their number depends on the wall
// clock.
func (s *objects) answer() {
	unanswered := s.link.box.take(&s.link.box.unanswered)
	if len(unanswered) == 0 {
		return
	}
	var list []*object
	for _, o := range s.known {
		if unanswered[o.handle] {
			list = append(list, o)
		}
	}
	slices.SortFunc(list, func(a, b *object) int { return cmp.Compare(a.handle, b.handle) })
	for _, o := range list {
		s.link.call(&fedpb.CallRequest_UpdateAttributeValues{UpdateAttributeValues: &fedpb.Send{
			Subject: fedpb.NewHandle(o.handle), Values: o.class.valueMap(o.values)}})
	}
}

// place gives each of the run's own entities an object, with a region where it is.
func (s *objects) place(entities []exchange.Entity) {
	var moved []uint32
	for i := range entities {
		e := &entities[i]
		if e.Key < s.run.Description.LeastKey {
			continue // it stands for a federate's object
		}
		o := s.known[e.ID]
		cells := [2]uint32{s.axes[0].cell(e.Position.X), s.axes[1].cell(e.Position.Y)}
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
	class := fedpb.NewHandle(o.class.handle)
	list := &fedpb.AssociationList{Associations: []*fedpb.Association{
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
	o.handle = r.GetHandle().ID()
	if err != nil {
		l.call(&fedpb.CallRequest_DeleteRegion{DeleteRegion: subject(o.region)})
	}
	return err
}

func (s *objects) send(o *object, stamp *fedpb.Handle) {
	changed := slices.Clone(o.values)
	for i, last := range o.sent {
		if bytes.Equal(last, o.values[i]) {
			changed[i] = nil
		}
	}
	if m := o.class.valueMap(changed); len(m.Values) > 0 {
		_, err := s.link.try(&fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: &fedpb.Send{
			Subject: fedpb.NewHandle(o.handle), Values: m, Time: stamp}})
		s.tally.sent(&s.tally.Updates, o.class, err)
		if err == nil {
			o.sent = o.values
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
		s.tally.sent(&s.tally.Updates, o.class, err)
		if err == nil {
			s.link.call(&fedpb.CallRequest_DeleteRegion{DeleteRegion: subject(o.region)})
			delete(s.known, id)
		}
	}
}
