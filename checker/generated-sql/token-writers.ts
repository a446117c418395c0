import { cached } from '../../base/cached.ts';
import type { InvolvedTransaction } from '../../rules/evidence.ts';
import { involved } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import type { Mismatch, SqlValue } from './records.ts';

/** The statements of `cases/generated-sql/contention/contender.ts`, which end with the token. */
const WRITE = /^(INSERT|DELETE) .*\b(\d+)\)?$/;
/** Later attempts to delete a row seldom find it. */
const DELETES_KEPT = 2;

/** The operations that inserted and deleted each row of the shared table, by its token. */
export class TokenWriters {
  private readonly writers = new Map<string, InvolvedTransaction[]>();

  add(op: Op): void {
    if (op.f !== 'contend') return;
    for (const sql of (op.value as SqlValue).statements) {
      const [, verb, token = ''] = WRITE.exec(sql) ?? [];
      if (verb === undefined || (verb === 'DELETE' && op.outcome === 'fail')) continue;
      const known = cached(this.writers, token, () => []);
      const writer = involved(op, `sent the ${verb} of token ${token}`);
      if (verb === 'INSERT') known.unshift(writer);
      else if (known.length <= DELETES_KEPT) known.push(writer);
    }
  }

  /** The operation of a mismatch, then the others that wrote the row which it names, if any. */
  involvedIn(op: Op, { check, expected }: Mismatch): InvolvedTransaction[] {
    const token = check === 'conflicts' ? /\btoken (\d+)/.exec(expected)?.[1] : undefined;
    const others = this.writers.get(token ?? '')?.filter((one) => one.op !== op.index) ?? [];
    return [involved(op, 'saw the impossible result'), ...others];
  }
}
