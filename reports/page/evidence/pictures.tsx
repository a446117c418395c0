import type { JSX } from 'preact';
import { MemoryCloseUp } from '../memory/memory-close-up.tsx';
import type { Run } from '../run/run.ts';
import { AccountEntries } from './account-entries.tsx';
import { Leaders } from './leaders.tsx';
import { Operations } from './operations.tsx';
import { RowDifferences } from './row-differences.tsx';
import { SequenceDiagram } from './sequence-diagram.tsx';
import { Statements } from './statements.tsx';
import { WaitChain } from './wait-chain.tsx';

/** The pictures that prove the headline, the most specific first. */
export function Pictures(run: Run): JSX.Element {
  const { report, view } = run;
  const { firstViolation: first, memory, retraced, checks, headline, sequence } = report;
  const { rows, wait = [], statement, kind, nodes } = headline?.evidence ?? {};
  const { chain } = checks.find(({ name }) => name === headline?.violated) ?? {};
  const culprit = memory?.worst?.isCulprit === true ? memory.worst : undefined;
  const hasSteps = (retraced?.steps.length ?? 0) > 0;
  return (
    <>
      {wait.length > 0 && (
        <WaitChain
          links={wait}
          view={view}
          culprit={kind === 'cause' ? nodes?.[0] : undefined}
          nowUs={first?.atUs}
        />
      )}
      {rows && <RowDifferences {...rows} sql={statement?.sql} />}
      {!rows && chain && <AccountEntries {...chain} />}
      {culprit && (
        <MemoryCloseUp
          worst={culprit}
          plan={retraced?.plan}
          view={view}
          isCompared={rows !== undefined}
        />
      )}
      {sequence && run.rows.length > 0 && <SequenceDiagram {...run} sequence={sequence} />}
      {first?.scene && <Leaders {...run} scene={first.scene} atUs={first.atUs} />}
      <Statements {...run} />
      {!sequence && !first?.scene && !culprit && !hasSteps && <Operations {...run} />}
    </>
  );
}
