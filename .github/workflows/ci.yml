name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, lint, simulations, planted, libraries, processes, takeovers, jdk25, machines]
    # .ci/run installs what it needs on Debian 12. Some tests create network namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
      - if: matrix.stage == 'jdk25'
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/run ${{ matrix.stage }}
