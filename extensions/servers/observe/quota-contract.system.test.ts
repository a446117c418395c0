/** The quota contract over `mysql://`, with `wavetank serve` in the role of an existing server. */

import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test, vi } from 'vitest';
import { countersOf } from '../../../reports/model/result-counters.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { serveUntypedErrors } from '../testing/untyped-errors.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-quota-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function runAgainst(
  serverFlags: readonly string[],
  runFlags: readonly string[],
  release?: string,
): Promise<RunSummary> {
  const options = { cwd: folder, reject: false } as const;
  const serve = [PROGRAM, 'serve', '--port=0', '--seed=1', ...serverFlags];
  const server = execa(process.execPath, serve, { ...options, all: true });
  let relay: Server | undefined;
  try {
    let output = '';
    server.all.on('data', (chunk) => {
      output += chunk;
    });
    const served = await vi.waitUntil(() => / -P (\d+) /.exec(output)?.[1], { timeout: 60_000 });
    if (release !== undefined) relay = await serveUntypedErrors(Number(served), release);
    const port = (relay?.address() as AddressInfo | undefined)?.port ?? served;
    const size = ['--concurrency=2', '--transfers-per-second=5'];
    const target = [`--target=mysql://root@127.0.0.1:${port}`, '--no-config', '--seed=1'];
    const run = [PROGRAM, 'run', 'ledger', ...target, ...size, ...runFlags, '--json', '--quiet'];
    return JSON.parse((await execa(process.execPath, run, options)).stdout);
  } finally {
    relay?.close();
    server.kill();
    await server;
  }
}

/** Transfers fit this quota, and the verification does not. */
const BREACHING = ['--accounts=3000', '--run-time=1s', '--quota-probe=off', '--mem-quota=300KB'];

const checkOf = ({ checks }: RunSummary, name: string) => checks.find((each) => each.name === name);

test.concurrent('on v8.5.0 the run is valid and counts its breaches', async () => {
  const summary = await runAgainst([], ['--accounts=3000', '--run-time=3s']);
  expect(summary.verdict).toBe('valid');
  expect(countersOf(summary).memory?.breaches.spilled).toBeGreaterThan(0);
  expect(countersOf(summary).memory?.breaches.cancelled).toBeGreaterThan(0);
  expect(checkOf(summary, 'quota.clean-cancel')).toMatchObject({ exercised: true });
  expect(checkOf(summary, 'quota.overshoot')).toMatchObject({ exercised: false });
});

test.concurrent('on v5.5.0-nightly a breach of --mem-quota makes the run invalid', async () => {
  const summary = await runAgainst(['--tidb-version=v5.5.0-nightly'], BREACHING);
  expect(summary).toMatchObject({ verdict: 'invalid', exitCode: 1 });
  expect(checkOf(summary, 'quota.no-panic')?.cause).toContain('Out Of Memory Quota!');
});

test.concurrent.each(['v6.5.4', 'v7.5.4'])(
  'on %s the probe runs by default, and a cancellation with error 1105 is valid',
  async (release) => {
    const summary = await runAgainst([], ['--accounts=3000', '--run-time=3s'], release);
    expect(summary).toMatchObject({ verdict: 'valid', profile: expect.stringContaining(release) });
    expect(countersOf(summary).memory?.breaches.cancelled).toBeGreaterThan(0);
    expect(countersOf(summary).memory?.breaches.panicked).toBe(0);
  },
);

test.concurrent('on v7.6.0, which must type that error, it is a session panic', async () => {
  const summary = await runAgainst([], BREACHING, 'v7.6.0');
  expect(checkOf(summary, 'quota.no-panic')?.verdict).toBe('invalid');
  expect(countersOf(summary).memory?.breaches.panicked).toBeGreaterThan(0);
});

test.concurrent('a server whose cancellation ends the transaction is invalid', async () => {
  const summary = await runAgainst(
    ['--bug=mem.cancelEndsTransaction'],
    ['--accounts=300', '--run-time=1s'],
  );
  expect(checkOf(summary, 'quota.clean-cancel')?.verdict).toBe('invalid');
});
