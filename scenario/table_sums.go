package scenario

import "math"

// This file notices the numbers of a column that sum up others.

const (
	// manyNumbers is the number of rows whose sum or mean is hardly ever matched by chance.
	manyNumbers = 8
	// exactly is the relative error of a sum of numbers that have all their digits.
	exactly = 1e-6
	// roughly is the relative error of a sum of numbers that were rounded when they were saved.
	roughly = 0.005
	// loosely is the relative error of a mean that was rounded to two digits.
	loosely = 0.05
)

// numberRun describes consecutive numbers of a column.
type numberRun struct {
	sum, largest float64
	count        int
	// nonZero counts the numbers other than 0.
	nonZero int
}

func (r *numberRun) add(x float64) {
	r.sum += x
	r.count++
	if x != 0 {
		r.nonZero++
	}
	if x > r.largest {
		r.largest = x
	}
}

// equals reports whether x is the sum of at least two numbers of the run.
func (r *numberRun) equals(x, tolerance float64) bool {
	return x > r.largest && math.Abs(x-r.sum) < x*tolerance
}

// addsUpTo reports whether x is the sum of the run, and is not also a likely next number of the
// series. For example, 3 is likely after 1, 2, and so is 30 after 5, 10, 15, and so is each number
// of a series that doubles.
func (r *numberRun) addsUpTo(x, tolerance float64) bool {
	return r.equals(x, tolerance) && (x > 2*r.largest || (r.nonZero >= manyNumbers && x < 2*r.largest))
}

// totalFinder follows the numbers of a column, and notices those that sum up earlier ones.
type totalFinder struct {
	// all holds the numbers so far, and above those before the latest.
	all, above numberRun
	// group holds the numbers since the last sum.
	group numberRun
	// below holds the numbers after the first.
	below         numberRun
	first, latest float64
	// summed counts the numbers other than 0 that sums have covered.
	summed int
}

// add reports whether x is the sum of all numbers so far, or of those since the last sum.
func (f *totalFinder) add(x float64) (isSum bool) {
	isSum = f.group.addsUpTo(x, exactly) || f.all.addsUpTo(x, exactly)
	if f.all.count == 0 {
		f.first = x
	} else {
		f.below.add(x)
	}
	f.above = f.all
	f.latest = x
	f.all.add(x)
	if isSum {
		f.summed += f.group.nonZero
	}
	// A subtotal that could be a coincidence must not hide those of the later groups.
	if isSum || f.group.equals(x, exactly) {
		f.group = numberRun{}
	} else {
		f.group.add(x)
	}
	return isSum
}

// hasSums reports whether the sums that add has reported are too many for a coincidence.
func (f *totalFinder) hasSums() bool { return f.summed >= manyNumbers }

func (f *totalFinder) startsWithSum() bool {
	return f.below.nonZero >= manyNumbers && f.below.addsUpTo(f.first, exactly)
}

func (f *totalFinder) endsWithSum() bool { return f.above.addsUpTo(f.latest, roughly) }

func (f *totalFinder) endsWithMean() bool {
	return f.above.count >= manyNumbers && f.endsNearMean(exactly)
}

func (f *totalFinder) endsNearMean(tolerance float64) bool {
	return f.latest < f.above.largest && math.Abs(f.latest-f.above.sum/float64(f.above.count)) < f.latest*tolerance
}
