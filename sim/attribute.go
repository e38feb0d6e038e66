package sim

import (
	"math"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// Computed is an attribute that is computed from the state of an entity and the time.
type Computed[S any] struct {
	Name string
	// Read returns NaN if the entity has no value. It is called between events, from any goroutine,
	// and must not change the state.
	Read func(id EntityID, s *S, now Time) float64
	// Withheld, in place of Read, tells those who ask for the name why it is no attribute, as in
	// "it is a text: record it in a table".
	Withheld string
	// Unit, such as "m", lets breakpoints and filters compare the attribute with "3 km".
	Unit string
	// Doc says what the values mean, in the legend of the live view.
	Doc string
	// Unlisted keeps it out of all lists, so that only those who know its name read it.
	Unlisted bool
	// Text, in place of Read, makes the attribute a text, which only the live view offers. It
	// returns one of the texts of Builder.DefineTexts, or false if the entity has no value.
	Text func(id EntityID, s *S, now Time) (string, bool)
	// Drifts says that the value changes between the entity's events. A breakpoint can then wait for
	// a condition on it only if it has Crossing.
	Drifts bool
	// Crossing returns the next time after now at which the value may come to a level, pass it or
	// leave it, unless the state changes. That may be Never. reaches is false if the value may jump
	// over the level then. Crossing is called like Read.
	Crossing func(id EntityID, s *S, now Time, level float64) (at Time, reaches bool)
}

func (a Computed[S]) drift() declared.Drift[EntityID, Time] {
	drift := declared.Drift[EntityID, Time]{Drifts: a.Drifts}
	if search := a.Crossing; search != nil {
		drift.Crossing = func(id EntityID, state unsafe.Pointer, now Time, level float64) (Time, bool) {
			return search(id, (*S)(state), now, level)
		}
	}
	return drift
}

type computed struct {
	name, withheld, unit, doc string
	unlisted                  bool
	read                      func(id EntityID, state unsafe.Pointer, now Time) float64
	// textName is the name of the text attribute whose index this attribute is, or empty.
	textName string
	drift    declared.Drift[EntityID, Time]
}

// DefineAttributes gives a kind these attributes instead of the fields of its state and what it
// publishes. It is for a state whose fields hold only what was so at its last event.
func DefineAttributes[S any](k Kind[S], list ...Computed[S]) {
	k.b.mustBeInSetup("DefineAttributes")
	info := k.b.prog.Kinds[k.id]
	info.Style.computed = make([]computed, len(list))
	for i, a := range list {
		if a.Text != nil {
			info.Style.computed[i] = textIndexOf(k, a)
			continue
		}
		c, read := computed{name: a.Name, withheld: a.Withheld, unit: a.Unit, doc: a.Doc, unlisted: a.Unlisted}, a.Read
		if a.Name == "" || (read == nil) == (a.Withheld == "") {
			k.b.faultf("attribute %q of kind %s needs a name, and either Read or Withheld", a.Name, info.Name)
		}
		c.drift = a.drift()
		if read != nil {
			c.read = func(id EntityID, state unsafe.Pointer, now Time) float64 { return read(id, (*S)(state), now) }
		}
		info.Style.computed[i] = c
	}
}

// appendComputed appends the attributes of DefineAttributes.
func (k *KindInfo) appendComputed(list []Attribute) []Attribute {
	for _, c := range k.Style.computed {
		if c.read != nil && !c.unlisted {
			list = append(list, Attribute{c.name, false, func(unsafe.Pointer) float64 { return math.NaN() }, c.unit, c.doc})
		}
	}
	return list
}

// Reader returns the function that reads an attribute of DefineAttributes, by its exact name, or
// nil for any other. It is for engines.
func (k *KindInfo) Reader(name string) func(id EntityID, state unsafe.Pointer, now Time) float64 {
	for _, c := range k.Style.computed {
		if c.name == name && c.read != nil {
			return c.read
		}
	}
	return nil
}

// Drift returns how an attribute of DefineAttributes changes between events, by its exact name. It
// is for engines.
func (k *KindInfo) Drift(name string) declared.Drift[EntityID, Time] {
	for _, c := range k.Style.computed {
		if c.name == name && c.read != nil {
			return c.drift
		}
	}
	return declared.Drift[EntityID, Time]{}
}

// Withheld returns the reasons of DefineAttributes, by names in lower case. It is for engines.
func (k *KindInfo) Withheld() (reasons map[string]string) {
	for _, c := range k.Style.computed {
		if c.read == nil {
			if reasons == nil {
				reasons = map[string]string{}
			}
			reasons[strings.ToLower(c.name)] = c.withheld
		}
	}
	return reasons
}
