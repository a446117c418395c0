/**
 * A *case* is a workload that runs against a cluster, with the rules that must hold afterwards.
 *
 * A case is a few ordinary async functions that use SQL sessions. It cannot see what is behind a
 * session (the simulated cluster or real servers), and uses only the clock and the random streams
 * that it is given. A case reports no result itself. It records a history of operations, which its
 * checker reads during the run or later. See `shared/case.ts` for the phases of a run.
 *
 * Each file and folder here is a case, except `shared/`, which holds the client and the parts that
 * cases have in common. To add a case, add a file here and a line in {@link CASES}.
 *
 * In `shared/`, `client/` connects and paces the clients, and `statements/` sends and records their
 * statements. `styles/` varies transactions, `reads/` adds reads to them, and `schema-changes/`
 * alters a table beside them. `pressure/` executes a statement under memory pressure.
 */

import { BANK, BANK2, type BankOptions, PBANK } from './bank.ts';
import { GENERATED_SQL_DEFAULTS, GeneratedSqlCase } from './generated-sql/index.ts';
import { LedgerCase } from './ledger/ledger-case.ts';
import {
  LEDGER_DEFAULTS,
  LEDGER_PRESETS,
  type LedgerOptions,
  type LedgerPreset,
} from './ledger/ledger-options.ts';
import { LIST_APPEND } from './list-append.ts';
import { LONG_FORK } from './long-fork.ts';
import { MemoryCase } from './memory/index.ts';
import { MONOTONIC } from './monotonic.ts';
import { REGISTER } from './register.ts';
import { RW_REGISTER } from './rw-register.ts';
import { SEQUENTIAL } from './sequential.ts';
import {
  type Capabilities,
  GENERATED_SQL_CAPABILITIES,
  LEDGER_CAPABILITIES,
  MEMORY_CAPABILITIES,
} from './shared/capabilities.ts';
import type { Case, CaseContext } from './shared/case.ts';
import type { Application, CaseDefinition, Deployment } from './shared/case-definition.ts';
import type { AccessOptions } from './shared/transactions/micro-operations.ts';
import { TransactionCase } from './shared/transactions/transaction-case.ts';
import {
  TRANSACTION_DEFAULTS,
  type TransactionOptions,
  type Workload,
} from './shared/transactions/workload.ts';
import { workloadOf } from './user-defined/defined-workload.ts';

export {
  LEDGER_DEFAULTS,
  LEDGER_PRESETS,
  type LedgerOptions,
  type LedgerPreset,
  PRESET_SCALES,
  VERIFY_FROM,
} from './ledger/ledger-options.ts';
export { formatMemoryMix, type MemoryMix, parseMemoryMix } from './ledger/memory-mix.ts';
export type { Case, CaseContext } from './shared/case.ts';
export type { CaseRandom } from './shared/case-definition.ts';
export {
  ISOLATION_LEVELS,
  READ_LOCKS,
} from './shared/transactions/workload.ts';

export { PRIMARY_KEYS } from './shared/workload-table.ts';

/** Options of all cases that `wavetank check` has a checker for. */
export interface WorkloadSettings extends BankOptions, AccessOptions {}

/** Input for creating a case: the preset, the scale, and the options that were set explicitly. */
export interface CaseRequest {
  readonly preset: LedgerPreset;
  /** N of the scale 1/N. */
  readonly scaleDenominator: number;
  readonly caseOverrides: Partial<
    LedgerOptions & WorkloadSettings & { scripts: readonly string[] }
  >;
  /** The random streams of the run's seed. */
  readonly rng?: CaseContext['rng'];
}

export interface CaseKind {
  readonly summary: string;
  readonly takes: readonly string[];
  /** Default values of the options in `takes`. */
  defaults(request: Pick<CaseRequest, 'preset' | 'scaleDenominator'>): {
    readonly concurrency: number;
  };
  make(request: CaseRequest): Case;
  readonly capabilities?: Capabilities;
  /** Only of an application. */
  readonly deployment?: Deployment;
}

/** Every case by its name on the command line. */
export const CASES = {
  ledger: {
    summary: 'transfers between accounts; the latest balances must always sum to 0',
    takes: Object.keys(LEDGER_DEFAULTS),
    defaults: ({ preset, scaleDenominator }) => LEDGER_PRESETS[preset](scaleDenominator),
    make: (request) => new LedgerCase(ledgerOptions(request), request.rng),
    capabilities: LEDGER_CAPABILITIES,
  },
  bank: kindOf(BANK),
  bank2: kindOf(BANK2),
  pbank: kindOf(PBANK),
  'list-append': kindOf(LIST_APPEND),
  'rw-register': kindOf(RW_REGISTER),
  register: kindOf(REGISTER),
  'long-fork': kindOf(LONG_FORK),
  monotonic: kindOf(MONOTONIC),
  sequential: kindOf(SEQUENTIAL),
  'generated-sql': {
    summary: 'random schemas, writes and queries; results match a model and equivalent queries',
    takes: Object.keys(GENERATED_SQL_DEFAULTS),
    defaults: generatedSqlDefaults,
    make: (request) =>
      new GeneratedSqlCase({ ...generatedSqlDefaults(request), ...request.caseOverrides }),
    capabilities: GENERATED_SQL_CAPABILITIES,
  },
  memory: {
    summary:
      'generated statements under memory pressure; each must degrade, and leave nothing behind',
    takes: ['transfersPerSecond', 'search', 'scripts'],
    defaults: memoryDefaults,
    make: (request) =>
      new MemoryCase({
        ...memoryDefaults(request),
        ...request.caseOverrides,
        isSearchNamed: request.caseOverrides.search !== undefined,
      }),
    capabilities: MEMORY_CAPABILITIES,
  },
} as const satisfies Readonly<Record<string, CaseKind>>;

/** A user-defined case has none. */
export function capabilitiesOf(name: string): Capabilities {
  return kindNamed(name)?.capabilities ?? {};
}

export function kindNamed(name: string): CaseKind | undefined {
  return Object.entries(CASES).find(([known]) => known === name)?.[1];
}

/** The options that a user-defined case accepts. */
export const OPTIONS_OF_DEFINED: readonly (keyof TransactionOptions)[] = [
  'concurrency',
  'isolation',
  'followerRead',
  'txnMode',
  'transfersPerSecond',
  'thinkUs',
];

export function kindOfDefinition(definition: CaseDefinition | Application): CaseKind {
  if ('caseKind' in definition) return definition.caseKind as CaseKind;
  return { ...kindOf(workloadOf(definition)), takes: OPTIONS_OF_DEFINED };
}

export type CaseName = keyof typeof CASES;

/** Options of the ledger: its preset at the run's scale, overridden by explicit settings. */
export function ledgerOptions(request: CaseRequest): LedgerOptions {
  const preset = LEDGER_PRESETS[request.preset](request.scaleDenominator);
  const options = { ...preset, ...request.caseOverrides, ...scaledTable(request) };
  // A verification may fail once, and may think before each of its statements.
  const pausesUs = Math.min(2 * options.intervalUs + 4 * options.thinkUs, Number.MAX_SAFE_INTEGER);
  return { ...options, verificationBoundUs: Math.max(options.verificationBoundUs, pausesUs) };
}

/** With `rows`, the settings describe the table in production. */
function scaledTable({ caseOverrides, scaleDenominator }: CaseRequest): Partial<LedgerOptions> {
  const { rows, accounts = rows } = caseOverrides;
  if (rows === undefined || accounts === undefined) return {};
  const scaled = (size: number): number => Math.max(2, Math.round(size / scaleDenominator));
  return { rows: scaled(rows), accounts: scaled(accounts) };
}

/** Limits the rate, because simulating hours of unpaced transactions would take hours. */
const PACED = { transfersPerSecond: 30 } as const;

/** An operation of this case has several statements, each parsed and planned separately. */
function generatedSqlDefaults({ preset }: Pick<CaseRequest, 'preset'>) {
  return { ...GENERATED_SQL_DEFAULTS, transfersPerSecond: preset === 'hot' ? undefined : 2 };
}

/** A statement of this case is executed many times. */
function memoryDefaults({ preset }: Pick<CaseRequest, 'preset'>) {
  const transfersPerSecond = preset === 'hot' ? undefined : 0.025;
  return { concurrency: 1, transfersPerSecond, search: 'full' as const };
}

function kindOf<Options extends TransactionOptions>(workload: Workload<Options>): CaseKind {
  const { summary } = workload;
  const hot = { ...TRANSACTION_DEFAULTS, ...workload.defaults } as Options;
  const defaults = ({ preset }: Pick<CaseRequest, 'preset'>): Options =>
    preset === 'hot' ? hot : { ...hot, ...PACED };
  return {
    summary,
    takes: Object.keys(hot).filter((name) => name !== 'readLock' || workload.readsBeforeWrites),
    defaults,
    make: (request) =>
      new TransactionCase(workload, { ...defaults(request), ...request.caseOverrides }),
  };
}

/** In place of a case, this name lets each seed of a soak take the next one. */
export const ALL_CASES = 'all';
