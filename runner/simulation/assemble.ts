import { UsageError } from '../../base/usage-error.ts';
import {
  type Case,
  type CaseKind,
  type CaseRequest,
  capabilitiesOf,
  kindNamed,
  ledgerOptions,
} from '../../cases/index.ts';
import { LedgerCase } from '../../cases/ledger/ledger.ts';
import { cancelsWithoutPanic } from '../../checker/quota/quota-evidence.ts';
import { createCluster } from '../../cluster/cluster.ts';
import { PROFILES } from '../../cluster/shared/profiles.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { ClusterOptions, LoadableCluster } from '../../cluster/surface.ts';
import { decidePlan, generatorOf } from '../settings/decide-plan.ts';
import { PANIC_DEFAULTS } from '../settings/defaults.ts';
import type { RunOptions } from '../settings/options.ts';
import { systemVariables } from '../settings/options.ts';
import { parseDefect } from '../settings/seeded-defects.ts';
import { type Embedding, isEmbedded } from './embedding.ts';
import { IMPORTED_ACCOUNTS, importAccounts } from './import-accounts.ts';
import { SimulatedAccess } from './simulated-access.ts';
import type { Observer, SimulationInput } from './simulation.ts';
import { simulated } from './world.ts';

/**
 * Builds the input of a simulation from its options. It uses neither files nor the clock, so a
 * browser gets the same trace from it. Throws a `UsageError` for a run on real servers.
 *
 * @param kind of a user-defined case
 */
export function assemble(
  options: RunOptions & Pick<ClusterOptions, 'fastPath'>,
  observer: Observer,
  drain: () => Promise<void>,
  kind?: CaseKind,
): SimulationInput & { readonly cluster: LoadableCluster } {
  if (options.target !== undefined) {
    throw new UsageError(
      `the run used real servers (${options.target}): ` +
        'only a run of the simulated cluster can be repeated',
    );
  }
  const { seed, tidb, tikv, pd, profile, scaleDenominator, bugs, runTimeUs, memory, commit } =
    options;
  const { tmpStorageQuotaBytes: tmpStorageQuota } = memory;
  const variables = systemVariables({ ...memory, ...commit });
  const cluster = createCluster({
    seed,
    tidb,
    tikv,
    pd,
    profile,
    database: options.application?.database,
    scaleDenominator,
    bugs: bugs.map(parseDefect),
    drain: () => (embedding === undefined ? drain() : embedding.drain()),
    // An application sends SQL that no test has seen: a crash on it becomes a refusal.
    ...(options.application && { onBroken: () => {} }),
    variables,
    maxReplicas: options.maxReplicas,
    background: options.background,
    fastPath: options.fastPath,
    ...(tmpStorageQuota === undefined ? {} : { configuration: { tmpStorageQuota } }),
  });
  cluster.budgetEvents();
  const random = (label: string): Rng => new Rng(seed, label);
  const workload = simulatedCase(options, cluster, kind);
  const embedding: Embedding | undefined = isEmbedded(workload)
    ? workload.embed(cluster, profile, random)
    : undefined;
  return {
    ...simulated(cluster, embedding?.instances),
    ...(embedding && { embedding }),
    version: profile,
    simulatedSql: PROFILES[profile].sql,
    case: workload,
    server: workload.usesServer ? new SimulatedAccess(cluster, options) : undefined,
    plan: decidePlan(options),
    generator: generatorOf(options),
    runTimeUs,
    stopAtUs: options.stopAtUs,
    finishesOnPanic: (memory.onPanic ?? PANIC_DEFAULTS.onPanic) === 'finish',
    expectsKnownPanic: (memory.knownPanic ?? PANIC_DEFAULTS.knownPanic) === 'expect',
    random,
    observer,
  };
}

/** Like `caseFor`, but a large ledger uses the bulk import of the simulated cluster. */
function simulatedCase(options: RunOptions, cluster: LoadableCluster, kind?: CaseKind): Case {
  const chosen = caseFor(options, kind);
  if (!(chosen instanceof LedgerCase)) return chosen;
  const ledger = ledgerOptions(requestFor(options, options.profile));
  if (ledger.accounts < IMPORTED_ACCOUNTS) return chosen;
  return new LedgerCase(ledger, importAccounts(cluster));
}

/**
 * The case of a run.
 *
 * @param kind of a user-defined case
 * @param tidbVersion of real servers; empty if they are not TiDB
 */
export function caseFor(
  options: RunOptions,
  kind = kindNamed(options.case),
  tidbVersion: string = options.profile,
): Case {
  if (kind !== undefined) return kind.make(requestFor(options, tidbVersion));
  throw new UsageError(`the user-defined case ${options.case} was not loaded`);
}

/** Before v7.6 every quota breach ends in the known panic, so the probe is off unless requested. */
function requestFor(options: RunOptions, tidbVersion: string): CaseRequest {
  if (capabilitiesOf(options.case).probesQuota !== true) return options;
  const quotaProbe = cancelsWithoutPanic(tidbVersion) ? 'on' : 'off';
  return { ...options, caseOverrides: { quotaProbe, ...options.caseOverrides } };
}
