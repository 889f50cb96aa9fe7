package launcher

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"
)

// Node is a node that [Run] starts: this program with these arguments. Line gets what it prints.
type Node struct {
	Name string
	Args []string
	Line func(string)
}

// Run runs nodes until ctx ends or all have exited, then calls [Stop]. It calls beside concurrently,
// with a context that ends before Stop.
func Run(ctx context.Context, again <-chan struct{}, nodes []Node, limit time.Duration, say Say, beside func(context.Context, []*Child)) error {
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	var children []*Child
	defer func() { Stop(again, children, limit, say) }()
	for _, n := range nodes {
		c, err := Start(program, n.Args, n.Name, n.Line)
		if err != nil {
			return fmt.Errorf("start %s: %w", n.Name, err)
		}
		children = append(children, c)
	}
	watch, stop := context.WithCancel(ctx)
	var wait sync.WaitGroup
	defer wait.Wait()
	defer stop()
	wait.Go(func() { beside(watch, children) })
	if err := Watch(ctx, children, say); err != nil {
		return err
	}
	say("stopping all nodes; press Ctrl-C again to kill them")
	return nil
}
