-- A report over 20,000 visits.
SET @rows = 20000;
CREATE TABLE digit (d INT PRIMARY KEY);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE visit (id INT PRIMARY KEY, device CHAR(32) NOT NULL, seconds INT NOT NULL);
INSERT INTO visit
  SELECT id, MD5(id), id % 600
  FROM (SELECT a.d + 10 * b.d + 100 * c.d + 1000 * d.d + 10000 * e.d AS id
        FROM digit a, digit b, digit c, digit d, digit e WHERE e.d * 10000 < @rows) ids;
ANALYZE TABLE visit;

SELECT device, seconds FROM visit ORDER BY device;
