package fp

import (
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"runtime"
	"testing"
)

type function struct {
	name      string
	ours, std func(x, y float64) float64
	// digest is that of package math in Go 1.26, built with GOAMD64=v1, on a processor with FMA.
	digest uint64
}

func functions() []function {
	unary := func(f func(float64) float64) func(x, y float64) float64 {
		return func(x, _ float64) float64 { return f(x) }
	}
	first := func(a, _ float64) float64 { return a }
	whole := func(x float64) float64 { return math.Floor(math.Abs(x)) }
	return []function{
		{"Exp", unary(Exp), unary(math.Exp), 0x5c0008f06d287150},
		{"Pow", Pow, math.Pow, 0xdba14eb4bf4b1021},
		{"Log", unary(Log), unary(math.Log), 0x53f8818d60afddd1},
		{"Log10", unary(Log10), unary(math.Log10), 0xdde1d37880e0a52f},
		{"Hypot", Hypot, math.Hypot, 0x81bf27df9d771b35},
		{"Sin", unary(Sin), unary(math.Sin), 0xd04958fa8b3b5947},
		{"Cos", unary(Cos), unary(math.Cos), 0x67a9992d0a7e3818},
		{"Asin", unary(Asin), unary(math.Asin), 0xda4d5158c2cbbd7f},
		{"Acos", unary(Acos), unary(math.Acos), 0xe785a24290f8404e},
		{"Atan2", Atan2, math.Atan2, 0x53ce793ef155a240},
		{"Erfinv", unary(Erfinv), unary(math.Erfinv), 0x93edebf0f03d8acc},
		{"Sincos", func(x, _ float64) float64 { return first(Sincos(x)) },
			func(x, _ float64) float64 { return first(math.Sincos(x)) }, 0xd04958fa8b3b5947},
		{"LogFactorial", func(x, _ float64) float64 { return LogFactorial(whole(x)) },
			func(x, _ float64) float64 { lg, _ := math.Lgamma(whole(x) + 1); return lg }, 0x4bb5857297e848e1},
	}
}

// digest sums up the results of f for special cases and for arguments of all sizes.
func digest(f func(x, y float64) float64) (h uint64) {
	try := func(x, y float64) {
		h = (h ^ h>>32 ^ math.Float64bits(f(x, y))) * 0x9e3779b97f4a7c15
	}
	special := []float64{math.NaN()}
	for _, x := range []float64{0, 5e-324, 0.5, 0.66, 0.7, 0.85, 1, 1.5, 2, 3, math.Pi, 709.5, 709.78, 745, 745.2, 746, 1 << 29, 1 << 63, math.MaxFloat64, math.Inf(1)} {
		special = append(special, x, -x)
	}
	for _, x := range special {
		for _, y := range special {
			try(x, y)
		}
	}
	r := rand.NewPCG(1, 2)
	unit := func() float64 { return Unfused(float64(int64(r.Uint64())) / (1 << 63)) }
	for i := range 30_000 {
		try(unit(), 10*unit())
		try(10*unit(), math.Round(40*unit())/4)
		try(750*unit(), 200*unit())
		try(1-math.Ldexp(unit(), -i%53), math.Ldexp(unit(), i%60))
		try(math.Ldexp(unit(), i%2100-1076), 3*unit())
	}
	return h
}

func TestBitsStay(t *testing.T) {
	for _, f := range functions() {
		if got := digest(f.ours); got != f.digest {
			t.Errorf("%s: digest %#x, want %#x; package math gives %#x here", f.name, got, f.digest, digest(f.std))
		}
	}
}

//simnode:norace its child process only computes
func TestBitsStayWithoutFMA(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("only amd64 has processors with and without FMA")
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestBitsStay$")
	cmd.Env = append(os.Environ(), "GODEBUG=cpu.all=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestInt64StaysThatOfAmd64(t *testing.T) {
	const least = math.MinInt64
	for x, want := range map[float64]int64{
		-1.9: -1, 1<<63 - 1024: 1<<63 - 1024, 1 << 63: least, -1e30: least, math.Inf(1): least, math.NaN(): least,
	} {
		if got := Int64(x); got != want {
			t.Errorf("Int64(%v) is %d, want %d", x, got, want)
		}
	}
}

func BenchmarkAgainstMath(b *testing.B) {
	for _, f := range functions() {
		run := func(name string, call func(x, y float64) float64) {
			b.Run(f.name+"/"+name, func(b *testing.B) {
				for i := 0; b.Loop(); i++ {
					call(float64(i&1023)/1024, 0.7)
				}
			})
		}
		run("fp", f.ours)
		run("math", f.std)
	}
}
