-- A dump of a database that version 1.0.0 has made.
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
	deactivated INTEGER DEFAULT '0' NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (name_folded)
)
 STRICT

;
CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY);
INSERT INTO "alembic_version" VALUES('0009');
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
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',1,1798308326670,'owner','AYzBTx5eYm_9',0,'{"type":"class_opened","title":"Week 3","room":"AYzBTx5eYm_9"}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',2,1798308326670,'owner','AYzBTx5eYm_9',0,'{"type":"plan_loaded","items":[{"kind":"note","title":"How many copies are enough?","caption":"Your data is on several machines. Today, you decide how many of them have to answer.","notes":"Ask who has seen an app show old data.\nSay that wrong guesses are welcome: classmates can’t see who chose what.","minutes":2},{"kind":"lesson","slug":"tune-w-r-n","title":"Tune w, r, and n","notes":"After each run, ask who has to wait.","minutes":15},{"kind":"question","ask":{"type":"ask_question","question":"Ben reads now. What comes back?","choices":["Pear: the write was OK","Apple, the old value","Nothing: the read fails"],"right":"Apple, the old value","explanation":"Ben reads apple. 2 + 2 isn’t more than 4, so the read can miss both nodes that have pear.","second_vote":true,"seconds":60},"cluster":{"scenario":"just-misses","before":2},"title":"Ben reads now. What comes back?","caption":"Ada replaced apple with pear, and got an OK. Dashed links are slow.","notes":"The trap: w = r = 2 was safe in the lesson, but now there are four nodes.","minutes":7}]}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',3,1798308326699,'m1','AYzBTx5eYm_9',0,'{"type":"member_joined","member":"m1","name":"Anna"}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',4,1798308326732,'owner','AWr6QSn2BlXF',11500,'{"type":"stage_changed","room":"AWr6QSn2BlXF"}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',5,1798308326732,'owner','AWr6QSn2BlXF',11500,'{"type":"item_started","place":2}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',6,1798308326733,'owner','AWr6QSn2BlXF',11500,'{"type":"board_changed","board":"stage"}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',7,1798308326735,'owner','AWr6QSn2BlXF',11500,'{"type":"question_asked","poll":"q1","choices":["Pear: the write was OK","Apple, the old value","Nothing: the read fails"],"question":"Ben reads now. What comes back?","right":1,"explanation":"Ben reads apple. 2 + 2 isn’t more than 4, so the read can miss both nodes that have pear.","second_vote":true,"seconds":60,"action":{"type":"read","client":"B","key":"x"}}');
INSERT INTO "class_log" VALUES('A3B0Fkr6rzfK',8,1798308326824,'m1','AWr6QSn2BlXF',11500,'{"type":"question_answered","poll":"q1","member":"m1","choice":1}');
CREATE TABLE class_replays (
	id TEXT NOT NULL, 
	class TEXT NOT NULL, 
	outline TEXT NOT NULL, 
	created_ns INTEGER NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(class) REFERENCES classes (id)
)
 STRICT

;
CREATE TABLE classes (
	id TEXT NOT NULL, 
	code TEXT, 
	created_at TEXT NOT NULL, 
	created_ns INTEGER NOT NULL, 
	owner TEXT, 
	used_ms INTEGER NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (code)
)
 STRICT

;
INSERT INTO "classes" VALUES('A3B0Fkr6rzfK','CMWTTC','2026-12-26 18:05:26',1798308326665117438,NULL,1798308326869);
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
INSERT INTO "log" VALUES('AWr6QSn2BlXF',1,11500,'owner','{"type":"pause"}');
INSERT INTO "log" VALUES('sample',1,2000000,'t','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('sample',2,4000000,'t','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('sample',3,6000000,'t','{"type":"partition","groups":[["A","n1"],["B","n2","n3","n4","n5"]]}');
INSERT INTO "log" VALUES('sample',4,8000000,'t','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('sample',5,10000000,'t','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('sample',6,12000000,'t','{"type":"heal"}');
INSERT INTO "log" VALUES('sample',7,14000000,'t','{"type":"configure","w":5,"r":5}');
INSERT INTO "log" VALUES('sample',8,16000000,'t','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('sample',9,18000000,'t','{"type":"write","client":"B","key":"y","value":"plum"}');
INSERT INTO "log" VALUES('sample',10,20000000,'t','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('sample',11,22000000,'t','{"type":"delete","client":"A","key":"y"}');
INSERT INTO "log" VALUES('sample',12,24000000,'t','{"type":"read","client":"B","key":"y"}');
INSERT INTO "log" VALUES('sample',13,26000000,'t','{"type":"read","client":"B","key":"x"}');
CREATE TABLE replaced_codes (
	code TEXT NOT NULL, 
	class TEXT NOT NULL, 
	PRIMARY KEY (code), 
	FOREIGN KEY(class) REFERENCES classes (id)
)
 WITHOUT ROWID,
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
	is_recording INTEGER DEFAULT '0' NOT NULL, 
	class_id TEXT, 
	created_ns INTEGER NOT NULL, 
	owner TEXT, 
	used_ms INTEGER NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(parent) REFERENCES rooms (id), 
	FOREIGN KEY(class_id) REFERENCES classes (id)
)
 STRICT

;
INSERT INTO "rooms" VALUES('AYzBTx5eYm_9',6,'five-nodes',6374623987090206,0,'2026-12-26 18:05:26','AYzBTx5eYm_9',NULL,NULL,NULL,0,'A3B0Fkr6rzfK',1798308326666742733,NULL,1798308326666);
INSERT INTO "rooms" VALUES('AWr6QSn2BlXF',6,'{"name":"just-misses","title":"w + r = n isn’t enough","claim":"With w + r = n, all replies to a read can come from nodes that don’t have the latest write yet.","text":"Client A is close to n1 and n2, and client B to n3 and n4. Their messages to the other two nodes take five times as long. With w = 2, pear is OK as soon as n1 and n2 have it. Then client B reads with r = 2. n3 and n4 reply first, and they still have apple. Two plus two is four, and there are four nodes, so the two quorums don’t have to overlap. The second read comes later and finds pear.","nodes":4,"settings":{"type":"configure","w":2,"r":2,"versions":"counter","latency":"EVEN"},"script":[{"at_us":0,"command":{"type":"link","source":"A","target":"n3","reorder":1.0}},{"at_us":0,"command":{"type":"link","source":"A","target":"n4","reorder":1.0}},{"at_us":0,"command":{"type":"link","source":"B","target":"n1","reorder":1.0}},{"at_us":0,"command":{"type":"link","source":"B","target":"n2","reorder":1.0}},{"at_us":1000,"command":{"type":"write","client":"A","key":"x","value":"apple"}},{"at_us":9000,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":26000}',1,11500,'2026-12-26 18:05:26','AWr6QSn2BlXF',NULL,NULL,NULL,0,'A3B0Fkr6rzfK',1798308326730823979,NULL,1798308326873);
INSERT INTO "rooms" VALUES('sample',6,'five-masters',42,28000000,'2026-12-26 18:05:26','sample',NULL,NULL,NULL,0,NULL,1798308326991479970,NULL,1798308326991);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
CREATE TABLE snapshots (
	room TEXT NOT NULL, 
	code_hash TEXT NOT NULL, 
	state BLOB NOT NULL, 
	PRIMARY KEY (room), 
	FOREIGN KEY(room) REFERENCES rooms (id)
)
 STRICT

;
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
