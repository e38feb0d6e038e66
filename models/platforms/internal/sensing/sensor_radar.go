package sensing

import (
	"cmp"
	"math"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file implements radars, which are sensors with a power, and passive sensors, which detect
// emitters.

type radarSettings struct {
	antennaSettings
	receiverSettings
	PulseWidth float64 `param:"pulse_width" unit:"s" min:"1e-15 s" optional:"yes" doc:"the length of a pulse before any compression; its inverse is used as the bandwidth"`
	Pulses     int     `min:"1" max:"1000" default:"1" doc:"the number of pulses integrated non-coherently in a scan"`
	Swerling   int     `min:"0" max:"4" default:"0" doc:"how the targets' cross-sections fluctuate: the Swerling case, or 0 for no fluctuation"`
	Pfa        float64 `min:"1e-20" max:"0.1" default:"1e-6" doc:"the probability of a false alarm in one cell; determines the threshold of a radar that has none set"`

	Passive      bool    `default:"false" doc:"whether it detects working radars, radios and jammers instead of platforms"`
	MinFrequency float64 `param:"min_frequency" unit:"1/s" min:"0 Hz" default:"0 Hz" doc:"the lower end of the band that a passive sensor receives"`
	MaxFrequency float64 `param:"max_frequency" unit:"1/s" above:"0 Hz" default:"3000 GHz" doc:"the upper end of that band"`
}

// detection is a contact of a sensor that has an equation.
type detection struct {
	platform.Contact
	SNR float64 `param:"snr" unit:"dB" doc:"the mean signal-to-noise ratio of one pulse, including jamming"`
}

// equation computes signal-to-noise ratios for a radar or a passive sensor.
type equation struct {
	*antenna
	// snr holds the signal-to-noise ratio of each contact's last detection, in dB, in the order of
	// sensorState.Held.
	snr platform.State[[]float64]
	// reach is the distance beyond which nothing is detected.
	reach float64

	// detector is zero if there is a threshold.
	detector detector
	// echo is the power received from a cross-section of 1 m² at a distance of 1 m, in W.
	echo float64
	// crossSections holds the greatest cross-section of each template.
	crossSections []float64

	hears []*emitter
}

// rarest sets a radar's range, which ends where the probability of detection falls to pfa + rarest.
const rarest = 1e-3

var usesSNR = regexp.MustCompile(`\bit\s*\.\s*snr\b`)

func (s *sensor) hasEquation() bool { return s.written("power") || s.Passive }

func (s *sensor) checkEquation() {
	isRadar := s.written("power")
	warnUnless(s.slot, s.Passive, "add passive: true", "min_frequency", "max_frequency")
	if !s.hasEquation() {
		warnUnless(s.slot, false, "add a power",
			append(waveSettings(), "pulse_width", "pulses", "swerling", "pfa")...)
		if node := s.slot.Setting("probability"); node.IsText() && usesSNR.MatchString(node.Text()) {
			node.Errorf("add a power",
				"only a radar or a passive sensor knows the signal-to-noise ratio")
		}
		return
	}
	switch {
	case isRadar && s.Passive:
		s.slot.Setting("power").Errorf("use two sensors", "a passive sensor does not transmit")
	case s.written("law"):
		s.slot.Setting("law").Errorf("remove it",
			"the signal-to-noise ratio decides what this sensor detects")
	case s.written("pulse_width") && s.written("bandwidth"):
		s.slot.Setting("bandwidth").Errorf("remove it, even for a compressed pulse",
			"pulse_width already determines the noise bandwidth")
	case s.Follows():
		s.slot.Errorf("add a period, as in every: 5 s", "a radar or a passive sensor needs scans")
	}
	warnUnless(s.slot, isRadar, "use it in a radar", "frequency", "pulse_width", "beamwidth",
		"sidelobes", "target_height")
	warnUnless(s.slot, isRadar && !s.written("threshold") && !s.written("sensitivity"),
		"use it in a radar without threshold and sensitivity", "pulses", "swerling", "pfa")
}

func (s *sensor) installEquation() {
	if s.PulseWidth > 0 && !s.Passive {
		s.Bandwidth = 1 / s.PulseWidth
	}
	q := &equation{
		antenna: newAntenna(s.slot, s.antennaSettings, s.receiverSettings),
		snr:     platform.DefineState[[]float64](s.slot),
	}
	s.equation = q
	q.sight = s.sight
	q.height = s.Height
	if s.Passive {
		s.installPassive(q)
	} else {
		s.installRadar(q)
	}
	s.slot.Later(func() {
		if !s.Range.Given() && math.IsInf(q.reach, 1) && q.noise > 0 {
			s.slot.Errorf("add a range, or bound each cross_section, as in min(..., 100 m2)",
				"the range of %s is unknown, because a cross-section or signature has no known maximum before the run",
				s.slot)
		} else if !s.Range.Given() {
			s.slot.LooksAt(s.sight.groundReach(q.reach), s.Sees)
			s.checkEarth(q.reach)
			s.checkTorus(q.reach)
		}
	})
}

func (s *sensor) installRadar(q *equation) {
	sends := newEmitter(s.slot, s.antennaSettings, s.Height)
	// An ideal beam covers 1/gain of a sphere, which has 41,253 square degrees.
	q.beamwidth = cmp.Or(q.beamwidth, math.Sqrt(41253/q.gain))
	wavelength := lightSpeed / sends.frequency
	q.echo = sends.power * q.gain * wavelength * wavelength / (64 * math.Pi * math.Pi * math.Pi * q.losses)
	if !q.hasThreshold() {
		q.detector = newDetector(s.Swerling, max(s.Pulses, 1), s.Pfa)
		q.least = q.detector.needs(0.5)
	}
	q.crossSections = s.slot.CrossSections(s.Sees)
	q.reach = q.rangeFor(slices.Max(q.crossSections), q.needs(s.Pfa+rarest))
	s.slot.Later(func() { q.findJammers(sends.frequency) })
	type design struct {
		CrossSection float64 `param:"cross_section" unit:"m2" min:"0 m2"`
		Probability  float64 `param:"probability" above:"0" max:"0.999999999" default:"0.5"`
	}
	platform.Function(s.slot, "range_for", "m",
		"the distance at which one scan detects the given cross-section with the given probability, without jamming",
		func(_ *platform.Platform, a design) float64 {
			return q.rangeFor(a.CrossSection, q.needs(a.Probability))
		})
}

// needs returns the signal-to-noise ratio at which a scan detects with the given probability.
func (q *equation) needs(probability float64) float64 {
	if q.detector.below == nil {
		return q.least
	}
	return q.detector.needs(probability)
}

// rangeFor returns the distance at which a cross-section yields the given signal-to-noise ratio.
func (q *equation) rangeFor(crossSection, snr float64) float64 {
	return math.Sqrt(math.Sqrt(q.echo * crossSection / (q.noise * snr)))
}

func (s *sensor) installPassive(q *equation) {
	needSlant(s.slot)
	q.needThreshold()
	low, high := s.MinFrequency, s.MaxFrequency
	s.slot.Later(func() {
		for _, e := range *emitters(s.slot) {
			nearest := max(low, min(e.frequency, high))
			inBand := math.Abs(e.frequency-nearest) <= e.bandwidth/2
			if inBand && s.slot.World().Includes(s.Sees, e.slot.Template()) {
				e.working = e.slot.Announce()
				q.hears = append(q.hears, e)
				q.reach = max(q.reach, e.reach(q.least*q.noise/s.gainFor(e)))
			}
		}
		if q.hears == nil {
			s.slot.Setting("passive").Warn(warning.UnusedInput,
				"set a power for a sensor or radio, or widen the band or \"sees\"",
				"there is no emitter that %s can hear", s.slot)
		}
	})
}

// gainFor returns a passive sensor's net gain for an emitter, including its losses and the share of
// the emitter's power that fits into its bandwidth.
func (s *sensor) gainFor(e *emitter) float64 {
	return s.equation.gain / s.equation.losses * e.share(e.frequency, s.Bandwidth)
}

// measure decides, by the signal-to-noise ratio, whether the sensor detects a platform that Near
// has found, and records the detection.
func (s *sensor) measure(
	p *platform.Platform, other *sim.Seen, reach float64, jams []jam, scans int, fresh *[]keptContact,
) {
	q := s.equation
	state := s.state.Of(p)
	if !s.covers(p, state, other, reach) {
		return
	}
	c := p.Contact(other)
	signal := 0.0
	chance := 1.0
	for _, e := range q.hears {
		if e.working(other) && q.sees(p.Position(), other, e) {
			signal = max(signal, e.at(c.Distance)*s.gainFor(e))
		}
	}
	if !s.Passive {
		r := max(c.Distance, 1)
		signal = q.echo * p.CrossSection(c) / (r * r * r * r)
	}
	snr := signal / q.noiseToward(p, c.Position, jams)
	if snr == 0 || (q.detector.below == nil && snr < q.least) {
		return
	}
	if q.detector.below != nil {
		chance = q.detector.probability(snr)
	}
	if s.Probability.Given() {
		chance *= s.Probability.Of(p, detection{c, toDecibels(snr)})
	}
	if p.Rand().Bernoulli(atLeastOnce(chance, scans)) {
		list := q.snr.Of(p)
		at, held := state.find(c.ID)
		if !held {
			*list = slices.Insert(*list, at, 0)
		}
		(*list)[at] = toDecibels(snr)
		s.detect(p, state, other, fresh)
	}
}

func (s *sensor) withSNR(p *platform.Platform, c platform.Contact) detection {
	if at, held := s.state.Of(p).find(c.ID); held {
		return detection{c, (*s.equation.snr.Of(p))[at]}
	}
	return detection{c, math.Inf(-1)}
}

func (s *sensor) detections(p *platform.Platform) (list []detection) {
	for _, c := range s.list(p) {
		list = append(list, s.withSNR(p, c))
	}
	return list
}

// contactSignal is a signal of a sensor. Other parts always receive a Contact. Rules receive a
// detection instead if the sensor has an equation.
type contactSignal struct {
	platform.Signal[platform.Contact]
	sensor   *sensor
	forRules platform.Signal[detection]
}

func (s *sensor) defineSignal(name, doc string) contactSignal {
	if s.hasEquation() {
		return contactSignal{
			platform.NewSignal[platform.Contact](), s,
			platform.DefineSignal[detection](s.slot, name, doc),
		}
	}
	return contactSignal{Signal: platform.DefineSignal[platform.Contact](s.slot, name, doc)}
}

// raise raises the signal for the contact at an index of sensorState.Held.
func (c *contactSignal) raise(p *platform.Platform, it platform.Contact, index int) {
	c.Raise(p, it)
	if c.sensor != nil {
		c.forRules.Raise(p, detection{it, (*c.sensor.equation.snr.Of(p))[index]})
	}
}
