name: Rust
description: Installs the pinned toolchain, and Node.js for the page's tools. Keep Rust equal to `rust-version` in Cargo.toml, because lints and rustdoc's JSON change.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        rustup toolchain install 1.100.1 --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default 1.100.1
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with:
        node-version-file: .node-version
