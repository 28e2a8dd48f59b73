name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        stages: [gate, clients, installation, deployment, console, faults, extended]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade test builds the last release from its commit
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
      # The runner's JDK links to files outside its directory, such as its trust store, which the container lacks.
      - run: |
          mkdir "$RUNNER_TEMP/jdk"
          tar -c --dereference --ignore-failed-read -C "$JAVA_HOME" . | tar -x -C "$RUNNER_TEMP/jdk"
          test -s "$RUNNER_TEMP/jdk/lib/security/cacerts"
      # A runner's disk may be close to the 85% at which nodes reject writes, and one test stores 3 GiB.
      - if: matrix.stages == 'faults'
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      # The script needs Debian 12 and root, mounts file systems and starts its own Docker engine. /tmp is a volume,
      # because the tests cannot make a disk image on overlayfs fail.
      - run: >
          docker run --rm --init --privileged --volume /var/lib/docker --volume /tmp
          --volume "$RUNNER_TEMP/jdk:/usr/lib/jvm/temurin-25:ro"
          --volume "$RUNNER_TEMP/bin/micromamba:/usr/local/bin/micromamba:ro"
          --volume "$PWD:/kadmos" --workdir /kadmos --env LANG=C.UTF-8
          buildpack-deps:bookworm sh -c 'git config --global safe.directory /kadmos && .ci/run ${{ matrix.stages }}'
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ strategy.job-index }}
          path: target/*-reports
