/**
 * A *probe* is a statement whose memory is known in advance. A real TiDB shows some rules only for
 * such statements: in any other, a reader may hold most of the quota, and the largest session
 * changes all the time. The simulation audits those rules at every breach.
 *
 * Other probes run what a short search seldom has with enough memory to show a breach.
 */
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { SPILL_VARIABLE } from '../../../checker/contract/scenario.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import type { ScenarioRunner } from '../execute/scenario-runner.ts';
import { type ServerAccess, TMP_STORAGE_QUOTA } from '../server-access.ts';
import {
  probeCursor,
  probeFallback,
  probeLists,
  probeReuse,
  probeSpill,
  probeWithoutSpills,
  spillProbes,
} from './operators.ts';
import { probeRetries, probeVictim } from './server-limit.ts';

interface Probe {
  readonly name: string;
  readonly isPossible: boolean;
  /** Resolves to nothing if the server did not come under pressure. */
  run(): Promise<ExecutionRecord | readonly ExecutionRecord[] | undefined>;
}

/**
 * Runs the probes on a server of Wavetank's own, and resolves to a line that names those which it
 * could run. Only a violation is reported, so that a probe does not pass for work of the search.
 */
export async function runProbes(
  runner: ScenarioRunner,
  server: ServerAccess,
  offered: ReadonlySet<string>,
  report: (record: ExecutionRecord) => void,
): Promise<string> {
  const probed: string[] = [];
  const left: string[] = [];
  for (const { name, isPossible, run } of probesOf(runner, server, offered)) {
    const records = isPossible ? [(await run().catch(ignoreFailure)) ?? []].flat() : [];
    for (const record of records) if (judge(record).length > 0) report(record);
    (records.length > 0 ? probed : left).push(name);
  }
  return [
    probed.length > 0 && `probed ${probed.join(', ')}`,
    left.length > 0 && `not probed: ${left.join(', ')}`,
  ]
    .filter(Boolean)
    .join('; ');
}

/** The server limit comes first, because it would wait for a statement that another probe has hung. */
function probesOf(
  runner: ScenarioRunner,
  server: ServerAccess,
  offered: ReadonlySet<string>,
): Probe[] {
  const isFree = (setting: string): boolean => server.fixed?.has(setting) !== true;
  const hasLimit = server.events.includes('server limit');
  const canSpill = isFree(SPILL_VARIABLE) && isFree(TMP_STORAGE_QUOTA);
  return [
    {
      name: 'retries under the server limit',
      isPossible: hasLimit,
      run: () => probeRetries(runner),
    },
    {
      name: 'the victim of the server limit',
      isPossible: hasLimit,
      run: () => probeVictim(runner, server),
    },
    ...spillProbes(offered).map((probe) => ({
      name: `the spill of ${probe.name}`,
      isPossible: canSpill,
      run: () => probeSpill(runner, probe),
    })),
    {
      name: 'the operators that are used again',
      isPossible: true,
      run: () => probeReuse(runner, offered),
    },
    { name: 'GROUP_CONCAT', isPossible: canSpill, run: () => probeLists(runner, offered) },
    { name: 'a reopened cursor', isPossible: true, run: () => probeCursor(runner, offered) },
    {
      name: 'the operators with nothing to spill',
      isPossible: true,
      run: () => probeFallback(runner, offered),
    },
    {
      name: 'the operators without spilling',
      isPossible: isFree(SPILL_VARIABLE),
      run: () => probeWithoutSpills(runner, offered),
    },
  ];
}
