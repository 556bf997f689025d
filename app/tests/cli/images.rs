//! `potholes figure` and `potholes picture`.

use super::*;

#[test]
fn a_picture_is_taken_of_what_a_link_opens_and_of_two_runs() {
    let folder = Folder::new();
    let (one, both) = (folder.file("one.png"), folder.file("both.png"));
    let link = json(&["run", "raft", "--for", "1s", "--set", "nodes=3", "--json"]).1["link"]
        .as_str()
        .unwrap()
        .to_owned();
    let small = ["--size", "640x400"];
    let told = format!("#{link}&say=All%20is%20well&beside=nodes=5");
    assert_eq!(say(&[&["picture", "--open", &told, "-o", &one], &small[..]].concat()).err, "");
    let beside = ["picture", "raft", "--for", "1s", "--set", "nodes=3", "--beside"];
    assert_eq!(say(&[&beside[..], &["nodes=5", "-o", &both], &small].concat()).err, "");
    for file in [&one, &both] {
        assert!(std::fs::read(file).unwrap().starts_with(b"\x89PNG"));
    }
    for (wrong, why) in
        [("nodes=3", "nothing to compare"), ("nothing", "SETTING=VALUE"), ("nodes=x", "nodes")]
    {
        let said = say(&[&beside[..], &[wrong, "-o", &both]].concat());
        assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains(why), "{}", said.err);
    }
}

#[test]
fn a_picture_applies_a_links_view_and_can_hide_its_captions() {
    let folder = Folder::new();
    let file = folder.file("picture.png");
    let report = json(&["run", "raft", "--for", "1s", "--set", "nodes=3", "--json"]).1;
    let picture = |words: &str, options: &[&str]| {
        let link = format!("#{}{words}", report["link"].as_str().unwrap());
        let said = say(&[&["picture", "--open", &link, "--size", "640x520", "-o", &file], options].concat());
        assert_eq!(said.err, "");
        std::fs::read(&file).unwrap()
    };
    assert!(picture("&view=charts&select=n2", &[]) == picture("", &["--strip", "Charts", "--select", "n2"]));
    assert!(picture("&say=One", &[]) != picture("&say=Two", &[]));
    assert!(picture("&say=One", &["--no-captions"]) == picture("&say=Two", &["--no-captions"]));
}

#[test]
fn a_storys_scene_is_saved_without_the_window() {
    let folder = Folder::new();
    let run = concat!(env!("CARGO_MANIFEST_DIR"), "/state/gallery/paid-twice.txt");
    let save = |name: &str, options: &[&str]| {
        let file = folder.file(name);
        let said = say(&[&["picture", "--open", run, "--size", "1024x576", "-o", &file], options].concat());
        assert_eq!(said.code, EXIT_OK, "{}", said.err);
        std::fs::read_to_string(file).unwrap()
    };
    let scene = save("scene.svg", &["--scene", "--theme", "light"]);
    assert!(scene.contains(">The bug</text>") && scene.contains("<desc>A message diagram."));
    assert!(!scene.contains(">Show all<") && !scene.contains(">Share<") && !scene.contains(">Workbench<"));
    assert!(save("window.svg", &[]).contains(">Share</text>"));

    let fonts = resvg::usvg::FontdbResolver::new(|| {
        let mut database = resvg::usvg::fontdb::Database::new();
        database.load_font_data(assets::INTER.to_vec());
        database
    });
    let resolvers = resvg::usvg::Resolvers { font: &fonts, ..Default::default() };
    let tree = resvg::usvg::Tree::from_str(&scene, &Default::default(), &resolvers).unwrap();
    assert!(tree.has_text_nodes(), "the font is found");
    let mut pixmap = resvg::tiny_skia::Pixmap::new(1024, 576).unwrap();
    resvg::render(&tree, resvg::tiny_skia::Transform::default(), &mut pixmap.as_mut());
    let ink = pixmap.pixels().iter().filter(|pixel| pixel.green() < 160).count();
    assert!((2_000..100_000).contains(&ink), "{ink} pixels are dark");
}

#[test]
fn a_picture_is_refused_without_a_scene_or_a_known_format() {
    let folder = Folder::new();
    for (name, why) in [("x.svg", "there is no scene"), ("x.gif", ".png or .svg")] {
        let said = say(&["picture", "raft", "--for", "100ms", "--scene", "-o", &folder.file(name)]);
        assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains(why), "{}", said.err);
    }
}

#[test]
fn a_figure_is_listed_made_and_drawn() {
    let folder = Folder::new();
    let listed = say(&["figure", "raft"]);
    assert_eq!(listed.code, EXIT_OK);
    assert!(listed.out.contains("election-timeout"), "{}", listed.out);
    let (svg, png) = (folder.file("f.svg"), folder.file("f.png"));
    let made = say(&["figure", "raft", "election-timeout", "--runs", "8", "--json", "-o", &svg]);
    assert_eq!(made.code, EXIT_OK, "{}", made.err);
    let told: Value = serde_json::from_str(&made.out).unwrap();
    assert_eq!((told["schema"].as_u64(), told["runs"].as_u64()), (Some(2), Some(8)));
    assert_eq!(told["curves"].as_array().unwrap().len(), 5);
    let value = &told["values"][1];
    assert_eq!((value["what"].as_str(), value["published"].as_f64()), (Some("median"), Some(30.0)));
    assert!((15.0..70.0).contains(&value["here"].as_f64().unwrap()), "{value}");
    let again = say(&["figure", "raft", "election-timeout", "--runs", "8", "--json", "-o", &png]);
    assert_eq!(again.out, made.out, "whichever core was first");
    assert!(std::fs::read_to_string(&svg).unwrap().starts_with("<svg "));
    assert!(std::fs::read(&png).unwrap().starts_with(b"\x89PNG"));
    let person = say(&["figure", "raft", "election-timeout", "--runs", "2"]);
    assert!(person.out.contains("Checked by the test suite: means and medians"), "{}", person.out);
    for (words, told) in [
        (&["figure", "raft", "joy"][..], "Choose from election-randomness, election-timeout"),
        (&["figure", "raft", "election-timeout", "-o", "x.gif"], ".svg or .png"),
        (&["figure", "raft", "election-timeout", "--runs", "0"], "between 1 and 100000"),
        (&["figure", "raft", "election-timeout", "--theme", "grey"], "dark or light"),
        (&["figure", "waft"], "waft"),
    ] {
        let said = say(words);
        assert_eq!(said.code, EXIT_INVALID_REQUEST);
        assert!(said.err.contains(told), "{words:?}: {}", said.err);
    }
    let ended = say_if(&["figure", "raft", "election-randomness", "--json"], true);
    assert_eq!(ended.code, potholes::cli::EXIT_INCONCLUSIVE, "Ctrl-C ends it with what there is");
    assert!(serde_json::from_str::<Value>(&ended.out).is_ok());
}

#[test]
fn a_figure_gives_the_provenance_of_its_reference_values() {
    let folder = Folder::new();
    let svg = folder.file("f.svg");
    for (lab, id, provenance) in [
        ("paxos", "forced-writes", "published"),
        ("clocks", "marzullo", "derived"),
        ("functions", "overshoot", "ours"),
    ] {
        let text = say(&["figure", lab, id, "-o", &svg]).out;
        assert!(text.contains(&format!("The reference values are {provenance}")), "{text}");
        let drawing = std::fs::read_to_string(&svg).unwrap();
        assert!(drawing.contains(&format!("reference ({provenance})")), "{drawing}");
        for output in [&text, &drawing] {
            assert_eq!(output.contains("published"), provenance == "published", "{output}");
        }
        let json: Value = serde_json::from_str(&say(&["figure", lab, id, "--json"]).out).unwrap();
        for entry in [&json["curves"][0], &json["values"][0]] {
            assert_eq!(entry["provenance"], provenance);
            assert!(!entry["published"].is_null(), "{entry}");
        }
    }
}

#[test]
fn a_picture_is_the_same_every_time() {
    let folder = Folder::new();
    let file = folder.file("a.png");
    let picture = |more: &[&str]| {
        let base = ["picture", "--size", "400x300", "-o", &file];
        let said = say(&[&base[..], more].concat());
        assert_eq!((said.code, said.out.as_str(), said.err.as_str()), (EXIT_OK, "", ""), "{more:?}");
        std::fs::read(&file).unwrap()
    };
    let size = |png: &[u8]| {
        assert_eq!(png[..8], *b"\x89PNG\r\n\x1a\n");
        let side = |at: usize| u32::from_be_bytes(png[at..at + 4].try_into().unwrap());
        (side(16), side(20))
    };
    let dark = picture(&["raft", "--for", "2s", "--seed", "3"]);
    assert_eq!(size(&dark), (400, 300));
    assert_eq!(picture(&["raft", "--for", "2s", "--seed", "3"]), dark);
    assert_ne!(picture(&["raft", "--for", "2s", "--seed", "3", "--theme", "light"]), dark);
    assert_ne!(picture(&["raft", "--for", "3s", "--seed", "3"]), dark);
    assert_eq!(size(&picture(&["raft", "--for", "2s", "--scale", "2"])), (800, 600));
    let first = picture(&[]);
    assert_ne!(picture(&["--for", "2s"]), first);
    assert_ne!(picture(&["--lesson", "lost-write", "--step", "2"]), first);
}

#[test]
fn a_curve_has_one_name_in_the_table_the_picture_and_json() {
    let folder = Folder::new();
    let svg = folder.file("trips.svg");
    let words = ["figure", "percolator", "trips", "--runs", "1"];
    let table = say(&[&words[..], &["-o", &svg]].concat()).out;
    for text in [table, std::fs::read_to_string(&svg).unwrap()] {
        assert!(text.contains("sequential") && !text.contains("one after the other"), "{text}");
    }
    let json: Value = serde_json::from_str(&say(&[&words[..], &["--json"]].concat()).out).unwrap();
    assert_eq!(json["curves"][0]["name"], "sequential");
}

#[test]
fn the_charts_tab_is_found_by_its_title_and_by_its_id() {
    let folder = Folder::new();
    let [by_title, by_id] = ["Charts", "Figures"].map(|tab| {
        let png = folder.file(&format!("{tab}.png"));
        let said = say(&["picture", "raft", "--for", "1s", "--size", "700x560", "--strip", tab, "-o", &png]);
        assert_eq!(said.code, EXIT_OK, "{}", said.err);
        std::fs::read(&png).unwrap()
    });
    assert!(by_title == by_id);
}
