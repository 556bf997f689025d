//! The output of `potholes --version`: the version, and the commit that the program was built from.

use std::sync::LazyLock;

/// The git commit that this program was built from, if the packager (such as `cargo web package`) set `POTHOLES_BUILT_FROM`. The
/// build does not ask git itself, because the app would then be recompiled after every commit.
const BUILD_COMMIT: Option<&str> = option_env!("POTHOLES_BUILT_FROM");

/// The version, followed by the commit in parentheses if it is known.
pub(super) static VERSION_TEXT: LazyLock<String> = LazyLock::new(|| {
    let built_from = match BUILD_COMMIT {
        Some(commit) => Some(commit),
        None => commit_from_cargo_checkout_path(env!("CARGO_MANIFEST_DIR")),
    };
    let version = env!("CARGO_PKG_VERSION");
    built_from.map_or_else(|| version.to_owned(), |commit| format!("{version} ({commit})"))
});

/// Extracts the abbreviated commit hash from the path of a Cargo git checkout, or returns `None` for any other path. `cargo
/// install --git` builds in a folder named after the commit: `git/checkouts/potholes-0123456789abcdef/531ba62/app`.
fn commit_from_cargo_checkout_path(folder: &str) -> Option<&str> {
    let mut names = folder.split(['/', '\\']).skip_while(|name| *name != "checkouts").skip(2);
    names.next().filter(|name| name.len() >= 7 && name.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_commit_is_read_from_a_cargo_git_checkout() {
        let home = "/home/ada/.cargo/git/checkouts/potholes-0123456789abcdef";
        assert_eq!(commit_from_cargo_checkout_path(&format!("{home}/531ba62/app")), Some("531ba62"));
        assert_eq!(
            commit_from_cargo_checkout_path(r"C:\Users\ada\.cargo\git\checkouts\potholes-0123\531ba62f\app"),
            Some("531ba62f")
        );
        for other in ["/home/ada/potholes/app", "/home/ada/checkouts/potholes/app", home] {
            assert_eq!(commit_from_cargo_checkout_path(other), None, "{other}");
        }
    }

    #[test]
    fn the_version_comes_first() {
        assert!(VERSION_TEXT.starts_with(env!("CARGO_PKG_VERSION")), "{}", *VERSION_TEXT);
    }
}
