// Package remote connects actor systems over the network. It carries messages, watches, spawn
// requests and control messages between nodes, using one TCP port per node.
//
// # Usage
//
//	ln, err := net.Listen("tcp", "127.0.0.1:7001") // beyond loopback, set TLS or Plaintext
//	...
//	r, err := remote.Listen(sys, ln, remote.Config{})
//	...
//	defer r.Close(ctx)
//
// After Listen, r delivers messages to every PID with a host:port address, whether they are sent
// through typed refs or through protoactor. A program that other nodes cannot dial calls [Connect]
// instead. Package clusterd sets up the transport for a cluster node, and reports membership
// changes to it through [Remote.Known] and [Remote.Removed].
//
// # Delivery
//
// A node dials a peer when it has something to send. It opens a few connections for user messages,
// chosen by receiver, and one for control and system messages. Replies, publications and the protocols
// of services do not share a connection with tells. The peer sends acknowledgements back on each.
// Both directions are independent, so simultaneous dials do not conflict. Idle connections are closed.
//
//   - User messages: at most once, in order for each pair of sender and
//     receiver. They wait in a bounded queue while the peer is slow or unreachable; see Config.QueueBytes. A broken
//     connection loses and duplicates nothing while both processes run. An unsendable message
//     becomes a dead letter with its reason: the queue is full (actor.ErrMailboxFull), the node
//     was removed or restarted (actor.ErrNodeRemoved), the message has no codec or is too large
//     (actor.ErrNotPortable).
//   - System messages (watch, unwatch, terminated, stop): in order, exactly
//     once for each incarnation, however often the connection breaks.
//   - Terminated: exactly once for each watch, when the actor stopped, when
//     there is no such actor, or when its node is reported as removed. A broken connection or a
//     node's restart alone never causes it. A system that uses [Connect] counts as removed after
//     a minute's absence or a restart. So does an address that never responded, after a day.
//   - Control messages: in order, at most once; failure is reported.
//
// User and control messages may overtake each other. So may replies, publications and tells, and a
// restarted node's messages and a Terminated for its previous incarnation.
//
// # Security
//
// Config.TLSFiles (or TLS) and Config.Secrets control who may connect. Config.Expose controls which
// named actors other nodes may reach; by default none. Refs of anonymous actors are capabilities:
// they work for any holder.
//
// # Concurrency
//
// All methods of [Remote] may be called from any goroutine. Telling, posting and watching never
// block. The goroutine that reads a connection puts messages into mailboxes and calls
// [Service].Receive. Actors run on their dispatchers. Close stops and waits for every goroutine
// that this package started, except one in the constructor of a remotely spawned actor.
//
// # Optimizations
//
// A protobuf message is encoded and decoded about twice as fast if it has the methods that
// [vtprotobuf] generates for its features size, marshal and unmarshal. The wire format is the same,
// so nodes need not agree on them. A type is left to package proto if its methods are older than its
// fields, or would alter a message. Before vtprotobuf v0.6.2, that can be any type with a float or with a
// message in a oneof. Stored data never uses the methods.
//
// Config.DisableBusyPoll stops readers from polling their sockets between rapid asks.
//
// # Limitations
//
// A dead letter may still have arrived, if the connection broke permanently before the
// acknowledgement. A message may arrive twice if its sender stays partitioned while the receiver
// forgets about Config.MaxPeers other addresses. Without TLS, a peer's claimed address is not
// verified. For the threat model, see
// https://github.com/pando-go/pando/blob/main/docs/operations/security.md#threat-model.
//
// # Source files
//
// An outgoing message is encoded in process.go and codec.go. It gets its lane in lanechoice.go, and
// waits in userqueue.go, or in flow.go if it is large. The lane's goroutine in lane.go connects with
// dial.go, takes batches from userqueue_lane.go, and writes them to outbound.go. They stay in
// sendwindow.go until they are acknowledged, or else end in deadletter.go. Control and system messages
// wait in controlqueue.go instead.
//
// An incoming connection is admitted in accept.go. Its frames are read in inbound.go, and acknowledged in
// acknowledger.go. Each message is decoded and handed to its receiver in deliver.go, if exposure.go
// allows it.
//
// [vtprotobuf]: https://github.com/planetscale/vtprotobuf
package remote
