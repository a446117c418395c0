/** Labels findings by executing their scripts on both builds, without faults. */

import { sum } from 'simple-statistics';
import { groupBy } from '../../../base/group-by.ts';
import { formatSize } from '../../../base/size.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { environmentOf, type Scenario } from '../../../checker/contract/scenario.ts';
import type { Label } from '../../../rules/label.ts';
import { type FindingRepeater, type Repeated, TOO_SLOW } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';
import {
  type BuildRates,
  decisionOf,
  labelOfScript,
  nextSide,
  recursOnBuildAlone,
  shareOf,
} from './evidence.ts';
import { otherQuotaOnBase } from './other-quotas.ts';
import { allEnded, onBoth, type Sides } from './sides.ts';

/** Repetitions on the build of a script that has not failed yet. The time left decides. */
const TRIES = { least: 3, most: 30 };

/** A script that has failed mostly on the build goes on for this long, even after the deadline. */
const DECISION_US = 120 * SECOND_US;

/** The base executes a script under other quotas for at most this long. */
const OTHER_QUOTAS_US = 20 * SECOND_US;

/** Without pressure, a script gets its share of the time, and at least this much. */
const BASELINE_US = 30 * SECOND_US;

/** A script that fails less often could not be decided in that time. */
const LEAST_SHARE = 0.1;

/**
 * From this failure on the build on, both servers restart and get new tables after each one. The
 * repetitions in one process and on one set of tables are not independent.
 */
const FAILURES_BEFORE_RESTART = 2;

export type ScriptRepeater = Pick<
  FindingRepeater,
  'begin' | 'forgetTables' | 'baselineOf' | 'execute' | 'withValues'
>;

export interface ScriptWork {
  readonly pairs: readonly Sides<ScriptRepeater>[];
  readonly untilUs: number;
  nowUs(): number;
  stopping(): boolean;
  /** The number of such calls in the run, which share its chance of a false alarm; by default 1. */
  readonly rounds?: number;
  /** Scripts with a lower rank are repeated first. */
  rankOf?(script: ContractFinding, isOwn: boolean): number;
  /** Whether the defect of a confirmed regression explains a finding too. */
  isExplained?(finding: ContractFinding): boolean;
  /** Is told each finding once it fails the run, or has no script left. */
  labelled(finding: LabelledFinding): void;
}

export type LabelledFinding = ContractFinding & { readonly label: Label };

/**
 * Resolves to the findings whose scripts it had begun when it was stopped, with their labels so far.
 *
 * @param findings each as a list of the same finding with different scripts, its own first
 */
export async function labelByScripts(
  findings: readonly (readonly ContractFinding[])[],
  work: ScriptWork,
): Promise<LabelledFinding[]> {
  const scripts = findings.flatMap((own) => own.map((script) => ({ script, own })));
  // Other server settings need a restart, and other tables take seconds to fill.
  const ranked = scripts
    .map((one) => ({ ...one, rank: work.rankOf?.(one.script, one.script === one.own[0]) ?? 0 }))
    .sort((a, b) => a.rank - b.rank);
  const queue = [
    ...groupBy(ranked, ({ script, rank }) => `${rank} ${environmentOf(script.scenario)}`).values(),
  ].flat();
  const tried = new Map(findings.map((own) => [own, [] as LabelledFinding[]]));
  // Each further rank gets half as much of the time.
  const unfinished = new Map(ranked.map(({ script, rank }) => [script, 2 ** -rank]));
  const testOn = async (sides: Sides<ScriptRepeater>): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const { script, own, rank } = next;
      const results = tried.get(own);
      const leftUs = work.untilUs - work.nowUs();
      const isFirst = script === own[0];
      // Past the deadline, a finding still gets its own script and the least similar one.
      if (results && (leftUs > 0 || own.indexOf(script) < 2)) {
        const share = (work.pairs.length * 2 ** -rank) / sum([...unfinished.values()]);
        const shareUs = leftUs * Math.min(1, share);
        const test = new ScriptTest(script, scripts.length * (work.rounds ?? 1), sides, work);
        const isAwaited = (): boolean => queue.some((one) => one.script === one.own[0]);
        const result = await test.run(shareUs, isFirst, isAwaited);
        results.splice(isFirst ? 0 : results.length, 0, result);
      }
      if (work.stopping()) return;
      unfinished.delete(script);
      const isFinal = results?.some(failsRun) || !own.some((one) => unfinished.has(one));
      if (results && isFinal && tried.delete(own)) work.labelled(decisive(results));
    }
  };
  await allEnded(work.pairs.map(testOn));
  return [...tried.values()].filter((results) => results.length > 0).map(decisive);
}

/** A degradation is dropped unless it is a regression. */
function failsRun(result: LabelledFinding): boolean {
  return isDegradation(result) ? result.label.name === 'regression' : result.label.fails;
}

/** One regression suffices, however many other scripts with its signature are inherited. */
function decisive(results: readonly LabelledFinding[]): LabelledFinding {
  const named = (name: Label['name']) => results.find(({ label }) => label.name === name);
  const inherited = named('inherited');
  const failing = named('regression') ?? results.find(({ label }) => label.fails);
  if (failing === undefined) return inherited ?? (results[0] as LabelledFinding);
  if (inherited === undefined) return failing;
  const reason = `${failing.label.reason}, which has this signature with another script`;
  return { ...failing, label: { ...failing.label, reason } };
}

/** The repetitions of one script. One statement runs at a time, so both builds see equal load. */
class ScriptTest {
  private readonly rates = { build: { failed: 0, of: 0 }, base: { failed: 0, of: 0 } };
  /** The first repetition that failed on the build. */
  private example: ContractFinding | undefined = undefined;
  private limitUs = BASELINE_US;
  private readonly seenOnBuild = new Set<string>();

  constructor(
    private readonly finding: ContractFinding,
    private readonly scripts: number,
    private readonly sides: Sides<ScriptRepeater>,
    private readonly work: ScriptWork,
  ) {}

  /**
   * @param shareUs its part of the time that is left
   * @param isFirst whether it is the finding's own script, which is never tried only once
   * @param isAwaited whether another finding has not been repeated at all
   */
  async run(shareUs: number, isFirst: boolean, isAwaited: () => boolean): Promise<LabelledFinding> {
    const { rates, work, scripts } = this;
    this.limitUs = Math.max(BASELINE_US, shareUs);
    const baselines = await this.prepare();
    if (work.stopping()) return this.result();
    if (typeof baselines.build === 'string') return this.result(`on the build, ${baselines.build}`);
    // On a busy machine, equal builds end on either side of the limit.
    if (typeof baselines.base === 'string' && baselines.base.startsWith(TOO_SLOW))
      return this.result(`on the base, ${baselines.base}`);
    if (typeof baselines.base === 'string')
      return this.onBuildAlone(baselines.build, baselines.base);
    const fromUs = work.nowUs();
    // Restarts take most of the time, and an explained finding is no regression of its own. But the
    // figures of a degradation do differ between two processes of one build.
    const needsRestarts = isDegradation(this.finding) || !work.isExplained?.(this.finding);
    let restartAfter = needsRestarts ? FAILURES_BEFORE_RESTART : Infinity;
    while (decisionOf(rates, scripts) === undefined && !work.stopping()) {
      const side = nextSide(rates);
      const spentUs = work.nowUs() - fromUs;
      if (side === 'build' && !isWorthMore(rates, spentUs, shareUs, isFirst ? TRIES.least : 1))
        break;
      // Further repetitions would only rename a failure, while another defect could go unreported.
      if (spentUs > shareUs && this.hasFailedAfresh && isAwaited()) break;
      if (side === 'build' && rates.build.failed === restartAfter) {
        const isFirstRestart = restartAfter++ === FAILURES_BEFORE_RESTART;
        const inherited = isFirstRestart && (await this.underOtherQuota(baselines.base));
        if (inherited) return inherited;
        await this.restart();
      }
      const obstacle = await this.execute(side, baselines[side] as Baseline);
      if (obstacle === undefined || work.stopping()) continue;
      if (side === 'base' && rates.base.of === 0)
        return this.onBuildAlone(baselines.build, obstacle);
      return this.result(`on the ${side}, ${obstacle}`);
    }
    return this.result();
  }

  /** Whether the script already fails the run, and has also failed after a restart. */
  private get hasFailedAfresh(): boolean {
    return this.rates.build.failed > FAILURES_BEFORE_RESTART && failsRun(this.result());
  }

  private async underOtherQuota(baseline: Baseline): Promise<LabelledFinding | undefined> {
    const untilUs = this.work.nowUs() + OTHER_QUOTAS_US;
    const stopping = (): boolean => this.work.stopping() || this.work.nowUs() > untilUs;
    const work = { repeater: this.sides.base, baseline, stopping };
    const bytes = await otherQuotaOnBase(this.finding, work);
    if (bytes === undefined) return undefined;
    const { label, ...finding } = this.result();
    const reason = `${label.reason}; the base fails too, under a quota of ${formatSize(bytes)}`;
    return { ...finding, label: { ...label, name: 'inherited', fails: false, reason } };
  }

  /** An obstacle counts only if a restart does not remove it. */
  private async prepare(): Promise<Sides<Baseline | string>> {
    const repro = { ...this.finding, scenario: this.finding.scenario as Scenario };
    return onBoth(async (side) => {
      const repeater = this.sides[side];
      const first = await repeater.baselineOf(repro, this.limitUs);
      if (typeof first !== 'string' || first.startsWith(TOO_SLOW) || this.work.stopping())
        return first;
      repeater.begin();
      return repeater.baselineOf(repro, this.limitUs);
    });
  }

  private async restart(): Promise<void> {
    for (const repeater of Object.values(this.sides)) {
      repeater.begin();
      repeater.forgetTables();
    }
    await this.prepare();
  }

  /** Returns why it could not be executed, if a restart does not help either. */
  private async execute(side: keyof Sides, baseline: Baseline): Promise<string | undefined> {
    const repeater = this.sides[side];
    const once = () => repeater.execute(this.finding, baseline, ({ of }) => of > 0);
    let repeated = await once();
    if (repeated.rate.of === 0 && !this.work.stopping()) {
      repeater.begin();
      repeated = await once();
    }
    if (repeated.rate.of === 0) return repeated.obstacle ?? 'it could not be executed';
    const hasFailed = repeated.rate.failed > 0 || (side === 'base' && this.isRenamed(repeated));
    this.rates[side].of++;
    if (hasFailed) this.rates[side].failed++;
    if (side === 'base') return undefined;
    const { finding, example } = repeated;
    if (hasFailed && example?.result === 'different')
      this.example ??= await repeater.withValues(finding, example, baseline);
    else if (hasFailed) this.example ??= finding;
    for (const signature of repeated.others) this.seenOnBuild.add(signature);
    return undefined;
  }

  /** A change that renames a function changes the signature of a defect that it has inherited. */
  private isRenamed({ others }: Repeated): boolean {
    const { kind, stack, parts } = this.finding;
    const isFrame = (text: string): boolean => /\w\.\w/.test(text);
    const isOwn = (one: string): boolean =>
      one.startsWith(`${kind}: `) && !this.seenOnBuild.has(one);
    return stack !== undefined && isFrame(parts.symptom) && others.filter(isOwn).some(isFrame);
  }

  /** The base lacks something that the script uses, so the defect is in code that is new. */
  private async onBuildAlone(baseline: Baseline, obstacle: string): Promise<LabelledFinding> {
    const { build } = this.rates;
    while (build.failed === 0 && build.of < TRIES.least && !this.work.stopping())
      if ((await this.execute('build', baseline)) !== undefined) break;
    const result = this.result(`on the base, ${obstacle}`);
    return { ...result, label: { ...result.label, fails: build.failed > 0 } };
  }

  private result(obstacle?: string): LabelledFinding {
    const label = labelOfScript(this.rates, this.scripts);
    const reason = obstacle === undefined ? label.reason : `${label.reason}; ${obstacle}`;
    const rate = label.build.of > 0 && { rate: label.build };
    return { ...(this.example ?? this.finding), ...rate, label: { ...label, reason } };
  }
}

function isWorthMore(
  rates: BuildRates,
  spentUs: number,
  shareUs: number,
  leastTries: number,
): boolean {
  const { build, base } = rates;
  if (build.of < leastTries) return true;
  // The script already fails the run, and a few more failures make it a regression.
  if (recursOnBuildAlone(rates) && build.of < TRIES.most) return true;
  if (build.failed === 0) return spentUs < shareUs && build.of < TRIES.most;
  const isPromising = shareOf(build) >= Math.max(LEAST_SHARE, 4 * shareOf(base));
  if (isPromising) return spentUs < Math.max(shareUs, DECISION_US);
  return spentUs < shareUs && (base.failed === 0 || build.of < TRIES.most);
}
