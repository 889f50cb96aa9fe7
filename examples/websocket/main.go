// Websocket serves chat rooms to browsers. Each room is a topic, so its users may be connected to any nodes.
//
//	go run ./examples/websocket
//
// In a browser's console, on a page of http://127.0.0.1:8080:
//
//	ws = new WebSocket("/rooms/lobby"); ws.onmessage = e => console.log(e.data)
//	ws.send('{"From": "ada", "Text": "hello"}')
package main

import (
	"context"
	"log"
	"net/http"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// Line is what a user says in a room.
type Line struct{ From, Text string }

func serveRoom(node *clusterd.Node, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	room := pubsub.NewTopic[Line]("room " + r.PathValue("id"))
	lines, err := room.Listen(ctx, node) // first, so that a connected browser misses nothing
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	conn, err := websocket.Accept(w, r, nil)
	if err != nil {
		return
	}
	defer conn.Close(websocket.StatusGoingAway, "reconnect")
	go func() {
		defer cancel() // the browser has left
		for {
			var line Line
			if wsjson.Read(context.Background(), conn, &line) != nil || room.Publish(node, line) != nil {
				return
			}
		}
	}()
	for line, err := range lines { // ends with an error when the node stops
		if err != nil || wsjson.Write(ctx, conn, line) != nil {
			return
		}
	}
}

func routes(via entity.Caller) (http.Handler, error) {
	node, mux := clusterd.NodeOf(via.System()), http.NewServeMux()
	mux.HandleFunc("GET /rooms/{id}", func(w http.ResponseWriter, r *http.Request) { serveRoom(node, w, r) })
	return mux, nil
}

var service = app.Config{Name: "rooms", HTTP: routes}

func main() {
	if err := service.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
