import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { sampleResult } from '../../../testing/samples/sample-soak.ts';
import { findRun } from './find-run.ts';

const root = mkdtempSync(join(tmpdir(), 'wavetank-find-run-'));
const out = join(root, 'store');
afterAll(() => rmSync(root, { recursive: true }));

function folderWith(path: string, files: Readonly<Record<string, object>>): string {
  mkdirSync(path, { recursive: true });
  for (const [name, value] of Object.entries(files))
    writeFileSync(join(path, name), JSON.stringify(value));
  return path;
}

/** @param time of day, such as `02:00:00.100` */
function runIn(parent: string, time: string, seed: number, isFinished = true): string {
  const name = `20260101T${time.slice(0, 8).replaceAll(':', '')}Z-${seed}`;
  const startedAt = `2026-01-01T${time}Z`;
  const record = {
    schema: 'wavetank.record/1',
    startedAt,
    versions: {},
    options: { case: 'bank', nemeses: [] },
  };
  return folderWith(join(parent, 'bank', name), {
    'run.json': record,
    ...(isFinished && { 'report.json': {} }),
  });
}

function soakAt(path: string): string {
  return folderWith(path, {
    'soak.json': { schema: 'wavetank.soak-record/1', plan: { swarm: {} } },
  });
}

const own = runIn(out, '01:00:00.000', 1);
const night = soakAt(join(out, 'soak', 'night-7'));
const earlier = runIn(join(night, 'runs', '9'), '02:00:00.100', 9);
const later = runIn(join(night, 'runs', '10'), '02:00:00.900', 10);
runIn(join(night, 'runs', '11'), '03:00:00.000', 11, false);
const healthy = soakAt(join(out, 'soak', 'night-6'));
writeFileSync(join(soakAt(join(out, 'soak', 'damaged')), 'soak.json'), '{');
const merged = soakAt(join(root, 'merged'));
const inMerged = runIn(join(merged, 'runs', '3'), '04:00:00.000', 3);

describe('a run is found', () => {
  test.each([
    ['by its path', own, own],
    ['by its name', basename(own), own],
    ['by its name in a soak', basename(earlier), earlier],
    ['as the last that a soak has finished, also within one second', 'last', later],
    ['by its seed', '1', own],
    ['by its seed in a soak', '9', earlier],
    ['by the name of its soak', 'night-7', later],
    ['by the path of a soak outside the store', merged, inMerged],
    ['by the path of a store', out, later],
  ])('%s', (_, name, path) => {
    expect(findRun(out, name).path).toBe(path);
  });

  test('in the working directory, if a soak was downloaded there and there is no store', () => {
    const before = process.cwd();
    process.chdir(root);
    try {
      expect(join(root, findRun('none', 'last').path)).toBe(inMerged);
    } finally {
      process.chdir(before);
    }
  });
});

test('a name without a run is refused with what to do', () => {
  expect(() => findRun(out, 'lost')).toThrow(/no run "lost": .*see: npx wavetank list runs/);
  expect(() => findRun(out, join(own, 'run.json'))).toThrow(/expected a run folder/);
  expect(() => findRun(out, healthy)).toThrow(/has saved no run: .*--keep-passing/);
});

test('a seed without a saved run is refused, with its command if a soak has run it', () => {
  const command = 'npx wavetank run bank --seed=12 --accounts=3';
  writeFileSync(
    join(healthy, 'ledger.ndjson'),
    `${JSON.stringify(sampleResult('12', { command }))}\n`,
  );
  expect(() => findRun(out, '12')).toThrow(`as the soak night-6 did: ${command}`);
  expect(() => findRun(out, '13')).toThrow(/no saved run of seed 13 .*wavetank list runs/);
});
