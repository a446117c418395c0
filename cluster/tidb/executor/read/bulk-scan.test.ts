import { expect, test } from 'vitest';
import { PutWrite } from '../../../mvcc/engine.ts';
import type { WriteType } from '../../../mvcc/records.ts';
import { NO_BUGS } from '../../../shared/bugs.ts';
import { sharedCopy } from '../../../shared/columns/column-view.ts';
import { Dictionary } from '../../../shared/columns/dictionary.ts';
import { keySpace, makeKey, prefixEnd, type Stored } from '../../../shared/key.ts';
import { PROFILES } from '../../../shared/profiles.ts';
import { Rng } from '../../../sim/index.ts';
import { decodeBound } from '../../../tikv/columns/bound.ts';
import { Engine } from '../../../tikv/columns/engine.ts';
import { ConcurrencyManager } from '../../../tikv/locks/concurrency-manager.ts';
import type { CopProgram } from '../../../tikv/reading/cop-program.ts';
import { type ScanResult, scan } from '../../../tikv/reading/coprocessor.ts';
import { FlatCopies } from '../../../tikv/reading/flat-copies.ts';
import type { CopRequest } from '../../../tikv/request.ts';
import { encodedChunkBytes } from '../../memory/chunk-bytes.ts';
import { BIGINT, TEXT } from '../../schema/catalog-type.ts';
import { StatementContext } from '../context.ts';
import { columnAt } from '../expression/expression-constant.ts';
import { tuplesOf } from '../rows/columns.ts';
import type { CopPlan } from './cop-plan.ts';
import { copProgram } from './cop-program.ts';

const SPACE = keySpace({
  tableId: 7,
  indexId: 0,
  name: 't',
  keyKinds: ['int'],
  valueKinds: ['string', 'int', 'int'],
});
const [START, END] = [SPACE.prefix, prefixEnd(SPACE.prefix)];
const ROWS = 9000;
const [PUT, DELETE, LOCK, ROLLBACK] = [0, 1, 2, 3] as const;
const SHOWN = { info: '', estimate: 1 };
const NAME = columnAt(0, TEXT);

function programOf(plan: Partial<CopPlan>): CopProgram {
  const session = { profile: PROFILES['v8.5.0'] };
  const options = { literals: [], params: [], nowUs: 0, warnings: [], bugs: NO_BUGS, session };
  const ctx = new StatementContext(options as unknown as StatementContext);
  return copProgram(ctx, { selection: undefined, top: undefined, ...plan }) as CopProgram;
}

function grouped(extreme: 'MIN' | 'MAX'): CopProgram {
  const call = { distinct: false, args: [columnAt(1, BIGINT)], separator: '', type: BIGINT };
  const aggregates = ([extreme, 'COUNT'] as const).map((name) => ({ ...call, name }));
  return programOf({ top: { ...SHOWN, kind: 'hash-agg', keys: [NAME], aggregates } });
}

/** Two replicas of a table that starts with even ids. The follower lags until `catchUp`. */
class Replicas {
  ts = 1;
  private readonly strings = new Dictionary();
  private readonly copies = new FlatCopies();
  readonly leader = new Engine(this.strings);
  readonly follower = new Engine(this.strings);
  unapplied: ((engine: Engine) => unknown)[] = [];

  constructor() {
    for (let row = 0; row < ROWS; row++) this.write(PUT, 2 * row, [`n${row % 97}`, row % 5, 0]);
    this.catchUp();
  }

  write(type: WriteType, id: number, value: Stored[] | null = null): void {
    const times = { startTs: ++this.ts, commitTs: this.ts };
    const write = { ...times, type, overlappedRollback: false, protectedRollback: false };
    this.apply((engine) =>
      engine.tree(SPACE).put(new PutWrite(makeKey(SPACE, [id]), write, value)),
    );
  }

  gc(safePoint: number): void {
    const bounds = [decodeBound(SPACE, START), decodeBound(SPACE, END)] as const;
    this.apply((engine) => engine.tree(SPACE).gc(...bounds, safePoint));
  }

  catchUp(): void {
    for (const change of this.unapplied.splice(0)) change(this.follower);
  }

  /** Reads, and expects the result of the plain scan. */
  read(engine: Engine, overrides: Partial<CopRequest> = { program: grouped('MAX') }): ScanResult {
    const request: CopRequest = {
      kind: 'cop',
      ranges: [{ space: SPACE, start: START, end: END }],
      readTs: this.ts,
      bypass: [],
      columns: [1, 2],
      descending: false,
      limit: undefined,
      ...overrides,
    };
    const result = scan(engine, new ConcurrencyManager(NO_BUGS), request, this.copies);
    const plain = scan(engine, new ConcurrencyManager(NO_BUGS), request);
    expect(comparable(result)).toEqual(comparable(plain));
    return result;
  }

  private apply(change: (engine: Engine) => unknown): void {
    change(this.leader);
    this.unapplied.push(change);
  }
}

function comparable(result: ScanResult) {
  const chunk = { columns: result.columns, length: result.rows };
  const bytes = encodedChunkBytes(chunk, [TEXT, BIGINT, BIGINT]);
  return { ...result, columns: tuplesOf(chunk).join(' '), bytes };
}

function change(table: Replicas, random: Rng): void {
  const rarely = (value: Stored, usual: Stored) => (random.nextInt(150) === 0 ? value : usual);
  const kind = random.nextInt(10);
  if (kind === 9) table.gc(table.ts - random.nextInt(50));
  for (let left = random.nextInt(20); left > 0; left--) {
    const id = 2 * random.nextInt(ROWS);
    const number = rarely(null, rarely(2n ** 60n, random.nextInt(9)));
    const row = [rarely(null, `n${random.nextInt(150)}`), number, left];
    if (kind === 0) table.write(PUT, id, row);
    else if (kind === 1) table.write(DELETE, id);
    else if (kind < 4) table.write(PUT, id + 1, row);
    else if (kind < 7) table.write(PUT, 2 * table.ts, row);
    table.write(left % 4 === 0 ? ROLLBACK : LOCK, 2 * random.nextInt(ROWS));
  }
}

test.each(['1', '2', '3', '4'])(
  'a bulk scan returns the same result as a plain scan, seed %s',
  (seed) => {
    const random = new Rng(seed, 'bulk');
    const oneIn = (times: number) => random.nextInt(times) === 0;
    const table = new Replicas();
    let boundaries = [START, END];
    for (let step = 0; step < 50; step++) {
      change(table, random);
      if (oneIn(3)) table.catchUp();
      const cut = makeKey(SPACE, [ROWS - 500 + random.nextInt(1000)]).encoded;
      if (oneIn(8)) boundaries = oneIn(2) ? [START, END] : [START, cut, END];
      for (const [i, end] of boundaries.slice(1).entries()) {
        const engine = oneIn(3) ? table.follower : table.leader;
        const readTs = table.ts - (oneIn(4) ? random.nextInt(60) : 0);
        const page = oneIn(2) ? {} : { pageSize: 500 + random.nextInt(3000) };
        const overrides = oneIn(3)
          ? { columns: [1, 2, 3] }
          : { program: grouped(oneIn(10) ? 'MIN' : 'MAX'), columns: [1, oneIn(10) ? 3 : 2] };
        for (let start = boundaries[i]; start !== undefined && start < end; ) {
          const ranges = [{ space: SPACE, start, end }];
          start = table.read(engine, { ...overrides, ...page, ranges, readTs }).resumeAt;
        }
      }
    }
  },
);

test('cached groups survive Lock records, garbage collection and a leader change', () => {
  const table = new Replicas();
  const { columns } = table.read(table.leader);
  for (let id = 0; id < ROWS; id += 50) table.write(LOCK, id);
  expect(table.read(table.leader).columns).toBe(columns);
  table.gc(table.ts);
  table.catchUp();
  expect(table.read(table.follower).columns).toBe(columns);
});

test("a replica that missed a write does not return another replica's rows", () => {
  const table = new Replicas();
  table.write(PUT, 1000, ['n1', 77, 0]);
  table.unapplied = [];
  table.write(LOCK, 1000);
  table.catchUp();
  expect(comparable(table.read(table.leader)).columns).toContain('n1,77,');
  expect(comparable(table.read(table.follower)).columns).not.toContain('n1,77,');
});

test('a response says whether its columns are views of a flat copy', () => {
  const table = new Replicas();
  const areCopied = () =>
    table.read(table.leader, {}).columns.map((column) => sharedCopy(column) !== undefined);
  expect(areCopied()).toEqual([false, false]);
  table.read(table.leader);
  expect(areCopied()).toEqual([true, true]);
});
