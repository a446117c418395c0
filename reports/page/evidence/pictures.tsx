import type { JSX } from 'preact';
import { describeScale } from '../../wording/memory-words.ts';
import { panickedStatement } from '../../wording/panics.ts';
import { MemoryCloseUp } from '../memory/memory-close-up.tsx';
import { Panics } from '../memory/panics.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { AccountEntries } from './account-entries.tsx';
import { KeyOperations } from './key-operations.tsx';
import { Leaders } from './leaders.tsx';
import { RowDifferences } from './row-differences.tsx';
import { SequenceDiagram } from './sequence-diagram.tsx';
import { ServerCard } from './server-card.tsx';
import { WaitChain } from './wait-chain.tsx';

/** The pictures that prove the headline, the most specific first. */
export function Pictures(run: Run): JSX.Element {
  const { report, view } = run;
  const { firstViolation: first, memory, retraced, checks, headline, sequence } = report;
  const { rows, wait = [], statement, kind, nodes, script, output } = headline?.evidence ?? {};
  const { chain } = checks.find(({ name }) => name === headline?.violated) ?? {};
  const culprit = memory?.worst?.isCulprit === true ? memory.worst : undefined;
  const hasSteps = (retraced?.steps.length ?? 0) > 0;
  const diagram = sequence && sequence.events.length > 1 && (
    <SequenceDiagram {...run} sequence={sequence} />
  );
  // If a cause was traced from a symptom, the diagram shows the cause and the rows the symptom.
  const isTraced = (headline?.symptom ?? headline?.suspect) !== undefined && culprit === undefined;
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
      {headline?.evidence?.servers && (
        <ServerCard
          {...headline.evidence}
          servers={headline.evidence.servers}
          names={run.transactions}
        />
      )}
      {isTraced && diagram}
      {rows && <RowDifferences {...rows} sql={isTraced || culprit ? undefined : statement?.sql} />}
      {script && <SqlScript lines={script} />}
      {!rows && chain && <AccountEntries {...chain} />}
      {memory && panickedStatement(report) && <Panics {...run} memory={memory} />}
      {culprit && (
        <MemoryCloseUp
          scale={describeScale(report.summary)}
          worst={culprit}
          plan={retraced?.plan}
          view={view}
          isCompared={rows !== undefined}
        />
      )}
      {!isTraced && diagram}
      {output && <LastOutput lines={output} />}
      {first?.scene && <Leaders {...run} scene={first.scene} atUs={first.atUs} />}
      {!sequence && !first?.scene && !culprit && !hasSteps && <KeyOperations {...run} />}
    </>
  );
}

/** The last lines that an instance of an application wrote before it failed. */
function LastOutput({ lines }: { readonly lines: readonly string[] }): JSX.Element {
  return (
    <Card id="output" title="Last output of the instance" hint="Its log has every line.">
      <ScrollBox label="Last output of the instance">
        <pre>{lines.join('\n')}</pre>
      </ScrollBox>
    </Card>
  );
}

/** The statements that repeat a violation in any SQL client. */
function SqlScript({ lines }: { readonly lines: readonly string[] }): JSX.Element {
  const text = `${lines.join('\n')}\n`;
  const copy = <CopyButton label="Copy" purpose="the SQL script" text={() => text} />;
  return (
    <Card id="script" title="SQL script" hint="It fails without faults, too." tools={copy}>
      <ScrollBox label="SQL script">
        <pre>{text}</pre>
      </ScrollBox>
    </Card>
  );
}
