package seedjoin

// Deprecated: Use [Forming].
const Founding = Forming

// Deprecated: Use [SetStanding].
type Stand = SetStanding

// Deprecated: Use [Dissolve].
type Yield = Dissolve

// Deprecated: Use [JoinSent].
type Asked = JoinSent

// Deprecated: Use [SyncWith].
type Hail = SyncWith

// Deprecated: Use [SettingsDiffer].
type Differs = SettingsDiffer

// Deprecated: Use [SeparateClusterDetected].
type Island = SeparateClusterDetected

// Deprecated: Use [Dissolved].
type Yielded = Dissolved
