# A cluster that TiUP has deployed. Copy this file as my-servers.yaml, and enter your addresses.
# npx wavetank run ledger --target=processes:./my-servers.yaml --run-time=30m --nemesis=pod_kill
#
# `tiup cluster stop` is a graceful shutdown, which does not test crash recovery, so this file
# signals the systemd units instead. They are named after the main port of each server.
# systemd restarts a killed server on its own, so a long kill ends early.
# The Go runtime reports a panic on standard error, so the log command does not show one of TiDB:
# look in tidb_stderr.log.
# It has not been run against that system: start with wavetank preflight.

address: mysql://root@10.0.1.1:4000
keep-up: 3
pd-api: 10.0.1.1:2379
servers:
  tidb:
    running: { tidb-0: 10.0.1.1:4000 }
    log: ssh {host} cat /tidb-deploy/tidb-4000/log/tidb.log
    faults:
      kill:
        do: ssh {host} sudo systemctl kill -s KILL tidb-4000
        undo: ssh {host} sudo systemctl start tidb-4000
  tikv:
    running: { tikv-0: 10.0.1.2:20180, tikv-1: 10.0.1.3:20180, tikv-2: 10.0.1.4:20180 }
    alive: curl -sf -m 2 http://{host}:{port}/status
    log: ssh {host} cat /tidb-deploy/tikv-20160/log/tikv.log
    faults:
      kill:
        do: ssh {host} sudo systemctl kill -s KILL tikv-20160
        undo: ssh {host} sudo systemctl start tikv-20160
