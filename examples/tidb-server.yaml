# One TiDB with its embedded storage engine (unistore), from a tidb-server on the PATH.
# npx wavetank run memory --for 20m --target=processes:examples/tidb-server.yaml
# npx wavetank run ledger --accounts=20000 --concurrency=10 --transfers-per-second=50 --run-time=3m \
#   --target=processes:examples/tidb-server.yaml

servers:
  tidb:
    ports: [sql, status]
    files:
      # A version that does not know a key warns on standard error, and ignores it.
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
      tidb-server --config={data}/tidb.toml --store=unistore --path={data}/db
      --host=127.0.0.1 -P {sql} --status-host=127.0.0.1 --status={status}
