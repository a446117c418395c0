/** How a started server is asked whether it is healthy. */

import { localOptions } from '../../../runner/mysql-client/open-session.ts';
import type { ClientLink } from '../connect/client-link.ts';
import { HTTP_ENDPOINTS } from '../connect/components.ts';
import { httpCheck, PATIENT_MS, portCheck, sqlCheck } from '../connect/health-checks.ts';
import type { HealthCheck } from '../connect/health-probe.ts';
import { LOOPBACK } from './reserve-ports.ts';
import type { ServerSetup } from './server-setup.ts';

/** A server without a quorum still responds to statements that read no table. */
export const NEEDS_TABLE = 'SELECT 1 FROM mysql.db LIMIT 1';

export interface HealthEndpoint {
  readonly port: number;
  readonly path: string;
}

/** Its HTTP endpoint, if it is part of a TiDB cluster and its file names that port. */
export function httpEndpointOf({ component, values }: ServerSetup): HealthEndpoint | undefined {
  const endpoint = HTTP_ENDPOINTS[component];
  const port = endpoint && values.get(endpoint.port);
  return endpoint && port ? { port: Number(port), path: endpoint.path } : undefined;
}

/** @param link a statement takes the same way as those of the clients */
export function healthCheckOf(setup: ServerSetup, link: ClientLink): HealthCheck {
  const { component, port, login } = setup;
  const http = httpEndpointOf(setup);
  if (login === undefined) {
    const endpoint = { host: LOOPBACK, port: http?.port ?? port };
    return http ? httpCheck(endpoint, http.path) : portCheck(endpoint);
  }
  const options = (timeoutMs?: number) => () => ({
    ...localOptions(port, login.user, timeoutMs),
    password: login.password,
    stream: () => link.open(),
  });
  // TiDB holds no data, so a table would only show whether its stores are slow.
  return component === 'tidb'
    ? sqlCheck(options(PATIENT_MS), 'SELECT 1')
    : sqlCheck(options(), NEEDS_TABLE);
}
