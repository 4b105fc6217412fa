name: Check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # As root on Debian, the check installs the JDK, Maven and its other tools. Debian's own Node is too old.
    container:
      image: node:26-trixie
      # The fault tests create network namespaces and mount small disks.
      options: --privileged --init --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', 'scripts/check/pom.xml') }}
          restore-keys: maven-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            target/*-reports
            target/*.log

  smoke:
    strategy:
      fail-fast: false
      matrix:
        runner: [windows-2025, macos-15, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/cache@v4
        with:
          path: ~/.m2/wrapper
          key: wrapper-${{ matrix.runner }}-${{ hashFiles('.mvn/wrapper/maven-wrapper.properties') }}
      - run: ./mvnw${{ runner.os == 'Windows' && '.cmd' || '' }} -B -q -Pquick package
      - run: java -cp target/millrace.jar src/test/java/io/millrace/process/Smoke.java
