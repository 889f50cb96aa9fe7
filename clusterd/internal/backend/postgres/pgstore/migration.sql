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
