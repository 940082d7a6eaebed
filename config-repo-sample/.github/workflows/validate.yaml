# Checks each pull request offline: one line for each violation, exit code 1 if there is one.
name: validate
on: [pull_request]
jobs:
  validate:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
      # Once you render overlays: the plan shows only what is rendered, so that must be up to date.
      - run: if [ -d .kustomize ]; then .kustomize/render --check; fi
      # A release of ensembled, which needs nothing else: adapt the address, and use the version of your daemon.
      - run: |
          mkdir ../ensembled
          curl -fsSL https://github.com/your-organization/ensembled/releases/download/v0.1.0/ensembled-0.1.0-linux-x64.tar.gz |
            tar -xz -C ../ensembled --strip-components 1
      # Repeat the daemon's policy here, such as ENSEMBLED_NAMESPACES, with ENSEMBLED_DEFAULT_NAMESPACE for files that name none.
      - run: ../ensembled/bin/ensembled validate ensembles
