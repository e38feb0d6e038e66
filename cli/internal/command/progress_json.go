package command

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/summary"
)

// progressRecord is a line of --progress-json that tells how far a run or sweep has come.
type progressRecord struct {
	// Done is the fraction that is done, from 0 to 1.
	Done float64 `json:"done"`
	// Text is the line that a terminal would show.
	Text   string  `json:"text"`
	Now    float64 `json:"now_s,omitempty"`
	End    float64 `json:"end_s,omitempty"`
	Events uint64  `json:"events,omitempty"`
	Runs   int     `json:"runs,omitempty"`
	Failed int     `json:"failed,omitempty"`
	Left   int     `json:"left,omitempty"`
	// Stretch is 0 at full detail.
	Stretch int `json:"stretch,omitempty"`
}

// addProgressJSON adds the flag that makes progress readable for programs.
func (c *Console) addProgressJSON(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.progressJSON, "progress-json", false,
		"print progress and notices on standard error as JSON lines, for programs")
	cmd.MarkFlagsMutuallyExclusive("progress-json", "no-progress")
}

// advise is Say for a line with a remedy, which a program may put in its own words.
func (p *progress) advise(line string, remedy diagnosis.Remedy) {
	if !p.json || remedy == (diagnosis.Remedy{}) {
		p.Say(line)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	notice := map[string]any{"notice": summary.Printable(line), "remedies": []diagnosis.Remedy{remedy}}
	_ = json.NewEncoder(p.w).Encode(notice) // as in encode
}

// encode prints an object with one key as a line.
func (p *progress) encode(key string, value any) {
	// Like all progress, it is dropped if nobody reads it.
	_ = json.NewEncoder(p.w).Encode(map[string]any{key: value})
}
