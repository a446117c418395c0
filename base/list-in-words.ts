/** Joins clauses: `a`, `a, and b`, or `a, b, and c`. */
export function listInWords(clauses: readonly string[]): string {
  const last = clauses.at(-1) ?? '';
  return clauses.length < 2 ? last : `${clauses.slice(0, -1).join(', ')}, and ${last}`;
}
