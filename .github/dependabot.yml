version: 2

# tools/modules is left out: its builds edit the sources of particular releases.
updates:
  - package-ecosystem: npm
    directories: [/, /examples/application/node, /examples/policy]
    schedule:
      interval: weekly
    # The lower end of each range is a promise to users, and a test installs it.
    versioning-strategy: increase-if-necessary
    groups:
      development:
        dependency-type: development
        update-types: [minor, patch]

  - package-ecosystem: gomod
    directory: /examples/application/go
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
