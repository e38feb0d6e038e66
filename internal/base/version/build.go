package version

import (
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// Build returns a hash of the running executable, or "" if it cannot be read.
func Build() string { return build() }

var build = sync.OnceValue(func() string {
	f, err := os.Open("/proc/self/exe") // This is the running one even after a rebuild.
	if err != nil {
		self, _ := os.Executable() // Without a path, Open fails.
		if f, err = os.Open(self); err != nil {
			return ""
		}
	}
	defer f.Close()
	hash := xxhash.New()
	if _, err := io.Copy(hash, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%016x", hash.Sum64())
})
