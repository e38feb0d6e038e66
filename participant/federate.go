package participant

import "strings"

// Federate is a member of a federation in which a participant represents the run.
type Federate struct {
	Name        string `json:"name"`
	Type        string `json:"type"`
	Regulating  bool   `json:"regulating"`
	Constrained bool   `json:"constrained"`
	// Time and Lookahead are texts, since each federation has its own kind of time.
	Time      string `json:"time"`
	Lookahead string `json:"lookahead"`
	// Request describes the advance that it has asked for and not been granted.
	Request string `json:"request"`
	// WaitsFor names the federates that keep the request from being granted.
	WaitsFor []string `json:"waits_for,omitempty"`
}

// Limits of Abridge, under which a list fits into a request however JSON escapes it.
const (
	maxShown     = 1024
	maxShownSize = 128 << 10
	maxShownText = 128
	maxShownWait = 8
)

// Abridge returns a copy of federates as they are shown: at most 1,024 with 128 KiB of text, 128
// bytes a text and 8 names in WaitsFor. An ellipsis stands for what is left out.
func Abridge(federates []Federate) []Federate {
	const more = "…"
	list, size := []Federate{}, 0
	clip := func(text string) string {
		if text = strings.ToValidUTF8(text, "?"); len(text) > maxShownText {
			text = strings.ToValidUTF8(text[:maxShownText-len(more)], "") + more
		}
		size += len(text)
		return text
	}
	for i, f := range federates {
		var names []string
		for _, name := range f.WaitsFor[:min(len(f.WaitsFor), maxShownWait)] {
			names = append(names, clip(name))
		}
		if len(f.WaitsFor) > maxShownWait {
			names = append(names, more)
		}
		f.Name = clip(f.Name)
		f.Type = clip(f.Type)
		f.WaitsFor = names
		f.Time = clip(f.Time)
		f.Lookahead = clip(f.Lookahead)
		f.Request = clip(f.Request)
		if i == maxShown || size > maxShownSize {
			return append(list, Federate{Name: more})
		}
		list = append(list, f)
	}
	return list
}
