import {
  mergeOperators,
  movePeerOperator,
  type OperatorRefusal,
  operatorAlong,
  transferLeaderOperator,
} from './operators/create-operator.ts';
import { OperatorKind, Priority, type RegionOperator } from './operators/operator.ts';
import { splitRegion } from './operators/steps.ts';
import type { ScheduleContext } from './schedule-context.ts';

/** An administrator's operations on regions (`pd-ctl operator add …`). Stores are node ids. */
export type AdminRequest =
  | { readonly kind: 'transfer-leader'; readonly region: number; readonly store: number }
  | {
      readonly kind: 'move-peer';
      readonly region: number;
      readonly from: number;
      readonly to: number;
    }
  | { readonly kind: 'merge-region'; readonly region: number; readonly target: number }
  | { readonly kind: 'split-region'; readonly region: number };

/**
 * The operators for an administrator's request, or why there are none. Source: PD
 * `server/handler.go`.
 */
export function adminOperators(
  context: ScheduleContext,
  request: AdminRequest,
): RegionOperator | readonly RegionOperator[] | OperatorRefusal {
  const region = context.cluster.region(request.region);
  if (region === undefined) return `no region ${request.region}`;
  const description = `admin-${request.kind}`;
  const purpose = { description, kind: OperatorKind.admin, priority: Priority.urgent };
  switch (request.kind) {
    case 'transfer-leader':
      return transferLeaderOperator(context, purpose, region, request.store);
    case 'move-peer':
      return movePeerOperator(context, purpose, region, request.from, request.to);
    case 'split-region':
      return operatorAlong(context, purpose, region, [splitRegion(region.region)]);
    case 'merge-region': {
      const target = context.cluster.region(request.target);
      if (target === undefined) return `no region ${request.target}`;
      if (!context.cluster.neighbours(region).includes(target))
        return 'the regions are not adjacent';
      return mergeOperators(context, purpose, region, target);
    }
  }
}
