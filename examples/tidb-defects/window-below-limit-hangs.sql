-- hang: executor.PipelinedWindowExec.Next, on SELECT with a window function and LIMIT
-- TiDB v8.5.3: the statement occupies one CPU until the server is restarted
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: three rows, as with tidb_enable_pipelined_window_function = OFF
-- Observed: the statement never ended, not even after KILL
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE t (id INT PRIMARY KEY, k INT);
INSERT INTO t SELECT i, i % 20 FROM (SELECT d0.d + 10 * d1.d AS i FROM digit d0, digit d1) s;
SET tidb_executor_concurrency = 1;
SET tidb_max_chunk_size = 32;
SELECT d, (SELECT SUM(r) FROM (SELECT CUME_DIST() OVER (PARTITION BY k ORDER BY id) r FROM t WHERE id > o.d LIMIT 10) w) s FROM digit o WHERE d < 3;
