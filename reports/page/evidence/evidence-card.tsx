import type { JSX } from 'preact';
import type { Evidence } from '../../../rules/evidence.ts';
import { hasTimestampLine } from '../../drawing/timestamp-line.ts';
import type { RowsAsRead } from '../../model/retraced.ts';
import { ruledOut, whereToLook } from '../../summary/ruled-out.ts';
import { COMPONENT_NAMES } from '../../text/evidence-text.ts';
import { short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { OperationLink } from '../operations/operation-link.tsx';
import { Card } from '../parts/card.tsx';
import { type Term, Terms } from '../parts/terms.tsx';
import { colourOf } from './transaction-tag.tsx';

/** The facts of the violation: expected and observed, where, and which transactions. */
export function EvidenceCard({ report, transactions }: Run): JSX.Element | null {
  const evidence = report.headline?.evidence;
  // The line of timestamps has all of these facts.
  if (evidence === undefined || hasTimestampLine(evidence)) return null;
  const { kind, expected, observed, note, nodes = [], region, keys = [], subRule } = evidence;
  const isOnCard = report.contract?.findings.some((finding) => finding.observed === observed);
  if (isOnCard && transactions.length === 0) return null;
  const { asRead } = report.retraced ?? {};
  const places = [...nodes, ...(region === undefined ? [] : [`region ${region}`])];
  const terms: (Term | false)[] = [
    ['expected', <span class="expected">{short(expected)}</span>],
    ['observed', <span class="observed">{short(observed)}</span>],
    note !== undefined && ['note', note],
    evidence.statement !== undefined &&
      !isPictured(evidence.statement.sql, report) && [
        'statement',
        <code>{short(evidence.statement.sql)}</code>,
      ],
    places.length > 0 && ['where', places.join(', ')],
    keys.length > 0 && ['keys', <code>{short(keys.join(', '))}</code>],
    subRule !== undefined &&
      subRule !== report.headline?.violated && ['rule of this step', <code>{subRule}</code>],
  ];
  const roles = transactions.map((name) => {
    const {
      role = '',
      op,
      startTs,
    } = evidence.transactions?.find((one) => one.name === name) ?? {};
    const search = op === undefined ? startTs && `start_ts ${startTs}` : `#${op}`;
    return (
      <li key={name}>
        <span class={`tag ${colourOf(transactions, name)}`}>{name}</span> {short(role)}{' '}
        {search ? <OperationLink search={search}>look up</OperationLink> : null}
      </li>
    );
  });
  return (
    <Card id="finding" title={titleOf(evidence)}>
      {kind === 'suspect' && <p class="soft">Its link to the failure is not proven.</p>}
      <Terms class="facts" terms={terms.filter((term) => term !== false)} />
      {roles.length > 0 && <ul>{roles}</ul>}
      {asRead && <DataAsRead {...asRead} />}
      {kind === 'symptom' && report.headline?.symptom === undefined && <UnknownCause {...report} />}
      {report.sequence?.lanes.some(({ name }) => name === 'auditor') && (
        <p class="soft">
          The auditor is Wavetank’s own client. After the workload it tries rare transactions on
          keys of its own, named audit(…).
        </p>
      )}
    </Card>
  );
}

function DataAsRead({ reader, rows }: RowsAsRead): JSX.Element {
  const items = rows.map(({ name, row, writer }) => (
    <li key={name}>
      <code>{short(name)}</code> {row === '' ? 'no row' : short(row)}{' '}
      <span class="soft">by {writer}</span>
    </li>
  ));
  return (
    <>
      <h3>The data as {reader} read it</h3>
      <ul id="as-read">{items}</ul>
    </>
  );
}

function UnknownCause(report: Run['report']): JSX.Element {
  const excluded = ruledOut(report);
  return (
    <div id="unknown-cause" class="soft">
      <p>
        The faulty step itself was not observed.
        {excluded.length > 0 && ` Ruled out: ${excluded.join('; ')}.`}
      </p>
      <p>Look next at {whereToLook(report)}.</p>
    </div>
  );
}

/** Whether another card has the whole text of a statement. */
function isPictured(sql: string, report: Run['report']): boolean {
  const { headline, memory, contract, sequence, retraced } = report;
  const isTraced = (headline?.symptom ?? headline?.suspect) !== undefined;
  const texts = [
    memory?.worst?.isCulprit && memory.worst.sql,
    sequence?.events.find(({ violating }) => violating)?.text,
    ...(retraced?.steps ?? []).map((step) => step.sql),
    ...(contract?.findings ?? []).map((finding) => finding.sql),
  ];
  const words = (text: unknown): string => String(text).replace(/\s+/g, ' ').trim();
  return (
    texts.map(words).includes(words(sql)) || (headline?.evidence?.rows !== undefined && !isTraced)
  );
}

function titleOf({ kind, component }: Evidence): string {
  const name = { cause: 'Cause', symptom: 'Symptom', suspect: 'Suspect' }[kind];
  return component === 'unknown' ? name : `${name} in ${COMPONENT_NAMES[component]}`;
}
