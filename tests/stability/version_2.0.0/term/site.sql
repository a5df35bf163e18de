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
INSERT INTO "account_classes" VALUES('OO1Oi3OqRImq','dgBEUL7S4qPb4qUw');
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
INSERT INTO "accounts" VALUES('dgBEUL7S4qPb4qUw','Grace','grace','$argon2id$v=19$m=19456,t=2,p=1$2nzEva8ZT/LEieCm4yGUHw$vU6T1ZycQWV5A6DLx5KMNqDDPyDmY98asQjV+wT2lJE',NULL,NULL,1,1798635318572,0);
INSERT INTO "accounts" VALUES('d_vAZb_Icu0DUqkl','Leslie','leslie','$argon2id$v=19$m=19456,t=2,p=1$K9l/1z4MTgTyqOA82t7Kvg$jR6XWkQ/dxFbVnDoh1fRoIhdol+/2IWKKoh1roNy8+o',NULL,NULL,1,1798635318720,0);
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
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',1,1798635318757,'teacher','OD-2BDf-MWEz',0,'{"type":"class_named","title":"Distributed Systems"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',2,1798635318757,'teacher','OD-2BDf-MWEz',0,'{"type":"stage_changed","room":"OD-2BDf-MWEz"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',3,1798635318789,'teacher','OD-2BDf-MWEz',0,'{"type":"link_replaced"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',4,1798635318798,'m1','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m1","name":"Anna"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',5,1798635318809,'m2','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m2","name":"Ben"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',6,1798635318819,'m3','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m3","name":"Cam"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',7,1798635318829,'m4','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m4","name":"Dev"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',8,1798635318840,'m5','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m5","name":"Eli"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',9,1798635318850,'m6','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m6","name":"Fay"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',10,1798635318859,'m7','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m7","name":"student-7"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',11,1798635318869,'m8','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m8","name":"Cam laptop"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',12,1798635318879,'m9','OD-2BDf-MWEz',0,'{"type":"member_joined","member":"m9","name":"Hana"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',13,1798635318894,'m1','OD-2BDf-MWEz',0,'{"type":"member_edited","member":"m1","name":"Anna","student_id":"1000"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',14,1798635318902,'m2','OD-2BDf-MWEz',0,'{"type":"member_edited","member":"m2","name":"Ben","student_id":"1001"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',15,1798635318910,'m8','OD-2BDf-MWEz',0,'{"type":"member_edited","member":"m8","name":"Cam laptop","student_id":"1002"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',16,1798635318917,'m7','OD-2BDf-MWEz',0,'{"type":"data_erased"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',17,1798635319744,'teacher','OD-2BDf-MWEz',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"challenge","name":"front_page"},{"kind":"exercise","name":"one-node"},{"kind":"question","name":"newest_reply"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n"},"name":"own-4f4f314f69334f7152496d71-1746f23883e50a88","title":"A majority is enough"},{"kind":"sandbox","name":"five-nodes"},{"kind":"sandbox","packed":"eNqtk92OgjAQhe_3MeaaTQTBZblbX8MY05QRG6HF_ugS47vvFBPa3cSEuHLRdDrtd2jPzBVOTmnXGa563LWqgSpNAGUjJO7OqI1QEqoyAcNRMi0UVLAXZ3zvmLGUBsog1lDlWQK8Vfy4cwaqrFyM3-3tSvnTCGX2nrpnKOZWacJZYnDVdUwS5gp26JFWuZJ70TiNlL2M52lvepuA2QTM5wEvWlgP461AaWnhi4IjDjT7ptmZtc5vY33fIgSd5aSzmqfTM22F9c-WQKOV6-noZjOqyRS2yQbWfpr5YemH3A8FbLdBNJ9Ey5de7uSE5PHtikkoXcxT0sjqWGgdCQXuKnBn-n1A1kaAjwDInyqYYiyYIhDLQJzpJNfMHLw5qvYhWRZon4H2rEXh5YbIor51XaSTLv42zgyHjKUafPDjadSJM62pscVH1TXE6NCTWf7favoFDk2YrV5ZpmlotKyc297OjB30AwyJjwM","title":"Quince"},{"kind":"question","packed":"eNqtk92OgjAQhe_3MeaaTQTBZblbX8MY05QRG6HF_ugS47vvFBPa3cSEuHLRdDrtd2jPzBVOTmnXGa563LWqgSpNAGUjJO7OqI1QEqoyAcNRMi0UVLAXZ3zvmLGUBsog1lDlWQK8Vfy4cwaqrFyM3-3tSvnTCGX2nrpnKOZWacJZYnDVdUwS5gp26JFWuZJ70TiNlL2M52lvepuA2QTM5wEvWlgP461AaWnhi4IjDjT7ptmZtc5vY33fIgSd5aSzmqfTM22F9c-WQKOV6-noZjOqyRS2yQbWfpr5YemH3A8FbLdBNJ9Ey5de7uSE5PHtikkoXcxT0sjqWGgdCQXuKnBn-n1A1kaAjwDInyqYYiyYIhDLQJzpJNfMHLw5qvYhWRZon4H2rEXh5YbIor51XaSTLv42zgyHjKUafPDjadSJM62pscVH1TXE6NCTWf7favoFDk2YrV5ZpmlotKyc297OjB30AwyJjwM","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAIAAAACCAIAAAD91JpzAAAAC0lEQVR4nGNgQAYAAA4AAamRc7EAAAAASUVORK5CYII=","alt":"A square"},"title":"What does Ben read?"},{"kind":"question","title":"Which one would you buy?"},{"kind":"challenge","custom":{"kind":"break","title":"Miss the quince","slug":"","space":{"nodes":3,"settings":{"type":"configure","w":1,"r":1,"versions":"counter"},"guarantee":"linearizability","operations":[{"type":"write","client":"A","key":"x","value":"pear"},{"type":"read","client":"B","key":"x"}],"old_value":"apple","faults":["delay"],"seed":1},"best":[{"kind":"delay","target":"m7","turn":2}]}},{"kind":"exercise","file":"\"\"\"Keep the quince\n\nMake reads return the last write, even after a restart. Text in `backticks` is shown as code.\n\"\"\"\n\nfrom quorumscope.lab import Check, Hint, LongRuns\n\nCHECKS = [\n    Check(\"A write and a read\", [\"A write x apple\", \"B read x\"], nodes=1),\n    Check(\"A restart\", [\"A write x pear\", \"A write x apple\", \"B read x\"], nodes=1, faults=[\"restart\"]),\n    LongRuns(nodes=1, faults=[\"restart\"], steps=2_000),\n]\n\nHINTS = [Hint([\"What survives a restart?\", \"Only `self.disk` does.\"], when=[\"restart\"])]\n\n\ndef only_n1_is_asked(run):\n    assert all(one.target == \"n1\" for one in run.deliveries), \"Ask n1.\"\n\n\nINVARIANTS = [only_n1_is_asked]\n\nSTART = \"\"\"\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = {}\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n\"\"\"\n","title":"Keep the quince"},{"kind":"be_the_node"}]}}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',18,1798635319753,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"replication","due_ms":4102444800000,"extras":["challenge-slow_mail","exercise-one-node"]}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',19,1798635319758,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"quorums","due_ms":4102444800000,"extras":["challenge-front_page"]}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',20,1798635319766,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"failures","due_ms":4102444800000}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',21,1798635319776,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"c1","due_ms":4102444800000}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',22,1798635321127,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"lesson-sleeping-node","at_ms":1798635320286,"receipt":"XHKJ9N9X","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',23,1798635321147,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"replication","key":"lesson-sleeping-node","at_ms":1798635321137,"receipt":"3GHGXC47","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',24,1798635321166,'m3','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m3","chapter":"replication","key":"lesson-sleeping-node","at_ms":1798635321156,"receipt":"QHWQDY7N","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',25,1798635321187,'m6','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m6","chapter":"replication","key":"lesson-sleeping-node","at_ms":1798635321175,"receipt":"K7DJ7G7P","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',26,1798635321205,'m7','OD-2BDf-MWEz',0,'{"type":"data_erased","answered":["replication","lesson-sleeping-node"]}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',27,1798635321225,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"lesson-read-by-majority","at_ms":1798635321214,"receipt":"HY4T4PRF","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',28,1798635321250,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"challenge-slow_mail","at_ms":1798635321235,"receipt":"MNNJMH6G","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',29,1798635321270,'m8','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m8","chapter":"replication","key":"lesson-read-by-majority","at_ms":1798635321260,"receipt":"WPT4JNQF","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',30,1798635321295,'m8','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m8","chapter":"replication","key":"challenge-slow_mail","at_ms":1798635321279,"receipt":"JFWHQ3KD","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',31,1798635321313,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"lesson-one-leader","at_ms":1798635321303,"receipt":"WKT6MDY9","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',32,1798635321332,'m4','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m4","chapter":"c1","key":"lesson-sleeping-node","at_ms":1798635321323,"receipt":"M7MWXKQT","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',33,1798635321359,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"failures","key":"lesson-who-fans-out","at_ms":1798635321344,"receipt":"MJG6NKYG","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',34,1798635321368,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"failures","due_ms":null}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',35,1798635321413,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-newest_reply","at_ms":1798635321403,"receipt":"9GPCWR7R","outcome":"solved","answer":"apple","seed":4008169124}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',36,1798635321449,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"question-after_restart","at_ms":1798635321438,"receipt":"C7QQRNVM","outcome":"wrong","answer":"apple","seed":160705624}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',37,1798635321509,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"replication","key":"question-newest_reply","at_ms":1798635321490,"receipt":"QH9RQN7X","outcome":"solved","answer":"lemon","seed":1885309555}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',38,1798635321558,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"replication","key":"question-after_restart","at_ms":1798635321545,"receipt":"74K9XCMN","outcome":"wrong","answer":"plum","seed":33082171}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',39,1798635321597,'m3','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m3","chapter":"replication","key":"question-newest_reply","at_ms":1798635321585,"receipt":"6RMXJ6Q4","outcome":"wrong","answer":"fail","seed":1338283372}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',40,1798635321649,'m3','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m3","chapter":"replication","key":"question-after_restart","at_ms":1798635321634,"receipt":"VQMRWH79","outcome":"wrong","answer":"nothing","seed":2392750116}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',41,1798635321689,'m4','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m4","chapter":"replication","key":"question-newest_reply","at_ms":1798635321678,"receipt":"9G6DPTCF","outcome":"wrong","answer":"grape","seed":2785408166}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',42,1798635321742,'m4','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m4","chapter":"replication","key":"question-after_restart","at_ms":1798635321728,"receipt":"C3PCNTV9","outcome":"solved","answer":"apple","seed":1207031930}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',43,1798635321756,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"replication","key":"exercise-one-node","at_ms":1798635321756,"receipt":"RNNTT7YD","outcome":"self_reported","answer":"# Anna''s node\n"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',44,1798635321767,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"replication","key":"exercise-one-node","at_ms":1798635321766,"receipt":"XFXDHXXC","outcome":"not_passing","answer":"# Ben''s node\n"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',45,1798635321801,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"quorums","key":"lesson-tune-w-r-n","at_ms":1798635321783,"receipt":"R7FV4MGX","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',46,1798635321861,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"quorums","key":"challenge-front_page","at_ms":1798635321818,"receipt":"C3PP6TQ6","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',47,1798635321871,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"quorums","due_ms":1798635321867,"extras":["challenge-front_page"]}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',48,1798635321992,'m4','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m4","chapter":"quorums","key":"lesson-tune-w-r-n","at_ms":1798635321982,"receipt":"3KFJRFD7","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',49,1798635322050,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"lesson-25fe390782bf5bd7","at_ms":1798635322038,"receipt":"M74N9M4M","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',50,1798635322065,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"c1","key":"lesson-25fe390782bf5bd7","at_ms":1798635322059,"receipt":"4Y934VY9","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',51,1798635322094,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"challenge-3152b6bc0f312303","at_ms":1798635322076,"receipt":"KPGCJMQN","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',52,1798635322105,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"exercise-96acc9023d7e1de6","at_ms":1798635322105,"receipt":"P6CY4R6H","outcome":"self_reported","answer":"# Anna''s quince\n"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',53,1798635322236,'teacher','OD-2BDf-MWEz',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"challenge","name":"front_page"},{"kind":"exercise","name":"one-node"},{"kind":"question","name":"newest_reply"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n# Week 3\n"},"name":"own-4f4f314f69334f7152496d71-3b98208d5f4628be","title":"A majority is enough"},{"kind":"sandbox","name":"five-nodes"},{"kind":"sandbox","packed":"eNqtk92OgjAQhe_3MeaaTQTBZblbX8MY05QRG6HF_ugS47vvFBPa3cSEuHLRdDrtd2jPzBVOTmnXGa563LWqgSpNAGUjJO7OqI1QEqoyAcNRMi0UVLAXZ3zvmLGUBsog1lDlWQK8Vfy4cwaqrFyM3-3tSvnTCGX2nrpnKOZWacJZYnDVdUwS5gp26JFWuZJ70TiNlL2M52lvepuA2QTM5wEvWlgP461AaWnhi4IjDjT7ptmZtc5vY33fIgSd5aSzmqfTM22F9c-WQKOV6-noZjOqyRS2yQbWfpr5YemH3A8FbLdBNJ9Ey5de7uSE5PHtikkoXcxT0sjqWGgdCQXuKnBn-n1A1kaAjwDInyqYYiyYIhDLQJzpJNfMHLw5qvYhWRZon4H2rEXh5YbIor51XaSTLv42zgyHjKUafPDjadSJM62pscVH1TXE6NCTWf7favoFDk2YrV5ZpmlotKyc297OjB30AwyJjwM","title":"Quince"},{"kind":"question","packed":"eNqtk92OgjAQhe_3MeaaTQTBZblbX8MY05QRG6HF_ugS47vvFBPa3cSEuHLRdDrtd2jPzBVOTmnXGa563LWqgSpNAGUjJO7OqI1QEqoyAcNRMi0UVLAXZ3zvmLGUBsog1lDlWQK8Vfy4cwaqrFyM3-3tSvnTCGX2nrpnKOZWacJZYnDVdUwS5gp26JFWuZJ70TiNlL2M52lvepuA2QTM5wEvWlgP461AaWnhi4IjDjT7ptmZtc5vY33fIgSd5aSzmqfTM22F9c-WQKOV6-noZjOqyRS2yQbWfpr5YemH3A8FbLdBNJ9Ey5de7uSE5PHtikkoXcxT0sjqWGgdCQXuKnBn-n1A1kaAjwDInyqYYiyYIhDLQJzpJNfMHLw5qvYhWRZon4H2rEXh5YbIor51XaSTLv42zgyHjKUafPDjadSJM62pscVH1TXE6NCTWf7favoFDk2YrV5ZpmlotKyc297OjB30AwyJjwM","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAIAAAACCAIAAAD91JpzAAAAC0lEQVR4nGNgQAYAAA4AAamRc7EAAAAASUVORK5CYII=","alt":"A square"},"title":"What does Ben read?"},{"kind":"question","title":"Which one would you buy?"},{"kind":"challenge","custom":{"kind":"break","title":"Miss the quince","slug":"","space":{"nodes":3,"settings":{"type":"configure","w":1,"r":1,"versions":"counter"},"guarantee":"linearizability","operations":[{"type":"write","client":"A","key":"x","value":"pear"},{"type":"read","client":"B","key":"x"}],"old_value":"apple","faults":["delay"],"seed":1},"best":[{"kind":"delay","target":"m7","turn":2}]}},{"kind":"exercise","file":"\"\"\"Keep the quince\n\nMake reads return the last write, even after a restart. Text in `backticks` is shown as code.\n\"\"\"\n\nfrom quorumscope.lab import Check, Hint, LongRuns\n\nCHECKS = [\n    Check(\"A write and a read\", [\"A write x apple\", \"B read x\"], nodes=1),\n    Check(\"A restart\", [\"A write x pear\", \"A write x apple\", \"B read x\"], nodes=1, faults=[\"restart\"]),\n    LongRuns(nodes=1, faults=[\"restart\"], steps=2_000),\n]\n\nHINTS = [Hint([\"What survives a restart?\", \"Only `self.disk` does.\"], when=[\"restart\"])]\n\n\ndef only_n1_is_asked(run):\n    assert all(one.target == \"n1\" for one in run.deliveries), \"Ask n1.\"\n\n\nINVARIANTS = [only_n1_is_asked]\n\nSTART = \"\"\"\nfrom quorumscope.lab import Client, Message, Node\n\n\nclass Get(Message):\n    key: str\n\n\nclass Put(Message):\n    key: str\n    value: str\n\n\nclass Replica(Node):\n    def start(self):\n        self.values = {}\n\n    def on_get(self, key):\n        return self.values.get(key)\n\n    def on_put(self, key, value):\n        self.values[key] = value\n\n\nclass Shopper(Client):\n    async def write(self, key, value):\n        await self.ask(\"n1\", Put(key, value))\n\n    async def read(self, key):\n        return await self.ask(\"n1\", Get(key))\n\"\"\"\n","title":"Keep the quince"},{"kind":"be_the_node"}]}}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',54,1798635322270,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"c1","key":"lesson-94580b8544496364","at_ms":1798635322262,"receipt":"QKXJPRK6","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',55,1798635322281,'m3','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m3","chapter":"c1","key":"lesson-94580b8544496364","at_ms":1798635322276,"receipt":"M3CYYCVK","outcome":"solved"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',56,1798635322340,'m1','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m1","chapter":"c1","key":"question-fefd710390a6c01e","at_ms":1798635322314,"receipt":"KTDXRKTY","outcome":"solved","answer":"quince","seed":56531499}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',57,1798635322383,'m3','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m3","chapter":"c1","key":"question-fefd710390a6c01e","at_ms":1798635322351,"receipt":"QDMXCY3N","outcome":"wrong","answer":"apple","seed":635024129}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',58,1798635322413,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"c1","due_ms":1798635322398}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',59,1798635322530,'teacher','OD-2BDf-MWEz',0,'{"type":"assigned","chapter":"c1","due_ms":4102444800000}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',60,1798635322582,'m2','OD-2BDf-MWEz',0,'{"type":"handed_in","member":"m2","chapter":"c1","key":"question-fefd710390a6c01e","at_ms":1798635322546,"receipt":"RM9CWRW6","outcome":"solved","answer":"quince","seed":3669887540}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',61,1798635322696,'teacher','Oa55gO6XPuqi',28000000,'{"type":"item_started","chapter":"c1","place":8,"key":"question-fefd710390a6c01e"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',62,1798635322696,'teacher','Oa55gO6XPuqi',28000000,'{"type":"stage_changed","room":"Oa55gO6XPuqi"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',63,1798635322696,'teacher','Oa55gO6XPuqi',28000000,'{"type":"question_asked","choices":["apple","quince","fail"],"text":"What does Ben read?","card":{"at_us":28000000,"changes":[],"quorums":{"n":5,"w":5,"r":5},"rules":[],"past":[],"then":[],"asks":{"code":"question.asks.next.read","facts":{"client":"B"},"nodes":[]},"choices":[["apple",{"code":"question.choice.read","facts":{"value":"apple"},"nodes":[]}],["quince",{"code":"question.choice.read","facts":{"value":"quince"},"nodes":[]}],["fail",{"code":"question.choice.read","facts":{"value":"fail"},"nodes":[]}]]},"right":1,"operation":{"type":"read","client":"B","key":"x"},"seq":14,"until_us":28000791}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',64,1798635322709,'m1','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m1","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',65,1798635322714,'m2','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m2","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',66,1798635322719,'m8','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m8","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',67,1798635322723,'m7','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m7","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',68,1798635322736,'teacher','Oa55gO6XPuqi',28000000,'{"type":"question_advanced","phase":"answered"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',69,1798635322745,'teacher','Oa55gO6XPuqi',28000000,'{"type":"item_started","chapter":"c1","place":9,"key":"question-997fbab10bdd6a07"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',70,1798635322745,'teacher','Oa55gO6XPuqi',28000000,'{"type":"question_asked","choices":["A","B","C","D"],"text":"Which one would you buy?"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',71,1798635322750,'m1','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m1","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',72,1798635322755,'m2','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m2","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',73,1798635322760,'m8','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m8","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',74,1798635322764,'m7','Oa55gO6XPuqi',28000000,'{"type":"voted","member":"m7","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',75,1798635322769,'teacher','Oa55gO6XPuqi',28000000,'{"type":"question_advanced","phase":"answered"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',76,1798635322790,'class','Oa55gO6XPuqi',28000000,'{"type":"attended","member":"m1"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',77,1798635322790,'class','Oa55gO6XPuqi',28000000,'{"type":"attended","member":"m2"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',78,1798635322790,'class','Oa55gO6XPuqi',28000000,'{"type":"data_erased"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',79,1798635322790,'class','Oa55gO6XPuqi',28000000,'{"type":"attended","member":"m8"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',80,1798635322799,'teacher','OVBNReG1PROT',28000000,'{"type":"item_started","chapter":"c1","place":7,"key":"sandbox-5afc5d1d19d26d95"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',81,1798635322799,'teacher','OVBNReG1PROT',28000000,'{"type":"stage_changed","room":"OVBNReG1PROT"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',82,1798635322804,'teacher','OVBNReG1PROT',28000000,'{"type":"live_changed","is_on":false}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',83,1798635322823,'teacher','OmT4kG95hGJ5',16200,'{"type":"item_started","chapter":"replication","place":3,"key":"lesson-sleeping-node"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',84,1798635322823,'teacher','OmT4kG95hGJ5',16200,'{"type":"stage_changed","room":"OmT4kG95hGJ5"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',85,1798635322823,'teacher','OmT4kG95hGJ5',16200,'{"type":"step_changed","step":"guess"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',86,1798635322823,'teacher','OmT4kG95hGJ5',16200,'{"type":"mode_changed","mode":"watch"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',87,1798635322823,'teacher','OmT4kG95hGJ5',16200,'{"type":"question_asked","choices":["new","corrected","old","unsure"],"step":"guess","right":2}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',88,1798635322829,'m1','OmT4kG95hGJ5',16200,'{"type":"voted","member":"m1","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',89,1798635322834,'m2','OmT4kG95hGJ5',16200,'{"type":"voted","member":"m2","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',90,1798635322839,'m8','OmT4kG95hGJ5',16200,'{"type":"voted","member":"m8","choice":0}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',91,1798635322843,'m7','OmT4kG95hGJ5',16200,'{"type":"voted","member":"m7","choice":1}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',92,1798635322848,'teacher','OmT4kG95hGJ5',16200,'{"type":"question_advanced","phase":"answered"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',93,1798635322853,'teacher','OmT4kG95hGJ5',16200,'{"type":"step_changed","step":"puzzle"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',94,1798635322853,'teacher','OmT4kG95hGJ5',16200,'{"type":"mode_changed","mode":"solo"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',95,1798635322853,'teacher','OmT4kG95hGJ5',16200,'{"type":"question_advanced","phase":"closed"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',96,1798635322928,'m1','OmT4kG95hGJ5',16200,'{"type":"member_placed","member":"m1","room":"OSa5SZGnKtBK"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',97,1798635323057,'m2','OmT4kG95hGJ5',16200,'{"type":"member_placed","member":"m2","room":"OcwKwmom-P6S"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',98,1798635323215,'teacher','OmT4kG95hGJ5',16200,'{"type":"member_removed","member":"m8","into":"m3"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',99,1798635323227,'teacher','OmT4kG95hGJ5',16200,'{"type":"member_removed","member":"m6"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',100,1798635323227,'teacher','OmT4kG95hGJ5',16200,'{"type":"door_set","door":"ask"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',101,1798635323227,'teacher','OmT4kG95hGJ5',16200,'{"type":"member_removed","member":"m7"}');
INSERT INTO "class_log" VALUES('OO1Oi3OqRImq',102,1798635323311,'teacher','OmT4kG95hGJ5',16200,'{"type":"door_set","door":"open"}');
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
INSERT INTO "classes" VALUES('OO1Oi3OqRImq','C9TQ6D','2026-12-30 12:55:18',1798635318741011997,NULL,1798635326539);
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
INSERT INTO "log" VALUES('OFVsGIWzX_fB',1,3,'viewer-30e131c6','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',2,10757,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"氶瓒嬴育譋懖妈嚃傉腧鑒猊喈橨邚銱簜煪搙宗澀楱先潐烈曂挘疩猒鹀綪夙鮌礰羧軃淛擁涨語燖奯鐙瑮们獞靃痧輒曹苼萼骩狣蔬蟆抦毚甍漼厈塠叭褸"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',3,38409,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鸬燥遪鉮詑秢悑月嚁苖柱齈黻虷煝斃箋藌饜看鼵镽杯睩嫬嗢歋熄颅鳆汣嶢硠撹猽裁光卺箴墒犑矟偓睑狽眬憒芈鵬埳玎鴑暀蛙獠彶渁给骥扖硨靛伳粁"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',4,79880,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"去蠶掴精籭猩霥婭蘻梆葄條岋喘嗶唓掖騺愧鮢医鏪賎颔淡眤劍嶦醾獽艤枢謧染泵蘫芏賷劸樊菪蛄淑蓃榜跑昆刍劶溏湮洆酉梡殠荤潾怣瞚咐療陝峵雬"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',5,149001,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"膔匯资羘姤蔍棿靁挭礕珪詑癓菂醖榌灗祔耳趉垅燙鹝晻厳肈鵍幖災喽捨齍襷雛詰膭翺槹乫椈成侭鰔滰峕肩织橵鑺哕某抹鯜硒闻詚酡虆兠堜剠騘屴貒"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',6,214963,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"闈滣鯗忂卋籨堳郱余琂穧垐壥鎍蠕绉案痔羾毩豊脵娬埡岦鵻糕辘薋茻蛜嚐鹵朑龇璱譅萓崠镶捬綐拗撒愜矌赃祖漚鍛亟掘亶痩嵻鏀尯豅髭读酞垰邦浪"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',7,266258,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"芡玏箫歖攗鸷丷哆鰅瘙鎤觇隿生軚虪鱶鴈蚕耦态渷驭籛禆弎蕹墑鮄恬鶡撽犆綝杇鞹竛鵷姶埝膆擿砱続矐摚瑹僷魈傒鄐奚篴媘扈敘飆赤靴埗峴搄譔橰"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',8,325622,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鴖瓄臻骭汤貲橍疣紎歼矎鋃鸺量蟗脺軍腈瘔牒蘙芮饇侯渪斉錥袱闓鲰粡膼羿鷅冒懹轲嚪袦麶穷魉痷妱漂诡橯鿩謉魃噼愉沂囗瑌建吀拧胮顸鵲鐈鋭澔"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',9,377433,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"偟鄞浨戩婢桍刐皃塽嶖炣嗗狿鰋黕搎愘茝庣塨閬粡乕钳懰蹓芹憼榆琨诹軸嚭縟掂拪滆迦耖鋇瓄腇砉揋羂嗭萧冗熩偮瓩憅壼戍峗鯾俷殲殚铙会謄鈠斱"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',10,409015,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"蟥纒礉搖釡餪明宷諉鵃箫甏苪髐勃黣椢溹頛馦畘謞鸁祩墩氶癳孁勥魦睂酷諲笱塮撬历跁遲鏗骇添勼枵圡礎鬅徤畾峲軷輰丝圦櫱鷊焙鶦偖剣佘謱悊楈"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',11,431666,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"簏淦稧琩羹黫魪膉剛搠苆贱嘮轜輤琾閩爵梒藼眲摢楻偌譃藶煒硩舜鹒艬眝鵟棦滄燋转外凙膖澼鯰狁廲鱴瘉多挿鵢姊椕湵榩跧岘禕伄衑雸栓捎姸浀遱"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',12,493112,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"娳岗癵珷際顼慌垰擲养攭档澧剶駽瞆黐砀鮫粠拈揿榄呖哗抍啛澅贶字枋徣耶譈髹鏨赹録睯籜蔊臱劢務攲憒篘樐珹汿粍靲曦鷵稊缜粍銍屑檼晦窒斯鉪"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',13,525583,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"椶傶关崓晷珿眪鍁趨卋甲聈拵忞縖鴅襜竡箎亿蜣彲蝅减莎椑岵硎珓驾镶哴堈讦抦酴嗐攮鲺泚髏碔骳傁僭绿藮殝飪徲鶑卶弦敫魵犍毣薲瘽錽鼴綛揅稺"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',14,577086,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鎭靇稥漆驤磣鋐刜鎤慸糓霉朴赅詏嵉坶鹖騿朙扙恖钊忧驦咕鋳穐塎吅魢愙鎛撇澮鷽啔珉諛燱棄詺爨釈嗾忺狘荟参乖穜釂鬼簞圸枠蕸堾葔刧牊杳朕搂"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',15,646491,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"柙塕姭佛乶獍邈遃鄴葇噋姖郺鿼祔排麯枛轜鑏嗫嗵噀忐藗彗子逰瞃辿祰煷弄餪飬崠頿鷅圂鬇亨戚历烛鏊董瓰駢篽憈鄪籦銨衿涰鷺蟩揕证顂鎨児顑镫"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',16,696659,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"電曑潸餥靭骔蟐碖抺瓪抋登瑫癵棃鉆诳鴁獢灱紪挹癘婱毓砌龖曛撗虻婄疲刷邳亸史乕锥擙檆浬綺聜罶泳黷蚁蕖猳軿奥秾厖婍斤唗舄亚耻拻薓厪镣橿"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',17,766654,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"緝秭輓窺建丒穗粊婞繴靑楳貵笊靮蕥铀妯耺戮夐蝴羜鄲棸兾姊犚嫛帧幁衰蘊窺舛皫腞疎肬嬬禝縒輯埖豩薰紝欛鞵鶕拮蓀牯巗磨鉫劌邑麓汸鲜斟譆殞"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',18,830345,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"遌筦萂虆荽鈌巜赍侀蔫篇訛燦机怏碢簑憏濮鍇阶诺髄彣貼罋謔窅鶗輐划薪溎駆鶏旭銛撈偂裑霺甄廳叀乂毆禃懐癝矽螂鞄殃焎唹嘝劑虳尸龱洓櫅誎銉"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',19,885295,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"嘔鎯鲘拣摇期亱曇辴晡模俌踤诅矙窬濳靷臲韤廜祏齇崭鳮渨濈婍啝礸唿缼囐桺淀呻貧羔糱囸鿗壞惌蜗蓉辥縃寃揝恸剭掽麴衕鈶酪詪虻糧除蕡涝鿯渀"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',20,953562,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"炓霎仳瀷胺阥碁犧嵃戩辵昐抻翸鎚庈斉鱹昴闸圱錶圠甲击塑躲裼娇重仩熫濞术昃峮溴颁脏炊醕烐仏嬎脑籦骢拑賧髱秺晝賌浖挜掂碹刕棿昩鋬見釈睎"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',21,1018642,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"幞鰇揺精頂迀蔁螁粣矹埿裏谇烡潌憪展溷蘤騐蹶貔袈壺灦緸鏒媺鬂璳鰷伫扅缇輍撄缤讯擪券盭樤鸾洃脍鈭捿晹訁袭璏羟烐碻藔梀动靇唊钣晸剘釴贤"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',22,1068557,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"碽滠問帹緭咘腳莡綶淟窙蘘糴胳韌兵羱幾徯詘舙渢採蛩释籟紋阥嬧攛惴瓼鷈迅憗嘋负閰勷燖鷼枺乙蔱舑炖跪捙冮寺彷舭焅锡蟐坆鼱瞓漯鍀蘭揤僕禫"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',23,1133805,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"湨溿潠羋秊喤霑鰦撳蒳濮阜嫾汞靼嬹媸赬髬煱艡巛翝藽觠郁麮蝑韍拿諿迢摅犍竊熥黷圂虪遐骩鄈暀珚鈻置潭鈞觷鄏磓嗞瞿鵻褔緑鐠穰怢樰毕鰏紕骗"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',24,1191071,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"垺漊菳蝬狱草躚揂餶腝橧翿爾瘉忆溼虊楯染譎嫴赙駍戻嘀滃鮊倰愅皹胪研糬忩堌騤轂嗕觪絫抾穛粁备篗輒镊导锺親虞踉鯼谌旄帏盖艘廫鏞瑛襫黷霮"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',25,1252469,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"捊搷櫲蘭晔鼐舫庝鏿凚疠扞鎈泀骹磱懒躍欛癑蓕嫘匘稑轗瑉揀蘦婿狩校鸩握鰄围釼癁姉凙彼御鳬圢撦鞲澾揔吡祮癭烻觱誐愗尽踈癗猫騱湢疚啡郴亖"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',26,1322742,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鉣蛗漍严鄝簲噼潕騆喴鋺锷蚍嚕诣茩觅躿調锐賃睕陼厀遘椱頳捧肞頋犎鮉筝貼刉烀想莎榬鋏菁紳孲楋菏澕洬頃飽蜨崑攍峥埘譻悅膮雺媲正歱陞闌挂"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',27,1383441,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"掮捕嚅瀣帍濃楏琵塌阏夐葡聈蠥犮邶職椻圂罿蛛衊鹫辻词焴琅箅暥烩昹谹橘铖暤豺眾蕭恅紤贑樀潏氃諦儆鑦慧驱鼹汨釣酷唢鶫鹾窆觴胈郋飦公鷲疠"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',28,1449425,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"歠慷嘁昂蒍杛拾掂峄詽獆帊刎患轄棑稂靾绢烸傢硱纆槬胊瑪彊蒄戝璳嵣寐汔婇潛肎耪烚曯旃癷嚏滚雥鿊輥髃凮爃衻齃蠼簂辭檘耕猻薂谪礧嚰藘脃驄"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',29,1499521,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"黁鿣光幨偟贞鉉笓矫序鯋鮟菲樠猎籈讄鏨棃殰罀埀恍窠枙锗浄瀭娊彀灼鮩菩謲旻嬅体孨峹軌娉萱増庙梼琰薑嫃庍絵戄阊製冞阄跔頽狿艶横貿擘骀翃"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',30,1560643,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"默訊鄃侮檓湙点魨貀陉搓岐唯噧秏汹轨韦醢扴蒥鉄怤諄蛄鿱舢金珷嫰睙庘貲蛿弈斂槚婇聬檢纷滄焴媼啖絅蘜龵乖啚礉諴赗雍蓉摅陉控莴懵窀躃蹥熎"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',31,1620923,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"献骂鳂贆輽荬耚鸺荵拂揽嫣栒蝙懰竊顸糘呌辗袻伞醗籛酅蒖杺鳴繿醭瓝鲕怘乳罈酊徢廱娗餢硛獒咞赅嗞轥玘譠酫琻薢锵蛂枋嵌儩摭決盨飈椙幧讓邾"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',32,1698636,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"嘔瓶滈獅椲騏哲黾颀闪榧阩闒標踼剎匒洵眎欕霠勇撶體秸幜颡拨纎碣爜哌豫衕潩旐赿灢紇龥僚棢沍輸撯秿埛鳬毠儩塦卩慈衫猺笌敊齔鏶馳忽貼劼蕞"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',33,1785821,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"曆麋睚溙盭唖布腞峺佖鈀挡皹梻昨噟暸韜去識鲀俭癦膡燩苼趺鿋兡蕺縂軍唄猑暀幞幣繐趩垥逗藗鮈褉螩怔蕩酢洎柰焧堔糯噭襎旐邁逛帟嫵粟綞発邈"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',34,1830824,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"擋珓黟濄滷渼颦珏傜雤壏軋椆韁殓蕋涪恉願澞恍菒擔噝牋座摪馨愐崫耖唼饡桲壘椋侕縒矼懀漏釒紇阍崩潂吲慼癶圕阈鴄誾吾頋銫潈姷魫譫潌葧撚攻"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',35,1886974,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"泖霦簽訃缔诬崐飗樑菒鲐脗脶动敫葶諘鏾诛稫政鋌憅搠譍懽濨亞垢徏廞蹩痭豻疵忂釥觿睒隝戛糍鱤韂勩虎躘斞阃業瞯瘙拢庐隝釨殢魑皉傮阀嚐髦糴"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',36,1945196,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"眳錵饭騭佶鋿淢矧磐鶴茸軔耮堊铐扊攺啯攡鼥驊磕艆仺迸渆箇镐恉用憨鹿舙媇彆檋噕鮢垳俙硗鑜业炊孳摭毜牿厫朜垞哧咾憝詾礸椬销藤荘镛錽眐厳"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',37,2001652,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"擴重疄滢嗺閫玻珶祏嫅蟧褙瞔頠毝咣蚼侮槎潓諒枷笘簺氽藑瞥祧焆掓寁鶉釫歵繚麈蟠嫃榫珉鷘箙贲设蛼鞧艀鬌険盟貱産籭偗蜂坴癔呵巻耹秹橭阂軭"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',38,2065546,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"腼螻袵瓐鄕昱嗤锛槕爎篢炘嗔坙嘺岟乛稇鉩镡巨柁煀聧鬤樜樧顇晪甭泷敕駄叠跖惮鉹徻統潕饊灶鹽嘀招歚鰁盻虰颜烉缭轣膖垗蛦庛轃疯奱阡耮眻躔"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',39,2125926,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鳶哅捐赉莇茞踺語贴縮妚勏鄵虔昿甔鳳睤幈镎颉傍雳濳璨箨顧叀俌徱驌哏煾笁雦弤奞确擜鑁喅嬗呜魬蒠鴸嚬骇贸胸藘厁兊婞嚊鿞朡颖鮩蟔皟呾苆夫"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',40,2188126,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"抓鼛貄絤勇鹲惾寘俶铀辻匲塉鴩瞻踝禽玥啶成橭記罦診似鈨烵劼纽兯斪墵傄槚鿡霼兴躳徳伝暪瓘弞矪搲嫖萾匉馬漝髼鋀猴堝挲輽褗搌驧鷧秓瑭魒堼"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',41,2249234,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"惝爄孁屻黶鍴壏秹妖鹞嶚级域适麴缯埇冏炫樶聧飐岮綉胀蝰爔嶑輗竡芕阢羠橿斐葤閴毝铉迓氼徻旚椠兯靏匿堃完唋畂钊栳蘾玚浦汊馓澷荄緽裑緝询"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',42,2310349,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"粼嶽丽務濂韕藤岛鈐匴觯鴌闏蝲簍眺鶌绚烇甀憅嘲漚讫暍蔥啦嵥勖黿寳克浇馚足钉竭篌酜撼命旿睝崙櫉单鿏薉軉銼魍蔈椷崐綃乤蕄宰埾蔪焑伊凣祵"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',43,2371413,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"炔姐帎黍椧尿觘姍惑鑂脒媵櫌耩戰怑窺鼃楲懷剅炛跒娝喱奣盷鷥厷镹渭挦矏冄虷拻滱郗塔铰羜籚戞碹书再鿲勰忢雽三略鷊鷏紊衍祮緡蘓礃鿄恱菿蓓"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',44,2428726,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"徲褮焊粀誧鴸畝邎睊垮鶞郸放徟飌蹨矰瞦呵毝畳芙叙呵娨恠逦膨哶癕櫑窇鿶媨謼鈻檡黄檘蕐媦樋磬颞潱鳅檤媺鐽譄柸鍠尤橂朊姜榸腾忘膉蓲桝蟫疋"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',45,2493085,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"逅茊邙僶緮謷嘶尊覿藴级弁隹陽穕蘇鳒乒瓎帱幾胡眑渆只襟琙嗈其妗纩务笝眩鎞昃瘤恦歶薺酮菣鞞逧涞胝僘躶尃酪輢暶騠不峢寑昐駶倢罀愋覌聹觭"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',46,2553750,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"溋禗猾奛鐟螤蠒莲奓詖飂諏菡安谱睂襪詡瘀鏭斎倸弹愷懔澅讚筹骐陚檰龨以禀亠繧艠嚰勳祌門柌鈢蛭夭惲揉痆昢笮燆髗皢驕嘺榆蜍蝨鿊欫牄淣丽汹"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',47,2594802,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"苝戃贩漓肗澰鲦噁绐胮祾餾朐清鸼蒙螖嶟雏漻介鶪瘏氾嚋睆漲畽癫筱酴蝒濙麁裍歇艤縷鰌搞耶衅琱铽檷騚桲兜硾妧靡郃琣逡栒说儨闎弆弍巿隂諧轰"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',48,2660378,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"闹宸咯季擡臚钐绋剭匼狉悻緍琜澭陗瑵擸鄿蒫鴍官荼瀬贃矢祝躃罋丙釹枓鷺璠葒昕蕏泗湏鉙楅嵩曳敟箍螸逪仿褢罾抚髺熼菑餠釂婛灥较鎖杛懯怛幞"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',49,2719685,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"蓳哽斏椠燦讆魔游坼皝鈳犲荍刂蔄瑑妿丨琋紅貯遀鈢薧沉顫吅鳥鋹灳撛绽坻榚鼣烖繟試跳紑狋埉歭騚陖鸳羪蔿蠬泃坩瀅诜趧饒浟褍闵豳覱偂嵋憫莃"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',50,2760867,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"聍燿踨娔咸鈖羗稟幮醐闥椀媗乗怏漭锛鶢懬詟庚霾摉詐刴乹囫娡膉跘艆賘鮬潲祄単猇牴彌石鴓踞虈栐練贪朦葑驭鄤啰銩電亝蚫燝趨焬灡铀忿赕魶秢"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',51,2833110,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"梤居侫滋良铈栎劂柔煡毚挺楞琌貞馥艂駮媵阜鎚帆横叓诠特没玏逿鮴垚饅氽袅靲稈鬲镳侲亢鎄猌荞鬍焀脽溸瞛墾軲髦峣舖墄嘛悗靬泮鐭迏杽膨谫孵"}');
INSERT INTO "log" VALUES('OFVsGIWzX_fB',52,2876720,'viewer-30e131c6','{"type":"pause"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',1,3,'viewer-30e131c6','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',2,10757,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"氶瓒嬴育譋懖妈嚃傉腧鑒猊喈橨邚銱簜煪搙宗澀楱先潐烈曂挘疩猒鹀綪夙鮌礰羧軃淛擁涨語燖奯鐙瑮们獞靃痧輒曹苼萼骩狣蔬蟆抦毚甍漼厈塠叭褸"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',3,38409,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鸬燥遪鉮詑秢悑月嚁苖柱齈黻虷煝斃箋藌饜看鼵镽杯睩嫬嗢歋熄颅鳆汣嶢硠撹猽裁光卺箴墒犑矟偓睑狽眬憒芈鵬埳玎鴑暀蛙獠彶渁给骥扖硨靛伳粁"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',4,79880,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"去蠶掴精籭猩霥婭蘻梆葄條岋喘嗶唓掖騺愧鮢医鏪賎颔淡眤劍嶦醾獽艤枢謧染泵蘫芏賷劸樊菪蛄淑蓃榜跑昆刍劶溏湮洆酉梡殠荤潾怣瞚咐療陝峵雬"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',5,149001,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"膔匯资羘姤蔍棿靁挭礕珪詑癓菂醖榌灗祔耳趉垅燙鹝晻厳肈鵍幖災喽捨齍襷雛詰膭翺槹乫椈成侭鰔滰峕肩织橵鑺哕某抹鯜硒闻詚酡虆兠堜剠騘屴貒"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',6,214963,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"闈滣鯗忂卋籨堳郱余琂穧垐壥鎍蠕绉案痔羾毩豊脵娬埡岦鵻糕辘薋茻蛜嚐鹵朑龇璱譅萓崠镶捬綐拗撒愜矌赃祖漚鍛亟掘亶痩嵻鏀尯豅髭读酞垰邦浪"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',7,266258,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"芡玏箫歖攗鸷丷哆鰅瘙鎤觇隿生軚虪鱶鴈蚕耦态渷驭籛禆弎蕹墑鮄恬鶡撽犆綝杇鞹竛鵷姶埝膆擿砱続矐摚瑹僷魈傒鄐奚篴媘扈敘飆赤靴埗峴搄譔橰"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',8,325622,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鴖瓄臻骭汤貲橍疣紎歼矎鋃鸺量蟗脺軍腈瘔牒蘙芮饇侯渪斉錥袱闓鲰粡膼羿鷅冒懹轲嚪袦麶穷魉痷妱漂诡橯鿩謉魃噼愉沂囗瑌建吀拧胮顸鵲鐈鋭澔"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',9,377433,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"偟鄞浨戩婢桍刐皃塽嶖炣嗗狿鰋黕搎愘茝庣塨閬粡乕钳懰蹓芹憼榆琨诹軸嚭縟掂拪滆迦耖鋇瓄腇砉揋羂嗭萧冗熩偮瓩憅壼戍峗鯾俷殲殚铙会謄鈠斱"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',10,409015,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"蟥纒礉搖釡餪明宷諉鵃箫甏苪髐勃黣椢溹頛馦畘謞鸁祩墩氶癳孁勥魦睂酷諲笱塮撬历跁遲鏗骇添勼枵圡礎鬅徤畾峲軷輰丝圦櫱鷊焙鶦偖剣佘謱悊楈"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',11,431666,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"簏淦稧琩羹黫魪膉剛搠苆贱嘮轜輤琾閩爵梒藼眲摢楻偌譃藶煒硩舜鹒艬眝鵟棦滄燋转外凙膖澼鯰狁廲鱴瘉多挿鵢姊椕湵榩跧岘禕伄衑雸栓捎姸浀遱"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',12,493112,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"娳岗癵珷際顼慌垰擲养攭档澧剶駽瞆黐砀鮫粠拈揿榄呖哗抍啛澅贶字枋徣耶譈髹鏨赹録睯籜蔊臱劢務攲憒篘樐珹汿粍靲曦鷵稊缜粍銍屑檼晦窒斯鉪"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',13,525583,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"椶傶关崓晷珿眪鍁趨卋甲聈拵忞縖鴅襜竡箎亿蜣彲蝅减莎椑岵硎珓驾镶哴堈讦抦酴嗐攮鲺泚髏碔骳傁僭绿藮殝飪徲鶑卶弦敫魵犍毣薲瘽錽鼴綛揅稺"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',14,577086,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鎭靇稥漆驤磣鋐刜鎤慸糓霉朴赅詏嵉坶鹖騿朙扙恖钊忧驦咕鋳穐塎吅魢愙鎛撇澮鷽啔珉諛燱棄詺爨釈嗾忺狘荟参乖穜釂鬼簞圸枠蕸堾葔刧牊杳朕搂"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',15,646491,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"柙塕姭佛乶獍邈遃鄴葇噋姖郺鿼祔排麯枛轜鑏嗫嗵噀忐藗彗子逰瞃辿祰煷弄餪飬崠頿鷅圂鬇亨戚历烛鏊董瓰駢篽憈鄪籦銨衿涰鷺蟩揕证顂鎨児顑镫"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',16,696659,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"電曑潸餥靭骔蟐碖抺瓪抋登瑫癵棃鉆诳鴁獢灱紪挹癘婱毓砌龖曛撗虻婄疲刷邳亸史乕锥擙檆浬綺聜罶泳黷蚁蕖猳軿奥秾厖婍斤唗舄亚耻拻薓厪镣橿"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',17,766654,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"緝秭輓窺建丒穗粊婞繴靑楳貵笊靮蕥铀妯耺戮夐蝴羜鄲棸兾姊犚嫛帧幁衰蘊窺舛皫腞疎肬嬬禝縒輯埖豩薰紝欛鞵鶕拮蓀牯巗磨鉫劌邑麓汸鲜斟譆殞"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',18,830345,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"遌筦萂虆荽鈌巜赍侀蔫篇訛燦机怏碢簑憏濮鍇阶诺髄彣貼罋謔窅鶗輐划薪溎駆鶏旭銛撈偂裑霺甄廳叀乂毆禃懐癝矽螂鞄殃焎唹嘝劑虳尸龱洓櫅誎銉"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',19,885295,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"嘔鎯鲘拣摇期亱曇辴晡模俌踤诅矙窬濳靷臲韤廜祏齇崭鳮渨濈婍啝礸唿缼囐桺淀呻貧羔糱囸鿗壞惌蜗蓉辥縃寃揝恸剭掽麴衕鈶酪詪虻糧除蕡涝鿯渀"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',20,953562,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"炓霎仳瀷胺阥碁犧嵃戩辵昐抻翸鎚庈斉鱹昴闸圱錶圠甲击塑躲裼娇重仩熫濞术昃峮溴颁脏炊醕烐仏嬎脑籦骢拑賧髱秺晝賌浖挜掂碹刕棿昩鋬見釈睎"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',21,1018642,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"幞鰇揺精頂迀蔁螁粣矹埿裏谇烡潌憪展溷蘤騐蹶貔袈壺灦緸鏒媺鬂璳鰷伫扅缇輍撄缤讯擪券盭樤鸾洃脍鈭捿晹訁袭璏羟烐碻藔梀动靇唊钣晸剘釴贤"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',22,1068557,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"碽滠問帹緭咘腳莡綶淟窙蘘糴胳韌兵羱幾徯詘舙渢採蛩释籟紋阥嬧攛惴瓼鷈迅憗嘋负閰勷燖鷼枺乙蔱舑炖跪捙冮寺彷舭焅锡蟐坆鼱瞓漯鍀蘭揤僕禫"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',23,1133805,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"湨溿潠羋秊喤霑鰦撳蒳濮阜嫾汞靼嬹媸赬髬煱艡巛翝藽觠郁麮蝑韍拿諿迢摅犍竊熥黷圂虪遐骩鄈暀珚鈻置潭鈞觷鄏磓嗞瞿鵻褔緑鐠穰怢樰毕鰏紕骗"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',24,1191071,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"垺漊菳蝬狱草躚揂餶腝橧翿爾瘉忆溼虊楯染譎嫴赙駍戻嘀滃鮊倰愅皹胪研糬忩堌騤轂嗕觪絫抾穛粁备篗輒镊导锺親虞踉鯼谌旄帏盖艘廫鏞瑛襫黷霮"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',25,1252469,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"捊搷櫲蘭晔鼐舫庝鏿凚疠扞鎈泀骹磱懒躍欛癑蓕嫘匘稑轗瑉揀蘦婿狩校鸩握鰄围釼癁姉凙彼御鳬圢撦鞲澾揔吡祮癭烻觱誐愗尽踈癗猫騱湢疚啡郴亖"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',26,1322742,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鉣蛗漍严鄝簲噼潕騆喴鋺锷蚍嚕诣茩觅躿調锐賃睕陼厀遘椱頳捧肞頋犎鮉筝貼刉烀想莎榬鋏菁紳孲楋菏澕洬頃飽蜨崑攍峥埘譻悅膮雺媲正歱陞闌挂"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',27,1383441,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"掮捕嚅瀣帍濃楏琵塌阏夐葡聈蠥犮邶職椻圂罿蛛衊鹫辻词焴琅箅暥烩昹谹橘铖暤豺眾蕭恅紤贑樀潏氃諦儆鑦慧驱鼹汨釣酷唢鶫鹾窆觴胈郋飦公鷲疠"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',28,1449425,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"歠慷嘁昂蒍杛拾掂峄詽獆帊刎患轄棑稂靾绢烸傢硱纆槬胊瑪彊蒄戝璳嵣寐汔婇潛肎耪烚曯旃癷嚏滚雥鿊輥髃凮爃衻齃蠼簂辭檘耕猻薂谪礧嚰藘脃驄"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',29,1499521,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"黁鿣光幨偟贞鉉笓矫序鯋鮟菲樠猎籈讄鏨棃殰罀埀恍窠枙锗浄瀭娊彀灼鮩菩謲旻嬅体孨峹軌娉萱増庙梼琰薑嫃庍絵戄阊製冞阄跔頽狿艶横貿擘骀翃"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',30,1560643,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"默訊鄃侮檓湙点魨貀陉搓岐唯噧秏汹轨韦醢扴蒥鉄怤諄蛄鿱舢金珷嫰睙庘貲蛿弈斂槚婇聬檢纷滄焴媼啖絅蘜龵乖啚礉諴赗雍蓉摅陉控莴懵窀躃蹥熎"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',31,1620923,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"献骂鳂贆輽荬耚鸺荵拂揽嫣栒蝙懰竊顸糘呌辗袻伞醗籛酅蒖杺鳴繿醭瓝鲕怘乳罈酊徢廱娗餢硛獒咞赅嗞轥玘譠酫琻薢锵蛂枋嵌儩摭決盨飈椙幧讓邾"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',32,1698636,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"嘔瓶滈獅椲騏哲黾颀闪榧阩闒標踼剎匒洵眎欕霠勇撶體秸幜颡拨纎碣爜哌豫衕潩旐赿灢紇龥僚棢沍輸撯秿埛鳬毠儩塦卩慈衫猺笌敊齔鏶馳忽貼劼蕞"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',33,1785821,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"曆麋睚溙盭唖布腞峺佖鈀挡皹梻昨噟暸韜去識鲀俭癦膡燩苼趺鿋兡蕺縂軍唄猑暀幞幣繐趩垥逗藗鮈褉螩怔蕩酢洎柰焧堔糯噭襎旐邁逛帟嫵粟綞発邈"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',34,1830824,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"擋珓黟濄滷渼颦珏傜雤壏軋椆韁殓蕋涪恉願澞恍菒擔噝牋座摪馨愐崫耖唼饡桲壘椋侕縒矼懀漏釒紇阍崩潂吲慼癶圕阈鴄誾吾頋銫潈姷魫譫潌葧撚攻"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',35,1886974,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"泖霦簽訃缔诬崐飗樑菒鲐脗脶动敫葶諘鏾诛稫政鋌憅搠譍懽濨亞垢徏廞蹩痭豻疵忂釥觿睒隝戛糍鱤韂勩虎躘斞阃業瞯瘙拢庐隝釨殢魑皉傮阀嚐髦糴"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',36,1945196,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"眳錵饭騭佶鋿淢矧磐鶴茸軔耮堊铐扊攺啯攡鼥驊磕艆仺迸渆箇镐恉用憨鹿舙媇彆檋噕鮢垳俙硗鑜业炊孳摭毜牿厫朜垞哧咾憝詾礸椬销藤荘镛錽眐厳"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',37,2001652,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"擴重疄滢嗺閫玻珶祏嫅蟧褙瞔頠毝咣蚼侮槎潓諒枷笘簺氽藑瞥祧焆掓寁鶉釫歵繚麈蟠嫃榫珉鷘箙贲设蛼鞧艀鬌険盟貱産籭偗蜂坴癔呵巻耹秹橭阂軭"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',38,2065546,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"腼螻袵瓐鄕昱嗤锛槕爎篢炘嗔坙嘺岟乛稇鉩镡巨柁煀聧鬤樜樧顇晪甭泷敕駄叠跖惮鉹徻統潕饊灶鹽嘀招歚鰁盻虰颜烉缭轣膖垗蛦庛轃疯奱阡耮眻躔"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',39,2125926,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"鳶哅捐赉莇茞踺語贴縮妚勏鄵虔昿甔鳳睤幈镎颉傍雳濳璨箨顧叀俌徱驌哏煾笁雦弤奞确擜鑁喅嬗呜魬蒠鴸嚬骇贸胸藘厁兊婞嚊鿞朡颖鮩蟔皟呾苆夫"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',40,2188126,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"抓鼛貄絤勇鹲惾寘俶铀辻匲塉鴩瞻踝禽玥啶成橭記罦診似鈨烵劼纽兯斪墵傄槚鿡霼兴躳徳伝暪瓘弞矪搲嫖萾匉馬漝髼鋀猴堝挲輽褗搌驧鷧秓瑭魒堼"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',41,2249234,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"惝爄孁屻黶鍴壏秹妖鹞嶚级域适麴缯埇冏炫樶聧飐岮綉胀蝰爔嶑輗竡芕阢羠橿斐葤閴毝铉迓氼徻旚椠兯靏匿堃完唋畂钊栳蘾玚浦汊馓澷荄緽裑緝询"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',42,2310349,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"粼嶽丽務濂韕藤岛鈐匴觯鴌闏蝲簍眺鶌绚烇甀憅嘲漚讫暍蔥啦嵥勖黿寳克浇馚足钉竭篌酜撼命旿睝崙櫉单鿏薉軉銼魍蔈椷崐綃乤蕄宰埾蔪焑伊凣祵"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',43,2371413,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"炔姐帎黍椧尿觘姍惑鑂脒媵櫌耩戰怑窺鼃楲懷剅炛跒娝喱奣盷鷥厷镹渭挦矏冄虷拻滱郗塔铰羜籚戞碹书再鿲勰忢雽三略鷊鷏紊衍祮緡蘓礃鿄恱菿蓓"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',44,2428726,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"徲褮焊粀誧鴸畝邎睊垮鶞郸放徟飌蹨矰瞦呵毝畳芙叙呵娨恠逦膨哶癕櫑窇鿶媨謼鈻檡黄檘蕐媦樋磬颞潱鳅檤媺鐽譄柸鍠尤橂朊姜榸腾忘膉蓲桝蟫疋"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',45,2493085,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"逅茊邙僶緮謷嘶尊覿藴级弁隹陽穕蘇鳒乒瓎帱幾胡眑渆只襟琙嗈其妗纩务笝眩鎞昃瘤恦歶薺酮菣鞞逧涞胝僘躶尃酪輢暶騠不峢寑昐駶倢罀愋覌聹觭"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',46,2553750,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"溋禗猾奛鐟螤蠒莲奓詖飂諏菡安谱睂襪詡瘀鏭斎倸弹愷懔澅讚筹骐陚檰龨以禀亠繧艠嚰勳祌門柌鈢蛭夭惲揉痆昢笮燆髗皢驕嘺榆蜍蝨鿊欫牄淣丽汹"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',47,2594802,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"苝戃贩漓肗澰鲦噁绐胮祾餾朐清鸼蒙螖嶟雏漻介鶪瘏氾嚋睆漲畽癫筱酴蝒濙麁裍歇艤縷鰌搞耶衅琱铽檷騚桲兜硾妧靡郃琣逡栒说儨闎弆弍巿隂諧轰"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',48,2660378,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"闹宸咯季擡臚钐绋剭匼狉悻緍琜澭陗瑵擸鄿蒫鴍官荼瀬贃矢祝躃罋丙釹枓鷺璠葒昕蕏泗湏鉙楅嵩曳敟箍螸逪仿褢罾抚髺熼菑餠釂婛灥较鎖杛懯怛幞"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',49,2719685,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"蓳哽斏椠燦讆魔游坼皝鈳犲荍刂蔄瑑妿丨琋紅貯遀鈢薧沉顫吅鳥鋹灳撛绽坻榚鼣烖繟試跳紑狋埉歭騚陖鸳羪蔿蠬泃坩瀅诜趧饒浟褍闵豳覱偂嵋憫莃"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',50,2760867,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"聍燿踨娔咸鈖羗稟幮醐闥椀媗乗怏漭锛鶢懬詟庚霾摉詐刴乹囫娡膉跘艆賘鮬潲祄単猇牴彌石鴓踞虈栐練贪朦葑驭鄤啰銩電亝蚫燝趨焬灡铀忿赕魶秢"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',51,2833110,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"梤居侫滋良铈栎劂柔煡毚挺楞琌貞馥艂駮媵阜鎚帆横叓诠特没玏逿鮴垚饅氽袅靲稈鬲镳侲亢鎄猌荞鬍焀脽溸瞛墾軲髦峣舖墄嘛悗靬泮鐭迏杽膨谫孵"}');
INSERT INTO "log" VALUES('OQJ63VVB74J8',52,2876720,'viewer-30e131c6','{"type":"pause"}');
INSERT INTO "log" VALUES('OSa5SZGnKtBK',1,20139,'m1','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',1,2000000,'someone','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('OVBNReG1PROT',2,4000000,'someone','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',3,6000000,'someone','{"type":"partition","groups":[["A","n1"],["B","n2","n3","n4","n5"]]}');
INSERT INTO "log" VALUES('OVBNReG1PROT',4,8000000,'someone','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',5,10000000,'someone','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',6,12000000,'someone','{"type":"heal"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',7,14000000,'someone','{"type":"configure","w":5,"r":5}');
INSERT INTO "log" VALUES('OVBNReG1PROT',8,16000000,'someone','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',9,18000000,'someone','{"type":"write","client":"B","key":"y","value":"plum"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',10,20000000,'someone','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',11,22000000,'someone','{"type":"delete","client":"A","key":"y"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',12,24000000,'someone','{"type":"read","client":"B","key":"y"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',13,26000000,'someone','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',14,28000000,'someone','{"type":"pause"}');
INSERT INTO "log" VALUES('OVBNReG1PROT',15,28000000,'teacher','{"type":"run"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',1,2000000,'someone','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',2,4000000,'someone','{"type":"write","client":"A","key":"x","value":"apple"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',3,6000000,'someone','{"type":"partition","groups":[["A","n1"],["B","n2","n3","n4","n5"]]}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',4,8000000,'someone','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',5,10000000,'someone','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',6,12000000,'someone','{"type":"heal"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',7,14000000,'someone','{"type":"configure","w":5,"r":5}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',8,16000000,'someone','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',9,18000000,'someone','{"type":"write","client":"B","key":"y","value":"plum"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',10,20000000,'someone','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',11,22000000,'someone','{"type":"delete","client":"A","key":"y"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',12,24000000,'someone','{"type":"read","client":"B","key":"y"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',13,26000000,'someone','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',14,28000000,'someone','{"type":"pause"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',15,28000000,'teacher','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('Oa55gO6XPuqi',16,28000000,'teacher','{"type":"run"}');
INSERT INTO "log" VALUES('OmT4kG95hGJ5',1,0,'lesson','{"type":"pause"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',1,4,'viewer-30e131c6','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',2,3001,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',3,30292,'viewer-30e131c6','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',4,35274,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"plum"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',5,65617,'viewer-30e131c6','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',6,69229,'viewer-30e131c6','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('SWqMOCc3WPJ0',7,88292,'viewer-30e131c6','{"type":"pause"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',1,4,'viewer-30e131c6','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',2,3001,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',3,30292,'viewer-30e131c6','{"type":"crash","node":"n2"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',4,35274,'viewer-30e131c6','{"type":"write","client":"A","key":"x","value":"plum"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',5,65617,'viewer-30e131c6','{"type":"restart","node":"n2"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',6,69229,'viewer-30e131c6','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('SYMY1MRS21K0',7,88292,'viewer-30e131c6','{"type":"pause"}');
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
INSERT INTO "rooms" VALUES('OD-2BDf-MWEz',8,'five-nodes',3512093907393973,0,'2026-12-30 12:55:18','OD-2BDf-MWEz',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635318743033243,NULL,1798635318743);
INSERT INTO "rooms" VALUES('Oa55gO6XPuqi',8,'five-masters',42,28000000,'2026-12-30 12:55:22','Oa55gO6XPuqi',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635322682462110,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OVBNReG1PROT',8,'five-masters',42,28000000,'2026-12-30 12:55:22','OVBNReG1PROT',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635322797297978,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OmT4kG95hGJ5',8,'{"name":"lesson-sleeping-node","title":"A node sleeps through a write","claim":"A node is back after a crash. Who tells it what it missed?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":0,"command":{"type":"write","client":"A","key":"x","value":"nut"}},{"at_us":10400,"command":{"type":"crash","node":"n2"}},{"at_us":11400,"command":{"type":"write","client":"A","key":"x","value":"pear"}},{"at_us":14800,"command":{"type":"restart","node":"n2"}},{"at_us":15800,"command":{"type":"read","client":"B","key":"x"}}],"ends_us":37000,"goals":[{"kind":"node","where":{"id":"n2","status":"down"},"together":true,"id":"asleep"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"asleep","id":"missed"},{"kind":"node","where":{"id":"n2","status":"up"},"after":"missed","together":true,"id":"awake"},{"kind":"operation","where":{"type":"read","client":"B","outcome":"pending"},"after":"awake","id":"invoked"},{"kind":"operation","where":{"type":"read","client":"B","outcome":"ok","value":"pear"},"after":"awake","id":"read-ok"},{"kind":"record","where":{"node":"n2","value":"nut"},"after":"read-ok","together":true,"id":"behind"},{"kind":"note","where":{"code":["gossip_pulled","gossip_same"]},"after":"behind","id":"caught-up","at_least":5},{"kind":"note","where":{"code":"gossip_same"},"after":"caught-up","id":"idle","at_least":5},{"kind":"record","where":{"value":"pear"},"together":true,"id":"all-same","at_least":5},{"kind":"cluster","where":{"read_repair":"async"},"after":"idle","together":true,"id":"repairs"},{"kind":"node","where":{"id":"n2","status":"down"},"after":"repairs","together":true,"id":"asleep-again"},{"kind":"operation","where":{"type":"write","client":"A","value":"cherry","outcome":"ok"},"after":"asleep-again","id":"missed-again"},{"kind":"node","where":{"id":"n2","status":"up"},"after":"missed-again","together":true,"id":"awake-again"},{"kind":"record","where":{"node":"n2","value":"cherry"},"after":"reader","together":true,"id":"repaired"},{"kind":"operation","where":{"type":"read","client":"B","outcome":"ok","value":"cherry"},"after":"awake-again","id":"reader"}],"measures":[{"kind":"node","where":{"id":["n1","n3","n4","n5"],"status":"down"},"until":"missed","together":true,"id":"wrong-node","what":"count"},{"kind":"operation","where":{"type":"write","value":"pear"},"until":"asleep","id":"too-early","what":"count"},{"kind":"operation","where":{"type":"write","value":{"not":"pear"}},"after":"asleep","until":"missed","id":"not-pear","what":"count"},{"kind":"operation","where":{"type":"read"},"after":"missed","until":"awake","id":"still-down","what":"count"},{"kind":"record","where":{"value":"pear"},"until":"behind","together":true,"id":"current","what":"count"},{"kind":"note","where":{"code":"gossip_asks"},"after":"behind","until":"caught-up","id":"questions","what":"count"},{"kind":"note","where":{"code":"gossip_pulled"},"after":"behind","until":"caught-up","id":"had-news","what":"count"},{"kind":"note","where":{"code":"gossip_asks"},"after":"caught-up","until":"idle","id":"questions-again","what":"count"},{"kind":"note","where":{"code":"gossip_pulled"},"after":"caught-up","until":"idle","id":"no-news","what":"count"},{"kind":"node","where":{"status":"down"},"after":"behind","until":"idle","together":true,"id":"absent","what":"count"},{"kind":"cluster","where":{"read_repair":"blocking"},"until":"repaired","together":true,"id":"blocking","what":"count"},{"kind":"note","where":{"code":"gossip_pulled","facts.node":"n2"},"after":"awake-again","until":"repaired","id":"gossiped","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"idle","until":"asleep-again","id":"not-missed","what":"count"},{"kind":"message","where":{"type":"repair_request"},"after":"awake-again","until":"repaired","id":"fixes","what":"count"},{"kind":"record","where":{"value":"cherry"},"until":"repaired","together":true,"id":"current-now","what":"count"}]}',1,16200,'2026-12-30 12:55:22','OmT4kG95hGJ5',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635322821991887,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OSa5SZGnKtBK',8,'{"name":"lesson-sleeping-node","title":"A node sleeps through a write","claim":"A node is back after a crash. Who tells it what it missed?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":0,"command":{"type":"write","client":"A","key":"x","value":"nut"}},{"at_us":9999,"command":{"type":"crash","node":"n2"}},{"at_us":10000,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":24400,"goals":[{"kind":"record","where":{"value":"pear"},"together":true,"id":"won","at_least":5}],"measures":[{"kind":"operation","where":{"type":"read"},"id":"only-reading","what":"count"},{"kind":"operation","where":{"type":"write","value":"nut"},"id":"nuts","what":"count"},{"kind":"message","where":{"target":"n2","value":"pear","fate":"refused"},"id":"missed-twice","what":"count"}]}',1,20139,'2026-12-30 12:55:22','OSa5SZGnKtBK',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635322927786632,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OcwKwmom-P6S',8,'{"name":"lesson-sleeping-node","title":"A node sleeps through a write","claim":"A node is back after a crash. Who tells it what it missed?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":0,"command":{"type":"write","client":"A","key":"x","value":"nut"}},{"at_us":9999,"command":{"type":"crash","node":"n2"}},{"at_us":10000,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":24400,"goals":[{"kind":"record","where":{"value":"pear"},"together":true,"id":"won","at_least":5}],"measures":[{"kind":"operation","where":{"type":"read"},"id":"only-reading","what":"count"},{"kind":"operation","where":{"type":"write","value":"nut"},"id":"nuts","what":"count"},{"kind":"message","where":{"target":"n2","value":"pear","fate":"refused"},"id":"missed-twice","what":"count"}]}',1,20021,'2026-12-30 12:55:23','OcwKwmom-P6S',NULL,NULL,NULL,0,'OO1Oi3OqRImq',1798635323056759503,NULL,1798635326553);
INSERT INTO "rooms" VALUES('SYMY1MRS21K0',8,'five-masters',7,88292,'2026-12-30 12:55:23','SYMY1MRS21K0',NULL,NULL,NULL,0,NULL,1798635323324867076,NULL,1798635326553);
INSERT INTO "rooms" VALUES('SWqMOCc3WPJ0',8,'five-masters',7,88292,'2026-12-30 12:55:23','SYMY1MRS21K0','SYMY1MRS21K0',88292,'What if',0,NULL,1798635323461280777,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OFVsGIWzX_fB',8,'five-masters',7,2876720,'2026-12-30 12:55:23','OFVsGIWzX_fB',NULL,NULL,NULL,0,NULL,1798635323481344444,NULL,1798635326553);
INSERT INTO "rooms" VALUES('OQJ63VVB74J8',8,'five-masters',7,2876720,'2026-12-30 12:55:26','OQJ63VVB74J8',NULL,NULL,NULL,1,NULL,1798635326481134888,NULL,1798635326481);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'746A4E2088553024B01BE90E751E0E73892961884533D3A47E6C389BEBF4F5A3');
INSERT INTO "secrets" VALUES('sessions',X'46EB13B826A36FE8FBAD7CBE2662DBC2C40C21EB55E96D7B07DB8A3ADBDACAB8');
INSERT INTO "secrets" VALUES('questions',X'9BEF3FB4676287939A7D6EE32BAB9778931C4FF0A7538ED1D0D1227069410421');
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
