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
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',1,1798779564994,'teacher','2_BOuhCqXKeH',0,'{"type":"class_named","title":"Quorums"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',2,1798779564994,'teacher','2_BOuhCqXKeH',0,'{"type":"stage_changed","room":"2_BOuhCqXKeH"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',3,1798779564994,'teacher','2_BOuhCqXKeH',0,'{"type":"link_replaced","token_id":"5TIgciPHMuaSfaIGUv41hg"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',4,1798779565002,'teacher','2_BOuhCqXKeH',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A lost disk</h1>\n  <p class=\"claim\">A value survives as long as a copy does.</p>\n  <p class=\"topics\">Durability, replication</p>\n  <section id=\"intro\">\n    <h2>Three copies</h2>\n    <p>Every node stores Ada’s order.</p>\n  </section>\n  <section id=\"wipe\">\n    <h2>Lose a disk</h2>\n    <p><q-goal of=\"wiped\">Wipe any node</q-goal></p>\n    <p data-hint=\"\">Does it matter which?</p>\n  </section>\n  <section id=\"miss\">\n    <h2>Is the order gone?</h2>\n    <p>The disk of <q-node of=\"empty\"/> is empty.</p>\n    <p><q-goal of=\"missed\">Make Ada read nothing</q-goal></p>\n    <p data-hint=\"\">How many replies does she wait for?</p>\n    <p data-hint=\"last\">She still got her order.</p>\n  </section>\n  <section id=\"guess\">\n    <h2>Why can’t it be done?</h2>\n    <ul>\n      <li data-choice=\"back\">The node gets its disk back.</li>\n      <li data-choice=\"others\">Ada hears from another node, too.</li>\n    </ul>\n  </section>\n  <section id=\"result\">\n    <h2>Still there</h2>\n    <p data-feedback=\"guess:back\">That node has nothing, but Ada asks others, too.</p>\n    <p data-feedback=\"guess:others\">You called it.</p>\n  </section>\n  <section id=\"lose\">\n    <h2>Your turn</h2>\n    <p><q-goal of=\"lost\">Make Ada read nothing</q-goal></p>\n    <p data-hint=\"\">Does she wait for every node?</p>\n    <p data-won=\"\">A copy only helps if a read finds it.</p>\n  </section>\n</article>\n","yaml":"scenario:\n  nodes: 3\n  clients: [A]\n  settings: {w: 2, r: 2, latency: EVEN}\n  prepared:\n    - {type: write, client: A, key: x, value: plum}\nsteps:\n  - {id: intro, kind: claim}\n  - id: wipe\n    kind: goal\n    allowed:\n      - &wipe {type: wipe, node: [n1, n2, n3]}\n    tasks:\n      - {id: wiped, kind: note, where: {code: disk_lost}}\n    numbers:\n      - {id: empty, kind: note, where: {code: disk_lost}, what: last, of: facts.node}\n    script:\n      - {at_ms: 0, command: {type: wipe, node: n2}}\n    lasts_ms: 2\n  - id: miss\n    kind: goal\n    allowed:\n      - &read {type: read, client: A, key: x}\n    impossible:\n      - {id: missed, kind: operation, where: {type: read, saw: nothing}}\n    tasks:\n      - {id: found, kind: operation, where: {type: read, value: plum}}\n    script:\n      - {at_ms: 0, command: *read}\n    lasts_ms: 6\n  - {id: guess, kind: predict, choices: [back, others], right: others}\n  - {id: result, kind: claim}\n  - id: lose\n    kind: puzzle\n    allowed: [*wipe, *read]\n    actions: 3\n    tasks:\n      - {id: lost, kind: operation, where: {type: read, saw: nothing}}\n    script:\n      - {at_ms: 0, command: {type: wipe, node: n1}}\n      - {at_ms: 1, command: {type: wipe, node: n2}}\n      - {at_ms: 2, command: *read}\n    lasts_ms: 7\nstated: {three: nodes}\n"},"id":"5543d3b5d1333d20","name":"own-324f4e4643326963566e6437-3a25a130fb837348","title":"A lost disk"},{"kind":"challenge","name":"slow_mail"},{"kind":"question","name":"newest_reply"},{"kind":"exercise","file":"\"\"\"Keep the mango\n\nMake reads return the last write, even after a restart.\n\"\"\"\n\nfrom quorumscope.lab import Check, Hint, LongRuns\n\nCHECKS = [\n    Check(\"A write and a read\", [\"A write x apple\", \"B read x\"], nodes=1),\n    Check(\"A restart\", [\"A write x pear\", \"A write x apple\", \"B read x\"], nodes=1, faults=[\"restart\"]),\n    LongRuns(nodes=1, faults=[\"restart\"], steps=2_000),\n]\n\nHINTS = [\n    Hint([\"Which value has the higher version?\"], when=[\"outranked\"]),\n    Hint([\"What survives a restart?\", \"Only `self.disk` does.\"], when=[\"restart\"]),\n]\n\n\ndef only_n1_is_asked(run):\n    assert all(one.target == \"n1\" for one in run.deliveries), \"Ask n1.\"\n\n\nINVARIANTS = [only_n1_is_asked]\n\nSTART = \"\"\"\nimport asyncio\nimport time\nimport uuid\n\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = {}\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        self.last_write = (uuid.uuid4().hex, time.time())\n        await asyncio.sleep(0.001)\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n\"\"\"\n","id":"158a3d788942c0b9","title":"Keep the mango"},{"kind":"sandbox","packed":"eNq1lN1u8yAMhs-_y-A4mwKBkORsu42qqhD1OrQUUn7aVdXufSaTSvZJO4imnRATm-d1sOMbOSXn0zFoN8FudAcy0IqAPRgLuzP4YJwlQ1-RoMEqbxwZiHbO741V0XmCDoA9GTiriB6dftulgPGS0pZ__Luh9zQTVZwdDVo6nxvI2cAF_ANvuW5rLZCk3fGoLMJuJF4nwJgAcRemLIA683Ogj_XHHczuYMqFXAnXzr6YQ_KA3sucJJ6kBd6UrHnb83Xwizcxg_VowEZ88YSbN7ii9Y7WWY0ph6lpGnPY2SjcWUqKPC_ysu4YW6c_KR9NzMWryMG7NCFns5mzQJVttSHP2WR5afLC8yLIdlsyECWDrmF19yc3cErG6h-uoL0nwBsuG7kuAQ9qv9R__q7_JccWcrLItZJJsU7uFdS4gHUFJqXk_a96U8y9KQq9L_SeS76yObVX4TXX2-3h_0ug9R0tGOtF_cuql1u_Lqo-jelYitAs9cuwEG3L-25t0UPE1v_p48rA6LqeyvYPOurbx5QZ8jUS1_7EKUDGfQIa1rQ3","id":"a7ba8b6f496a9b8c","title":"Quince"}]}}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',5,1798779565183,'teacher','2_BOuhCqXKeH',0,'{"type":"assigned","chapter":"c1","due_ms":1798783165165,"keys":["lesson-5543d3b5d1333d20","challenge-slow_mail","question-newest_reply","exercise-158a3d788942c0b9"]}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',6,1798779565228,'teacher','2_BOuhCqXKeH',0,'{"type":"assigned","chapter":"replication","due_ms":1798783165165,"keys":["lesson-one-leader","lesson-five-masters","lesson-version-numbers","lesson-sleeping-node","lesson-read-by-majority","question-newest_reply","question-after_restart","question-after_ok","question-replication_cause"]}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',7,1798779565315,'m1','2_BOuhCqXKeH',0,'{"type":"member_joined","member":"m1","name":"Anna","token_id":"wDOqf9H-dCpfZBUVhXZWng"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',8,1798779565350,'m2','2_BOuhCqXKeH',0,'{"type":"member_joined","member":"m2","name":"Ben","token_id":"a6f0coi_c68_vGDoBmAXGA"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',9,1798779565387,'m3','2_BOuhCqXKeH',0,'{"type":"member_joined","member":"m3","name":"Dev","token_id":"RliYmsvdjBr2vuunNLNvpw"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',10,1798779567479,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798779565459,"receipt":"CFK36P69","outcome":"solved"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',11,1798779567577,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"challenge-slow_mail","at_ms":1798779567522,"receipt":"XWMJDCCP","outcome":"solved"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',12,1798779567624,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-sleeping-node","at_ms":1798779567592,"receipt":"CTHMW4VM","outcome":"solved"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',13,1798779567693,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"question-newest_reply","at_ms":1798779567673,"receipt":"JYFMGWJ9","outcome":"wrong","answer":"fig","seed":4230596340}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',14,1798779567780,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-newest_reply","at_ms":1798779567760,"receipt":"NJ64VXMV","outcome":"solved","answer":"mango","seed":1757822086}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',15,1798779567863,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-after_restart","at_ms":1798779567844,"receipt":"CDRRVCP7","outcome":"solved","answer":"cherry","seed":195528168}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',16,1798779567957,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-after_ok","at_ms":1798779567920,"receipt":"VDPRQTHP","outcome":"wrong","answer":"mango","seed":1136617873}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',17,1798779568072,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-replication_cause","at_ms":1798779568037,"receipt":"DYQ3GVHY","outcome":"wrong","answer":"restarted","seed":1393581667}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',18,1798779568097,'m1','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"exercise-158a3d788942c0b9","at_ms":1798779568097,"receipt":"JWVQT6WF","outcome":"self_reported","answer":"import asyncio\nimport time\nimport uuid\n\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = self.disk\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        self.last_write = (uuid.uuid4().hex, time.time())\n        await asyncio.sleep(0.001)\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',19,1798779568156,'teacher','2_BOuhCqXKeH',0,'{"type":"assigned","chapter":"c1","due_ms":1798779568153,"keys":["lesson-5543d3b5d1333d20","challenge-slow_mail","question-newest_reply","exercise-158a3d788942c0b9"]}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',20,1798779568234,'m2','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m2","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798779568216,"receipt":"4YC4GTCH","outcome":"solved"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',21,1798779568292,'m3','2_BOuhCqXKeH',0,'{"type":"handed_in","member":"m3","chapter":"c1","key":"lesson-5543d3b5d1333d20","at_ms":1798779568246,"receipt":"RFJP7C4G","outcome":"solved"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',22,1798779568308,'teacher','2_BOuhCqXKeH',0,'{"type":"late_work_counted","chapter":"c1","receipts":["4YC4GTCH"],"counts":true}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',23,1798779568328,'teacher','2_BOuhCqXKeH',0,'{"type":"member_link_replaced","member":"m2","token_id":"OyiDWMOaFJP-EVmdtwbMpw"}');
INSERT INTO "class_log" VALUES('2ONFC2icVnd7',24,1798779568386,'teacher','2_BOuhCqXKeH',0,'{"type":"link_replaced","token_id":"jyrkYkcwKQDaZ6l6wMdVug"}');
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
INSERT INTO "classes" VALUES('2ONFC2icVnd7','VFVY33','2027-01-01 04:59:24',1798779564984054755,NULL,1798779568478);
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
INSERT INTO "log" VALUES('95KXRQu20USg',1,3,'viewer-464c60c5','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('95KXRQu20USg',2,14573,'viewer-464c60c5','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('95KXRQu20USg',3,34694,'viewer-464c60c5','{"type":"write","client":"A","key":"x","value":"apple","via":"n1"}');
INSERT INTO "log" VALUES('95KXRQu20USg',4,370822,'viewer-464c60c5','{"type":"partition","groups":[["A","n1"],["B","n2","n3","n4","n5"]]}');
INSERT INTO "log" VALUES('95KXRQu20USg',5,383208,'viewer-464c60c5','{"type":"write","client":"A","key":"x","value":"quince","via":"n1"}');
INSERT INTO "log" VALUES('95KXRQu20USg',6,434737,'viewer-464c60c5','{"type":"read","client":"B","key":"x","via":"n2"}');
INSERT INTO "log" VALUES('95KXRQu20USg',7,467275,'viewer-464c60c5','{"type":"heal"}');
INSERT INTO "log" VALUES('95KXRQu20USg',8,477749,'viewer-464c60c5','{"type":"configure","w":5,"r":5}');
INSERT INTO "log" VALUES('95KXRQu20USg',9,494744,'viewer-464c60c5','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('95KXRQu20USg',10,522950,'viewer-464c60c5','{"type":"write","client":"B","key":"y","value":"plum","via":"n3"}');
INSERT INTO "log" VALUES('95KXRQu20USg',11,566498,'viewer-464c60c5','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('95KXRQu20USg',12,889176,'viewer-464c60c5','{"type":"read","client":"B","key":"x","via":"n3"}');
INSERT INTO "log" VALUES('95KXRQu20USg',13,971164,'viewer-464c60c5','{"type":"pause"}');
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
INSERT INTO "rooms" VALUES('95KXRQu20USg',9,'coordinator',42,971164,'2027-01-01 04:59:21','95KXRQu20USg',NULL,NULL,NULL,0,NULL,1798779561220827376,NULL,1798779568484);
INSERT INTO "rooms" VALUES('2_BOuhCqXKeH',9,'five-nodes',5227799497960164,0,'2027-01-01 04:59:24','2_BOuhCqXKeH',NULL,NULL,NULL,0,'2ONFC2icVnd7',1798779564987884536,NULL,1798779564987);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'DD3A755E18A04AC1E7D9A3041D3C877A035B2CEB498E3163C5B409276EACDE00');
INSERT INTO "secrets" VALUES('questions',X'534FF330952E5B995B4A710B20CD02961B529295709DF1B1AC841CE532F33724');
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
