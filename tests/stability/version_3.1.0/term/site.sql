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
INSERT INTO "alembic_version" VALUES('0011');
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
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',1,1799076129050,'teacher','V5cZTR53anhH',0,'{"type":"class_named","title":"Distributed Systems"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',2,1799076129050,'teacher','V5cZTR53anhH',0,'{"type":"stage_changed","room":"V5cZTR53anhH"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',3,1799076129050,'teacher','V5cZTR53anhH',0,'{"type":"link_replaced","token_id":"EyeCxNVO3HjYqNKvKqi69Q"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',4,1799076129289,'teacher','V5cZTR53anhH',0,'{"type":"teacher_linked","user":{"issuer":"http://moodle.example","client_id":"quorumscope","user":"3"}}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',5,1799076129307,'teacher','V5cZTR53anhH',0,'{"type":"platform_connected","course":{"issuer":"http://moodle.example","client_id":"quorumscope","deployment":"1","context":"2"},"title":"Databases"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',6,1799076129307,'teacher','V5cZTR53anhH',0,'{"type":"door_set","door":"closed"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',7,1799076129309,'class','V5cZTR53anhH',0,'{"type":"course_described","title":"Databases","services":{"line_items":"http://moodle.example/mod/lti/services.php/2/lineitems?type_id=1","members":"http://moodle.example/mod/lti/services.php/CourseSection/2/bindings/1/memberships","scopes":["https://purl.imsglobal.org/spec/lti-ags/scope/lineitem.readonly","https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly","https://purl.imsglobal.org/spec/lti-ags/scope/score"]}}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',8,1799076129309,'class','V5cZTR53anhH',0,'{"type":"staff_seen","user":"3"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',9,1799076129410,'teacher','V5cZTR53anhH',0,'{"type":"assigned","chapter":"consistency","due_ms":1799680929384,"keys":["lesson-new-old-inversion","lesson-sessions","lesson-compare-and-set","question-second_read","question-with_session","question-last_seat","question-choose_guarantee"]}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',10,1799076129410,'teacher','V5cZTR53anhH',0,'{"type":"assigned","chapter":"scale","due_ms":1799680929384,"keys":["lesson-consistent-hashing","lesson-sloppy-quorums","lesson-gossip-at-scale","lesson-data-centers","lesson-leader-or-leaderless","question-across_partition","question-gossip_rounds","question-across_datacenters","question-choose_levels"]}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',11,1799076129492,'teacher','V5cZTR53anhH',0,'{"type":"assigned","chapter":"consistency","due_ms":4102444800000,"keys":["lesson-new-old-inversion","lesson-sessions","lesson-compare-and-set","challenge-perfect_crime","question-second_read","question-with_session","question-last_seat","question-choose_guarantee"]}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',12,1799076129500,'teacher','V5cZTR53anhH',0,'{"type":"assigned","chapter":"scale","due_ms":4102444800000,"keys":["lesson-consistent-hashing","lesson-sloppy-quorums","lesson-gossip-at-scale","lesson-data-centers","lesson-leader-or-leaderless","question-across_partition","question-gossip_rounds","question-across_datacenters","question-choose_levels"]}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',13,1799076129521,'class','V5cZTR53anhH',0,'{"type":"column_found","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","chapter":"consistency"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',14,1799076129522,'class','V5cZTR53anhH',0,'{"type":"member_joined","member":"m1","name":"Dev Test","token_id":"iivft1i7jJhYynRvI6y3QA"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',15,1799076129522,'class','V5cZTR53anhH',0,'{"type":"member_linked","member":"m1","user":"6"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',16,1799076129522,'class','V5cZTR53anhH',0,'{"type":"member_edited","member":"m1","name":"Dev Test","student_id":"S-dev","by":"platform"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',17,1799076129592,'class','V5cZTR53anhH',0,'{"type":"member_joined","member":"m2","name":"Fay Test","token_id":"jS493wFQuu9Gr9Z1raglQw"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',18,1799076129592,'class','V5cZTR53anhH',0,'{"type":"member_linked","member":"m2","user":"7"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',19,1799076129592,'class','V5cZTR53anhH',0,'{"type":"member_edited","member":"m2","name":"Fay Test","student_id":"S-fay","by":"platform"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',20,1799076129653,'class','V5cZTR53anhH',0,'{"type":"member_joined","member":"m3","name":"Eve Test","token_id":"hBNIXtD6sPkxhXc6SBRjbw"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',21,1799076129653,'class','V5cZTR53anhH',0,'{"type":"member_linked","member":"m3","user":"8"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',22,1799076129653,'class','V5cZTR53anhH',0,'{"type":"member_edited","member":"m3","name":"Eve Test","student_id":"S-eve","by":"platform"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',23,1799076129730,'class','V5cZTR53anhH',0,'{"type":"member_joined","member":"m4","name":"Ben Test","token_id":"NIpKncQxbU9_F35adMzljA"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',24,1799076129730,'class','V5cZTR53anhH',0,'{"type":"member_linked","member":"m4","user":"9"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',25,1799076129730,'class','V5cZTR53anhH',0,'{"type":"member_edited","member":"m4","name":"Ben Test","student_id":"S-ben","by":"platform"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',26,1799076130145,'class','V5cZTR53anhH',0,'{"type":"column_read","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","resource_id":"consistency"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',27,1799076130146,'class','V5cZTR53anhH',0,'{"type":"staff_seen","user":"5"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',28,1799076130308,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-new-old-inversion","at_ms":1799076129767,"receipt":"7D9FWC44","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',29,1799076130333,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-sessions","at_ms":1799076130317,"receipt":"V4PQDP67","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',30,1799076130356,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-compare-and-set","at_ms":1799076130337,"receipt":"QTK476RJ","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',31,1799076130375,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"challenge-perfect_crime","at_ms":1799076130362,"receipt":"6TQNVJVQ","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',32,1799076130391,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"consistency","key":"question-second_read","at_ms":1799076130386,"receipt":"GQ4GG4YV","outcome":"solved","answer":"grape","seed":1250705783}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',33,1799076130408,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"consistency","key":"question-with_session","at_ms":1799076130401,"receipt":"WKRJMKVK","outcome":"solved","answer":"mango","seed":810677722}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',34,1799076130423,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"consistency","key":"question-last_seat","at_ms":1799076130418,"receipt":"K7T47H34","outcome":"solved","answer":"AB","seed":1604399258}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',35,1799076130452,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"consistency","key":"question-choose_guarantee","at_ms":1799076130439,"receipt":"CY6HTY4G","outcome":"solved","answer":"blocking","seed":4179234905}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',36,1799076130468,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-consistent-hashing","at_ms":1799076130460,"receipt":"XKP6PMHW","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',37,1799076130480,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-sloppy-quorums","at_ms":1799076130473,"receipt":"MTTTT6FJ","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',38,1799076130518,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-gossip-at-scale","at_ms":1799076130490,"receipt":"TMQKGPN3","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',39,1799076130530,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-data-centers","at_ms":1799076130522,"receipt":"N4CPK6TC","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',40,1799076130540,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-leader-or-leaderless","at_ms":1799076130534,"receipt":"N9TV3WKV","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',41,1799076130553,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"scale","key":"question-across_partition","at_ms":1799076130549,"receipt":"R7XV6QVF","outcome":"solved","answer":"lemon","seed":4120164518}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',42,1799076130596,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"scale","key":"question-gossip_rounds","at_ms":1799076130576,"receipt":"YC3KGCTR","outcome":"solved","answer":"9","seed":4170431416}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',43,1799076130642,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"scale","key":"question-across_datacenters","at_ms":1799076130622,"receipt":"TKMQDJMG","outcome":"solved","answer":"apple","seed":3897258010}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',44,1799076130716,'m1','V5cZTR53anhH',0,'{"type":"handed_in","member":"m1","chapter":"scale","key":"question-choose_levels","at_ms":1799076130695,"receipt":"DNRJMVW7","outcome":"solved","answer":"LOCAL_QUORUM-LOCAL_QUORUM","seed":3458634181}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',45,1799076130732,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"","key":"lesson-new-old-inversion","at_ms":1799076130722,"receipt":"QM9MVMYC","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',46,1799076130754,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"","key":"lesson-consistent-hashing","at_ms":1799076130738,"receipt":"DT6RXPPX","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',47,1799076130804,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"","key":"lesson-gossip-at-scale","at_ms":1799076130762,"receipt":"GFG7JKYH","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',48,1799076130819,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"consistency","key":"question-second_read","at_ms":1799076130814,"receipt":"9WFNWJK4","outcome":"solved","answer":"fig","seed":2497596254}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',49,1799076130834,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"consistency","key":"question-with_session","at_ms":1799076130828,"receipt":"QT4NCMN6","outcome":"wrong","answer":"lemon","seed":499935795}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',50,1799076130847,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"scale","key":"question-across_partition","at_ms":1799076130842,"receipt":"KWCMK9N3","outcome":"solved","answer":"fail","seed":677631803}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',51,1799076130892,'m2','V5cZTR53anhH',0,'{"type":"handed_in","member":"m2","chapter":"scale","key":"question-gossip_rounds","at_ms":1799076130865,"receipt":"9CD4DVR7","outcome":"wrong","answer":"3","seed":2999319210}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',52,1799076130910,'m4','V5cZTR53anhH',0,'{"type":"handed_in","member":"m4","chapter":"","key":"lesson-sessions","at_ms":1799076130897,"receipt":"YQ39QXW3","outcome":"solved"}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',53,1799076131116,'class','V5cZTR53anhH',0,'{"type":"grade_sent","member":"m1","user":"6","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","points":8,"points_max":8,"submitted_ms":1799076130439}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',54,1799076131119,'class','V5cZTR53anhH',0,'{"type":"grade_sent","member":"m2","user":"7","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","points":2,"points_max":8,"submitted_ms":1799076130828}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',55,1799076131124,'class','V5cZTR53anhH',0,'{"type":"grade_sent","member":"m4","user":"9","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/2/lineitem?type_id=1","points":1,"points_max":8,"submitted_ms":1799076130897}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',56,1799076131128,'class','V5cZTR53anhH',0,'{"type":"grade_sent","member":"m1","user":"6","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/3/lineitem?type_id=1","points":9,"points_max":9,"submitted_ms":1799076130695}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',57,1799076131131,'class','V5cZTR53anhH',0,'{"type":"grade_sent","member":"m2","user":"7","line_item":"http://moodle.example/mod/lti/services.php/2/lineitems/3/lineitem?type_id=1","points":3,"points_max":9,"submitted_ms":1799076130865}');
INSERT INTO "class_log" VALUES('VlsyPcPZ2bDV',58,1799076139229,'m4','V5cZTR53anhH',0,'{"type":"handed_in","member":"m4","chapter":"","key":"lesson-gossip-at-scale","at_ms":1799076139167,"receipt":"9NRHJHFD","outcome":"solved"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',1,1799076139243,'teacher','zIhxFuMP3nYW',0,'{"type":"class_named","title":"Reading group"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',2,1799076139243,'teacher','zIhxFuMP3nYW',0,'{"type":"stage_changed","room":"zIhxFuMP3nYW"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',3,1799076139243,'teacher','zIhxFuMP3nYW',0,'{"type":"link_replaced","token_id":"C7n-IOb6wXWfTUNV1XJZgQ"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',4,1799076139253,'teacher','zIhxFuMP3nYW',0,'{"type":"assigned","chapter":"scale","due_ms":4102444800000,"keys":["lesson-consistent-hashing","lesson-sloppy-quorums","lesson-gossip-at-scale","lesson-data-centers","lesson-leader-or-leaderless","question-across_partition","question-gossip_rounds","question-across_datacenters","question-choose_levels"]}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',5,1799076139268,'m1','zIhxFuMP3nYW',0,'{"type":"member_joined","member":"m1","name":"Gus","token_id":"kUEhJiaBsBz7in_3CKlnnw"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',6,1799076139276,'m2','zIhxFuMP3nYW',0,'{"type":"member_joined","member":"m2","name":"Hana","token_id":"ogC1HtrN6o7RTkDZ6KVokA"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',7,1799076139305,'m1','zIhxFuMP3nYW',0,'{"type":"handed_in","member":"m1","chapter":"","key":"lesson-consistent-hashing","at_ms":1799076139282,"receipt":"CGHN9FMR","outcome":"solved"}');
INSERT INTO "class_log" VALUES('z0U0H_0vdvUe',8,1799076139333,'m1','zIhxFuMP3nYW',0,'{"type":"handed_in","member":"m1","chapter":"scale","key":"question-across_partition","at_ms":1799076139319,"receipt":"4PWRTCDJ","outcome":"solved","answer":"grape","seed":2176026083}');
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
INSERT INTO "classes" VALUES('VlsyPcPZ2bDV','CDCW7M','2027-01-04 15:22:09',1799076129040306843,NULL,1799076160927);
INSERT INTO "classes" VALUES('z0U0H_0vdvUe','9WRWGV','2027-01-04 15:22:19',1799076139240557594,NULL,1799076160927);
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
INSERT INTO "log" VALUES('3QXh3Wi-sPx3',1,2,'viewer-0c609d49','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('3QXh3Wi-sPx3',2,13151,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('3QXh3Wi-sPx3',3,34992,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"plum"}');
INSERT INTO "log" VALUES('3QXh3Wi-sPx3',4,75286,'viewer-0c609d49','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('3QXh3Wi-sPx3',5,104745,'viewer-0c609d49','{"type":"pause"}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',1,2,'viewer-0c609d49','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',2,13151,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"quince"}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',3,34992,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"plum"}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',4,75286,'viewer-0c609d49','{"type":"read","client":"B","key":"x"}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',5,104745,'viewer-0c609d49','{"type":"pause"}');
INSERT INTO "log" VALUES('3UoM15JhgRIr',6,104745,'viewer-0c609d49','{"type":"crash","node":"n4"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',1,6,'viewer-0c609d49','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',2,5375,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"氶瓒嬴育譋懖妈嚃傉腧鑒猊喈橨邚銱簜煪搙宗澀楱先潐烈曂挘疩猒鹀綪夙鮌礰羧軃淛擁涨語燖奯鐙瑮们獞靃痧輒曹苼萼骩狣蔬蟆抦毚甍漼厈塠叭褸"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',3,29875,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鸬燥遪鉮詑秢悑月嚁苖柱齈黻虷煝斃箋藌饜看鼵镽杯睩嫬嗢歋熄颅鳆汣嶢硠撹猽裁光卺箴墒犑矟偓睑狽眬憒芈鵬埳玎鴑暀蛙獠彶渁给骥扖硨靛伳粁"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',4,54291,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"去蠶掴精籭猩霥婭蘻梆葄條岋喘嗶唓掖騺愧鮢医鏪賎颔淡眤劍嶦醾獽艤枢謧染泵蘫芏賷劸樊菪蛄淑蓃榜跑昆刍劶溏湮洆酉梡殠荤潾怣瞚咐療陝峵雬"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',5,88181,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"膔匯资羘姤蔍棿靁挭礕珪詑癓菂醖榌灗祔耳趉垅燙鹝晻厳肈鵍幖災喽捨齍襷雛詰膭翺槹乫椈成侭鰔滰峕肩织橵鑺哕某抹鯜硒闻詚酡虆兠堜剠騘屴貒"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',6,120841,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"闈滣鯗忂卋籨堳郱余琂穧垐壥鎍蠕绉案痔羾毩豊脵娬埡岦鵻糕辘薋茻蛜嚐鹵朑龇璱譅萓崠镶捬綐拗撒愜矌赃祖漚鍛亟掘亶痩嵻鏀尯豅髭读酞垰邦浪"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',7,156305,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"芡玏箫歖攗鸷丷哆鰅瘙鎤觇隿生軚虪鱶鴈蚕耦态渷驭籛禆弎蕹墑鮄恬鶡撽犆綝杇鞹竛鵷姶埝膆擿砱続矐摚瑹僷魈傒鄐奚篴媘扈敘飆赤靴埗峴搄譔橰"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',8,196908,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鴖瓄臻骭汤貲橍疣紎歼矎鋃鸺量蟗脺軍腈瘔牒蘙芮饇侯渪斉錥袱闓鲰粡膼羿鷅冒懹轲嚪袦麶穷魉痷妱漂诡橯鿩謉魃噼愉沂囗瑌建吀拧胮顸鵲鐈鋭澔"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',9,244944,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"偟鄞浨戩婢桍刐皃塽嶖炣嗗狿鰋黕搎愘茝庣塨閬粡乕钳懰蹓芹憼榆琨诹軸嚭縟掂拪滆迦耖鋇瓄腇砉揋羂嗭萧冗熩偮瓩憅壼戍峗鯾俷殲殚铙会謄鈠斱"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',10,302400,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"蟥纒礉搖釡餪明宷諉鵃箫甏苪髐勃黣椢溹頛馦畘謞鸁祩墩氶癳孁勥魦睂酷諲笱塮撬历跁遲鏗骇添勼枵圡礎鬅徤畾峲軷輰丝圦櫱鷊焙鶦偖剣佘謱悊楈"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',11,366542,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"簏淦稧琩羹黫魪膉剛搠苆贱嘮轜輤琾閩爵梒藼眲摢楻偌譃藶煒硩舜鹒艬眝鵟棦滄燋转外凙膖澼鯰狁廲鱴瘉多挿鵢姊椕湵榩跧岘禕伄衑雸栓捎姸浀遱"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',12,439327,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"娳岗癵珷際顼慌垰擲养攭档澧剶駽瞆黐砀鮫粠拈揿榄呖哗抍啛澅贶字枋徣耶譈髹鏨赹録睯籜蔊臱劢務攲憒篘樐珹汿粍靲曦鷵稊缜粍銍屑檼晦窒斯鉪"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',13,488008,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"椶傶关崓晷珿眪鍁趨卋甲聈拵忞縖鴅襜竡箎亿蜣彲蝅减莎椑岵硎珓驾镶哴堈讦抦酴嗐攮鲺泚髏碔骳傁僭绿藮殝飪徲鶑卶弦敫魵犍毣薲瘽錽鼴綛揅稺"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',14,571546,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鎭靇稥漆驤磣鋐刜鎤慸糓霉朴赅詏嵉坶鹖騿朙扙恖钊忧驦咕鋳穐塎吅魢愙鎛撇澮鷽啔珉諛燱棄詺爨釈嗾忺狘荟参乖穜釂鬼簞圸枠蕸堾葔刧牊杳朕搂"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',15,647439,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"柙塕姭佛乶獍邈遃鄴葇噋姖郺鿼祔排麯枛轜鑏嗫嗵噀忐藗彗子逰瞃辿祰煷弄餪飬崠頿鷅圂鬇亨戚历烛鏊董瓰駢篽憈鄪籦銨衿涰鷺蟩揕证顂鎨児顑镫"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',16,710285,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"電曑潸餥靭骔蟐碖抺瓪抋登瑫癵棃鉆诳鴁獢灱紪挹癘婱毓砌龖曛撗虻婄疲刷邳亸史乕锥擙檆浬綺聜罶泳黷蚁蕖猳軿奥秾厖婍斤唗舄亚耻拻薓厪镣橿"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',17,808577,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"緝秭輓窺建丒穗粊婞繴靑楳貵笊靮蕥铀妯耺戮夐蝴羜鄲棸兾姊犚嫛帧幁衰蘊窺舛皫腞疎肬嬬禝縒輯埖豩薰紝欛鞵鶕拮蓀牯巗磨鉫劌邑麓汸鲜斟譆殞"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',18,903623,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"遌筦萂虆荽鈌巜赍侀蔫篇訛燦机怏碢簑憏濮鍇阶诺髄彣貼罋謔窅鶗輐划薪溎駆鶏旭銛撈偂裑霺甄廳叀乂毆禃懐癝矽螂鞄殃焎唹嘝劑虳尸龱洓櫅誎銉"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',19,995298,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"嘔鎯鲘拣摇期亱曇辴晡模俌踤诅矙窬濳靷臲韤廜祏齇崭鳮渨濈婍啝礸唿缼囐桺淀呻貧羔糱囸鿗壞惌蜗蓉辥縃寃揝恸剭掽麴衕鈶酪詪虻糧除蕡涝鿯渀"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',20,1080323,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"炓霎仳瀷胺阥碁犧嵃戩辵昐抻翸鎚庈斉鱹昴闸圱錶圠甲击塑躲裼娇重仩熫濞术昃峮溴颁脏炊醕烐仏嬎脑籦骢拑賧髱秺晝賌浖挜掂碹刕棿昩鋬見釈睎"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',21,1182203,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"幞鰇揺精頂迀蔁螁粣矹埿裏谇烡潌憪展溷蘤騐蹶貔袈壺灦緸鏒媺鬂璳鰷伫扅缇輍撄缤讯擪券盭樤鸾洃脍鈭捿晹訁袭璏羟烐碻藔梀动靇唊钣晸剘釴贤"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',22,1294907,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"碽滠問帹緭咘腳莡綶淟窙蘘糴胳韌兵羱幾徯詘舙渢採蛩释籟紋阥嬧攛惴瓼鷈迅憗嘋负閰勷燖鷼枺乙蔱舑炖跪捙冮寺彷舭焅锡蟐坆鼱瞓漯鍀蘭揤僕禫"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',23,1430305,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"湨溿潠羋秊喤霑鰦撳蒳濮阜嫾汞靼嬹媸赬髬煱艡巛翝藽觠郁麮蝑韍拿諿迢摅犍竊熥黷圂虪遐骩鄈暀珚鈻置潭鈞觷鄏磓嗞瞿鵻褔緑鐠穰怢樰毕鰏紕骗"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',24,1558803,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"垺漊菳蝬狱草躚揂餶腝橧翿爾瘉忆溼虊楯染譎嫴赙駍戻嘀滃鮊倰愅皹胪研糬忩堌騤轂嗕觪絫抾穛粁备篗輒镊导锺親虞踉鯼谌旄帏盖艘廫鏞瑛襫黷霮"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',25,1712876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"捊搷櫲蘭晔鼐舫庝鏿凚疠扞鎈泀骹磱懒躍欛癑蓕嫘匘稑轗瑉揀蘦婿狩校鸩握鰄围釼癁姉凙彼御鳬圢撦鞲澾揔吡祮癭烻觱誐愗尽踈癗猫騱湢疚啡郴亖"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',26,1863876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鉣蛗漍严鄝簲噼潕騆喴鋺锷蚍嚕诣茩觅躿調锐賃睕陼厀遘椱頳捧肞頋犎鮉筝貼刉烀想莎榬鋏菁紳孲楋菏澕洬頃飽蜨崑攍峥埘譻悅膮雺媲正歱陞闌挂"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',27,1938822,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"掮捕嚅瀣帍濃楏琵塌阏夐葡聈蠥犮邶職椻圂罿蛛衊鹫辻词焴琅箅暥烩昹谹橘铖暤豺眾蕭恅紤贑樀潏氃諦儆鑦慧驱鼹汨釣酷唢鶫鹾窆觴胈郋飦公鷲疠"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',28,2021982,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"歠慷嘁昂蒍杛拾掂峄詽獆帊刎患轄棑稂靾绢烸傢硱纆槬胊瑪彊蒄戝璳嵣寐汔婇潛肎耪烚曯旃癷嚏滚雥鿊輥髃凮爃衻齃蠼簂辭檘耕猻薂谪礧嚰藘脃驄"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',29,2163473,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"黁鿣光幨偟贞鉉笓矫序鯋鮟菲樠猎籈讄鏨棃殰罀埀恍窠枙锗浄瀭娊彀灼鮩菩謲旻嬅体孨峹軌娉萱増庙梼琰薑嫃庍絵戄阊製冞阄跔頽狿艶横貿擘骀翃"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',30,2279893,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"默訊鄃侮檓湙点魨貀陉搓岐唯噧秏汹轨韦醢扴蒥鉄怤諄蛄鿱舢金珷嫰睙庘貲蛿弈斂槚婇聬檢纷滄焴媼啖絅蘜龵乖啚礉諴赗雍蓉摅陉控莴懵窀躃蹥熎"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',31,2439645,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"献骂鳂贆輽荬耚鸺荵拂揽嫣栒蝙懰竊顸糘呌辗袻伞醗籛酅蒖杺鳴繿醭瓝鲕怘乳罈酊徢廱娗餢硛獒咞赅嗞轥玘譠酫琻薢锵蛂枋嵌儩摭決盨飈椙幧讓邾"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',32,2653596,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"嘔瓶滈獅椲騏哲黾颀闪榧阩闒標踼剎匒洵眎欕霠勇撶體秸幜颡拨纎碣爜哌豫衕潩旐赿灢紇龥僚棢沍輸撯秿埛鳬毠儩塦卩慈衫猺笌敊齔鏶馳忽貼劼蕞"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',33,2851853,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"曆麋睚溙盭唖布腞峺佖鈀挡皹梻昨噟暸韜去識鲀俭癦膡燩苼趺鿋兡蕺縂軍唄猑暀幞幣繐趩垥逗藗鮈褉螩怔蕩酢洎柰焧堔糯噭襎旐邁逛帟嫵粟綞発邈"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',34,3018644,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"擋珓黟濄滷渼颦珏傜雤壏軋椆韁殓蕋涪恉願澞恍菒擔噝牋座摪馨愐崫耖唼饡桲壘椋侕縒矼懀漏釒紇阍崩潂吲慼癶圕阈鴄誾吾頋銫潈姷魫譫潌葧撚攻"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',35,3131859,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"泖霦簽訃缔诬崐飗樑菒鲐脗脶动敫葶諘鏾诛稫政鋌憅搠譍懽濨亞垢徏廞蹩痭豻疵忂釥觿睒隝戛糍鱤韂勩虎躘斞阃業瞯瘙拢庐隝釨殢魑皉傮阀嚐髦糴"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',36,3306299,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"眳錵饭騭佶鋿淢矧磐鶴茸軔耮堊铐扊攺啯攡鼥驊磕艆仺迸渆箇镐恉用憨鹿舙媇彆檋噕鮢垳俙硗鑜业炊孳摭毜牿厫朜垞哧咾憝詾礸椬销藤荘镛錽眐厳"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',37,3467884,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"擴重疄滢嗺閫玻珶祏嫅蟧褙瞔頠毝咣蚼侮槎潓諒枷笘簺氽藑瞥祧焆掓寁鶉釫歵繚麈蟠嫃榫珉鷘箙贲设蛼鞧艀鬌険盟貱産籭偗蜂坴癔呵巻耹秹橭阂軭"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',38,3705905,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"腼螻袵瓐鄕昱嗤锛槕爎篢炘嗔坙嘺岟乛稇鉩镡巨柁煀聧鬤樜樧顇晪甭泷敕駄叠跖惮鉹徻統潕饊灶鹽嘀招歚鰁盻虰颜烉缭轣膖垗蛦庛轃疯奱阡耮眻躔"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',39,3888671,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鳶哅捐赉莇茞踺語贴縮妚勏鄵虔昿甔鳳睤幈镎颉傍雳濳璨箨顧叀俌徱驌哏煾笁雦弤奞确擜鑁喅嬗呜魬蒠鴸嚬骇贸胸藘厁兊婞嚊鿞朡颖鮩蟔皟呾苆夫"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',40,4031786,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"抓鼛貄絤勇鹲惾寘俶铀辻匲塉鴩瞻踝禽玥啶成橭記罦診似鈨烵劼纽兯斪墵傄槚鿡霼兴躳徳伝暪瓘弞矪搲嫖萾匉馬漝髼鋀猴堝挲輽褗搌驧鷧秓瑭魒堼"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',41,4160876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"惝爄孁屻黶鍴壏秹妖鹞嶚级域适麴缯埇冏炫樶聧飐岮綉胀蝰爔嶑輗竡芕阢羠橿斐葤閴毝铉迓氼徻旚椠兯靏匿堃完唋畂钊栳蘾玚浦汊馓澷荄緽裑緝询"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',42,4335825,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"粼嶽丽務濂韕藤岛鈐匴觯鴌闏蝲簍眺鶌绚烇甀憅嘲漚讫暍蔥啦嵥勖黿寳克浇馚足钉竭篌酜撼命旿睝崙櫉单鿏薉軉銼魍蔈椷崐綃乤蕄宰埾蔪焑伊凣祵"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',43,4559302,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"炔姐帎黍椧尿觘姍惑鑂脒媵櫌耩戰怑窺鼃楲懷剅炛跒娝喱奣盷鷥厷镹渭挦矏冄虷拻滱郗塔铰羜籚戞碹书再鿲勰忢雽三略鷊鷏紊衍祮緡蘓礃鿄恱菿蓓"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',44,4778106,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"徲褮焊粀誧鴸畝邎睊垮鶞郸放徟飌蹨矰瞦呵毝畳芙叙呵娨恠逦膨哶癕櫑窇鿶媨謼鈻檡黄檘蕐媦樋磬颞潱鳅檤媺鐽譄柸鍠尤橂朊姜榸腾忘膉蓲桝蟫疋"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',45,5021882,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"逅茊邙僶緮謷嘶尊覿藴级弁隹陽穕蘇鳒乒瓎帱幾胡眑渆只襟琙嗈其妗纩务笝眩鎞昃瘤恦歶薺酮菣鞞逧涞胝僘躶尃酪輢暶騠不峢寑昐駶倢罀愋覌聹觭"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',46,5239787,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"溋禗猾奛鐟螤蠒莲奓詖飂諏菡安谱睂襪詡瘀鏭斎倸弹愷懔澅讚筹骐陚檰龨以禀亠繧艠嚰勳祌門柌鈢蛭夭惲揉痆昢笮燆髗皢驕嘺榆蜍蝨鿊欫牄淣丽汹"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',47,5446266,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"苝戃贩漓肗澰鲦噁绐胮祾餾朐清鸼蒙螖嶟雏漻介鶪瘏氾嚋睆漲畽癫筱酴蝒濙麁裍歇艤縷鰌搞耶衅琱铽檷騚桲兜硾妧靡郃琣逡栒说儨闎弆弍巿隂諧轰"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',48,5657540,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"闹宸咯季擡臚钐绋剭匼狉悻緍琜澭陗瑵擸鄿蒫鴍官荼瀬贃矢祝躃罋丙釹枓鷺璠葒昕蕏泗湏鉙楅嵩曳敟箍螸逪仿褢罾抚髺熼菑餠釂婛灥较鎖杛懯怛幞"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',49,5898086,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"蓳哽斏椠燦讆魔游坼皝鈳犲荍刂蔄瑑妿丨琋紅貯遀鈢薧沉顫吅鳥鋹灳撛绽坻榚鼣烖繟試跳紑狋埉歭騚陖鸳羪蔿蠬泃坩瀅诜趧饒浟褍闵豳覱偂嵋憫莃"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',50,6133525,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"聍燿踨娔咸鈖羗稟幮醐闥椀媗乗怏漭锛鶢懬詟庚霾摉詐刴乹囫娡膉跘艆賘鮬潲祄単猇牴彌石鴓踞虈栐練贪朦葑驭鄤啰銩電亝蚫燝趨焬灡铀忿赕魶秢"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',51,6375694,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"梤居侫滋良铈栎劂柔煡毚挺楞琌貞馥艂駮媵阜鎚帆横叓诠特没玏逿鮴垚饅氽袅靲稈鬲镳侲亢鎄猌荞鬍焀脽溸瞛墾軲髦峣舖墄嘛悗靬泮鐭迏杽膨谫孵"}');
INSERT INTO "log" VALUES('UUJA_N7bEwh8',52,6663202,'viewer-0c609d49','{"type":"pause"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',1,6,'viewer-0c609d49','{"type":"set_speed","speed":1.0}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',2,5375,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"氶瓒嬴育譋懖妈嚃傉腧鑒猊喈橨邚銱簜煪搙宗澀楱先潐烈曂挘疩猒鹀綪夙鮌礰羧軃淛擁涨語燖奯鐙瑮们獞靃痧輒曹苼萼骩狣蔬蟆抦毚甍漼厈塠叭褸"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',3,29875,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鸬燥遪鉮詑秢悑月嚁苖柱齈黻虷煝斃箋藌饜看鼵镽杯睩嫬嗢歋熄颅鳆汣嶢硠撹猽裁光卺箴墒犑矟偓睑狽眬憒芈鵬埳玎鴑暀蛙獠彶渁给骥扖硨靛伳粁"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',4,54291,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"去蠶掴精籭猩霥婭蘻梆葄條岋喘嗶唓掖騺愧鮢医鏪賎颔淡眤劍嶦醾獽艤枢謧染泵蘫芏賷劸樊菪蛄淑蓃榜跑昆刍劶溏湮洆酉梡殠荤潾怣瞚咐療陝峵雬"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',5,88181,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"膔匯资羘姤蔍棿靁挭礕珪詑癓菂醖榌灗祔耳趉垅燙鹝晻厳肈鵍幖災喽捨齍襷雛詰膭翺槹乫椈成侭鰔滰峕肩织橵鑺哕某抹鯜硒闻詚酡虆兠堜剠騘屴貒"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',6,120841,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"闈滣鯗忂卋籨堳郱余琂穧垐壥鎍蠕绉案痔羾毩豊脵娬埡岦鵻糕辘薋茻蛜嚐鹵朑龇璱譅萓崠镶捬綐拗撒愜矌赃祖漚鍛亟掘亶痩嵻鏀尯豅髭读酞垰邦浪"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',7,156305,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"芡玏箫歖攗鸷丷哆鰅瘙鎤觇隿生軚虪鱶鴈蚕耦态渷驭籛禆弎蕹墑鮄恬鶡撽犆綝杇鞹竛鵷姶埝膆擿砱続矐摚瑹僷魈傒鄐奚篴媘扈敘飆赤靴埗峴搄譔橰"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',8,196908,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鴖瓄臻骭汤貲橍疣紎歼矎鋃鸺量蟗脺軍腈瘔牒蘙芮饇侯渪斉錥袱闓鲰粡膼羿鷅冒懹轲嚪袦麶穷魉痷妱漂诡橯鿩謉魃噼愉沂囗瑌建吀拧胮顸鵲鐈鋭澔"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',9,244944,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"偟鄞浨戩婢桍刐皃塽嶖炣嗗狿鰋黕搎愘茝庣塨閬粡乕钳懰蹓芹憼榆琨诹軸嚭縟掂拪滆迦耖鋇瓄腇砉揋羂嗭萧冗熩偮瓩憅壼戍峗鯾俷殲殚铙会謄鈠斱"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',10,302400,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"蟥纒礉搖釡餪明宷諉鵃箫甏苪髐勃黣椢溹頛馦畘謞鸁祩墩氶癳孁勥魦睂酷諲笱塮撬历跁遲鏗骇添勼枵圡礎鬅徤畾峲軷輰丝圦櫱鷊焙鶦偖剣佘謱悊楈"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',11,366542,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"簏淦稧琩羹黫魪膉剛搠苆贱嘮轜輤琾閩爵梒藼眲摢楻偌譃藶煒硩舜鹒艬眝鵟棦滄燋转外凙膖澼鯰狁廲鱴瘉多挿鵢姊椕湵榩跧岘禕伄衑雸栓捎姸浀遱"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',12,439327,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"娳岗癵珷際顼慌垰擲养攭档澧剶駽瞆黐砀鮫粠拈揿榄呖哗抍啛澅贶字枋徣耶譈髹鏨赹録睯籜蔊臱劢務攲憒篘樐珹汿粍靲曦鷵稊缜粍銍屑檼晦窒斯鉪"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',13,488008,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"椶傶关崓晷珿眪鍁趨卋甲聈拵忞縖鴅襜竡箎亿蜣彲蝅减莎椑岵硎珓驾镶哴堈讦抦酴嗐攮鲺泚髏碔骳傁僭绿藮殝飪徲鶑卶弦敫魵犍毣薲瘽錽鼴綛揅稺"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',14,571546,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鎭靇稥漆驤磣鋐刜鎤慸糓霉朴赅詏嵉坶鹖騿朙扙恖钊忧驦咕鋳穐塎吅魢愙鎛撇澮鷽啔珉諛燱棄詺爨釈嗾忺狘荟参乖穜釂鬼簞圸枠蕸堾葔刧牊杳朕搂"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',15,647439,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"柙塕姭佛乶獍邈遃鄴葇噋姖郺鿼祔排麯枛轜鑏嗫嗵噀忐藗彗子逰瞃辿祰煷弄餪飬崠頿鷅圂鬇亨戚历烛鏊董瓰駢篽憈鄪籦銨衿涰鷺蟩揕证顂鎨児顑镫"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',16,710285,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"電曑潸餥靭骔蟐碖抺瓪抋登瑫癵棃鉆诳鴁獢灱紪挹癘婱毓砌龖曛撗虻婄疲刷邳亸史乕锥擙檆浬綺聜罶泳黷蚁蕖猳軿奥秾厖婍斤唗舄亚耻拻薓厪镣橿"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',17,808577,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"緝秭輓窺建丒穗粊婞繴靑楳貵笊靮蕥铀妯耺戮夐蝴羜鄲棸兾姊犚嫛帧幁衰蘊窺舛皫腞疎肬嬬禝縒輯埖豩薰紝欛鞵鶕拮蓀牯巗磨鉫劌邑麓汸鲜斟譆殞"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',18,903623,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"遌筦萂虆荽鈌巜赍侀蔫篇訛燦机怏碢簑憏濮鍇阶诺髄彣貼罋謔窅鶗輐划薪溎駆鶏旭銛撈偂裑霺甄廳叀乂毆禃懐癝矽螂鞄殃焎唹嘝劑虳尸龱洓櫅誎銉"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',19,995298,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"嘔鎯鲘拣摇期亱曇辴晡模俌踤诅矙窬濳靷臲韤廜祏齇崭鳮渨濈婍啝礸唿缼囐桺淀呻貧羔糱囸鿗壞惌蜗蓉辥縃寃揝恸剭掽麴衕鈶酪詪虻糧除蕡涝鿯渀"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',20,1080323,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"炓霎仳瀷胺阥碁犧嵃戩辵昐抻翸鎚庈斉鱹昴闸圱錶圠甲击塑躲裼娇重仩熫濞术昃峮溴颁脏炊醕烐仏嬎脑籦骢拑賧髱秺晝賌浖挜掂碹刕棿昩鋬見釈睎"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',21,1182203,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"幞鰇揺精頂迀蔁螁粣矹埿裏谇烡潌憪展溷蘤騐蹶貔袈壺灦緸鏒媺鬂璳鰷伫扅缇輍撄缤讯擪券盭樤鸾洃脍鈭捿晹訁袭璏羟烐碻藔梀动靇唊钣晸剘釴贤"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',22,1294907,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"碽滠問帹緭咘腳莡綶淟窙蘘糴胳韌兵羱幾徯詘舙渢採蛩释籟紋阥嬧攛惴瓼鷈迅憗嘋负閰勷燖鷼枺乙蔱舑炖跪捙冮寺彷舭焅锡蟐坆鼱瞓漯鍀蘭揤僕禫"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',23,1430305,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"湨溿潠羋秊喤霑鰦撳蒳濮阜嫾汞靼嬹媸赬髬煱艡巛翝藽觠郁麮蝑韍拿諿迢摅犍竊熥黷圂虪遐骩鄈暀珚鈻置潭鈞觷鄏磓嗞瞿鵻褔緑鐠穰怢樰毕鰏紕骗"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',24,1558803,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"垺漊菳蝬狱草躚揂餶腝橧翿爾瘉忆溼虊楯染譎嫴赙駍戻嘀滃鮊倰愅皹胪研糬忩堌騤轂嗕觪絫抾穛粁备篗輒镊导锺親虞踉鯼谌旄帏盖艘廫鏞瑛襫黷霮"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',25,1712876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"捊搷櫲蘭晔鼐舫庝鏿凚疠扞鎈泀骹磱懒躍欛癑蓕嫘匘稑轗瑉揀蘦婿狩校鸩握鰄围釼癁姉凙彼御鳬圢撦鞲澾揔吡祮癭烻觱誐愗尽踈癗猫騱湢疚啡郴亖"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',26,1863876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鉣蛗漍严鄝簲噼潕騆喴鋺锷蚍嚕诣茩觅躿調锐賃睕陼厀遘椱頳捧肞頋犎鮉筝貼刉烀想莎榬鋏菁紳孲楋菏澕洬頃飽蜨崑攍峥埘譻悅膮雺媲正歱陞闌挂"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',27,1938822,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"掮捕嚅瀣帍濃楏琵塌阏夐葡聈蠥犮邶職椻圂罿蛛衊鹫辻词焴琅箅暥烩昹谹橘铖暤豺眾蕭恅紤贑樀潏氃諦儆鑦慧驱鼹汨釣酷唢鶫鹾窆觴胈郋飦公鷲疠"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',28,2021982,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"歠慷嘁昂蒍杛拾掂峄詽獆帊刎患轄棑稂靾绢烸傢硱纆槬胊瑪彊蒄戝璳嵣寐汔婇潛肎耪烚曯旃癷嚏滚雥鿊輥髃凮爃衻齃蠼簂辭檘耕猻薂谪礧嚰藘脃驄"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',29,2163473,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"黁鿣光幨偟贞鉉笓矫序鯋鮟菲樠猎籈讄鏨棃殰罀埀恍窠枙锗浄瀭娊彀灼鮩菩謲旻嬅体孨峹軌娉萱増庙梼琰薑嫃庍絵戄阊製冞阄跔頽狿艶横貿擘骀翃"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',30,2279893,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"默訊鄃侮檓湙点魨貀陉搓岐唯噧秏汹轨韦醢扴蒥鉄怤諄蛄鿱舢金珷嫰睙庘貲蛿弈斂槚婇聬檢纷滄焴媼啖絅蘜龵乖啚礉諴赗雍蓉摅陉控莴懵窀躃蹥熎"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',31,2439645,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"献骂鳂贆輽荬耚鸺荵拂揽嫣栒蝙懰竊顸糘呌辗袻伞醗籛酅蒖杺鳴繿醭瓝鲕怘乳罈酊徢廱娗餢硛獒咞赅嗞轥玘譠酫琻薢锵蛂枋嵌儩摭決盨飈椙幧讓邾"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',32,2653596,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"嘔瓶滈獅椲騏哲黾颀闪榧阩闒標踼剎匒洵眎欕霠勇撶體秸幜颡拨纎碣爜哌豫衕潩旐赿灢紇龥僚棢沍輸撯秿埛鳬毠儩塦卩慈衫猺笌敊齔鏶馳忽貼劼蕞"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',33,2851853,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"曆麋睚溙盭唖布腞峺佖鈀挡皹梻昨噟暸韜去識鲀俭癦膡燩苼趺鿋兡蕺縂軍唄猑暀幞幣繐趩垥逗藗鮈褉螩怔蕩酢洎柰焧堔糯噭襎旐邁逛帟嫵粟綞発邈"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',34,3018644,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"擋珓黟濄滷渼颦珏傜雤壏軋椆韁殓蕋涪恉願澞恍菒擔噝牋座摪馨愐崫耖唼饡桲壘椋侕縒矼懀漏釒紇阍崩潂吲慼癶圕阈鴄誾吾頋銫潈姷魫譫潌葧撚攻"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',35,3131859,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"泖霦簽訃缔诬崐飗樑菒鲐脗脶动敫葶諘鏾诛稫政鋌憅搠譍懽濨亞垢徏廞蹩痭豻疵忂釥觿睒隝戛糍鱤韂勩虎躘斞阃業瞯瘙拢庐隝釨殢魑皉傮阀嚐髦糴"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',36,3306299,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"眳錵饭騭佶鋿淢矧磐鶴茸軔耮堊铐扊攺啯攡鼥驊磕艆仺迸渆箇镐恉用憨鹿舙媇彆檋噕鮢垳俙硗鑜业炊孳摭毜牿厫朜垞哧咾憝詾礸椬销藤荘镛錽眐厳"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',37,3467884,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"擴重疄滢嗺閫玻珶祏嫅蟧褙瞔頠毝咣蚼侮槎潓諒枷笘簺氽藑瞥祧焆掓寁鶉釫歵繚麈蟠嫃榫珉鷘箙贲设蛼鞧艀鬌険盟貱産籭偗蜂坴癔呵巻耹秹橭阂軭"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',38,3705905,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"腼螻袵瓐鄕昱嗤锛槕爎篢炘嗔坙嘺岟乛稇鉩镡巨柁煀聧鬤樜樧顇晪甭泷敕駄叠跖惮鉹徻統潕饊灶鹽嘀招歚鰁盻虰颜烉缭轣膖垗蛦庛轃疯奱阡耮眻躔"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',39,3888671,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"鳶哅捐赉莇茞踺語贴縮妚勏鄵虔昿甔鳳睤幈镎颉傍雳濳璨箨顧叀俌徱驌哏煾笁雦弤奞确擜鑁喅嬗呜魬蒠鴸嚬骇贸胸藘厁兊婞嚊鿞朡颖鮩蟔皟呾苆夫"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',40,4031786,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"抓鼛貄絤勇鹲惾寘俶铀辻匲塉鴩瞻踝禽玥啶成橭記罦診似鈨烵劼纽兯斪墵傄槚鿡霼兴躳徳伝暪瓘弞矪搲嫖萾匉馬漝髼鋀猴堝挲輽褗搌驧鷧秓瑭魒堼"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',41,4160876,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"惝爄孁屻黶鍴壏秹妖鹞嶚级域适麴缯埇冏炫樶聧飐岮綉胀蝰爔嶑輗竡芕阢羠橿斐葤閴毝铉迓氼徻旚椠兯靏匿堃完唋畂钊栳蘾玚浦汊馓澷荄緽裑緝询"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',42,4335825,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"粼嶽丽務濂韕藤岛鈐匴觯鴌闏蝲簍眺鶌绚烇甀憅嘲漚讫暍蔥啦嵥勖黿寳克浇馚足钉竭篌酜撼命旿睝崙櫉单鿏薉軉銼魍蔈椷崐綃乤蕄宰埾蔪焑伊凣祵"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',43,4559302,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"炔姐帎黍椧尿觘姍惑鑂脒媵櫌耩戰怑窺鼃楲懷剅炛跒娝喱奣盷鷥厷镹渭挦矏冄虷拻滱郗塔铰羜籚戞碹书再鿲勰忢雽三略鷊鷏紊衍祮緡蘓礃鿄恱菿蓓"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',44,4778106,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"徲褮焊粀誧鴸畝邎睊垮鶞郸放徟飌蹨矰瞦呵毝畳芙叙呵娨恠逦膨哶癕櫑窇鿶媨謼鈻檡黄檘蕐媦樋磬颞潱鳅檤媺鐽譄柸鍠尤橂朊姜榸腾忘膉蓲桝蟫疋"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',45,5021882,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"逅茊邙僶緮謷嘶尊覿藴级弁隹陽穕蘇鳒乒瓎帱幾胡眑渆只襟琙嗈其妗纩务笝眩鎞昃瘤恦歶薺酮菣鞞逧涞胝僘躶尃酪輢暶騠不峢寑昐駶倢罀愋覌聹觭"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',46,5239787,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"溋禗猾奛鐟螤蠒莲奓詖飂諏菡安谱睂襪詡瘀鏭斎倸弹愷懔澅讚筹骐陚檰龨以禀亠繧艠嚰勳祌門柌鈢蛭夭惲揉痆昢笮燆髗皢驕嘺榆蜍蝨鿊欫牄淣丽汹"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',47,5446266,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"苝戃贩漓肗澰鲦噁绐胮祾餾朐清鸼蒙螖嶟雏漻介鶪瘏氾嚋睆漲畽癫筱酴蝒濙麁裍歇艤縷鰌搞耶衅琱铽檷騚桲兜硾妧靡郃琣逡栒说儨闎弆弍巿隂諧轰"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',48,5657540,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"闹宸咯季擡臚钐绋剭匼狉悻緍琜澭陗瑵擸鄿蒫鴍官荼瀬贃矢祝躃罋丙釹枓鷺璠葒昕蕏泗湏鉙楅嵩曳敟箍螸逪仿褢罾抚髺熼菑餠釂婛灥较鎖杛懯怛幞"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',49,5898086,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"蓳哽斏椠燦讆魔游坼皝鈳犲荍刂蔄瑑妿丨琋紅貯遀鈢薧沉顫吅鳥鋹灳撛绽坻榚鼣烖繟試跳紑狋埉歭騚陖鸳羪蔿蠬泃坩瀅诜趧饒浟褍闵豳覱偂嵋憫莃"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',50,6133525,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"聍燿踨娔咸鈖羗稟幮醐闥椀媗乗怏漭锛鶢懬詟庚霾摉詐刴乹囫娡膉跘艆賘鮬潲祄単猇牴彌石鴓踞虈栐練贪朦葑驭鄤啰銩電亝蚫燝趨焬灡铀忿赕魶秢"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',51,6375694,'viewer-0c609d49','{"type":"write","client":"A","key":"x","value":"梤居侫滋良铈栎劂柔煡毚挺楞琌貞馥艂駮媵阜鎚帆横叓诠特没玏逿鮴垚饅氽袅靲稈鬲镳侲亢鎄猌荞鬍焀脽溸瞛墾軲髦峣舖墄嘛悗靬泮鐭迏杽膨谫孵"}');
INSERT INTO "log" VALUES('UXYMZnEd69Oi',52,6663202,'viewer-0c609d49','{"type":"pause"}');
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
INSERT INTO "platform_classes" VALUES('c66ba93a84e8754d691a11e6b29421d462e6d94df23d356f780001892e2962a0','VlsyPcPZ2bDV');
INSERT INTO "platform_classes" VALUES('b658caacb3a1b84f76a9634a188a19130c894c596dedaed0bc12b5417f1e4184','VlsyPcPZ2bDV');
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
INSERT INTO "rooms" VALUES('V5cZTR53anhH',10,'five-nodes',5584698848118551,0,'2027-01-04 15:22:09','V5cZTR53anhH',NULL,NULL,NULL,0,'VlsyPcPZ2bDV',1799076129041943097,NULL,1799076129041);
INSERT INTO "rooms" VALUES('zIhxFuMP3nYW',10,'five-nodes',5718939975738196,0,'2027-01-04 15:22:19','zIhxFuMP3nYW',NULL,NULL,NULL,0,'z0U0H_0vdvUe',1799076139241313089,NULL,1799076139241);
INSERT INTO "rooms" VALUES('3QXh3Wi-sPx3',10,'five-masters',7,104745,'2027-01-04 15:22:19','3QXh3Wi-sPx3',NULL,NULL,NULL,0,NULL,1799076139355496676,NULL,1799076160935);
INSERT INTO "rooms" VALUES('3UoM15JhgRIr',10,'five-masters',7,104745,'2027-01-04 15:22:19','3QXh3Wi-sPx3','3QXh3Wi-sPx3',104745,'Without n4',0,NULL,1799076139535065226,NULL,1799076160935);
INSERT INTO "rooms" VALUES('UUJA_N7bEwh8',10,'five-masters',7,6663202,'2027-01-04 15:22:19','UUJA_N7bEwh8',NULL,NULL,NULL,0,NULL,1799076139556041428,NULL,1799076160935);
INSERT INTO "rooms" VALUES('UXYMZnEd69Oi',10,'five-masters',7,6663202,'2027-01-04 15:22:26','UXYMZnEd69Oi',NULL,NULL,NULL,1,NULL,1799076146439769844,NULL,1799076146439);
CREATE TABLE secrets (
	name TEXT NOT NULL, 
	secret BLOB NOT NULL, 
	PRIMARY KEY (name)
)
 STRICT

;
INSERT INTO "secrets" VALUES('class tokens',X'3178E7064981A07F0A53D66D91D72873A18EEDEA7053C12F8D6E4EEE067C1303');
INSERT INTO "secrets" VALUES('pictures',X'7E3A15E424697BBAD719CFBD5D87A729DA22394F03C79232CB3AD0C8C53ED384');
INSERT INTO "secrets" VALUES('questions',X'96DEA18CFC0244130F9B0B88CEBEFBA449A50C0AF13FA64A8FDBC1EE8EDF878D');
INSERT INTO "secrets" VALUES('lti',X'8C04CBC875D80B3B999AE51A7E4946EF651D1E512999A4675A3AF99E4A64D110');
CREATE TABLE spent_values (
	digest TEXT NOT NULL, 
	expires_ms INTEGER NOT NULL, 
	PRIMARY KEY (digest)
)
 STRICT

;
INSERT INTO "spent_values" VALUES('ed8bcf8c8c66d326bd2f5ea6800e4892ab9d1e64115d6ad687ca7f2a0a0005e4',1799077329084);
INSERT INTO "spent_values" VALUES('aae10b08e65db177a5f031d94b4c67c61bd7879a5409ff7d8321da3a880b1768',1799079729409);
INSERT INTO "spent_values" VALUES('b9ac48f4ae72d8dc8990d5f67229f54abb6426aa5515d84fab0776be787fc9c1',1799077329519);
INSERT INTO "spent_values" VALUES('ff5d3932c8bba74dbeecf83b2b7643021adb79fa04c1dfa98eea1ef122793dbc',1799077329541);
INSERT INTO "spent_values" VALUES('af89496c39794736380b1ba6839b4c8c9542480108f26f6baf5b2ce4cee961e1',1799077329613);
INSERT INTO "spent_values" VALUES('cd1c9bd0559831cd17366b87a376f4471f68c1b448b2bed2daf235e1ef32f060',1799077329673);
CREATE UNIQUE INDEX accounts_by_subject ON accounts (issuer, subject);
CREATE INDEX spent_by_expiry ON spent_values (expires_ms);
CREATE INDEX rooms_by_root ON rooms (root);
CREATE INDEX rooms_by_parent ON rooms (parent) WHERE parent IS NOT NULL;
CREATE INDEX rooms_by_class ON rooms (class_id) WHERE class_id IS NOT NULL;
CREATE INDEX classes_by_picture ON class_pictures (digest);
CREATE INDEX replays_by_class ON class_replays (class);
CREATE INDEX classes_by_account ON account_classes (account);
COMMIT;
