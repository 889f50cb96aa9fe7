package overloadtest

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func TestSystemBurstsLoseNothing(t *testing.T) {
	if longtest.Only(t); race.Enabled {
		t.Skip("it measures the memory of processes")
	}
	const budgetMiB = 2048 / 4
	nodes := startCluster(t, 3, 4096, "GOMEMLIMIT=2048MiB")
	sender, receiver, other := nodes[0], nodes[1], nodes[2]
	if err := os.WriteFile(filepath.Join(receiver.dir, "hurry"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	time.Sleep(5 * time.Second) // until the slots have their homes
	receiver.must("subscribe", "sink", 0)
	eventually(t, "the sender knows the subscriber", func() error { _, err := sender.call("count", "actor", 0); return err })
	entity := receiver.idHere("sink")

	counts := map[string]int{}
	for _, burst := range []struct {
		route, to string
		n         int
	}{
		{"burst-large", "actor", 5000}, {"burst-large", entity, 5000}, {"burst-publish", "actor", 5000},
		{"burst-large", "actor", 20_000}, {"burst-small", "actor", longtest.Pick(200_000, 1_000_000)},
	} {
		counts[burst.to] += sender.must(burst.route, burst.to, burst.n)
		eventually(t, fmt.Sprint(burst, " has arrived"), func() error {
			if lost := sender.must("dropped", "all", 0) + receiver.must("dropped", "all", 0); lost > 0 {
				t.Fatalf("%v: %d messages are lost", burst, lost)
			}
			if got, err := sender.call("count", burst.to, 0); got != counts[burst.to] {
				return fmt.Errorf("got %d and %v, want %d", got, err, counts[burst.to])
			}
			return nil
		})
	}
	if got := sender.must("burst-ask", "actor", 200); got != 200 {
		t.Errorf("got %d replies of 200 KiB, want 200", got)
	}

	healthy, idle := other.idHere("healthy"), sender.must("heap", "now", 0)
	if err := syscall.Kill(receiver.pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	sender.must("burst-large", "actor", 60_000)
	began := time.Now()
	sender.must("get", healthy, 0)
	took, held := time.Since(began), sender.must("heap", "now", 0)-idle
	t.Logf("a peer that has stopped reading holds %d MiB, and another has answered in %v", held, took)
	if held > budgetMiB*2/3 { // half of the budget, the quota, and the unused ends of batches
		t.Errorf("the silent peer holds %d MiB, want about half of %d", held, budgetMiB)
	}
	eventually(t, "the memory returns", func() error {
		if held := sender.must("heap", "now", 0) - idle; held > 20 {
			return fmt.Errorf("the heap has grown by %d MiB", held)
		}
		return nil
	})
}
