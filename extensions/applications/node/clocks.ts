import { VIRTUAL_EPOCH_US } from '../../../cluster/shared/calendar.ts';
import type { Callback, InterceptedCall, Patches, Realm } from './patches.ts';
import { activeScope } from './scope.ts';

/** One replacement for each `Date`, because packages compare types with the one they first saw. */
const simulatedDates = new WeakMap<DateConstructor, DateConstructor>();

/** Makes the wall clock of simulated processes follow virtual time. */
export function interceptDate(patches: Patches, realm: Realm): void {
  const { Date: real, Intl: intl } = realm;
  const date = simulatedDates.get(real) ?? simulatedDate(real);
  simulatedDates.set(real, date).set(date, date);
  patches.intercept(real, 'now', ({ scope }) => scope.process.wallMs());
  patches.set(real.prototype, 'constructor', date);
  patches.set(realm, 'Date', date);
  const { prototype } = intl.DateTimeFormat;
  patches.intercept(prototype, 'formatToParts', ({ scope, args, real }) =>
    real([args[0] ?? scope.process.wallMs()]),
  );
  patches.interceptValue(prototype, 'format', (_, format) => {
    return (time: unknown = activeScope()?.process.wallMs()) => (format as Callback)(time);
  });
}

/** Makes the monotonic clocks of simulated processes follow virtual time. */
export function interceptClocks(patches: Patches): void {
  const nowMs = ({ scope }: InterceptedCall): number => scope.process.monotonicUs() / 1000;
  patches.intercept(performance, 'now', nowMs);
  patches.interceptValue(
    Object.getPrototypeOf(performance),
    'timeOrigin',
    () => VIRTUAL_EPOCH_US / 1000,
  );
  patches.intercept(performance, 'mark', (call) => {
    const [name, options] = call.args;
    return call.real([name, { startTime: nowMs(call), ...Object(options) }]);
  });
  patches.intercept(performance, 'measure', (call) => {
    const [name, from, endMark] = call.args;
    const options = typeof from === 'string' ? { start: from } : Object(from);
    const hasEnd = endMark !== undefined || 'end' in options || 'duration' in options;
    return hasEnd ? call.real() : call.real([name, { ...options, end: nowMs(call) }]);
  });
  patches.intercept(process, 'uptime', ({ scope }) => scope.process.uptimeUs() / 1e6);
  patches.intercept(process.hrtime, 'bigint', ({ scope }) => {
    return BigInt(scope.process.monotonicUs()) * 1000n;
  });
  patches.intercept(process, 'hrtime', ({ scope, args }) => {
    const [seconds = 0, nanoseconds = 0] = (args[0] ?? []) as number[];
    const elapsedNs = scope.process.monotonicUs() * 1000 - seconds * 1e9 - nanoseconds;
    return [Math.floor(elapsedNs / 1e9), elapsedNs % 1e9];
  });
}

function simulatedDate(real: DateConstructor): DateConstructor {
  const now = (): number[] => {
    const scope = activeScope();
    return scope === undefined ? [] : [scope.process.wallMs()];
  };
  return new Proxy(real, {
    construct: (_, args, type) => Reflect.construct(real, args.length > 0 ? args : now(), type),
    apply: () => String(Reflect.construct(real, now())),
  });
}
