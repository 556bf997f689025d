//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (crate) => { derive::renamed! {
        use Asked => PageRequest;
        struct Made => GeneratedResponse;
        use Maker => ResponseGenerator;
        use HandedIn => SubmissionRequest;
        use Taken => SubmissionOutcome;
        use Taker => SubmissionHandler;
        struct Site => Website;
        use Files => StaticFiles;
        use POST_LIMIT => MAX_POST_BYTES;
        impl Website { fn of(files: StaticFiles) -> Website => static_only; }
        impl Server {
            fn start(folder: &Path, port: u16) -> io::Result<Self> => start_on_localhost;
            fn start_on(site: Website, bind_address: Ipv4Addr, port: u16) -> io::Result<Self> => start_on_address;
            fn wait(self) => serve_forever;
        }
    } };
    (files) => { derive::renamed! {
        impl StaticFiles {
            fn within(folder: impl Into<PathBuf>) -> StaticFiles => in_folder;
            fn has_page(&self) -> bool => has_index_html;
        }
    } };
}

pub(crate) use aliases;
