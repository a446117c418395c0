import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { textsOf } from '../../bug-report/finding-texts.ts';
import { describeRate } from '../../bug-report/finding-words.ts';
import { triggerOf } from '../../bug-report/trigger.ts';
import type { FindingOrigin } from '../../model/finding-origin.ts';
import { describeLabel } from '../../wording/base-answer.ts';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Term, Terms } from '../parts/terms.tsx';
import { type FindingsProps, FindingsTable, inPageOrder, standingOf } from './findings-table.tsx';

/**
 * The findings of the quota contract: a table, then a card from which each can be filed.
 * Regressions come first, and the findings that do not fail the run are folded.
 */
export function FindingCards({ findings: unordered, origin }: FindingsProps): JSX.Element {
  const all = inPageOrder(unordered);
  const listOf = (findings: readonly ContractFinding[]) =>
    findings.length > 0 && [
      <div class="card">
        <FindingsTable findings={findings} all={all} origin={origin} />
      </div>,
      findings.map((finding) => (
        <FindingCard
          key={finding.name}
          finding={finding}
          origin={origin}
          number={all.indexOf(finding) + 1}
        />
      )),
    ];
  const failing = all.filter(({ isExpected }) => !isExpected);
  const accepted = all.filter(({ isExpected }) => isExpected);
  const standings = [...groupBy(accepted, standingOf)].map(
    ([name, { length }]) => `${length} ${name}`,
  );
  const kinds = [...groupBy(accepted, ({ kind }) => kind)].map(
    ([kind, { length }]) => `${length} × ${kind}`,
  );
  return (
    <div class="finding-cards">
      {listOf(failing)}
      {accepted.length > 0 && (
        <details id="accepted">
          <summary>
            Findings that do not fail the run: {standings.join(', ')}{' '}
            <span class="soft">({kinds.join(', ')})</span>
          </summary>
          {listOf(accepted)}
        </details>
      )}
    </div>
  );
}

interface FindingCardProps {
  readonly finding: ContractFinding;
  readonly origin: FindingOrigin;
  readonly number: number;
}

function FindingCard({ finding, origin, number }: FindingCardProps): JSX.Element {
  const { signature, name, count, rate, expected, observed, sql, knownDefect } = finding;
  const { repeat, script, issue, program } = textsOf(finding, origin);
  const trigger = triggerOf(finding);
  const hints = [
    finding.label === undefined && standingOf(finding),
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
    ['expected', <span class="valid">{expected}</span>],
    ['observed', <span class="invalid">{observed}</span>],
    sql !== '' && ['statement', <code>{sql}</code>],
    finding.label !== undefined && ['base', describeLabel(finding.label)],
    finding.alsoSeenAs !== undefined && ['also seen as', finding.alsoSeenAs.join('; ')],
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
