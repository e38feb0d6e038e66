package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/simnode/simnode/internal/view"
)

type editingBackend struct{ Backend }

func (editingBackend) View(context.Context, string, view.Call) ([]byte, error) { return nil, nil }

func TestEveryCallOfTheEditorNeedsRoleOperate(t *testing.T) {
	const reader, operator = "reader-0123456789abcdefghij", "operator-0123456789abcdefghij"
	tokens, err := ParseTokens([]byte("read " + reader + "\noperate " + operator))
	if err != nil {
		t.Fatal(err)
	}
	editor := &Editor{Manual: http.NotFoundHandler()}
	handler := New(Config{Backend: editingBackend{}, Editor: editor, Access: Access{Tokens: tokens}}).Handler()
	for _, call := range []string{"file", "save", "versions", "version", "keep", "dismiss", "survey", "forms", "base", "terrain", "coverage", "rename", "run"} {
		for token, want := range map[string]int{"": 401, "wrong": 401, reader: 403, operator: 200} {
			r := httptest.NewRequest(viewMethod(call), "http://127.0.0.1/edit/"+call, nil)
			w := httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+token)
			handler.ServeHTTP(w, r)
			if w.Code != want {
				t.Errorf("%s with token %q: status %d, want %d", call, token, w.Code, want)
			}
		}
	}
}
