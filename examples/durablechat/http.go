package main

import (
	"cmp"
	"embed"
	"net/http"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

//go:embed static
var static embed.FS

func routes(via entity.Caller) (http.Handler, error) {
	api, err := entityhttp.Config{Identify: identify, PathFields: true}.Handler(via,
		entityhttp.Query("GET /api/rooms", RoomList.List),
		entityhttp.Call("POST /api/rooms/{id}/lines", http.StatusCreated, Say.Call),
		entityhttp.Query("GET /api/rooms/{id}/lines", Read),
		entityhttp.Events("GET /api/rooms/{id}/events", Rooms),
		entityhttp.OpenAPI("GET /api/openapi.json"))
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("/api/", api)
	mux.Handle("GET /static/", http.FileServerFS(static))
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) { http.ServeFileFS(w, r, static, "static/index.html") })
	return requirePassword(mux), nil
}

// identify admits everyone. A real service would check a session cookie here.
func identify(r *http.Request) (who entity.Identity, id string, err error) {
	return entity.Identity{}, cmp.Or(r.PathValue("id"), allRooms), nil
}
