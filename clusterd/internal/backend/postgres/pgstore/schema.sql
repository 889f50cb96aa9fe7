-- Version 1 of the schema for Pando's typed entities. Times of type bigint are nanoseconds since 1970.
-- An index with a predicate that is always true serves only the queries that repeat that predicate.

CREATE TABLE pando.migrations (
    version integer PRIMARY KEY,
    applied timestamptz NOT NULL DEFAULT now()
);

-- One row names the cluster that holds the schema. The first node inserts it.
CREATE TABLE pando.cluster (
    singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    store_id  bigint  NOT NULL,
    name      text    NOT NULL,
    shards    integer NOT NULL,
    holder    text    NOT NULL DEFAULT '', -- the cluster's identity; empty if released
    tenure    bigint  NOT NULL DEFAULT 0,  -- random; changes with the holder
    counter   bigint  NOT NULL DEFAULT 0,  -- raised by each renewal
    last_join bigint  NOT NULL DEFAULT 0   -- the newest view in which a renewing node has joined
);

-- The latest claim of each shard. Every commit is conditional on the token.
CREATE TABLE pando.shards (
    shard   integer PRIMARY KEY,
    token   bigint NOT NULL DEFAULT 0,
    run     bigint NOT NULL DEFAULT 0,
    tenure  bigint NOT NULL DEFAULT 0,
    address text   NOT NULL DEFAULT '',
    uid     bigint NOT NULL DEFAULT 0,
    view    bigint NOT NULL DEFAULT 0,
    seq     bigint NOT NULL DEFAULT 0
);

-- One receipt for each recent transaction.
CREATE TABLE pando.commits (
    id      bigint PRIMARY KEY,
    created timestamptz NOT NULL DEFAULT now(),
    shards  integer[] -- whose writes took effect
);

-- Numbers of a shard that only grow, and are rarely written.
CREATE TABLE pando.marks (
    shard integer,
    name  text COLLATE "C",
    value bigint NOT NULL,
    PRIMARY KEY (shard, name)
);

-- Nodes read json_text or bytes, because jsonb reorders keys and rewrites numbers.
CREATE TABLE pando.entities (
    kind      text COLLATE "C",
    id        text COLLATE "C",
    shard     integer NOT NULL,
    version   integer NOT NULL,
    state     jsonb GENERATED ALWAYS AS (json_text::jsonb) STORED,
    json_text text,
    bytes     bytea, -- protobuf, or JSON beyond the limits of jsonb
    PRIMARY KEY (kind, id)
) WITH (fillfactor = 80, toast_tuple_target = 4080);
CREATE INDEX entities_by_shard ON pando.entities (shard, kind, id) WHERE shard >= 0;
CREATE INDEX entities_by_version ON pando.entities (version, kind) WHERE version > 0;

-- Timers and unfinished tasks.
CREATE TABLE pando.timers (
    kind     text COLLATE "C",
    id       text COLLATE "C",
    internal boolean, -- a task, or the entity's expiry
    name     text COLLATE "C",
    shard    integer NOT NULL,
    due      bigint  NOT NULL,
    run      bigint  NOT NULL,
    seq      bigint  NOT NULL,
    method   text COLLATE "C" NOT NULL,
    data     bytea,
    PRIMARY KEY (kind, id, internal, name)
);
CREATE INDEX timers_by_due ON pando.timers (shard, due, kind, id) WHERE shard >= 0;
CREATE INDEX timers_by_method ON pando.timers (method, kind) WHERE method <> '';

-- Sends that their receivers have not confirmed. A parked send has an empty kind.
CREATE TABLE pando.outbox (
    shard  integer,
    number bigint,
    kind   text   NOT NULL,
    id     text   NOT NULL,
    method text   NOT NULL,
    since  bigint NOT NULL,
    data   bytea,
    PRIMARY KEY (shard, number)
);

-- Sends that were handled and may be delivered again. The sending shard repeats none below low.
CREATE TABLE pando.received (
    shard  integer,
    sender integer,
    number bigint,
    low    bigint NOT NULL,
    kind   text   NOT NULL,
    id     text   NOT NULL,
    PRIMARY KEY (shard, sender, number)
);

-- The latest call of each caller's session, so that a retry applies once.
CREATE TABLE pando.calls (
    shard   integer,
    session bigint,
    number  bigint NOT NULL,
    handled bigint NOT NULL,
    expiry  bigint NOT NULL,
    outcome bytea,
    PRIMARY KEY (shard, session)
) WITH (fillfactor = 70);

CREATE TABLE pando.idempotency_keys (
    kind        text COLLATE "C",
    id          text COLLATE "C",
    key         text COLLATE "C",
    shard       integer NOT NULL,
    method      text    NOT NULL,
    expiry      bigint  NOT NULL,
    fingerprint bytea,
    outcome     bytea,
    PRIMARY KEY (kind, id, key)
);
CREATE INDEX idempotency_keys_by_expiry ON pando.idempotency_keys (shard, expiry);

-- What each shard knows about its feed: counters, and the offsets of the projections.
CREATE TABLE pando.feeds (
    shard   integer PRIMARY KEY,
    trimmed bigint NOT NULL, -- no projection needs the entries up to this number
    state   bytea  NOT NULL
) WITH (fillfactor = 30);

-- Events that wait for projections. An empty name marks a change of the entity's state.
CREATE TABLE pando.feed (
    shard  integer,
    number bigint,
    kind   text COLLATE "C" NOT NULL,
    id     text COLLATE "C" NOT NULL,
    name   text COLLATE "C" NOT NULL,
    time   bigint NOT NULL,
    data   bytea,
    PRIMARY KEY (shard, number)
);
CREATE INDEX feed_by_name ON pando.feed (name, kind) WHERE length(name) > 0;

-- The histories of the entities. json_text can be cast to jsonb.
CREATE TABLE pando.history (
    kind      text COLLATE "C",
    id        text COLLATE "C",
    number    bigint,
    shard     integer NOT NULL,
    name      text COLLATE "C" NOT NULL,
    time      bigint  NOT NULL,
    json_text text,
    bytes     bytea, -- protobuf, or JSON beyond the limits of jsonb
    PRIMARY KEY (kind, id, number)
);
CREATE INDEX history_by_shard ON pando.history (shard, kind, id, number) WHERE shard >= 0;
CREATE INDEX history_by_number ON pando.history (shard, number) WHERE name <> '';
CREATE INDEX history_by_name ON pando.history (name, kind) WHERE length(name) > 0;

-- Histories that were too long to erase in one transaction. Their events up to the number are being deleted.
CREATE TABLE pando.erasures (
    kind   text COLLATE "C",
    id     text COLLATE "C",
    number bigint,
    PRIMARY KEY (kind, id, number)
);

INSERT INTO pando.migrations (version) VALUES (1);
