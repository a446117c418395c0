import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { ofVersion1 } from '../start/kubernetes/operators.ts';
import { toChaosMesh } from './chaos-mesh.ts';
import { reasonsFor } from './omitted-faults.ts';

const WHERE = ofVersion1('chaos', 'basic');

function planned(fault: PlannedFault['fault'], target: string, parameters = {}): PlannedFault {
  return { atUs: 5e6, untilUs: 65e6, nemesis: 'by-hand', fault, target, parameters };
}

/** The template that injects the fault in the Workflow of one fault. */
function templateOf(fault: PlannedFault): unknown {
  const { yaml } = toChaosMesh({ faults: [fault] }, WHERE);
  return (parse(yaml) as { spec: { templates: unknown[] } }).spec.templates.at(-1);
}

interface Template {
  readonly name: string;
  readonly templateType: string;
  readonly deadline: string;
  readonly children?: readonly string[];
}

/** The experiments that Chaos Mesh would run if it worked instantly, in whole seconds. */
function timelineOf(templates: readonly Template[]): [kind: string, from: number, to: number][] {
  const byName = new Map(templates.map((template) => [template.name, template]));
  const timeline: [string, number, number][] = [];
  const run = (name: string, startMs: number): number => {
    const { templateType, deadline, children } = byName.get(name) as Template;
    const limitMs = startMs + Number.parseFloat(deadline);
    if (templateType.endsWith('Chaos'))
      timeline.push([templateType, Math.round(startMs / 1000), Math.round(limitMs / 1000)]);
    if (children === undefined) return limitMs;
    const endMs =
      templateType === 'Serial'
        ? children.reduce((atMs, child) => run(child, atMs), startMs)
        : Math.max(...children.map((child) => run(child, startMs)));
    expect(endMs).toBeLessThan(limitMs);
    return endMs;
  };
  run('plan', 0);
  return timeline;
}

function templatesOf(faults: PlannedFault[], cluster = WHERE): Template[][] {
  const documents = parseAllDocuments(toChaosMesh({ faults }, cluster).yaml);
  return documents.map((document) => document.toJS().spec.templates);
}

function pods(operator: string, ...values: string[]) {
  return {
    namespaces: ['chaos'],
    labelSelectors: { 'app.kubernetes.io/instance': 'basic' },
    expressionSelectors: [
      { key: 'app.kubernetes.io/component', operator: 'In', values: ['tidb', 'tikv', 'pd'] },
      { key: 'statefulset.kubernetes.io/pod-name', operator, values },
    ],
  };
}

test('a kill waits for its start, sends SIGKILL, and keeps the pod down', () => {
  const { yaml } = toChaosMesh({ faults: [planned('kill', 'tikv-1')] }, WHERE);
  const { kind, spec } = parse(yaml) as { kind: string; spec: { templates: object[] } };
  expect(kind).toBe('Workflow');
  expect(spec.templates.slice(1)).toMatchObject([
    { templateType: 'Serial', children: ['fault-1-wait', 'fault-1-kill', 'fault-1-stay-down'] },
    { templateType: 'Suspend', deadline: '5000ms' },
    {
      templateType: 'PodChaos',
      deadline: '2000ms',
      podChaos: { action: 'container-kill', containerNames: ['tikv'] },
    },
    {
      templateType: 'PodChaos',
      deadline: '58000ms',
      podChaos: { action: 'pod-failure', mode: 'all', selector: pods('In', 'basic-tikv-1') },
    },
  ]);
});

test('network, clock and disk faults become the matching experiments', () => {
  expect(templateOf(planned('partition', 'pd-0', { direction: 'in' }))).toMatchObject({
    networkChaos: {
      action: 'partition',
      direction: 'from',
      selector: pods('In', 'basic-pd-0'),
      target: { mode: 'all', selector: pods('NotIn', 'basic-pd-0') },
    },
  });
  const late = { latencyUs: 90_000, jitterUs: 500, correlation: 25 };
  expect(templateOf(planned('delay', 'tidb-0', late))).toMatchObject({
    networkChaos: { delay: { latency: '90ms', jitter: '0.5ms', correlation: '25' } },
  });
  expect(templateOf(planned('skew', 'tikv-0', { offsetUs: -2e6 }))).toMatchObject({
    timeChaos: { timeOffset: '-2000ms' },
  });
  expect(templateOf(planned('stall_disk', 'tikv-0'))).toMatchObject({
    ioChaos: { action: 'latency', volumePath: '/var/lib/tikv', delay: '60000ms', percent: 100 },
  });
});

test('a fault that Chaos Mesh cannot inject is named once, with the reason', () => {
  const faults = [planned('pause', 'pd-0'), planned('pause', 'pd-0'), planned('kill', 'pd-leader')];
  expect(reasonsFor(toChaosMesh({ faults }, WHERE).unsupported)).toEqual([
    'Chaos Mesh does not support pause pd-0: it cannot suspend a process: use kill',
    'Chaos Mesh does not support kill pd-leader: it cannot find the pd-leader: name a member, such as pd-0',
  ]);
});

test('adjacent kills of one pod are merged, and another plan has another name', () => {
  const again = { ...planned('kill', 'tikv-1'), atUs: 65e6, untilUs: 80e6 };
  const later = { ...again, atUs: 120e6, untilUs: 130e6 };
  const read = (faults: PlannedFault[]) =>
    parse(toChaosMesh({ faults }, WHERE).yaml) as {
      metadata: { name: string };
      spec: { templates: { name: string; deadline: string }[] };
    };
  const first = planned('kill', 'tikv-1');
  const { spec, metadata } = read([first, planned('kill', 'tikv-0'), again, later]);
  const kills = spec.templates.filter(({ name }) => name.endsWith('stay-down'));
  expect(kills.map(({ deadline }) => deadline)).toEqual(['73000ms', '58000ms', '8000ms']);
  expect(metadata.name).toMatch(/^wavetank-plan-[\da-f]{8}$/);
  expect(read([first]).metadata.name).not.toBe(metadata.name);
});

test('a kill that waits for an event is not merged with one that can be exported', () => {
  const kill = planned('kill', 'tikv-1');
  const faults = [{ ...kill, after: { event: 'split', nth: 1 } }, kill];
  expect(toChaosMesh({ faults }, WHERE).yaml).toBe(toChaosMesh({ faults: [kill] }, WHERE).yaml);
});

test('under Operator v2, which reverts a pod-failure, a kill is only a container-kill', () => {
  const { yaml } = toChaosMesh(
    { faults: [planned('kill', 'tikv-1')] },
    { ...WHERE, operator: 'v2' },
  );
  expect(yaml.match(/action: .*/g)).toEqual(['action: container-kill']);
  expect(yaml).toContain('key: pingcap.com/instance');
});

test('a long plan keeps its times, in small Workflows that start few branches at once', () => {
  const faults = Array.from({ length: 1500 }, (_, i) => ({
    ...planned('skew', 'tikv-0', { offsetUs: 1e6 }),
    atUs: i * 50e6,
    untilUs: i * 50e6 + 70e6,
  }));
  const workflows = templatesOf(faults);
  expect(workflows.length).toBeGreaterThan(1);
  for (const templates of workflows) expect(JSON.stringify(templates).length).toBeLessThan(2 ** 20);
  expect(workflows.flat().filter(({ children = [] }) => children.length > 8)).toEqual([]);
  expect(workflows.flatMap(timelineOf)).toEqual(
    faults.map(({ atUs, untilUs }) => ['TimeChaos', atUs / 1e6, untilUs / 1e6]),
  );
});

test.each([
  ['v1', [0, 100, 140, 200]],
  ['v2', [0, 100, 110, 200]],
] as const)('under Operator %s, a skew resumes after a kill of its server', (operator, times) => {
  const skew = { ...planned('skew', 'tikv-0', { offsetUs: 1e6 }), atUs: 0, untilUs: 200e6 };
  const kill = { ...planned('kill', 'tikv-0'), atUs: 100e6, untilUs: 130e6 };
  const timeline = templatesOf([skew, kill, planned('kill', 'tikv-1')], {
    ...WHERE,
    operator,
  }).flatMap(timelineOf);
  expect(timeline.flatMap(([kind, ...span]) => (kind === 'TimeChaos' ? span : []))).toEqual(times);
});

test('the container of the server is named', () => {
  expect(templateOf(planned('skew', 'tidb-0', { offsetUs: 1e6 }))).toMatchObject({
    timeChaos: { containerNames: ['tidb'] },
  });
});
