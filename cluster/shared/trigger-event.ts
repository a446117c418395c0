/** An event that a fault can wait for. */
export type TriggerEvent =
  | 'leader'
  | 'split'
  | 'merge'
  | 'members'
  | 'lock'
  | 'prewrite'
  | 'commit'
  | 'pd-leader';
