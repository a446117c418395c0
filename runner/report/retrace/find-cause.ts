import { involved } from '../../../checker/evidence-parts.ts';
import type { Op } from '../../../checker/history.ts';
import type { RequestAudit } from '../../../cluster/checks/index.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { keysOf } from '../../../cluster/inspect/store-requests.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import { render } from '../../../rules/render.ts';
import type { ObservedViolation } from '../../../rules/violation.ts';
import type { TracedCause } from './diagnosis.ts';
import type { NamedTrace, OperationTrace } from './recorder.ts';

/** Operations that the evidence does not name are audited this long before the violation; µs. */
const AUDITED_US = 300_000_000;
const KEYS_SHOWN = 4;
/** Operations of the symptom that are drawn beside the faulty one. */
const OTHERS_SHOWN = 2;
const SUSPECTS_KEPT = 200;

/** Roles of an operation that the check did not name. */
const SAME_KEY = 'ran the statement, on a key of the symptom';
const UNLINKED = 'ran the first faulty statement before the symptom';

interface Found {
  readonly violation: ObservedViolation;
  readonly trace: OperationTrace;
  readonly op: Op;
}

/** Audits the operations of a replay for the step that caused a check's violation. */
export class CauseFinder {
  /** The first violation by an operation that the evidence names. */
  private cause: Found | undefined = undefined;
  /** Of the violations by other operations, the first and the latest. */
  private readonly suspects: Found[] = [];

  constructor(
    private readonly audit: RequestAudit,
    private readonly evidence: Evidence,
    private readonly atUs: number,
  ) {}

  /** @param hasStatement whether it has sent the statement of the evidence */
  completed(op: Op, trace: OperationTrace, hasStatement: boolean): void {
    const { transactions = [], component } = this.evidence;
    const isOnlyLead = hasStatement && transactions.length === 0;
    const known =
      transactions.find((one) => one.op === op.index) ??
      (isOnlyLead ? involved(op, 'ran the statement of the symptom') : undefined);
    const examine = (): Found | undefined => {
      const violation = this.audit.check(trace.statements, known ?? involved(op, UNLINKED));
      return violation && { violation, trace, op };
    };
    const agoUs = this.atUs - op.completedAtUs;
    if (known !== undefined) this.cause ??= examine();
    else if (component === 'unknown' && agoUs >= 0 && agoUs < AUDITED_US) {
      const found = examine();
      if (found && this.suspects.push(found) > SUSPECTS_KEPT) this.suspects.splice(1, 1);
    }
  }

  /** @param traces of the operations that the evidence names */
  diagnosis(traces: readonly NamedTrace[]): TracedCause | undefined {
    if (this.cause === undefined) return this.suspicion(traces);
    const own = diagnosisOf(this.cause);
    const { keys = [], transactions: culprits = [] } = own.evidence;
    const { transactions = [], rows } = this.evidence;
    const others = traces.filter(({ name }) => name !== culprits[0]?.name);
    const onKey = others.filter((trace) => keysIn(trace).some((key) => keys.includes(key)));
    // A symptom may have many instances, and the faulty step explains the one on its key.
    const shown = (onKey.length > 0 ? onKey : others).slice(0, OTHERS_SHOWN);
    const isShown = ({ name }: { readonly name: string }): boolean =>
      shown.some((trace) => trace.name === name);
    // Beside the keys of the faulty step, a role such as "wrote it" would seem to be about those.
    const { keys: ofSymptom = [] } = this.evidence;
    const isElsewhere = onKey.length === 0 && keys.length > 0 && ofSymptom.length > 0;
    const where = isElsewhere ? ` (${ofSymptom.slice(0, KEYS_SHOWN).join(', ')})` : '';
    const beside = transactions.filter(isShown).map((one) => ({ ...one, role: one.role + where }));
    const evidence = {
      ...own.evidence,
      keys: keys.length > 0 ? keys : (this.evidence.keys ?? []),
      transactions: [...culprits, ...beside],
      ...(rows && { rows }),
    };
    return { ...own, evidence, traces: [...own.traces, ...shown] };
  }

  /** The headline stays the symptom, so its operations are drawn beside the suspect. */
  private suspicion(traces: readonly NamedTrace[]): TracedCause | undefined {
    const touched = new Set(traces.flatMap(keysIn));
    const near = this.suspects.findLast(({ violation }) =>
      violation.evidence.keys?.some((key) => touched.has(key)),
    );
    const found = near ?? this.suspects[0];
    if (found === undefined) return undefined;
    const own = diagnosisOf(found);
    const transactions = [
      involved(found.op, found === near ? SAME_KEY : UNLINKED),
      ...(this.evidence.transactions ?? []),
    ];
    const evidence = { ...own.evidence, kind: 'suspect', transactions } as const;
    return { ...own, evidence, traces: [...own.traces, ...traces] };
  }
}

function diagnosisOf({ violation, trace }: Found): TracedCause {
  const { rule, atUs, message, evidence } = violation;
  const { keys = [], transactions = [] } = evidence;
  return {
    sentence: render(message, evidence),
    atUs,
    evidence: { ...evidence, subRule: rule, keys: keys.slice(0, KEYS_SHOWN) },
    traces: transactions.map(({ name }) => ({ ...trace, name })),
  };
}

function keysIn({ statements }: OperationTrace): string[] {
  return statements.flatMap(({ requests }) => requests.flatMap(keysOf)).map(nameOfKey);
}
