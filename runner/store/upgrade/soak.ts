/** The migrations of `soak.json`. */

interface RecordOfFormat1 {
  readonly plan: { readonly swarm: { readonly draws?: number } };
}

/** Format 1 called the version of the generator `draws`. */
export function soakRecordToFormat2(record: RecordOfFormat1): object {
  const { draws, ...swarm } = record.plan.swarm;
  const version = draws === undefined ? {} : { generatorVersion: draws };
  return { ...record, plan: { ...record.plan, swarm: { ...swarm, ...version } } };
}
