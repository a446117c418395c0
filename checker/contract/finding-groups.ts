import { cached } from '../../base/cached.ts';
import type { SignatureParts } from '../../rules/identity.ts';
import { circumstancesOf } from './circumstances.ts';
import { isMarginalExcess } from './excess-memory.ts';
import { type ExecutionRecord, hasDegraded, suspectsOf, wroteToDisk } from './execution.ts';
import {
  type ContractFinding,
  type ContractViolation,
  KNOWN_DEFECTS,
  worstFirst,
} from './finding.ts';
import {
  acceptableDefects,
  isNamed,
  knownUnclosedInput,
  seenSignatures,
  signaturesToExpect,
} from './known-defects.ts';
import { hasValueOf } from './panics.ts';
import { withSavedRows } from './scenario.ts';
import { isPlainSql } from './scenario-sql.ts';
import { folderNameOf, signatureOf, sufficientParts, sufficientSignatures } from './signature.ts';
import type { TidbDefect } from './tidb-defects.ts';

interface Example {
  readonly violation: ContractViolation;
  readonly record: ExecutionRecord;
  /** Executions of the same statement that have had this signature. */
  readonly hits: number;
  /** Whether it meets the conditions of a known defect. */
  readonly isKnown: boolean;
}

interface Group {
  readonly firstAtUs: number;
  count: number;
  best: Example;
  latest: Example;
  /** The accepted defects that none of its executions has ruled out. */
  defects: readonly TidbDefect[];
}

/** A statement that has failed this often is reliable enough, and a shorter one is preferred. */
const RELIABLE_HITS = 3;

/**
 * An operator is cleared of a leak or a hang after this many breaches without one, in statements in
 * which it was the only suspect. A wrong result is too grave to be excused by that.
 */
const CLEARING_EXECUTIONS = 10;

/** Violations by signature. It keeps two executions of each, so it does not grow with the run. */
export class FindingGroups {
  private readonly groups = new Map<string, Group>();
  private readonly cleanAlone = new Map<string, number>();
  private readonly consequences = new Set<string>();
  /** For the signature of a leak, that of a larger one which had the same workers too. */
  private readonly includedIn = new Map<string, string>();
  private readonly expectedNames: ReadonlySet<string>;

  /** @param expected signatures, or the names of their folders */
  constructor(
    private readonly expected: readonly string[],
    private readonly version?: string,
  ) {
    this.expectedNames = new Set(expected.map(folderNameOf));
  }

  /**
   * Many defects leave the same stacks. A leak or a hang that an expected name or a known defect
   * explains gets that name, so that it neither hides the others nor is counted with them.
   */
  named(violation: ContractViolation, record: ExecutionRecord): ContractViolation {
    const { kind, stack } = violation;
    const hasStacks = (kind === 'leak' || kind === 'hang') && stack !== undefined;
    if (!hasStacks || this.isExpected(signatureOf(violation))) return violation;
    const { operators = [], spilledBy = [] } = record;
    const name =
      violation.aliases?.find((parts) => this.isExpected(signatureOf(parts))) ??
      knownUnclosedInput(violation, this.exampleOf(violation, record), [
        ...operators,
        ...spilledBy,
      ]);
    return name === undefined ? violation : { ...violation, suspects: [], includes: [], ...name };
  }

  add(violation: ContractViolation, record: ExecutionRecord, atUs: number): void {
    const signature = signatureOf(violation);
    const possible = acceptableDefects(this.exampleOf(violation, record));
    const isKnown = possible.some((defect) => isNamed(signature, defect));
    const defects = this.expected.includes(KNOWN_DEFECTS) ? possible : [];
    const first = { violation, record, hits: 0, isKnown };
    const group = cached(this.groups, signature, () => ({
      firstAtUs: atUs,
      count: 0,
      best: first,
      latest: first,
      defects,
    }));
    const hits = group.latest.record.sql === record.sql ? group.latest.hits + 1 : 1;
    group.count++;
    for (const symptom of this.isExpected(signature) ? [] : (violation.includes ?? []))
      cached(this.includedIn, signatureOf({ kind: violation.kind, symptom }), () => signature);
    group.latest = { ...first, hits };
    // Two known defects may share a signature, and each execution needs only one of them.
    group.defects = group.defects.filter(
      (defect) => defects.includes(defect) || (isKnown && isNamed(signature, defect)),
    );
    if (isEasier(group.latest, group.best)) group.best = group.latest;
  }

  /** Forgets the executions of a signature that later evidence has refuted. */
  remove(signature: string): void {
    this.groups.delete(signature);
  }

  /** Whether the configuration accepts a violation, whatever else the run finds. */
  expects(violation: ContractViolation, record: ExecutionRecord): boolean {
    return (
      this.expectedNameOf(violation) !== undefined ||
      (this.expected.includes(KNOWN_DEFECTS) &&
        acceptableDefects(this.exampleOf(violation, record)).some((defect) =>
          isNamed(signatureOf(violation), defect),
        ))
    );
  }

  /** Notes what a panic hides for now, and will not hide once it is expected. */
  addConsequence(violation: ContractViolation): void {
    this.consequences.add(signatureOf(violation));
  }

  /** Notes an execution without a violation, which speaks for its operator if it has only one. */
  addClean(record: ExecutionRecord): void {
    if (!hasDegraded(record)) return;
    const [operator, ...others] = suspectsOf(record);
    if (operator !== undefined && others.length === 0)
      this.cleanAlone.set(operator, (this.cleanAlone.get(operator) ?? 0) + 1);
  }

  /** The signature under which a violation is reported. */
  resolve(violation: ContractViolation): string {
    const known = this.known(violation) ?? this.knownOfOneSuspect(violation);
    return known ?? this.largestLeakWith(signatureOf(violation));
  }

  private largestLeakWith(signature: string): string {
    const larger = this.includedIn.get(signature);
    return larger === undefined ? signature : this.largestLeakWith(larger);
  }

  /** New ones before expected ones, and then the worst first. */
  findings(): ContractFinding[] {
    const merged = new Map<string, Group[]>();
    for (const group of this.groups.values()) {
      cached(merged, this.resolve(group.best.violation), () => []).push(group);
    }
    return [...merged]
      .map(([signature, groups]) => this.findingOf(signature, groups))
      .sort(
        (a, b) =>
          Number(a.isExpected) - Number(b.isExpected) ||
          worstFirst(a, b) ||
          a.firstAtUs - b.firstAtUs,
      );
  }

  /** The signatures that a later run must expect in order to fail only for new findings. */
  expectedNext(): string[] {
    // Its signature would accept a known defect without its conditions.
    const isCovered = ({ isExpected, signature }: ContractFinding): boolean =>
      isExpected && !this.isExpected(signature);
    const found = this.findings()
      .filter((finding) => !isCovered(finding))
      // Whoever has removed one of a defect's lines from the list wants to hear of that signature.
      .flatMap((finding) => (finding.isExpected ? seenSignatures : signaturesToExpect)(finding));
    return [
      ...this.expected,
      ...new Set(
        [...found, ...this.consequences].filter((signature) => !this.isExpected(signature)),
      ),
    ];
  }

  /** Another signature that explains the violation whichever suspect has caused it, or its own. */
  private known(violation: ContractViolation): string | undefined {
    const sufficient = sufficientSignatures(violation);

    const moreGeneral = sufficient.slice(0, sufficient.indexOf(signatureOf(violation)));
    return (
      this.expectedNameOf(violation) ??
      sufficient.find((signature) =>
        isKnownAs(signature, this.groups.get(signatureOf(violation))),
      ) ??
      moreGeneral.find((signature) => this.isNew(signature))
    );
  }

  /**
   * A violation with several suspects counts for one that has the symptom alone. That hides nothing
   * while the finding is new. An expected one takes it only if no other suspect is in doubt.
   */
  private knownOfOneSuspect(violation: ContractViolation): string | undefined {
    const { kind, suspects = [] } = violation;
    if (suspects.length < 2) return undefined;
    const alone = suspects.map((operator) => {
      const single = { ...violation, suspects: [operator] };
      const sufficient = sufficientSignatures(single);
      const expected = sufficient.find(
        (signature) =>
          this.isExpected(signature) ||
          isKnownAs(signature, this.groups.get(signatureOf(violation))),
      );
      const isCleared =
        kind !== 'wrong result' && (this.cleanAlone.get(operator) ?? 0) >= CLEARING_EXECUTIONS;
      return { expected, isCleared, seen: sufficient.find((one) => this.isNew(one)) };
    });
    const unexpected = alone.find(({ expected, seen }) => !expected && seen)?.seen;
    if (unexpected !== undefined) return unexpected;
    const isDecided = alone.every(({ expected, isCleared }) => expected || isCleared);
    return isDecided ? alone.find(({ expected }) => expected)?.expected : undefined;
  }

  private isExpected(signature: string): boolean {
    return this.expectedNames.has(folderNameOf(signature));
  }

  private expectedNameOf(violation: ContractViolation): string | undefined {
    const { aliases = [] } = violation;
    const names = [...sufficientSignatures(violation), ...aliases.map(signatureOf)];
    return names.find((signature) => this.isExpected(signature));
  }

  /** Whether a signature was seen, and is not accepted as a known defect. */
  private isNew(signature: string): boolean {
    return this.groups.has(signature) && !isKnownAs(signature, this.groups.get(signature));
  }

  private exampleOf(violation: ContractViolation, record: ExecutionRecord): ExampleFields {
    const { version } = this;
    return { ...exampleOf(violation, record), ...(version && { version }) };
  }

  private findingOf(signature: string, groups: readonly Group[]): ContractFinding {
    const own = groups.find(({ best }) => signatureOf(best.violation) === signature);
    const { violation, record } = (own ?? (groups[0] as Group)).best;
    const alsoSeenAs = groups
      .filter((group) => group !== own)
      .map(({ best }) => best.violation)
      .filter((one) => (one.suspects?.length ?? 0) > 1 || this.includedIn.has(signatureOf(one)))
      .map(signatureOf);
    return {
      signature,
      parts: partsNamed(signature, violation),
      ...(alsoSeenAs.length > 0 && { alsoSeenAs }),
      name: folderNameOf(signature),
      count: groups.reduce((sum, { count }) => sum + count, 0),
      firstAtUs: Math.min(...groups.map(({ firstAtUs }) => firstAtUs)),
      isExpected:
        this.isExpected(signature) || groups.every((group) => isKnownAs(signature, group)),
      ...this.exampleOf(violation, record),
    };
  }
}

/** The parts of a signature that `resolve` has chosen for a violation. */
function partsNamed(signature: string, violation: ContractViolation): SignatureParts {
  const { suspects = [], aliases = [] } = violation;
  const alone = suspects.map((operator) => ({ ...violation, suspects: [operator] }));
  return [violation, ...alone, ...aliases]
    .flatMap(sufficientParts)
    .find((parts) => signatureOf(parts) === signature) as SignatureParts;
}

function isKnownAs(signature: string, group: Group | undefined): boolean {
  return group?.defects.some((defect) => isNamed(signature, defect)) ?? false;
}

type ExampleFields = Omit<
  ContractFinding,
  'signature' | 'parts' | 'name' | 'count' | 'firstAtUs' | 'isExpected'
>;

/** The parts of a finding that describe one execution. */
export function exampleOf(violation: ContractViolation, record: ExecutionRecord): ExampleFields {
  const { kind, rule, expected, observed, stack } = violation;
  const { sql, quotaBytes, plan, scenario, schemaChanges = [] } = record;
  const spill = { operators: record.spilledBy ?? [], bytes: record.diskBytes ?? 0 };
  const isBesideJob = schemaChanges.length > 0;
  return {
    kind,
    rule,
    expected,
    observed: isBesideJob ? `during ${schemaChanges.join(' and ')}, ${observed}` : observed,
    sql,
    quotaBytes,
    circumstances: circumstancesOf(record),
    ...(wroteToDisk(record) && { spill }),
    ...(plan && { plan }),
    ...(stack && { stack }),
    // A script cannot hold a job in its schema state, and would show nothing without it.
    ...(scenario && !isBesideJob && { scenario: withSavedRows(scenario) }),
  };
}

function isEasier(a: Example, b: Example): boolean {
  const others = difficultiesOf(b);
  const differences = difficultiesOf(a).map((difficulty, at) => difficulty - (others[at] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

function showsPanic({ panics = [], error = '' }: ExecutionRecord): boolean {
  return panics.length === 0 || panics.some((panic) => hasValueOf(panic, error));
}

/** The obstacles to repeating an execution, the most important first. */
function difficultiesOf({ violation, record, hits, isKnown }: Example): number[] {
  const { scenario, sql } = record;
  return [
    // A known defect must not hide another one with its signature.
    Number(isKnown),
    Number(scenario === undefined),
    // The log has the same alarm as the client's error, but without its statement.
    Number(violation.rule === 'servers.no-alarm' && sql === ''),
    Number(violation.kind === 'excess memory' && isMarginalExcess(record)),
    // A panic that is only in the log may be that of one of the server's own statements.
    Number(violation.kind === 'worker panic' && !showsPanic(record)),
    -Math.min(hits, RELIABLE_HITS - 1),
    Number(scenario !== undefined && !isPlainSql(scenario)),
    Number(scenario?.event !== undefined) + Object.keys(scenario?.server ?? {}).length,
    -Math.min(hits, RELIABLE_HITS),
    sql.length + (scenario?.past.join().length ?? 0),
  ];
}
