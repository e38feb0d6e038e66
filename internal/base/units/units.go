// Package units holds the units of measure of scenarios, and the arithmetic of their dimensions.
package units

import (
	"cmp"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/spelling"
)

// Blank stands in a remedy for the unit of numbers that have none. A guess that is ready to paste
// would be pasted, and give wrong numbers without a word.
const Blank = "UNIT"

// Dim is a dimension: the powers of metre, second, kilogram, degree, kelvin and decibel. The zero
// Dim is that of a plain number.
type Dim struct {
	M, S, Kg, Deg, K, DB int8
	// Level is set, and all else is zero, for decibels above a reference.
	Level Level
}

// Level is a unit of decibels above a reference. Values are held as they are written, so each Level
// is a dimension of its own.
type Level uint8

// The levels.
const (
	DBW Level = iota + 1
	DBm
	DBsm
)

// Reference returns the dimension that a level measures, and the level of its base unit. For any
// other dimension, it returns that dimension and 0.
func (d Dim) Reference() (linear Dim, level float64) {
	switch d.Level {
	case DBW:
		return Dim{M: 2, S: -3, Kg: 1}, 0
	case DBm:
		return Dim{M: 2, S: -3, Kg: 1}, 30
	case DBsm:
		return Dim{M: 2}, 0
	}
	return d, 0
}

// maxPower bounds the powers of a dimension, so that they cannot overflow.
const maxPower = 20

// Times returns the dimension of a product with the nth power of e. It reports false if a power
// would be absurdly high, or a level would be combined with a unit.
func (d Dim) Times(e Dim, n int) (Dim, bool) {
	switch {
	case d == Dim{} && n == 1:
		return e, true
	case e == Dim{}:
		return d, true
	case d.Level != 0 || e.Level != 0:
		return Dim{}, d == e && n == -1
	}
	ok := n >= -maxPower && n <= maxPower
	sum := func(a, b int8) int8 {
		p := int(a) + n*int(b)
		ok = ok && p >= -maxPower && p <= maxPower
		return int8(p)
	}
	product := Dim{M: sum(d.M, e.M), S: sum(d.S, e.S), Kg: sum(d.Kg, e.Kg), Deg: sum(d.Deg, e.Deg), K: sum(d.K, e.K), DB: sum(d.DB, e.DB)}
	return product, ok
}

// Root returns the dimension of a square root, if there is one.
func (d Dim) Root() (Dim, bool) {
	root := Dim{M: d.M / 2, S: d.S / 2, Kg: d.Kg / 2, Deg: d.Deg / 2, K: d.K / 2, DB: d.DB / 2}
	return root, (d.M|d.S|d.Kg|d.Deg|d.K|d.DB)&1 == 0 && d.Level == 0
}

// Quantity is a dimension that has a name and units of its own.
type Quantity struct {
	Name string
	Dim  Dim
	// Base is the unit in which values are held.
	Base string
	// Example is a sample value for messages.
	Example string
	// Units are in the order in which messages name them.
	Units []Unit
}

// Unit is a unit of measure. Factor, an exact fraction, converts it to the base unit.
type Unit struct{ Name, Factor string }

// The lists are made once, since every number with a unit looks through them.
var (
	quantities = sync.OnceValue(named)
	all        = sync.OnceValue(func() []Quantity { return append(named(), further()...) })
)

// Quantities lists every named dimension with its units. The caller must not change the list.
func Quantities() []Quantity { return quantities() }

func named() []Quantity {
	return []Quantity{
		{"length", Dim{M: 1}, "m", "250 km", []Unit{
			{"m", "1"}, {"km", "1000"}, {"NM", "1852"}, {"nmi", "1852"},
			{"mi", "1609.344"}, {"ft", "0.3048"}, {"cm", "0.01"}, {"mm", "0.001"}}},
		{"speed", Dim{M: 1, S: -1}, "m/s", "450 kt", []Unit{
			{"m/s", "1"}, {"km/h", "10/36"}, {"kt", "1852/3600"}, {"kn", "1852/3600"},
			{"mph", "0.44704"}, {"ft/min", "3048/600000"}, {"km/s", "1000"}}},
		{"duration", Dim{S: 1}, "s", "80 ms", []Unit{
			{"ns", "1/1000000000"}, {"us", "1/1000000"}, {"ms", "1/1000"},
			{"s", "1"}, {"min", "60"}, {"h", "3600"}, {"d", "86400"}, {"week", "604800"}}},
		{"angle", Dim{Deg: 1}, "deg", "12.5 deg", []Unit{
			{"deg", "1"}, {"°", "1"},
			// 180/pi to more digits than a float64 holds.
			{"rad", "57.295779513082320876798154814105170332405472466564"}}},
		{"mass", Dim{Kg: 1}, "kg", "70 t", []Unit{{"kg", "1"}, {"g", "0.001"}, {"t", "1000"}, {"lb", "0.45359237"}}},
		{"power", Dim{M: 2, S: -3, Kg: 1}, "W", "20 MW", []Unit{
			{"W", "1"}, {"kW", "1000"}, {"MW", "1000000"}, {"GW", "1000000000"}}},
		{"frequency", Dim{S: -1}, "1/s", "5 1/h", []Unit{
			{"Hz", "1"}, {"kHz", "1000"}, {"MHz", "1000000"}, {"GHz", "1000000000"},
			{"1/s", "1"}, {"1/min", "1/60"}, {"1/h", "1/3600"}, {"1/d", "1/86400"}}},
		{"energy", Dim{M: 2, S: -2, Kg: 1}, "J", "2 kWh", []Unit{
			{"J", "1"}, {"kJ", "1000"}, {"MJ", "1000000"},
			{"Wh", "3600"}, {"kWh", "3600000"}, {"MWh", "3600000000"}, {"GWh", "3600000000000"}}},
		{"volume", Dim{M: 3}, "m3", "400 L", []Unit{{"m3", "1"}, {"L", "0.001"}}},
	}
}

// further lists the units that Parse knows besides those of Quantities. A parameter or column that
// is declared in one of them holds a number of that unit, without the rules of its dimension: 500 yr
// is more than a duration can hold.
func further() []Quantity {
	return []Quantity{
		{"ratio in decibels", Dim{DB: 1}, "dB", "3 dB", []Unit{{"dB", "1"}, {"dBi", "1"}}},
		{"level in dBW", Dim{Level: DBW}, "dBW", "60 dBW", []Unit{{"dBW", "1"}}},
		{"level in dBm", Dim{Level: DBm}, "dBm", "-110 dBm", []Unit{{"dBm", "1"}}},
		{"level in dBsm", Dim{Level: DBsm}, "dBsm", "10 dBsm", []Unit{{"dBsm", "1"}}},
		{"temperature", Dim{K: 1}, "K", "290 K", []Unit{{"K", "1"}}},
		{"power", Dim{M: 2, S: -3, Kg: 1}, "W", "20 MW", []Unit{{"mW", "0.001"}}},
		// A year has 365 days.
		{"duration", Dim{S: 1}, "s", "80 ms", []Unit{{"yr", "31536000"}}},
	}
}

// Spelled returns the symbol of a unit that is written out or misspelt in a usual way, or "".
func Spelled(s string) string {
	// Symbols whose meaning depends on their case (mW, Mm, nm) are not listed.
	for _, names := range []string{
		"m meter meters metre metres", "km km kilometer kilometers kilometre kilometres", "mi mile miles", "ft ft foot feet",
		"m/s m_s mps", "km/h km/h km_h kmh kph", "kt kts knots", "mph mph",
		"ms millis milliseconds", "s sec secs second seconds", "min min mins minute minutes", "h hr hrs hour hours", "d day days",
		"deg deg degree degrees decimal_degrees degrees_north degrees_east °n °e", "rad rad radians",
		"kg kg kilograms", "g grams", "t tonnes", "W watts", "kW kw", "Hz hz",
		"1/s per_s per_sec per_second", "1/min per_min per_minute", "1/h per_h per_hr per_hour", "1/d per_d per_day",
	} {
		if list := strings.Fields(names); slices.Contains(list[1:], strings.ReplaceAll(strings.ToLower(s), " ", "_")) {
			return list[0]
		}
	}
	return spelledFlow(strings.ToLower(s))
}

// flowPattern matches a count of vehicles in a time, such as veh/h, pcu_per_hour or vph.
var flowPattern = regexp.MustCompile(
	`^(?:1/|veh_|pcu_|(?:v|vehs?|vehicles?|cars?|pc[ue]?s?|trips?) *(?:/|[ _]per[ _]|p) *)([a-z]+)$`)

// spelledFlow returns the symbol of the frequency that a flow of vehicles stands for, or "".
func spelledFlow(s string) string {
	m := flowPattern.FindStringSubmatch(s)
	if m == nil {
		return ""
	}
	time := cmp.Or(Spelled(m[1]), m[1])
	if !slices.Contains([]string{"s", "min", "h", "d"}, time) {
		return ""
	}
	return "1/" + time
}

// Meant returns the unit that an unknown one may stand for, or "".
func Meant(text string) string {
	terms := strings.Split(Symbol(text), "/")
	for i, term := range terms {
		terms[i] = cmp.Or(Spelled(term), term)
	}
	if _, _, ok := Parse(strings.Join(terms, "/")); ok {
		return strings.Join(terms, "/")
	}
	var names []string
	for _, q := range all() {
		for _, u := range q.Units {
			if q.Dim.InDecibels() && strings.EqualFold(u.Name, text) {
				return u.Name
			}
			// Any short word is near to a symbol of one letter.
			if len(u.Name) > 1 || strings.EqualFold(u.Name, text) {
				names = append(names, u.Name)
			}
		}
	}
	if strings.HasPrefix(strings.ToLower(text), "db") {
		return "" // dBd or dBu is none of the others
	}
	return spelling.Nearest(text, names)
}

// InDecibels reports whether d is a ratio in decibels or a level.
func (d Dim) InDecibels() bool { return d == Dim{DB: 1} || d.Level != 0 }

func find(name string) (*big.Rat, Dim, bool) {
	for _, q := range all() {
		for _, u := range q.Units {
			if u.Name == name {
				factor, _ := new(big.Rat).SetString(u.Factor)
				return factor, q.Dim, true
			}
		}
	}
	return nil, Dim{}, false
}

// Parse reads a unit, or a quotient of units with powers, such as kg/h or m/s2. It returns the
// factor that converts it to base units. The empty text is the unit of plain numbers.
func Parse(text string) (factor *big.Rat, dim Dim, ok bool) {
	if factor, dim, ok = find(text); ok || text == "" {
		if !ok {
			factor = big.NewRat(1, 1)
		}
		return factor, dim, true
	}
	factor = big.NewRat(1, 1)
	terms := strings.Split(text, "/")
	above := strings.Split(terms[0], " ")
	for i, term := range append(above, terms[1:]...) {
		below := i >= len(above)
		if i == 0 && term == "1" {
			continue
		}
		power := 1
		if n := len(term) - 1; n > 0 && term[n] >= '2' && term[n] <= '9' {
			term, power = term[:n], int(term[n]-'0')
		}
		f, d, known := find(term)
		if !known {
			return nil, Dim{}, false
		}
		for range power {
			if below {
				factor.Quo(factor, f)
			} else {
				factor.Mul(factor, f)
			}
		}
		if below {
			power = -power
		}
		if dim, ok = dim.Times(d, power); !ok {
			return nil, Dim{}, false
		}
	}
	return factor, dim, ok
}

func (d Dim) quantity() (Quantity, bool) {
	for _, q := range all() {
		if q.Dim == d {
			return q, true
		}
	}
	return Quantity{}, false
}

// Unit returns the base unit of d, such as "m/s2", or "" for a plain number.
func (d Dim) Unit() string {
	if q, ok := d.quantity(); ok || d == (Dim{}) {
		return q.Base
	}
	var above []string
	below := ""
	for i, power := range []int8{d.DB, d.Kg, d.M, d.Deg, d.S, d.K} {
		name := [...]string{"dB", "kg", "m", "deg", "s", "K"}[i]
		if n := max(power, -power); n > 1 {
			name += strconv.Itoa(int(n))
		}
		if power > 0 {
			above = append(above, name)
		} else if power < 0 {
			below += "/" + name
		}
	}
	if above == nil {
		return "1" + below
	}
	return strings.Join(above, " ") + below
}

// String names the dimension with its article, such as "a length".
func (d Dim) String() string {
	q, named := d.quantity()
	switch {
	case d == Dim{}:
		return "a plain number"
	case !named:
		return fmt.Sprintf("a number of %s", d.Unit())
	case strings.ContainsRune("aeiou", rune(q.Name[0])):
		return "an " + q.Name
	}
	return "a " + q.Name
}

// Example returns a sample value for messages.
func (d Dim) Example() string {
	if q, ok := d.quantity(); ok {
		return q.Example
	}
	return strings.TrimSpace("5 " + d.Unit())
}
