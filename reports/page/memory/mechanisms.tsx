import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import {
  type MechanismCounts,
  type MechanismTable,
  type MechanismVerdict,
  mechanismsIn,
  summarizeMechanisms,
  verdictOfMechanism,
} from '../../../checker/quota/mechanism-counts.ts';
import {
  MEMORY_MECHANISMS,
  type MechanismName,
  type MemoryMechanism,
} from '../../../checker/quota/memory-mechanisms.ts';
import { SITUATIONS } from '../../../rules/situations.ts';
import { provocationAsFlags } from '../../summary/situations.ts';
import { signed } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

type Row = readonly [MechanismName, MechanismCounts];

const LOOKS = { held: 'valid', violated: 'invalid', 'not decided': 'unknown' } as const;

interface MechanismsProps {
  readonly table: MechanismTable | undefined;
  readonly isSimulated: boolean;
}

/** Each mechanism of memory control: how often it acted, and whether it held. */
export function Mechanisms({ table, isSimulated }: MechanismsProps): JSX.Element | null {
  const rows = mechanismsIn(table);
  if (rows.length === 0) return null;
  const columns: Columns<Row> = [
    ['mechanism', 'tight', ([name]) => MEMORY_MECHANISMS[name].title],
    ['name', 'tight', ([name]) => <code>{name}</code>],
    ['acted', 'num', ([, { acted }]) => count(acted)],
    ['during a fault', 'num', ([, { duringFaults }]) => count(duringFaults)],
    ['verdict', 'tight', ([, counts]) => verdictCell(verdictOfMechanism(counts))],
    ['remark', 'soft', (row) => remarkOn(row, isSimulated)],
  ];
  return (
    <Card id="mechanisms" title="Mechanisms of memory control" hint={summarizeMechanisms(table)}>
      <Table class="stack labelled" columns={columns} rows={rows} />
    </Card>
  );
}

function verdictCell(verdict: MechanismVerdict): JSX.Element {
  if (verdict === 'did not arise' || verdict === 'not visible')
    return <span class="soft">{verdict}</span>;
  return <span class={LOOKS[verdict]}>{signed(LOOKS[verdict], verdict)}</span>;
}

function remarkOn([name, counts]: Row, isSimulated: boolean): JSX.Element | string {
  const { unseenOnServers }: MemoryMechanism = MEMORY_MECHANISMS[name];
  switch (verdictOfMechanism(counts)) {
    case 'did not arise':
      return (
        <>
          set <code>{provocationAsFlags(SITUATIONS[name].provoke)}</code>
        </>
      );
    case 'not visible':
      return 'it shows only in a ledger on servers that Wavetank has started';
    case 'held':
      return isSimulated || unseenOnServers === undefined ? '' : `not visible: ${unseenOnServers}`;
    default:
      return 'see the tab Checks';
  }
}
