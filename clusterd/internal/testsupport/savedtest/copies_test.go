package savedtest

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// rankedGame has an index of the saved states.
type rankedGame struct {
	*program[board]
	ranking entity.Index[int, board]
}

func newRankedGame() rankedGame {
	g := rankedGame{program: newGame()}
	g.ranking = entity.NewIndex[int](g.boards, "ranking")
	g.more = []entity.Handler{g.ranking.Handle(func(_ string, b *board) (group, order string, points int) {
		return "all", fmt.Sprintf("%06d", b.Points), b.Points
	})}
	return g
}

func (g rankedGame) awaitRanking(t *testing.T, n *clusterd.Node, want ...int) {
	t.Helper()
	eventually(t, fmt.Sprint("the index has ", want), func() bool {
		rows, err := g.ranking.List.Call(t.Context(), n, "all", entity.Span[string]{Limit: 10})
		var got []int
		for _, row := range rows {
			got = append(got, row.Value)
		}
		return err == nil && slices.Equal(got, want)
	})
}

// useCopies applies the tools for typed entities, and leaves the match "a" with 7 points.
func (g rankedGame) useCopies(t *testing.T, n *clusterd.Node, h http.Handler) {
	g.play(t, n, "unchanged", move{}, "{ 0}")
	g.play(t, n, "a", move{Title: "final", Points: 7}, "{final 7}")
	g.play(t, n, "b", move{Points: 3, Now: true}, "{ 3}")
	g.awaitRanking(t, n, 3, 7)
	if got, want := g.copies(t, n), (map[string]board{"a": {"final", 7}, "b": {"", 3}}); !maps.Equal(got, want) {
		t.Errorf("got the copies %v, want %v", got, want)
	}
	wantText(t, request(t, h, "GET /list?kind=board&states=true"), `"a"`, "final")
	wantText(t, request(t, h, "GET /entity?kind=board&id=a&contents=true"), "final")
	wantText(t, request(t, h, "GET /dump?kind=board&id=a"), "final")

	check(t, g.boards.Purge(t.Context(), n, "b"))
	if got, err := g.ask(t, n, "b", move{Points: 1, Now: true}); err == nil {
		t.Errorf("the running instance has saved %s after the purge", got)
	}
	g.awaitRanking(t, n, 7)
	g.play(t, n, "b", move{}, "{ 0}")
}

func TestCopiesAreTypedEntities(t *testing.T) {
	g := newRankedGame()
	clustertest.RunApp(t, 3, g.service, func(k *clustertest.Kit) { g.useCopies(k.T, k.Node(1), newAdmins(k)) })
}

func TestSystemCopiesOnPostgres(t *testing.T) {
	url, g := postgrestest.Database(t), newRankedGame()
	start := func() *clusterd.Node {
		c := g.service(1)
		c.Cluster.Listen = "127.0.0.1:0"
		n, err := postgres.NodeConfig{Cluster: c.Cluster, Backend: postgres.Config{Shards: 4}}.Start(t.Context(), url, c.Handlers...)
		check(t, err)
		t.Cleanup(func() { _ = n.Close() }) // the test checks the first one's result
		eventually(t, "the node is healthy", func() bool { return n.Healthy() == nil })
		return n
	}
	n := start()
	g.useCopies(t, n, newAdmin(t, n))
	g.play(t, n, "a", move{Points: 1, Bonus: time.Second}, "{final 8}")
	check(t, errors.Join(n.Close(), n.Err()))
	g.awaitRanking(t, start(), 108) // no message starts the match
}

func TestBackupRestoresStatesAndTimers(t *testing.T) {
	g, disks := newRankedGame(), []store.Store{new(store.Memory), new(store.Memory), new(store.Memory)}
	service := func(i int) app.Config {
		c := g.service(i)
		c.Embedded.Store = disks[i-1]
		return c
	}
	clustertest.RunApp(t, 3, service, func(k *clustertest.Kit) {
		t, dir := k.T, k.T.TempDir()
		g.play(t, k.Node(1), "idle", move{Points: 1}, "{ 1}")
		g.play(t, k.Node(1), "timed", move{Points: 2, Bonus: time.Minute}, "{ 2}")
		g.awaitRanking(t, k.Node(1), 1, 2)
		stream := request(t, newAdmins(k), "POST /backup-cluster")
		g.play(t, k.Node(1), "idle", move{Points: 5, Now: true}, "{ 6}")

		_, err := backup.Save(t.Context(), strings.NewReader(stream), dir, backup.SaveOptions{})
		check(t, err)
		file, err := datadir.OpenCopy(filepath.Join(dir, clusterbackup.EntitiesFile))
		check(t, err)
		defer file.Close()
		for i := range disks {
			k.Kill(i + 1)
			disks[i] = new(store.Memory)
		}
		check(t, durable.Restore(t.Context(), disks, []store.Store{file}, nil))
		for i := range disks {
			k.Restart(i + 1)
		}
		k.Settle()
		g.awaitRanking(t, k.Node(1), 1, 102) // no message starts the match
		g.play(t, k.Node(2), "idle", move{Points: 2, Now: true}, "{ 3}")
	})
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
