import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { readRunStatus } from '../../runner/store/run-status.ts';
import { runNamed } from '../shared/saved-run.ts';

/**
 * Checks the stored history of a killed run on real servers, and saves its verdict. Undefined for
 * any other run, and for the folder of a sweep or of a finding.
 */
export async function concludeIfKilled(
  name: string | undefined,
  flags: OutFlags,
): Promise<RunReport | undefined> {
  if (name !== undefined && existsSync(name) && !existsSync(join(name, FILES.run)))
    return undefined;
  const folder = await runNamed(name, flags);
  const { state, options } = readRunStatus(folder);
  if (state !== 'killed' || targetOf(options).isSimulated) return undefined;
  return (await import('../../runner/run/check-partial-run.ts')).concludeKilledRun(folder);
}
