package api

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
)

// keeper has one table once it has been given its content.
type keeper struct {
	ClusterBackend
	content atomic.Value
}

func (k *keeper) HasTable(context.Context, string) (bool, error) { return k.content.Load() != nil, nil }

func (k *keeper) PutTable(_ context.Context, _ string, _ int64, content io.Reader) error {
	data, err := io.ReadAll(content)
	if err == nil {
		k.content.Store(string(data))
	}
	return err
}

//simnode:race
func TestTablesAreSentOnceAndOnlyByOperators(t *testing.T) {
	k, hash, table := &keeper{}, strings.Repeat("a", 64), strings.Repeat("row\n", maxBody)
	_, address := serve(t, Config{Backend: newFake(), Cluster: k, Access: Access{Tokens: testTokens(t)}})
	for _, c := range []struct {
		method, hash, body, token string
		code                      int
	}{
		{"PUT", hash, "x", readToken, 403}, {"GET", hash, "", readToken, 403}, {"PUT", hash, "x", "wrong", 401},
		{"PUT", "..%2frun", "x", operateToken, 400}, {"PUT", hash, "", operateToken, 400},
	} {
		if code, text, _ := ask(t, c.method, "http://"+address+pathTables+c.hash, c.body, "Authorization", "Bearer "+c.token); code != c.code {
			t.Errorf("%+v: %d %s", c, code, text)
		}
	}
	client, err := NewClient(ClientOptions{Address: address, Token: operateToken})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	unreadable, sent := errors.New("unreadable"), 0
	if err := client.PutTable(t.Context(), hash, 9, func(io.Writer) error { return unreadable }); !errors.Is(err, unreadable) {
		t.Errorf("got %v", err)
	}
	for range 2 {
		err := client.PutTable(t.Context(), hash, int64(len(table)), func(w io.Writer) error {
			sent++
			_, err := io.WriteString(w, table)
			return err
		})
		if err != nil || sent != 1 || k.content.Load() != table {
			t.Errorf("sent %d times: %v", sent, err)
		}
	}
}
