# The suite without a cluster. With a cluster: docs/testing.md.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # For the tools that .ci/run installs from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - run: bash .ci/run
