/** The host name of the simulated cluster. No name server resolves the domain `invalid`. */
export const DATABASE_HOST = 'tidb.wavetank.invalid';

/** The address of the simulated cluster. During a run it is also `process.env.DATABASE_URL`. */
export const DATABASE_URL: string = `mysql://root@${DATABASE_HOST}:4000/test`;
