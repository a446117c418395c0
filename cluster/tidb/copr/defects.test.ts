/**
 * Seeded defects of the coprocessor client. Each case passes without its defect and fails with it.
 */
import { describe, expect, test } from 'vitest';
import type { DefectCase } from '../../../testing/defects/defect-case.ts';
import {
  ANSWER_BYTES,
  rowsOf,
  type ScriptedSettings,
  ScriptedStores,
} from '../../../testing/tikv/scripted-store.ts';
import { NO_BUGS } from '../../shared/bugs.ts';
import { errorOf } from '../memory/panic.ts';
import type { SelectResult } from './index.ts';

const SECOND = 1_000_000;

/** Opens a table reader and lets one second pass. */
function reader(changes: Partial<ScriptedSettings>): [ScriptedStores, SelectResult] {
  const stores = new ScriptedStores(changes);
  const scan = stores.open();
  stores.cluster.pass(SECOND);
  return [stores, scan];
}

/** Reads to the end for up to a minute; returns the row count, the error code or 'hangs'. */
function outcome(stores: ScriptedStores, scan: SelectResult): unknown {
  const reading = stores.cluster.start(stores.read(scan));
  stores.cluster.pass(60 * SECOND);
  if (!reading.done) return 'hangs';
  if (reading.error === undefined) return reading.value;
  return (errorOf(reading.error) as { code: number }).code;
}

const CASES: readonly DefectCase[] = [
  {
    bug: 'mem.rateLimitMasksQuota',
    title: 'a reader with one token left no longer shields the statement',
    act: (bugs) => {
      const [stores, scan] = reader({ bugs, regions: 6, concurrency: 3, quota: ANSWER_BYTES });
      return outcome(stores, scan);
    },
    sound: 1105,
    broken: rowsOf(6),
  },
  {
    bug: 'mem.rateLimit.suspendAll',
    title: 'a trigger before the first response does not block the reader',
    act: (bugs) => {
      const stores = new ScriptedStores({ bugs, oomAction: 'log', quota: 50 * ANSWER_BYTES });
      const scan = stores.open();
      stores.cluster.run(stores.tracker.consume(50 * ANSWER_BYTES));
      stores.tracker.release(50 * ANSWER_BYTES);
      return outcome(stores, scan);
    },
    sound: rowsOf(10),
    broken: 'hangs',
  },
  {
    bug: 'mem.rateLimit.tokenNotReturned',
    title: 'after one token was destroyed, the others still let the last task be sent',
    act: (bugs) => {
      const [stores, scan] = reader({ bugs, concurrency: 3, quota: 3 * ANSWER_BYTES });
      return outcome(stores, scan);
    },
    sound: rowsOf(10),
    broken: 'hangs',
  },
  {
    bug: 'mem.fallbackCycle',
    title: 'a closed reader passes every trigger to its fallback',
    act: (bugs) => {
      const [stores, scan] = reader({ bugs, oomAction: 'log', quota: 100 * ANSWER_BYTES });
      scan.close();
      stores.cluster.run(stores.tracker.consume(100 * ANSWER_BYTES));
      return stores.acted.map(({ action }) => action);
    },
    sound: ['log'],
    broken: ['rate-limit'],
  },
  {
    bug: 'mem.goroutineStuckInSend',
    title: 'closing an unread reader leaves no worker behind',
    act: (bugs) => {
      const [stores, scan] = reader({ bugs, profile: 'v8.5.0' });
      scan.close();
      stores.cluster.pass(SECOND);
      return stores.cluster.client.copWorkers;
    },
    sound: 0,
    // Ten workers hold one response each; the sender has exited.
    broken: 10,
  },
  {
    bug: 'mem.cancelNotPropagated',
    title: 'a closed reader sends no more requests',
    act: (bugs) => {
      const stores = new ScriptedStores({ bugs, concurrency: 2, answerUs: () => SECOND });
      const scan = stores.open();
      stores.cluster.pass(SECOND / 2);
      scan.close();
      const workers = stores.cluster.client.copWorkers;
      stores.cluster.pass(10 * SECOND);
      return [workers, stores.tracker.consumed > 0];
    },
    sound: [0, false],
    broken: [3, true],
  },
  {
    bug: 'mem.trackerLeak',
    title: 'closing a reader early releases all its memory',
    act: (bugs) => {
      const [stores, scan] = reader({ bugs });
      stores.cluster.run(scan.next());
      scan.close();
      return stores.tracker.consumed > 0;
    },
    sound: false,
    broken: true,
  },
];

describe.each(CASES)('$bug', ({ bug, title, act, sound, broken }) => {
  test(`${title}; the defect breaks this`, () => {
    expect(act(NO_BUGS)).toEqual(sound);
    expect(act(new Set([bug]))).toEqual(broken);
  });
});
