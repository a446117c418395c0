import type { RunCommandFlags } from '../../runner/request/common-flags.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { writePlan } from '../../runner/settings/write-yaml.ts';
import { EXIT } from '../../runner/store/exit-code.ts';

/** `wavetank plan`: prints the faults of a run on standard output, without running anything. */
export async function planCommand(
  caseName: string | undefined,
  flags: RunCommandFlags,
): Promise<number> {
  const { options } = await loadDefinitions((await resolve(caseName, flags)).options);
  const plan = decidePlan(options);
  const { seed } = options;
  const json = JSON.stringify({ schema: 'wavetank.plan/1', seed, faults: plan.faults });
  process.stdout.write(flags.json ? `${json}\n` : `# seed ${seed}\n${writePlan(plan)}`);
  return EXIT.valid;
}
