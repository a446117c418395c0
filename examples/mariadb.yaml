# One MariaDB, from the packages mariadb-server and mariadb-client.
# npx wavetank run ledger --target=processes:node_modules/wavetank/examples/mariadb.yaml --run-time=10m

servers:
  mariadb:
    ports: [sql]
    run-as: mysql
    prepare: >-
      mariadb-install-db --no-defaults --datadir={data}/db --tmpdir={data}
      --auth-root-authentication-method=socket --skip-test-db
    command: >-
      mariadbd --no-defaults --datadir={data}/db --tmpdir={data} --socket={data}/sock
      --bind-address=127.0.0.1 --port={sql} --max-connections=400
