//go:build !nocloud

package archive

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// download is the body of a response, which holds an object from some offset to its end.
type download struct {
	io.ReadCloser
	// size is the size of the whole object, or -1 if the store does not report it.
	size int64
	// version changes when the object is replaced.
	version string
	// sum is nil unless the store has sent a checksum of the whole object.
	sum *checksum
	// unframed is set if the response has neither a content length nor chunked encoding. A broken
	// connection then looks like the end of the response.
	unframed bool
}

// rangeFrom returns the header Range that asks for an object from offset on, or "" for all of it.
func rangeFrom(offset int64) string { return onlyIf(offset > 0, fmt.Sprintf("bytes=%d-", offset)) }

// newDownload takes over the response to a request for an object from offset on.
func newDownload(response *http.Response, offset int64) (_ *download, err error) {
	h := response.Header
	tag := strings.TrimPrefix(h.Get("ETag"), "W/") // a proxy may mark the tag as weak
	d := &download{
		ReadCloser: response.Body,
		size:       response.ContentLength,
		version:    tag + h.Get("Last-Modified") + h.Get("X-Goog-Generation"),
		unframed:   response.ContentLength < 0 && len(response.TransferEncoding) == 0,
	}
	if response.StatusCode == http.StatusPartialContent {
		d.size, err = sizeInRange(h.Get("Content-Range"), offset)
	} else { // the whole object, also from a store that ignores ranges
		d.sum = announcedChecksum(h)
		err = d.skip(offset)
	}
	if err != nil {
		_ = d.Close()
		return nil, err
	}
	return d, nil
}

// sizeInRange returns the object's size in a Content-Range, which must start at offset.
func sizeInRange(contentRange string, offset int64) (size int64, err error) {
	var from, to int64
	n, _ := fmt.Sscanf(contentRange, "bytes %d-%d/%d", &from, &to, &size)
	switch {
	case n == 3 && from == offset:
		return size, nil
	case n == 2 && from == offset && strings.HasSuffix(contentRange, "/*"):
		return -1, nil
	}
	return 0, garbled("it has the range %q instead of one starting at byte %d", contentRange, offset)
}

// skip discards n bytes.
func (d *download) skip(n int64) error {
	_, err := io.CopyN(io.Discard, d, n)
	if err == io.EOF {
		return &storeError{
			status: http.StatusRequestedRangeNotSatisfiable,
			text:   "the object is too short",
		}
	}
	return err
}

func (b *cloudBucket) open(ctx context.Context, key string) (io.ReadCloser, int64, error) {
	var first *download
	err := b.do(ctx, func() (err error) {
		first, err = b.get(ctx, key, 0)
		return err
	})
	if httpStatus(err) == http.StatusNotFound {
		err = errMissing
	}
	if err != nil {
		return nil, 0, err
	}
	return &cloudReader{
		ctx:     ctx,
		bucket:  b,
		key:     key,
		version: first.version,
		size:    first.size,
		sum:     first.sum,
		body:    first,
		lastEnd: -1,
	}, first.size, nil
}

// cloudReader reads an object. After a stall or a broken connection, it asks for the rest in
// another request.
type cloudReader struct {
	ctx          context.Context
	bucket       *cloudBucket
	key, version string
	// size is -1 until a response has reported the object's size.
	size   int64
	offset int64
	// sum covers the bytes of all requests. It may be nil.
	sum *checksum
	// body is the response body of the current request, or nil if no request is open.
	body *download
	// lastEnd is the offset at which an unframed response has last ended, or -1.
	lastEnd int64
}

func (r *cloudReader) Read(p []byte) (n int, err error) {
	err = r.bucket.do(r.ctx, func() (err error) {
		n, err = r.readOnce(p)
		if isTransient(err) {
			_ = r.Close()
			if n > 0 {
				return nil
			}
		}
		return err
	})
	if r.sum == nil {
		return n, err
	}
	r.sum.Write(p[:n])
	if err == io.EOF || r.offset == r.size { // a caller that knows the size reads no further
		if wrong := r.sum.verify(); wrong != nil {
			return 0, wrong
		}
	}
	return n, err
}

// readOnce makes one attempt to read. It returns io.EOF only at the end of the object.
func (r *cloudReader) readOnce(p []byte) (int, error) {
	if r.body == nil {
		if r.size >= 0 && r.offset >= r.size {
			return 0, io.EOF
		}
		if err := r.reconnect(); err != nil {
			_ = r.Close()
			return 0, err
		}
	}
	n, err := r.body.Read(p)
	r.offset += int64(n)
	switch {
	case err != io.EOF:
		return n, err
	case r.offset < r.size:
		return n, &storeError{transient: true, text: "the download ended early"}
	case r.size < 0 && r.body.unframed && r.offset != r.lastEnd:
		r.lastEnd = r.offset // the next request shows whether more follows
		return n, r.Close()
	}
	return n, io.EOF
}

// reconnect requests the object from r.offset on.
func (r *cloudReader) reconnect() (err error) {
	from := r.offset
	if r.size < 0 && from > 0 {
		from-- // nothing may be left, and a store refuses an empty range
	}
	r.body, err = r.bucket.get(r.ctx, r.key, from)
	if err == nil {
		err = r.body.skip(r.offset - from)
	}
	switch status := httpStatus(err); {
	case status == http.StatusNotFound, status == http.StatusRequestedRangeNotSatisfiable:
		return errReplaced
	case err != nil:
		return err
	case r.body.version != r.version, r.size >= 0 && r.body.size >= 0 && r.body.size != r.size:
		return errReplaced
	}
	r.size = max(r.size, r.body.size)
	return nil
}

// Close ends the current request.
func (r *cloudReader) Close() (err error) {
	if r.body != nil {
		err = r.body.Close()
		r.body = nil
	}
	return err
}
