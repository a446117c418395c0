import { parseSettings } from '../../runner/request/parse-flags.ts';
import { formatAddress, parseAddress } from '../../runner/settings/address.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { serverOptionsOf, without } from '../../runner/settings/fates.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { EVIDENCE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { setAmong, TARGET } from '../../runner/settings/settings.ts';
import { assertOneForEach } from '../servers/observe/evidence/open-evidence.ts';
import type { QuotaFlags } from './quota-options.ts';

/** A comma also separates the hosts of one address. */
const NEXT_ADDRESS = /,(?=[\w+]+:\D|[^,/]*tcp\()/;

/** A target that is no address, between commas. */
const WORD = /(?:^|,)(sim|local)(?=,|$)/;

/** The options of each server of `--target`, with its own log and folder. Throws a `UsageError`. */
export function listedTargets({ target = DEFAULTS.target, ...flags }: QuotaFlags): ServerOptions[] {
  const given = setAmong(['profile', 'passwordFile', ...EVIDENCE_SETTINGS], parseSettings(flags));
  const names = namesIn(target);
  const addresses = names.filter((name) => !isWord(name));
  if (addresses.length > 0) assertOneForEach(given, addresses.length);
  // In a mixed list, each flag is for the targets that can take it.
  const isMixed = addresses.length > 0 && addresses.length < names.length;
  let position = 0;
  return names.map((name) => {
    if (isWord(name))
      return serverOptionsOf({ ...(isMixed ? setAmong(['profile'], given) : given), target: name });
    const at = position++;
    const own = EVIDENCE_SETTINGS.filter((setting) => given[setting]).map((setting) => [
      setting,
      given[setting]?.slice(at, at + 1),
    ]);
    const shared = isMixed ? without(given, ['profile']) : given;
    return serverOptionsOf({ ...shared, ...Object.fromEntries(own), target: name });
  });
}

function isWord(name: string): boolean {
  return TARGET.words?.includes(name) === true;
}

/** Each host of an address is a target of its own. */
function namesIn(list: string): string[] {
  return list.split(WORD).flatMap((part, at, parts) => {
    if (isWord(part)) return part;
    if (part === '' && parts.length > 1) return [];
    return (at > 0 ? part.slice(1) : part)
      .split(NEXT_ADDRESS)
      .map(parseAddress)
      .flatMap((address) =>
        address.servers.map((server) => formatAddress({ ...address, servers: [server] })),
      );
  });
}
