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
INSERT INTO "account_classes" VALUES('UuiJO4HrRb6O','jAJztwrNznk7G2UR');
INSERT INTO "account_classes" VALUES('sLEJhIOS0BFq','jAJztwrNznk7G2UR');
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
INSERT INTO "accounts" VALUES('jAJztwrNznk7G2UR','grace','grace','$argon2id$v=19$m=19456,t=2,p=1$82X4d3kiIrYr1N7rH4EnYQ$SvllKTohfg1FRRv0vEHzpx4gc3vDYOxHniWwMAdrBJI',NULL,NULL,1,1799558050233,0);
CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY);
INSERT INTO "alembic_version" VALUES('0012');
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
 STRICT

;
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',1,1799558068579,'teacher','UIFZHZDKtdlf',0,'{"type":"class_named","title":"Distributed Systems"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',2,1799558068579,'teacher','UIFZHZDKtdlf',0,'{"type":"stage_changed","room":"UIFZHZDKtdlf"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',3,1799558068579,'teacher','UIFZHZDKtdlf',0,'{"type":"link_replaced","token_id":"myJ53n22apU0GsbBv7VctA"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',4,1799558122150,'teacher','UIFZHZDKtdlf',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"challenge","name":"front_page"},{"kind":"exercise","name":"one-node"},{"kind":"question","name":"newest_reply"},{"kind":"tickets","name":"on-call"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n"},"id":"25fe390782bf5bd7","name":"own-5575694a4f3448725262364f-29f2f12d5015f115","title":"A majority is enough"},{"kind":"question","packed":"eNqtk92OgjAQhe_3MeaaTQTBZblbX8MY05QRG6HF_ugS47vvFBPa3cSEuHLRdDrtd2jPzBVOTmnXGa563LWqgSpNAGUjJO7OqI1QEqoyAcNRMi0UVLAXZ3zvmLGUBsog1lDlWQK8Vfy4cwaqrFyM3-3tSvnTCGX2nrpnKOZWacJZYnDVdUwS5gp26JFWuZJ70TiNlL2M52lvepuA2QTM5wEvWlgP461AaWnhi4IjDjT7ptmZtc5vY33fIgSd5aSzmqfTM22F9c-WQKOV6-noZjOqyRS2yQbWfpr5YemH3A8FbLdBNJ9Ey5de7uSE5PHtikkoXcxT0sjqWGgdCQXuKnBn-n1A1kaAjwDInyqYYiyYIhDLQJzpJNfMHLw5qvYhWRZon4H2rEXh5YbIor51XaSTLv42zgyHjKUafPDjadSJM62pscVH1TXE6NCTWf7favoFDk2YrV5ZpmlotKyc297OjB30AwyJjwM","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAIAAAACCAIAAAD91JpzAAAAC0lEQVR4nGNgQAYAAA4AAamRc7EAAAAASUVORK5CYII=","alt":"A square"},"id":"fefd710390a6c01e","title":"What does Ben read?"},{"kind":"challenge","custom":{"kind":"break","title":"Miss the quince","slug":"","space":{"nodes":3,"settings":{"type":"configure","w":1,"r":1,"versions":"counter"},"guarantee":"linearizability","operations":[{"type":"write","client":"A","key":"x","value":"pear"},{"type":"read","client":"B","key":"x"}],"old_value":"apple","faults":["delay"],"seed":1},"best":[{"kind":"delay","target":"m7","turn":2}]},"id":"3152b6bc0f312303"},{"kind":"exercise","file":"\"\"\"Keep the quince\n\nMake reads return the last write, even after a restart. Text in `backticks` is shown as code.\n\"\"\"\n\nfrom quorumscope.lab import Check, Hint, LongRuns\n\nCHECKS = [\n    Check(\"A write and a read\", [\"A write x apple\", \"B read x\"], nodes=1),\n    Check(\"A restart\", [\"A write x pear\", \"A write x apple\", \"B read x\"], nodes=1, faults=[\"restart\"]),\n    LongRuns(nodes=1, faults=[\"restart\"], steps=2_000),\n]\n\nHINTS = [Hint([\"What survives a restart?\", \"Only `self.disk` does.\"], when=[\"restart\"])]\n\n\ndef only_n1_is_asked(run):\n    assert all(one.target == \"n1\" for one in run.deliveries), \"Ask n1.\"\n\n\nINVARIANTS = [only_n1_is_asked]\n\nSTART = \"\"\"\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = {}\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n\"\"\"\n","id":"96acc9023d7e1de6","title":"Keep the quince"},{"kind":"sandbox","packed":"eNqdlMGOmzAQhu99CsvnNDKQQJIHqNTD7kpVq16QkOUMwVpjs7bZNIry7h3sBLishHIKzO_5_vHMkCv96I3tWydMB5UyJ3pIVhT0SWqoPsE6aTSG2Io6AZpbaeiBXkuqeQslPZTUaPiugB_BlnRVUi-9isKbBjIThOKyDcLv5iGQrveOcKXI2UoPjkhNjEVhRbg-EolibZQyZ6yDYIEX4hto19EI_vmA-zukEk4-ueohJgrLXTOcvfusCXpq0lnTmnD2QY3HHQA5N4DnLXqShruQG4DRTJsjOHTL8NmB91Kfhlfsg7908brC6FqeegshwXnLPZwuQZp14d5Rd0_ptb8LrncdCF_xGiNVH8wYY6g0WKKp6wow9xKVhEXJyxZM72Mwj7GjdJ5rATGYbkNQYTFaxGr-vP788fbrpaS3G8WpAhwxN9tm24RleZHmbJfjBghlxDsyEJGwHctu36549iNsB_dByPFJeGNxIZzBQjQgT5i2xYKxN6E1gwa-wruhDbqF3wNbs_w2EtORuCmyZUzsbl1LgVrHRTDx2OMLnaDZCE33SV4sw44zRPUcrvpYlMoiH2He9jCZbKZesE2xXWgyLCcqw07hq05mVW9H4B6nv7DB97WeIdMZMh-RSborkt0ypgXcIuu_KLOYmAWWuX9yaLjVM-juKejZ2Hdl-LBcwxeHM2FsYu4n5r7INvmTzBlx-Cd8LFb4MBbOiPcOhsv-Bw-uwmE","id":"5248d11a9ae862d5","title":"Let it run"},{"kind":"question","choices":["The fast one","The safe one"],"right":1,"id":"997fbab10bdd6a07","title":"Which one would you buy?"},{"kind":"be_the_node"}]}}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',5,1799558122167,'teacher','UIFZHZDKtdlf',0,'{"type":"assigned","chapter":"c1","due_ms":4102531200000,"keys":["lesson-sleeping-node","challenge-slow_mail","challenge-front_page","exercise-one-node","question-newest_reply","tickets-on-call","lesson-25fe390782bf5bd7","question-fefd710390a6c01e","challenge-3152b6bc0f312303","exercise-96acc9023d7e1de6"]}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',6,1799558122184,'teacher','UIFZHZDKtdlf',0,'{"type":"assigned","chapter":"replication","due_ms":4102531200000,"keys":["lesson-one-leader","lesson-five-masters","lesson-version-numbers","lesson-sleeping-node","lesson-read-by-majority","question-failover_cause","question-enough_acks","question-newest_reply","question-after_restart","question-after_ok"]}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',7,1799558123744,'m1','UIFZHZDKtdlf',0,'{"type":"member_joined","member":"m1","name":"Dev","token_id":"15e5f0729859914d02e7555e8e2f1000"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',8,1799558129669,'m1','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m1","chapter":"","key":"challenge-slow_mail","at_ms":1799558129628,"receipt":"4MTND3C6","outcome":"solved"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',9,1799558154392,'m1','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m1","chapter":"c1","key":"drills-tickets-on-call","at_ms":1799558154287,"receipt":"4M6RCYH4","outcome":"wrong"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',10,1799558159646,'m2','UIFZHZDKtdlf',375,'{"type":"member_joined","member":"m2","name":"Anna","token_id":"3K-BhFOW1B9L1ZuVrWDNcA"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',11,1799558159746,'m2','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m2","chapter":"","key":"lesson-sleeping-node","at_ms":1799558159698,"receipt":"RCPPWNJN","outcome":"solved"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',12,1799558159862,'m2','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m2","chapter":"","key":"challenge-slow_mail","at_ms":1799558159767,"receipt":"H694VVDQ","outcome":"solved"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',13,1799558159886,'m2','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m2","chapter":"c1","key":"exercise-one-node","at_ms":1799558159885,"receipt":"7WVVGGWR","outcome":"self_reported","answer":"from quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def on_get(self, key):\n        return self.disk.get(key)\n\n    def on_put(self, key, value):\n        self.disk[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',14,1799558159995,'m2','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m2","chapter":"c1","key":"question-newest_reply","at_ms":1799558159956,"receipt":"GTDH7TDD","outcome":"wrong","answer":"lemon","seed":178423930}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',15,1799558160500,'m2','UIFZHZDKtdlf',375,'{"type":"handed_in","member":"m2","chapter":"c1","key":"question-fefd710390a6c01e","at_ms":1799558160500,"receipt":"FYN66K4Y","outcome":"wrong","answer":"apple","seed":780625976}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',16,1799558160552,'teacher','UIFZHZDKtdlf',375,'{"type":"item_started","chapter":"c1","place":11,"key":"question-997fbab10bdd6a07"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',17,1799558160552,'teacher','UIFZHZDKtdlf',375,'{"type":"question_asked","choices":["The fast one","The safe one"],"text":"Which one would you buy?","right":1,"stage":{"room":"UIFZHZDKtdlf","at_us":375,"seq":0}}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',18,1799558160633,'class','UIFZHZDKtdlf',375,'{"type":"attended","member":"m2"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',19,1799558160643,'m2','UIFZHZDKtdlf',375,'{"type":"voted","member":"m2","choice":1}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',20,1799558160649,'teacher','UIFZHZDKtdlf',375,'{"type":"question_advanced","phase":"answered","stage":{"room":"UIFZHZDKtdlf","at_us":375,"seq":1}}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',21,1799558160670,'teacher','Uttqaaq6S1Dp',0,'{"type":"item_started","chapter":"replication","place":5,"key":"sandbox-five-nodes"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',22,1799558160670,'teacher','Uttqaaq6S1Dp',0,'{"type":"stage_changed","room":"Uttqaaq6S1Dp"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',23,1799558162410,'teacher','Uttqaaq6S1Dp',45724,'{"type":"run_sent","recording":"UpqNrhl8NSc-"}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',24,1799558162422,'teacher','Uttqaaq6S1Dp',45724,'{"type":"mode_changed","mode":"solo","at_us":45724,"seq":4}');
INSERT INTO "class_log" VALUES('UuiJO4HrRb6O',25,1799558162527,'m2','Uttqaaq6S1Dp',45724,'{"type":"member_placed","member":"m2","room":"UR_kFLL78372"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',1,1799558175601,'teacher','sFM81lhB1E_X',0,'{"type":"class_named","title":"On Moodle"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',2,1799558175601,'teacher','sFM81lhB1E_X',0,'{"type":"stage_changed","room":"sFM81lhB1E_X"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',3,1799558175601,'teacher','sFM81lhB1E_X',0,'{"type":"link_replaced","token_id":"Sc5jGsYs3ZZSj-0CYDjXNg"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',4,1799558176153,'teacher','sFM81lhB1E_X',0,'{"type":"assigned","chapter":"replication","due_ms":4102531200000,"keys":["lesson-one-leader","lesson-five-masters","lesson-version-numbers","lesson-sleeping-node","lesson-read-by-majority","question-failover_cause","question-enough_acks","question-newest_reply","question-after_restart","question-after_ok"]}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',5,1799558178249,'teacher','sFM81lhB1E_X',0,'{"type":"teacher_linked","user":{"issuer":"http://localhost:40749","client_id":"bc46e25f3371f2c6","user":"3"}}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',6,1799558178285,'teacher','sFM81lhB1E_X',0,'{"type":"platform_connected","course":{"issuer":"http://localhost:40749","client_id":"bc46e25f3371f2c6","deployment":"1","context":"2"},"title":"Databases"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',7,1799558178285,'teacher','sFM81lhB1E_X',0,'{"type":"door_set","door":"closed"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',8,1799558178287,'class','sFM81lhB1E_X',0,'{"type":"course_described","title":"Databases","services":{"line_items":"http://localhost:40749/mod/lti/services.php/2/lineitems?type_id=1","members":null,"scopes":["https://purl.imsglobal.org/spec/lti-ags/scope/lineitem.readonly","https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly","https://purl.imsglobal.org/spec/lti-ags/scope/score"]}}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',9,1799558178287,'class','sFM81lhB1E_X',0,'{"type":"column_found","line_item":"http://localhost:40749/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","chapter":"replication"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',10,1799558178287,'class','sFM81lhB1E_X',0,'{"type":"activity_described","resource_link":"1","activity":{"chapter":"replication","column":"http://localhost:40749/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","own_maximum":null,"is_restricted":false,"is_deleted":false}}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',11,1799558178290,'class','sFM81lhB1E_X',0,'{"type":"staff_seen","user":"3"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',12,1799558178435,'class','sFM81lhB1E_X',0,'{"type":"column_read","line_item":"http://localhost:40749/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","resource_id":""}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',13,1799558178962,'class','sFM81lhB1E_X',0,'{"type":"member_joined","member":"m1","name":"Dev Test","token_id":"961phpvh6VWAkL0LVO0heg"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',14,1799558178962,'class','sFM81lhB1E_X',0,'{"type":"member_linked","member":"m1","user":"6"}');
INSERT INTO "class_log" VALUES('sLEJhIOS0BFq',15,1799558178962,'class','sFM81lhB1E_X',0,'{"type":"member_edited","member":"m1","name":"Dev Test","student_id":"S-dev","by":"platform"}');
CREATE TABLE class_pictures (
	class TEXT NOT NULL, 
	digest TEXT NOT NULL, 
	PRIMARY KEY (class, digest), 
	FOREIGN KEY(class) REFERENCES classes (id), 
	FOREIGN KEY(digest) REFERENCES pictures (digest)
)
 WITHOUT ROWID,
 STRICT

;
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
INSERT INTO "classes" VALUES('UuiJO4HrRb6O','HPDWYJ','2027-01-10 05:14:28',1799558068536983945,NULL,1799558205686);
INSERT INTO "classes" VALUES('sLEJhIOS0BFq','NCCRHH','2027-01-10 05:16:15',1799558175584470325,NULL,1799558205686);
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
 STRICT

;
INSERT INTO "log" VALUES('HOUWDgyNEmyF',1,8821,'viewer-42d2e608','{"type":"set_speed","speed":0.0005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',2,8855,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',3,8855,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',4,8860,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',5,8860,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',6,8860,'viewer-42d2e608','{"type":"set_speed","speed":0.0005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',7,8860,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',8,8869,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',9,8869,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',10,8876,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',11,8876,'viewer-42d2e608','{"type":"restart","node":"n1"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',12,8876,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',13,8900,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',14,8900,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',15,8901,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',16,8901,'viewer-42d2e608','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',17,8901,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',18,8902,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',19,8902,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',20,8902,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',21,8902,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',22,8904,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',23,8904,'viewer-42d2e608','{"type":"crash","node":"n4"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',24,8904,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',25,8911,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',26,8911,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',27,8914,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',28,8914,'viewer-42d2e608','{"type":"crash","node":"n5"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',29,8914,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',30,8923,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',31,8923,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',32,8923,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',33,8923,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',34,8926,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',35,8926,'viewer-42d2e608','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',36,8926,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',37,8926,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',38,14868,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',39,19868,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('HOUWDgyNEmyF',40,24868,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',1,1000,'viewer-42d2e608','{"type":"set_speed","speed":0.0005}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',2,1042,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',3,1042,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',4,1046,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',5,1046,'viewer-42d2e608','{"type":"crash","node":"n1"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',6,1046,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',7,1048,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',8,1048,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',9,1049,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',10,1049,'viewer-42d2e608','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',11,1049,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',12,1053,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',13,1053,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',14,1055,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',15,1055,'viewer-42d2e608','{"type":"crash","node":"n3"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',16,1055,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',17,1058,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',18,1058,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',19,1061,'viewer-42d2e608','{"type":"pause"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',20,1061,'viewer-42d2e608','{"type":"write","client":"A","key":"x","value":"fig"}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',21,1061,'viewer-42d2e608','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('BNhsP6L8GH6L',22,1061,'viewer-42d2e608','{"type":"run"}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',1,0,'lesson','{"type":"set_stops","stops":[["leader-down","back","replaced","invoked"]]}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',2,195,'viewer-490e3695','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',3,2577,'viewer-490e3695','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',4,6489,'viewer-490e3695','{"type":"write","client":"A","key":"x","value":"pear"}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',5,13073,'viewer-490e3695','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',6,19071,'viewer-490e3695','{"type":"set_speed","speed":0.005}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',7,24071,'viewer-490e3695','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('DF2wHYYnPluq',8,24933,'viewer-490e3695','{"type":"crash","node":"n3"}');
INSERT INTO "log" VALUES('CjlJyWX_CLyH',1,178,'viewer-56d4913e','{"type":"traffic","pace":"steady","key":"x"}');
INSERT INTO "log" VALUES('CjlJyWX_CLyH',2,2607,'viewer-56d4913e','{"type":"crash","node":"n5"}');
INSERT INTO "log" VALUES('CjlJyWX_CLyH',3,4166,'viewer-56d4913e','{"type":"pause"}');
INSERT INTO "log" VALUES('UIFZHZDKtdlf',1,375,'class','{"type":"pause"}');
INSERT INTO "log" VALUES('Uttqaaq6S1Dp',1,1,'teacher','{"type":"set_speed","speed":0.02}');
INSERT INTO "log" VALUES('Uttqaaq6S1Dp',2,106,'teacher','{"type":"traffic","pace":"steady"}');
INSERT INTO "log" VALUES('Uttqaaq6S1Dp',3,30193,'teacher','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('Uttqaaq6S1Dp',4,45724,'teacher','{"type":"pause"}');
INSERT INTO "log" VALUES('UpqNrhl8NSc-',1,1,'teacher','{"type":"set_speed","speed":0.02}');
INSERT INTO "log" VALUES('UpqNrhl8NSc-',2,106,'teacher','{"type":"traffic","pace":"steady"}');
INSERT INTO "log" VALUES('UpqNrhl8NSc-',3,30193,'teacher','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('UpqNrhl8NSc-',4,45724,'teacher','{"type":"pause"}');
INSERT INTO "log" VALUES('UR_kFLL78372',1,1,'teacher','{"type":"set_speed","speed":0.02}');
INSERT INTO "log" VALUES('UR_kFLL78372',2,106,'teacher','{"type":"traffic","pace":"steady"}');
INSERT INTO "log" VALUES('UR_kFLL78372',3,30193,'teacher','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('UR_kFLL78372',4,45724,'teacher','{"type":"pause"}');
INSERT INTO "log" VALUES('UR_kFLL78372',5,45724,'m2','{"type":"crash","node":"n3"}');
INSERT INTO "log" VALUES('dealkkzpiSWO',1,0,'lesson','{"type":"set_stops","stops":[["first","two-down","sent"]]}');
INSERT INTO "log" VALUES('CF61PfknZ3o-',1,178,'viewer-56d4913e','{"type":"traffic","pace":"steady","key":"x"}');
INSERT INTO "log" VALUES('CF61PfknZ3o-',2,2083,'viewer-d2b2b71b','{"type":"crash","node":"n1"}');
INSERT INTO "log" VALUES('CF61PfknZ3o-',3,2083,'viewer-d2b2b71b','{"type":"pause"}');
INSERT INTO "log" VALUES('tzcp639LFW24',1,6,'someone','{"type":"set_speed","speed":0.06}');
INSERT INTO "log" VALUES('tzcp639LFW24',2,473,'someone','{"type":"traffic","pace":"steady"}');
INSERT INTO "log" VALUES('tzcp639LFW24',3,29167,'someone','{"type":"configure","w":1,"follower_reads":true}');
INSERT INTO "log" VALUES('tzcp639LFW24',4,60475,'someone','{"type":"crash","node":"n1"}');
INSERT INTO "log" VALUES('tzcp639LFW24',5,93006,'someone','{"type":"promote","node":"n2"}');
INSERT INTO "log" VALUES('tzcp639LFW24',6,128718,'someone','{"type":"restart","node":"n1"}');
INSERT INTO "log" VALUES('tzcp639LFW24',7,170069,'someone','{"type":"traffic","pace":"off"}');
INSERT INTO "log" VALUES('tzcp639LFW24',8,170069,'someone','{"type":"workload","rate":400}');
INSERT INTO "log" VALUES('tzcp639LFW24',9,197346,'someone','{"type":"workload","rate":0}');
INSERT INTO "log" VALUES('tzcp639LFW24',10,210803,'someone','{"type":"pause"}');
CREATE TABLE pictures (
	digest TEXT NOT NULL, 
	url TEXT NOT NULL, 
	PRIMARY KEY (digest)
)
 STRICT

;
CREATE TABLE platform_classes (
	digest TEXT NOT NULL, 
	class TEXT NOT NULL, 
	PRIMARY KEY (digest, class), 
	FOREIGN KEY(class) REFERENCES classes (id)
)
 STRICT

;
INSERT INTO "platform_classes" VALUES('6d3582fca8caab3068446da93eeb5aab9703d029a5f4cdb6f8d0991f0a278b23','sLEJhIOS0BFq');
INSERT INTO "platform_classes" VALUES('2aa62e227781f90d1a377c333ad362778d06e1b0570af906b6af1e3ad42bf164','sLEJhIOS0BFq');
CREATE TABLE platforms (
	issuer TEXT NOT NULL, 
	client_id TEXT NOT NULL, 
	registration TEXT NOT NULL, 
	PRIMARY KEY (issuer, client_id)
)
 STRICT

;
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
INSERT INTO "rooms" VALUES('HOUWDgyNEmyF',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":400,"command":{"type":"write","client":"A","key":"x","value":"apple"}},{"at_us":4400,"command":{"type":"crash","node":"n1"}},{"at_us":4400,"command":{"type":"crash","node":"n2"}},{"at_us":5400,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":14200,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"apple","outcome":"ok"},"id":"first"},{"kind":"node","where":{"status":"down"},"after":"first","together":true,"id":"two-down","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"pending"},"after":"two-down","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"sent"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"two-down","id":"still"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"any"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3}],"id":"stopped"}],"measures":[{"kind":"node","where":{"status":"down"},"until":"sent","together":true,"id":"blackout","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"two-down","until":"still","id":"acks","what":"last","of":"acks"},{"kind":"node","where":{"status":"down"},"until":"still","together":true,"id":"down","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"two-down","until":"still","id":"requests","what":"last","of":"asked.count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"behind","what":"count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"missed","what":"list","of":"node"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","id":"enough","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","id":"too-many","what":"count"}]}',1,25538,'2027-01-10 05:10:39','HOUWDgyNEmyF',NULL,NULL,NULL,0,NULL,1799557839899964795,NULL,1799557990365);
INSERT INTO "rooms" VALUES('BNhsP6L8GH6L',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"ends_us":6400,"goals":[{"kind":"operation","where":{"type":"write","outcome":"fail"},"id":"failed"}],"measures":[{"kind":"operation","where":{"type":"write","outcome":"ok"},"id":"went-through","what":"count"},{"kind":"operation","where":{"type":"read"},"id":"only-read","what":"count"},{"kind":"node","where":{"status":"down"},"together":true,"id":"overkill","what":"count"}]}',1,4143,'2027-01-10 05:12:10','BNhsP6L8GH6L',NULL,NULL,NULL,0,NULL,1799557930208006964,NULL,1799557997286);
INSERT INTO "rooms" VALUES('DF2wHYYnPluq',10,'{"name":"lesson-one-leader","title":"One leader","claim":"Ada changes an order, sees OK, and goes home. Will the plums come?","nodes":3,"clients":["A","B"],"settings":{"type":"configure","strategy":"leader","w":1,"timeout_us":6000,"latency":"EVEN"},"ends_us":50400,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"id":"ordered"},{"kind":"operation","where":{"type":"read","client":"B","value":"pear","outcome":"ok"},"after":"ordered","id":"checked"},{"kind":"record","where":{"value":"pear"},"together":true,"id":"same","at_least":3},{"kind":"node","where":{"id":["n2","n3"],"status":"down"},"after":"checked","together":true,"id":"alone","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"plum","outcome":"ok"},"after":"alone","id":"promised"},{"kind":"node","where":{"id":"n1","status":"down"},"after":"promised","together":true,"id":"leader-down"},{"kind":"node","where":{"id":"n2","status":"up"},"after":"leader-down","together":true,"id":"back"},{"kind":"node","where":{"id":"n2","role":"leader","status":"up"},"after":"back","together":true,"id":"replaced"},{"kind":"operation","where":{"type":"read","client":"B","outcome":"pending"},"after":"replaced","id":"invoked"},{"kind":"operation","where":{"type":"read","client":"B","outcome":"ok","value":"pear","stale":{"min":1}},"after":"replaced","id":"gone"},{"kind":"operation","where":{"type":"write","value":"fig","outcome":"ok"},"while":[{"kind":"cluster","where":{"w":2}}],"id":"safe"},{"kind":"operation","where":{"type":"read","outcome":"ok","value":"fig"},"after":"safe","while":[{"kind":"node","where":{"id":"n2","status":"down"}}],"id":"survived"}],"measures":[{"kind":"note","where":{"code":"result_empty"},"until":"ordered","id":"empty","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"alone","until":"promised","id":"written","what":"last","of":"value"},{"kind":"coordination","where":{"type":"write","outcome":"ok"},"after":"alone","until":"promised","id":"had-it","what":"last","of":"acks"},{"kind":"operation","where":{"type":"read","outcome":"ok"},"after":"replaced","until":"gone","id":"read","what":"last","of":"value"},{"kind":"operation","where":{"type":"write","value":"fig","outcome":"ok"},"while":[{"kind":"cluster","where":{"w":1}},{"kind":"node","where":{"id":"n3","status":"down"}}],"id":"unsafe","what":"count"},{"kind":"operation","where":{"type":"write","value":"fig","outcome":"ok"},"while":[{"kind":"cluster","where":{"w":1}},{"kind":"node","where":{"id":"n3","status":"up"}}],"id":"late","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"id":"no-ok","what":"count"},{"kind":"coordination","where":{"type":"write","outcome":"ok"},"until":"safe","id":"have-it","what":"last","of":"acks"},{"kind":"operation","where":{"type":"read","outcome":"ok"},"after":"safe","id":"no-crash","what":"count"},{"kind":"operation","where":{"type":"read","outcome":["fail","unknown"]},"after":"safe","id":"no-heir","what":"count"}]}',139,26106,'2027-01-10 05:12:20','DF2wHYYnPluq',NULL,NULL,NULL,0,NULL,1799557940150544244,NULL,1799558097290);
INSERT INTO "rooms" VALUES('FAbcWm3V84Rp',10,'{"name":"lesson-sleeping-node","title":"A node sleeps through a write","claim":"A node is back after a crash. Who tells it what it missed?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":0,"command":{"type":"write","client":"A","key":"x","value":"nut"}},{"at_us":9999,"command":{"type":"crash","node":"n2"}},{"at_us":10000,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":24400,"goals":[{"kind":"record","where":{"value":"pear"},"together":true,"id":"won","at_least":5}],"measures":[{"kind":"operation","where":{"type":"read"},"id":"only-reading","what":"count"},{"kind":"operation","where":{"type":"write","value":"nut"},"id":"nuts","what":"count"},{"kind":"message","where":{"target":"n2","value":"pear","fate":"refused"},"id":"missed-twice","what":"count"}]}',1,20819,'2027-01-10 05:13:58','FAbcWm3V84Rp',NULL,NULL,NULL,0,NULL,1799558038199985601,NULL,1799558099032);
INSERT INTO "rooms" VALUES('CjlJyWX_CLyH',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',8860787734006024,4166,'2027-01-10 05:14:00','CjlJyWX_CLyH',NULL,NULL,NULL,0,NULL,1799558040544849418,NULL,1799558205752);
INSERT INTO "rooms" VALUES('UIFZHZDKtdlf',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',5589967302108022,375,'2027-01-10 05:14:28','UIFZHZDKtdlf',NULL,NULL,NULL,0,'UuiJO4HrRb6O',1799558068539223520,NULL,1799558185188);
INSERT INTO "rooms" VALUES('Uttqaaq6S1Dp',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',4182287775951226,45724,'2027-01-10 05:16:00','Uttqaaq6S1Dp',NULL,NULL,NULL,0,'UuiJO4HrRb6O',1799558160655046724,NULL,1799558205752);
INSERT INTO "rooms" VALUES('UpqNrhl8NSc-',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',4182287775951226,45724,'2027-01-10 05:16:02','UpqNrhl8NSc-',NULL,NULL,NULL,1,'UuiJO4HrRb6O',1799558162400349144,NULL,1799558162400);
INSERT INTO "rooms" VALUES('UR_kFLL78372',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',4182287775951226,45724,'2027-01-10 05:16:02','UR_kFLL78372',NULL,NULL,NULL,0,'UuiJO4HrRb6O',1799558162526065948,NULL,1799558205752);
INSERT INTO "rooms" VALUES('sFM81lhB1E_X',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',3471653928716439,0,'2027-01-10 05:16:15','sFM81lhB1E_X',NULL,NULL,NULL,0,'sLEJhIOS0BFq',1799558175585152223,NULL,1799558175585);
INSERT INTO "rooms" VALUES('dealkkzpiSWO',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"ends_us":14200,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"apple","outcome":"ok"},"id":"first"},{"kind":"node","where":{"status":"down"},"after":"first","together":true,"id":"two-down","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"pending"},"after":"two-down","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"sent"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"two-down","id":"still"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"any"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3}],"id":"stopped"}],"measures":[{"kind":"node","where":{"status":"down"},"until":"sent","together":true,"id":"blackout","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"two-down","until":"still","id":"acks","what":"last","of":"acks"},{"kind":"node","where":{"status":"down"},"until":"still","together":true,"id":"down","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"two-down","until":"still","id":"requests","what":"last","of":"asked.count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"behind","what":"count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"missed","what":"list","of":"node"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","id":"enough","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","id":"too-many","what":"count"}]}',1,864,'2027-01-10 05:16:21','dealkkzpiSWO',NULL,NULL,NULL,0,NULL,1799558181153396917,NULL,1799558205752);
INSERT INTO "rooms" VALUES('CF61PfknZ3o-',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',8860787734006024,2083,'2027-01-10 05:16:43','CjlJyWX_CLyH','CjlJyWX_CLyH',2083,'Without n1',0,NULL,1799558203421125767,NULL,1799558205752);
INSERT INTO "rooms" VALUES('tzcp639LFW24',10,'{"name":"one-leader","title":"One leader","claim":"The leader puts all writes in order, and its followers copy them.","text":"Write a value, and crash the leader. Then promote a follower, and see whether it has the value.","nodes":3,"settings":{"type":"configure","strategy":"leader","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',6353510367260861,210803,'2027-01-10 05:16:43','tzcp639LFW24',NULL,NULL,NULL,0,NULL,1799558203559691254,NULL,1799558205752);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'0BD7B289440EF08EFD0A337612057C71E3904AEF8B162C934A33E35BFAC4311B');
INSERT INTO "secrets" VALUES('sessions',X'0315CFA278465A7EC6E5EB30C6F1735EDD225153684E0058AAB736E2275EB159');
INSERT INTO "secrets" VALUES('pictures',X'B67E0EBE6A9F8A915E89D55D9AC217D2D612FB77EF57FAC49BD604295DAA9CD0');
INSERT INTO "secrets" VALUES('questions',X'3212F962C4B43E3ABDCDD05153C1BCEC6AF7C1E58399AD06C6B88518BF98B33D');
INSERT INTO "secrets" VALUES('recordings',X'146780EE21D91E1FE8033369C9DCED4DFFE9F0FA86A585AF7B7293308DCAB75A');
INSERT INTO "secrets" VALUES('lti',X'D2950D262435CA193A609D9F3BC869CDB2277E03864EF9BD0F8ACEF798CB89D9');
CREATE TABLE spent_values (
	digest TEXT NOT NULL, 
	expires_ms INTEGER NOT NULL, 
	PRIMARY KEY (digest)
)
 STRICT

;
INSERT INTO "spent_values" VALUES('87d53c6a04a0057891e6d797ec2a24265a060574d108e73d97b026a768015d27',1799559378071);
INSERT INTO "spent_values" VALUES('a9403cb3daf444f4667e4615b59fd8ba3fa0f30b7e7e7f7c41217952bd47d955',1799559378954);
INSERT INTO "spent_values" VALUES('764f2cdd9832df73a0f5f9c7cf9e4efda096c9509c9f9c16ae9ae13519adac97',1799559403346);
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX spent_by_expiry ON spent_values (expires_ms);
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX classes_by_picture ON class_pictures (digest);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
