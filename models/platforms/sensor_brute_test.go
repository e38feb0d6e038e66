package platforms_test

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// diary holds all that the platforms of a run have done, and all that their sensors have said.
type diary struct {
	sync.Mutex
	world    *platform.World
	doings   map[sim.EntityID][]doing
	watchers map[sim.EntityID]bool
	said     map[[2]sim.EntityID][]saying
}

type doing struct {
	at               sim.Time
	motion           sim.Motion
	side             platform.Side
	present, removed bool
}

type saying struct {
	at       sim.Time
	detected bool
}

func (d *diary) part() platform.Part {
	return platform.DefinePart(platform.About{Name: "diary"}, func(s *platform.Slot, _ *struct{}) {
		sensor, watches := platform.Find[platform.Sensor](s, platform.SensorRole, "")
		note := func(p *platform.Platform) {
			d.Lock()
			defer d.Unlock()
			d.world, d.watchers[p.ID()] = p.World(), watches
			d.doings[p.ID()] = append(d.doings[p.ID()], doing{p.Now(), p.Motion(), p.Side(), !p.Hidden() && !p.Removed(), p.Removed()})
		}
		s.OnChange(note)
		platform.DefineCommonSignal[sim.None](s, "removed", "").Listen(s, func(p *platform.Platform, _ *sim.None) { note(p) })
		platform.Command(s, "hide", "", func(p *platform.Platform, _ sim.None) { p.Hide() })
		platform.Command(s, "show", "", func(p *platform.Platform, _ sim.None) { p.Show() })
		say := func(detected bool) func(*platform.Platform, *platform.Contact) {
			return func(p *platform.Platform, c *platform.Contact) {
				d.Lock()
				defer d.Unlock()
				pair := [2]sim.EntityID{p.ID(), c.ID}
				d.said[pair] = append(d.said[pair], saying{p.Now(), detected})
			}
		}
		if watches {
			sensor.Detected().Listen(s, say(true))
			sensor.Lost().Listen(s, say(false))
		}
	})
}

func (d *diary) doingAt(id sim.EntityID, t sim.Time) (last doing) {
	for _, o := range d.doings[id] {
		if o.at <= t {
			last = o
		}
	}
	return last
}

// excused reports whether a sensor is gone, or cannot know of a change: the other platform has made
// it before it could see the sensor's, and less than two lookaheads ago.
func (d *diary) excused(pair [2]sim.EntityID, t sim.Time) bool {
	late := sim.Time(d.world.Lookahead())
	return d.doingAt(pair[0], t).removed || d.doingAt(pair[0], t).present && slices.ContainsFunc(d.doings[pair[1]], func(o doing) bool {
		return o.at > 0 && o.at+late <= t && t < o.at+2*late && !d.doingAt(pair[0], o.at-late).present
	})
}

// cover is a sensor's settings, and the same in plain geometry.
type cover struct {
	settings          string
	sector, direction float64
	relative, horizon bool
	// slack is how far from the true tick a crossing may be: the edge of a sector has a width.
	slack sim.Time
}

func (d *diary) sees(c cover, pair [2]sim.EntityID, t sim.Time) bool {
	own, other := d.doingAt(pair[0], t), d.doingAt(pair[1], t.Add(-d.world.Lookahead()))
	if !own.present || !other.present || own.side == other.side {
		return false
	}
	space := d.world.Space()
	from, to := space.Position(own.motion, t), space.Position(other.motion, t)
	distance := space.Distance(from, to)
	horizon := func(height float64) float64 { return math.Sqrt(2 * 4.0 / 3 * 6371008.8 * max(height, 0)) }
	if distance > 500 || c.horizon && distance > horizon(from.Z+0.004)+horizon(to.Z+0.001) {
		return false
	}
	off := d.world.Bearing(from, to) - c.direction
	if c.relative {
		off -= d.world.Course(own.motion, t)
	}
	return math.Abs(math.Remainder(off, 360)) <= c.sector/2
}

const busyCrowd = `
end: 90 s
%s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  walker:
    side: red
    parts: {move: {is: rails, speed: 25 m/s}, diary: diary}
    rules:
      - {on: start, do: "move.head(uniform(0 deg, 360 deg))"}
      - {every: exponential(25 s), do: "move.head(uniform(0 deg, 360 deg), uniform(-0.0005 m/s, 0.0005 m/s))"}
      - {every: exponential(90 s), do: "side = red if side == blue else blue"}
      - {every: exponential(60 s), do: diary.hide()}
      - {every: exponential(8 s), do: diary.show()}
      - {at: exponential(4 min), do: remove()}
      - {at: "now + exponential(3 min)", do: spawn(%s)}
  watcher:
    extends: walker
    side: blue
    parts: {eye: {is: sensor, range: 500 m, sees: [hostile], %s}}
  buoy: {side: red, parts: {diary: diary}}
platforms:
  - {template: watcher, count: %d, in: field}
  - {template: walker, count: 16, in: field}
  - {template: buoy, count: 4, in: field}
`

const crowdEnd = sim.Time(90 * sim.Second)

// inCrowds runs sensors in many crowds, and checks what each has said of each other platform.
func inCrowds(t *testing.T, scans string, check func(t *testing.T, d *diary, c cover, pair [2]sim.EntityID)) {
	const near = sim.Time(100 * sim.Microsecond)
	spaces := []string{
		"areas: {field: {centre: [0 m, 0 m], radius: 900 m}}",
		"space: {kind: torus, size: [2 km, 2 km]}\nareas: {field: {centre: [1 km, 1 km], radius: 990 m}}",
		"space: {kind: earth}\nareas: {field: {centre: {lat: 85 deg, lon: 180 deg}, radius: 900 m}}"}
	covers := []cover{
		{settings: "sector: 360 deg", sector: 360},
		{settings: "sector: 100 deg, direction: 30 deg", sector: 100, direction: 30, relative: true, slack: near},
		{settings: "sector: 250 deg, direction: -170 deg, relative: false", sector: 250, direction: -170, slack: near},
		{settings: "sector: 180 deg, horizon: true, height: 4 mm, target_height: 1 mm", sector: 180, relative: true, horizon: true, slack: near}}
	for i := range len(spaces) * len(covers) * 2 {
		space, c, spawned, count := spaces[i%3], covers[i/3%4], "walker", 5
		if tier.IsReduced() && i%5 != 0 || !tier.IsFull() && i > 10 {
			continue
		}
		if i >= 12 {
			spawned, count = "watcher", 14
		}
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			var d *diary
			var digests []uint64
			for _, regions := range []int{1, 4} {
				d = &diary{doings: map[sim.EntityID][]doing{}, watchers: map[sim.EntityID]bool{}, said: map[[2]sim.EntityID][]saying{}}
				run := sensing(t, fmt.Sprintf(busyCrowd, space, spawned, c.settings+scans, count), d.part())
				run.Set = []string{fmt.Sprint("seed=", i+1)}
				r, err := run.Try(node.Options{Regions: regions, Workers: min(regions, 2)})
				if err != nil {
					t.Fatal(err)
				}
				digests = append(digests, r.Digest)
			}
			if digests[0] != digests[1] || len(d.said) < 5 {
				t.Fatalf("the digests are %x, and %d pairs have met", digests, len(d.said))
			}
			for own, watches := range d.watchers {
				for other := range d.doings {
					if watches && own != other && !t.Failed() {
						check(t, d, c, [2]sim.EntityID{own, other})
					}
				}
			}
		})
	}
}

func TestEntriesAndExitsEqualABruteForceSearch(t *testing.T) {
	inCrowds(t, "", func(t *testing.T, d *diary, c cover, pair [2]sim.EntityID) {
		var times []sim.Time
		for at := sim.Time(123); at < crowdEnd; at = at.Add(sim.Second) {
			times = append(times, at)
		}
		for _, s := range d.said[pair] {
			times = append(times, s.at-1-c.slack, min(s.at+c.slack, crowdEnd-1))
		}
		for _, at := range times {
			held := false
			for _, s := range d.said[pair] {
				if s.at <= at {
					held = s.detected
				}
			}
			if held != d.sees(c, pair, at) && !d.excused(pair, at) {
				t.Fatalf("at %d, holding is %v for %v, which has said %v", at, held, pair, d.said[pair])
			}
		}
	})
}

func TestScansEqualABruteForceSearch(t *testing.T) {
	const period = 3 * sim.Second
	inCrowds(t, ", every: 3 s, lose_after: 2", func(t *testing.T, d *diary, c cover, pair [2]sim.EntityID) {
		var want []saying
		missed := 2
		lose := func(at sim.Time, misses int) {
			if missed < 2 && missed+misses >= 2 {
				want = append(want, saying{at, false})
			}
			missed += misses
		}
		own, next := d.doings[pair[0]], sim.Never
		for i, o := range own {
			until := crowdEnd
			if i+1 < len(own) {
				until = own[i+1].at
			}
			if o.present && next == sim.Never {
				next = o.at.Add(period)
			} else if !o.present && !o.removed {
				lose(o.at, 2)
			}
			for next < until {
				switch {
				case !o.present:
					next = sim.Never
					continue
				case d.sees(c, pair, next):
					want, missed = append(want, saying{next, true}), 0
				default:
					lose(next, 1)
				}
				next = next.Add(period)
			}
		}
		got := slices.DeleteFunc(d.said[pair], func(s saying) bool { return s.at >= crowdEnd })
		if !slices.Equal(got, want) {
			t.Fatalf("%v has said\n%v, not\n%v", pair, got, want)
		}
	})
}
