import type { JSX } from 'preact';
import { findingsHeading } from '../../bug-report/findings-text.ts';
import { FindingCards } from '../findings/finding-cards.tsx';
import type { Run } from '../open-run.ts';
import { Section } from '../parts/section.tsx';

/** The findings of the quota contract, if the run has any. */
export function Findings({ report: { contract } }: Run): JSX.Element | null {
  if (contract === undefined || contract.findings.length === 0) return null;
  return (
    <Section id="findings" title="Findings" hint={findingsHeading(contract.findings)}>
      <FindingCards {...contract} />
    </Section>
  );
}
