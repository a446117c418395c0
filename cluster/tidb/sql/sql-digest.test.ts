import { expect, test } from 'vitest';
import type { ProfileName } from '../../shared/profiles.ts';
import { normalizedSql, sqlDigest } from './sql-digest.ts';

/** The first two are from TiDB's memory control documentation, the others from real servers. */
test.each([
  [
    'desc analyze select * from t t1 join t t2 on t1.a=t2.a order by t1.a',
    '146b3d812852663a20635fbcf02be01688f52c8d433dafec0d496a14f0b59df6',
  ],
  [
    'desc analyze select * from t t1 join t t2 on t1.a=t2.a order by t2.a',
    'a46176e39847c128268109d3b6f23ff6dff28a5316d66851f0a1e008df74dc16',
  ],
  [
    'select * from t t1 join t t2 join t t3 order by t1.a',
    '87a96b1370d37e44448b2ab406de5f79381084f6b0b841631886430ba236e74e',
  ],
  [
    'select * from information_schema.cluster_processlist',
    'b1e38e59fbbc3e2b35546db5c8053040db989a497ac6cd71ff8dd4394395701a',
  ],
  ['SELECT 2', 'e1c71d1661ae46e09b7aaec1c390957f0d6260410df4e4bc71b9c8d681021471'],
])('%s has the digest that TiDB gives it', (sql, digest) => {
  expect(sqlDigest(sql, 'v6.5.0')).toBe(digest);
});

test.each([
  [
    "SELECT a FROM T WHERE b = -5 AND c IN ('x', 'y')",
    'select `a` from `t` where `b` = ? and `c` in ( ... )',
  ],
  ['select count(*), `Count` from t.index', 'select count ( ? ) , `count` from `t` . `index`'],
  ['select a - 1, +2 from t order by 1, 2', 'select `a` - ... from `t` order by 1 , 2'],
  ['select /*+ HASH_AGG() */ a from t use index (b) /* why */', 'select `a` from `t`'],
  ["set @X = _utf8mb4'a', @@global.y = null", 'set @x = (_charset) ? , @@global.y = ?'],
  ['select * from a straight_join b where c is null', 'select * from `a` join `b` where `c` is ?'],
])('%s is normalized to %s', (sql, normal) => {
  expect(normalizedSql(sql, 'v6.5.0')).toBe(normal);
});

test('v8 merges lists of values, and later versions have more keywords', () => {
  const sql = 'insert into t (secondary) values (1, 2), (3, 4);';
  const of = (profile: ProfileName) => normalizedSql(sql, profile);
  expect(of('v6.5.0')).toBe('insert into `t` ( `secondary` ) values ( ... ) , ( ... ) ;');
  expect(of('v8.5.0')).toBe('insert into `t` ( secondary ) values ( ... )');
});
