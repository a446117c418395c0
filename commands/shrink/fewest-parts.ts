/**
 * Finds parts without which nothing is left that could still be left out (Zeller's delta
 * debugging): first all of them are left out, then either half, then each quarter, … and in the end
 * each alone.
 *
 * @param firstEnough gives the first of several selections that is still enough, if one is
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
