/** gRPC's health check: the only request to a store that is not addressed to a region. */
export const HEALTH_CHECK = { kind: 'health-check' } as const;
