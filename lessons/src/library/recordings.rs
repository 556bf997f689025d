//! Recorded runs of real libraries, which a lesson opens with `replay NAME`. Each is a run file in `lessons/recordings`, with
//! the output of both the faulty and the fixed build.

use run::Run;

macro_rules! recordings {
    ($($name:literal)*) => {
        &[$(($name, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../../recordings/", $name, ".potholes")) })),*]
    };
}

/// Each recording's name and text. The web app downloads the text, so there it is empty.
const RECORDINGS: &[(&str, &str)] = recordings!("pysyncobj-restart" "raft-rs-split-vote" "raft-rs-flapping-link" "foca-partition" "yrs-out-of-order");

/// The setting that plays a recording's fixed build.
pub const FIXED_BUILD: &str = "build=fixed";

/// Whether `run` has the setting [`FIXED_BUILD`].
pub fn selects_fixed_build(run: &Run) -> bool {
    let Ok((index, setting)) = run.parameters.find("build") else { return false };
    setting.parse_value("fixed").is_ok_and(|fixed| run.parameters.value_at(index) == Some(fixed))
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fixed_build_is_selected_only_by_its_setting() {
        let mut run = Run::new(catalog::lab("yours").unwrap());
        assert!(!selects_fixed_build(&run));
        run.parameters.assign(FIXED_BUILD).unwrap();
        assert!(selects_fixed_build(&run));
    }
}
