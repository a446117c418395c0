import { expect, test } from 'vitest';
import { labelByProbe, type ProbeRepeater } from './by-probe.ts';

type Victim = 'largest' | 'smaller' | 'none';

function serverThatCancels(victim: Victim): ProbeRepeater {
  const record = { sql: '', quotaBytes: 0, ending: 'cancelled', memoryBytes: 1 } as const;
  const records = { largest: record, smaller: { ...record, sparedBytes: 4 }, none: undefined };
  return { begin() {}, probeVictim: async () => records[victim] };
}

test.each([
  ['smaller', 'largest', { fails: true, build: { failed: 3, of: 3 } }],
  ['smaller', 'smaller', { fails: false, name: 'inherited' }],
  ['largest', 'largest', { fails: false, name: 'unconfirmed', build: { failed: 0, of: 3 } }],
  ['smaller', 'none', { fails: false, name: 'unconfirmed', base: { failed: 0, of: 0 } }],
] as const)('the victim is %s on the build and %s on the base', async (build, base, label) => {
  const sides = { build: serverThatCancels(build), base: serverThatCancels(base) };
  expect(await labelByProbe(sides, () => false)).toMatchObject(label);
});
