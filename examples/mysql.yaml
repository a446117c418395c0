# One MySQL 8 or 9, from the package mysql-server.
# npx wavetank run ledger --target=processes:node_modules/wavetank/examples/mysql.yaml --run-time=10m

servers:
  mysql:
    ports: [sql]
    run-as: mysql
    # Without name resolution, root@localhost is open only on the socket until it has its password.
    prepare: mysqld --no-defaults --initialize-insecure --datadir={data}/db
    command: >-
      mysqld --no-defaults --datadir={data}/db --socket={data}/sock --mysqlx=OFF --skip-name-resolve
      --bind-address=127.0.0.1 --port={sql} --max-connections=400
