package diagnosis

import (
	"encoding/json"
	"strings"
)

// lastLine begins the line that takes a diagnosis from a pod to its client.
const lastLine = "\ndiagnosis: "

// Line returns what a pod appends to the text of a message, or "" if there is nothing to say.
func (d Diagnosis) Line() string {
	if d.IsZero() {
		return ""
	}
	data, _ := json.Marshal(d) // strings cannot fail
	return lastLine + string(data)
}

// Cut splits a message into its text and the diagnosis of its Line. A message without a valid
// line, such as that of an earlier release, is all text.
func Cut(message string) (text string, d Diagnosis) {
	at := strings.LastIndex(message, lastLine)
	if at < 0 || json.Unmarshal([]byte(message[at+len(lastLine):]), &d) != nil {
		return message, Diagnosis{}
	}
	return message[:at], d
}
