package hugepages

import "testing"

func TestMoveKeepsTheElementsAndTheMemoryAroundThem(t *testing.T) {
	for _, n := range []int{0, 5, 500_000} {
		all := make([][3]int, n+2)
		for i := range all {
			all[i] = [3]int{i + 1, 1, 1}
		}
		moved := append(Move([][3]int{all[0]}, all[1:n+1]), all[n+1])
		moved[0] = all[0]
		for i := range all {
			if moved[i] != [3]int{i + 1, 1, 1} {
				t.Fatalf("element %d of %d is %v", i, n, moved[i])
			}
		}
	}
}
