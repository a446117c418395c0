# A MariaDB Galera cluster of three nodes, from the packages mariadb-server, galera-4 and rsync.
# npx wavetank run bank --target=processes:node_modules/wavetank/examples/galera.yaml --run-time=10m

# Two of three nodes are a quorum.
keep-up: 2

servers:
  galera:
    count: 3
    ports: [sql, group, incremental, transfer]
    # The state snapshot transfer (SST) refuses to run as root.
    run-as: mysql
    prepare: >-
      mariadb-install-db --no-defaults --datadir={data}/db --tmpdir={data}
      --auth-root-authentication-method=socket --skip-test-db
    command: >-
      mariadbd --no-defaults --datadir={data}/db --tmpdir={data} --socket={data}/sock
      --bind-address=127.0.0.1 --port={sql} --max-connections=400
      --innodb-autoinc-lock-mode=2 --binlog-format=ROW
      --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so
      --wsrep-cluster-name=wavetank --wsrep-node-name={name}
      --wsrep-cluster-address=gcomm://{galera.group}
      --wsrep-node-address=127.0.0.1:{group}
      --wsrep-sst-method=rsync --wsrep-sst-receive-address=127.0.0.1:{transfer}
      --wsrep-provider-options=gmcast.listen_addr=tcp://127.0.0.1:{group};ist.recv_addr=127.0.0.1:{incremental}
    when-alone: --wsrep-new-cluster
    cut-off: SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'
    rejoin: SET GLOBAL wsrep_provider_options = 'gmcast.isolate=0'
