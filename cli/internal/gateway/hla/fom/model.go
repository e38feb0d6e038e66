package fom

import (
	"maps"
	"math"
	"slices"
	"sort"
)

// Handles that are the same in every Model.
const (
	RootHandle       uint32 = 1
	PrivilegeHandle  uint32 = 1
	ReliableHandle   uint32 = 1
	BestEffortHandle uint32 = 2
)

// Model is the merged FOM of a federation. Nothing in it is changed once it has been returned.
// Handles count from 1 for each sort of thing, and mean the same in the models that With derives.
// Pointers do not. A look-up returns nil or 0 for what does not exist.
type Model struct {
	Objects, Interactions Classes
	Dimensions            Table[Dimension]
	Transportations       Table[Transportation]
	UpdateRates           Table[UpdateRate]
	switches              Table[Switch]
	// size counts against maxDefinitions.
	size int
}

// Table holds things that have a name and a handle.
type Table[T any] struct {
	list    []T
	handles map[string]uint32
}

// Len returns the highest handle.
func (t *Table[T]) Len() int { return len(t.list) }

// Handle returns the handle for a name.
func (t *Table[T]) Handle(name string) uint32 { return t.handles[name] }

// Named returns the entry for a name.
func (t *Table[T]) Named(name string) *T { return t.At(t.handles[name]) }

// At returns the entry for a handle.
func (t *Table[T]) At(handle uint32) *T {
	if handle == 0 || uint64(handle) > uint64(len(t.list)) {
		return nil
	}
	return &t.list[handle-1]
}

func (t *Table[T]) add(name string, v T) {
	if t.handles == nil {
		t.handles = map[string]uint32{}
	}
	t.list = append(t.list, v)
	t.handles[name] = uint32(len(t.list))
}

func (t *Table[T]) clone() Table[T] { return Table[T]{slices.Clone(t.list), maps.Clone(t.handles)} }

// Classes is the tree of object classes, or that of interaction classes.
type Classes struct {
	list   []*Class
	byName map[string]uint32
	// members is the highest handle of a member.
	members uint32
}

// At returns the class for a handle.
func (t *Classes) At(handle uint32) *Class {
	if handle == 0 || uint64(handle) > uint64(len(t.list)) {
		return nil
	}
	return t.list[handle-1]
}

// Named returns the class for a full name, of which the root may be left out.
func (t *Classes) Named(name string) *Class {
	if handle, ok := t.byName[name]; ok {
		return t.At(handle)
	}
	return t.At(t.byName[t.list[0].Name+"."+name])
}

// Delivery says how an attribute or an interaction is sent unless its sender changes that.
type Delivery struct {
	// TimeStamped is false for receive order.
	TimeStamped    bool
	Transportation uint32
	// order and transportation are empty until a module states them.
	order, transportation string
}

// Class is a class of objects or of interactions.
type Class struct {
	Handle uint32
	// Name is the full one, from the root on.
	Name string
	// Parent is nil for the root.
	Parent *Class
	// Delivery is that of an interaction class.
	Delivery

	// own holds the members that are not inherited, by rising handle.
	own                  Table[Member]
	dimensions, directed []uint32
	// origin is the module that stated the Delivery.
	origin string
}

// Member is an attribute or a parameter. It has the same handle in the classes that inherit it.
type Member struct {
	Handle         uint32
	Name, DataType string
	// Delivery is that of an attribute.
	Delivery

	origin string
}

// Is reports whether the class is the one with the handle, or inherits from it.
func (c *Class) Is(handle uint32) bool {
	for c != nil && c.Handle != handle {
		c = c.Parent
	}
	return c != nil
}

// Member returns an own or inherited member by its handle.
func (c *Class) Member(handle uint32) *Member {
	for ; c != nil; c = c.Parent {
		own := c.own.list
		if i := sort.Search(len(own), func(i int) bool { return own[i].Handle >= handle }); i < len(own) && own[i].Handle == handle {
			return &own[i]
		}
	}
	return nil
}

// MemberNamed returns an own or inherited member by its name.
func (c *Class) MemberNamed(name string) *Member {
	for ; c != nil; c = c.Parent {
		if m := c.own.Named(name); m != nil {
			return m
		}
	}
	return nil
}

// Members returns a new list of all members, the inherited ones first.
func (c *Class) Members() []*Member {
	if c == nil {
		return nil
	}
	list := c.Parent.Members()
	for i := range c.own.list {
		list = append(list, &c.own.list[i])
	}
	return list
}

// Dimensions returns the sorted handles of the dimensions that are available, inherited ones too.
// As in HLA 4, they hold for the whole class, also if a module of 2010 gives them to an attribute.
func (c *Class) Dimensions() (handles []uint32) {
	for ; c != nil; c = c.Parent {
		handles = append(handles, c.dimensions...)
	}
	slices.Sort(handles)
	return slices.Compact(handles)
}

// Switch returns a switch as the first module that has it sets it. Without one, it is off.
func (m *Model) Switch(name string) Switch {
	if s := m.switches.Named(name); s != nil {
		return *s
	}
	return Switch{}
}

// noBound is the upper bound of a dimension for which no module gives one.
const noBound = math.MaxUint32

// New returns a model with the roots, transportations and dimensions of the standard.
func New() *Model {
	m := new(Model)
	standard := Delivery{TimeStamped: true, Transportation: ReliableHandle}
	m.Objects.add(ObjectRoot, nil).own.add(PrivilegeToDelete, Member{Handle: PrivilegeHandle, Name: PrivilegeToDelete, Delivery: standard})
	m.Objects.members = PrivilegeHandle
	m.Interactions.add(InteractionRoot, nil).Delivery = standard
	m.Transportations.add(Reliable, Transportation{Name: Reliable, Reliable: "Yes"})
	m.Transportations.add(BestEffort, Transportation{Name: BestEffort, Reliable: "No"})
	m.UpdateRates.add(DefaultUpdateRate, UpdateRate{Name: DefaultUpdateRate})
	m.Dimensions.add("HLAfederate", Dimension{Name: "HLAfederate", UpperBound: noBound})
	m.Dimensions.add("HLAserviceGroup", Dimension{Name: "HLAserviceGroup", UpperBound: 7})
	return m
}

func (t *Classes) add(name string, parent *Class) *Class {
	if t.byName == nil {
		t.byName = map[string]uint32{}
	}
	c := &Class{Handle: uint32(len(t.list) + 1), Name: name, Parent: parent, Delivery: Delivery{Transportation: ReliableHandle}}
	t.list, t.byName[name] = append(t.list, c), c.Handle
	return c
}

func (t *Classes) clone() Classes {
	next := Classes{byName: maps.Clone(t.byName), members: t.members}
	for _, old := range t.list {
		c := *old
		c.own = c.own.clone()
		c.dimensions = slices.Clone(c.dimensions)
		c.directed = slices.Clone(c.directed)
		if c.Parent != nil {
			c.Parent = next.At(c.Parent.Handle) // it has a lower handle
		}
		next.list = append(next.list, &c)
	}
	return next
}
