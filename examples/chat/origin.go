package main

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/pando-go/pando/clusterd"
)

// maxKnownPages bounds the memory for a cluster whose members keep changing their addresses.
const maxKnownPages = 4096

// knownPages holds the HTTP addresses of current and former members. A page keeps the origin of the
// node that served it, and needs the other nodes most when that node is gone.
type knownPages struct {
	mu    sync.Mutex
	hosts []string // normalized; the most recently added is last
}

// follow adds each member that the node sees, until ctx or the node ends.
func (k *knownPages) follow(ctx context.Context, c cluster) {
	for ev := range c.Events(ctx) {
		switch ev := ev.(type) {
		case clusterd.Snapshot:
			for _, m := range ev.Members {
				k.add(m)
			}
		case clusterd.MemberChanged:
			k.add(ev.Member)
		}
	}
}

func (k *knownPages) add(m clusterd.Member) {
	host := pageOf(m)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.hosts = append(slices.DeleteFunc(k.hosts, func(h string) bool { return h == host }), host)
	k.hosts = k.hosts[max(0, len(k.hosts)-maxKnownPages):]
}

func (k *knownPages) has(host string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Contains(k.hosts, host)
}

func pageOf(m clusterd.Member) string { return normalizeHost(memberOf(m).Meta[metaHTTP]) }

// foreignOrigin reports whether r's Origin is neither the requested host nor the page of a current or
// former member. Requests without an Origin, which do not come from browsers, are not foreign.
func (s *server) foreignOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return false
	}
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return true
	}
	host := normalizeHost(u.Host)
	servesPage := func(m clusterd.Member) bool { return pageOf(m) == host }
	return host != normalizeHost(r.Host) && !s.pages.has(host) && !slices.ContainsFunc(s.cluster.View().Members, servesPage)
}

// normalizeHost maps loopback addresses to localhost. A page opened as localhost on one node must
// still reach the others, which advertise 127.0.0.1.
func normalizeHost(hostport string) string {
	host, port, err := net.SplitHostPort(strings.ToLower(hostport))
	if err != nil {
		return strings.ToLower(hostport)
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}

// checkOrigin rejects foreign origins and sets the CORS header for members' pages.
func (s *server) checkOrigin(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Vary", "Origin")
		if s.foreignOrigin(r) {
			http.Error(w, "the request's origin is not a member of the cluster", http.StatusForbidden)
			return
		}
		if origin := r.Header.Get("Origin"); origin != "" {
			w.Header().Set("Access-Control-Allow-Origin", origin)
		}
		h(w, r)
	}
}
