package dis

import (
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func expectOutsiders(t *testing.T, s *summary.Summary, found, aircraftLeft int) {
	t.Helper()
	var r struct {
		Found     int `json:"outsiders_found"`
		Platforms map[string]int
	}
	must(t, json.Unmarshal(s.Results, &r))
	if r.Found != found || r.Platforms["aircraft"] != aircraftLeft {
		t.Errorf("expected %d found and %d left: %s", found, aircraftLeft, s.Results)
	}
}

//simnode:race
func TestASensorSeesWhatIsReceivedAndTheJournalRepeatsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",timeout=4s")
		o := exercise(t, "12 s")
		o.Regions = 3
		x := start(t, o, g, "2")
		w.incoming <- []byte("hello")
		w.incoming <- openDIS(t)[0]
		time.Sleep(3 * time.Second)
		w.incoming <- bandit(1).encode()
		live := x.wait(t)
		expectOutsiders(t, live, 2, 1)
		if want := (Counts{Sent: int64(len(w.written)), Received: 3, Used: 2, Bad: 1, Entities: 2, TimedOut: 1, Inputs: 3}); x.counts != want {
			t.Errorf("the counts are %v", x.counts)
		}
		if slices.ContainsFunc(w.written, func(s written) bool { return s.ID.Number > 4 }) {
			t.Error("an entity was sent back")
		}
		table, err := os.ReadFile(filepath.Join(o.Out, "detections.csv"))
		must(t, err)
		if strings.Count(string(table), "aircraft,hostile,") != 2 {
			t.Errorf("the radar has found:\n%s", table)
		}
		again := exercise(t, "12 s")
		again.Participants = nil
		again.Set = []string{"inputs=" + filepath.Join(o.Out, "inputs.csv")}
		replay, err := session.Start(t.Context(), again).Wait(t.Context())
		must(t, err)
		if replay.Digest != live.Digest {
			t.Errorf("the replay has the digest %v, and the run %v", replay.Digest, live.Digest)
		}
	})
}

// Another participant reads where the entities truly are.
func TestBothSidesReckonRightlyAtAnyPace(t *testing.T) {
	for _, pace := range []float64{0.5, 1, 20} {
		synctest.Test(t, func(t *testing.T) {
			g, w := wired(t, "")
			o := exercise(t, fmt.Sprint(5*pace, " s"))
			o.Participants = append(o.Participants, participant.Terms{Name: "judge"})
			x, theirs := start(t, o, g, fmt.Sprint(pace)), bandit(1)
			w.incoming <- theirs.encode()
			heard := time.Now()
			judge, err := session.Join(t.Context(), x.Run, "judge")
			must(t, err)
			r := exchange.NewReader(judge.Description)
			step, err := judge.AdvanceTo(t.Context(), sim.Time(sim.FromSeconds(4*pace)), r.Question)
			must(t, err)
			now := heard.Add(4 * time.Second)
			_, err = judge.Leave(t.Context())
			must(t, err)
			x.wait(t)
			entities, err := r.Entities(step.Read)
			must(t, err)
			if len(entities) != 5 || len(w.written) > 40 {
				t.Fatalf("pace %g: %d entities, %d PDUs", pace, len(entities), len(w.written))
			}
			for _, e := range entities {
				last := written{entityState: theirs, at: heard}
				for _, s := range w.written {
					if sim.EntityID(s.ID.Number) == e.ID && s.at.Sub(now) < 50*time.Millisecond {
						last = s
					}
				}
				believed, v := last.reckon(now.Sub(last.at).Seconds())
				expectNear(t, fmt.Sprint(e.Name, " at pace ", pace), believed, centred(e.Position), 1+v.Length()/50)
			}
		})
	}
}

const mast = `model: platforms
space: {kind: earth}
templates:
  mast:
    accepts: [jets.update]
    parts: {radar: {is: sensor, range: 500 km, every: 50 ms}, jets: {is: traffic, of: aircraft}}
    rules: [{on: radar.detected, record: plots, columns: {at: it.position}}]
  aircraft: {parts: {move: {is: reckoner, max_speed: 4000 m/s}}}
platforms: [{template: mast, at: {lat: 80 deg, lon: 7 deg}}]
`

// plot flies an entity past the mast, and returns how far off the radar has had it at worst.
func plot(t *testing.T, s entityState, options string, pace float64, end sim.Duration) (worst float64, x *trial) {
	g, w := wired(t, options)
	o := judged(t, mast, end)
	o.Participants = o.Participants[:1]
	x = start(t, o, g, fmt.Sprint(pace))
	w.incoming <- s.encode()
	x.wait(t)
	table, err := os.ReadFile(filepath.Join(o.Out, "plots.csv"))
	must(t, err)
	rows, err := csv.NewReader(bytes.NewReader(table)).ReadAll()
	must(t, err)
	if len(rows) < 50 {
		t.Fatalf("the radar has %d plots", len(rows))
	}
	for _, row := range rows[1:] {
		column := func(name string) float64 {
			value, _ := number(row[slices.Index(rows[0], name)], -1e9, 1e9)
			return value
		}
		want, _ := s.reckon(column("time_s") / pace)
		worst = max(worst, minus(centred(sim.Vec{X: column("at_lon_deg"), Y: column("at_lat_deg"), Z: column("at_alt_m")}), want).Length())
	}
	return worst, x
}

func TestARadarHasAnEntityWithinTheThreshold(t *testing.T) {
	at := sim.Vec{X: 7, Y: 80, Z: 9000}
	for _, c := range []struct {
		name            string
		velocity, turn  sim.Vec
		threshold, pace float64
		seconds         sim.Duration
	}{
		{"fast", sim.Vec{X: 2500}, sim.Vec{}, 1, 1, 10},
		{"slow motion", sim.Vec{X: 1000}, sim.Vec{}, 1, 0.5, 4},
		{"quick motion", sim.Vec{X: 2500, Z: 100}, sim.Vec{}, 1, 5, 40},
		// The run renews its course after 10 km, which only a look at the run reveals.
		{"wide threshold", sim.Vec{X: 1000}, sim.Vec{}, 100, 1, 40},
		{"a course that turns with north", sim.Vec{X: 3900}, sim.Vec{}, 1, 1, 4},
		{"turning", sim.Vec{X: 200, Z: 20}, sim.Vec{Y: 5}, 2, 1, 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, h := bandit(1), horizon(at)
			s.Algorithm = fvw
			s.Location = centred(at)
			s.Velocity = narrow(h.toWorld(c.velocity))
			s.Acceleration = narrow(h.toWorld(c.turn))
			// A sensor sees each correction a lookahead late.
			worst, x := plot(t, s, fmt.Sprint(",timeout=1m,threshold=", c.threshold), c.pace, c.seconds*sim.Second)
			if worst > 1.3*c.threshold || x.counts.Inputs > 10 {
				t.Errorf("%s: the entity is up to %.2f m off: %v", c.name, worst, x.counts)
			}
		})
	}
}

func TestAnEntityThatClimbsAboveItsMaxSpeedIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, at := bandit(1), sim.Vec{X: 7, Y: 80}
		s.Location = centred(at)
		s.Velocity = narrow(horizon(at)[2].Times(5000))
		if _, x := plot(t, s, "", 1, 4*sim.Second); !strings.Contains(x.said, "moves at 5000 m/s and falls behind") {
			t.Errorf("the gateway says %q", x.said)
		}
	})
}

func TestAnEntityAboveItsMaxSpeedIsNotLeftBehind(t *testing.T) {
	// A ship of the scenario goes at 51 m/s at most. The faster one must be replaced.
	for speed, within := range map[float64]float64{70: 40, 400: 6 * 400} {
		synctest.Test(t, func(t *testing.T) {
			g, w := wired(t, "")
			o, ship := exercise(t, "12 s"), bandit(1)
			o.Participants = append(o.Participants, participant.Terms{Name: "judge"})
			ship.Type.Domain = 3
			ship.Velocity = narrow(horizon(monterey())[0].Times(speed))
			judge, err := session.Join(t.Context(), start(t, o, g, "1").Run, "judge")
			must(t, err)
			w.incoming <- ship.encode()
			r := exchange.NewReader(judge.Description)
			step, err := judge.AdvanceTo(t.Context(), sim.Time(11*sim.Second), r.Question)
			must(t, err)
			entities, err := r.Entities(step.Read)
			must(t, err)
			want, _ := ship.reckon(11)
			expectNear(t, "the ship", centred(entities[len(entities)-1].Position), want, within)
		})
	}
}

//simnode:race
func TestAPausedRunKeepsItsEntitiesAliveAndFrozen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, "")
		x := start(t, exercise(t, "3 s"), g, "1")
		time.Sleep(time.Second)
		must(t, x.Pause(t.Context()))
		time.Sleep(12 * time.Second)
		must(t, x.Continue(t.Context()))
		x.wait(t)
		var got []uint32
		for _, s := range w.written {
			if s.Marking == marking("Resolute") && (s.Velocity == vec32{}) == (s.Appearance != 0) {
				got = append(got, s.Appearance)
			}
		}
		if want := []uint32{0, frozen, frozen, frozen, 0, deactivated}; !slices.Equal(got, want) {
			t.Errorf("the frigate appears as %x, not %x", got, want)
		}
	})
}

func TestAResumedRunKeepsTheEntitiesThatAreStillSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, "")
		o := exercise(t, "6 s")
		o.Data = filepath.Join(t.TempDir(), "run")
		x := start(t, o, g, "1")
		w.incoming <- append(bandit(1).encode(), bandit(2).encode()...)
		time.Sleep(2 * time.Second)
		x.stop()
		g, w = wired(t, ",timeout=3s")
		o.Resume = true
		x = start(t, o, g, "1")
		time.Sleep(2 * time.Second)
		w.incoming <- bandit(1).encode()
		expectOutsiders(t, x.wait(t), 2, 1)
	})
}

//simnode:race
func TestPDUsGoThroughSockets(t *testing.T) {
	other, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	defer other.Close()
	g, err := Open("127.0.0.1:0,version=6,to=" + other.LocalAddr().String())
	must(t, err)
	t.Cleanup(g.Close)
	if _, err := Open(g.in.LocalAddr().String()); err == nil {
		t.Error("a port was opened twice")
	}
	o := exercise(t, "1 h")
	o.Participants = append(o.Participants, participant.Terms{Name: "judge"})
	judge, err := session.Join(t.Context(), start(t, o, g, "10").Run, "judge")
	must(t, err)
	for r, n := exchange.NewReader(judge.Description), 0; n < 5; {
		_, err = other.WriteTo(openDIS(t)[1], g.in.LocalAddr())
		must(t, err)
		step, err := judge.AdvanceTo(t.Context(), judge.Now().Add(sim.Second), r.Question)
		must(t, err)
		if judge.Over() {
			t.Fatal("the entity has not come")
		}
		n = len(step.Read.IDs)
	}
	buffer := make([]byte, 2000)
	n, _, err := other.ReadFrom(buffer)
	must(t, err)
	if s, _, err := decode(buffer[:n]); err != nil || s.Version != 6 || s.Marking != marking("Pinos") {
		t.Errorf("the first PDU is %+v: %v", s, err)
	}
}

func TestWhatDoesNotFitTheRunIsRefused(t *testing.T) {
	for options, want := range map[string]string{"": "--pace", ",origin=1:2": "flat", ",force.blu=1": `"blue"`, ",type.shp=1": `"ship"`} {
		g, _ := wired(t, options)
		x := start(t, exercise(t, "1 s"), g, "none")
		x.playing.Wait()
		if x.err == nil || !strings.Contains(x.err.Error(), want) {
			t.Errorf("%s: %v", options, x.err)
		}
	}
}

// capture returns a pcap file with packets of raw IP for port 3000.
func capture(list []written) []byte {
	file, _ := binary.Append(nil, binary.BigEndian, []uint32{0xa1b2c3d4, 2<<16 | 4, 0, 0, 65535, 101})
	for _, s := range list {
		n := uint32(len(s.data))
		file, _ = binary.Append(file, binary.BigEndian, []uint32{0, 0, n + 28, n + 28,
			0x4500<<16 | (n + 28), 0, 0x4011 << 16, 0x7f000001, 0x7f000001, 3000<<16 | 3000, (n + 8) << 16})
		file = append(file, s.data...)
	}
	return file
}

func TestTsharkDecodesThePositions(t *testing.T) {
	tier.Slow(t)
	if _, err := exec.LookPath("tshark"); err != nil {
		t.Skip("tshark is not installed, so nothing else has read these PDUs")
	}
	file := filepath.Join(t.TempDir(), "dis.pcap")
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",exercise=9,site=5")
		start(t, exercise(t, "0.5 s"), g, "1").wait(t)
		must(t, os.WriteFile(file, capture(w.written), 0o600))
	})
	args := []string{"-n", "-r", file, "-Y", "dis && !_ws.malformed", "-T", "fields"}
	for field := range strings.FieldsSeq(`entity_location.x entity_location.y entity_location.z entity_linear_velocity.x
		entity_linear_velocity.y entity_linear_velocity.z entity_marking exer_id entity_id_site entity_id_entity force_id`) {
		args = append(args, "-e", "dis."+field)
	}
	out, err := exec.Command("tshark", args...).Output()
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	must(t, err)
	if len(lines) < 8 {
		t.Fatalf("tshark prints:\n%s", out)
	}
	for i, want := range []struct {
		rest string
		at   sim.Vec
	}{{"Pinos 9 5 1 1", sim.Vec{X: -121.93, Y: 36.63}}, {"Resolute 9 5 2 1", sim.Vec{X: -122, Y: 36.7}},
		{"Petrel 9 5 3 1", sim.Vec{X: -122.2, Y: 36.79, Z: 1500}}, {"Marlin 9 5 4 2", sim.Vec{X: -122.7, Y: 36.5}}} {
		var at, v sim.Vec
		_, err := fmt.Sscan(lines[i], &at.X, &at.Y, &at.Z, &v.X, &v.Y, &v.Z)
		must(t, err)
		if strings.Join(strings.Fields(lines[i])[6:], " ") != want.rest {
			t.Errorf("tshark prints %q, not %q", lines[i], want.rest)
		}
		// The first PDUs are of 0.1 s, by when the plane has turned.
		if want.at.Z == 0 {
			expectNear(t, want.rest, minus(at, v.Times(0.1)), centred(want.at), 0.001)
		} else {
			expectNear(t, want.rest, at, centred(want.at), 11)
		}
	}
}
