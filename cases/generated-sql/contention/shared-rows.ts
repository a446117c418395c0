import type { Mismatch } from '../../../checker/generated-sql/records.ts';

/** A row of the shared table. `id` and `code` are unique keys; no `token` is inserted twice. */
export interface SharedRow {
  readonly id: number;
  readonly code: number;
  readonly token: number;
}

export type Conflict = Pick<Mismatch, 'expected' | 'observed'>;

/** The known history of one row; µs. */
interface Life {
  /** When its INSERT was acknowledged. */
  insertedUs?: number;
  /** DELETEs that are in flight, or whose outcome is unknown. */
  deleting: number;
  /** From when on it must not be read, and why. */
  gone?: { readonly atUs: number; readonly why: string };
}

/**
 * The facts about a table that several clients change at once. They hold at every isolation level
 * above READ UNCOMMITTED, and whichever client wins a conflict.
 */
export class SharedRows {
  private readonly lives: Life[] = [];
  /** Tokens that were inserted, and that no client has tried to delete with success or in doubt. */
  private readonly present = new Set<number>();

  /** @param mayLag whether a read may come from a replica that lacks acknowledged commits */
  constructor(
    private readonly nowUs: () => number,
    private readonly mayLag: boolean,
  ) {}

  newToken(): number {
    return this.lives.push({ deleting: 0 }) - 1;
  }

  inserted(token: number): void {
    const life = this.lifeOf(token);
    life.insertedUs = this.nowUs();
    if (life.gone === undefined && life.deleting === 0) this.present.add(token);
  }

  notInserted(token: number): void {
    this.lifeOf(token).gone = { atUs: -1, why: 'its INSERT did not commit' };
  }

  deleting(token: number): void {
    this.lifeOf(token).deleting++;
    this.present.delete(token);
  }

  notDeleted(token: number): void {
    const life = this.lifeOf(token);
    const isUntouched = --life.deleting === 0 && life.gone === undefined;
    if (isUntouched && life.insertedUs !== undefined) this.present.add(token);
  }

  deleted(token: number): Conflict | undefined {
    const life = this.lifeOf(token);
    const { gone } = life;
    life.gone ??= { atUs: this.nowUs(), why: 'it had been deleted' };
    if (gone === undefined || this.mayLag) return undefined;
    const expected = `no DELETE of token ${token}, because ${gone.why}`;
    return { expected, observed: 'a committed DELETE of that row' };
  }

  /** Checks all rows of a snapshot that was taken after `fromUs`. */
  read(rows: readonly SharedRow[], fromUs: number): Conflict | undefined {
    for (const key of ['id', 'code', 'token'] as const) {
      const values = rows.map((row) => row[key]);
      const repeated = values.find((value, at) => values.indexOf(value) !== at);
      if (repeated === undefined) continue;
      return { expected: `at most one row with ${key} ${repeated}`, observed: 'several' };
    }
    for (const { token } of rows) {
      const { gone } = this.lifeOf(token);
      if (gone === undefined || gone.atUs >= (this.mayLag ? 0 : fromUs)) continue;
      return { expected: `no row with token ${token}, because ${gone.why}`, observed: 'that row' };
    }
    for (const token of this.mayLag ? [] : this.present) {
      const { insertedUs = fromUs } = this.lifeOf(token);
      if (insertedUs >= fromUs || rows.some((row) => row.token === token)) continue;
      const expected = `the row with token ${token}, which was inserted and never deleted`;
      return { expected, observed: 'no such row' };
    }
    return undefined;
  }

  private lifeOf(token: number): Life {
    return this.lives[token] ?? { deleting: 0, gone: { atUs: -1, why: 'no client inserted it' } };
  }
}
