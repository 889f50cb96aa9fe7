// Package inspect defines what operators can see of entities. The runtimes fill in these types, the
// admin service merges them across nodes and serves them as JSON, and pandoctl prints them. The JSON
// keys are part of the admin API.
//
// Kinds have their stored names, so a typed kind begins with "typed:".
package inspect
