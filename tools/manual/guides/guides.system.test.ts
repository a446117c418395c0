/**
 * Follows each guide in an installed copy. `shortening.ts` says how commands of hours are shortened
 * and what is masked; with `FULL_GUIDES=1` only limits on wall time are shortened.
 */
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { readPage } from '../pages.ts';
import { follow, guides } from './follow.ts';
import { Projects } from './project.ts';
import { withGuideOutputs } from './readme.ts';
import { comparable } from './shortening.ts';

const { FULL_GUIDES } = process.env;
const pace = FULL_GUIDES === undefined ? 'quick' : 'full';
const OUTDATED = 'if the change is intended: npm run build && npm run docs:guides';

describe('in an empty project with the packed tarball', { timeout: 1_800_000 }, () => {
  let projects: Projects;
  beforeAll(async () => {
    projects = await Projects.install(inject('tarball'));
  });
  afterAll(() => projects.remove());

  test.each(guides())('the commands of $name print what it shows', async (guide) => {
    const followed = follow(guide, projects.create(), pace);
    for await (const { step, output, comparison, stderr } of followed) {
      const message = `$ ${step.command}\n${stderr}${OUTDATED}`;
      expect.soft(comparable(output, comparison), message).toBe(comparable(step.shown, comparison));
    }
  });
});

test('the README shows the output that the guides show', () => {
  const { text } = readPage('README.md');
  expect(withGuideOutputs(text), OUTDATED).toBe(text);
});

test('only what differs between two runs of a seed is masked', () => {
  const line = (ops: number, wall: string, time: string): string =>
    comparable(
      `${ops} transfers: 1 min of load, simulated in ${wall}.\nreport: ${time}-1`,
      'exact',
    );
  expect(line(7, '2 s', '20260101T000000Z')).toBe(line(7, '1 min 3 s', '20270202T111111Z'));
  expect(line(7, '2 s', '20260101T000000Z')).not.toBe(line(8, '2 s', '20260101T000000Z'));
});
