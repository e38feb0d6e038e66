package saved

import (
	"os"
	"testing"

	"github.com/simnode/simnode/usage"
)

func TestObjectStoreIsNotTakenForAnOutputDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, url := range []string{"s3://bucket/out", "gs://bucket/out", "azblob://container/out"} {
		if _, err := LockOutput(url); !usage.Is(err) {
			t.Errorf("%s: %v", url, err)
		}
	}
	if made, _ := os.ReadDir("."); len(made) > 0 {
		t.Errorf("%s was created", made[0].Name())
	}
}
