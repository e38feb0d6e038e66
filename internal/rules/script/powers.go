package script

import "go.starlark.net/syntax"

// Powers says how a number is proportional to totals and to the length of the run. For a total that
// is divided by that length, Total is 1 and End is -1.
type Powers struct {
	Total, End int8
	// HasRate is set if a term of the number is such a quotient, or its inverse.
	HasRate bool
}

// combinedWith returns the powers of the result of an operation.
func (p Powers) combinedWith(op syntax.Token, q Powers) Powers {
	result := Powers{HasRate: p.HasRate || q.HasRate}
	switch op {
	case syntax.STAR:
		result.Total = p.Total + q.Total
		result.End = p.End + q.End
	case syntax.SLASH, syntax.SLASHSLASH:
		result.Total = p.Total - q.Total
		result.End = p.End - q.End
	case syntax.PLUS, syntax.MINUS:
		if p.Total == q.Total && p.End == q.End {
			result.Total = p.Total
			result.End = p.End
		}
	}
	result.HasRate = result.HasRate || (result.Total != 0 && result.End == -result.Total)
	return result
}
