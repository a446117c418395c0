-- wrong result: missing rows in HashAgg
-- TiDB v8.5.0: failed in 20 of 20 repetitions
-- Wavetank has changed no setting of the server for it, besides those in the script.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: the same result as with ample memory, or an error
-- Observed: the statement returned a different result: 0 rows instead of 6 rows
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, skew BIGINT, n TINYINT, amount DECIMAL(20,2), KEY skew (skew));
INSERT INTO t1 SELECT i, IF(i % 7, IF(i % 2, i % 5, i), NULL), IF(i % 7, i * 31 % 97, NULL), IF(i % 3, i * 37 % 9973 / 100, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d + 10000 * d4.d AS i FROM digit d0, digit d1, digit d2, digit d3, digit d4) s WHERE i < 6;
SET tidb_max_chunk_size = 32;
SELECT FLOOR(STDDEV_POP(t.n) + 0.31830989) AS c1 FROM t1 t GROUP BY t.skew, t.amount;
SELECT FOUND_ROWS() AS expected_rows;
SET tidb_mem_quota_query = 35457;
SELECT FLOOR(STDDEV_POP(t.n) + 0.31830989) AS c1 FROM t1 t GROUP BY t.skew, t.amount;
SET tidb_mem_quota_query = DEFAULT;
SELECT FOUND_ROWS() AS observed_rows;
