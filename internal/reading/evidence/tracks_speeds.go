package evidence

import (
	"cmp"
	"math"
	"regexp"
	"slices"

	"github.com/simnode/simnode/fp"
)

// This file compares the speeds that a recording reports with the speeds between its positions.

// SpeedUnit is a unit in which receivers write speeds.
type SpeedUnit struct {
	Name string
	// Size is in m/s.
	Size float64
}

func speedUnits() []SpeedUnit {
	return []SpeedUnit{{"m/s", 1}, {"kt", 1852.0 / 3600}, {"mph", 0.44704}, {"km/h", 1 / 3.6}}
}

// SpeedKind is what the names of a column of speeds say about it.
type SpeedKind uint8

const (
	// AnySpeed may or may not be the speed over the ground.
	AnySpeed SpeedKind = iota
	GroundSpeed
	// OtherSpeed is not the speed between the positions.
	OtherSpeed
)

// KindOfSpeed judges the words of a column's names, which are in lower case and without units.
func KindOfSpeed(words []string) SpeedKind {
	other := regexp.MustCompile(`^([icte]as|[uvw][xyzne]|ws|stw|ro[cd]|vs|vspd|vspeed|min|avg|mean)$|` +
		`^(air|wind|gust|water|current|drift|wheel|vert|climb|sink|limit|max|average|indicated|` +
		`calibrated|target|selected|north|east|down|accura|err)|rate$`)
	ground := regexp.MustCompile(`^(sog|gs|(ground|gnd|gps)?(speed|spd)|vel|velocity)$`)
	switch {
	case slices.ContainsFunc(words, other.MatchString):
		return OtherSpeed
	case slices.ContainsFunc(words, ground.MatchString):
		return GroundSpeed
	}
	return AnySpeed
}

// Fix is a position with the speed that was reported there.
type Fix struct {
	Seconds, X, Y float64
	// Speed is the number in the file, in whatever unit.
	Speed float64
}

// stretch is a part of a track, of one or two legs, on which the reported speed is steady.
type stretch struct {
	// size is the size in m/s that the unit has if the legs were straight.
	size float64
	// sizeByPath is the same for the way through all fixes, which noise makes too long.
	sizeByPath float64
	// straightness is the distance between its ends as a share of its two legs, or else 0.
	straightness float64
	isOneLeg     bool
	// longestLeg is in seconds.
	longestLeg float64
	reported   float64
}

// Stretches holds what tracks show about the unit of their speeds.
type Stretches []stretch

// MeasureSpeeds finds the stretches of tracks. It sorts the fixes of each.
func MeasureSpeeds(tracks [][]Fix, metres func(a, b Fix) float64) (all Stretches) {
	// A leg is long enough for the noise and rounding of positions and times to matter little.
	const leastSeconds, leastMetres = 10, 200
	for _, track := range tracks {
		slices.SortStableFunc(track, func(a, b Fix) int { return cmp.Compare(a.Seconds, b.Seconds) })
		// A position that is repeated was measured when it first appeared.
		fixes := slices.CompactFunc(slices.Clone(track), func(a, b Fix) bool { return a.X == b.X && a.Y == b.Y })
		ends := []int{0}
		for i, fix := range fixes {
			from := fixes[ends[len(ends)-1]]
			isLong := fix.Seconds-from.Seconds >= leastSeconds || (len(ends) == 1 && i == len(fixes)-1)
			if isLong && fix.Seconds > from.Seconds && metres(from, fix) >= leastMetres {
				ends = append(ends, i)
			}
		}
		if len(ends) == 2 {
			all = all.with(fixes, ends, metres)
		}
		for i := 0; i+3 <= len(ends); i++ {
			all = all.with(fixes, ends[i:i+3], metres)
		}
	}
	return all
}

// with adds the stretch whose legs have these ends, if its speed is steady. Otherwise the reported
// speeds do not tell how far it goes.
func (all Stretches) with(fixes []Fix, ends []int, metres func(a, b Fix) float64) Stretches {
	const steady = 0.75
	first, last := ends[0], ends[len(ends)-1]
	slowest, fastest := fixes[first].Speed, fixes[first].Speed
	var reported, path, legs float64
	for i := first + 1; i <= last; i++ {
		a, b := fixes[i-1], fixes[i]
		slowest, fastest = min(slowest, b.Speed), max(fastest, b.Speed)
		reported += fp.Unfused((a.Speed + b.Speed) / 2 * (b.Seconds - a.Seconds))
		path += metres(a, b)
	}
	if slowest <= 0 || slowest < steady*fastest {
		return all
	}
	s := stretch{sizeByPath: path / reported, reported: fastest, isOneLeg: len(ends) == 2}
	for i := 1; i < len(ends); i++ {
		a, b := fixes[ends[i-1]], fixes[ends[i]]
		legs += metres(a, b)
		s.longestLeg = max(s.longestLeg, b.Seconds-a.Seconds)
	}
	s.size = legs / reported
	if !s.isOneLeg {
		s.straightness = metres(fixes[first], fixes[last]) / legs
	}
	return append(all, s)
}

func (all Stretches) where(passes func(stretch) bool) Stretches {
	return slices.DeleteFunc(slices.Clone(all), func(s stretch) bool { return !passes(s) })
}

// near returns the stretches that give the unit a size, give or take a share.
func (all Stretches) near(size, share float64) Stretches {
	return all.where(func(s stretch) bool { return math.Abs(s.size/size-1) <= share })
}

// quantile needs at least one stretch.
func (all Stretches) quantile(share float64, of func(stretch) float64) float64 {
	sorted := slices.SortedFunc(slices.Values(all), func(a, b stretch) int { return cmp.Compare(of(a), of(b)) })
	return of(sorted[int(share*float64(len(all)-1))])
}

// Shows reports whether the speeds of aircraft are in a unit of this size, and not in one of about
// twice or half the size. No circle that is bent less than a right angle from fix to fix looks as
// if it were flown at half its speed, and neither does a leg of a minute.
func (all Stretches) Shows(size float64) bool {
	const rightAngle, manyTracks = 0.7, 10
	usable := all.where(func(s stretch) bool {
		return s.straightness >= rightAngle || (s.isOneLeg && (s.longestLeg <= 60 || len(all) >= manyTracks))
	})
	agreeing := usable.near(size, 0.15).where(func(s stretch) bool { return s.sizeByPath < 1.5*size })
	return 2*len(agreeing) > len(usable)
}

// OtherUnit returns the unit that the speeds clearly have, if that is not the one of the declared
// size. Most straight stretches must agree with that unit closely, and hardly any with the declared
// one. A column of AnySpeed must also rise and fall with the speed between the positions.
func (all Stretches) OtherUnit(declared float64, kind SpeedKind) (_ SpeedUnit, found bool) {
	for _, unit := range speedUnits() {
		ratio := unit.Size / declared
		if kind == OtherSpeed || math.Abs(ratio-1) < 0.1 {
			continue
		}
		demanded := demandsFor(ratio)
		isShort := func(s stretch) bool { return !s.isOneLeg && s.longestLeg <= demanded.longestLeg }
		usable := all.where(func(s stretch) bool { return s.straightness >= 0.95 && isShort(s) })
		agreeing := usable.near(unit.Size, demanded.scatter)
		if len(agreeing) < demanded.stretches || 3*len(agreeing) < 2*len(usable) {
			continue
		}
		size := usable.quantile(0.5, func(s stretch) float64 { return s.size })
		mayBeDeclared := usable.where(func(s stretch) bool {
			return s.size <= 1.05*declared && s.sizeByPath >= 0.95*declared
		})
		// Among many bends, the few stretches that look straight hide bends too.
		isMostlyStraight := ratio > 1 || 2*len(usable) >= len(all.where(isShort))
		reported := func(s stretch) float64 { return s.reported }
		varies := agreeing.quantile(0.9, reported) >= 1.5*agreeing.quantile(0.1, reported)
		if math.Abs(size/unit.Size-1) <= 0.04 && 10*len(mayBeDeclared) <= len(usable) &&
			isMostlyStraight && (kind == GroundSpeed || varies) {
			return unit, true
		}
	}
	return SpeedUnit{}, false
}

// demands is what the stretches must meet to show another unit.
type demands struct {
	// longestLeg is in seconds, and scatter is a share of the unit's size.
	longestLeg, scatter float64
	stretches           int
}

// demandsFor takes the ratio of a unit to the declared one. Bends and stops between two fixes make
// a track look slower, and often a little slower, but never faster.
func demandsFor(ratio float64) demands {
	switch {
	case ratio > 1:
		return demands{longestLeg: math.Inf(1), scatter: 0.1, stretches: 2}
	case ratio > 0.8:
		return demands{longestLeg: 60, scatter: 0.03, stretches: 5}
	}
	return demands{longestLeg: 300, scatter: 0.1, stretches: 3}
}
