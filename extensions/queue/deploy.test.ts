import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { withSoakOptions } from '../../commands/soak/soak-options.ts';
import { withWorkerOptions } from '../../commands/worker/worker-options.ts';

/** The fields of a Kubernetes object that the test reads. */
interface Manifest {
  readonly kind: string;
  readonly spec: {
    readonly template?: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

interface Container {
  readonly image: string;
  readonly args: readonly string[];
}

test('the manifest for Kubernetes gives command lines that are understood', () => {
  const text = readFileSync(new URL('../../deploy/soak.yaml', import.meta.url), 'utf8');
  const manifests = parseAllDocuments(text).map((document) => document.toJS() as Manifest);
  const given: unknown[] = [];
  const program = new Command();
  withSoakOptions(program.command('soak')).action((flags) => void given.push(['soak', flags]));
  withWorkerOptions(program.command('worker')).action(
    (flags) => void given.push(['worker', flags]),
  );
  for (const { spec } of manifests) {
    for (const { image, args } of spec.template?.spec.containers ?? []) {
      if (image === 'wavetank') program.parse(args, { from: 'user' });
    }
  }
  const queue = 'redis://wavetank-redis:6379';
  expect(given).toEqual([
    ['soak', expect.objectContaining({ queue, folder: '/store/soak/night', maxUnknown: '0.1%' })],
    ['worker', { queue, jobs: '2' }],
  ]);
});
