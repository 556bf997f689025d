//! The desktop program. It runs a command, or opens the window if there is none.

/// With glibc's allocator, a search spends up to a quarter of its time allocating.
#[cfg(target_os = "linux")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    potholes::main_with_labs(&[])
}

/// Does nothing, because the browser build's entry point is in the `web` crate.
#[cfg(target_arch = "wasm32")]
fn main() {}
