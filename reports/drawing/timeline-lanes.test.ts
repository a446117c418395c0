import { describe, expect, it } from 'vitest';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { toPageData } from './page-data.ts';
import { type TimelineSource, toLanes } from './timeline-lanes.ts';

const KILL: FaultRecord = {
  atUs: 60_000_000,
  untilUs: 120_000_000,
  nemesis: 'random_kill',
  fault: 'kill',
  target: 'tikv-0',
  hit: 'tikv-0',
  tookEffect: true,
  crowdedOut: false,
  healed: true,
  effect: '',
  note: '',
};

const QUIET: TimelineSource = {
  nodes: [{ name: 'tikv-0', kind: 'tikv' }],
  faults: [],
  operations: [],
  phases: [],
};

describe('the lanes of the timeline', () => {
  it('are only the nodes if nothing happened', () => {
    expect(toLanes(QUIET)).toEqual([{ name: 'tikv-0', isNode: true, spans: [] }]);
  });

  it('show a node as down only while a kill was in effect', () => {
    const faults = [KILL, { ...KILL, tookEffect: false }, { ...KILL, fault: 'skew' }];
    const [lane] = toLanes({ ...QUIET, faults });
    expect(lane?.spans.map((span) => span.look)).toEqual(['down', 'missed', 'fault']);
  });

  it('show a fault that hit no single node in a lane of its own', () => {
    const lanes = toLanes({ ...QUIET, faults: [{ ...KILL, target: 'tikv', hit: 'tikv' }] });
    expect(lanes.map((lane) => lane.name)).toEqual(['tikv-0', 'cluster']);
  });

  it('name the fault points that fired in one lane, and omit faults with nothing to act on', () => {
    const point = { ...KILL, fault: 'point' };
    const faults: FaultRecord[] = [
      { ...point, hit: 'a', atUs: 1, untilUs: 5 },
      { ...point, hit: 'b', atUs: 2, untilUs: 6 },
      { ...point, hit: 'c' },
      { ...point, hit: 'd', tookEffect: false },
      { ...KILL, tookEffect: false, wasIdle: true },
    ];
    expect(toLanes({ ...QUIET, faults })).toMatchObject([
      { name: 'tikv-0', spans: [] },
      { name: 'fault points', spans: [{ label: 'a +1', untilUs: 6 }, { label: 'c' }] },
    ]);
  });

  it('include an instance of an application that a fault hit', () => {
    const lanes = toLanes({ ...QUIET, faults: [{ ...KILL, hit: 'app-1' }] });
    expect(lanes.map(({ name, spans }) => [name, spans.length])).toEqual([
      ['app-1', 1],
      ['tikv-0', 0],
    ]);
  });

  it('show a fault that hit several nodes with each of them', () => {
    const nodes = [...QUIET.nodes, { name: 'tikv-1', kind: 'tikv' }] as const;
    const lanes = toLanes({ ...QUIET, nodes, faults: [{ ...KILL, hit: 'tikv-0,tikv-1' }] });
    expect(lanes.map(({ spans }) => spans.length)).toEqual([1, 1]);
  });

  it('show when a server did not respond, and whether that was planned', () => {
    const seen = { node: 'tikv-0', fromUs: 0, untilUs: 1, why: 'refused', waitedUs: 2_000_000 };
    const outages = [{ ...seen, fault: 'kill tikv-0' }, seen];
    const [lane] = toLanes({ ...QUIET, outages });
    expect(lane?.spans.map(({ label, look }) => [label, look])).toEqual([
      ['no response, waited 2 s', 'silent'],
      ['no response, not planned, waited 2 s', 'down'],
    ]);
  });

  it('have a tooltip with all details of a fault', () => {
    const faults = [{ ...KILL, healed: false, note: 'it did not come back' }];
    const [lane] = toLanes({ ...QUIET, faults });
    expect(lane?.spans[0]?.hint.split('\n')).toEqual([
      'random_kill: kill tikv-0',
      '0:01:00.000 to 0:02:00.000',
      'took effect, not healed',
      'it did not come back',
    ]);
  });

  it('end with the key operations and the phases', () => {
    const { report, keyOperations } = toPageData(sampleReport({ verdict: 'invalid' }));
    const lanes = toLanes({ ...report, operations: keyOperations });
    const [operations, phases] = lanes.slice(-2);
    expect(operations?.spans.map((span) => span.label)).toEqual(['#41234', '#41987']);
    expect(phases?.spans.map((span) => span.label)).toEqual(['setup', 'safety', 'liveness']);
  });
});
