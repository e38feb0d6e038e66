package scenario

import (
	"crypto/sha256"
	"fmt"
	"math"
	"math/big"
	"slices"
	"sort"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// tail is the probability at each end of a distribution that is never drawn, so that all values
// are finite.
const tail = 0x1p-40

// distribution gives the values of an uncertain factor, in the factor's unit.
type distribution struct {
	quantile func(p float64) float64
	// low and high are the probabilities at which it is cut off.
	low, high float64
}

// IsSample reports whether the points are draws of what may happen, and not alternatives: the
// design is sobol or latin, and some factor has a distribution.
func (t *Template) IsSample() bool { return t.first.isSample() }

func (plan *sweepPlan) isSample() bool {
	draws := plan.sweep.Design == sobolDesign || plan.sweep.Design == latinDesign
	return draws && plan.hasDistribution()
}

func (plan *sweepPlan) hasDistribution() bool {
	return slices.ContainsFunc(plan.factors, func(f *factor) bool { return f.uncertain })
}

// rejectComparisonOfDraws refuses a key that compares points, in a sweep that has distributions.
func (sr sweepReader) rejectComparisonOfDraws(key string) {
	sr.reject(key, `draw the uncertain values in the scenario itself, as in vars: {cost: "normal(100, 20)"}, `+
		"and sweep only the alternatives, without design and points",
		"compares points, but with a distribution under vary each point is a single draw")
}

// misspeltDistribution returns a fault if the values of a number look like a distribution, but
// lack the key that names it.
func misspeltDistribution(n *node) *fault {
	const help = "write, for example, {distribution: normal, mean: 10, sd: 2}"
	for _, key := range []string{"mean", "sd", "median", "sigma", "mode", "shape"} {
		if n.Kind == yamltree.Mapping && n.Present(key) != nil {
			return faultf(help, "%s needs the name of a distribution", key)
		}
	}
	// The flag --vary splits a call at its commas into a list.
	for _, item := range append([]*node{n}, n.Items...) {
		if name, _, isCall := strings.Cut(item.Text, "("); isCall && distributionNeeds(strings.TrimSpace(name)) != nil {
			return faultf(help, "a sweep takes a distribution as a mapping, not as a call")
		}
	}
	return nil
}

// distributionNeeds returns the keys that a distribution must have.
func distributionNeeds(name string) []string {
	return map[string][]string{
		"uniform": {"from", "to"}, "triangular": {"from", "mode", "to"}, "normal": {"mean", "sd"},
		"lognormal": {"median", "sigma"}, "exponential": {"mean"}, "weibull": {"scale", "shape"},
	}[name]
}

// readDistribution reads a distribution, and reports problems as readRange does.
func (sr sweepReader) readDistribution(f *factor, n *node) *fault {
	var keys distributionKeys
	switch {
	case !f.Numeric:
		return faultf("list the values, as in [a, b]", "a distribution needs a number, but this is %s", f.field.valueText())
	case !sr.readKeys(n, f.key(), &keys):
		return nil
	case sr.sweep.combines():
		return faultf("add, for example, design: sobol and points: 256", "a %s cannot draw from a distribution", sr.sweep.Design)
	}
	name, needs := keys.Distribution, distributionNeeds(keys.Distribution)
	help := "specify " + strings.Join(needs, ", ")
	for _, key := range needs {
		if n.Present(key) == nil {
			return faultf(help, "distribution %s needs %s", name, key)
		}
	}
	f.Unit = f.field.unitOf(keys.From, keys.To, keys.Mean, keys.SD, keys.Median, keys.Mode, keys.Scale)
	// The mean of whole numbers need not be whole, nor a deviation within the parameter's limits.
	anyNumber := numberField("")
	anyNumber.measure = f.field.measure
	args := map[string]float64{"from": math.Inf(-1), "to": math.Inf(1), "sigma": keys.Sigma, "shape": keys.Shape}
	for _, e := range n.Entries {
		as := anyNumber
		switch {
		case e.Key == "distribution" || e.Value.Kind == yamltree.Null:
			continue
		case e.Key == "from" || e.Key == "to":
			as = f.field
		case !slices.Contains(needs, e.Key):
			return faultf(help, "distribution %s has no %s", name, e.Key)
		case e.Key == "sigma" || e.Key == "shape":
			continue
		case e.Key == "sd" && isPercentage(e.Value.Text):
			if _, problem := sr.parse(as, e.Value.Text); problem != nil {
				sr.add(e.Value.At, join(f.key(), e.Key), relativeDeviation(e.Value.Text))
				return nil
			}
		}
		x := sr.readNumber(f, as, e)
		if x == nil {
			return nil
		}
		args[e.Key], _ = x.Float64()
	}
	if isPercentage(keys.SD) && !describesShare(f, n, args) {
		sr.warn(warning.Refused, n.Get("sd").Value.At, join(f.key(), "sd"), relativeDeviation(keys.SD))
	}
	if name == "uniform" {
		return sr.readRange(f, &node{Kind: yamltree.Mapping, At: n.At, Entries: []*entry{n.Get("from"), n.Get("to")}})
	}
	quantile, problem := quantileOf(name, args)
	if problem != nil {
		return problem
	}
	f.distribution = &distribution{quantile, tail, 1 - tail}
	f.sum = sha256.Sum256(fmt.Appendln(nil, name, args)) // fmt sorts the keys
	return sr.cutOff(f, args["from"], args["to"])
}

func isPercentage(text string) bool { return strings.HasSuffix(strings.TrimSpace(text), "%") }

// describesShare reports whether the mean and the ends of a distribution are percentages, or lie
// within 0 to 1. Only then is a percentage as its sd unlikely to mean a share of the mean.
func describesShare(f *factor, n *node, args map[string]float64) bool {
	isOther := func(key string) bool {
		value := n.Present(key)
		return value != nil && !isPercentage(value.Text) && (args[key] < 0 || args[key] > 1)
	}
	return isPercentage(f.field.measure.Name) || !slices.ContainsFunc([]string{"mean", "from", "to"}, isOther)
}

func relativeDeviation(text string) *fault {
	return faultf("write it like the mean, as in {mean: 50, sd: 10} for 20 % of the mean",
		"sd is absolute, so %s is not a share of the mean", quote(text))
}

func quantileOf(name string, args map[string]float64) (func(float64) float64, *fault) {
	from := args["from"]
	mode := args["mode"]
	to := args["to"]
	positive := map[string]string{"normal": "sd", "lognormal": "median", "exponential": "mean", "weibull": "scale"}[name]
	size := args[positive]
	normal := func(p float64) float64 { return math.Sqrt2 * fp.Erfinv(fp.Unfused(2*p)-1) }
	switch {
	case from >= to:
		return nil, faultf("from must be less than to", "the range from %v to %v is empty", from, to)
	case positive != "" && size <= 0:
		return nil, faultf("expected more than 0", "the %s is %v", positive, size)
	case name == "normal":
		return func(p float64) float64 { return args["mean"] + fp.Unfused(size*normal(p)) }, nil
	case name == "lognormal":
		return func(p float64) float64 { return size * fp.Exp(fp.Unfused(args["sigma"]*normal(p))) }, nil
	case name == "exponential":
		return func(p float64) float64 { return -size * fp.Log(1-p) }, nil
	case name == "weibull":
		return func(p float64) float64 { return size * fp.Pow(-fp.Log(1-p), 1/args["shape"]) }, nil
	case mode < from || mode > to:
		return nil, faultf("expected a mode between from and to", "the mode is %v", mode)
	}
	return func(p float64) float64 {
		if p*(to-from) < mode-from {
			return from + math.Sqrt(p*(to-from)*(mode-from))
		}
		return to - math.Sqrt((1-p)*(to-from)*(to-mode))
	}, nil
}

// cutOff restricts the distribution of f to a range and to what the parameter allows.
func (sr sweepReader) cutOff(f *factor, from, to float64) *fault {
	d := f.distribution
	if !(d.quantile(d.high)-d.quantile(d.low) < 1e300) {
		return faultf("narrow it", "the distribution has values that are too large")
	}
	inRange := func(p float64) bool { x := f.quantile(p).Number; return from <= x && x <= to }
	allowed := func(p float64) bool { _, bad := f.field.parse(f.quantile(p).node.Text, false); return bad == nil }
	if !d.keep(inRange) {
		return faultf("widen the range", "almost none of the distribution is between from and to")
	}
	asked := d.high - d.low
	if !d.keep(allowed) {
		return faultf(f.field.help(), "almost all of the distribution is out of range")
	}
	if lost := 1 - (d.high-d.low)/asked; lost > 0.001 && sr.sweeping {
		sr.warn(warning.DoubtfulDesign,
			f.at, f.key(), faultf("truncate it with from and to, or narrow it",
				"%.3g %% of the distribution is out of range and is not drawn", 100*lost))
	}
	return nil
}

// keep narrows d to the probabilities that ok accepts, which must be an interval. It reports false
// if it finds none.
func (d *distribution) keep(ok func(p float64) bool) bool {
	const steps, probes = 1 << 30, 1 << 10
	at := func(i int) float64 { return d.along(float64(i) / steps) }
	for i := steps / probes; i < steps; i += steps / probes {
		if ok(at(i)) {
			first := sort.Search(i, func(k int) bool { return ok(at(k)) })
			more := sort.Search(steps-i, func(k int) bool { return !ok(at(i + k + 1)) })
			d.low, d.high = at(first), at(i+more)
			return true
		}
	}
	return false
}

func (d *distribution) along(u float64) float64 {
	return min(d.low+fp.Unfused(u*(d.high-d.low)), d.high)
}

// quantile returns the value below which the share p of the uncut distribution lies.
func (f *factor) quantile(p float64) level {
	x := f.distribution.quantile(p)
	if f.field.whole() {
		return f.written(new(big.Rat).SetFloat64(math.Round(x)), "")
	}
	return f.written(rounded(new(big.Rat).SetFloat64(x)), "")
}
