import { distance } from 'fastest-levenshtein';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';

const MOST_SUGGESTIONS = 3;
/** A shorter word is part of many names by chance. */
const SHORTEST_PART = 3;

/** The few candidates that a person may have meant by `word`, nearest first. */
export function nearMatches(word: string, candidates: readonly string[]): string[] {
  // `v5.5.0` means v5.5.0-nightly, although it differs from v6.5.0 by only one character.
  const longer = candidates.filter((candidate) => simplify(candidate).includes(simplify(word)));
  if (longer.length === 1 && word.length >= SHORTEST_PART) return longer;
  const limit = Math.max(2, Math.floor(word.length / 3));
  return candidates
    .filter(({ length }) => Math.abs(length - word.length) <= limit)
    .map((candidate) => ({ candidate, far: distance(simplify(word), simplify(candidate)) }))
    .filter(({ far }) => far <= limit)
    .sort((a, b) => a.far - b.far)
    .slice(0, MOST_SUGGESTIONS)
    .map(({ candidate }) => candidate);
}

/** What other tools call a setting, which no similarity of spelling would find. */
export const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['duration', 'run-time'],
  ['time', 'run-time'],
  ['time-limit', 'run-time'],
  ['clients', 'concurrency'],
  ['threads', 'concurrency'],
  ['fault', 'nemesis'],
  ['faults', 'nemesis'],
  ['output', 'out'],
]);

/** Lists that would fill the terminal: `wavetank list` prints them, with a line about each name. */
const LONG_LISTS: Readonly<Record<string, string>> = { nemesis: 'nemeses', defect: 'bugs' };

/** What Wavetank lacks for these names of tipocket. A similar name would be another test. */
const MISSING: Readonly<Record<string, readonly (readonly [names: RegExp, problem: string])[]>> = {
  nemesis: [
    [/tiflash/i, 'Wavetank has no TiFlash: leave it out'],
    [/(?:^|[-_])dm(?:[-_]|$)/i, 'Wavetank has no DM: leave it out'],
    [/cdc/i, 'Wavetank has no TiCDC: leave it out'],
    [/^delay_(?:tikv|pd)$/, 'use slow_disk, which delays the disk of a store or a PD member'],
    [
      /^(?:errno|mixed|readerr)_(?:tikv|pd)$/,
      'Wavetank has no nemesis that makes a disk return errors: use slow_disk or stall_disk',
    ],
    [/^(?:random|all|minor|major)_drop$/, 'tipocket never implemented it: use partition_one'],
  ],
  case: [
    [/tiflash/i, 'Wavetank has no TiFlash'],
    [/cdc/i, 'Wavetank has no TiCDC'],
    [/^dm(?:-|$)/, 'Wavetank has no DM'],
    [/^binlog/, 'Wavetank has no TiDB Binlog'],
    [/rawkv|txnkv|^titan/, 'Wavetank reaches TiKV only through SQL'],
  ],
};

/** `unknown nemesis "random-kil": did you mean random_kill?`, or where the names are listed. */
export function unknownName(kind: string, word: string, candidates: readonly string[]): UsageError {
  const missing = MISSING[kind]?.find(([names]) => names.test(word))?.[1];
  const near = nearMatches(word, candidates);
  const list = LONG_LISTS[kind];
  const names =
    list === undefined
      ? `expected one of ${candidates.join(', ')}`
      : `see: ${formatCommand('list', [list])}`;
  if (missing !== undefined) return new UsageError(`unknown ${kind} "${word}": ${missing}`);
  const hint = near.length > 0 ? `did you mean ${near.join(' or ')}?` : names;
  return new UsageError(`unknown ${kind} "${word}": ${hint}`);
}

/** The candidate with exactly this name. Throws a `UsageError` if there is none. */
export function oneNamed<Name extends string>(
  kind: string,
  word: string,
  candidates: readonly Name[],
): Name {
  const found = candidates.find((candidate) => candidate === word);
  if (found === undefined) throw unknownName(kind, word, candidates);
  return found;
}

/** Underscores and dashes are mixed up more often than anything else. */
function simplify(name: string): string {
  return name.toLowerCase().replaceAll('-', '_');
}
