export type * from '../../rules/evidence.ts';
