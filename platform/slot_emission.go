package platform

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Announce lets other platforms see, a lookahead late, whether the part is working. The returned
// function takes any platform that Near or See has found. It reports false for a platform of another
// template, and for a passenger.
func (s *Slot) Announce() (working func(other *sim.Seen) bool) {
	t := s.template
	if !slices.Contains(t.announced, s) {
		t.announced = append(t.announced, s)
		if len(t.announced) > maxAnnounced {
			s.Errorf("put some on another platform", "a template has at most %d emitters", maxAnnounced)
		}
		s.OnSwitch(func(p *Platform, _ bool) { p.changed = true })
	}
	bit := uint32(1) << (sideBits + slices.Index(t.announced, s))
	return func(other *sim.Seen) bool { return t.kind.Is(other) && t.world.public.Of(other).Side&bit != 0 }
}

// CrossSections returns the greatest radar cross-section of each template that a selection may
// choose, by the template's handle. A cross-section without a bound is infinite. The templates that
// the selection cannot choose have 0.
func (s *Slot) CrossSections(whom Selection) []float64 {
	w := s.compiler.world
	greatest := make([]float64, len(w.templates)+1)
	for _, t := range w.templates {
		if w.Includes(whom, t.handle) {
			greatest[t.handle] = t.readCrossSection()
		}
	}
	return greatest
}

// readCrossSection compiles the key cross_section, once, and returns its upper bound.
func (t *template) readCrossSection() float64 {
	c := t.compiler
	n := &t.crossSection.number
	signature := t.greatestSignature()
	for _, d := range slices.Backward(t.line) {
		if node := d.node.Get("cross_section"); node.Exists() && n.node == nil {
			it := *c.common.layoutOf(contactType())
			it.Fields = slices.Clone(it.Fields)
			i := slices.IndexFunc(it.Fields, func(f script.Field) bool { return f.Name == "signature" })
			it.Fields[i].Bounds = &[2]float64{0, signature}
			n.node = &node
			e := c.values.expression(node, &scope{compiler: c, it: &it},
				script.Want{Type: script.NumberOf("m2")})
			if e.OK() {
				n.expr = c.common.limited(`min:"0 m2"`, node, e)
				n.low, n.high = n.expr.Range()
			}
		}
	}
	if n.node == nil {
		return signature
	}
	return n.high
}

// greatestSignature is infinite if a rule may set a signature.
func (t *template) greatestSignature() float64 {
	for _, d := range t.line {
		rules := strings.Join(d.scripts(), "\n")
		for _, g := range assignmentPattern.FindAllStringSubmatch(rules, -1) {
			if g[1] == "signature" {
				return math.Inf(1)
			}
		}
	}
	greatest := t.public.Signature
	for _, b := range t.compiler.roster.batches {
		for i := 0; b.template == t && i < len(b.positions); i++ {
			greatest = max(greatest, b.publicOf(i).Signature)
		}
	}
	return greatest
}

// checkCrossSections warns of the cross-sections that no radar uses.
func (c *compiler) checkCrossSections() {
	for _, t := range c.world.templates {
		node := t.line[len(t.line)-1].node.Get("cross_section")
		if node.Exists() && t.crossSection.number.node == nil {
			t.readCrossSection()
			if !node.Included() {
				node.Key().Warn(warning.UnusedInput,
					"set the power of a sensor that sees it, or remove it", "not used")
			}
		}
	}
}
