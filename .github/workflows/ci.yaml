# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Tests every change, and releases a tag such as v0.13.0. All the work is in
# scripts that you can run yourself. CONTRIBUTING.md has the settings it needs.
name: ci

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

# A push to a pull request cancels its earlier run. Other runs are independent.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    name: test on Debian ${{ matrix.debian }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    container:
      image: debian:${{ matrix.debian }}
      # The tests mount small disks, make network namespaces and run containers,
      # whose storage cannot lie on this container's overlay. Many use /dev/shm.
      options: --privileged --init --shm-size=4g
      volumes: [/tmp, /var/lib/containers]
    env:
      CCACHE_DIR: /ccache
      CCACHE_MAXSIZE: 2G
      # The workspace belongs to the runner's user, and the job runs as root.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: '*'
    steps:
      # The image has no git, so this unpacks an archive.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: tools/setup
      # tools/install/toolchain gets GCC, CMake and Node.js with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      # The slow checks need the history, to start with the latest changes.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 200
      - id: cache
        uses: actions/cache/restore@v4
        with:
          path: |
            /ccache
            build/passed
          key: debian${{ matrix.debian }}-${{ github.sha }}
          restore-keys: debian${{ matrix.debian }}-
      - run: .ci/run
      # Also after a failure, so that the fix need not compile everything.
      - if: ${{ !cancelled() && steps.cache.outputs.cache-hit != 'true' }}
        uses: actions/cache/save@v4
        with:
          path: |
            /ccache
            build/passed
          key: debian${{ matrix.debian }}-${{ github.sha }}

  build:
    name: package and ${{ matrix.also }} on Debian ${{ matrix.debian }}
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          # An archive runs wherever glibc is at least as new as its builder's.
          - {debian: 12, also: archive}
          - {debian: 13, also: image}
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged --init
      volumes: [/tmp, /var/lib/containers]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/build-release "$GITHUB_REF_NAME" ${{ matrix.also }}
      - uses: actions/upload-artifact@v4
        with:
          name: dist-debian${{ matrix.debian }}
          path: build/dist
          if-no-files-found: error

  release:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: dist-*
          merge-multiple: true
          path: build/dist
      - run: .ci/draft-release "$GITHUB_REF_NAME"
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  site:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - id: pages
        uses: actions/configure-pages@v5
      - run: tools/docs --base "$BASE_PATH"
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: build/site
      - id: deploy
        uses: actions/deploy-pages@v4
