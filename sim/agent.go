package sim

import (
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"unsafe"
)

// AgentInfo is a declared type of agent.
type AgentInfo struct {
	// Name is also that of its table, whose columns are the observations as float64, then reward
	// and done.
	Name string `json:"name"`
	Doc  string `json:"doc,omitempty"`
	// Observations are numbers. Their Min and Max describe them, and are not enforced.
	Observations []InputField `json:"observations"`
	// Action is the name of the input that answers.
	Action   string     `json:"action"`
	Entities []EntityID `json:"entities"`
	// Series is the index of its table in Program.Series.
	Series int `json:"series"`

	// cutOffs holds the functions that OnCutOff was given, by kind.
	cutOffs map[uint16]CutOffHandler
}

// CutOffHandler returns the last row of an agent's table for an entity. It is for engines.
type CutOffHandler func(c *Context, state unsafe.Pointer, asked bool) (row []byte)

// CutOff returns the handler that OnCutOff has set for a kind, or nil.
func (a *AgentInfo) CutOff(kind uint16) CutOffHandler { return a.cutOffs[kind] }

// Agent is a type of entity that an outside controller steers, as in reinforcement learning. Such
// an entity asks whenever it needs a decision, with what it observes and the reward since it last
// asked. A controller answers with an input one tick later. Without one, no answer comes, so the
// entity must not wait for it. What entities ask is also a table of the run.
type Agent[O any] struct {
	info *AgentInfo
	// values stores an observation in a row.
	values func(row []byte, observation O)
}

// DefineAgent declares a type of agent, whose actions are an input. O is a struct of numbers,
// booleans and durations, with the tags col, unit, min, max and doc of DefineInput.
func DefineAgent[O, A any](b *Builder, name, doc string, action Event[A]) Agent[O] {
	var layout InputInfo
	var readers []func(unsafe.Pointer) float64
	t := reflect.TypeFor[O]()
	err := fmt.Errorf("%v is not a struct", t)
	if t.Kind() == reflect.Struct {
		err = layout.addFields(t, 0, "", "")
		eachLeaf(t, func(f reflect.StructField) { readers = append(readers, numberReader(f.Type)) })
	}
	if err == nil && (len(readers) != len(layout.places) || slices.ContainsFunc(readers, func(read func(unsafe.Pointer) float64) bool { return read == nil })) {
		err = fmt.Errorf("%v must contain only numbers, booleans and durations", t)
	}
	if err != nil {
		b.faultf("agent %s: observation: %w", name, err)
	}
	return Agent[O]{b.defineAgent(name, doc, layout.Fields, action.id), func(row []byte, o O) {
		for i, read := range readers {
			putFloat(row, i, read(unsafe.Add(unsafe.Pointer(&o), layout.places[i].offset)))
		}
	}}
}

// DefineAgentOf is DefineAgent for observations that are chosen at run time.
func DefineAgentOf[A any](b *Builder, name, doc string, observations []InputField, action Event[A]) Agent[[]float64] {
	return Agent[[]float64]{b.defineAgent(name, doc, observations, action.id), func(row []byte, o []float64) {
		if len(o) != len(observations) {
			panic(breach("agent %s has %d observations, not %d", name, len(observations), len(o)))
		}
		for i, x := range o {
			putFloat(row, i, x)
		}
	}}
}

func (b *Builder) defineAgent(name, doc string, observations []InputField, action uint16) *AgentInfo {
	info := &AgentInfo{Name: name, Doc: doc, Observations: slices.Clone(observations), Action: b.inputOf(action, "DefineAgent").Name}
	info.cutOffs = map[uint16]CutOffHandler{}
	var columns []Column
	for i, f := range observations {
		info.Observations[i].Type = NumberInput
		columns = append(columns, Column{Name: f.Name, Unit: f.Unit, Type: reflect.TypeFor[float64]()})
	}
	columns = append(columns, Column{Name: "reward", Type: reflect.TypeFor[float64]()}, Column{Name: "done", Type: reflect.TypeFor[bool]()})
	info.Series = int(DefineColumnTable(b, name, doc, columns).id)
	b.prog.Agents = append(b.prog.Agents, info)
	return info
}

func putFloat(row []byte, i int, x float64) {
	binary.LittleEndian.PutUint64(row[8*i:], math.Float64bits(x))
}

// Add makes an entity of the scenario such an agent, and gives it a name.
func (a Agent[O]) Add(b *Builder, id EntityID, name string) {
	b.SetName(id, name)
	a.info.Entities = append(a.info.Entities, id)
}

// Ask asks for the entity's next action.
func (a Agent[O]) Ask(c *Context, observation O, reward float64) { a.write(c, observation, reward, 0) }

// End ends the entity's episode.
func (a Agent[O]) End(c *Context, observation O, reward float64) { a.write(c, observation, reward, 1) }

// OnCutOff sets what an entity of kind k tells its controller if the episode is over before the
// entity has ended it: the run stops, or reaches its end or a limit of steps. f returns the
// observation at that time, in which NaN keeps the last value, and the reward since the entity last
// asked. asked is set if that was at the last instant, so that no further step has begun. f is no
// event of the run: it may look around and draw random numbers, but must change nothing.
func OnCutOff[S, O any](k Kind[S], a Agent[O], f func(c *Context, s *S, asked bool) (O, float64)) {
	k.b.refuseIfReplaced("OnCutOff for one kind and agent", a.info.cutOffs[k.id] != nil)
	a.info.cutOffs[k.id] = func(c *Context, state unsafe.Pointer, asked bool) []byte {
		observation, reward := f(c, (*S)(state), asked)
		row := make([]byte, a.rowSize())
		a.fill(row, observation, reward, 0)
		return row
	}
}

func (a Agent[O]) rowSize() int { return 8*len(a.info.Observations) + 9 }

func (a Agent[O]) write(c *Context, observation O, reward float64, done byte) {
	a.fill(c.eng.ObserveRow(uint16(a.info.Series), a.rowSize()), observation, reward, done)
}

func (a Agent[O]) fill(row []byte, observation O, reward float64, done byte) {
	if !finite(reward) {
		panic(breach("agent %s: the reward is %g: use a finite number", a.info.Name, reward))
	}
	n := len(a.info.Observations)
	a.values(row, observation)
	putFloat(row, n, reward)
	row[8*n+8] = done
}
