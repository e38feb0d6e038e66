package units

import (
	"cmp"
	"math/big"
	"slices"
	"strings"
	"sync"
)

// This file reads the other ways in which people write a unit.

// Spellings returns the other names of each unit, by its symbol. The caller must not change them.
func Spellings() map[string][]string { return spellings() }

var spellings = sync.OnceValue(func() map[string][]string {
	all := map[string][]string{}
	for _, line := range []string{
		"ns nanosecond nanoseconds",
		"us µs μs microsecond microseconds",
		"ms millisecond milliseconds",
		"s sec secs second seconds",
		"min mins minute minutes",
		"h hr hrs hour hours",
		"d day days",
		"week weeks",
		"yr yrs year years",
		"mm millimetre millimetres millimeter millimeters",
		"cm centimetre centimetres centimeter centimeters",
		"m metre metres meter meters",
		"km kilometre kilometres kilometer kilometers",
		"mi mile miles",
		"ft foot feet",
		"kt kts knot knots",
		"deg degree degrees",
		"rad radian radians",
		"g gram grams",
		"kg kilogram kilograms",
		"t tonne tonnes",
		"lb lbs pound pounds",
		"W watt watts",
		"kW kilowatt kilowatts",
		"MW megawatt megawatts",
		"GW gigawatt gigawatts",
		"Hz hertz",
		"J joule joules",
		"L litre litres liter liters",
	} {
		names := strings.Fields(line)
		all[names[0]] = names[1:]
	}
	return all
})

var symbols = sync.OnceValue(func() map[string]string {
	bySpelling := map[string]string{}
	for symbol, names := range spellings() {
		for _, name := range names {
			bySpelling[name] = symbol
		}
	}
	return bySpelling
})

// Symbol rewrites a unit as Parse reads it: "miles per hour" as mi/h, "/year" as 1/yr and "m²" as
// m2. What it does not know is left as it is.
func Symbol(text string) string {
	terms := strings.Split(strings.ReplaceAll(" "+text, " per ", "/"), "/")
	for i, term := range terms {
		terms[i] = termSymbol(strings.TrimSpace(term))
	}
	if len(terms) > 1 && terms[0] == "" {
		terms[0] = "1"
	}
	return strings.Join(terms, "/")
}

// termSymbol returns the symbol of one unit, which may have a power.
func termSymbol(term string) string {
	const longestSymbol = 3 // Only in words is the case of no importance.
	power := ""
	for _, p := range [][2]string{{"²", "2"}, {"³", "3"}, {"^2", "2"}, {"^3", "3"}} {
		if name, ok := strings.CutSuffix(term, p[0]); ok {
			term, power = name, p[1]
		}
	}
	name := term
	if len(name) > longestSymbol {
		name = strings.ToLower(name)
	}
	return cmp.Or(symbols()[name], term) + power
}

// Read is Parse for a unit in any of the spellings that Symbol knows.
func Read(text string) (factor *big.Rat, dim Dim, ok bool) { return Parse(Symbol(text)) }

// SymbolInHeading is Symbol for the heading of a column. There, a unit may also be in capitals,
// have underscores, and name what a rate counts, as in faults_per_year or f/(km·yr).
func SymbolInHeading(text string) string {
	plain := strings.Map(func(r rune) rune {
		if strings.ContainsRune("_().·⋅*", r) {
			return ' '
		}
		return r
	}, " "+text)
	plain = strings.NewReplacer(" per ", "/", " Per ", "/", " PER ", "/").Replace(plain)
	above, below, isQuotient := strings.Cut(plain, "/")
	above = strings.TrimSpace(above)
	const counted = "f fault faults failure failures event events occ"
	isCounted := above == "" || slices.Contains(strings.Fields(counted), strings.ToLower(above))
	if isQuotient && isCounted {
		above = "1"
	}
	terms := []string{headingTerm(above)}
	for _, term := range strings.Fields(strings.NewReplacer("/", " ", "-", " ").Replace(below)) {
		if term == "a" || term == "y" {
			term = "yr"
		}
		terms = append(terms, headingTerm(term))
	}
	return strings.Join(terms, "/")
}

func headingTerm(term string) string {
	if _, _, known := find(term); known {
		return term
	}
	lower := strings.ToLower(term)
	if lower == "yr" {
		return lower
	}
	return cmp.Or(Spelled(term), symbols()[lower], termSymbol(term))
}
