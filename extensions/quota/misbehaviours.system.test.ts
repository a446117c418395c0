import { expect, test } from 'vitest';
import { MISBEHAVIOURS, spoilServed } from '../../testing/runs/misbehaviours.ts';
import { quotaCommand, SORT } from '../servers/testing/quota-command.ts';

const { server, sweep } = quotaCommand();

test.each(MISBEHAVIOURS)('a sweep does not pass a server that $name', async (misbehaviour) => {
  const { check = 'quota.same-answer' } = misbehaviour;
  const { target, source } = await server();
  spoilServed(source, misbehaviour, /^\/\* wavetank quota/);
  // The server does not list that statement, so the network may have lost it.
  const isLost = check === 'quota.ends';
  const limits = isLost ? ['--timeout=100ms', '--kill-timeout=100ms'] : [];
  const { checks } = await sweep(
    SORT,
    target,
    '--yes',
    '--from=1GiB',
    '--down-to=512MiB',
    ...limits,
  );
  expect(checks.find(({ name }) => name === check)?.verdict).toBe(isLost ? 'unknown' : 'invalid');
});
