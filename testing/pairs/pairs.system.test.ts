/**
 * Any two features work together. Every pair is resolved, and a seeded sample is simulated.
 * `npm run test:pairs` simulates all of them.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { groupBy } from '../../base/group-by.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { rowOf } from '../../runner/settings/settings.ts';
import { examine, lostSettings } from './laws.ts';
import { settingsWithCases, settingsWithSettings, takes } from './pairs.ts';
import { describeRequest, type Request } from './request.ts';
import { SCRIPT, VALUES } from './values.ts';

const { ALL_PAIRS } = process.env;

const WITH_CASES = settingsWithCases();
const ALL = [...WITH_CASES, ...settingsWithSettings()];

/** For each setting, one request in which its first value meets a case that takes it. */
function sample(): Request[] {
  const rng = new Rng('1', 'pairs');
  return Object.entries(VALUES).flatMap(([setting, [first]]) => {
    const meeting = WITH_CASES.filter(
      ({ case: name, named }) =>
        takes(name, named) && named.some((one) => one.name === setting && one.value === first),
    );
    return meeting[rng.nextInt(meeting.length)] ?? [];
  });
}

function bySetting(requests: readonly Request[]): [flag: string, Request[]][] {
  return [...groupBy(requests, ({ named: [first] }) => (first ? rowOf(first.name).flag : ''))];
}

const before = process.cwd();
const folder = mkdtempSync(join(tmpdir(), 'wavetank-pairs-'));

beforeAll(() => {
  process.chdir(folder);
  writeFileSync(SCRIPT.name, SCRIPT.text);
});

afterAll(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

describe('beside any case, version, place or other setting', () => {
  test.for(bySetting(ALL))('--%s reaches every run, or is refused', async ([, requests]) => {
    const lost: string[] = [];
    for (const request of requests) {
      for (const line of await lostSettings(request))
        lost.push(`${describeRequest(request)}: ${line}`);
    }
    expect(lost).toEqual([]);
  });

  test.for(bySetting(ALL_PAIRS ? ALL : sample()))(
    '--%s acts, and raises no false alarm',
    async ([, requests], { annotate }) => {
      const endings: string[] = [];
      const broken: string[] = [];
      for (const request of requests) {
        const examined = await examine(request);
        endings.push(examined.ending);
        broken.push(...examined.broken.map((line) => `${describeRequest(request)}: ${line}`));
      }
      const counts = [...groupBy(endings, String)].map(
        ([ending, all]) => `${all.length} ${ending}`,
      );
      await annotate(counts.join(', '));
      expect(broken).toEqual([]);
    },
  );
});
