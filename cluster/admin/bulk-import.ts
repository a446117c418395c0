import { trimEnd } from '../shared/collations/sort-key.ts';
import { type Column, newColumn, StringColumn } from '../shared/columns/column.ts';
import type { Dictionary } from '../shared/columns/dictionary.ts';
import { type KeySpace, prefixEnd, type StorageKind } from '../shared/key.ts';
import type { Wait } from '../sim/index.ts';
import type { ImportedRows, Importer } from '../surface.ts';
import {
  type IndexInfo,
  type SchemaStore,
  storageKind,
  type TableInfo,
  type TxnClient,
  TxnStorage,
  visibleColumns,
} from '../tidb/index.ts';
import type { Leaf } from '../tikv/columns/leaf.ts';
import { runWithin, sortIntoLeaves } from '../tikv/columns/sorted-run.ts';

/** Backoff budget for ingesting into one region, ms. */
const BACKOFF_BUDGET_MS = 20_000;

/**
 * A region that has grown has fewer rows than the split size: up to a tenth of its records are
 * garbage, and random keys leave uneven pieces.
 */
const FILL = 0.9;

/** The parts of a cluster that an import needs. */
export interface ImportContext {
  /** Creates a separate client for each import. */
  readonly client: () => TxnClient;
  readonly schema: SchemaStore;
  readonly dictionary: Dictionary;
  /** Number of records in a full region. */
  readonly regionKeys: number;
}

/** Records of one key space, before they are divided at region boundaries. */
interface SpaceRows {
  readonly space: KeySpace;
  readonly columns: readonly Column[];
}

/**
 * Physical import, as in TiDB Lightning's local backend and IMPORT INTO. Rows are converted to
 * records and index entries and sorted outside the cluster. Regions are pre-split at their usual
 * size, and each region ingests its part of the sorted records through one Raft entry
 * (`tikv/ingest.ts`). The result equals what transactions would have written, with a commit
 * timestamp from PD, at a fraction of the cost. The table must be empty, and no client may write to
 * it meanwhile.
 */
export class BulkImport implements Importer {
  constructor(private readonly context: ImportContext) {}

  columnsOf(database: string, name: string): Column[] {
    const { schema, dictionary } = this.context;
    return visibleColumns(schema.table(database, name)).map(({ type }) =>
      newColumn(storageKind(type), dictionary, 0),
    );
  }

  load(database: string, name: string, rows: ImportedRows): Promise<void> {
    const table = this.context.schema.table(database, name);
    const client = this.context.client();
    const { process } = client;
    return new Promise((resolve, reject) => {
      process.spawn(this.run(client, table, rows), (error) => {
        process.world.scheduler.userWork = true;
        if (error === undefined) resolve();
        else reject(error);
      });
    });
  }

  private *run(client: TxnClient, table: TableInfo, { columns, length }: ImportedRows): Wait<void> {
    const { dictionary } = this.context;
    const storage = new TxnStorage(client);
    const commitTs = yield* storage.currentTs();
    const all = table.clustered ? columns : [...columns, this.rowIds(table, length)];
    for (const { space, columns: parts } of this.spacesOf(table, all, length)) {
      const leaves = sortIntoLeaves(space, dictionary, parts, length, commitTs);
      yield* storage.splitRegions(this.borders(space, leaves, length));
      yield* this.ingest(client, space, leaves);
    }
  }

  /** The hidden handle of rows without a clustered key. */
  private rowIds({ autoIdKey: id }: TableInfo, rows: number): Column {
    const before = Number(this.context.schema.ids.take(id, rows));
    const ids = newColumn('int', this.context.dictionary, rows);
    for (let row = 0; row < rows; row++) ids.set(row, before + 1 + row);
    ids.length = rows;
    return ids;
  }

  private *spacesOf(
    table: TableInfo,
    columns: readonly Column[],
    rows: number,
  ): Generator<SpaceRows, void> {
    const at = (offsets: readonly number[]): Column[] =>
      offsets.map((offset) => columns[offset] as Column);
    const handle = at(table.handle);
    yield { space: table.records, columns: [...handle.map(withoutPadding), ...at(table.stored)] };
    for (const index of table.indexes) {
      const keys = at(index.columns).map(withoutPadding);
      const handles = index.handleInKey ? this.handlesInKey(index, keys, handle, rows) : [];
      yield { space: index.space, columns: [...keys, ...handles, ...(index.unique ? handle : [])] };
    }
  }

  /** In a unique index, only entries with a NULL need the handle to be distinct. */
  private handlesInKey(
    { unique, space }: IndexInfo,
    keys: readonly Column[],
    handle: readonly Column[],
    rows: number,
  ): Column[] {
    if (!unique) return handle.map(withoutPadding);
    return handle.map((column, i) => {
      const kind = space.keyKinds[keys.length + i] as StorageKind;
      const spelled = newColumn(kind, this.context.dictionary, 0);
      for (let row = 0; row < rows; row++) {
        spelled.push(keys.some((key) => key.get(row) === null) ? column.get(row) : null);
      }
      return withoutPadding(spelled);
    });
  }

  /**
   * Start keys of the regions. The space starts a new one, so that no other table shares it. As
   * after a split by size, the last region has between a half and one and a half of the usual size.
   */
  private borders(space: KeySpace, leaves: readonly Leaf[], rows: number): string[] {
    if (leaves.length === 0) return [];
    const regionKeys = Math.round(FILL * this.context.regionKeys);
    const borders = [space.prefix];
    let before = 0;
    let rank = regionKeys;
    for (const leaf of leaves) {
      for (; rank < before + leaf.rows && rank <= rows - regionKeys / 2; rank += regionKeys) {
        borders.push(leaf.keyAt(rank - before));
      }
      before += leaf.rows;
    }
    return borders;
  }

  /** Ingests each region's part, one region at a time. */
  private *ingest(client: TxnClient, space: KeySpace, leaves: readonly Leaf[]): Wait<void> {
    const { sender } = client;
    const end = prefixEnd(space.prefix);
    const backoff = client.backoff(BACKOFF_BUDGET_MS);
    let start = space.prefix;
    while (start < end) {
      const region = yield* sender.regions.locate(start);
      const { endKey } = region.info;
      const until = endKey === '' || endKey > end ? end : endKey;
      const run = runWithin(space, leaves, start, until);
      if (run !== undefined) {
        const reply = yield* sender.send(region, { kind: 'ingest', run }, backoff);
        if (reply === undefined) continue;
        if (reply.refused !== undefined) throw new Error(`${space.name}: ${reply.refused}`);
      }
      start = until;
    }
  }
}

/** The column as keys store it (`keyValue`); unchanged if no string has trailing spaces. */
function withoutPadding(column: Column): Column {
  if (column.allNull || column.kind !== 'string') return column;
  const { dictionary, length } = column;
  const trimmed = new Map<number, number>();
  for (const [code, text] of dictionary.strings.entries()) {
    if (text.endsWith(' ')) trimmed.set(code, dictionary.code(trimEnd(text)));
  }
  if (trimmed.size === 0) return column;
  const copy = new StringColumn(length, dictionary);
  for (let row = 0; row < length; row++) {
    const code = column.codes[row] as number;
    copy.codes[row] = trimmed.get(code) ?? code;
  }
  copy.length = length;
  return copy;
}
