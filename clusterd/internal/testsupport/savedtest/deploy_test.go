package savedtest

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
)

const matches = 24

// deployment is a cluster of the first program, whose matches have one unsaved point each.
type deployment struct {
	*clustertest.Kit
	first    *program[board]
	services [3]func(int) app.Config
}

func deploy(t *testing.T, test func(d *deployment)) {
	d := &deployment{first: newGame()}
	for i := range d.services {
		d.services[i] = d.first.service
	}
	clustertest.RunApp(t, 3, func(i int) app.Config { return d.services[i-1](i) }, func(k *clustertest.Kit) {
		d.Kit = k
		time.Sleep(2 * time.Second) // the slots spread
		playAll(d, d.first, 1, move{Points: 1}, "{ 1}")
		test(d)
	})
}

// replace restarts a node with another program.
func (d *deployment) replace(i int, service func(int) app.Config) {
	d.T.Helper()
	check(d.T, d.Node(i).Close())
	check(d.T, d.Node(i).Err())
	d.services[i-1] = service
	d.Restart(i)
	time.Sleep(5 * time.Second) // matches move to it
}

func playAll[S any](d *deployment, p *program[S], node int, m move, want string) {
	d.T.Helper()
	for i := range matches {
		p.play(d.T, d.Node(node), fmt.Sprint("m", i), m, want)
	}
}

func wantCopies[S comparable](d *deployment, p *program[S], node int, want S) {
	d.T.Helper()
	time.Sleep(2 * interval)
	copies := p.copies(d.T, d.Node(node))
	for i := range matches {
		if got := copies[fmt.Sprint("m", i)]; got != want {
			d.T.Errorf("m%d: got the copy %v, want %v", i, got, want)
		}
	}
}

// The first program stores the added field in the rollout, and moves and saves it after the rollback.
func TestAddedFieldSurvivesOlderNodes(t *testing.T) {
	type rounds struct {
		Title          string
		Points, Rounds int
	}
	next := newProgram(func(b *rounds, m move) { b.Points, b.Rounds = b.Points+m.Points, b.Rounds+m.Points })
	deploy(t, func(d *deployment) {
		d.replace(3, next.service)
		d.Settle()
		want, added := map[string]rounds{}, 0
		for i := range matches {
			id := fmt.Sprint("m", i)
			state, err := next.ask(d.T, d.Node(3), id, move{Points: 1, Now: true})
			check(d.T, err)
			if want[id] = (rounds{Points: 3}); state == "{ 2 1}" {
				want[id], added = rounds{Points: 3, Rounds: 1}, added+1
			}
		}
		if added == 0 {
			d.T.Fatal("no match runs on the upgraded node")
		}
		d.replace(3, d.first.service)
		d.Settle()
		playAll(d, d.first, 1, move{Points: 1, Now: true}, "{ 3}")
		if got := next.copies(d.T, d.Node(1)); !maps.Equal(got, want) {
			d.T.Errorf("got the copies %v, want %v", got, want)
		}
	})
}

func TestRefusedCanaryChangesNothing(t *testing.T) {
	type renamed struct {
		Title string
		Score int `json:",omitempty"`
	}
	type retyped struct{ Title, Points string }
	for name, canary := range map[string]func(int) app.Config{
		"Points": newProgram(func(b *renamed, m move) { b.Score += m.Points }).service,
		"string": newProgram(func(b *retyped, _ move) { b.Points += "+" }).service,
	} {
		t.Run(name, func(t *testing.T) {
			deploy(t, func(d *deployment) {
				d.replace(3, canary)
				started := startMatches(d)
				wantText(d.T, fmt.Sprint(d.Node(3).Healthy()), name)
				d.replace(3, d.first.service)
				d.Settle()
				playAll(d, d.first, 1, move{Points: 1}, "{ 2}")
				wantCopies(d, d.first, 1, board{Points: 2})
				for _, id := range started {
					d.first.play(d.T, d.Node(1), id, move{}, "{ 1}")
				}
			})
		})
	}
}

// startMatches gives a point to new matches, and returns the IDs of those that have replied.
func startMatches(d *deployment) (started []string) {
	var asks sync.WaitGroup
	ids := make([]string, matches)
	for i := range ids {
		asks.Go(func() {
			id := fmt.Sprint("new", i)
			if _, err := d.first.ask(d.T, d.Node(1), id, move{Points: 1}); err == nil {
				ids[i] = id
			}
		})
	}
	asks.Wait()
	if started = slices.DeleteFunc(ids, func(id string) bool { return id == "" }); len(started) == 0 || len(started) == matches {
		d.T.Errorf("%d of %d new matches have started, want only those outside the canary", len(started), matches)
	}
	return started
}

func TestNewVersionRollsOutInTwoSteps(t *testing.T) {
	type tenths struct{ Tenths int }
	reader := newProgram(func(b *board, m move) { b.Points += m.Points },
		entity.ReadVersion(2, func(from *tenths, to *board) { to.Points = from.Tenths / 10 }))
	writer := newProgram(func(b *tenths, m move) { b.Tenths += 10 * m.Points },
		entity.Version(2), entity.ReadVersion(1, func(from *board, to *tenths) { to.Tenths = 10 * from.Points }))
	deploy(t, func(d *deployment) {
		for _, service := range []func(int) app.Config{reader.service, writer.service} {
			for i := 1; i <= 3; i++ {
				d.replace(i, service)
				d.Settle()
			}
		}
		playAll(d, writer, 1, move{Points: 1}, "{20}")
		wantCopies(d, writer, 1, tenths{20})
	})
}
