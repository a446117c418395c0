/** A fraction as a CSS percentage. */
export function share(part: number, whole: number): string {
  return `${whole > 0 ? (100 * part) / whole : 0}%`;
}
