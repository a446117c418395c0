import fc from 'fast-check';
import { expect, test } from 'vitest';
import { kindOf, type StatementKind } from './kind.ts';
import { lexemesOf } from './lexer.ts';
import { nondeterminismOf } from './nondeterminism.ts';
import { statementsOf } from './statements.ts';
import { tablesOf } from './tables.ts';
import { codeTokensOf, quotedName, quotedString } from './tokens.ts';
import { sqlOfTranscript } from './transcript.ts';

/** `S` stands for a string, `T` for the table and `N` for another name. A comment may replace each space. */
const STATEMENTS: readonly (readonly [text: string, kind: StatementKind, isOpen?: true])[] = [
  ['select N from T where N <> S order by N', 'read'],
  ['( select N from T ) union select S', 'read'],
  ['select extract( day from N ) from T limit 1', 'read', true],
  ['select /*+ HASH_AGG() */ group_concat( N ) from T', 'read', true],
  ['with c as ( select S ) delete from T where N in ( select * from c )', 'write'],
  ['insert into T ( N ) values ( S ) on duplicate key update N = S', 'write'],
  ['batch on N limit 9 delete from T', 'write', true],
  ['explain analyze update T set N = S', 'write'],
  ['explain select S from T', 'description'],
  ['create table if not exists T ( N text comment S )', 'schema'],
  ['/*!40000 alter table T add N int */', 'schema'],
  ['/*!40014 set @a = S */', 'session'],
  ['rollback to N', 'savepoint'],
  ['start transaction', 'begin'],
  ['create user S identified by S', 'account'],
];

const WORDS = [
  ...["'", '"', '`', '\\', ';', ';\n', '\n', '-- ', '#', '/*', '*/', '/*!40014 ', '\\G', '```\n'],
  ...['limit 1', 'rand()', 'delete from u', 'DELIMITER //\n', 'mysql> ', '| a |', 'mysql -p', 'é'],
];
const TEXT = fc.array(fc.constantFrom(...WORDS), { maxLength: 4 }).map((words) => words.join(''));
const GAP = fc.oneof(
  fc.constantFrom(' ', '\n', '\t'),
  TEXT.map((text) => ` /* ${text.replaceAll('/', '')} */ `),
  TEXT.map((text) => ` -- ${text.replaceAll('\n', '')}\n`),
);

/** `fc.gen` caches an arbitrary for each function, so a new function for each draw would leak. */
const anyText = () => TEXT;
const anyGap = () => GAP;

const STATEMENT = fc
  .tuple(fc.constantFrom(...STATEMENTS), fc.gen())
  .map(([[template, kind, isOpen = false], draw]) => {
    const table = `t${draw(anyText)}`;
    const spelt = (word: string): string => {
      if (word === 'S') return quotedString(draw(anyText));
      if (word === 'T') return quotedName(table);
      if (word === 'N') return quotedName(`n${draw(anyText)}`);
      return draw(fc.boolean) ? word.toUpperCase() : word;
    };
    const words = template.replace(' HASH_AGG() ', 'HASH_AGG()').split(' ');
    const text = words.map((word) => draw(anyGap) + spelt(word)).join('');
    return {
      text,
      expected: { kind, isOpen, tables: words.includes('T') ? [table.toLowerCase()] : [] },
    };
  });

test('no string, name, comment or letter case changes how statements are split or classified', () => {
  fc.assert(
    fc.property(fc.array(STATEMENT, { maxLength: 5 }), (statements) => {
      const file = statements.map(({ text }) => `${text};`).join('');
      const read = statementsOf(sqlOfTranscript(file, { add() {} })).map(({ sql }) => {
        const tokens = codeTokensOf(sql);
        const isOpen = nondeterminismOf(tokens, [], {}).constructs.length > 0;
        return { kind: kindOf(sql), isOpen, tables: tablesOf(tokens) };
      });
      expect(read).toEqual(statements.map(({ expected }) => expected));
    }),
    { numRuns: 2000 },
  );
});

test.each([
  ['a name', '`t*/`'],
  ['a string', "'*/'"],
  ['a comment', '/* c */'],
])('%s in a versioned comment of several lines does not close it', (_, inner) => {
  const file = `/*!40000 select\n${inner},\n'\n\`\`\`\n| a |\nmysql> ' */;`;
  expect(sqlOfTranscript(file, { add() {} })).toBe(file);
  const withOperator = `/*!40000 select\n${inner}\n| 1 */;`;
  expect(sqlOfTranscript(withOperator, { add() {} })).toBe(withOperator);
});

test('the lexer keeps every character of any text', () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(TEXT, fc.string())), (parts) => {
      expect(lexemesOf(parts.join('')).join('')).toBe(parts.join(''));
    }),
  );
});

test('a string of a dump may have millions of escapes', () => {
  const text = `INSERT INTO t VALUES ('${"\\'".repeat(4_000_000)}'); SELECT 1`;
  expect(statementsOf(text).map(({ sql }) => kindOf(sql))).toEqual(['write', 'read']);
});
