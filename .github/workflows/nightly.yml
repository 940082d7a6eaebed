# What takes too long for each change: every test, long fuzzing, scenarios on kind, and the simulation with a new seed. To repeat a run: docs/testing.md.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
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
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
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
  kind:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        # The node images of the release of kind below.
        kubernetes: [1.32.8, 1.33.4, 1.34.0]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Install kind
        run: |
          GOBIN=$RUNNER_TEMP/bin go install sigs.k8s.io/kind@v0.30.0
          echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      - run: bash .ci/kind ${{ matrix.kubernetes }}
      - if: failure()
        run: tail -n 400 target/e2e/failed-*.log
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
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
