package command

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
)

func TestACheckpointSaysHowManyCopiesItHas(t *testing.T) {
	for _, x := range []struct {
		copies     *api.Copies
		text, json string
	}{
		{nil, "0 entities", `"archived":false}`},
		{&api.Copies{}, "no complete copy within reach", `"copies":0}`},
		{&api.Copies{Count: 1, Holders: []string{"a"}}, "1 copy (a)", `"copies":1,"holders":["a"]}`},
		{&api.Copies{Count: 2, Holders: strings.Split("abcdefghij", "")}, "2 copies (a, b, c, d, e, f, g, h and 2 more)", `"j"]}`},
	} {
		c := &api.CheckpointStatus{Copies: x.copies}
		data, err := json.Marshal(newSavedJSON(c))
		if text := checkpointText(c); err != nil || !strings.HasSuffix(text, x.text) || !strings.HasSuffix(string(data), x.json) {
			t.Errorf("%+v: %s, %s, %v", x.copies, text, data, err)
		}
	}
}
