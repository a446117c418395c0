/**
 * Features that this server announces in the handshake. Not: TLS, compression, LOCAL INFILE and
 * query attributes. Source: MySQL's capability flags.
 */
export const CAPABILITY = {
  longPassword: 1 << 0,
  foundRows: 1 << 1,
  longFlag: 1 << 2,
  connectWithDatabase: 1 << 3,
  protocol41: 1 << 9,
  interactive: 1 << 10,
  transactions: 1 << 13,
  secureConnection: 1 << 15,
  multiStatements: 1 << 16,
  multiResults: 1 << 17,
  preparedMultiResults: 1 << 18,
  pluginAuth: 1 << 19,
  connectAttributes: 1 << 20,
  lenencAuthData: 1 << 21,
  deprecateEof: 1 << 24,
} as const;

export const SERVER_CAPABILITIES = Object.values(CAPABILITY).reduce((all, flag) => all | flag);

/** Announced only with `WireOptions.claimsTls`. */
export const TLS_CAPABILITY = 1 << 11;

/** Flags that travel with OK and EOF. Source: MySQL's `SERVER_STATUS_…`. */
export const STATUS = {
  inTransaction: 1 << 0,
  autocommit: 1 << 1,
  moreResults: 1 << 3,
} as const;
