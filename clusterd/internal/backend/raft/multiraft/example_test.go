package multiraft_test

import (
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
)

// A node that is the only replica of a shard takes a command.
func ExampleMachine() {
	m, err := multiraft.New(multiraft.Config{Self: 1, Boot: 1}, nil)
	if err != nil {
		log.Fatal(err)
	}
	now := time.Unix(1000, 0)
	step := func(in multiraft.Input) {
		if err := m.Step(now, in); err != nil {
			log.Fatal(err)
		}
		for {
			rd := m.Ready()
			for _, a := range rd.Applies {
				fmt.Printf("apply %s\n", a.Data)
			}
			for _, a := range rd.Acks {
				fmt.Printf("proposal %d is done: %v\n", a.ID, a.Result == multiraft.Done)
			}
			if rd.Batch == 0 {
				return
			}
			// A shell makes rd.Writes durable first.
			if err := m.Step(now, multiraft.Persisted{Batch: rd.Batch}); err != nil {
				log.Fatal(err)
			}
		}
	}
	step(multiraft.Create{Shard: 7, Group: 1, Members: []uint64{1}})
	fmt.Println("serves:", m.CanServe(7, now))
	step(multiraft.Propose{Shard: 7, ID: 1, Level: multiraft.Quorum, Data: []byte("x=1")})
	// Output:
	// serves: true
	// apply x=1
	// proposal 1 is done: true
}
