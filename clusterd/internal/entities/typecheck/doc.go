// Package typecheck keeps a program from reading a renamed field as zero, and from starting on values that it
// cannot decode.
//
// The [Checker] of each starting host records the shapes of its types in a catalog, which is the state of a
// built-in entity, and learns whether they conflict with those of earlier programs. If they do, it reads the
// stored values of those types. While one of them confirms the conflict, or the catalog or values are unavailable, the
// node is not ready and does not write.
//
// Values carry no description of their type. Only a value with an unknown field makes its reader's [Guard] consult
// the catalog, so other values cost nothing, and do not depend on the catalog's shard.
//
// The packages below this one are its parts:
//
//	shape      describes types, and compares them
//	valuescan  searches the stored values of a type
//	verdict    decides on readiness and writes, as a pure state machine
package typecheck
