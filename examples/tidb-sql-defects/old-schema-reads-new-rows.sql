-- Without the metadata lock, a transaction of TiDB v8.5.3 keeps its schema after a change has
-- ended, although locking reads and READ COMMITTED see newer rows. After MODIFY COLUMN they return
-- NULL or fail, and after a change of partitions they read the old ones. In that situation, further
-- reads use only the transaction's snapshot. No public report was searched for.
SET GLOBAL tidb_enable_metadata_lock = OFF;
CREATE TABLE z (id INT PRIMARY KEY, val BIGINT NOT NULL);
INSERT INTO z VALUES (1, 1);
SET transaction_isolation = 'READ-COMMITTED';
BEGIN;
SELECT * FROM z;
-- Meanwhile, in another session: ALTER TABLE z MODIFY val DECIMAL(30) NOT NULL; UPDATE z SET val = 6;
SELECT * FROM z; -- returns (1, NULL)
