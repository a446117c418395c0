import { execa } from 'execa';
import { ISSUE_RUN } from '../../commands/reproduce/issue-32624.ts';
import type { Figures } from './figures.ts';

/** Linux counts CPU time in these units on every architecture that Node supports. */
const TICKS_PER_SECOND = 100;

/** At its exit Wavetank has reaped every server, so the kernel has their total. */
const REPORT_AT_EXIT = `
import { readFileSync, writeSync } from 'node:fs';
process.on('exit', () => {
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(11, 15);
  writeSync(3, JSON.stringify([process.resourceUsage().maxRSS, ...ticks.map(Number)]));
});`;

/** The command of TiDB issue 32624 on a local cluster. Its run stays in `store/`. Needs Linux. */
export async function localRun(program: string, runTime = '90m'): Promise<Figures> {
  const hook = `--import=data:text/javascript,${encodeURIComponent(REPORT_AT_EXIT)}`;
  const flags = [
    `-run-time=${runTime}`,
    '-tikv-replicas=4',
    `-nemesis=${ISSUE_RUN.nemeses.join()}`,
  ];
  const { exitCode, stdio } = await execa(
    process.execPath,
    [hook, program, 'run', 'ledger', '--target', 'local', ...flags],
    {
      stdio: ['ignore', 2, 2, 'pipe'],
      reject: false,
    },
  );
  // A finding in TiDB does not spoil the measurement.
  if (exitCode !== 0 && exitCode !== 1)
    throw new Error(`the run exited with ${exitCode}: ${stdio[3]}`);
  const [peakKib = 0, user = 0, system = 0, ...ofServers] = JSON.parse(stdio[3]) as number[];
  const servers = ofServers.reduce((sum, ticks) => sum + ticks, 0);
  return {
    'CPU seconds': (user + system) / TICKS_PER_SECOND,
    'CPU seconds of the servers': servers / TICKS_PER_SECOND,
    "percent of the servers' CPU": (100 * (user + system)) / servers,
    'peak memory, MiB': peakKib / 1024,
  };
}
