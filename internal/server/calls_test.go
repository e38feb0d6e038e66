package server

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

func FuzzPeersHear(f *testing.F) {
	f.Add(true, []byte(`{"id":1,"ask":"file"}`+"\n"+`{"job":"job-1","name":"../x","offset":-1}`))
	f.Add(true, []byte(`{"id":1,"ask":"logs"}`+"\n"+`{"after":9,"last":-1}`))
	f.Add(false, []byte(`{"id":1}`+"\n"+`"AAAA"`))
	f.Add(true, []byte(strings.Repeat("[", 5000)))
	f.Fuzz(func(t *testing.T, asks bool, data []byte) {
		n := &Node{logLines: newLogBuffer(), store: store{dir: t.TempDir()}, config: Config{Name: "a"}}
		n.bundleFiles.dir = n.store.dir
		lose := func(string, []byte) error { return nil }
		p := calls.NewPeers(t.Context(), "a", lose, slog.New(slog.DiscardHandler))
		n.logLines.serveCalls(p)
		n.bundleFiles.serveCalls(p)
		n.stuckReport.serveCalls(p)
		askResult.Serve(p, n.serveResult)
		askFile.Serve(p, n.serveFile)
		kind := nodeloop.KindAnswer
		if asks {
			kind = nodeloop.KindQuestion
		}
		_ = p.Receive("b", kind, data)
		p.Wait()
	})
}
