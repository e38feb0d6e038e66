package setting

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Values holds the settings that a run was given, by name and as the user wrote them. A setting
// that is absent has its default. No method changes its receiver.
type Values map[string]string

// Names returns the names in v, sorted.
func (v Values) Names() []string { return slices.Sorted(maps.Keys(v)) }

// IsOn reports whether a Switch is on.
func (v Values) IsOn(name string) bool { return v[name] == On }

// Over returns the values of v, and those of base for the settings that v lacks.
func (v Values) Over(base Values) Values {
	merged := Values{}
	maps.Copy(merged, base)
	maps.Copy(merged, v)
	return merged
}

// Without returns v without the settings that have the trait. Unknown names stay, for Check to
// report.
func (v Values) Without(trait Traits) Values {
	rest := maps.Clone(v)
	for _, name := range NamesWith(trait) {
		delete(rest, name)
	}
	return rest
}

// Any reports whether v holds a setting that has the trait.
func (v Values) Any(trait Traits) bool {
	return slices.ContainsFunc(NamesWith(trait), func(name string) bool { return v[name] != "" })
}

// Check returns an error for the first setting that is unknown or invalid. The error starts with
// the setting's name.
func (v Values) Check() error {
	for _, name := range v.Names() {
		s := Named(name)
		if s.Name == "" {
			return fmt.Errorf("%.40q: unknown to this program, whose settings are %s",
				name, strings.Join(Names(), ", "))
		}
		if s.Check == nil {
			continue
		}
		if err := s.Check(v[name]); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
