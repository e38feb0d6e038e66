package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestMessagesOfTimeZeroArrive(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
messages: {hello: {}}
templates:
  post:
    parts:
      wire: {is: radio, network: wire, delay: 100 ms}
      slow: {is: radio, network: slow, range: 2 km, delay: 2 s}
      fast: {is: radio, network: fast, range: 2 km, delay: 100 ms}
    rules:
      - {on: start, do: "wire.send(hello()); slow.send(hello()); fast.send(hello())"}
      - {on: wire.hello, do: "observe(wire, now)"}
      - {on: slow.hello, do: "observe(slow, now)"}
      - {on: fast.hello, do: "observe(fast, now)"}
platforms: [{template: post}, {template: post, at: [2 km, 0 m]}, {template: post, at: [900 km, 0 m]}]
`).Run(3)
	for name, want := range map[string]float64{"wire.count": 6, "wire.max": 0.1, "slow.count": 2, "slow.max": 2, "fast.count": 2, "fast.max": 0.2} {
		r.Expect(name, want, 0)
	}
}
