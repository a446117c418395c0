/**
 * Finds a minimal subset of parts (Zeller's delta debugging): it removes all of them, then each
 * half, then each quarter, and finally each single part.
 *
 * @param firstEnough returns the first subset that still fails, if any
 */
export async function fewestParts<T>(
  parts: readonly T[],
  firstEnough: (selections: readonly (readonly T[])[]) => Promise<readonly T[] | undefined>,
): Promise<readonly T[]> {
  let kept = parts;
  let size = kept.length;
  while (size > 0) {
    const enough = await firstEnough(withoutEach(kept, size));
    if (enough !== undefined) kept = enough;
    else if (size === 1) break;
    else size = Math.ceil(size / 2);
    size = Math.min(size, kept.length);
  }
  return kept;
}

/** The parts without the first `size`, without the next, and so on. */
function withoutEach<T>(parts: readonly T[], size: number): T[][] {
  const selections: T[][] = [];
  for (let from = 0; from < parts.length; from += size) {
    selections.push([...parts.slice(0, from), ...parts.slice(from + size)]);
  }
  return selections;
}
