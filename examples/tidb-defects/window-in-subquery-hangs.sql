-- hang: executor.ShuffleExec.Next, on SELECT with a window function and ORDER BY
-- TiDB v9.0.0-beta.2.pre-g9a5c8821c6: failed in 10 of 10 repetitions
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result, a cancellation, or an end after KILL
-- Observed: the statement never ended: all its goroutines stayed blocked after KILL (connection 2097436)
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t1 (id INT PRIMARY KEY NONCLUSTERED, k INT, amount DECIMAL(20,2), label VARCHAR(40), seen DATETIME(3));
INSERT INTO t1 SELECT i, i * 7919 % 10001, IF(i % 7, i * 37 % 9973 / 100, NULL), IF(i % 13, MD5(i DIV 2), NULL), IF(i % 3, '2024-01-01' + INTERVAL i * 7 % 15013 MINUTE, NULL) FROM (SELECT 1 * d0.d + 10 * d1.d + 100 * d2.d + 1000 * d3.d AS i FROM digit d0, digit d1, digit d2, digit d3) s;
ANALYZE TABLE t1;
SET tidb_executor_concurrency = 16;
SET tidb_max_paging_size = 128;
SET tidb_hash_join_version = 'legacy';
SET tidb_enable_parallel_apply = ON;
SET tidb_enable_pipelined_window_function = OFF;
SET tidb_merge_join_concurrency = 3;
SET tidb_streamagg_concurrency = 3;
SET tidb_partition_prune_mode = 'static';
SET tidb_opt_agg_push_down = ON;
SELECT (SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1, t.c2))) FROM (SELECT t.c0 AS c0, t.c1 AS c1, t.c2 AS c2, t.id AS id FROM (SELECT ROW_NUMBER() OVER (PARTITION BY CONCAT(t.label, t.id % 1000) ORDER BY t.amount DESC, t.id) AS c0, t.seen AS c1, t.k AS c2, t.id AS id FROM (SELECT * FROM t1 t WHERE t.id % 3 < o.d) t) t WHERE t.c0 <= 1000) t) AS c0, o.d AS id FROM digit o WHERE o.d < 4;
