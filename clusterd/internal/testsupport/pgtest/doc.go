// Package pgtest runs PostgreSQL servers, standbys and PgBouncer for tests, and the faulty network between
// them and their clients. Package postgrestest exports the part that applications need.
//
//	pair := pgtest.StartPair(t, pgtest.Asynchronous)
//	link := pgtest.NewLink(t, pair.Primary) // clients connect to link.URL()
//	pair.Replication.Refuse()               // later commits will be lost
//	pair.Failover()
//	link.Route(pair.Primary)
//	pair.AddStandby() // for the next failover
//
// Everything listens on the loopback interface, and is removed when the test ends. Only a [Link] is safe
// for concurrent use.
package pgtest
