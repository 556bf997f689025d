//! Behaviour that all commands share: help, bad input, closed output and the window.

use super::*;

#[test]
fn every_command_accepts_a_link_with_options() {
    let words = ["run", "raft", "--for", "2s", "--seed", "9", "--at", "1s crash n2", "--json"];
    let link = json(&words).1["link"].as_str().unwrap().to_owned();
    let folder = Folder::new();
    let (png, lesson) = (folder.file("x.png"), folder.file("x.md"));
    for beside in
        ["&play", "&present", "&embed&say=Two%20go%20on", "&present&show=logs&stop=1s%20n2%20is%20gone"]
    {
        let link = format!("https://example.org/#{link}{beside}");
        for words in [
            &["replay", &link][..],
            &["run", &link],
            &["run", &link, "--seed", "3"],
            &["check", &link],
            &["picture", "--open", &link, "--size", "640x400", "-o", &png],
            &["lesson", "new", &link],
            &["grade", &format!("{link}&task=x&goal=down(n2)")],
        ] {
            let said = say(words);
            assert_eq!(said.code, EXIT_OK, "{words:?}: {}{}", said.out, said.err);
        }
        let _ = std::fs::remove_file(&lesson);
    }
}

#[test]
fn without_a_display_alternatives_are_suggested() {
    let said = say(&[]);
    assert_eq!((said.code, said.out.as_str()), (EXIT_INVALID_REQUEST, ""));
    for way in
        ["no display", "potholes run", "potholes sweep", "potholes picture", "potholes serve", "--help"]
    {
        assert!(said.err.contains(way), "{}", said.err);
    }
}

#[test]
fn the_window_opens_on_its_argument() {
    let link =
        json(&["run", "raft", "--for", "2s", "--seed", "9", "--json"]).1["link"].as_str().unwrap().to_owned();
    let opened = RefCell::new(Vec::new());
    let open = |words: &[&str]| {
        let mut surroundings = CliEnvironment {
            out: &mut io::sink(),
            err: &mut io::sink(),
            watched: false,
            window: &|shown| {
                opened.borrow_mut().push(shown.map(|shown| match shown {
                    LaunchTarget::Run(link) => {
                        run::Run::from_link(&link, catalog::LABS).unwrap().run.seed.to_string()
                    }
                    LaunchTarget::History(history) => history.file_name().to_owned(),
                    LaunchTarget::Own(_, path) => path.to_string_lossy().into_owned(),
                }));
                Ok(())
            },
            interrupted: &|| Arc::new(AtomicBool::new(false)),
        };
        run_with_environment(
            std::iter::once("potholes").chain(words.iter().copied()).map(Into::into),
            &mut surroundings,
        )
    };
    assert_eq!(
        (open(&[]), open(&["--open", &link]), open(&["--open", "nothing"])),
        (EXIT_OK, EXIT_OK, EXIT_INVALID_REQUEST)
    );
    let scratch = Folder::new();
    let history = scratch.file("read.edn");
    let text =
        "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 4}";
    std::fs::write(&history, text).unwrap();
    let lesson = scratch.file("first.md");
    assert_eq!(
        say(&["lesson", "new", &link, "-o", &lesson]).code,
        EXIT_INVALID_REQUEST,
        "nothing was done in that run"
    );
    std::fs::write(&lesson, "---\ntitle: T\nlab: raft\n---\n## One {#one}\nCrash it.\nuntil: down(n1)\n")
        .unwrap();
    assert_eq!(
        (open(&[&link]), open(&[&history]), open(&["swep"])),
        (EXIT_OK, EXIT_OK, EXIT_INVALID_REQUEST)
    );
    assert_eq!(open(&[&lesson]), EXIT_OK);
    let run = || Some("9".to_owned());
    assert_eq!(*opened.borrow(), [None, run(), run(), Some("read.edn".to_owned()), Some(lesson)]);
}

#[test]
fn help_is_not_an_error() {
    for words in [&["--help"][..], &["run", "--help"], &["help", "sweep"], &["--version"]] {
        let said = say(words);
        assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""), "{words:?}");
        assert!(!said.out.is_empty());
    }
    let said = say(&["run", "--help"]);
    assert!(said.out.contains("partition n1 n2 | n3"), "{}", said.out);
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let said = say(&["completions", shell]);
        assert_eq!((said.code, said.out.contains("sweep")), (EXIT_OK, true), "{shell}");
    }
}

#[test]
fn malformed_input_is_reported_and_changes_nothing() {
    let folder = Folder::new();
    let (binary, long, run) = (folder.file("binary"), folder.file("long"), folder.file("run"));
    let (png, odd) = (folder.file("x.png"), folder.file("odd"));
    std::fs::write(&binary, [0xff, 0, 0xfe, 1]).unwrap();
    std::fs::write(&long, "1s heal\n".repeat(100_000)).unwrap();
    std::fs::write(&run, "potholes 1\nlab raft 1\nseed 1\nseed 2\n").unwrap();
    std::fs::write(&odd, "potholes 99\n").unwrap();
    let big = "9".repeat(400);
    let requests: &[(&[&str], &str)] = &[
        (&["fly"], "fly"),
        (&["run"], "LAB"),
        (&["run", "raft", "raft"], "raft"),
        (&["run", "nowhere"], "raft"),
        (&["run", "raft", "--seed", "x"], "x"),
        (&["run", "raft", "--seed", "-1"], "-1"),
        (&["run", "raft", "--seed", "9007199254740992"], "2^53"),
        (&["run", "raft", "--seed", &big], "invalid"),
        (&["run", "raft", "--for", "soon"], "soon"),
        (&["run", "raft", "--for", "0s"], "0s"),
        (&["run", "raft", "--for", "11h"], "ten hours"),
        (&["run", "raft", "--set", "nodes"], "nodes"),
        (&["run", "raft", "--set", "nodes=99"], "1 to 9"),
        (&["run", "raft", "--set", "nodes=-1"], "1 to 9"),
        (&["run", "raft", "--set", "=3"], "unknown setting"),
        (&["run", "raft", "--set", &big], "SETTING=VALUE"),
        (&["run", "raft", "--chaos", "lots"], "medium"),
        (&["run", "raft", "--at", "heal"], "heal"),
        (&["run", "raft", "--at", ""], "at"),
        (&["run", "raft", "--at", "1s"], "command"),
        (&["run", "raft", "--at", "1s crash n99"], "n99"),
        (&["run", "raft", "--at", "1s explode n1"], "explode"),
        (&["run", "raft", "--at", "1s set nodes=3"], "nodes"),
        (&["run", "raft", "--script", "/no/such/file"], "/no/such/file"),
        (&["run", "raft", "--script", &binary], "text"),
        (&["run", "raft", "--script", &long], "longer"),
        (&["run", "raft", "--script", &run], "line 4"),
        (&["run", "raft", "--for", "1s", "--save", "/no/such/folder/x"], "/no/such/folder/x"),
        (&["run", "raft", "--for", "1s", "--history", "/no/such/folder/x"], "/no/such/folder/x"),
        (&["sweep", "raft"], "--seeds"),
        (&["sweep", "raft", "--seeds", "5"], "A..B"),
        (&["sweep", "raft", "--seeds", "5..1"], "A..B"),
        (&["sweep", "raft", "--seeds", "0..=5"], "A..B"),
        (&["sweep", "raft", "--seeds", "0..9007199254740993"], "2^53"),
        (&["sweep", "raft", "--seeds", "0..5", "--seed", "3"], "--seeds"),
        (&["sweep", "raft", "--seeds", "0..5", "--jobs", "0"], "--jobs"),
        (&["sweep", "raft", "--seeds", "0..5", "--jobs", "99999"], "--jobs"),
        (&["sweep", "raft", "--seeds", "0..5", "--shard", "3/3"], "--shard"),
        (&["replay"], "FILE|LINK"),
        (&["replay", "/no/such/file"], "/no/such/file"),
        (&["replay", "2AAAA"], "damaged"),
        (&["replay", ""], "empty"),
        (&["replay", &run], "line 4"),
        (&["replay", &odd], "format 99"),
        (&["replay", &binary], "text"),
        (&["replay", folder.0.to_str().unwrap()], "not a file"),
        (&["--open", "/no/such/file"], "/no/such/file"),
        (&["lab"], "ID"),
        (&["lab", "nowhere"], "nowhere"),
        (&["check", &run, "--memory", "much"], "2GB"),
        (&["lesson"], "check"),
        (&["lesson", "check", "nowhere"], "lost-write"),
        (&["picture", "raft"], "--output"),
        (&["picture", "raft", "-o", &odd], ".png"),
        (&["picture", "raft", "--lesson", "lost-write", "-o", &png], "--lesson"),
        (&["picture", "--lesson", "nowhere", "-o", &png], "lost-write"),
        (&["picture", "--lesson", "lost-write", "--step", "99", "-o", &png], "--step"),
        (&["picture", "--lesson", "lost-write", "--seed", "1", "-o", &png], "--seed"),
        (&["picture", "--for", "9h", "-o", &png], "--for"),
        (&["picture", "raft", "--size", "big", "-o", &png], "1280x800"),
        (&["picture", "raft", "--size", "1x1", "-o", &png], "64"),
        (&["picture", "raft", "--size", "60000x60000", "-o", &png], "8192"),
        (&["picture", "raft", "--size", "8000x8000", "-o", &png], "million"),
        (&["picture", "raft", "--theme", "pink", "-o", &png], "pink"),
        (&["picture", "raft", "--scale", "NaN", "-o", &png], "NaN"),
        (&["picture", "raft", "--scale", "100", "-o", &png], "1 to 4"),
        (&["picture", "raft", "--for", "1s", "--select", "n77", "-o", &png], "n77"),
        (&["picture", "raft", "--for", "1s", "--select", "?", "-o", &png], "?"),
        (&["completions", "csh"], "bash"),
    ];
    for (words, named) in requests {
        let said = say(words);
        assert_eq!((said.code, said.out.as_str()), (EXIT_INVALID_REQUEST, ""), "{words:?}: {}", said.err);
        assert!(said.err.contains(named), "{words:?}: {}", said.err);
        assert!(said.err.len() < 4_000, "{words:?}: {}", said.err);
    }
    assert!(!std::path::Path::new(&png).exists());
    assert_eq!(std::fs::read_to_string(&odd).unwrap(), "potholes 99\n");
}

/// A writer that accepts a given number of writes and then fails.
struct Closing(usize, io::ErrorKind);

impl Write for Closing {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0 == 0 {
            return Err(self.1.into());
        }
        self.0 -= 1;
        Ok(bytes.len())
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn a_broken_pipe_is_not_an_error_but_a_full_disk_is() {
    let all: &[&[&str]] = &[
        &["labs"],
        &["lab", "raft"],
        &["run", "raft", "--for", "1s"],
        &["lesson", "check", testkit::pick_by_test_depth("moving-picture", "lost-write")],
        &["--help"],
    ];
    for words in all {
        let mut err = Vec::new();
        let gone = &mut Closing(0, io::ErrorKind::BrokenPipe);
        assert_eq!(say_to(words, gone, &mut err, false), EXIT_OK, "{words:?}");
        assert_eq!(err, b"", "{words:?}");
        let full = &mut Closing(0, io::ErrorKind::StorageFull);
        assert_eq!(say_to(words, full, &mut err, false), EXIT_INVALID_REQUEST, "{words:?}");
    }
    // The sweep stops soon after its output is closed, long before it runs out of seeds.
    let endless: Vec<&str> =
        BREAKS.iter().map(|word| if *word == "0..2000" { "0..9007199254740992" } else { word }).collect();
    let gone = &mut Closing(1, io::ErrorKind::BrokenPipe);
    let code = say_to(&[&endless[..], &["--keep-going"]].concat(), gone, &mut Vec::new(), false);
    assert_eq!(code, EXIT_VIOLATION);
    let gone = &mut Closing(0, io::ErrorKind::BrokenPipe);
    let held = ["sweep", "raft", "--seeds", "0..2", "--for", "1s"];
    assert_eq!(say_to(&held, gone, &mut Vec::new(), false), EXIT_OK);
    // A closed standard error does not change the exit code either.
    let (out, err) = (&mut Vec::new(), &mut Closing(0, io::ErrorKind::BrokenPipe));
    assert_eq!(say_to(&["fly"], out, err, false), EXIT_INVALID_REQUEST);
}
