package main

import (
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

func routes(node *clusterd.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/polls/{id}/{choice}", func(w http.ResponseWriter, r *http.Request) {
		id, choice := r.PathValue("id"), r.PathValue("choice")
		poll := sharding.Ref(node, Polls, id)
		if r.Method == http.MethodPost {
			poll.Tell(Vote{choice})
		}
		n, err := actor.Ask[int](r.Context(), poll.With(Count{choice}).Within(10*time.Second))
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintf(w, "%s: %d, counted on %s\n", choice, n, sharding.Home(node, Polls.Name, id))
	})
	mux.HandleFunc("GET /greetings", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		for _, m := range node.View().Members {
			greeting, err := greet(r.Context(), node, m.Address)
			if err != nil {
				greeting = err.Error()
			}
			fmt.Fprintln(w, greeting)
		}
	})
	return mux
}
