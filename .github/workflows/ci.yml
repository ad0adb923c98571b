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
        stage: [quick, lint, simulations, planted, libraries, processes, libvirt, takeovers, jdk25, machines]
    # .ci/run installs what it needs on Debian 12. Some tests create network namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      # Without git, the checkout has no history, from which the upgrade test builds the last release.
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      # The workspace belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.stage == 'jdk25'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/run ${{ matrix.stage }}
