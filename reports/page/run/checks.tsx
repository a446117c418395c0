import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import type { RuleCounts } from '../../../rules/collector.ts';
import { checkCounts, examinedBy } from '../../summary/check-counts.ts';
import { type CheckRow, checkGroups } from '../../summary/check-groups.ts';
import { describeCounts } from '../../summary/rule-counts.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { describeExpected } from '../../wording/expected.ts';
import { short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { ResultRows } from '../parts/result-rows.tsx';
import { TimeLink } from '../time/time-link.tsx';

/** Every check with its rule and the cases that it examined, and what no check covers. */
export function Checks(run: Run & { readonly hasRows: boolean }): JSX.Element {
  const { checks, notChecked } = run.report;
  const isRunning = run.report.running !== undefined;
  const violated = checks.filter(({ verdict, expected }) => verdict === 'invalid' || expected);
  const others = checks.filter((check) => !violated.includes(check));
  return (
    <Card id="checks" title="Checks" hint={checkCounts(checks, isRunning)}>
      {run.hasRows && <ResultRows rows={rowsOfRun(run.report)} />}
      {violated.length > 0 && checkTable(violated, run)}
      <details open={violated.length === 0}>
        <summary>{counted(others.length, 'check')} that did not fail</summary>
        {checkTable(others, run)}
      </details>
      {notChecked.length > 0 && (
        <>
          <h3>Not checked</h3>
          <ul>
            {notChecked.map((sentence) => (
              <li key={sentence}>{sentence}</li>
            ))}
          </ul>
        </>
      )}
    </Card>
  );
}

function checkTable(checks: Run['report']['checks'], run: Run): JSX.Element {
  const groups = checkGroups(checks, run.report.running !== undefined).map(({ title, rows }) => (
    <tbody key={title}>
      <tr class="group">
        <th scope="rowgroup" colSpan={4}>
          {title}
        </th>
      </tr>
      {rows.map((row) => checkRow(row, run))}
    </tbody>
  ));
  return (
    <table class="stack">
      <thead>
        <tr>
          <th>result</th>
          <th>check</th>
          <th>rule and result</th>
          <th class="num">examined</th>
        </tr>
      </thead>
      {groups}
    </table>
  );
}

function checkRow({ check, result, remark, sameAs }: CheckRow, { report, view }: Run): JSX.Element {
  const { name, verdict, atUs } = check;
  const badge =
    result === 'not exercised' || result === 'expected' ? (
      <span class="badge soft">– {result}</span>
    ) : (
      <Badge verdict={result === 'pending' ? 'running' : verdict} label={result} />
    );
  return (
    <tr key={name} class={result === 'valid' ? 'passed' : ''}>
      <td class="tight">{badge}</td>
      <td class="tight">
        <code>{name}</code>
      </td>
      <td class="wide">
        {Object.hasOwn(report.rules, name) && report.rules[name]}
        <div class={verdict === 'valid' ? 'soft' : verdict}>
          {atUs !== undefined && [<TimeLink view={view} atUs={atUs} />, ' ']}
          {short(remark)}
          {sameAs !== undefined && <span class="soft">same remark as {sameAs}</span>}
        </div>
        {check.expected && <div>{describeExpected(check)}</div>}
        {check.rules && <Parts rules={check.rules} />}
      </td>
      <td class="num tight">{examinedBy(check) || <span class="soft">not recorded</span>}</td>
    </tr>
  );
}

/** The sub-rules or invariants of a check, each with its cases. */
function Parts({ rules }: { readonly rules: readonly RuleCounts[] }): JSX.Element {
  const exercised = rules.filter(({ examined }) => examined > 0).length;
  return (
    <details class="soft">
      <summary>
        {exercised} of {rules.length} rules examined a case
      </summary>
      <ul>
        {rules.map((counts) => (
          <li key={counts.rule}>
            <code>{counts.rule}</code>: {describeCounts(counts)}
          </li>
        ))}
      </ul>
    </details>
  );
}
