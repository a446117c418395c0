import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { MachineWatch } from './machine-watch.ts';

test("a server's children count as servers, and stolen time as a neighbour", () => {
  const procfs = mkdtempSync(join(tmpdir(), 'wavetank-procfs-'));
  onTestFinished(() => rmSync(procfs, { recursive: true }));
  const watch = new MachineWatch(procfs);
  const { pid } = process;
  const parents = { [pid + 1]: pid, [pid + 2]: pid + 1, [pid + 3]: 0 };
  for (const second of [1, 2]) {
    const total = [60, 0, 30, 70, 20, 0, 0, 20].map((ticks) => ticks * second);
    writeFileSync(join(procfs, 'stat'), `cpu  ${total.join(' ')} 0 0\n`);
    for (const [child, parent] of Object.entries(parents)) {
      mkdirSync(join(procfs, child), { recursive: true });
      const stat = `${child} (a) b) S ${parent} 1 1 0 -1 0 0 0 0 0 ${20 * second} ${10 * second} 0`;
      writeFileSync(join(procfs, child, 'stat'), stat);
    }
    watch.sample(second * SECOND_US);
  }
  const load = { servers: 0.6, others: expect.closeTo(0.5), ioWait: 0.2 };
  expect(watch.loadIn(SECOND_US, 2 * SECOND_US)).toMatchObject(load);
});
