// Package durable provides virtual actors whose state survives the loss of their node. As in package
// sharding, an entity is named by a kind and an id, and the same ref reaches it from every node. Its
// state is replicated on several nodes, and each change is committed before the caller gets a reply.
//
//	type account struct{ state bankpb.Account }
//
//	func (a *account) State() proto.Message { return &a.state }
//
//	func (a *account) Receive(c *durable.Context, m *bankpb.Deposit) error {
//		a.state.Balance += m.Amount
//		c.Reply(&bankpb.Balance{Amount: a.state.Balance})
//		return nil
//	}
//
//	var Account = durable.NewKind("account", func(id string) durable.Behavior[*bankpb.Deposit] { return &account{} })
//
//	data, err := datadir.Open("/var/lib/bank")
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{durable.Host(durable.Config{Store: data}, Account)},
//	})
//	ada := durable.Ref(node, Account, "ada")
//	balance, err := durable.Ask[*bankpb.Balance](ctx, ada.With(&bankpb.Deposit{Amount: 5}))
//
// # State
//
// A behavior is either [Stateful], with one protobuf message that is stored whenever it changes, or
// [Sourced], which uses event sourcing. An error or a panic discards the changes of that message.
//
// A message's timers ([Context.After]) and sends to other entities ([Context.Send]) are stored
// atomically with the state. [Entities] lists all entities of a kind in the cluster.
//
// # Shards
//
// The 16384 slots are divided into Config.Shards shards. Each shard is a Raft group of Config.Replicas
// nodes. One of them, the primary, runs the shard's entities, one message at a time for the whole
// shard, so handlers must not block. The next messages are handled while earlier changes are being
// replicated. A reply is held back until the changes that it may reveal have reached their [Level].
//
// # Errors
//
// If [Ask] gets no reply, its error says whether the message was certainly not handled ([ErrNotDone])
// or may have been ([ErrUnknownOutcome]).
//
// # Concurrency
//
// All functions may be called from any goroutine. The methods of a behavior are called one at a time,
// and a [Context] is valid during one call.
//
// # Limits
//
// A message of Tell or Ask is handled at most once. One sender's messages to an entity stay in order,
// also when either of them moves, unless a node fails or a handler blocks its shard for over a second during a
// move. [Keys], [Count], [Total] and [Peek] read the local replica, which may lag behind the primary.
package durable
