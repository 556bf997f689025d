//! `potholes interleavings`.

use super::*;

const COUNTER: &str = "create table counter (value int); insert into counter values (0);
begin; select value into :old from counter; update counter set value = :old + 1; commit; -- T1
begin; select value into :old from counter; update counter set value = :old + 1; commit; -- T2
";

fn save(folder: &Folder, script: &str) -> String {
    let file = folder.file("my script.sql");
    std::fs::write(&file, script).unwrap();
    file
}

#[test]
fn the_exit_code_is_about_one_level_and_the_printed_command_shows_the_anomaly() {
    let folder = Folder::new();
    let file = save(&folder, COUNTER);
    let (code, report) = json(&["interleavings", &file, "--level", "repeatable-read", "--json"]);
    let safe =
        Vec::from_iter(report["levels"].as_array().unwrap().iter().map(|level| level["safe"].as_bool()));
    assert_eq!((code, safe), (EXIT_OK, vec![Some(false), Some(true), Some(true)]));

    let said = say(&["interleavings", &file]);
    assert_eq!(said.code, EXIT_VIOLATION);
    let command = shell(said.out.lines().last().unwrap().trim());
    let words = Vec::from_iter(command.iter().map(String::as_str).skip_while(|word| *word == "potholes"));
    assert!(say(&words).out.contains("Lost update"));
}

#[test]
fn a_mistake_is_an_error_with_its_line() {
    let folder = Folder::new();
    let said = say(&["interleavings", &save(&folder, &COUNTER.replace("set value", "set valu"))]);
    assert!(
        said.code == EXIT_INVALID_REQUEST && said.err.contains("line 2: column “valu” does not exist"),
        "{}",
        said.err
    );
}
