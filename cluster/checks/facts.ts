import type { Evidence, InvolvedTransaction } from '../../rules/evidence.ts';
import type { Message } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { nameOfKey } from '../inspect/name-of-key.ts';
import type { Key } from '../shared/key.ts';

/** Evidence in the cluster's own terms. By default it is a cause in the component of its rule. */
export interface Facts
  extends Pick<Evidence, 'nodes' | 'region' | 'statement' | 'wait'>,
    Partial<Pick<Evidence, 'kind' | 'component'>>,
    Pick<StatedViolation, 'variant' | 'site'> {
  readonly expected: Message | string;
  readonly observed: Message | string;
  readonly keys?: readonly Key[];
  /** They are named T1, T2, … in this order. */
  readonly transactions?: readonly Omit<InvolvedTransaction, 'name'>[];
}

export function violationFrom(message: Message, facts: Facts): StatedViolation {
  const { expected, observed, keys, transactions, variant, site, ...places } = facts;
  const named = transactions?.map((one, at) => ({ name: `T${at + 1}`, ...one }));
  const names = named ? { transactions: named } : {};
  const evidence = {
    kind: 'cause',
    expected: render([expected].flat(), names),
    observed: render([observed].flat(), names),
    ...places,
    ...(keys && { keys: keys.map(nameOfKey) }),
    ...names,
  } as const;
  return { message, evidence, ...(variant && { variant }), ...(site && { site }) };
}
