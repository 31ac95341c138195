-- Format 1 of SqliteStore, as release 4 writes it. Never change this file.
CREATE TABLE converge_head (format INTEGER PRIMARY KEY, value TEXT NOT NULL);
INSERT INTO converge_head VALUES (1, '{"device":"phone","owner":"ada","revision":4,"seq":2,"progress":{"areas":[{"filter":{"type":"job","prefix":"north/"},"listings":1}],"lastSync":0},"term":"qf1vxrxo7"}');
CREATE TABLE converge_queue (key INTEGER PRIMARY KEY, value TEXT NOT NULL);
INSERT INTO converge_queue VALUES (1, '{"type":"job","id":"a","seen":"AQEGbm9kZS0xAAE","version":1,"name":"bj6ojwtxc.1","command":{"command":"patch","fields":{"title":"größer"}},"seq":1,"status":"pending","at":1798643664179,"steady":961,"tried":0,"tries":0,"lastTry":0,"notBefore":0}');
INSERT INTO converge_queue VALUES (2, '{"type":"job","id":"a","seen":"AQEGbm9kZS0xAAE","version":1,"name":"bj6ojwtxc.2","command":{"command":"edit","edits":[{"op":"push","path":["photos"],"value":{"id":"4d39593b-02fb-49e0-b517-617e42409b29","$file":"55c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8","size":5,"type":"image/png"}}]},"seq":2,"status":"pending","at":1798643664220,"steady":1002,"tried":0,"tries":0,"lastTry":0,"notBefore":0}');
CREATE TABLE converge_states (key TEXT PRIMARY KEY, value TEXT NOT NULL);
INSERT INTO converge_states VALUES ('job|a', '{"type":"job","id":"a","seen":"AQEGbm9kZS0xAAE","time":1,"isNamed":true,"state":{"fields":{"serial":"\u0001i1180591620717411303424","note":"\u0001s\u0001"},"deleted":false}}');
CREATE TABLE converge_files (key TEXT PRIMARY KEY, value TEXT NOT NULL, content TEXT);
INSERT INTO converge_files VALUES ('job|a\u000055c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8', '{"type":"job","id":"a","hash":"55c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8","blob":{"size":5},"isUnsent":true,"used":1798643664219}', '55c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8');
CREATE TABLE converge_pieces (hash TEXT NOT NULL, number INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (hash, number));
INSERT INTO converge_pieces VALUES ('55c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8', 0, X'70686f746f');
CREATE INDEX converge_contents ON converge_files (content);
