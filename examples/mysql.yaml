# One MySQL 8 or 9, from the package mysql-server.
# npx wavetank run ledger --target=processes:node_modules/wavetank/examples/mysql.yaml --run-time=10m

servers:
  mysql:
    ports: [sql]
    run-as: mysql
    prepare: mysqld --no-defaults --initialize-insecure --datadir={data}/db
    command: >-
      mysqld --no-defaults --datadir={data}/db --socket={data}/sock --mysqlx=OFF
      --bind-address=127.0.0.1 --port={sql} --max-connections=400
