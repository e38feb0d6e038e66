package archive

import (
	"bytes"
	"errors"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

func TestATableIsStoredOnlyUnderItsOwnHash(t *testing.T) {
	a, err := Open(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	table := []byte("id\n1\n")
	hash := stored.Hash(table)
	if err := a.PutTable(t.Context(), hash, 2, writeBytes(table[:2])); !errors.Is(err, ErrOtherContent) {
		t.Errorf("other content: %v", err)
	}
	if err := a.PutTable(t.Context(), "../run", 5, writeBytes(table)); err == nil {
		t.Error("a path was taken for a hash")
	}
	var got bytes.Buffer
	if err := a.GetTable(t.Context(), hash, &got); !isDamage(err) {
		t.Errorf("missing: %v", err)
	}
	if err := errors.Join(a.PutTable(t.Context(), hash, 5, writeBytes(table)), a.GetTable(t.Context(), hash, &got)); err != nil || got.String() != string(table) {
		t.Errorf("got %q, %v", &got, err)
	}
}
