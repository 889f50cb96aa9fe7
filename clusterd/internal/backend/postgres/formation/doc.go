// Package formation forms and heals a cluster whose only configuration is its database.
//
// The lease on the schema is the cluster's external lease, and the owners of the shards are its contact
// points. Nodes with seeds write both too, so such a cluster can switch one node at a time. Each node reads
// the lease ten times per lease period, and follows [ownership.Takeover]:
//
//   - A node that is no member tries to join the owners of the shards, once it has seen the lease change.
//     A node on a copy of the database thus never joins the original's nodes.
//   - If the lease is released or abandoned, such a node draws a cluster ID and takes the lease for it. Only
//     the node that succeeds forms a cluster, so there is no need to count nodes.
//   - It waits with that while an owner replies that its cluster still runs in-memory entities without the
//     database. It cannot join that cluster either, because they cannot prove that they share a database.
//   - A member starts over if it has no quorum and the lease is abandoned, or if another cluster renews it.
//   - Nodes without handlers keep their cluster findable, but leave the lease vacant. A node with handlers
//     that fails to join them takes it.
//
// Views are still decided by a quorum of the members. Unlike with lease.Majority, they neither wait for the
// database nor are recorded in it. An outage therefore leaves the membership alone, a failover cannot lose
// a view, and a node that has missed views can take over. If a failover loses a takeover, the new cluster
// takes the lease again, or starts over if another one was faster.
//
// The lease always fences typed entities. In-memory entities pause only if the cluster has removed a member
// since its last renewal; see [ownership.Missing]. A quorum that loses the database therefore keeps running
// them beside new nodes that reach none of its members, and beside members that it had removed earlier.
package formation
