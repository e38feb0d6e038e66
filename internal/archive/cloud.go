//go:build !nocloud

package archive

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"
)

// A store speaks the dialect of one kind of object store. Each method makes one attempt, and is
// safe for concurrent use. A failure is a *storeError, whose status is 404 for a missing object,
// 412 for an object that must not be replaced, and 409 if the whole call must be repeated.
type store interface {
	head(ctx context.Context, key string) error
	// get starts to read an object at offset.
	get(ctx context.Context, key string, offset int64) (*download, error)
	// put writes an object in one request.
	put(ctx context.Context, to target, data []byte) error
	// begin starts to write an object in parts.
	begin(ctx context.Context, to target) (*upload, error)
	delete(ctx context.Context, key string) error
	list(ctx context.Context, l listing) (page, error)
	close() error
}

// listing asks for a page of up to limit entries. token is empty for the first page.
type listing struct {
	prefix, delimiter, token string
	limit                    int
}

// page is part of a listing. Even an empty page may have a next one.
type page struct {
	objects []object
	// dirs are the prefixes that end with the delimiter. In a listing without a delimiter, they are
	// the directories of a hierarchical namespace, each with a final slash.
	dirs []string
	// next is the token of the next page, or empty.
	next string
}

// cloudBucket is a bucket in an object store. It adds retries, paging and parts to the dialect.
type cloudBucket struct {
	store
	// pause is the minimum time before a failed request is sent again.
	pause time.Duration
	// minPart is the minimum size of a part of an upload, in bytes.
	minPart int64
}

func (b *cloudBucket) exists(ctx context.Context, key string) (bool, error) {
	err := b.do(ctx, func() error { return b.head(ctx, key) })
	switch status := httpStatus(err); status {
	case http.StatusNotFound:
		return false, nil
	case http.StatusBadRequest, http.StatusForbidden:
		// The response to a HEAD request has no body, so request a listing to learn the reason.
		if listed := b.check(ctx, key); httpStatus(listed) == status {
			return false, listed
		}
	}
	return err == nil, err
}

func (b *cloudBucket) remove(ctx context.Context, key string) error {
	if err := b.do(ctx, func() error { return b.delete(ctx, key) }); httpStatus(err) != http.StatusNotFound {
		return err
	}
	return nil
}

func (b *cloudBucket) removeEmptyDirs(ctx context.Context, prefix string, subdirs []string) {
	if _, ok := b.store.(azureStore); !ok { // only Azure lists directories
		return
	}
	all, err := b.allPages(ctx, strings.TrimSuffix(prefix, "/"), "")
	if err != nil {
		return
	}
	slices.Sort(all.dirs)
	for _, dir := range slices.Backward(all.dirs) {
		below, inside := strings.CutPrefix(dir, prefix)
		subdir, _, _ := strings.Cut(below, "/")
		if inside && (below == "" || slices.Contains(subdirs, subdir)) {
			// Azure refuses to delete a directory that is not empty.
			_ = b.retry(ctx, func() error { return b.delete(ctx, strings.TrimSuffix(dir, "/")) })
		}
	}
}

func (b *cloudBucket) list(ctx context.Context, prefix string) ([]object, error) {
	all, err := b.allPages(ctx, prefix, "")
	return all.objects, err
}

func (b *cloudBucket) subdirs(ctx context.Context, prefix string) ([]string, error) {
	all, err := b.allPages(ctx, prefix, "/")
	for i, dir := range all.dirs {
		all.dirs[i] = strings.TrimSuffix(strings.TrimPrefix(dir, prefix), "/")
	}
	return all.dirs, err
}

// pageSize is the number of entries in a page of a listing. It is the most that S3 returns.
const pageSize = 1000

// allPages returns a whole listing as one page.
func (b *cloudBucket) allPages(ctx context.Context, prefix, delimiter string) (all page, err error) {
	for token, seen := "", map[string]bool{}; !seen[token]; {
		p, err := b.page(ctx, listing{prefix, delimiter, token, pageSize})
		all.objects, all.dirs = append(all.objects, p.objects...), append(all.dirs, p.dirs...)
		if err != nil || p.next == "" {
			return all, err
		}
		seen[token], token = true, p.next
	}
	return all, garbled("the pages of the listing repeat in a loop")
}

func (b *cloudBucket) page(ctx context.Context, l listing) (p page, err error) {
	err = b.do(ctx, func() (err error) {
		p, err = b.store.list(ctx, l)
		return err
	})
	return p, err
}

func (b *cloudBucket) check(ctx context.Context, prefix string) error {
	_, err := b.page(ctx, listing{prefix: prefix, limit: 1})
	return err
}
