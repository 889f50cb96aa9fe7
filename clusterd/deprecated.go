package clusterd

// Deprecated: Use [SeparateClusterDetected].
type IslandDetected = SeparateClusterDetected
