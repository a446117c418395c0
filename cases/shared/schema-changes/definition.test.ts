import { expect, test } from 'vitest';
import { integersIn } from '../transactions/keyed-table.ts';
import { ALTERATIONS, type Alteration, type AlterationName } from './changes.ts';
import { ExpectedDefinition, MISSING, partsOfTable, type TableParts } from './definition.ts';

const VAL = '`val` bigint(20) NOT NULL';
const APPLIED = { isApplied: true, hasLostAttempt: false };

/** In the format of TiDB's `ConstructResultOfShowCreateTable`. */
function shown(lines = [VAL], partitions = ''): TableParts {
  const all = [
    '`id` bigint NOT NULL',
    ...lines,
    'PRIMARY KEY (`id`) /*T![clustered_index] CLUSTERED */',
  ];
  return partsOfTable(
    `CREATE TABLE \`t\` (\n  ${all.join(',\n  ')}\n) ENGINE=InnoDB${partitions}`,
  ) as TableParts;
}

test.each<[AlterationName, TableParts]>([
  ['add-index', shown([VAL, 'KEY `added_0` (`val`)'])],
  ['add-unique-index', shown([VAL, 'UNIQUE KEY `added_0` (`val`,`id`)'])],
  ['add-column', shown([VAL, "`added_0` int(11) NOT NULL DEFAULT '7'"])],
  ['widen-column', shown(['`val` decimal(30,0) NOT NULL'])],
  ['change-partitions', shown([VAL], '\nPARTITION BY HASH (`id`) PARTITIONS 2')],
])('%s must show once it is acknowledged, and not after its reversal', (name, changed) => {
  const subject = { table: integersIn('t'), name: 'added_0', partitions: 0 };
  const { apply, revert } = ALTERATIONS[name](subject) as Alteration;
  const expected = new ExpectedDefinition(shown());
  const allowed = () =>
    [shown(), changed].map((parts) => !expected.differenceIn(parts, expected.step));
  const end = expected.begin(apply[1], apply[2]);
  expect(allowed()).toEqual([true, true]);
  end(APPLIED);
  expect(allowed()).toEqual([false, true]);
  expected.begin(revert[1], revert[2])(APPLIED);
  expect(allowed()).toEqual([true, false]);
});

test('a column that no statement has changed must stay', () => {
  expect(new ExpectedDefinition(shown()).differenceIn(shown([]), 0)).toBe(
    'column val: expected val bigint not null, found nothing',
  );
});

test('an attempt without a response may take effect after the reversal', () => {
  const expected = new ExpectedDefinition(shown());
  expected.begin('index i', 'index i (val)')({ ...APPLIED, hasLostAttempt: true });
  expect(expected.differenceIn(shown(), expected.step)).toContain('index i');
  expected.begin('index i', MISSING)(APPLIED);
  expect(expected.differenceIn(shown([VAL, 'KEY `i` (`val`)']), expected.step)).toBeUndefined();
});
