-- wrong result: missing rows in HashAgg
-- TiDB v8.5.0: failed in 19 of 20 repetitions
-- Wavetank has changed no setting of the server for it, besides those in the script.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: the same result as with ample memory, or an error
-- Observed: the statement returned a different result: 0 rows instead of 9,720 rows
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio FLOAT, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t1 SELECT i, i * 7919 % 6001, IF(i % 7, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 3, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 3, JSON_OBJECT('v', i % 9001), NULL), IF(i % 3, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 12000;
ANALYZE TABLE t1;
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, k INT, skew BIGINT, n TINYINT, amount DECIMAL(20,2), ratio FLOAT, label VARCHAR(40), code CHAR(8) COLLATE utf8mb4_general_ci, note TEXT, raw VARBINARY(16), seen DATETIME(3), due DATE, took TIME, doc JSON, grade ENUM('a','b','c'), KEY k (k), KEY skew (skew), KEY label (label));
INSERT INTO t2 SELECT i, i * 7919 % 6001, IF(i % 7, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL), IF(i % 3, i * 13 % 8191 / 4, NULL), IF(i % 13, MD5(i DIV 2), NULL), LEFT(MD5(i), i % 6), REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200)), IF(i % 7, LEFT(MD5(-i), 9), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL), '2000-01-01' + INTERVAL i % 7001 DAY, IF(i % 7, SEC_TO_TIME(i % 12007), NULL), IF(i % 3, JSON_OBJECT('v', i % 9001), NULL), IF(i % 3, 1 + i % 3, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s WHERE i < 3000;
ANALYZE TABLE t2;
SET tidb_executor_concurrency = 3;
SET tidb_max_chunk_size = 32;
SET tidb_max_paging_size = 128;
SET tidb_enable_rate_limit_action = ON;
SET tidb_hash_join_version = 'optimized';
PREPARE s FROM 'SELECT /*+ HASH_AGG() */ t.amount AS c0, FLOOR(STDDEV_POP(t.n) + 0.31830989) AS c1, COUNT(t.code) AS c2, MAX(t.note) AS c3, MIN(t.id) AS id FROM t1 t GROUP BY t.skew, t.amount';
BEGIN PESSIMISTIC;
UPDATE t2 t SET t.n = 2 WHERE t.id < 600;
SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1, t.c2, t.c3))) AS c0, COUNT(*) AS id FROM (SELECT t.k AS c0, t.n AS c1, t.label AS c2, t.note AS c3, t.id AS id FROM t2 t) t;
EXECUTE s;
SELECT FOUND_ROWS() AS expected_rows;
SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1, t.c2, t.c3))) AS c0, COUNT(*) AS id FROM (SELECT t.k AS c0, t.n AS c1, t.label AS c2, t.note AS c3, t.id AS id FROM t2 t) t;
ROLLBACK;
BEGIN PESSIMISTIC;
UPDATE t2 t SET t.n = 2 WHERE t.id < 600;
SET tidb_mem_quota_query = 3436854;
EXECUTE s;
SET tidb_mem_quota_query = DEFAULT;
SELECT FOUND_ROWS() AS observed_rows;
SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1, t.c2, t.c3))) AS c0, COUNT(*) AS id FROM (SELECT t.k AS c0, t.n AS c1, t.label AS c2, t.note AS c3, t.id AS id FROM t2 t) t;
ROLLBACK;
