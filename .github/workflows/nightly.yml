# What takes too long for each change: long fuzzing, every scenario on the test cluster, the main scenarios on kind, and the simulation with
# a new seed. To repeat a run: docs/testing.md.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:
    inputs:
      seed:
        description: The first seed of the simulation; by default the date, such as 202603010000000.
        required: false
      histories:
        description: The number of simulated histories.
        default: "200000"
permissions:
  contents: read
jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
      - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # For the tools that .ci/run installs from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      # A test that fails is not run once more here, so that one that fails rarely is found.
      - run: >-
          bash .ci/run -De2e.all -Dfuzz.seconds=600 -Dgrowth.commits=20000
          -Dsurefire.rerunFailingTestsCount=0 -Dfailsafe.rerunFailingTestsCount=0
  cluster:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # The test cluster needs Debian 12, Go and root. Its state is on a volume, because overlay mounts cannot be nested.
    container:
      image: golang:1.26-bookworm
      options: --privileged --cgroupns=host --init
      volumes: [/var/tmp]
    env:
      # With this variable, .ci/run fails if the cluster cannot run, instead of skipping the scenarios.
      ENSEMBLED_TEST_CLUSTER: src/test/cluster/cluster
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run -De2e.all
  kind:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        # The node images of the kind release that .ci/kind installs.
        kubernetes: [1.32.8, 1.33.4, 1.34.0]
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
      - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: bash .ci/kind ${{ matrix.kubernetes }}
      - if: failure()
        run: tail -n 400 target/e2e/failed-*.log
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
      - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Simulate
        env:
          SEED: ${{ inputs.seed }}
          HISTORIES: ${{ inputs.histories || '200000' }}
        run: |
          seed=${SEED:-$(date -u +%Y%m%d)0000000}
          command=(mvn -B -ntp -pl reconciler test '-Dtest=SimulationTest#everyInvariantHoldsInEveryHistory'
              "-Dsimulation.seed=$seed" "-Dsimulation.histories=$HISTORIES" -DargLine=)
          printf 'Seed %s. To repeat this run at commit %s:\n\n    %s\n' "$seed" "$GITHUB_SHA" "${command[*]@Q}" |
              tee -a "$GITHUB_STEP_SUMMARY"
          "${command[@]}"
