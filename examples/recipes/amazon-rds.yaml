# An instance of Amazon RDS. Create a database and an account first.
# Copy this file as my-servers.yaml, and enter your address.
# npx wavetank run ledger --target=processes:./my-servers.yaml --run-time=30m \
#   --password-file=./my-password
#
# There is no undo, because the instance comes back on its own.
# Without Multi-AZ, leave out --force-failover.
# It has not been run against that system: start with wavetank preflight.

address: mysql://wavetank@shop.abc123.eu-west-1.rds.amazonaws.com:3306/wavetank?ca=global-bundle.pem
servers:
  rds:
    running:
      shop: shop.abc123.eu-west-1.rds.amazonaws.com:3306
    faults:
      kill:
        do: aws rds reboot-db-instance --db-instance-identifier {name} --force-failover
