/**
 * Evidence that calls a transaction a writer is compared with the prewrites that the stores
 * executed. They come from a replay of its own, which shares no code with that of the report.
 */
import { expect, test } from 'vitest';
import type { Op, Origin } from '../../checker/history.ts';
import { nameOfKey } from '../../cluster/inspect/name-of-key.ts';
import { keysOf, wasExecuted } from '../../cluster/inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../cluster/inspect/traffic.ts';
import type { Evidence, InvolvedTransaction } from '../../rules/evidence.ts';
import { DEFECT_EVIDENCE, QUICK_DEFECTS } from '../../testing/defects/defect-evidence.ts';
import { reportInMemory, retracedInMemory } from '../../testing/runs/failure-in-memory.ts';
import { type MutantRecipe, optionsOf } from '../../tools/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../tools/mutants/mutant-recipes.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhases } from '../phases/run-phases.ts';
import { drain } from '../run/drain.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';

const PROTOCOLS = {
  'two-phase commit': { asyncCommit: 'off', onePhaseCommit: 'off' },
  'async commit': { asyncCommit: 'on', onePhaseCommit: 'off' },
  'one-phase commit': { asyncCommit: 'on', onePhaseCommit: 'on' },
} as const;

/** These name writers under every protocol. `npm run test:evidence` tries all that name a transaction. */
const NAMING_WRITERS = ['txn.staleForUpdateTs', 'txn.pointGetSkipsLock', 'txn.blindAutoRetry'];
const { ALL_DEFECTS } = process.env;
const RECIPES = MUTANT_RECIPES.filter(({ bugs: [bug] }) =>
  ALL_DEFECTS ? DEFECT_EVIDENCE[bug]?.[2] !== 0 : NAMING_WRITERS.includes(bug),
);

const WRITER =
  /\b(?:(?:pre)?wrote|written|inserted|committed|changed|the INSERT|update|:append|:w)\b/;
/** Such a role quotes what a client was told, which is the very thing that may be false. */
const HEARSAY = /^was reported /;

interface Prewrite {
  readonly startTs: number;
  readonly keys: readonly string[];
  /** Index of the operation that sent it. */
  readonly op: number | undefined;
  readonly commitTs: number | undefined;
}

async function prewritesOf(options: RunOptions): Promise<Prewrite[]> {
  const { cluster, ...input } = assemble(options, UNWATCHED, drain);
  const requests: StoreRequest[] = [];
  const pending = new Map<number, SentStatement[]>();
  const sentBy = new Map<SentStatement, number>();
  cluster.watchTraffic({
    messagesFromUs: Number.POSITIVE_INFINITY,
    statement: (one) => pending.set(one.connection, [...(pending.get(one.connection) ?? []), one]),
    storeRequest: (one) => one.request.body.kind === 'prewrite' && requests.push(one),
    pdCall() {},
    message() {},
  });
  const operation = ({ index }: Op, { connection = -1 }: Partial<Origin> = {}): void => {
    for (const statement of pending.get(connection) ?? []) sentBy.set(statement, index);
    pending.delete(connection);
  };
  await runPhases({ ...input, cluster, observer: { ...UNWATCHED, operation } });
  const opOf = new Map([...sentBy].flatMap(([one, op]) => one.requests.map((sent) => [sent, op])));
  // The request that violates an invariant ends the run before it has a response.
  return requests.flatMap((one) => {
    const { body } = one.request;
    if (body.kind !== 'prewrite' || (one.response !== undefined && !wasExecuted(one))) return [];
    const { startTs } = body;
    const commitTs = cluster.truth.commitTsOf(startTs);
    return { startTs, keys: keysOf(one).map(nameOfKey), op: opOf.get(one), commitTs };
  });
}

/** `bank(3)`, `account 3` and `3` all name the row whose key begins with `3`. */
function namesRow(named: string, key: string): boolean {
  return named === key || key.split(/\W+/).includes(named.split(' ').at(-1) ?? '');
}

/** Why the stores contradict what evidence says of a writer; empty if they do not. */
function contradiction(
  { name, role, op, startTs, commitTs }: InvolvedTransaction,
  evidence: Evidence,
  prewrites: readonly Prewrite[],
): string {
  // An operation may run several transactions.
  const own = prewrites.filter((one) =>
    op === undefined ? one.startTs === startTs : one.op === op,
  );
  const keys = role.match(/\w+\([^()]*\)/g) ?? evidence.keys ?? [];
  const written = own.flatMap((one) => one.keys);
  if (own.length === 0) return `${name} wrote nothing`;
  if (keys.length > 0 && !keys.some((named) => written.some((key) => namesRow(named, key))))
    return `${name} wrote ${written.join()}, not ${keys.join()}`;
  const isOtherCommit = (one: Prewrite): boolean => (one.commitTs ?? commitTs) !== commitTs;
  return commitTs !== undefined && own.some(isOtherCommit) ? `${name} has another commit_ts` : '';
}

/** The evidence of every check and of the replay, for the first seed that fails. */
async function failureOf(recipe: MutantRecipe) {
  for (const seed of recipe.seeds) {
    const options = optionsOf(recipe, seed, recipe.bugs);
    const report = await reportInMemory(options);
    if (report.summary.verdict !== 'invalid') continue;
    const { headline } = await retracedInMemory(options, report);
    const evidence = [headline, ...report.checks].flatMap((one) => one?.evidence ?? []);
    return { options, evidence };
  }
  return undefined;
}

test.each(
  RECIPES.flatMap((recipe) =>
    Object.entries(PROTOCOLS).map(([name, on]) => [recipe.bugs[0], name, recipe, on] as const),
  ),
)('the writers in the evidence of %s under %s are the true ones', async (bug, _, recipe, on) => {
  const settings = { ...recipe.settings, ...QUICK_DEFECTS[bug], ...on };
  // A defect of one protocol does not show under the others.
  const { options, evidence = [] } = (await failureOf({ ...recipe, settings })) ?? {};
  const claims = evidence.flatMap((one) =>
    (one.transactions ?? [])
      .filter(({ role }) => WRITER.test(role) && !HEARSAY.test(role))
      .map((writer) => [writer, one] as const),
  );
  if (NAMING_WRITERS.includes(bug)) expect(claims).not.toEqual([]);
  if (options === undefined || claims.length === 0) return;
  const prewrites = await prewritesOf(options);
  const wrong = claims.map(([writer, one]) => contradiction(writer, one, prewrites));
  expect(wrong.filter(Boolean)).toEqual([]);
});
