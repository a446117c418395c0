import { type Flags, formatCommand } from '../../base/format-command.ts';
import { redactSql } from '../../base/sql-text/redact.ts';
import { compose } from '../../checker/checker.ts';
import { notExamined } from '../../checker/contract/contract-checker.ts';
import {
  type Execution,
  type ExecutionRecord,
  hasResult,
} from '../../checker/contract/execution.ts';
import { operatorsIn } from '../../checker/contract/operators.ts';
import { panicViolation } from '../../checker/contract/panics.ts';
import { withStatements } from '../../checker/contract/scenario.ts';
import { checkSweep } from '../../checker/quota/sweep-checks.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { formatAddress } from '../../runner/settings/address.ts';
import { formerNames } from '../../runner/signatures/former-names.ts';
import type { SweepRecord } from './query-runner.ts';
import type { QuotaFlags } from './quota-options.ts';
import { quotaWithoutSpill, sufficientQuota } from './quota-steps.ts';
import type { Sweep } from './sweep.ts';
import { scenarioOf } from './sweep-scenario.ts';

const SIMULATED = { state: 'not given', remark: 'that needs a real server' } as const;
const NO_SOURCES = { log: SIMULATED, tmpStorage: SIMULATED, statusPort: SIMULATED };
const NO_USAGE =
  'the statement summary is disabled, or has other executions of the same query mixed in; ' +
  '"completed" may hide a spill';

/** Gathers the evidence from outside the connection, and runs the checks. */
export async function composeSweep(sweep: Sweep, flags: QuotaFlags): Promise<TargetSweep> {
  const { target, request, remedies, untriedRemedies, abortReason, emptyTables } = sweep;
  const records = await completeRecords(sweep);
  const executions = records.map(storedPartOf);
  const hasSpilled = executions.some(
    ({ diskBytes = 0, leakedFiles = 0 }) => diskBytes + leakedFiles > 0,
  );
  const sources = target.isSimulated ? NO_SOURCES : target.observer.monitor.sources(hasSpilled);
  const { checks, findings, expectedNext } = checkSweep({
    executions: records,
    alarms: loggedAlarms(sweep),
    version: target.version,
    expectedFindings: request.settings.expectedFindings,
    aliasesOf: formerNames,
    nondeterminism: request.settings.isDeterministic
      ? { constructs: [], affectsRowCount: false }
      : target.nondeterminism,
    onlyLogs: target.onlyLogs,
    throttles: target.throttles,
    sources,
    abortReason,
    emptyTables,
  });
  const lacksUsage = executions.some((one) => hasResult(one) && one.memoryBytes === undefined);
  const gaps = [
    // The simulation has no status port.
    ...notExamined(target.isServed ? { ...sources, statusPort: { state: 'examined' } } : sources),
    lacksUsage && `memory and disk usage of some executions: ${NO_USAGE}`,
    target.onlyLogs && 'cancellation: the OOM action of the server is LOG, so it cancels nothing',
  ].filter((text) => text !== false);
  const isServed = target.isServed && !target.isSimulated;
  const version = isServed ? `simulated ${target.version}` : target.version;
  const measured = executions.filter(({ remedy }) => remedy === undefined);
  const sufficientQuotaBytes = sufficientQuota(sweep.steps, measured);
  const inMemoryQuotaBytes = quotaWithoutSpill(sweep.steps, measured);
  const advice = {
    ...(sufficientQuotaBytes !== undefined && { sufficientQuotaBytes }),
    ...(inMemoryQuotaBytes !== undefined && { inMemoryQuotaBytes }),
  };
  return {
    server: target.name,
    version,
    ...(isServed && { isServed }),
    ...(target.isSimulated && { isEstimate: true }),
    verdict: compose(checks).verdict,
    executions,
    ...(emptyTables.length > 0 ? { emptyTables } : advice),
    spillSwitchesOff: sweep.spillSwitchesOff,
    remedies,
    ...(untriedRemedies.length > 0 && { untriedRemedies }),
    checks,
    findings,
    ...(!target.isServed && { expectedNext }),
    ...originOf(sweep, version, flags),
    notExamined: gaps,
  };
}

function loggedAlarms({ target: { observer } }: Sweep): ExecutionRecord[] {
  observer.collect(true);
  return observer.node.reports.records.flatMap(({ record }) => (record.alarm ? record : []));
}

/** The things that a bug report and `replay` need to know about the server. */
function originOf(
  { target, request }: Sweep,
  version: string,
  flags: QuotaFlags,
): Pick<TargetSweep, 'origin' | 'settings'> {
  const commandWith = (where?: string): string =>
    formatCommand('quota', [request.file.name], { target: where, ...sweepFlags(flags) });
  // The simulation imitates the output of tidb_version().
  const build = target.isServed ? '' : target.build;
  const origin = { version, build, isSweep: true, isRedacted: true, quotedFolder: '' } as const;
  if (target.isSimulated)
    return { origin: { ...origin, command: commandWith(), isSimulated: true } };
  const address = { ...target.address, ...(target.database && { database: target.database }) };
  const name = target.isDisposable ? target.name : formatAddress(address);
  return {
    origin: { ...origin, command: commandWith(name) },
    settings: { ...target.opened, target: name },
  };
}

/** The flags that decide which executions a sweep makes, and how they are judged. */
function sweepFlags({
  tidbVersion,
  from,
  upTo,
  downTo,
  rounds,
  deterministic,
}: QuotaFlags): Flags<'quota'> {
  return {
    'tidb-version': tidbVersion,
    from,
    'up-to': upTo,
    'down-to': downTo,
    rounds,
    deterministic,
  };
}

/** Adds the leaks, which show only after the connection has closed, and the steps. */
async function completeRecords({
  target,
  executions,
  request,
  definitions,
  secrets,
  plan,
  attribution,
}: Sweep): Promise<SweepRecord[]> {
  const last = executions.at(-1);
  const mask = secrets?.mask ?? redactSql;
  const leaks = last && (await target.observer.monitor.leaks(last));
  const late = (target.observer.monitor.logged().panics ?? []).filter(
    ({ connection }) => connection === undefined,
  );
  return executions.map((execution) => ({
    ...execution,
    ...(isOver(execution) && leaks?.get(execution)),
    ...(execution === last && { panics: [...(execution.panics ?? []), ...late] }),
    ...(plan !== '' && { plan, operators: operatorsIn(plan) }),
    ...(execution.result === 'different' && attribution && { attribution }),
    scenario: withStatements(scenarioOf(request.file, definitions, execution), mask),
  }));
}

/** A statement that may still be running has a right to its files. */
function isOver(execution: Execution): boolean {
  return (
    hasResult(execution) ||
    execution.session !== undefined ||
    ['failed', 'cancelled'].includes(execution.ending)
  );
}

/** The stacks and the steps are saved once, with each finding. */
function storedPartOf(record: SweepRecord): Execution {
  const {
    sql,
    scenario,
    plan,
    operators,
    referenceRows,
    attribution,
    panics = [],
    awaitsLogOf,
    leaksOnlyChunks,
    crash,
    spilledBy,
    leakedGoroutines,
    blocked,
    spinning,
    liveMemory,
    errorCaveat,
    enforcement,
    hasWriteBuffer,
    event,
    ...execution
  } = record;
  const panic = crash ?? panics.find(panicViolation);
  return {
    ...execution,
    ...(panic && { loggedPanic: shortened(`${panic.message}: ${panic.value}`, 240) }),
  };
}
