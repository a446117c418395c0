-- worker panic: aggregate.StreamAggExec.Close, on SELECT with GROUP BY, under a quota of 2 bytes
-- TiDB v9.0.0-beta.2.pre-g9a5c8821c6: failed in 20 of 20 repetitions
-- Reported before: https://github.com/pingcap/tidb/issues/37932 (for the older hash join)
-- Run it on an empty database: mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql
-- Expected: a result or the error of a cancelled query, and the session stays usable
-- Observed: encountered error: "close of closed channel"
-- The server's log has the panic, even if the client gets another error.
create table reading (id int primary key, sensor int);
SET tidb_streamagg_concurrency = 3;
SET tidb_mem_quota_query = 2;
select /*+ stream_agg() */ min(id) from reading group by sensor;
