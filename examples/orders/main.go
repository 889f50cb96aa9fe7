// Orders is a small shop built on typed entities: orders, wallets, an unreliable payment service and a
// nightly report behind an HTTP API. See README.md.
package main

import (
	"context"
	"log"
	"slices"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
)

// run is a variable so that demo.go can add its flags.
var run = app.Config.Run

func main() {
	service := app.Config{Name: "orders", Handlers: handlers(flakyBank{}), HTTP: routes}
	if err := run(service, context.Background()); err != nil {
		log.Fatal(err)
	}
}

func handlers(bank Bank) []entity.Handler {
	return slices.Concat(walletHandlers(), orderHandlers(bank), customerHandlers(), reportHandlers())
}
