/**
 * `wavetank quota` runs a user's query under falling memory quotas, which is called a *sweep*. The
 * query runs on one connection, in one optimistic transaction that is never committed. `script/`
 * reduces a dump or a pasted session to plain statements, and only edits text. `guard/` then checks
 * the tokens of exactly the text that will be sent, without a grammar. So a mistake in `script/`
 * cannot let an unsafe statement through. Results are streamed into checksums, and
 * `checker/quota/sweep-checks.ts` passes the executions to the judge. Without a target, the same
 * code runs against a simulated cluster that is served over TCP.
 */
import { UsageError } from '../../base/usage-error.ts';
import { confirm, RISKS_OF_BREACHES } from '../../commands/shared/confirm.ts';
import { Interrupt } from '../../commands/shared/interrupt.ts';
import { LongWork } from '../../commands/shared/long-work.ts';
import { printResult, sayFor } from '../../commands/shared/output.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { renderQuotaText } from '../../reports/text/quota-text.ts';
import { labelOf, summaryOf } from '../../reports/wording/quota-table.ts';
import { bytes } from '../../reports/wording/wording.ts';
import { redactFields } from '../../runner/logs/redact-fields.ts';
import { Interrupted } from '../../runner/phases/interrupted.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { outOf, readConfig } from '../../runner/request/resolve.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { simulatedProfile } from '../../runner/settings/tidb-version.ts';
import { readPassword } from '../servers/connect/password.ts';
import { isServerFailure } from '../servers/connect/server-queries.ts';
import { shrinkNewFindings } from '../servers/findings/shrink-new-findings.ts';
import { realTarget } from '../servers/real-target.ts';
import type { Servers } from '../servers/start/servers.ts';
import { composeSweep } from './compose-sweep.ts';
import { inspectTarget, type SweepTarget } from './inspect-server.ts';
import { listedTargets } from './listed-targets.ts';
import type { QueryFile } from './query-file.ts';
import type { QuotaFlags } from './quota-options.ts';
import { composeQuotaReport, saveQuotaReport } from './quota-report.ts';
import { readQueryFile } from './read-query-file.ts';
import { withSetup } from './setup.ts';
import { Sweep, type SweepRequest } from './sweep.ts';
import { type SweepSettings, sweepSettingsOf, timeLimitMs } from './sweep-settings.ts';

const RISKS =
  'Use a staging server. The query will run many times and exceed its memory quota on purpose. ' +
  `${RISKS_OF_BREACHES} DDL on its tables waits until the sweep is over.`;

/** `wavetank quota`: runs a query under falling memory quotas, and checks how it degrades. */
export async function quotaCommand(name: string, given: QuotaFlags): Promise<number> {
  const { target, profile } = await configuredTarget(given);
  const flags = { ...(target && { target }), ...(profile && { tidbVersion: profile }), ...given };
  // Here these two are not the settings of a run.
  const { target: _target, tidbVersion: _version, ...others } = flags;
  const out = await outOf(others);
  const { expectedFindings } = {
    ...(await readConfig(flags.config)).settings,
    ...parseSettings(others),
  };
  const settings = { ...sweepSettingsOf(flags), expectedFindings };
  const file = await readQueryFile(name);
  const startedAt = new Date().toISOString();
  const listed = listedTargets(flags);
  const isEstimate = listed.every((options) => targetOf(options).isSimulated);
  const result = await withSimulation(listed, file, (served) =>
    measure({ listed, served }, file, settings, flags),
  );
  const { ignored, query, sha256 } = file;
  const facts = { isEstimate, file: file.name, sha256, sql: query.sql, ignored, startedAt };
  const report = saveQuotaReport(out, composeQuotaReport(redactFields({ ...facts, ...result })));
  printResult(flags, report, (look) => renderQuotaText(report, look));
  return report.exitCode;
}

interface Targets {
  readonly listed: readonly ServerOptions[];
  /** The simulation, if it is listed. */
  readonly served: { readonly servers: Servers; readonly password: string } | undefined;
}

async function measure(
  { listed, served }: Targets,
  file: QueryFile,
  settings: SweepSettings,
  flags: QuotaFlags,
) {
  const real = listed.map(targetOf).filter(({ isSimulated }) => !isSimulated);
  if (real.some(({ isDisposable }) => isDisposable)) assertHasSetup(file, 'a new cluster');
  const hasExisting = real.some(({ isDisposable }) => !isDisposable);
  const password = hasExisting ? readPassword(flags.passwordFile) : '';
  const say = sayFor(flags);
  const opened: Servers[] = [];
  const targets: SweepTarget[] = [];
  try {
    for (const options of listed) {
      const { isSimulated, isDisposable } = targetOf(options);
      if (isSimulated && served) {
        targets.push(await inspectTarget(options, served.servers, served.password, file));
        continue;
      }
      const interrupt = new Interrupt(say);
      const servers = await realTarget(options)
        .open({ plan: { faults: [] }, say, stopping: () => interrupt.asked })
        .finally(() => interrupt.dispose());
      opened.push(servers);
      const own = servers.password ?? (isDisposable ? '' : password);
      targets.push(await inspectTarget(options, servers, own, file));
    }
    const existing = targets.filter(({ isDisposable }) => !isDisposable);
    if (hasExisting) await confirmSweep(existing, file, flags);
    return await sweepAll(targets, file, settings, flags);
  } finally {
    for (const servers of opened) await servers.stop();
  }
}

function assertHasSetup({ name, setup }: QueryFile, where: string): void {
  if (setup.length > 0) return;
  throw new UsageError(
    `${name}: ${where} has no tables: add --target=mysql://user@host:port/database, ` +
      'or put CREATE TABLE and INSERT statements before the query',
  );
}

/** Serves the simulation during `work`, if it is one of the targets. */
async function withSimulation<T>(
  listed: readonly ServerOptions[],
  file: QueryFile,
  work: (served: Targets['served']) => Promise<T>,
): Promise<T> {
  const options = listed.find((one) => targetOf(one).isSimulated);
  if (options === undefined) return work(undefined);
  if (options.passwordFile) throw new UsageError('--password-file works only with --target');
  assertHasSetup(file, 'the simulation');
  const { withServedSimulation } = await import('./served-simulation.ts');
  return withServedSimulation(simulatedProfile(options.tidbVersion), (servers, password) =>
    work({ servers, password }),
  );
}

/** One target after the other, so that only one statement runs at a time. */
async function sweepAll(
  targets: readonly SweepTarget[],
  file: QueryFile,
  settings: SweepSettings,
  flags: QuotaFlags,
) {
  let running = 'setup';
  const stopping = 'killing the statement (press Ctrl-C again to exit without waiting)';
  const work = new LongWork(flags, () => ({ parts: [running], done: 0 }), stopping);
  const progress: SweepRequest['progress'] = ({ name }, execution) => {
    running = `${name} · ${labelOf(execution)}`;
    if ('ending' in execution) work.say(`${running}: ${summaryOf([execution]).ending}`);
  };
  const sweeps: TargetSweep[] = [];
  let hasHung = false;
  try {
    for (const target of targets) {
      running = `${target.name} · setup`;
      // The simulation agrees with real servers on remedies no more often than chance.
      const own = { ...settings, triesRemedies: settings.triesRemedies && !target.isSimulated };
      const sweep = new Sweep(target, { file, settings: own, stop: work.stop, progress });
      if (hasHung) sweep.abortReason = 'not run, because a statement hangs elsewhere';
      else if (work.stop.aborted) sweep.abortReason = 'interrupted';
      else await runWithSetup(sweep, sweeps.length === 0);
      hasHung ||= sweep.hasHung;
      const swept = await composeSweep(sweep, flags);
      const { findings = [], settings: where } = swept;
      running = `${target.name} · repetitions`;
      const control = {
        say: (text: string) => work.say(printable(text)),
        stopping: () => work.stop.aborted,
      };
      sweeps.push(
        where && !target.isServed
          ? { ...swept, findings: await shrinkNewFindings(findings, where, control) }
          : swept,
      );
    }
  } finally {
    work.end();
  }
  return { targets: sweeps, interrupted: work.stop.aborted };
}

/** After the first target an obstacle is only recorded, so that no finding is lost. */
async function runWithSetup(sweep: Sweep, isFirst: boolean): Promise<void> {
  const { target, request } = sweep;
  const { file, settings, stop } = request;
  const limits = { ...settings, timeoutMs: timeLimitMs(settings), stop };
  try {
    await withSetup(target, file.setup, limits, sweep);
  } catch (thrown) {
    const error = isServerFailure(thrown)
      ? new UsageError(`--target: ${target.name}: ${thrown.message}`)
      : thrown;
    const isRecorded = error instanceof Interrupted || (error instanceof UsageError && !isFirst);
    if (!isRecorded) throw error;
    sweep.abortReason = error.message;
  }
}

/**
 * Names the servers and the risks, and asks. It comes before the first execution, because even
 * that may exceed its quota. Throws a `UsageError` unless the user agrees.
 */
async function confirmSweep(targets: readonly SweepTarget[], file: QueryFile, flags: QuotaFlags) {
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
