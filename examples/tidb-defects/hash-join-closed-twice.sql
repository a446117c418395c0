-- worker panic: join.HashJoinV2Exec.Close, on SELECT with a CTE and a join, under a quota of 3.5 KiB
-- TiDB v9.0.0-beta.2.pre-g9a5c8821c6: failed in 20 of 20 repetitions
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the typed error 8175 or 8176, and the session stays usable
-- Observed: encountered error: "close of closed channel"
-- The server's log has the panic, even if the client gets another error.
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t2 (id INT PRIMARY KEY CLUSTERED, skew BIGINT, note TEXT);
SET tidb_executor_concurrency = 2;
SET tidb_max_chunk_size = 128;
SET tidb_enable_parallel_apply = ON;
SET tidb_mem_quota_query = 3600;
SELECT (SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1, t.c2, t.c3))) FROM (WITH w AS (SELECT t.skew AS c0, t.note AS c1, t.id AS id FROM (SELECT * FROM t2 t WHERE t.id % 3 < o.d) t) SELECT t.c0 AS c0, t.c1 AS c1, u.c1 AS c2, u.c0 AS c3, t.id AS id FROM w t JOIN w u ON t.id = u.id + 1) t) AS c0 FROM digit o WHERE o.d < 4;
