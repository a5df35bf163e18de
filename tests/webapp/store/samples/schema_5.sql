BEGIN TRANSACTION;
CREATE TABLE account_classes (
	class TEXT NOT NULL,
	account TEXT NOT NULL,
	PRIMARY KEY (class),
	FOREIGN KEY(class) REFERENCES classes (id),
	FOREIGN KEY(account) REFERENCES accounts (id)
)
 WITHOUT ROWID,
 STRICT
;
CREATE TABLE accounts (
	id TEXT NOT NULL,
	name TEXT NOT NULL,
	name_folded TEXT NOT NULL,
	password TEXT,
	issuer TEXT,
	subject TEXT,
	generation INTEGER DEFAULT '1' NOT NULL,
	created_ms INTEGER NOT NULL,
	closed INTEGER DEFAULT '0' NOT NULL,
	PRIMARY KEY (id),
	UNIQUE (name_folded)
)
 STRICT
;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL,
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('0005');
CREATE TABLE class_log (
	class TEXT NOT NULL,
	seq INTEGER NOT NULL,
	wall_ms INTEGER NOT NULL,
	actor TEXT NOT NULL,
	room TEXT NOT NULL,
	at_us INTEGER NOT NULL,
	event TEXT NOT NULL,
	PRIMARY KEY (class, seq),
	FOREIGN KEY(class) REFERENCES classes (id)
)
 WITHOUT ROWID,
 STRICT
;
INSERT INTO "class_log" VALUES('v6-class',1,1700000001150,'owner','v6-stage',0,'{"type":"opened","title":"Quorums","room":"v6-stage"}');
INSERT INTO "class_log" VALUES('v6-class',2,1700000001150,'m1','v6-stage',0,'{"type":"joined","member":"m1","name":"Anna"}');
INSERT INTO "class_log" VALUES('v6-class',3,1700000001600,'owner','v6-stage',250100,'{"type":"switched","mode":"own_copy","room":"v6-stage","at_us":250100,"seq":6}');
INSERT INTO "class_log" VALUES('v6-class',4,1700000001600,'m1','v6-stage',250100,'{"type":"placed","member":"m1","room":"v6-copy"}');
CREATE TABLE class_runs (
	id TEXT NOT NULL,
	class TEXT NOT NULL,
	outline TEXT NOT NULL, made INTEGER NOT NULL DEFAULT 0,
	PRIMARY KEY (id),
	FOREIGN KEY(class) REFERENCES classes (id)
)
 STRICT
;
CREATE TABLE classes (
	id TEXT NOT NULL,
	code TEXT,
	created_at TEXT NOT NULL, made INTEGER NOT NULL DEFAULT 0, owner TEXT, used_ms INTEGER NOT NULL DEFAULT 0,
	PRIMARY KEY (id),
	UNIQUE (code)
)
 STRICT
;
INSERT INTO "classes" VALUES('v6-class','X9XH7W','2026-12-19 18:17:12',1797704232383959243,'eTfPlt0Ea04QhgSM',1797704232435);
CREATE TABLE invitations (
	digest TEXT NOT NULL,
	expires_ms INTEGER NOT NULL,
	account TEXT,
	PRIMARY KEY (digest),
	FOREIGN KEY(account) REFERENCES accounts (id)
)
 STRICT
;
CREATE TABLE log (
	room TEXT NOT NULL,
	seq INTEGER NOT NULL,
	at_us INTEGER NOT NULL,
	actor TEXT NOT NULL,
	command TEXT NOT NULL,
	PRIMARY KEY (room, seq),
	FOREIGN KEY(room) REFERENCES rooms (id)
)
 WITHOUT ROWID,
 STRICT
;
INSERT INTO "log" VALUES('v6-branch',1,0,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-branch',2,100000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-branch',3,150000,'viewer-0a1b2c3d','{"type":"compare","settings":{"type":"configure","w":1}}');
INSERT INTO "log" VALUES('v6-branch',4,150000,'viewer-0a1b2c3d','{"type":"crash","node":"n1"}');
INSERT INTO "log" VALUES('v6-branch',5,150000,'viewer-0a1b2c3d','{"type":"pause"}');
INSERT INTO "log" VALUES('v6-copy',1,100,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-copy',2,50100,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-copy',3,100100,'owner','{"type":"add_node"}');
INSERT INTO "log" VALUES('v6-copy',4,100100,'owner','{"type":"promote","node":"n4"}');
INSERT INTO "log" VALUES('v6-copy',5,150100,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('v6-copy',6,250100,'viewer-0a1b2c3d','{"type":"pause"}');
INSERT INTO "log" VALUES('v6-first',1,0,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-first',2,100000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-first',3,200000,'viewer-0a1b2c3d','{"type":"compare","settings":{"type":"configure","w":1}}');
INSERT INTO "log" VALUES('v6-first',4,300000,'viewer-0a1b2c3d','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('v6-first',5,399999,'viewer-0a1b2c3d','{"type":"write","client":"B","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('v6-first',6,499999,'viewer-0a1b2c3d','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('v6-first',7,600000,'viewer-0a1b2c3d','{"type":"read","client":"A","key":"x"}');
INSERT INTO "log" VALUES('v6-first',8,700000,'viewer-0a1b2c3d','{"type":"pause"}');
INSERT INTO "log" VALUES('v6-recording',1,0,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-recording',2,50000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-recording',3,100000,'viewer-0a1b2c3d','{"type":"add_node"}');
INSERT INTO "log" VALUES('v6-recording',4,100000,'viewer-0a1b2c3d','{"type":"promote","node":"n4"}');
INSERT INTO "log" VALUES('v6-recording',5,150000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('v6-recording',6,250000,'viewer-0a1b2c3d','{"type":"pause"}');
INSERT INTO "log" VALUES('v6-stage',1,100,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-stage',2,50100,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-stage',3,100100,'owner','{"type":"add_node"}');
INSERT INTO "log" VALUES('v6-stage',4,100100,'owner','{"type":"promote","node":"n4"}');
INSERT INTO "log" VALUES('v6-stage',5,150100,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('v6-stage',6,250100,'viewer-0a1b2c3d','{"type":"pause"}');
INSERT INTO "log" VALUES('v6-stopped',1,0,'viewer-0a1b2c3d','{"type":"set_speed","speed":1}');
INSERT INTO "log" VALUES('v6-stopped',2,50000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('v6-stopped',3,100000,'viewer-0a1b2c3d','{"type":"add_node"}');
INSERT INTO "log" VALUES('v6-stopped',4,100000,'viewer-0a1b2c3d','{"type":"promote","node":"n4"}');
INSERT INTO "log" VALUES('v6-stopped',5,150000,'viewer-0a1b2c3d','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('v6-stopped',6,250000,'viewer-0a1b2c3d','{"type":"pause"}');
CREATE TABLE rooms (
	id TEXT NOT NULL,
	engine_version INTEGER NOT NULL,
	scenario TEXT NOT NULL,
	seed INTEGER NOT NULL,
	clock_us INTEGER NOT NULL,
	created_at TEXT NOT NULL, root TEXT NOT NULL DEFAULT '', parent TEXT REFERENCES rooms (id), forked_us INTEGER, name TEXT, sealed INTEGER NOT NULL DEFAULT 0, class_id TEXT REFERENCES classes (id), made INTEGER NOT NULL DEFAULT 0, owner TEXT, used_ms INTEGER NOT NULL DEFAULT 0,
	PRIMARY KEY (id)
)
 STRICT
;
INSERT INTO "rooms" VALUES('v6-first',2,'five-masters',42,700000,'2026-12-19 18:17:11','v6-first',NULL,NULL,NULL,0,NULL,1797704231063727331,NULL,1797704233484);
INSERT INTO "rooms" VALUES('v6-branch',2,'five-masters',42,150000,'2026-12-19 18:17:11','v6-first','v6-first',150000,'n1 down',0,NULL,1797704231754830626,NULL,1797704233484);
INSERT INTO "rooms" VALUES('v6-stopped',2,'{"name":"own","title":"Our leader","claim":"Followers copy the leader''s log.","nodes":3,"settings":{"type":"configure","strategy":"leader","latency":"EVEN"}}',7,250000,'2026-12-19 18:17:11','v6-stopped',NULL,NULL,NULL,0,NULL,1797704231948737038,NULL,1797704233484);
INSERT INTO "rooms" VALUES('v6-recording',2,'{"name":"own","title":"Our leader","claim":"Followers copy the leader''s log.","nodes":3,"settings":{"type":"configure","strategy":"leader","latency":"EVEN"}}',7,250000,'2026-12-19 18:17:12','v6-recording',NULL,NULL,NULL,1,NULL,1797704232300222685,NULL,1797704232300);
INSERT INTO "rooms" VALUES('v6-stage',2,'stale-follower',583455786371346,250100,'2026-12-19 18:17:12','v6-stage',NULL,NULL,NULL,0,'v6-class',1797704232415501241,NULL,1797704233484);
INSERT INTO "rooms" VALUES('v6-copy',2,'stale-follower',583455786371346,250100,'2026-12-19 18:17:13','v6-copy',NULL,NULL,NULL,0,'v6-class',1797704233112424006,NULL,1797704233484);
CREATE TABLE secrets (
	name TEXT NOT NULL,
	secret BLOB NOT NULL,
	PRIMARY KEY (name)
)
 STRICT
;
INSERT INTO "secrets" VALUES('class keys',X'ABABABABABABABABABABABABABABABABABABABABABABABABABABABABABABABAB');
CREATE TABLE snapshots (
	room TEXT NOT NULL,
	made_by TEXT NOT NULL,
	state BLOB NOT NULL,
	PRIMARY KEY (room),
	FOREIGN KEY(room) REFERENCES rooms (id)
)
 STRICT
;
CREATE INDEX rooms_of_a_family ON rooms (root);
CREATE INDEX runs_of_a_class ON class_runs (class);
CREATE INDEX rooms_of_a_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_of_a_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE UNIQUE INDEX account_elsewhere ON accounts (issuer, subject);
CREATE INDEX classes_of_an_account ON account_classes (account);
COMMIT;
