package sharding_test

import (
	"maps"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// stopCauses counts the calls of Stopped on one node, by cause.
type stopCauses struct {
	mu     sync.Mutex
	counts map[error]int
}

func (s *stopCauses) get() map[error]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.counts)
}

// causeRecorder has a chain of descendants. A message blocks it for that many seconds.
type causeRecorder struct {
	causes      *stopCauses
	descendants int
}

func (r causeRecorder) Started(c *actor.Context[*number]) (err error) {
	if r.descendants > 0 {
		_, err = actor.Spawn(c, "", func() actor.Behavior[*number] { return causeRecorder{r.causes, r.descendants - 1} })
	}
	return err
}

func (causeRecorder) Receive(c *actor.Context[*number], n *number) error {
	c.Reply(n)
	time.Sleep(time.Duration(n.Value) * time.Second)
	return nil
}

func (r causeRecorder) Stopped(_ *actor.Context[*number], cause error) {
	r.causes.mu.Lock()
	defer r.causes.mu.Unlock()
	r.causes.counts[cause]++
}

func TestStopCause(t *testing.T) {
	isolate := func(k *clustertest.Kit, home int) {
		k.Split([]int{home}, []int{home%3 + 1, (home+1)%3 + 1})
		time.Sleep(10 * time.Second)
	}
	remove := func(k *clustertest.Kit, home int) { isolate(k, home); k.HealAll() }
	for _, tt := range []struct {
		name            string
		stopWhenRemoved bool
		options         []sharding.Option
		busy            bool // a handler runs for the first 5 s
		act             func(k *clustertest.Kit, home int)
		want            error
	}{
		{name: "removed", act: remove, want: actor.ErrLeaseLost},
		{name: "removed and stopped", stopWhenRemoved: true, act: remove, want: actor.ErrLeaseLost},
		{name: "singleton removed", options: []sharding.Option{sharding.Always(sharding.SingletonID)}, act: remove, want: actor.ErrLeaseLost},
		{name: "closed in a partition", want: actor.ErrLeaseLost, act: func(k *clustertest.Kit, home int) {
			isolate(k, home)
			k.Node(home).Close()
		}},
		{name: "partitioned during a move", busy: true, want: actor.ErrLeaseLost, act: func(k *clustertest.Kit, home int) {
			go k.Node(home).Close()
			time.Sleep(time.Second)
			isolate(k, home)
		}},
		{name: "passivation waits for the lease", options: []sharding.Option{sharding.PassivateAfter(5 * time.Second)}, act: func(k *clustertest.Kit, _ int) {
			k.Split([]int{1}, []int{2}, []int{3})
			time.Sleep(15 * time.Second)
			k.HealAll()
		}},
		{name: "leave", act: func(k *clustertest.Kit, home int) { k.Node(home).Close() }},
		{name: "last member leaves", act: func(k *clustertest.Kit, home int) {
			for i := range 3 {
				k.Node((home+i)%3 + 1).Close()
			}
		}},
		{name: "all leave", busy: true, act: func(k *clustertest.Kit, _ int) {
			for i := range 3 {
				go k.Node(i + 1).Close()
			}
		}},
		{name: "cluster shutdown", busy: true, act: func(k *clustertest.Kit, _ int) { k.Node(1).Shutdown(k.T.Context()) }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var causes [4]stopCauses
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				causes[i].counts = map[error]int{}
				kind := actor.NewKind("recorder", func(string) actor.Behavior[*number] { return causeRecorder{&causes[i], 2} })
				return clusterd.Config{MinMembers: 3, StopWhenRemoved: tt.stopWhenRemoved, Services: []clusterd.Service{sharding.Host(kind, tt.options...)}}
			}, func(k *clustertest.Kit) {
				k.Settle()
				request := &number{}
				if tt.busy {
					request.Value = 5
				}
				ref := actor.EntityRef[*number](k.Node(1).System(), "recorder", sharding.SingletonID)
				if _, err := actor.Ask[*number](k.T.Context(), ref.With(request).Within(time.Minute)); err != nil {
					k.T.Fatal(err)
				}
				home, _ := strconv.Atoi(sharding.Home(k.Node(1), "recorder", sharding.SingletonID)[1:2])
				tt.act(k, home)
				time.Sleep(20 * time.Second)
				if got, want := causes[home].get(), map[error]int{tt.want: 3}; !maps.Equal(got, want) {
					k.T.Errorf("causes of the entity, its child and its grandchild: got %v, want %v", got, want)
				}
			})
		})
	}
}
