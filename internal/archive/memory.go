//go:build !nocloud

package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
)

func openMemory(where string) (*Archive, error) {
	s := &inMemory{objects: map[string][]byte{}}
	return newArchive(&cloudBucket{s, requestPause, minUploadPart}, where), nil
}

var errClosed = errors.New("the archive is closed")

// inMemory is the object store of the location mem://.
type inMemory struct {
	mu sync.Mutex
	// objects is nil once the store is closed. The bytes of an object never change.
	objects map[string][]byte
}

func (s *inMemory) find(key string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		return nil, errClosed
	}
	data, ok := s.objects[key]
	if !ok {
		return nil, &storeError{status: http.StatusNotFound, text: "there is no object " + key}
	}
	return data, nil
}

func (s *inMemory) head(_ context.Context, key string) error {
	_, err := s.find(key)
	return err
}

func (s *inMemory) get(_ context.Context, key string, offset int64) (*download, error) {
	data, err := s.find(key)
	if err != nil {
		return nil, err
	}
	d := &download{ReadCloser: io.NopCloser(bytes.NewReader(data)), size: int64(len(data))}
	return d, d.skip(offset)
}

func (s *inMemory) put(ctx context.Context, to target, data []byte) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		return errClosed
	}
	if _, exists := s.objects[to.key]; exists && !to.replace {
		return &storeError{status: http.StatusPreconditionFailed, text: "the object " + to.key + " exists"}
	}
	s.objects[to.key] = slices.Clone(data)
	return nil
}

func (s *inMemory) begin(_ context.Context, to target) (*upload, error) {
	var data []byte
	return &upload{
		parallel: 1,
		send: func(_ context.Context, p part) (receipt, error) {
			data = append(data, p.data...)
			return receipt{}, nil
		},
		finish: func(ctx context.Context, _ []receipt) error { return s.put(ctx, to, data) },
	}, nil
}

func (s *inMemory) delete(_ context.Context, key string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		return errClosed
	}
	delete(s.objects, key)
	return nil
}

// list returns all entries as one page, whatever the limit.
func (s *inMemory) list(_ context.Context, l listing) (p page, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		return p, errClosed
	}
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		below, ok := strings.CutPrefix(key, l.prefix)
		if !ok {
			continue
		}
		if dir, _, found := strings.Cut(below, l.delimiter); found && l.delimiter != "" {
			p.dirs = append(p.dirs, l.prefix+dir+l.delimiter)
		} else {
			p.objects = append(p.objects, object{key, int64(len(s.objects[key]))})
		}
	}
	p.dirs = slices.Compact(p.dirs)
	return p, nil
}

func (s *inMemory) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		return errClosed
	}
	s.objects = nil
	return nil
}
