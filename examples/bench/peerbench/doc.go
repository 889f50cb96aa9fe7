// Peerbench compares Pando with other Go actor runtimes on the same workloads:
//
//	go run .                                  everything, 9 rounds of 1 s
//	go run . -runs 1 -d 100ms                 a quick run
//	go run . -only tell1,ask -peers goakt     two workloads, against one peer
//	go run . -into ../../../docs/reference/peerbench.md   replaces the tables of that page
//	go run . -only remote                     between two processes, over loopback
//	go run . -only cluster                    entities and topics on three nodes
//
// Each measurement runs in a separate child process. Rounds are interleaved: a workload is measured
// on every runtime before the next workload begins, so that changes in machine speed affect all
// runtimes equally. The tables go to stdout, progress to stderr.
//
// Each [Runtime] has its own file, which describes how it is tuned. A workload reports an error
// instead of a number if a message, a reply or a stop is lost.
package main
