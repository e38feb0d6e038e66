package simnode

import (
	"embed"
	"io/fs"
)

// Only the root package can embed files from all folders. The linker keeps one copy of a file that
// another package embeds too.
//
//go:embed docs CHANGELOG.md SECURITY.md CONTRIBUTING.md LICENSE
//go:embed models/*/README.md scenarios/data/*/README.md k8s/monitoring/README.md */DESIGN.md
//go:embed scenarios/*.yaml examples/*/main.go examples/*/model.go python/examples/*.py
//go:embed deploy/Dockerfile deploy/*.sbatch deploy/*.service k8s/chart/values.yaml api/*.proto
//go:embed web/manual
var manual embed.FS

// Manual returns the files that the command docs shows, under their paths in the repository: the
// pages, their pictures, the examples to which they link, and the scripts that display them.
// The paths may change between versions.
func Manual() fs.FS { return manual }
