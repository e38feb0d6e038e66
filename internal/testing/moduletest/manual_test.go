package moduletest

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode"
)

func TestPagesNamedInCodeAreInTheManual(t *testing.T) {
	mention := regexp.MustCompile(`(docs/[\w/-]+\.md)(?:#([\w-]+))?`)
	isExempt := regexp.MustCompile(`_test\.go$|testdata/|^scenario/released/`).MatchString
	mentions := 0
	for _, ext := range []string{".go", ".ts", ".tsx", ".yaml", ".sbatch", ".service"} {
		for _, file := range filesOfModule(t, ext) {
			if isExempt(filepath.ToSlash(file)) {
				continue
			}
			for _, m := range mention.FindAllStringSubmatch(read(t, file), -1) {
				mentions++
				if _, err := fs.Stat(simnode.Manual(), m[1]); err != nil {
					t.Errorf("%s names %s, which the manual lacks", file, m[1])
				} else if m[2] != "" && !anchors(prose(t, m[1]))[m[2]] {
					t.Errorf("%s names %s, which has no heading #%s", file, m[1], m[2])
				}
			}
		}
	}
	if mentions < 10 {
		t.Errorf("only %d mentions were found", mentions)
	}
}

// Every picture adds to the size of the program.
func TestEveryPictureOfTheManualIsShown(t *testing.T) {
	shown := map[string]bool{}
	for _, file := range filesOfModule(t, ".md") {
		for _, m := range link.FindAllStringSubmatch(prose(t, file), -1) {
			shown[filepath.Join(filepath.Dir(file), m[1])] = true
		}
	}
	for _, file := range append(filesOfModule(t, ".png"), filesOfModule(t, ".svg")...) {
		if strings.HasPrefix(file, "docs") && !shown[file] {
			t.Errorf("no page shows %s: delete it", file)
		}
	}
}
