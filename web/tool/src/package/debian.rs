//! Packs a file tree as a Debian package: an `ar` archive with the control data and the files (deb(5)).

use std::time::{Duration, UNIX_EPOCH};

use ar::{Builder, Header};
use md5::{Digest, Md5};

use super::executable::LinuxRequirements;
use super::tree::{FileTree, gzip};
use super::{PACKAGE_VERSION, archive};
use crate::error::{Error, Result};

/// The X11, Wayland, OpenGL and font libraries that the GUI loads at runtime, which the linker therefore does not list. They are
/// only recommended, because everything except the GUI works without them on a headless server.
const RECOMMENDED_GUI_PACKAGES: &str = "libegl1, libfontconfig1, libgl1, libwayland-client0, libwayland-egl1, libx11-6, libx11-xcb1, \
    libxcursor1, libxi6, libxkbcommon0, libxkbcommon-x11-0, libxrender1, xdg-utils";

const PACKAGE_DESCRIPTION: &str = "workbench for learning distributed systems by breaking them
 Potholes runs protocols such as Raft and Paxos on a simulated cluster. You can
 crash nodes, partition the network, delay messages and skew clocks, then see
 which guarantees were violated and why. Guided lessons are included, and
 teachers can write their own.
 .
 Potholes can also check histories recorded from other clusters, and test
 programs that speak Maelstrom's protocol.";

/// Adds the changelog that Debian Policy (section 12.7) requires to `tree`, dated `unix_time` and mentioning `commit` if given.
/// The file is named `changelog.gz` because the package's version has no Debian revision.
pub fn add_changelog(
    tree: &mut FileTree,
    commit: Option<&str>,
    maintainer: &str,
    unix_time: u64,
) -> Result<()> {
    let date = server::UtcDateTime::from_system_time(UNIX_EPOCH + Duration::from_secs(unix_time))
        .to_http_date()
        .replace("GMT", "+0000");
    let source = commit.map(|commit| format!("  * Built from commit {commit}.\n")).unwrap_or_default();
    let text = format!(
        "potholes ({PACKAGE_VERSION}) unstable; urgency=medium\n\n  * Potholes {PACKAGE_VERSION}.\n{source}\n -- {maintainer}  {date}\n"
    );
    tree.add("usr/share/doc/potholes/changelog.gz", gzip(text.as_bytes())?);
    Ok(())
}

/// Returns the bytes of a `.deb` package that installs `tree`, whose paths are relative to `/`. `unix_time` is the modification
/// time of every entry.
pub fn build_deb(
    tree: &FileTree,
    program: &LinuxRequirements,
    maintainer: &str,
    unix_time: u64,
) -> Result<Vec<u8>> {
    let mut about = FileTree::default();
    about.add("control", format_debian_control_file(tree, program, maintainer).into_bytes());
    let sums =
        tree.files().map(|(path, file)| format!("{}  {path}\n", hex::encode(Md5::digest(&file.bytes))));
    about.add("md5sums", sums.collect::<String>().into_bytes());
    let parts = [
        ("debian-binary", b"2.0\n".to_vec()),
        ("control.tar.gz", archive::pack_tar_gz(&about, "./", unix_time)?),
        ("data.tar.gz", archive::pack_tar_gz(tree, "./", unix_time)?),
    ];
    let mut package = Builder::new(Vec::new());
    let written = parts.iter().try_for_each(|(name, bytes)| {
        let mut header = Header::new(name.as_bytes().to_vec(), bytes.len() as u64);
        header.set_mode(0o100_644);
        header.set_mtime(unix_time);
        package.append(&header, &bytes[..])
    });
    written
        .and_then(|()| package.into_inner())
        .map_err(|error| Error::InvalidInvocation(format!("cannot create the Debian package: {error}")))
}

fn format_debian_control_file(tree: &FileTree, program: &LinuxRequirements, maintainer: &str) -> String {
    let bytes: usize = tree.files().map(|(_, file)| file.bytes.len()).sum();
    format!(
        "Package: potholes\nVersion: {PACKAGE_VERSION}\nArchitecture: {}\nMaintainer: {maintainer}\nInstalled-Size: {}\n\
         Depends: libc6 (>= 2.{}), libgcc-s1\nRecommends: {RECOMMENDED_GUI_PACKAGES}\nSection: education\nPriority: optional\n\
         Description: {PACKAGE_DESCRIPTION}\n",
        program.architecture.debian_name,
        bytes.div_ceil(1024),
        program.min_glibc_minor_version,
    )
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;
    use crate::package::executable::tests::program;

    #[test]
    fn the_changelog_is_in_debians_format() {
        let mut tree = FileTree::default();
        add_changelog(&mut tree, Some("0123abc"), "Ada <ada@example.org>", 86_407).unwrap();
        let (path, file) = tree.files().next().unwrap();
        assert_eq!(path, "usr/share/doc/potholes/changelog.gz");
        let text = std::io::read_to_string(flate2::read::GzDecoder::new(&file.bytes[..])).unwrap();
        assert!(
            text.starts_with(&format!("potholes ({PACKAGE_VERSION}) unstable; urgency=medium\n\n  * ")),
            "{text}"
        );
        assert!(
            text.ends_with("0123abc.\n\n -- Ada <ada@example.org>  Fri, 02 Jan 1970 00:00:07 +0000\n"),
            "{text}"
        );
    }

    #[test]
    fn it_has_the_three_parts_in_their_order() {
        let mut tree = FileTree::default();
        tree.add("usr/share/a", vec![0; 3_000]);
        let bytes = build_deb(&tree, &program(), "Ada <ada@example.org>", 7).unwrap();
        let mut archive = ar::Archive::new(&bytes[..]);
        let mut names = Vec::new();
        while let Some(entry) = archive.next_entry() {
            let mut entry = entry.unwrap();
            names.push(String::from_utf8(entry.header().identifier().to_vec()).unwrap());
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes).unwrap();
        }
        assert_eq!(names, ["debian-binary", "control.tar.gz", "data.tar.gz"]);
        let control = format_debian_control_file(&tree, &program(), "Ada <ada@example.org>");
        for line in ["Architecture: amd64", "Installed-Size: 3", "Depends: libc6 (>= 2.34), libgcc-s1"] {
            assert!(control.lines().any(|found| found == line), "{line}: {control}");
        }
    }
}
