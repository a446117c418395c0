# A whole TiDB cluster: 3 PD, 4 TiKV, 2 TiDB, from pd-server, tikv-server and tidb-server on the PATH.
# npx wavetank run ledger --target=processes:node_modules/wavetank/examples/tidb-cluster.yaml --run-time=1h \
#   --nemesis=random_kill,shuffle-leader-scheduler,shuffle-region-scheduler,random-merge-scheduler

# At most one server is down at a time.
keep-up: 8
pd-api: "{pd.client}"

servers:
  pd:
    count: 3
    ports: [client, peer]
    command: >-
      pd-server --name={name} --data-dir={data}/db --log-file={data}/pd.log
      --client-urls=http://127.0.0.1:{client} --peer-urls=http://127.0.0.1:{peer}
      --initial-cluster=pd-0=http://{pd-0.peer},pd-1=http://{pd-1.peer},pd-2=http://{pd-2.peer}
    log: "{data}/pd.log"

  tikv:
    count: 4
    ports: [server, status]
    command: >-
      tikv-server --addr=127.0.0.1:{server} --status-addr=127.0.0.1:{status}
      --pd-endpoints={pd.client} --data-dir={data}/db --log-file={data}/tikv.log
    log: "{data}/tikv.log"

  tidb:
    count: 2
    ports: [sql, status]
    files:
      tidb.toml: |
        socket = ""
        temp-dir = "{data}/tmp"
        enable-telemetry = false
        [log]
        slow-query-file = "{data}/slow.log"
        [log.file]
        filename = "{data}/tidb.log"
    log: "{data}/tidb.log"
    command: >-
      tidb-server --config={data}/tidb.toml --store=tikv --path={pd.client}
      --host=127.0.0.1 -P {sql} --status-host=127.0.0.1 --status={status}
