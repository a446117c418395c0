import { declareRules } from '../rule.ts';

/** Rules of the case `generated-sql`, whose clients compare each response at once. */
export const GENERATED_SQL_RULES = declareRules(
  { when: 'event', component: 'unknown', harm: 'wrong answer' },
  {
    'generated-sql.writes': {
      text: 'a write must fail exactly if it violates a constraint, and must affect the right number of rows',
      unit: 'write',
      subject: 'generated-writes',
      skips: 'a memory quota cancelled it',
    },
    'generated-sql.contents': {
      text: 'a table and its indexes must hold the effects of all committed writes, and of no others',
      unit: 'full scan',
      subject: 'table-contents',
      harm: 'corrupt data',
    },
    'generated-sql.results': {
      text: 'a query must return the rows that the reference model computes',
      unit: 'result',
      subject: 'generated-queries',
      skips: 'it used SQL that a real server lacks',
    },
    'generated-sql.plans': {
      text: 'a query must return the same rows with other indexes, joins and aggregations',
      unit: 'alternative plan',
      subject: 'other-plans',
    },
    'generated-sql.partitions': {
      text: 'a table must equal its rows for which a condition is true, false and NULL',
      unit: 'partitioned result',
      subject: 'partitioned-queries',
      skips: 'the server rejected the arguments of a function',
    },
    'generated-sql.quota': {
      text: 'a query must return the same rows with little memory, unless it is cancelled',
      unit: 'result',
      subject: 'queries-under-quota',
      row: 'memory',
      skips: 'the query was cancelled',
    },
    'generated-sql.conflicts': {
      text: 'concurrent writes must keep unique keys unique, lose no inserted row, and delete a row once',
      unit: 'read',
      subject: 'write-conflicts',
      harm: 'corrupt data',
    },
  },
);
