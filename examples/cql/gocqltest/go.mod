module github.com/pando-go/pando/examples/cql/gocqltest

go 1.27.0

replace github.com/pando-go/pando => ../../..

require (
	github.com/apache/cassandra-gocql-driver/v2 v2.2.0
	github.com/pando-go/pando v0.0.0-00010101000000-000000000000
)

require gopkg.in/inf.v0 v0.9.1 // indirect
