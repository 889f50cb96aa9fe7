package main

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"
)

// redisVersion is the version whose replies this server gives. It must stay below 8.4, from which
// Redis tools migrate slots differently.
const redisVersion = "7.0.15"

// info is INFO [section...].
func (c *client) info(args [][]byte) {
	var b strings.Builder
	for _, s := range c.sections() {
		if len(args) > 1 && !wanted(args[1:], s.name) {
			continue
		}
		if b.Len() > 0 {
			b.WriteString("\r\n")
		}
		b.WriteString("# " + s.name + "\r\n" + s.text())
	}
	c.w.Verbatim(b.String())
}

func wanted(names [][]byte, section string) bool {
	for _, name := range names {
		switch strings.ToLower(string(name)) {
		case strings.ToLower(section), "all", "default", "everything":
			return true
		}
	}
	return false
}

type section struct {
	name string
	text func() string
}

func (c *client) sections() []section {
	s := c.srv
	return []section{
		{"Server", func() string {
			return lines("redis_version", redisVersion, "server_name", "pando-kv", "redis_mode", "cluster",
				"os", runtime.GOOS, "arch_bits", 64, "process_id", os.Getpid(), "run_id", s.id,
				"tcp_port", s.port, "uptime_in_seconds", int(time.Since(s.started).Seconds()))
		}},
		{"Clients", func() string { return lines("connected_clients", s.open.Load(), "maxclients", s.limits.clients) }},
		{"Memory", func() string {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			return lines("used_memory", m.HeapAlloc, "used_memory_rss", m.Sys, "maxmemory", int64(s.limits.data))
		}},
		{"Persistence", func() string { return lines("loading", 0) }},
		{"Stats", func() string {
			return lines("total_connections_received", s.accepted.Load(), "total_commands_processed", s.commands.Load())
		}},
		{"Replication", func() string { return lines("role", "master", "connected_slaves", 0) }},
		{"Cluster", func() string { return lines("cluster_enabled", 1) }},
		{"Keyspace", func() string {
			n := int64(0)
			for _, f := range s.backend.keyCounts() {
				n += f.keys
			}
			if n > 0 {
				return fmt.Sprintf("db0:keys=%d\r\n", n)
			}
			return ""
		}},
	}
}

// configSubs lists the CONFIG subcommands. GET has the settings that tools ask for; SET is refused.
func configSubs() []*serverCommand {
	return subs("config",
		&serverCommand{name: "get", arity: -3, run: (*client).configGet},
		&serverCommand{name: "resetstat", arity: 2, run: func(c *client, _ [][]byte) { c.w.OK() }},
		&serverCommand{name: "set", arity: -4, run: func(c *client, _ [][]byte) {
			c.w.Error("ERR CONFIG SET is not supported: configure the node with flags")
		}},
	)
}

func (c *client) configGet(args [][]byte) {
	patterns := args[2:]
	var found [][2]string
	limits := c.srv.limits
	for _, pair := range [][2]string{
		{"appendonly", "no"}, {"bind", c.srv.host}, {"cluster-enabled", "yes"}, {"databases", "1"},
		{"client-output-buffer-limit", fmt.Sprintf("normal %d 0 0", int64(limits.output))},
		{"client-query-buffer-limit", fmt.Sprint(int64(limits.query))}, {"maxclients", fmt.Sprint(limits.clients)},
		{"maxmemory", fmt.Sprint(int64(limits.data))}, {"maxmemory-clients", fmt.Sprint(int64(limits.all))}, {"maxmemory-policy", "noeviction"},
		{"port", fmt.Sprint(c.srv.port)}, {"save", ""}, {"timeout", "0"},
	} {
		for _, p := range patterns {
			if matches(p, pair[0]) {
				found = append(found, pair)
				break
			}
		}
	}
	c.w.Map(len(found))
	for _, pair := range found {
		c.w.Text(pair[0])
		c.w.Text(pair[1])
	}
}

// infoLine returns the client's line in CLIENT INFO and LIST. It is safe for concurrent use.
func (c *client) infoLine() string {
	said := "name= lib-name= resp=2"
	if p := c.infoText.Load(); p != nil {
		said = *p
	}
	return fmt.Sprintf("id=%d addr=%s laddr=%s age=%d db=0 %s",
		c.id, c.from, c.conn.LocalAddr(), int(time.Since(c.since).Seconds()), said)
}

// setInfo sets the client's name, library and protocol version, and publishes them for infoLine.
func (c *client) setInfo(name, lib string, v3 bool) {
	c.name, c.lib, c.w.V3 = name, lib, v3
	version := 2
	if v3 {
		version = 3
	}
	said := fmt.Sprintf("name=%s lib-name=%s resp=%d", name, lib, version)
	c.infoText.Store(&said)
	c.trackMemory(inNames, len(name)+len(lib)+len(said))
}

func (c *client) time([][]byte) {
	now := time.Now()
	c.w.Array(2)
	c.w.Text(fmt.Sprint(now.Unix()))
	c.w.Text(fmt.Sprint(now.Nanosecond() / 1000))
}
