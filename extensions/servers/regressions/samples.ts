/** Keeps the executions of a search that a comparison with the base will repeat. */

import { cached } from '../../../base/cached.ts';
import { beginsWith } from '../../../base/sql-text/kind.ts';
import { quotaOutcomeOf } from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { ContractFinding, ContractViolation } from '../../../checker/contract/finding.ts';
import { exampleOf } from '../../../checker/contract/finding-groups.ts';
import { LineCounts, linesOfAny } from '../../../checker/contract/line-counts.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import { type Scenario, withOnlyQuota } from '../../../checker/contract/scenario.ts';
import { signatureOf, sufficientSignatures } from '../../../checker/contract/signature.ts';
import { formerNames } from '../../../runner/signatures/former-names.ts';
import { LostCodes } from './lost-codes.ts';
import type { Needs } from './same-defect.ts';

/** The bounds on what is kept, so that it does not grow with the run. */
const EXAMPLES_KEPT = 64;
const STATEMENTS_KEPT = 2000;

/** The scripts that are tried for one finding, besides its own. */
const FURTHER_SCRIPTS = 5;

/** A slower statement would take the time of many others. */
const LONGEST_SECONDS = 2;

interface Example {
  readonly violation: ContractViolation;
  readonly record: ExecutionRecord;
  readonly traits: readonly string[];
}

/** A statement without its pressure and its server settings. */
export interface SampledStatement {
  readonly scenario: Scenario;
  readonly operators: readonly string[];
  /** Those that any of its executions has run; absent if that is not known. */
  readonly changedLines?: readonly string[];
  /** For each changed line, the largest quota under which the statement has run it. */
  readonly quotaOfLine?: ReadonlyMap<string, number>;
  /** Present if it is one of `isolating-statements.ts`. */
  readonly isFixed?: true;
}

export class SearchSamples {
  readonly lostCodes = new LostCodes();
  /** By signature, and then by their traits. */
  private readonly examples = new Map<string, Map<string, Example>>();
  /** By SQL; null for one that had a violation or was slow. */
  private readonly statements = new Map<string, SampledStatement | null>();
  /** Of the generated statements, because only a few of a script's executions come here. */
  private readonly lineCounts = new LineCounts();

  add(record: ExecutionRecord, violations: readonly ContractViolation[]): void {
    const { scenario, operators = [], seconds = 0 } = record;
    if (scenario === undefined || scenario.lacksRows) return;
    if (!scenario.isScript) this.lineCounts.add(record.changedLines);
    if (violations.length === 0) this.lostCodes.add(record);
    for (const violation of violations.filter(({ caveat }) => caveat === undefined)) {
      const kept = cached(this.examples, signatureOf(violation), () => new Map());
      const traits = traitsOf(record, scenario);
      if (kept.size < EXAMPLES_KEPT) kept.set(traits.join(), { violation, record, traits });
    }
    const { sql, mustSpill, mustCancel } = scenario;
    if (mustSpill !== undefined || mustCancel) return;
    if (this.statements.size >= STATEMENTS_KEPT && !this.statements.has(sql)) return;
    const isPlain = quotaOutcomeOf(record) !== undefined && scenario.event === undefined;
    const known = this.statements.get(sql);
    if (known === null || beginsWith(sql, 'explain', 'desc', 'describe')) return;
    const changedLines = linesOfAny([record, known ?? {}]);
    const quotaOfLine = new Map(known?.quotaOfLine);
    for (const line of isPlain ? (record.changedLines ?? []) : [])
      quotaOfLine.set(line, Math.max(record.quotaBytes, quotaOfLine.get(line) ?? 0));
    const lines = changedLines && { changedLines, quotaOfLine };
    if (isPlain && (violations.length > 0 || seconds > LONGEST_SECONDS))
      this.statements.set(sql, null);
    else if (known !== undefined) this.statements.set(sql, { ...known, ...lines });
    else if (isPlain) {
      const { server: _a, referenceSql: _b, ...plain } = withOnlyQuota(scenario);
      this.statements.set(sql, { scenario: plain, operators, ...lines });
    }
  }

  /** What all the executions that have shown a finding have in common. */
  needsOf(finding: ContractFinding): Needs {
    const records = this.examplesOf(finding).map(({ record }) => record);
    const lines = common(records.map(({ changedLines }) => changedLines));
    const { suspects = [] } = finding.parts;
    const operators = suspectsAmong(common(records.map((record) => record.operators)));
    return {
      lines,
      rarestLine: this.lineCounts.rarest(lines),
      isRare: this.lineCounts.rarityOf(lines) > 0,
      operators: suspects.length === 1 ? suspects : operators,
      statements: this.statementsWith(finding),
    };
  }

  /** The changed lines that the statement of a script ran when it showed its finding. */
  reachOf(script: ContractFinding): 'none' | 'common' | 'rare' | undefined {
    const own = this.examplesOf(script).filter(({ record }) => record.sql === script.sql);
    const lines = linesOfAny(own.map(({ record }) => record));
    if (lines === undefined) return undefined;
    if (lines.length === 0) return 'none';
    return this.lineCounts.rarityOf(lines) > 0 ? 'rare' : 'common';
  }

  /** Those that were quick, and broke no rule under a quota alone. */
  get healthyStatements(): SampledStatement[] {
    return [...this.statements.values()].filter((one) => one !== null);
  }

  /** The number of different statements that have shown a finding. */
  statementsWith(finding: ContractFinding): number {
    return new Set(this.examplesOf(finding).map(({ record }) => record.sql)).size;
  }

  /**
   * The finding with other executions as its example, the least similar first. Two defects can
   * share a signature, but they seldom need the same operators, events and settings.
   */
  furtherScripts(finding: ContractFinding): ContractFinding[] {
    const all = this.examplesOf(finding);
    const isOwn = ({ record }: Example): boolean =>
      record.sql === finding.sql && record.scenario?.event === finding.scenario?.event;
    const chosen = all.filter(isOwn).slice(0, 1);
    const further: ContractFinding[] = [];
    while (further.length < FURTHER_SCRIPTS) {
      const distance = (one: Example): number =>
        Math.min(one.traits.length, ...chosen.map((other) => differences(one, other)));
      const [next] = all.toSorted((a, b) => distance(b) - distance(a));
      if (next === undefined || distance(next) === 0) break;
      chosen.push(next);
      const { stack: _a, plan: _b, output: _c, ...identity } = finding;
      further.push({ ...identity, ...exampleOf(next.violation, next.record) });
    }
    return further;
  }

  private examplesOf({ signature, alsoSeenAs = [] }: ContractFinding): Example[] {
    return [...this.examples.values()]
      .flatMap((kept) => [...kept.values()])
      .filter(
        ({ violation, record }) =>
          sufficientSignatures(violation).includes(signature) ||
          formerNames(violation, record).map(signatureOf).includes(signature) ||
          alsoSeenAs.includes(signatureOf(violation)),
      );
  }
}

/** The items that every known list has. */
function common(lists: readonly (readonly string[] | undefined)[]): string[] {
  const [first = [], ...others] = lists.filter((list) => list !== undefined);
  return first.filter((item) => others.every((list) => list.includes(item)));
}

function traitsOf(record: ExecutionRecord, scenario: Scenario): string[] {
  const { operators = [], spilledBy = [], changedLines = [], ending } = record;
  const { sql, event = 'no event', protocol = 'text', settings, server } = scenario;
  // How a statement ended tells two defects apart better than its plan does.
  const decisive = [ending, event, `storage ${server?.tmpStorageQuotaBytes !== undefined}`];
  return [
    ...decisive.flatMap((trait) => [1, 2, 3].map((copy) => `${trait} ${copy}`)),
    ...operators,
    ...changedLines,
    ...spilledBy.map((operator) => `spill of ${operator}`),
    protocol,
    settings.join(),
    sql,
  ];
}

function differences(a: Example, b: Example): number {
  return a.traits.filter((trait) => !b.traits.includes(trait)).length;
}
