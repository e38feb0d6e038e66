package dis

import (
	"bytes"
	"encoding/hex"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// disco returns the messages of testdata/disco.txt by name. Each has its PDU as the value "PDU".
func disco(t testing.TB) map[string]Values {
	text, err := os.ReadFile("testdata/disco.txt")
	must(t, err)
	messages := map[string]Values{}
	for _, paragraph := range strings.Split(string(text), "\n\n")[1:] {
		lines, v := strings.Fields(paragraph), Values{}
		for _, line := range lines[1:] {
			name, digits, _ := strings.Cut(line, "=")
			v[name], err = hex.DecodeString(digits)
			must(t, err)
		}
		messages[lines[0]] = v
	}
	return messages
}

func expectValues(t *testing.T, got, want Values) {
	t.Helper()
	for name := range want {
		if name != "PDU" && !bytes.Equal(got[name], want[name]) {
			t.Errorf("%s is %x, want %x", name, got[name], want[name])
		}
	}
}

func TestPlatformsHaveTheBytesOfDiscoWithEachAlgorithm(t *testing.T) {
	for _, digit := range "123456789" {
		v := disco(t)["algorithm"+string(digit)]
		pdu, _, err := decode(v["PDU"])
		must(t, err)
		expectValues(t, pdu.attributes(), v)
		object, err := entityState{}.withAttributes(v)
		must(t, err)
		got, _ := object.reckon(10)
		want, _ := pdu.reckon(10)
		if got != want || object.ID != pdu.ID || object.Type != pdu.Type || object.Force != pdu.Force {
			t.Errorf("the object is %+v, and its PDU %+v", object, pdu)
		}
	}
}

// Disco's ship leaves these fields at zero.
func TestSpatialHasTheOrderOfTheStandard(t *testing.T) {
	s := entityState{
		Algorithm: rvw, Location: sim.Vec{X: 1 << 23}, Appearance: frozen | destroyed,
		Orientation: vec32{X: 1}, Velocity: vec32{X: 2}, Acceleration: vec32{X: 4}, Spin: vec32{X: 8},
	}
	const zeros = "0000000000000000"
	spatial, _ := hex.DecodeString("0400000000000000" + "4160000000000000" + zeros + zeros + "01000000" +
		"3f800000" + zeros + "40000000" + zeros + "40800000" + zeros + "41000000" + zeros)
	want := Values{"Spatial": spatial, "DamageState": {0, 0, 0, 3}}
	expectValues(t, s.attributes(), want)
	if back, err := (entityState{}).withAttributes(want); err != nil || back != s {
		t.Errorf("read %+v: %v", back, err)
	}
}

func TestShotsHaveTheBytesOfDisco(t *testing.T) {
	for name, class := range map[string]string{"fire": fireClass, "detonation": detonationClass} {
		v := disco(t)[name]
		pdu, _, err := decodeEvent(v["PDU"])
		must(t, err)
		s, err := shotOf(class, v)
		if err != nil || s.event != 7 || s != pdu.shot || s.munition.String() != "2.6.222.1.1.0.0" {
			t.Errorf("%s is %+v, and its PDU %+v: %v", class, s, pdu.shot, err)
		}
		_, parameters := s.parameters("HLAobject5", "")
		v["EventIdentifier"] = []byte("\x00\x07HLAobject5\x00") // Disco names no object there
		expectValues(t, parameters, v)

		theirs := spec{version: 6, exercise: 1, site: 17, application: 23}
		v["PDU"][9] = byte(len(v["PDU"])) // Disco's Fire says 90
		if got := theirs.encodeShot(s, pdu.From, pdu.To, clockTime{}.wall()); !bytes.Equal(got, v["PDU"]) {
			t.Errorf("the PDU is\n%x, want\n%x", got, v["PDU"])
		}
	}
}

func TestTheOrdersOfDiscoAreRead(t *testing.T) {
	for verb, class := range map[string]string{"start": startClass, "freeze": stopClass, "stop": stopClass} {
		v := disco(t)[verb]
		pdu, _, err := decodeEvent(v["PDU"])
		must(t, err)
		if o, err := orderOf(class, v); err != nil || o != pdu.order || o.verb() != verb {
			t.Errorf("%s is %+v, and its PDU %+v: %v", verb, o, pdu.order, err)
		}
	}
}

func FuzzRPRValue(f *testing.F) {
	for _, v := range disco(f) {
		for name, value := range v {
			f.Add(name, value)
			f.Add(name, value[:len(value)-1])
		}
	}
	f.Fuzz(func(t *testing.T, name string, value []byte) {
		v := Values{name: value}
		_, _ = orderOf(stopClass, v)
		if s, err := shotOf(detonationClass, v); err == nil && !(s.location.Length() <= farthest) {
			t.Errorf("a shot at %v is accepted", s.location)
		}
		s, err := bandit(1).withAttributes(v)
		if at, _ := s.reckon(10); err == nil && !(at.Length() < math.Inf(1)) {
			t.Errorf("an object that goes to %v is accepted", at)
		}
	})
}
