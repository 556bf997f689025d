//! Runs real programs under the supervisor. These tests need ptrace and other toolchains, so they run only at full depth.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used)]

mod cluster;
mod languages;
mod limits;
mod syscalls;
mod toolchains;
