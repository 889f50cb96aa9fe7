package slotplan

import "slices"

// quotaRequest describes a node or a zone to apportion.
type quotaRequest struct {
	weight int
	have   int // units that it has already
	limit  int // the most units that it can hold
}

// apportion divides total units by weight (the largest remainder method). Each request gets its
// exact share rounded down or up, within its limit; the excess goes to the others. Requests that
// already have more than the floor are rounded up first, since they would have to give a unit away.
func apportion(total int, reqs []quotaRequest) []int {
	out := make([]int, len(reqs))
	open := make([]int, 0, len(reqs))
	for i := range reqs {
		open = append(open, i)
	}
	for {
		rest, weight := total, 0
		for _, n := range out {
			rest -= n
		}
		for _, i := range open {
			weight += reqs[i].weight
		}
		full := func(i int) bool { return rest*reqs[i].weight >= reqs[i].limit*weight }
		if !slices.ContainsFunc(open, full) {
			roundShares(rest, weight, reqs, open, out)
			return out
		}
		open = slices.DeleteFunc(open, func(i int) bool {
			if !full(i) {
				return false
			}
			out[i] = reqs[i].limit
			return true
		})
	}
}

// roundShares divides rest among the open requests, none of which reaches its limit.
func roundShares(rest, weight int, reqs []quotaRequest, open, out []int) {
	left := rest
	for _, i := range open {
		out[i] = rest * reqs[i].weight / weight
		left -= out[i]
	}
	fraction := func(i int) int { return rest * reqs[i].weight % weight }
	slices.SortStableFunc(open, func(i, j int) int {
		fi, fj := fraction(i), fraction(j)
		hi, hj := fi > 0 && reqs[i].have > out[i], fj > 0 && reqs[j].have > out[j]
		switch {
		case hi && !hj:
			return -1
		case hj && !hi:
			return 1
		}
		return fj - fi
	})
	for _, i := range open[:min(left, len(open))] {
		out[i]++
	}
}
