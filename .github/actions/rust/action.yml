name: Rust
description: Installs the pinned toolchain. Keep it equal to `rust-version` in Cargo.toml, because lints and rustdoc's JSON change.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        rustup toolchain install 1.95.0 --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default 1.95.0
