//go:build unix && !nocloud

package command_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/testing/s3test"
)

// bucket begins the path of each object, as snapshots and the steps' command lines have it.
const bucket = "s3://bucket/"

// flakyStore is an object store that fails as it is told.
type flakyStore struct {
	server *s3test.Bucket
	// cold has the paths of the objects in an archive class, which are listed but not sent.
	cold map[string]bool
}

// outage says which requests fail. The zero value lets none fail.
type outage struct {
	// The outage concerns the requests with this method, if any, whose key has this word.
	method, word string
	// The first of them are spared, and then count of them fail.
	spared, count int
}

func startFlakyStore(t *testing.T) *flakyStore { return &flakyStore{server: s3test.Start(t)} }

func (s *flakyStore) objects() snapshot {
	objects := snapshot{}
	for key, content := range s.server.Objects() {
		objects[bucket+key] = content
	}
	return objects
}

// setObjects gives the store exactly the objects of a snapshot.
func (s *flakyStore) setObjects(files snapshot) {
	objects := map[string]string{}
	for path, content := range files {
		if key, isObject := strings.CutPrefix(path, bucket); isObject {
			objects[key] = content
		}
	}
	s.server.SetObjects(objects)
}

// during applies an outage while f runs, and reports whether a request has failed.
func (s *flakyStore) during(o outage, f func()) bool {
	var hasFailed atomic.Bool
	matched := 0
	s.server.SetFault(func(r s3test.Request) (status int) {
		if o.concerns(r) {
			matched++
			if matched > o.spared && matched <= o.spared+o.count {
				status = http.StatusServiceUnavailable
			}
		}
		if r.Method == http.MethodGet && s.cold[bucket+r.Key] {
			status = http.StatusForbidden
		}
		if status != 0 {
			hasFailed.Store(true)
		}
		return status
	})
	defer s.server.SetFault(nil)
	f()
	return hasFailed.Load()
}

func (o outage) concerns(r s3test.Request) bool {
	if r.Method == http.MethodPut && strings.HasSuffix(r.Key, ".rows") {
		return false // A sweep would try to store its rows for a minute of wall time.
	}
	return strings.HasPrefix(r.Method, o.method) && strings.Contains(r.Key, o.word)
}
