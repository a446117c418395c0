import type { Evidence } from '../../rules/evidence.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';

const SENT = { process: 0, node: 'tidb-0', outcome: 'ok', statements: [] } as const;
const CAS = { startTs: '471551953984290820', commitTs: '471551954862735362' };
const UPSERT = { startTs: '471551955413237762', commitTs: '471551956881244162' };
/** Equal to the upsert's commit_ts as a floating-point number. */
export const SAMPLE_READ_TS = '471551956881244163';

/** A read on real servers meets the Delete of an upsert whose client got no commit_ts. */
export const SAMPLE_WRONG_READ: Evidence & { readonly servers: ServerEvidence } = {
  kind: 'symptom',
  component: 'unknown',
  expected: '4',
  observed: 'no row',
  transactions: [
    { name: 'read #120', role: 'read no row' },
    { name: 'write #111', role: 'left a Delete' },
    { name: 'cas #37', role: 'wrote 4' },
  ],
  servers: {
    transactions: [
      { ...SENT, name: 'read #120', startTs: SAMPLE_READ_TS },
      { ...SENT, name: 'write #111', startTs: UPSERT.startTs, styles: ['upsert'] },
      { ...SENT, name: 'cas #37', ...CAS },
    ],
    read: { ts: SAMPLE_READ_TS, expectedWriter: 'cas #37', observedWriter: 'write #111' },
    keys: [
      {
        name: 'registers(3)',
        region: 9,
        omitted: 0,
        records: [
          { kind: 'Delete', ...UPSERT, writer: 'write #111 (upsert)' },
          { kind: 'Put', ...CAS, writer: 'cas #37' },
        ],
      },
    ],
    regionChanges: [],
    gaps: [],
  },
};
