INSERT INTO pending VALUES(3,'l0st',1,'note','a','{"command":"patch","fields":{"count":1}}','AQA',1,1798161401200,340,'safe',1,'AQEGbm9kZS0xAAU',0,1798161401300,0,'delete-wins: deleted','deleted concurrently',NULL,'NORMAL',0,0);
CREATE TABLE draft (seq INT, at INT, type TEXT, id TEXT, shown TEXT, PRIMARY KEY (type, id, seq));
INSERT INTO draft VALUES(3,1798161401200,'note','a','{"fields":{"count":1,"title":"secret"},"deleted":false}');
