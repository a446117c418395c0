version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # Follows the oldest supported Node version, in "engines".
      - dependency-name: '@types/node'
        update-types: [version-update:semver-major]
      # Version 2 needs Node 22.
      - dependency-name: '@kubernetes/client-node'
        update-types: [version-update:semver-major]
      # The build and the convention tests use the compiler API of version 6.
      - dependency-name: typescript
        update-types: [version-update:semver-major]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
