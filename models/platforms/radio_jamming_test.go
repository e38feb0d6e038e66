package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// jammedBase has a base whose radio hears callers on two frequencies, while jammers switch, appear
// and go. The arguments add to the parts of the base, and to its radio.
func jammedBase(t *testing.T, baseParts, radio string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 5 min
areas: {field: {centre: [0 m, 0 m], radius: 3 km}}
messages: {call: {n: number}}
templates:
  base:
    parts: {link: {is: radio, power: 1 W, frequency: 3 GHz, bandwidth: 1 MHz, threshold: 9 dB, %s}, %s}
    rules: [{on: link.call, do: "observe(snr, link.snr)"}]
  caller:
    parts: {link: {is: radio, power: 1 W, frequency: 3 GHz, bandwidth: 1 MHz, threshold: 9 dB}}
    rules: [{rate: 1/s, do: link.send(call(1))}]
  detuned:
    parts: {link: {is: radio, power: 1 W, frequency: 3.0005 GHz, bandwidth: 1 MHz, threshold: 9 dB}}
    rules: [{rate: 0.3/s, do: link.send(call(1))}]
  mast:
    parts: {noise: {is: jammer, power: 1 mW, frequency: 3 GHz, bandwidth: 1 MHz}}
    rules:
      - {rate: 0.5/min, do: noise.switch_off()}
      - {rate: 1/min, do: noise.switch_on()}
      - {rate: 0.2/min, do: spawn(mast)}
      - {rate: 0.2/min, do: remove()}
platforms:
  - {template: base}
  - {template: caller, count: 2, in: field}
  - {template: detuned, in: field}
  - {template: mast, count: 12, in: field}
`, radio, baseParts))
}

// A radio remembers its noise only if nothing can move, so an idle mover gives the plain answer.
func TestRememberedJammingChangesNoReception(t *testing.T) {
	const idleMover = "move: {is: mover, speed: 1 m/s}"
	for _, radio := range []string{"", "beamwidth: 60 deg"} {
		plain := jammedBase(t, idleMover, radio).Run()
		if plain.Number("snr.count") < 100 {
			t.Fatalf("only %v calls arrive", plain.Number("snr.count"))
		}
		c := jammedBase(t, "", radio)
		remembered := c.Run(3)
		remembered.Expect("snr.count", plain.Number("snr.count"), 0)
		remembered.Expect("snr.sum", plain.Number("snr.sum"), 0)
		undone, err := c.Try(node.Options{Regions: 3, Sync: lbts.Speculative})
		if err != nil || undone.Digest != remembered.Digest {
			t.Errorf("with speculation, the run has another digest, or the error %v", err)
		}
	}
}

func TestTheNoiseOfARadioFollowsAJammerThatDrivesAway(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 100 s
messages: {call: {n: number}}
templates:
  post:
    parts: {link: {is: radio, power: 1 W, frequency: 3 GHz, bandwidth: 1 MHz, threshold: 9 dB}}
    rules: [{every: 10 s, do: link.send(call(1))}, {on: link.call, do: "observe(heard, now)"}]
  truck:
    parts: {move: {is: mover, speed: 20 m/s}, noise: {is: jammer, power: 1 W, frequency: 3 GHz, bandwidth: 1 MHz}}
    rules: [{on: start, do: move.head(0 deg)}]
platforms: [{template: post, at: [-150 m, 0 m]}, {template: post, at: [150 m, 0 m]}, {template: truck}]
`).Run()
	// The truck must be 9 dB, or 2.8 times, farther than the sender, which takes it 42 s.
	r.Expect("heard.min", 50, 0.5)
}
