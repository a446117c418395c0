import { expect, test } from 'vitest';
import { parseScripts } from './parse-script.ts';

const SECRET = 'hunter2x';

function saved(name: string, text: string): string {
  return JSON.stringify(
    parseScripts([{ name, text: text.replaceAll('§', SECRET), database: 'd' }]),
  );
}

test.each([
  "CREATE USER a IDENTIFIED BY '§';",
  "alter user a identified with mysql_native_password as '§';",
  'GRANT ALL ON *.* TO a IDENTIFIED BY "§";',
  "SET PASSWORD FOR a = '§';",
  "SET PASSWORD = PASSWORD('§');",
  "UPDATE mysql.user SET authentication_string = '§';",
  "CHANGE MASTER TO MASTER_PASSWORD = '§';",
  "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = '§';",
  "BACKUP DATABASE * TO 's3://b/p?access-key=a&secret-access-key=§';",
  "RESTORE DATABASE * FROM 's3://b/p?secret-access-key=§';",
  "IMPORT INTO t FROM 's3://b/p?secret-access-key=§';",
  "SET GLOBAL tidb_cloud_storage_uri = 's3://b/p?secret-access-key=§';",
  "/*!50706 CREATE USER a IDENTIFIED BY '§' */;",
  "/*M!100100 CREATE USER a IDENTIFIED BY '§' */;",
  '-- the password is §\nSELECT 1 /* § */ # §\n;',
  'CREATE TABLE t (a INT /*T![clustered_index] /* § */ */ /*!50100 -- §\n*/);',
  "PREPARE s FROM 'CREATE USER a IDENTIFIED BY ''§''';",
  "PREPARE s FROM 'SELECT PASSWORD(''§'')';",
  "PREPARE s FROM 'SELECT 1 /* § */';",
  "SET @s = 'CREATE USER a IDENTIFIED BY \\'§\\''; PREPARE s FROM @s;",
  "SET @a = '§'; SET @b = @a; SET @s = CONCAT('ALTER USER a IDENTIFIED BY ''', @b, '''');",
  "SET @a = '§'; SET @s = CONCAT('ALTER USER a IDENTIFIED BY ', QUOTE(@a));",
  "SELECT '§' INTO @a; SET PASSWORD = @a;",
  "SET @a = '§'; PREPARE s FROM 'CREATE USER a IDENTIFIED BY ?'; EXECUTE s USING @a;",
  "SET @db_password := '§';",
  "SELECT * FROM users WHERE password <> '§' AND pwd IN ('a', '§');",
  "SELECT PASSWORD('§'), AES_ENCRYPT(a, '§') FROM t;",
  "CREATE TABLE t (a INT) ENGINE=FEDERATED CONNECTION='mysql://a:§@db/d/t';",
  "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (PASSWORD '§');",
  "INSERT INTO users (name, password) VALUES ('a', '§'), ('b', SHA2('§', 256));",
  "CREATE TABLE u (id INT, `user_pass` VARCHAR(64)); INSERT INTO u VALUES (1, '§');",
  "UPDATE users SET password_hash = MD5('§') WHERE api_key = '§';",
  'INSERT INTO jobs VALUES (\'mysqldump -uroot -p§ shop\'), (\'{"password": "§"}\');',
  'mysql -uroot -p§ shop < dump.sql\nSELECT 1;',
  '$ mysql --user=root --password=§\nmysql> SELECT 1;',
  'SELECT 1\nmysql -u root -p§\n;',
  'SELECT 1; mysql -p§',
  'export MYSQL_PWD=§\nSELECT 1;',
  'system mysql -p§\n\\! mysql -p§\n§;',
  "SELECT 1\nCREATE USER a IDENTIFIED BY '§';",
  "SELECT 'it's'; CREATE USER a IDENTIFIED BY '§';",
  "SELECT 'it's'; CREATE USER a IDENTIFIED BY '§'; SELECT 'it's';",
  "DELIMITER //\nCREATE PROCEDURE p() BEGIN SELECT 1; SELECT '§'; END//",
  "SELECT SLEEP(1), '§';",
])('nothing that a run keeps has the secret of %j', (text) => {
  expect(saved('a.sql', text) + saved('a.test', text)).not.toContain(SECRET);
});

test.each([
  'connect (a, localhost, root, §, test);',
  '--connect (a, localhost, root, §,)',
  '--exec mysql -p§',
  'change_user a, §;',
  "let $p = §;\neval CREATE USER a IDENTIFIED BY '$p';",
  "connect (a, localhost, root,,);\nSELECT '§';",
  "write_file my.cnf;\nSELECT '§';\nEOF",
])('nothing that a run keeps has the secret of the directive %j', (text) => {
  expect(saved('a.test', text)).not.toContain(SECRET);
});

test('a password that is a number is replaced too', () => {
  const text = 'SET @password = 987654; SELECT PASSWORD(0x9876), SHA2(a, 256) FROM t';
  expect(saved('a.sql', text)).toMatch(/@password = 000001.*PASSWORD\(0x0002\), SHA2\(a, 256\)/);
});

test('equal secrets stay equal, different ones stay different, and other values stay as they are', () => {
  const text =
    "CREATE TABLE u (name TEXT, password CHAR(3), has_password ENUM('y')); " +
    "INSERT INTO u VALUES ('a', 'abc', 'y'), ('b', 'xyz', 'y'); " +
    "SELECT * FROM u WHERE password = 'xyz' AND has_password = 'y'";
  expect(saved('a.sql', text)).toContain("('a', '001', 'y'), ('b', '002', 'y')");
  expect(saved('a.sql', text)).toContain("password = '002' AND has_password = 'y'");
});
