import { counted } from '../../../../base/counted.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { type FaultName, parametersOf } from '../../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import type { ClientLink } from '../../connect/client-link.ts';
import { type Delay, NO_DELAY } from '../../connect/ordered-delivery.ts';
import { RetriedRequest } from '../pd/retried-request.ts';
import type { LinkAction, ServerLink } from './proxy.ts';
import type { ServerNetwork } from './server-network.ts';

const LINK_FAULTS = ['partition', 'bridge', 'clog', 'delay', 'reset'] as const;

export function isLinkFault(fault: FaultName): fault is (typeof LINK_FAULTS)[number] {
  return LINK_FAULTS.some((name) => name === fault);
}

export interface LinkSite {
  readonly network: ServerNetwork;
  readonly servers: readonly { readonly name: string; readonly link: ClientLink }[];
  /** Resolves to the cluster's reaction to the loss of a server, and rejects if it shows none. */
  reactionTo(server: string): Promise<string>;
}

const EFFECTS: Readonly<Record<LinkAction['kind'], readonly [verb: string, noun: string]>> = {
  hold: ['held back', 'segment'],
  delay: ['delayed', 'segment'],
  reset: ['reset', 'connection'],
};

const BYPASSED = 'its servers connect past the proxy: make each advertise {host}';

/** A partition counts only if the cluster reacts to it; the others, if they met traffic. */
export function armLinkFault(planned: PlannedFault, site: LinkSite): ArmedFault {
  const { fault, target, parameters } = planned;
  const names = site.servers.map(({ name }) => name);
  const action = actionOf(planned);
  const rule = site.network.rule(linksOf(planned, names), action);
  const isPartition = fault === 'partition' || fault === 'bridge';
  const reachesClients = (fault === 'clog' || fault === 'delay') && !('from' in parameters);
  const clients = site.servers.find(({ name }) => reachesClients && name === target)?.link;
  let sign = '';
  const confirmation = new RetriedRequest(async () => {
    const suspects = fault === 'bridge' ? names : target.split(',');
    sign = await Promise.any(suspects.map((name) => site.reactionTo(name)));
  });
  const reaction = (): string => {
    const abandoned = rule.count('abandoned');
    return sign || (abandoned > 0 ? `the servers gave up ${counted(abandoned, 'connection')}` : '');
  };
  const lateArrivals = (): string => {
    const late = rule.count('late');
    return late > 0 ? `delivered ${counted(late, 'segment')} late` : '';
  };
  let wasImposed = false;
  const isImposed = (): boolean => {
    wasImposed ||= rule.count('imposed') > 0;
    return rule.count('imposed') > 0;
  };
  const [verb, noun] = EFFECTS[action.kind];
  return {
    hit: target,
    inject(): undefined {
      rule.impose();
      if (isPartition) void confirmation.start();
      if (clients && action.kind === 'delay') clients.delay = action;
      else clients?.hold();
    },
    heal() {
      // A brief fault may end before the proxy has received it.
      if (wasImposed) rule.lift();
      confirmation.cancel();
      if (action.kind === 'hold') clients?.release();
      else if (clients?.delay === action) clients.delay = NO_DELAY;
    },
    isActive: () => isImposed() && rule.count('bypasses') === 0,
    isOver: () => !isImposed() && wasImposed,
    trouble: () => (rule.count('bypasses') > 0 ? BYPASSED : ''),
    effect: () =>
      [`${verb} ${counted(rule.count('segments'), noun)}`, lateArrivals(), reaction()]
        .filter(Boolean)
        .join('; '),
    whyIdle() {
      if (rule.count('segments') === 0) return 'it met no traffic';
      return isPartition && !reaction()
        ? 'the partition ended before the cluster reacted'
        : undefined;
    },
  };
}

export function delayOf(planned: PlannedFault): Delay {
  const { latencyUs, jitterUs, correlation } = parametersOf(planned);
  return {
    latencyMs: Number(latencyUs) / 1000,
    jitterMs: Number(jitterUs) / 1000,
    correlation: Number(correlation) / 100,
  };
}

function actionOf(planned: PlannedFault): LinkAction {
  const { percent } = planned.parameters;
  if (planned.fault === 'reset') return { kind: 'reset', percent: Number(percent) };
  return planned.fault === 'delay' ? { kind: 'delay', ...delayOf(planned) } : { kind: 'hold' };
}

/** The links between servers that a fault acts on, as `FAULT_KINDS` describes them. */
export function linksOf(planned: PlannedFault, all: readonly string[]): ServerLink[] {
  const { fault, target } = planned;
  const { from, side, direction } = parametersOf(planned);
  const near = String(side ?? target)
    .split(',')
    .filter((name) => side === undefined || name !== target);
  const far = (from === undefined ? all : String(from).split(',')).filter(
    (name) => name !== target && !near.includes(name),
  );
  const outward = near.flatMap((one) => far.map((other): ServerLink => [one, other]));
  const inward = outward.map(([one, other]): ServerLink => [other, one]);
  const isOnSender = (fault === 'delay' || fault === 'reset') && from === undefined;
  if (isOnSender || direction === 'out') return outward;
  return direction === 'in' ? inward : [...outward, ...inward];
}
