import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { textsOf } from '../../bug-report/finding-texts.ts';
import { describeRate } from '../../bug-report/finding-words.ts';
import { triggerOf } from '../../bug-report/trigger.ts';
import type { FindingOrigin } from '../../model/finding-origin.ts';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Term, Terms } from '../parts/terms.tsx';
import { type FindingsProps, FindingsTable } from './findings-table.tsx';

/** The findings of the quota contract: a table, then a card from which each can be filed. */
export function FindingCards({ findings, origin }: FindingsProps): JSX.Element {
  return (
    <div class="finding-cards">
      {findings.length > 0 && <FindingsTable findings={findings} origin={origin} />}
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
  const { signature, name, count, rate, isExpected, expected, observed, sql, knownDefect } =
    finding;
  const { repeat, script, issue, program } = textsOf(finding, origin);
  const trigger = triggerOf(finding);
  const hints = [
    isExpected && 'expected',
    counted(count, 'execution'),
    rate && describeRate(finding),
  ];
  const tools = (
    <>
      {issue && <CopyButton label="Copy bug report" purpose={signature} text={() => issue} />}
      {program !== undefined ? (
        <CopyButton label="Copy program" purpose={signature} text={() => program} />
      ) : (
        finding.scenario && <CopyButton label="Copy SQL" purpose={signature} text={() => script} />
      )}
    </>
  );
  const terms: (Term | false)[] = [
    ['expected', <span class="expected">{expected}</span>],
    ['observed', <span class="observed">{observed}</span>],
    sql !== '' && ['statement', <code>{sql}</code>],
    trigger !== undefined && ['trigger', trigger],
    knownDefect !== undefined && ['known as', knownDefect.description],
    ['repeat', <code>{repeat}</code>],
  ];
  const texts = {
    Script: finding.scenario && script,
    Program: program,
    Plan: finding.plan,
    Stack: finding.stack,
  };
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
