-- With the metadata lock, a transaction of TiDB v8.5.3 can read an incomplete index. It must begin
-- during ADD INDEX, and first use the table after the job has ended.
-- tryLockMDLAndUpdateSchemaIfNecessary hides the indexes that the transaction's schema lacks, but
-- not those that were still being built. A run sees a missed write (`history.timestamps.read`). No
-- public report was found. A, B and C are three sessions. The cause is model-labelled.
CREATE TABLE v (a INT);
INSERT INTO v VALUES (1);
/* A */ BEGIN; SELECT * FROM v;
/* B */ ALTER TABLE v ADD INDEX i (a); -- waits for A
/* C */ BEGIN;
/* A */ COMMIT; -- B ends
/* C */ SELECT COUNT(*) FROM v WHERE a = 1; -- 0
