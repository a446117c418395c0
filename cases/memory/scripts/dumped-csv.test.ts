import { expect, test } from 'vitest';
import { dumpedTableOf, piecesOfCsv } from './dumped-csv.ts';
import { REASONS } from './left-out.ts';

function read(text: string) {
  return piecesOfCsv(text, 't', new Set(['id', 'note']));
}

test('the name of a file gives its table', () => {
  expect(dumpedTableOf('dump/shop.a%2Eb.0000000010000.csv.gz')).toBe('a.b');
  expect(dumpedTableOf('v1.2/items.csv')).toBeUndefined();
});

test.each([
  [String.raw`\N`, 'NULL'],
  [String.raw`"\\N"`, String.raw`'\\N'`],
  ['""', "''"],
  ['"NULL"', "'NULL'"],
  ['-1.5e+20', "'-1.5e+20'"],
  [String.raw`"a,\"b\"\r\n\0\\"`, String.raw`'a,\"b\"\r\n\0\\'`],
  ['"say ""no""\nnow"', `'say "no"\nnow'`],
  [`"x'); DROP TABLE t; --"`, "'x''); DROP TABLE t; --'"],
])('the field %s has the value %s', (field, literal) => {
  expect(read(`"note ","ID"\n${field},1\n`)).toEqual([
    { line: 2, sql: `INSERT INTO \`t\` (\`note\`, \`ID\`) VALUES (${literal},'1')` },
  ]);
});

test('a file without a header keeps its first row', () => {
  expect(read('"a","b"\n\n"c","d"')[0]?.sql).toBe("INSERT INTO `t` VALUES ('a','b'),('c','d')");
});

test('a long file becomes several statements, which have all its rows', () => {
  const pieces = read(`"id"\n${'7\n'.repeat(2500)}`);
  expect(pieces.map(({ line, sql }) => [line, sql.split('7').length - 1])).toEqual([
    [2, 1000],
    [1002, 1000],
    [2002, 500],
  ]);
});

test.each([
  ['"id";"note"\n1;"a"', 1, REASONS.csv],
  ['"id","note"\n1,', 2, REASONS.csv],
  ['"id","note"\n1,NULL', 2, REASONS.csv],
  ['"id","note"\n1,"cut', 2, REASONS.csv],
  ['"id","note"\n1,"C:\\data"', 2, REASONS.csv],
  ['"id","note"\n1,"C:\\new"\n2,"a ""b"""', 3, REASONS.csv],
  ['"id","note"\n1,"a\nb"\n2', 4, REASONS.fields],
  ['"id","notes"\n1,"a"', 1, REASONS.header],
])('%j is left out whole, because of line %d', (text, line, reason) => {
  expect(read(text)).toMatchObject([{ line, reason }]);
});
