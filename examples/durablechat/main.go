// Durablechat is a web chat on typed entities, whose rooms keep every line through crashes and restarts.
// See README.md.
package main

import (
	"context"
	"log"

	"github.com/pando-go/pando/clusterd/app"
)

// run is a variable so that demo.go can add its flags.
var run = app.Config.Run

func main() {
	service := app.Config{Name: "durablechat", Handlers: handlers(), HTTP: routes}
	if err := run(service, context.Background()); err != nil {
		log.Fatal(err)
	}
}
