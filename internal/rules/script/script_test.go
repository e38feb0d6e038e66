package script

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// variables is the scope of the tests: the numbers a, b and out, the length far, and the time now.
// It also has a list q, a table t and a function f.
type variables struct {
	A, B, Out, Far float64
	Q              []uint64
}

func (variables) Lookup(name string, _ Type) *Expr {
	for i, known := range []string{"a", "b", "out", "far"} {
		if name == known {
			return Field{Type: NumberOf([]string{3: "m"}[i]), Offset: uintptr(8 * i)}.Variable()
		}
	}
	switch plain := (Type{Kind: Number}); name {
	case "q":
		field := Field{Name: name, Type: ListOf(plain), Offset: unsafe.Offsetof(variables{}.Q)}
		return (&ListVariable{Field: field, Max: 3, At: new(Compiler).Start(sourceOf("", nil))}).Expr()
	case "t":
		table := &Table{Key: plain, Value: plain, Linear: true, Period: 4, Rows: []Row{{Key: 1, Value: 2}, {Key: 3, Value: 6}}}
		table.Complete()
		return NewFunction(table.Compile)
	case "f":
		return NewFunction(func(c *Call) *Expr {
			body := c.unit.source
			body.Text = "y = x\nif y > x - x: return y + x\nreturn 0"
			return (&Definition{Params: []string{"x"}, Body: body}).Compile(c)
		})
	}
	if name == "now" {
		return &Expr{Type: NumberOf("s"), Number: func(f *Frame) float64 { return f.Now.Seconds() },
			Rate: func(*Frame) float64 { return 1 }}
	}
	return nil
}

func (variables) Names() []string                     { return []string{"a", "b", "out", "far", "now"} }
func (variables) Help(string) string                  { return "" }
func (v variables) Compared(s string, _ Place) uint64 { return v.Text(s) }
func (variables) Members(*Expr, Place) []Member       { return nil }
func (variables) Convert(*Expr, Type, Place) *Expr    { return nil }
func (variables) Text(s string) uint64                { return sim.DigestBytes(0, []byte(s)) }

func sourceOf(text string, problems *[]string) Source {
	return Source{Text: text,
		Report: func(offset int, help, problem string) {
			*problems = append(*problems, fmt.Sprintf("%d: %s; %s", offset, problem, help))
		},
		Warn:  func(int, string, string, string) {},
		Where: func(offset int) string { return fmt.Sprint(offset) }}
}

func frameOf(c *Compiler, v *variables) *Frame {
	r := sim.NewRand(1, 1)
	return &Frame{Rand: &r, Self: unsafe.Pointer(v), Slots: make([]uint64, c.Slots)}
}

// run compiles and runs a script. Its failure counts as a problem.
func run(text string, v *variables) (problems []string) {
	defer func() {
		if r := recover(); r != nil {
			problems = append(problems, r.(*sim.Breach).Reason)
		}
	}()
	var c Compiler
	if script := c.Script(sourceOf(text, &problems), v); script != nil {
		script(frameOf(&c, v))
	}
	return problems
}

func scripts() map[string]float64 {
	return map[string]float64{
		"q.append(a); q.append(f(b)); q[0] += 1; out = q.pop(0) * q[-1] + len(q)":                       19,
		"q.append(t(a)); q = q\nfor x in q:\n  if x in q: out = x + q.index(4); q.remove(x); q.clear()": 4,
		"out = f(f(2 m)) / 1 m + t(-4)":                                                            12,
		"out = 5 km / 1 m":                                                                         5000,
		"out = 1h30m / (1 min)":                                                                    90,
		"out = 36 km/h * 2 s / (1 m)":                                                              20,
		"out = 1 kWh / (1.2 kW) / (1 min)":                                                         50,
		"out = 0.5/s * 4 s + 0.5 1/s * 2 s":                                                        3,
		"out = 9.8 m/s2 * pow(1 s, 2) / 1 m":                                                       9.8,
		"out = 12.5% + 7 % 4 + 1_000":                                                              1003.125,
		"out = -7 % 4 + -7 // 2":                                                                   -3,
		"out = sin(90°) + sqrt(9 m2) / 1 m":                                                        4,
		"out = floor(log10(1000)) + ceil(log10(0.1))":                                              2,
		"out = 1 if far > 0 else 2":                                                                2,
		"out = clamp(a, 0, 1) + max(a, b, 0) + abs(-1)":                                            5,
		`out = 1 if "5 km" != "5000 m" else 2 # 3 xy`:                                              1,
		"out = 1 if a in [1, 2] and b not in [2] else 0":                                           1,
		"d = inf\nfor i in range(3): d = min(d, (i + 2) * 1 km)\nout = d / 1 m":                    2000,
		"x = 0\nif x == 0: x += 5 m\nif 1 m < x: out = x / 1 m":                                    5,
		"x = 0; x = 2 s; out = x / 1 s + 1/(2 s) * 4 s":                                            4,
		"load = 2; from = 3; out = load * from":                                                    6,
		"if a > b:\n  x = 1\nelif a < b:\n  x = 2\nelse:\n  return\nout = x":                       2,
		"for i in range(10):\n  if i == 2: continue\n  if i == 5: break\n  out += i":               8,
		"for i in range(3):\n  for k in range(i):\n    out += 1\n    if out == 2: return\nout = 9": 2,
	}
}

func TestScriptsCompute(t *testing.T) {
	for text, want := range scripts() {
		v := variables{A: 2, B: 3}
		if problems := run(text, &v); problems != nil || v.Out != want {
			t.Errorf("%s gives %v, not %v: %v", text, v.Out, want, problems)
		}
	}
}

func mistakes() map[string]string {
	return map[string]string{
		"far = 5":                              `6: expected a length, not a plain number; give it a unit, as in "250 km"`,
		"q.pop()":                              "the list q has 0 elements",
		"out = t[1]":                           "call a table with round brackets",
		"out = f(true)":                        "in the call at 6",
		"far = 5 km + 3 s":                     "13: expected a length, not a duration",
		"far = 5 kmm":                          `6: unknown unit "kmm"; did you mean "km"?`,
		"if a > 9:\n  out = farr":              `18: unknown name "farr"; did you mean "far"?`,
		"otu = 1":                              `0: otu is set, but its value is discarded when the script ends; did you mean "out"?`,
		"far = 4 KTS * 1 s":                    `did you mean "kt"?`,
		"out = 3 kg/HR":                        `did you mean "kg/h"?`,
		"out = 1/2 h":                          "a fraction with a unit is ambiguous",
		"out = int(a)":                         "write floor(x)",
		"out = math.sqrt(a)":                   "call the function by its own name",
		"if a is None: pass":                   "write == or !=",
		"x = 0; out = x * 2; x = 1 m; far = x": "expected a plain number, not a length",
		"x = 0; x = 1 m; x = 1 s; far = x":     "expected a length, not a duration",
		"x = 0; x = true; out = x":             "expected a plain number, not true or false",
		"out = " + strings.Repeat("(", 99) + "1" + strings.Repeat(")", 99): "at most 64 levels deep",
		"n += 1":                           `unknown name "n"`,
		"if a > 1: x = 1\nout = x":         "22: x may have no value here",
		"for i in range(2): pass\nout = i": "i may have no value here",
		"if a: pass":                       "3: expected true or false, not a plain number; compare it",
		"a == 1":                           "not used; assign it with =",
		"now = 1 s":                        "cannot be assigned",
		"out = a ** 2":                     "write pow(x, 2)",
		"if a > 1 && b > 1: pass":          `use the operators "and", "or" and "not"`,
		"if a = 1: pass":                   "to compare, write ==",
		"if 1 < a < 2: pass":               "write a < b and b < c",
		"out = 1,5":                        "write decimals with a point",
		"while true: pass":                 "only a process can have while",
		"out = [1][0]":                     "scripts do not support list literals",
		"break":                            "outside a loop",
		"out = 1 / 0":                      "8: division by zero",
		"out = 1 / (a - 2)":                "8: division by zero",
		"out = sqrt(-a)":                   "sqrt(-2) is undefined",
		"out = sqrt(far)":                  "a length has no square root",
		"out = sin(1)":                     "expected an angle",
		"out = inf - inf":                  "not a number",
		"out = uniform(2, 1)":              "needs finite values with low <= high, not 2 1",
		"out = normal(mean=1, s=2)":        `normal has no argument "s"`,
		"out = min(1 m, 1 s) / 1 m":        "expected a length, not a duration",
		"out = max":                        "this is a function",
		"if chance(30): pass":              "write 0.3 or 30%",
		"far = pow(far, 1000)":             "a small, constant whole number",
		"out = 1e999":                      "too large",
		"for i in range(1e18): pass":       "exceed 1000000 iterations",
		"out = " + strings.Repeat("-", 500) + "1": "nested more than 64 levels deep",
		strings.Repeat("pass\n", 7000):            "longer than 32768 bytes",
	}
}

func TestMistakesAreAnsweredWithPlaceAndRemedy(t *testing.T) {
	for text, want := range mistakes() {
		if problems := run(text, &variables{A: 2}); len(problems) == 0 || !strings.Contains(problems[0], want) {
			t.Errorf("%.60s: expected %q, got %q", text, want, problems)
		}
	}
}

func FuzzScript(f *testing.F) {
	for text := range scripts() {
		f.Add(text)
	}
	for text := range mistakes() {
		if len(text) < 100 && !strings.Contains(text, "1e18") {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		a, b := variables{A: 2, B: 3}, variables{A: 2, B: 3}
		if first, second := fmt.Sprint(run(text, &a), a), fmt.Sprint(run(text, &b), b); first != second {
			t.Errorf("it gives %s, and then %s", first, second)
		}
		var c Compiler
		var problems []string
		if e := c.Condition(sourceOf(text, &problems), &a); e.OK() == (problems != nil) {
			t.Errorf("as a condition it is %v, with the problems %q", e.Type, problems)
		}
	})
}

// randomNumber draws an expression, and computes it in Go.
func randomNumber(t *rapid.T, v variables, depth int) (string, float64) {
	if depth == 0 {
		n := float64(rapid.IntRange(1, 99).Draw(t, "n")) / 10
		i := rapid.IntRange(0, 2).Draw(t, "leaf")
		return []string{"a", "clamp(b, -2, 3)", fmt.Sprint(n)}[i], []float64{v.A, max(-2, min(v.B, 3)), n}[i]
	}
	x, p := randomNumber(t, v, rapid.IntRange(0, depth-1).Draw(t, "depth"))
	y, q := randomNumber(t, v, depth-1)
	chosen := q
	if rounding.Amount.Less(p, q) {
		chosen = rounding.Sum(p, 1)
	}
	i := rapid.IntRange(0, 7).Draw(t, "operation")
	forms := []string{"(%s + %s)", "(%s - %s)", "(%s * %s)", "(%s / (abs(%s) + 1))", "min(%s, %s)", "max(%s, -%s)",
		"(%[1]s + 1 if %[1]s < %[2]s else %[2]s)", "(sqrt(abs(%s)) - %s)"}
	sum, plain := rounding.Sum, rounding.Plain
	values := []float64{sum(p, q), sum(p, -q), plain(fp.Unfused(p * q)), plain(p / sum(math.Abs(q), 1)), min(p, q),
		max(p, plain(-q)), chosen, sum(math.Sqrt(math.Abs(p)), -q)}
	return fmt.Sprintf(forms[i], x, y), values[i]
}

func TestRandomExpressionsEqualGoAndStayWithinTheirBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := variables{A: rapid.Float64Range(-9, 9).Draw(t, "a"), B: rapid.Float64Range(-9, 9).Draw(t, "b")}
		text, want := randomNumber(t, v, 4)
		var c Compiler
		var problems []string
		e := c.Expression(sourceOf(text, &problems), &v, Want{})
		if problems != nil {
			t.Fatal(text, problems)
		}
		low, high := e.Range()
		if got := e.Number(frameOf(&c, &v)); got != want || got < low || got > high {
			t.Fatalf("%s is %v, not %v, with bounds %v and %v", text, got, want, low, high)
		}
	})
}

func TestALinearConditionChangesAtTheTickThatItNames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := variables{A: rapid.Float64Range(1e-6, 1e6).Draw(t, "rate"), B: rapid.Float64Range(0, 1e7).Draw(t, "start")}
		v.Out = v.B + v.A*rapid.Float64Range(1, 1e7).Draw(t, "seconds")
		text := fmt.Sprintf(rapid.SampledFrom([]string{"b + now / s * a %s out", "-out %s -b - a * now / s"}).Draw(t, "form"),
			rapid.SampledFrom([]string{"<", "<=", ">", ">="}).Draw(t, "operator"))
		var c Compiler
		var problems []string
		e := c.Condition(sourceOf(text, &problems), &v)
		f := frameOf(&c, &v)
		at := func(now sim.Time) bool { f.Now = now; return e.Bool(f) }
		first, next := at(0), e.Next(f)
		if next == sim.Never || at(next-1) != first || at(next) == first || e.Next(f) != sim.Never {
			t.Fatalf("%s with %v changes at %v", text, v, next)
		}
	})
}

func TestAConditionThatCannotBeWaitedForIsRefused(t *testing.T) {
	for _, text := range []string{"3 * now == 5 s", "now % (2 s) == 1 s", "chance(0.5)", "now in [1 s, 2 s]"} {
		var problems []string
		source := sourceOf(text, &problems)
		source.Warn = func(offset int, code, help, problem string) {
			if code == warning.Refused {
				source.Report(offset, help, problem)
			}
		}
		if new(Compiler).Condition(source, variables{}); len(problems) != 1 || !strings.Contains(problems[0], `"every" and "if"`) {
			t.Errorf("%s: %q", text, problems)
		}
	}
}

func TestDistributionsHaveTheirMeans(t *testing.T) {
	const n = 20_000
	for text, want := range map[string]float64{"uniform(1, 3)": 2, "randint(1, 6)": 3.5, "triangular(0, 3, 6)": 3, "normal(sd=1, mean=2)": 2,
		"exponential(2)": 2, "lognormal(2, 0.5)": 2 * math.Exp(0.125), "weibull(2, 2)": math.Sqrt(math.Pi), "gamma(0.5, 4)": 2,
		"poisson(2)": 2, "choice(0, 3, 6)": 3, "4 if chance(25%) else 0": 1} {
		var v variables
		if problems := run(fmt.Sprintf("for i in range(%d): out += %s", n, text), &v); problems != nil || math.Abs(v.Out/n-want) > 4*2.5/math.Sqrt(n) {
			t.Errorf("%s has the mean %v: %v", text, v.Out/n, problems)
		}
	}
}

func TestAScriptAllocatesNothing(t *testing.T) {
	var c Compiler
	var v variables
	script := c.Script(sourceOf("for i in range(3):\n  x = normal(a, 1)\n  if x in [1, 2] or far < 5 km: out += max(x, i)", new([]string)), &v)
	f := frameOf(&c, &v)
	if n := testing.AllocsPerRun(10, func() { script(f) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
