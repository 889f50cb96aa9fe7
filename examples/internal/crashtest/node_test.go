package crashtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

const (
	// nodeVariable holds a node as JSON. The test binary then runs that node.
	nodeVariable = "CRASHTEST_NODE"

	shards    = 8
	slowTasks = 100
	culprit   = "bad"
	fatalExit = 42
)

func TestMain(m *testing.M) {
	runIfSet[node](nodeVariable)
	runIfSet[storageNode](storageNodeVariable)
	runIfSet[counterNode](counterNodeVariable)
	m.Run()
}

// runIfSet runs the node that an environment variable describes, and then exits.
func runIfSet[N interface{ run(context.Context) error }](variable string) {
	if text := os.Getenv(variable); text != "" {
		var n N
		if err := json.Unmarshal([]byte(text), &n); err != nil {
			log.Fatal(err)
		}
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin) // it ends if the test is killed
			os.Exit(1)
		}()
		log.Fatal(n.run(context.Background()))
	}
}

// The state of a video is the outcome of its task.
var (
	videos = entity.Define[string]("video")
	upload = entity.NewCommand[entity.None](videos, "upload")
	encode = entity.NewTask[entity.None, entity.None](videos, "encode")
)

// node is the configuration of one process.
type node struct {
	Listen, HTTP string
	Seeds        []string
	Data         string // the directory of the embedded backend
	Postgres     string // a URL, which selects the PostgreSQL backend
	Started      string // a directory of all nodes, with a file for each task that has started
}

func (n node) run(ctx context.Context) error {
	backend, err := n.backend(ctx)
	if err != nil {
		return err
	}
	host := entity.Host(backend, upload.Handle(startEncoding), encode.Handle(n.encode, recordOutcome, entity.MaxConcurrent(2*slowTasks)))
	member, err := clusterd.Start(ctx, clusterd.Config{Name: "videos", Listen: n.Listen, Seeds: n.Seeds, Services: []clusterd.Service{host}})
	if err != nil {
		return err
	}
	handler, err := admin.New(member, admin.Config{})
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("/", handler)
	mux.HandleFunc("/upload", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, upload.Call(r.Context(), member, r.FormValue("id"), entity.None{}))
	})
	mux.HandleFunc("/outcomes", func(w http.ResponseWriter, r *http.Request) {
		counts := map[string]int{}
		for video, err := range videos.List(r.Context(), member) {
			if err != nil {
				fmt.Fprint(w, err)
				return
			}
			counts[*video.State]++
		}
		fmt.Fprint(w, counts)
	})
	go func() { log.Fatal(http.ListenAndServe(n.HTTP, mux)) }()
	<-member.Done()
	return member.Err()
}

func (n node) backend(ctx context.Context) (entity.Backend, error) {
	if n.Postgres != "" {
		pool, err := pgxpool.New(ctx, n.Postgres)
		return postgres.Config{Shards: shards}.New(pool), err
	}
	data, err := datadir.Open(n.Data)
	return embedded.New(durable.Config{Store: data, Shards: shards}), err
}

func startEncoding(c *entity.Context[string], _ entity.None) error {
	if *c.State == "" {
		*c.State = "pending"
		encode.Start(c, "encode", entity.None{})
	}
	return nil
}

// encode first waits until all tasks have started, so that the slow ones run beside the culprit.
func (n node) encode(a *entity.Attempt, none entity.None) (entity.None, error) {
	err := os.WriteFile(filepath.Join(n.Started, a.ID), nil, 0o600)
	for started := []os.DirEntry{}; err == nil && len(started) <= slowTasks; {
		time.Sleep(200 * time.Millisecond)
		started, err = os.ReadDir(n.Started)
	}
	if err == nil && a.ID == culprit {
		os.Exit(fatalExit)
	}
	time.Sleep(time.Second)
	return none, err
}

func recordOutcome(c *entity.Context[string], _, _ entity.None, err error) error {
	switch {
	case err == nil:
		*c.State = "done"
	case errors.Is(err, entity.ErrUnknownOutcome):
		*c.State = "unknown"
	default:
		*c.State = err.Error()
	}
	return nil
}
