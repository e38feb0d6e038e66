package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"gocloud.dev/blob"
	"gocloud.dev/blob/fileblob"
	"gocloud.dev/blob/memblob"
	"gocloud.dev/blob/s3blob"

	"github.com/simnode/simnode/stored"
)

// Archive is a place that holds a run, or places beneath it that do. Its methods may be called from several goroutines
// and processes.
type Archive struct {
	bucket *blob.Bucket
	format stored.Format[stored.Document]
	// dir is the folder of the bucket; empty if it is none.
	dir string
	// prefix begins the names of objects; empty or ending with a slash.
	prefix string
	where  string
	// beneath says that it is not for this one to close the bucket.
	beneath bool

	mu sync.Mutex
	// roots are those of increments that are known to be here.
	roots map[increment]string
}

// Open opens a place, which is the path of a folder or a URL:
//
//	DIR, file:///DIR       a folder, which is made if it is missing
//	s3://BUCKET/PREFIX?region=R&endpoint=URL
//	                       an object store that speaks the interface of S3; see below
//	mem://                 nothing that lasts: for tests, and each time another
//
// The store's credentials are taken from where its tools look for them: the variables AWS_ACCESS_KEY_ID and
// AWS_SECRET_ACCESS_KEY, the files in ~/.aws, or the machine's role. Parameters are those of
// gocloud.dev/blob/s3blob.URLOpener. With an endpoint, which other stores than Amazon's need, use_path_style is true,
// request_checksum_calculation is when_required and region is us-east-1 or what AWS_REGION says, unless they are given.
//
// Open looks at nothing in an object store: one that cannot be reached is found by the first use.
func Open(ctx context.Context, where string) (*Archive, error) {
	scheme, rest, isURL := strings.Cut(where, "://")
	switch {
	case where == "":
		return nil, errors.New("an archive needs a location: a directory, or a URL such as s3://bucket/name")
	case !isURL:
		return openFolder(where)
	case scheme == "file":
		if !strings.HasPrefix(rest, "/") {
			return nil, fmt.Errorf("archive %s: a directory URL must be file:/// followed by an absolute path", where)
		}
		dir, err := url.PathUnescape(rest)
		if err != nil {
			return nil, fmt.Errorf("archive %s: %w", where, err)
		}
		return openFolder(filepath.FromSlash(dir))
	case scheme == "s3":
		return openS3(ctx, where)
	case scheme == "mem" && rest == "":
		return Over(memblob.OpenBucket(nil), where), nil
	}
	return nil, fmt.Errorf("archive %s: expected a directory, file:///directory or s3://bucket/name; use the S3 API for other object stores", where)
}

// IsURL tells whether a place is given as a URL and not as a path.
func IsURL(where string) bool { return strings.Contains(where, "://") }

// Join returns the place with a name beneath another.
func Join(where, name string) string {
	if !IsURL(where) {
		return filepath.Join(where, name)
	}
	place := Shown(where)
	return strings.TrimSuffix(place, "/") + "/" + name + where[len(place):]
}

// Shown returns a place without the parameters of its URL.
func Shown(where string) string {
	if IsURL(where) {
		where, _, _ = strings.Cut(where, "?")
	}
	return where
}

// Over makes an archive of a bucket that the caller has opened; Close closes it. where names it in errors.
func Over(bucket *blob.Bucket, where string) *Archive {
	return &Archive{bucket: bucket, format: archiveFormat(), where: where, roots: make(map[increment]string)}
}

func openFolder(dir string) (*Archive, error) {
	if dir == "" {
		return nil, errors.New("an archive needs a directory")
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", dir, err)
	}
	if err := os.MkdirAll(abs, folderMode); err != nil {
		return nil, fmt.Errorf("archive %s: %w: choose a writable directory", dir, err)
	}
	// Temporary files are next to those they become, and what an object is stands in itself.
	b, err := fileblob.OpenBucket(abs, &fileblob.Options{DirFileMode: folderMode, NoTempDir: true, Metadata: fileblob.MetadataDontWrite})
	if err != nil {
		return nil, fmt.Errorf("archive %s: %w", dir, err)
	}
	a := Over(b, dir)
	a.dir = abs
	return a, nil
}

const (
	folderMode = 0o700
	fileMode   = 0o600
)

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

// String is the place, for people.
func (a *Archive) String() string { return a.where }

// Close ends the connection. It is for the Archive that was opened and does nothing to one that Sub returned, which
// cannot be used after that.
func (a *Archive) Close() error {
	if a.beneath {
		return nil
	}
	return a.bucket.Close()
}

var subName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,200}$`)

// isSub tells whether a place beneath may have a name.
func isSub(name string) bool {
	taken := slices.Contains([]string{".", "..", runObject, bundleObject, "checkpoints", "parts", "files"}, name)
	return subName.MatchString(name) && !taken && !strings.HasSuffix(name, ".attrs")
}

// Sub returns the place with a name beneath this one; it shares the connection. A name has up to 200 letters, digits,
// dots, dashes and underscores.
func (a *Archive) Sub(name string) (*Archive, error) {
	if !isSub(name) {
		return nil, fmt.Errorf("archive %s: invalid run name %q: use letters, digits, dots, dashes and underscores; run, scenario, checkpoints, parts and files are reserved", a.where, name)
	}
	s := Over(a.bucket, strings.TrimSuffix(a.where, "/")+"/"+name)
	s.dir, s.prefix, s.beneath = a.dir, a.prefix+name+"/", true
	return s, nil
}

// Names returns the names of the places beneath that hold a run, ascending.
func (a *Archive) Names(ctx context.Context) ([]string, error) {
	dirs, err := a.folders(ctx)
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

// syncNames makes the names on the way to an object of a folder durable, where the system can.
func (a *Archive) syncNames(key string) error {
	for at := path.Dir(a.prefix + key); ; at = path.Dir(at) {
		if err := stored.SyncDir(filepath.Join(a.dir, filepath.FromSlash(at))); err != nil {
			return err
		}
		if at == "." {
			return nil
		}
	}
}
