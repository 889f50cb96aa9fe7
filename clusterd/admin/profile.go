package admin

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"runtime/pprof"
	"strconv"
	"strings"
	"time"
)

// maxProfileSeconds keeps a CPU profile within requestTimeout.
const maxProfileSeconds = 25

// profile serves the runtime's profiles. Importing net/http/pprof would also publish them, without the
// token, on the program's http.DefaultServeMux.
func (h *Handler) profile(w http.ResponseWriter, r *http.Request) {
	var data bytes.Buffer
	err := h.requireToken(r)
	if err == nil && r.PathValue("name") == "profile" {
		err = h.writeCPUProfile(&data, r)
	} else if err == nil {
		err = writeNamedProfile(&data, r)
	}
	if err != nil {
		respond(w, nil, err)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.Itoa(data.Len()))
	_, _ = data.WriteTo(w) // an error means that the client is gone
}

func (h *Handler) writeCPUProfile(w io.Writer, r *http.Request) error {
	if err := checkArguments(r.Form, []string{"seconds", "at"}); err != nil {
		return err
	}
	seconds, err := strconv.Atoi(cmp.Or(r.FormValue("seconds"), "10"))
	if err != nil || seconds < 1 || seconds > maxProfileSeconds {
		return refuse(http.StatusBadRequest, "seconds=%.40q: want 1 to %d", r.FormValue("seconds"), maxProfileSeconds)
	}
	if err := pprof.StartCPUProfile(w); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	select {
	case <-time.After(time.Duration(seconds) * time.Second):
	case <-r.Context().Done():
	case <-h.node.Done():
	}
	return nil
}

func writeNamedProfile(w io.Writer, r *http.Request) error {
	if err := checkArguments(r.Form, []string{"debug", "at"}); err != nil {
		return err
	}
	p := pprof.Lookup(r.PathValue("name"))
	if p == nil {
		names := []string{"profile (CPU)"}
		for _, p := range pprof.Profiles() {
			names = append(names, p.Name())
		}
		return refuse(http.StatusNotFound, "unknown profile %.40q: want %s", r.PathValue("name"), strings.Join(names, ", "))
	}
	debug := r.FormValue("debug")
	if debug != "" && debug != "0" && debug != "1" { // 2 pauses the process for an unbounded time
		return refuse(http.StatusBadRequest, "debug=%.40q: want 0, or 1 for text", debug)
	}
	return p.WriteTo(w, boolInt(debug == "1"))
}
