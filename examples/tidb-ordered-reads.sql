-- Six defects of ordered reads in TiDB v8.5.3. Run it with: mysql --comments --force
-- The causes are model-labelled, from the source. A search found no public report of the first
-- defect, and the others were not searched.
SET max_execution_time = 2000;
CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT AS (-a), KEY (a), KEY (b));
CREATE TABLE u (id BIGINT UNSIGNED PRIMARY KEY);
CREATE TABLE v (id INT, s VARCHAR(4) COLLATE utf8mb4_general_ci, PRIMARY KEY (s, id) CLUSTERED);
CREATE TABLE p (id INT PRIMARY KEY, a INT, b INT, c INT, UNIQUE (c) GLOBAL, KEY (a, c), KEY (b, c))
  PARTITION BY HASH (id) PARTITIONS 2;
INSERT INTO t (id, a) VALUES (1, 1), (3, 3), (5, 5);
INSERT INTO v VALUES (1, 'a');

BEGIN;
INSERT INTO t (id, a) VALUES (2, 2);
INSERT INTO u VALUES (1), (18446744073709551615);
INSERT INTO v VALUES (2, 'B');
INSERT INTO p VALUES (1, 1, 1, 1);
-- Runs until its time limit; with other data it repeats rows or returns them in the wrong order.
-- buildMemIndexReader reverses the ranges in place, while the coprocessor request uses them.
SELECT a FROM t FORCE INDEX (a) WHERE a IN (1, 2, 3, 5) ORDER BY a DESC;
-- Returns -2 before -5: UnionScanExec compares rows before it computes the virtual column.
SELECT * FROM t FORCE INDEX (b) ORDER BY b;
-- Returns 1 first: buildMemTableReader reverses the two halves of the unsigned range, which are
-- already in descending order.
SELECT id FROM u ORDER BY id DESC;
-- Returns 'B' before 'a': CommonHandleCols.Compare chooses the collation by the column's position
-- in the key instead of the row.
SELECT s FROM v ORDER BY s;
-- Returns the row of partition p1: memIndexReader.getMemRows lacks the partition filter.
SELECT c FROM p PARTITION (p0) FORCE INDEX (c) ORDER BY c;
ROLLBACK;

-- Fails with error 1105, "Can't find column _tidb_rowid": the planner substitutes a row id for the
-- pruned key (setIndexMergeTableScanHandleCols).
SELECT /*+ USE_INDEX_MERGE(p, a, b) */ c FROM p WHERE a = 1 OR b = 1 ORDER BY c;
