// Billing is a node for the tests of the admin page and the dashboard.
//
//	billing [COUNT TEXT]
//
// With arguments it creates COUNT invoices, and one whose ID, data and failing task contain TEXT. It also
// creates a coupon, whose kind it lacks without arguments.
//
// Without arguments it serves POST /METHOD/ID, whose body is the request.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
)

type invoice struct {
	Customer, Status string
	Cents            int
	Tags             []string
}

type line struct {
	Product         string
	Quantity, Cents int
}

var (
	invoices = entity.Define[invoice]("invoice", entity.KeepHistory(100))
	lines    = entity.NewMap[string, line](invoices, "lines")
	added    = entity.NewEvent[line](invoices, "added")
	draft    = entity.NewCommand[string](invoices, "draft")
	issue    = entity.NewCommand[string](invoices, "issue")
	remind   = entity.NewCommand[string](invoices, "remind")
	mail     = entity.NewCommand[string](invoices, "mail")
	charge   = entity.NewTask[string, int](invoices, "charge")
	define   = entity.NewCommand[string](entity.Define[string]("plan"), "define")
	grant    = entity.NewCommand[string](entity.Define[string]("coupon"), "grant")
)

func set(c *entity.Context[string], text string) error {
	*c.State = text
	return nil
}

func issueInvoice(c *entity.Context[invoice], text string) error {
	*c.State = invoice{text, "charging", 385000, []string{"annual", "reseller"}}
	for i := 1; i <= 55; i++ {
		l := line{fmt.Sprintf("seat-%02d for %s", i, text), i, 250 * i}
		lines.Put(c, fmt.Sprintf("%02d-%s", i, text), l)
		added.Emit(c, l)
	}
	charge.Start(c, "payment", text)
	draft.After(c, "deadline", 72*time.Hour, text)
	return nil
}

func main() {
	service := app.Config{Name: "billing", Shards: 8, HTTP: routes, Handlers: []entity.Handler{
		issue.Handle(issueInvoice),
		define.Handle(set),
		draft.Handle(func(c *entity.Context[invoice], customer string) error {
			*c.State = invoice{Customer: customer, Status: "draft"}
			return nil
		}),
		charge.Handle(func(_ *entity.Attempt, text string) (int, error) {
			return 0, fmt.Errorf("429 quota exceeded for %s", text)
		}, nil),
		remind.Handle(func(c *entity.Context[invoice], text string) error {
			mail.Send(c, c.ID, text)
			return nil
		}),
		mail.Handle(func(c *entity.Context[invoice], _ string) error {
			if c.State.Customer == "" {
				return errors.New("no recipient")
			}
			c.State.Status = "reminded"
			return nil
		}),
		entity.NewProjection("revenue").Handle(entity.OnEvent(added, func(*entity.Attempt, entity.Record[line]) error { return nil })),
	}}
	service.Entities.IgnoreMissingTypes = true
	service.Cluster.Timing = engine.Wan() // other tests may starve the nodes of CPU
	if len(os.Args) > 1 {
		count, err := strconv.Atoi(os.Args[1])
		check(err)
		service.Handlers = append(service.Handlers, grant.Handle(set))
		service.HTTP = func(via entity.Caller) (http.Handler, error) {
			go create(context.Background(), via, count, os.Args[2])
			return http.NotFoundHandler(), nil
		}
	}
	check(service.Run(context.Background()))
}

func routes(via entity.Caller) (http.Handler, error) {
	mux := http.NewServeMux()
	for name, command := range map[string]entity.Command[string, invoice]{"draft": draft, "issue": issue, "remind": remind, "mail": mail} {
		mux.HandleFunc("POST /"+name+"/{id}", func(w http.ResponseWriter, r *http.Request) {
			text, err := io.ReadAll(r.Body)
			if err == nil {
				err = command.Call(r.Context(), via, r.PathValue("id"), string(text))
			}
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
	return mux, nil
}

func create(ctx context.Context, via entity.Caller, count int, text string) {
	const workers = 200
	var group sync.WaitGroup
	for first := range workers {
		group.Go(func() {
			for i := first; i < count; i += workers {
				check(draft.Call(ctx, via, fmt.Sprintf("2027-%06d", i), "ada"))
			}
		})
	}
	group.Wait()
	check(issue.Call(ctx, via, text, text))
	check(grant.Call(ctx, via, "spring", "ten percent"))
	fmt.Println("all entities exist")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
