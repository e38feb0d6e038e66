package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"

	"github.com/simnode/simnode/stored"
)

// object is an entry in a listing.
type object struct {
	key  string
	size int64
}

func (a *Archive) failed(doing, key string, err error) error {
	return fmt.Errorf("archive %s: %s%s %s: %w", a.where, a.hint(err), doing, key, err)
}

// hint returns advice for an object store's error, whose own text is hard for users to act on. It
// returns "" if it has none.
func (a *Archive) hint(err error) string {
	const credentials = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the files in ~/.aws"
	switch text := err.Error(); {
	case a.dir != "":
		return ""
	case strings.Contains(text, "NoSuchBucket"):
		return "no such bucket (create it first): "
	case strings.Contains(text, "get credentials"):
		return "no credentials found: provide them in " + credentials + ": "
	case httpStatus(err) == http.StatusForbidden:
		return "the store rejected the credentials from " + credentials + ": "
	case httpStatus(err) == http.StatusConflict:
		return "the store reports a conflict with another request; check that no other run writes here, and try again: "
	case httpStatus(err) == http.StatusNotImplemented:
		return "the store lacks a feature of S3, most likely conditional writes (If-None-Match), which keep runs from " +
			"overwriting each other's checkpoints; upgrade the store, or use another store or a directory: "
	}
	return ""
}

// damage wraps err in a *DamageError, unless err only says that the object has another format.
func (a *Archive) damage(number uint64, key string, err error) error {
	var other *stored.FormatError
	if errors.As(err, &other) {
		return fmt.Errorf("archive %s: %w", a.where, other)
	}
	return &DamageError{Where: a.where, Object: key, Number: number, Err: err}
}

var errMissing = errors.New("it is missing")

func isMissing(err error) bool { return gcerrors.Code(err) == gcerrors.NotFound }

func (a *Archive) exists(ctx context.Context, key string) (bool, error) {
	there, err := a.bucket.Exists(ctx, a.prefix+key)
	if err != nil {
		return false, a.failed("look for", key, err)
	}
	return there, nil
}

// minUploadPart is the minimum part size of a multipart upload, in bytes. An object store accepts
// up to 10,000 parts.
const minUploadPart = 8 << 20

// put writes an object of about size bytes atomically and, in a directory, durably. f is called
// once per attempt and must write the whole content each time. If the object exists and replace is
// false, put leaves it unchanged and reports exists.
func (a *Archive) put(ctx context.Context, key string, size int64, replace bool, f func(w io.Writer) error) (exists bool, err error) {
	err = retryConflicts(ctx, func() (err error) {
		exists, err = a.putOnce(ctx, key, size, replace, f)
		return err
	})
	return exists, err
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

func (a *Archive) putOnce(ctx context.Context, key string, size int64, replace bool, f func(w io.Writer) error) (exists bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var file *os.File
	w, err := a.bucket.NewWriter(ctx, a.prefix+key, &blob.WriterOptions{
		ContentType: "application/octet-stream", IfNotExist: !replace,
		BufferSize: int(max(minUploadPart, size/5000)), MaxConcurrency: 2,
		BeforeWrite: func(as func(any) bool) error {
			if a.dir == "" || !as(&file) {
				return nil
			}
			return file.Chmod(fileMode)
		},
	})
	if err != nil {
		return false, a.failed("write", key, err)
	}
	content := &objectWriter{to: w}
	if err = f(content); content.err != nil {
		err = content.err
	}
	if err == nil && file != nil {
		err = file.Sync()
	}
	if err != nil {
		cancel()      // otherwise Close would complete the object
		_ = w.Close() // reports the cancellation
		return false, a.failed("write", key, err)
	}
	if err := w.Close(); err != nil {
		if gcerrors.Code(err) == gcerrors.FailedPrecondition && !replace {
			return true, nil
		}
		return false, a.failed("write", key, err)
	}
	if a.dir != "" {
		if err := a.syncNames(key); err != nil {
			return false, a.failed("write", key, err)
		}
	}
	return false, nil
}

// open returns a reader for an object, or errMissing if the object does not exist.
func (a *Archive) open(ctx context.Context, key string) (*objectReader, error) {
	r, err := a.bucket.NewReader(ctx, a.prefix+key, nil)
	if err != nil {
		if isMissing(err) {
			return nil, errMissing
		}
		return nil, a.failed("read", key, err)
	}
	return &objectReader{Reader: r, size: r.Size()}, nil
}

// objectReader records read errors, so that they can be told apart from damaged content.
type objectReader struct {
	*blob.Reader
	size int64
	err  error
}

func (r *objectReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return n, err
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
		if err == nil && int64(b.Len()) != r.size {
			err = fmt.Errorf("it has %d bytes instead of %d", b.Len(), r.size)
		}
		data = b.Bytes()
		return err
	})
	return data, err
}

// list returns the objects under a subdirectory, sorted by name. In a directory archive, this
// includes temporary files.
func (a *Archive) list(ctx context.Context, subdir string) (all []object, err error) {
	if a.dir != "" {
		all, err = a.listDir(subdir)
	} else {
		all, err = a.listBucket(ctx, subdir)
	}
	if err != nil {
		return nil, a.failed("list", subdir, err)
	}
	slices.SortFunc(all, func(x, y object) int { return strings.Compare(x.key, y.key) })
	return all, ctx.Err()
}

func (a *Archive) listBucket(ctx context.Context, subdir string) (all []object, err error) {
	it := a.bucket.List(&blob.ListOptions{Prefix: a.prefix + subdir + "/"})
	for {
		o, err := it.Next(ctx)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		all = append(all, object{strings.TrimPrefix(o.Key, a.prefix), o.Size})
	}
}

// listDir lists a directory archive without the blob driver, which silently skips unreadable
// entries.
func (a *Archive) listDir(subdir string) (all []object, err error) {
	top := filepath.Join(a.dir, filepath.FromSlash(a.prefix))
	err = filepath.WalkDir(filepath.Join(top, subdir), func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return ignoreGone(err)
		}
		info, err := e.Info()
		if err != nil {
			return ignoreGone(err)
		}
		key, err := filepath.Rel(top, name)
		if err == nil {
			all = append(all, object{filepath.ToSlash(key), info.Size()})
		}
		return err
	})
	return all, err
}

// ignoreGone returns nil for a missing file: another process may have removed or renamed it, or the
// directory may not exist yet.
func ignoreGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// checkBucket checks that the bucket exists. An object store gives the same answer for a missing
// object and a missing bucket.
func (a *Archive) checkBucket(ctx context.Context) error {
	if a.dir != "" {
		return nil
	}
	if _, _, err := a.bucket.ListPage(ctx, blob.FirstPageToken, 1, &blob.ListOptions{Prefix: a.prefix}); err != nil {
		return a.failed("list", "subdirectories", err)
	}
	return nil
}

// subdirs returns the names of the location's immediate subdirectories.
func (a *Archive) subdirs(ctx context.Context) (names []string, err error) {
	if a.dir != "" {
		entries, err := os.ReadDir(filepath.Join(a.dir, filepath.FromSlash(a.prefix)))
		if err != nil {
			return nil, a.failed("list", "subdirectories", err)
		}
		for _, e := range entries {
			if e.IsDir() {
				names = append(names, e.Name())
			}
		}
		return names, nil
	}
	it := a.bucket.List(&blob.ListOptions{Prefix: a.prefix, Delimiter: "/"})
	for {
		o, err := it.Next(ctx)
		if errors.Is(err, io.EOF) {
			return names, nil
		}
		if err != nil {
			return nil, a.failed("list", "subdirectories", err)
		}
		if o.IsDir {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(o.Key, a.prefix), "/"))
		}
	}
}

// remove deletes an object. A missing object is not an error.
func (a *Archive) remove(ctx context.Context, key string) error {
	err := retryConflicts(ctx, func() error { return a.bucket.Delete(ctx, a.prefix+key) })
	if err != nil && !isMissing(err) {
		return a.failed("remove", key, err)
	}
	return nil
}

// writeBytes returns a content function for put that writes data.
func writeBytes(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}
