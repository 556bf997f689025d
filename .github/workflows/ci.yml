# The merge gate. `pages.yml` also calls it, so that only a tested page is published.
name: CI

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        job: [tests, page, lints]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - if: matrix.job == 'lints'
        uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.11"
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          # Without the cache's `checkout` file, `.ci/run` reuses only third-party crates.
          path: |
            ~/.cache/potholes-ci/build
            ~/.cache/potholes-ci/lints
            ~/.cargo/registry
          key: ${{ matrix.job }}-${{ hashFiles('Cargo.lock', '**/Cargo.toml', '.cargo/config.toml', '.github/actions/rust/*') }}
      - run: .ci/run ${{ matrix.job }}
