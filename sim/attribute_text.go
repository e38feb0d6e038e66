package sim

import (
	"math"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// The engine colours and filters by numbers alone. So a text attribute reaches the engine as an
// unlisted attribute, whose value is the index of the text in Program.Texts.

// DefineTexts declares all values that text attributes can have; see Computed.Text. Call it before
// DefineAttributes. The function is called at most once, after setup.
func (b *Builder) DefineTexts(all func() []string) {
	b.mustBeInSetup("DefineTexts")
	b.prog.Layout.texts = sync.OnceValue(func() []string {
		return slices.Compact(slices.Sorted(slices.Values(all())))
	})
}

// Texts returns the texts declared with Builder.DefineTexts, sorted and without duplicates.
func (p *Program) Texts() []string {
	if p.Layout.texts == nil {
		return nil
	}
	return p.Layout.texts()
}

// TextAttributes returns the names of the kind's attributes that are texts.
func (k *KindInfo) TextAttributes() (names []string) {
	for _, c := range k.Style.computed {
		if c.textName != "" {
			names = append(names, c.textName)
		}
	}
	return names
}

// TextIndex returns the name of the attribute that holds the index of a text attribute's value in
// Program.Texts. It is for engines.
func TextIndex(attribute string) string { return strings.ToLower(attribute) + " (index)" }

// textIndexOf returns the attribute that stands for the text attribute a.
func textIndexOf[S any](k Kind[S], a Computed[S]) computed {
	p := k.b.prog
	if a.Name == "" || a.Read != nil || a.Withheld != "" || p.Layout.texts == nil {
		k.b.faultf("text attribute %q of kind %s needs a name, an earlier call of DefineTexts, "+
			"and neither Read nor Withheld", a.Name, p.Kinds[k.id].Name)
	}
	read := func(id EntityID, state unsafe.Pointer, now Time) float64 {
		text, hasValue := a.Text(id, (*S)(state), now)
		index, known := slices.BinarySearch(p.Texts(), text)
		if !hasValue || !known {
			return math.NaN()
		}
		return float64(index)
	}
	return computed{name: TextIndex(a.Name), textName: a.Name, unlisted: true, read: read, drift: a.drift()}
}
