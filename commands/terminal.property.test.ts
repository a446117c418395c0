/** What holds for the text of any failed run or soak, whatever its checks have said. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { renderText } from '../reports/text/text.ts';
import { idsOf, RULES } from '../rules/catalogue/index.ts';
import type { Violation } from '../rules/violation.ts';
import { acceptableOf } from '../runner/store/acceptable.ts';
import { sampleReport } from '../testing/samples/sample-report.ts';
import { sampleResult, sampleSoakReport } from '../testing/samples/sample-soak.ts';
import { sampleViolation } from '../testing/samples/sample-violation.ts';
import { renderSoakText } from './soak/soak-text.ts';

const DRAWS = { seed: 145, numRuns: 300 };
const SAMPLE = sampleReport({ verdict: 'invalid', bucketSeconds: 600 });

/** A generated word begins with `Q` and ends with `Z`, so a part of one can be recognised. */
const word = fc.stringMatching(/^Q[a-p]{1,24}Z$/);
const clause = fc.array(word, { minLength: 1, maxLength: 30 }).map((words) => words.join(' '));
const continuation = fc
  .tuple(fc.constantFrom(', but %', ': %', '; %', ', %', ' (%)', ' "%"', '\n%'), clause)
  .map(([form, text]) => form.replace('%', text));
const sentence = fc
  .tuple(clause, fc.array(continuation, { maxLength: 4 }))
  .map(([first, rest]) => first + rest.join(''));

/** The sentences come from a small pool, because several checks often say the same. */
const violationsOfSeeds = fc.array(sentence, { minLength: 1, maxLength: 4 }).chain((pool) => {
  const violation = fc
    .tuple(fc.constantFrom(...idsOf(RULES)), fc.constantFrom(...pool), fc.nat(3), fc.nat(1e10))
    .map(([rule, cause, total, atUs]) =>
      sampleViolation(rule, { cause, atUs, ...(total > 0 && { affected: { total, unit: 'op' } }) }),
    );
  const ofSeed = fc.uniqueArray(violation, { minLength: 1, selector: ({ rule }) => rule });
  return fc.array(ofSeed, { minLength: 1, maxLength: 6 });
});
const widths = fc.constantFrom(80, 120);
const firstSeeds = fc.constantFrom(1n, 2n ** 63n);

function decidedBy(violations: readonly Violation[]) {
  const [{ check, cause }] = violations as [Violation];
  const unexpected = violations.map(({ signature }) => signature);
  return { check, cause, violations, unexpected, ...acceptableOf(unexpected, violations) };
}

function expectReadable(text: string, columns: number): void {
  // A command, a path and an entry for the configuration are copied, so each stays one line.
  const prose = text.split('\n').filter((line) => !/npx wavetank |^report: |^ {2}- "/.test(line));
  expect(prose.filter((line) => line.length > columns)).toEqual([]);
  const words = prose.join(' ').match(/\S*(?:Q[a-p]|[a-p]Z|…)\S*/g) ?? [];
  expect(words.filter((one) => !/^(?:…|[("]*Q[a-p]+Z[)",.:;]*)$/.test(one))).toEqual([]);
  const sentences = text
    .split(/\n(?! {3}(?!cause|faults|repeat))/)
    .flatMap((part) => part.replace(/\s+/g, ' ').split(/(?<=[Z)"]\.|…) /))
    .flatMap((one) => /Q.*Z|\d+ ops? \w+ affected.*/.exec(one)?.[0] ?? []);
  expect(sentences.length).toBeGreaterThan(0);
  expect(sentences).toEqual([...new Set(sentences)]);
}

test('the result of a run has no wide line, no cut word, and no sentence twice', () => {
  const property = fc.property(violationsOfSeeds, widths, ([violations = []], columns) => {
    const decided = decidedBy(violations);
    const headline = { sentence: decided.cause, violated: decided.check, rule: '' };
    const report = { ...SAMPLE, headline, summary: { ...SAMPLE.summary, ...decided, headline } };
    expectReadable(renderText(report, { colour: false, columns }), columns);
  });
  fc.assert(property, DRAWS);
});

test('the result of a soak has no wide line, no cut word, and no sentence twice', () => {
  const property = fc.property(violationsOfSeeds, widths, firstSeeds, (seeds, columns, first) => {
    const results = seeds.map((violations, at) =>
      sampleResult(String(first + BigInt(at)), { outcome: 'invalid', ...decidedBy(violations) }),
    );
    const report = { ...sampleSoakReport(results), earlierSoaks: 1 };
    expectReadable(renderSoakText(report, { colour: false, columns }), columns);
  });
  fc.assert(property, DRAWS);
});
