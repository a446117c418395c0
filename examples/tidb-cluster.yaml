# A whole TiDB cluster: 3 PD, 4 TiKV, 2 TiDB, from pd-server, tikv-server and tidb-server on the PATH.
# `--target=local` needs no file, and saves one like this. To run with this one:
# npx wavetank run ledger --target=processes:node_modules/wavetank/examples/tidb-cluster.yaml --run-time=1h \
#   --nemesis=random_kill,shuffle-leader-scheduler,shuffle-region-scheduler,random-merge-scheduler

pd-api: "{pd.client}"

servers:
  pd:
    count: 3
    keep-up: 2
    ports: [client, peer]
    command: >-
      pd-server --name={name} --data-dir={data}/db --log-file={data}/pd.log
      --client-urls=http://127.0.0.1:{client} --peer-urls=http://127.0.0.1:{peer}
      --initial-cluster=pd-0=http://{pd-0.peer},pd-1=http://{pd-1.peer},pd-2=http://{pd-2.peer}
    log: "{data}/pd.log"

  tikv:
    count: 4
    keep-up: 3
    ports: [server, status]
    files:
      # By default, a store sizes itself for a machine of its own.
      tikv.toml: |
        rocksdb.max-open-files = 256
        raftdb.max-open-files = 256
        storage.reserve-space = "0KB"
        storage.reserve-raft-space = "0KB"
        storage.block-cache.capacity = "128MB"
    environment:
      TMPDIR: "{data}"
    command: >-
      tikv-server --config={data}/tikv.toml --addr=127.0.0.1:{server} --status-addr=127.0.0.1:{status}
      --pd-endpoints={pd.client} --data-dir={data}/db --log-file={data}/tikv.log
    log: "{data}/tikv.log"

  tidb:
    count: 2
    keep-up: 1
    ports: [sql, status]
    files:
      tidb.toml: |
        temp-dir = "{data}/tmp"
        tmp-storage-path = "{data}/tmp"
        enable-telemetry = false
        [log]
        # Some recovered panics are logged only as errors, and their frame is in the error's stack.
        enable-error-stack = true
        slow-query-file = "{data}/slow.log"
        [log.file]
        filename = "{data}/tidb.log"
    log: "{data}/tidb.log"
    command: >-
      tidb-server --config={data}/tidb.toml --store=tikv --path={pd.client}
      --host=127.0.0.1 -P {sql} --status-host=127.0.0.1 --status={status}
