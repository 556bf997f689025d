//! Renders a lesson as a static HTML page, which can be printed, translated, searched and previewed. Each step has its text, its
//! figure with the same marks, and a link into the live step.

mod illustration;

use std::fmt::Write;
use text::escape::escape_markup;

use actions::{Action, LessonAction};
use lessons::condition::ConditionEventWindow;
use lessons::format::notes::Note;
use lessons::format::prose::{Paragraph, RenderedProseSpan};
use lessons::scene::{MarkedPhrase, Passage};
use lessons::{Lesson, StepPhase};
use run::{Playback, Run};
use state::State;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::SavedState;
use window::App;

/// The name of the page that lists all lessons.
pub const INDEX_FILE: &str = "lessons.html";

const STYLE: &str = include_str!("lesson_pages/article.css");

/// A file's name and contents.
pub type PageFile = (String, Vec<u8>);

fn spans_as_html(spans: &[RenderedProseSpan]) -> String {
    let html = spans.iter().map(|span| match span {
        RenderedProseSpan::Plain(text) | RenderedProseSpan::Value(text) => escape_markup(text),
        RenderedProseSpan::Strong(text) => format!("<strong>{}</strong>", escape_markup(text)),
        RenderedProseSpan::Code(text) => format!("<code translate=\"no\">{}</code>", escape_markup(text)),
    });
    html.collect()
}

/// A paragraph in which each marked phrase has the letter that the figure shows.
fn paragraph(
    spans: &[RenderedProseSpan],
    phrases: &[MarkedPhrase],
    is_its_passage: impl Fn(Passage) -> bool,
) -> String {
    if spans.is_empty() {
        return String::new();
    }
    let mut html = "<p>".to_owned();
    let mut written = 0;
    for phrase in phrases.iter().filter(|phrase| is_its_passage(phrase.passage)) {
        let Some((before, marked)) =
            spans.get(written..phrase.spans.start).zip(spans.get(phrase.spans.clone()))
        else {
            continue;
        };
        let _ = write!(
            html,
            "{}<b class=\"letter\" translate=\"no\">{}</b><span class=\"mark\">{}</span>",
            spans_as_html(before),
            phrase.mark.letter(),
            spans_as_html(marked),
        );
        written = phrase.spans.end;
    }
    html + spans_as_html(&spans[written..]).as_str() + "</p>\n"
}

/// Wraps `body` in a whole document. `head` has further tags for its head.
fn document(title: &str, description: &str, head: &str, body: &str) -> Vec<u8> {
    let (title, description) = (escape_markup(title), escape_markup(description));
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <title>{title} · Potholes</title>\n<meta name=\"description\" content=\"{description}\">\n\
         <meta property=\"og:title\" content=\"{title}\">\n<meta property=\"og:description\" content=\"{description}\">\n\
         {head}<link rel=\"icon\" href=\"icon.svg\">\n<style>\n{STYLE}</style>\n</head>\n<body>\n\
         <nav><a href=\"./\">Potholes</a> · <a href=\"{INDEX_FILE}\">All lessons</a></nav>\n\
         <main>\n<h1>{title}</h1>\n{body}</main>\n</body>\n</html>\n"
    )
    .into_bytes()
}

fn page_name(lesson: &Lesson) -> String {
    format!("lesson-{}.html", lesson.id)
}

/// The page that lists `all` lessons by learning path.
pub fn index_page(all: &[&Lesson]) -> PageFile {
    let mut body = String::new();
    let mut paths: Vec<&str> = Vec::new();
    for lesson in all {
        if !paths.contains(&lesson.path.as_str()) {
            paths.push(&lesson.path);
        }
    }
    for path in paths {
        let _ = writeln!(
            body,
            "<h2>{}</h2>\n<ol>",
            escape_markup(&state::pages::home::learning_path_title(path))
        );
        let mut on_path: Vec<_> = all.iter().filter(|lesson| lesson.path == path).collect();
        on_path.sort_by_key(|lesson| lesson.number);
        for lesson in on_path {
            let _ = writeln!(
                body,
                "<li><a href=\"{}\">{}</a></li>",
                page_name(lesson),
                escape_markup(&lesson.title)
            );
        }
        body.push_str("</ol>\n");
    }
    (INDEX_FILE.to_owned(), document("Lessons", "Learn distributed systems by breaking them.", "", &body))
}

/// What the current step asks of the learner.
fn question(course: &ActiveLesson) -> String {
    let mut html = String::new();
    if let Some(goal) = course.current_step().goal.as_deref() {
        let _ = writeln!(html, "<p><strong>Goal:</strong> {}</p>", escape_markup(goal));
    }
    if let Some(prediction) = &course.current_step().predict {
        let _ =
            writeln!(html, "<p><strong>Predict:</strong> {}</p>\n<ul>", escape_markup(&prediction.question));
        for index in
            lessons::check::guessability::choice_display_order(course.lesson(), course.current_step())
        {
            let _ = writeln!(html, "<li>{}</li>", escape_markup(&prediction.choices[index].text));
        }
        html.push_str("</ul>\n");
    }
    if let Some(task) = course.current_step().history_task() {
        let question = format!("Start with “{}”, and make {}.", task.setup.history, task.goal.describe());
        let _ = writeln!(html, "<p><strong>Exercise:</strong> {}</p>", escape_markup(&question));
    }
    if let Some(attempt) = &course.attempt {
        let _ = writeln!(
            html,
            "<p><strong>Exercise:</strong> {}</p>",
            escape_markup(&attempt.exercise.question()).replace('\n', "<br>\n")
        );
    }
    if let Some(Ok(case)) = course.node_attempt.as_ref().map(|attempt| &attempt.case) {
        let _ = writeln!(
            html,
            "<p><strong>Exercise:</strong> {}</p>\n<ul>",
            escape_markup(&case.question.prompt)
        );
        for choice in &case.question.choices {
            let _ = writeln!(html, "<li>{}</li>", escape_markup(choice));
        }
        html.push_str("</ul>\n");
    }
    html
}

/// A note or a proof. Each of a proof's counterexamples links to its run.
fn note_as_html(note: &Note, lesson: &Lesson, playback: &Playback) -> Result<String, String> {
    let render = |text: &Paragraph| spans_as_html(&text.render(playback, ConditionEventWindow::default()));
    let mut html = "<aside>\n".to_owned();
    for id in &note.ids {
        let _ = write!(html, "<span id=\"{}\"></span>", escape_markup(id));
    }
    let _ = writeln!(html, "<h3>{}</h3>", escape_markup(&note.title));
    for block in &note.blocks {
        let number = block.number.map(|number| format!("<strong>{number}.</strong> ")).unwrap_or_default();
        let _ = writeln!(html, "<p>{number}{}</p>", render(&block.text));
        let Some(counterexample) = &block.counterexample else { continue };
        let _ = writeln!(
            html,
            "<p class=\"source\"><a href=\"./#{}\">{}</a>. {}</p>",
            escape_markup(run::format::link::url_payload(&counterexample.play(lesson)?.shareable_link())),
            escape_markup(&counterexample.cause(lesson)),
            render(&counterexample.then),
        );
    }
    Ok(html + "</aside>\n")
}

/// The answer to the current step's question or exercise, once it is done.
fn answer(course: &ActiveLesson, playback: &Playback) -> Option<String> {
    let of_node = || {
        let case = course.node_attempt.as_ref()?.case.as_ref().ok()?;
        case.question.choices.get(case.answer).cloned()
    };
    let of_prediction = course.answer_feedback(playback).map(|reply| reply.truth);
    of_prediction
        .or_else(|| Some(course.attempt.as_ref()?.answer.clone()))
        .or_else(of_node)
        .or_else(|| Some(course.current_step().history_task()?.solution.to_string()))
}

/// Solves the current step. Returns its text before and after the figure.
fn solve_step(course: &mut ActiveLesson, playback: &mut Playback) -> Result<[String; 2], String> {
    course.play_until_learner_must_act(playback)?;
    let intro = course.session().render_intro(playback);
    let question = question(course);
    course.perform_solution(playback)?;
    if course.phase() != StepPhase::Done {
        return Err("its solution does not complete it".to_owned());
    }

    // The figure shows the finished step, so the letters are those at the end.
    let phrases = course.session().marked_phrases(playback);
    let mut before = String::new();
    for (index, spans) in intro.iter().enumerate() {
        before += &paragraph(spans, &phrases, |passage| passage == Passage::Intro(index));
    }

    let mut after = String::new();
    if let Some(answer) = answer(course, playback) {
        let _ = writeln!(after, "<p><strong>Answer:</strong> {}</p>", escape_markup(&answer));
    }
    if let Some(reply) = course.answer_feedback(playback) {
        after += &paragraph(&reply.words, &phrases, |passage| matches!(passage, Passage::Reply(_)));
    }
    for spans in course.session().render_closing_text(playback) {
        after += &paragraph(&spans, &phrases, |passage| passage == Passage::Closing);
    }
    Ok([before + question.as_str(), after])
}

/// Plays the step with this `number`, which `app` has just begun. Returns its section of the page, and adds its pictures to `files`.
fn step_section(
    app: &mut App,
    lesson: &Lesson,
    number: usize,
    files: &mut Vec<PageFile>,
) -> Result<String, String> {
    let State { lesson: Some(course), playback, .. } = app.state_mut() else {
        return Err("the lesson is not open".to_owned());
    };
    let [before, after] = solve_step(course, playback)?;

    app.state_mut().reveal_panels_for_lesson_step();
    let illustration = illustration::illustrate(app, &format!("lesson-{}-{number}", lesson.id))?;
    files.extend(illustration.files);

    let step = &lesson.steps[number - 1];
    let id = escape_markup(&step.id);
    let mut html = format!(
        "<h2 id=\"{id}\">{number}. {}</h2>\n{before}<figure>{}\n\
         <figcaption><a href=\"./#lesson={}.{number}&amp;step={id}\">Open step {number} in the simulator</a></figcaption></figure>\n{after}",
        escape_markup(&step.title),
        illustration.html,
        lesson.id,
    );
    for note in &step.notes {
        html += &note_as_html(note, lesson, &app.state().playback)?;
    }
    Ok(html)
}

/// The takeaway and the sources.
fn ending(lesson: &Lesson) -> String {
    let mut html = String::new();
    if !lesson.say.is_empty() {
        let _ = writeln!(html, "<h2>Takeaway</h2>\n<p>{}</p>", escape_markup(&lesson.say));
    }
    if !lesson.source.is_empty() {
        let pieces = actions::text_format::split_at_addresses(&lesson.source).into_iter().map(escape_markup);
        let linked = pieces.map(|piece| {
            if piece.starts_with("https://") { format!("<a href=\"{piece}\">{piece}</a>") } else { piece }
        });
        let _ = writeln!(html, "<p class=\"source\">Sources: {}</p>", Vec::from_iter(linked).join(" "));
    }
    html
}

/// Plays a built-in lesson, and returns its page followed by its pictures. `base_url` is where the page will be hosted, with a
/// trailing `/`, or empty if that is unknown.
///
/// # Errors
/// Says which step's recorded solution does not complete it.
pub fn lesson_page(lesson: &Lesson, base_url: &str) -> Result<Vec<PageFile>, String> {
    let mut state = State::new(Playback::new(Run::new(catalog::LABS[0])), SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin(lesson.id.clone())));
    let mut app = App::from_state(state);

    let preview_name = format!("lesson-{}-1.png", lesson.id);
    let mut body = String::new();
    let mut files = Vec::new();
    for number in 1..=lesson.steps.len() {
        let section = step_section(&mut app, lesson, number, &mut files);
        body += &section.map_err(|why| format!("{}, step {number}: {why}", lesson.id))?;
        if number == 1 {
            files.push((preview_name.clone(), illustration::preview(&mut app)));
        }
        if number < lesson.steps.len() {
            app.state_mut().apply_action(Action::Lesson(LessonAction::NextStep));
        }
    }
    body += &ending(lesson);

    let head =
        format!("<meta property=\"og:image\" content=\"{}{preview_name}\">\n", escape_markup(base_url));
    files.insert(0, (page_name(lesson), document(&lesson.title, &lesson.say, &head, &body)));
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_step_has_its_text_a_figure_with_its_marks_and_a_link_that_opens_it() {
        let lesson = lessons::find("lock-expired").unwrap();
        let files = lesson_page(lesson, "https://example.org/").unwrap();
        let file = |name: &str| &files.iter().find(|(known, _)| known == name).unwrap().1;
        let page = std::str::from_utf8(&files[0].1).unwrap();

        for (index, (step, section)) in lesson.steps.iter().zip(page.split("<h2 id=").skip(1)).enumerate() {
            assert!(section.contains(&escape_markup(&step.title)));

            // Each letter in the text is in both figures, and in their text alternative.
            let letters =
                Vec::from_iter(section.split("translate=\"no\">").filter_map(|rest| rest.split_once("</b>")));
            assert!(!letters.is_empty(), "{section}");
            for suffix in ["", "-narrow"] {
                let name = format!("lesson-lock-expired-{}{suffix}.svg", index + 1);
                let figure = std::str::from_utf8(file(&name)).unwrap();
                assert!(section.contains(&name));
                for (letter, _) in &letters {
                    assert!(figure.contains(&format!(">{letter}</text>")), "{name} lacks {letter}");
                    assert!(section.contains(&format!(" {letter}: ")), "{section}");
                }
            }

            let link =
                section.split("href=\"./").nth(1).unwrap().split('"').next().unwrap().replace("&amp;", "&");
            let mut state = State::restore(SavedState::default());
            state.open_link_or_run_text(&link).unwrap();
            assert_eq!(state.lesson.as_ref().map(ActiveLesson::step_index), Some(index));
        }

        assert_eq!(page.matches("<figure>").count(), lesson.steps.len());
        assert!(page.contains("<strong>Answer:</strong>"));
        assert!(page.contains("https://example.org/lesson-lock-expired-1.png"));
        assert!(file("lesson-lock-expired-1.png").starts_with(b"\x89PNG"));
    }

    #[test]
    fn a_proof_keeps_its_anchor_and_links_to_its_runs() {
        let lesson = lessons::find("vote-remembered").unwrap();
        let mut state = State::restore(SavedState::default());
        let html = note_as_html(lesson.note("proof").unwrap().1, lesson, &state.playback).unwrap();
        assert!(html.contains("id=\"proof\"") && html.contains("Pothole: Vote not persisted"));
        state
            .open_link_or_run_text(html.rsplit("href=\"./").next().unwrap().split('"').next().unwrap())
            .unwrap();
        assert!(state.playback.run().to_text(None, None).contains("crash n2"));
    }

    #[test]
    fn the_index_links_every_lesson_and_text_stays_text() {
        let all: Vec<&Lesson> = lessons::all().iter().collect();
        let index = String::from_utf8(index_page(&all).1).unwrap();
        assert!(all.iter().all(|lesson| index.contains(&page_name(lesson))));
        assert_eq!(
            spans_as_html(&[RenderedProseSpan::Plain("<a & \"b\">".into())]),
            "&lt;a &amp; &quot;b&quot;&gt;"
        );
    }
}
