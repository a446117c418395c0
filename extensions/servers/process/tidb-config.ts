import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parse, stringify } from 'smol-toml';
import { replaceFile } from '../../../runner/store/claim/own-files.ts';

const CONFIG_FLAG = /^--?config(?:=(.+))?$/;

/**
 * Writes a copy of a TiDB's configuration file with some keys changed, and returns the flag that
 * selects it. Of two such flags, the last counts.
 *
 * @param words the server's command
 */
export function overrideConfig(
  folder: string,
  words: readonly string[],
  changes: Readonly<Record<string, number>>,
): string {
  const at = words.findLastIndex((word) => CONFIG_FLAG.test(word));
  const original = at < 0 ? undefined : (CONFIG_FLAG.exec(words[at] ?? '')?.[1] ?? words[at + 1]);
  const text = original === undefined ? '' : readFileSync(resolve(folder, original), 'utf8');
  const integers = Object.entries(changes).map(([key, value]) => [key, BigInt(value)]);
  // TiDB refuses an integer where it expects a float, so both keep their type.
  const given = Object.entries(parse(text, { integersAsBigInt: true }));
  // TiDB reads a key in any letter case, so another spelling would compete with the new value.
  const kept = given.filter(([key]) => !Object.hasOwn(changes, key.toLowerCase()));
  const config = Object.fromEntries([...kept, ...integers]);
  const path = join(folder, 'wavetank.toml');
  replaceFile(path, stringify(config, { numbersAsFloat: true }));
  return `--config=${path}`;
}
