//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"unicode/utf8"

	"golang.org/x/sync/errgroup"
)

const (
	// minUploadPart is the minimum size of a part, in bytes. A large object has larger parts,
	// because S3 accepts at most 10,000 of them. The size is whole MiB, as Google needs multiples
	// of 256 KiB.
	minUploadPart = 8 << 20
	contentType   = "application/octet-stream"
)

// target is an object that is being written.
type target struct {
	key      string
	replace  bool
	partSize int
}

// upload writes an object in parts. Each function makes one attempt.
type upload struct {
	// parallel is how many parts may be under way. With 1, the parts are sent in order.
	parallel int
	// send writes a part.
	send func(context.Context, part) (receipt, error)
	// finish creates the object. It gets the receipts of all parts in order. It may be nil.
	finish func(context.Context, []receipt) error
	// abort drops the parts after a failure. It may be nil.
	abort func(context.Context)
}

// receipt is what the end of an upload needs to know about a part that was sent.
type receipt struct {
	// id is the store's name for the part.
	id string
	// checksum is the one that was sent with the part. It may be empty.
	checksum string
}

// part is a piece of an upload. It is never empty.
type part struct {
	// number counts from 1.
	number int
	offset int64
	data   []byte
	last   bool
}

func (b *cloudBucket) put(
	ctx context.Context, key string, size int64, replace bool, f func(io.Writer) error,
) (exists bool, err error) {
	if !utf8.ValidString(key) {
		return false, errors.New("the name of an object must be UTF-8")
	}
	const mebibyte = 1 << 20
	partSize := max(b.minPart, size/5000/mebibyte*mebibyte)
	to := target{key: key, replace: replace, partSize: int(partSize)}
	err = b.retryConflicts(ctx, func() error { return b.write(ctx, to, size, f) })
	// This call may itself have created the object, in an earlier attempt whose response was lost.
	if !replace && httpStatus(err) == http.StatusPreconditionFailed {
		return true, nil
	}
	return false, err
}

// write makes one attempt to write a whole object of about size bytes.
func (b *cloudBucket) write(
	ctx context.Context, to target, size int64, f func(io.Writer) error,
) (err error) {
	buffer := make([]byte, 0, min(max(size, 0), int64(to.partSize)))
	w := &partWriter{ctx: ctx, bucket: b, to: to, next: part{number: 1, data: buffer}}
	partsCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.parts, w.partsCtx = errgroup.WithContext(partsCtx)
	if err = f(w); err == nil {
		err = w.finish()
	}
	if err != nil && w.upload != nil {
		cancel()
		_ = w.parts.Wait()
		if w.upload.abort != nil {
			w.upload.abort(ctx)
		}
	}
	return err
}

// partWriter splits its input into parts. It keeps in memory only the next part and the parts that
// are being sent.
type partWriter struct {
	ctx    context.Context
	bucket *cloudBucket
	to     target
	next   part
	// upload is nil as long as the object fits into one part.
	upload   *upload
	receipts []*receipt
	parts    *errgroup.Group
	// partsCtx is cancelled when a part fails.
	partsCtx context.Context
}

func (w *partWriter) Write(p []byte) (written int, err error) {
	for written < len(p) {
		if len(w.next.data) == w.to.partSize {
			if err := w.sendNext(); err != nil {
				return written, err
			}
			w.next = part{
				number: w.next.number + 1,
				offset: w.next.offset + int64(w.to.partSize),
				data:   make([]byte, 0, w.to.partSize),
			}
		}
		n := min(len(p)-written, w.to.partSize-len(w.next.data))
		w.next.data = append(w.next.data, p[written:written+n]...)
		written += n
	}
	return written, nil
}

// sendNext starts to send the next part, as soon as few enough parts are under way.
func (w *partWriter) sendNext() error {
	if w.upload == nil {
		begin := func() (err error) {
			w.upload, err = w.bucket.begin(w.ctx, w.to)
			return err
		}
		if err := w.bucket.retry(w.ctx, begin); err != nil {
			return err
		}
		w.parts.SetLimit(w.upload.parallel)
	}
	p := w.next
	sent := new(receipt)
	w.receipts = append(w.receipts, sent)
	w.parts.Go(func() error {
		return w.bucket.retry(w.partsCtx, func() (err error) {
			*sent, err = w.upload.send(w.partsCtx, p)
			return err
		})
	})
	if w.partsCtx.Err() != nil {
		return cmp.Or(w.parts.Wait(), w.partsCtx.Err())
	}
	return nil
}

// finish sends the rest, and creates the object.
func (w *partWriter) finish() error {
	if w.upload == nil {
		return w.bucket.retry(w.ctx, func() error {
			return w.bucket.store.put(w.ctx, w.to, w.next.data)
		})
	}
	w.next.last = true
	if err := cmp.Or(w.sendNext(), w.parts.Wait()); err != nil || w.upload.finish == nil {
		return err
	}
	var receipts []receipt
	for _, sent := range w.receipts {
		receipts = append(receipts, *sent)
	}
	return w.bucket.retry(w.ctx, func() error { return w.upload.finish(w.ctx, receipts) })
}
