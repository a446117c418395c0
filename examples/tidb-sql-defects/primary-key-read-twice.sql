-- In a nonclustered table of TiDB v8.5.3, a pessimistic transaction can read one primary key twice.
-- REPLACE gives the row a new hidden row id, and the transaction's write hides only that one from
-- its snapshot (UnionScanExec). No stored data is wrong. For the same reason, a point get by a
-- unique index can return a row that does not match it, so further reads look up a written row only
-- by its new value. No public report was searched for. The cause is model-labelled.
CREATE TABLE v (id INT PRIMARY KEY NONCLUSTERED, val INT, UNIQUE (val, id));
INSERT INTO v VALUES (1, 10), (2, 10);
BEGIN PESSIMISTIC;
-- Meanwhile, in another session: REPLACE INTO v VALUES (1, 11); UPDATE v SET val = 11 WHERE id = 2;
UPDATE v SET val = 12;
SELECT * FROM v; -- returns (1, 10) beside (1, 12)
SELECT * FROM v WHERE val = 10 AND id = 2; -- returns (2, 12)
