//! Asks the linker to keep its relocations in the WebAssembly module. `cargo web build` follows them to find the code and data
//! that the page can download later (`web/tool/src/split`).

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32") {
        println!("cargo::rustc-link-arg=--emit-relocs");
    }
}
