//go:build !nocloud

package archive

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"
)

// cloudBucket is a bucket in an object store.
type cloudBucket struct {
	blob *blob.Bucket
	// classify returns what an error of the store's SDK says.
	classify func(error) *storeError
	// stallTimeout is how long an operation may move no data. 0 means no limit.
	stallTimeout time.Duration
	// release closes the idle connections. It may be nil.
	release func()
}

// missing reports whether err says that an object does not exist. gocloud's code alone does not
// tell: it is also NotFound for Google's 403, and for an unknown host of Azure.
func (b *cloudBucket) missing(err error) bool {
	e, ok := errors.AsType[*storeError](err)
	return ok && gcerrors.Code(err) == gcerrors.NotFound && (e.status == http.StatusNotFound || e.advice == "")
}

func (b *cloudBucket) exists(ctx context.Context, key string) (bool, error) {
	err := b.do(ctx, func(op *operation) error {
		_, err := b.blob.Attributes(op.ctx, key)
		return err
	})
	if err == nil || b.missing(err) {
		return err == nil, nil
	}
	return false, b.withReason(ctx, key, err)
}

// withReason replaces the refusal of a HEAD request, which has no body to give a reason, with that
// of a listing, if that is refused alike.
func (b *cloudBucket) withReason(ctx context.Context, key string, err error) error {
	if status := httpStatus(err); status == http.StatusBadRequest || status == http.StatusForbidden {
		if listed := b.check(ctx, key); httpStatus(listed) == status {
			return listed
		}
	}
	return err
}

// minUploadPart is the minimum part size of a multipart upload, in bytes. put uses larger parts for
// a large object, because an object store accepts at most 10,000 of them.
const minUploadPart = 8 << 20

func (b *cloudBucket) put(ctx context.Context, key string, size int64, replace bool, f func(io.Writer) error) (exists bool, err error) {
	op := b.start(ctx)
	defer op.end()
	w, err := b.blob.NewWriter(op.ctx, key, &blob.WriterOptions{
		ContentType: "application/octet-stream", IfNotExist: !replace,
		BufferSize: int(max(minUploadPart, size/5000)), MaxConcurrency: 2,
	})
	if err != nil {
		return false, b.classify(err)
	}
	if err = f(watchedWriter{w, op}); err != nil {
		op.end() // otherwise Close would complete the object
		_ = w.Close()
	} else {
		err = op.await(w.Close)
	}
	// Google may refuse a large object before it has all of it.
	if !replace && (gcerrors.Code(err) == gcerrors.FailedPrecondition || httpStatus(err) == http.StatusPreconditionFailed) {
		return true, nil
	}
	return false, err
}

// watchedWriter writes within an operation.
type watchedWriter struct {
	to io.Writer
	op *operation
}

func (w watchedWriter) Write(p []byte) (n int, err error) {
	err = w.op.await(func() (err error) {
		n, err = w.to.Write(p)
		return err
	})
	return n, err
}

func (b *cloudBucket) open(ctx context.Context, key string) (io.ReadSeekCloser, int64, error) {
	r := &cloudReader{ctx: ctx, bucket: b, key: key, size: -1}
	err := retry(ctx, r.connect)
	if b.missing(err) {
		err = errMissing
	}
	if err != nil {
		return nil, 0, err
	}
	return r, r.size, nil
}

// cloudReader reads an object. After a stall, it asks for the rest in another request.
type cloudReader struct {
	ctx    context.Context
	bucket *cloudBucket
	key    string
	// size is -1 until the first response.
	size     int64
	modified time.Time
	offset   int64
	// body and op belong to the current request. They are nil if there is none.
	body *blob.Reader
	op   *operation
}

// connect requests the object from r.offset on.
func (r *cloudReader) connect() error {
	r.op = r.bucket.start(r.ctx)
	err := r.op.await(func() (err error) {
		r.body, err = r.bucket.blob.NewRangeReader(r.op.ctx, r.key, r.offset, -1, nil)
		return err
	})
	if err == nil && r.size >= 0 && (r.body.Size() != r.size || !r.body.ModTime().Equal(r.modified)) {
		err = errors.New("the object was replaced while it was being read: try again")
	}
	if err != nil {
		_ = r.Close()
		return err
	}
	r.size, r.modified = r.body.Size(), r.body.ModTime()
	return nil
}

func (r *cloudReader) Read(p []byte) (n int, err error) {
	err = retry(r.ctx, func() error {
		if r.body == nil && r.offset >= r.size {
			return io.EOF
		}
		if r.body == nil {
			if err := r.connect(); err != nil {
				return err
			}
		}
		err := r.op.await(func() (err error) {
			n, err = r.body.Read(p)
			return err
		})
		r.offset += int64(n)
		if errors.Is(err, ErrStalled) {
			if _ = r.Close(); n > 0 {
				return nil
			}
		}
		return err
	})
	return n, err
}

func (r *cloudReader) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.offset
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return 0, errors.New("cannot seek before the start of an object")
	}
	if offset != r.offset {
		_ = r.Close()
		r.offset = offset
	}
	return offset, nil
}

// Close ends the current request.
func (r *cloudReader) Close() (err error) {
	if r.body != nil {
		err = r.op.await(r.body.Close)
	}
	if r.op != nil {
		r.op.end()
	}
	r.body, r.op = nil, nil
	return err
}

func (b *cloudBucket) remove(ctx context.Context, key string) error {
	if err := b.do(ctx, func(op *operation) error { return b.blob.Delete(op.ctx, key) }); !b.missing(err) {
		return b.withReason(ctx, key, err) // for S3, gocloud looks for the object first
	}
	return nil
}

func (b *cloudBucket) list(ctx context.Context, prefix string) (all []object, err error) {
	err = b.each(ctx, &blob.ListOptions{Prefix: prefix}, func(o *blob.ListObject) {
		all = append(all, object{o.Key, o.Size})
	})
	return all, err
}

func (b *cloudBucket) subdirs(ctx context.Context, prefix string) (names []string, err error) {
	err = b.each(ctx, &blob.ListOptions{Prefix: prefix, Delimiter: "/"}, func(o *blob.ListObject) {
		if o.IsDir {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(o.Key, prefix), "/"))
		}
	})
	return names, err
}

// pageSize is the number of entries in a page of a listing. It is the most that S3 returns.
const pageSize = 1000

// each calls f with each entry of a listing.
func (b *cloudBucket) each(ctx context.Context, options *blob.ListOptions, f func(*blob.ListObject)) error {
	for token := blob.FirstPageToken; len(token) > 0; {
		page, next, err := b.page(ctx, token, pageSize, options)
		if err != nil {
			return err
		}
		for _, o := range page {
			f(o)
		}
		token = next
	}
	return nil
}

func (b *cloudBucket) page(ctx context.Context, token []byte, size int, options *blob.ListOptions) (page []*blob.ListObject, next []byte, err error) {
	err = b.do(ctx, func(op *operation) (err error) {
		page, next, err = b.blob.ListPage(op.ctx, token, size, options)
		return err
	})
	return page, next, err
}

func (b *cloudBucket) check(ctx context.Context, prefix string) error {
	_, _, err := b.page(ctx, blob.FirstPageToken, 1, &blob.ListOptions{Prefix: prefix})
	return err
}

func (b *cloudBucket) close() error {
	if b.release != nil {
		defer b.release()
	}
	return b.blob.Close()
}
