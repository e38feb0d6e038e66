//go:build linux

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func skipUnlessLong(t *testing.T) {
	if os.Getenv("SIMNODE_LONG_TESTS") == "" {
		t.Skip("set SIMNODE_LONG_TESTS=1")
	}
}

// A quota gives each run two of its three pods, and the third only when one has ended.
func TestRunsThatShareAQuotaBothFinish(t *testing.T) {
	skipUnlessLong(t)
	t.Parallel()
	s := newSpace(t)
	names := []string{"one", "two"}
	quota := func(pods int) {
		s.apply(fmt.Sprintf("{apiVersion: v1, kind: ResourceQuota, metadata: {name: pods}, spec: {hard: {pods: %d}}}", pods))
		s.until("the quota", func() bool { return s.get("resourcequota/pods", "{.status.hard.pods}") == fmt.Sprint(pods) })
	}
	// The second Job must ask for pods before the first one asks again.
	for i, name := range names {
		s.apply(s.render(name, "queue-network", "--ranks", "3", "--value", "run.rankWait=45s", "--value", "job.suspend=true"))
		quota(2*i + 2)
		s.kubectl("patch", "job", name, "-p", `{"spec": {"suspend": false}}`)
		s.until("pods of "+name, func() bool { return len(s.live(name)) > 0 })
	}
	want := s.local("run", "queue-network")
	for _, name := range names {
		if how := s.ended(name); how != "Complete" {
			t.Fatalf("Job %s ended with %s", name, how)
		}
		s.sameResults(filepath.Join(s.store, name, "results"), want)
	}
	log := s.kubectl("logs", "-l", "app.kubernetes.io/name=simnode", "--tail=-1")
	if !strings.Contains(log, "after 45s the run starts without the others") || !strings.Contains(log, "the run has already finished") ||
		strings.Count(log, `msg="run submitted"`) != 2 {
		t.Errorf("logs:\n%s", log)
	}
	for line := range strings.Lines(log) {
		if strings.Contains(line, "run submitted") {
			t.Log(line)
		}
	}
}

// standing is a standing cluster named sim, whose first pod always stays.
type standing struct{ *space }

func (s standing) client(args ...string) string {
	s.Helper()
	return s.eventually(append([]string{"exec", "sim-0", "--", "/simnode"}, args...)...)
}

// has waits until the first n pods are the cluster's nodes and all vote, and returns the leader.
func (s standing) has(n int) (leader string) {
	s.Helper()
	s.until(fmt.Sprint(n, " voters"), func() bool {
		var list struct {
			Nodes []struct {
				Name, State   string
				Voter, Leader bool
			}
		}
		s.must("", json.Unmarshal([]byte(s.client("nodes", "-o", "json")), &list))
		voters := 0
		leader = ""
		for _, node := range list.Nodes {
			if node.Voter && node.State == "alive" {
				voters++
			} else if node.State != "gone" {
				return false
			}
			if node.Leader {
				leader = node.Name
			}
		}
		return voters == n && leader != ""
	})
	return leader
}

func (s standing) scale(n int) {
	s.Helper()
	s.kubectl("scale", "statefulset/sim", fmt.Sprint("--replicas=", n))
	s.until(fmt.Sprint(n, " pods"), func() bool { return len(s.pods("sim")) == n && len(s.live("sim")) == n })
}

func (s standing) staysOut(name string) {
	s.Helper()
	s.until(name+" to stay out", func() bool {
		log, _ := s.try("", "kubectl", "logs", name)
		return strings.Contains(log, "will not join it")
	})
}

func (s standing) hasDigest(job, want string) {
	s.Helper()
	s.client("watch", job)
	if got := s.client("results", job, "-o", "json"); !strings.Contains(got, want) {
		s.Errorf("no %s in %s", want, got)
	}
}

func TestStandingClusterShrinksAndGrows(t *testing.T) {
	skipUnlessLong(t)
	t.Parallel()
	for _, c := range []struct{ from, to int }{{3, 1}, {3, 2}, {5, 3}} {
		t.Run(fmt.Sprintf("%d to %d", c.from, c.to), func(t *testing.T) {
			t.Parallel()
			standing{newSpace(t)}.shrinkAndGrow(c.from, c.to)
		})
	}
}

func (s standing) shrinkAndGrow(from, to int) {
	claim := func(i int) string { return filepath.Join(s.store, fmt.Sprint("data-sim-", i)) }
	var going, staying []string
	for i := range from {
		s.must("", os.Mkdir(claim(i), 0o777))
		s.must("", os.Chmod(claim(i), 0o777))
		s.volume(filepath.Base(claim(i)), claim(i))
		if i >= to {
			going = append(going, fmt.Sprint("sim-", i))
		} else {
			staying = append(staying, fmt.Sprint("sim-", i))
		}
	}
	s.apply(s.render("sim", "--shape", "cluster", "--ranks", fmt.Sprint(from)))
	s.until("the pods", func() bool { return len(s.live("sim")) == from })
	// The leader should be among those that go. That is certain if one pod stays, and otherwise
	// likely. Stopped one at a time, the others could pass leadership to and fro for ever.
	for tries := 0; !slices.Contains(going, s.has(from)) && tries < 3; tries++ {
		s.deletePods(staying...)
	}
	want := s.local("run", "queue-network")["summary.json"]
	s.client("submit", "queue-network", "--job-key", "finished", "--watch")
	s.client(append([]string{"submit", "--job-key", "running"}, lightDay("--pace", "10")...)...)
	s.until("the job", func() bool { return strings.Contains(s.client("status", "job-2", "-o", "json"), `"running"`) })

	for _, name := range going {
		s.Log(s.kubectl("exec", "sim-0", "--", "/simnode", "drain", "--remove", name))
		s.staysOut(name)
	}
	s.deletePods(going[0])
	s.staysOut(going[0])
	s.client("pace", "none", "job-2")
	s.hasDigest("job-2", s.local(append([]string{"run"}, lightDay()...)...)["summary.json"])
	s.has(to)
	if restarts := s.get("pod/"+going[0], "{.status.containerStatuses[0].restartCount}"); restarts != "0" {
		s.Errorf("a removed pod was restarted %s times", restarts)
	}
	s.scale(to)
	s.kubectl("rollout", "restart", "statefulset/sim")
	s.kubectl("rollout", "status", "statefulset/sim")
	s.has(to)
	s.client("submit", "queue-network", "--job-key", "small", "--watch")
	s.hasDigest("job-1", want)

	// The pods return with a claim that is old, that is empty, or that was in use just now.
	long := time.Now().Add(-time.Hour)
	if to == 1 {
		s.must("", os.Chtimes(filepath.Join(claim(from-1), "removed"), long, long))
	} else if to == 3 {
		s.must("", os.RemoveAll(claim(from-1)))
		s.must("", os.Mkdir(claim(from-1), 0o777))
		s.must("", os.Chmod(claim(from-1), 0o777))
	}
	s.scale(from)
	s.staysOut(going[0])
	s.kubectl("exec", going[0], "--", "/simnode", "rejoin", "--data", "/data")
	s.has(from)
	s.client("submit", "queue-network", "--job-key", "grown", "--watch")
	for _, job := range []string{"job-1", "job-3", "job-4"} {
		s.hasDigest(job, want)
	}
}
