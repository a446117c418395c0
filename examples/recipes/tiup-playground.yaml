# The cluster of: tiup playground --db 2 --kv 3 --pd 1 --tiflash 0
# One of its five servers is paused at a time. Copy this file as my-servers.yaml.
# npx wavetank run ledger --target=processes:./my-servers.yaml --run-time=10m \
#   --nemesis=pause,shuffle-leader-scheduler
#
# TiKV is probed at its status ports; Playground picks others if these are taken.
# It does not restart a server, so there is no kill.
# It has not been run against that system: start with wavetank preflight.

address: mysql://root@127.0.0.1:4000,127.0.0.1:4001
keep-up: 4
pd-api: 127.0.0.1:2379
servers:
  tidb:
    running: { tidb-0: 127.0.0.1:4000, tidb-1: 127.0.0.1:4001 }
    faults: &signals
      pause:
        do: fuser -k -STOP {port}/tcp
        undo: fuser -k -CONT {port}/tcp
  tikv:
    running: { tikv-0: 127.0.0.1:20180, tikv-1: 127.0.0.1:20181, tikv-2: 127.0.0.1:20182 }
    alive: curl -sf -m 2 http://{host}:{port}/status
    faults: *signals
