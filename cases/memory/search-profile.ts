import { SECOND_US } from '../../base/time-units.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Choices } from '../shared/choices.ts';
import { withForeignKey } from './generate/foreign-keys.ts';
import {
  generateTables,
  generateWideTables,
  type Tables,
  withVariantTable,
} from './generate/tables.ts';

/** Values of `--search`. */
export const SEARCHES = ['full', 'basic'] as const;
export type SearchKind = (typeof SEARCHES)[number];

/** How hard a search works on one statement. */
export interface Effort {
  /** Statements whose plans are compared before one is chosen. */
  readonly candidates: number;
  readonly executions: number;
  /** Further executions if the statement spills. */
  readonly afterSpill: number;
  /** The first executions, which have no second event. */
  readonly withoutEvent: number;
  /** Absent: `STATEMENT_LIMIT_US`. */
  readonly statementLimitUs?: number;
}

/** No statement takes more of the run than this, and one that needs half of it once is skipped. */
export const STATEMENT_LIMIT_US = 10 * SECOND_US;

/** On narrow rows, the one statement in twenty that is slower would take most of the time. */
const NARROW_LIMIT = { statementLimitUs: 3 * SECOND_US };

/** The tables that a search runs on, and its effort. */
export interface SearchProfile {
  /** See `Generator`. */
  readonly isSmall: boolean;
  /**
   * A basic search keeps to plain queries and writes under a session quota. It has no extreme data,
   * rare clauses, parameters or repeated executions, and does not aim at the first or the last
   * allocation.
   */
  readonly isBasic: boolean;
  /** Some statements also run under EXPLAIN ANALYZE. */
  readonly analyzes?: boolean;
  /** A round has its own server settings. It ends after so many random statements, or that time. */
  readonly statementsPerRound: number;
  readonly roundUs?: number;
  /** Whether a round has the tables of its job's previous round; absent: never. */
  keepsTables?(round: number, previous: Tables): boolean;
  /** The wait before the first statement, and after one that a fault has prevented. */
  readonly delayUs?: number;
  readonly retryUs?: number;
  /** @param execute runs a query; its errors postpone the round */
  tables(choices: Choices, execute: Session['execute'], round: number): Tables | Promise<Tables>;
  effortIn(round: number): Effort;
}

/** Rows of the large table. More found nothing more on a real server, and fewer no wrong result. */
const ROWS = [12_000, 12_000, 20_000];

/** A statement on wide rows takes seconds, so few rounds have them, with few executions. */
function hasWideRows(round: number): boolean {
  return round % 12 === 4;
}

/** The first round goes for breadth: a defect that needs no race shows in the first spill. */
const ON_REAL_SERVER: SearchProfile = {
  isSmall: false,
  isBasic: false,
  analyzes: true,
  statementsPerRound: 30,
  roundUs: 90 * SECOND_US,
  // On a slow cluster, filling them takes half as long as a round.
  keepsTables: (round, previous) => round % 4 > 0 && !previous.large.hasWideRows,
  tables: (choices, _execute, round) =>
    hasWideRows(round)
      ? generateWideTables(choices)
      : withVariantTable(
          choices,
          withForeignKey(choices, generateTables(choices, choices.pick(ROWS))),
        ),
  effortIn(round) {
    if (hasWideRows(round)) return { candidates: 2, executions: 1, afterSpill: 0, withoutEvent: 2 };
    return round === 0
      ? { candidates: 1, executions: 2, afterSpill: 2, withoutEvent: 4, ...NARROW_LIMIT }
      : { candidates: 2, executions: 4, afterSpill: 5, withoutEvent: 2, ...NARROW_LIMIT };
  },
};

/** Small tables make a simulated seed cheap. A few are larger than a chunk of 1,024 rows. */
const SIMULATED_ROWS = { usual: [60, 100, 100, 100, 300], large: 1200, largeOneIn: 50 };

function smallTables(choices: Choices): Tables {
  const { usual, large, largeOneIn } = SIMULATED_ROWS;
  return generateTables(choices, choices.oneIn(largeOneIn) ? large : choices.pick(usual), true);
}

/** The simulation audits every step, so it need not repeat a statement until a symptom shows. */
const BASIC_SEARCH: SearchProfile = {
  isSmall: true,
  isBasic: true,
  statementsPerRound: 30,
  tables: smallTables,
  effortIn: () => ({ candidates: 2, executions: 4, afterSpill: 3, withoutEvent: 1 }),
};

const IN_SIMULATION: SearchProfile = {
  ...BASIC_SEARCH,
  isBasic: false,
  analyzes: true,
  tables(choices) {
    const tables = smallTables(choices);
    return choices.oneIn(3) ? withForeignKey(choices, tables) : tables;
  },
};

export function smallSearch(kind: SearchKind): SearchProfile {
  return kind === 'basic' ? BASIC_SEARCH : IN_SIMULATION;
}

export function largeSearch(kind: SearchKind): SearchProfile {
  return { ...ON_REAL_SERVER, isBasic: kind === 'basic' };
}

/**
 * A new round costs a restart and new tables. Jobs are in different rounds at the same time, so
 * with longer rounds the search still meets as many tables and settings as a single job.
 */
export function withLongerRounds(profile: SearchProfile): SearchProfile {
  const { statementsPerRound, roundUs } = profile;
  return {
    ...profile,
    statementsPerRound: 2 * statementsPerRound,
    ...(roundUs && { roundUs: 2 * roundUs }),
  };
}

/** The liveness bound. It covers a statement that hangs at the heal, a restart, and new tables. */
export const SEARCH_LIVENESS_US: number = 300 * SECOND_US;
