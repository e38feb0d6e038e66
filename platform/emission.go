package platform

// This file holds what others learn of a platform from the waves that it reflects and sends.

// The record public has no room left. So its published copy keeps the side in the low bits of Side,
// and a bit for each announced part above them.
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
