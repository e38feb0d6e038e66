package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// A resumed run has no gaps and no memos at first, and speculation drops memos.
func TestLongListsChangeNoDigest(t *testing.T) {
	for _, named := range strings.Split(string(readFile(t, "testdata/long-lists.txt")), "\n== ")[1:] {
		heading, text, _ := strings.Cut(named, "\n")
		name, digest, _ := strings.Cut(heading, " ")
		t.Run(name, func(t *testing.T) {
			c := platformtest.New(t, platforms.Model(), text)
			r := c.Run()
			if got := fmt.Sprintf("%016x", r.Digest); got != digest {
				t.Errorf("the digest is %s, want %s", got, digest)
			}
			if strings.Contains(text, "count(wrong)") {
				r.Expect("wrong", 0, 0)
			}
			image := watchedUntil(t, c.Load().Program, sim.Time(18*sim.Second))
			o := node.Options{Restore: image.Restore()}
			if !strings.Contains(text, "lookahead: 0\n") {
				o.Regions = 3
				o.Sync = lbts.Speculative
			}
			got := answerIn(t, c.Load().Program, o)
			if want := fmt.Sprintf("digest %x at 1m", r.Digest); got.summary != want {
				t.Errorf("a resumed run has %s%s, want %s", got.summary, got.failure, want)
			}
		})
	}
}
