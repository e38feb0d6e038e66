package rank

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/rankwork"
)

func TestVerdictOnOtherClusters(t *testing.T) {
	stopped, job := &rankwork.Ending{Failure: "stopped"}, &control.Job{Phase: control.Running}
	ago := func(beats time.Duration) time.Time { return time.Now().Add(-beats * time.Hour) }
	waiting := standing{waited: true, beat: beat{Ranks: []string{"c"}}}
	retrying := standing{waited: true, beat: beat{Ranks: []string{"c", "d"}}}
	leading := standing{id: "own", job: job, leads: true, beat: beat{Began: 5}}
	running := func(began int64) rival {
		return rival{beat: beat{Began: began, Address: "x"}, since: ago(1), changed: true}
	}
	ended := rival{beat: beat{Ranks: []string{"a", "b"}}, since: ago(0), end: stopped}
	for name, c := range map[string]struct {
		own   standing
		other rival
		want  verdict
		over  string
	}{
		"a rival that may be running holds a rank back": {waiting, rival{since: ago(9)}, verdict{}, ""},
		"a running rival is sought":                     {waiting, running(1), verdict{running: "x"}, ""},
		"a silent rival does not count":                 {waiting, rival{since: ago(11), changed: true}, verdict{clear: true, free: true}, ""},
		"a rival that may be running prevents pruning":  {leading, rival{since: ago(4), changed: true}, verdict{}, ""},
		"a silent rival is over":                        {leading, rival{since: ago(11)}, verdict{clear: true, alone: true}, "other"},
		"an older rival wins":                           {leading, running(4), verdict{running: "x", over: true}, "own"},
		"a younger rival loses":                         {leading, running(6), verdict{running: "x"}, ""},
		"a tie goes to the lower ID":                    {leading, running(5), verdict{running: "x", over: true}, "own"},
		"a finished run ends the others":                {leading, rival{end: &rankwork.Ending{Final: true}}, verdict{over: true}, "own"},
		"the one missing rank is late":                  {waiting, ended, verdict{missed: stopped}, ""},
		"more ranks than were missing are a retry":      {retrying, ended, verdict{clear: true, free: true}, ""},
		"a retry supersedes the ending":                 {leading, ended, verdict{clear: true, alone: true}, "other"},
	} {
		v := &rivals{config: Config{Expected: 3}, every: time.Hour, seen: map[string]*rival{"other": &c.other}}
		if got, over := v.judge(c.own); got != c.want || strings.Join(over, " ") != c.over {
			t.Errorf("%s: got %+v and %q", name, got, over)
		}
	}
}
