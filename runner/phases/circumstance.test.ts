import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { say } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import { fault } from '../../testing/faults/fault-record.ts';
import { withCircumstance } from './circumstance.ts';

describe('a sentence about a node', () => {
  const issued = say`${{ node: 'pd-0' }} issued a timestamp 10.0 s older than one already issued`;
  const issuedAfter = (
    faults: FaultRecord[],
    atUs: number,
    expected = 'a newer timestamp',
  ): string =>
    render(
      withCircumstance(issued, faults, atUs, {
        kind: 'cause',
        component: 'pd',
        nodes: ['pd-0'],
        expected,
        observed: '',
      }),
    );

  test('mentions no clock skew if its rule does not depend on a clock', () => {
    expect(issuedAfter([fault('skew', 'pd-0', 10, 20)], 12 * SECOND_US, 'a vote')).toMatch(
      /^pd-0 issued/,
    );
  });

  test('mentions the fault that the node has recovered from', () => {
    const sentence = issuedAfter([fault('pause', 'pd-0', 5, 15)], 16 * SECOND_US);
    expect(sentence).toBe(
      'pd-0, back from a pause of 10 s, issued a timestamp 10.0 s older than one already issued',
    );
  });

  test('prefers an active fault to one that has ended', () => {
    const faults = [fault('skew', 'pd-0', 10, 20), fault('pause', 'pd-0', 5, 9)];
    expect(issuedAfter(faults, 12 * SECOND_US)).toContain(
      'pd-0, whose clock had been skewed for the last 2 s, issued',
    );
  });

  test('mentions a fault that has just begun, and one that also hit other nodes', () => {
    const cut = fault('partition', 'pd-1,pd-0', 10, 20);
    expect(issuedAfter([cut], 10_001_000)).toContain('pd-0, partitioned for 1 ms,');
  });

  test.each([
    ['hit another node', fault('pause', 'pd-1', 5, 15)],
    ['ended long ago', fault('pause', 'pd-0', 5, 15)],
    ['began later', fault('pause', 'pd-0', 500, 515)],
    ['had no effect', { ...fault('pause', 'pd-0', 90, 99), tookEffect: false }],
  ])('leaves out a fault that %s', (_, other) => {
    expect(issuedAfter([other], 100 * SECOND_US)).toBe(render(issued));
  });
});
