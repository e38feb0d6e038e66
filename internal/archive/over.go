//go:build !nocloud && !noblob

package archive

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"

	"github.com/aws/smithy-go"
	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"
)

// Over returns an archive stored in an open bucket. Closing the archive closes the bucket. where is
// the archive's name in error messages. Operations on such a bucket do not time out when they stop
// making progress. Over does not exist in a program built with the tag nocloud or noblob.
func Over(bucket *blob.Bucket, where string) *Archive {
	return newArchive(&cloudBucket{blobStore{bucket}, requestPause, minUploadPart}, where)
}

// blobStore adapts a gocloud.dev bucket to the store interface. Its errors are never transient,
// because the bucket's driver has its own retries.
type blobStore struct{ bucket *blob.Bucket }

// blobError converts an error of gocloud to a *storeError, and keeps any status and code from
// Amazon's SDK.
func blobError(ctx context.Context, err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	if ctx.Err() != nil { // a driver may report the cancellation in words only
		return ctx.Err()
	}
	e := newStoreError(err)
	var response interface{ HTTPStatusCode() int }
	if errors.As(err, &response) {
		e.status = response.HTTPStatusCode()
	}
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		e.code = api.ErrorCode()
	}
	explainS3(e)
	switch {
	case gcerrors.Code(err) == gcerrors.FailedPrecondition:
		e.status = http.StatusPreconditionFailed
	case gcerrors.Code(err) == gcerrors.NotFound && e.advice == "":
		// An unknown Azure host has the code NotFound too, but comes with advice.
		e.status = http.StatusNotFound
	}
	e.transient = false
	return e
}

func (s blobStore) head(ctx context.Context, key string) error {
	_, err := s.bucket.Attributes(ctx, key)
	return blobError(ctx, err)
}

func (s blobStore) get(ctx context.Context, key string, offset int64) (*download, error) {
	r, err := s.bucket.NewRangeReader(ctx, key, offset, -1, nil)
	if err != nil {
		return nil, blobError(ctx, err)
	}
	return &download{ReadCloser: r, size: r.Size(), version: r.ModTime().UTC().String()}, nil
}

func writerOptions(to target) *blob.WriterOptions {
	return &blob.WriterOptions{
		ContentType:    contentType,
		IfNotExist:     !to.replace,
		BufferSize:     to.partSize,
		MaxConcurrency: 2,
	}
}

func (s blobStore) put(ctx context.Context, to target, data []byte) error {
	return blobError(ctx, s.bucket.WriteAll(ctx, to.key, data, writerOptions(to)))
}

func (s blobStore) begin(ctx context.Context, to target) (*upload, error) {
	writing, cancel := context.WithCancel(ctx)
	w, err := s.bucket.NewWriter(writing, to.key, writerOptions(to))
	if err != nil {
		cancel()
		return nil, blobError(ctx, err)
	}
	finish := sync.OnceValue(func() error {
		defer cancel()
		return blobError(ctx, w.Close())
	})
	return &upload{
		parallel: 1,
		send: func(_ context.Context, p part) (string, error) {
			_, err := w.Write(p.data)
			return "", blobError(ctx, err)
		},
		finish: func(context.Context, string) error { return finish() },
		abort: func(context.Context) {
			cancel() // otherwise Close would complete the object
			_ = finish()
		},
	}, nil
}

func (s blobStore) delete(ctx context.Context, key string) error {
	return blobError(ctx, s.bucket.Delete(ctx, key))
}

func (s blobStore) list(ctx context.Context, l listing) (p page, err error) {
	token := cmp.Or(l.token, string(blob.FirstPageToken))
	entries, next, err := s.bucket.ListPage(ctx, []byte(token), l.limit,
		&blob.ListOptions{Prefix: l.prefix, Delimiter: l.delimiter})
	for _, entry := range entries {
		if entry.IsDir {
			p.dirs = append(p.dirs, entry.Key)
		} else {
			p.objects = append(p.objects, object{entry.Key, entry.Size})
		}
	}
	p.next = string(next)
	return p, blobError(ctx, err)
}

func (s blobStore) close() error { return s.bucket.Close() }
