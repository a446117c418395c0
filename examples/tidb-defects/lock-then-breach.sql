-- session panic: session.session.SetMemoryFootprintChangeHook
-- TiDB v8.5.0: failed in 20 of 20 repetitions
-- Start the server with tmp-storage-quota = 156000 in its configuration file.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: the session panicked, and the server closed its connection: "[executor:8175]Your query has been cancelled due to exceeding the allowed memory limit for a single SQL query."
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t1 SELECT i, i * 7919 % 4001, IF(i % 3, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 13, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 12000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio DOUBLE, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label)) PARTITION BY HASH (id) PARTITIONS 4;
INSERT INTO t2 SELECT i, i * 7919 % 4001, IF(i % 3, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 13, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 13, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 3000;
ANALYZE TABLE t2;
SET tidb_executor_concurrency = 2;
SET tidb_max_paging_size = 128;
SET tidb_enable_pipelined_window_function = OFF;
SET tidb_streamagg_concurrency = 3;
SET tidb_index_join_batch_size = 1024;
PREPARE s FROM 'UPDATE t2 t JOIN (SELECT /*+ HASH_AGG() */ MIN(t.amount) AS c0, MIN(t.id) AS id FROM t1 t GROUP BY t.k) u ON t.id = u.id SET t.note = CONCAT(t.note, \'f\') WHERE t.id < 60';
BEGIN OPTIMISTIC;
SELECT COUNT(*) FROM (SELECT * FROM t2 t WHERE t.id < 600 FOR UPDATE) s;
UPDATE t2 t SET t.n = 2 WHERE t.id < 1500;
INSERT INTO t2 (id, k, note) VALUES (11999, 1, 'f');
SET tidb_mem_quota_query = 255764;
EXECUTE s;
SET tidb_mem_quota_query = DEFAULT;
SELECT @@tidb_current_ts;
ROLLBACK;
