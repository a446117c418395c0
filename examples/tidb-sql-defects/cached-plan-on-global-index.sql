-- On TiDB v8.5.3, a cached plan that scans a global index loses rows. It keeps a filter on the
-- partitions of its first parameters (addSelectionConditionForGlobalIndex), with or without
-- PREPARE. Further reads that may use such an index bypass the plan cache. No public report was
-- found. The cause is model-labelled.
CREATE TABLE w (id INT, val INT, UNIQUE g (val, id) GLOBAL) PARTITION BY HASH (id) PARTITIONS 2;
INSERT INTO w VALUES (1, 0), (2, 0);
PREPARE s FROM 'SELECT * FROM w FORCE INDEX (g) WHERE id = ?';
SET @a = 1, @b = 2;
EXECUTE s USING @a;
EXECUTE s USING @b; -- returns no row
