import { parseSettings } from '../../runner/request/parse-flags.ts';
import { formatAddress, parseAddress } from '../../runner/settings/address.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { serverOptionsOf } from '../../runner/settings/fates.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { EVIDENCE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { setAmong, TARGET } from '../../runner/settings/settings.ts';
import { assertOneForEach } from '../servers/observe/evidence/open-evidence.ts';
import type { QuotaFlags } from './quota-options.ts';

/** A comma also separates the hosts of one address. */
const NEXT_ADDRESS = /,(?=[\w+]+:\D|[^,/]*tcp\()/;

/** The options of each server of `--target`, with its own log and folder. Throws a `UsageError`. */
export function listedTargets({ target = DEFAULTS.target, ...flags }: QuotaFlags): ServerOptions[] {
  const given = setAmong(['profile', 'passwordFile', ...EVIDENCE_SETTINGS], parseSettings(flags));
  if (TARGET.words?.includes(target)) return [serverOptionsOf({ ...given, target })];
  const addresses = target
    .split(NEXT_ADDRESS)
    .map(parseAddress)
    .flatMap((address) => address.servers.map((server) => ({ ...address, servers: [server] })));
  assertOneForEach(given, addresses.length);
  return addresses.map((address, i) => {
    const own = EVIDENCE_SETTINGS.filter((name) => given[name]).map((name) => [
      name,
      given[name]?.slice(i, i + 1),
    ]);
    return serverOptionsOf({
      ...given,
      ...Object.fromEntries(own),
      target: formatAddress(address),
    });
  });
}
