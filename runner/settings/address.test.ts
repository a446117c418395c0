import { expect, test } from 'vitest';
import { parseAddress, parseClusterAddress } from './address.ts';

test('an address names an account, servers, a database and how the connection is encrypted', () => {
  expect(parseAddress('mysql://root@127.0.0.1')).toEqual({
    user: 'root',
    servers: [{ host: '127.0.0.1', port: 4000 }],
    tls: 'off',
  });
  const full = 'mysql://a%40b@db-1.example:3306,[::1]:3307/bank?tls=verify&ca=ca.pem';
  expect(parseAddress(full)).toEqual({
    user: 'a@b',
    servers: [
      { host: 'db-1.example', port: 3306 },
      { host: '::1', port: 3307 },
    ],
    database: 'bank',
    tls: 'verify',
    ca: 'ca.pem',
  });
});

test.each([
  ['mysql://127.0.0.1:4000', /expected mysql:\/\/user@host:port/],
  ['mysql://root:secret@h', /other users can see a password/],
  ['mysql://a%@h', /write it as %25/],
  ['mysql://root@h:70000', /expected a host and its port, such as 127\.0\.0\.1:4000, got h:70000/],
  ['mysql://root@h/a`b', /"a`b" is not a valid database name/],
  ['mysql://root@h/a?ssl=1', /unknown parameter "ssl", expected tls or ca/],
  ['mysql://root@h/a?tls=maybe', /expected tls=off, tls=on or tls=verify, got tls=maybe/],
])('%s is refused, and no password is repeated', (text, message) => {
  expect(() => parseAddress(text)).toThrow(message);
  expect(() => parseAddress(text)).not.toThrow(/secret/);
});

test('a cluster on Kubernetes is named by its namespace, and reached as root by default', () => {
  const place = { namespace: 'tidb', cluster: 'basic', tls: 'off' };
  expect(parseClusterAddress('kubernetes:tidb/basic')).toEqual({ ...place, user: 'root' });
  expect(parseClusterAddress('kubernetes:me@tidb/basic/mine?tls=on')).toEqual({
    ...place,
    user: 'me',
    database: 'mine',
    tls: 'on',
  });
  expect(() => parseClusterAddress('kubernetes:basic')).toThrow('user@namespace/cluster');
  expect(() => parseClusterAddress('kubernetes:me:secret@tidb/basic')).toThrow(
    'can see a password',
  );
});

test.each([
  ['"mysql://app@db:4000/shop"', 'mysql://app@db:4000/shop'],
  ['mysql://app:@db:4000/shop', 'mysql://app@db:4000/shop'],
  ['mysql2://app@db/shop', 'mysql://app@db:3306/shop'],
  ['mysql+pymysql://app@db:4000/shop?charset=utf8mb4', 'mysql://app@db:4000/shop'],
  ['mysql+pymysql://app@db:4000/shop?ssl_ca=a@b.pem', 'mysql://app@db:4000/shop?ca=a@b.pem'],
  ['jdbc:mysql://db:4000/shop?user=app&useSSL=false&password=', 'mysql://app@db:4000/shop'],
  ['jdbc:mysql://db:4000?user=app&sslMode=VERIFY_IDENTITY', 'mysql://app@db:4000?tls=verify'],
  ['app:@tcp(db:4000)/shop?parseTime=true&tls=true', 'mysql://app@db:4000/shop?tls=verify'],
  ['app@tcp([::1]:4000)/?tls=skip-verify', 'mysql://app@[::1]:4000?tls=on'],
])('%s is the same as %s', (text, own) => {
  expect(parseAddress(text)).toEqual(parseAddress(own));
});

test.each([
  ['jdbc:mysql://db:4000/shop', 'names no user'],
  ['jdbc:mysql://db/shop?user=app&sslMode=PREFERRED', 'sslMode has no equivalent'],
  ['app@tcp(db:4000)/shop?tls=custom', 'tls has no equivalent'],
  ['app@tcp(db:4000)/shop?autocommit=0', 'autocommit has no equivalent'],
  ['jdbc:mysql://a:4000,b:4000/shop?user=app', 'expected mysql://'],
])('%s is ambiguous, and is refused', (text, message) => {
  expect(() => parseAddress(text)).toThrow(message);
});
