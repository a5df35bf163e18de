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
INSERT INTO "class_log" VALUES('SwNkrM1rZCQk',1,1798820950462,'teacher','STETwiVA-RVZ',0,'{"type":"class_named","title":"Spring"}');
INSERT INTO "class_log" VALUES('SwNkrM1rZCQk',2,1798820950462,'teacher','STETwiVA-RVZ',0,'{"type":"stage_changed","room":"STETwiVA-RVZ"}');
INSERT INTO "class_log" VALUES('SwNkrM1rZCQk',3,1798820950462,'teacher','STETwiVA-RVZ',0,'{"type":"link_replaced","token_id":"XVypKzMeP34TNsGbZ1KTdQ"}');
INSERT INTO "class_log" VALUES('SwNkrM1rZCQk',4,1798820950465,'teacher','STETwiVA-RVZ',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"exercise","name":"one-node"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n<figure><img alt=\"A yellow square\" src=\"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAF0lEQVR4nGN4doKBJESa6lENoxqGlAYAf62uEEgMomIAAAAASUVORK5CYII=\"/></figure>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-hint=\"\">How many nodes does a read need?</p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n"},"id":"25fe390782bf5bd7","name":"own-53774e6b724d31725a43516b-29f2f12d5015f115","title":"Mine"},{"kind":"question","packed":"eNodyzEOgCAMBdDdY_wZEx3tZQjBaohAlQqL8e4S55f34KpSalIvJ9soO2g24LyHzLZx0SAZtBio5-xKEBC20HhMTu_O6MK8_stH8YetCpre4QOdUB6V","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAFUlEQVR4nGNgWMBAGhrVMKph+GoAABFroAEO7P2zAAAAAElFTkSuQmCC","alt":"A green square"},"id":"5cded648f3f9053a","title":"What does B read?"},{"kind":"question","picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAFUlEQVR4nGNgYDhBIhrVMKph2GoAAIzvyAH9tlC+AAAAAElFTkSuQmCC","alt":"A blue square"},"id":"bd69ebed2d1362d7","title":"Which color is it?"}]}}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',1,1798820930473,'teacher','YOroViPm5psE',0,'{"type":"class_named","title":"My class"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',2,1798820930473,'teacher','YOroViPm5psE',0,'{"type":"stage_changed","room":"YOroViPm5psE"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',3,1798820930473,'teacher','YOroViPm5psE',0,'{"type":"link_replaced","token_id":"0Ml1Hy5OFk6txVP10yIuRg"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',4,1798820930921,'teacher','YOroViPm5psE',0,'{"type":"class_named","title":"Distributed Systems"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',5,1798820932167,'teacher','YOroViPm5psE',0,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"exercise","name":"one-node"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n<figure><img alt=\"A yellow square\" src=\"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAF0lEQVR4nGN4doKBJESa6lENoxqGlAYAf62uEEgMomIAAAAASUVORK5CYII=\"/></figure>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-hint=\"\">How many nodes does a read need?</p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n"},"id":"25fe390782bf5bd7","name":"own-593656626946576739593443-29f2f12d5015f115","title":"Mine"},{"kind":"question","packed":"eNodyzEOgCAMBdDdY_wZEx3tZQjBaohAlQqL8e4S55f34KpSalIvJ9soO2g24LyHzLZx0SAZtBio5-xKEBC20HhMTu_O6MK8_stH8YetCpre4QOdUB6V","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAFUlEQVR4nGNgWMBAGhrVMKph+GoAABFroAEO7P2zAAAAAElFTkSuQmCC","alt":"A green square"},"id":"5cded648f3f9053a","title":"What does B read?"},{"kind":"question","picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAF0lEQVR4nGM4wcBAEiJN9aiGUQ1DSgMAHQ3IAQ5sGQoAAAAASUVORK5CYII=","alt":"A red square"},"id":"bd69ebed2d1362d7","title":"Which color is it?"}]}}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',6,1798820932174,'teacher','YOroViPm5psE',0,'{"type":"assigned","chapter":"c1","due_ms":4102444800000,"keys":["lesson-sleeping-node","challenge-slow_mail","exercise-one-node","lesson-25fe390782bf5bd7","question-5cded648f3f9053a"]}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',7,1798820932586,'m1','YOroViPm5psE',0,'{"type":"member_joined","member":"m1","name":"Cam","token_id":"7aab48a5fa8805f9d7aedf12fd3ae57b"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',8,1798820934370,'m2','YOroViPm5psE',67,'{"type":"member_joined","member":"m2","name":"Dev","token_id":"e45ae3986f47126b4376192e9b0ee4e4"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',9,1798820935474,'m3','YOroViPm5psE',183,'{"type":"member_joined","member":"m3","name":"Eli","token_id":"fSGHGHgKvIPDh-unFGsIPQ"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',10,1798820935752,'m1','YOroViPm5psE',183,'{"type":"handed_in","member":"m1","chapter":"","key":"challenge-slow_mail","at_ms":1798820935494,"receipt":"PNJTNX7M","outcome":"solved"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',11,1798820935772,'m2','YOroViPm5psE',183,'{"type":"handed_in","member":"m2","chapter":"","key":"lesson-sleeping-node","at_ms":1798820935760,"receipt":"XXHNYQR9","outcome":"solved"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',12,1798820935781,'m3','YOroViPm5psE',183,'{"type":"handed_in","member":"m3","chapter":"c1","key":"exercise-one-node","at_ms":1798820935781,"receipt":"MV6H3FRG","outcome":"self_reported","answer":"# Eli\n"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',13,1798820935789,'teacher','YOroViPm5psE',183,'{"type":"member_link_replaced","member":"m3","token_id":"PvuPX5XhFP_TyEi9eUtVNg"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',14,1798820937445,'teacher','YOroViPm5psE',183,'{"type":"platform_connected","course":{"issuer":"https://edx.example","client_id":"quorumscope","deployment":"1","context":"Databases"},"title":"Databases"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',15,1798820937445,'teacher','YOroViPm5psE',183,'{"type":"door_set","door":"closed"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',16,1798820938077,'m4','YOroViPm5psE',183,'{"type":"launched","nonce":"dIbJ_uIf6vo9o3JBKlVFvA","chapter":"c1","line_item":"http://edx.example/items/1"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',17,1798820938077,'m4','YOroViPm5psE',183,'{"type":"member_joined","member":"m4","name":"Ada Lovelace","token_id":"Linu-jg2OVbqskQ81VrvVg"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',18,1798820938077,'m4','YOroViPm5psE',183,'{"type":"member_linked","member":"m4","user":"u1"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',19,1798820938077,'m4','YOroViPm5psE',183,'{"type":"member_edited","member":"m4","name":"Ada Lovelace","student_id":"S-1001"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',20,1798820938784,'m5','YOroViPm5psE',183,'{"type":"launched","nonce":"hXsk58zRfsEOmkuA-7ZSfQ","chapter":"c1","line_item":"http://edx.example/items/1"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',21,1798820938784,'m5','YOroViPm5psE',183,'{"type":"member_joined","member":"m5","name":"Ben Okri","token_id":"6Jpxg8lNnGOz3ACbgrJ6jA"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',22,1798820938784,'m5','YOroViPm5psE',183,'{"type":"member_linked","member":"m5","user":"u2"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',23,1798820938784,'m5','YOroViPm5psE',183,'{"type":"member_edited","member":"m5","name":"Ben Okri","student_id":"S-1002"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',24,1798820938820,'m6','YOroViPm5psE',183,'{"type":"launched","nonce":"T-Zaavyt3p-7AIrP39iF5A","chapter":"c1","line_item":"http://edx.example/items/1"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',25,1798820938820,'m6','YOroViPm5psE',183,'{"type":"member_joined","member":"m6","name":"Cam Diaz","token_id":"6VUzUpneM6G5v1TeYlMKUA"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',26,1798820938820,'m6','YOroViPm5psE',183,'{"type":"member_linked","member":"m6","user":"u3"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',27,1798820938820,'m6','YOroViPm5psE',183,'{"type":"member_edited","member":"m6","name":"Cam Diaz","student_id":"S-1003"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',28,1798820938848,'m7','YOroViPm5psE',183,'{"type":"launched","nonce":"vjCGIr1CsnoavdO2STYcLQ","chapter":"c1","line_item":"http://edx.example/items/1"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',29,1798820938848,'m7','YOroViPm5psE',183,'{"type":"member_joined","member":"m7","name":"Fay Wong","token_id":"LxHZSpDld7t5dcqgSoURjA"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',30,1798820938848,'m7','YOroViPm5psE',183,'{"type":"member_linked","member":"m7","user":"u4"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',31,1798820938848,'m7','YOroViPm5psE',183,'{"type":"member_edited","member":"m7","name":"Fay Wong","student_id":"S-1004"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',32,1798820942642,'m4','YOroViPm5psE',183,'{"type":"handed_in","member":"m4","chapter":"","key":"challenge-slow_mail","at_ms":1798820942617,"receipt":"PNK9QMWP","outcome":"solved"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',33,1798820943000,'class','YOroViPm5psE',183,'{"type":"grade_sent","member":"m4","user":"u1","line_item":"http://edx.example/items/1","points":1,"points_max":4}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',34,1798820943024,'teacher','YOroViPm5psE',183,'{"type":"member_removed","member":"m1","into":"m6"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',35,1798820944075,'class','YOroViPm5psE',183,'{"type":"grade_sent","member":"m6","user":"u3","line_item":"http://edx.example/items/1","points":1,"points_max":4}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',36,1798820944124,'m5','YOroViPm5psE',183,'{"type":"handed_in","member":"m5","chapter":"","key":"challenge-slow_mail","at_ms":1798820944105,"receipt":"K6Y49797","outcome":"solved"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',37,1798820945201,'class','YOroViPm5psE',183,'{"type":"grade_sent","member":"m5","user":"u2","line_item":"http://edx.example/items/1","points":1,"points_max":4}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',38,1798820945461,'teacher','YOroViPm5psE',183,'{"type":"chapter_saved","chapter":"c1","content":{"quorumscope_chapter":1,"title":"Week 3","items":[{"kind":"lesson","name":"sleeping-node","notes":"Secret"},{"kind":"challenge","name":"slow_mail"},{"kind":"exercise","name":"one-node"},{"kind":"lesson","files":{"html":"<article data-minutes=\"3\">\n  <h1>A majority is enough</h1>\n  <p class=\"claim\">A write needs a majority of the nodes, not all of them.</p>\n  <p class=\"topics\">Write quorums, majorities</p>\n  <section id=\"claim\">\n    <h2>Three copies</h2>\n    <p>Client <q-client>A</q-client> sends each write to all the nodes. It is OK when enough of them have answered.</p>\n<figure><img alt=\"A yellow square\" src=\"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAF0lEQVR4nGN4doKBJESa6lENoxqGlAYAf62uEEgMomIAAAAASUVORK5CYII=\"/></figure>\n  </section>\n  <section id=\"guess\">\n    <h2>One node is down. Will a write be OK?</h2>\n    <ul>\n      <li data-choice=\"no\">No: every node must have it.</li>\n      <li data-choice=\"yes\">Yes: the others are enough.</li>\n    </ul>\n  </section>\n  <section id=\"write\">\n    <h2>Try it</h2>\n    <ol>\n      <li data-task=\"down\">Crash <q-node>n1</q-node> with its switch.</li>\n      <li data-task=\"written\">On Ada’s card, press <strong>Write</strong> <q-value>apple</q-value>.</li>\n    </ol>\n    <p data-hint=\"\">The switch is next to the node’s name.</p>\n    <p data-near=\"early\">Too early: every node was still up. Crash one first.</p>\n  </section>\n  <section id=\"count\">\n    <h2>The result</h2>\n    <p data-feedback=\"guess:no\">You said no.</p>\n    <p data-feedback=\"guess:yes\">You called it.</p>\n    <p>The write was OK with <q-number of=\"acks\"/> acknowledgments.</p>\n  </section>\n  <section id=\"change\">\n    <h2>Now crash another</h2>\n    <ol>\n      <li data-task=\"two-down\">Crash <q-node>n2</q-node> as well.</li>\n      <li data-task=\"failed\">Write again.</li>\n    </ol>\n  </section>\n  <section id=\"why\">\n    <h2>Why</h2>\n    <p>A write is OK when w nodes have it. One node that is down leaves enough of them. A second one does not.</p>\n  </section>\n  <section id=\"puzzle\">\n    <h2>Your turn</h2>\n    <p>Make a read end in <q-goal of=\"no-read\">FAIL</q-goal></p>\n    <p data-hint=\"\">How many nodes does a read need?</p>\n    <p data-won=\"\">A read needs a majority, too.</p>\n  </section>\n</article>\n","yaml":"# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.\nscenario:\n  nodes: 3\n  clients: [A]\n  settings: {versions: counter, w: 2, r: 2, latency: EVEN}\nsteps:\n  - id: claim\n    kind: claim\n\n  - id: guess\n    kind: predict\n    choices: [\"no\", \"yes\"]\n    right: \"yes\"\n    proof: written            # the goal that confirms the right choice: the scripts below must meet it\n\n  - id: write\n    kind: do\n    controls: [clients, nodes]\n    tasks:                    # each gets a checkmark when the learner has done it\n      - {id: down, kind: node, where: {status: down}}\n      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}\n    script:                   # the moves that the page highlights, and that \"Show me\" makes\n      - {at_ms: 0, task: down, command: {type: crash, node: n1}}\n      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}\n    lasts_ms: 5\n    near:                     # typical mistakes, each with an example\n      - {id: early, kind: operation, where: {type: write}, until: down,\n         example: [{command: {type: write, client: A, key: x, value: apple}}]}\n\n  - id: count\n    kind: number\n    numbers:\n      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}\n\n  - id: change\n    kind: change\n    tasks:\n      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}\n      - {id: failed, kind: operation, where: {type: write, outcome: fail}}\n    script:\n      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}\n      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}\n    lasts_ms: 5\n\n  - id: why\n    kind: why\n    select: failed            # show the cluster at the moment when this goal was met\n\n  - id: puzzle                # starts with a new cluster\n    kind: puzzle\n    allowed:\n      - {type: crash, node: [n1, n2, n3]}\n      - {type: read, client: A, key: x}\n    actions: 3\n    tasks:\n      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}\n    script:                   # a solution\n      - {at_ms: 0, command: {type: crash, node: n2}}\n      - {at_ms: 1, command: {type: crash, node: n3}}\n      - {at_ms: 2, command: {type: read, client: A, key: x}}\n    lasts_ms: 6\n\n# The source of each number in the text, in words or digits: \"three\" is the number of nodes.\nstated: {three: nodes}\n"},"id":"25fe390782bf5bd7","name":"own-593656626946576739593443-29f2f12d5015f115","title":"Mine"},{"kind":"question","packed":"eNodyzEOgCAMBdDdY_wZEx3tZQjBaohAlQqL8e4S55f34KpSalIvJ9soO2g24LyHzLZx0SAZtBio5-xKEBC20HhMTu_O6MK8_stH8YetCpre4QOdUB6V","operation":{"type":"read","client":"B","key":"x"},"picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAFUlEQVR4nGNgWMBAGhrVMKph+GoAABFroAEO7P2zAAAAAElFTkSuQmCC","alt":"A green square"},"id":"5cded648f3f9053a","title":"What does B read?"},{"kind":"question","picture":{"url":"data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAIAAACQkWg2AAAAFUlEQVR4nGNgYDhBIhrVMKph2GoAAIzvyAH9tlC+AAAAAElFTkSuQmCC","alt":"A blue square"},"id":"bd69ebed2d1362d7","title":"Which color is it?"}]}}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',39,1798820945461,'teacher','YOroViPm5psE',183,'{"type":"assigned","chapter":"c1","due_ms":4102444800000,"keys":["lesson-sleeping-node","challenge-slow_mail","exercise-one-node","lesson-25fe390782bf5bd7","question-5cded648f3f9053a"]}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',40,1798820945481,'m4','YOroViPm5psE',183,'{"type":"handed_in","member":"m4","chapter":"","key":"lesson-sleeping-node","at_ms":1798820945470,"receipt":"F3NJ34JG","outcome":"solved"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',41,1798820946294,'class','YOroViPm5psE',183,'{"type":"grade_sent","member":"m4","user":"u1","line_item":"http://edx.example/items/1","points":2,"points_max":4}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',42,1798820946980,'teacher','YOroViPm5psE',183,'{"type":"link_replaced","token_id":"IJ_oWoGWf5fqlqumINiImw"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',43,1798820950860,'teacher','YOroViPm5psE',183,'{"type":"item_started","chapter":"c1","place":5,"key":"question-bd69ebed2d1362d7"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',44,1798820950860,'teacher','YOroViPm5psE',183,'{"type":"question_asked","choices":["A","B","C","D"],"text":"Which color is it?"}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',45,1798820950872,'m2','YOroViPm5psE',183,'{"type":"voted","member":"m2","choice":1}');
INSERT INTO "class_log" VALUES('Y6VbiFWg9Y4C',46,1798820956934,'m5','YOroViPm5psE',1000,'{"type":"handed_in","member":"m5","chapter":"","key":"lesson-sleeping-node","at_ms":1798820956924,"receipt":"XTCF6MVK","outcome":"solved"}');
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
INSERT INTO "classes" VALUES('Y6VbiFWg9Y4C','6NTCV7','2027-01-01 16:28:50',1798820930453362273,NULL,1798820957536);
INSERT INTO "classes" VALUES('SwNkrM1rZCQk','KPFFPY','2027-01-01 16:29:10',1798820950454318231,NULL,1798820957536);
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
INSERT INTO "rooms" VALUES('YOroViPm5psE',9,'five-nodes',1655240210349305,1000,'2027-01-01 16:28:50','YOroViPm5psE',NULL,NULL,NULL,0,'Y6VbiFWg9Y4C',1798820930456537283,NULL,1798820957539);
INSERT INTO "rooms" VALUES('STETwiVA-RVZ',9,'five-nodes',2724997116187806,0,'2027-01-01 16:29:10','STETwiVA-RVZ',NULL,NULL,NULL,0,'SwNkrM1rZCQk',1798820950456750801,NULL,1798820950456);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'1999E891A377B6665E25B6A1FA7B7A00F875BBD68DE28263A2F4E4FA0BDC90A3');
INSERT INTO "secrets" VALUES('questions',X'0B0A64D23AB470BA305C3D4FC04449B251DCB94729D2F7439F9DF8A889B0A123');
INSERT INTO "secrets" VALUES('lti',X'9A5793EE8E3929F608A05DAE431F9692C01F626ED5AF1FF46BAA99CD5C5A3083');
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
