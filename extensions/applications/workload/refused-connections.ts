/**
 * A service rarely says that it fails because the simulation has refused one of its connections.
 */
import type { Observations } from './observations.ts';

type Refusals = Pick<Observations, 'refusals'>;

/** By its port, its host or the package that connects. */
const REDIS = /:2?63(?:79|80)\b|redis|valkey/i;
const CONNECTION = /^a connection to ([^\s,]+)/;
const CONNECTIONS_SHOWN = 3;

function connectionsIn({ refusals }: Refusals): string[] {
  return [...refusals].filter((text) => CONNECTION.test(text));
}

export function hasRefusedRedis(observations: Refusals): boolean {
  return connectionsIn(observations).some((text) => REDIS.test(text));
}

/** Whether the text of an error is about a refused connection. */
export function isAboutRefusal(error: string, observations: Refusals): boolean {
  const addresses = connectionsIn(observations).map((text) => CONNECTION.exec(text)?.[1]);
  const isNamed = addresses.some((address) => error.includes(`${address} (`));
  return isNamed || (REDIS.test(error) && hasRefusedRedis(observations));
}

/** Adds the refused connections and their remedy to the first line of a failure. */
export function withRefusedConnections(failure: string, observations: Refusals): string {
  const connections = connectionsIn(observations);
  if (connections.length === 0) return failure;
  const redis = connections.find((text) => REDIS.test(text));
  if (redis !== undefined) {
    return `Redis is not simulated: configure the service without it, or with a store in memory (refused ${redis}); ${failure}`;
  }
  const refused = connections.slice(0, CONNECTIONS_SHOWN).join(', and ');
  const remedy = 'add an HTTP service to "stubs", and configure the service without any other';
  return failure.replace(/$/m, () => `; Wavetank refused ${refused}: ${remedy}`);
}
