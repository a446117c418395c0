/**
 * Tests the six laws of verdicts (`docs/3-reference/results.md`) on whole nightly soaks, through
 * the command line. Each test project begins with a night that has one seeded defect. Its later
 * nights, the *combinations*, add further defects, accept some of the offered `expected-findings`,
 * and change the seed. Some runs are also shrunk, or killed at a random time.
 *
 *     LAWS_SAMPLE=second LAWS_COMBINATIONS=50 npm run bench -- long-laws
 *
 * After a fix, test with another sample than the one that revealed the problem. A project that
 * breaks a law stays in `dist/laws/`.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Rng } from '../../../cluster/sim/rng.ts';
import { packageRoot } from '../../../package-root.ts';
import type { Figures } from '../figures.ts';
import { BENCH_SEED } from '../shuffled.ts';
import { Findings } from './findings.ts';
import { tryNight } from './night.ts';
import { Project } from './project.ts';

const { LAWS_SAMPLE = 'first', LAWS_COMBINATIONS = '300' } = process.env;

/** The first night of a project has one defect, and so is no combination. */
const COMBINATIONS_PER_PROJECT = 6;

export async function tryLaws(program: string): Promise<Figures> {
  const findings = new Findings();
  const projects = Math.ceil(Number(LAWS_COMBINATIONS) / COMBINATIONS_PER_PROJECT);
  for (let at = 0; at < projects; at++) {
    const name = `${LAWS_SAMPLE}-${at}`;
    const folder = join(packageRoot(), 'dist', 'laws', name);
    const project = new Project(program, folder, new Rng(BENCH_SEED, name));
    const before = findings.broken;
    await project.soak('night-0');
    for (let night = 1; night <= COMBINATIONS_PER_PROJECT; night++) {
      findings.place = `${name}, night ${night}`;
      project.nextNight();
      await tryNight(project, `night-${night}`, findings);
    }
    console.error(`${name}: ${project.defects.join(', ')}; ${findings.broken} broken so far`);
    if (findings.broken === before) rmSync(folder, { recursive: true });
  }
  return findings.figures();
}
