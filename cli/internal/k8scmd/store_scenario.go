//go:build !nok8s

package k8scmd

import (
	"context"
	"math"
	"os"

	"github.com/simnode/simnode/internal/archive"
)

// readPacked returns the packed scenario at a path or URL.
func readPacked(ctx context.Context, where string) ([]byte, error) {
	if archive.IsURL(where) {
		return archive.Download(ctx, where, math.MaxInt64)
	}
	return os.ReadFile(where)
}
