package client_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// nodeOf has this program be a node of TestSystemClient: "" is the first, else the address
// of that.
const nodeOf = "PANDO_TEST_NODE_OF"

func TestMain(m *testing.M) {
	if seed, ok := os.LookupEnv(nodeOf); ok {
		if err := runNode(seed); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// runNode prints the node's address and runs until the test closes its input.
func runNode(seed string) error {
	cfg := nodes(0)
	cfg.Name, cfg.Listen, cfg.FoundAlone = "test", "127.0.0.1:0", seed == ""
	if seed != "" {
		cfg.Seeds = []string{seed}
	}
	n, err := clusterd.Start(context.Background(), cfg)
	if err == nil {
		err = n.Ready(context.Background())
	}
	if err != nil {
		return err
	}
	fmt.Println(n.Self().Address)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// startNode returns the process and the address of a node.
func startNode(t *testing.T, seed string) (*exec.Cmd, string) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), nodeOf+"="+seed)
	cmd.Stderr = t.Output()
	if _, err := cmd.StdinPipe(); err != nil { // which ends with this process
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may be gone
		_ = cmd.Wait()
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("node: %q, %v", line, err)
	}
	return cmd, strings.TrimSpace(line)
}

// TestSystemClient: a program without any listener asks entities of three processes, and goes
// on when the one that it is connected to is killed.
func TestSystemClient(t *testing.T) {
	longtest.Only(t)
	first, address := startNode(t, "")
	startNode(t, address)
	startNode(t, address)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c, err := client.Connect(ctx, client.Config{Name: "test", Nodes: []string{address}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ask := func(id string) {
		t.Helper()
		for {
			got, err := actor.Ask[text](ctx, echo.Ref(c.System(), id).With(wrapperspb.String("hello")).Within(5*time.Second))
			switch {
			case err == nil && got.Value == id+" hello":
				return
			case ctx.Err() != nil:
				t.Fatalf("%s: got %v, %v", id, got, err)
			}
		}
	}
	for i := range 20 { // some on each node
		ask(fmt.Sprint("e", i))
	}
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	ask("e0")
}
