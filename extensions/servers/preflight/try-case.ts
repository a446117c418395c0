import { SECOND_US } from '../../../base/time-units.ts';
import { compose } from '../../../checker/checker.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import type { Loaded } from '../../../runner/run/load-definitions.ts';
import { type Diagnosis, failed, ok } from '../fault/diagnosis.ts';
import { assembleTarget } from '../run/assemble-target.ts';

const RUN_TIME_US = 2 * SECOND_US;
const LIMIT_MS = 30_000;
const SUBJECT = 'trial run';

/** Runs a user's case briefly and without faults: only that shows which privileges it needs. */
export async function tryCase(
  { options, kind }: Loaded,
  stopping: () => boolean,
): Promise<Diagnosis> {
  const deadlineMs = performance.now() + LIMIT_MS;
  let firstError: string | undefined;
  const input = await assembleTarget(
    { ...options, runTimeUs: RUN_TIME_US, plan: { faults: [] } },
    {
      ...UNWATCHED,
      operation({ error }) {
        firstError ??= error;
      },
      stopping: () => stopping() || performance.now() > deadlineMs,
    },
    kind,
    { isUnattended: true },
  );
  const { verdict, check, cause } = compose((await runPhases(input)).checks);
  if (verdict === 'valid') return ok(SUBJECT, 'valid without faults');
  const hint = firstError === undefined ? '' : `; first error: ${firstError}`;
  return failed(SUBJECT, `${verdict} without faults: ${check}: ${cause}${hint}`);
}
