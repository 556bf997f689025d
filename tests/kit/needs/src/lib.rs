//! The attribute behind `testkit::needs`.

use proc_macro::{TokenStream, TokenTree};
use std::process::Command;

/// Marks a test as ignored, with the reason, unless everything that it needs is there. Put it above `#[test]`.
///
/// `#[testkit::needs(deep, "go")]` needs full depth and a program called `go` on the `PATH`, and `ptrace` stands for Linux on
/// x86-64. All are looked up when the test is compiled. A test must never return early instead, because it would then report
/// success without having run.
#[proc_macro_attribute]
pub fn needs(needs: TokenStream, test: TokenStream) -> TokenStream {
    let needs = needs
        .into_iter()
        .filter(|token| !matches!(token, TokenTree::Punct(_)))
        .map(|token| token.to_string());
    let is_deep = std::env::var_os("POTHOLES_DEPTH").is_some_and(|depth| depth == "deep");
    let is_installed = |program: &str| Command::new(program).arg("--version").output().is_ok();
    // Cargo compiles the test again when a variable that `option_env!` names has changed.
    let (attribute, variable) = match first_unmet(needs, is_deep, is_installed) {
        Ok(None) => (String::new(), "POTHOLES_DEPTH"),
        Ok(Some(Unmet::Depth)) => (r#"#[ignore = "runs in `cargo deep`"]"#.to_owned(), "POTHOLES_DEPTH"),
        Ok(Some(Unmet::Platform)) => (r#"#[ignore = "needs Linux on x86-64"]"#.to_owned(), "POTHOLES_DEPTH"),
        Ok(Some(Unmet::Program(name))) => (format!(r#"#[ignore = "{name} is not installed"]"#), "PATH"),
        Err(need) => (
            format!("compile_error!({:?});", format!("{need} is not deep, ptrace or a program in quotes")),
            "PATH",
        ),
    };
    let prefix = format!("const _: Option<&str> = option_env!({variable:?}); {attribute}");
    prefix.parse::<TokenStream>().into_iter().chain([test]).collect()
}

#[derive(Debug, PartialEq)]
enum Unmet {
    Depth,
    Platform,
    Program(String),
}

/// Returns the first need that is not met. The error is a need that is misspelt.
fn first_unmet(
    needs: impl Iterator<Item = String>,
    is_deep: bool,
    is_installed: impl Fn(&str) -> bool,
) -> Result<Option<Unmet>, String> {
    for need in needs {
        match need.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
            Some(program) if !is_installed(program) => return Ok(Some(Unmet::Program(program.to_owned()))),
            None if need == "ptrace" => {
                if cfg!(not(all(target_os = "linux", target_arch = "x86_64"))) {
                    return Ok(Some(Unmet::Platform));
                }
            }
            None if need != "deep" => return Err(need),
            None if !is_deep => return Ok(Some(Unmet::Depth)),
            _ => {}
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_unmet_need_is_the_reason() {
        let unmet =
            |needs: &str, is_deep| first_unmet(needs.split(' ').map(str::to_owned), is_deep, |it| it == "cc");
        assert_eq!(unmet(r#"deep "cc""#, true), Ok(None));
        assert_eq!(unmet(r#"deep "go""#, false), Ok(Some(Unmet::Depth)));
        assert_eq!(unmet(r#"deep "cc" "go""#, true), Ok(Some(Unmet::Program("go".to_owned()))));
        assert_eq!(unmet("depe", true), Err("depe".to_owned()));
    }
}
