//go:build unix

package secret_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/formats/secret"
)

func newHome(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", "")
}

//simnode:race
func TestServersThatStartTogetherShareOnePrivateToken(t *testing.T) {
	newHome(t)
	if token, err := secret.ReadToken(); token != "" || err != nil {
		t.Fatalf("before any server: %q, %v", token, err)
	}
	tokens := make([]string, 8)
	var servers sync.WaitGroup
	for i := range tokens {
		servers.Go(func() { tokens[i], _ = secret.ServerToken() })
	}
	servers.Wait()
	stored, err := secret.ReadToken()
	for _, token := range tokens {
		if token == "" || token != stored {
			t.Errorf("a server has %q, and clients %q, %v", token, stored, err)
		}
	}
	files, _ := filepath.Glob(filepath.Join(filepath.Dir(secret.TokenFile()), "*"))
	if info, err := os.Stat(secret.TokenFile()); err != nil || info.Mode() != 0o600 || len(files) != 1 {
		t.Errorf("files %q: %v, %v", files, info, err)
	}
}

func TestAnOpenOrEmptyTokenFileIsRefused(t *testing.T) {
	for _, c := range []struct {
		text string
		mode os.FileMode
		want string
	}{
		{"0123456789abcdef", 0o640, "open to other users"},
		{"0123456789abcdef", 0o602, "open to other users"},
		{"", 0o600, "holds no token"},
		{"short\n", 0o600, "holds no token"},
		{"\ufeff0123456789abcdef\r\n", 0o400, ""},
	} {
		newHome(t)
		if _, err := secret.ServerToken(); err != nil {
			t.Fatal(err)
		}
		_ = os.WriteFile(secret.TokenFile(), []byte(c.text), 0)
		_ = os.Chmod(secret.TokenFile(), c.mode)
		token, err := secret.ServerToken()
		if c.want == "" && token != "0123456789abcdef" {
			t.Errorf("%q: %q, %v", c.text, token, err)
		}
		if c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%q with mode %04o: %q, %v", c.text, c.mode, token, err)
		}
	}
}

func TestWithoutAHomeEachServerHasItsOwnToken(t *testing.T) {
	for _, home := range []string{"", "/dev/null"} {
		newHome(t)
		t.Setenv("HOME", home)
		first, err := secret.ServerToken()
		second, _ := secret.ServerToken()
		if err != nil || len(first) < 16 || first == second {
			t.Errorf("HOME=%s: %q, %q, %v", home, first, second, err)
		}
	}
}

func TestWithFixedModesEachServerHasItsOwnToken(t *testing.T) {
	for _, mode := range []os.FileMode{0o777, 0o755, 0o770, 0o644} {
		newHome(t)
		first, err := secret.ServerTokenWithMode(mode)
		files, _ := os.ReadDir(filepath.Dir(secret.TokenFile()))
		if err != nil || len(first) < 16 || len(files) > 0 || secret.HasToken() {
			t.Errorf("mode %04o: %q, %v, and the files %v", mode, first, err, files)
		}
		const exposed = "0123456789abcdef" // release 1.4 leaves such a file
		if err := errors.Join(os.WriteFile(secret.TokenFile(), []byte(exposed), 0), os.Chmod(secret.TokenFile(), mode)); err != nil {
			t.Fatal(err)
		}
		if second, err := secret.ServerTokenWithMode(mode); err != nil || second == first || second == exposed {
			t.Errorf("mode %04o, with a file: %q, %v", mode, second, err)
		}
	}
}

func TestAFileCanBeConcealedAndAPipeCannot(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	from, pipe, noPipe := os.Pipe()
	if err := errors.Join(err, noPipe, file.Chmod(0o644)); err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	defer from.Close()
	defer pipe.Close()
	if !secret.Conceal(file) || secret.CheckPrivate(file.Name()) != nil {
		t.Error("the file is not private")
	}
	if secret.Conceal(pipe) || secret.Conceal(new(strings.Builder)) || secret.Conceal((*os.File)(nil)) {
		t.Error("what may lead anywhere counts as private")
	}
}

func TestACopyIsNoEasierToReadThanItsSources(t *testing.T) {
	for name, c := range map[string]struct {
		file, dir, want os.FileMode
		// out is the directory of the copy. The source is in/table.
		out   string
		bytes int64
	}{
		"public":                   {0o644, 0o755, 0o666, ".", 1},
		"private":                  {0o600, 0o755, 0o600, ".", 1},
		"for the group":            {0o640, 0o755, 0o660, ".", 1},
		"for all but the group":    {0o604, 0o755, 0o600, ".", 1},
		"in a private directory":   {0o644, 0o700, 0o600, ".", 1},
		"in the group's":           {0o644, 0o750, 0o660, ".", 1},
		"in the same directory":    {0o644, 0o700, 0o666, "in", 1},
		"another of the same name": {0o644, 0o755, 0o600, ".", 2},
	} {
		root := t.TempDir()
		table, link := filepath.Join(root, "in", "table"), filepath.Join(root, "link")
		err := errors.Join(os.Mkdir(filepath.Dir(table), 0o700), os.WriteFile(table, []byte("x"), 0o600), os.Symlink(table, link),
			os.Chmod(table, c.file), os.Chmod(filepath.Dir(table), c.dir))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{table, link} {
			if got := secret.CopyMode(filepath.Join(root, c.out), secret.Source{Path: path, Bytes: c.bytes}); got != c.want {
				t.Errorf("%s, as %s: %04o, want %04o", name, filepath.Base(path), got, c.want)
			}
		}
		if got := secret.CopyMode(root, secret.Source{Path: table + "-gone"}); got != secret.Private {
			t.Errorf("a missing source: %04o", got)
		}
	}
}
