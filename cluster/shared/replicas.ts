/** Default of `max-replicas`: replicas per region, if the cluster has that many stores. */
export const MAX_REPLICAS = 3;
