package platform_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

const (
	knot, foot = 1852.0 / 3600, 0.3048
	// tenOClock is the Unix time of 10:00 UTC on 1 May 2024.
	tenOClock = 1714557600
	// metresPerDegree is that of a great circle.
	metresPerDegree = 111195.08
)

// state is a row of a receiver's log.
type state struct {
	id string
	// logged and measured are seconds since 10:00.
	logged, measured int
	lat, lon, alt    float64
	speed            float64
	isOnGround       bool
}

// slope is the ground of the flights, which rises to the north.
type slope struct{}

func (slope) Height(at sim.Vec) float64 { return 400 + 100*(at.Y-47) }
func (slope) Clear(_, _ sim.Vec) bool   { return true }

// randomFlights returns the log of aircraft that fly, turn, are not heard for a while, and land.
func randomFlights(r *rand.Rand) (log []state) {
	for n := range 1 + r.IntN(3) {
		s := state{id: fmt.Sprint("abc", n), lat: 47 + r.Float64(), lon: 8 + r.Float64(), speed: 60 + 180*r.Float64()}
		course, turn := 7*r.Float64(), 0.03*r.Float64()*float64(r.IntN(2))
		step, landing := 2+r.IntN(15), 25+r.IntN(30)
		var heard state
		for i := range 40 {
			s.logged = i*step - 10*n
			s.measured, s.alt = s.logged, float64(1000+30*(landing-i))
			if i >= landing {
				s.isOnGround, s.speed = true, 8
			}
			course += turn * float64(step)
			s.lat += s.speed * float64(step) * math.Cos(course) / metresPerDegree
			s.lon += s.speed * float64(step) * math.Sin(course) / metresPerDegree / math.Cos(s.lat*math.Pi/180)
			if i == 0 || r.IntN(3) > 0 {
				heard = s
			}
			heard.logged = s.logged
			log = append(log, heard)
		}
	}
	slices.SortStableFunc(log, func(a, b state) int { return a.logged - b.logged })
	return log
}

// flightWriters returns the header of each way to write a log, and its row.
func flightWriters() map[string]func(s state) []any {
	date := func(seconds int) string {
		return time.Unix(int64(tenOClock+seconds), 0).UTC().Format("2006-01-02 15:04:05+00:00")
	}
	height := func(s state, unit float64, ground string) any {
		if s.isOnGround {
			return ground
		}
		return s.alt / unit
	}
	// fresh leaves out the stale rows, for a way that cannot mark them.
	fresh := func(s state, row ...any) []any {
		if s.measured != s.logged {
			return nil
		}
		return row
	}
	library := func(length, speed float64) func(s state) []any {
		return func(s state) []any {
			return []any{date(s.logged), s.id, s.lat, s.lon, height(s, length, ""), s.speed / speed, s.isOnGround, date(s.measured)}
		}
	}
	return map[string]func(s state) []any{
		"time,icao24,lat,lon,velocity,vertrate,onground,baroaltitude,geoaltitude,lastposupdate": func(s state) []any {
			return []any{tenOClock + s.logged, s.id, s.lat, s.lon, s.speed, 0, s.isOnGround, height(s, 1, ""), "", tenOClock + s.measured}
		},
		"icao24,time_position,last_contact,longitude,latitude,baro_altitude,on_ground,velocity": func(s state) []any {
			return []any{s.id, tenOClock + s.measured, tenOClock + s.logged, s.lon, s.lat, height(s, 1, "null"), s.isOnGround, s.speed}
		},
		"timestamp,icao24,latitude,longitude,altitude,groundspeed,onground,last_position": library(foot, knot),
		"Timestamp,icao24,latitude,longitude,altitude,groundspeed,onground,last_position": library(1, 1),
		"now,hex,lat,lon,alt_baro,gs,seen_pos": func(s state) []any {
			return []any{tenOClock + s.logged, s.id, s.lat, s.lon, height(s, foot, "ground"), s.speed / knot, s.logged - s.measured}
		},
		"Timestamp,UTC,Callsign,Position,Altitude,Speed,Direction": func(s state) []any {
			return fresh(s, tenOClock+s.logged, date(s.logged), s.id, fmt.Sprintf(`"%v,%v"`, s.lat, s.lon), height(s, foot, "0"), s.speed/knot, 0)
		},
		"id,time,lat,lon,alt (ft),seen_pos": func(s state) []any {
			return []any{s.id, date(s.logged), s.lat, s.lon, height(s, foot, "Ground"), s.logged - s.measured}
		},
		"id,time,lastposupdate,geometry,alt (m),on_ground": func(s state) []any {
			return []any{s.id, date(s.logged), tenOClock + s.measured, fmt.Sprintf("POINT (%v %v)", s.lon, s.lat), height(s, 1, ""), s.isOnGround}
		},
		"id,time_position,lat_lon,alt (m)": func(s state) []any {
			return []any{s.id, tenOClock + s.measured, fmt.Sprintf(`"(%v, %v)"`, s.lat, s.lon), height(s, 1, "ground")}
		},
	}
}

func tableOf(header string, log []state, write func(state) []any) string {
	var table strings.Builder
	table.WriteString(header + "\n")
	for _, s := range log {
		for i, value := range write(s) {
			fmt.Fprint(&table, value)
			table.WriteString(map[bool]string{true: ",", false: "\n"}[i < strings.Count(header, ",")])
		}
	}
	return table.String()
}

// flownAt interpolates the log. found is false before the first position and from the last on.
func flownAt(log []state, id string, second int) (_ sim.Vec, found bool) {
	position := func(s state) sim.Vec {
		at := sim.Vec{X: s.lon, Y: s.lat, Z: s.alt}
		if s.isOnGround {
			at.Z = slope{}.Height(at)
		}
		return at
	}
	own := slices.DeleteFunc(slices.Clone(log), func(s state) bool { return s.id != id })
	i := slices.IndexFunc(own, func(s state) bool { return s.measured > second })
	if i < 1 {
		return sim.Vec{}, false
	}
	a, b := position(own[i-1]), position(own[i])
	share := float64(second-own[i-1].measured) / float64(own[i].measured-own[i-1].measured)
	return sim.Vec{X: a.X + share*(b.X-a.X), Y: a.Y + share*(b.Y-a.Y), Z: a.Z + share*(b.Z-a.Z)}, true
}

func TestFlightsAreTheSameInEachWayOfWritingThem(t *testing.T) {
	type moment struct {
		id     string
		second int
	}
	var seen *sync.Map
	logger := platform.DefinePart(platform.About{Name: "logger"}, func(s *platform.Slot, _ *sim.None) {
		look := platform.DefineEvent(s, "look", sim.Planned, func(p *platform.Platform, _ sim.None) {
			seen.Store(moment{p.World().String(p.Name()), int(p.Now() / sim.Time(sim.Second))}, p.Position())
			p.Context().Again(3 * sim.Second)
		})
		s.OnStart(func(p *platform.Platform) { look.Schedule(p.Context(), 0, sim.None{}) })
	})
	ground := platform.DefineService(platform.About{Name: "slope", Role: platform.TerrainRole},
		func(s *platform.Slot, _ *sim.None) { s.Provide(slope{}) })
	const text = `
start: 2024-05-01T10:00:00Z
end: 15 min
space: {kind: earth}
services: {ground: slope}
templates: {plane: {parts: {log: logger}}}
platforms: [{template: plane, tracks: t.csv}]
`
	for seed := range uint64(tier.Pick(6, 20)) {
		log := randomFlights(rand.New(rand.NewPCG(seed, 3)))
		for header, write := range flightWriters() {
			seen = &sync.Map{}
			c := platformtest.New(t, dataModel(logger, ground), text, "t.csv", tableOf(header, log, write))
			c.Run(1)
			for second := 0; second < 900; second += 3 {
				for _, id := range []string{"abc0", "abc1", "abc2"} {
					want, flies := flownAt(log, id, second)
					value, _ := seen.Load(moment{id, second})
					got, _ := value.(sim.Vec)
					// A great circle strays a little from a straight line in degrees.
					if flies && (math.Hypot(got.X-want.X, got.Y-want.Y) > 5e-4 || math.Abs(got.Z-want.Z) > 1e-6) {
						t.Fatalf("seed %d, %s: %s is at %v after %d s, not at %v", seed, header, id, got, second, want)
					}
				}
			}
		}
	}
}
