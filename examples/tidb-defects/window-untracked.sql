-- excess memory: untracked in Window
-- TiDB v8.5.0: failed in 8 of 10 repetitions
-- Wavetank has changed no setting of the server for it, besides those in the script.
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: the memory that a statement holds counts against its quota
-- Observed: the statement held at least 97.8 MiB, of which it tracked 2.6 MiB
-- Meanwhile, open /debug/pprof/heap?gc=1&debug=1 on the status port.
create table digit (d int primary key);
insert into digit values (0),(1),(2),(3),(4),(5),(6),(7),(8),(9),(10),(11),(12),(13),(14),(15),(16),(17),(18),(19),(20),(21),(22),(23),(24),(25),(26),(27),(28),(29);
create table parcel (id int primary key, route int, label varchar(40), note varchar(300), key (route));
insert into parcel select i, i * 7919 % 10001, if(i % 13, md5(i div 2), null), repeat(md5(i), 1 + i % 8)
  from (select a.d + 30 * b.d + 900 * c.d as i from digit a, digit b, digit c) n where i < 20000;
analyze table parcel all columns;
SET tidb_executor_concurrency=1;
SET tidb_mem_quota_query = 4194304;
select sum(length(body) + total) from (select body, count(*) over () as total from (select concat(note, d) as body from parcel, digit) p) w;
SET tidb_mem_quota_query = DEFAULT;
