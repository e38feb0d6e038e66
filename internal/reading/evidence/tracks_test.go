package evidence

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

func onPlane(a, b Fix) float64 { return math.Hypot(b.X-a.X, b.Y-a.Y) }

// voyage is a motion and the way in which a receiver records it.
type voyage struct {
	speed, step, noise, stale float64
	// turn is in radians per second, and wander is the same at random.
	turn, wander float64
	// stops is the share of the minutes in which it stands.
	stops float64
}

// fixes simulates the voyage second by second, and reports its speeds in a unit of some size.
func (v voyage) fixes(r *rand.Rand, size float64) (all []Fix) {
	var x, y, speed float64
	course := 7 * r.Float64()
	for second := 0; len(all) < 60; second++ {
		if second%60 == 0 {
			if speed = v.speed * (0.97 + 0.06*r.Float64()); r.Float64() < v.stops {
				speed = 0
			}
		}
		if second%int(v.step) == 0 {
			fix := Fix{float64(second), x + v.noise*r.NormFloat64(), y + v.noise*r.NormFloat64(), speed / size}
			if len(all) > 0 && r.Float64() < v.stale {
				fix.X, fix.Y = all[len(all)-1].X, all[len(all)-1].Y
			}
			all = append(all, fix)
		}
		course += v.turn + v.wander*r.NormFloat64()
		x, y = x+speed*math.Sin(course), y+speed*math.Cos(course)
	}
	return all
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func TestNoWayOfMovingContradictsTheRightUnit(t *testing.T) {
	for seed := range uint64(tier.Pick(1000, 2000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		v := voyage{speed: 1 + 250*r.Float64()*r.Float64(), step: oneOf(r, 1., 2, 5, 10, 30, 60, 120, 300, 900),
			noise: oneOf(r, 0., 3, 30), stale: oneOf(r, 0, 0.2, 0.7), turn: oneOf(r, 0, 0.05*r.Float64(), 0.3*r.Float64()),
			wander: oneOf(r, 0, 0.01, 0.3*r.Float64()), stops: oneOf(r, 0, 0.4*r.Float64())}
		unit := oneOf(r, speedUnits()...)
		all := MeasureSpeeds([][]Fix{v.fixes(r, unit.Size)}, onPlane)
		if other, found := all.OtherUnit(unit.Size, GroundSpeed); found {
			t.Errorf("seed %d, %+v: %s is taken for %s", seed, v, unit.Name, other.Name)
		}
		isAircraft := v.speed > 30 && v.wander <= 0.01 && v.stops == 0
		if wrong := map[string]float64{"m/s": 1852.0 / 3600, "kt": 1}[unit.Name]; isAircraft && wrong > 0 && all.Shows(wrong) {
			t.Errorf("seed %d, %+v: %s shows the size %v", seed, v, unit.Name, wrong)
		}
	}
}

func TestASteadyTrackShowsItsUnit(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 2))
		v := voyage{speed: 8 + 250*r.Float64(), step: oneOf(r, 5., 10, 20), noise: oneOf(r, 0., 3), stale: oneOf(r, 0, 0.2),
			wander: oneOf(r, 0, 0.01)}
		unit, declared := oneOf(r, speedUnits()...), oneOf(r, speedUnits()...)
		all := MeasureSpeeds([][]Fix{v.fixes(r, unit.Size)}, onPlane)
		other, found := all.OtherUnit(declared.Size, GroundSpeed)
		if !all.Shows(unit.Size) || found != (unit != declared) || (found && other != unit) {
			t.Errorf("seed %d, %+v: %s, declared as %s, gives %q", seed, v, unit.Name, declared.Name, other.Name)
		}
		if _, found := all.OtherUnit(declared.Size, AnySpeed); found {
			t.Errorf("seed %d: a constant of unknown meaning is taken for the speed", seed)
		}
	}
}

func TestNamesTellTheKindOfASpeed(t *testing.T) {
	for kind, names := range map[SpeedKind][]string{
		GroundSpeed: {"sog", "speed over ground", "gnd spd", "velocity", "groundspeed", "pace gs"},
		OtherSpeed:  {"tas", "airspeed", "air speed", "wind speed", "vertrate", "speed limit", "speed through water", "vx"},
		AnySpeed:    {"pace", "vitesse"},
	} {
		for _, name := range names {
			if got := KindOfSpeed(strings.Fields(name)); got != kind {
				t.Errorf("%s is of kind %d, not %d", name, got, kind)
			}
		}
	}
}

func TestGapsAreOutOfTheTracksPace(t *testing.T) {
	for text, want := range map[string][]int{
		"1h 1h 3h 1h":                   nil,
		"1h 1h 10h 1h 1h":               {2},
		"1m 1m 31m 1m 30m":              {2},
		"1m 1m 1m 1h 1h 1h":             nil,
		"1m 1m 1m 5h 4h 1m 1m 1m":       {3, 4},
		"1s 1s 1h 1s 1s 1h 1s 1s 1h 1s": nil,
		"29m 31m 30m 32m":               nil,
		"2h 1h":                         nil,
		"2m 2h":                         {1},
		"1h":                            nil,
		"4h":                            {0},
	} {
		var steps []time.Duration
		for word := range strings.FieldsSeq(text) {
			step, _ := time.ParseDuration(word)
			steps = append(steps, step)
		}
		if got := Gaps(steps, func() time.Duration { return time.Hour }); !slices.Equal(got, want) {
			t.Errorf("%s has the gaps %v, not %v", text, got, want)
		}
	}
}

func TestOnlyASpeedThatIsKeptUpRaisesTheLimit(t *testing.T) {
	for name, c := range map[string]struct {
		kilometres []float64
		want       float64
	}{
		"satellite":             {[]float64{0, 70, 140}, 14000},
		"rocket":                {[]float64{0, 0, 1, 3, 8, 20, 50}, 6000},
		"dash":                  {[]float64{0, 2, 4, 6, 11, 16, 21, 23, 25, 27}, 1000},
		"one wrong report":      {[]float64{0, 1, 50, 3, 4}, 400},
		"one jump":              {[]float64{0, 1, 50, 51}, 400},
		"two ships with one ID": {[]float64{0, 50, 0.1, 50.1, 0.2, 50.2}, 400},
		"beyond any orbit":      {[]float64{0, 200, 400, 600}, 400},
	} {
		steps := slices.Repeat([]time.Duration{10 * time.Second}, len(c.kilometres)-1)
		metres := func(i, j int) float64 { return 1000 * math.Abs(c.kilometres[i]-c.kilometres[j]) }
		if got := MaxSpeed(steps, metres); got != c.want {
			t.Errorf("%s: %v m/s, not %v", name, got, c.want)
		}
	}
}

func TestPositionsInOneColumnHaveAnOrderOnlyIfItIsShown(t *testing.T) {
	for column, want := range map[string]string{
		"geometry|POINT (9.5 47.5)":       "{2 [lon lat] true}",
		"g|SRID=4326;POINT Z(9 47 300)":   "{3 [lon lat alt] false}",
		"geometry|POINT M (9.5 47.5 300)": "{0 [] false}",
		"position|47.5,9.5":               "{2 [] true}",
		"position|(47.5, 139.5)":          "{2 [lat lon] true}",
		"position|[-122.5, 47.5]":         "{2 [lon lat] true}",
		"LatLng|47.5 9.5":                 "{2 [lat lon] true}",
		"lon_lat|47.5;9.5":                "{2 [lon lat] true}",
		"position|47,5":                   "{0 [] false}",
		"position|47.5,139.5,20":          "{3 [] true}",
	} {
		name, value, _ := strings.Cut(column, "|")
		c := Column{Name: name}
		c.Add(value)
		if got := fmt.Sprint(PositionsIn(&c)); got != want {
			t.Errorf("%s: got %s, want %s", column, got, want)
		}
	}
}

func FuzzCoordinates(f *testing.F) {
	for _, text := range []string{"47.5,9.5", "SRID=4326;POINT Z (1 2 3)", "POINT EMPTY", "(;", "1,2,3,4"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		numbers, n := Coordinates(text)
		if again, m := Coordinates(strings.Join(numbers[:n], ",")); again != numbers || m != n || n == 1 {
			t.Errorf("%q gives %q, and then %q", text, numbers[:n], again[:m])
		}
	})
}
