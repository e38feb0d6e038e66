package team

import "time"

// Study identifies the work of a job.
type Study struct {
	// Model is the name of the model. It is empty if nothing is known of the work.
	Model string `json:"model,omitempty"`
}

// History holds what finished jobs have measured.
type History struct {
	// Latest holds the last account of each model.
	Latest map[string]Account `json:"latest,omitempty"`
}

// With returns the history after a job of a study has run to its end.
func (h History) With(s Study, a Account) History {
	if s.Model == "" || a.Delayed {
		return h
	}
	latest := map[string]Account{}
	for model, account := range h.Latest {
		latest[model] = account
	}
	latest[s.Model] = a
	return History{Latest: latest}
}

// Prediction says how long the rest of a job takes. The zero value knows nothing.
type Prediction struct {
	// Left returns the wall time on a number of nodes. It is nil if that is unknown.
	Left func(nodes int) time.Duration
	// Pays is the number of nodes beyond which more do not pay, or 0 if that is unknown.
	Pays int
}

// Predict returns the prediction for a job, which may have a pace.
func (h History) Predict(j *Job, pace float64) Prediction {
	last, ok := h.Latest[j.Study.Model]
	if !ok || pace > 0 {
		return Prediction{}
	}
	work := time.Duration(max(last.NodeMillis-j.Account.NodeMillis, 0)) * time.Millisecond
	return Prediction{Left: func(nodes int) time.Duration { return work / time.Duration(nodes) }}
}
