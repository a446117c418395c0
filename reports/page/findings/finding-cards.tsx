import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { formatSize } from '../../../base/size.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { describeRate } from '../../findings/finding-words.ts';
import { issueText } from '../../findings/issue-text.ts';
import { repeatCommand, reproScript } from '../../findings/repro-script.ts';
import type { FindingOrigin } from '../../model/finding-origin.ts';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Term, Terms } from '../parts/terms.tsx';

interface FindingCardsProps {
  readonly findings: readonly ContractFinding[];
  readonly origin: FindingOrigin;
}

/** A card for each finding of the quota contract, from which it can be filed. */
export function FindingCards({ findings, origin }: FindingCardsProps): JSX.Element {
  return (
    <div class="finding-cards">
      {findings.map((finding, at) => (
        <FindingCard key={finding.name} finding={finding} origin={origin} number={at + 1} />
      ))}
    </div>
  );
}

interface FindingCardProps {
  readonly finding: ContractFinding;
  readonly origin: FindingOrigin;
  readonly number: number;
}

function FindingCard({ finding, origin, number }: FindingCardProps): JSX.Element {
  const { signature, name, count, rate, isExpected, expected, observed, sql, quotaBytes } = finding;
  const script = reproScript(finding, origin);
  const hints = [
    isExpected && 'expected',
    counted(count, 'execution'),
    rate && describeRate(finding),
  ];
  const tools = (
    <>
      {!origin.isSimulated && (
        <CopyButton
          label="Copy bug report"
          purpose={signature}
          text={() => issueText(finding, origin)}
        />
      )}
      {finding.scenario && <CopyButton label="Copy SQL" purpose={signature} text={() => script} />}
    </>
  );
  const terms: (Term | false)[] = [
    ['expected', <span class="expected">{expected}</span>],
    ['observed', <span class="observed">{observed}</span>],
    sql !== '' && ['statement', <code>{sql}</code>],
    quotaBytes > 0 && [
      'quota',
      [formatSize(quotaBytes), finding.scenario?.event].filter(Boolean).join(', with '),
    ],
    ['repeat', <code>{repeatCommand(finding, origin)}</code>],
  ];
  const texts = { Script: finding.scenario && script, Plan: finding.plan, Stack: finding.stack };
  return (
    <Card
      id={name}
      title={`${number}. ${signature}`}
      hint={hints.filter(Boolean).join(' · ')}
      tools={tools}
    >
      <Terms class="facts" terms={terms.filter((term) => term !== false)} />
      {Object.entries(texts).map(
        ([title, text]) =>
          text && (
            <details key={title}>
              <summary>{title}</summary>
              <ScrollBox label={`${title} of ${signature}`}>
                <pre>{text}</pre>
              </ScrollBox>
            </details>
          ),
      )}
    </Card>
  );
}
