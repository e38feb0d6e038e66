package setting

import "maps"

// Fields points to the fields in which a struct of the released API keeps its Values. Such a struct
// has a field for each of six settings, and programs and stored data rely on these fields. No more
// fields will be added: every other setting is kept in the map Extra.
type Fields struct {
	Seed, End, Pace, Record, Sync, Balance *string

	Extra *map[string]string
}

func (f Fields) byName() map[string]*string {
	return map[string]*string{
		Seed:    f.Seed,
		End:     f.End,
		Pace:    f.Pace,
		Record:  f.Record,
		Sync:    f.Sync,
		Balance: f.Balance,
	}
}

// Load returns the struct's values that are not empty, in a new map. A field takes precedence over
// an entry of the same name in Extra.
func (f Fields) Load() Values {
	values := Values{}
	for name, text := range *f.Extra {
		if text != "" {
			values[name] = text
		}
	}
	for name, field := range f.byName() {
		if *field != "" {
			values[name] = *field
		}
	}
	return values
}

// Store replaces all of the struct's values. It does not write to the old map in Extra, which
// copies of the struct may share.
func (f Fields) Store(values Values) {
	extra := maps.Clone(values)
	for name, field := range f.byName() {
		*field = values[name]
		delete(extra, name)
	}
	if len(extra) == 0 {
		extra = nil // as after decoding, so that equal values give equal structs
	}
	*f.Extra = extra
}
