package meaning

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
)

// The times of polling, in seconds. It begins once all platforms can see each other.
const (
	firstPoll = 0.3000713
	pollStep  = 0.01
)

// condition is a text that is true or false.
type condition struct {
	text string
	// isComputed is set if the manual promises that a rule can wait for the condition.
	isComputed bool
}

// computed matches the members whose comparison with a constant is never refused.
var computed = regexp.MustCompile(`^(sensor\.nearest\.(distance|bearing)|store\.\w+|mover\.travelled|every-platform\.(now|time_of_day))$`)

// drawCondition returns false if the values that it has drawn fail the run.
func (b *bench) drawCondition(owners [][]value) (c condition, ok bool) {
	v := b.drawValue(owners)
	c.text, ok = b.comparison(v)
	c.isComputed = computed.MatchString(v.member) || v.text == "position.lat" || v.text == "position.lon"
	if !ok || b.rand.IntN(4) > 0 {
		return c, ok
	}
	second, ok := b.comparison(b.drawValue(owners))
	format := pick(b.rand, "(%s) and (%s)", "(%s) or (%s)", "not (%s) and (%s)", "(%s) != (%s)")
	return condition{text: fmt.Sprintf(format, c.text, second)}, ok
}

// comparison compares a value with a level between two of its samples, so that most are crossed.
func (b *bench) comparison(v value) (text string, ok bool) {
	guard := ""
	if v.guard != "" && b.rand.IntN(5) > 0 {
		guard = v.guard + " and "
	}
	if v.dimension == "" {
		return guard + v.text, true
	}
	script := fmt.Sprintf("v = %s / ($%s(1))\nif abs(v) < 1e9: observe(probe, v)", v.text, v.dimension)
	probe := tree{"at": "$T(0.5137)", "every": "3.7 s", "if": guard + "true", "do": script}
	o := b.run(tree{"rules": []any{probe}}, writing{})
	if o.refusal != nil {
		b.report(o, "the value %s is refused: %v", v.text, o.refusal)
	}
	level := fmt.Sprintf("$%s(%.10g)", v.dimension, b.levelAmong(o.series["probe"]))
	operator := pick(b.rand, " < ", " <= ", " > ", " >= ")
	if b.rand.IntN(5) == 0 {
		return guard + level + operator + v.text, o.err() == nil
	}
	return guard + v.text + operator + level, o.err() == nil
}

func (b *bench) levelAmong(samples []sample) float64 {
	levels := []float64{}
	for i := 1; i < len(samples); i++ {
		from, to := samples[i-1].value, samples[i].value
		if math.Abs(to-from) > 1e-4*max(1, math.Abs(from)) {
			levels = append(levels, from+b.between(0.1, 0.9)*(to-from))
		}
	}
	if len(levels) == 0 {
		return b.between(0.1, 0.9)
	}
	return pick(b.rand, levels...)
}

// Each form writes the changes of a condition into a series: 1 if it has become true, and else 0.

func byPolling(c, series string) tree {
	was := series + "_was"
	script := fmt.Sprintf("v = 1 if %s else 0\nif v != %s: observe(%s, v); %[2]s = v", c, was, series)
	rule := tree{"at": fmt.Sprintf("$T(%v)", firstPoll), "every": fmt.Sprint(pollStep, " s"), "do": script}
	return tree{"vars": tree{was: -1}, "rules": []any{rule}}
}

func byWhen(c, series string) tree {
	return tree{"rules": []any{
		tree{"when": c, "do": "observe(" + series + ", 1)"},
		tree{"when": "not (" + c + ")", "do": "observe(" + series + ", 0)"},
	}}
}

func byWait(c, series string) tree {
	const loop = "while true:\n  wait(%s); observe(%s, 1)\n  wait(not (%[1]s)); observe(%[2]s, 0)"
	return tree{"process": []any{fmt.Sprintf(loop, c, series)}}
}

func bySetting(c, series string) tree {
	meter := tree{"is": "store", "capacity": "1000 m", "level": "500 m", "drain": "-1 m/s if " + c + " else 0 m/s"}
	return merged(tree{"parts": tree{"meter": meter}}, byWhen("meter.drain < 0", series))
}

// checkCondition compares the forms of a condition with polling, each in a run of its own. In one
// run, the events of polling would hide every crossing that a form misses.
func (b *bench) checkCondition(c condition, count *tally) (isAccepted bool) {
	polled := b.run(byPolling(c.text, "c"), writing{})
	if polled.refusal != nil || errors.Is(polled.failure, errEndless) {
		b.report(polled, "polling %s: %v", c.text, polled.err())
	}
	if polled.err() != nil {
		return false // as it does with a field of a platform that is gone
	}
	count.conditions.Add(1)
	forms := []struct {
		name  string
		write func(c, series string) tree
	}{{"when", byWhen}, {"wait", byWait}, {"a setting", bySetting}}
	if b.has("aggregate") {
		forms = forms[:2] // The meter stands still while its platform is dormant.
	}
	for _, form := range forms {
		o := b.run(form.write(c.text, "c"), writing{})
		if form.name == "when" {
			isAccepted = o.refusal == nil
		}
		switch {
		case form.name == "wait" && isAccepted != (o.refusal == nil):
			b.report(o, "only one of when and wait refuses %s", c.text)
		case o.refusal != nil && c.isComputed:
			b.report(o, "%s refuses %s: %v", form.name, c.text, o.refusal)
		case o.refusal != nil:
		case o.failure != nil && (b.failsBetweenPolls(c) || indexesEmptyListAtStart(o)):
			return false
		case o.failure != nil:
			b.report(o, "%s fails with %s: %v", form.name, c.text, o.failure)
			return false
		default:
			if at, differs := firstDifference(o.series["c"], polled.series["c"]); differs {
				b.report(o, "%s differs from polling at %.4f s: %s\n%s\npolling has\n%s",
					form.name, at, c.text, brief(o.series["c"]), brief(polled.series["c"]))
				return false
			}
		}
	}
	if isAccepted {
		count.accepted.Add(1)
	}
	if isAccepted && len(polled.series["c"]) > 1 {
		count.crossed.Add(1)
	}
	return isAccepted
}

// failsBetweenPolls reports whether reading the condition fails the run before the first poll.
func (b *bench) failsBetweenPolls(c condition) bool {
	rule := tree{"on": "start", "if": c.text, "do": "pass"}
	return b.run(tree{"rules": []any{rule}}, writing{}).err() != nil
}

// indexesEmptyListAtStart reports whether a condition without its guard has failed the run as the
// parts started. A setting is first read then, when a tracker has not yet heard its sensor.
func indexesEmptyListAtStart(o outcome) bool {
	text := o.failure.Error()
	return strings.Contains(text, "the list of the part has 0 elements") && strings.Contains(text, "handling event start ")
}

// firstDifference returns the first time of polling at which two lists of changes give different
// values. A poll may tie with a change.
func firstDifference(exact, polled []sample) (at float64, differs bool) {
	const tie = 1e-6
	var before, after, poll reader
	for at = firstPoll; at < minute-tie; at += pollStep {
		want := poll.valueAt(polled, at+tie)
		if before.valueAt(exact, at-tie) != want && after.valueAt(exact, at+tie) != want {
			return at, true
		}
	}
	return 0, false
}

// reader reads a list of changes at rising times. Before the first change, the value is 0.
type reader struct {
	next  int
	value float64
}

func (r *reader) valueAt(changes []sample, at float64) float64 {
	for ; r.next < len(changes) && changes[r.next].at <= at; r.next++ {
		r.value = changes[r.next].value
	}
	return r.value
}

func brief(samples []sample) string {
	const most = 12
	var texts []string
	for _, s := range samples[:min(len(samples), most)] {
		texts = append(texts, fmt.Sprintf("%.8g at %.9f", s.value, s.at))
	}
	return fmt.Sprintf("  %d: %s", len(samples), strings.Join(texts, ", "))
}
