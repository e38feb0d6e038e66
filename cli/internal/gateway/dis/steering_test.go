package dis

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWhatAnOrderAsksInVainIsNamedOnce(t *testing.T) {
	const sends = 2
	noon := clockTime{Hours: 12}
	for _, c := range []struct {
		pduType uint8
		body    any
		want    string
	}{
		{startType, startBody{}, ""},
		{startType, startBody{Simulated: noon}, "a simulation time"},
		{startType + reliable, reliableStartBody{Simulated: noon}, "a simulation time"},
		{stopType, stopBody{Frozen: sends}, ""},
		{stopType, stopBody{Reason: termination, Frozen: 5}, ""},
		{stopType, stopBody{Reason: 6, Frozen: sends}, "a reset"},
		{stopType + reliable, stopBody{Reason: 7, Frozen: sends}, "a reset"},
		{stopType, stopBody{Frozen: sends | 1}, "a running clock"},
		{stopType, stopBody{}, "silence"},
		{stopType, stopBody{Frozen: sends | 4}, "updates to be applied"},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, w := wired(t, ",steer=yes")
			x := start(t, exercise(t, "1 h"), g, "1")
			time.Sleep(time.Second)
			pdu := orderPDU(c.pduType, entityID{}, c.body)
			w.incoming <- append(pdu, pdu...)
			synctest.Wait()
			x.stop()
			const phrase = "but not its request for "
			named := strings.Count(x.said, phrase)
			if c.want == "" && named != 0 ||
				c.want != "" && (named != 1 || !strings.Contains(x.said, phrase+c.want)) {
				t.Errorf("%+v: want %q, but the run has said\n%s", c.body, c.want, x.said)
			}
		})
	}
}

func TestRPROrdersAskOnlyForWhatTheirParametersSay(t *testing.T) {
	for _, c := range []struct {
		class  string
		values Values
		want   string
	}{
		{stopClass, Values{}, ""},
		{stopClass, Values{"UpdateAttributes": {1}, "ReflectValues": {0}}, ""},
		{stopClass, Values{"UpdateAttributes": {0}}, "silence"},
		{stopClass, Values{"ReflectValues": {1}}, "updates to be applied"},
		{stopClass, Values{"RunInternalSimulationClock": {1}}, "a running clock"},
		{startClass, Values{"SimulationTime": pack(clockTime{Hours: 12})}, "a simulation time"},
	} {
		o, err := orderOf(c.class, c.values)
		must(t, err)
		got := strings.Join(o.unmet(), "\n")
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%v: got %q, want %q", c.values, got, c.want)
		}
	}
}
