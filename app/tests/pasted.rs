//! Links that mail and chat programs have mangled, and truncated runs, in the CLI and in the GUI.

use potholes::cli::{EXIT_INVALID_REQUEST, EXIT_OK};
use run::format::pasted_link::{self, ExtractLinkError};
use run::{Playback, Run};
use serde_json::Value;
use sim::RunPosition;
use state::State;
use state::storage::saved_state::SavedState;

use crate::support::{Folder, say_if};

const HOMEWORK: &str = "---\ntitle: Stop the second node\nlab: raft seed=7 nodes=3\nfor: 20ms\nfaults: 1\ngoal: down(n2)\n---\n\
    Crash **n2**.\n";
const RUN: &str = "potholes 1\nlab raft\nset nodes=3\nseed 7\nfor 20ms\nat 10ms crash n2\n";
const PAGE: &str = "https://example.org/potholes/";

fn run() -> Run {
    Run::parse(RUN, catalog::LABS).unwrap().run
}

fn link(run: &Run) -> String {
    run.to_link(RunPosition::end_of(run.end), None)
}

/// Encodes a text as an uncompressed link.
fn plain_link(text: &str) -> String {
    const DIGITS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let bits: Vec<u8> =
        text.bytes().flat_map(|byte| (0..8).rev().map(move |bit| (byte >> bit) & 1)).collect();
    let digit = |six: &[u8]| six.iter().fold(0, |value, bit| value * 2 + bit) << (6 - six.len());
    std::iter::once('1')
        .chain(bits.chunks(6).map(|six| char::from(DIGITS[usize::from(digit(six))])))
        .collect()
}

fn window() -> State {
    State::new(Playback::new(Run::new(catalog::lab("raft").unwrap())), SavedState::default())
}

/// Breaks `text` into lines of `width` characters.
fn wrap(text: &str, width: usize, separator: &str) -> String {
    let letters: Vec<char> = text.chars().collect();
    letters.chunks(width).map(String::from_iter).collect::<Vec<_>>().join(separator)
}

fn percent_encode(text: &str) -> String {
    let encode =
        |c: char| if "%:/#?&=".contains(c) { format!("%{:02X}", u32::from(c)) } else { c.to_string() };
    text.chars().map(encode).collect()
}

fn quoted_printable(text: &str) -> String {
    wrap(text, 60, "\n").replace('=', "=3D").replace('\n', "=\r\n")
}

fn safe_link(url: &str) -> String {
    let url = percent_encode(url);
    format!(
        "https://eur01.safelinks.protection.outlook.com/?url={url}&data=05%7C02%7Cada&sdata=q%2Bw%3D&reserved=0"
    )
}

fn google(url: &str) -> String {
    format!("https://www.google.com/url?q={}&sa=D&source=editors&usg=AOvVaw2x", percent_encode(url))
}

fn proofpoint_v2(url: &str) -> String {
    let url =
        percent_encode(url).replace('-', "%2D").replace('_', "%5F").replace("%2F", "_").replace('%', "-");
    format!(
        "https://urldefense.proofpoint.com/v2/url?u={url}&d=DwMFaQ&c=2x-y&r=2AbCdEfGhIjKlMnOpQrStU&m=z&s=w&e="
    )
}

/// The forms in which a link arrives. `words` is what follows the `#`.
fn forms(words: &str) -> Vec<(&'static str, String)> {
    let (url, query) = (format!("{PAGE}#{words}"), format!("http://127.0.0.1:8080/?r={words}"));
    let html = url.replace('&', "&amp;");
    let v3 = format!("https://urldefense.com/v3/__{}__;Iw!!AbC!dEf-gH$", url.replace('#', "*"));
    vec![
        ("bare", words.to_owned()),
        ("fragment", format!("#{words}")),
        ("address", url.clone()),
        ("query", query.clone()),
        ("query with tracking", format!("{query}&utm_source=chat&fbclid=IwAR2x")),
        ("query after tracking", format!("http://127.0.0.1:8080/?utm_source=chat&r={words}")),
        ("query and empty fragment", format!("{query}#")),
        ("angle brackets", format!("<{url}>")),
        ("URL: prefix", format!("<URL:{url}>")),
        ("parentheses", format!("({url})")),
        ("parentheses and full stop", format!("({url}).")),
        ("square brackets", format!("[{url}]")),
        ("double quotes", format!("\"{url}\"")),
        ("single quotes", format!("'{url}'")),
        ("curly quotes", format!("“{url}”")),
        ("guillemets", format!("«\u{a0}{url}\u{a0}»")),
        ("backticks", format!("`{url}`")),
        ("bold", format!("**{url}**")),
        ("italics", format!("_{url}_")),
        ("full stop", format!("{url}.")),
        ("comma", format!("See {url}, thanks")),
        ("exclamation mark", format!("Done: {url}!")),
        ("question mark", format!("Is it {query}?")),
        ("ideographic full stop", format!("{url}。")),
        (
            "letter",
            format!(
                "Dear Ms Lee,\r\n\r\nexercise #2 of 2026:\r\n{url}\r\nAda\r\n-- \r\nhttps://ada.example/#about"
            ),
        ),
        ("command line", format!("potholes replay '#{words}'")),
        ("wrapped", wrap(&url, 72, "\n")),
        ("wrapped with CRLF and signature", format!("{}\r\nBest regards\r\nAda", wrap(&url, 64, "\r\n"))),
        ("wrapped and indented", format!("<{}>", wrap(&query, 50, "\n    "))),
        ("wrapped and quoted", format!("Ada wrote:\n> {}\n>\n> Ada", wrap(&url, 70, "\n> "))),
        ("wrapped and quoted twice", format!(">> {}", wrap(&url, 40, " \n> > "))),
        ("quoted-printable", quoted_printable(&url)),
        ("quoted-printable query", quoted_printable(&query)),
        ("quoted-printable HTML", quoted_printable(&format!("<a href=\"{html}\">my run</a>"))),
        ("%23", url.replace('#', "%23")),
        ("percent-encoded", percent_encode(&url)),
        ("&amp;", html.clone()),
        ("HTML", format!("<p><a href=\"{html}\">{html}</a></p>")),
        ("HTML with shortened text", format!("<a href='{html}'>{}…</a>", &url[..60])),
        ("HTML with word breaks", wrap(&url, 30, "<wbr>")),
        ("escaped HTML", format!("&lt;{html}&gt;")),
        ("Markdown", format!("[my run]({url})")),
        ("Markdown with both", format!("[{url}]({url} \"title\")")),
        ("Markdown escapes", url.replace('_', "\\_").replace('#', "\\#").replace('&', "\\&")),
        ("Slack", format!("<{html}|my run>")),
        ("Outlook plain text", format!("{url}<{}>", safe_link(&url))),
        ("JSON", format!("{{\"text\":\"{}\"}}", url.replace('/', "\\/").replace('&', "\\u0026"))),
        ("zero-width spaces", wrap(&url, 20, "\u{200b}")),
        ("Safe Links", safe_link(&url)),
        ("Safe Links query", safe_link(&query)),
        ("Safe Links wrapped", format!("> {}", wrap(&safe_link(&url), 71, "\n> "))),
        ("Safe Links quoted-printable", quoted_printable(&safe_link(&url))),
        ("Google", google(&url)),
        ("Google inside Safe Links", safe_link(&google(&url))),
        ("Proofpoint v2", proofpoint_v2(&url)),
        ("Proofpoint v3", v3.clone()),
        ("Proofpoint v3 wrapped", wrap(&v3, 72, "\n")),
    ]
}

#[test]
fn every_form_gives_back_the_link_with_its_options() {
    let (run, assignment) = (link(&run()), lessons::format::link_encoding::encode_text_for_url(HOMEWORK));
    let mut misread = Vec::new();
    for words in [
        run.clone(),
        format!("{run}&assignment={assignment}"),
        format!("{run}&task=Crash%20the%20second&faults=1&goal=down(n2)"),
        format!("embed&{run}&play"),
        format!("assignment={assignment}"),
    ] {
        for (form, text) in forms(&words) {
            let read = pasted_link::extract_link(&text);
            if read != Ok(format!("#{words}")) {
                misread.push(format!("{form}: {text}\n gives {read:?}"));
            }
        }
    }
    assert!(misread.is_empty(), "{}", misread.join("\n"));
}

#[test]
fn a_link_may_be_wrapped_at_any_width() {
    let words = format!(
        "{}&assignment={}",
        link(&run()),
        lessons::format::link_encoding::encode_text_for_url(HOMEWORK)
    );
    for width in 30..testkit::pick_by_test_depth(50, 200) {
        for separator in ["\n", "\r\n> ", " ", " > "] {
            let text = format!("{}{separator}Ada", wrap(&format!("{PAGE}?r={words}"), width, separator));
            assert_eq!(pasted_link::extract_link(&text), Ok(format!("#{words}")), "{text}");
        }
    }
}

#[test]
fn a_hand_written_link_keeps_its_sentences() {
    let words =
        format!("{}&stop=5ms Look at n2 (the follower).&goal=n1.term > 3&say=It is down!", link(&run()));
    assert_eq!(pasted_link::extract_link(&format!("{PAGE}#{words}")), Ok(format!("#{words}")));
}

#[test]
fn replay_grade_and_the_window_read_every_form() {
    let folder = Folder::new();
    let (homework, mail) = (folder.file("homework.md"), folder.file("mail.txt"));
    std::fs::write(&homework, HOMEWORK).unwrap();
    let replayed = |from: &str| {
        let said = say_if(&["replay", from, "--json"], false);
        assert_eq!(said.err, "", "{from}");
        serde_json::from_str::<Value>(&said.out).unwrap()["trace_hash"].clone()
    };
    let expected = replayed(&link(&run()));
    let forms = forms(&format!("{}&play", link(&run())));
    for (form, text) in forms.iter().step_by(testkit::pick_by_test_depth(3, 1)) {
        std::fs::write(&mail, text).unwrap();
        assert_eq!([replayed(text), replayed(&mail)], [expected.clone(), expected.clone()], "{form}");
        let said = say_if(&["grade", "--assignment", &homework, text, &mail], false);
        assert_eq!(said.code, EXIT_OK, "{form}: {}", said.out);
        let (mut pasted_into, mut dropped_on) = (window(), window());
        pasted_into.open_link_or_run_text(text).unwrap();
        dropped_on.open_file("mail.txt", text.as_bytes());
        assert_eq!([pasted_into.playback.run(), dropped_on.playback.run()], [&run(), &run()], "{form}");
    }
}

#[test]
fn two_runs_in_one_mail_are_refused_but_a_quoted_assignment_is_ignored() {
    let mut other = run();
    other.seed = 8;
    let (mine, other) = (link(&run()), link(&other));
    let two = format!("{PAGE}#{mine}\nor {}", safe_link(&format!("{PAGE}#{other}")));
    assert_eq!(pasted_link::extract_link(&two), Err(ExtractLinkError::MultipleLinks(2)));
    let quoted =
        format!("\n\n> {PAGE}#assignment={}", lessons::format::link_encoding::encode_text_for_url(HOMEWORK));
    assert_eq!(pasted_link::extract_link(&format!("{PAGE}#{mine}{quoted}")), Ok(format!("#{mine}")));
    assert!(matches!(
        pasted_link::extract_link(&format!("{PAGE}#{}{quoted}", &mine[..40])),
        Err(ExtractLinkError::Damaged(_))
    ));
}

#[test]
fn a_damaged_run_does_not_open_as_its_assignment() {
    let text = format!(
        "{PAGE}#{}&assignment={}",
        &link(&run())[..50],
        lessons::format::link_encoding::encode_text_for_url(HOMEWORK)
    );
    assert_eq!(say_if(&["replay", &text], false).code, EXIT_INVALID_REQUEST);
    assert!(window().open_link_or_run_text(&text).is_err());
}

#[test]
fn no_prefix_of_a_file_or_a_link_silently_opens_as_another_run() {
    let text = run().to_text(Some(RunPosition::end_of(run().end)), Some(7));
    for end in 0..text.len() {
        if let Ok(opened) = Run::parse_checking_truncation(&text[..end], catalog::LABS) {
            assert!(opened.run == run() || opened.warning.unwrap().contains("truncated"), "{}", &text[..end]);
        }
    }
    let plain = plain_link(&text);
    assert_eq!(
        pasted_link::extract_link(&format!("{}\nAda", wrap(&plain, 40, "\n"))),
        Ok(format!("#{plain}"))
    );
    for whole in [link(&run()), plain] {
        for end in 0..whole.len() {
            let found = pasted_link::extract_link(&format!("{PAGE}#{}\nBest regards", &whole[..end]));
            if let Some(opened) = found.ok().and_then(|link| Run::from_link(&link, catalog::LABS).ok()) {
                assert!(opened.run == run() || opened.warning.unwrap().contains("truncated"), "{end}");
            }
        }
    }
}

#[test]
fn commands_warn_of_a_truncated_file_but_not_of_a_hand_written_one() {
    let folder = Folder::new();
    let (file, homework) = (folder.file("run.txt"), folder.file("homework.md"));
    std::fs::write(&homework, HOMEWORK).unwrap();
    let saved = run().to_text(Some(RunPosition::START), None);
    for (text, warns) in [(&saved[..saved.find("at 10ms").unwrap()], true), (&saved, false), (RUN, false)] {
        std::fs::write(&file, text).unwrap();
        for words in [
            &["replay", &file][..],
            &["run", &file],
            &["run", "raft", "--script", &file],
            &["sweep", &file, "--seeds", "1..2"],
            &["grade", "--assignment", &homework, &file],
        ] {
            let said = say_if(words, false);
            assert_eq!(format!("{}{}", said.out, said.err).contains("truncated"), warns, "{words:?}: {text}");
        }
        let mut state = window();
        state.open_file("run.txt", text.as_bytes());
        assert_eq!(state.playback.replay_mismatch_warning().is_some(), warns, "{text}");
    }
}

#[test]
fn any_text_is_read_or_refused() {
    let forms = forms(&format!("{}&say=x%20y", link(&run())));
    let texts: Vec<&str> = forms.iter().map(|(_, text)| text.as_str()).collect();
    crate::random::texts(10_000, &texts, |text| {
        if let Ok(link) = pasted_link::extract_link(text) {
            assert!(link.starts_with('#'), "{text}");
        }
    });
}

#[test]
fn the_table_quotes_semicolons_and_says_which_hand_in_is_later() {
    let folder = Folder::new();
    let homework = folder.file("homework.md");
    std::fs::write(&homework, HOMEWORK).unwrap();
    for (file, receipt) in [
        ("Ada.txt", "hand-in 1 from Ada, received 2026-03-01 09:00:00 UTC"),
        ("Ada-2.txt", "hand-in 2 from Ada, received 2026-03-01 09:00:00 UTC"),
        ("Bob;Lee.txt", "hand-in 1 from Bob, received 2026-03-01 10:00:00 UTC"),
    ] {
        std::fs::write(folder.file(file), format!("{}\n\n{receipt}\n", link(&run()))).unwrap();
    }
    let said = say_if(&["grade", "--assignment", &homework, "--csv", folder.0.to_str().unwrap()], false);
    assert!(said.out.contains("\n\"Bob;Lee.txt\",yes,"), "{}", said.out);
    let rows = csv::Reader::from_reader(said.out.as_bytes()).into_records().map(Result::unwrap);
    assert_eq!(
        rows.map(|row| format!("{}: {}", &row[0], &row[8])).collect::<Vec<_>>(),
        [
            "Ada-2.txt: received 2026-03-01 09:00:00 UTC, the latest of 2 submissions from Ada",
            "Ada.txt: received 2026-03-01 09:00:00 UTC; Ada later submitted Ada-2.txt",
            "Bob;Lee.txt: ",
        ]
    );
}
