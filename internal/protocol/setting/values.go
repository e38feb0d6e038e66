package setting

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Values holds the settings that a run was given, as the user wrote them. A setting that is empty
// has its default. No method changes its receiver, so copies may share Extra.
//
// Six settings have fields, because stored data has keys for them. A new setting goes into Extra.
type Values struct {
	Seed string `json:"seed,omitempty"`
	End  string `json:"end,omitempty"`
	// Record is the recording level.
	Record string `json:"record,omitempty"`
	Pace   string `json:"pace,omitempty"`
	// Balance is the policy of load balancing; see loadbalance.ParsePolicy.
	Balance string `json:"balance,omitempty"`
	// Sync is the synchronization; see lbts.ParseSync.
	Sync string `json:"sync,omitempty"`
	// Extra holds the other settings by name. It is nil if there are none, as after decoding.
	Extra map[string]string `json:"settings,omitempty"`
}

// FromMap returns the settings that a map holds by name. It leaves out those that are empty.
func FromMap(byName map[string]string) Values {
	var v Values
	fields := v.fields()
	for name, text := range byName {
		switch field := fields[name]; {
		case text == "":
		case field != nil:
			*field = text
		case v.Extra == nil:
			v.Extra = map[string]string{name: text}
		default:
			v.Extra[name] = text
		}
	}
	return v
}

// ByName returns the settings that are not empty, in a new map. A field takes precedence over an
// entry of the same name in Extra.
func (v Values) ByName() map[string]string {
	byName := map[string]string{}
	for name, text := range v.Extra {
		if text != "" {
			byName[name] = text
		}
	}
	for name, field := range v.fields() {
		if *field != "" {
			byName[name] = *field
		}
	}
	return byName
}

func (v *Values) fields() map[string]*string {
	return map[string]*string{
		Seed:    &v.Seed,
		End:     &v.End,
		Record:  &v.Record,
		Pace:    &v.Pace,
		Balance: &v.Balance,
		Sync:    &v.Sync,
	}
}

// Get returns the value of a setting, or "".
func (v Values) Get(name string) string { return v.ByName()[name] }

// IsOn reports whether a Switch is on.
func (v Values) IsOn(name string) bool { return v.Get(name) == On }

// With returns v with another value for one setting.
func (v Values) With(name, text string) Values {
	byName := v.ByName()
	byName[name] = text
	return FromMap(byName)
}

// Over returns the values of v, and those of base for the settings that v lacks.
func (v Values) Over(base Values) Values {
	merged := base.ByName()
	maps.Copy(merged, v.ByName())
	return FromMap(merged)
}

// Without returns v without the settings that have the trait. Unknown names stay, for Check to
// report.
func (v Values) Without(trait Traits) Values {
	rest := v.ByName()
	for _, name := range NamesWith(trait) {
		delete(rest, name)
	}
	return FromMap(rest)
}

// Any reports whether v holds a setting that has the trait.
func (v Values) Any(trait Traits) bool {
	return slices.ContainsFunc(NamesWith(trait), func(name string) bool { return v.Get(name) != "" })
}

// Check returns an error for the first setting that is unknown or invalid. The error starts with
// the setting's name.
func (v Values) Check() error {
	byName := v.ByName()
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		s := Named(name)
		if s.Name == "" {
			return fmt.Errorf("%.40q: unknown to this program, whose settings are %s",
				name, strings.Join(Names(), ", "))
		}
		if s.Check == nil {
			continue
		}
		if err := s.Check(byName[name]); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
