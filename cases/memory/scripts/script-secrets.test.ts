import { expect, test } from 'vitest';
import { parseScripts } from './parse-script.ts';

const SECRET = 'hunter2x';

function sent(name: string, text: string): string {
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
  "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (PASSWORD '§');",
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
])('no statement that is sent has the secret of %j', (text) => {
  expect(sent('a.sql', text) + sent('a.test', text)).not.toContain(SECRET);
});

test.each([
  'connect (a, localhost, root, §, test);',
  '--connect (a, localhost, root, §,)',
  '--exec mysql -p§',
  'change_user a, §;',
  "let $p = §;\neval CREATE USER a IDENTIFIED BY '$p';",
  "connect (a, localhost, root,,);\nSELECT '§';",
  "write_file my.cnf;\nSELECT '§';\nEOF",
])('no statement that is sent has the secret of the directive %j', (text) => {
  expect(sent('a.test', text)).not.toContain(SECRET);
});
