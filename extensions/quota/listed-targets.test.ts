import { expect, test } from 'vitest';
import { listedTargets } from './listed-targets.ts';
import type { QuotaFlags } from './quota-options.ts';

function listed(flags: Partial<QuotaFlags>) {
  return listedTargets({ remedies: true, ...flags } as QuotaFlags);
}

const [OLD, NEW] = ['mysql://app@old:4000/', 'mysql://app@new:4000/'];

test.each([
  ['sim,local', ['sim', 'local']],
  [`local,${OLD},sim`, ['local', OLD, 'sim']],
  ['sim,mysql://app@old:4000,new:4000', ['sim', OLD, NEW]],
  ['mysql://app@localhost:4000', ['mysql://app@localhost:4000/']],
])('--target %s names each target in its order', (target, names) => {
  expect(listed({ target }).map((one) => one.target)).toEqual(names);
});

test('in a mixed list, a version is for the simulation, and a log for an address', () => {
  expect(listed({ target: `sim,${OLD}`, tidbVersion: 'v6.5.0', log: 'old.log' })).toEqual([
    { target: 'sim', tidbVersion: 'v6.5.0' },
    { target: OLD, logFiles: ['old.log'] },
  ]);
});

test('an empty entry is refused', () => {
  expect(() => listed({ target: 'sim,' })).toThrow(/--target/);
});
