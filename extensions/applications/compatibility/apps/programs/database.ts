export const { DATABASE_URL = '' } = process.env;

const { hostname, port, username, pathname } = new URL(DATABASE_URL);

/** For packages that take no URL. */
export const CONNECTION = {
  host: hostname,
  port: Number(port),
  user: username,
  database: pathname.slice(1),
} as const;
