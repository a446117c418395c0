/** The steps of a comparison with the base, and their time. */

import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { span } from '../../../base/virtual-time.ts';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { type ContractFinding, harmOfFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import { WRONG_VICTIM } from '../../../checker/contract/needless-cancellation.ts';
import { SPILL_VARIABLE } from '../../../checker/contract/scenario.ts';
import { isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import {
  type ComparisonFacts,
  type CoverageFacts,
  describeLabel,
} from '../../../reports/wording/base-answer.ts';
import { harmsData } from '../../../rules/harm.ts';
import type { Label } from '../../../rules/label.ts';
import type { Violation } from '../../../rules/violation.ts';
import type { PhasesInput, PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { Interrupted } from '../../../runner/phases/interrupted.ts';
import { pinnedSettings } from '../../../runner/phases/pinned-settings.ts';
import type { CompareRequest, CompareWithBase } from '../../../runner/run/open-run.ts';
import { isCutOff } from '../../../runner/run/time-limit.ts';
import { entryOf } from '../../../runner/signatures/entry.ts';
import { formerNames } from '../../../runner/signatures/former-names.ts';
import { coverageOfChange } from '../change/change-coverage.ts';
import { changeBetween } from '../change/checkout.ts';
import type { CoverageFolder } from '../process/coverage-folder.ts';
import { Announcer } from './announcer.ts';
import { labelByProbe } from './by-probe.ts';
import { type LabelledFinding, labelByScripts, type ScriptWork } from './by-script.ts';
import { labelBySeed } from './by-seed.ts';
import { findDegradations } from './degradation.ts';
import { isolatingStatements } from './isolating-statements.ts';
import { isKnown, rankerOf, scriptsOf } from './label-order.ts';
import { labelledResult } from './labelled-result.ts';
import { withOneFindingPerDefect } from './one-finding-per-defect.ts';
import { repeatRun, violationsIn } from './repeat-run.ts';
import { explains, type NeedsOf } from './same-defect.ts';
import type { SampledStatement, SearchSamples } from './samples.ts';
import { type Sides, usingPairs } from './sides.ts';
import { withStackEvidence } from './stack-in-change.ts';

/**
 * The comparison takes as long as the workload. The findings that are no known defect come first,
 * with so much time each, and at most `mostShare` in all. The search for degradations then ends
 * early enough to leave that time to its own candidates, and `leastShare` to the known defects.
 */
const FOR_LABELS = { leastShare: 0.1, mostShare: 0.6, eachUs: 40 * SECOND_US };

/** A finding in so many statements is repeated by its seed if none of its scripts shows it. */
const MANY_STATEMENTS = 4;

/** A repeated search goes on for this long after the time at which the run had its findings. */
const SEARCH_MARGIN_US = 30 * SECOND_US;

/** Go may first have to build its tool. */
const COVERAGE_MS = { usual: 120_000, hurried: 5000 };

interface ComparedInput extends Pick<PhasesInput, 'server' | 'version'> {
  readonly builds: ComparedBuilds;
  readonly jobs: number;
  readonly coverage: CoverageFolder | undefined;
  readonly whyNoAim: string | undefined;
}

export function comparerOf(input: ComparedInput, samples: SearchSamples): CompareWithBase {
  return (result, request) => new Comparison(result, request, input, samples).run();
}

class Comparison {
  private readonly labels = new Map<string, Label>();
  private readonly findings: Map<string, ContractFinding>;
  private readonly violations: readonly Violation[];
  private readonly workloadUs: number;
  private compared: readonly SampledStatement[] = [];
  private coveredLaunches = 0;
  private covered: CoverageFacts = {};
  private change: readonly MarkedDiff[] | undefined = undefined;
  /** The labels so far of what is not decided, which stand if the time ends. */
  private readonly open = new Map<string, Label>();
  private readonly announcer = new Announcer(
    () => this.request.save(this.labelled('the comparison with the base has not finished')),
    (text) => this.request.say(text),
  );

  constructor(
    private readonly result: PhasesResult,
    private readonly request: CompareRequest,
    private readonly input: ComparedInput,
    private readonly samples: SearchSamples,
  ) {
    const { findings = [] } = result.contract ?? {};
    const { runTimeUs, stopAtUs = runTimeUs } = request.options;
    this.workloadUs = Math.min(runTimeUs, stopAtUs);
    this.findings = new Map(findings.map((finding) => [finding.name, finding]));
    this.violations = violationsIn(result).filter(
      ({ isExpected, harm }) => !isExpected && harm !== undefined,
    );
  }

  async run(): Promise<PhasesResult> {
    const { request } = this;
    const hasWork = this.violations.length + this.samples.healthyStatements.length > 0;
    if (hasWork) this.announcer.announce();
    await this.announcer.flush();
    await this.readCoverage();
    if (!hasWork) return this.labelled();
    let failure: string | undefined;
    try {
      if (!request.stopping()) await this.repeatScripts();
      if (!request.stopping()) await this.repeatSeed();
    } catch (error) {
      if (error instanceof UsageError && !request.stopping())
        failure = `the comparison with the base failed: ${oneLine(error.message)}`;
      else if (!(error instanceof Interrupted || request.stopping())) throw error;
    }
    const isInterrupted = request.stopping() && !isCutOff(request.timeLimit);
    if (failure === undefined && !isInterrupted) this.labelTheRest();
    await this.announcer.flush();
    await this.readCoverage();
    if (!isInterrupted) return this.labelled(failure);
    return { ...this.labelled('the comparison with the base was interrupted'), interrupted: true };
  }

  /** After the workload, and again after the comparison. A failure keeps the earlier figures. */
  private async readCoverage(): Promise<void> {
    const { builds, coverage } = this.input;
    if (coverage === undefined) return;
    const limitMs = this.request.stopping() ? COVERAGE_MS.hurried : COVERAGE_MS.usual;
    const { cutOffMs = Infinity } = this.request.timeLimit ?? {};
    const leftMs = Math.max(COVERAGE_MS.hurried, cutOffMs - performance.now());
    const facts = await coverageOfChange(builds, coverage, Math.min(limitMs, leftMs));
    const { coverage: earlier, diff } = this.covered;
    const lostProcesses = (earlier?.lostProcesses ?? 0) + coverage.launches - this.coveredLaunches;
    this.coveredLaunches = coverage.launches;
    const isKept = facts.coverage === undefined && earlier && diff;
    this.covered = isKept ? { coverage: { ...earlier, lostProcesses }, diff } : facts;
  }

  /** What the time limit has left open is unconfirmed. */
  private labelTheRest(): void {
    const names = [...this.findings.values()].flatMap((one) => (one.isExpected ? [] : one.name));
    const byEntry = new Map(this.violations.map((one) => [entryOf(one), one]));
    for (const entry of new Set([...names, ...byEntry.keys()])) {
      if (this.labels.has(entry) || this.request.timeLimit === undefined) continue;
      const finding = this.findings.get(entry);
      const isScript = finding !== undefined && isRepeatable(finding);
      const soFar = this.open.get(entry) ?? notRepeated(isScript ? 'script' : 'seed');
      const reason = `${soFar.reason}; the time ended`;
      this.setLabel(entry, byEntry.get(entry), { ...soFar, reason, isCutShort: true });
    }
  }

  private get hasFullSearch(): boolean {
    const { search = 'full' } = this.request.options.caseOverrides;
    return this.samples.healthyStatements.length > 0 && search === 'full';
  }

  private labelled(incomplete?: string): PhasesResult {
    const facts = {
      ...this.input.builds,
      ...this.covered,
      ...this.aimFacts(),
      statements: this.compared.length,
      ...(incomplete && { incomplete }),
    };
    const all = { labels: this.labels, findings: [...this.findings.values()] };
    const labelled = withOneFindingPerDefect(all, this.needsOf);
    return labelledResult(this.result, { ...facts, ...labelled }, this.input);
  }

  private aimFacts(): Pick<ComparisonFacts, 'aim' | 'whyNoAim'> {
    const { compared, input } = this;
    const known = [...this.samples.healthyStatements, ...compared.filter(({ isFixed }) => isFixed)];
    const reaching = (some: readonly SampledStatement[]): number =>
      some.filter(({ changedLines = [] }) => changedLines.length > 0).length;
    if (known.some(({ changedLines }) => changedLines !== undefined))
      return { aim: { reaching: reaching(known), compared: reaching(compared) } };
    const isUnread = input.coverage?.live !== undefined && known.length > 0;
    const whyNoAim = isUnread ? "the server's counters could not be read" : input.whyNoAim;
    return whyNoAim ? { whyNoAim } : {};
  }

  private readonly needsOf: NeedsOf = (finding) => this.samples.needsOf(finding);

  private isExplained(finding: ContractFinding): boolean {
    return [...this.findings.values()].some(
      (one) =>
        this.labels.get(one.name)?.name === 'regression' && explains(one, finding, this.needsOf),
    );
  }

  private async repeatScripts(): Promise<void> {
    const { request, samples } = this;
    const { dueMs = Infinity } = request.timeLimit ?? {};
    const timeUs = Math.max(0, Math.min(this.workloadUs, (dueMs - performance.now()) * 1000));
    const due = [...this.findings.values()].filter((one) => !one.isExpected && isRepeatable(one));
    if (due.length + samples.healthyStatements.length === 0) return;
    const nowUs = (): number => performance.now() * 1000;
    const clock = { nowUs, stopping: () => request.stopping(), untilUs: nowUs() + timeUs };
    request.say(
      `comparing with the base, for about ${span(Math.round(timeUs / SECOND_US) * SECOND_US)} (Ctrl-C skips the rest)`,
    );
    // The comparison has as many servers as the search had, and at least one of each build.
    const count = Math.max(1, Math.floor(this.input.jobs / 2));
    const { leastShare, mostShare, eachUs } = FOR_LABELS;
    const neededUs = (findings: number): number => (findings * eachUs) / count;
    const unknown = [...due.filter((one) => !isKnown(one)), ...this.lostCodeCandidates()];
    const control = { ...request, coverage: this.input.coverage };
    await usingPairs(count, request.options, control, async (pairs) => {
      await this.repeatProbe(pairs[0] as Sides);
      const rounds = unknown.length > 0 ? 2 : 1;
      const untilUs = nowUs() + Math.min(neededUs(unknown.length), mostShare * timeUs);
      await this.repeatFindings(unknown, { ...clock, pairs, rounds, untilUs });
      if (request.stopping()) return;
      const restUs = Math.max(0, clock.untilUs - nowUs());
      const leftUs = (candidates: number): number =>
        clock.untilUs -
        nowUs() -
        Math.min(leastShare * timeUs + neededUs(candidates), mostShare * restUs);
      const added = await this.searchBoth(pairs, leftUs);
      await this.repeatFindings([...added, ...due.filter(isKnown)], { ...clock, pairs, rounds });
    });
  }

  private async repeatProbe(sides: Sides): Promise<void> {
    const stopping = (): boolean => this.request.stopping();
    for (const finding of this.findings.values()) {
      if (finding.isExpected || finding.parts.symptom !== WRONG_VICTIM) continue;
      const label = await labelByProbe(sides, stopping);
      if (!stopping()) this.take({ ...finding, label });
    }
  }

  private async repeatFindings(
    findings: readonly ContractFinding[],
    given: Omit<ScriptWork, 'labelled'>,
  ): Promise<void> {
    const all = scriptsOf(findings, this.samples);
    if (all.length === 0) return;
    this.request.say(`repeating ${counted(all.length, 'finding')} on both builds`);
    const work: ScriptWork = {
      ...given,
      rankOf: rankerOf(all, this.samples),
      isExplained: (one) => this.isExplained(one),
      labelled: (one) => this.take(one),
    };
    for (const begun of await labelByScripts(all, work)) {
      if (begun.label.name === 'regression') this.take(begun);
      else this.open.set(begun.name, begun.label);
    }
  }

  private newChecker(): ContractChecker {
    const { expectedFindings } = this.request.options;
    const { version } = this.input;
    return new ContractChecker({ expectedFindings, aliasesOf: formerNames, version });
  }

  private nominate(record: ExecutionRecord, checker: ContractChecker): void {
    this.samples.add(record, checker.add(record, this.result.simulatedUs));
  }

  private lostCodeCandidates(): ContractFinding[] {
    const checker = this.newChecker();
    for (const record of this.samples.lostCodes.candidates()) this.nominate(record, checker);
    return checker.findings().filter(({ isExpected }) => !isExpected);
  }

  /** Resolves to the findings that the run did not have. */
  private async searchBoth(
    pairs: readonly Sides[],
    leftUs: (candidates: number) => number,
  ): Promise<ContractFinding[]> {
    const { request, samples } = this;
    const { build, base } = this.input.builds;
    const fixed = this.hasFullSearch ? isolatingStatements(build.version, base.version) : [];
    const pinsSpills = pinnedSettings(request.options.memory).has(SPILL_VARIABLE);
    const checker = this.newChecker();
    const isCandidate = (one: ContractFinding): boolean =>
      !one.isExpected && !isKnown(one) && !this.findings.has(one.name);
    this.compared = await findDegradations(samples.healthyStatements, {
      pairs,
      leftUs: () => leftUs(checker.findings().filter(isCandidate).length),
      stopping: () => request.stopping(),
      fixed: fixed.filter(({ server }) => server === undefined || !pinsSpills),
      found: (record) => this.nominate(record, checker),
    });
    const added = checker.findings().filter(({ name }) => !this.findings.has(name));
    // A degradation is only a candidate so far, but any other violation has been seen.
    for (const finding of added)
      if (!isDegradation(finding)) this.findings.set(finding.name, finding);
    if (this.compared.length > 0)
      this.announcer.announce(
        `compared ${counted(this.compared.length, 'statement')} under falling quotas`,
      );
    await this.announcer.flush();
    return added.filter(({ isExpected }) => !isExpected);
  }

  private take({ label, ...finding }: LabelledFinding): void {
    if (isDegradation(finding) && label.name !== 'regression') return;
    this.findings.set(finding.name, finding);
    const isOpen = label.name === 'unconfirmed' && !label.fails;
    const isOwn = this.violations.some(({ variant }) => variant === finding.name);
    const needsSeed =
      this.result.faults.length > 0 || this.samples.statementsWith(finding) >= MANY_STATEMENTS;
    if (isOpen && isOwn && needsSeed) this.open.set(finding.name, label);
    else this.setLabel(finding.name, undefined, label);
  }

  /** Empty outside a checkout that has the commits of both builds. */
  private get diff(): readonly MarkedDiff[] {
    const { builds } = this.input;
    this.change ??= (!builds.isIdentical && changeBetween(builds, 'function')?.diff) || [];
    return this.change;
  }

  private setLabel(entry: string, violation: Violation | undefined, given: Label): void {
    const finding = this.findings.get(entry);
    const name = finding?.signature ?? violation?.signature;
    const isDamage = harmsData(violation?.harm) || (finding !== undefined && damagesData(finding));
    const shown = finding ? withStackEvidence(given, finding, () => this.diff) : given;
    const label =
      shown.name === 'unconfirmed' && isDamage && !shown.fails
        ? { ...shown, fails: true, reason: `${shown.reason}; it fails because it damaged data` }
        : shown;
    this.labels.set(entry, label);
    // The result counts the findings that the time has left open, which may be dozens.
    if (label.isCutShort && !label.fails) this.announcer.announce();
    else this.announcer.announce(oneLine(`${name} (${describeLabel(label)})`));
  }

  private async repeatSeed(): Promise<void> {
    const due = this.violations.filter((one) => !this.labels.has(entryOf(one)));
    const runTimeUs = this.timeFor(due);
    const { cutOffMs = Infinity } = this.request.timeLimit ?? {};
    const begun = await labelBySeed(due, {
      repeat: async (side, isEnough) =>
        performance.now() + runTimeUs / 1000 < cutOffMs
          ? repeatRun(this.request, { side, runTimeUs, isEnough })
          : undefined,
      labelled: (violation, label) => this.setLabel(entryOf(violation), violation, label),
    });
    for (const [violation, label] of begun)
      if (label.base.of > 0) this.open.set(entryOf(violation), label);
  }

  /** A plan of faults depends on the run time, so only a search without faults can be shorter. */
  private timeFor(violations: readonly Violation[]): number {
    const { result, workloadUs, samples } = this;
    if (result.plan.faults.length > 0 || samples.healthyStatements.length === 0) return workloadUs;
    const times = violations.map(
      (one) => this.findings.get(entryOf(one))?.firstAtUs ?? Number.POSITIVE_INFINITY,
    );
    return Math.min(workloadUs, Math.round(Math.max(...times)) + SEARCH_MARGIN_US);
  }
}

function damagesData(finding: ContractFinding): boolean {
  const { knownDefect } = withKnownDefect(finding);
  return knownDefect?.corruptsData === true || harmsData(harmOfFinding(finding.parts));
}

function notRepeated(repeatedBy: Label['repeatedBy']): Label {
  const [build, base] = [
    { failed: 0, of: 0 },
    { failed: 0, of: 0 },
  ];
  return { name: 'unconfirmed', fails: false, repeatedBy, build, base, reason: 'not repeated' };
}
