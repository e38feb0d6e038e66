package evidence

import (
	"strings"
	"time"
)

// OrbitField is a field of an Orbit Mean-Elements Message (OMM) that can rule out SGP4.
type OrbitField struct {
	Heading string
	// Otherwise completes the sentence "HEADING is VALUE, ".
	Otherwise string
	// fits matches the values that agree with SGP4, and rulesOut those that do not.
	fits, rulesOut string
}

func orbitFields() []OrbitField {
	return []OrbitField{
		{Heading: "EPHEMERIS_TYPE", Otherwise: "which stands for SGP4-XP", rulesOut: `4([.,]0*)?`},
		{Heading: "MEAN_ELEMENT_THEORY", Otherwise: "not SGP4", fits: `(SGP/)?SGP4`},
		{Heading: "TIME_SYSTEM", Otherwise: "not UTC", fits: `UTC`},
		{Heading: "REF_FRAME", Otherwise: "not TEME", fits: `TEME`},
		{Heading: "CENTER_NAME", Otherwise: "not EARTH", fits: `EARTH`},
	}
}

// AgainstSGP4 returns a test that finds the first field which rules out SGP4 in a row of OMM. The
// row has its values by their headings in capitals.
func AgainstSGP4() func(row map[string]string) (field OrbitField, found bool) {
	fields := orbitFields()
	var contradicts []func(value string) bool
	for _, f := range fields {
		fits, rulesOut := whole(f.fits), whole(f.rulesOut)
		contradicts = append(contradicts, func(value string) bool {
			return !fits(value) || (f.rulesOut != "" && rulesOut(value))
		})
	}
	return func(row map[string]string) (OrbitField, bool) {
		for i, f := range fields {
			if value := row[f.Heading]; value != "" && contradicts[i](value) {
				return f, true
			}
		}
		return OrbitField{}, false
	}
}

// IsNoDate reports whether a catalogue of satellites means by a text that there is no such date.
func IsNoDate(text string) bool {
	switch strings.ToUpper(text) {
	case "", "NULL", "NONE", "NA", "N/A", "NAN", "NAT", `\N`:
		return true
	}
	return false
}

// GoneBy returns when a satellite is gone, given the date of its decay. Catalogues give only the
// day, on which the satellite still flies and often gets its last elements.
func GoneBy(decay time.Time) time.Time {
	const day = 24 * time.Hour
	if decay.Equal(decay.Truncate(day)) {
		return decay.Add(day)
	}
	return decay
}
