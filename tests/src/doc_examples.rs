//! Runs each library's `src/example.md`, which is part of its front page, as a doctest of this crate.
//!
//! Rustdoc merges a crate's doctests into one program, so these examples are compiled and linked together. They can also use
//! crates that their own library must not depend on.

macro_rules! examples {
    ($($name:ident: $file:literal,)*) => {
        $(#[doc = include_str!(concat!("../../", $file))] mod $name {})*

        #[cfg(test)]
        const EXAMPLES: &[&str] = &[$($file),*];
    };
}

examples! {
    lessons: "lessons/src/example.md",
    catalog: "protocols/labs/catalog/src/example.md",
    clocks: "protocols/labs/clocks/src/example.md",
    conformance: "protocols/conformance/src/example.md",
    consensus: "protocols/labs/consensus/src/example.md",
    derive: "protocols/sim/derive/src/example.md",
    membership: "protocols/labs/membership/src/example.md",
    replication: "protocols/labs/replication/src/example.md",
    resilience: "protocols/labs/resilience/src/example.md",
    run: "protocols/run/src/example.md",
    sharding: "protocols/labs/sharding/src/example.md",
    training: "protocols/labs/training/src/example.md",
    transactions: "protocols/labs/transactions/src/example.md",
    yours: "protocols/programs/yours/src/example.md",
}

#[test]
fn every_example_is_listed() {
    let root = crate::layers::workspace_root();
    let mut found = crate::doc_links::markdown_files(&root);
    found.retain(|file| file.ends_with("src/example.md"));
    let listed = EXAMPLES.iter().map(|file| root.join(file)).collect();
    assert_eq!(found, listed, "list every src/example.md in {}", file!());
}
