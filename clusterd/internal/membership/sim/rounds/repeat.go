package rounds

import "math"

// Figure holds the statistics of one quantity over many runs.
type Figure struct {
	Mean, SD, Max float64
}

// Summary holds the statistics of many runs.
type Summary struct {
	Setup
	Runs     int
	Rounds   Figure // rounds until all live nodes are informed
	Messages Figure // see Result.Messages
	Silence  Figure // rounds until nobody sends any more
	Total    Figure // messages until then
	Untold   int    // the sum of Result.Untold over all runs
	Short    int    // runs in which some node was never informed
}

// Repeat summarizes the given number of runs, numbered from 0.
func Repeat(s Setup, seed uint64, runs int) Summary {
	sum := Summary{Setup: s, Runs: runs}
	var rounds, messages, silence, total accumulator
	for i := range runs {
		r := Run(s, seed, uint64(i))
		rounds.add(r.Rounds)
		messages.add(r.Messages)
		silence.add(r.Silence)
		total.add(r.Total)
		sum.Untold += r.Untold
		if r.Rounds == 0 {
			sum.Short++
		}
	}
	sum.Rounds, sum.Messages, sum.Silence, sum.Total = rounds.figure(), messages.figure(), silence.figure(), total.figure()
	return sum
}

// accumulator collects the samples of a Figure.
type accumulator struct{ n, sum, squares, max float64 }

func (t *accumulator) add(i int) {
	x := float64(i)
	t.n, t.sum, t.squares, t.max = t.n+1, t.sum+x, t.squares+x*x, max(t.max, x)
}

func (t *accumulator) figure() Figure {
	mean := t.sum / t.n
	return Figure{Mean: mean, SD: math.Sqrt(max(0, t.squares/t.n-mean*mean)), Max: t.max}
}
