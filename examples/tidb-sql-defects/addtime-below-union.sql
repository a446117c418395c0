-- On TiDB v8.5.3 and master, ADDTIME of two datetimes is NULL, but has a value in a condition that
-- is pushed below a UNION ALL. So the first query returns no row, and the second returns one. No
-- public report was found.
CREATE TABLE t (id INT, a DATETIME, b DATETIME);
INSERT INTO t VALUES (7, '2000-01-01 00:00:01', '2024-12-30 00:00:00');
SELECT id FROM t WHERE id >= SECOND(ADDTIME(a, b));
SELECT id FROM (SELECT * FROM t WHERE id > 1 UNION ALL SELECT * FROM t WHERE id <= 1) x WHERE id >= SECOND(ADDTIME(a, b));
