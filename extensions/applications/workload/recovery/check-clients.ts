/** Reports the requests that hang, or that still fail long after the heal. */
import { SECOND_US } from '../../../../base/time-units.ts';
import type { Machine } from '../../runtime/machine.ts';
import type { AppClient } from '../client.ts';
import { hung, notRecovered } from '../client-violations.ts';
import type { Instance } from '../instance.ts';
import type { Observations } from '../observations.ts';
import { hasRefusedRedis, withRefusedConnections } from '../refused-connections.ts';
import type { LastingFailure, Recovery } from './recovery.ts';

/** A client that keeps failing may be in the middle of an attempt, but not for this long. */
const HUNG_US = 150 * SECOND_US;

/** Returns whether all have recovered. */
export function checkClients<App>(
  clients: readonly AppClient<App>[],
  recovery: Recovery,
  machine: Machine,
  observations: Observations,
): boolean {
  const nowUs = machine.cluster.nowUs();
  const sinceOf = ({ pending }: AppClient<App>): number => pending?.invokedAtUs ?? nowUs;
  const waiting = clients.filter((client) => nowUs - sinceOf(client) > HUNG_US);
  const [oldest] = waiting.sort((a, b) => sinceOf(a) - sinceOf(b));
  if (oldest?.pending) {
    const { f } = oldest.pending;
    if (recovery.hasWorked(f) || !hasRefusedRedis(observations)) {
      observations.violated('answers', hung(oldest, oldest.pending, machine));
    } else
      observations.inconclusive(
        'answers',
        withRefusedConnections(`no "${f}" ever returned`, observations),
      );
  }
  const report = (instance: Instance<App>, failure: LastingFailure | undefined): void => {
    const statements = instance.process ? observations.statementsOf(instance.process) : [];
    observations.violated(
      'recovers',
      notRecovered(instance, failure, statements, [recovery.healedUs, nowUs]),
    );
  };
  const failures = recovery.lastingFailures(nowUs);
  for (const failure of failures.filter(({ attempt }) => recovery.hasWorked(attempt.f))) {
    const client = clients.find(
      ({ instance }) => instance.name === failure.attempt.activity.instance,
    );
    if (client !== undefined) report(client.instance, failure);
  }
  const stuck = clients.find((client) => !client.hasRecovered && !waiting.includes(client));
  const inconclusive = (text: string): void =>
    observations.inconclusive('recovers', withRefusedConnections(text, observations));
  if (stuck !== undefined) {
    const { instance, failure: attempt, attempts: count } = stuck;
    if (observations.history.some(({ outcome }) => outcome !== 'info')) {
      report(
        instance,
        attempt && count > 0 ? { attempt, count, reason: attempt.error } : undefined,
      );
    } else inconclusive(`no request ever succeeded: ${attempt?.error}`);
  }
  const [never] = failures;
  if (never !== undefined) inconclusive(`no "${never.attempt.f}" ever succeeded: ${never.reason}`);
  return (oldest ?? stuck ?? never) === undefined;
}
