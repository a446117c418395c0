import { involved } from '../../../checker/evidence-parts.ts';
import type { Op } from '../../../checker/history.ts';
import { nameOfKey } from '../../../cluster/checks/message-parts.ts';
import type { Evidence } from '../../../cluster/shared/evidence.ts';
import type { Audit } from './audit.ts';
import type { Flaw } from './audit-reads.ts';
import type { Diagnosis } from './diagnosis.ts';
import type { NamedTrace, Trace } from './recorder.ts';
import { involvedStatement } from './statements.ts';
import { keysOf } from './store-requests.ts';

/** Operations that the evidence does not name are audited this long before the violation; µs. */
const AUDITED_US = 300_000_000;
const KEYS_SHOWN = 4;
const FLAWS_KEPT = 200;

/** Roles of an operation that the check did not name. */
const SAME_KEY = 'ran the statement, on a key of the symptom';
const UNLINKED = 'ran the first faulty statement before the symptom; a link is not proven';

interface Found {
  readonly flaw: Flaw;
  readonly trace: Trace;
  readonly op: Op;
}

/** Audits the operations of a replay for the step that caused a check's finding. */
export class FlawFinder {
  /** The first flaw of an operation that the evidence names. */
  private own: Found | undefined = undefined;
  /** Of the flaws of other operations, the first and the latest. */
  private readonly others: Found[] = [];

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
    else if (component === 'unknown' && agoUs >= 0 && agoUs < AUDITED_US) {
      const found = examine();
      if (found && this.others.push(found) > FLAWS_KEPT) this.others.splice(1, 1);
    }
  }

  /** @param traces of the operations that the evidence names */
  diagnosis(traces: readonly NamedTrace[]): Diagnosis | undefined {
    const touched = new Set(traces.flatMap(keysIn));
    const near = this.others.findLast(({ flaw }) =>
      flaw.keys.some((key) => touched.has(nameOfKey(key))),
    );
    const found = this.own ?? near ?? this.others[0];
    if (found === undefined) return undefined;
    const { flaw, trace, op } = found;
    const { statement, text, keys, ...facts } = flaw;
    const { transactions = [], rows } = this.evidence;
    const known = transactions.find((one) => one.op === op.index);
    const culprit = known ?? involved(op, found === near ? SAME_KEY : UNLINKED);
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
            ? [...new Set(keys.map(nameOfKey))].slice(0, KEYS_SHOWN)
            : ((known && this.evidence.keys) ?? []),
        transactions: [culprit, ...others(transactions)],
        statement: involvedStatement(statement),
        ...(known && rows && { rows }),
      },
      traces: [{ ...trace, name }, ...others(traces)],
    };
  }
}

function keysIn({ statements }: Trace): string[] {
  return statements.flatMap(({ requests }) => requests.flatMap(keysOf)).map(nameOfKey);
}
