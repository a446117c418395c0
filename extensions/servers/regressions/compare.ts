/** The steps of a comparison with the base, and their time. */
import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { span } from '../../../base/virtual-time.ts';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import { isDegradation } from '../../../checker/contract/degradation.ts';
import { type ContractFinding, harmOfFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import { isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { describeLabel } from '../../../reports/wording/base-answer.ts';
import { harmsData } from '../../../rules/harm.ts';
import type { Label } from '../../../rules/label.ts';
import type { Violation } from '../../../rules/violation.ts';
import type { PhasesInput, PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { Interrupted } from '../../../runner/phases/interrupted.ts';
import type { CompareRequest, CompareWithBase } from '../../../runner/run/open-run.ts';
import { entryOf } from '../../../runner/signatures/entry.ts';
import { type LabelledFinding, labelByScripts } from './by-script.ts';
import { labelBySeed } from './by-seed.ts';
import { findDegradations } from './degradation.ts';
import { isolatingStatements } from './isolating-statements.ts';
import { labelledResult } from './labelled-result.ts';
import { withOneDegradationPerOperator } from './related-degradations.ts';
import { repeatRun, violationsIn } from './repeat-run.ts';
import type { SearchSamples } from './samples.ts';
import { type Sides, usingPairs } from './sides.ts';

/** The comparison takes as long as the workload. This part of it looks for degradations. */
const DEGRADATION_SHARE = 0.4;

/** A finding in so many statements is repeated by its seed if none of its scripts shows it. */
const MANY_STATEMENTS = 4;

/** A repeated search goes on for this long after the time at which the run had its findings. */
const SEARCH_MARGIN_US = 30 * SECOND_US;

interface ComparedInput extends Pick<PhasesInput, 'server' | 'version'> {
  readonly builds: ComparedBuilds;
  readonly jobs: number;
}

export function comparerOf(input: ComparedInput, samples: SearchSamples): CompareWithBase {
  return (result, request) => new Comparison(result, request, input, samples).run();
}

class Comparison {
  private readonly labels = new Map<string, Label>();
  private readonly findings: Map<string, ContractFinding>;
  private readonly violations: readonly Violation[];
  private readonly workloadUs: number;
  private statements = 0;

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
    if (!hasWork) return this.labelled();
    await request.save(this.labelled('the comparison with the base has not finished'));
    try {
      if (!request.stopping()) await this.repeatScripts();
      if (!request.stopping()) await this.repeatSeed();
    } catch (error) {
      if (error instanceof UsageError && !request.stopping())
        return this.labelled(`the comparison with the base failed: ${oneLine(error.message)}`);
      if (!(error instanceof Interrupted || request.stopping())) throw error;
    }
    if (!request.stopping()) return this.labelled();
    return { ...this.labelled('the comparison with the base was interrupted'), interrupted: true };
  }

  private get hasFullSearch(): boolean {
    const { search = 'full' } = this.request.options.caseOverrides;
    return this.samples.healthyStatements.length > 0 && search === 'full';
  }

  private labelled(incomplete?: string): PhasesResult {
    const { labels, statements } = this;
    const facts = {
      ...this.input.builds,
      statements,
      ...(incomplete && { incomplete }),
    };
    const findings = [...this.findings.values()];
    return labelledResult(this.result, { ...facts, labels, findings }, this.input);
  }

  private async repeatScripts(): Promise<void> {
    const { request, samples, workloadUs } = this;
    const due = [...this.findings.values()].filter((one) => !one.isExpected && isRepeatable(one));
    if (due.length + samples.healthyStatements.length === 0) return;
    const nowUs = (): number => performance.now() * 1000;
    const clock = { nowUs, stopping: () => request.stopping(), untilUs: nowUs() + workloadUs };
    request.say(`comparing with the base, for about ${span(workloadUs)} (Ctrl-C skips the rest)`);
    // The comparison has as many servers as the search had, and at least one of each build.
    const count = Math.max(1, Math.floor(this.input.jobs / 2));
    await usingPairs(count, request.options, request, async (pairs) => {
      const untilUs = clock.untilUs - (1 - DEGRADATION_SHARE) * workloadUs;
      const added = await this.searchBoth(pairs, { ...clock, untilUs });
      const all = withOneDegradationPerOperator(
        [...due, ...added].map((one) => [one, ...samples.furtherScripts(one)]),
      );
      if (all.length > 0) request.say(`repeating ${counted(all.length, 'finding')} on both builds`);
      await labelByScripts(all, { ...clock, pairs, labelled: (one) => this.take(one) });
    });
  }

  /** Resolves to the findings that the run did not have. */
  private async searchBoth(
    pairs: readonly Sides[],
    clock: { readonly untilUs: number; nowUs(): number; stopping(): boolean },
  ): Promise<ContractFinding[]> {
    const { request, samples, result } = this;
    const { expectedFindings } = request.options;
    const { build, base } = this.input.builds;
    const checker = new ContractChecker({ expectedFindings, version: this.input.version });
    this.statements = await findDegradations(samples.healthyStatements, {
      ...clock,
      pairs,
      first: this.hasFullSearch ? isolatingStatements(build.version, base.version) : [],
      found: (record) => samples.add(record, checker.add(record, result.simulatedUs)),
    });
    if (this.statements > 0)
      request.say(`compared ${counted(this.statements, 'statement')} under falling quotas`);
    const added = checker.findings().filter(({ name }) => !this.findings.has(name));
    // A degradation is only a candidate so far, but any other violation has been seen.
    for (const finding of added)
      if (!isDegradation(finding)) this.findings.set(finding.name, finding);
    return added.filter(({ isExpected }) => !isExpected);
  }

  private take({ label, ...finding }: LabelledFinding): void {
    if (isDegradation(finding) && label.name !== 'regression') return;
    this.findings.set(finding.name, finding);
    const isOpen = label.name === 'unconfirmed' && !label.fails;
    const isOwn = this.violations.some(({ variant }) => variant === finding.name);
    const needsSeed =
      this.result.faults.length > 0 || this.samples.statementsWith(finding) >= MANY_STATEMENTS;
    if (isOpen && isOwn && needsSeed) return;
    const { knownDefect } = withKnownDefect(finding);
    const isDamage = knownDefect?.corruptsData === true || harmsData(harmOfFinding(finding.parts));
    this.setLabel(finding.name, finding.signature, label, isDamage);
  }

  private setLabel(entry: string, name: string, given: Label, isDamage: boolean): void {
    const label =
      given.name === 'unconfirmed' && isDamage && !given.fails
        ? { ...given, fails: true, reason: `${given.reason}; it fails because it damaged data` }
        : given;
    this.labels.set(entry, label);
    this.request.say(oneLine(`${name} (${describeLabel(label)})`));
  }

  private async repeatSeed(): Promise<void> {
    const due = this.violations.filter((one) => !this.labels.has(entryOf(one)));
    const runTimeUs = this.timeFor(due);
    await labelBySeed(due, {
      repeat: (side, isEnough) => repeatRun(this.request, { side, runTimeUs, isEnough }),
      labelled: (violation, label) => {
        const entry = entryOf(violation);
        const name = this.findings.get(entry)?.signature ?? violation.signature;
        this.setLabel(entry, name, label, harmsData(violation.harm));
      },
    });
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
