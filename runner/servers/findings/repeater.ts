import { SECOND_US } from '../../../base/time-units.ts';
import {
  type ReferenceExecution,
  ScenarioRunner,
} from '../../../cases/memory/execute/scenario-runner.ts';
import { failureText, ignoreFailure } from '../../../cases/responses.ts';
import type { ContractFinding, ContractProblem, Rate } from '../../../checker/contract/finding.ts';
import { exampleOf } from '../../../checker/contract/finding-groups.ts';
import { judge } from '../../../checker/contract/judge.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { hasSymptomOf, signatureOf } from '../../../checker/contract/signature.ts';
import { OwnAccess } from '../contract/own-access.ts';
import type { RealAccess } from '../contract/real-access.ts';
import type { RealContract } from '../contract/real-contract.ts';
import { openWorld } from '../open-world.ts';
import { realTarget } from '../real-target.ts';
import type { RealWorld } from '../real-world.ts';
import { assertHasQuota } from '../server-info.ts';
import type { ServerOptions } from '../servers.ts';

export const REPETITIONS = 20;

/** The repetitions of one finding end after this time, and its reference within it. */
const FINDING_LIMIT_US = 120 * SECOND_US;

/** A hung statement stays on an existing server until its owner restarts it. */
const MAX_HANGS_ON_EXISTING = 4;

export interface RepeatControl {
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
}

/** Executes the scenarios of findings again, without faults. */
export class FindingRepeater {
  private readonly access: RealAccess;
  private readonly runner: ScenarioRunner;

  private constructor(
    readonly world: RealWorld,
    private readonly control: RepeatControl,
    { memory = {} }: ServerOptions,
  ) {
    this.access = (world.contract as RealContract).exclusiveAccess(memory);
    this.runner = new ScenarioRunner({
      server: this.access,
      isVirtual: false,
      nowUs: () => world.nowUs(),
    });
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
    try {
      return await work(repeater);
    } finally {
      await repeater.runner.tables.drop().catch(ignoreFailure);
      await world.stop();
    }
  }

  /** Measures the rate of a finding. A server of our own is restarted for it. */
  async repeat(finding: ContractFinding): Promise<Repeated> {
    const none = { rate: { failed: 0, of: 0 }, finding, others: [] };
    const obstacle = this.obstacleTo(finding);
    if (obstacle !== undefined) return { ...none, obstacle };
    this.runner.tables.reset();
    const reference = await this.referenceOf(finding.scenario as Scenario);
    if (typeof reference === 'string') return { ...none, obstacle: reference };
    return this.execute(finding, reference, ({ of }) => of >= REPETITIONS);
  }

  /** The execution without pressure, or why the scenario cannot run. */
  async referenceOf(scenario: Scenario): Promise<ReferenceExecution | string> {
    // Nobody reads them, and they must not pile up.
    this.world.drainLogs(() => {});
    try {
      await this.runner.tables.prepare(scenario);
      // The finding may be that the statement cannot even be planned.
      const explained = (await this.runner.explain(scenario).catch(ignoreFailure)) ?? {
        scenario,
        plan: '',
        operators: [],
      };
      const reference = await this.runner.reference(explained, FINDING_LIMIT_US);
      const { error } = reference.record;
      return error !== undefined && judge(reference.record).length === 0
        ? `it fails without pressure: ${error}`
        : reference;
    } catch (error) {
      return `its setup failed: ${failureText(error)}`;
    }
  }

  /** Executes the scenario of a reference until `isEnough`, and counts the finding. */
  async execute(
    original: ContractFinding,
    reference: ReferenceExecution,
    isEnough: (rate: Rate) => boolean,
  ): Promise<Repeated> {
    const untilUs = this.world.nowUs() + FINDING_LIMIT_US;
    const rate = { failed: 0, of: 0 };
    const others = new Set<string>();
    let finding = original;
    let hangsLeft = this.isOwn ? Infinity : MAX_HANGS_ON_EXISTING;
    let obstacle = 'interrupted';
    for (let tries = 0; tries < 2 * REPETITIONS && !isEnough(rate) && hangsLeft > 0; tries++) {
      if (this.control.stopping() || this.world.nowUs() > untilUs) break;
      const executed = await this.runner
        .execute(reference, reference.scenario, original.kind === 'excess memory')
        .catch(ignoreFailure);
      if (executed === undefined) break;
      const { record } = executed;
      const problems = judge(record);
      const exact = problems.find((problem) => hasSymptomOf(problem, original.signature));
      const same = exact ?? problems.find((problem) => this.lacksOnlyStack(problem, original));
      for (const problem of problems) if (problem !== same) others.add(signatureOf(problem));
      if (record.ending === 'hung') hangsLeft--;
      if (same !== undefined && rate.failed++ === 0 && same === exact)
        finding = { ...original, ...exampleOf(same, record) };
      if (same !== undefined || record.ending !== 'interrupted') rate.of++;
      else obstacle = `its preparation failed: ${record.error}`;
    }
    return { rate, finding, others: [...others], ...(rate.of === 0 && { obstacle }) };
  }

  /** Without a log file, a session panic shows only as a lost connection. */
  private lacksOnlyStack(problem: ContractProblem, { kind, stack }: ContractFinding): boolean {
    const wasLogged = kind === 'session panic' && stack !== undefined;
    return wasLogged && !this.access.has('log') && problem.symptom === 'connection lost';
  }

  get isOwn(): boolean {
    return this.access instanceof OwnAccess;
  }

  obstacleTo({ scenario, rule, kind, stack }: ContractFinding): string | undefined {
    if (scenario === undefined || scenario.lacksRows)
      return 'the rows of its tables were not saved';
    const changesServer =
      Object.keys(scenario.server ?? {}).length > 0 || scenario.event === 'server limit';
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
