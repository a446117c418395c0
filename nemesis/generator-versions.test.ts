import { expect, test } from 'vitest';
import { NEMESES } from './index.ts';

/** How many nemeses each released version of the generator has added, from version 1 on. */
const ADDED = [37, 4, 1, 1, 0, 1, 1, 1, 0, 0];

test('a new nemesis does not join a released generator, whose stored soaks lack it', () => {
  const added = ADDED.map(
    (_, at) => NEMESES.filter(({ generatorVersion }) => generatorVersion === at + 1).length,
  );
  expect(added).toEqual(ADDED);
});
