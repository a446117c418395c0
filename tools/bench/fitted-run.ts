import { execa } from 'execa';
import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { readHistory } from '../../runner/store/history-files.ts';
import type { Figures } from './figures.ts';

/** Ten minutes of the ledger on a local cluster, with the load that it chooses for the machine. */
export async function fittedRun(program: string, seed: string): Promise<Figures> {
  const flags = ['--target=local', '--run-time=10m', `--seed=${seed}`, '--json'];
  const { stdout, durationMs } = await execa(
    process.execPath,
    [program, 'run', 'ledger', ...flags],
    { stderr: 'inherit', reject: false },
  );
  const { runDir, verifications, servers, checks } = JSON.parse(stdout) as RunSummary;
  const latenciesUs: number[] = [];
  for await (const op of readHistory(runDir)) {
    if (op.f === LEDGER_F.transfer && op.outcome === 'ok')
      latenciesUs.push(op.completedAtUs - op.invokedAtUs);
  }
  latenciesUs.sort((a, b) => a - b);
  const { lostResponse = 0, killed = 0 } = servers?.interruptedCommits ?? {};
  return {
    minutes: durationMs / 60_000,
    verifications: verifications.ok,
    transfers: latenciesUs.length,
    'median transfer, s':
      (latenciesUs[Math.floor(latenciesUs.length / 2)] ?? Number.NaN) / SECOND_US,
    'interrupted commits': lostResponse + killed,
    'unknown checks': checks.filter(({ verdict }) => verdict === 'unknown').length,
  };
}
