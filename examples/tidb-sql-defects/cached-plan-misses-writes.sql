-- Without the metadata lock, a cached plan of TiDB v8.5.3 can miss the writes of its own
-- transaction (issue 64351). A local soak meets this with the style `prepared` during MODIFY
-- COLUMN, as `statements.responses: DELETE/affected-rows`. A statement that was prepared inside a
-- stale read has the same defect in later transactions, even with the metadata lock. Further reads
-- bypass the plan cache in both situations.
SET GLOBAL tidb_enable_metadata_lock = OFF;
CREATE TABLE u (a INT);
PREPARE s FROM 'DELETE FROM u WHERE a = ?';
SET @a = 1;
BEGIN;
EXECUTE s USING @a;
INSERT INTO u VALUES (1);
EXECUTE s USING @a; -- deletes no row
