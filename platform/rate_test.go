package platform_test

import "testing"

func TestARateWorksBesideATemplateCalledLikeAUnit(t *testing.T) {
	r := scenarioOf(t, "end: 100 h\ntemplates: {s: {rules: [{rate: 4/h, do: count(n)}]}}\nplatforms: [{template: s}]").Run()
	r.Expect("n", 400, 80)
}
