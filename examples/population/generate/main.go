// Command generate writes a made-up population as a Parquet file: towns on a square of 300 km, whose
// people live in households and go to work or school, some of them in the next town.
package main

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"

	"github.com/parquet-go/parquet-go"
)

type resident struct {
	X         float64 `parquet:"x (m)"`
	Y         float64 `parquet:"y (m)"`
	Age       int32   `parquet:"age"`
	Household int64   `parquet:"household"`
	Work      int64   `parquet:"work"`
	Town      int32   `parquet:"town"`
}

const (
	side     = 300e3 // in metres
	townSize = 10_000
	// Each town has this many workplaces, of which the first are school classes.
	workplaces = 400
	classes    = 80
)

func main() {
	people := flag.Int("people", 20_000, "number of people")
	out := flag.String("out", "people.parquet", "file to write")
	seed := flag.Uint64("seed", 1, "seed of the random numbers")
	flag.Parse()
	if err := write(*out, *people, *seed); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf("wrote %d people to %s\n", *people, *out)
}

func write(name string, people int, seed uint64) error {
	if people < 1 {
		return fmt.Errorf("-people %d: use at least 1", people)
	}
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	table := parquet.NewGenericWriter[resident](file,
		parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(500_000))
	c := country{Rand: rand.New(rand.NewPCG(seed, 0)), towns: (people-1)/townSize + 1}
	for town := 0; town < c.towns && err == nil; town++ {
		_, err = table.Write(c.town(town, min(townSize, people-town*townSize)))
	}
	return errors.Join(err, table.Close(), file.Close())
}

type country struct {
	*rand.Rand
	towns int
	// households counts those so far.
	households int64
}

func (c *country) town(town, size int) (people []resident) {
	perRow := int(math.Ceil(math.Sqrt(float64(c.towns))))
	coordinate := func(square int) float64 {
		return (float64(square) + float64(c.Float64())) * side / float64(perRow)
	}
	for len(people) < size {
		c.households++
		r := resident{X: coordinate(town % perRow), Y: coordinate(town / perRow),
			Household: c.households, Town: int32(town)}
		for _, age := range c.ages() {
			r.Age = int32(age)
			r.Work = int64(c.work(town, age))
			people = append(people, r)
		}
	}
	return people[:size]
}

// ages draws a household: one or two adults, who may have children if they are under 55.
func (c *country) ages() []int {
	first := 20 + c.IntN(66)
	ages := []int{first}
	if c.Float64() < 0.7 {
		ages = append(ages, max(20, first-5+c.IntN(11)))
	}
	if first < 55 {
		for range c.IntN(3) {
			ages = append(ages, c.IntN(20))
		}
	}
	return ages
}

// work draws a class or a workplace, or -1 for none.
func (c *country) work(town, age int) int {
	switch {
	case age < 5 || age >= 65:
		return -1
	case age < 20:
		return town*workplaces + c.IntN(classes)
	case c.Float64() < 0.2:
		town = (town + 1) % c.towns
	}
	return town*workplaces + classes + c.IntN(workplaces-classes)
}
