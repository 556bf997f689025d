//! Renders a lesson as a static HTML page, which can be printed, translated, searched and previewed. Each step has its text, a
//! picture of its outcome and a link into the live step.

use std::fmt::Write;

use eframe::egui::{Theme, vec2};
use lessons::condition::ConditionEventWindow;
use lessons::notes::Note;
use lessons::prose::{Paragraph, RenderedProseSpan};
use lessons::{Lesson, StepPhase};
use run::export::escape_markup;
use run::{Playback, Run};

use crate::action::{LessonAction, UiAction};
use crate::raster::{self, ScreenshotOptions};
use crate::shell::App;
use crate::state::State;
use crate::state::learning::lesson::ActiveLesson;
use crate::state::storage::saved_state::SavedState;

/// The size of a step's picture, in pixels.
const PICTURE_SIZE: [f32; 2] = [1_040.0, 560.0];
/// The name of the page that lists all lessons.
pub const INDEX_FILE: &str = "lessons.html";

const STYLE: &str = "\
:root { color-scheme: light dark; --text: #16202B; --soft: #4A5867; --line: #D8DFE7; --act: #0B6BCB; --ground: #FFFFFF; }
@media screen and (prefers-color-scheme: dark) {
  :root { --text: #E8EDF3; --soft: #A3B0BF; --line: #2B3642; --act: #5EB1FF; --ground: #0F1419; }
}
body { max-width: 46rem; margin: 0 auto; padding: 1rem 1rem 4rem; background: var(--ground); color: var(--text);
  font: 17px/1.55 system-ui, sans-serif; overflow-wrap: break-word; }
h1, h2 { line-height: 1.25; break-after: avoid; }
h2 { margin-top: 2.5rem; }
a { color: var(--act); }
img { max-width: 100%; height: auto; border: 1px solid var(--line); border-radius: 6px; }
code { font-size: 0.9em; }
aside { border-left: 3px solid var(--line); padding-left: 1rem; }
.source { color: var(--soft); }
@media print { nav, .live { display: none; } }
";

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

fn paragraphs(all: &[Vec<RenderedProseSpan>]) -> String {
    all.iter()
        .filter(|spans| !spans.is_empty())
        .map(|spans| format!("<p>{}</p>\n", spans_as_html(spans)))
        .collect()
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
            escape_markup(&crate::state::pages::home::learning_path_title(path))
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

/// The text of the current step up to the point where the learner acts.
fn instructions(course: &ActiveLesson, playback: &Playback) -> String {
    let mut html = paragraphs(&course.session().render_intro(playback));
    if let Some(prediction) = &course.current_step().predict {
        let _ =
            writeln!(html, "<p><strong>Predict:</strong> {}</p>\n<ul>", escape_markup(&prediction.question));
        for index in lessons::guessability::choice_display_order(course.lesson(), course.current_step()) {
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
            escape_markup(run::link::url_payload(&counterexample.play(lesson)?.shareable_link())),
            escape_markup(&counterexample.cause(lesson)),
            render(&counterexample.then),
        );
    }
    Ok(html + "</aside>\n")
}

/// Plays a built-in lesson, and returns its page followed by its pictures. `base_url` is where the page will be hosted, with a
/// trailing `/`, or empty if that is unknown.
///
/// # Errors
/// Says which step's recorded solution does not complete it.
pub fn lesson_page(lesson: &Lesson, base_url: &str) -> Result<Vec<PageFile>, String> {
    let mut state = State::new(Playback::new(Run::new(catalog::LABS[0])), SavedState::default());
    state.apply_action(UiAction::Lesson(LessonAction::Begin(lesson.id.clone())));
    let mut app = App::from_state(state);
    let (id, mut body, mut pictures) = (&lesson.id, String::new(), Vec::new());
    for (number, step) in (1..).zip(&lesson.steps) {
        let failed = |why: String| format!("{id}, step {number}: {why}");
        let State { lesson: Some(course), playback, .. } = app.state_mut() else {
            return Err(failed("the lesson is not open".to_owned()));
        };
        course.play_until_learner_must_act(playback).map_err(failed)?;
        let _ = writeln!(
            body,
            "<h2 id=\"{}\">{number}. {}</h2>",
            escape_markup(&step.id),
            escape_markup(&step.title)
        );
        body.push_str(&instructions(course, playback));
        course.perform_solution(playback).map_err(failed)?;
        if course.phase() != StepPhase::Done {
            return Err(failed("its solution does not complete it".to_owned()));
        }
        let mut outcome = course.session().render_closing_text(playback);
        let answer = course.answer_feedback(playback).map(|reply| {
            outcome.insert(0, reply.words);
            reply.truth
        });
        let answer = answer.or_else(|| Some(course.attempt.as_ref()?.answer.clone()));
        let case = course.node_attempt.as_ref().and_then(|attempt| attempt.case.as_ref().ok());
        let answer = answer.or_else(|| case.and_then(|case| case.question.choices.get(case.answer).cloned()));
        let answer = answer.or_else(|| Some(step.history_task()?.solution.to_string()));
        let answer = answer.map(|text| format!("<p><strong>Answer:</strong> {}</p>\n", escape_markup(&text)));
        let (name, [width, height]) = (format!("lesson-{id}-{number}.png"), PICTURE_SIZE);
        let alt = match (step.has_exercise() || step.has_history_task(), course.session().scene(playback)) {
            (true, _) => "The diagram of the exercise, with its solution.".to_owned(),
            (false, Some(scene)) => {
                let marks =
                    scene.marks.iter().map(|mark| format!(" {}: {}.", mark.letter(), mark.description));
                escape_markup(&format!("The figures after this step.{}", String::from_iter(marks)))
            }
            (false, None) => {
                escape_markup(&format!("The cluster after this step. {}", app.state().narration_line()))
            }
        };
        let _ = write!(
            body,
            "<p><img src=\"{name}\" alt=\"{alt}\" width=\"{width}\" height=\"{height}\" loading=\"lazy\"></p>\n{}{}\
             <p class=\"live\"><a href=\"./#lesson={id}.{number}&amp;step={}\">Try step {number} in the simulator</a></p>\n",
            answer.unwrap_or_default(),
            paragraphs(&outcome),
            escape_markup(&step.id),
        );
        for note in step.notes() {
            body.push_str(&note_as_html(&note, lesson, &app.state().playback).map_err(failed)?);
        }
        app.state_mut().reveal_panels_for_lesson_step();
        let shot = ScreenshotOptions { size: vec2(width, height), theme: Theme::Light, ..Default::default() };
        pictures.push((name, raster::encode_png(&app.take_screenshot(shot, false))));
        if number < lesson.steps.len() {
            app.state_mut().apply_action(UiAction::Lesson(LessonAction::NextStep));
        }
    }
    if !lesson.say.is_empty() {
        let _ = writeln!(body, "<h2>Takeaway</h2>\n<p>{}</p>", escape_markup(&lesson.say));
    }
    if !lesson.source.is_empty() {
        let pieces = crate::text_format::split_at_addresses(&lesson.source).into_iter().map(escape_markup);
        let linked = pieces
            .map(|it| if it.starts_with("https://") { format!("<a href=\"{it}\">{it}</a>") } else { it });
        let _ = writeln!(body, "<p class=\"source\">Sources: {}</p>", Vec::from_iter(linked).join(" "));
    }
    let preview =
        format!("<meta property=\"og:image\" content=\"{}lesson-{id}-1.png\">\n", escape_markup(base_url));
    pictures.insert(0, (page_name(lesson), document(&lesson.title, &lesson.say, &preview, &body)));
    Ok(pictures)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_step_has_its_text_a_picture_and_a_link_that_opens_it() {
        let lesson = lessons::find("lost-write").unwrap();
        let files = lesson_page(lesson, "https://example.org/").unwrap();
        let page = std::str::from_utf8(&files[0].1).unwrap();
        assert_eq!(files.len(), 1 + lesson.steps.len());
        let links = page.split("href=\"./#").skip(1).map(|rest| rest.split('"').next().unwrap());
        let links: Vec<String> = links.map(|link| format!("#{}", link.replace("&amp;", "&"))).collect();
        for (index, step) in lesson.steps.iter().enumerate() {
            let (name, picture) = &files[index + 1];
            assert!(
                page.contains(&escape_markup(&step.title))
                    && page.contains(name)
                    && picture.starts_with(b"\x89PNG")
            );
            let mut state = State::restore(SavedState::default());
            state.open_link_or_run_text(&links[index]).unwrap();
            assert_eq!(state.lesson.as_ref().map(ActiveLesson::step_index), Some(index));
        }
        assert_ne!(files[1].1, files[2].1, "each picture shows its own step");
        assert!(
            page.contains("<strong>Answer:</strong>")
                && page.contains("https://example.org/lesson-lost-write-1.png")
        );
    }

    #[test]
    fn a_proof_keeps_its_anchor_and_links_to_its_runs() {
        let lesson = lessons::find("vote-remembered").unwrap();
        let mut state = State::restore(SavedState::default());
        let html = note_as_html(&lesson.note("proof").unwrap().1, lesson, &state.playback).unwrap();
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
