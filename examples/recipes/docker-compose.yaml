# A MariaDB that is the service db of a compose.yaml, and publishes port 3306.
# Copy this file next to that one, as my-servers.yaml. Set WAVETANK_PASSWORD if root has a password.
# npx wavetank preflight ledger --target=processes:./my-servers.yaml --force
# npx wavetank run ledger --target=processes:./my-servers.yaml --run-time=10m --nemesis=pod_kill,pause
#
# The preflight needs --force because unpause fails on a container that is not paused.
# List a service without a published port as `name:`, with no address, and give its kind
# `alive: docker compose exec -T {name} true`.
# It has not been run against that system: start with wavetank preflight.

address: mysql://root@127.0.0.1:3306
servers:
  mariadb:
    running:
      db: 127.0.0.1:3306
    log: docker compose logs --no-color --no-log-prefix {name}
    faults:
      kill:
        do: docker compose kill {name}
        undo: docker compose start {name}
      pause:
        do: docker compose pause {name}
        undo: docker compose unpause {name}
