package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/url"
	"path"
	"strings"

	"github.com/simnode/simnode/usage"
)

// IsS3 reports whether where is in an object store.
func IsS3(where string) bool { return strings.HasPrefix(where, "s3://") }

// Download returns the object at s3://BUCKET/KEY?QUERY, which may have up to most bytes. The query
// is as for Open.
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
	data, err := io.ReadAll(io.LimitReader(r, most))
	if err != nil {
		return nil, a.failed("read", key, err)
	}
	return data, nil
}

// Upload creates or replaces the object at s3://BUCKET/KEY?QUERY.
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
	if key == "" || !IsS3(where) {
		return nil, "", usage.Errorf("%q names no object: expected s3://BUCKET/NAME?region=REGION", where)
	}
	a, err = openS3(ctx, u.String())
	return a, key, usage.Wrap(err)
}
