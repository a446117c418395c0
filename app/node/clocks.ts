import type { Patches } from './patches.ts';
import { activeScope } from './scope.ts';

/** One replacement for each `Date`, because packages compare types with the one they first saw. */
const simulatedDates = new WeakMap<DateConstructor, DateConstructor>();

/** Makes the wall clock and the monotonic clocks of simulated processes follow virtual time. */
export function interceptClocks(patches: Patches): void {
  const date = simulatedDates.get(Date) ?? simulatedDate(Date);
  simulatedDates.set(Date, date).set(date, date);
  patches.intercept(Date, 'now', ({ scope }) => scope.process.wallMs());
  patches.set(Date.prototype, 'constructor', date);
  patches.set(globalThis, 'Date', date);
  patches.intercept(performance, 'now', ({ scope }) => scope.process.monotonicUs() / 1000);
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
