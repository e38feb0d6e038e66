//go:build !nocloud

package archive

import (
	"bytes"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
)

func TestPutIncrementsStoresTheWholeChain(t *testing.T) {
	a, s := openWithRun(t, "mem://"), newSource(t, 2)
	for n := range uint64(6) {
		s.take(t, n+1)
	}
	m := s.take(t, 7)
	must(t, a.PutIncrements(t.Context(), s.Store, m))
	must(t, a.Commit(t.Context(), m, nil))
	must(t, a.Verify(t.Context(), nil))
}

func TestCopyIncrementsCopiesTheWholeChain(t *testing.T) {
	from, to := openWithRun(t, "mem://"), openWithRun(t, filepath.Join(t.TempDir(), "to"))
	for _, m := range archived(t, from, newSource(t, 2), 1, 7)[5:] {
		must(t, to.CopyIncrements(t.Context(), from, m))
		must(t, to.Commit(t.Context(), m, nil))
	}
	must(t, to.Verify(t.Context(), nil))
}

func TestCopyIncrementsRefusesDamage(t *testing.T) {
	from, to := openWithRun(t, "mem://"), openWithRun(t, "mem://")
	m := archived(t, from, newSource(t, 2), 1, 7)[6]
	key := increment{7, 1}.key()
	data, err := from.readAll(t.Context(), key, 1<<20)
	must(t, err)
	data[len(data)-60] ^= 1
	_, err = from.put(t.Context(), key, int64(len(data)), true, writeBytes(data))
	must(t, err)
	if err := to.CopyIncrements(t.Context(), from, m); !isDamage(err) || !strings.Contains(err.Error(), key) {
		t.Errorf("got %v, want damage to %s", err, key)
	}
	if exists, err := to.exists(t.Context(), key); exists || err != nil {
		t.Errorf("the damaged increment was copied (%v)", err)
	}
}

func TestCopyIncrementsRestartsAfterAConflict(t *testing.T) {
	from := openWithRun(t, "mem://")
	m := archived(t, from, newSource(t, 1), 1, 1)[0]
	to, store := openMock(t, http.StatusConflict)
	must(t, to.CopyIncrements(t.Context(), from, m))
	if len(store.bodies) != 2 || !bytes.Equal(store.bodies[0], store.bodies[1]) {
		t.Errorf("%d requests, want the same one twice", len(store.bodies))
	}
}

func TestCopyIncrementsDoesNotBlameTheSourceForAFailedWrite(t *testing.T) {
	from := openWithRun(t, "mem://")
	m := archived(t, from, newSource(t, 1), 1, 1)[0]
	for _, partSize := range []int64{4, minUploadPart} { // the write fails while the source is read, and afterwards
		to := openMocked(t, "s3", "", func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodHead {
				w.WriteHeader(http.StatusNotFound)
			} else {
				w.WriteHeader(http.StatusNotImplemented)
			}
		})
		to.bucket.(*cloudBucket).minPart = partSize
		if err := to.CopyIncrements(t.Context(), from, m); httpStatus(err) != http.StatusNotImplemented || errors.As(err, new(*DamageError)) {
			t.Errorf("got %v, want the store's error", err)
		}
	}
}
