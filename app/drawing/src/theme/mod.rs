//! The visual theme: colours, typography and spacing, in dark and light variants.
//!
//! Call [`install_theme`] once to install the fonts and both styles in a context. After that, [`palette()`] returns the active theme's
//! colours, a [`TextSize`] and a [`FontWeight`] select a font, and `spacing` holds the distances. No code outside this module defines a
//! colour, text size or corner radius.

#![allow(clippy::disallowed_methods, reason = "colours and sizes of text are made here")]

mod palette;
pub mod spacing;
mod type_scale;

use actions::verdict::Verdict;
pub use palette::{NodeRole, Palette, blend_colours};
pub use type_scale::{
    FontWeight, HEADLINE_STYLE_NAME, SECONDARY_STYLE_NAME, SUBTITLE_STYLE_NAME, TextSize, accent_text,
    body_text, heading_text, headline_text, mono_font, mono_font_sized, mono_medium_font, mono_text,
    muted_text, secondary_text, subtitle_text, text_font, text_font_sized, title_text, uppercase_label_text,
};

use eframe::egui::{
    Context, CornerRadius, Frame, Margin, Shadow, Stroke, Style, Theme, ThemePreference, Ui, Vec2, Visuals,
    epaint::{FontColorTransferFunction, text::TextOptions},
    style::{HandleShape, ScrollStyle, Selection, WidgetVisuals, Widgets},
    vec2,
};

/// Returns the palette of the theme that `ui` is painted in.
pub fn palette(ui: &Ui) -> &'static Palette {
    Palette::for_theme(ui.visuals().dark_mode)
}

/// Returns the active theme's palette, for code that has no [`Ui`].
pub fn palette_of(context: &Context) -> &'static Palette {
    Palette::for_theme(context.theme() == Theme::Dark)
}

/// Installs the fonts and the dark and light styles. Call it once, before the context's first frame.
pub fn install_theme(context: &Context) {
    context.set_fonts(type_scale::font_definitions());
    for (theme, dark) in [(Theme::Dark, true), (Theme::Light, false)] {
        context.style_mut_of(theme, |style| apply_style(style, Palette::for_theme(dark)));
    }
}

/// Selects the dark, light or system theme.
pub fn set_theme_preference(context: &Context, preference: ThemePreference) {
    context.set_theme(preference);
}

/// Switches all controls between touch size and mouse size.
pub fn set_touch_mode(context: &Context, touch: bool) {
    let height = if touch { spacing::TOUCH_CONTROL_HEIGHT } else { spacing::CONTROL_HEIGHT };
    if context.global_style().spacing.interact_size.y != height {
        context.all_styles_mut(|style| style.spacing.interact_size.y = height);
    }
}

/// Whether controls in `ui` are sized for touch.
pub fn is_touch_mode(ui: &Ui) -> bool {
    ui.spacing().interact_size.y >= spacing::TOUCH_CONTROL_HEIGHT
}

/// The height of a control in `ui`, in points.
pub fn control_height(ui: &Ui) -> f32 {
    ui.spacing().interact_size.y
}

/// Keeps the scroll bars in `ui` visible while the pointer is elsewhere, for content that would look complete when cut off.
pub fn keep_scroll_bars_visible(ui: &mut Ui) {
    ui.spacing_mut().scroll.dormant_handle_opacity = 0.6;
}

/// Turns decorative animations off or on. Playback of the run is not affected.
pub fn set_reduced_motion(context: &Context, reduced: bool) {
    let seconds = if reduced { 0.0 } else { ANIMATION_SECONDS };
    if context.global_style().animation_time != seconds {
        context.all_styles_mut(|style| style.animation_time = seconds);
    }
}

/// Whether the system requests reduced motion. Only browsers report this; elsewhere the user's own setting alone applies.
pub fn system_prefers_reduced_motion() -> bool {
    #[cfg(target_arch = "wasm32")]
    let still = web_sys::window()
        .and_then(|window| window.match_media("(prefers-reduced-motion: reduce)").ok()?)
        .is_some_and(|query| query.matches());
    #[cfg(not(target_arch = "wasm32"))]
    let still = false;
    still
}

/// Whether decorative animations are off.
pub fn is_motion_reduced(ui: &Ui) -> bool {
    ui.style().animation_time == 0.0
}

const ANIMATION_SECONDS: f32 = 0.12;

/// The stroke for a divider between regions.
pub fn divider_stroke(ui: &Ui) -> Stroke {
    Stroke::new(spacing::HAIRLINE_WIDTH, palette(ui).hairline)
}

/// The stroke for the ring around the focused or selected element.
pub fn focus_ring_stroke(ui: &Ui) -> Stroke {
    Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette(ui).accent)
}

/// The frame of a side panel.
pub fn panel_frame(ui: &Ui) -> Frame {
    Frame::new().fill(palette(ui).panel).inner_margin(Margin::same(spacing::PANEL_MARGIN))
}

/// Returns the background and padding of the bar at the top of the window.
pub fn top_bar_frame(ui: &Ui) -> Frame {
    Frame::new().fill(palette(ui).panel).inner_margin(Margin::symmetric(12, 0))
}

/// The background frame for the cluster diagram and the lab views below it.
pub fn canvas_background_frame(ui: &Ui) -> Frame {
    Frame::new().fill(palette(ui).canvas)
}

/// The frame of a card: a raised group within a panel, such as a question.
pub fn card_frame(ui: &Ui) -> Frame {
    Frame::new()
        .fill(palette(ui).raised)
        .corner_radius(CornerRadius::same(spacing::CARD_CORNER_RADIUS))
        .inner_margin(Margin::symmetric(14, 12))
}

/// The frame of a card that shows the evidence for a verdict, tinted in the verdict's colour.
pub fn verdict_frame(ui: &Ui, verdict: Verdict) -> Frame {
    card_frame(ui).fill(palette(ui).verdict_background(verdict))
}

fn apply_style(style: &mut Style, palette: &Palette) {
    type_scale::install_text_styles(style);
    style.animation_time = ANIMATION_SECONDS;
    style.visuals = visuals_from_palette(palette);

    let spacing = &mut style.spacing;
    spacing.item_spacing = vec2(spacing::STANDARD_GAP, spacing::TIGHT_GAP);
    spacing.button_padding = vec2(12.0, 4.0);
    spacing.interact_size = vec2(40.0, spacing::CONTROL_HEIGHT);
    spacing.window_margin = Margin::same(16);
    spacing.menu_margin = Margin::same(6);
    spacing.icon_width = 16.0;
    spacing.icon_width_inner = 8.0;
    spacing.icon_spacing = 8.0;
    spacing.slider_rail_height = 4.0;
    spacing.tooltip_width = 320.0;
    spacing.scroll = ScrollStyle { bar_width: 8.0, floating_width: 4.0, ..ScrollStyle::floating() };

    let interaction = &mut style.interaction;
    interaction.tooltip_delay = 0.4;
    // With selectable labels off, a drag on the canvas never starts a text selection.
    interaction.selectable_labels = false;
}

fn visuals_from_palette(palette: &Palette) -> Visuals {
    let base = if palette.dark { Visuals::dark() } else { Visuals::light() };
    let shadow = Shadow { offset: [0, 6], blur: 20, spread: 0, color: palette.modal_backdrop() };
    let corner = CornerRadius::same(spacing::CONTROL_CORNER_RADIUS);
    Visuals {
        // Render glyphs as designed in both themes. egui's default for dark mode makes them one weight bolder.
        text_options: TextOptions {
            color_transfer_function: FontColorTransferFunction::Off,
            ..base.text_options
        },
        override_text_color: None,
        weak_text_color: Some(palette.soft),
        widgets: widget_visuals(palette),
        selection: Selection {
            bg_fill: blend_colours(palette.raised, palette.accent, 90),
            stroke: Stroke::new(spacing::LINE_WIDTH, palette.accent),
        },
        hyperlink_color: palette.accent,
        faint_bg_color: blend_colours(palette.panel, palette.raised, 128),
        extreme_bg_color: palette.background,
        text_edit_bg_color: Some(palette.raised),
        warn_fg_color: palette.text,
        error_fg_color: palette.text,
        window_corner_radius: CornerRadius::same(spacing::CARD_CORNER_RADIUS),
        window_shadow: shadow,
        window_fill: palette.panel,
        window_stroke: Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
        menu_corner_radius: corner,
        panel_fill: palette.panel,
        popup_shadow: shadow,
        indent_has_left_vline: false,
        slider_trailing_fill: true,
        handle_shape: HandleShape::Circle,
        ..base
    }
}

fn widget_visuals(palette: &Palette) -> Widgets {
    let state = |fill, line, text| WidgetVisuals {
        weak_bg_fill: fill,
        bg_fill: fill,
        bg_stroke: line,
        fg_stroke: Stroke::new(spacing::HAIRLINE_WIDTH, text),
        corner_radius: CornerRadius::same(spacing::CONTROL_CORNER_RADIUS),
        expansion: 0.0,
    };
    let hairline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
    let rest = palette.raised;
    Widgets {
        noninteractive: state(palette.panel, hairline, palette.text),
        inactive: state(rest, Stroke::NONE, palette.text),
        hovered: state(palette.hovered_colour(rest), Stroke::NONE, palette.text),
        active: state(
            palette.pressed_colour(rest),
            Stroke::new(spacing::LINE_WIDTH, palette.accent),
            palette.text,
        ),
        open: state(palette.pressed_colour(rest), hairline, palette.text),
    }
}

/// The size of a square control, such as an icon button, in points. Both sides equal [`control_height`].
pub fn square_control_size(ui: &Ui) -> Vec2 {
    Vec2::splat(control_height(ui))
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::RawInput;

    #[test]
    fn the_palette_follows_the_theme() {
        let context = Context::default();
        install_theme(&context);
        for (preference, dark) in [(ThemePreference::Dark, true), (ThemePreference::Light, false)] {
            set_theme_preference(&context, preference);
            let mut seen = None;
            context
                .run_ui(RawInput::default(), |ui| seen = Some((palette(ui).dark, ui.visuals().panel_fill)))
                .drop_without_applying_deltas();
            assert_eq!(seen, Some((dark, Palette::for_theme(dark).panel)));
            assert_eq!(palette_of(&context).dark, dark);
        }
    }

    #[test]
    fn touch_mode_enlarges_controls() {
        let context = Context::default();
        install_theme(&context);
        let height = || {
            let mut seen = 0.0;
            context
                .run_ui(RawInput::default(), |ui| seen = control_height(ui))
                .drop_without_applying_deltas();
            seen
        };
        assert_eq!(height(), spacing::CONTROL_HEIGHT);
        set_touch_mode(&context, true);
        assert!(height() >= 40.0);
    }
}
