package archive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/fileurl"
	"github.com/simnode/simnode/internal/base/stored"
)

// Archive is a location that holds one run, or subdirectories that each hold one. It is safe for
// concurrent use, and several processes may use the same location.
type Archive struct {
	bucket bucket
	format stored.Format[stored.Document]
	// dir is the bucket's directory, or empty if the bucket is not a directory.
	dir string
	// prefix is prepended to object names. It is empty or ends with a slash.
	prefix string
	where  string
	// url is the location with its parameters, if the bucket is that of an object store.
	url string
	// sharedBucket is set by Sub: the bucket belongs to the parent, and Close leaves it open.
	sharedBucket bool
	// trusted is set once CheckWrites has nothing to check. Sub shares it.
	trusted *atomic.Bool

	mu sync.Mutex
	// roots caches the root hashes of increments that are known to be in the archive.
	roots map[increment]string
}

// Open opens a location, which is a directory path or a URL:
//
//	DIR, file:///DIR  a directory, created if it is missing
//	s3://BUCKET/PREFIX?region=R&endpoint=URL
//	                  Amazon S3, or a store with its API
//	gs://BUCKET/PREFIX
//	                  Google Cloud Storage
//	azblob://CONTAINER/PREFIX?storage_account=A
//	                  Azure Blob Storage
//	mem://            a new, empty archive in memory, for tests
//
// docs/reference/object-stores.md lists the parameters of each store, and where its credentials come from.
// A request that moves no data for the parameter stall_timeout, by default 20s, is tried three times
// and then fails with ErrStalled.
//
// Open does not contact an object store, so an unreachable one fails only on first use. In a
// program built with the tag nocloud, it returns a usage error for object stores and mem://.
func Open(ctx context.Context, where string) (*Archive, error) {
	return openLocation(ctx, where, privateMode)
}

// OpenResults is like Open, for a location that holds results. In a directory, its files follow the
// umask, whereas only their owner can read those of an archive.
func OpenResults(ctx context.Context, where string) (*Archive, error) {
	return openLocation(ctx, where, resultsMode)
}

func openLocation(ctx context.Context, where string, mode os.FileMode) (*Archive, error) {
	scheme, rest, isURL := strings.Cut(where, "://")
	switch {
	case where == "":
		return nil, errors.New("an archive needs a location: a directory, or a URL such as s3://bucket/name")
	case !isURL:
		return openDir(where, mode)
	case scheme == "file":
		dir, err := fileurl.Path(where)
		if err != nil {
			return nil, fmt.Errorf("archive %s: %w", where, err)
		}
		return openDir(dir, mode)
	case IsObjectStore(where):
		a, err := openObjectStore(ctx, where)
		if err == nil {
			a.url = where
		}
		return a, err
	case scheme == "mem" && rest == "":
		return openMemory(where)
	}
	return nil, fmt.Errorf("archive %s: expected a directory, file:///directory, s3://bucket/name, gs://bucket/name or "+
		"azblob://container/name; use the S3 API for other object stores", Shown(where))
}

// urlForm returns the form of the URLs of an object store, or "" if scheme names none.
func urlForm(scheme string) string {
	switch scheme {
	case "s3":
		return "s3://BUCKET/NAME?region=REGION"
	case "gs":
		return "gs://BUCKET/NAME"
	case "azblob":
		return "azblob://CONTAINER/NAME?storage_account=ACCOUNT"
	}
	return ""
}

// IsObjectStore reports whether where is an s3://, gs:// or azblob:// URL.
func IsObjectStore(where string) bool {
	scheme, _, isURL := strings.Cut(where, "://")
	return isURL && urlForm(scheme) != ""
}

// IsURL reports whether a location is a URL rather than a path.
func IsURL(where string) bool { return strings.Contains(where, "://") }

// Join returns the location of a subdirectory of where, keeping any URL parameters.
func Join(where, name string) string {
	if !IsURL(where) {
		return filepath.Join(where, name)
	}
	location := Shown(where)
	return strings.TrimSuffix(location, "/") + "/" + name + where[len(location):]
}

// Shown returns a location without its URL parameters, for display.
func Shown(where string) string {
	if IsURL(where) {
		where, _, _ = strings.Cut(where, "?")
	}
	return where
}

func newArchive(b bucket, where string) *Archive {
	return &Archive{bucket: b, format: archiveFormat(), where: where, trusted: new(atomic.Bool), roots: make(map[increment]string)}
}

func openDir(dir string, mode os.FileMode) (*Archive, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", dir, err)
	}
	if err := os.MkdirAll(abs, mode); isFull(err) {
		return nil, fullError(dir, err)
	} else if err != nil {
		return nil, fmt.Errorf("archive %s: %w: choose a writable directory", dir, err)
	}
	a := newArchive(&dirBucket{dir: abs, mode: mode, link: os.Link}, dir)
	a.dir = abs
	a.trusted.Store(true)
	return a, nil
}

// String returns the location, for display.
func (a *Archive) String() string { return a.where }

// Close releases the connection, after which the archives returned by Sub are unusable too. On an
// archive returned by Sub, Close does nothing.
func (a *Archive) Close() error {
	if a.sharedBucket {
		return nil
	}
	return a.bucket.close()
}

var subName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

// isSub reports whether name is valid for Sub.
func isSub(name string) bool {
	taken := slices.Contains([]string{".", "..", runObject, bundleObject, "checkpoints", "parts", "files"}, name)
	return subName.MatchString(name) && len(name) <= 200 && !taken && !strings.HasSuffix(name, ".attrs")
}

// Sub returns the archive in a subdirectory, which shares a's connection. The name may have up to
// 200 letters, digits, dots, dashes and underscores.
func (a *Archive) Sub(name string) (*Archive, error) {
	if !isSub(name) {
		return nil, fmt.Errorf("archive %s: invalid run name %q: use letters, digits, dots, dashes and underscores; run, scenario, checkpoints, parts and files are reserved", a.where, name)
	}
	s := newArchive(a.bucket, strings.TrimSuffix(a.where, "/")+"/"+name)
	s.dir = a.dir
	if a.url != "" {
		s.url = Join(a.url, name)
	}
	s.prefix = a.prefix + name + "/"
	s.sharedBucket = true
	s.trusted = a.trusted
	return s, nil
}

// Names returns the sorted names of the subdirectories that hold a run.
func (a *Archive) Names(ctx context.Context) ([]string, error) {
	dirs, err := a.Dirs(ctx, "")
	if err != nil {
		return nil, err
	}
	var names []string
	for _, name := range dirs {
		if !isSub(name) {
			continue
		}
		there, err := a.exists(ctx, name+"/"+runObject)
		if err != nil {
			return nil, err
		}
		if there {
			names = append(names, name)
		}
	}
	return names, nil
}
