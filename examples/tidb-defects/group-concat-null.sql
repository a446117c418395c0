-- worker panic: serialization.SerializeBytesBuffer
-- TiDB v8.5.0: seen in 2 executions, and not repeated
-- Wavetank has changed no setting of the server for it, besides those in the script.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: parallel hash aggregation panicked: "runtime error: invalid memory address or nil pointer dereference"
-- The server's log has the panic, even if the client gets another error.
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio FLOAT, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t1 SELECT i, i * 7919 % 4001, IF(i % 7, IF(i % 2, i % 5, i), NULL), IF(i % 3, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 7, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 13, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 12000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio FLOAT, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t2 SELECT i, i * 7919 % 4001, IF(i % 7, IF(i % 2, i % 5, i), NULL), IF(i % 3, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 7, i * 13 % 8191 / 4, NULL), IF(i % 7, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 13, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 13, JSON_OBJECT('v', i % 9001), NULL), IF(i % 7, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 3000;
ANALYZE TABLE t2;
SET group_concat_max_len = 1073741824;
SET tidb_executor_concurrency = 16;
SET tidb_max_chunk_size = 4096;
SET tidb_max_paging_size = 50000;
SET tidb_enable_rate_limit_action = ON;
SET tidb_mem_quota_query = 2516917;
SELECT /*+ HASH_AGG() */ t.id % 12000 AS c0, MD5(JSON_OBJECTAGG(t.id, t.skew)) AS c1, LENGTH(GROUP_CONCAT(t.k)) AS c2, MIN(t.id) AS id FROM t1 t GROUP BY t.took, t.id % 12000 HAVING COUNT(*) < 3;
SET tidb_mem_quota_query = DEFAULT;
