import { describe, expect, test } from 'vitest';
import { memoryNode, QUIET_HOST } from '../../../../testing/sql/memory-node.ts';
import { costsAtScale } from '../../../shared/costs.ts';
import type { ProfileName } from '../../../shared/profiles.ts';
import { SimWorld } from '../../../sim/index.ts';
import { okResult } from '../../ok-result.ts';
import type { SessionActivity } from '../../session/session-activity.ts';
import type { MemoryObserver, PickEvent, UnattendedEvent } from '../observer.ts';
import { QuotaPanic } from '../panic.ts';
import { SessionMemory } from '../session-memory.ts';
import type { LimitSettings } from './node-memory.ts';
import { RecordFiles } from './record-files.ts';
import { ServerLimit, TICK_US } from './server-limit.ts';

const MB = 2 ** 20;
const SECOND = 1_000_000;

/** A mock session with one statement, for memory control only. */
class FakeSession implements SessionActivity {
  readonly variables = { text: () => '' };
  readonly connectionId: number;
  readonly peer = { user: 'root', address: '127.0.0.1:34394' };
  readonly database = 'test';
  running: string | undefined;
  sinceUs = 0;
  cpuUs = 0;
  readonly autocommits = true;
  readonly inTransaction = false;
  readonly txn = { current: undefined, texts: [] };
  readonly isReading = true;
  readonly memory: SessionMemory;

  constructor(connectionId: number, memory: SessionMemory, tree: unknown) {
    this.connectionId = connectionId;
    this.memory = memory;
    this.running = `select ${connectionId}`;
    memory.begin(tree);
  }

  kill(): void {}
  explainLast = () => okResult();

  /** Consumes memory; returns the error, if any. */
  grow(bytes: number): unknown {
    const { process } = this.memory.node.parts;
    let thrown: unknown;
    process.spawn(this.memory.statement.tracker.consume(bytes), (error) => {
      thrown = error;
    });
    return thrown;
  }

  /** Releases all memory and ends the statement. */
  end(): void {
    const { tracker } = this.memory.statement;
    tracker.release(tracker.consumed);
    this.memory.end(undefined);
    this.running = undefined;
  }
}

class LimitWorld {
  readonly world = new SimWorld('1', { minUs: 1, tailUs: 0 });
  readonly log: string[] = [];
  readonly files = new RecordFiles('oom_record');
  settings: LimitSettings = {
    version: 1,
    limitBytes: 600 * MB,
    sessMinBytes: 128 * MB,
    gcTrigger: 0.7,
    alarmRatio: 0,
    keepRecords: 5,
  };
  private readonly sessions = new Map<number, FakeSession>();
  readonly node;

  constructor(profile: ProfileName, observer: Partial<MemoryObserver> = {}) {
    const limits = this;
    this.node = memoryNode({
      process: this.world.start(1, 'tidb-0'),
      profile,
      observer,
      costs: { ...costsAtScale(1), idleHeapBytes: 0, memoryBytes: 1000 * MB },
      files: this.files,
      log: (_level, _source, message) => this.log.push(message),
      host: {
        ...QUIET_HOST,
        get settings() {
          return limits.settings;
        },
        session: (id) => this.sessions.get(id),
        running: () => [],
      },
    });
  }

  session(id: number, tree: unknown = { kind: 'select' }, bufferedBytes = 0): FakeSession {
    const memory = new SessionMemory(this.node, id, {
      quota: 0,
      oomAction: 'cancel',
      spillAllowed: true,
      sql: '',
      bufferedBytes,
      inTransaction: false,
      exceeded: () => {},
    });
    const session = new FakeSession(id, memory, tree);
    this.sessions.set(id, session);
    return session;
  }

  pass(us: number): void {
    this.world.scheduler.runUntil(this.world.nowUs + us);
  }
}

function codeOf(thrown: unknown): number | undefined {
  return thrown instanceof QuotaPanic ? thrown.error.code : undefined;
}

describe.each([
  ['v6.5.0', 1105],
  ['v8.5.0', 8176],
] as const)('in %s', (profile, code) => {
  test('sessions are killed one at a time, the largest first, at their next allocation', () => {
    const at = new LimitWorld(profile);
    const [small, middle, large] = [at.session(1), at.session(2), at.session(3)];
    small.grow(130 * MB);
    middle.grow(210 * MB);
    large.grow(310 * MB);
    at.pass(SECOND);
    expect(small.grow(1)).toBeUndefined();
    expect(middle.grow(1)).toBeUndefined();
    expect(codeOf(large.grow(1))).toBe(code);
    // The victim has been signalled; no other session is until its statement ends.
    at.pass(SECOND);
    expect(middle.grow(300 * MB)).toBeUndefined();
    large.end();
    at.pass(SECOND);
    middle.grow(1);
    at.pass(SECOND);
    expect(codeOf(middle.grow(1))).toBe(code);
    middle.end();
    at.pass(SECOND);
    expect(small.grow(1)).toBeUndefined();
    const { history, usage } = at.node.limit;
    expect(history.map(({ connection, sql }) => [connection, sql])).toEqual([
      [3, 'select 3'],
      [2, 'select 2'],
    ]);
    expect(usage).toMatchObject({ limit: 600 * MB, total: 1000 * MB, killTotal: 2 });
    expect(at.log.filter((line) => line.includes('successfully'))).toContain(
      'global memory controller killed the top1 memory consumer successfully',
    );
  });

  test('the next statement of a killed session is not affected', () => {
    const at = new LimitWorld(profile);
    const victim = at.session(1);
    victim.grow(700 * MB);
    at.pass(SECOND);
    expect(codeOf(victim.grow(1))).toBe(code);
    victim.end();
    victim.memory.begin(undefined);
    expect(victim.grow(MB)).toBeUndefined();
  });

  test('small sessions are never killed', () => {
    const at = new LimitWorld(profile);
    const sessions = Array.from({ length: 7 }, (_, i) => at.session(i));
    for (const session of sessions) session.grow(100 * MB);
    at.pass(10 * SECOND);
    for (const session of sessions) expect(session.grow(1)).toBeUndefined();
    expect(at.node.limit.usage.killTotal).toBe(0);
  });

  test.each([
    ['an UPDATE', { kind: 'update' }],
    ['a common table expression', { kind: 'select', with: { tables: [] } }],
    ['a window function', { kind: 'select', items: [{ kind: 'window' }] }],
  ])('%s is killed like any other statement', (_what, tree) => {
    const at = new LimitWorld(profile);
    const [largest, other] = [at.session(1, tree), at.session(2)];
    other.grow(130 * MB);
    largest.grow(500 * MB);
    at.pass(SECOND);
    expect(other.grow(1)).toBeUndefined();
    expect(codeOf(largest.grow(1))).toBe(code);
    expect(at.node.limit.history).toMatchObject([
      { connection: 1, digest: expect.stringMatching(/^[0-9a-f]{64}$/) },
    ]);
  });

  test('GC_TOTAL rises at most once a minute', () => {
    const at = new LimitWorld(profile);
    const session = at.session(1);
    session.grow(450 * MB);
    at.pass(59 * SECOND);
    expect(at.node.limit.usage).toMatchObject({ gcTotal: 1, shrinking: true });
    at.pass(2 * SECOND);
    expect(at.node.limit.usage.gcTotal).toBe(2);
    session.end();
    at.pass(120 * SECOND);
    expect(at.node.limit.usage).toMatchObject({ gcTotal: 2, shrinking: false, current: 0 });
  });
});

test('a session that grows past the limit is killed at once and recorded in the history', () => {
  const at = new LimitWorld('v8.5.0');
  const session = at.session(1);
  let grown = 0;
  while (session.grow(MB) === undefined) grown++;
  expect(grown).toBe(601);
  expect(at.node.limit.history).toMatchObject([{ memoryCurrent: 601 * MB, connection: 1 }]);
  session.end();
  expect(at.node.limit.usage).toMatchObject({ current: 0, maxUsed: 602 * MB, killTotal: 1 });
});

test('the history keeps fifty entries', () => {
  const at = new LimitWorld('v8.5.0');
  for (let i = 0; i < 60; i++) {
    const victim = at.session(i);
    victim.grow(700 * MB);
    at.pass(SECOND);
    victim.grow(1);
    victim.end();
    at.pass(SECOND);
  }
  const { history } = at.node.limit;
  expect([history.length, history[0]?.connection, history[49]?.connection]).toEqual([50, 10, 59]);
});

test('v8 gives up on a victim that does not stop within a minute', () => {
  const at = new LimitWorld('v8.5.0');
  const [stuck, other] = [at.session(1), at.session(2)];
  stuck.grow(400 * MB);
  other.grow(300 * MB);
  at.pass(58 * SECOND);
  expect(other.grow(1)).toBeUndefined();
  at.pass(4 * SECOND);
  other.grow(1);
  at.pass(SECOND);
  expect(codeOf(other.grow(1))).toBe(8176);
  expect(at.log).toContain('global memory controller failed to kill the top-consumer in 55s');
});

test('a node below its thresholds schedules no checks', () => {
  const at = new LimitWorld('v8.5.0');
  at.session(1).grow(300 * MB);
  const { events } = at.world.scheduler.trace;
  at.pass(3600 * SECOND);
  expect(at.world.scheduler.trace.events).toBe(events);
});

describe('the alarm', () => {
  function alarmed(profile: ProfileName): LimitWorld {
    const at = new LimitWorld(profile);
    at.settings = { ...at.settings, version: 2, alarmRatio: 0.7, limitBytes: 0, keepRecords: 2 };
    return at;
  }
  const records = (at: LimitWorld): number =>
    at.log.filter((line) => line.startsWith('tidb-server has the risk of OOM')).length;

  test('since v6.4 fires above its ratio, and again after growth or after a minute', () => {
    const at = alarmed('v8.5.0');
    const session = at.session(1);
    session.grow(690 * MB);
    at.pass(SECOND);
    expect(records(at)).toBe(0);
    session.grow(20 * MB);
    at.pass(SECOND);
    expect(records(at)).toBe(1);
    session.grow(90 * MB);
    at.pass(30 * SECOND);
    expect(records(at)).toBe(1);
    session.grow(20 * MB);
    at.pass(SECOND);
    expect(at.log.at(-1)).toContain('because of memory usage grows too fast');
    at.pass(61 * SECOND);
    expect(at.log.at(-1)).toContain('because of memory usage exceeds alarm ratio');
    expect(records(at)).toBe(3);
  });

  test('in v5.5 fires again only after ten seconds below the ratio', () => {
    const at = alarmed('v5.5.0-nightly');
    const session = at.session(1);
    session.grow(800 * MB);
    at.pass(120 * SECOND);
    expect(records(at)).toBe(1);
    session.end();
    at.pass(5 * SECOND);
    session.memory.begin(undefined);
    session.grow(800 * MB);
    at.pass(SECOND);
    expect(records(at)).toBe(1);
    session.end();
    at.pass(11 * SECOND);
    session.memory.begin(undefined);
    session.grow(800 * MB);
    at.pass(SECOND);
    expect(records(at)).toBe(2);
  });

  test('writes records and keeps the newest', () => {
    const at = alarmed('v8.5.0');
    at.session(1).grow(800 * MB);
    at.pass(200 * SECOND);
    const folders = at.files.all().map(([path]) => path);
    expect(folders).toEqual([
      'oom_record/record2022-02-22T20:02:00Z/goroutine',
      'oom_record/record2022-02-22T20:02:00Z/heap',
      'oom_record/record2022-02-22T20:02:00Z/running_sql',
      'oom_record/record2022-02-22T20:03:00Z/goroutine',
      'oom_record/record2022-02-22T20:03:00Z/heap',
      'oom_record/record2022-02-22T20:03:00Z/running_sql',
    ]);
  });
});

test('the observer is notified of the victim and the size of the largest other session', () => {
  const picks: PickEvent[] = [];
  const at = new LimitWorld('v8.5.0', { picked: (pick) => picks.push(pick) });
  const [first, second] = [at.session(1), at.session(2)];
  first.grow(200 * MB);
  second.grow(310 * MB);
  at.pass(SECOND / 100);
  first.grow(100 * MB);
  expect(picks).toMatchObject([
    { connection: 2, consumed: 310 * MB, peak: 310 * MB, rival: 300 * MB },
  ]);
});

test('growth while the minimum size was higher makes no session a rival', () => {
  const picks: PickEvent[] = [];
  const at = new LimitWorld('v8.5.0', { picked: (pick) => picks.push(pick) });
  const [first, second] = [at.session(1), at.session(2)];
  at.settings = { ...at.settings, version: 2, sessMinBytes: MB };
  first.grow(20 * MB);
  at.pass(SECOND / 100);
  second.grow(10 * MB);
  at.settings = { ...at.settings, version: 3, sessMinBytes: 500 * MB };
  first.grow(180 * MB);
  second.grow(290 * MB);
  at.settings = { ...at.settings, version: 4, sessMinBytes: MB, limitBytes: 400 * MB };
  at.pass(SECOND);
  // As in TiDB, the top consumer changes only when a session of at least that size grows.
  expect(picks).toMatchObject([{ connection: 1, peak: 200 * MB, rival: 10 * MB }]);
});

describe('a session with the largest write buffer', () => {
  function afterWrite(observer: Partial<MemoryObserver>) {
    const at = new LimitWorld('v8.5.0', observer);
    const writer = at.session(1, { kind: 'insert' }, 500 * MB);
    at.node.parts.process.spawn(writer.memory.statement.onBuffered(500 * MB), () => {});
    writer.end();
    return { at, writer };
  }

  test('keeps smaller sessions alive while it is idle, which is no neglect', () => {
    const periods: UnattendedEvent[] = [];
    const { at } = afterWrite({ unattended: (period) => periods.push(period) });
    const reader = at.session(2);
    at.pass(TICK_US / 2);
    for (let i = 0; i < 20; i++) {
      expect(reader.grow(i === 0 ? 200 * MB : MB)).toBeUndefined();
      at.pass(TICK_US);
    }
    reader.end();
    at.pass(SECOND);
    expect(periods).toEqual([]);
  });

  test('no longer does so when it has closed', () => {
    const picks: PickEvent[] = [];
    const { at, writer } = afterWrite({ picked: (pick) => picks.push(pick) });
    writer.memory.close();
    at.session(2).grow(400 * MB);
    at.session(3).grow(300 * MB);
    expect(picks).toMatchObject([{ connection: 2 }]);
  });
});

/** The periods that a node over its limit reports, if it is checked after each of these delays. */
function unattendedPeriods(delaysUs: readonly number[], check: (watch: ServerLimit) => void) {
  const periods: UnattendedEvent[] = [];
  const at = new LimitWorld('v8.5.0', { unattended: (period) => periods.push(period) });
  const watch = new ServerLimit(at.node);
  at.settings = { ...at.settings, limitBytes: 0 };
  const session = at.session(1);
  session.grow(150 * MB);
  for (const [i, delayUs] of delaysUs.entries()) {
    at.pass(delayUs);
    session.grow(MB);
    if (i < delaysUs.length - 1) watch.watchAttendance(100 * MB, false);
  }
  at.settings = { ...at.settings, limitBytes: 100 * MB };
  watch.updateTop(session.memory);
  check(watch);
  return periods;
}

describe('a period over the limit in which no session was killed', () => {
  const attend = (watch: ServerLimit): void => watch.watchAttendance(100 * MB, true);

  test('is reported to the observer', () => {
    expect(unattendedPeriods([TICK_US, TICK_US, TICK_US], attend)).toEqual([
      { node: 'tidb-0', fromUs: TICK_US, untilUs: 3 * TICK_US, limit: 100 * MB, heap: 152 * MB },
    ]);
  });

  test('does not include a pause of the process', () => {
    const periods = unattendedPeriods([TICK_US, 5 * SECOND], attend);
    expect(periods.map(({ fromUs, untilUs }) => untilUs - fromUs)).toEqual([TICK_US]);
  });

  test('ends with a kill between two checks, however long the victim takes to stop', () => {
    const periods = unattendedPeriods([TICK_US, TICK_US], (watch) => {
      watch.exceeded();
      watch.tick();
    });
    expect(periods).toMatchObject([{ fromUs: TICK_US, untilUs: 2 * TICK_US }]);
  });
});
