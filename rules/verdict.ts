/** Ordered valid < unknown < invalid: the worst of several wins. */
export type VerdictKind = 'valid' | 'unknown' | 'invalid';

const ORDER: readonly VerdictKind[] = ['valid', 'unknown', 'invalid'];

export function worst(a: VerdictKind, b: VerdictKind): VerdictKind {
  return ORDER.indexOf(a) >= ORDER.indexOf(b) ? a : b;
}
