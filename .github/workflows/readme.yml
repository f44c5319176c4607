# SPDX-License-Identifier: Apache-2.0
# Runs both commands of the README as an ordinary user. The full CI is .ci/run, which needs root and namespaces.
name: README commands

on: [push, pull_request]

permissions:
  contents: read

jobs:
  debian:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: gcc:16-trixie
      options: --init # Without an init process, daemons that have ended would remain as zombies.
    env:
      WERROR: 'yes'
    steps:
      - name: Install git and sudo
        run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates git sudo
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Create an ordinary user who has sudo
        run: |
          useradd -m newcomer
          chown -R newcomer: .
          echo 'newcomer ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/newcomer
      - name: Build and run the demo
        run: su newcomer -c 'tools/deps build && make demo'
      - name: Run the tests without sudo
        run: rm /etc/sudoers.d/newcomer && su newcomer -c 'make test'
