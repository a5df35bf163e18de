-- A dump of a database that version 0.7.0 has made.
PRAGMA user_version = 4;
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
CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY);
INSERT INTO "alembic_version" VALUES('0008');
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
CREATE TABLE class_runs (
	id TEXT NOT NULL,
	class TEXT NOT NULL,
	outline TEXT NOT NULL,
	made INTEGER NOT NULL,
	PRIMARY KEY (id),
	FOREIGN KEY(class) REFERENCES classes (id)
)
 STRICT

;
CREATE TABLE classes (
	id TEXT NOT NULL,
	code TEXT,
	created_at TEXT NOT NULL,
	made INTEGER NOT NULL,
	owner TEXT,
	used_ms INTEGER NOT NULL,
	PRIMARY KEY (id),
	UNIQUE (code)
)
 STRICT

;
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
INSERT INTO "log" VALUES('RMzEAqQIo5SE',1,0,'t','{"type":"write","client":"A","key":"x","value":"apple"}');
CREATE TABLE old_codes (
	code TEXT NOT NULL,
	class TEXT NOT NULL,
	PRIMARY KEY (code),
	FOREIGN KEY(class) REFERENCES classes (id)
)
 WITHOUT ROWID,
 STRICT

;
CREATE TABLE original_logs (
	room TEXT NOT NULL,
	made INTEGER NOT NULL,
	stopped TEXT NOT NULL,
	file BLOB NOT NULL,
	PRIMARY KEY (room, made),
	FOREIGN KEY(room) REFERENCES rooms (id)
)
 STRICT

;
CREATE TABLE rooms (
	id TEXT NOT NULL,
	engine_version INTEGER NOT NULL,
	scenario TEXT NOT NULL,
	seed INTEGER NOT NULL,
	clock_us INTEGER NOT NULL,
	created_at TEXT NOT NULL,
	root TEXT NOT NULL,
	parent TEXT,
	forked_us INTEGER,
	name TEXT,
	sealed INTEGER DEFAULT '0' NOT NULL,
	class_id TEXT,
	made INTEGER NOT NULL,
	owner TEXT,
	used_ms INTEGER NOT NULL,
	PRIMARY KEY (id),
	FOREIGN KEY(parent) REFERENCES rooms (id),
	FOREIGN KEY(class_id) REFERENCES classes (id)
)
 STRICT

;
INSERT INTO "rooms" VALUES('RMzEAqQIo5SE',4,'five-masters',42,0,'2026-12-26 04:28:53','RMzEAqQIo5SE',NULL,NULL,NULL,0,NULL,1798259333748066721,NULL,1798259333763);
CREATE TABLE secrets (
	name TEXT NOT NULL,
	secret BLOB NOT NULL,
	PRIMARY KEY (name)
)
 STRICT

;
CREATE TABLE snapshots (
	room TEXT NOT NULL,
	made_by TEXT NOT NULL,
	state BLOB NOT NULL,
	PRIMARY KEY (room),
	FOREIGN KEY(room) REFERENCES rooms (id)
)
 STRICT

;
CREATE UNIQUE INDEX account_elsewhere ON accounts (issuer, subject);
CREATE INDEX rooms_of_a_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_of_a_family ON rooms (root);
CREATE INDEX rooms_of_a_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX runs_of_a_class ON class_runs (class);
CREATE INDEX classes_of_an_account ON account_classes (account);
COMMIT;
