//! The tour in `web/manual/workbench.md`. With `RECORD=1`, the test also renders its pictures.

use run::Run;
use run::playback::DEFAULT_MAX_EVENTS;
use sim::{RunPosition, Time};
use state::State;

use crate::support::say_if;

const MANUAL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual");
/// What the tour asks the reader to do.
const COMMANDS: &str = "at 0.9s partition n1\nat 0.9s put c1 list=tea to n1\n";
/// Each picture's name, its time in milliseconds, its link's options, and whether the run has failed by then.
const PICTURES: [(&str, u64, &str, bool); 4] = [
    ("cluster", 850, "", false),
    ("fault", 1_000, "&select=n1", false),
    ("story", 2_000, "", true),
    ("timeline", 1_000, "&lanes=open&range=0.4s-1.1s", false),
];
const MAX_FILE_BYTES: u64 = 160_000;

/// `subject` has the arguments that tell `potholes picture` what to draw.
fn check_picture(page: &str, name: &str, subject: &[&str]) {
    let file = format!("{MANUAL}/tour/{name}.png");
    if std::env::var_os("RECORD").is_some() {
        let said = say_if(&[&["picture", "--size", "1060x600", "-o", &file], subject].concat(), false);
        assert_eq!(said.code, 0, "{name}: {}", said.err);
    }

    assert!(page.contains(&format!("](tour/{name}.png)")), "the tour does not show {name}.png");
    assert!(std::fs::metadata(&file).unwrap().len() <= MAX_FILE_BYTES, "{name}.png is too large");
}

#[test]
fn the_write_is_lost_unless_the_partition_heals() {
    let page = std::fs::read_to_string(format!("{MANUAL}/workbench.md")).unwrap();
    let (_, rest) = page.split_once("```text tour.txt").unwrap();
    let start = rest.split_once("shown ").unwrap().0.trim_start();
    let link_at = |millis: u64, more_commands: &str| {
        let run = Run::parse(&format!("{start}{COMMANDS}{more_commands}"), catalog::LABS).unwrap().run;
        format!("#{}", run.to_link(RunPosition::end_of(Time::millis(millis)), None))
    };
    let fails = |link: &str| State::from_link(link, DEFAULT_MAX_EVENTS).unwrap().playback.harm().is_some();

    for (name, millis, options, has_failed) in PICTURES {
        let link = link_at(millis, "") + options;
        assert_eq!(fails(&link), has_failed, "{name}");
        check_picture(&page, name, &["--open", &link]);
    }
    check_picture(&page, "scene", &["--lesson", "lock-expired", "--step", "3", "--done"]);
    assert!(!fails(&link_at(4_000, "at 1s heal\n")));
}
