import type { CheckResult, CompletedRequest } from 'wavetank/app';

/** The first acknowledged request whose value is not the `id` of a row. */
export function lostRequest(
  history: readonly CompletedRequest[],
  rows: readonly { readonly id?: unknown }[],
): CheckResult | undefined {
  const found = new Set(rows.map(({ id }) => String(id)));
  const lost = history.find((op) => op.outcome === 'ok' && !found.has(String(op.request)));
  return lost && { cause: `request ${lost.request} was acknowledged, but lost`, ops: [lost.index] };
}
