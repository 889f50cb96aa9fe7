// Billing is a development node for the test of the admin page.
//
//	billing [COUNT TEXT]
//
// With arguments it creates COUNT invoices, and one whose ID, data and failing task contain TEXT. It also
// creates a coupon, whose kind it lacks without arguments.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/app"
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
	service := app.Config{Name: "billing", Handlers: []entity.Handler{
		issue.Handle(issueInvoice),
		define.Handle(set),
		draft.Handle(func(c *entity.Context[invoice], customer string) error {
			*c.State = invoice{Customer: customer, Status: "draft"}
			return nil
		}),
		charge.Handle(func(_ *entity.Attempt, text string) (int, error) {
			return 0, fmt.Errorf("429 quota exceeded for %s", text)
		}, nil),
	}}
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
