package sim

import (
	"bytes"
	"math"
	"math/rand/v2"
	"unsafe"

	"github.com/simnode/simnode/fp"
)

// Rand is the random stream of one entity: the generator PCG-DXSM with 128 bits of state (M.
// O'Neill, "PCG", 2014; the DXSM output function as in math/rand/v2). Its start derives from (seed,
// entity id); it is part of the entity's state, so draws do not depend on what other entities do.
// Continuous distributions are drawn by inversion where that is practical: one uniform a draw,
// monotone in it, so that common and antithetic random numbers work.
type Rand struct {
	// state is a rand.PCG, as bytes so that a Rand has no padding: the engine fits it in an
	// entity's cache line.
	state [unsafe.Sizeof(rand.PCG{})]byte
	// mirror is -1 in an antithetic stream, whose output has every bit inverted, and 0 otherwise.
	mirror int8
}

func (r *Rand) pcg() *rand.PCG { return (*rand.PCG)(unsafe.Pointer(&r.state)) }

// NewRand returns the stream of the entity id in a run with the given seed.
func NewRand(seed uint64, id EntityID) Rand {
	var r Rand
	r.seed(seed, id)
	return r
}

func (r *Rand) seed(seed uint64, id EntityID) {
	a := mix64(seed ^ 0x9e3779b97f4a7c15)
	r.pcg().Seed(mix64(a+uint64(id)), mix64(a^mix64(uint64(id)+0x632be59bd9b4e019)))
}

// StartStream sets r to Stream(id), without a copy.
func (p *Program) StartStream(r *Rand, id EntityID) {
	r.mirror = 0
	if p.Antithetic {
		r.mirror = -1
	}
	r.seed(p.Seed, id)
}

// Stream returns the stream with which an entity begins.
func (p *Program) Stream(id EntityID) Rand { return p.stream(p.Seed, id) }

// setupStream returns the stream of Builder.Stream.
func (p *Program) setupStream(name string) Rand {
	h := p.Seed
	for _, c := range []byte(name) {
		h = mix64(h ^ uint64(c))
	}
	return p.stream(h, 1<<60)
}

func (p *Program) stream(seed uint64, id EntityID) Rand {
	r := NewRand(seed, id)
	if p.Antithetic {
		r.mirror = -1
	}
	return r
}

// mix64 is the output function of SplitMix64 (G. Steele, D. Lea, C. Flood, "Fast splittable
// pseudorandom number generators", OOPSLA 2014): a bijection that spreads every bit.
func mix64(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// plainMark begins the encoding of a rand.PCG; an antithetic stream has mirrorMark instead.
const plainMark, mirrorMark = "pcg:", "pcg~"

// AppendState appends the state of the stream.
func (r *Rand) AppendState(dst []byte) []byte {
	out, _ := r.pcg().AppendBinary(dst)
	if r.mirror != 0 {
		copy(out[len(dst):], mirrorMark)
	}
	return out
}

// LoadState sets the state that AppendState wrote.
func (r *Rand) LoadState(data []byte) error {
	r.mirror = 0
	if state, ok := bytes.CutPrefix(data, []byte(mirrorMark)); ok {
		r.mirror, data = -1, append([]byte(plainMark), state...)
	}
	return r.pcg().UnmarshalBinary(data)
}

// Uint64 returns 64 uniform bits.
// Hot paths repeat this body, because it is too large to inline.
func (r *Rand) Uint64() uint64 { return r.pcg().Uint64() ^ uint64(r.mirror) }

// Float64 returns a uniform number in [0, 1) with 53 bits.
func (r *Rand) Float64() float64 { return float64((r.pcg().Uint64()^uint64(r.mirror))>>11) * 0x1p-53 }

// openFloat64 returns a uniform number in (0, 1).
func (r *Rand) openFloat64() float64 { return fp.Unfused(openUnit(r.Uint64())) }

// openUnit returns the middle of one of 2^52 equal parts of (0, 1), which the top bits of x choose.
func openUnit(x uint64) float64 { return float64(x>>11|1) * 0x1p-53 }

// IntN returns a uniform integer in [0, n); n must be positive. Without bias (D. Lemire, "Fast
// random integer generation in an interval", 2019).
func (r *Rand) IntN(n int64) int64 {
	if n <= 0 {
		panic(breach("IntN(%d): the bound must be positive", n))
	}
	hi, lo := mul64(r.pcg().Uint64()^uint64(r.mirror), uint64(n))
	if lo < uint64(n) {
		for limit := -uint64(n) % uint64(n); lo < limit; {
			hi, lo = mul64(r.Uint64(), uint64(n))
		}
	}
	return int64(hi)
}

// Shuffle puts a list into a random order, each of which is equally likely.
func Shuffle[T any](r *Rand, list []T) {
	for i := len(list) - 1; i > 0; i-- {
		j := r.IntN(int64(i + 1))
		list[i], list[j] = list[j], list[i]
	}
}

// Bernoulli returns true with probability p.
func (r *Rand) Bernoulli(p float64) bool { return r.Float64() < p }

// Uniform returns a uniform number in [a, b).
func (r *Rand) Uniform(a, b float64) float64 { return fp.Unfused(a) + fp.Unfused((b-a)*r.Float64()) }

// Direction returns a vector of length 1 along x and y, with every angle equally likely.
func (r *Rand) Direction() Vec {
	sin, cos := fp.Sincos(r.Uniform(0, 2*math.Pi))
	return Vec{X: cos, Y: sin}
}

// Direction3 returns a vector of length 1 in space, with every direction equally likely.
func (r *Rand) Direction3() Vec {
	z := r.Uniform(-1, 1) // slices of a sphere that are equally thick have equal areas
	radius := math.Sqrt((1 - z) * (1 + z))
	around := r.Direction()
	return Vec{fp.Unfused(radius * around.X), fp.Unfused(radius * around.Y), z}
}

// requireParam ends the run with a breach unless ok, the condition on a distribution's parameter,
// holds. NaN fails every such condition.
func requireParam(ok bool, distribution, rule string, x float64) {
	if !ok {
		panicBadParam(distribution, rule, x)
	}
}

// panicBadParam is a separate function so that requireParam can be inlined.
//
//go:noinline
func panicBadParam(distribution, rule string, x float64) {
	panic(breach("%s: %s, not %g", distribution, rule, x))
}

// Exp returns an exponential number with the given mean of 0 or more, by inversion.
func (r *Rand) Exp(mean float64) float64 {
	requireParam(mean >= 0, "Exp", "the mean must be 0 or more", mean)
	return fp.Unfused(-mean * fp.Log(r.openFloat64()))
}

// ExpDuration returns an exponential duration with the given mean of 0 or more, rounded to the
// nearest tick; it saturates at Forever.
func (r *Rand) ExpDuration(mean Duration) Duration {
	requireParam(mean >= 0, "ExpDuration", "the mean must be 0 or more", float64(mean))
	// The call of r.openFloat64 is inlined by hand.
	log := fp.Log(openUnit(r.pcg().Uint64() ^ uint64(r.mirror)))
	x := fp.Unfused(float64(-mean) * log)
	if x >= math.MaxInt64 {
		return Forever
	}
	return Duration(x + 0.5)
}

// Normal returns a normal number with the given mean and standard deviation of 0 or more, by
// inversion.
func (r *Rand) Normal(mean, sd float64) float64 {
	requireParam(sd >= 0, "Normal", "the standard deviation must be 0 or more", sd)
	return mean + fp.Unfused(sd*math.Sqrt2*fp.Erfinv(fp.Unfused(2*r.openFloat64())-1))
}

// LogNormal returns exp(Normal(mu, sigma)).
func (r *Rand) LogNormal(mu, sigma float64) float64 { return fp.Exp(r.Normal(mu, sigma)) }

// Weibull returns a Weibull number with the given scale of 0 or more and positive shape, by
// inversion.
func (r *Rand) Weibull(scale, shape float64) float64 {
	requireParam(scale >= 0, "Weibull", "the scale must be 0 or more", scale)
	requireParam(shape > 0, "Weibull", "the shape must be positive", shape)
	return scale * fp.Pow(-fp.Log(r.openFloat64()), 1/shape)
}

// Triangular returns a triangular number on [a, b] with the given mode in it, by inversion.
func (r *Rand) Triangular(a, mode, b float64) float64 {
	requireParam(a <= mode && mode <= b, "Triangular", "the mode must lie between the bounds", mode)
	u, cut := r.Float64(), (mode-a)/(b-a)
	if u < cut {
		return a + math.Sqrt(u*(b-a)*(mode-a))
	}
	return b - math.Sqrt((1-u)*(b-a)*(b-mode))
}

// Gamma returns a gamma number with the given shape and scale (G. Marsaglia, W. Tsang, "A simple
// method for generating gamma variables", 2000); the shape is positive and finite, the scale 0 or
// more. Erlang-k is Gamma(k, mean/k).
func (r *Rand) Gamma(shape, scale float64) float64 {
	requireParam(shape > 0 && shape <= math.MaxFloat64, "Gamma", "the shape must be positive and finite", shape)
	requireParam(scale >= 0, "Gamma", "the scale must be 0 or more", scale)
	if shape < 1 {
		return r.Gamma(shape+1, scale) * fp.Pow(r.openFloat64(), 1/shape)
	}
	d := shape - 1.0/3
	c := 1 / math.Sqrt(9*d)
	for {
		x := r.Normal(0, 1)
		v := 1 + fp.Unfused(c*x)
		if v <= 0 {
			continue
		}
		v = v * v * v
		if fp.Log(r.openFloat64()) < fp.Unfused(0.5*x*x)+d-fp.Unfused(d*v)+fp.Unfused(d*fp.Log(v)) {
			return d * v * scale
		}
	}
}

// Poisson returns a Poisson count with the given mean: by inversion below 10, above by transformed
// rejection (W. Hörmann, "The transformed rejection method for generating Poisson random
// variables", 1993, algorithm PTRS). The mean is at most 1e12: beyond it the test of rejection
// drowns in rounding. A mean of 0 or less gives 0.
func (r *Rand) Poisson(mean float64) int64 {
	requireParam(mean <= 1e12, "Poisson", "the mean must be at most 1e12", mean)
	if mean <= 0 {
		return 0
	}
	if mean < 10 {
		u, p := r.Float64(), fp.Exp(-mean)
		k, sum := int64(0), p
		// The sum of all p may round to less than u, so stop when adding no longer changes it.
		for u >= sum && sum+p*mean/float64(k+1) != sum {
			k++
			p = fp.Unfused(p * (mean / float64(k)))
			sum += p
		}
		return k
	}
	return r.poissonPTRS(mean)
}

func (r *Rand) poissonPTRS(mean float64) int64 {
	b := 0.931 + fp.Unfused(2.53*math.Sqrt(mean))
	a := -0.059 + fp.Unfused(0.02483*b)
	invAlpha := 1.1239 + 1.1328/(b-3.4)
	vr := 0.9277 - 3.6224/(b-2)
	for {
		u, v := r.openFloat64()-0.5, r.openFloat64()
		us := 0.5 - math.Abs(u)
		k := math.Floor(fp.Unfused((2*a/us+b)*u) + mean + 0.43)
		if us >= 0.07 && v <= vr {
			return int64(k)
		}
		if k < 0 || (us < 0.013 && v > us) {
			continue
		}
		if fp.Log(v)+fp.Log(invAlpha)-fp.Log(a/(us*us)+b) <= fp.Unfused(k*fp.Log(mean))-mean-fp.LogFactorial(k) {
			return int64(k)
		}
	}
}

// Pick returns an index drawn with probability proportional to its weight; weights that are
// negative or NaN count as 0. It returns -1 if no weight is positive. The weights must be finite.
func (r *Rand) Pick(weights []float64) int {
	total, scale := 0.0, 1.0
	for _, w := range weights {
		requireParam(w <= math.MaxFloat64 || math.IsNaN(w), "Pick", "weights must be finite", w)
		if w > 0 {
			total += w
		}
	}
	if total > math.MaxFloat64 {
		total, scale = 0, 0x1p-64
		for _, w := range weights {
			if w > 0 {
				total += fp.Unfused(w * scale)
			}
		}
	}
	if total == 0 {
		return -1
	}
	x, last := r.Float64()*total, -1
	for i, w := range weights {
		if !(w > 0) {
			continue
		}
		last = i
		if x -= fp.Unfused(w * scale); x < 0 {
			return i
		}
	}
	return last
}
