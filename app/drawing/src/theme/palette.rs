//! Every colour in the UI, for both themes.
//!
//! Colours are named by meaning rather than hue, and each has a single meaning: green and red are reserved for verdicts, the
//! accent marks what is actionable or selected, and roles and terms have their own colours. The tests below enforce contrast
//! ratios of at least 4.5:1 for text on each of its backgrounds and 3:1 for meaningful lines.

use actions::verdict::Verdict;
use eframe::egui::Color32;

/// The colours of one theme. Get it with [`super::palette()`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Palette {
    /// Whether this is the dark theme.
    pub dark: bool,
    /// The window's background.
    pub background: Color32,
    /// The background colour of the cluster diagram, the lab views below it and the timeline.
    pub canvas: Color32,
    /// The background of the top bar, the lesson and the inspector.
    pub panel: Color32,
    /// The fill of controls and cards, which stand out from a panel.
    pub raised: Color32,
    /// The colour of the thin decorative lines that divide regions.
    pub hairline: Color32,
    /// The colour of primary text.
    pub text: Color32,
    /// The colour of secondary text.
    pub soft: Color32,
    /// The colour of low-emphasis text, such as axis labels and keyboard shortcut hints.
    pub faint: Color32,
    /// The colour of network links between nodes, and of other meaningful lines that have no status to show.
    pub link: Color32,
    /// The accent colour, for anything actionable or selected.
    pub accent: Color32,
    /// The colour of text on an accent-coloured ([`Palette::accent`]) background.
    pub on_accent: Color32,
    /// The colour of a leader, coordinator or primary.
    pub leader: Color32,
    /// The colour of text on a background of [`Palette::leader`].
    pub on_leader: Color32,
    /// The colour of a node that is changing its role, such as a candidate in an election.
    pub candidate: Color32,
    /// The colour of a follower or replica.
    pub follower: Color32,
    /// The colour of a node that is not running.
    pub down: Color32,
    /// The colour of a guarantee that holds. It is used only for verdicts.
    pub holds: Color32,
    /// The background colour behind text in [`Palette::holds`].
    pub holds_background: Color32,
    /// The colour of a guarantee that is violated. It is used only for verdicts.
    pub broken: Color32,
    /// The background colour behind text in [`Palette::broken`].
    pub broken_background: Color32,
    /// The colour of a request that is late or has no result, and of a system that is not answering.
    pub degraded: Color32,
    /// The background colour behind text in [`Palette::degraded`].
    pub degraded_background: Color32,
    /// The fill colours for term and version numbers, which cycle through this array. The number is always shown as well.
    pub terms: [Color32; 5],
    /// The colour of text drawn on one of the [`Palette::terms`] fills.
    pub term_ink: Color32,
    /// The colours that tell chart series or individual nodes apart, reused in order when they run out. A colour is always
    /// accompanied by a name, and does not indicate a guarantee's status or a node's role.
    pub series: [Color32; 6],
}

/// A node's current role, which selects its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum NodeRole {
    /// A leader, coordinator or primary.
    Leader,
    /// A node in a transitional role, such as one that is requesting votes or taking over as leader.
    Candidate,
    /// A follower or replica.
    Follower,
    /// A node that is not running.
    Down,
}

const fn colour_from_hex(rgb: u32) -> Color32 {
    let [_, red, green, blue] = rgb.to_be_bytes();
    Color32::from_rgb(red, green, blue)
}

/// The colours of the dark theme.
pub const DARK_PALETTE: Palette = Palette {
    dark: true,
    background: colour_from_hex(0x0F1419),
    canvas: colour_from_hex(0x12181F),
    panel: colour_from_hex(0x171E26),
    raised: colour_from_hex(0x1F2832),
    hairline: colour_from_hex(0x2B3642),
    text: colour_from_hex(0xE8EDF3),
    soft: colour_from_hex(0xA3B0BF),
    faint: colour_from_hex(0x8493A4),
    link: colour_from_hex(0x5E7083),
    accent: colour_from_hex(0x5EB1FF),
    on_accent: colour_from_hex(0x0F1419),
    leader: colour_from_hex(0xF5B83D),
    on_leader: colour_from_hex(0x0F1419),
    candidate: colour_from_hex(0xC39BFF),
    follower: colour_from_hex(0x8EA3BC),
    down: colour_from_hex(0x7A8794),
    holds: colour_from_hex(0x3FCFA4),
    holds_background: colour_from_hex(0x12322C),
    broken: colour_from_hex(0xFF6B62),
    broken_background: colour_from_hex(0x3A1D1E),
    degraded: colour_from_hex(0xFFA14D),
    degraded_background: colour_from_hex(0x3A2814),
    terms: [
        colour_from_hex(0x8FA3B8),
        colour_from_hex(0x7DB9EE),
        colour_from_hex(0x98A2F7),
        colour_from_hex(0xC493F2),
        colour_from_hex(0xEE93CB),
    ],
    term_ink: colour_from_hex(0x0F1419),
    series: [
        colour_from_hex(0x6CB4F0),
        colour_from_hex(0xE2A06B),
        colour_from_hex(0xEC8FC4),
        colour_from_hex(0xB9C26A),
        colour_from_hex(0x52D6BE),
        colour_from_hex(0x9FB0C3),
    ],
};

/// The colours of the light theme.
pub const LIGHT_PALETTE: Palette = Palette {
    dark: false,
    background: colour_from_hex(0xF3F5F8),
    canvas: colour_from_hex(0xFBFCFD),
    panel: colour_from_hex(0xFFFFFF),
    raised: colour_from_hex(0xEEF2F6),
    hairline: colour_from_hex(0xD8DFE7),
    text: colour_from_hex(0x16202B),
    soft: colour_from_hex(0x4A5867),
    faint: colour_from_hex(0x5F6C78),
    // Slightly darker than looks best, because a link is a meaningful line and needs the contrast.
    link: colour_from_hex(0x7F90A0),
    accent: colour_from_hex(0x0B6BCB),
    on_accent: colour_from_hex(0xFFFFFF),
    leader: colour_from_hex(0x946200),
    on_leader: colour_from_hex(0xFFFFFF),
    candidate: colour_from_hex(0x7A45C9),
    follower: colour_from_hex(0x56687C),
    down: colour_from_hex(0x6A7682),
    holds: colour_from_hex(0x0A765B),
    holds_background: colour_from_hex(0xE2F5EF),
    broken: colour_from_hex(0xC9302C),
    broken_background: colour_from_hex(0xFCE8E7),
    degraded: colour_from_hex(0xA35200),
    degraded_background: colour_from_hex(0xFDF0DA),
    terms: [
        colour_from_hex(0xA9BACB),
        colour_from_hex(0x7FBBEA),
        colour_from_hex(0x9BA6F2),
        colour_from_hex(0xC79AEC),
        colour_from_hex(0xEA9CCB),
    ],
    term_ink: colour_from_hex(0x16202B),
    series: [
        colour_from_hex(0x2277BD),
        colour_from_hex(0xAB5A1E),
        colour_from_hex(0xB23E86),
        colour_from_hex(0x6A7413),
        colour_from_hex(0x08786B),
        colour_from_hex(0x56687C),
    ],
};

impl Palette {
    /// Returns the dark or the light palette.
    pub const fn for_theme(is_dark: bool) -> &'static Self {
        if is_dark { &DARK_PALETTE } else { &LIGHT_PALETTE }
    }

    /// The colour that marks a node in this role, for example in the ring around the node and in its band on the timeline.
    pub const fn role_colour(&self, role: NodeRole) -> Color32 {
        match role {
            NodeRole::Leader => self.leader,
            NodeRole::Candidate => self.candidate,
            NodeRole::Follower => self.follower,
            NodeRole::Down => self.down,
        }
    }

    /// The fill of a node's disc: a faint tint of its role's colour over the canvas.
    pub const fn role_fill_colour(&self, role: NodeRole) -> Color32 {
        match role {
            NodeRole::Down => self.canvas,
            NodeRole::Leader | NodeRole::Candidate | NodeRole::Follower => {
                blend_colours(self.canvas, self.role_colour(role), if self.dark { 42 } else { 33 })
            }
        }
    }

    /// The text colour for a verdict. [`Verdict::Undecided`] and [`Verdict::NotGuaranteed`] get the neutral colour of secondary
    /// text.
    pub const fn verdict_colour(&self, verdict: Verdict) -> Color32 {
        match verdict {
            Verdict::Holds => self.holds,
            Verdict::Violated => self.broken,
            Verdict::Degraded => self.degraded,
            Verdict::Undecided | Verdict::NotGuaranteed => self.soft,
        }
    }

    /// The background colour for a verdict.
    pub const fn verdict_background(&self, verdict: Verdict) -> Color32 {
        match verdict {
            Verdict::Holds => self.holds_background,
            Verdict::Violated => self.broken_background,
            Verdict::Degraded => self.degraded_background,
            Verdict::Undecided | Verdict::NotGuaranteed => self.raised,
        }
    }

    /// The fill for a term or version number. Text on it uses [`Palette::term_ink`].
    pub const fn term_fill_colour(&self, term: u64) -> Color32 {
        self.terms[(term % self.terms.len() as u64) as usize]
    }

    /// The outline for a term or version number: its fill, darkened if needed to be visible as a line.
    pub const fn term_outline_colour(&self, term: u64) -> Color32 {
        let tint = self.term_fill_colour(term);
        if self.dark { tint } else { blend_colours(tint, self.term_ink, 82) }
    }

    /// The colour of the series or node with this zero-based index.
    pub const fn series_colour(&self, index: usize) -> Color32 {
        // Clusters of eight are common, and have two more nodes than there are hues.
        match index {
            6 => self.faint,
            7 => self.text,
            _ => self.series[index % self.series.len()],
        }
    }

    /// A control's colour while hovered, given its resting colour.
    pub const fn hovered_colour(&self, resting_colour: Color32) -> Color32 {
        blend_colours(resting_colour, self.text, 20)
    }

    /// A control's colour while pressed, given its resting colour.
    pub const fn pressed_colour(&self, resting_colour: Color32) -> Color32 {
        blend_colours(resting_colour, self.text, 38)
    }

    /// Blends `colour` towards the diagrams' background colour, for de-emphasised elements such as future events or heartbeats.
    /// The result is opaque.
    pub const fn faded_colour(&self, colour: Color32) -> Color32 {
        blend_colours(colour, self.canvas, 150)
    }

    /// The colour of the part of the playback slider that lies before the current position.
    pub const fn scrubber_elapsed_colour(&self) -> Color32 {
        blend_colours(self.canvas, self.accent, 90)
    }

    /// The translucent overlay that dims the window behind a dialog.
    pub const fn modal_backdrop(&self) -> Color32 {
        Color32::from_rgba_premultiplied(0, 0, 0, if self.dark { 150 } else { 90 })
    }
}

/// Blends from `from` towards `to` by `weight_of_256` / 256. Both colours must be opaque.
pub const fn blend_colours(from: Color32, to: Color32, weight_of_256: u16) -> Color32 {
    const fn blend_channel(from: u8, to: u8, weight_of_256: u16) -> u8 {
        ((from as u32 * (256 - weight_of_256 as u32) + to as u32 * weight_of_256 as u32 + 128) >> 8) as u8
    }
    Color32::from_rgb(
        blend_channel(from.r(), to.r(), weight_of_256),
        blend_channel(from.g(), to.g(), weight_of_256),
        blend_channel(from.b(), to.b(), weight_of_256),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Relative luminance, WCAG 2.2.
    fn luminance(colour: Color32) -> f64 {
        let linear = |channel: u8| {
            let value = f64::from(channel) / 255.0;
            if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        };
        0.2126 * linear(colour.r()) + 0.7152 * linear(colour.g()) + 0.0722 * linear(colour.b())
    }

    fn contrast(a: Color32, b: Color32) -> f64 {
        let (a, b) = (luminance(a), luminance(b));
        (a.max(b) + 0.05) / (a.min(b) + 0.05)
    }

    /// Lists the pairs whose contrast ratio is below `least`.
    fn low_contrast_pairs(least: f64, pairs: &[(&str, Color32, Color32)]) -> Vec<String> {
        pairs
            .iter()
            .filter(|(_, a, b)| contrast(*a, *b) < least)
            .map(|(name, a, b)| format!("{name}: {:.2}", contrast(*a, *b)))
            .collect()
    }

    #[test]
    fn contrast_is_that_of_the_standard() {
        assert!((contrast(colour_from_hex(0), colour_from_hex(0xFFFFFF)) - 21.0).abs() < 1e-9);
        assert_eq!(
            low_contrast_pairs(4.5, &[("grey", colour_from_hex(0x777777), colour_from_hex(0xFFFFFF))]),
            ["grey: 4.48"]
        );
    }

    #[test]
    fn text_stands_out() {
        for p in [&DARK_PALETTE, &LIGHT_PALETTE] {
            let mut pairs = vec![
                ("on act", p.on_accent, p.accent),
                ("on leader", p.on_leader, p.leader),
                ("holds", p.holds, p.holds_background),
                ("degraded", p.degraded, p.degraded_background),
                ("broken", p.broken, p.broken_background),
            ];
            for ground in [p.background, p.canvas, p.panel, p.raised] {
                pairs.extend([
                    ("text", p.text, ground),
                    ("soft", p.soft, ground),
                    ("faint", p.faint, ground),
                    ("act", p.accent, ground),
                    ("holds", p.holds, ground),
                    ("degraded", p.degraded, ground),
                    ("broken", p.broken, ground),
                ]);
            }
            for verdict in [Verdict::Holds, Verdict::Violated, Verdict::Undecided] {
                pairs.push(("text on verdict", p.text, p.verdict_background(verdict)));
                pairs.push(("soft on verdict", p.soft, p.verdict_background(verdict)));
            }
            for role in [NodeRole::Leader, NodeRole::Candidate, NodeRole::Follower, NodeRole::Down] {
                pairs.push(("name in a node", p.text, p.role_fill_colour(role)));
                pairs.push(("term in a node", p.soft, p.role_fill_colour(role)));
            }
            for term in 0..5 {
                pairs.push(("ink on a term", p.term_ink, p.term_fill_colour(term)));
            }
            for rest in [p.raised, p.panel] {
                pairs.push(("hovered", p.text, p.hovered_colour(rest)));
                pairs.push(("pressed", p.text, p.pressed_colour(rest)));
            }
            pairs.push(("on act, hovered", p.on_accent, p.hovered_colour(p.accent)));
            assert_eq!(low_contrast_pairs(4.5, &pairs), Vec::<String>::new(), "dark: {}", p.dark);
        }
    }

    #[test]
    fn lines_that_mean_something_stand_out() {
        for p in [&DARK_PALETTE, &LIGHT_PALETTE] {
            let mut pairs = vec![];
            for ground in [p.background, p.canvas, p.panel] {
                pairs.extend([("link", p.link, ground), ("act", p.accent, ground)]);
                for role in [NodeRole::Leader, NodeRole::Candidate, NodeRole::Follower, NodeRole::Down] {
                    pairs.push(("role", p.role_colour(role), ground));
                }
            }
            for role in [NodeRole::Leader, NodeRole::Candidate, NodeRole::Follower, NodeRole::Down] {
                pairs.push(("ring on its disc", p.role_colour(role), p.role_fill_colour(role)));
            }
            for term in 0..5 {
                pairs.push(("term's outline", p.term_outline_colour(term), p.canvas));
            }
            for number in 0..p.series.len() {
                pairs.push(("curve", p.series_colour(number), p.canvas));
                pairs.push(("curve on a panel", p.series_colour(number), p.panel));
                pairs.push(("curve on a card", p.series_colour(number), p.raised));
            }
            assert_eq!(low_contrast_pairs(3.0, &pairs), Vec::<String>::new(), "dark: {}", p.dark);
        }
    }

    #[test]
    fn term_colours_cycle() {
        assert_eq!(DARK_PALETTE.term_fill_colour(1), DARK_PALETTE.terms[1]);
        assert_eq!(DARK_PALETTE.term_fill_colour(5), DARK_PALETTE.terms[0]);
        assert_ne!(DARK_PALETTE.term_fill_colour(u64::MAX), DARK_PALETTE.term_fill_colour(u64::MAX - 1));
    }

    #[test]
    fn mixing_meets_both_ends() {
        assert_eq!(blend_colours(DARK_PALETTE.accent, DARK_PALETTE.text, 0), DARK_PALETTE.accent);
        assert_eq!(blend_colours(DARK_PALETTE.accent, DARK_PALETTE.text, 256), DARK_PALETTE.text);
    }
}
