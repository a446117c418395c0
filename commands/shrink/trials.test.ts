import { expect, test } from 'vitest';
import { resolveOptions } from '../../runner/settings/options.ts';
import { Trials, trialTimeoutMs } from './trials.ts';

/** A fake worker whose trials fail after 300 ms. One with the seed `endless` must be stopped. */
const WORKER = `
  const reply = (interrupted) => {
    const failures = interrupted ? [] : [{ check: 'slow', rule: '' }];
    process.send({ answer: { schema: 'wavetank.trial/1', failures, interrupted }, residentBytes: 0 });
  };
  let timer;
  process.on('message', (message) => {
    if (message.jobs) return;
    clearTimeout(timer);
    if (message === 'leave') process.disconnect();
    else if (message === 'stop') reply(true);
    else if (message.task.trial.seed !== 'endless') timer = setTimeout(reply, 300, false);
  });`;

test('the timeout of a candidate grows with the wall time of the saved run', () => {
  expect([0.1, 21, 600].map(trialTimeoutMs)).toEqual([20_000, 105_000, 3_000_000]);
});

test('a candidate that times out is counted, and the saved run has no timeout', async () => {
  const program = { file: process.execPath, before: ['--eval', WORKER] };
  const trials = new Trials({
    program,
    jobs: 1,
    failedCheck: { check: 'slow', rule: '' },
    timeoutMs: 1,
  });
  const options = { ...resolveOptions('bank', {}, () => '1'), plan: { faults: [] } };
  const { signal } = new AbortController();
  expect(await trials.run({ ...options, seed: 'endless' }, signal)).toBeUndefined();
  expect(await trials.runToEnd(options, signal)).toMatchObject({ failures: [{ check: 'slow' }] });
  expect([trials.timedOut, trials.count]).toEqual([1, 1]);
  await trials.close();
});
