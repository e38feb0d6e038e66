package platform

// This file holds what others learn of a platform from the waves that it reflects and sends.

// A public record has no room left, so the published copy has the announced parts above its side.
const (
	sideBits     = 8
	maxAnnounced = 32 - sideBits
)

func (a *public) side() uint32 { return a.Side & (aboardBit - 1) }

// published returns what others see of the platform.
func (p *Platform) published() public {
	a := p.core.Public
	for i, s := range p.template.announced {
		if s.Working(p) && !p.Aboard() {
			a.Side |= 1 << (sideBits + i)
		}
	}
	return a
}

// CrossSection returns the radar cross-section that a contact shows the platform, in m². The part
// must have called Slot.CrossSections.
func (p *Platform) CrossSection(c Contact) float64 {
	if formula := p.world.templates[c.Template-1].crossSection; formula.Given() {
		return formula.Of(p, c)
	}
	return c.Signature
}
