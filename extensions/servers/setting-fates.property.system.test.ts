/**
 * Every setting takes effect, is refused, makes the result unknown, or is reported as left out. The
 * cases come from the table of settings, so a new setting joins them by itself.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { ledgerOptions } from '../../cases/index.ts';
import { readRequest } from '../../library/read-request.ts';
import { type RunRequest, simulate } from '../../library/run.ts';
import { caseFor } from '../../runner/phases/case-for.ts';
import { panicPolicyOf } from '../../runner/phases/panic-policy.ts';
import { camelCased } from '../../runner/request/parse-flags.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import type { Setting } from '../../runner/settings/setting.ts';
import { EVIDENCE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { SETTING_LIST, type SettingName, setAmong } from '../../runner/settings/settings.ts';
import {
  askForRun,
  askForSoak,
  describeRequest,
  isInForce,
  orRefused,
  PLACES,
  suitsSoak,
} from '../../testing/pairs/request.ts';
import { realTarget } from './real-target.ts';
import { onTarget } from './soak/generate-on-target.ts';
import { type ServedMock, serveMock } from './testing/served-mock.ts';

type Flags = Readonly<Record<string, string>>;

const home = mkdtempSync(join(tmpdir(), 'wavetank-fates-'));
const script = join(home, 'script.sql');
const password = join(home, 'password');
let existing: ServedMock;

const before = process.cwd();

beforeAll(async () => {
  process.chdir(home);
  writeFileSync(script, 'CREATE TABLE t (a INT);\nINSERT INTO t VALUES (1);\nSELECT * FROM t;\n');
  writeFileSync(password, '');
  for (const name of ['pd', 'tikv', 'tidb']) {
    const program = '#!/bin/sh\necho "Release Version: v8.5.0"\n';
    writeFileSync(join(home, `${name}-server`), program, { mode: 0o755 });
  }
  const { PATH } = process.env;
  vi.stubEnv('PATH', `${home}:${PATH}`);
  existing = await serveMock(home);
});

afterAll(() => {
  existing.stop();
  process.chdir(before);
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

/** A setting without a fixed choice of words takes those of these values that it can parse. */
const CANDIDATES = ['1', 'off', '5', '3000', '1s', '7s', '16KB', '1/4', '1/512', 'sort=1'];

/** Names of other things, which no parser can tell from a misspelling. */
const NAMES: Partial<Record<SettingName, readonly string[]>> = {
  nemeses: ['pause'],
  excludedNemeses: ['random_kill'],
  bugs: ['tso.windowTooLong'],
  expectedFindings: ['tso.window'],
  required: ['long-outage'],
  tidbSwitches: ['tidb_enable_dist_task=off'],
  scripts: [script],
  passwordFile: [password],
  base: [join(home, 'other-tidb-server')],
  logFiles: [password],
  tmpStoragePaths: [home],
  statusAddresses: ['127.0.0.1:1'],
};

function valuesOf(name: SettingName, { scalar }: Setting<unknown>): readonly string[] {
  const parsed = CANDIDATES.filter((text) => scalar.parse(text) !== undefined);
  return NAMES[name] ?? scalar.words ?? parsed;
}

/** These two say where a run goes and where it is saved, which the tests choose themselves. */
const TESTED = SETTING_LIST.filter(([name]) => name !== 'target' && name !== 'out');

const SMALL = { seed: '1', runTime: '3s', nemesis: 'random_kill,pause' };
const LEDGER = { ...SMALL, case: 'ledger', accounts: '200', concurrency: '2', interval: '1s' };
const PRESSED = { ...LEDGER, nemesis: 'none', memoryMix: 'sort=1,join=1', memQuota: '32KB' };

/** Short runs. A setting must make a difference to one of them. */
const CONTEXTS: readonly Flags[] = [
  LEDGER,
  { ...SMALL, case: 'list-append', concurrency: '3' },
  PRESSED,
  { ...PRESSED, tidbVersion: 'v5.5.0-nightly' },
  { ...LEDGER, nemesis: 'none', runTime: '1s', accounts: '2000', memQuota: '64KB' },
  { ...SMALL, case: 'memory', nemesis: 'none' },
  { ...SMALL, case: 'ledger', nemesis: 'none', runTime: '1s', concurrency: '2', scale: '1/1024' },
  { seed: '1', runTime: '3s', case: 'bank' },
  { ...SMALL, case: 'bank', bug: 'tso.windowTooLong' },
  { ...SMALL, case: 'bank', tikvReplicas: '4', runTime: '90s', transfersPerSecond: '1' },
];

/** What a simulated run did, and its verdict. */
async function simulated(flags: Flags): Promise<string> {
  const { hash, verdict } = await simulate(flags as RunRequest);
  return `${hash} ${verdict}`;
}

/** What real servers would be started with, and what their clients, faults and checks would get. */
async function prepared(flags: Flags): Promise<string> {
  const { options } = await readRequest(flags as RunRequest);
  return JSON.stringify([
    realTarget(options).fileText,
    options.base && realTarget({ ...options, startsBase: true }).fileText,
    decidePlan(options),
    options.case === 'ledger' ? ledgerOptions(options) : caseFor(options).settings,
    panicPolicyOf(options),
    options.caseOverrides.scripts,
    options.memory.memQuotaBytes,
    [options.seed, options.runTimeUs],
    setAmong([...EVIDENCE_SETTINGS, 'passwordFile', 'required', 'expectedFindings'], options),
  ]);
}

const TARGETS: Readonly<Record<string, () => string>> = {
  simulated: () => 'sim',
  local: () => 'local',
  existing: () => existing.address,
};

const behaviours = new Map<string, Promise<string>>();

function behaviourOf(flags: Flags): Promise<string> {
  const { target } = flags;
  const key = JSON.stringify(flags);
  const observe = target === 'sim' ? simulated : prepared;
  const behaviour = behaviours.get(key) ?? orRefused(() => observe(flags));
  behaviours.set(key, behaviour);
  return behaviour;
}

/** The runs that accept a setting, and of those whether one was changed by it. */
async function effectOf(target: string, name: SettingName, setting: Setting<unknown>) {
  let isAccepted = false;
  for (const context of CONTEXTS) {
    const usual = { ...context, target, ...(target.startsWith('mysql') && { nemesis: 'none' }) };
    const unchanged = await behaviourOf(usual);
    if (unchanged === 'refused') continue;
    for (const value of valuesOf(name, setting)) {
      const after = await behaviourOf({ ...usual, [camelCased(setting.flag)]: value });
      if (after === 'refused') continue;
      if (after !== unchanged) return 'takes effect';
      // Neither the current value nor one that asks for nothing can change the run.
      isAccepted ||= ![context[camelCased(setting.flag)], setting.neutral].includes(value);
    }
  }
  return isAccepted ? 'ignored' : 'refused';
}

describe.each(Object.entries(TARGETS))('on the %s cluster', (_, target) => {
  test.each(TESTED)('another value of %s changes the run, or is refused', async (name, setting) => {
    expect(valuesOf(name, setting)).not.toEqual([]);
    expect(await effectOf(target(), name, setting)).not.toBe('ignored');
  });
});

// `testing/pairs/` asks the same of the simulation.
describe.each(Object.entries(TARGETS).slice(1))('on the %s cluster', (_, target) => {
  test.each(TESTED)('%s reaches every run, or is refused or reported', async (name, setting) => {
    const value = valuesOf(name, setting).at(-1) as string;
    const lost: string[] = [];
    for (const caseName of ['ledger', 'list-append']) {
      for (const place of PLACES) {
        const named = { name, value, place };
        const request = { case: caseName, named: [named] };
        for (const ask of suitsSoak(request) ? [askForRun, askForSoak] : [askForRun]) {
          const granted = await orRefused(() => ask(request, { target: target() }, onTarget));
          if (granted !== 'refused' && !isInForce(granted, named))
            lost.push(`${ask.name}: ${describeRequest(request)}`);
        }
      }
    }
    expect(lost).toEqual([]);
  });
});
