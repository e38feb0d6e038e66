//go:build unix

package command

import (
	"archive/zip"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

const privateWords = "Erika Example"

// holdsCopy reports whether data has privateWords, also in a zip file, or may have them in a bundle.
func holdsCopy(data string) bool {
	const bundle, bundleInJSON = "\x28\xb5\x2f\xfd", `"KLUv/`
	if strings.Contains(data, privateWords) || strings.HasPrefix(data, bundle) || strings.Contains(data, bundleInJSON) {
		return true
	}
	z, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	if err != nil {
		return false
	}
	for _, entry := range z.File {
		if r, err := entry.Open(); err == nil {
			if content, _ := io.ReadAll(r); holdsCopy(string(content)) {
				return true
			}
		}
	}
	return false
}

// openCopies lists the copies of input below dir that the group or all users can read.
func openCopies(t *testing.T, dir string) (names []string) {
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		switch {
		case err != nil:
			return err
		case info.IsDir() && info.Mode()&0o011 == 0 && path != dir:
			return filepath.SkipDir
		case info.Mode().IsRegular() && info.Mode()&0o044 != 0 && holdsCopy(read2(t, path)):
			names = append(names, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

//simnode:norace the commands are processes
func TestNoCopyOfAPrivateInputIsOpenToOthers(t *testing.T) {
	tier.Full(t)
	startCluster(t)
	in := t.TempDir()
	for name, text := range map[string]string{
		"stays.csv": "stay (h),_patient\n5," + privateWords + "\n",
		"s.yaml": "model: platforms\nend: 10 s\nplatforms: [{template: bed, table: stays.csv}]\n" +
			"templates: {bed: {vars: {stay: 0 h, who: '\"" + privateWords + "\"'}, rules: [{every: 1 s, record: rows, columns: {n: stay}}]}}\n",
	} {
		if err := os.WriteFile(filepath.Join(in, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Rename(suspended(t, endless, 1), filepath.Join(in, "stopped")); err != nil {
		t.Fatal(err)
	}
	succeedsIn(t, in, "submit s.yaml")
	succeedsIn(t, in, "sweep s.yaml --replications 2 --part 0/1 --out parts")
	succeedsIn(t, in, "run s.yaml --data data --archive archive --checkpoint-every-sim 4s --out out")
	_, root := programNamed("simnode")
	for _, w := range fileWriters() {
		command := strings.Fields(w.line)[0]
		if command == "docs" || (command == "k8s" && !subcommand(root, "k8s").HasSubCommands()) {
			continue
		}
		dir, other := t.TempDir(), t.TempDir()
		line := strings.ReplaceAll(w.line, " IN/", " "+in+"/")
		for _, name := range []string{"first", "second"} {
			line = strings.Replace(line, " NEW", " "+filepath.Join(other, name), 1)
		}
		succeedsIn(t, dir, line)
		if open := append(openCopies(t, dir), openCopies(t, other)...); len(open) > 0 {
			t.Errorf("%s: others can read %q", w.line, open)
		}
	}
	if err := os.RemoveAll(filepath.Join(in, "stopped")); err != nil { // its scenario is not private
		t.Fatal(err)
	}
	if open := openCopies(t, in); len(open) > 0 {
		t.Errorf("others can read %q", open)
	}

	// The copies of files that others can read follow the umask, as all results do.
	for _, name := range []string{"s.yaml", "stays.csv"} {
		if err := os.Chmod(filepath.Join(in, name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	succeedsIn(t, in, "run s.yaml --out public")
	summary, err := os.Stat(filepath.Join(in, "public", "summary.json"))
	if open := openCopies(t, filepath.Join(in, "public")); err != nil || (summary.Mode()&0o044 != 0 && len(open) != 2) {
		t.Errorf("others can read %q of a public scenario: %v", open, err)
	}
	succeedsIn(t, in, "run public --out again")
	if got, want := openCopies(t, filepath.Join(in, "again")), openCopies(t, filepath.Join(in, "public")); len(got) != len(want) {
		t.Errorf("others can read %q of a repeat, and %q of the run", got, want)
	}

	// A sweep that goes on protects the copies that it has made before.
	succeedsIn(t, in, "sweep s.yaml --replications 2 --out swept")
	for _, name := range []string{"s.yaml", "stays.csv"} {
		if err := os.Chmod(filepath.Join(in, name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	succeedsIn(t, in, "sweep s.yaml --replications 3 --out swept")
	if open := openCopies(t, filepath.Join(in, "swept")); len(open) > 0 {
		t.Errorf("others can still read %q", open)
	}
}
