import { expect, test } from 'vitest';
import type { Session } from '../../../cluster/shared/session.ts';
import { acceptedTokensOf } from './tokens.ts';
import { guardedViews } from './views.ts';

/** As TiDB prints them in INFORMATION_SCHEMA.VIEWS. */
const VIEWS = [
  ['billing', 'numbered', 'SELECT NEXTVAL(`billing`.`s`) AS `n`'],
  ['shop', 'invoices', 'SELECT `n` AS `n` FROM `billing`.`numbered`'],
  ['shop', 'Top', 'SELECT `a` AS `a` FROM `shop`.`t` LIMIT 10'],
];

const session: Session = {
  id: 1,
  execute: async () => ({
    columns: [],
    rows: VIEWS,
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  }),
  close() {},
};

test('a side effect is found behind two views', async () => {
  await expect(
    guardedViews(session, acceptedTokensOf('SELECT * FROM invoices'), 'shop'),
  ).rejects.toThrow('the view billing.numbered, in which NEXTVAL() advances a sequence');
});

test('only the views that the query can read count', async () => {
  const views = await guardedViews(session, acceptedTokensOf('SELECT numbered FROM top'), 'shop');
  expect(views).toEqual([acceptedTokensOf('SELECT `a` AS `a` FROM `shop`.`t` LIMIT 10')]);
});
