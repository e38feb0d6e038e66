package client

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/summary"
)

func TestKeptTablesReplaceThoseOfAnEarlierSweep(t *testing.T) {
	store, arriving, out := t.TempDir(), t.TempDir(), t.TempDir()
	key := dataset.Key("tables/cases", 1, 2)
	for name, dir := range map[string]string{
		key: store, summary.File: store, "ledger/tables/0.table": store,
		dataset.Key("tables/cases", 7, 0): out,
	} {
		path, err := dataset.Prepare(dir, name)
		if err := errors.Join(err, os.WriteFile(path, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var stream bytes.Buffer
	if err := SendResults(t.Context(), store, nil, &stream); err != nil {
		t.Fatal(err)
	}
	names, err := unpackResults(&stream, arriving)
	_, undelivered := written.Deliver(arriving, out)
	if err := errors.Join(err, undelivered); err != nil {
		t.Fatal(err)
	}
	if got := dataset.Keys(out); !slices.Equal(got, []string{key}) || len(names) != 2 {
		t.Errorf("got the tables %q from the files %q, want %s and the summary", got, names, key)
	}
}
