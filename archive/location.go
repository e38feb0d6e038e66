package archive

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/stored"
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
	// sharedBucket is set by Sub: the bucket belongs to the parent, and Close leaves it open.
	sharedBucket bool

	mu sync.Mutex
	// roots caches the root hashes of increments that are known to be in the archive.
	roots map[increment]string
}

// Open opens a location, which is a directory path or a URL:
//
//	DIR, file:///DIR  a directory, created if it is missing
//	s3://BUCKET/PREFIX?region=R&endpoint=URL
//	                  an S3-compatible object store
//	mem://            a new, empty archive in memory, for tests
//
// S3 credentials come from the usual sources: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, the
// files in ~/.aws, or the machine's role. The parameters are those of
// gocloud.dev/blob/s3blob.URLOpener. Stores other than Amazon's need an endpoint, which changes
// these defaults: use_path_style is true, request_checksum_calculation is when_required, and region
// is AWS_REGION, AWS_DEFAULT_REGION or us-east-1.
//
// Open does not contact an object store, so an unreachable one fails only on first use. In a
// program built with the tag nocloud, it returns a usage error for s3:// and mem://.
func Open(ctx context.Context, where string) (*Archive, error) {
	scheme, rest, isURL := strings.Cut(where, "://")
	switch {
	case where == "":
		return nil, errors.New("an archive needs a location: a directory, or a URL such as s3://bucket/name")
	case !isURL:
		return openDir(where)
	case scheme == "file":
		if !strings.HasPrefix(rest, "/") {
			return nil, fmt.Errorf("archive %s: a directory URL must be file:/// followed by an absolute path", where)
		}
		dir, err := url.PathUnescape(rest)
		if err != nil {
			return nil, fmt.Errorf("archive %s: %w", where, err)
		}
		return openDir(filepath.FromSlash(dir))
	case scheme == "s3":
		return openS3(ctx, where)
	case scheme == "mem" && rest == "":
		return openMemory(where)
	}
	return nil, fmt.Errorf("archive %s: expected a directory, file:///directory or s3://bucket/name; use the S3 API for other object stores", where)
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
	return &Archive{bucket: b, format: archiveFormat(), where: where, roots: make(map[increment]string)}
}

func openDir(dir string) (*Archive, error) {
	if dir == "" {
		return nil, errors.New("an archive needs a directory")
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", dir, err)
	}
	if err := os.MkdirAll(abs, dirMode); err != nil {
		return nil, fmt.Errorf("archive %s: %w: choose a writable directory", dir, err)
	}
	a := newArchive(&dirBucket{dir: abs}, dir)
	a.dir = abs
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

var subName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,200}$`)

// isSub reports whether name is valid for Sub.
func isSub(name string) bool {
	taken := slices.Contains([]string{".", "..", runObject, bundleObject, "checkpoints", "parts", "files"}, name)
	return subName.MatchString(name) && !taken && !strings.HasSuffix(name, ".attrs")
}

// Sub returns the archive in a subdirectory, which shares a's connection. The name may have up to
// 200 letters, digits, dots, dashes and underscores.
func (a *Archive) Sub(name string) (*Archive, error) {
	if !isSub(name) {
		return nil, fmt.Errorf("archive %s: invalid run name %q: use letters, digits, dots, dashes and underscores; run, scenario, checkpoints, parts and files are reserved", a.where, name)
	}
	s := newArchive(a.bucket, strings.TrimSuffix(a.where, "/")+"/"+name)
	s.dir, s.prefix, s.sharedBucket = a.dir, a.prefix+name+"/", true
	return s, nil
}

// Names returns the sorted names of the subdirectories that hold a run.
func (a *Archive) Names(ctx context.Context) ([]string, error) {
	dirs, err := a.subdirs(ctx)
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
	slices.Sort(names)
	return names, nil
}
