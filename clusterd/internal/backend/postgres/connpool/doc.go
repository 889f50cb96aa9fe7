// Package connpool runs Pando's transactions on connections of the application's pool.
//
//	epoch, err := connpool.For(pool).Send(ctx, connpool.Write, &batch)
//
// It borrows connections instead of opening a second pool, so the application's limit, hooks and
// credentials apply. Settings last for one transaction, so they neither affect the application's queries
// nor depend on a session, which a pooler does not keep.
//
// Whatever the pool's configuration and the server's defaults are:
//
//   - Text is UTF-8, and a successful commit is on disk and on the synchronous standbys.
//   - No [Class] of transactions starves another.
//   - Connections to a standby or to a silent server are closed, and attempts to connect that hang do not
//     delay the use of a new primary.
//   - A transaction whose client has vanished is terminated when it blocks another.
//
// The package makes no retries, and reads from no idle connection. Any goroutine may use a [Pool].
package connpool
