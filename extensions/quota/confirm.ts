import { confirm, RISKS_OF_BREACHES } from '../../commands/shared/confirm.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { SweepTarget } from './inspect-server.ts';
import type { QueryFile } from './query-file.ts';
import type { QuotaFlags } from './quota-options.ts';

const RISKS =
  'Use a staging server. The query will run many times and exceed its memory quota on purpose. ' +
  `${RISKS_OF_BREACHES} DDL on its tables waits until the sweep is over.`;

/**
 * Names the servers and the risks, and asks. It comes before the first execution, because even
 * that may exceed its quota. Throws a `UsageError` unless the user agrees.
 */
export async function confirmSweep(
  targets: readonly SweepTarget[],
  file: QueryFile,
  flags: QuotaFlags,
) {
  const lines = targets.map((target) => describe(target, file));
  const ignored = file.ignored.map((text) => `ignored: ${text}`);
  await confirm([`${file.name} will run on:`, ...lines, ...ignored, RISKS], flags);
}

function describe(target: SweepTarget, { setup }: QueryFile): string {
  const { name, version, database, address, quotaBytes, onlyLogs } = target;
  const quota = quotaBytes > 0 ? `quota ${bytes(quotaBytes)}` : 'no quota';
  const own = setup.length > 0 ? ", which is Wavetank's own and is dropped afterwards" : '';
  const parts = [
    `${version} at ${name} as ${address.user}`,
    onlyLogs ? `${quota}, which the server only logs` : quota,
    database === undefined ? 'no default database' : `database ${database}${own}`,
  ];
  return `  ${parts.join('; ')}`;
}
