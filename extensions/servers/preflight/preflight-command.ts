import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { kindNamed } from '../../../cases/index.ts';
import { compose } from '../../../checker/checker.ts';
import { Interrupt } from '../../../commands/shared/interrupt.ts';
import { printResult, sayFor } from '../../../commands/shared/output.ts';
import { printable } from '../../../reports/terminal/printable.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import type { RunCommandFlags } from '../../../runner/request/common-flags.ts';
import { resolve } from '../../../runner/request/resolve.ts';
import type { Loaded } from '../../../runner/run/load-definitions.ts';
import { loadDefinitions } from '../../../runner/run/load-definitions.ts';
import { decidePlan } from '../../../runner/settings/decide-plan.ts';
import { targetOf } from '../../../runner/settings/target.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import type { Diagnosis } from '../fault/diagnosis.ts';
import { failed, ok } from '../fault/diagnosis.ts';
import { realTarget, withNodesOf } from '../real-target.ts';
import { checkBase } from '../regressions/index.ts';
import { assembleTarget } from '../run/assemble-target.ts';
import { preflight } from './preflight.ts';

const RUN_TIME_US = 2 * SECOND_US;
const LIMIT_MS = 30_000;
const SUBJECT = 'trial run';

export type PreflightFlags = RunCommandFlags & { readonly nemesis?: string; readonly force?: true };

/** The result of `wavetank preflight --json`. */
export interface PreflightResult {
  readonly schema: 'wavetank.preflight/1';
  /** Whether no check failed, and the preflight was not interrupted. */
  readonly ready: boolean;
  /** The rows of the table: `subject`, `status` (ok, warning, failed or skipped) and `detail`. */
  readonly checks: readonly Omit<Diagnosis, 'fault'>[];
}

/** `wavetank preflight`: finds out whether a run with the same flags would work on real servers. */
export async function preflightCommand(
  caseName: string | undefined,
  flags: PreflightFlags,
): Promise<number> {
  const resolved = await resolve(caseName, flags);
  if (targetOf(resolved.options).isSimulated) {
    throw new UsageError('preflight checks real servers: add --target, as you would to run');
  }
  const loaded = await loadDefinitions(resolved.options);
  const target = realTarget(loaded.options);
  const namesFaults = flags.nemesis !== undefined || flags.plan !== undefined;
  const plan = namesFaults ? decidePlan(withNodesOf(target, loaded.options)) : undefined;
  const say = sayFor(flags);
  const interrupt = new Interrupt(say);
  const stopping = (): boolean => interrupt.asked;
  const rows: Diagnosis[] = [];
  try {
    const force = flags.force === true;
    await checkBase(loaded.options, { say, stopping });
    rows.push(...(await preflight({ ...loaded, target, plan, force, say, stopping })));
    const isUserCase = kindNamed(loaded.options.case) === undefined;
    if (isUserCase && !stopping() && !rows.some(isFailure)) {
      rows.push(await tryCase(loaded, stopping));
    }
  } finally {
    interrupt.dispose();
  }
  const result: PreflightResult = {
    schema: 'wavetank.preflight/1',
    ready: !stopping() && !rows.some(isFailure),
    checks: rows.map(({ subject, status, detail }) => ({ subject, status, detail })),
  };
  printResult(flags, result, () => renderTable(result));
  if (stopping()) return EXIT.unknown;
  return result.ready ? EXIT.valid : EXIT.usage;
}

function isFailure({ status }: Pick<Diagnosis, 'status'>): boolean {
  return status === 'failed';
}

const SIGNS: Readonly<Record<Diagnosis['status'], string>> = {
  ok: '✓ ok     ',
  warning: '! warning',
  failed: '✗ failed ',
  skipped: '- skipped',
};

/** Details are not wrapped, so that the commands in them can be copied. */
function renderTable({ ready, checks }: PreflightResult): string {
  const width = Math.max(...checks.map(({ subject }) => subject.length));
  const lines = checks.map(
    ({ subject, status, detail }) => `${SIGNS[status]}  ${subject.padEnd(width)}  ${detail}`,
  );
  const failures = checks.filter(isFailure).length;
  const problem = failures === 0 ? 'interrupted' : `${counted(failures, 'check')} failed`;
  return `${printable(lines.join('\n'))}\n\n${ready ? 'ready' : `not ready: ${problem}`}\n`;
}

/** Runs a user's case briefly and without faults: only that shows which privileges it needs. */
async function tryCase({ options, kind }: Loaded, stopping: () => boolean): Promise<Diagnosis> {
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
