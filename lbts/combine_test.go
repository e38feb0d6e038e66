package lbts

import (
	"reflect"
	"testing"
)

func TestCombinedReportsKeepTheLastBatchAndTheLeastTime(t *testing.T) {
	got := Combine([]Report{
		{Region: 1, Next: 10, Sent: []Sent{{7, 1, 20}, {5, 1, 40}, {6, 1, 25}}, Received: []Received{{5, 3}, {6, 1}}},
		{Region: 0, Next: 11},
	}, []Report{
		{Region: 2, Next: 13},
		{Region: 1, Next: 12, Sent: []Sent{{8, 1, 50}, {5, 2, 30}, {7, 3, 35}}, Received: []Received{{7, 2}, {5, 4}}},
	})
	want := []Report{
		{Region: 0, Next: 11},
		{Region: 1, Next: 12, Sent: []Sent{{5, 2, 30}, {6, 1, 25}, {7, 3, 20}, {8, 1, 50}}, Received: []Received{{5, 4}, {6, 1}, {7, 2}}},
		{Region: 2, Next: 13},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
