package platforms

import "github.com/simnode/simnode/platform"

type jammerSettings struct {
	Power     float64 `unit:"W" above:"0 W" max:"1e15 W" doc:"the power of its noise, as in 200 W or 23 dBW"`
	Gain      float64 `unit:"dB" min:"-100 dB" max:"150 dB" default:"0 dBi" doc:"the gain of its antenna toward every receiver"`
	Frequency float64 `unit:"1/s" min:"1 Hz" doc:"the middle of its band"`
	Bandwidth float64 `unit:"1/s" min:"0.001 Hz" doc:"the width of the band, over which the power is spread evenly"`
	Height    float64 `unit:"m" min:"0 m" default:"2 m" doc:"the height of its antenna above its platform, for horizon and terrain"`
}

func jammerPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "jammer", Author: author, Version: 1,
		Summary: "raises the noise of the radars and radios in its band",
		Doc: "While it is working, it disturbs the sensors and radios with a power on all other platforms, of any side, " +
			"unless their horizon or terrain hides it. Passive sensors hear it. Others notice a switch a lookahead later.",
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
				"give a sensor or radio a power and a frequency in its band", "power")
		})
	})
}
