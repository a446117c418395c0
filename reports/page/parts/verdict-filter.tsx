import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import { signed } from '../../wording/wording.ts';

const VERDICTS: readonly VerdictKind[] = ['invalid', 'unknown', 'valid'];

interface VerdictFilterProps {
  readonly results: readonly { readonly verdict: VerdictKind }[];
  readonly chosen: VerdictKind | undefined;
  onChoose(verdict: VerdictKind | undefined): void;
}

/** A toggle for each verdict that occurs, with its count. */
export function VerdictFilter({ results, chosen, onChoose }: VerdictFilterProps): JSX.Element {
  const of = (kind: VerdictKind): number => results.filter((one) => one.verdict === kind).length;
  const toggle = (kind: VerdictKind): void => onChoose(chosen === kind ? undefined : kind);
  return (
    <>
      {VERDICTS.filter((kind) => of(kind) > 0).map((kind) => (
        <button type="button" aria-pressed={chosen === kind} onClick={() => toggle(kind)}>
          {signed(kind, `${count(of(kind))} ${kind}`)}
        </button>
      ))}
    </>
  );
}
