package clusterd

import "github.com/pando-go/pando/clusterd/engine/member"

// Deprecated: Use [SeparateClusterDetected].
type IslandDetected = SeparateClusterDetected

// Deprecated: Use [ServiceHandle.Host].
func (n *Node) Host(kind string) error { return n.ServiceHandle().Host(kind) }

// Deprecated: Use [ServiceHandle.PublishMeta].
func (n *Node) Publish(key, value string) error { return n.ServiceHandle().PublishMeta(key, value) }

// Deprecated: Use [ServiceHandle.Compare].
func (n *Node) Compare(key, value string) error { return n.ServiceHandle().Compare(key, value) }

// Deprecated: Use [ServiceHandle.Attach].
func (n *Node) Attach(name string, s Attached) error { return n.ServiceHandle().Attach(name, s) }

// Deprecated: Use [ServiceHandle.Attachment].
func (n *Node) Attachment(name string) Attached { return n.ServiceHandle().Attachment(name) }

// Deprecated: Use [ServiceHandle.Post].
func (n *Node) Post(to member.Node, service string, payload []byte) {
	n.ServiceHandle().Post(to, service, payload)
}

// Deprecated: Use [ServiceHandle.Poke].
func (n *Node) Poke(service string) { n.ServiceHandle().Poke(service) }

// Deprecated: Use [ServiceHandle.Drained].
func (n *Node) Drained(service string) { n.ServiceHandle().Drained(service) }

// Deprecated: Use [ServiceHandle.RequireMessageSize].
func (n *Node) RequireMessageSize(bytes int) error {
	return n.ServiceHandle().RequireMessageSize(bytes)
}

// Deprecated: Use [ServiceHandle.KeepsData].
func (n *Node) KeepsData(service, id string) error { return n.ServiceHandle().KeepsData(service, id) }

// Deprecated: Use [ServiceHandle.ClusterHasData].
func (n *Node) ClusterHasData(service string) bool { return n.ServiceHandle().ClusterHasData(service) }

// Deprecated: Use [ServiceHandle.DataGivenUp].
func (n *Node) DataGivenUp() bool { return n.ServiceHandle().DataGivenUp() }

// Deprecated: Use [ServiceHandle.RequireProtocol].
func (n *Node) RequireProtocol(version uint32) error {
	return n.ServiceHandle().RequireProtocol(version)
}
