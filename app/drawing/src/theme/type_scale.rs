//! Typography: font faces, sizes and weights.
//!
//! Text uses Inter, and changing values use JetBrains Mono. Subsets of both are bundled with the program (`assets/fonts`), so
//! text looks and measures the same on every machine. Inter is one variable font, and each weight is registered as its own
//! family because egui selects faces by family. Each face falls back to the other for missing characters.
//!
//! [`text_font`] and [`mono_font`] return the font for a [`TextSize`]. Helpers such as [`title_text`] and [`muted_text`] return styled text.

use std::sync::Arc;

use assets::{INTER, JETBRAINS, JETBRAINS_MEDIUM};
use eframe::egui::{
    FontData, FontDefinitions, FontFamily, FontId, RichText, Style, TextStyle, Ui, epaint::text as fonts,
};

use super::palette;

/// The text sizes of the UI, from smallest to largest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TextSize {
    /// 12 points on a tight line, for axis labels, message labels and keyboard shortcut hints.
    Small,
    /// 12 points, for a node's term number, log entries and uppercase labels.
    Label,
    /// 12.5 points: secondary text.
    Secondary,
    /// 13.5 points: body text and controls.
    Body,
    /// The 15-point size, for subtitles such as a lab's name, and for the simulated time in the top bar.
    Subtitle,
    /// 17 points: titles.
    Title,
    /// 26 points: the opening sentence on the first screen.
    Headline,
}

impl TextSize {
    /// The size in points.
    pub const fn points(self) -> f32 {
        match self {
            Self::Small | Self::Label => 12.0,
            Self::Secondary => 12.5,
            Self::Body => 13.5,
            Self::Subtitle => 15.0,
            Self::Title => 17.0,
            Self::Headline => 26.0,
        }
    }

    /// The line height, in points.
    pub const fn line_height(self) -> f32 {
        match self {
            Self::Small => 14.0,
            Self::Label => 16.0,
            Self::Secondary => 18.0,
            Self::Body | Self::Subtitle => 20.0,
            Self::Title => 24.0,
            Self::Headline => 34.0,
        }
    }
}

/// A font weight.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FontWeight {
    /// Font weight 400, for body text.
    Regular,
    /// Font weight 500, for controls and important values.
    Medium,
    /// Font weight 650, for names, titles and primary buttons.
    Semibold,
}

const REGULAR_FONT_NAME: &str = "Inter";
const MEDIUM_FONT_NAME: &str = "Inter Medium";
const SEMIBOLD_FONT_NAME: &str = "Inter Semibold";
const MONO_FONT_NAME: &str = "JetBrains Mono";
const MONO_MEDIUM_FONT_NAME: &str = "JetBrains Mono Medium";

/// The name under which the [`TextSize::Headline`] font is registered with egui, for use in [`TextStyle::Name`].
pub const HEADLINE_STYLE_NAME: &str = "sentence";
/// The name under which the [`TextSize::Subtitle`] font is registered with egui, for use in [`TextStyle::Name`].
pub const SUBTITLE_STYLE_NAME: &str = "name";
/// The name under which the [`TextSize::Secondary`] font is registered with egui, for use in [`TextStyle::Name`].
pub const SECONDARY_STYLE_NAME: &str = "secondary";

/// The proportional font (Inter), for ordinary text.
pub fn text_font(size: TextSize, weight: FontWeight) -> FontId {
    let family = match weight {
        FontWeight::Regular => FontFamily::Proportional,
        FontWeight::Medium => FontFamily::Name(MEDIUM_FONT_NAME.into()),
        FontWeight::Semibold => FontFamily::Name(SEMIBOLD_FONT_NAME.into()),
    };
    FontId::new(size.points(), family)
}

/// Returns the monospaced font (JetBrains Mono). It suits values that change on screen, because its digits all have the same
/// width.
pub fn mono_font(size: TextSize) -> FontId {
    FontId::new(size.points(), FontFamily::Monospace)
}

/// The medium-weight monospaced font, for a prominent value such as the clock.
pub fn mono_medium_font(size: TextSize) -> FontId {
    FontId::new(size.points(), FontFamily::Name(MONO_MEDIUM_FONT_NAME.into()))
}

/// The proportional font at an arbitrary size, such as one that fits a node's disc. It is never smaller than [`TextSize::Small`].
pub fn text_font_sized(points: f32, weight: FontWeight) -> FontId {
    FontId { size: points.max(TextSize::Small.points()), ..text_font(TextSize::Small, weight) }
}

/// The monospaced font at an arbitrary size. It is never smaller than [`TextSize::Small`].
pub fn mono_font_sized(points: f32) -> FontId {
    FontId { size: points.max(TextSize::Small.points()), ..mono_font(TextSize::Small) }
}

/// Styles the large opening sentence that a newcomer reads first.
pub fn headline_text(text: impl Into<String>) -> RichText {
    RichText::new(text).font(text_font(TextSize::Headline, FontWeight::Semibold))
}

/// Styles the main title of a panel or dialog, such as "Commands" or "Export".
pub fn title_text(text: impl Into<String>) -> RichText {
    RichText::new(text).font(text_font(TextSize::Title, FontWeight::Semibold))
}

/// Styles a section heading within a panel, such as a question or the name of a diagram.
pub fn heading_text(text: impl Into<String>) -> RichText {
    RichText::new(text).font(text_font(TextSize::Body, FontWeight::Semibold))
}

/// Styles a subtitle, such as the name of a lab, a run or a file.
pub fn subtitle_text(text: impl Into<String>) -> RichText {
    RichText::new(text).font(text_font(TextSize::Subtitle, FontWeight::Semibold))
}

/// Styles body text, with comfortable line spacing.
pub fn body_text(text: impl Into<String>) -> RichText {
    RichText::new(text)
        .font(text_font(TextSize::Body, FontWeight::Regular))
        .line_height(Some(TextSize::Body.line_height()))
}

/// Styles body text in the secondary colour.
pub fn muted_text(ui: &Ui, text: impl Into<String>) -> RichText {
    body_text(text).color(palette(ui).soft)
}

/// Styles secondary text, which is smaller and lighter than body text.
pub fn secondary_text(ui: &Ui, text: impl Into<String>) -> RichText {
    RichText::new(text)
        .font(text_font(TextSize::Secondary, FontWeight::Regular))
        .line_height(Some(TextSize::Secondary.line_height()))
        .color(palette(ui).soft)
}

/// Styles an uppercase label above a title, such as the course that a lesson belongs to.
pub fn uppercase_label_text(ui: &Ui, text: &str) -> RichText {
    RichText::new(text.to_uppercase())
        .font(text_font(TextSize::Label, FontWeight::Medium))
        .extra_letter_spacing(0.8)
        .color(palette(ui).soft)
}

/// Styles text in the monospaced font, for command syntax, code or a value that changes on screen.
pub fn mono_text(text: impl Into<String>) -> RichText {
    RichText::new(text).font(mono_font(TextSize::Secondary))
}

/// Styles text in semibold and the accent colour, for a lead-in word such as "Predict".
pub fn accent_text(ui: &Ui, text: impl Into<String>) -> RichText {
    RichText::new(text).font(text_font(TextSize::Body, FontWeight::Semibold)).color(palette(ui).accent)
}

pub(super) fn install_text_styles(style: &mut Style) {
    style.text_styles = [
        (TextStyle::Small, text_font(TextSize::Small, FontWeight::Regular)),
        (TextStyle::Body, text_font(TextSize::Body, FontWeight::Regular)),
        (TextStyle::Button, text_font(TextSize::Body, FontWeight::Medium)),
        (TextStyle::Heading, text_font(TextSize::Title, FontWeight::Semibold)),
        (TextStyle::Monospace, mono_font(TextSize::Secondary)),
        (TextStyle::Name(HEADLINE_STYLE_NAME.into()), text_font(TextSize::Headline, FontWeight::Semibold)),
        (TextStyle::Name(SUBTITLE_STYLE_NAME.into()), text_font(TextSize::Subtitle, FontWeight::Semibold)),
        (TextStyle::Name(SECONDARY_STYLE_NAME.into()), text_font(TextSize::Secondary, FontWeight::Regular)),
    ]
    .into();
}

pub(super) fn font_definitions() -> FontDefinitions {
    // Disable hinting, which makes small Inter narrow and uneven.
    let unhinted = || fonts::FontTweak { hinting: Some(false), ..Default::default() };
    let inter = |weight: f32| {
        let coords = fonts::VariationCoords::new([(b"wght", weight)]);
        FontData::from_static(INTER).tweak(fonts::FontTweak { coords, ..unhinted() })
    };
    let mono = |file| FontData::from_static(file).tweak(unhinted());
    // Each face lists its fallbacks. The medium monospaced subset has only the glyphs that a clock needs.
    let faces = [
        (REGULAR_FONT_NAME, FontFamily::Proportional, inter(400.0), [MONO_FONT_NAME].as_slice()),
        (MEDIUM_FONT_NAME, FontFamily::Name(MEDIUM_FONT_NAME.into()), inter(500.0), &[MONO_FONT_NAME]),
        (SEMIBOLD_FONT_NAME, FontFamily::Name(SEMIBOLD_FONT_NAME.into()), inter(650.0), &[MONO_FONT_NAME]),
        (MONO_FONT_NAME, FontFamily::Monospace, mono(JETBRAINS), &[REGULAR_FONT_NAME]),
        (
            MONO_MEDIUM_FONT_NAME,
            FontFamily::Name(MONO_MEDIUM_FONT_NAME.into()),
            mono(JETBRAINS_MEDIUM),
            &[MONO_FONT_NAME, MEDIUM_FONT_NAME],
        ),
    ];
    let mut all = FontDefinitions::empty();
    for (face, family, data, others) in faces {
        all.font_data.insert(face.to_owned(), Arc::new(data));
        let names = std::iter::once(&face).chain(others).map(|name| (*name).to_owned());
        all.families.insert(family, names.collect());
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::{self, Context};

    fn with_fonts(check: impl Fn(&mut Ui)) {
        let context = Context::default();
        crate::theme::install_theme(&context);
        for _ in 0..2 {
            context.run_ui(egui::RawInput::default(), |ui| check(ui)).drop_without_applying_deltas();
        }
    }

    #[test]
    fn nothing_is_smaller_than_small() {
        assert_eq!(TextSize::Small.points(), 12.0);
        assert_eq!(text_font_sized(3.0, FontWeight::Medium).size, 12.0);
        assert_eq!(mono_font_sized(14.0).size, 14.0);
    }

    #[test]
    fn every_character_of_the_notation_has_a_glyph() {
        let notation = "n1→n2 ⇥ ← ↑ ↓ ↔ ≤ ≥ ≠ ≈ ± × µ ∞ · … – — “” ‘’ ✓ ✗ ● ○ ∀ ∃ ∈ ∅ § é ß Ž λ Ω ² ½ €";
        with_fonts(|ui| {
            for font in [
                text_font(TextSize::Body, FontWeight::Regular),
                text_font(TextSize::Body, FontWeight::Medium),
                text_font(TextSize::Body, FontWeight::Semibold),
                mono_font(TextSize::Body),
                mono_medium_font(TextSize::Body),
            ] {
                for character in notation.chars() {
                    let has = ui.fonts_mut(|fonts| fonts.has_glyph(&font, character));
                    assert!(has, "{character:?} has no glyph in {}", font.family);
                }
                assert!(!ui.fonts_mut(|fonts| fonts.has_glyph(&font, '\u{4E00}')), "the check can fail");
            }
        });
    }

    #[test]
    fn figures_have_one_width() {
        with_fonts(|ui| {
            for font in [
                text_font(TextSize::Subtitle, FontWeight::Regular),
                text_font(TextSize::Subtitle, FontWeight::Semibold),
            ] {
                let width = |text: &str| {
                    ui.painter()
                        .layout_no_wrap(text.to_owned(), font.clone(), egui::Color32::PLACEHOLDER)
                        .size()
                        .x
                };
                assert_eq!(width("1111111111"), width("0845297360"), "{}", font.family);
                assert_ne!(width("iiiiiiiiii"), width("wwwwwwwwww"), "the check can fail");
            }
        });
    }

    #[test]
    fn a_weight_is_visible() {
        with_fonts(|ui| {
            let width = |weight| {
                ui.painter()
                    .layout_no_wrap(
                        "membership".to_owned(),
                        text_font(TextSize::Title, weight),
                        egui::Color32::PLACEHOLDER,
                    )
                    .size()
                    .x
            };
            assert!(width(FontWeight::Regular) < width(FontWeight::Medium));
            assert!(width(FontWeight::Medium) < width(FontWeight::Semibold));
        });
    }
}
