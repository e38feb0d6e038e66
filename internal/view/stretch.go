package view

import (
	"context"

	"github.com/simnode/simnode/internal/live/stretched"
)

// maxShades is how many stretched spans the timeline and the plots tell apart.
const maxShades = 300

// stretchAnswer is the answer to "stretch". web/src/stretch/answer.ts mirrors it.
type stretchAnswer struct {
	// Possible is false if no later answer can differ, because nothing may stretch.
	Possible bool `json:"possible"`
	// Factor is the stretch at the time shown.
	Factor int `json:"factor"`
	// Account covers the run as far as it has come, and is absent if nothing has stretched. Spans
	// that touch are joined, and so are close ones beyond maxShades.
	Account *stretched.Account `json:"account,omitempty"`
}

func (v *Viewer) stretch(ctx context.Context, d *description) (*stretchAnswer, error) {
	at, st, err := v.where(ctx)
	if err != nil {
		return nil, err
	}
	until := max(st.Now, at.time)
	if until < d.prog.End {
		until = until.Add(1) // the present instant has its factor too
	}
	answer := &stretchAnswer{Possible: d.prog.Declared().Stretch.Most() > 1}
	account := stretched.Of(d.prog, until)
	if f := v.source.recording; f != nil {
		answer.Possible, account = f.Stretch != nil, f.Stretch
	}
	answer.Factor = account.At(at.time)
	if account != nil {
		answer.Account = new(*account)
		answer.Account.Spans = account.Joined(maxShades)
	}
	return answer, nil
}
