//go:build nocloud

package archive

import (
	"context"

	"github.com/simnode/simnode/usage"
)

func openObjectStore(_ context.Context, where string) (*Archive, error) { return nil, leftOut(where) }

func openMemory(where string) (*Archive, error) { return nil, leftOut(where) }

func leftOut(where string) error {
	return usage.Errorf("%s: object store support was excluded from this program by the build tag nocloud: "+
		"rebuild it without that tag, or use a local path", Shown(where))
}
