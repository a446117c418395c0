-- worker panic: unionexec.UnionExec.Close, on SELECT with GROUP BY, under a quota of 6.4 KiB
-- TiDB v9.0.0-beta.2.pre-g9a5c8821c6: failed in 20 of 20 repetitions
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the typed error 8175 or 8176, and the session stays usable
-- Observed: encountered error: "close of closed channel"
-- The server's log has the panic, even if the client gets another error.
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t2 (id INT PRIMARY KEY, k INT, amount DECIMAL(20,2), ratio DOUBLE) PARTITION BY HASH (id) PARTITIONS 4;
SET tidb_executor_concurrency = 2;
SET tidb_partition_prune_mode = 'static';
SET tidb_mem_quota_query = 6600;
SELECT (SELECT SUM(CRC32(CONCAT_WS(',', t.id, t.c0, t.c1))) FROM (SELECT SUM(t.amount) AS c0, BIT_XOR(t.k) AS c1, MIN(t.id) AS id FROM (SELECT * FROM t2 t WHERE t.id % 5 <> o.d) t GROUP BY t.ratio) t) AS c0 FROM digit o WHERE o.d < 3;
