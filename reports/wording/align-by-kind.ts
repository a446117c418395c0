interface Kinded {
  readonly kind: string;
}

interface Row<T> extends Kinded {
  readonly cells: readonly (T | undefined)[];
}

/**
 * Arranges lists as the columns of a table, as a diff does: a row has items of one kind only, and
 * each column keeps its order.
 */
export function alignByKind<T extends Kinded>(
  lists: readonly (readonly T[])[],
): (T | undefined)[][] {
  const rows = lists.reduce<Row<T>[]>((table, list, column) => withColumn(table, list, column), []);
  return rows.map(({ cells }) => [...cells]);
}

/** Adds a column along the longest common subsequence of its kinds and those of the rows. */
function withColumn<T extends Kinded>(rows: readonly Row<T>[], list: readonly T[], column: number) {
  const common = commonLengths(rows, list);
  const merged: Row<T>[] = [];
  for (let r = 0, i = 0; r < rows.length || i < list.length; ) {
    const [row, item] = [rows[r], list[i]];
    const isMatch = row?.kind === item?.kind;
    const takesRow =
      row !== undefined && (isMatch || !item || common(r + 1, i) >= common(r, i + 1));
    const takesItem = isMatch || !takesRow;
    const earlier = takesRow ? row.cells : new Array<undefined>(column).fill(undefined);
    const kind = takesRow ? row.kind : (item as T).kind;
    merged.push({ kind, cells: [...earlier, takesItem ? item : undefined] });
    if (takesRow) r++;
    if (takesItem) i++;
  }
  return merged;
}

/** Returns the length of the longest common subsequence from any two positions on. */
function commonLengths(a: readonly Kinded[], b: readonly Kinded[]) {
  const lengths = new Uint32Array((a.length + 1) * (b.length + 1));
  const at = (i: number, k: number): number => lengths[i * (b.length + 1) + k] ?? 0;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let k = b.length - 1; k >= 0; k--) {
      const isMatch = a[i]?.kind === b[k]?.kind;
      lengths[i * (b.length + 1) + k] = isMatch
        ? at(i + 1, k + 1) + 1
        : Math.max(at(i + 1, k), at(i, k + 1));
    }
  }
  return at;
}
