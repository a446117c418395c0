-- session panic: session.appendNewJob, on BATCH with LIMIT, under a quota of 1 byte
-- TiDB v8.5.3: failed in 20 of 20 repetitions
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: the session panicked, and the server closed its connection: "[executor:8175]Your query has been cancelled due to exceeding the allowed memory limit for a single SQL query."
CREATE DATABASE `executor__delete`;
USE `executor__delete`;
SET tidb_init_chunk_size = 1;
create table parent (a int primary key);
insert into parent values (1), (2);
USE `executor__delete`;
SET tidb_mem_quota_query = 1;
batch on `a` limit 1000 delete from parent where a = 1;
SET tidb_mem_quota_query = DEFAULT;
SELECT @@tidb_current_ts;
