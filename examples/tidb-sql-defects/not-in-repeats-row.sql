-- The NULL-aware anti join of TiDB v8.5.3 returns an outer row that fails its filter, and then
-- probes with it as well (join2Chunk). So this query returns its one row twice. The cause is
-- model-labelled.
CREATE TABLE t (a INT);
INSERT INTO t VALUES (1);
SELECT * FROM t WHERE a NOT IN (SELECT u.a + 1 FROM t u WHERE t.a > 5);
