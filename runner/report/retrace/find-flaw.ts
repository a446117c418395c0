import { involved } from '../../../checker/evidence-parts.ts';
import type { Op } from '../../../checker/history.ts';
import { nameOfKey } from '../../../cluster/invariants/message-parts.ts';
import type { Evidence } from '../../../cluster/shared/evidence.ts';
import type { Audit } from './audit.ts';
import type { Flaw } from './audit-reads.ts';
import type { Diagnosis } from './diagnosis.ts';
import type { NamedTrace, Trace } from './recorder.ts';
import { involvedStatement } from './statements.ts';

/** Operations that the evidence does not name are audited this long before the violation; µs. */
const AUDITED_US = 300_000_000;
const KEYS_SHOWN = 4;

interface Found {
  readonly flaw: Flaw;
  readonly trace: Trace;
  readonly op: Op;
}

/** Audits the operations of a replay for the step that caused a check's finding. */
export class FlawFinder {
  /** The first flaw of an operation that the evidence names, and the first of any other. */
  private own: Found | undefined = undefined;
  private other: Found | undefined = undefined;

  constructor(
    private readonly audit: Audit,
    private readonly evidence: Evidence,
    private readonly atUs: number,
  ) {}

  completed(op: Op, trace: Trace): void {
    const { transactions = [], component } = this.evidence;
    const examine = (): Found | undefined => {
      const flaw = this.audit.flawOf(trace.statements);
      return flaw && { flaw, trace, op };
    };
    const agoUs = this.atUs - op.completedAtUs;
    if (transactions.some((one) => one.op === op.index)) this.own ??= examine();
    else if (component === 'unknown' && agoUs >= 0 && agoUs < AUDITED_US) this.other ??= examine();
  }

  /** @param traces of the operations that the evidence names */
  diagnosis(traces: readonly NamedTrace[]): Diagnosis | undefined {
    const found = this.own ?? this.other;
    if (found === undefined) return undefined;
    const { flaw, trace, op } = found;
    const { statement, text, keys, ...facts } = flaw;
    const { transactions = [], rows } = this.evidence;
    const known = transactions.find((one) => one.op === op.index);
    const culprit = known ?? involved(op, 'ran the statement');
    const { name } = culprit;
    // The operations of the symptom need not be connected with another operation's flaw.
    const others = <T extends { readonly name: string }>(all: readonly T[]): T[] =>
      known ? all.filter((one) => one.name !== name) : [];
    return {
      sentence: `${statement.to} ${text.replace('{}', name)}`,
      evidence: {
        kind: 'cause',
        ...facts,
        nodes: [statement.to],
        keys:
          keys.length > 0
            ? keys.slice(0, KEYS_SHOWN).map(nameOfKey)
            : ((known && this.evidence.keys) ?? []),
        transactions: [culprit, ...others(transactions)],
        statement: involvedStatement(statement),
        ...(known && rows && { rows }),
      },
      traces: [{ ...trace, name }, ...others(traces)],
    };
  }
}
