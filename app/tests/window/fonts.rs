//! The page has only our own fonts, so it draws a box for any character that they lack.

use std::collections::BTreeSet;

use drawing::theme::{self, FontWeight, TextSize};
use eframe::egui::{Context, RawInput};

fn missing_characters(text: &str) -> String {
    let context = Context::default();
    theme::install_theme(&context);
    context.run_ui(RawInput::default(), |_| {}).drop_without_applying_deltas();

    let used = BTreeSet::from_iter(text.chars().filter(|character| !character.is_ascii()));
    let font = theme::text_font(TextSize::Body, FontWeight::Regular);
    context.fonts_mut(|fonts| used.into_iter().filter(|used| !fonts.has_glyph(&font, *used)).collect())
}

#[test]
fn the_fonts_have_every_character_of_the_labs_and_lessons() {
    assert_eq!(missing_characters("1 − pᵏ"), "ᵏ");

    let mut text = String::new();
    for lab in catalog::LABS {
        text.push_str(lab.card());
        text.push_str(&format!("{:?}", (lab.about(), lab.parameters(), lab.potholes(), lab.figures())));
    }
    for lesson in lessons::all() {
        text.push_str(&format!("{lesson:?}"));
    }
    assert_eq!(missing_characters(&text), "");
}
