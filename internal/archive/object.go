package archive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
)

// A bucket holds objects by key, in a directory or an object store. Keys use slashes, and a prefix
// is empty or ends with one. Its methods are safe for concurrent use.
type bucket interface {
	exists(ctx context.Context, key string) (bool, error)
	// put atomically stores what f writes, about size bytes. If the object exists and replace is
	// false, put leaves it unchanged and reports exists. put may call f several times.
	put(ctx context.Context, key string, size int64, replace bool, f func(io.Writer) error) (exists bool, err error)
	// open returns errMissing if the object does not exist. size is -1 if the store does not tell it.
	open(ctx context.Context, key string) (r io.ReadCloser, size int64, err error)
	// remove deletes an object. A missing object is not an error.
	remove(ctx context.Context, key string) error
	// removeEmptyDirs is Archive.RemoveEmptyDirs for the location at prefix.
	removeEmptyDirs(ctx context.Context, prefix string, subdirs []string)
	// list returns all objects under a prefix, in any order.
	list(ctx context.Context, prefix string) ([]object, error)
	// subdirs returns the names of the subdirectories directly under a prefix.
	subdirs(ctx context.Context, prefix string) ([]string, error)
	// check fails if the bucket does not exist.
	check(ctx context.Context, prefix string) error
	close() error
}

// object is an entry in a listing.
type object struct {
	key  string
	size int64
}

func (a *Archive) failed(doing, key string, err error) error {
	if isFull(err) {
		return fullError(a.where, err)
	}
	if e, ok := errors.AsType[*storeError](err); ok && e.advice != "" {
		doing = e.advice + ": " + doing
	}
	if a.dir == "" && (errors.Is(err, context.DeadlineExceeded) || errors.Is(err, errReplaced)) {
		err = unavailable(err)
	}
	return fmt.Errorf("archive %s: %s %s: %w", a.where, doing, key, err)
}

// damage wraps err in a *DamageError, unless err only says that the object has another format.
func (a *Archive) damage(number uint64, key string, err error) error {
	if other, ok := errors.AsType[*stored.FormatError](err); ok {
		return fmt.Errorf("archive %s: %w", a.where, other)
	}
	return &DamageError{Where: a.where, Object: key, Number: number, Err: err}
}

var (
	errMissing  = errors.New("it is missing")
	errReplaced = errors.New("the object was replaced or removed while it was being read: try again")
)

func (a *Archive) exists(ctx context.Context, key string) (bool, error) {
	there, err := a.bucket.exists(ctx, a.prefix+key)
	if err != nil {
		return false, a.failed("look for", key, err)
	}
	return there, nil
}

// put writes an object of about size bytes atomically and, in a directory, durably. f is called
// once per attempt and must write the whole content each time. If the object exists and replace is
// false, put leaves it unchanged and reports exists.
func (a *Archive) put(ctx context.Context, key string, size int64, replace bool, f func(w io.Writer) error) (exists bool, err error) {
	exists, err = a.bucket.put(ctx, a.prefix+key, size, replace, func(w io.Writer) error {
		content := &objectWriter{to: w}
		err := f(content)
		return cmp.Or(content.err, err)
	})
	if err != nil {
		return false, a.failed("write", key, err)
	}
	return exists, nil
}

// objectWriter records the object store's write error and returns a generic one, so that the
// producer of the content cannot mistake it for damage.
type objectWriter struct {
	to  io.Writer
	err error
}

func (w *objectWriter) Write(b []byte) (int, error) {
	n, err := w.to.Write(b)
	if err != nil {
		w.err = err
		return n, errors.New("the object cannot be written")
	}
	return n, nil
}

// open returns a reader for an object, or errMissing if the object does not exist.
func (a *Archive) open(ctx context.Context, key string) (*objectReader, error) {
	r, size, err := a.bucket.open(ctx, a.prefix+key)
	if errors.Is(err, errMissing) {
		return nil, errMissing
	}
	if err != nil {
		return nil, a.failed("read", key, err)
	}
	return &objectReader{ReadCloser: r, size: size}, nil
}

// objectReader records read errors, so that they can be told apart from damaged content.
type objectReader struct {
	io.ReadCloser
	// size is -1 if the store does not tell it.
	size int64
	err  error
}

func (r *objectReader) Read(b []byte) (int, error) {
	n, err := r.ReadCloser.Read(b)
	if err != nil && err != io.EOF { // an error that wraps io.EOF is a broken connection
		r.err = err
	}
	return n, err
}

// copyTo copies the object to w. An error from w is not reported as damage to the object.
func (r *objectReader) copyTo(w io.Writer) error {
	var content io.Reader = r
	if r.size >= 0 {
		content = io.LimitReader(r, r.size)
	}
	if _, err := io.Copy(w, content); err != nil && r.err == nil {
		return &unrelatedError{err}
	}
	return r.err
}

// withObject opens an object and calls f with it. A missing object or an error from f is reported
// as damage to checkpoint number, unless a read failed, ctx is done, or f returned an
// *unrelatedError.
func (a *Archive) withObject(ctx context.Context, number uint64, key string, f func(r *objectReader) error) error {
	r, err := a.open(ctx, key)
	if errors.Is(err, errMissing) {
		return a.damage(number, key, err)
	}
	if err != nil {
		return err
	}
	defer r.Close()
	err = f(r)
	var own *unrelatedError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &own):
		return own.error
	case r.err != nil:
		return a.failed("read", key, r.err)
	case ctx.Err() != nil:
		return a.failed("read", key, ctx.Err())
	}
	return a.damage(number, key, err)
}

// unrelatedError marks an error that the object being read did not cause.
type unrelatedError struct{ error }

// readAll returns the content of an object, which may have up to most bytes.
func (a *Archive) readAll(ctx context.Context, key string, most int64) (data []byte, err error) {
	err = a.withObject(ctx, 0, key, func(r *objectReader) error {
		if r.size > most {
			return fmt.Errorf("it has %d bytes; the limit is %d", r.size, most)
		}
		var b bytes.Buffer // grows only as data arrives, in case the size is wrong
		_, err := io.Copy(&b, io.LimitReader(r, most+1))
		switch size := int64(b.Len()); {
		case err != nil:
			return err
		case size > most:
			return fmt.Errorf("it has more than the limit of %d bytes", most)
		case r.size >= 0 && size != r.size:
			return fmt.Errorf("it has %d bytes instead of %d", size, r.size)
		}
		data = b.Bytes()
		return nil
	})
	return data, err
}

// list returns the objects under a subdirectory, sorted by name. In a directory archive, this
// includes temporary files.
func (a *Archive) list(ctx context.Context, subdir string) ([]object, error) {
	all, err := a.bucket.list(ctx, a.prefix+subdir+"/")
	if err != nil {
		return nil, a.failed("list", subdir, err)
	}
	for i := range all {
		all[i].key = strings.TrimPrefix(all[i].key, a.prefix)
	}
	all = slices.DeleteFunc(all, func(o object) bool {
		return stray.Is(strings.TrimPrefix(o.key, subdir))
	})
	slices.SortFunc(all, func(x, y object) int { return strings.Compare(x.key, y.key) })
	return all, ctx.Err()
}

// checkBucket checks that the bucket exists. Looking for an object cannot tell, because an object
// store gives the same answer for a missing object and a missing bucket.
func (a *Archive) checkBucket(ctx context.Context) error {
	if err := a.bucket.check(ctx, a.prefix); err != nil {
		return a.failed("list", "subdirectories", err)
	}
	return nil
}

// removeIf removes the objects under a subdirectory whose keys are unwanted.
func (a *Archive) removeIf(ctx context.Context, subdir string, unwanted func(key string) bool) error {
	all, err := a.list(ctx, subdir)
	for _, o := range all {
		if err == nil && unwanted(o.key) {
			err = a.Delete(ctx, o.key)
		}
	}
	return err
}

// writeBytes returns a content function for put that writes data.
func writeBytes(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}
