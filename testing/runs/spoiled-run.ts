/** Runs of a case without faults, in which one response of the database is spoiled. */
import { groupBy } from '../../base/group-by.ts';
import type { CaseName } from '../../cases/index.ts';
import { TXN_STYLES } from '../../cases/shared/styles/index.ts';
import { WrappedSession } from '../../cases/shared/wrapped-session.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session, SessionSource } from '../../cluster/shared/session.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { ClientReports } from '../../runner/phases/client-reports.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { observedSource } from '../../runner/simulation/simulated-connection.ts';
import { simulatedPhases } from '../../runner/simulation/simulated-phases.ts';

const SETTINGS: Settings = {
  tidb: 1,
  tikv: 1,
  pd: 1,
  concurrency: 3,
  accounts: 12,
  transfersPerSecond: 15,
  runTimeUs: 40e6,
  txnMode: 'mixed',
  nemeses: [],
};

/** Further reads are of too many kinds. Their own test spoils them. */
export const SPOILED_STYLES = TXN_STYLES.filter((style) => style !== 'further-reads');

/** The load ends this many statements after the last one that matters. */
const AFTERMATH = 30;
/** One of the first so many responses of each kind is spoiled. */
const CANDIDATES = 3;

type Response = QueryResult | SqlError;
/** Undefined if it does not apply to the response. */
type Spoil = (response: Response, sql: string, random: Rng) => Response | undefined;

const IMPOSSIBLE_ERRORS = [
  new SqlError(1054, "Unknown column 'id' in 'field list'"),
  new SqlError(1062, "Duplicate entry '5' for key 'PRIMARY'"),
  new SqlError(1064, 'You have an error in your SQL syntax'),
  new SqlError(1146, "Table 'test.t' doesn't exist"),
];

function ofRow(replace: (row: readonly Datum[], random: Rng) => QueryResult['rows']): Spoil {
  return (response, _, random) => {
    if (response instanceof SqlError || response.rows.length === 0) return undefined;
    const at = random.nextInt(response.rows.length);
    const rows = response.rows.flatMap((row, index) =>
      index === at ? replace(row, random) : [row],
    );
    return { ...response, rows };
  };
}

/** Changes are as small as possible, so that a spoiled response stays plausible. */
const SPOILS: Readonly<Record<string, Spoil>> = {
  'drop a row': ofRow(() => []),
  'repeat a row': ofRow((row) => [row, row]),
  'change a row': ofRow((row, random) => {
    const at = random.nextInt(row.length);
    return [row.with(at, neighbourOf(row[at] ?? null))];
  }),
  'change the count': (response, sql, random) => {
    if (response instanceof SqlError || !/^\s*(?:INSERT|UPDATE|DELETE|REPLACE)/.test(sql))
      return undefined;
    const { affectedRows } = response;
    return { ...response, affectedRows: Math.abs(affectedRows + 2 * random.nextInt(2) - 1) };
  },
  fail: (response, sql, random) => {
    if (response instanceof SqlError) return undefined;
    // A server may lack ADMIN CHECK, so its syntax error is a possible response.
    const errors = IMPOSSIBLE_ERRORS.filter(({ code }) => code !== 1064 || !/^ADMIN /.test(sql));
    return errors[random.nextInt(errors.length)];
  },
  succeed: (response, sql) => {
    if (!(response instanceof SqlError && [1062, 1205].includes(response.code))) return undefined;
    const affectedRows = sql.split('), (').length;
    return { columns: [], rows: [], affectedRows, lastInsertId: 0, warnings: 0 };
  },
};

function neighbourOf(value: Datum): Datum {
  if (typeof value === 'string') return `${value}1`;
  if (typeof value === 'bigint') return value + 1n;
  if (typeof value === 'number' || value === null) return (value ?? 0) + 1;
  if (value.kind === 'real') return { ...value, value: value.value + 1 };
  return { ...value, unscaled: value.unscaled + 1n };
}

/** A statement without its values. Prepared statements are kinds of their own. */
function kindOf(sql: string): string {
  return sql
    .replace(/--\s[^\n]*/g, '')
    .replace(/'[^']*'|"[^"]*"|\b\d+/g, 'N')
    .replace(/-(?=[N?])/g, '')
    .replace(/\s+/g, ' ')
    .replace(/(, ?[N?])\1+/g, '$1')
    .replace(/(, ?\([^()]*\))\1{2,}/g, ', …')
    .trim();
}

export interface SpoiledResponse {
  /** Such as `drop a row: SELECT balance FROM bank WHERE id = N`. */
  readonly kind: string;
  /** Its position among the responses of the run. */
  readonly position: number;
  readonly response: Response;
}

export interface SpoiledResult {
  /** Of the checks that real servers get. */
  readonly causes: readonly string[];
  readonly styles: readonly string[];
}

/** One response for each kind of statement, and for each way to spoil it. */
export async function responsesToSpoil(
  name: CaseName,
  seed: string,
): Promise<SpoiledResult & { readonly chosen: SpoiledResponse[] }> {
  const random = new Rng(seed, name);
  const all: SpoiledResponse[] = [];
  const result = await runWith(name, seed, Infinity, (right, sql, position) => {
    for (const [way, spoil] of Object.entries(SPOILS)) {
      const response = spoil(right, sql, random);
      if (response) all.push({ kind: `${way}: ${kindOf(sql)}`, position, response });
    }
    return right;
  });
  const chosen = [...groupBy(all, ({ kind }) => kind).values()].map(
    (ofKind) => ofKind[random.nextInt(Math.min(ofKind.length, CANDIDATES))] ?? ofKind[0],
  );
  return { ...result, chosen };
}

export function runSpoiled(
  name: CaseName,
  seed: string,
  { position, response }: SpoiledResponse,
): Promise<SpoiledResult> {
  return runWith(name, seed, position + AFTERMATH, (right, _, at) =>
    at === position ? response : right,
  );
}

async function runWith(
  name: CaseName,
  seed: string,
  lastPosition: number,
  answer: (right: Response, sql: string, position: number) => Response,
): Promise<SpoiledResult> {
  let position = 0;
  const resolved = resolveOptions(name, SETTINGS, () => seed);
  // The settings refuse stale reads, whose BEGIN the simulation lacks. A plain one replaces it.
  const options = {
    ...resolved,
    caseOverrides: { ...resolved.caseOverrides, txnStyles: SPOILED_STYLES },
  };
  const finishing = () => (position > lastPosition ? ('stop-at' as const) : undefined);
  // A violation is final, so the rest of the run would only take time.
  const stopping = (): boolean =>
    position > lastPosition - AFTERMATH &&
    input.reports?.statements.result()?.verdict === 'invalid';
  const input = assemble(options, { ...UNWATCHED, finishing, stopping }, drain);
  const { cluster } = input;
  const spoiling: SessionSource = {
    nodeCount: 1,
    async connect() {
      const session = await cluster.source.connect();
      const execute: Session['execute'] = async (sql, params) => {
        const right = await session
          .execute(sql.replace(/^START TRANSACTION .*/, 'BEGIN'), params)
          .catch((error: unknown) => (error instanceof SqlError ? error : Promise.reject(error)));
        const response = answer(right, sql, position++);
        return response instanceof SqlError ? Promise.reject(response) : response;
      };
      return Object.assign(new WrappedSession(session), { execute });
    },
  };
  const source = observedSource(cluster, input.reports as ClientReports, spoiling);
  const { checks, tally } = await runPhases({
    ...input,
    source,
    target: simulatedPhases(cluster, false),
    server: undefined,
  });
  const ofRealServers = new RegExp(`^(?:${name}|history|statements)\\.`);
  const violated = checks.filter(
    (one) => one.verdict === 'invalid' && ofRealServers.test(one.name),
  );
  return { causes: violated.map(({ cause }) => cause), styles: Object.keys(tally.styles) };
}
