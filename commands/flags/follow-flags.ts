/** Gives tipocket's flags their equivalents among the settings of a run. */

import { UsageError } from '../../base/usage-error.ts';
import { kindNamed } from '../../cases/index.ts';
import { PROFILE_NAMES } from '../../cluster/shared/profiles.ts';
import { rowOf, SETTINGS, type SettingName } from '../../runner/settings/settings.ts';
import { adviceOn, assignmentsIn, type GivenSetting, settingOf } from './prepare-sql.ts';

/** tipocket's other cases have a flag `-concurrency`, and run the same whatever `-client` says. */
const CASES_WITH_CLIENTS = ['pbank', 'long-fork', 'list-append', 'rw-register'];

const REPLICA_READS = ['leader', 'follower', 'leader-and-follower'];

export interface FollowedFlags {
  /** Wavetank's flags, to be added to the command line. */
  readonly flags: readonly string[];
  readonly ignored: readonly string[];
  readonly notes: readonly string[];
}

/**
 * Of two flags for one setting, Wavetank's own counts, and otherwise the later one.
 *
 * @param foreign tipocket's flags, without their dashes
 * @param args the rest of the command line
 */
export function followFlags(
  foreign: readonly (readonly [name: string, value: string])[],
  args: readonly string[],
): FollowedFlags {
  const caseName = args.find((arg) => kindNamed(arg) !== undefined) ?? '';
  const settings = new Map<SettingName, string>();
  const ignored: string[] = [];
  const notes: string[] = [];
  const follow = ([name, value]: GivenSetting): boolean => {
    const isFree = !args.some((arg) => isFlag(arg, SETTINGS[name].flag));
    if (isFree) settings.set(name, value);
    return isFree;
  };
  // An image overrides `-image-version`, wherever it stands.
  const hasImage = foreign.some(([name, value]) => name === 'tidb-image' && versionIn(value));
  for (const [name, value] of foreign) {
    if (name === 'prepare-sql' && value.trim() !== '') {
      for (const assignment of assignmentsIn(value)) {
        const setting = assignment.isGlobal ? settingOf(assignment) : undefined;
        if (setting === undefined || !canSet(setting[0], caseName, args))
          notes.push(`-${name}: ${adviceOn(assignment)}`);
        else if (!follow(setting))
          notes.push(`-${name}: --${SETTINGS[setting[0]].flag} overrides ${assignment.variable}`);
      }
      continue;
    }
    const isOverridden = name === 'image-version' && hasImage;
    const setting = isOverridden ? undefined : equivalentOf(name, value, caseName);
    if (setting === undefined || !follow(setting)) ignored.push(`-${name}`);
  }
  const flags = [...settings].map(([name, value]) => `--${SETTINGS[name].flag}=${value}`);
  return { flags, ignored, notes: [...new Set(notes)] };
}

/** Whether an argument is this flag, with one dash or two. */
export function isFlag(arg: string, flag: string): boolean {
  return /^--?([^=]*)/.exec(arg)?.[1] === flag;
}

function equivalentOf(name: string, value: string, caseName: string): GivenSetting | undefined {
  switch (name) {
    case 'pessimistic':
      return ['txnMode', goBoolean(name, value) ? 'pessimistic' : 'optimistic'];
    case 'read_committed':
      return goBoolean(name, value) ? ['isolation', 'read-committed'] : undefined;
    case 'one-pc':
      return ['onePhaseCommit', goBoolean(name, value) ? 'on' : 'off'];
    case 'client':
      return CASES_WITH_CLIENTS.includes(caseName) && value ? ['concurrency', value] : undefined;
    case 'replica-read':
    case 'tidb-replica-read':
      if (!REPLICA_READS.includes(value)) return undefined;
      if (takes(caseName, 'verifyFrom')) return ['verifyFrom', value];
      if (!takes(caseName, 'followerRead')) return undefined;
      return ['followerRead', value === 'leader' ? 'off' : 'on'];
    case 'image-version':
    case 'tidb-image': {
      const version = versionIn(value);
      return version === undefined ? undefined : ['profile', version];
    }
    default:
      return undefined;
  }
}

function versionIn(image: string): string | undefined {
  return PROFILE_NAMES.find((known) => image.endsWith(known));
}

/** Wavetank changes no global variable of servers that it has not configured itself. */
function canSet(name: SettingName, caseName: string, args: readonly string[]): boolean {
  if (rowOf(name).group === 'case') return takes(caseName, name);
  const at = args.findIndex((arg) => isFlag(arg, 'target'));
  return at < 0 || ['sim', 'local'].includes(args[at]?.split('=')[1] ?? args[at + 1] ?? '');
}

function takes(caseName: string, setting: SettingName): boolean {
  return kindNamed(caseName)?.takes.includes(setting) === true;
}

/** Parses a boolean flag as Go does. */
function goBoolean(name: string, value: string): boolean {
  if (/^(1|t|true)$/i.test(value)) return true;
  if (/^(0|f|false)$/i.test(value)) return false;
  throw new UsageError(`-${name}: expected true or false, got "${value}"`);
}
