import { resolve } from 'node:path';
import { quoted } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { type CheckResult, decidingCheck } from '../../checker/checker.ts';
import { briefFinding } from '../../checker/contract/finding.ts';
import type { Op } from '../../checker/history.ts';
import { BUGS, type BugName } from '../../cluster/shared/bugs.ts';
import type { WorstStatement } from '../../reports/model/memory-report.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import type {
  KeyOperation,
  NextCommand,
  Remarks,
  RunReport,
  ViolationWindow,
} from '../../reports/model/run-report.ts';
import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';
import { isNotExercised } from '../../reports/summary/check-counts.ts';
import { skippedCases } from '../../reports/summary/rule-counts.ts';
import { uncheckedLeaks } from '../../reports/wording/growth-lines.ts';
import { asSentence } from '../../reports/wording/wording.ts';
import { redactFields } from '../logs/redact-fields.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { isInProgram, labelOfRun } from '../settings/case-name.ts';
import { replayCommand, shownSettings } from '../settings/replay-command.ts';
import { withEnd } from '../settings/run-length.ts';
import { formatScale } from '../settings/scalar.ts';
import { defectName } from '../settings/seeded-defects.ts';
import type { RunTarget } from '../settings/target.ts';
import { targetOf } from '../settings/target.ts';
import { violationsOfRun } from '../signatures/violations.ts';
import { isWavetankDefect } from '../simulation/own-defects.ts';
import { acceptableOf } from '../store/acceptable.ts';
import { EXIT, exitCodeOf } from '../store/exit-code.ts';
import { composeApplicationSequence } from './compose-application-sequence.ts';
import { composeBase } from './compose-base.ts';
import { composeDimensions } from './compose-dimensions.ts';
import { composeHeadline, rulesOf } from './compose-headline.ts';
import { fromReachedAge } from './compose-ledger.ts';
import {
  comparedResults,
  composeMemory,
  findCulprit,
  sampledVerifications,
  withSpillBlamed,
} from './compose-memory.ts';
import { composeRemarks, evidenceOfValid } from './compose-remarks.ts';
import { folderCommands, replayPartsOf } from './compose-repetition.ts';
import { composeSequence, memoryEvents, operationEvents } from './compose-sequence.ts';
import { statementEvents, withServerLogs } from './compose-server-evidence.ts';
import { type JudgedRun, judgeRun } from './judge-run.ts';
import { loggedMemoryEvents } from './logged-memory-events.ts';
import { markPanics } from './mark-panics.ts';
import type { ReportInput } from './report-input.ts';
import { sampleLogs } from './sample-logs.ts';

/** Where a command works, by the paths in it. */
function scopeOf(command: string): string {
  if (/[ =,]['"]?\.\.?\/|--plan=(?!\/|[A-Za-z]:\\)/.test(command)) return 'in this project';
  const hasAbsolutePath = /(?:[ =,]|processes:)['"]?(?:\/|[A-Za-z]:\\)/.test(command);
  return hasAbsolutePath ? 'in any folder' : 'on any machine';
}

/** @param replay command that repeats the run from its options, without its folder */
function nextCommands(input: ReportInput, replay: string, hasFailure: boolean): NextCommand[] {
  // Only the program that defined such a case can run it again.
  if (isInProgram(input.options.case)) return [];
  const again = { purpose: `Run it ${scopeOf(replay)}`, command: replay };
  return [...folderCommands(input, hasFailure), ...fromReachedAge(input), again];
}

/** Log lines shown before and after the first violation; virtual µs. */
const LOG_BEFORE_US = 10 * SECOND_US;
const LOG_AFTER_US = 5 * SECOND_US;
/** Maximum number of log lines shown. */
const LOG_LINES = 400;
/** Maximum number of operations shown. */
const KEY_OPERATIONS = 20;

/** Builds the report that every output format is rendered from. */
export async function composeReport(run: ReportInput): Promise<RunReport> {
  const judged = judgeRun(run.result, run.options);
  const { checks, findings, contenders } = judged;
  const input = { ...run, result: { ...run.result, checks } };
  const { options, result, versions, paths } = input;
  const target = targetOf(options);
  const deciding = decidingCheck(contenders);
  const operations = await keyOperations(input, deciding);
  const violation = firstViolation(input, deciding, operations);
  const headline = composeHeadline(contenders.map((one) => withServerLogs(one, input.logs)));
  const suspects = await input.find(deciding?.ops ?? []);
  const culprit = result.memory && deciding && findCulprit(result.memory, deciding);
  const answers = culprit && comparedResults(suspects);
  const redacted = <T>(part: T): T => (options.scriptFiles ? redactFields(part) : part);
  const memory =
    result.memory && redacted(composeMemory(result.memory, input.logs, culprit, answers));
  const requests = result.embedding?.eventsOf(deciding?.name ?? '', deciding?.variant) ?? [];
  const sequence =
    composeApplicationSequence(requests, result.faults) ??
    (deciding && sequenceOf(input, deciding, suspects, memory?.worst));
  const reachedUs = result.simulatedUs - result.planStartUs;
  const replay = replayCommand(withEnd(options, reachedUs), paths.plan);
  const origin = {
    version: input.version,
    build: result.build ?? '',
    ...(target.isSimulated && { isSimulated: true as const }),
    ...(options.scriptFiles && { isRedacted: true as const }),
    ...(result.base && { builds: { build: result.base.build, base: result.base.base } }),
    quotedFolder: quoted(paths.folder),
    ...(result.base && { absoluteFolder: quoted(resolve(paths.folder)) }),
    command: replay,
  };
  const remarks = composeRemarks(input, judged.counters);
  const report = markPanics({
    summary: summarize(input, judged, headline, remarks),
    configuration: configuration(input),
    versions,
    nodes: result.nodes,
    phases: result.phases,
    plan: result.plan.faults.map((fault) => {
      const originUs = result.planStartUs + (fault.after?.fromUs ?? 0);
      return { ...fault, atUs: fault.atUs + originUs, untilUs: fault.untilUs + originUs };
    }),
    faults: result.faults,
    ...(result.outages === undefined ? {} : { outages: result.outages }),
    ...(result.ofServers?.cluster && { realCluster: result.ofServers.cluster }),
    series: result.series,
    ...sampledVerifications(result.pressure),
    ...(memory === undefined ? {} : { memory }),
    ...(result.base?.diff && { change: result.base.diff }),
    ...(result.contract && { contract: { ...result.contract, findings, origin } }),
    checks: result.checks.map((check) =>
      withServerLogs(withSpillBlamed(check, result.memory), input.logs),
    ),
    ...(headline === undefined ? {} : { headline }),
    rules: rulesOf(result.checks),
    ...(violation && { firstViolation: violation }),
    logSample: sampleLogs(input.logs.sample),
    ...(sequence && { sequence }),
    keyOperations: operations,
    remarks,
    notChecked: notChecked(input),
    replayCommand: replay,
    ...(target.isSimulated && replayPartsOf(input, headline, violation !== undefined)),
    commands: nextCommands(input, replay, violation !== undefined),
  });
  return redacted(report);
}

/** The diagram of what the run itself recorded. A replay replaces it with a detailed one. */
function sequenceOf(
  { result: { nodes, faults, simulatedUs, memory }, logs }: ReportInput,
  { evidence, atUs = simulatedUs }: CheckResult,
  ops: readonly Op[],
  worst: WorstStatement | undefined,
): RunReport['sequence'] {
  if (evidence === undefined) return undefined;
  const { servers, statement } = evidence;
  const logged = statement && !memory ? loggedMemoryEvents(statement, atUs, logs) : undefined;
  const statements = (servers && statementEvents(servers)) ?? logged;
  const events = worst?.isCulprit ? memoryEvents(worst) : operationEvents(ops, evidence, nodes);
  return composeSequence({ nodes, faults, evidence, atUs, events: statements ?? events });
}

function summarize(
  input: ReportInput,
  { verdict, cause, check, findings, counters }: JudgedRun,
  headline: RunReport['headline'],
  remarks: Remarks,
): RunSummary {
  const { options, result, paths } = input;
  const seededDefects = options.bugs.map(withEffect);
  const checks = result.checks.map((one) => withSpillBlamed(one, result.memory));
  const violations = violationsOfRun({ verdict, cause, check, checks, findings });
  const sqlCombinations = result.checks.find((check) => check.combinations)?.combinations;
  const dimensions = composeDimensions(options, result);
  const used = result.memory;
  const memory = used && { quota: used.quota, peakTracked: used.peakTracked, actions: used.counts };
  return {
    schema: 'wavetank.run/1',
    verdict,
    exitCode: result.crashed ? EXIT.crashed : exitCodeOf(verdict, result.checks),
    cause: cause === '' ? evidenceOfValid(countersOf({ counters }), remarks, violations) : cause,
    check,
    case: labelOfRun(options),
    profile: input.version,
    ...(options.application?.database === 'mysql' && { simulatesMysql: true }),
    scale: formatScale(options.scaleDenominator),
    preset: options.preset,
    seed: options.seed,
    ...(options.bugs.length === 0 ? {} : { seededDefects }),
    ...(headline && { headline }),
    ...(violations.length > 0 && { violations }),
    ...composeBase(result, violations),
    ...(isWavetankDefect(options, result.checks) && { isWavetankDefect: true }),
    ...(result.unexpected?.length && { unexpected: result.unexpected }),
    ...acceptableOf(result.unexpected, violations),
    hash: result.hash,
    ...(hasLostTrace(result, targetOf(options)) && { lostTrace: true }),
    simulatedSeconds: result.simulatedUs / SECOND_US,
    ...(result.endedEarly && { endedEarly: result.endedEarly }),
    ...(result.interrupted && { interrupted: true }),
    ...(result.aborted && { aborted: true }),
    wallSeconds: input.wallSeconds,
    events: result.events,
    peakMemoryBytes: input.peakMemoryBytes,
    operations: result.tally.operations,
    ...(result.tally.unfinished > 0 && { unfinishedOperations: result.tally.unfinished }),
    verifications: result.tally.verifications,
    faults: result.faults.map(({ atUs, untilUs, effect: _, note: __, ...fault }) => ({
      ...fault,
      at: atUs / SECOND_US,
      until: untilUs / SECOND_US,
    })),
    ...(result.counters === undefined ? {} : { cluster: result.counters }),
    ...(memory === undefined ? {} : { memory }),
    ...(result.ofServers && { servers: result.ofServers.summary }),
    counters,
    ...(result.recovery?.length && { recovery: result.recovery }),
    ...(result.errors && { errors: result.errors }),
    ...(input.case.warnings?.size && { caseWarnings: [...input.case.warnings] }),
    ...(options.leftOut && { leftOut: options.leftOut }),
    ...(dimensions && { dimensions }),
    ...(sqlCombinations && { sqlCombinations }),
    ...(result.contract && { findings: findings.map(briefFinding) }),
    checks: result.checks.map(summaryOfCheck),
    runDir: paths.folder,
    report: paths.html,
  };
}

function withEffect(name: string): { readonly name: string; readonly effect: string } {
  return { name, effect: BUGS[defectName(name) as BugName] };
}

function summaryOfCheck(check: CheckResult): SummaryCheck {
  const { name, verdict, cause, examined, unit, skipped, rules, rule, variant, expected } = check;
  const others = new Set(check.alsoViolated?.map((one) => one.rule).filter((id) => id !== rule));
  return {
    name,
    verdict,
    cause,
    examined,
    unit,
    exercised: !isNotExercised(check),
    ...(skipped && { skipped }),
    ...(rules && { rules }),
    ...(rule && { rule }),
    ...(variant && { variant }),
    ...(others.size > 0 && { alsoViolated: [...others] }),
    ...(expected && { expected }),
    ...(check.isCutShort && { isCutShort: true }),
  };
}

/** Gaps that no check of this run covers. Unexercised checks are listed separately. */
function notChecked({ result, options }: ReportInput): string[] {
  const gaps = composeGaps(result, targetOf(options));
  const leaks = uncheckedLeaks(result.checks);
  const unseen = [...(result.contract?.notExamined ?? []), ...(leaks ? [leaks] : [])].map(
    (text) => `${asSentence(text)}.`,
  );
  return [
    ...gaps,
    ...unseen,
    ...unjudgedLoad(result),
    ...(capabilitiesOf(options.case).notChecked ?? []),
  ];
}

function unjudgedLoad({ recovery = [] }: PhasesResult): string[] {
  const last = recovery.findLast(({ reason }) => reason !== undefined);
  if (last === undefined) return [];
  const rates = `${last.load.perSecond} operations/s, undisturbed ${last.baseline.perSecond}`;
  return [`The throughput after a fault was not judged: ${last.reason} (${rates}).`];
}

function configuration({ options, case: workload }: ReportInput): RunReport['configuration'] {
  const own = shownSettings(options).map(({ flag, value }) => ({ name: flag, value }));
  const ofCase = workload.settings.map(([name, value]) => ({ name, value }));
  const names = new Set(ofCase.map(({ name }) => name));
  return [...own.filter(({ name }) => !names.has(name)), ...ofCase];
}

/** The earliest violation that any check found, with the log lines around it. */
function firstViolation(
  input: ReportInput,
  deciding: CheckResult | undefined,
  operations: KeyOperation[],
): ViolationWindow | undefined {
  const { scene } = input.result;
  const { name: check = '', verdict, atUs } = deciding ?? {};
  if (verdict !== 'invalid' || atUs === undefined) return undefined;
  const fromUs = Math.max(0, atUs - LOG_BEFORE_US);
  const untilUs = atUs + LOG_AFTER_US;
  const about = operations.find(({ why, op }) => why === check && op.completedAtUs === atUs);
  const began = about && { beganUs: about.op.invokedAtUs };
  const logs = input.logs.window(fromUs, untilUs, LOG_LINES, atUs);
  return { ...began, check, atUs, fromUs, untilUs, ...logs, ...(scene && { scene }) };
}

async function keyOperations({ result, find }: ReportInput, deciding: CheckResult | undefined) {
  const { checks, truth } = result;
  const why = new Map<number, string>();
  for (const { name, verdict, ops } of deciding ? [deciding, ...checks] : checks) {
    if (verdict === 'valid') continue;
    for (const index of ops) if (!why.has(index) && why.size < KEY_OPERATIONS) why.set(index, name);
  }
  const found = await find([...why.keys()]);
  return found.map((op): KeyOperation => {
    const commitTs = op.startTs === undefined ? undefined : truth?.commitTsOf(op.startTs);
    return { op, why: why.get(op.index) ?? '', ...(commitTs === undefined ? {} : { commitTs }) };
  });
}

/** What no check of a run covers because of its target. */
function composeGaps(result: PhasesResult, target: RunTarget): string[] {
  if (hasLostTrace(result, target))
    return ['Server internals: their checks were lost with the process of the run.'];
  return target.isSimulated
    ? [target.notChecked, ...skippedCases(result.checks)]
    : [target.notChecked];
}

/** Only the history is left of a simulation whose process has died. */
function hasLostTrace({ hash }: PhasesResult, target: RunTarget): boolean {
  return target.isSimulated && hash === '';
}
