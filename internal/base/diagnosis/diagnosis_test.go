package diagnosis

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"testing"
)

func TestADiagnosisOutlastsWrappingAndTheWayFromAPod(t *testing.T) {
	again, port := StartOver.As("try again"), OtherPort.As("move").With("80")
	inner := NoCheckpoint.Wrap(fmt.Errorf("%w: %w", io.EOF, again))
	err := TooManyStarts.Wrap(errors.Join(inner, port, again))
	text, d := Cut(err.Error() + Of(err).Line() + "\n")
	want := Diagnosis{Cause: TooManyStarts, Remedies: []Remedy{again, port}}
	if text != err.Error() || !reflect.DeepEqual(d, want) || !errors.Is(err, io.EOF) {
		t.Errorf("got %q and %+v", text, d)
	}
	if got := d.Reword(text, func(r Remedy) string { return r.Detail }); got != "EOF: try again\n80\ntry again" {
		t.Errorf("reworded as %q", got)
	}
}

func TestAMessageWithoutAValidLineIsAllText(t *testing.T) {
	for _, message := range []string{"", "plain", "a\ndiagnosis: flu", "a" + lastLine + `{"cause":"x"`} {
		if text, d := Cut(message); text != message || d.Line() != "" {
			t.Errorf("%q gives %q and %+v", message, text, d)
		}
	}
}
