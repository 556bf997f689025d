# Runs every test at full depth each night. Changes are gated by the quick depth, in `.ci/run`.
name: Deep tests

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deep:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - run: sudo apt-get update && sudo apt-get install -y build-essential default-jdk-headless golang-go parallel perl postgresql python3 strace
      - name: cargo deep, with no test ignored for lack of a program
        shell: bash
        run: |
          cargo deep | tee deep.log
          if grep "is not installed$" deep.log; then exit 1; fi

  browser:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - run: cargo web test
        env:
          POTHOLES_DEPTH: deep

  journey:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      # The runner has Chrome, Firefox and their drivers. Ubuntu's own Firefox package is a snap, so do not install it.
      - run: sudo apt-get update && sudo apt-get install -y libegl1 libgl1-mesa-dri libgles2 webkit2gtk-driver xvfb
      - run: xvfb-run -a cargo web journey
        env:
          # The runner's chromedriver matches its Chrome, and not its Chromium.
          CHROMIUM: /usr/bin/google-chrome

  other-systems:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - name: Type-check for macOS and MSVC
        run: |
          rustup target add aarch64-apple-darwin x86_64-pc-windows-msvc
          cargo check --locked --package potholes --target aarch64-apple-darwin --target x86_64-pc-windows-msvc
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends gcc-mingw-w64-x86-64-win32 wine wine64
      - name: Install micromamba, which fetches Windows' Python
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/tools" --override-channels --channel conda-forge micromamba
          echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
      - run: .ci/wine
