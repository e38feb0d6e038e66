package archive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net/url"
	"path"
	"strings"

	"github.com/simnode/simnode/usage"
)

// Download returns the object at the URL of an object store, as Open takes it. The object may have
// up to most bytes.
func Download(ctx context.Context, where string, most int64) ([]byte, error) {
	a, key, err := openParent(ctx, where)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	r, err := a.open(ctx, key)
	if errors.Is(err, errMissing) {
		return nil, usage.Errorf("there is no object %q in %s: check the URL", key, a)
	}
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if r.size > most {
		return nil, usage.Errorf("the object %q in %s has %d bytes, more than %d: check the URL", key, a, r.size, most)
	}
	data, err := io.ReadAll(io.LimitReader(r, min(most, math.MaxInt64-1)+1))
	if err != nil {
		return nil, a.failed("read", key, err)
	}
	if int64(len(data)) > most {
		return nil, usage.Errorf("the object %q in %s has more than %d bytes: check the URL", key, a, most)
	}
	return data, nil
}

// Upload creates or replaces the object at the URL of an object store.
func Upload(ctx context.Context, where string, data []byte) error {
	a, key, err := openParent(ctx, where)
	if err != nil {
		return err
	}
	return errors.Join(a.Put(ctx, key, bytes.NewReader(data), int64(len(data))), a.Close())
}

// openParent opens the location that contains an object, and returns the object's name in it.
func openParent(ctx context.Context, where string) (a *Archive, key string, err error) {
	u, err := url.Parse(where)
	if err == nil {
		u.Path, key = path.Split(u.Path)
	}
	if key == "" || !IsObjectStore(where) {
		scheme, _, _ := strings.Cut(where, "://")
		return nil, "", usage.Errorf("%q does not specify an object: expected %s",
			Shown(where), cmp.Or(urlForm(scheme), urlForm("s3")))
	}
	a, err = openObjectStore(ctx, u.String())
	return a, key, usage.Wrap(err)
}
