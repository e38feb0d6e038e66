package dis

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

func other() *spec { return &spec{version: 7, exercise: 1, site: 2, application: 3} }

func orderPDU(pduType uint8, to entityID, body any) []byte {
	return other().encodeEvent(eventHead{PDUType: pduType, From: other().address(), To: to}, body, time.Now())
}

// events returns the PDUs that are no states.
func (w *wire) events() []written {
	return slices.DeleteFunc(slices.Clone(w.written), func(s written) bool { return s.data[2] == entityStateType })
}

func TestADetonationRemovesTheFrigateOfExerciseAlsoInAReplay(t *testing.T) {
	frigate := entityID{1, 7400, 2}
	near, far := centred(sim.Vec{X: -122, Y: 36.7003}), centred(sim.Vec{X: -122, Y: 36.7006})
	for name, c := range map[string]struct {
		shot
		target entityID
		left   int
	}{
		"an impact":        {shot{detonates: true, result: entityImpact, location: far}, frigate, 0},
		"no location":      {shot{detonates: true}, frigate, 0},
		"a burst at 33 m":  {shot{detonates: true, location: near}, entityID{}, 0},
		"a burst at 67 m":  {shot{detonates: true, location: far}, frigate, 1},
		"a dud":            {shot{detonates: true, result: noDetonation, location: near}, frigate, 1},
		"a fire":           {shot{location: near}, frigate, 1},
		"another's number": {shot{detonates: true, result: entityImpact, location: far}, entityID{1, 5, 2}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, w := wired(t, "")
			g.out = nil // targets must be found without a sender
			o := exercise(t, "0.5 s")
			o.Regions = 3
			x := start(t, o, g, "1")
			w.incoming <- other().encodeShot(c.shot, bandit(1).ID, c.target, time.Now())
			live := x.wait(t)
			var r struct{ Platforms map[string]int }
			must(t, json.Unmarshal(live.Results, &r))
			again := session.Options{Models: o.Models, File: filepath.Join(o.Out, "as-run.yaml"), Out: t.TempDir()}
			replay, err := session.Start(t.Context(), again).Wait(t.Context())
			must(t, err)
			if r.Platforms["frigate"] != c.left || replay.Digest != live.Digest {
				t.Errorf("%s leaves %v; digests %v and %v", name, r.Platforms, live.Digest, replay.Digest)
			}
		})
	}
}

// battery fires twice at whoever fires a missile nearby. Its last detonation is in the last step.
const battery = `model: platforms
space: {kind: earth}
templates:
  battery:
    accepts: [all.update]
    parts:
      all: {is: traffic, of: other}
      gun: {is: combat, range: 5 km, munitions: [missile, bomb]}
    rules:
      - on: gun.fired
        if: it.munition == "missile"
        do: gun.fire(it.by, "shell"); gun.fire(it.by, "shell")
      - {on: gun.fired, after: 0.2 s, do: 'gun.detonate(it.position, it.by, "shell", miss)'}
      - {on: gun.fired, after: 0.35 s, do: 'gun.detonate(it.position, it.by, "shell")'}
  other: {parts: {move: {is: reckoner, max_speed: 9 m/s}}}
platforms: [{template: battery, at: {lat: 36.6 deg, lon: -122.11 deg}}]
`

// duel returns the acknowledgement of an order, and the battery's answer to Disco's fire.
func duel(t *testing.T) (sent []written) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",steer=yes,munition.bomb=2,munition.missile=2.6,munition.shell=2.9.225")
		o := judged(t, battery, sim.Second)
		o.Participants = o.Participants[:1]
		x := start(t, o, g, "1")
		w.incoming <- orderPDU(startType, entityID{}, startBody{Request: 77})
		w.incoming <- disco(t)["algorithm1"]["PDU"]
		time.Sleep(550 * time.Millisecond)
		w.incoming <- disco(t)["fire"]["PDU"]
		x.wait(t)
		sent = w.events()
	})
	return sent
}

func TestRulesAnswerFireWithFireAndDetonations(t *testing.T) {
	got := ""
	for _, pdu := range duel(t)[1:] {
		e, _, err := decodeEvent(pdu.data)
		must(t, err)
		const eventNumber = 35
		got += fmt.Sprintf("%s %d: %v %v %v %d %.5f\n", typeName(pdu.data), pdu.data[eventNumber],
			e.From, e.To, e.shot.munition, e.shot.result, geodetic(e.shot.location).X)
	}
	const want = `Fire 1: 1:7400:1 17:23:42 2.9.225.0.0.0.0 0 -122.11000
Fire 2: 1:7400:1 17:23:42 2.9.225.0.0.0.0 0 -122.11000
Detonation 1: 1:7400:1 17:23:42 2.9.225.0.0.0.0 6 -122.10000
Detonation 2: 1:7400:1 17:23:42 2.9.225.0.0.0.0 1 -122.10000
`
	if got != want {
		t.Errorf("the run has sent\n%s", got)
	}
}

func TestTsharkDecodesShotsAndAcknowledgements(t *testing.T) {
	tier.Slow(t)
	if _, err := exec.LookPath("tshark"); err != nil {
		t.Skip("tshark is not installed, so nothing else has read these PDUs")
	}
	file := filepath.Join(t.TempDir(), "dis.pcap")
	must(t, os.WriteFile(file, capture(duel(t)), 0o600))
	out, err := exec.Command("tshark", "-n", "-r", file, "-O", "dis").Output()
	must(t, err)
	for text, want := range map[string]int{
		"Malformed": 0, "PDU type: Acknowledge": 1, "PDU type: Fire": 2, "PDU type: Detonation": 2,
		"Request ID: 77": 1, "Entity: 42": 4, "Event Number: 2": 2, "Kind: Munition": 4,
		"Entity impact (1)": 1, "X: -2724259.": 2,
	} {
		if n := strings.Count(string(out), text); n != want {
			t.Errorf("tshark prints %q %d times, want %d", text, n, want)
		}
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}

//simnode:race
func TestAnExerciseStartsFreezesAndStopsTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",steer=wait")
		x := start(t, exercise(t, "1 h"), g, "1")
		sendAfter := func(seconds time.Duration, pdu []byte) {
			time.Sleep(seconds * time.Second)
			w.incoming <- pdu
		}
		then := time.Now().Add(10 * time.Second)
		sendAfter(3, orderPDU(startType+reliable, entityID{1, 7400, everyone}, reliableStartBody{Request: 9}))
		sendAfter(1, orderPDU(stopType, entityID{1, 5, 0}, stopBody{Reason: termination}))
		sendAfter(1, disco(t)["freeze"]["PDU"])
		sendAfter(1, orderPDU(startType, entityID{}, startBody{
			RealTime: clockTime{int32(then.Unix() / 3600), timestamp(then)}}))
		sendAfter(5, disco(t)["stop"]["PDU"])
		s, err := x.Wait(t.Context())
		must(t, err)
		x.playing.Wait()
		// It has run for its first step, from 3 s to 5 s, and from 10 s to 11 s.
		if ran := s.End.Seconds(); !s.Interrupted || ran < 2.9 || ran > 3.3 {
			t.Errorf("the run has ended at %v", s.End)
		}
		const first = "00200000" + "00011ce80000" + "000200030000" + "0003" + "0001" + "00000009"
		if sent := w.events(); len(sent) != 4 || typeName(sent[0].data) != "Acknowledge-R" ||
			fmt.Sprintf("%x", sent[0].data[8:]) != first {
			t.Errorf("the acknowledgements are %v", sent)
		}
	})
}

func TestWhatIsNotUsedIsCountedByType(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",rate=1")
		x := start(t, exercise(t, "1 s"), g, "1")
		w.incoming <- disco(t)["stop"]["PDU"]
		var salvo []byte
		for event := range uint16(30) {
			salvo = append(salvo, detonationAt(monterey(), event+1, time.Now())...)
		}
		w.incoming <- salvo
		for _, pduType := range []byte{25, 25, 72, 200, fireType} {
			w.incoming <- []byte{7, 1, pduType, 0, 0, 0, 0, 0, 0, 12, 0, 0}
		}
		const want = "not used: 30 Detonation, 2 Transmitter, 1 Attribute, 1 Stop/Freeze, 1 of type 200"
		if x.wait(t).Interrupted || !strings.Contains(x.said, "add steer=yes") {
			t.Errorf("the order was not refused: %s", x.said)
		}
		if c := x.counts; !strings.HasSuffix(c.String(), want) || c.Bad != 1 || c.Used != 0 || c.OverLimit == 0 {
			t.Errorf("the counts are %v", c)
		}
	})
}
