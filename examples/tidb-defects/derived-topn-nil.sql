-- worker panic: logicalop.LogicalSelection.windowIsTopN, on SELECT with a window function and ORDER BY
-- TiDB v9.0.0-beta.2.pre-g9a5c8821c6: failed in 20 of 20 repetitions
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: compile SQL failed: "runtime error: invalid memory address or nil pointer dereference"
-- The server's log has the panic, even if the client gets another error.
CREATE TABLE t1 (id INT PRIMARY KEY, k INT, n TINYINT, ratio DOUBLE);
SET tidb_enable_pipelined_window_function = OFF;
SET tidb_opt_derive_topn = ON;
SELECT t.id AS id FROM (SELECT ROW_NUMBER() OVER (PARTITION BY t.n ORDER BY t.ratio DESC, t.k DESC, t.id) AS c0, t.id AS id FROM (SELECT * FROM t1 t) t) t WHERE t.c0 <= 1000;
