import { type Case, kindNamed } from '../../cases/index.ts';
import { type CheckResult, compose } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { BUGS, type BugName } from '../../cluster/shared/bugs.ts';
import type { Plan } from '../../nemesis/plan.ts';
import type {
  KeyOperation,
  RunReport,
  RunSummary,
  Violation,
} from '../../reports/model/run-report.ts';
import { counted } from '../../reports/wording.ts';
import { outagesInWords } from '../run/outages.ts';
import type { SimulationResult } from '../run/simulation.ts';
import { labelOf } from '../settings/case-name.ts';
import { formatDuration, SECOND_US } from '../settings/duration.ts';
import type { RunOptions } from '../settings/options.ts';
import { quoted, replayCommand, shownSettings } from '../settings/replay-command.ts';
import { formatScale } from '../settings/scalar.ts';
import { EXIT, exitCodeOf } from '../store/exit-code.ts';
import type { LogStore } from '../store/log-files.ts';
import { composeHeadline, rulesOf } from './compose-headline.ts';
import { answersOf, composeMemory, findCulprit } from './compose-memory.ts';
import { suspectTransfers } from './suspect-transfers.ts';

/** A plan, or a case or nemesis of one's own, by its whole path. */
const NAMES_A_FILE = /(?:[ =,]|processes:)'?\//;

/**
 * How to go on from a run. On real servers time passes once, so there is only the same again.
 *
 * @param replay runs the run from its options, without its folder
 */
function nextCommands({ options, paths }: ReportInput, replay: string, hasFailure: boolean) {
  const where = NAMES_A_FILE.test(replay) ? 'in any folder' : 'on any machine';
  const again = { purpose: `Run it ${where}`, command: replay };
  if (options.target !== undefined) return [again];
  const step = (purpose: string, words: string) => ({ purpose, command: `npx wavetank ${words}` });
  const folder = quoted(paths.folder);
  const closer = [
    step('Open a SQL prompt at the failure', `serve --at ${quoted(`${paths.folder}@failure`)}`),
    step('Find a smaller run that fails', `shrink ${folder}`),
  ];
  return [step('Run it again', `replay ${folder}`), ...(hasFailure ? closer : []), again];
}

/** Log lines shown before and after the first violation; virtual µs. */
const LOG_BEFORE_US = 10 * SECOND_US;
const LOG_AFTER_US = 5 * SECOND_US;
/** Log lines shown at most. */
const LOG_LINES = 400;
/** Operations shown at most. */
const KEY_OPERATIONS = 20;

/** Gaps of this version, stated in every report. */
const NOT_CHECKED: readonly string[] = [
  'Memory: only the queries of readers (--memory-mix) are repeated without a quota and compared.',
  'Logs: panics are told by the places that recover from them, not looked for in the logs.',
];

/** Guarantees that the ledger does not test. */
const BEYOND_THE_LEDGER =
  'Isolation: no check looks for anomalies other than those that the ledger contract shows.';

/** Checks of the simulated cluster that need a view inside the servers. */
const ONLY_SEEN_INSIDE =
  'The inside of the servers: no trace, no invariants of Raft, PD and transactions.';
/** There may also have been no statement that held any. */
const MEMORY_CONTROL = 'Memory control: what statements held against their quota.';

export interface ReportInput {
  readonly options: RunOptions;
  readonly case: Case;
  readonly plan: Plan;
  /** Profile of the simulated nodes, or product and version of real servers. */
  readonly version: string;
  readonly result: SimulationResult;
  readonly wallSeconds: number;
  readonly peakMemoryBytes: number;
  readonly versions: RunReport['versions'];
  readonly logs: LogStore;
  readonly find: (indices: readonly number[]) => Promise<Op[]>;
  /** Paths as they are printed. */
  readonly paths: { readonly folder: string; readonly html: string; readonly plan: string };
}

/** Makes the one value that every rendering starts from. */
export async function composeReport(input: ReportInput): Promise<RunReport> {
  const { options, result, versions, paths } = input;
  const { check } = compose(result.checks);
  const deciding = result.checks.find(({ name }) => name === check);
  const operations = await keyOperations(input, deciding);
  const violation = firstViolation(input, operations);
  const headline = composeHeadline(result.checks);
  const suspects = await input.find(deciding?.ops ?? []);
  const culprit = result.memory && deciding && findCulprit(result.memory, deciding, suspects);
  const answers = culprit && answersOf(suspects);
  const memory = result.memory && composeMemory(result.memory, input.logs, culprit, answers);
  const replay = replayCommand(options, paths.plan);
  return {
    summary: summarize(input),
    configuration: configuration(input),
    versions,
    nodes: result.nodes,
    phases: result.phases,
    plan: input.plan.faults.map((fault) => ({
      ...fault,
      atUs: fault.atUs + result.planStartUs,
      untilUs: fault.untilUs + result.planStartUs,
    })),
    faults: result.faults,
    ...(result.outages === undefined ? {} : { outages: result.outages }),
    series: result.series,
    ...(memory === undefined ? {} : { memory }),
    checks: result.checks,
    ...(headline === undefined ? {} : { headline }),
    rules: rulesOf(result.checks),
    ...(violation === undefined ? {} : { firstViolation: violation }),
    keyOperations: operations,
    notChecked: [
      ...(result.memory === undefined ? [ONLY_SEEN_INSIDE] : []),
      ...((result.memory?.measured ?? 0) === 0 ? [MEMORY_CONTROL] : []),
      ...NOT_CHECKED,
      ...(options.case === 'ledger' ? [BEYOND_THE_LEDGER] : []),
    ],
    replayCommand: replay,
    ...(canRunInPage(input) ? { options } : {}),
    commands: nextCommands(input, replay, violation !== undefined),
  };
}

/**
 * The page leaves out faults of Wavetank's own cases; it carries no case that is defined elsewhere.
 */
function canRunInPage({ result, options, plan }: ReportInput): boolean {
  const carried = options.target === undefined && kindNamed(options.case) !== undefined;
  return carried && plan.faults.length > 0 && compose(result.checks).verdict !== 'valid';
}

function summarize(input: ReportInput): RunSummary {
  const { options, result, paths } = input;
  const { verdict, cause } = compose(result.checks);
  const seededDefects = options.bugs.map((name) => ({ name, effect: BUGS[name as BugName] }));
  const used = result.memory;
  const memory = used && { quota: used.quota, peakTracked: used.peakTracked, actions: used.counts };
  return {
    schema: 'wavetank.run/1',
    verdict,
    exitCode: result.crashed ? EXIT.crashed : exitCodeOf(verdict, result.checks),
    cause: cause === '' ? whatHeld(result) : cause,
    case: labelOf(options.case),
    profile: input.version,
    scale: formatScale(options.scaleDenominator),
    preset: options.preset,
    seed: options.seed,
    ...(options.bugs.length === 0 ? {} : { seededDefects }),
    hash: result.hash,
    simulatedSeconds: result.simulatedUs / SECOND_US,
    wallSeconds: input.wallSeconds,
    events: result.events,
    peakMemoryBytes: input.peakMemoryBytes,
    operations: result.tally.operations,
    verifications: result.tally.verifications,
    faults: result.faults.map(({ atUs, untilUs, effect: _, note: __, ...fault }) => ({
      ...fault,
      at: atUs / SECOND_US,
      until: untilUs / SECOND_US,
    })),
    ...(result.counters === undefined ? {} : { cluster: result.counters }),
    ...(memory === undefined ? {} : { memory }),
    checks: result.checks.map(({ name, verdict, cause }) => ({ name, verdict, cause })),
    runDir: paths.folder,
    report: paths.html,
  };
}

function whatHeld(result: SimulationResult): string {
  const { tally, faults, outages, checks, simulatedUs, events } = result;
  const { ok } = tally.operations;
  const { ok: passed, failed } = tally.verifications;
  const length = formatDuration(Math.floor(simulatedUs / SECOND_US) * SECOND_US);
  const verified = passed + failed === 0 ? '' : `, ${counted(passed, 'verification')}`;
  const over = `${counted(ok, 'operation')}${verified} and ${counted(faults.length, 'fault')}`;
  const seen = outages === undefined ? '' : `; ${outagesInWords(outages)}`;
  return `all ${checks.length} checks held over ${over} in ${length}${events > 0 ? ' of virtual time' : ''}${seen}`;
}

function configuration({ options, case: workload }: ReportInput): RunReport['configuration'] {
  const own = shownSettings(options).map(({ flag, value }) => ({ name: flag, value }));
  const ofCase = workload.settings.map(([name, value]) => ({ name, value }));
  const names = new Set(ofCase.map(({ name }) => name));
  return [...own.filter(({ name }) => !names.has(name)), ...ofCase];
}

/** Checks whose findings are about the leaders of a region or of PD. */
const SCENES: readonly string[] = ['cluster.invariants', 'truth.rows'];

/** The earliest time at which a check saw something wrong, and the logs around it. */
function firstViolation(input: ReportInput, operations: KeyOperation[]): Violation | undefined {
  const { checks, scene } = input.result;
  const [first] = checks
    .flatMap(({ name, verdict, atUs }) =>
      verdict === 'invalid' && atUs !== undefined ? { check: name, atUs } : [],
    )
    .sort((a, b) => a.atUs - b.atUs);
  if (first === undefined) return undefined;
  const { check, atUs } = first;
  const fromUs = Math.max(0, atUs - LOG_BEFORE_US);
  const untilUs = atUs + LOG_AFTER_US;
  const about = operations.find(({ why, op }) => why === check && op.completedAtUs === atUs);
  const began = about && { beganUs: about.op.invokedAtUs };
  const logs = input.logs.window(fromUs, untilUs, LOG_LINES);
  const violation = { ...began, check, atUs, fromUs, untilUs, ...logs };
  // The scene of a violation does not explain an earlier finding of another check.
  return scene !== undefined && SCENES.includes(check) ? { ...violation, scene } : violation;
}

async function keyOperations({ result, find }: ReportInput, deciding: CheckResult | undefined) {
  const { checks, truth } = result;
  const why = new Map<number, string>();
  for (const { name, verdict, ops } of checks) {
    if (verdict === 'valid') continue;
    for (const index of ops) if (!why.has(index) && why.size < KEY_OPERATIONS) why.set(index, name);
  }
  if (deciding !== undefined) {
    for (const { index } of await suspectTransfers(deciding, find)) why.set(index, deciding.name);
  }
  const found = await find([...why.keys()]);
  return found.map((op): KeyOperation => {
    const commitTs = op.startTs === undefined ? undefined : truth?.commitTsOf(op.startTs);
    return { op, why: why.get(op.index) ?? '', ...(commitTs === undefined ? {} : { commitTs }) };
  });
}
