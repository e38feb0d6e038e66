//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path"
	"strings"

	"gocloud.dev/blob"
	"gocloud.dev/blob/memblob"
	"gocloud.dev/blob/s3blob"
	"gocloud.dev/gcerrors"
)

// Over returns an archive in an open bucket, which Close closes. where names the archive in errors.
// Over does not exist in a program built with the tag nocloud.
func Over(bucket *blob.Bucket, where string) *Archive { return newArchive(cloudBucket{bucket}, where) }

func openMemory(where string) (*Archive, error) { return Over(memblob.OpenBucket(nil), where), nil }

func openS3(ctx context.Context, where string) (*Archive, error) {
	u, err := url.Parse(where)
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", where, err)
	}
	prefix := strings.Trim(u.Path, "/")
	if u.Host == "" || u.User != nil || u.Fragment != "" || prefix != "" && path.Clean("/"+prefix) != "/"+prefix {
		return nil, fmt.Errorf("archive %s: use s3://BUCKET/NAME?region=REGION, with credentials in the environment", where)
	}
	q := u.Query()
	if q.Has("endpoint") {
		region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), "us-east-1")
		for name, value := range map[string]string{"use_path_style": "true", "request_checksum_calculation": "when_required", "region": region} {
			if !q.Has(name) && (name != "use_path_style" || !q.Has("s3ForcePathStyle")) {
				q.Set(name, value)
			}
		}
	}
	shown := (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
	u.RawQuery = q.Encode()
	b, err := new(s3blob.URLOpener).OpenBucketURL(ctx, u)
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", where, err)
	}
	a := Over(b, shown)
	if prefix != "" {
		a.prefix = prefix + "/"
	}
	return a, nil
}

// cloudBucket is a bucket in an object store.
type cloudBucket struct{ blob *blob.Bucket }

func (b cloudBucket) exists(ctx context.Context, key string) (bool, error) {
	return b.blob.Exists(ctx, key)
}

// minUploadPart is the minimum part size of a multipart upload, in bytes. put uses larger parts for
// a large object, because an object store accepts at most 10,000 of them.
const minUploadPart = 8 << 20

func (b cloudBucket) put(ctx context.Context, key string, size int64, replace bool, f func(io.Writer) error) (exists bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w, err := b.blob.NewWriter(ctx, key, &blob.WriterOptions{
		ContentType: "application/octet-stream", IfNotExist: !replace,
		BufferSize: int(max(minUploadPart, size/5000)), MaxConcurrency: 2,
	})
	if err != nil {
		return false, err
	}
	if err := f(w); err != nil {
		cancel() // otherwise Close would complete the object
		_ = w.Close()
		return false, err
	}
	err = w.Close()
	if gcerrors.Code(err) == gcerrors.FailedPrecondition && !replace {
		return true, nil
	}
	return false, err
}

func (b cloudBucket) open(ctx context.Context, key string) (io.ReadSeekCloser, int64, error) {
	r, err := b.blob.NewReader(ctx, key, nil)
	if gcerrors.Code(err) == gcerrors.NotFound {
		return nil, 0, errMissing
	}
	if err != nil {
		return nil, 0, err
	}
	return r, r.Size(), nil
}

func (b cloudBucket) remove(ctx context.Context, key string) error {
	if err := b.blob.Delete(ctx, key); gcerrors.Code(err) != gcerrors.NotFound {
		return err
	}
	return nil
}

func (b cloudBucket) list(ctx context.Context, prefix string) (all []object, err error) {
	err = b.each(ctx, &blob.ListOptions{Prefix: prefix}, func(o *blob.ListObject) {
		all = append(all, object{o.Key, o.Size})
	})
	return all, err
}

func (b cloudBucket) subdirs(ctx context.Context, prefix string) (names []string, err error) {
	err = b.each(ctx, &blob.ListOptions{Prefix: prefix, Delimiter: "/"}, func(o *blob.ListObject) {
		if o.IsDir {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(o.Key, prefix), "/"))
		}
	})
	return names, err
}

// each calls f with each entry of a listing.
func (b cloudBucket) each(ctx context.Context, options *blob.ListOptions, f func(*blob.ListObject)) error {
	for it := b.blob.List(options); ; {
		o, err := it.Next(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		f(o)
	}
}

func (b cloudBucket) check(ctx context.Context, prefix string) error {
	_, _, err := b.blob.ListPage(ctx, blob.FirstPageToken, 1, &blob.ListOptions{Prefix: prefix})
	return err
}

func (b cloudBucket) close() error { return b.blob.Close() }
