package attempts

import (
	"context"
	"testing"

	"github.com/simnode/simnode/internal/archive"
)

func TestStartsOfNewBuildsAreFruitlessUnlessTheyUseTheWorkBefore(t *testing.T) {
	for _, c := range []struct {
		name     string
		hasTurns bool
		request  Options
		want     int
	}{
		{"a user's model", true, Options{}, 3},
		{"a built-in model", false, Options{}, 0},
		{"with --resume", true, Options{Resume: true}, 0},
		{"with --resume of another build", true, Options{Resume: true, ResumeBuild: "first"}, 3},
		{"with --resume of the build before", true, Options{Resume: true, ResumeBuild: "before"}, 0},
	} {
		p := newPlace(t)
		if c.hasTurns {
			p.write(LedgerDir+"/before.turn", "")
		}
		before := p.begin("part-0")
		before.update(func(r *Record) bool {
			r.Builds = []string{"before"}
			r.Fruitless = 2
			return true
		})
		before.End(CodeStopped, "requeued")

		o := c.request
		o.Where = p.dir
		o.Name = "part-0"
		o.Job = p.job
		o.Turns = LedgerDir
		o.Progress = func(context.Context, *archive.Archive) (string, error) { return "more", nil }
		a, err := Begin(t.Context(), o)
		if err != nil || a.Fruitless() != c.want || a.IsRebuilt() != (c.want > 0) {
			t.Errorf("%s: %d starts are fruitless (%v), want %d", c.name, a.Fruitless(), err, c.want)
		}
		a.End(0, "done")
	}
}
