/** TiDB's two transaction modes, and Jepsen's name for both at once. */
export const TXN_MODES = ['pessimistic', 'optimistic', 'mixed'] as const;

export type TxnMode = (typeof TXN_MODES)[number];

/** The mode of one of several transactions or clients. With `mixed` they alternate. */
export function modeOf(mode: TxnMode, turn: number): Exclude<TxnMode, 'mixed'> {
  if (mode !== 'mixed') return mode;
  return turn % 2 === 0 ? 'pessimistic' : 'optimistic';
}
