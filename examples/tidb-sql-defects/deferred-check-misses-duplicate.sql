-- This transaction should fail with error 1062. On TiDB v8.5.3 with TiKV v8.5.5, its COMMIT fails
-- with error 8141, "assertion failed". With tidb_txn_assertion_level = OFF it commits both rows,
-- and ADMIN CHECK TABLE then fails. The INSERT leaves its check to the prewrite, but for a key that
-- is already locked, client-go's buildPrewriteRequest asks only for a check of the lock. No public
-- report was found. The cause is model-labelled.
SET tidb_constraint_check_in_place_pessimistic = OFF;
CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE);
INSERT INTO t VALUES (1, 3);
BEGIN PESSIMISTIC;
SELECT * FROM t WHERE code = 3 FOR UPDATE;
INSERT INTO t VALUES (2, 3);
COMMIT;
