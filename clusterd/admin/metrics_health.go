package admin

import (
	"cmp"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// health exports the list of problems, and the facts about the process. It asks no other node, so a
// scrape also works during a network partition.
func (c collector) health(to metricSink) {
	o, counts := c.overview(), map[string]int{}
	for _, p := range o.Problems {
		counts[p.Code]++
	}
	for _, condition := range health.Conditions() {
		gauge(to, "problems", "Problems that this node sees in itself or in the cluster. pandoctl status describes them.",
			counts[condition.Code], "code", condition.Code, "severity", string(condition.Severity))
	}
	info, memory := c.node.Self().Info, o.Nodes[0].Memory
	gauge(to, "build_info", "Always 1. The labels give the application's version, and Pando's release and protocol version.", 1,
		"cluster_name", o.Cluster.Name, "version", strings.ToValidUTF8(info.Version, "?"), "release", release(), "protocol", strconv.Itoa(int(info.Speaks())))
	gauge(to, "protocol_finalized", "The finalized protocol version. Cluster-wide.", int(c.node.Finalized()))
	gauge(to, "memory_used_bytes", "Memory that counts against pando_memory_limit_bytes: the process's anonymous memory, or its live heap if that limit is GOMEMLIMIT.", memory.Used)
	gauge(to, "memory_limit_bytes", "The limit that the process is closest to: the memory of its container or machine (on Linux), or GOMEMLIMIT. 0 if none is known.", memory.Limit)
	expires, _ := c.node.CertificateExpiry()
	gauge(to, "certificate_expiry_timestamp_seconds", "Unix time at which this node's certificate expires, or the CA in TLSFiles if that is earlier. 0 without TLS, or if a callback supplies the certificate.", max(expires.Unix(), 0))
}

// release returns the version of Pando's module in this program. It is never empty.
var release = sync.OnceValue(func() string {
	const module, unknown = "github.com/pando-go/pando", "(devel)"
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == module {
				return cmp.Or(cmp.Or(m.Replace, m).Version, unknown)
			}
		}
	}
	return unknown
})
