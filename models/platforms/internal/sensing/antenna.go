package sensing

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file models radio waves in free space, for radars, passive sensors, radios and jammers.

const (
	lightSpeed = 299792458    // m/s
	boltzmann  = 1.380649e-23 // J/K
)

func fromDecibels(x float64) float64 { return fp.Pow(10, x/10) }
func toDecibels(x float64) float64   { return fp.Unfused(10 / math.Ln10 * fp.Log(x)) }

type antennaSettings struct {
	Power     float64 `unit:"W" above:"0 W" max:"1e15 W" optional:"yes" doc:"the peak transmit power, such as 1 MW or 60 dBW"`
	Gain      float64 `unit:"dB" min:"-100 dB" max:"150 dB" default:"0 dBi" doc:"the gain of the antenna's main lobe"`
	Frequency float64 `unit:"1/s" min:"1 Hz" optional:"yes" doc:"the centre frequency of its transmit band; required if power is set"`
	Bandwidth float64 `unit:"1/s" min:"0.001 Hz" optional:"yes" doc:"the width of the band in which it transmits and receives noise"`
}

type receiverSettings struct {
	NoiseFigure float64 `param:"noise_figure" unit:"dB" min:"0 dB" max:"150 dB" default:"0 dB" doc:"how much its noise exceeds k × temperature × bandwidth"`
	Temperature float64 `unit:"K" min:"0.001 K" max:"1e12 K" default:"290 K" doc:"the noise temperature"`
	Losses      float64 `unit:"dB" min:"0 dB" max:"300 dB" default:"0 dB" doc:"losses of the wanted signal, other than those due to distance"`
	Threshold   float64 `unit:"dB" min:"-150 dB" max:"150 dB" optional:"yes" doc:"the minimum signal-to-noise ratio that it needs"`
	Sensitivity float64 `unit:"W" min:"1e-40 W" optional:"yes" doc:"the minimum received power that it needs without jamming, such as -110 dBm"`
	Beamwidth   float64 `unit:"deg" above:"0 deg" max:"360 deg" optional:"yes" doc:"the width of the main lobe, used for jamming; by default derived from the gain for a radar, and 360 deg for a radio"`
	Sidelobes   float64 `unit:"dB" min:"-150 dB" max:"0 dB" default:"-30 dB" doc:"the gain outside the main lobe, relative to the main lobe"`
}

// waveSettings returns the names of antennaSettings and receiverSettings, except for power.
func waveSettings() []string {
	return []string{
		"gain", "frequency", "bandwidth", "noise_figure", "temperature", "losses", "threshold",
		"sensitivity", "beamwidth", "sidelobes",
	}
}

// warnUnless warns that the named settings have no effect, unless used is true. It skips settings
// that the scenario does not set.
func warnUnless(slot *platform.Slot, used bool, help string, settings ...string) {
	for _, name := range settings {
		if node := slot.Setting(name); !used && node.Exists() {
			node.Warn(warning.UnusedInput, help+", or remove it", "it has no effect")
		}
	}
}

// emitter is a part that sends waves while it is working.
type emitter struct {
	slot *platform.Slot
	// power is the effective isotropic radiated power of the main lobe, in W.
	power                float64
	frequency, bandwidth float64
	// height is the height of the antenna above the platform.
	height float64
	jams   bool
	// working is nil unless some part can hear the emitter.
	working func(other *sim.Seen) bool
}

// emitters returns the scenario's emitters. The list is complete once Slot.Later functions run.
func emitters(slot *platform.Slot) *[]*emitter { return platform.Shared[[]*emitter](slot) }

func newEmitter(slot *platform.Slot, set antennaSettings, height float64) *emitter {
	if !slot.Setting("frequency").Exists() {
		slot.Errorf("add one, as in frequency: 3 GHz",
			"%s has a power setting, so it needs a frequency", slot)
	}
	needSlant(slot)
	e := &emitter{
		slot:      slot,
		power:     set.Power * fromDecibels(set.Gain),
		frequency: max(set.Frequency, 1),
		bandwidth: set.Bandwidth,
		height:    height,
	}
	*emitters(slot) = append(*emitters(slot), e)
	return e
}

func needSlant(slot *platform.Slot) {
	if w := slot.World(); w.Space().Spec().Kind == sim.Earth && !w.Slant() {
		slot.Errorf(`add "ranges: slant" at the top of the scenario`,
			"radio waves travel in straight lines, but this scenario measures ranges over the ground")
	}
}

// at returns the power that an antenna without gain receives at a distance, by the Friis equation.
func (e *emitter) at(distance float64) float64 {
	share := min(lightSpeed/e.frequency/(4*math.Pi*distance), 1)
	return e.power * share * share
}

// reach returns the distance at which the received power falls to level. It is the inverse of at.
func (e *emitter) reach(level float64) float64 {
	return lightSpeed / e.frequency / (4 * math.Pi) * math.Sqrt(e.power/level)
}

// share returns the fraction of the emitter's power that lies within a band. The result is 0 or 1
// if either the emitter or the band has no width.
func (e *emitter) share(frequency, width float64) float64 {
	overlap := fp.Unfused((e.bandwidth+width)/2) - math.Abs(e.frequency-frequency)
	switch {
	case overlap < 0:
		return 0
	case e.bandwidth == 0 || width == 0:
		return 1
	}
	return min(overlap, width, e.bandwidth) / e.bandwidth
}

// antenna is the receiving side of a part. Its gains and ratios are linear, not in decibels.
type antenna struct {
	slot   *platform.Slot
	sight  lineOfSight
	height float64

	gain, losses, sidelobes float64
	// beamwidth is in degrees.
	beamwidth float64
	// noise is in W, and least is the signal-to-noise ratio that the part needs.
	noise, least float64
	// bandwidth is 0 if it is unknown.
	bandwidth float64

	jammers []*emitter
	jamming platform.Selection
}

func newAntenna(slot *platform.Slot, set antennaSettings, rx receiverSettings) *antenna {
	a := &antenna{
		slot:      slot,
		gain:      fromDecibels(set.Gain),
		losses:    fromDecibels(rx.Losses),
		sidelobes: fromDecibels(rx.Sidelobes),
		beamwidth: rx.Beamwidth,
		least:     fromDecibels(rx.Threshold),
		bandwidth: set.Bandwidth,
	}
	sensitive := slot.Setting("sensitivity").Exists()
	a.noise = boltzmann * rx.Temperature * fromDecibels(rx.NoiseFigure) * a.bandwidth
	switch {
	case a.bandwidth == 0 && !sensitive:
		slot.Errorf("add a bandwidth, as in 1 MHz, or a sensitivity, as in -110 dBm",
			"the noise of %s is unknown", slot)
	case a.bandwidth == 0:
		a.noise = rx.Sensitivity / a.least
		warnUnless(slot, false, "add a bandwidth", "noise_figure", "temperature")
	case sensitive && slot.Setting("threshold").Exists():
		slot.Setting("threshold").Errorf("remove the threshold, the bandwidth or the sensitivity",
			"the threshold is already determined by the bandwidth and the sensitivity")
	case sensitive:
		a.least = rx.Sensitivity / a.noise
	}
	return a
}

// hasThreshold reports whether the part's settings say how much signal it needs.
func (a *antenna) hasThreshold() bool {
	return a.slot.Setting("threshold").Exists() || a.slot.Setting("sensitivity").Exists()
}

func (a *antenna) needThreshold() {
	if !a.hasThreshold() && a.bandwidth > 0 {
		a.slot.Errorf("add a threshold, as in 10 dB, or a sensitivity, as in -110 dBm",
			"%s does not specify the minimum signal that it needs", a.slot)
	}
}

// findJammers finds the jammers that overlap the antenna's band at any of the frequencies. It must
// be called from Slot.Later.
func (a *antenna) findJammers(frequencies ...float64) {
	var templates []platform.Template
	for _, e := range *emitters(a.slot) {
		overlaps := func(f float64) bool { return e.share(f, a.bandwidth) > 0 }
		if e.jams && slices.ContainsFunc(frequencies, overlaps) {
			e.working = e.slot.Announce()
			a.jammers = append(a.jammers, e)
			templates = append(templates, e.slot.Template())
		}
	}
	a.jamming = a.slot.World().Select(templates...)
	if a.jammers != nil {
		a.slot.LooksAt(math.Inf(1), a.jamming)
	}
}

// jam is the noise from one jammer.
type jam struct {
	// from is zero unless the antenna has a beam.
	from direction
	// power is the power that the main lobe would receive, in W.
	power float64
}

// jams returns the noise from all jammers in sight. It calls Platform.Near.
func (a *antenna) jams(p *platform.Platform, frequency float64) (list []jam) {
	if a.jammers == nil {
		return nil
	}
	own := p.Position()
	near := p.Near(math.Inf(1), a.jamming)
	list = make([]jam, 0, len(near))
	for i := range near {
		other := &near[i]
		for _, e := range a.jammers {
			if !e.working(other) || p.Rides(other.ID) || !a.sees(own, other, e) {
				continue
			}
			power := e.at(p.World().Range(own, other.Position)) * e.share(frequency, a.bandwidth)
			j := jam{power: power * a.gain}
			if a.beamwidth < 360 {
				j.from = directionOf(p.World(), own, other.Position)
			}
			list = append(list, j)
		}
	}
	return list
}

// sees reports whether nothing is between the antenna and the emitter of another platform.
func (a *antenna) sees(own sim.Vec, other *sim.Seen, e *emitter) bool {
	from := a.sight.raised(own, a.height)
	to := a.sight.raised(other.Position, e.height)
	return a.sight.clear(from, to, other.Distance)
}

// noiseToward returns the total noise in W while the main lobe points at a position.
func (a *antenna) noiseToward(p *platform.Platform, to sim.Vec, jams []jam) float64 {
	noise := a.noise
	hasBeam := a.beamwidth < 360 && len(jams) > 0
	var lobe mainLobe
	if hasBeam {
		lobe = newMainLobe(directionOf(p.World(), p.Position(), to), a.beamwidth)
	}
	for i := range jams {
		power := jams[i].power
		if hasBeam && lobe.misses(&jams[i].from) {
			power = fp.Unfused(power * a.sidelobes)
		}
		noise += power
	}
	return noise
}

// direction is the way from an antenna to a position.
type direction struct {
	// bearing is in degrees. up and level are the sine and cosine of the elevation.
	bearing, up, level float64
	// east and north make a unit vector with up.
	east, north float64
}

func directionOf(w *platform.World, from, to sim.Vec) direction {
	_, elevation := w.Sight(from, to)
	elevation = fp.Unfused(elevation * kinematics.RadiansPerDegree)
	d := direction{bearing: w.Bearing(from, to), up: fp.Sin(elevation), level: fp.Cos(elevation)}
	sin, cos := fp.Sincos(fp.Unfused(d.bearing * kinematics.RadiansPerDegree))
	d.east = d.level * sin
	d.north = d.level * cos
	return d
}

// mainLobe is the cone around the direction in which an antenna points.
type mainLobe struct {
	direction
	// half is half of the beamwidth in degrees, and edge is its cosine.
	half, edge float64
}

func newMainLobe(axis direction, beamwidth float64) mainLobe {
	return mainLobe{axis, beamwidth / 2, fp.Cos(fp.Unfused(beamwidth / 2 * kinematics.RadiansPerDegree))}
}

// misses reports whether a direction is outside the lobe. A scan asks that for each pair of a target
// and a jammer, so the angle itself is computed only where rounding could decide.
func (l *mainLobe) misses(d *direction) bool {
	cosine := fp.Unfused(l.up*d.up) + fp.Unfused(l.east*d.east) + fp.Unfused(l.north*d.north)
	if math.Abs(cosine-l.edge) > 1e-9 {
		return cosine < l.edge
	}
	apart := (l.bearing - d.bearing) * kinematics.RadiansPerDegree
	cosine = fp.Unfused(l.up*d.up) + fp.Unfused(l.level*d.level*fp.Cos(apart))
	return fp.Acos(max(-1, min(cosine, 1)))/kinematics.RadiansPerDegree > l.half
}
