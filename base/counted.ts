/** A number with thousands separators, independent of the locale: `1,234,567`. */
export function count(n: number): string {
  return String(n).replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** `1 seed`, `1,234 seeds`, `2 breaches`, `3 entries`: for nouns whose plural is regular. */
export function counted(n: number, noun: string): string {
  if (n === 1) return `1 ${noun}`;
  if (/[^aeiou]y$/.test(noun)) return `${count(n)} ${noun.slice(0, -1)}ies`;
  return `${count(n)} ${noun}${/(ch|sh|s|x)$/.test(noun) ? 'es' : 's'}`;
}
