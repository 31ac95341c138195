INSERT INTO meta VALUES('history','AQA~x');
INSERT INTO meta VALUES('user','ada');
INSERT INTO meta VALUES('commandLimit','262144');
INSERT INTO meta VALUES('needsScrub','1');
