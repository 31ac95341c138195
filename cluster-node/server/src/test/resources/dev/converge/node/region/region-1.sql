-- The database of a running region with two partitions, from pg_dump --inserts. Never regenerate it.
CREATE SCHEMA converge_region_eu;
CREATE SCHEMA converge_region_eu_actors;
CREATE SCHEMA converge_region_eu_p0;
CREATE SCHEMA converge_region_eu_p1;
CREATE TABLE converge_region_eu.converge_leases (
    name text NOT NULL,
    owner text NOT NULL,
    expires timestamp with time zone NOT NULL
);
CREATE TABLE converge_region_eu.converge_partitions (
    layout text NOT NULL
);
CREATE TABLE converge_region_eu.converge_placement (
    partition integer NOT NULL,
    server text NOT NULL,
    moving_to text,
    fenced_schema text
);
CREATE TABLE converge_region_eu.converge_replica (
    name character varying(64) NOT NULL,
    incarnation bigint NOT NULL,
    own boolean NOT NULL,
    number integer
);
CREATE TABLE converge_region_eu.converge_schema (
    version integer NOT NULL
);
CREATE TABLE converge_region_eu.converge_state (
    name character varying(255) NOT NULL,
    content bytea NOT NULL
);
CREATE TABLE converge_region_eu.converge_workers (
    name text NOT NULL,
    run text NOT NULL,
    address text NOT NULL,
    is_member boolean NOT NULL,
    since timestamp with time zone NOT NULL,
    expires timestamp with time zone NOT NULL
);
CREATE TABLE converge_region_eu.entity_run (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    first_position bigint NOT NULL,
    positions bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu.erased_entity (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    record bytea,
    stage smallint NOT NULL
);
CREATE TABLE converge_region_eu.event_log (
    "position" bigint NOT NULL,
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    kind smallint NOT NULL,
    origin integer,
    lsn bigint,
    hlc bigint,
    after bytea,
    crc integer,
    event_payload bytea NOT NULL
);
CREATE TABLE converge_region_eu.history_mark (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    events bigint NOT NULL,
    "position" bigint NOT NULL,
    dots character varying NOT NULL,
    content bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu.log_compacted (
    origin integer NOT NULL,
    full_from bigint NOT NULL
);
CREATE TABLE converge_region_eu.log_head (
    id integer NOT NULL,
    owner bigint NOT NULL,
    commits bigint NOT NULL,
    next_position bigint NOT NULL,
    next_lsn bigint NOT NULL,
    promise bigint NOT NULL,
    indexed_to bigint DEFAULT 0 NOT NULL
);
CREATE TABLE converge_region_eu.log_held (
    origin integer NOT NULL,
    next_lsn bigint NOT NULL
);
CREATE TABLE converge_region_eu.message_log (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    crc integer,
    deleted boolean DEFAULT false NOT NULL,
    event_payload bytea NOT NULL,
    event_ser_id integer,
    event_ser_manifest character varying(255),
    adapter_manifest character varying(255),
    writer character varying(255),
    write_timestamp bigint
);
CREATE TABLE converge_region_eu.snapshot (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    created bigint NOT NULL,
    snapshot_ser_id integer NOT NULL,
    snapshot_ser_manifest character varying NOT NULL,
    snapshot_payload bytea NOT NULL,
    crc integer
);
CREATE TABLE converge_region_eu_actors.durable_state (
    global_offset bigint NOT NULL,
    persistence_id character varying(255) NOT NULL,
    revision bigint NOT NULL,
    state_payload bytea NOT NULL,
    state_serial_id integer NOT NULL,
    state_serial_manifest character varying(255),
    tag character varying,
    state_timestamp bigint NOT NULL
);
CREATE SEQUENCE converge_region_eu_actors.durable_state_global_offset_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE converge_region_eu_actors.durable_state_global_offset_seq OWNED BY converge_region_eu_actors.durable_state.global_offset;
CREATE TABLE converge_region_eu_actors.event_journal (
    ordering bigint NOT NULL,
    persistence_id character varying(255) NOT NULL,
    sequence_number bigint NOT NULL,
    deleted boolean DEFAULT false NOT NULL,
    writer character varying(255) NOT NULL,
    write_timestamp bigint,
    adapter_manifest character varying(255),
    event_ser_id integer NOT NULL,
    event_ser_manifest character varying(255) NOT NULL,
    event_payload bytea NOT NULL,
    meta_ser_id integer,
    meta_ser_manifest character varying(255),
    meta_payload bytea
);
CREATE SEQUENCE converge_region_eu_actors.event_journal_ordering_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE converge_region_eu_actors.event_journal_ordering_seq OWNED BY converge_region_eu_actors.event_journal.ordering;
CREATE TABLE converge_region_eu_actors.event_tag (
    event_id bigint NOT NULL,
    tag character varying(256) NOT NULL
);
CREATE TABLE converge_region_eu_actors.snapshot (
    persistence_id character varying(255) NOT NULL,
    sequence_number bigint NOT NULL,
    created bigint NOT NULL,
    snapshot_ser_id integer NOT NULL,
    snapshot_ser_manifest character varying(255) NOT NULL,
    snapshot_payload bytea NOT NULL,
    meta_ser_id integer,
    meta_ser_manifest character varying(255),
    meta_payload bytea
);
CREATE TABLE converge_region_eu_p0.converge_replica (
    name character varying(64) NOT NULL,
    incarnation bigint NOT NULL,
    own boolean NOT NULL,
    number integer
);
CREATE TABLE converge_region_eu_p0.converge_schema (
    version integer NOT NULL
);
CREATE TABLE converge_region_eu_p0.converge_state (
    name character varying(255) NOT NULL,
    content bytea NOT NULL
);
CREATE TABLE converge_region_eu_p0.entity_run (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    first_position bigint NOT NULL,
    positions bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu_p0.erased_entity (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    record bytea,
    stage smallint NOT NULL
);
CREATE TABLE converge_region_eu_p0.event_log (
    "position" bigint NOT NULL,
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    kind smallint NOT NULL,
    origin integer,
    lsn bigint,
    hlc bigint,
    after bytea,
    crc integer,
    event_payload bytea NOT NULL
);
CREATE TABLE converge_region_eu_p0.history_mark (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    events bigint NOT NULL,
    "position" bigint NOT NULL,
    dots character varying NOT NULL,
    content bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu_p0.log_compacted (
    origin integer NOT NULL,
    full_from bigint NOT NULL
);
CREATE TABLE converge_region_eu_p0.log_head (
    id integer NOT NULL,
    owner bigint NOT NULL,
    commits bigint NOT NULL,
    next_position bigint NOT NULL,
    next_lsn bigint NOT NULL,
    promise bigint NOT NULL,
    indexed_to bigint DEFAULT 0 NOT NULL
);
CREATE TABLE converge_region_eu_p0.log_held (
    origin integer NOT NULL,
    next_lsn bigint NOT NULL
);
CREATE TABLE converge_region_eu_p0.message_log (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    crc integer,
    deleted boolean DEFAULT false NOT NULL,
    event_payload bytea NOT NULL,
    event_ser_id integer,
    event_ser_manifest character varying(255),
    adapter_manifest character varying(255),
    writer character varying(255),
    write_timestamp bigint
);
CREATE TABLE converge_region_eu_p0.snapshot (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    created bigint NOT NULL,
    snapshot_ser_id integer NOT NULL,
    snapshot_ser_manifest character varying NOT NULL,
    snapshot_payload bytea NOT NULL,
    crc integer
);
CREATE TABLE converge_region_eu_p0.store_idle (
    number bigint NOT NULL,
    counted bigint NOT NULL,
    known_to bigint NOT NULL,
    body bytea NOT NULL
);
CREATE TABLE converge_region_eu_p0.store_part (
    bucket integer NOT NULL,
    number bigint NOT NULL,
    kind integer NOT NULL,
    body bytea NOT NULL
);
CREATE TABLE converge_region_eu_p0.store_run (
    id integer NOT NULL,
    life bigint NOT NULL,
    sealed boolean NOT NULL,
    owner bigint NOT NULL,
    server text NOT NULL,
    written_by bigint NOT NULL
);
CREATE TABLE converge_region_eu_p0.tables_owner (
    id integer NOT NULL,
    owner bigint NOT NULL,
    commits bigint NOT NULL
);
CREATE TABLE converge_region_eu_p1.converge_replica (
    name character varying(64) NOT NULL,
    incarnation bigint NOT NULL,
    own boolean NOT NULL,
    number integer
);
CREATE TABLE converge_region_eu_p1.converge_schema (
    version integer NOT NULL
);
CREATE TABLE converge_region_eu_p1.converge_state (
    name character varying(255) NOT NULL,
    content bytea NOT NULL
);
CREATE TABLE converge_region_eu_p1.entity_run (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    first_position bigint NOT NULL,
    positions bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu_p1.erased_entity (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    record bytea,
    stage smallint NOT NULL
);
CREATE TABLE converge_region_eu_p1.event_log (
    "position" bigint NOT NULL,
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    kind smallint NOT NULL,
    origin integer,
    lsn bigint,
    hlc bigint,
    after bytea,
    crc integer,
    event_payload bytea NOT NULL
);
CREATE TABLE converge_region_eu_p1.history_mark (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    events bigint NOT NULL,
    "position" bigint NOT NULL,
    dots character varying NOT NULL,
    content bytea NOT NULL,
    crc integer NOT NULL
);
CREATE TABLE converge_region_eu_p1.log_compacted (
    origin integer NOT NULL,
    full_from bigint NOT NULL
);
CREATE TABLE converge_region_eu_p1.log_head (
    id integer NOT NULL,
    owner bigint NOT NULL,
    commits bigint NOT NULL,
    next_position bigint NOT NULL,
    next_lsn bigint NOT NULL,
    promise bigint NOT NULL,
    indexed_to bigint DEFAULT 0 NOT NULL
);
CREATE TABLE converge_region_eu_p1.log_held (
    origin integer NOT NULL,
    next_lsn bigint NOT NULL
);
CREATE TABLE converge_region_eu_p1.message_log (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    crc integer,
    deleted boolean DEFAULT false NOT NULL,
    event_payload bytea NOT NULL,
    event_ser_id integer,
    event_ser_manifest character varying(255),
    adapter_manifest character varying(255),
    writer character varying(255),
    write_timestamp bigint
);
CREATE TABLE converge_region_eu_p1.snapshot (
    persistence_id character varying(600) NOT NULL COLLATE pg_catalog."C",
    sequence_number bigint NOT NULL,
    created bigint NOT NULL,
    snapshot_ser_id integer NOT NULL,
    snapshot_ser_manifest character varying NOT NULL,
    snapshot_payload bytea NOT NULL,
    crc integer
);
CREATE TABLE converge_region_eu_p1.store_idle (
    number bigint NOT NULL,
    counted bigint NOT NULL,
    known_to bigint NOT NULL,
    body bytea NOT NULL
);
CREATE TABLE converge_region_eu_p1.store_part (
    bucket integer NOT NULL,
    number bigint NOT NULL,
    kind integer NOT NULL,
    body bytea NOT NULL
);
CREATE TABLE converge_region_eu_p1.store_run (
    id integer NOT NULL,
    life bigint NOT NULL,
    sealed boolean NOT NULL,
    owner bigint NOT NULL,
    server text NOT NULL,
    written_by bigint NOT NULL
);
CREATE TABLE converge_region_eu_p1.tables_owner (
    id integer NOT NULL,
    owner bigint NOT NULL,
    commits bigint NOT NULL
);
ALTER TABLE ONLY converge_region_eu_actors.durable_state ALTER COLUMN global_offset SET DEFAULT nextval('converge_region_eu_actors.durable_state_global_offset_seq'::regclass);
ALTER TABLE ONLY converge_region_eu_actors.event_journal ALTER COLUMN ordering SET DEFAULT nextval('converge_region_eu_actors.event_journal_ordering_seq'::regclass);
INSERT INTO converge_region_eu.converge_leases VALUES ('partition-0', 'eu-1 e91b6af2-26e1-4aca-9d26-75f569516b18', '2026-12-27 09:53:54.071974+00');
INSERT INTO converge_region_eu.converge_leases VALUES ('partition-1', 'eu-1 e91b6af2-26e1-4aca-9d26-75f569516b18', '2026-12-27 09:53:54.072005+00');
INSERT INTO converge_region_eu.converge_partitions VALUES ('{"version":1,"count":2,"keySegments":1}');
INSERT INTO converge_region_eu.converge_placement VALUES (0, '', NULL, NULL);
INSERT INTO converge_region_eu.converge_placement VALUES (1, '', NULL, NULL);
INSERT INTO converge_region_eu.converge_replica VALUES ('partitioned', 1, true, 1);
INSERT INTO converge_region_eu.converge_schema VALUES (3);
INSERT INTO converge_region_eu.converge_workers VALUES ('eu-1', 'b0c96993-018c-4f5a-97ff-c0e9f8942903', 'pekko://converge-eu@127.0.0.1:9102', true, '2026-12-27 09:53:22.905961+00', '2026-12-27 09:53:54.116883+00');
INSERT INTO converge_region_eu.log_head VALUES (1, 4091850838, 0, 1, 1, 0, 0);
INSERT INTO converge_region_eu_p0.converge_replica VALUES ('eu.0', 1885722592714852605, true, 1);
INSERT INTO converge_region_eu_p0.converge_schema VALUES (3);
INSERT INTO converge_region_eu_p0.converge_state VALUES ('boot', '\x9f01782373657276657220373732333931393636383836393530393335302f3030303030303031f4ff');
INSERT INTO converge_region_eu_p0.converge_state VALUES ('membership', '\x9f016465752e301b1a2b6eb503b288fd016465752e301b1a2b6eb503b288fd000000f4f400ff');
INSERT INTO converge_region_eu_p0.converge_state VALUES ('first-document-settings', '\x7b2276657273696f6e223a312c22736574746c6564223a747275652c226669727374223a7b22636f6e7472616374223a322c226d656d6f223a322c226e6f7465223a302c2270726f66696c65223a31377d2c226d616e75616c223a5b22636f6e7472616374222c226d656d6f225d7d');
INSERT INTO converge_region_eu_p0.converge_state VALUES ('level', '\x9f010200ff');
INSERT INTO converge_region_eu_p0.converge_state VALUES ('compared-types', '\xbf657479706573bf64636172746a7265766973696f6e203168636f6e7472616374785c7265766973696f6e20312c207265736f6c766572206d616e75616c2c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6f636f6e76657267652e646576696365782b7265766973696f6e20312c206576656e74732063653631373164312c20737461746520363435613265656672636f6e76657267652e74656c656d657472796a7265766973696f6e203167636f756e746572781b7265766973696f6e20312c206576656e7473206130373962393937646c697374781b7265766973696f6e20312c206576656e7473203165626539313631646d656d6f785c7265766973696f6e20312c207265736f6c766572206d616e75616c2c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d646e6f746578667265766973696f6e20312c207265736f6c766572206c6173742d7772697465722d77696e732c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6770726f66696c6578617265766973696f6e20312c207265736f6c766572206669656c642d6d657267652c206f6e2d64656c6574652d757064617465207570646174652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6474657874781b7265766973696f6e20312c206576656e74732031656265393136316576616c7565781b7265766973696f6e20312c206576656e7473206135366366353962ffff');
INSERT INTO converge_region_eu_p0.event_log VALUES (1, 'counter|c0', 1, 1, 1, 117857662297374720, NULL, -1914293480, '\x8c026465752e301b1a2b6eb503b288fd011b01a2b6eb5f4b0000016566697273745820c81523088ef2fbd5221699701b6403dfc412fa52e59655dbc90a11cefbf5c643808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p0.event_log VALUES (2, 'counter|c3', 1, 1, 2, 117857662340694017, NULL, -529328247, '\x8c026465752e301b1a2b6eb503b288fd011b01a2b6eb61e000010165666972737458204749bac92d368e12095688ee3a0272cf154def29c2b230f793091accedb0f351808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p0.event_log VALUES (3, 'counter|c4', 1, 1, 3, 117857662349148160, NULL, -1663749704, '\x8c026465752e301b1a2b6eb503b288fd011b01a2b6eb626100000165666972737458209e2ab5c6dca53e2f33bca2bb04764acf73e57abaab7300d8ef1bbaa9c1a92ef9808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p0.log_head VALUES (1, 2825090577, 13, 4, 4, 117857662354980864, 0);
INSERT INTO converge_region_eu_p0.store_part VALUES (313, 1, 0, '\x020102657500010100009b9baeb9d3d6db951a0201000263300202000840637265617465640101009a9baeb9d3d6db951a010b6c77777265676973746572000b6c777772656769737465720101009b9baeb9d3d6db951a0201a2b6eb606d00000422633022');
INSERT INTO converge_region_eu_p0.store_part VALUES (313, 2, 1, '\x020102657500010100009b9baeb9d3d6db951a0200');
INSERT INTO converge_region_eu_p0.store_part VALUES (54, 3, 0, '\x020102657500010100009b9baeb9d3d6db951a0201000263330202000840637265617465640101009a9baeb9d3d6db951a010b6c77777265676973746572000b6c777772656769737465720101009b9baeb9d3d6db951a0201a2b6eb621b00000422633322');
INSERT INTO converge_region_eu_p0.store_part VALUES (54, 4, 1, '\x020102657500010100009b9baeb9d3d6db951a0200');
INSERT INTO converge_region_eu_p0.store_part VALUES (724, 5, 0, '\x020102657500010100009b9baeb9d3d6db951a0201000263340202000840637265617465640101009a9baeb9d3d6db951a010b6c77777265676973746572000b6c777772656769737465720101009b9baeb9d3d6db951a0201a2b6eb629300000422633422');
INSERT INTO converge_region_eu_p0.store_part VALUES (724, 6, 1, '\x020102657500010100009b9baeb9d3d6db951a0200');
INSERT INTO converge_region_eu_p0.store_run VALUES (1, 1885722593578421658, true, 3336426548, '1798365189.482399', 810);
INSERT INTO converge_region_eu_p0.tables_owner VALUES (1, 3336426548, 5);
INSERT INTO converge_region_eu_p1.converge_replica VALUES ('eu.1', 1885722592777579170, true, 1);
INSERT INTO converge_region_eu_p1.converge_schema VALUES (3);
INSERT INTO converge_region_eu_p1.converge_state VALUES ('boot', '\x9f01782373657276657220373732333931393636383836393530393335302f3030303030303031f4ff');
INSERT INTO converge_region_eu_p1.converge_state VALUES ('membership', '\x9f016465752e311b1a2b6eb5076faaa2016465752e311b1a2b6eb5076faaa2000000f4f400ff');
INSERT INTO converge_region_eu_p1.converge_state VALUES ('first-document-settings', '\x7b2276657273696f6e223a312c22736574746c6564223a747275652c226669727374223a7b22636f6e7472616374223a322c226d656d6f223a322c226e6f7465223a302c2270726f66696c65223a31377d2c226d616e75616c223a5b22636f6e7472616374222c226d656d6f225d7d');
INSERT INTO converge_region_eu_p1.converge_state VALUES ('level', '\x9f010200ff');
INSERT INTO converge_region_eu_p1.converge_state VALUES ('compared-types', '\xbf657479706573bf64636172746a7265766973696f6e203168636f6e7472616374785c7265766973696f6e20312c207265736f6c766572206d616e75616c2c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6f636f6e76657267652e646576696365782b7265766973696f6e20312c206576656e74732063653631373164312c20737461746520363435613265656672636f6e76657267652e74656c656d657472796a7265766973696f6e203167636f756e746572781b7265766973696f6e20312c206576656e7473206130373962393937646c697374781b7265766973696f6e20312c206576656e7473203165626539313631646d656d6f785c7265766973696f6e20312c207265736f6c766572206d616e75616c2c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d646e6f746578667265766973696f6e20312c207265736f6c766572206c6173742d7772697465722d77696e732c206f6e2d64656c6574652d7570646174652064656c6574652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6770726f66696c6578617265766973696f6e20312c207265736f6c766572206669656c642d6d657267652c206f6e2d64656c6574652d757064617465207570646174652d77696e732c206f6e2d6372656174652d637265617465206d657267652c207365616c6564205b5d6474657874781b7265766973696f6e20312c206576656e74732031656265393136316576616c7565781b7265766973696f6e20312c206576656e7473206135366366353962ffff');
INSERT INTO converge_region_eu_p1.event_log VALUES (1, 'counter|c1', 1, 1, 1, 117857662325293057, NULL, -1793074765, '\x8c026465752e311b1a2b6eb5076faaa2011b01a2b6eb60f500010165666972737458203d81837dd3828ac17cb61730d2ac1500432eebc04cee41825222d22fbd8fd7f8808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p1.event_log VALUES (2, 'counter|c2', 1, 1, 2, 117857662332698625, NULL, 449033287, '\x8c026465752e311b1a2b6eb5076faaa2011b01a2b6eb6166000101656669727374582098297398e9ff8175dfb49ae5bc4c7cbf9a7c35c3eeca9436c07a3f0969e95c78808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p1.event_log VALUES (3, 'counter|c5', 1, 1, 3, 117857662356553729, NULL, -2137385466, '\x8c026465752e311b1a2b6eb5076faaa2011b01a2b6eb62d200010165666972737458206b61eadcf5b6cb1d1da45c71bb98ff21c7bb33408e9e6f9d560d7563aa3600a7808048bf626279c24101ff840141020248af22aae8d2470762');
INSERT INTO converge_region_eu_p1.log_head VALUES (1, 3329409811, 13, 4, 4, 117857662362189824, 0);
INSERT INTO converge_region_eu_p1.store_part VALUES (3305, 1, 0, '\x02010265750001010000e5f0a4f0d4d6db951a020100026331020200084063726561746564010100e4f0a4f0d4d6db951a010b6c77777265676973746572000b6c77777265676973746572010100e5f0a4f0d4d6db951a0201a2b6eb612b00000422633122');
INSERT INTO converge_region_eu_p1.store_part VALUES (3305, 2, 1, '\x02010265750001010000e5f0a4f0d4d6db951a0200');
INSERT INTO converge_region_eu_p1.store_part VALUES (2149, 3, 0, '\x02010265750001010000e5f0a4f0d4d6db951a020100026332020200084063726561746564010100e4f0a4f0d4d6db951a010b6c77777265676973746572000b6c77777265676973746572010100e5f0a4f0d4d6db951a0201a2b6eb61a500000422633222');
INSERT INTO converge_region_eu_p1.store_part VALUES (2149, 4, 1, '\x02010265750001010000e5f0a4f0d4d6db951a0200');
INSERT INTO converge_region_eu_p1.store_part VALUES (2206, 5, 0, '\x02010265750001010000e5f0a4f0d4d6db951a020100026335020200084063726561746564010100e4f0a4f0d4d6db951a010b6c77777265676973746572000b6c77777265676973746572010100e5f0a4f0d4d6db951a0201a2b6eb631100000422633522');
INSERT INTO converge_region_eu_p1.store_part VALUES (2206, 6, 1, '\x02010265750001010000e5f0a4f0d4d6db951a0200');
INSERT INTO converge_region_eu_p1.store_run VALUES (1, 1885722593962047588, true, 2724124158, '1798365189.482399', 811);
INSERT INTO converge_region_eu_p1.tables_owner VALUES (1, 2724124158, 5);
SELECT pg_catalog.setval('converge_region_eu_actors.durable_state_global_offset_seq', 1, false);
SELECT pg_catalog.setval('converge_region_eu_actors.event_journal_ordering_seq', 1, false);
ALTER TABLE ONLY converge_region_eu.converge_leases
    ADD CONSTRAINT converge_leases_pkey PRIMARY KEY (name);
ALTER TABLE ONLY converge_region_eu.converge_placement
    ADD CONSTRAINT converge_placement_pkey PRIMARY KEY (partition);
ALTER TABLE ONLY converge_region_eu.converge_replica
    ADD CONSTRAINT converge_replica_pkey PRIMARY KEY (name, incarnation);
ALTER TABLE ONLY converge_region_eu.converge_schema
    ADD CONSTRAINT converge_schema_pkey PRIMARY KEY (version);
ALTER TABLE ONLY converge_region_eu.converge_state
    ADD CONSTRAINT converge_state_pkey PRIMARY KEY (name);
ALTER TABLE ONLY converge_region_eu.converge_workers
    ADD CONSTRAINT converge_workers_pkey PRIMARY KEY (name);
ALTER TABLE ONLY converge_region_eu.entity_run
    ADD CONSTRAINT entity_run_pkey PRIMARY KEY (persistence_id, first_position);
ALTER TABLE ONLY converge_region_eu.erased_entity
    ADD CONSTRAINT erased_entity_pkey PRIMARY KEY (persistence_id);
ALTER TABLE ONLY converge_region_eu.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY converge_region_eu.history_mark
    ADD CONSTRAINT history_mark_pkey PRIMARY KEY (persistence_id, events);
ALTER TABLE ONLY converge_region_eu.log_compacted
    ADD CONSTRAINT log_compacted_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu.log_head
    ADD CONSTRAINT log_head_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu.log_held
    ADD CONSTRAINT log_held_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu.message_log
    ADD CONSTRAINT message_log_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu.snapshot
    ADD CONSTRAINT snapshot_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_actors.durable_state
    ADD CONSTRAINT durable_state_pkey PRIMARY KEY (persistence_id);
ALTER TABLE ONLY converge_region_eu_actors.event_journal
    ADD CONSTRAINT event_journal_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_actors.event_tag
    ADD CONSTRAINT event_tag_pkey PRIMARY KEY (event_id, tag);
ALTER TABLE ONLY converge_region_eu_actors.snapshot
    ADD CONSTRAINT snapshot_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_p0.converge_replica
    ADD CONSTRAINT converge_replica_pkey PRIMARY KEY (name, incarnation);
ALTER TABLE ONLY converge_region_eu_p0.converge_schema
    ADD CONSTRAINT converge_schema_pkey PRIMARY KEY (version);
ALTER TABLE ONLY converge_region_eu_p0.converge_state
    ADD CONSTRAINT converge_state_pkey PRIMARY KEY (name);
ALTER TABLE ONLY converge_region_eu_p0.entity_run
    ADD CONSTRAINT entity_run_pkey PRIMARY KEY (persistence_id, first_position);
ALTER TABLE ONLY converge_region_eu_p0.erased_entity
    ADD CONSTRAINT erased_entity_pkey PRIMARY KEY (persistence_id);
ALTER TABLE ONLY converge_region_eu_p0.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY converge_region_eu_p0.history_mark
    ADD CONSTRAINT history_mark_pkey PRIMARY KEY (persistence_id, events);
ALTER TABLE ONLY converge_region_eu_p0.log_compacted
    ADD CONSTRAINT log_compacted_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu_p0.log_head
    ADD CONSTRAINT log_head_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu_p0.log_held
    ADD CONSTRAINT log_held_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu_p0.message_log
    ADD CONSTRAINT message_log_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_p0.snapshot
    ADD CONSTRAINT snapshot_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_p0.store_idle
    ADD CONSTRAINT store_idle_pkey PRIMARY KEY (number);
ALTER TABLE ONLY converge_region_eu_p0.store_part
    ADD CONSTRAINT store_part_pkey PRIMARY KEY (bucket, number);
ALTER TABLE ONLY converge_region_eu_p0.store_run
    ADD CONSTRAINT store_run_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu_p0.tables_owner
    ADD CONSTRAINT tables_owner_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu_p1.converge_replica
    ADD CONSTRAINT converge_replica_pkey PRIMARY KEY (name, incarnation);
ALTER TABLE ONLY converge_region_eu_p1.converge_schema
    ADD CONSTRAINT converge_schema_pkey PRIMARY KEY (version);
ALTER TABLE ONLY converge_region_eu_p1.converge_state
    ADD CONSTRAINT converge_state_pkey PRIMARY KEY (name);
ALTER TABLE ONLY converge_region_eu_p1.entity_run
    ADD CONSTRAINT entity_run_pkey PRIMARY KEY (persistence_id, first_position);
ALTER TABLE ONLY converge_region_eu_p1.erased_entity
    ADD CONSTRAINT erased_entity_pkey PRIMARY KEY (persistence_id);
ALTER TABLE ONLY converge_region_eu_p1.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY converge_region_eu_p1.history_mark
    ADD CONSTRAINT history_mark_pkey PRIMARY KEY (persistence_id, events);
ALTER TABLE ONLY converge_region_eu_p1.log_compacted
    ADD CONSTRAINT log_compacted_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu_p1.log_head
    ADD CONSTRAINT log_head_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu_p1.log_held
    ADD CONSTRAINT log_held_pkey PRIMARY KEY (origin);
ALTER TABLE ONLY converge_region_eu_p1.message_log
    ADD CONSTRAINT message_log_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_p1.snapshot
    ADD CONSTRAINT snapshot_pkey PRIMARY KEY (persistence_id, sequence_number);
ALTER TABLE ONLY converge_region_eu_p1.store_idle
    ADD CONSTRAINT store_idle_pkey PRIMARY KEY (number);
ALTER TABLE ONLY converge_region_eu_p1.store_part
    ADD CONSTRAINT store_part_pkey PRIMARY KEY (bucket, number);
ALTER TABLE ONLY converge_region_eu_p1.store_run
    ADD CONSTRAINT store_run_pkey PRIMARY KEY (id);
ALTER TABLE ONLY converge_region_eu_p1.tables_owner
    ADD CONSTRAINT tables_owner_pkey PRIMARY KEY (id);
CREATE UNIQUE INDEX event_log_lsn ON converge_region_eu.event_log USING btree (origin, lsn);
CREATE UNIQUE INDEX event_journal_ordering_idx ON converge_region_eu_actors.event_journal USING btree (ordering);
CREATE INDEX state_global_offset_idx ON converge_region_eu_actors.durable_state USING btree (global_offset);
CREATE INDEX state_tag_idx ON converge_region_eu_actors.durable_state USING btree (tag);
CREATE UNIQUE INDEX event_log_lsn ON converge_region_eu_p0.event_log USING btree (origin, lsn);
CREATE UNIQUE INDEX event_log_lsn ON converge_region_eu_p1.event_log USING btree (origin, lsn);
ALTER TABLE ONLY converge_region_eu_actors.event_tag
    ADD CONSTRAINT fk_event_journal FOREIGN KEY (event_id) REFERENCES converge_region_eu_actors.event_journal(ordering) ON DELETE CASCADE;
