-- A dump of a database that version 3.0.0 has made. Its secrets are only for this sample.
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
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',1,1798784556278,'teacher','zMeokLJuNxPF',0,'{"type":"class_named","title":"Quorums"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',2,1798784556278,'teacher','zMeokLJuNxPF',0,'{"type":"stage_changed","room":"zMeokLJuNxPF"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',3,1798784556278,'teacher','zMeokLJuNxPF',0,'{"type":"link_replaced","token_id":"dgA4thKBHEybOAf0rLkENQ"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',4,1798784556279,'teacher','zMeokLJuNxPF',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A lost disk</h1>\n  <p class=\"claim\">A value survives as long as a copy does.</p>\n  <p class=\"topics\">Durability, replication</p>\n  <section id=\"intro\">\n    <h2>Three copies</h2>\n    <p>Every node stores Ada’s order.</p>\n  </section>\n  <section id=\"wipe\">\n    <h2>Lose a disk</h2>\n    <p><q-goal of=\"wiped\">Wipe any node</q-goal></p>\n    <p data-hint=\"\">Does it matter which?</p>\n  </section>\n  <section id=\"miss\">\n    <h2>Is the order gone?</h2>\n    <p>The disk of <q-node of=\"empty\"/> is empty.</p>\n    <p><q-goal of=\"missed\">Make Ada read nothing</q-goal></p>\n    <p data-hint=\"\">How many replies does she wait for?</p>\n    <p data-hint=\"last\">She still got her order.</p>\n  </section>\n  <section id=\"guess\">\n    <h2>Why can’t it be done?</h2>\n    <ul>\n      <li data-choice=\"back\">The node gets its disk back.</li>\n      <li data-choice=\"others\">Ada hears from another node, too.</li>\n    </ul>\n  </section>\n  <section id=\"result\">\n    <h2>Still there</h2>\n    <p data-feedback=\"guess:back\">That node has nothing, but Ada asks others, too.</p>\n    <p data-feedback=\"guess:others\">You called it.</p>\n  </section>\n  <section id=\"lose\">\n    <h2>Your turn</h2>\n    <p><q-goal of=\"lost\">Make Ada read nothing</q-goal></p>\n    <p data-hint=\"\">Does she wait for every node?</p>\n    <p data-won=\"\">A copy only helps if a read finds it.</p>\n  </section>\n</article>\n","yaml":"scenario:\n  nodes: 3\n  clients: [A]\n  settings: {w: 2, r: 2, latency: EVEN}\n  prepared:\n    - {type: write, client: A, key: x, value: plum}\nsteps:\n  - {id: intro, kind: claim}\n  - id: wipe\n    kind: goal\n    allowed:\n      - &wipe {type: wipe, node: [n1, n2, n3]}\n    tasks:\n      - {id: wiped, kind: note, where: {code: disk_lost}}\n    numbers:\n      - {id: empty, kind: note, where: {code: disk_lost}, what: last, of: facts.node}\n    script:\n      - {at_ms: 0, command: {type: wipe, node: n2}}\n    lasts_ms: 2\n  - id: miss\n    kind: goal\n    allowed:\n      - &read {type: read, client: A, key: x}\n    impossible:\n      - {id: missed, kind: operation, where: {type: read, saw: nothing}}\n    tasks:\n      - {id: found, kind: operation, where: {type: read, value: plum}}\n    script:\n      - {at_ms: 0, command: *read}\n    lasts_ms: 6\n  - {id: guess, kind: predict, choices: [back, others], right: others}\n  - {id: result, kind: claim}\n  - id: lose\n    kind: puzzle\n    allowed: [*wipe, *read]\n    actions: 3\n    tasks:\n      - {id: lost, kind: operation, where: {type: read, saw: nothing}}\n    script:\n      - {at_ms: 0, command: {type: wipe, node: n1}}\n      - {at_ms: 1, command: {type: wipe, node: n2}}\n      - {at_ms: 2, command: *read}\n    lasts_ms: 7\nstated: {three: nodes}\n"},"id":"5543d3b5d1333d20","name":"own-7a6a36693659374e38326b46-3a25a130fb837348","title":"A lost disk"},{"kind":"challenge","name":"slow_mail"},{"kind":"question","name":"newest_reply"},{"kind":"exercise","file":"\"\"\"Keep the mango\n\nMake reads return the last write, even after a restart.\n\"\"\"\n\nfrom quorumscope.lab import Check, Hint, LongRuns\n\nCHECKS = [\n    Check(\"A write and a read\", [\"A write x apple\", \"B read x\"], nodes=1),\n    Check(\"A restart\", [\"A write x pear\", \"A write x apple\", \"B read x\"], nodes=1, faults=[\"restart\"]),\n    LongRuns(nodes=1, faults=[\"restart\"], steps=2_000),\n]\n\nHINTS = [\n    Hint([\"Which value has the higher version?\"], when=[\"outranked\"]),\n    Hint([\"What survives a restart?\", \"Only `self.disk` does.\"], when=[\"restart\"]),\n]\n\n\ndef only_n1_is_asked(run):\n    assert all(one.target == \"n1\" for one in run.deliveries), \"Ask n1.\"\n\n\nINVARIANTS = [only_n1_is_asked]\n\nSTART = \"\"\"\nimport asyncio\nimport time\nimport uuid\n\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = {}\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        self.last_write = (uuid.uuid4().hex, time.time())\n        await asyncio.sleep(0.001)\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n\"\"\"\n","id":"158a3d788942c0b9","title":"Keep the mango"},{"kind":"sandbox","packed":"eNq1lM1u4yAQx-_7GJy9FRjw1619jSiKEJ5NUR1w-Eg2ivruHbxScFfqwap6wWMP_P7DzHju5JycT6eg3QyHyR3JwCoC9mgsHC7gg3GWDH1FggarvHFkINo5PxqrovMEHQAjGURdET05_XZIgQxtKxvZv_-6o_e8EFVcHBwtnc8N5GLgCv634COMXDdI0u50UhZhdxJvM-CeAPEQ5iyAOstzYE_0_QGuH2ApqNjG1s7-McfkAb3XJUY8yQqbP9gtk_029tWbmLl6MmAjfnjGlze4ofUXrYuaUt6m5nnK2y5G4ZtlpKiLkjIuec7uFv1Z-WhiLl1Fjt6lGTm73RIFquyrHXnJZp0XnheRF0n2-xKBLBEI1nTdj2TgnIzVX6SgKQE0HevptgA8qHGt__JZ_59cvZJri1zfy3rjfV9BTStY94AJWndN-63WlEtrykLvV3TR0o3Nob0Kr7neboT_k8DoCt0y0Xyz6iXrt1XV5ymdShH4Wr-MCsFrSrutRQ8RW_-ry5Vx0XLZ0-YHOurTZVYjZBmIW3_iFCDjPgBqjrie","id":"2a8747da48a1f98e","title":"Quince"}]}}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',5,1798784556327,'teacher','zMeokLJuNxPF',0,'{"type":"assigned","chapter":"c1","due_ms":1798788156324,"keys":["lesson-5543d3b5d1333d20","challenge-slow_mail","question-newest_reply","exercise-158a3d788942c0b9"]}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',6,1798784556336,'teacher','zMeokLJuNxPF',0,'{"type":"assigned","chapter":"replication","due_ms":1798788156324,"keys":["lesson-one-leader","lesson-five-masters","lesson-version-numbers","lesson-sleeping-node","lesson-read-by-majority","question-newest_reply","question-after_restart","question-after_ok","question-replication_cause"]}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',7,1798784556348,'m1','zMeokLJuNxPF',0,'{"type":"member_joined","member":"m1","name":"Anna","token_id":"jjtEDJaYAWtc71WX65N3hg"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',8,1798784556357,'m2','zMeokLJuNxPF',0,'{"type":"member_joined","member":"m2","name":"Ben","token_id":"o2QH-A6mJL5UdEnMFbYUhQ"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',9,1798784556364,'m3','zMeokLJuNxPF',0,'{"type":"member_joined","member":"m3","name":"Dev","token_id":"GL-qNSHJ9xZiuHi0Txpoaw"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',10,1798784556590,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798784556381,"receipt":"YPPDY6YH","outcome":"solved"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',11,1798784556616,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"","key":"challenge-slow_mail","at_ms":1798784556595,"receipt":"XXJXX77N","outcome":"solved"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',12,1798784556642,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-sleeping-node","at_ms":1798784556631,"receipt":"63TXJGT4","outcome":"solved"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',13,1798784556672,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"question-newest_reply","at_ms":1798784556665,"receipt":"7C4XXRCQ","outcome":"solved","answer":"lemon","seed":1111912551}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',14,1798784556696,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-newest_reply","at_ms":1798784556689,"receipt":"66XFYJRG","outcome":"solved","answer":"apple","seed":3276821249}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',15,1798784556721,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-after_restart","at_ms":1798784556714,"receipt":"MRVRMG3X","outcome":"wrong","answer":"fig","seed":2654247676}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',16,1798784556753,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-after_ok","at_ms":1798784556746,"receipt":"RF4FRXVK","outcome":"wrong","answer":"fig","seed":3604716099}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',17,1798784556778,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-replication_cause","at_ms":1798784556772,"receipt":"J3PQRY6C","outcome":"solved","answer":"gossiped","seed":1925135014}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',18,1798784556785,'m1','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"exercise-158a3d788942c0b9","at_ms":1798784556785,"receipt":"VXX6HGTW","outcome":"self_reported","answer":"import asyncio\nimport time\nimport uuid\n\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = self.disk\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        self.last_write = (uuid.uuid4().hex, time.time())\n        await asyncio.sleep(0.001)\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',19,1798784556841,'teacher','zMeokLJuNxPF',0,'{"type":"assigned","chapter":"c1","due_ms":1798784556838,"keys":["lesson-5543d3b5d1333d20","challenge-slow_mail","question-newest_reply","exercise-158a3d788942c0b9"]}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',20,1798784556909,'m2','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m2","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798784556899,"receipt":"3V4RGCMQ","outcome":"solved"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',21,1798784556924,'m3','zMeokLJuNxPF',0,'{"type":"handed_in","member":"m3","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798784556915,"receipt":"RRWWW3YR","outcome":"solved"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',22,1798784556930,'teacher','zMeokLJuNxPF',0,'{"type":"late_work_counted","chapter":"c1","receipts":["3V4RGCMQ"],"counts":true}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',23,1798784556936,'teacher','zMeokLJuNxPF',0,'{"type":"member_link_replaced","member":"m2","token_id":"Bi_4rrEyZaxjnZ0h-EF_Jw"}');
INSERT INTO "class_log" VALUES('zj6i6Y7N82kF',24,1798784556944,'teacher','zMeokLJuNxPF',0,'{"type":"link_replaced","token_id":"pWVLpmEKP9AB3KAtKS011g"}');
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
INSERT INTO "classes" VALUES('zj6i6Y7N82kF','C7Q4D4','2027-01-01 06:22:36',1798784556275436736,NULL,1798784557012);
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
INSERT INTO "log" VALUES('daMALtybR8UH',1,3,'viewer-43ded3c6','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('daMALtybR8UH',2,5404,'viewer-43ded3c6','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('daMALtybR8UH',3,7159,'viewer-43ded3c6','{"type":"write","client":"A","key":"x","value":"apple","via":"n1"}');
INSERT INTO "log" VALUES('daMALtybR8UH',4,335342,'viewer-43ded3c6','{"type":"partition","groups":[["A","n1"],["B","n2","n3","n4","n5"]]}');
INSERT INTO "log" VALUES('daMALtybR8UH',5,341688,'viewer-43ded3c6','{"type":"write","client":"A","key":"x","value":"quince","via":"n1"}');
INSERT INTO "log" VALUES('daMALtybR8UH',6,368190,'viewer-43ded3c6','{"type":"read","client":"B","key":"x","via":"n2"}');
INSERT INTO "log" VALUES('daMALtybR8UH',7,399528,'viewer-43ded3c6','{"type":"heal"}');
INSERT INTO "log" VALUES('daMALtybR8UH',8,402867,'viewer-43ded3c6','{"type":"configure","w":5,"r":5}');
INSERT INTO "log" VALUES('daMALtybR8UH',9,404702,'viewer-43ded3c6','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('daMALtybR8UH',10,407146,'viewer-43ded3c6','{"type":"write","client":"B","key":"y","value":"plum","via":"n3"}');
INSERT INTO "log" VALUES('daMALtybR8UH',11,432008,'viewer-43ded3c6','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('daMALtybR8UH',12,735906,'viewer-43ded3c6','{"type":"read","client":"B","key":"x","via":"n3"}');
INSERT INTO "log" VALUES('daMALtybR8UH',13,775659,'viewer-43ded3c6','{"type":"pause"}');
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
INSERT INTO "rooms" VALUES('daMALtybR8UH',9,'coordinator',42,775659,'2027-01-01 06:22:34','daMALtybR8UH',NULL,NULL,NULL,0,NULL,1798784554907654674,NULL,1798784557014);
INSERT INTO "rooms" VALUES('zMeokLJuNxPF',9,'five-nodes',2466201920734019,0,'2027-01-01 06:22:36','zMeokLJuNxPF',NULL,NULL,NULL,0,'zj6i6Y7N82kF',1798784556275902519,NULL,1798784556275);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'6B4DD486C8C55392DA555B99E4FFF07C5C0D500F25089F2EBFDFEF304AC78A7C');
INSERT INTO "secrets" VALUES('questions',X'725747D6EF4333B8A8271FE2A281FF8054A730DD75328CC0D4749A238086545B');
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
