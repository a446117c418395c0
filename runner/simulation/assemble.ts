import { UsageError } from '../../base/usage-error.ts';
import { type Case, type CaseKind, capabilitiesOf, ledgerOptions } from '../../cases/index.ts';
import { LedgerCase } from '../../cases/ledger/ledger-case.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { unjudgedSource } from '../../cases/shared/statements/recorded-session.ts';
import { createCluster } from '../../cluster/cluster.ts';
import { PROFILES } from '../../cluster/shared/profiles.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { ClusterOptions, LoadableCluster } from '../../cluster/surface.ts';
import { simulatedSite } from '../../nemesis/inject/index.ts';
import { caseFor, requestFor } from '../phases/case-for.ts';
import { ClientReports } from '../phases/client-reports.ts';
import { type Embedding, isEmbedded } from '../phases/embedding.ts';
import type { Observer, PhasesInput, SchemaAccess } from '../phases/input-and-result.ts';
import { panicPolicyOf } from '../phases/panic-policy.ts';
import { decidePlan, generatorOf } from '../settings/decide-plan.ts';
import { changesSchema } from '../settings/dimensions.ts';
import { type RunOptions, systemVariables } from '../settings/options.ts';
import { scaledMemory } from '../settings/production-sizes.ts';
import { parseDefect } from '../settings/seeded-defects.ts';
import { targetOf } from '../settings/target.ts';
import { rejectUnsimulated } from '../settings/unsimulated-faults.ts';
import { IMPORTED_ROWS, importLedger } from './import-ledger.ts';
import { expectedInSimulation } from './own-defects.ts';
import { SimulatedAccess } from './simulated-access.ts';
import { observedSource, tidbNames } from './simulated-connection.ts';
import { simulatedPhases } from './simulated-phases.ts';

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
): PhasesInput & { readonly cluster: LoadableCluster } {
  assertSimulated(options);
  const target = targetOf(options);
  const { seed, tidb, tikv, pd, profile, scaleDenominator, bugs, runTimeUs, commit } = options;
  const memory = scaledMemory(options);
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
  const reports = new ClientReports(cluster, target.guarantees);
  if (embedding === undefined) cluster.watchFailures((failure) => reports.errors.add(failure));
  return {
    cluster,
    target: simulatedPhases(cluster, embedding === undefined),
    faults: simulatedSite(cluster, embedding?.instances),
    ...(embedding ? { embedding } : { reports }),
    source: embedding ? unjudgedSource(cluster.source, cluster) : observedSource(cluster, reports),
    version: profile,
    context: {
      ...target.context,
      simulatedSql: PROFILES[profile].sql,
      scripts: options.sqlScripts && {
        scripts: options.sqlScripts,
        redacts: options.scriptFiles !== undefined,
      },
    },
    case: workload,
    server: workload.usesServer ? new SimulatedAccess(cluster, reports, options) : undefined,
    plan: decidePlan(options),
    generator: generatorOf(options),
    schemaChanges: changesSchema(options) ? schemaAccess(cluster) : undefined,
    runTimeUs,
    stopAtUs: options.stopAtUs,
    ...panicPolicyOf(options),
    expectedFindings: expectedInSimulation(options),
    random,
    observer,
  };
}

function assertSimulated(options: RunOptions): void {
  if (!targetOf(options).isSimulated) {
    throw new UsageError(
      `the run used real servers (${options.target}): ` +
        'only a run of the simulated cluster can be repeated',
    );
  }
  if (options.plan !== undefined) rejectUnsimulated(options.plan);
}

function schemaAccess(cluster: LoadableCluster): SchemaAccess {
  // A node that a scale-out adds is no target: it may be removed before the heal.
  const initialTidbs = tidbNames(cluster);
  return { isDisposable: true, nodeAt: (index) => initialTidbs[index] };
}

/** Like `caseFor`, but a large ledger uses the bulk import of the simulated cluster. */
function simulatedCase(options: RunOptions, cluster: LoadableCluster, kind?: CaseKind): Case {
  if (!capabilitiesOf(options.case).verifiesTransfers) return caseFor(options, kind);
  const request = requestFor(options, options.profile);
  const ledger = ledgerOptions(request);
  const isLarge = loadedRows(ledger) >= IMPORTED_ROWS;
  return isLarge
    ? new LedgerCase(ledger, request.rng, importLedger(cluster))
    : caseFor(options, kind);
}
