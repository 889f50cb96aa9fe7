module github.com/pando-go/pando/examples/bench/cqlbench

go 1.27.0

replace github.com/pando-go/pando => ../../..

require github.com/apache/cassandra-gocql-driver/v2 v2.2.0

require (
	github.com/golang/snappy v0.0.5-0.20231225225746-43d5d4cd4e0e // indirect
	golang.org/x/sys v0.50.0 // indirect
	gopkg.in/inf.v0 v0.9.1 // indirect
)
