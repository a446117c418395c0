-- session panic: chunk.DataInDiskByRows.Add
-- TiDB v8.5.0: failed in 20 of 20 repetitions
-- Start the server with tmp-storage-quota = 156000 in its configuration file.
-- SQL alone does not repeat it: read the result through a cursor (COM_STMT_FETCH).
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: the session panicked, and the server closed its connection: "Out Of Quota For Local Temporary Space!"
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t1 SELECT i, i * 7919 % 4001, IF(i % 3, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 13, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 12000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label)) PARTITION BY HASH (id) PARTITIONS 4;
INSERT INTO t2 SELECT i, i * 7919 % 4001, IF(i % 3, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 13, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 3000;
ANALYZE TABLE t2;
SET tidb_executor_concurrency = 2;
SET tidb_max_chunk_size = 128;
SET tidb_max_paging_size = 128;
SET tidb_hash_join_version = 'optimized';
SET tidb_enable_parallel_apply = ON;
SET tidb_merge_join_concurrency = 3;
PREPARE s FROM 'SELECT t.note AS c0, t.id AS id FROM t1 t ORDER BY CONCAT(t.label, t.id % 1000), t.id';
SET tidb_mem_quota_query = 179577;
EXECUTE s;
SET tidb_mem_quota_query = DEFAULT;
SELECT @@tidb_current_ts;
