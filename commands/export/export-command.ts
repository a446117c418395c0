import { UsageError } from '../../base/usage-error.ts';
import { ANY_SIZE } from '../../nemesis/targets.ts';
import { parseFlag } from '../../runner/request/parse-flags.ts';
import { warn } from '../../runner/run/warn.ts';
import { type OperatedCluster, ofVersion1 } from '../../runner/servers/kubernetes/operators.ts';
import { parseClusterAddress } from '../../runner/settings/address.ts';
import { readPlan } from '../../runner/settings/plan-file.ts';
import { FILE_LIMITS, readText } from '../../runner/settings/read-text.ts';
import { durationOf } from '../../runner/settings/scalar.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { toChaosMesh } from './chaos-mesh.ts';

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
  const { yaml, unsupported } = toChaosMesh(plan, cluster);
  const skipped = unsupported.map((line) => `Chaos Mesh does not support ${line}`).join('\n');
  if (unsupported.length > 0 && flags.skipUnsupported !== true) {
    throw new UsageError(`${skipped}\nadd --skip-unsupported to export the other faults`);
  }
  if (skipped !== '') process.stderr.write(`${skipped}\n`);
  if (cluster.operator === 'v2' && plan.faults.some(({ fault }) => fault === 'kill')) {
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
  const { clusterAt } = await import('../../runner/servers/kubernetes/pods.ts');
  return clusterAt(parseClusterAddress(target));
}
