import type { Command } from 'commander';
import type { ModelName } from '../../checker/isolation/models.ts';
import { WORKLOAD_NAMES } from '../../checker/workload/workloads.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';

export type CheckFlags = Texts<'workload' | 'model' | 'total' | 'initialValue'> &
  Pick<OutputFlags, 'json'> &
  OutFlags;

/** The default model: it allows no anomaly. */
export const STRONGEST: ModelName = 'strict-serializable';

export function withCheckOptions(command: Command): Command {
  return command
    .description('check histories that Jepsen or another tool recorded')
    .option('--workload <name>', `${WORKLOAD_NAMES.join(', ')} (default: detected)`)
    .option('--model <name>', `consistency model to check (default: ${STRONGEST})`)
    .option('--total <n>', 'bank: expected sum of all balances (default: that of the first read)')
    .option(
      '--initial-value <value>',
      'value of registers and counters before the first write, or any (default: nil)',
    )
    .option('--json', 'print the result as one JSON object');
}
