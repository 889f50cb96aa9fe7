-- The secret of nodes that have no credentials of their own. Whoever reads it can join their cluster.
CREATE TABLE IF NOT EXISTS pando.join_secret (
    singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    secret    text NOT NULL CHECK (length(secret) >= 32)
);

-- The runtime's own records. They are kept out of the table of entities, which applications query.
CREATE TABLE IF NOT EXISTS pando.bookkeeping (
    kind  text COLLATE "C",
    id    text COLLATE "C",
    state bytea NOT NULL,
    PRIMARY KEY (kind, id)
);

-- The ordered maps of the entities. An empty map has no row.
CREATE TABLE IF NOT EXISTS pando.maps (
    kind        text COLLATE "C",
    id          text COLLATE "C",
    name        text COLLATE "C",
    map_id      bytea   NOT NULL, -- random; changes when the map is cleared
    count       bigint  NOT NULL,
    size        bigint  NOT NULL, -- the bytes of its keys and values
    int_keys    boolean NOT NULL,
    highest_key bytea   NOT NULL, -- an upper bound
    PRIMARY KEY (kind, id, name)
) WITH (fillfactor = 80);
CREATE INDEX IF NOT EXISTS maps_by_name ON pando.maps (name, kind) WHERE length(name) > 0;

-- A key is UTF-8, or a big-endian integer with its sign bit inverted. json_text can be cast to jsonb.
CREATE TABLE IF NOT EXISTS pando.items (
    map_id    bytea,
    key       bytea,
    json_text text,
    bytes     bytea, -- protobuf, or JSON beyond the limits of jsonb
    PRIMARY KEY (map_id, key)
);

-- Maps that were cleared or deleted. Their items are being deleted.
CREATE TABLE IF NOT EXISTS pando.dropped_maps (
    map_id bytea PRIMARY KEY
);
