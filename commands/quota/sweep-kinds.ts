/** What differs between the sweep of the simulation and that of a server which `--target` names. */
import type { Sources } from '../../checker/contract/contract-checker.ts';
import type { FindingOrigin } from '../../reports/model/finding-origin.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { formatAddress } from '../../runner/settings/address.ts';
import type { SweepTarget } from './inspect-server.ts';

export interface SweepKind {
  /** The evidence outside the connection. */
  sources(target: SweepTarget, hasSpilled: boolean): Sources;
  /**
   * What a result, a bug report and `replay` need to know about the server.
   *
   * @param commandWith the command of the sweep, with these flags for its target
   */
  identity(
    target: SweepTarget,
    commandWith: (...where: string[]) => string,
  ): Pick<TargetSweep, 'version' | 'isServed' | 'origin' | 'settings'>;
  /** What to do about the error of a statement in the file. */
  remedyFor?(error: string): string | undefined;
}

const NEEDS_SERVER = { state: 'not given', remark: 'that needs a real server' } as const;

/** The error of the simulation for SQL that it lacks. */
const NOT_SIMULATED = /^1235 /;

export const ESTIMATE: SweepKind = {
  sources: () => ({ log: NEEDS_SERVER, tmpStorage: NEEDS_SERVER, statusPort: NEEDS_SERVER }),
  identity: ({ version }, commandWith) => ({
    version,
    origin: { ...originOf(version, '', commandWith()), isSimulated: true },
  }),
  remedyFor: (error) =>
    NOT_SIMULATED.test(error) ? 'add --target=mysql://… to use a real TiDB' : undefined,
};

export const MEASUREMENT: SweepKind = {
  sources: ({ observer }, hasSpilled) => observer.monitor.sources(hasSpilled),
  identity(target, commandWith) {
    const { isServed, database } = target;
    const version = isServed ? `simulated ${target.version}` : target.version;
    const address = { ...target.address, ...(database && { database }) };
    const name = target.isDisposable ? target.name : formatAddress(address);
    return {
      version,
      ...(isServed && { isServed }),
      // A served simulation imitates the output of tidb_version().
      origin: originOf(version, isServed ? '' : target.build, commandWith(`--target=${name}`)),
      settings: { ...target.opened, target: name },
    };
  },
};

function originOf(version: string, build: string, command: string): FindingOrigin {
  return { version, build, isSweep: true, quotedFolder: '', command };
}
