package replicated_test

import (
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
)

func cartOf(key string) func(n *clusterd.Node) string {
	return func(n *clusterd.Node) string {
		list, _ := carts.At(n).Get(key)
		return strings.Join(list, " ")
	}
}

// TestMergedFirstWrites: values are merged also when neither writer had the key, be it new or
// deleted. What was there before the deletion stays away.
func TestMergedFirstWrites(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		must(k, carts.At(k.Node(3)).SetAt(k.T.Context(), replicated.All, "bob", []string{"old"}))
		must(k, carts.At(k.Node(3)).DeleteAt(k.T.Context(), replicated.All, "bob"))
		k.Split([]int{1}, []int{2, 3})
		for _, key := range []string{"ada", "bob"} {
			must(k, carts.At(k.Node(1)).Set(key, []string{"pear"}))
			must(k, carts.At(k.Node(2)).Set(key, []string{"bread"}))
		}
		must(k, carts.At(k.Node(1)).Set("eve", []string{"old"}))
		time.Sleep(time.Millisecond)
		must(k, carts.At(k.Node(2)).Set("eve", []string{"older"}))
		must(k, carts.At(k.Node(2)).Delete("eve"))
		must(k, carts.At(k.Node(2)).Set("eve", []string{"milk"}))
		k.HealAll()
		everywhere(k, "bread pear", cartOf("ada"), 1, 2, 3)
		everywhere(k, "bread pear", cartOf("bob"), 1, 2, 3)
		everywhere(k, "milk", cartOf("eve"), 1, 2, 3)
	})
}

// TestMergedEarlyWrites: what a node writes before it is a member is merged like all else.
func TestMergedEarlyWrites(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		for _, key := range []string{"ada", "bob"} {
			must(k, carts.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, key, []string{"apple"}))
		}
		early := carts.At(k.Node(k.Begin()))
		must(k, early.Delete("bob"))
		for _, key := range []string{"ada", "bob"} {
			must(k, early.Set(key, []string{"pear"}))
			must(k, early.Set(key, []string{"bread"}))
		}
		everywhere(k, "apple bread pear", cartOf("ada"), 1, 2, 3)
		everywhere(k, "bread pear", cartOf("bob"), 1, 2, 3)
	})
}

// TestMergedTooLarge: the limit of a value holds for what the merge makes of it. Else it grows
// until it fits into no message, and stays on its node without a word.
func TestMergedTooLarge(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		at, large := carts.At(k.Node(1)), strings.Repeat("x", 600<<10)
		must(k, at.Set("ada", []string{large}))
		must(k, at.Set("ada", []string{large, "pear"}))
		if err := at.Set("ada", []string{large + "y"}); !errors.Is(err, replicated.ErrTooLarge) {
			k.T.Errorf("got %v, want %v", err, replicated.ErrTooLarge)
		}
		if got, _ := at.Get("ada"); len(got) != 2 {
			k.T.Errorf("the cart has %d things, want 2", len(got))
		}
	})
}

// TestMergedAtOnceTooLarge: writes that do not know of each other would make a value that fits into no
// message. Some are given up, and the nodes agree; else no new one would ever get the tables.
func TestMergedAtOnceTooLarge(t *testing.T) {
	texts := replicated.NewMerged("texts", func(a, b string) string {
		lines := strings.Split(a+"\n"+b, "\n")
		slices.Sort(lines)
		return strings.Join(slices.Compact(lines), "\n")
	})
	config := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(texts)}}
	}
	clustertest.Run(t, 5, config, func(k *clustertest.Kit) {
		must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "begun", "yes"))
		for a := 1; a <= 5; a++ {
			for b := 1; b < a; b++ {
				k.Slow(a, b, time.Millisecond)
			}
		}
		for i := 1; i <= 5; i++ {
			must(k, texts.At(k.Node(i)).Set("ada", strings.Repeat(strconv.Itoa(i), 900<<10)))
		}
		time.Sleep(5 * time.Second)
		k.Add()
		time.Sleep(5 * time.Second)
		first, _ := texts.At(k.Node(1)).Get("ada")
		for i := 1; i <= 6; i++ {
			if got, _ := texts.At(k.Node(i)).Get("ada"); got == "" || got != first {
				k.T.Errorf("node %d has %d bytes, and not the %d of node 1", i, len(got), len(first))
			}
		}
	})
}

// TestMergedCannotBeEncoded: the write is not lost without a word.
func TestMergedCannotBeEncoded(t *testing.T) {
	var log strings.Builder
	ratios := replicated.NewMerged("ratios", func(a, b float64) float64 { return a / b })
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Services: []clusterd.Service{replicated.Host(ratios)}}
	}, func(k *clustertest.Kit) {
		at := ratios.At(k.Node(1))
		must(k, at.Set("ada", 9))
		must(k, at.Set("ada", 0))
		if got, _ := at.Get("ada"); got != 0 {
			k.T.Errorf("got %v, want the newer value 0", got)
		}
	})
	if !strings.Contains(log.String(), `table=merged/ratios why="json: unsupported value: +Inf"`) {
		t.Errorf("the log does not name the map and the reason:\n%s", &log)
	}
}
