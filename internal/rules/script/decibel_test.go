package script

import (
	"math"
	"strings"
	"testing"
)

func TestDecibelsComputeAsEngineersDo(t *testing.T) {
	for text, want := range map[string]float64{
		"(30 dB + 3 dBi) / (1 dB)":                     33,
		"(2 * 30 dBi - 0.1 dB/km * 50 km) / (1 dB)":    55,
		"(-110 dBm + a * 1 dB) / (1 dBm)":              -108,
		"(3 dB + 60 dBW) / (1 dBW)":                    63,
		"(60 dBW - 30 dBm) / (1 dB)":                   60,
		"max(1 W, 60 dBW) / (1 MW)":                    1,
		"max(0 dBm, a * 50 mW) / (1 dBm)":              20,
		"max(0 m2, -10 dBsm) / (1 m2)":                 0.1,
		"max(0 W, 10 * log10(a) * 1 dBW) / (1 W)":      2,
		"1 if 29 dBm < 1 W and 1 W < 31 dBm else 0":    1,
		"1 if 0 dBm < 0 dBW and -3 dB < 0 else 0":      1,
		"pow(10, 20 dB / (10 dB))":                     100,
		"normal(10 dBsm, 0 dB) / (1 dBsm)":             10,
		"1.380649e-23 J/K * 1e23 K * 1 Hz / (1000 mW)": 1.380649,
	} {
		v := variables{A: 2}
		if problems := run("out = "+text, &v); problems != nil || math.Abs(v.Out-want) > 1e-12 {
			t.Errorf("%s gives %v, not %v: %v", text, v.Out, want, problems)
		}
	}
}

func TestDecibelsAreNoFactors(t *testing.T) {
	for text, want := range map[string]string{
		"30 dBm + 30 dBm":          "has no meaning",
		"30 dBm + 1 W":             "has no meaning",
		"30 dBm + 3":               "has no meaning",
		"3 dB - 30 dBm":            "has no meaning",
		"30 dBm - 3 dBsm":          "has no meaning",
		"2 * 30 dBm":               "has no meaning",
		"60 dBW / 30 dBW":          "has no meaning",
		"1 MW * 30 dB":             "has no meaning",
		"1 MW / 3 dB":              "has no meaning",
		"3 dB * 3 dB":              "has no meaning",
		"1 MW + 3 dB":              "expected a power, not a ratio in decibels",
		"1 if 3 dB > 2 else 0":     `give it a unit, as in "3 dB"`,
		"sqrt(4 dBW)":              "has no square root",
		"pow(4 dBW, 2)":            "can only be raised",
		"normal(60 dBW, 1 kW)":     "expected a ratio in decibels",
		"max(0 dBm, -a * 1 W)":     "not a number",
		"3 db":                     `did you mean "dB"`,
		"3 dBd":                    "decibels are written",
		"3 dBW/Hz":                 "decibels are written",
		"1 if 1 dBsm > 1 W else 0": "expected a level in dBsm, not a power",
	} {
		if got := strings.Join(run("x = "+text+"\nif x == x: out = 1", &variables{A: 2}), "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
