package nodeloop

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
)

// limitedLinks is a Host whose links accept a limited number of payloads for each node.
type limitedLinks struct {
	quietHost
	room map[string]int
	got  map[string][]string
	// boot holds the boot ID at the other end of each link.
	boot map[string]string
}

// Boot implements Links.
func (l *limitedLinks) Boot(of string) string { return l.boot[of] }

// Send implements Links.
func (l *limitedLinks) Send(to string, payload []byte) error {
	if to == "gone" {
		return errors.New("no such node")
	}
	if l.room[to] == 0 {
		return fmt.Errorf("test: %w", link.ErrFull)
	}
	l.room[to]--
	m, err := control.Parse(payload[1:])
	if err != nil {
		return err
	}
	l.got[to] = append(l.got[to], fmt.Sprint(m.(*control.Batch).Number))
	return nil
}

// Messages for a full link are queued, and later sent once and in order. They do not delay messages
// for other nodes.
func TestLoopKeepsOrderOverFullLinks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := &limitedLinks{room: map[string]int{}, got: map[string][]string{}}
		loop := New(Config{Self: "a", Host: l})
		sent := map[string][]string{}
		names := []string{"b", "c", "gone"}
		for i := range rapid.IntRange(1, 60).Draw(t, "steps") {
			switch to := rapid.SampledFrom(names).Draw(t, "to"); rapid.IntRange(0, 2).Draw(t, "what") {
			case 0:
				l.room[to] += rapid.IntRange(0, 3).Draw(t, "room")
			case 1:
				loop.Turn(0, &Inbox{})
			default:
				sent[to] = append(sent[to], fmt.Sprint(i))
				loop.send(control.Send{To: to, Message: &control.Batch{Number: uint64(i), Data: make([]byte, 10)}})
			}
			for _, to := range names[:2] {
				if got := l.got[to]; len(got) > len(sent[to]) || !slices.Equal(got, sent[to][:len(got)]) {
					t.Fatalf("%s got %v of %v", to, got, sent[to])
				}
			}
		}
		l.room["b"], l.room["c"] = 100, 100
		loop.Turn(0, &Inbox{})
		for _, to := range names[:2] {
			if !slices.Equal(l.got[to], sent[to]) {
				t.Fatalf("%s got %v of %v", to, l.got[to], sent[to])
			}
		}
		if loop.outbox.Bytes() != 0 || len(loop.outbox.queued) > 0 || len(loop.outbox.lanes) > 0 {
			t.Fatalf("%d bytes for %v are left", loop.outbox.Bytes(), loop.outbox.lanes)
		}
	})
}

// A message addressed to a boot ID waits until the link is connected to that process. It does not
// delay messages without a boot ID.
func TestLoopWaitsForAddressedBootID(t *testing.T) {
	l := &limitedLinks{room: map[string]int{"b": 10}, got: map[string][]string{}, boot: map[string]string{}}
	loop := New(Config{Self: "a", Host: l})
	send := func(boot string, number uint64) {
		loop.send(control.Send{To: "b", Boot: boot, Message: &control.Batch{Number: number}})
	}
	for _, at := range []struct {
		boot string
		want []string
	}{{"", []string{"9"}}, {"old", []string{"9"}}, {"new", []string{"9", "1", "2"}}} {
		l.boot["b"] = at.boot
		if at.boot == "" {
			send("new", 1)
			send("new", 2)
			send("", 9)
		}
		loop.Turn(0, &Inbox{})
		if !slices.Equal(l.got["b"], at.want) {
			t.Fatalf("with process %q at the other end it got %v, want %v", at.boot, l.got["b"], at.want)
		}
	}
	send("new", 3)
	if !slices.Equal(l.got["b"], []string{"9", "1", "2", "3"}) || loop.outbox.Bytes() != 0 {
		t.Fatalf("got %v, %d bytes are left", l.got["b"], loop.outbox.Bytes())
	}
}
