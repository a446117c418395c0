import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { worst } from '../../../rules/verdict.ts';
import type { PageSeed, SoakPageData } from '../../model/soak-page.ts';
import { asSentence, VERDICT_SIGN } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';

/** Beyond this number a cell stands for several seeds, so that the strip keeps to a few lines. */
const MOST_CELLS = 120;

/** The verdicts of the seeds in their order. A cell that did not pass leads to its report. */
export function SeedStrip({ finished, seedsOmitted, cause }: SoakPageData): JSX.Element {
  // Seeds are decimal numbers that may be too long for a `number`.
  const seeds = finished.toSorted(
    (a, b) => a.seed.length - b.seed.length || (a.seed < b.seed ? -1 : 1),
  );
  const size = Math.max(1, Math.ceil(seeds.length / MOST_CELLS));
  const cells = Array.from({ length: Math.ceil(seeds.length / size) }, (_, at) =>
    cellOf(seeds.slice(at * size, (at + 1) * size)),
  );
  const hints = [
    size === 1 ? 'one cell for each seed' : `a cell has the worst verdict of ${size} seeds`,
    seedsOmitted > 0 && `${counted(seedsOmitted, 'more seed')} not drawn`,
  ];
  return (
    <Card
      id="strip"
      title={asSentence(cause)}
      hint={seeds.length > 0 && hints.filter(Boolean).join('; ')}
    >
      <div class="strip">{cells}</div>
    </Card>
  );
}

function cellOf(seeds: readonly PageSeed[]): JSX.Element | undefined {
  const verdict = seeds.map((one) => one.verdict).reduce(worst);
  const shown = seeds.find((one) => one.verdict === verdict);
  if (shown === undefined) return undefined;
  const label = `seed ${shown.seed}, ${shown.case}: ${shown.outcome}`;
  const look = { class: `cell ${verdict}`, title: label, 'aria-label': label };
  return verdict !== 'valid' && shown.report ? (
    <a {...look} href={shown.report}>
      {VERDICT_SIGN[verdict]}
    </a>
  ) : (
    <span {...look} role="img">
      {VERDICT_SIGN[verdict]}
    </span>
  );
}
