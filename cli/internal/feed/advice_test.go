package feed

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

func TestTimesAreReadAsInATableOfInputs(t *testing.T) {
	for _, text := range []string{"time,n\n8:02:30 am,1\n9:30,2\n90,3\n1:30,4\n", "time (min),n\n1:30,1\n2.5,2\n", "time (mm:ss),n\n1:30,1\n"} {
		const scenario = "start: 2020-06-30 08:00\nend: 91 min\n"
		x := newTrial(t, scenario).start(0)
		table := newTrial(t, scenario+"inputs: in.csv")
		// A table refuses the times that a feed assumes something about, or skips.
		plain := strings.Replace(text, "\n90,3\n1:30,4", "\n90 s,3", 1)
		table.write("in.csv", strings.Replace(strings.ReplaceAll(plain, "\n", ",log\n"), "log", "entity", 1))
		table.o.Participants = nil
		_, got := x.play(x.open(x.write("lines", text), nil))()
		if want := table.start(0).heard(); len(want) == 0 || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%q: got %v, not %v", text, got, want)
		}
		if strings.Contains(text, "am") {
			x.hasSaid(`line 5 is bad: "1:30" is earlier in the day than the start`)
		}
	}
}

func TestMissingColumnsAreNamedOnce(t *testing.T) {
	for _, c := range []struct {
		options, text, said string
		applied             int64
	}{
		{",n=NUM", "time,n\n1,1\n2,2\n", `no column "NUM"`, 0}, {",time=ts", "t,n\n1,1\n2,2\n", `no column "ts"`, 0},
		{",speed=v", "time,n\n1,1\n2,2\n", `no column "v"`, 2}, {"", "When,n\n2020-06-30,1\n2020-07-01,2\n", "add time=When", 2},
		{"", "n\n1\n2\n", "line 2 has no time", 2},
	} {
		x := newTrial(t, "end: 10 s").start(0)
		counts, _ := x.play(x.open(x.write("lines", c.text)+c.options, nil))()
		x.hasSaid(c.said)
		if counts != (Counts{Lines: 2, Applied: c.applied, Bad: 2 - c.applied}) || strings.Contains(fmt.Sprint(x.said), " is bad") {
			t.Errorf("%+v: got %v and %q", c, counts, x.said)
		}
	}
}

func TestWithoutStateAFileThatCannotBeTheFirstIsRefused(t *testing.T) {
	for _, pace := range []float64{0, 10} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 60 s").start(pace)
			h := x.host()
			h.State = ""
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, _ = x.open(x.write("first", "time,n\n1,1\n2,2\n")+",follow=yes", nil).Play(ctx, h)
			for text, want := range map[string]string{"1,3\n": "has only 1", "50,3\n51,4\n52,5\n": "first 2 lines is for 5"} {
				if _, err := x.open(x.write("second", "time,n\n"+text), nil).Play(t.Context(), h); !usage.Is(err) || !strings.Contains(err.Error(), want) {
					t.Fatalf("pace %v, %q: got %v", pace, text, err)
				}
			}
			x.append("first", "30,3\n")
			counts, err := x.open(x.path("first"), nil).Play(t.Context(), h)
			if got := x.heard(); err != nil || numbers(got) != "1 2 3" || counts.Late > 0 {
				t.Errorf("pace %v: got %v, %v and %v", pace, got, counts, err)
			}
		})
	}
}

func TestResumedRunRepeatsWithoutItsPaceAndThenKeepsIt(t *testing.T) {
	x := newTrial(t, "end: 2 h")
	x.o.Data = x.path("data")
	c, err := session.Join(t.Context(), x.start(0).run, "p")
	must(t, err)
	_, err = c.AdvanceTo(t.Context(), second, nil)
	must(t, err)
	must(t, x.run.Pause(t.Context()))
	_, err = c.Allow(t.Context(), 3600*second)
	must(t, err)
	must(t, x.run.Stop(t.Context()))
	_, _ = x.run.Wait(t.Context())

	x.o.File, x.o.Out = "", ""
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	began := time.Now() // before the run's own clock starts
	c, err = participant.Join(ctx, x.start(1).host().Run, "p")
	must(t, err)
	_, err = c.AdvanceTo(ctx, 3600*second+second/10, nil)
	must(t, err)
	if time.Since(began) < 50*time.Millisecond {
		t.Error("the run has lost its pace")
	}
	_, err = x.open("-,origin=now", io.MultiReader()).Play(ctx, x.host())
	must(t, err)
	x.hasSaid("origin=now: the run continues at 1h")
}

func TestMarksThatMaySeparateThousandsAreNamed(t *testing.T) {
	for _, c := range []struct{ lines, speeds, said string }{
		{"1;1;1.500\n2;2;2.500\n", "[1.5 2.5]", `line 2: "1.500" is read as a decimal fraction`},
		{"1,5;1;1.500\n2;2;2,500\n", "[2.5]", `line 2 is bad: "1.500" is ambiguous`},
		{"1;1;0.500\n2;2;1,500 m/s\n3;3;1.500\n", "[0.5 1.5]", `line 3 is bad: "1,500 m/s" is ambiguous`},
		{"1;1;2,5\n2;2;1,500\n3;3;1.5\n4;4;1.500e1\n", "[2.5 1.5 1.5 15]", ""},
	} {
		x := newTrial(t, "end: 10 s").start(0)
		_, got := x.play(x.open(x.write("lines", "time;n;speed\n"+c.lines), nil))()
		var speeds []float64
		for _, h := range got {
			speeds = append(speeds, h.Speed)
		}
		x.hasSaid(c.said)
		if fmt.Sprint(speeds) != c.speeds {
			t.Errorf("%q: got %v and %q", c.lines, speeds, x.said)
		}
	}
}

func TestFileThatWasEditedOrIsAnotherFeedsIsRefused(t *testing.T) {
	for _, pace := range []float64{0, 10} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 60 s").start(pace)
			const had = "time,n\n1,1\n2,2\n3,3\n"
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			h := x.host()
			_, _ = x.open(x.write("lines", had)+",follow=yes", nil).Play(ctx, h)
			swapped := Host{Run: h.Run, Name: h.Name, Pace: h.Pace, Notify: h.Notify, OtherStates: map[string]string{"feed.2": h.State}}
			for _, c := range []struct {
				host       Host
				text, want string
			}{{h, "time,n\n1,1\n3,3\n40,4\n41,5\n", "first 3 lines of data have changed"}, {swapped, had, "feed.2 has read this file"}} {
				if _, err := x.open(x.write("lines", c.text), nil).Play(t.Context(), c.host); !usage.Is(err) || !strings.Contains(err.Error(), c.want) {
					t.Fatalf("pace %v, %q: got %v", pace, c.text, err)
				}
			}
			saved := strings.ReplaceAll(had+"40,4\n41,5\n", "\n", "\r\n")
			if counts, got := x.play(x.open(x.write("lines", saved), nil))(); numbers(got) != "1 2 3 4 5" || counts.Late > 0 {
				t.Errorf("pace %v: got %v and %v", pace, got, counts)
			}
		})
	}
}
