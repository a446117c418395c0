import { RUN_REPORT } from '../../runner/store/read/report.ts';

/** The least that the reader accepts as a `report.json`. A test adds the fields that it needs. */
export const BARE_REPORT = {
  format: RUN_REPORT.current,
  summary: { schema: 'wavetank.run/1' },
  checks: [],
  faults: [],
  plan: [],
  nodes: [],
  phases: [],
  keyOperations: [],
};
