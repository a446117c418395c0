import { expect, test } from 'vitest';
import { memoryNode } from '../../../testing/sql/memory-node.ts';
import { newColumn } from '../../shared/columns/column.ts';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import { costsAtScale } from '../../shared/costs.ts';
import { type Process, SimWorld, type Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import { BIGINT } from '../schema/catalog-type.ts';
import type { MemoryObserver } from './observer.ts';
import { RowContainer } from './row-container.ts';
import type { NodeMemory } from './server/node-memory.ts';
import { SessionMemory } from './session-memory.ts';

/** Bytes of a chunk of 1024 integers in memory, and of its rows on disk. */
const CHUNK = 104 + 128 + 8192 + 8;
const ON_DISK = 16 * 1024;
const dictionary = new Dictionary();

function chunk(first: number): Chunk {
  const column = newColumn('int', dictionary);
  for (let i = 0; i < 1024; i++) column.push(first + i);
  return { columns: [column], length: 1024 };
}

class ContainerWorld {
  readonly world = new SimWorld('1', { minUs: 1, tailUs: 0 });
  readonly process: Process = this.world.start(1, 'tidb-0');
  readonly log: string[] = [];
  readonly node: NodeMemory;
  readonly session: SessionMemory;
  readonly container: RowContainer;
  private readonly quota: number;

  constructor(quota: number, tmpStorageQuota = -1, ended: MemoryObserver['ended'] = () => {}) {
    this.quota = quota;
    this.node = memoryNode({
      observer: { ended },
      process: this.process,
      profile: 'v5.5.0-nightly',
      // A chunk takes about 16 ms to be written.
      costs: { ...costsAtScale(1), spillBytesPerUs: 1 },
      tmpStorageQuota,
      log: (_level, _source, message) => this.log.push(message),
    });
    this.session = this.newSession(1);
    const { statement } = this.session;
    const [held, disk] = [statement.newExecutorTracker(1), statement.newDiskTracker(1)];
    this.container = new RowContainer([BIGINT], statement, held, disk);
    this.container.enableSpill('HashJoin');
  }

  /** Creates a session with a running statement. */
  newSession(connectionId: number): SessionMemory {
    const session = new SessionMemory(this.node, connectionId, {
      quota: this.quota,
      oomAction: 'cancel',
      spillAllowed: true,
      sql: '',
      bufferedBytes: 0,
      inTransaction: false,
      exceeded: () => {},
    });
    session.begin(undefined);
    return session;
  }

  /** Spawns a task; the returned object is updated when the task ends. */
  start<T>(body: Wait<T>): { ended: boolean; value?: T; error?: unknown } {
    const outcome: { ended: boolean; value?: T; error?: unknown } = { ended: false };
    this.process.spawn(body, (error, value) => {
      Object.assign(outcome, { ended: true, value, error });
    });
    return outcome;
  }

  pass(us: number): void {
    this.world.scheduler.runUntil(this.world.nowUs + us);
  }

  /** Closes the container and ends the statement. */
  end(): void {
    this.container.close();
    this.pass(1_000_000);
    this.session.end(undefined);
  }
}

function* values(container: RowContainer): Wait<number[]> {
  const found: number[] = [];
  for (let i = 0; i < container.numChunks; i++) {
    const { columns, length } = yield* container.getChunk(i);
    for (let row = 0; row < length; row++) found.push(columns[0]?.get(row) as number);
  }
  return found;
}

test('all rows spill together, later rows go straight to disk, and all are read back', () => {
  const at = new ContainerWorld(3 * CHUNK);
  const { container, session } = at;
  for (let i = 0; i < 2; i++) at.start(container.add(chunk(i * 1024)));
  expect([container.spilled, session.consumed]).toEqual([false, 2 * CHUNK]);
  at.start(container.add(chunk(2048)));
  at.pass(3 * ON_DISK + 10);
  expect([container.spilled, session.consumed, session.diskConsumed]).toEqual([
    true,
    0,
    3 * ON_DISK,
  ]);
  at.start(container.add(chunk(3072)));
  at.pass(ON_DISK + 10);
  expect([session.consumed, session.diskConsumed]).toEqual([0, 4 * ON_DISK]);
  const read = at.start(values(container));
  at.pass(1_000_000);
  expect(read.value).toEqual(Array.from({ length: 4096 }, (_, i) => i));
  expect(at.log).toEqual(['memory exceeds quota, spill to disk now.']);
  at.end();
  expect(at.node.storage.files).toEqual([]);
});

test.each([
  ['has begun', 1],
  ['was only requested', 0],
])('a task that exceeds the quota waits for a spill that %s', (_, us) => {
  const at = new ContainerWorld(2 * CHUNK);
  at.start(at.container.add(chunk(0)));
  at.start(at.container.add(chunk(1024)));
  if (us > 0) at.pass(us);
  const tracker = at.session.statement.newExecutorTracker(2);
  const other = at.start(tracker.consume(100));
  at.pass(ON_DISK);
  expect(other.ended).toBe(false);
  at.pass(ON_DISK + 10);
  expect([other.ended, other.error]).toEqual([true, undefined]);
  tracker.release(100);
  at.end();
});

test('a task that adds rows during a spill waits, and row order is preserved', () => {
  const at = new ContainerWorld(2 * CHUNK);
  for (let i = 0; i < 2; i++) at.start(at.container.add(chunk(i * 1024)));
  at.pass(1);
  const late = at.start(at.container.add(chunk(2048)));
  expect(late.ended).toBe(false);
  at.pass(1_000_000);
  expect([late.ended, at.session.consumed]).toEqual([true, 0]);
  const read = at.start(values(at.container));
  at.pass(1_000_000);
  expect(read.value).toEqual(Array.from({ length: 3072 }, (_, i) => i));
  at.end();
});

test('a statement still over the quota after spilling is cancelled, once', () => {
  const at = new ContainerWorld(2 * CHUNK);
  const tracker = at.session.statement.newExecutorTracker(2);
  at.start(tracker.consume(CHUNK));
  at.start(at.container.add(chunk(0)));
  at.pass(1_000_000);
  expect(at.container.spilled).toBe(true);
  const first = at.start(tracker.consume(2 * CHUNK));
  expect(first.error).toMatchObject({ error: { code: 1105 } });
  const second = at.start(tracker.consume(1));
  expect(second).toMatchObject({ ended: true, error: undefined });
  tracker.release(tracker.consumed);
  at.end();
});

test('closing during a spill resumes the waiters and leaks nothing', () => {
  const at = new ContainerWorld(2 * CHUNK);
  for (let i = 0; i < 2; i++) at.start(at.container.add(chunk(i * 1024)));
  at.pass(1);
  const tracker = at.session.statement.newExecutorTracker(2);
  const waiting = at.start(tracker.consume(100));
  at.pass(ON_DISK / 2);
  at.container.close();
  expect(waiting.ended).toBe(true);
  tracker.release(100);
  at.end();
  expect([at.node.tracker.consumed, at.node.storage.tracker.consumed]).toEqual([0, 0]);
});

test('a reader gets the error if the temporary storage filled up', () => {
  const at = new ContainerWorld(2 * CHUNK, 2 * ON_DISK);
  for (let i = 0; i < 2; i++) at.start(at.container.add(chunk(i * 1024)));
  at.pass(1_000_000);
  expect(at.log).toEqual(['memory exceeds quota, spill to disk now.', 'spill to disk failed']);
  const read = at.start(at.container.getChunk(0));
  expect(read.error).toMatchObject({ code: 1105, message: 'Out Of Global Storage Quota!' });
  at.end();
  expect(at.node.storage.files).toEqual([]);
});

test('a file that another statement is writing is not counted as leaked by this one', () => {
  const left: number[] = [];
  const at = new ContainerWorld(2 * CHUNK, -1, ({ left: { files } }) => left.push(files));
  for (let i = 0; i < 2; i++) at.start(at.container.add(chunk(i * 1024)));
  // Halfway through the first chunk, the file holds bytes that are not yet tracked.
  at.pass(ON_DISK / 2);
  expect(at.node.storage.files).toMatchObject([{ bytes: ON_DISK }]);
  expect(at.node.storage.tracker.consumed).toBe(0);
  const other = at.newSession(2);
  const tracker = other.statement.newExecutorTracker(1);
  tracker.charge(1);
  tracker.release(1);
  other.end(undefined);
  expect(left).toEqual([0]);
  at.end();
  expect(left).toEqual([0, 0]);
});

test('a file that is not removed counts as leaked by the statement that created it', () => {
  const left: number[] = [];
  const at = new ContainerWorld(2 * CHUNK, -1, ({ left: { files } }) => left.push(files));
  at.session.statement.storage.create(1);
  at.start(at.container.add(chunk(0)));
  at.end();
  expect(left).toEqual([1]);
});
