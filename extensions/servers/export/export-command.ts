import { UsageError } from '../../../base/usage-error.ts';
import { print } from '../../../commands/shared/output.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { ANY_SIZE } from '../../../nemesis/faults/targets.ts';
import { MIX_NEMESIS } from '../../../nemesis/mix.ts';
import { parseFlag } from '../../../runner/request/parse-flags.ts';
import { warn } from '../../../runner/run/warn.ts';
import { parseClusterAddress } from '../../../runner/settings/address.ts';
import { readPlan } from '../../../runner/settings/plan-file.ts';
import { FILE_LIMITS, readText } from '../../../runner/settings/read-text.ts';
import { durationOf } from '../../../runner/settings/scalar.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import { type OperatedCluster, ofVersion1 } from '../start/kubernetes/operators.ts';
import { toChaosMesh } from './chaos-mesh.ts';
import { reasonsFor, summaryOf } from './omitted-faults.ts';

export interface ExportFlags {
  readonly chaosMesh: string;
  readonly namespace: string;
  readonly cluster: string;
  readonly target?: string;
  readonly runTime: string;
  readonly skipUnsupported?: boolean;
}

/** `wavetank export`: converts a plan to a Chaos Mesh Workflow. */
export async function exportCommand(flags: ExportFlags): Promise<number> {
  const { chaosMesh: file } = flags;
  const lengthUs = parseFlag('run-time', durationOf(1_000_000), flags.runTime) ?? 0;
  const plan = readPlan(file, readText('--chaos-mesh', file, FILE_LIMITS.plan), ANY_SIZE, lengthUs);
  const cluster = await clusterOf(flags);
  const { yaml, exported, unsupported } = toChaosMesh(plan, cluster);
  // The mix is a default, and any part of it is still a test. Other faults were asked for.
  const isOptional = ({ nemesis }: PlannedFault): boolean =>
    nemesis === MIX_NEMESIS.name && exported.length > 0;
  const skipped = reasonsFor(unsupported.filter((fault) => !isOptional(fault))).join('\n');
  if (skipped !== '' && flags.skipUnsupported !== true) {
    throw new UsageError(`${skipped}\nadd --skip-unsupported to export the other faults`);
  }
  if (skipped !== '') print(`${skipped}\n`, process.stderr);
  if (unsupported.some(isOptional)) {
    warn(summaryOf(unsupported, plan.faults.length));
    warn('no fault is skipped in a plan with --nemesis random_kill');
  }
  if (cluster.operator === 'v2' && exported.some(({ fault }) => fault === 'kill')) {
    warn(
      'under TiDB Operator v2 a Workflow cannot keep a pod down: killed servers restart at once',
    );
  }
  process.stdout.write(yaml);
  return EXIT.valid;
}

/** TiDB Operator v2 gives pods random names, which only the API server knows. */
async function clusterOf({ target, namespace, cluster }: ExportFlags): Promise<OperatedCluster> {
  if (target === undefined) return ofVersion1(namespace, cluster);
  const { clusterAt } = await import('../start/kubernetes/pods.ts');
  return clusterAt(parseClusterAddress(target));
}
