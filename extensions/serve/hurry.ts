import { SECOND_US } from '../../base/time-units.ts';

/** Default of `--hurry`: the virtual time that a request may fast-forward. */
export const HURRY_US = SECOND_US;
