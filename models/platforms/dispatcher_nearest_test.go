package platforms_test

import "testing"

func TestTheNearestResponderIsThatOfAFullSearch(t *testing.T) {
	compareWithPlainCost(t, "it.distance")
}
