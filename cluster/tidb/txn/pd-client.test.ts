import { expect, test } from 'vitest';
import type { PdReply, PdRequest } from '../../pd/request.ts';
import { type Process, SimWorld } from '../../sim/index.ts';
import { PdClient } from './pd-client.ts';

const SECOND = 1_000_000;
const MEMBERS = [1, 2, 3];

/** Three scripted PD members and a client; `requests` records each request with its member. */
class ScriptedPd {
  readonly world = new SimWorld('1', { minUs: 80, tailUs: 20 });
  readonly requests: [member: number, request: PdRequest][] = [];
  readonly log: string[] = [];
  readonly client: PdClient;
  readonly process: Process;
  /** The member that serves requests; the others redirect to it. */
  leader: number | undefined = 1;
  ts = 1000;

  constructor() {
    for (const member of MEMBERS) this.startMember(member);
    this.process = this.world.start(9, 'tidb-0');
    this.client = new PdClient(this.process, MEMBERS, (_level, _source, message, fields = []) => {
      const error = fields.find(([name]) => name === 'error');
      this.log.push(error === undefined ? message : `${message}: ${error[1]}`);
    });
  }

  startMember(member: number): void {
    this.world.start(member, `pd-${member}`).handle({
      onCall: (call) => {
        const request = call.request as PdRequest;
        this.requests.push([member, request]);
        call.respond(this.reply(member, request), 0);
      },
    });
  }

  /** Requests a timestamp; the returned object is filled in later. */
  requestTs(): { ts?: number; error?: unknown } {
    const outcome: { ts?: number; error?: unknown } = {};
    this.process.spawn(this.client.timestamp(), (error, ts) => {
      if (error === undefined) outcome.ts = ts as number;
      else outcome.error = error;
    });
    return outcome;
  }

  pass(us: number): void {
    this.world.scheduler.runUntil(this.world.nowUs + us);
  }

  private reply(member: number, request: PdRequest): PdReply {
    if (member !== this.leader) return { kind: 'not-leader', leader: this.leader };
    if (request.kind !== 'tso') return { kind: 'ok' };
    this.ts += request.count;
    return { kind: 'tso', ts: this.ts };
  }
}

test('callers that arrive while a request is in flight share the next one, in order', () => {
  const pd = new ScriptedPd();
  const early = [pd.requestTs(), pd.requestTs()];
  pd.pass(50);
  const late = [pd.requestTs(), pd.requestTs(), pd.requestTs()];
  pd.pass(2000);
  expect(early.map(({ ts }) => ts)).toEqual([1001, 1002]);
  expect(late.map(({ ts }) => ts)).toEqual([1003, 1004, 1005]);
  expect(pd.requests.map(([, request]) => request)).toEqual([
    { kind: 'tso', count: 2 },
    { kind: 'tso', count: 3 },
  ]);
});

test('a waiter costs no event of its own', () => {
  const few = new ScriptedPd();
  few.requestTs();
  few.pass(2000);
  const many = new ScriptedPd();
  for (let i = 0; i < 500; i++) many.requestTs();
  many.pass(2000);
  expect(many.world.scheduler.trace.events).toBe(few.world.scheduler.trace.events);
});

test('a follower redirects the client to the leader', () => {
  const pd = new ScriptedPd();
  pd.leader = 3;
  const outcome = pd.requestTs();
  pd.pass(2 * SECOND);
  expect(outcome.ts).toBe(1001);
  expect(pd.requests.map(([member]) => member)).toEqual([1, 3]);
});

test('after the leader dies, the client tries one member per second', () => {
  const pd = new ScriptedPd();
  pd.leader = 2;
  pd.world.kill(1);
  const outcome = pd.requestTs();
  pd.pass(0.5 * SECOND);
  expect(outcome.ts).toBeUndefined();
  pd.pass(SECOND);
  expect(outcome.ts).toBe(1001);
});

test("an outage is logged with the PD client's messages and ends in 9001", () => {
  const pd = new ScriptedPd();
  for (const member of MEMBERS) pd.world.kill(member);
  const outcome = pd.requestTs();
  pd.pass(30 * SECOND);
  expect(outcome).toEqual({});
  pd.pass(90 * SECOND);
  expect(outcome.error).toMatchObject({ code: 9001, message: 'PD server timeout' });
  expect([...new Set(pd.log)]).toEqual([
    expect.stringMatching(
      /^\[pd\] update connection contexts failed: rpc error: code = Unavailable/,
    ),
    '[pd] tso stream is not ready',
    '[pd] create tso stream error: ' +
      '[PD:client:ErrClientCreateTSOStream]create TSO stream failed, retry timeout',
  ]);
});

test('an outage of ten seconds is survived', () => {
  const pd = new ScriptedPd();
  pd.leader = undefined;
  const outcome = pd.requestTs();
  pd.pass(10 * SECOND);
  expect(outcome).toEqual({});
  pd.leader = 2;
  pd.pass(10 * SECOND);
  expect(outcome.ts).toBe(1001);
});

test('a timestamp that goes back ends the run', () => {
  const pd = new ScriptedPd();
  pd.requestTs();
  pd.pass(2000);
  pd.ts = 1000;
  pd.requestTs();
  expect(() => pd.pass(2000)).toThrow('timestamp fallback');
});

test('requests other than timestamps find the leader too, or end in 9001', () => {
  const pd = new ScriptedPd();
  pd.leader = 2;
  let error: unknown;
  const request = pd.client.request({ kind: 'region-heartbeat', heartbeats: [] }, 'ok');
  pd.process.spawn(request, (thrown) => {
    error = thrown ?? 'done';
  });
  pd.pass(2 * SECOND);
  expect(error).toBe('done');
  pd.leader = undefined;
  pd.process.spawn(pd.client.request({ kind: 'alloc-id', count: 1 }, 'id'), (thrown) => {
    error = thrown;
  });
  pd.pass(60 * SECOND);
  expect(error).toMatchObject({ code: 9001 });
});

test('parallel requests that fail on one member all try the next', () => {
  const pd = new ScriptedPd();
  pd.world.kill(1);
  pd.leader = 2;
  for (const _ of MEMBERS) pd.process.spawn(pd.client.request({ kind: 'load-safe-point' }, 'ok'));
  pd.pass(SECOND / 2 + 1000);
  expect(pd.requests.map(([member]) => member)).toEqual([2, 2, 2]);
});
