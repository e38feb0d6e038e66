package server

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/simnode/simnode/cluster/certs"
)

func TestFilesSavedOnWindowsInTheHomeDirectory(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	wide := func(text string) string {
		text, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
		check(err)
		return text
	}
	check(certs.Create(home, []string{"a"}, nil, nil))
	files := map[string]string{"t": "operate 0123456789abcdef\r\n", "k": "MDEyMzQ1Njc4OWFiY2RlZg==\r\n"}
	for _, name := range []string{certs.CAFile, "a.pem", "a-key.pem"} {
		data, err := os.ReadFile(filepath.Join(home, name))
		check(err)
		files[name] = string(data)
	}
	for name, text := range files {
		check(os.WriteFile(filepath.Join(home, name), []byte(wide(text)), 0o600))
	}
	c, err := configOf(t, map[string]string{"ca": "~/" + certs.CAFile, "cert": "~/a.pem", "key": "~/a-key.pem"}, environment("SIMNODE_TOKENS", "~/t"),
		wide("name: a\r\ngrace: 0\r\ndata: ~/node\r\ngossip_key_file: ~/k\r\n"))
	check(err)
	if c.Grace != 0 || c.Dir != home+"/node" || string(c.GossipKey) != "0123456789abcdef" || c.Tokens == nil || c.Certs == nil {
		t.Errorf("got %+v", c)
	}
}
