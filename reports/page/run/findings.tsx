import type { JSX } from 'preact';
import { findingsHeading } from '../../bug-report/findings-text.ts';
import { FindingCards } from '../findings/finding-cards.tsx';
import type { Run } from '../open-run.ts';
import { Section } from '../parts/section.tsx';

/** The findings of the quota contract, if the run has any. */
export function Findings({ report: { contract } }: Run): JSX.Element | null {
  if (contract === undefined || contract.findings.length === 0) return null;
  const { findings } = contract;
  const failing = findings.filter(({ isExpected }) => !isExpected);
  // The title of their fold has already counted them.
  if (failing.length === 0) {
    return (
      <div id="findings">
        <FindingCards {...contract} />
      </div>
    );
  }
  // The top of the page has counted the labels against a base.
  const hint = findings.some(({ label }) => label) ? undefined : findingsHeading(findings);
  return (
    <Section id="findings" title="Findings" hint={hint}>
      <FindingCards {...contract} />
    </Section>
  );
}
