import { guardMethods } from '../../../rules/guard.ts';
import { say } from '../../../rules/message.ts';
import type { EtcdCommand, EtcdResult, EtcdState } from '../../pd/etcd-state.ts';
import type { RegionHeartbeat, RegionHeartbeatResponse } from '../../pd/heartbeat.ts';
import type { ObservedPd, PdResponseObserver } from '../../pd/observer.ts';
import type { PdReply, PdRequest, RegionRoute } from '../../pd/request.ts';
import { flawOfStep } from './operator-steps.ts';
import type { ResponseContext } from './response-context.ts';

/** Ranges of ids that are remembered. Adjacent ones count as one. */
const ID_RANGES_KEPT = 256;
/** Routes that cost as much to check as a small response. */
const ROUTES_PER_COST = 32;
/**
 * PD's `tso-save-interval`. The value is copied here, not imported, so that a wrong interval in the
 * simulated PD fails the check.
 */
const WINDOW_MS = 3000;

/** Checks PD's responses, and the transactions on etcd that they rest on. */
export class PdResponses implements PdResponseObserver {
  static {
    guardMethods(PdResponses, ({ context }, error) => context.rules.abort(error));
  }

  /** The last entry of etcd that any member has applied, and the ids that it has reserved. */
  private appliedIndex = 0;
  private reservedIds = 0;
  private savedMs = 0;
  private readonly idRanges: { readonly first: number; end: number }[] = [];
  /** The last id that a leader took for a region or a peer, or that preceded its election. */
  private lastPooledId = 0;

  constructor(
    private readonly context: ResponseContext,
    private readonly holdsLease: (node: number) => boolean,
  ) {}

  responded(request: PdRequest, reply: PdReply, view: ObservedPd): void {
    // Timestamps have rules of their own, and an id is valid once etcd has reserved it.
    if (reply.kind === 'not-leader' || reply.kind === 'error' || reply.kind === 'tso') return;
    if (reply.kind === 'id') {
      if (request.kind === 'alloc-id') this.checkIds(reply.first, request.count);
      return;
    }
    const { rules, activeNode, activeName } = this.context;
    rules.examined['pd.serving']++;
    if (!this.holdsLease(activeNode())) {
      const answered = say`${activeName()} answered a ${request.kind} request`;
      rules.fail('pd.serving', say`${answered} without holding the leader lease`, {
        expected: 'the request is rejected with "not leader"',
        observed: 'it was answered',
      });
    }
    if (reply.kind === 'regions') this.checkRoutes(request, reply.routes, view);
    else if (reply.kind === 'region') this.checkRoutes(request, [reply.route ?? []].flat(), view);
    else if (reply.kind === 'operator-steps' && request.kind === 'region-heartbeat') {
      for (const step of reply.steps) {
        const heartbeat = request.heartbeats.findLast(({ region }) => region.id === step.region);
        if (heartbeat !== undefined) this.checkStep(step, heartbeat, view.config.maxReplicas);
      }
    }
  }

  pushed(
    step: RegionHeartbeatResponse,
    known: RegionHeartbeat | undefined,
    replicas: number,
  ): void {
    const { version, confVer } = known?.region.epoch ?? {};
    // A heartbeat may have overtaken a step that was queued; the store then ignores the step.
    const isCurrent = step.epoch.version === version && step.epoch.confVer === confVer;
    if (known !== undefined && isCurrent) this.checkStep(step, known, replicas);
  }

  private checkStep(step: RegionHeartbeatResponse, known: RegionHeartbeat, replicas: number): void {
    const { rules, activeName } = this.context;
    rules.examined['pd.steps']++;
    const flaw = flawOfStep(step, known, replicas);
    if (flaw === undefined) return;
    const sent = say`${activeName()} sent region ${step.region} a ${step.kind} step`;
    rules.fail('pd.steps', say`${sent} that ${flaw}`, {
      expected: 'the operator is refused or cancelled',
      observed: `its step ${flaw}`,
      variant: step.kind,
      region: step.region,
    });
  }

  private checkRoutes(request: PdRequest, routes: readonly RegionRoute[], view: ObservedPd): void {
    const { rules, sampler, activeName } = this.context;
    const known = view.regions.all();
    if (!sampler.takes(request.kind, 1 + Math.floor(known.length / ROUTES_PER_COST))) {
      rules.skipped['pd.routes']++;
      return;
    }
    rules.examined['pd.routes']++;
    const limit = request.kind === 'scan-regions' ? request.limit : 1;
    const wanted = known.filter((route) => isRequested(route, request)).slice(0, limit);
    if (wanted.length === routes.length && wanted.every((one, at) => one === routes[at])) return;
    const [expected, observed] = [describeRoutes(wanted), describeRoutes(routes)];
    const answered = say`${activeName()} answered a ${request.kind} request with ${observed}`;
    rules.fail('pd.routes', say`${answered}, but knows ${expected}`, { expected, observed });
  }

  pooledId(id: number): void {
    const { rules, activeNode, activeName } = this.context;
    this.checkIds(id, 1);
    if (!this.holdsLease(activeNode())) return;
    const last = this.lastPooledId;
    this.lastPooledId = id;
    if (id > last) return;
    rules.fail(
      'pd.ids',
      say`${activeName()} allocated id ${id}, although ids up to ${last} were used up`,
      {
        expected: `an id above ${last}, from a window of this leadership`,
        observed: `id ${id}`,
      },
    );
  }

  private checkIds(first: number, count: number): void {
    const { rules, activeName } = this.context;
    const { idRanges, reservedIds } = this;
    const end = first + count;
    rules.examined['pd.ids']++;
    const isTaken = idRanges.some((other) => other.first < end && first < other.end);
    if (isTaken || end > reservedIds) {
      const flaw = isTaken ? 'had already been allocated' : 'etcd had not reserved';
      const ids = count === 1 ? `id ${first}` : `ids ${first} to ${end - 1}`;
      rules.fail('pd.ids', say`${activeName()} allocated ${ids}, which ${flaw}`, {
        expected: isTaken ? 'each id is allocated once' : `ids below ${reservedIds}`,
        observed: isTaken ? `allocated ${ids} again` : ids,
      });
    }
    const before = idRanges.findLast((other) => other.end === first);
    if (before !== undefined) before.end = end;
    else if (idRanges.push({ first, end }) > ID_RANGES_KEPT) idRanges.shift();
  }

  /** The physical time at which the saved window begins, ms. */
  get windowStartMs(): number {
    return this.savedMs - WINDOW_MS;
  }

  /** The next leader starts at the end of the window, and a jump ahead makes live locks expire. */
  savingWindow(endMs: number, clockMs: number): void {
    const { rules, activeName } = this.context;
    rules.examined['tso.window']++;
    const lastMs = Math.max(clockMs, this.savedMs + 1) + WINDOW_MS;
    if (endMs > clockMs && endMs <= lastMs) return;
    const observed = `a timestamp window that ends ${endMs - clockMs} ms after its clock`;
    const expected = `1 to ${lastMs - clockMs} ms`;
    const message = say`${activeName()} saved ${observed} (expected ${expected})`;
    rules.fail('tso.window', message, { expected, observed });
  }

  transacted(index: number, command: EtcdCommand, before: EtcdState, result: EtcdResult): void {
    if (index <= this.appliedIndex) return;
    const { rules } = this.context;
    this.appliedIndex = index;
    this.reservedIds = result.state.nextId;
    this.savedMs = result.state.savedMs;
    if (command.kind === 'campaign' && result.ok) this.lastPooledId = this.reservedIds - 1;
    rules.examined['pd.etcd']++;
    const flaw = this.flawOfTransaction(command, before, result);
    if (flaw === undefined) return;
    rules.fail('pd.etcd', say`a ${command.kind} transaction of PD on etcd ${flaw}`, {
      expected: 'the transaction is not made, or its condition fails',
      observed: `it ${flaw}`,
      variant: command.kind,
    });
  }

  private flawOfTransaction(command: EtcdCommand, before: EtcdState, { state, ok }: EtcdResult) {
    if (state.savedMs < before.savedMs) {
      return `lowered the saved timestamp window from ${before.savedMs} to ${state.savedMs} ms`;
    }
    if (state.nextId < before.nextId) return 'lowered the bound of the reserved ids';
    const { leader } = before;
    if (leader !== undefined && state.leader !== leader && this.holdsLease(leader)) {
      return 'took the leader key from a member whose lease had not expired';
    }
    if (!ok || command.kind === 'revoke' || command.kind === 'allocate-ids') return undefined;
    if (command.kind === 'campaign') {
      return leader === undefined ? undefined : 'succeeded although the leader key was taken';
    }
    if (command.member !== leader) return 'succeeded for a member without the leader key';
    const isLost = command.kind === 'save-timestamp' && state.savedMs < command.savedMs;
    return isLost ? 'succeeded without saving the window' : undefined;
  }
}

function isRequested({ region }: RegionRoute, request: PdRequest): boolean {
  const { id, startKey, endKey } = region;
  const endsAfter = (key: string): boolean => endKey === '' || endKey > key;
  if (request.kind === 'get-region') return startKey <= request.key && endsAfter(request.key);
  if (request.kind !== 'scan-regions') return 'id' in request && request.id === id;
  return endsAfter(request.startKey) && (request.endKey === '' || startKey < request.endKey);
}

function describeRoutes(routes: readonly RegionRoute[]): string {
  const ids = routes.map(({ region }) => region.id);
  return ids.length === 0 ? 'no region' : `the regions [${ids.join(', ')}]`;
}
