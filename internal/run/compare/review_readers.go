package compare

import (
	"bytes"
	"io"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// mostDrawn is how many entities of each kind are drawn at each stop.
const mostDrawn = 500

// testReaders runs the scenario, and calls the functions that must only read: those for drawing at
// a few stops, and the others at the end.
func (r *review) testReaders() {
	p, err := r.setup()
	if err != nil {
		return
	}
	simulation, err := host.New(p)
	if err != nil {
		return
	}
	s, err := simulation.InSteps(r.ctx)
	if err != nil {
		return
	}
	known := len(r.warnings)
	end := p.Horizon(0)
	for _, stop := range []sim.Time{1, end / 61, end / 7, end / 2, sim.Never} {
		if s.StepTo(r.ctx, stop, nil) != nil {
			return
		}
		r.testDrawing(p, s.Outcome())
	}
	out, err := s.Finish()
	if err != nil {
		return
	}
	if out.Digest != r.digest && len(r.warnings) == known {
		r.refuse("drawing", "a label, an attribute, a figure or a detail changes "+
			"a variable that handlers read, so watching a run changes its results: let it only read")
	}
	r.testResults(simulation.Final(out), out)
	r.testRates(func() *sim.Final { return simulation.Final(out) })
}

// drawer is a function of the model that shows a state.
type drawer struct {
	name string
	call func(id sim.EntityID, state unsafe.Pointer)
}

func drawersOf(p *sim.Program, kind uint16, now sim.Time) []drawer {
	k := p.Kinds[kind]
	list := []drawer{
		{"Style.Label", func(id sim.EntityID, state unsafe.Pointer) { k.Label(id, state) }},
		{"DrawFigures", func(id sim.EntityID, state unsafe.Pointer) { k.Figures(id, state, now) }},
		{"DrawDetails", func(id sim.EntityID, state unsafe.Pointer) { k.Details(id, state, now) }},
	}
	add := func(name string, read func(sim.EntityID, unsafe.Pointer, sim.Time) float64) {
		call := func(id sim.EntityID, state unsafe.Pointer) { read(id, state, now) }
		list = append(list, drawer{"attribute " + name, call})
	}
	for _, a := range p.Attributes(kind) {
		if read := k.Reader(a.Name); read != nil {
			add(a.Name, read)
		} else if !a.Public {
			add(a.Name, func(_ sim.EntityID, state unsafe.Pointer, _ sim.Time) float64 { return a.Read(state) })
		}
	}
	for _, name := range k.TextAttributes() {
		add(name, k.Reader(sim.TextIndex(name)))
	}
	for _, n := range p.DrawnNetworks() {
		if n.Style != nil && n.Style.Kind == kind {
			list = append(list, edgeDrawer(n, now))
		}
	}
	return list
}

func edgeDrawer(n sim.DrawnNetwork, now sim.Time) drawer {
	held := map[sim.EntityID][]sim.Arc{}
	for node := range n.Nodes() {
		for _, a := range n.Arcs(node) {
			id := n.Holder(a)
			held[id] = append(held[id], a)
		}
	}
	return drawer{"the EdgeStyle of network " + n.Title, func(id sim.EntityID, state unsafe.Pointer) {
		for _, a := range held[id][:min(len(held[id]), mostDrawn)] {
			n.Style.Read(a, state)
			if n.Style.Details != nil {
				n.Style.Details(a, state, now)
			}
		}
	}}
}

func (r *review) testDrawing(p *sim.Program, out *node.Outcome) {
	encode := p.Declared().AppendState
	drawers := make([][]drawer, len(p.Kinds))
	drawn := make([]int, len(p.Kinds))
	var before, after []byte
	out.States(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if drawn[kind]++; drawn[kind] > mostDrawn || p.Kinds[kind].Tiles {
			return true
		}
		if drawers[kind] == nil {
			drawers[kind] = drawersOf(p, kind, out.End)
		}
		before = encode(before[:0], kind, state)
		for _, d := range drawers[kind] {
			try(func() { d.call(id, state) })
			if after = encode(after[:0], kind, state); !bytes.Equal(before, after) {
				name := p.Kinds[kind].Name
				r.refuse(name, "%s changes the state of kind %s, so watching a "+
					"run changes its results: work on a copy of the state and its slices", d.name, name)
				before = append(before[:0], after...)
			}
		}
		return true
	})
}

// testResults tests that results, pictures and files leave the final states as they are.
func (r *review) testResults(f *sim.Final, out *node.Outcome) {
	p := f.Program
	before := hashStates(p, out)
	test := func(what string, call func()) {
		try(call)
		after := hashStates(p, out)
		for kind, k := range p.Kinds {
			if before[kind] != after[kind] {
				r.refuse(k.Name, "the function for %s changes the states of kind "+
					"%s, so what is read or run afterwards differs between one process and nodes: work "+
					"on a copy of the state and its slices", what, k.Name)
			}
		}
		before = after
	}
	test("results", func() { _, _ = p.Results(f) })
	test("pictures", func() { _, _ = p.Pictures(f) })
	for _, file := range p.OutputFiles() {
		test(file.Name, func() { _ = file.Write(f, io.Discard) })
	}
}

// hashStates returns a hash of the states of each kind.
func hashStates(p *sim.Program, out *node.Outcome) []uint64 {
	encode := p.Declared().AppendState
	hashes := make([]uint64, len(p.Kinds))
	var data []byte
	out.States(func(_ sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if !p.Kinds[kind].Tiles {
			data = encode(data[:0], kind, state)
			hashes[kind] = sim.DigestBytes(hashes[kind], data)
		}
		return true
	})
	return hashes
}

// testWarner tests that Warnings leaves the parameters as they are. The scenario's have been
// through it already, so a second call would not sort them or fill them in again. It therefore also
// gets them in reverse order, and as zeros.
func (r *review) testWarner() {
	if _, ok := r.original.Fork.Params.(sim.Warner); !ok {
		return
	}
	for _, alter := range []func(reflect.Value){func(reflect.Value) {}, reverse, reflect.Value.SetZero} {
		given := r.copyParams()
		kept := r.copyParams()
		isKept := func(index []int) bool {
			return reflect.DeepEqual(given.FieldByIndex(index).Interface(), kept.FieldByIndex(index).Interface())
		}
		wasEqual := map[string]bool{} // A NaN does not equal itself.
		for _, p := range r.params() {
			alter(given.FieldByIndex(p.Index))
			alter(kept.FieldByIndex(p.Index))
			wasEqual[p.Path] = isKept(p.Index)
		}
		try(func() { given.Addr().Interface().(sim.Warner).Warnings() })
		for _, p := range r.params() {
			if wasEqual[p.Path] && !isKept(p.Index) {
				r.refuse("params."+p.Path, "the method Warnings changes params.%s, "+
					"but a sweep calls it for only some points: work on a copy, or move the change "+
					"to setup", p.Path)
			}
		}
	}
}

func reverse(list reflect.Value) {
	if list.Kind() != reflect.Slice {
		return
	}
	swap := reflect.Swapper(list.Interface())
	for i := range list.Len() / 2 {
		swap(i, list.Len()-1-i)
	}
}
