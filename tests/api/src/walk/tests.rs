//! Lists a small crate before and after each kind of change.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use super::*;

const RELEASED: &str = "
    mod inner { pub fn moved(_: u8) {} }
    pub use inner::*;
    pub fn start() {}
    #[derive(Clone)] pub struct Closed { pub a: u8 }
    pub struct Opaque { pub b: u8, _c: u8 }
    #[non_exhaustive] pub struct Open { pub d: u8 }
    pub enum Kind { One { e: u8 }, Two }
    #[non_exhaustive] pub enum More { Three }
    pub trait Lab { fn id(&self); }
    #[doc(hidden)] pub fn internal() {}
    #[doc(hidden)] #[deprecated] pub fn alias() {}
";

fn document(source: &str) -> Output {
    let mut rustdoc = Command::new("rustdoc");
    rustdoc.args(["-", "--crate-name=lab", "--crate-type=lib", "--edition=2024", "-o", "-"]);
    rustdoc.args(crate::docs::FLAGS.split(' ')).env("RUSTC_BOOTSTRAP", "1");
    rustdoc.args(crate::docs::CHECK_LINKS.split(' ')).stderr(Stdio::piped());
    let mut rustdoc = rustdoc.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    rustdoc.stdin.take().unwrap().write_all(source.as_bytes()).unwrap();
    rustdoc.wait_with_output().unwrap()
}

fn listing_of(source: &str, earlier: &Listing) -> Listing {
    let output = document(source);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    list("lab", &serde_json::from_slice(&output.stdout).unwrap(), earlier)
}

/// What breaks if each piece of the released source is replaced.
fn breaks(changes: &[(&str, &str)]) -> Vec<String> {
    let released = Listing::parse(&listing_of(RELEASED, &Listing::default()).to_string());
    let source = changes.iter().fold(RELEASED.to_owned(), |source, (old, new)| {
        assert!(source.contains(old), "{old}");
        source.replace(old, new)
    });
    released.breaks(&listing_of(&source, &released))
}

#[test]
fn each_breaking_change_is_reported() {
    let cases = [
        (("pub fn start", "fn start"), "lab no longer has “fn start()”"),
        (("moved(_: u8)", "moved(_: u16)"), "fn moved(u8)"),
        (("pub a: u8", "pub a: u8, pub z: u8"), "lab::Closed no longer has “exhaustive {a}”"),
        (("#[derive(Clone)]", ""), "lab::Closed no longer has “impl Clone”"),
        (("_c: u8", "_c: std::cell::Cell<u8>"), "lab::Opaque no longer has “impl Sync”"),
        (("Two }", "Two, Four }"), "exhaustive {One, Two}"),
        (("e: u8", "e: u8, y: u8"), "variant One { .e: u8 }"),
        (("fn id(&self);", "fn id(&self); fn title(&self);"), "requires {id}"),
        (("pub fn alias", "fn alias"), "fn alias()"),
        (("pub use inner::*;", "pub use inner::*; pub struct New { pub x: u8 }"), "lab::New is new"),
    ];
    let reported = breaks(&cases.map(|(change, _)| change)).join("\n");
    for (_, expected) in cases {
        assert!(reported.contains(expected), "no {expected} in\n{reported}");
    }
}

#[test]
fn broken_links_are_errors() {
    let output = document("/// [`private`]\npub fn start() {}\n/// [`gone`]\nfn private() {}");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success());
    assert!(errors.contains("error: unresolved link to `gone`"), "{errors}");
    assert!(errors.contains("error: public documentation for `start` links to private item"), "{errors}");
}

#[test]
fn compatible_changes_are_not_reported() {
    let changes = [
        ("inner", "elsewhere"),
        ("pub fn start() {}", "pub fn start() {} pub fn stop() {} pub use Closed as C;"),
        ("_c: u8", "_c: u8, pub x: u8"),
        ("pub d: u8", "pub d: u8, pub y: u8"),
        ("Three", "Three, Four"),
        ("fn id(&self);", "fn id(&self); fn title(&self) {}"),
        ("pub fn internal", "fn internal"),
    ];
    assert_eq!(breaks(&changes), [""; 0]);
}
