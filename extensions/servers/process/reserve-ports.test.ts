import { expect, test } from 'vitest';
import { reservePorts } from './reserve-ports.ts';

test('two runs get different ports, although no server listens yet', async () => {
  const both = await Promise.all([reservePorts(30, 7), reservePorts(30, 7)]);
  for (const { release } of both) release();
  const ports = both.flatMap((reserved) => reserved.ports);
  expect(new Set(ports).size).toBe(60);
  // Linux takes the ports of outgoing connections from here on.
  expect(Math.max(...ports)).toBeLessThan(32_768);
});
