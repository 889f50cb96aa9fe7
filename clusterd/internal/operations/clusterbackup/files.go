package clusterbackup

// EntitiesFile is the file in a saved backup that holds all shards.
const EntitiesFile = "entities.db"
