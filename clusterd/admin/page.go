package admin

import (
	"embed"
	"io/fs"
	"net/http"
	"strings"
)

//go:embed static
var static embed.FS

// pagePolicy allows the page to load and request only resources of this service.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// routePage serves the dashboard to browsers, and the list of routes to other clients.
func (h *Handler) routePage() {
	root, err := fs.Sub(static, "static")
	if err != nil {
		panic("admin: embedded files: " + err.Error())
	}
	files := http.FileServerFS(root)
	serve := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", pagePolicy)
		w.Header().Set("Referrer-Policy", "no-referrer")
		files.ServeHTTP(w, r)
	}
	h.mux.Handle("GET /page/", http.StripPrefix("/page", http.HandlerFunc(serve)))
	h.mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Vary", "Accept")
		if !strings.Contains(r.Header.Get("Accept"), "text/html") {
			h.serveIndex(w, r)
			return
		}
		serve(w, r)
	})
}
