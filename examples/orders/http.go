package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

const (
	callTimeout = 30 * time.Second // long enough to outlast a failover
	maxBody     = 4 << 10
)

var validID = regexp.MustCompile(`^[\w-]{1,64}$`)

// routes returns the HTTP API. It works the same with a node, a client or a test kit.
func routes(via entity.Caller) (http.Handler, error) {
	mux := http.NewServeMux()
	mux.Handle("GET /orders/{id}", query(via, GetOrder))
	mux.Handle("POST /orders/{id}", command(via, Place))
	mux.Handle("POST /orders/{id}/deliver", command(via, Deliver))
	mux.Handle("POST /orders/{id}/cancel", command(via, Cancel))
	mux.Handle("GET /orders/{id}/history", history(via))
	mux.Handle("GET /customers/{id}/orders", openOrders(via))
	mux.Handle("GET /wallets/{id}", query(via, GetWallet))
	mux.Handle("POST /wallets/{id}/deposit", method(via, Deposit))
	mux.Handle("POST /wallets/{id}/transfer", method(via, Transfer))
	mux.Handle("POST /wallets/{id}/freeze", command(via, Freeze))
	mux.Handle("GET /reports/{id}", query(via, GetReport))
	return requirePassword(mux), nil
}

// step is an entry of an order's history.
type step struct {
	Time   time.Time
	Status Status
}

func history(via entity.Caller) http.Handler {
	return serveJSON(func(r *http.Request, id string, _ entity.None) (steps []step, _ error) {
		for record, err := range Orders.History(r.Context(), via, id) {
			if err != nil {
				return nil, err
			}
			if change, ok := StatusChanged.From(record); ok {
				steps = append(steps, step{record.Time, change.To})
			}
		}
		if steps == nil {
			return nil, ErrNotFound
		}
		return steps, nil
	})
}

// openOrders may lag behind the orders. With ?after=ID, it reflects that order's earlier changes.
func openOrders(via entity.Caller) http.Handler {
	return serveJSON(func(r *http.Request, id string, req entity.None) (Customer, error) {
		if order := r.URL.Query().Get("after"); order != "" {
			if err := OpenOrders.Wait(r.Context(), via, order); err != nil {
				return Customer{}, err
			}
		}
		return GetCustomer.Call(r.Context(), via, id, req)
	})
}

func method[Req, Res, S any](via entity.Caller, m entity.Method[Req, Res, S]) http.Handler {
	return serveJSON(func(r *http.Request, id string, req Req) (Res, error) {
		return m.Call(r.Context(), via, id, req, keyOf(r)...)
	})
}

func command[Req, S any](via entity.Caller, m entity.Command[Req, S]) http.Handler {
	return serveJSON(func(r *http.Request, id string, req Req) (entity.None, error) {
		return entity.None{}, m.Call(r.Context(), via, id, req, keyOf(r)...)
	})
}

func query[Req, Res, S any](via entity.Caller, q entity.Query[Req, Res, S]) http.Handler {
	return serveJSON(func(r *http.Request, id string, req Req) (Res, error) {
		return q.Call(r.Context(), via, id, req)
	})
}

// keyOf lets an HTTP client repeat a request safely, on any node.
func keyOf(r *http.Request) []entity.CallOption {
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		return []entity.CallOption{entity.Key(key)}
	}
	return nil
}

// serveJSON decodes the body, which may be empty, makes the call and encodes its result.
func serveJSON[Req, Res any](call func(r *http.Request, id string, req Req) (Res, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var req Req
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(&req); err != nil && err != io.EOF {
			http.Error(w, "invalid body: "+err.Error(), http.StatusBadRequest)
			return
		}
		id := r.PathValue("id")
		if !validID.MatchString(id) {
			http.Error(w, fmt.Sprint("an ID must match ", validID), http.StatusBadRequest)
			return
		}
		ctx, stop := context.WithTimeout(r.Context(), callTimeout)
		defer stop()
		res, err := call(r.WithContext(ctx), id, req)
		if err != nil {
			http.Error(w, err.Error(), statusOf(err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(res) // fails only if the client has gone
	}
}

func statusOf(err error) int {
	switch {
	case errors.Is(err, ErrInvalid), errors.Is(err, entity.ErrBadCall):
		return http.StatusBadRequest
	case errors.Is(err, ErrNotFound):
		return http.StatusNotFound
	case errors.Is(err, entity.ErrRejected):
		return http.StatusConflict
	case errors.Is(err, entity.ErrRetryable):
		return http.StatusServiceUnavailable
	case errors.Is(err, entity.ErrUnknownOutcome):
		return http.StatusGatewayTimeout
	}
	return http.StatusInternalServerError
}
