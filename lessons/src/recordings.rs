//! Recorded runs of real libraries, which a lesson opens with `replay NAME`. Each is a run file in `lessons/recordings`, with
//! the output of both the faulty and the fixed build.

use run::Run;

macro_rules! recordings {
    ($($name:literal)*) => {
        &[$(($name, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../recordings/", $name, ".potholes")) })),*]
    };
}

/// Each recording's name and text. The web app downloads the text, so there it is empty.
const RECORDINGS: &[(&str, &str)] = recordings!("pysyncobj-restart" "raft-rs-split-vote" "raft-rs-flapping-link" "foca-partition" "yrs-out-of-order");

/// The setting that plays a recording's fixed build.
#[doc(hidden)]
pub const FIXED_BUILD: &str = "build=fixed";

/// Returns the recording's embedded text, or says which names there are.
pub(crate) fn find(name: &str) -> Result<&'static str, String> {
    let names = || Vec::from_iter(RECORDINGS.iter().map(|(name, _)| *name)).join(", ");
    let found = RECORDINGS.iter().find(|(known, _)| *known == name);
    found
        .map(|(_, text)| *text)
        .ok_or_else(|| format!("there is no recording called “{name}”. Use one of {}", names()))
}

/// Returns the recorded run of the faulty build.
pub(crate) fn open(name: &str) -> Result<Run, String> {
    let text = crate::embedded_or_downloaded(&format!("{name}.potholes"), find(name)?);
    let opened = Run::parse(text.ok_or("the recording has not been downloaded")?, catalog::labs());
    let mut run = opened.map_err(|error| error.to_string())?.run;
    run.parameters.set("build", "original").map_err(|error| error.to_string())?;
    Ok(run)
}
