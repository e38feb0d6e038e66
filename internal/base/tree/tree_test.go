package tree_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tree"
)

// sizes lists all numbers of members up to 300, and those around the next levels.
func sizes() []int {
	var list []int
	for members := 1; members <= 300; members++ {
		list = append(list, members)
	}
	return append(list, 585, 586, 4096)
}

// pathOf lists a member and its ancestors.
func pathOf(t *testing.T, members, member int) (path []int) {
	for shape := tree.Of(members); member >= 0; member = shape.Parent(member) {
		if path = append(path, member); len(path) > members {
			t.Fatalf("of %d members, %d is its own ancestor", members, member)
		}
	}
	return path
}

func TestEachMemberButTheLastIsTheChildOfItsParentAlone(t *testing.T) {
	for _, members := range sizes() {
		shape, parents := tree.Of(members), make([][]int, members)
		for member := range members {
			children := shape.Children(member)
			if len(children) > 8 {
				t.Fatalf("of %d members, %d has the children %v", members, member, children)
			}
			for i, child := range children {
				parents[child] = append(parents[child], member)
				if i > 0 && shape.Children(child) != nil && shape.Children(children[i-1]) == nil {
					t.Fatalf("of %d members, leaf %d comes before %d, which has children", members, children[i-1], child)
				}
			}
		}
		root := members - 1
		if shape.Parent(root) != -1 || parents[root] != nil {
			t.Fatalf("of %d members, the last has the parent %d, and is a child of %v", members, shape.Parent(root), parents[root])
		}
		for member, of := range parents[:root] {
			if !slices.Equal(of, []int{shape.Parent(member)}) {
				t.Fatalf("of %d members, %d has the parent %d, and is a child of %v", members, member, shape.Parent(member), of)
			}
		}
	}
}

func TestDepthIsLogarithmic(t *testing.T) {
	for _, members := range sizes() {
		want := 2
		for room := 1 + 8 + 64; room < members; room = 8*room + 1 {
			want++
		}
		if members <= 5 {
			want = 1
		}
		for member := range members {
			if path := pathOf(t, members, member); len(path)-1 > want || path[len(path)-1] != members-1 {
				t.Fatalf("of %d members, %d has the path %v, want at most %d steps to the last", members, member, path, want)
			}
		}
	}
}

func drawCounts(r *rand.Rand, members int) map[int]uint32 {
	counts := map[int]uint32{}
	for range r.IntN(min(2*members, 40)) {
		counts[r.IntN(members)] += 1 + r.Uint32N(1000)
	}
	return counts
}

func listOf(counts map[int]uint32) (list []tree.Count) {
	for _, member := range slices.Sorted(maps.Keys(counts)) {
		list = append(list, tree.Count{Member: member, Messages: counts[member]})
	}
	return list
}

func TestCountsAddUpLikeAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, members := range sizes() {
		a, b := drawCounts(r, members), drawCounts(r, members)
		want := maps.Clone(a)
		for member, n := range b {
			want[member] += n
		}
		first, second := slices.Grow(listOf(a), len(b)), listOf(b)
		got := tree.Add(first, second)
		if !slices.Equal(got, listOf(want)) {
			t.Fatalf("%v and %v make %v, want %v", first, second, got, listOf(want))
		}
		for member := range members {
			if n := tree.For(member, got); n != want[member] {
				t.Fatalf("member %d has %d in %v, want %d", member, n, got, want[member])
			}
		}
		if clear(got); !slices.Equal(first, listOf(a)) || !slices.Equal(second, listOf(b)) {
			t.Fatalf("the sum of %v and %v shares their memory", listOf(a), listOf(b))
		}
	}
}

func TestBelowKeepsTheCountsOfAMemberAndItsDescendants(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 1))
	for _, members := range sizes() {
		counts, want := listOf(drawCounts(r, members)), map[int][]tree.Count{}
		for _, c := range counts {
			for _, above := range pathOf(t, members, c.Member) {
				want[above] = append(want[above], c)
			}
		}
		for member := range members {
			if got := tree.Of(members).Below(member, counts); !slices.Equal(got, want[member]) {
				t.Fatalf("below %d of %d members: got %v, want %v", member, members, got, want[member])
			}
		}
	}
}
