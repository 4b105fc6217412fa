name: Long runs

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: long-runs

jobs:
  short:
    # One machine would come close to the six hours that a job may take.
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As root on Debian, the runs install most of their tools. Debian's own Node is too old.
    container:
      image: node:26-trixie
      # The runs create namespaces, mount disks and start containers, which cannot be stored on the container's own overlay.
      options: --privileged --init --shm-size 1g --volume /var/lib/containers
    env:
      LANG: C.UTF-8
      ENGINE: podman
      CHECK_SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrades build earlier releases from their commits.
          fetch-depth: 0
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: long-runs-${{ matrix.shard }}-${{ hashFiles('pom.xml', 'scripts/check/pom.xml') }}
          restore-keys: long-runs-${{ matrix.shard }}-
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install the tools that the runs do not install
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update -qq
          DEBIAN_FRONTEND=noninteractive apt-get install -y -qq chromium iproute2 iptables jq nginx podman podman-compose postgresql
          micromamba create --yes --quiet --prefix /opt/helm --override-channels --channel conda-forge kubernetes-helm
          ln -s /opt/helm/bin/helm /usr/local/bin/helm
          podman pull "$(sed -n 's/^ARG BASE_IMAGE=//p' packaging/Containerfile)"
      - run: scripts/check.sh --short
        timeout-minutes: 340
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: long-runs-${{ matrix.shard }}
          path: .check/short
          include-hidden-files: true
