package command

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/internal/lockstep"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
)

// sighting is what must be seen at the lookTime: so many of a kind, and one of them at a place.
type sighting struct {
	// swarm is empty unless kind is one of agents.
	swarm string
	kind  string
	count int
	id    uint64
	x, y  float64
}

// witness tells what must be seen.
type witness func(t *testing.T, run *formRun) sighting

func known(kind string, count int, id uint64, x, y float64) witness {
	return func(*testing.T, *formRun) sighting { return sighting{"", kind, count, id, x, y} }
}

// firstOf takes the place from the columns, for the other ways to agree with.
func (run *formRun) firstOf(t *testing.T, kind string, count int) sighting {
	read := run.columns(t, kind, "x", "y")
	return sighting{"", kind, count, read.ids[0], read.first()[0], read.first()[1]}
}

func (want sighting) mustBe(t *testing.T, count int, x, y float64) {
	t.Helper()
	const metres = 0.02
	if near := math.Hypot(x-want.x, y-want.y) <= metres; !near || count != want.count {
		t.Errorf("saw %d, and the one at %g, %g; expected %+v", count, x, y, want)
	}
}

// tracked runs a form with tracks. It must give the warnings, and no others.
func (run *formRun) tracked(t *testing.T, format string, warnings ...string) (out string) {
	out = t.TempDir()
	s := summaryOf(t, succeeds(t, "run", run.file(), "--regions", "3", "--tracks", format,
		"--set", "record.track_tolerance=1 cm", "--out", out, "-o", "json"))
	if s.Digest != run.digest || !slices.EqualFunc(s.Warnings, warnings, strings.Contains) {
		t.Errorf("digest %s and warnings %q, not %s and %q", s.Digest, s.Warnings, run.digest, warnings)
	}
	return out
}

func hasTracks(w witness, warnings ...string) cell {
	// The origin of a plane is at latitude 0 and longitude 0, and time 0 is the start of 2000.
	const metresPerDegree, start = 111_195, 946_684_800
	return func(t *testing.T, run *formRun) {
		var file struct {
			Features []struct {
				Properties struct{ Entity, Kind string }
				Geometry   struct{ Coordinates [][4]float64 }
			}
		}
		text := read2(t, filepath.Join(run.tracked(t, "geojson", warnings...), "tracks.geojson"))
		if err := json.Unmarshal([]byte(text), &file); err != nil {
			t.Fatal(err)
		}
		want, at := w(t, run), start+run.lookTime.Seconds()
		name := strings.TrimPrefix(fmt.Sprintf("%s:%d", want.swarm, want.id), ":")
		count := 0
		x, y := math.NaN(), math.NaN()
		for _, f := range file.Features {
			points := f.Geometry.Coordinates
			next := slices.IndexFunc(points, func(p [4]float64) bool { return p[3] > at })
			if next < 1 {
				continue // this part of a track is earlier or later
			}
			count++
			if f.Properties.Entity == name && f.Properties.Kind == want.kind {
				from, to := points[next-1], points[next]
				share := (at - from[3]) / (to[3] - from[3])
				x = (from[0] + share*(to[0]-from[0])) * metresPerDegree
				y = (from[1] + share*(to[1]-from[1])) * metresPerDegree
			}
		}
		want.mustBe(t, count, x, y)
	}
}

// lookedAt starts a command that has a view, and moves that to the form's lookTime.
func (run *formRun) lookedAt(t *testing.T, args ...string) resultsTab {
	v := openResultsTab(t, time.Hour, args...)
	v.says(Done, "paused at", "goto", run.lookTime.String())
	return v
}

func (run *formRun) live(t *testing.T, settings ...string) resultsTab {
	return run.lookedAt(t, withSettings(settings,
		"run", run.file(), "--regions", "3", "--view=127.0.0.1:0", "--paused", "--out", t.TempDir())...)
}

func (run *formRun) played(t *testing.T, warnings ...string) resultsTab {
	return run.lookedAt(t, "view", run.tracked(t, "play", warnings...), "--listen", "127.0.0.1:0")
}

// shows compares a view's search for a kind, and the command inspect, with a sighting.
func (p resultsTab) shows(want sighting) {
	search := view.Call{Name: "search", Query: url.Values{"text": {want.kind}}.Encode()}
	found, err := api.ViewAnswer[view.Found](p.c.View(p.t.Context(), "job-1", search))
	if err != nil {
		p.t.Fatal(err)
	}
	name, kind := fmt.Sprint(want.id), want.kind
	if want.swarm != "" {
		name, kind = want.kind+" "+name, want.swarm
	}
	// Other kinds and labels may contain the text.
	others := slices.DeleteFunc(found.Entities, func(b view.Brief) bool { return b.Kind == kind })
	e := answerOf[view.Entity](p.viewed, "inspect", name)
	want.mustBe(p.t, found.Count-len(others), e.Position[0], e.Position[1])

	text := p.try("inspect", name).stdout
	title := fmt.Sprint(want.kind, " ", want.id, " ")
	if want.swarm == "" && e.Label != "" {
		title = fmt.Sprintf("%s (%s, ID %d) ", e.Label, want.kind, want.id)
	}
	if !strings.HasPrefix(text, title) || !strings.Contains(text, fmt.Sprintf("\nposition %.7g, ", e.Position[0])) {
		p.t.Errorf("expected %+v, but inspect says: %s", want, text)
	}
}

func isInspected(w witness) cell {
	return func(t *testing.T, run *formRun) { run.live(t).shows(w(t, run)) }
}

func isPlayed(w witness, warnings ...string) cell {
	return func(t *testing.T, run *formRun) { run.played(t, warnings...).shows(w(t, run)) }
}

func isNotPlayed(entity, reason string) cell {
	return func(t *testing.T, run *formRun) { run.played(t).says(BadUsage, reason, "inspect", entity) }
}

func hasState(entity, field string, want float64) cell {
	return func(t *testing.T, run *formRun) {
		state := answerOf[view.Entity](run.live(t).viewed, "inspect", entity).State
		i := slices.IndexFunc(state, func(f sim.Field) bool { return f.Name == field })
		if i < 0 || state[i].Number == nil || *state[i].Number != want {
			t.Errorf("%s has %s, without %s: %g", entity, fieldsText(state), field, want)
		}
	}
}

func hasNoPosition(entity string, settings ...string) cell {
	return func(t *testing.T, run *formRun) {
		run.live(t, settings...).says(Done, "\nno position", "inspect", entity)
	}
}

// columnsRead holds what Python's Simulation.entities returns.
type columnsRead struct {
	ids []uint64
	// values has a column for each attribute.
	values [][]float64
}

func (c columnsRead) first() (row []float64) {
	for _, column := range c.values {
		row = append(row, column[0])
	}
	return row
}

// tryColumns makes the calls that Python makes; see package lockstep. It returns the last reply,
// and whether that is an error.
func (run *formRun) tryColumns(t *testing.T, kind string, attributes ...string) (reply []byte, failed bool) {
	const errorFrame, callFrame = 0, 1
	requests, toServer := io.Pipe()
	fromServer, replies := io.Pipe()
	config := lockstep.Config{Models: testModels(), Locate: filepath.Clean, ExitCode: codeOf, Notify: func(string) {}}
	served := make(chan error)
	go func() { served <- lockstep.Serve(t.Context(), requests, replies, config) }()
	// The end of the requests means that the client has gone, so it must follow the last reply.
	defer func() {
		toServer.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	}()

	in := bufio.NewReader(fromServer)
	if _, err := in.ReadString('\n'); err != nil {
		t.Fatalf("reading the greeting: %v", err)
	}
	for _, call := range []map[string]any{
		{"call": "open", "new": 1, "scenario": run.file()},
		{"call": "advance", "id": 1, "to": run.lookTime.String()},
		{"call": "read", "id": 1, "kinds": []string{kind}, "attributes": attributes},
	} {
		body, _ := json.Marshal(call)
		_, err := toServer.Write(append(binary.LittleEndian.AppendUint64(nil, callFrame<<32|uint64(len(body))), body...))
		var header struct{ Size, Kind uint32 }
		err = cmp.Or(err, binary.Read(in, binary.LittleEndian, &header))
		reply = make([]byte, header.Size)
		if err = cmp.Or(err, binary.Read(in, binary.LittleEndian, reply)); err != nil {
			t.Fatalf("calling %s: %v", body, err)
		}
		if failed = header.Kind == errorFrame; failed {
			break
		}
	}
	return reply, failed
}

func (run *formRun) columns(t *testing.T, kind string, attributes ...string) columnsRead {
	reply, failed := run.tryColumns(t, kind, attributes...)
	if failed {
		t.Fatalf("reading %q of %s: %s", attributes, kind, reply)
	}
	var answer struct{ Count int }
	end := 8 + binary.LittleEndian.Uint64(reply)
	if err := json.Unmarshal(reply[8:end], &answer); err != nil || answer.Count == 0 {
		t.Fatalf("reading %q of %s: %s, %v", attributes, kind, reply[8:end], err)
	}
	arrays := bytes.NewReader(reply[end:])
	read := columnsRead{ids: make([]uint64, answer.Count)}
	err := binary.Read(arrays, binary.LittleEndian, read.ids)
	for i := range attributes {
		read.values = append(read.values, make([]float64, answer.Count))
		err = cmp.Or(err, binary.Read(arrays, binary.LittleEndian, read.values[i]))
	}
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func isRead(w witness) cell {
	return func(t *testing.T, run *formRun) {
		want := w(t, run)
		read := run.columns(t, want.kind, "x", "y")
		i := slices.Index(read.ids, want.id)
		if i < 0 {
			t.Fatalf("no %s %d among %v", want.kind, want.id, read.ids)
		}
		want.mustBe(t, len(read.ids), read.values[0][i], read.values[1][i])
	}
}

func addsUpTo(kind, attribute string, want float64) cell {
	return func(t *testing.T, run *formRun) {
		sum := 0.0
		for _, v := range run.columns(t, kind, attribute).values[0] {
			sum += v
		}
		if sum != want {
			t.Errorf("%s of all of kind %s adds up to %g, not %g", attribute, kind, sum, want)
		}
	}
}

func refusesToRead(kind, attribute, reason string) cell {
	return func(t *testing.T, run *formRun) {
		if reply, failed := run.tryColumns(t, kind, attribute); !failed || !bytes.Contains(reply, []byte(reason)) {
			t.Errorf("reading %s of %s gives %q, not a refusal with %q", attribute, kind, reply, reason)
		}
	}
}
