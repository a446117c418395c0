/** The reader of `last-passed.json`. */
import { ifPossible } from '../../../base/if-possible.ts';
import { FileFormat } from '../../store/file-format.ts';

interface PassedNight {
  readonly commit: string;
  readonly startedAt: string;
}

export const PASSED_NIGHT_FORMAT = new FileFormat<PassedNight>();

/** Undefined if the file is missing or damaged. */
export function readPassedNight(path: string): PassedNight | undefined {
  const { commit = '', startedAt } = ifPossible(() => PASSED_NIGHT_FORMAT.read(path)) ?? {};
  const isWhole = /^[0-9a-f]{40,64}$/.test(commit) && typeof startedAt === 'string';
  return isWhole ? { commit, startedAt } : undefined;
}
