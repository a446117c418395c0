import { randomUUID } from 'node:crypto';
import { SECOND_US } from '../../base/time-units.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { liveWorld, serve } from '../serve/serve.ts';
import { SERVE_DEFAULTS } from '../serve/serve-options.ts';
import { serversAt } from '../servers/start/addressed-servers.ts';
import type { Servers } from '../servers/start/servers.ts';

/** Only one session works, so no statement has to wait for wall time to pass. */
const FAST_FORWARD_US = 3600 * SECOND_US;

/** Serves a simulated cluster on a private port during `work`, so that one code sweeps both. */
export async function withServedSimulation<T>(
  profile: ProfileName,
  work: (servers: Servers, password: string) => Promise<T>,
): Promise<T> {
  const { host, user, plugin, scaleDenominator } = SERVE_DEFAULTS;
  const password = randomUUID();
  const nodes = { tidb: 1, tikv: 3, pd: 1 };
  const serving = await serve({
    world: () =>
      liveWorld({ seed: '1', ...nodes, profile, scaleDenominator, bugs: [], onBroken() {} }),
    host,
    port: 0,
    account: { user, password, plugin },
    hurryUs: FAST_FORWARD_US,
    log() {},
    say() {},
    record() {},
  });
  const address = { user, servers: [{ host, port: serving.port }], tls: 'off' } as const;
  const failed = serving.ended.then(() => new Promise<never>(() => {}));
  try {
    return await Promise.race([work(serversAt(address), password), failed]);
  } finally {
    await serving.stop();
  }
}
