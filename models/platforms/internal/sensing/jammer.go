package sensing

import (
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
)

type jammerSettings struct {
	Power     float64 `unit:"W" above:"0 W" max:"1e15 W" doc:"the noise power, such as 200 W or 23 dBW"`
	Gain      float64 `unit:"dB" min:"-100 dB" max:"150 dB" default:"0 dBi" doc:"the gain of its antenna toward every receiver"`
	Frequency float64 `unit:"1/s" min:"1 Hz" doc:"the centre frequency of its band"`
	Bandwidth float64 `unit:"1/s" min:"0.001 Hz" doc:"the width of the band, over which the power is spread evenly"`
	Height    float64 `unit:"m" min:"0 m" default:"2 m" doc:"the height of the antenna above its platform, used for the horizon and terrain"`
}

func JammerPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "jammer", Author: builtin.Author, Version: 1,
		Summary: "raises the noise level of the radars and radios in its band",
		Doc: "While the jammer is working, it interferes with every sensor and radio that has a power setting, on all " +
			"other platforms of any side, unless their horizon or the terrain hides it. Passive sensors can detect it. " +
			"When it is switched on or off, other platforms notice one lookahead later.",
		Example: "{is: jammer, power: 200 W, gain: 10 dBi, frequency: 3 GHz, bandwidth: 200 MHz}",
	}, installJammer)
}

func installJammer(slot *platform.Slot, set *jammerSettings) {
	slot.Adjustable("power", "gain")
	e := newEmitter(slot, antennaSettings{set.Power, set.Gain, set.Frequency, set.Bandwidth},
		set.Height)
	e.jams = true
	slot.Later(func() {
		slot.Later(func() { // after the receivers have found their emitters
			warnUnless(slot, e.working != nil,
				"set a power and a frequency within the jammer's band on a sensor or radio", "power")
		})
	})
}
