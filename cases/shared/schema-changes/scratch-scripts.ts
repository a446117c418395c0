/** The changes that would alter the meaning of a case's table. `scratch-rows.ts` has the data. */
import { ER } from '../../../base/error-codes.ts';
import type { AlterStep } from './changes.ts';
import { MISSING, PARTITIONS, partOf } from './definition.ts';

export interface ScratchChange {
  /** The clauses of one ALTER TABLE. */
  readonly steps: readonly AlterStep[];
  /** The error with which it must be refused or rolled back. */
  readonly failsWith?: number;
  /** It removes the rows from this serial number on. */
  readonly removesFrom?: number;
}

export interface ScratchScript {
  readonly primaryKey?: string;
  readonly partitions?: string;
  readonly changes: readonly ScratchChange[];
}

const add = (index: string): AlterStep => [`ADD ${index}`, ...partOf(index)];
const drop = (name: string): AlterStep => [`DROP INDEX ${name}`, `index ${name}`, MISSING];

function failing(index: string, failsWith: number): ScratchChange {
  return { steps: [[`ADD ${index}`, partOf(index)[0], MISSING]], failsWith };
}

function below(...bounds: readonly number[]): string {
  return `(${bounds.map((bound) => `PARTITION p${bound} VALUES LESS THAN (${bound})`).join()})`;
}

// Unique indexes include `moves`. A fast backfill reads each range at another timestamp, and takes
// a value that has passed to another row key meanwhile for a duplicate.
const OF_INDEXES: ScratchScript = {
  primaryKey: 'id',
  changes: [
    {
      steps: [
        add('UNIQUE INDEX by_serial (serial_no, moves)'),
        add('INDEX by_prefix (label(5), moves)'),
        add('INDEX by_sum ((moves + serial_no))'),
        add('INDEX by_member ((CAST(JSON_ARRAY(moves, serial_no) AS SIGNED ARRAY)))'),
      ],
    },
    failing('UNIQUE INDEX by_twin (twin, moves)', ER.DUP_ENTRY),
    {
      steps: [
        ['RENAME INDEX by_sum TO renamed', 'index by_sum', MISSING],
        ['', ...partOf('INDEX renamed ((moves + serial_no))')],
        [
          'ALTER INDEX by_prefix INVISIBLE',
          ...partOf('INDEX by_prefix (label(5), moves) INVISIBLE'),
        ],
      ],
    },
    { steps: [drop('renamed')] },
  ],
};

const OF_PRIMARY_KEY: ScratchScript = {
  changes: [
    failing('PRIMARY KEY (id, twin)', ER.INVALID_USE_OF_NULL),
    { steps: [add('PRIMARY KEY (id)'), ['', ...partOf('id INT NOT NULL')]] },
    { steps: [['DROP PRIMARY KEY', 'primary index', MISSING]] },
  ],
};

const OF_PARTITIONS: ScratchScript = {
  primaryKey: 'label, id',
  partitions: `PARTITION BY RANGE (id) ${below(0, 100, 200, 300)}`,
  changes: [
    {
      steps: [
        add('UNIQUE INDEX by_serial (serial_no, moves) GLOBAL'),
        add('INDEX by_moves (moves)'),
      ],
    },
    failing('UNIQUE INDEX by_twin (twin, moves) GLOBAL', ER.DUP_ENTRY),
    { steps: [['TRUNCATE PARTITION p300', PARTITIONS, '4']], removesFrom: 200 },
    { steps: [['DROP PARTITION p200, p300', PARTITIONS, '2']], removesFrom: 100 },
    { steps: [[`REORGANIZE PARTITION p100 INTO ${below(20, 100)}`, PARTITIONS, '3']] },
  ],
};

export const SCRATCH_SCRIPTS: readonly ScratchScript[] = [
  OF_INDEXES,
  OF_PARTITIONS,
  OF_PRIMARY_KEY,
];
