-- A dump of a database that version 4.0.0 has made. Its secrets are only for this sample.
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
INSERT INTO "class_log" VALUES('iTggWVzUERo4',1,1799441655002,'teacher','iRPwxx7WGrfz',0,'{"type":"class_named","title":"Quorums"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',2,1799441655002,'teacher','iRPwxx7WGrfz',0,'{"type":"stage_changed","room":"iRPwxx7WGrfz"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',3,1799441655002,'teacher','iRPwxx7WGrfz',0,'{"type":"link_replaced","token_id":"Ha1gNdp-TiXoAorhWEi0lg"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',4,1799441655016,'m1','iRPwxx7WGrfz',0,'{"type":"member_joined","member":"m1","name":"Ada","token_id":"WPonN3ChkrgJ0ThhCWHJIg"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',5,1799441655020,'m2','iRPwxx7WGrfz',0,'{"type":"member_joined","member":"m2","name":"Ben","token_id":"ZRE9UdMidjTZc_lbd03VuQ"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',6,1799441655027,'teacher','iRPwxx7WGrfz',0,'{"type":"assigned","chapter":"quorums","due_ms":4102531200000,"keys":["lesson-one-random-node","lesson-tune-w-r-n","lesson-how-stale","lesson-how-many-may-fail","question-one_node","question-choose_quorums","question-stale_reads","question-crashes"],"opens_ms":4102444800000}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',7,1799441655040,'teacher','iRBpIFMy3AXY',5800,'{"type":"item_started","chapter":"replication","place":1,"key":"lesson-five-masters"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',8,1799441655040,'teacher','iRBpIFMy3AXY',5800,'{"type":"stage_changed","room":"iRBpIFMy3AXY"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',9,1799441655040,'teacher','iRBpIFMy3AXY',5800,'{"type":"step_changed","step":"guess"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',10,1799441655040,'teacher','iRBpIFMy3AXY',5800,'{"type":"mode_changed","mode":"watch"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',11,1799441655040,'teacher','iRBpIFMy3AXY',5800,'{"type":"question_asked","choices":["no","yes","reads","unsure"],"step":"guess","right":1,"stage":{"room":"iRBpIFMy3AXY","at_us":5800,"seq":1}}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',12,1799441655049,'m1','iRBpIFMy3AXY',5800,'{"type":"voted","member":"m1","choice":1}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',13,1799441655052,'teacher','iRBpIFMy3AXY',5800,'{"type":"step_changed","step":"count"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',14,1799441655052,'teacher','iRBpIFMy3AXY',5800,'{"type":"mode_changed","mode":"watch"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',15,1799441655052,'teacher','iRBpIFMy3AXY',5800,'{"type":"question_advanced","phase":"running","stage":{"room":"iRBpIFMy3AXY","at_us":5800,"seq":1}}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',16,1799441655056,'teacher','iRBpIFMy3AXY',5800,'{"type":"step_changed","step":"guess"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',17,1799441655056,'teacher','iRBpIFMy3AXY',5800,'{"type":"mode_changed","mode":"watch"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',18,1799441655056,'teacher','iRBpIFMy3AXY',5800,'{"type":"question_resumed","step":"guess","phase":"voting"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',19,1799441655061,'m2','iRBpIFMy3AXY',5800,'{"type":"voted","member":"m2","choice":0}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',20,1799441655064,'teacher','iRBpIFMy3AXY',5800,'{"type":"step_changed","step":"count"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',21,1799441655064,'teacher','iRBpIFMy3AXY',5800,'{"type":"mode_changed","mode":"watch"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',22,1799441655064,'teacher','iRBpIFMy3AXY',5800,'{"type":"question_advanced","phase":"running","stage":{"room":"iRBpIFMy3AXY","at_us":5800,"seq":1}}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',23,1799441655068,'teacher','iRBpIFMy3AXY',5800,'{"type":"question_advanced","phase":"answered","stage":{"room":"iRBpIFMy3AXY","at_us":5800,"seq":1}}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',24,1799441655079,'teacher','iZ99hbNECDNy',5800,'{"type":"what_if_changed","is_on":true}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',25,1799441655079,'teacher','iZ99hbNECDNy',5800,'{"type":"stage_changed","room":"iZ99hbNECDNy","branch_us":5800}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',26,1799441655105,'teacher','iZ99hbNECDNy',5800,'{"type":"run_sent","recording":"iI4cPb9TWtg5"}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',27,1799441655112,'teacher','iZ99hbNECDNy',5800,'{"type":"what_if_changed","is_on":false}');
INSERT INTO "class_log" VALUES('iTggWVzUERo4',28,1799441655116,'teacher','iRBpIFMy3AXY',5800,'{"type":"live_changed","is_on":false}');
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
INSERT INTO "classes" VALUES('iTggWVzUERo4','T7HHW6','2027-01-08 20:54:14',1799441654984433780,NULL,1799441655162);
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
INSERT INTO "log" VALUES('90rreEhHgJhx',1,2,'viewer-c9197995','{"type":"configure","w":1,"r":1}');
INSERT INTO "log" VALUES('90rreEhHgJhx',2,9,'viewer-c9197995','{"type":"traffic","pace":"steady"}');
INSERT INTO "log" VALUES('90rreEhHgJhx',3,7519,'viewer-c9197995','{"type":"crash","node":"n5"}');
INSERT INTO "log" VALUES('90rreEhHgJhx',4,21695,'viewer-c9197995','{"type":"pause"}');
INSERT INTO "log" VALUES('iRBpIFMy3AXY',1,0,'lesson','{"type":"pause"}');
INSERT INTO "log" VALUES('iRPwxx7WGrfz',1,0,'class','{"type":"pause"}');
INSERT INTO "log" VALUES('iZ99hbNECDNy',1,0,'lesson','{"type":"pause"}');
INSERT INTO "log" VALUES('iZ99hbNECDNy',2,5800,'teacher','{"type":"crash","node":"n3"}');
INSERT INTO "log" VALUES('iI4cPb9TWtg5',1,0,'lesson','{"type":"pause"}');
INSERT INTO "log" VALUES('iI4cPb9TWtg5',2,5800,'teacher','{"type":"crash","node":"n3"}');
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
INSERT INTO "rooms" VALUES('90rreEhHgJhx',10,'five-masters',7,21695,'2027-01-08 20:54:00','90rreEhHgJhx',NULL,NULL,NULL,0,NULL,1799441640413296108,NULL,1799441655166);
INSERT INTO "rooms" VALUES('iRPwxx7WGrfz',10,'{"name":"five-nodes","title":"Five nodes","claim":"Any node accepts a write, and the write counts once a majority has acknowledged it.","text":"Nothing is scripted here: this cluster is yours. Each of the five nodes stores every record, and no node is in charge. A write goes to all of them, and it’s OK when three have acknowledged it. A read waits for three replies, and the highest version wins.","settings":{"type":"configure","versions":"counter","suspect_after_us":3000,"handoff_every_us":10000,"timeout_us":6000,"distance_us":2500,"latency":"UNIFORM"}}',1106795986239261,0,'2027-01-08 20:54:14','iRPwxx7WGrfz',NULL,NULL,NULL,0,'iTggWVzUERo4',1799441654989194822,NULL,1799441655166);
INSERT INTO "rooms" VALUES('iRBpIFMy3AXY',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":400,"command":{"type":"write","client":"A","key":"x","value":"apple"}},{"at_us":4400,"command":{"type":"crash","node":"n1"}},{"at_us":4400,"command":{"type":"crash","node":"n2"}},{"at_us":5400,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":14200,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"apple","outcome":"ok"},"id":"first"},{"kind":"node","where":{"status":"down"},"after":"first","together":true,"id":"two-down","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"pending"},"after":"two-down","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"sent"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"two-down","id":"still"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"any"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3}],"id":"stopped"}],"measures":[{"kind":"node","where":{"status":"down"},"until":"sent","together":true,"id":"blackout","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"two-down","until":"still","id":"acks","what":"last","of":"acks"},{"kind":"node","where":{"status":"down"},"until":"still","together":true,"id":"down","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"two-down","until":"still","id":"requests","what":"last","of":"asked.count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"behind","what":"count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"missed","what":"list","of":"node"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","id":"enough","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","id":"too-many","what":"count"}]}',1,5800,'2027-01-08 20:54:15','iRBpIFMy3AXY',NULL,NULL,NULL,0,'iTggWVzUERo4',1799441655038971152,NULL,1799441655166);
INSERT INTO "rooms" VALUES('iZ99hbNECDNy',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":400,"command":{"type":"write","client":"A","key":"x","value":"apple"}},{"at_us":4400,"command":{"type":"crash","node":"n1"}},{"at_us":4400,"command":{"type":"crash","node":"n2"}},{"at_us":5400,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":14200,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"apple","outcome":"ok"},"id":"first"},{"kind":"node","where":{"status":"down"},"after":"first","together":true,"id":"two-down","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"pending"},"after":"two-down","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"sent"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"two-down","id":"still"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"any"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3}],"id":"stopped"}],"measures":[{"kind":"node","where":{"status":"down"},"until":"sent","together":true,"id":"blackout","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"two-down","until":"still","id":"acks","what":"last","of":"acks"},{"kind":"node","where":{"status":"down"},"until":"still","together":true,"id":"down","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"two-down","until":"still","id":"requests","what":"last","of":"asked.count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"behind","what":"count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"missed","what":"list","of":"node"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","id":"enough","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","id":"too-many","what":"count"}]}',1,5800,'2027-01-08 20:54:15','iZ99hbNECDNy',NULL,NULL,NULL,0,'iTggWVzUERo4',1799441655078664139,NULL,1799441655166);
INSERT INTO "rooms" VALUES('iI4cPb9TWtg5',10,'{"name":"lesson-five-masters","title":"Five nodes, no leader","claim":"No node is in charge. So who decides that an order counts?","clients":["A","B"],"settings":{"type":"configure","w":3,"r":3,"versions":"counter","latency":"EVEN"},"script":[{"at_us":400,"command":{"type":"write","client":"A","key":"x","value":"apple"}},{"at_us":4400,"command":{"type":"crash","node":"n1"}},{"at_us":4400,"command":{"type":"crash","node":"n2"}},{"at_us":5400,"command":{"type":"write","client":"A","key":"x","value":"pear"}}],"ends_us":14200,"goals":[{"kind":"operation","where":{"type":"write","client":"A","value":"apple","outcome":"ok"},"id":"first"},{"kind":"node","where":{"status":"down"},"after":"first","together":true,"id":"two-down","at_least":2},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"pending"},"after":"two-down","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"sent"},{"kind":"operation","where":{"type":"write","client":"A","value":"pear","outcome":"ok"},"after":"two-down","id":"still"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3,"at_most":3}],"id":"any"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","while":[{"kind":"node","where":{"status":"up"},"at_least":3}],"id":"stopped"}],"measures":[{"kind":"node","where":{"status":"down"},"until":"sent","together":true,"id":"blackout","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"two-down","until":"still","id":"acks","what":"last","of":"acks"},{"kind":"node","where":{"status":"down"},"until":"still","together":true,"id":"down","what":"count"},{"kind":"operation","where":{"type":"write"},"after":"two-down","until":"still","id":"requests","what":"last","of":"asked.count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"behind","what":"count"},{"kind":"record","where":{"value":"apple"},"until":"still","together":true,"id":"missed","what":"list","of":"node"},{"kind":"operation","where":{"type":"write","outcome":"ok"},"after":"still","id":"enough","what":"count"},{"kind":"operation","where":{"type":"write","outcome":"fail"},"after":"still","id":"too-many","what":"count"}]}',1,5800,'2027-01-08 20:54:15','iI4cPb9TWtg5',NULL,NULL,NULL,1,'iTggWVzUERo4',1799441655104418456,NULL,1799441655104);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'4F1C5442507D9B688F6B4EAF3DEF48A5755F17906A4D2A351390FEF88FD90862');
INSERT INTO "secrets" VALUES('pictures',X'26987E715D0BCB540EC55D2CFD3CC066C1A3646591CEC2726F1E71B697BEBB4C');
INSERT INTO "secrets" VALUES('questions',X'0064CA3EC14281250367033824BE71EEE6C0508F49116F5419BE71EBF3560EC3');
INSERT INTO "secrets" VALUES('recordings',X'0214157F1FA502DD43C289B07900849BDBE573B28C9CA2400E8831D051C2FA9A');
CREATE TABLE spent_values (
	digest TEXT NOT NULL, 
	expires_ms INTEGER NOT NULL, 
	PRIMARY KEY (digest)
)
 STRICT

;
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX spent_by_expiry ON spent_values (expires_ms);
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX classes_by_picture ON class_pictures (digest);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
