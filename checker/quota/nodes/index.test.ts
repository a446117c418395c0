import { describe, expect, it } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import type { NodeEvent } from '../../../cluster/checks/memory/node-events.ts';
import { NodeChecker } from './index.ts';

const RECORD = ['running_sql', 'heap', 'goroutine'].map((file) => `/oom_record/record1/${file}`);
const KILLED = { PROCESSID: 7, MEMORY_CURRENT: 1100, MEMORY_LIMIT: 1000 };

/** A real node is polled, so an event may be up to a second older than its time. */
function at(second: number) {
  return { node: 'tidb-0', earliestUs: (second - 1) * SECOND_US, atUs: second * SECOND_US };
}

function kill(second: number): NodeEvent {
  return { kind: 'kill', ...at(second), connection: '7', heap: 1100, limit: 1000 };
}

function alarm(second: number, heap = 800): NodeEvent {
  return { kind: 'alarm', ...at(second), heap, capacity: 1000, ratio: 0.7 };
}

function reading(second: number, { kills = 0, collections = 0, recordFiles = RECORD } = {}) {
  const usage = { SESSION_KILL_TOTAL: kills, GC_TOTAL: collections, MEMORY_MAX_USED: 1100 };
  const history = Array.from({ length: kills }, () => KILLED);
  return { kind: 'reading', ...at(second), usage, history, recordFiles, keptRecords: 5 } as const;
}

function violatedBy(...events: NodeEvent[]): string[] {
  const checker = new NodeChecker({ version: 'v8.5.3', patience: 2 });
  const start: NodeEvent[] = [{ kind: 'start', ...at(0) }, reading(1, { recordFiles: [] })];
  for (const event of [...start, ...events]) checker.observe(event);
  return checker.results().flatMap(({ name, verdict }) => (verdict === 'valid' ? [] : name));
}

describe('the checks of a real node', () => {
  it('wait for the tables to show a kill', () => {
    expect(violatedBy(kill(2), reading(3), reading(4, { kills: 1 }))).toEqual([]);
    expect(violatedBy(kill(2), reading(3), reading(4))).toEqual([
      'quota.memory-usage',
      'quota.ops-history',
    ]);
  });

  it('count the kills from zero after a restart', () => {
    const restart: NodeEvent = { kind: 'start', ...at(4) };
    expect(violatedBy(kill(2), reading(3, { kills: 1 }), restart, reading(5), reading(6))).toEqual(
      [],
    );
  });

  it('allow an alarm to repeat only after a minute, or after growth', () => {
    expect(violatedBy(alarm(2), alarm(62), alarm(63, 950))).toEqual([]);
    expect(violatedBy(alarm(2), alarm(50))).toEqual(['quota.alarm']);
    expect(violatedBy(alarm(2, 600))).toEqual(['quota.alarm']);
  });

  it('wait for the files of a record', () => {
    const partial = { recordFiles: RECORD.slice(1) };
    expect(violatedBy(alarm(2), reading(3, partial), reading(4))).toEqual([]);
    expect(violatedBy(alarm(2), reading(3, partial), reading(4, partial))).toEqual(['quota.alarm']);
  });

  it('report two collections only if they were certainly less than a minute apart', () => {
    const first = reading(30, { collections: 1 });
    expect(violatedBy(first, reading(61, { collections: 2 }))).toEqual([]);
    expect(violatedBy(first, reading(40, { collections: 2 }))).toEqual(['quota.gc-trigger']);
  });
});
