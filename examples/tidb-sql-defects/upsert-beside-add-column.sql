-- On TiDB v8.5.3, the last statement turns the row (5, 1) into (7, 5) while ADD COLUMN is in the
-- state "write only" or "write reorganization". An open transaction on the table holds the job in a
-- state. The old row already has the hidden column, and the plan's offsets of b.id and b.val do not
-- allow for it (doDupRowUpdate). The cause is model-labelled.
CREATE TABLE t (id BIGINT PRIMARY KEY, val BIGINT NOT NULL);
INSERT INTO t VALUES (5, 1);
-- Meanwhile, in another session: ALTER TABLE t ADD COLUMN x INT NOT NULL DEFAULT 7;
INSERT INTO t (id, val) SELECT b.id, b.val FROM t b ON DUPLICATE KEY UPDATE t.id = b.id, t.val = b.val;
