SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA pando;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE pando.bookkeeping (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    state bytea NOT NULL
);
CREATE TABLE pando.calls (
    shard integer NOT NULL,
    session bigint NOT NULL,
    number bigint NOT NULL,
    handled bigint NOT NULL,
    expiry bigint NOT NULL,
    outcome bytea
)
WITH (fillfactor='70');
CREATE TABLE pando.cluster (
    singleton boolean DEFAULT true NOT NULL,
    store_id bigint NOT NULL,
    name text NOT NULL,
    shards integer NOT NULL,
    holder text DEFAULT ''::text NOT NULL,
    tenure bigint DEFAULT 0 NOT NULL,
    counter bigint DEFAULT 0 NOT NULL,
    last_join bigint DEFAULT 0 NOT NULL,
    CONSTRAINT cluster_singleton_check CHECK (singleton)
);
CREATE TABLE pando.commits (
    id bigint NOT NULL,
    created timestamp with time zone DEFAULT now() NOT NULL,
    shards integer[]
);
CREATE TABLE pando.dropped_maps (
    map_id bytea NOT NULL
);
CREATE TABLE pando.entities (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    version integer NOT NULL,
    state jsonb GENERATED ALWAYS AS ((json_text)::jsonb) STORED,
    json_text text,
    bytes bytea
)
WITH (fillfactor='80', toast_tuple_target='4080');
CREATE TABLE pando.erasures (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL
);
CREATE TABLE pando.feed (
    shard integer NOT NULL,
    number bigint NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    "time" bigint NOT NULL,
    data bytea
);
CREATE TABLE pando.feeds (
    shard integer NOT NULL,
    trimmed bigint NOT NULL,
    state bytea NOT NULL
)
WITH (fillfactor='30');
CREATE TABLE pando.history (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    shard integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    "time" bigint NOT NULL,
    json_text text,
    bytes bytea
);
CREATE TABLE pando.idempotency_keys (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    method text NOT NULL,
    expiry bigint NOT NULL,
    fingerprint bytea,
    outcome bytea
);
CREATE TABLE pando.items (
    map_id bytea NOT NULL,
    key bytea NOT NULL,
    json_text text,
    bytes bytea
);
CREATE TABLE pando.join_secret (
    singleton boolean DEFAULT true NOT NULL,
    secret text NOT NULL,
    CONSTRAINT join_secret_secret_check CHECK ((length(secret) >= 32)),
    CONSTRAINT join_secret_singleton_check CHECK (singleton)
);
CREATE TABLE pando.maps (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    map_id bytea NOT NULL,
    count bigint NOT NULL,
    size bigint NOT NULL,
    int_keys boolean NOT NULL,
    highest_key bytea NOT NULL
)
WITH (fillfactor='80');
CREATE TABLE pando.marks (
    shard integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    value bigint NOT NULL
);
CREATE TABLE pando.migrations (
    version integer NOT NULL,
    applied timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE pando.outbox (
    shard integer NOT NULL,
    number bigint NOT NULL,
    kind text NOT NULL,
    id text NOT NULL,
    method text NOT NULL,
    since bigint NOT NULL,
    data bytea
);
CREATE TABLE pando.projection_offsets (
    projection text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    build bigint NOT NULL,
    commits bigint NOT NULL,
    data bytea NOT NULL
)
WITH (fillfactor='30');
CREATE TABLE pando.received (
    shard integer NOT NULL,
    sender integer NOT NULL,
    number bigint NOT NULL,
    low bigint NOT NULL,
    kind text NOT NULL,
    id text NOT NULL
);
CREATE TABLE pando.shards (
    shard integer NOT NULL,
    token bigint DEFAULT 0 NOT NULL,
    run bigint DEFAULT 0 NOT NULL,
    tenure bigint DEFAULT 0 NOT NULL,
    address text DEFAULT ''::text NOT NULL,
    uid bigint DEFAULT 0 NOT NULL,
    view bigint DEFAULT 0 NOT NULL,
    seq bigint DEFAULT 0 NOT NULL
);
CREATE TABLE pando.timers (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    internal boolean NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    due bigint NOT NULL,
    run bigint NOT NULL,
    seq bigint NOT NULL,
    method text NOT NULL COLLATE pg_catalog."C",
    data bytea
);
CREATE TABLE public.label_log (
    "position" integer NOT NULL,
    id text,
    label text
);
CREATE SEQUENCE public.label_log_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.label_log_position_seq OWNED BY public.label_log."position";
ALTER TABLE ONLY public.label_log ALTER COLUMN "position" SET DEFAULT nextval('public.label_log_position_seq'::regclass);
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'label', '\x017b226576656e74207265706c61636564223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2276616c7565222c226e756d626572223a317d5d7d5d7d5d7d2c227265717565737420736574223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2276616c7565222c226e756d626572223a317d5d7d5d7d5d7d2c22726573756c7420736574223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2276616c7565222c226e756d626572223a317d5d7d5d7d5d7d2c2273746174652076657273696f6e2031223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2276616c7565222c226e756d626572223a317d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'pando.index.shelf.by-room', '\x017b2272657175657374206c697374223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a226166746572227d2c7b226e616d65223a226c696d6974227d2c7b226e616d65223a2272657665727365227d5d7d5d7d5d7d2c22726573756c74206c697374223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a226b6579227d2c7b226e616d65223a2276616c7565227d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'draft', '\x017b2273746174652076657273696f6e2031223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f726473227d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'page', '\x017b2272657175657374206164642d6c61746572223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f7264227d2c7b226e616d65223a2252656a656374227d2c7b226e616d65223a2254616773227d5d7d5d7d5d7d2c227265717565737420626f756e6365223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f7264227d2c7b226e616d65223a2252656a656374227d2c7b226e616d65223a2254616773227d5d7d5d7d5d7d2c22726571756573742065646974223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f7264227d2c7b226e616d65223a2252656a656374227d2c7b226e616d65223a2254616773227d5d7d5d7d5d7d2c2273746174652076657273696f6e2032223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f726473227d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'shelf', '\x017b226d6170206e616d6564223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2276616c7565222c226e756d626572223a317d5d7d5d7d5d7d2c226d6170206e756d6265726564223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22576f726473227d5d7d5d7d5d7d2c2273746174652076657273696f6e2031223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a22526f6f6d227d2c7b226e616d65223a225469746c65227d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.fields', 'price', '\x017b2273746174652076657273696f6e2031223a7b22656e7472696573223a5b7b2273747275637473223a5b7b226669656c6473223a5b7b226e616d65223a2243656e7473227d5d7d5d7d5d7d7d');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.shard', '{8209}notes', '\x01d205320a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d120f0802120b74797065643a7368656c66');
INSERT INTO pando.bookkeeping (kind, id, state) VALUES ('pando.shard', '{3560}notes', '\x01d205320a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d120f0802120b74797065643a7368656c66');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, 2076434491420564723, 1, 946684828720000000, 946684888720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, -9099259949632742845, 57, 946684836720000000, 946684896720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, 1710664895863795207, 4, 946684836720000000, 946684896720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, -5869923354080032955, 49, 946684836720000000, 946684896720000000, '\x08011209226578706972657322');
INSERT INTO pando.cluster (singleton, store_id, name, shards, holder, tenure, counter, last_join) VALUES (true, 4098734164423348896, 'test', 2, '00dc6acfadf41a7243286803458f9173/0', 9112798250175460184, 127, 1);
INSERT INTO pando.commits (id, created, shards) VALUES (4468768922100544857, '2027-01-02 11:07:20.172111+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123474, '2027-01-02 11:07:20.182041+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1042518003220451835, '2027-01-02 11:07:20.207072+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123475, '2027-01-02 11:07:20.211082+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123476, '2027-01-02 11:07:20.25295+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123477, '2027-01-02 11:07:20.260988+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123478, '2027-01-02 11:07:20.265536+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123480, '2027-01-02 11:07:20.270791+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123479, '2027-01-02 11:07:20.269631+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123481, '2027-01-02 11:07:20.279463+00', '{0,1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123482, '2027-01-02 11:07:20.2806+00', '{1,0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981851, '2027-01-02 11:07:20.287058+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1171215811852947062, '2027-01-02 11:07:20.299934+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206807, '2027-01-02 11:07:20.322943+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123484, '2027-01-02 11:07:20.341639+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981852, '2027-01-02 11:07:20.341703+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123483, '2027-01-02 11:07:20.342226+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206808, '2027-01-02 11:07:20.343016+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206809, '2027-01-02 11:07:20.344533+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981853, '2027-01-02 11:07:20.345742+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123485, '2027-01-02 11:07:20.345989+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206810, '2027-01-02 11:07:20.3478+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123486, '2027-01-02 11:07:20.349961+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981854, '2027-01-02 11:07:20.350309+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206811, '2027-01-02 11:07:20.353636+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981855, '2027-01-02 11:07:20.354658+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123487, '2027-01-02 11:07:20.354894+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206812, '2027-01-02 11:07:20.359065+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981856, '2027-01-02 11:07:20.360516+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123488, '2027-01-02 11:07:20.360908+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206813, '2027-01-02 11:07:20.36338+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123489, '2027-01-02 11:07:20.364354+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981857, '2027-01-02 11:07:20.364621+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206814, '2027-01-02 11:07:20.365018+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123490, '2027-01-02 11:07:20.367795+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981858, '2027-01-02 11:07:20.367705+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206815, '2027-01-02 11:07:20.368446+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981859, '2027-01-02 11:07:20.370538+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123491, '2027-01-02 11:07:20.37047+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206816, '2027-01-02 11:07:20.371364+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123492, '2027-01-02 11:07:20.375239+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981860, '2027-01-02 11:07:20.375566+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206817, '2027-01-02 11:07:20.376029+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981861, '2027-01-02 11:07:20.376974+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123493, '2027-01-02 11:07:20.379533+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206818, '2027-01-02 11:07:20.392629+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981862, '2027-01-02 11:07:20.393657+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123494, '2027-01-02 11:07:20.394301+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206819, '2027-01-02 11:07:20.394844+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123495, '2027-01-02 11:07:20.395769+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981863, '2027-01-02 11:07:20.396075+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206820, '2027-01-02 11:07:20.396875+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981864, '2027-01-02 11:07:20.398181+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123496, '2027-01-02 11:07:20.398722+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123497, '2027-01-02 11:07:20.399626+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206821, '2027-01-02 11:07:20.400727+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123498, '2027-01-02 11:07:20.401965+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981865, '2027-01-02 11:07:20.402724+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206822, '2027-01-02 11:07:20.403361+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123499, '2027-01-02 11:07:20.404341+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981866, '2027-01-02 11:07:20.40484+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206823, '2027-01-02 11:07:20.405524+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981867, '2027-01-02 11:07:20.406598+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123500, '2027-01-02 11:07:20.407266+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206824, '2027-01-02 11:07:20.407922+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981868, '2027-01-02 11:07:20.408946+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123501, '2027-01-02 11:07:20.409376+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206825, '2027-01-02 11:07:20.409825+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123502, '2027-01-02 11:07:20.410637+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981869, '2027-01-02 11:07:20.411103+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206826, '2027-01-02 11:07:20.412217+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123503, '2027-01-02 11:07:20.413224+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981870, '2027-01-02 11:07:20.413898+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206827, '2027-01-02 11:07:20.414448+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981871, '2027-01-02 11:07:20.417602+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123504, '2027-01-02 11:07:20.419136+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206828, '2027-01-02 11:07:20.435453+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123505, '2027-01-02 11:07:20.438967+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981872, '2027-01-02 11:07:20.452701+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123506, '2027-01-02 11:07:20.452828+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206829, '2027-01-02 11:07:20.45351+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123507, '2027-01-02 11:07:20.45405+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981873, '2027-01-02 11:07:20.455129+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123508, '2027-01-02 11:07:20.455038+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206830, '2027-01-02 11:07:20.462935+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981874, '2027-01-02 11:07:20.464112+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123509, '2027-01-02 11:07:20.464456+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206831, '2027-01-02 11:07:20.464878+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123510, '2027-01-02 11:07:20.465769+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981875, '2027-01-02 11:07:20.465933+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206832, '2027-01-02 11:07:20.466486+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981876, '2027-01-02 11:07:20.467627+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123511, '2027-01-02 11:07:20.46756+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206833, '2027-01-02 11:07:20.469079+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206834, '2027-01-02 11:07:20.475064+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206835, '2027-01-02 11:07:20.481305+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206836, '2027-01-02 11:07:20.487737+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206837, '2027-01-02 11:07:20.493452+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206838, '2027-01-02 11:07:20.49516+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206839, '2027-01-02 11:07:20.503459+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206840, '2027-01-02 11:07:20.511089+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206841, '2027-01-02 11:07:20.515105+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206842, '2027-01-02 11:07:20.51974+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123512, '2027-01-02 11:07:20.522747+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206843, '2027-01-02 11:07:20.5275+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123513, '2027-01-02 11:07:20.531526+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206844, '2027-01-02 11:07:20.533208+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206845, '2027-01-02 11:07:20.536337+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123514, '2027-01-02 11:07:20.539317+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206846, '2027-01-02 11:07:20.540494+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123515, '2027-01-02 11:07:20.545599+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123516, '2027-01-02 11:07:20.549937+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981877, '2027-01-02 11:07:20.550169+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206847, '2027-01-02 11:07:20.550741+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206848, '2027-01-02 11:07:20.551974+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123517, '2027-01-02 11:07:20.555268+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981878, '2027-01-02 11:07:20.556719+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123518, '2027-01-02 11:07:20.559177+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206849, '2027-01-02 11:07:20.559965+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206850, '2027-01-02 11:07:20.560712+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123519, '2027-01-02 11:07:20.561458+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123520, '2027-01-02 11:07:20.567916+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123521, '2027-01-02 11:07:20.571849+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981879, '2027-01-02 11:07:20.57208+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206851, '2027-01-02 11:07:20.573394+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123522, '2027-01-02 11:07:20.574111+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123523, '2027-01-02 11:07:20.581471+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123524, '2027-01-02 11:07:20.584024+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123525, '2027-01-02 11:07:20.591291+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123526, '2027-01-02 11:07:20.592184+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123527, '2027-01-02 11:07:20.594147+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123528, '2027-01-02 11:07:20.615448+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206852, '2027-01-02 11:07:20.616863+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206853, '2027-01-02 11:07:20.618482+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206854, '2027-01-02 11:07:20.623903+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206855, '2027-01-02 11:07:20.624787+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123529, '2027-01-02 11:07:20.626681+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123530, '2027-01-02 11:07:20.632509+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206856, '2027-01-02 11:07:20.635313+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206857, '2027-01-02 11:07:20.638255+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123531, '2027-01-02 11:07:20.639074+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123532, '2027-01-02 11:07:20.642949+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206858, '2027-01-02 11:07:20.646439+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206859, '2027-01-02 11:07:20.649967+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123533, '2027-01-02 11:07:20.654207+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981880, '2027-01-02 11:07:20.698527+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123534, '2027-01-02 11:07:20.663052+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123535, '2027-01-02 11:07:20.669844+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123536, '2027-01-02 11:07:20.698086+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206861, '2027-01-02 11:07:20.719765+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123539, '2027-01-02 11:07:20.72852+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206862, '2027-01-02 11:07:20.731524+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981883, '2027-01-02 11:07:20.732824+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206863, '2027-01-02 11:07:20.734137+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981884, '2027-01-02 11:07:20.73536+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206864, '2027-01-02 11:07:20.743675+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206865, '2027-01-02 11:07:20.75106+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206866, '2027-01-02 11:07:20.755297+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206867, '2027-01-02 11:07:20.76058+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123542, '2027-01-02 11:07:20.763997+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206869, '2027-01-02 11:07:20.783321+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123544, '2027-01-02 11:07:20.787045+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206871, '2027-01-02 11:07:20.796244+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206872, '2027-01-02 11:07:20.804262+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123547, '2027-01-02 11:07:20.806572+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123548, '2027-01-02 11:07:20.81406+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123549, '2027-01-02 11:07:20.815125+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123550, '2027-01-02 11:07:20.818656+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123551, '2027-01-02 11:07:20.823652+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206874, '2027-01-02 11:07:20.825751+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123554, '2027-01-02 11:07:20.833355+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206875, '2027-01-02 11:07:20.834102+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123555, '2027-01-02 11:07:20.834731+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981887, '2027-01-02 11:07:20.845904+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206877, '2027-01-02 11:07:20.84861+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206878, '2027-01-02 11:07:20.8494+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206880, '2027-01-02 11:07:20.861981+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123569, '2027-01-02 11:07:20.928519+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123570, '2027-01-02 11:07:20.930886+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123571, '2027-01-02 11:07:20.933308+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981888, '2027-01-02 11:07:20.941005+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206886, '2027-01-02 11:07:20.942352+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206887, '2027-01-02 11:07:20.943802+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123573, '2027-01-02 11:07:20.954745+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123574, '2027-01-02 11:07:20.95954+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206889, '2027-01-02 11:07:20.963421+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123576, '2027-01-02 11:07:20.981535+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206891, '2027-01-02 11:07:20.983289+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206860, '2027-01-02 11:07:20.699449+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123537, '2027-01-02 11:07:20.700851+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123565, '2027-01-02 11:07:20.917239+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206890, '2027-01-02 11:07:20.980104+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981892, '2027-01-02 11:07:20.981273+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123538, '2027-01-02 11:07:20.717546+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981882, '2027-01-02 11:07:20.728721+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123540, '2027-01-02 11:07:20.73291+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123541, '2027-01-02 11:07:20.735685+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206868, '2027-01-02 11:07:20.768305+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123543, '2027-01-02 11:07:20.780586+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206870, '2027-01-02 11:07:20.791054+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123545, '2027-01-02 11:07:20.795619+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123546, '2027-01-02 11:07:20.804029+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981885, '2027-01-02 11:07:20.824188+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206873, '2027-01-02 11:07:20.824911+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123552, '2027-01-02 11:07:20.826746+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123553, '2027-01-02 11:07:20.830351+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981886, '2027-01-02 11:07:20.833024+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206876, '2027-01-02 11:07:20.839561+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123556, '2027-01-02 11:07:20.843882+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123557, '2027-01-02 11:07:20.845774+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206879, '2027-01-02 11:07:20.858425+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123558, '2027-01-02 11:07:20.869376+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123559, '2027-01-02 11:07:20.870336+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123560, '2027-01-02 11:07:20.880119+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206881, '2027-01-02 11:07:20.895866+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206882, '2027-01-02 11:07:20.898022+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206883, '2027-01-02 11:07:20.901271+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123561, '2027-01-02 11:07:20.90364+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123562, '2027-01-02 11:07:20.905285+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123563, '2027-01-02 11:07:20.906672+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123564, '2027-01-02 11:07:20.909455+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206885, '2027-01-02 11:07:20.912237+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123566, '2027-01-02 11:07:20.91938+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123567, '2027-01-02 11:07:20.920561+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123568, '2027-01-02 11:07:20.921923+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123572, '2027-01-02 11:07:20.941186+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981889, '2027-01-02 11:07:20.955901+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206888, '2027-01-02 11:07:20.956451+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981890, '2027-01-02 11:07:20.959251+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981881, '2027-01-02 11:07:20.717618+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (4482226123833206884, '2027-01-02 11:07:20.911074+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6878150203685981891, '2027-01-02 11:07:20.966064+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (7404712145980123575, '2027-01-02 11:07:20.96664+00', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'projected', 0, 1, NULL, '\x0a0161');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'snapshot-cleared', 1, 1, '{"Room":"snapshot-hall","Title":"b"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'snapshot-listed', 0, 1, '{"Room":"snapshot-hall","Title":"a"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'snapshot-moving', 0, 1, '{"Room":"snapshot-hall","Title":"c"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-loans', 0, 2, '{"Words":["b"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('pando.limit', 'shelf/lend/snapshot-loans', 0, 1, '{"Running":1,"Admitted":1,"Last":3}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'snapshot-signed', 0, 1, '{"Room":"","Title":"adabob"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-cursors', 0, 2, '{"Words":["AANdATs_gSWXqKVwSqppwQ","AANdATs_gSYmzPzPiCZ-Lg"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('price', 'snapshot-price', 0, 1, '{"Cents":100}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-city', 0, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-sends-delivered', 1, 2, '{"Words":["b","f"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-sends-pending', 1, 2, '{"Words":["u"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-task-attempts', 1, 2, '{"Words":["a"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-keys', 1, 2, '{"Words":["ü"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'snapshot-label', 0, 1, NULL, '\x0a0162');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('draft', 'snapshot-draft', 0, 1, '{"Words":["expires"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'log-cleared', 1, 1, '{"Room":"log-hall","Title":"b"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'log-listed', 1, 1, '{"Room":"log-hall","Title":"a"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'log-moving', 1, 1, '{"Room":"log-hall","Title":"c"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-loans', 0, 2, '{"Words":["b"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('pando.limit', 'shelf/lend/log-loans', 0, 1, '{"Running":1,"Admitted":1,"Last":3}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('shelf', 'log-signed', 1, 1, '{"Room":"","Title":"adabob"}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-cursors', 0, 2, '{"Words":["AANdAT1oLYHSJo1VAmphUQ","AANdAT1oLYLm_hekHmuLuA"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('price', 'log-price', 0, 1, '{"Cents":100}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-city', 1, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-sends-pending', 0, 2, '{"Words":["u"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-sends-delivered', 1, 2, '{"Words":["b","f"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-task-attempts', 0, 2, '{"Words":["a"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-keys', 0, 2, '{"Words":["ü"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'log-label', 0, 1, NULL, '\x0a0162');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('draft', 'log-draft', 0, 1, '{"Words":["expires"]}', NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500007, 'label', 'snapshot-label', 'replaced', 946684828720000000, '\x');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500008, 'label', 'snapshot-label', 'labeled', 946684828720000000, '\x226122');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500009, 'label', 'snapshot-label', '', 946684828720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500010, 'label', 'snapshot-label', 'replaced', 946684828720000000, '\x0a0161');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500011, 'label', 'snapshot-label', 'labeled', 946684828720000000, '\x226222');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500012, 'label', 'snapshot-label', '', 946684828720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500013, 'label', 'log-label', 'replaced', 946684836720000000, '\x');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500014, 'label', 'log-label', 'labeled', 946684836720000000, '\x226122');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500015, 'label', 'log-label', '', 946684836720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500016, 'label', 'log-label', 'replaced', 946684836720000000, '\x0a0161');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500017, 'label', 'log-label', 'labeled', 946684836720000000, '\x226222');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684800500018, 'label', 'log-label', '', 946684836720000000, NULL);
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (0, 946684800500006, '\x08ac82fed993a0d70110a682fed993a0d7011a1b0951878d67d7d3b91310a182fed993a0d70118a082fed993a0d701224c0a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c2212095f45422810e97a0310a682fed993a0d7012900651070cf4c230d22500a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c22260917f1d4398370e86d10a682fed993a0d701200228a482fed993a0d7013151878d67d7d3b9132900651070cf4c230d');
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (1, 946684836720002, '\x0882dba0eb93a0d7011082dba0eb93a0d7011a1709e11c0dfef6b999821081dba0eb93a0d70118dfd8a211224c0a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c22120911ef3d61b25b0d511082dba0eb93a0d7012900651070cf4c230d22500a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c222609dff052d4b10ca3131082dba0eb93a0d701200128a182fed993a0d7013193329bbf14fc511e2900651070cf4c230d');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684800500002, 0, 'replaced', 946684820720000000, NULL, '\x');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684800500003, 0, 'labeled', 946684820720000000, '"a"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('shelf', 'snapshot-signed', 946684800500005, 0, 'signed', 946684828720000000, '"ada"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('shelf', 'snapshot-signed', 946684800500006, 0, 'signed', 946684828720000000, '"bob"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684800500010, 0, 'replaced', 946684828720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684800500011, 0, 'labeled', 946684828720000000, '"b"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('shelf', 'log-signed', 946684836720001, 1, 'signed', 946684836720000000, '"ada"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('shelf', 'log-signed', 946684836720002, 1, 'signed', 946684836720000000, '"bob"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684800500016, 0, 'replaced', 946684836720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684800500017, 0, 'labeled', 946684836720000000, '"b"', NULL);
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'projected', 'a', 0, 'set', 946771220720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-loans', 'B2QTK2SJFW6Q2JZNDSNAOOK2YL', 0, 'add', 946861225720000000, '\xc100f95c1913f9c72fc1f4ef0847e1e7', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('shelf', 'snapshot-signed', '$subject:N1kqDRLtzJ2HzJbOEzb9kh2H4etEnvgh', 0, 'sign', 946771228720000000, '\x44136fa355b3678a1146ad16f7e8649e', '\x080112052261646122');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('shelf', 'snapshot-signed', '$subject:5H8yFyYNqfdWf3W5CNPhyBjneW-GlLQy', 0, 'sign', 946771228720000000, '\x44136fa355b3678a1146ad16f7e8649e', '\x0801120822616461626f6222');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'rejection', 1, 'edit', 946771228720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-task-attempts', 'FDSQ7WFCRXQMBTPU4MWEYQYHNL', 1, 'add', 946857688720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'result', 1, 'edit', 946771228720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'a', 0, 'set', 946771228720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'b', 0, 'set', 946771228720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-loans', 'KOIB3NEAKSI7BHXGNG6SZYBRMV', 0, 'add', 946861233720000000, '\xc100f95c1913f9c72fc1f4ef0847e1e7', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('shelf', 'log-signed', '$subject:N1kqDRLtzJ2HzJbOEzb9kh2H4etEnvgh', 1, 'sign', 946771236720000000, '\x44136fa355b3678a1146ad16f7e8649e', '\x080112052261646122');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('shelf', 'log-signed', '$subject:5H8yFyYNqfdWf3W5CNPhyBjneW-GlLQy', 1, 'sign', 946771236720000000, '\x44136fa355b3678a1146ad16f7e8649e', '\x0801120822616461626f6222');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'rejection', 0, 'edit', 946771236720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-task-attempts', 'IHFUAC3BYAFOHZKWHUOXMMKVLJ', 0, 'add', 946857696720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'result', 0, 'edit', 946771236720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'a', 0, 'set', 946771236720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'b', 0, 'set', 946771236720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x8801f2524a63a8d72b6eda9c7711af8c', '\x7fffffffffffffff', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x8801f2524a63a8d72b6eda9c7711af8c', '\x800000000000000a', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x51faed6fc22ae9f3d2c1bd10e1717716', '\x', NULL, '\x');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x51faed6fc22ae9f3d2c1bd10e1717716', '\xc3bc', NULL, '\x0a02c39c');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x8801f2524a63a8d72b6eda9c7711af8c', '\x8000000000000002', '{"Words":["x","x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\xcd654d6ffdf7525c0d4c09c1e9933445', '\x61', NULL, '\x0a0141');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x956350d5574bde23ff21e7e89982eee1', '\x3030363131383163643661323635343139363030363639363935643337363534', NULL, '\x0a560a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d120d736e617073686f742d68616c6c1a126220736e617073686f742d636c65617265642210c100f95c1913f9c72fc1f4ef0847e1e7');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x0893c701729335b8d6140368863c6370', '\x8000000000000002', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x591fe5843177725eaa96eb386691c922', '\x6220736e617073686f742d636c6561726564', '"b"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x8143ae4b9d39a588408ddc768e3392d4', '\x3530313139343833323964386635636234373131383138666333633037366361', NULL, '\x0a550a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d120d736e617073686f742d68616c6c1a116120736e617073686f742d6c69737465642210ac8d8342bbb2362d13f0a559a3621bb4');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x591fe5843177725eaa96eb386691c922', '\x6120736e617073686f742d6c6973746564', '"a"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x43daca5012a4441b3b4dccb3488dd99a', '\x6564386236656436323665653365623835343337366662363932323039383438', NULL, '\x0a550a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d120d736e617073686f742d68616c6c1a116320736e617073686f742d6d6f76696e672210879923da020d1533f4d8e921ea7bac61');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x591fe5843177725eaa96eb386691c922', '\x6320736e617073686f742d6d6f76696e67', '"c"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6b62f0095e67b5e439f473a45b4d3503', '\x423251544b32534a46573651324a5a4e44534e414f4f4b32594c', '1', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6b62f0095e67b5e439f473a45b4d3503', '\x3745454c4e334657353237574658523645374756365257515635', '2', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\xe8b1fac6d19e611bb0f5357cfa22109f', '\x8000000000000002', '{"TaskKey":"7EELN3FW527WFXR6E7GV6RWQV5","Kind":"typed:shelf","ID":"snapshot-loansc","Method":"lend","Name":"loan","Limit":1}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6b62f0095e67b5e439f473a45b4d3503', '\x434f474b414d433435335834423452324d4c4751533353475a4e', '3', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\xe8b1fac6d19e611bb0f5357cfa22109f', '\x8000000000000003', '{"TaskKey":"COGKAMC453X4B4R2MLGQS3SGZN","Kind":"typed:shelf","ID":"snapshot-loansa","Method":"lend","Name":"loan","Limit":1}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x059695116d1b03ee2f4365a932c13078', '\xc3bc', NULL, '\x0a02c39c');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6f78873b6ba559c15f17066ca6c44caf', '\x7fffffffffffffff', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6f78873b6ba559c15f17066ca6c44caf', '\x800000000000000a', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x059695116d1b03ee2f4365a932c13078', '\x', NULL, '\x');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6f78873b6ba559c15f17066ca6c44caf', '\x8000000000000002', '{"Words":["x","x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x46c6a812e7bea5464b02ae761c298f42', '\x61', NULL, '\x0a0141');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\xa524910c4bc9a9bed9b9f1d5ae9a35a6', '\x6339376330336137383130386334613830396137326433383331396137356163', NULL, '\x0a4c0a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d12086c6f672d68616c6c1a0d62206c6f672d636c65617265642210c100f95c1913f9c72fc1f4ef0847e1e7');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x5f405bf6a84e14a7db7c3e61ca9290a3', '\x8000000000000002', '{"Words":["x"]}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x66efc3c7770a64621dc519c63a060778', '\x62206c6f672d636c6561726564', '"b"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x6531bdb0d0fb8b8a78db3997b2844dd8', '\x6563306564343933346234326232623536303264613038306133346635373263', NULL, '\x0a4b0a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d12086c6f672d68616c6c1a0c61206c6f672d6c69737465642210ac8d8342bbb2362d13f0a559a3621bb4');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x66efc3c7770a64621dc519c63a060778', '\x61206c6f672d6c6973746564', '"a"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\xafce8f1522395c0e389cbd400ea4b8a9', '\x3663613335613030333266313333316337653065373335306535316630343761', NULL, '\x0a4b0a1f74797065643a70616e646f2e696e6465782e7368656c662e62792d726f6f6d12086c6f672d68616c6c1a0c63206c6f672d6d6f76696e672210879923da020d1533f4d8e921ea7bac61');
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x66efc3c7770a64621dc519c63a060778', '\x63206c6f672d6d6f76696e67', '"c"', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x557652f70e04fce7644cbb9cd0f08601', '\x4b4f4942334e45414b534937424858474e4736535a5942524d56', '1', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x91ce8bd5705e857d2ab101be6a4fa573', '\x8000000000000002', '{"TaskKey":"QYD3NNWKKFX5JIECFQZXH7WZKC","Kind":"typed:shelf","ID":"log-loansc","Method":"lend","Name":"loan","Limit":1}', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x557652f70e04fce7644cbb9cd0f08601', '\x515944334e4e574b4b4658354a49454346515a584837575a4b43', '2', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x557652f70e04fce7644cbb9cd0f08601', '\x544b4135354e4f5742415551445054573746475636525337374e', '3', NULL);
INSERT INTO pando.items (map_id, key, json_text, bytes) VALUES ('\x91ce8bd5705e857d2ab101be6a4fa573', '\x8000000000000003', '{"TaskKey":"TKA55NOWBAUQDPTW7FGV6RS77N","Kind":"typed:shelf","ID":"log-loansa","Method":"lend","Name":"loan","Limit":1}', NULL);
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-items', 'named', '\x51faed6fc22ae9f3d2c1bd10e1717716', 2, 6, false, '\xc3bc');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-items', 'numbered', '\x8801f2524a63a8d72b6eda9c7711af8c', 3, 73, true, '\x800000000000000a');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-cleared', 'named', '\xcd654d6ffdf7525c0d4c09c1e9933445', 1, 4, false, '\x61');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-cleared', '$indexes', '\x956350d5574bde23ff21e7e89982eee1', 1, 120, false, '\x3030363131383163643661323635343139363030363639363935643337363534');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-cleared', 'numbered', '\x0893c701729335b8d6140368863c6370', 1, 23, true, '\x8000000000000002');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-listed', '$indexes', '\x8143ae4b9d39a588408ddc768e3392d4', 1, 119, false, '\x3530313139343833323964386635636234373131383138666333633037366361');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'snapshot-moving', '$indexes', '\x43daca5012a4441b3b4dccb3488dd99a', 1, 119, false, '\x6564386236656436323665653365623835343337366662363932323039383438');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.index.shelf.by-room', 'snapshot-hall', 'entries', '\x591fe5843177725eaa96eb386691c922', 3, 61, false, '\x6420736e617073686f742d64656c65746564');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.limit', 'shelf/lend/snapshot-loans', 'positions', '\x6b62f0095e67b5e439f473a45b4d3503', 3, 81, false, '\x434f474b414d433435335834423452324d4c4751533353475a4e');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.limit', 'shelf/lend/snapshot-loans', 'waiting', '\xe8b1fac6d19e611bb0f5357cfa22109f', 2, 264, true, '\x8000000000000003');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-items', 'named', '\x059695116d1b03ee2f4365a932c13078', 2, 6, false, '\xc3bc');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-items', 'numbered', '\x6f78873b6ba559c15f17066ca6c44caf', 3, 73, true, '\x800000000000000a');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-cleared', 'named', '\x46c6a812e7bea5464b02ae761c298f42', 1, 4, false, '\x61');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-cleared', '$indexes', '\xa524910c4bc9a9bed9b9f1d5ae9a35a6', 1, 110, false, '\x6339376330336137383130386334613830396137326433383331396137356163');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-cleared', 'numbered', '\x5f405bf6a84e14a7db7c3e61ca9290a3', 1, 23, true, '\x8000000000000002');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-listed', '$indexes', '\x6531bdb0d0fb8b8a78db3997b2844dd8', 1, 109, false, '\x6563306564343933346234326232623536303264613038306133346635373263');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('shelf', 'log-moving', '$indexes', '\xafce8f1522395c0e389cbd400ea4b8a9', 1, 109, false, '\x3663613335613030333266313333316337653065373335306535316630343761');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.index.shelf.by-room', 'log-hall', 'entries', '\x66efc3c7770a64621dc519c63a060778', 3, 46, false, '\x64206c6f672d64656c65746564');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.limit', 'shelf/lend/log-loans', 'positions', '\x557652f70e04fce7644cbb9cd0f08601', 3, 81, false, '\x544b4135354e4f5742415551445054573746475636525337374e');
INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key) VALUES ('pando.limit', 'shelf/lend/log-loans', 'waiting', '\x91ce8bd5705e857d2ab101be6a4fa573', 2, 254, true, '\x8000000000000003');
INSERT INTO pando.marks (shard, name, value) VALUES (0, 'floor', 946684813500000000);
INSERT INTO pando.marks (shard, name, value) VALUES (1, 'sent', 946684846669823);
INSERT INTO pando.marks (shard, name, value) VALUES (0, 'sent', 946684846669823);
INSERT INTO pando.migrations (version, applied) VALUES (1, '2027-01-02 11:07:20.027044+00');
INSERT INTO pando.migrations (version, applied) VALUES (2, '2027-01-02 11:07:20.027044+00');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684828720003, 'page', 'snapshot-sends-pending', 'add', 946684828720000000, '\x0a032275223a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684828720004, 'page', 'snapshot-sends-pending', 'add-later', 946684828720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684828720005, 'page', 'snapshot-sends-pending', 'add-later', 946684828720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a240a0a74797065643a70616765120e736e617073686f742d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684828720006, 'page', 'snapshot-sends-pending', 'add-later', 946684828720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684828720009, '', 'parked:0d234cd6021b6c004b0bd329', '', 946684828720000000, '\x0a1c0a0a74797065643a70616765120e736e617073686f742d73656e647312300a0a74797065643a706167651215736e617073686f742d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2f0a032261223a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564220d656469745f72656a656374656429006c1b02d64c230d');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684836720003, 'page', 'log-sends-pending', 'add', 946684836720000000, '\x0a032275223a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684836720004, 'page', 'log-sends-pending', 'add-later', 946684836720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684836720005, 'page', 'log-sends-pending', 'add-later', 946684836720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a1f0a0a74797065643a7061676512096c6f672d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684836720006, 'page', 'log-sends-pending', 'add-later', 946684836720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684836720008, '', 'parked:0d234cd7def1bc0069405664', '', 946684836720000000, '\x0a170a0a74797065643a7061676512096c6f672d73656e6473122b0a0a74797065643a7061676512106c6f672d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2a0a032261223a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564220d656469745f72656a65637465642900bcf1ded74c230d');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 1, 1414988665835417823, 1, '\x09dff052d4b10ca31310a182fed993a0d701200128a182fed993a0d7013193329bbf14fc511e');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 0, 7919703653644300567, 2, '\x0917f1d4398370e86d10a482fed993a0d701200228a482fed993a0d7013151878d67d7d3b913');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 1, 946684825720003, 946684825720002, 'pando.index.shelf.by-room', 'snapshot-hall');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 1, 946684825720004, 946684825720003, 'pando.index.shelf.by-room', 'snapshot-hall');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684828720007, 946684828720001, 'page', 'snapshot-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684828720003, 946684828720001, 'page', 'snapshot-sends-pending');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684828720008, 946684828720001, 'page', 'snapshot-sends');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684833720001, 946684828720003, 'pando.limit', 'shelf/lend/log-loans');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684833720002, 946684828720003, 'shelf', 'log-loansb');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684834720001, 946684828720003, 'pando.limit', 'shelf/lend/log-loans');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684836720003, 946684828720003, 'page', 'log-sends-pending');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684836720002, 946684828720003, 'page', 'log-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684836720007, 946684828720003, 'page', 'log-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684836720001, 946684828720003, 'page', 'log-sends-parked');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 1, 946684836720001, 946684836720001, 'page', 'log-sends');
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (0, 6818235546943459580, 1, 9112798250175460184, 'n1:1', 992670960845387044, 2, 3);
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (1, 573532909397151864, 3, 9112798250175460184, 'n3:1', 992670960845755152, 3, 5);
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('pando.job', 'nightly', false, 'tick', 0, 946686600000000000, 1, 1, 'tick', '\x0a027b7d1a11120a33302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'snapshot-loansb', true, 'task loan', 1, 0, 3, 2, 'lend', '\x0a1022736e617073686f742d6c6f616e732221000e4b4fd54c230d2a1a423251544b32534a46573651324a5a4e44534e414f4f4b32594ca206197368656c662f6c656e642f736e617073686f742d6c6f616e73');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'snapshot-loansc', true, 'task loan', 1, 946771226720000000, 3, 3, 'lend', '\x0a1022736e617073686f742d6c6f616e73222100d8e58ad54c230d2a1a3745454c4e334657353237574658523645374756365257515635a206197368656c662f6c656e642f736e617073686f742d6c6f616e73a80601');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'snapshot-loansa', true, 'task loan', 0, 946771227720000000, 1, 2, 'lend', '\x0a1022736e617073686f742d6c6f616e73222100a280c6d54c230d2a1a434f474b414d433435335834423452324d4c4751533353475a4ea206197368656c662f6c656e642f736e617073686f742d6c6f616e73a80601');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'a', 1, 946687228720000000, 3, 5, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'b', 1, 946687800000000000, 3, 6, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'c', 1, 946688340000000000, 3, 7, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'd', 1, 946688460000000000, 3, 8, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-task', true, 'task a', 0, 0, 1, 3, 'capitalize', '\x0a0322612221006c1b02d64c230d2a1a46445351375746435258514d42545055344d5745595159484e4c');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('draft', 'snapshot-draft', true, 'expiry', 0, 946686741220000000, 1, 4, '$expire', '\x210031a133f04c230d');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'log-loansb', true, 'task loan', 0, 0, 1, 6, 'lend', '\x0a0b226c6f672d6c6f616e732221005e212cd74c230d2a1a4b4f4942334e45414b534937424858474e4736535a5942524d56a206147368656c662f6c656e642f6c6f672d6c6f616e73');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'log-loansc', true, 'task loan', 0, 946771234720000000, 1, 7, 'lend', '\x0a0b226c6f672d6c6f616e7322210028bc67d74c230d2a1a515944334e4e574b4b4658354a49454346515a584837575a4b43a206147368656c662f6c656e642f6c6f672d6c6f616e73a80601');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('shelf', 'log-loansa', true, 'task loan', 1, 946771235720000000, 3, 10, 'lend', '\x0a0b226c6f672d6c6f616e73222100f256a3d74c230d2a1a544b4135354e4f5742415551445054573746475636525337374ea206147368656c662f6c656e642f6c6f672d6c6f616e73a80601');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'a', 0, 946687236720000000, 1, 8, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'b', 0, 946687800000000000, 1, 9, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'c', 0, 946688340000000000, 1, 10, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'd', 0, 946688460000000000, 1, 11, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-task', true, 'task a', 1, 0, 3, 12, 'capitalize', '\x0a032261222100bcf1ded74c230d2a1a49484655414333425941464f485a4b5748554f584d4d4b564c4a');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('draft', 'log-draft', true, 'expiry', 0, 946686749220000000, 1, 13, '$expire', '\x2100817710f24c230d');
INSERT INTO public.label_log ("position", id, label) VALUES (1, 'projected', 'a');
SELECT pg_catalog.setval('public.label_log_position_seq', 1, true);
ALTER TABLE ONLY pando.bookkeeping
    ADD CONSTRAINT bookkeeping_pkey PRIMARY KEY (kind, id);
ALTER TABLE ONLY pando.calls
    ADD CONSTRAINT calls_pkey PRIMARY KEY (shard, session);
ALTER TABLE ONLY pando.cluster
    ADD CONSTRAINT cluster_pkey PRIMARY KEY (singleton);
ALTER TABLE ONLY pando.commits
    ADD CONSTRAINT commits_pkey PRIMARY KEY (id);
ALTER TABLE ONLY pando.dropped_maps
    ADD CONSTRAINT dropped_maps_pkey PRIMARY KEY (map_id);
ALTER TABLE ONLY pando.entities
    ADD CONSTRAINT entities_pkey PRIMARY KEY (kind, id);
ALTER TABLE ONLY pando.erasures
    ADD CONSTRAINT erasures_pkey PRIMARY KEY (kind, id, number);
ALTER TABLE ONLY pando.feed
    ADD CONSTRAINT feed_pkey PRIMARY KEY (shard, number);
ALTER TABLE ONLY pando.feeds
    ADD CONSTRAINT feeds_pkey PRIMARY KEY (shard);
ALTER TABLE ONLY pando.history
    ADD CONSTRAINT history_pkey PRIMARY KEY (kind, id, number);
ALTER TABLE ONLY pando.idempotency_keys
    ADD CONSTRAINT idempotency_keys_pkey PRIMARY KEY (kind, id, key);
ALTER TABLE ONLY pando.items
    ADD CONSTRAINT items_pkey PRIMARY KEY (map_id, key);
ALTER TABLE ONLY pando.join_secret
    ADD CONSTRAINT join_secret_pkey PRIMARY KEY (singleton);
ALTER TABLE ONLY pando.maps
    ADD CONSTRAINT maps_pkey PRIMARY KEY (kind, id, name);
ALTER TABLE ONLY pando.marks
    ADD CONSTRAINT marks_pkey PRIMARY KEY (shard, name);
ALTER TABLE ONLY pando.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY pando.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (shard, number);
ALTER TABLE ONLY pando.projection_offsets
    ADD CONSTRAINT projection_offsets_pkey PRIMARY KEY (projection, shard);
ALTER TABLE ONLY pando.received
    ADD CONSTRAINT received_pkey PRIMARY KEY (shard, sender, number);
ALTER TABLE ONLY pando.shards
    ADD CONSTRAINT shards_pkey PRIMARY KEY (shard);
ALTER TABLE ONLY pando.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (kind, id, internal, name);
CREATE INDEX entities_by_shard ON pando.entities USING btree (shard, kind, id) WHERE (shard >= 0);
CREATE INDEX entities_by_version ON pando.entities USING btree (version, kind) WHERE (version > 0);
CREATE INDEX feed_by_name ON pando.feed USING btree (name, kind) WHERE (length(name) > 0);
CREATE INDEX history_by_name ON pando.history USING btree (name, kind) WHERE (length(name) > 0);
CREATE INDEX history_by_number ON pando.history USING btree (shard, number) WHERE (name <> ''::text);
CREATE INDEX history_by_shard ON pando.history USING btree (shard, kind, id, number) WHERE (shard >= 0);
CREATE INDEX idempotency_keys_by_expiry ON pando.idempotency_keys USING btree (shard, expiry);
CREATE INDEX maps_by_name ON pando.maps USING btree (name, kind) WHERE (length(name) > 0);
CREATE INDEX timers_by_due ON pando.timers USING btree (shard, due, kind, id) WHERE (shard >= 0);
CREATE INDEX timers_by_method ON pando.timers USING btree (method, kind) WHERE (method <> ''::text);
