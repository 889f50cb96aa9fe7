//go:build unix

package protocluster

import (
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// journalVariable makes the test binary run a member, which appends its probes' events to that file.
const journalVariable = "PROTOCLUSTER_TEST_JOURNAL"

func TestMain(m *testing.M) {
	if journal := os.Getenv(journalVariable); journal != "" {
		runMember(journal, os.Args[1:])
		return
	}
	m.Run()
}

// runMember prints its addresses, and runs until its input is closed or it is removed.
func runMember(journal string, seeds []string) {
	file, err := os.OpenFile(journal, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	p := New(clusterd.Config{Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: len(seeds) == 0})
	probe := probeKind("probe", func(id, instance, event string) { fmt.Fprintln(file, id, instance, event) })
	gossip := cluster.NewKind("gossip", pa.PropsFromFunc(func(c pa.Context) {
		if key, ok := c.Message().(*wrapperspb.StringValue); ok {
			states, _ := cluster.GetCluster(c.ActorSystem()).Gossip.GetState(key.Value)
			c.Respond(wrapperspb.Int32(int32(len(states))))
		}
	}))
	c := newCluster(p, p.Lookup(), probe, gossip)
	c.StartMember()
	c.Gossip.SetState("color", wrapperspb.String("red"))
	fmt.Println(p.Node().Self().Node.Address, c.ActorSystem.Address())
	go func() {
		io.Copy(io.Discard, os.Stdin)
		c.Shutdown(true)
	}()
	<-p.Node().Done()
}

type process struct {
	*exec.Cmd
	input      io.Closer
	node, grpc string
}

func startProcess(t *testing.T, journal string, seeds ...string) *process {
	p := &process{Cmd: exec.CommandContext(t.Context(), os.Args[0], seeds...)}
	p.Env, p.Stderr = append(os.Environ(), journalVariable+"="+journal), os.Stderr
	p.input, _ = p.StdinPipe()
	output, _ := p.StdoutPipe()
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Wait() })
	if _, err := fmt.Fscanln(output, &p.node, &p.grpc); err != nil {
		t.Fatal(err)
	}
	return p
}

// TestSystemGrains uses real processes, gRPC and gossip. The test itself is a cluster client.
func TestSystemGrains(t *testing.T) {
	longtest.Only(t)
	if race.Enabled {
		t.Skip("protoactor-go's gossip and gRPC transport have data races")
	}
	journal := filepath.Join(t.TempDir(), "journal")
	seed := startProcess(t, journal)
	startProcess(t, journal, seed.node)
	p := New(clusterd.Config{Listen: "127.0.0.1:0", Seeds: []string{seed.node}})
	client := newCluster(p, p.Lookup())
	client.StartClient()
	defer p.Shutdown(false)
	root := client.ActorSystem.Root

	eventually(t, "gossip state spreads", func() bool {
		reply, err := client.Request("a", "gossip", wrapperspb.String("color"))
		return err == nil && reply.(*wrapperspb.Int32Value).Value == 2
	})
	// callAll returns the grains on one member. It uses RequestFuture, which never evicts a PID itself.
	callAll := func(on *process) (pids []*pa.PID) {
		for id := range 40 {
			eventually(t, "the grain replies", func() bool {
				future, err := client.RequestFuture(strconv.Itoa(id), "probe", wrapperspb.String("call"), cluster.WithContext(root))
				if err != nil {
					return false
				}
				reply, err := future.Result()
				if pid, _ := reply.(*pa.PID); pid.GetAddress() == on.grpc {
					pids = append(pids, pid)
				}
				return err == nil
			})
		}
		return pids
	}
	callAll(seed)
	for _, fault := range []string{"leave", "kill", "pause"} {
		victim := startProcess(t, journal, seed.node)
		var stale []*pa.PID
		eventually(t, "grains move to the new member", func() bool { stale = callAll(victim); return len(stale) > 0 })
		switch fault {
		case "leave":
			victim.input.Close()
		case "kill":
			victim.Process.Kill()
		case "pause":
			victim.Process.Signal(syscall.SIGSTOP)
			// Wait for the pause, which would otherwise catch a handler that has started.
			syscall.Wait4(victim.Process.Pid, nil, syscall.WUNTRACED, nil)
		}
		for _, pid := range stale {
			root.Send(pid, wrapperspb.String("call"))
		}
		eventually(t, "grains move after a "+fault, func() bool { return len(callAll(victim)) == 0 })
		victim.Process.Signal(syscall.SIGCONT)
		if err := victim.Wait(); err != nil && fault != "kill" {
			t.Errorf("after a %s: %v", fault, err)
		}
	}
	client.Shutdown(false)
	<-p.Node().Done()

	text, err := os.ReadFile(journal)
	if err != nil {
		t.Fatal(err)
	}
	l := newLedger(t)
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		l.record(fields[0], fields[1], fields[2])
	}
	t.Logf("events: %v", l.events)
}
