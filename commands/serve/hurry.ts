import { SECOND_US } from '../../runner/settings/duration.ts';

/** Default of `--hurry`: the virtual time that a request may fast-forward. */
export const HURRY_US = SECOND_US;
