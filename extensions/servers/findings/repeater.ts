import { SECOND_US } from '../../../base/time-units.ts';
import { Damage } from '../../../cases/memory/execute/damage.ts';
import { failureText, ignoreFailure } from '../../../cases/shared/responses.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type {
  ContractFinding,
  ContractViolation,
  Rate,
} from '../../../checker/contract/finding.ts';
import { exampleOf } from '../../../checker/contract/finding-groups.ts';
import { judge } from '../../../checker/contract/judge.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { hasGlobalQuota, isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import { hasSymptomOf, signatureOf } from '../../../checker/contract/signature.ts';
import type { Repro } from '../../../reports/bug-report/repro-steps.ts';
import type { ServerOptions } from '../../../runner/settings/options.ts';
import { formerNames } from '../../../runner/signatures/former-names.ts';
import { assertHasQuota } from '../connect/server-info.ts';
import { OwnAccess } from '../observe/contract/own-access.ts';
import type { RealAccess } from '../observe/contract/real-access.ts';
import type { RealContract } from '../observe/contract/real-contract.ts';
import type { RealWorld } from '../observe/real-world.ts';
import { openWorld } from '../open-world.ts';
import { realTarget } from '../real-target.ts';
import type { Opening } from '../start/servers.ts';
import { REPETITIONS, repetitionsFor } from './repetitions.ts';
import { type Baseline, ScriptRunner } from './script-runner.ts';
import { NO_STORAGE_BYTES } from './smaller-scenarios.ts';

/** The repetitions of a finding that has recurred end after this time. */
const FAILING_LIMIT_US = 120 * SECOND_US;

const STOP_POLL_MS = 500;

/** Repetitions that may fail before they reach the statement. */
export const MAX_LOST = 10;

/** A hung statement stays on an existing server until its owner restarts it. */
const MAX_HANGS_ON_EXISTING = 4;

export const TOO_SLOW = 'it is too slow without pressure';

export interface RepeatControl extends Pick<Opening, 'coverage'> {
  say(text: string): void;
  stopping(): boolean;
}

export interface Repeated {
  readonly rate: Rate;
  /** The finding with the first repetition that failed as its example. */
  readonly finding: ContractFinding;
  /** The signatures of the other problems that the repetitions had. */
  readonly others: readonly string[];
  /** Why the finding could not be repeated, or could not have been seen. */
  readonly obstacle?: string;
  /** The first repetition that failed. */
  readonly example?: ExecutionRecord | undefined;
}

export function notRepeated(finding: ContractFinding, obstacle: string): Repeated {
  return { rate: { failed: 0, of: 0 }, finding, others: [], obstacle };
}

/** Why a script cannot be judged, given its execution without pressure; undefined if it can. */
export function whyNoBaseline(repro: Repro, record: ExecutionRecord): string | undefined {
  if (record.ending === 'timed out') return `${TOO_SLOW}: ${record.error}`;
  // A script tests errors too, and a statement may break the contract before it gets to its own.
  const mayFail = repro.scenario.isScript && repro.kind !== 'wrong error';
  return record.error !== undefined && judge(record).length === 0 && !mayFail
    ? `it fails without pressure: ${record.error}`
    : undefined;
}

/** Executes the scripts of findings again, without faults. */
export class FindingRepeater {
  private readonly access: RealAccess;
  private readonly runner: ScriptRunner;
  /** Both since the work on the current finding began. */
  private damage = new Damage();
  private hangs = 0;

  private constructor(
    readonly world: RealWorld,
    private readonly control: RepeatControl,
    { memory = {} }: ServerOptions,
  ) {
    this.access = (world.contract as RealContract).exclusiveAccess(memory);
    this.runner = new ScriptRunner(
      this.access,
      () => world.nowUs(),
      () => control.stopping(),
    );
  }

  /** Opens the servers for `work`. Throws a `UsageError` if they are not TiDB. */
  static async using<T>(
    where: ServerOptions,
    control: RepeatControl,
    work: (repeater: FindingRepeater) => Promise<T>,
  ): Promise<T> {
    const world = await openWorld({
      target: realTarget(where),
      passwordFile: where.passwordFile,
      ...control,
      evidence: where,
      leavesNothing: true,
      checkServer: (version) => assertHasQuota(version),
    });
    const repeater = new FindingRepeater(world, control, where);
    // A statement may take minutes to reach its limit, and to obey its KILL.
    const watch = setInterval(() => {
      if (!control.stopping()) return;
      clearInterval(watch);
      void world.servers.halt?.();
    }, STOP_POLL_MS);
    try {
      return await work(repeater);
    } finally {
      clearInterval(watch);
      await repeater.runner.tables.drop().catch(ignoreFailure);
      await world.stop();
    }
  }

  /** Begins the work on a finding. A server of our own is restarted for it. */
  begin(): void {
    this.runner.tables.reset();
    this.damage = new Damage();
    this.hangs = 0;
  }

  /** The next script creates its tables again, which on TiKV would survive a restart. */
  forgetTables(): void {
    this.runner.tables.forget();
  }

  /**
   * Executes the whole script of a finding, as often as its saved rate needs to show it. Once it
   * has failed, the usual number is enough.
   *
   * @param watch is told the rate so far
   * @param isDecided ends the repetitions early
   */
  async repeat(
    finding: ContractFinding,
    watch?: (rate: Rate) => void,
    isDecided?: (rate: Rate) => boolean,
  ): Promise<Repeated> {
    const obstacle = this.obstacleTo(finding);
    if (obstacle !== undefined) return notRepeated(finding, obstacle);
    this.begin();
    const baseline = await this.baselineOf({ ...finding, scenario: finding.scenario as Scenario });
    if (typeof baseline === 'string') return notRepeated(finding, baseline);
    const needed = repetitionsFor(finding.rate);
    const untilUs = this.nowUs() + FAILING_LIMIT_US;
    const isEnough = ({ failed, of }: Rate): boolean => {
      watch?.({ failed, of });
      if (isDecided?.({ failed, of })) return true;
      return failed === 0 ? of >= needed : of >= REPETITIONS || this.nowUs() > untilUs;
    };
    const repeated = await this.execute(finding, baseline, isEnough, true);
    const { failed, of } = repeated.rate;
    const isCutShort = failed === 0 && of > 0 && of < needed && !this.control.stopping();
    return isCutShort
      ? { ...repeated, obstacle: `only ${of} of ${needed} repetitions could be completed` }
      : repeated;
  }

  /** What a script does without pressure, or why it cannot run. */
  async baselineOf(repro: Repro, limitUs?: number): Promise<Baseline | string> {
    // Nobody reads them, and they must not pile up.
    this.world.drainLogs(() => {});
    try {
      const { baseline, record } = await this.runner.baselineOf(repro, limitUs);
      if (this.control.stopping()) return 'interrupted';
      return whyNoBaseline(repro, record) ?? baseline;
    } catch (error) {
      return `its setup failed: ${failureText(error)}`;
    }
  }

  /** The columns of its result; undefined if it cannot be a derived table. */
  columnsOf(repro: Repro): Promise<readonly string[] | undefined> {
    return this.runner.columnsOf(repro).catch(ignoreFailure);
  }

  /**
   * Executes a script until `isEnough`, and counts the finding.
   *
   * @param isWhole whether every repetition also creates the tables
   */
  async execute(
    original: ContractFinding,
    baseline: Baseline,
    isEnough: (rate: Rate) => boolean,
    isWhole = false,
  ): Promise<Repeated> {
    const rate = { failed: 0, of: 0 };
    const others = new Set<string>();
    const { scenario, output } = baseline;
    const { sql, quotaBytes } = scenario;
    let finding: ContractFinding = {
      ...original,
      scenario,
      sql,
      quotaBytes,
      ...(output && { output }),
    };
    let example: ExecutionRecord | undefined;
    let obstacle: string | undefined;
    for (let lost = 0; lost < MAX_LOST && !isEnough(rate) && this.mayGoOn(); ) {
      const record = await this.tryOnce(baseline, isWhole);
      if (typeof record === 'string') {
        obstacle = record;
        break;
      }
      const problems = judge(record, undefined, this.world.version.name);
      const exact = problems.find((problem) => repeats(problem, record, original));
      const same = exact ?? problems.find((problem) => this.lacksOnlyStack(problem, original));
      for (const problem of problems) if (problem !== same) others.add(signatureOf(problem));
      if (same !== undefined && rate.failed++ === 0) {
        example = record;
        const { spill: _, ...rest } = finding;
        if (same === exact) finding = { ...rest, ...exampleOf(same, record) };
      }
      if (same !== undefined || record.ending !== 'interrupted') rate.of++;
      else {
        lost++;
        obstacle = `its preparation failed: ${record.error}`;
      }
    }
    if (isWhole && example?.result === 'different' && this.mayGoOn())
      finding = await this.withValues(finding, example, baseline);
    obstacle ??= this.control.stopping()
      ? 'interrupted'
      : 'earlier hangs or leaks have worn out the server: restart it';
    return { rate, finding, example, others: [...others], ...(rate.of === 0 && { obstacle }) };
  }

  /** Repetitions compare only digests, so the values of a wrong result need further executions. */
  async withValues(
    finding: ContractFinding,
    example: ExecutionRecord,
    baseline: Baseline,
  ): Promise<ContractFinding> {
    const differingValues = await this.runner.differingValues(baseline).catch(ignoreFailure);
    if (differingValues === undefined) return finding;
    const violations = judge({ ...example, differingValues });
    const { observed } = violations.find((one) => repeats(one, example, finding)) ?? finding;
    return { ...finding, observed };
  }

  /** Undefined if its tables could not be prepared, or if its server may have been stopped. */
  async executeOnce(baseline: Baseline, isWhole = false): Promise<ExecutionRecord | undefined> {
    const record = await this.tryOnce(baseline, isWhole);
    return typeof record === 'string' ? undefined : record;
  }

  /** Undefined if the server limit cancelled none of the probe's statements. */
  probeVictim(): Promise<ExecutionRecord | undefined> {
    return this.runner.probeVictim().catch(ignoreFailure);
  }

  /** The record of one execution, or why there is none. */
  private async tryOnce(baseline: Baseline, isWhole: boolean): Promise<ExecutionRecord | string> {
    const record = await this.runner
      .execute(baseline, isWhole)
      .catch((error: unknown) => `its setup failed: ${failureText(error)}`);
    if (this.control.stopping()) return 'interrupted';
    if (typeof record !== 'string') this.addDamage(record);
    return record;
  }

  nowUs(): number {
    return this.world.nowUs();
  }

  private mayGoOn(): boolean {
    const isDamaged = this.hangs >= MAX_HANGS_ON_EXISTING || this.damage.excess !== undefined;
    return !this.control.stopping() && (this.isOwn || !isDamaged);
  }

  /** Only a restart frees what hangs and leaks leave. */
  private addDamage(record: ExecutionRecord): void {
    this.damage.add(record);
    if (record.ending === 'hung') this.hangs++;
    if (this.isOwn && this.damage.excess !== undefined) this.begin();
    else if (this.isOwn && mayFillStorage(record)) this.runner.tables.reset();
  }

  /** Without a log file, a session panic shows only as a lost connection. */
  private lacksOnlyStack(problem: ContractViolation, { kind, stack }: ContractFinding): boolean {
    const wasLogged = kind === 'session panic' && stack !== undefined;
    return wasLogged && !this.access.has('log') && problem.symptom === 'connection lost';
  }

  get isOwn(): boolean {
    return this.access instanceof OwnAccess;
  }

  obstacleTo(finding: ContractFinding): string | undefined {
    if (!isRepeatable(finding)) return 'the rows of its tables were not saved';
    const { scenario, rule, kind, stack } = finding;
    const changesServer =
      Object.keys(scenario.server ?? {}).length > 0 ||
      scenario.isScript ||
      scenario.event === 'server limit' ||
      hasGlobalQuota(scenario);
    if (changesServer && !this.isOwn)
      return 'it changes settings of the server: use --target=local';
    const isPanic = kind === 'worker panic' && stack !== undefined;
    const needsDumps =
      rule === 'quota.no-leak.goroutines' || (kind === 'excess memory' && stack !== undefined);
    const needed =
      rule === 'quota.no-leak.files'
        ? 'tmpStorage'
        : needsDumps
          ? 'statusPort'
          : isPanic
            ? 'log'
            : undefined;
    return needed && !this.access.has(needed)
      ? `it would not be seen: ${this.access.sources[needed].remark}`
      : undefined;
  }
}

/** Whether the next execution would find less storage than its script states, and fail sooner. */
function mayFillStorage({ scenario, ending, leakedFiles = 0 }: ExecutionRecord): boolean {
  const bytes = scenario?.server?.tmpStorageQuotaBytes ?? 0;
  return bytes > NO_STORAGE_BYTES && (ending === 'hung' || leakedFiles > 0);
}

/** A stored or expected finding may have the name that an earlier release gave it. */
function repeats(
  violation: ContractViolation,
  record: ExecutionRecord,
  { parts }: ContractFinding,
): boolean {
  return [violation, ...formerNames(violation, record)].some((name) => hasSymptomOf(name, parts));
}
