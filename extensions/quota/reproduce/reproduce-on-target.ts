import { UsageError } from '../../../base/usage-error.ts';
import type { ReproduceFlags } from '../../../commands/reproduce/reproduce-options.ts';
import { Interrupt } from '../../../commands/shared/interrupt.ts';
import { printResult, sayFor } from '../../../commands/shared/output.ts';
import { wrap } from '../../../reports/terminal/wrap.ts';
import { outOf } from '../../../runner/request/resolve.ts';
import type { ServerOptions } from '../../../runner/settings/options.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import { realTarget } from '../../servers/real-target.ts';
import { reproduceOnServer } from './on-server.ts';
import { renderServerReproduction } from './server-reproduction-text.ts';

const SIMULATION_FLAGS = [
  'quick',
  'seed',
  'scale',
  'runTime',
  'nemesis',
  'jobs',
  'timeout',
] as const;

/** `wavetank reproduce --target`: exit code 0 if the server behaves as expected of its version. */
export async function reproduceOnTarget(
  issue: string,
  where: ServerOptions,
  flags: ReproduceFlags,
): Promise<number> {
  const target = realTarget(where);
  const odd = SIMULATION_FLAGS.find((name) => flags[name] !== undefined);
  if (odd !== undefined) {
    const flag = odd.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    throw new UsageError(
      `--${flag}: only for simulated runs, not with --target: leave it out, or use --target=sim`,
    );
  }
  const stop = new AbortController();
  const interrupt = new Interrupt(() => stop.abort(), flags.tied);
  const { passwordFile } = flags;
  const report = await reproduceOnServer({
    issue,
    target,
    passwordFile,
    stop: stop.signal,
    out: await outOf(flags),
    say: (text) => sayFor(flags)(wrap(text)),
  }).finally(() => interrupt.dispose());
  if (report === undefined) return EXIT.unknown;
  printResult(flags, report, (look) => renderServerReproduction(report, look));
  return report.asKnown ? EXIT.valid : EXIT.invalid;
}
