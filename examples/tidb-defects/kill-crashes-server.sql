-- dead server: session.session.SetMemoryFootprintChangeHook
-- TiDB v8.5.0: failed in 0 of 20 repetitions
-- Wavetank has changed no setting of the server for it, besides those in the script.
-- SQL alone does not repeat it: send KILL QUERY from another connection 10 ms after the statement under the quota begins.
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: the server died: panic: [executor:1317]Query execution was interrupted; exit code 2
SET GLOBAL tidb_enable_tmp_storage_on_oom = OFF;
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label)) PARTITION BY HASH (id) PARTITIONS 4;
INSERT INTO t1 SELECT i, i * 7919 % 6667, IF(i % 13, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 7, i * 37 % 9973 / 100, NULL), IF(i % 13, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 7, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 20000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label)) PARTITION BY HASH (id) PARTITIONS 4;
INSERT INTO t2 SELECT i, i * 7919 % 6667, IF(i % 13, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 7, i * 37 % 9973 / 100, NULL), IF(i % 13, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 7, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 5000;
ANALYZE TABLE t2;
SET tidb_executor_concurrency = 2;
SET tidb_max_paging_size = 50000;
SET tidb_enable_lazy_cursor_fetch = ON;
BEGIN PESSIMISTIC;
SET tidb_mem_quota_query = 1;
SELECT note FROM t2 WHERE id < 9;
SET tidb_mem_quota_query = 1073741824;
SET tidb_mem_quota_query = 334546;
SELECT t.doc AS c0, t.label AS c1, t.note AS c2, t.id AS id FROM t2 t WHERE t.id < 1000 FOR UPDATE;
SET tidb_mem_quota_query = DEFAULT;
ROLLBACK;
SET GLOBAL tidb_enable_tmp_storage_on_oom = DEFAULT;
