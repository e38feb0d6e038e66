package sim_test

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

func ExampleRowsOf() {
	type person struct {
		Name string `col:"name" key:"yes"`
		Age  int    `col:"age" min:"0"`
	}
	people := sim.RowsOf(person{"Ada", 36}, person{"Alan", 41})
	for i, p := range people.All() {
		fmt.Println(i+1, "of", people.Len(), p.Name, p.Age)
	}
	// Output:
	// 1 of 2 Ada 36
	// 2 of 2 Alan 41
}
