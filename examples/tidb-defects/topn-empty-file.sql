-- worker panic: chunk.DataInDiskByChunks.GetChunk
-- TiDB v8.5.0: seen in 1 execution, and not repeated
-- Start the server with tmp-storage-quota = 700000 in its configuration file.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: executor panicked: "runtime error: index out of range [0] with length 0"
-- The server's log has the panic, even if the client gets another error.
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t1 SELECT i, i * 7919 % 6667, IF(i % 13, IF(i % 2, i % 5, i), NULL), IF(i % 13, i * 31 % 97, NULL), IF(i % 13, i * 37 % 9973 / 100, NULL), IF(i % 3, i * 13 % 8191 / 4, NULL), IF(i % 3, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 3, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 3, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 20000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t2 SELECT i, i * 7919 % 6667, IF(i % 13, IF(i % 2, i % 5, i), NULL), IF(i % 13, i * 31 % 97, NULL), IF(i % 13, i * 37 % 9973 / 100, NULL), IF(i % 3, i * 13 % 8191 / 4, NULL), IF(i % 3, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 3, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 3, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 5000;
ANALYZE TABLE t2;
SET tidb_max_chunk_size = 4096;
SET tidb_max_paging_size = 1024;
SET tidb_enable_parallel_apply = ON;
SET tidb_enable_pipelined_window_function = OFF;
SET tidb_merge_join_concurrency = 3;
SET tidb_index_join_batch_size = 1024;
SET tidb_index_lookup_size = 1024;
SET tidb_mem_quota_query = 719162;
SELECT t.c1 AS c0, t.c2 AS c1, t.c0 AS c2, t.id AS id FROM (SELECT t.raw AS c0, t.skew AS c1, t.note AS c2, t.id AS id FROM t1 t ORDER BY CONCAT(t.code, t.id % 1000), t.grade, t.id) t ORDER BY t.c0, t.c1 DESC, t.id LIMIT 2902;
SET tidb_mem_quota_query = DEFAULT;
