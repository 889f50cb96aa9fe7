// Polls is the poll of examples/cluster as a service for production. docs/entities/deployment.md explains it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"regexp"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
)

func main() {
	service := app.Config{Name: "polls", HTTP: routes}
	service.Cluster.Services = []clusterd.Service{sharding.Host(Polls, sharding.PassivateAfter(24*time.Hour))}
	if err := service.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func routes(node entity.Caller) (http.Handler, error) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /polls/{id}/{choice}", func(w http.ResponseWriter, r *http.Request) {
		poll, choice := Polls.Ref(node.System(), r.PathValue("id")), r.PathValue("choice")
		if !validChoice.MatchString(choice) {
			http.Error(w, "a choice needs 1 to 40 letters", http.StatusBadRequest)
			return
		}
		if _, err := actor.Ask[any](r.Context(), poll.With(Vote{choice}).Ack().Within(timeout)); err != nil {
			http.Error(w, err.Error(), status(err))
		}
	})
	mux.HandleFunc("GET /polls/{id}/{choice}", func(w http.ResponseWriter, r *http.Request) {
		poll := Polls.Ref(node.System(), r.PathValue("id"))
		n, err := actor.Ask[int](r.Context(), poll.With(Count{r.PathValue("choice")}).Within(timeout))
		if err != nil {
			http.Error(w, err.Error(), status(err))
			return
		}
		fmt.Fprintln(w, n)
	})
	return mux, nil
}

// timeout is long enough for a poll to restart after a crash.
const timeout = 10 * time.Second

var validChoice = regexp.MustCompile(`^\pL{1,40}$`)

// status returns the HTTP status for the error of an ask.
func status(err error) int {
	switch {
	case errors.Is(err, ErrClosed):
		return http.StatusConflict
	case errors.Is(err, sharding.ErrBadID):
		return http.StatusBadRequest
	case errors.Is(err, actor.ErrTimeout), errors.Is(err, actor.ErrNodeRemoved), errors.Is(err, actor.ErrAnswerLost):
		return http.StatusGatewayTimeout // the vote may have been counted
	case errors.Is(err, actor.ErrMailboxFull), errors.Is(err, actor.ErrNoActor), errors.Is(err, actor.ErrStopped):
		return http.StatusServiceUnavailable // the voter can try again
	}
	return http.StatusInternalServerError
}
