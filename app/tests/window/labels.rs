//! Reads the text that a frame has painted, and finds labels that are clipped or overlap.

use eframe::egui::emath::Rot2;
use eframe::egui::epaint::ClippedShape;
use eframe::egui::{Rect, Shape};

/// One line of visible text.
#[derive(Clone, Debug)]
pub struct Label {
    pub text: String,
    /// The bounds of its glyphs.
    pub rect: Rect,
    pub font_size: f32,
    clip: Rect,
}

impl Label {
    pub fn visible_rect(&self) -> Rect {
        self.rect.intersect(self.clip)
    }
}

pub fn painted(shapes: &[ClippedShape]) -> Vec<Label> {
    let mut found = Vec::new();
    let mut shapes: Vec<_> = shapes.iter().map(|it| (it.clip_rect, &it.shape)).collect();
    while let Some((clip, shape)) = shapes.pop() {
        match shape {
            Shape::Vec(inner) => shapes.extend(inner.iter().map(|shape| (clip, shape))),
            Shape::Text(shape) => {
                let sizes = shape.galley.job.sections.iter().map(|section| section.format.font_id.size);
                let font_size = sizes.fold(f32::MAX, f32::min);
                found.extend(shape.galley.rows.iter().map(|row| {
                    Label {
                        text: row.glyphs.iter().map(|glyph| glyph.chr).collect(),
                        rect: row
                            .visuals
                            .mesh_bounds
                            .translate(row.pos.to_vec2())
                            .rotate_bb(Rot2::from_angle(shape.angle))
                            .translate(shape.pos.to_vec2()),
                        font_size,
                        clip,
                    }
                }));
            }
            _ => {}
        }
    }
    found.retain(|label| label.rect.is_finite() && label.visible_rect().is_positive());
    found
}

/// Describes each label that is cut off, shortened or overlapped. Within `scrolling`, text may run past the top or the bottom.
pub fn defects(labels: &[Label], scrolling: Rect) -> Vec<String> {
    let mut found = Vec::new();
    let visible = |label: &Label| label.visible_rect().shrink(1.0);
    for (index, label) in labels.iter().enumerate() {
        let (text, lost) = (&label.text, label.rect.size() - label.rect.intersect(label.clip).size());
        if lost.x > 1.0 || lost.y > 1.0 && !scrolling.intersects(label.rect) {
            found.push(format!("“{text}” is cut off"));
        }
        // An ellipsis that stands alone marks a folded story step or a list that goes on.
        if text.split(' ').next_back().is_some_and(|word| word.ends_with('…') && word != "…") {
            found.push(format!("“{text}” is shortened"));
        }
        let others =
            labels[..index].iter().filter(|other| visible(other).intersect(visible(label)).is_positive());
        found.extend(others.map(|other| format!("“{text}” overlaps “{}”", other.text)));
    }
    found
}

/// Counts the time axes: rows of several labels such as `2 s`, and charts whose axis is labelled as time.
pub fn count_time_axes(labels: &[Label]) -> usize {
    let is_tick = |label: &&Label| {
        // A table's column may be headed by a timestamp, which has three decimals.
        let is_timestamp = label.text.split_once('.').is_some_and(|(_, rest)| rest.len() == "123 s".len());
        !is_timestamp
            && label
                .text
                .strip_suffix('s')
                .is_some_and(|number| number.trim_end_matches('m').trim().parse::<f64>().is_ok())
    };
    let mut baselines: Vec<f32> = labels.iter().filter(is_tick).map(|label| label.rect.bottom()).collect();
    baselines.sort_by(f32::total_cmp);
    let rows = baselines.chunk_by(|one, other| other - one < 1.5).filter(|row| row.len() > 1);
    rows.count() + labels.iter().filter(|label| label.text == "time (s)").count()
}

#[test]
fn each_kind_of_defect_is_found() {
    use eframe::egui::{Label, pos2, vec2};
    let window = egui_kittest::Harness::builder().with_size(vec2(300.0, 200.0)).build_ui(|ui| {
        drawing::theme::install_theme(ui.ctx());
        let ticks = [(10.0, 100.0, "1 s"), (90.0, 100.0, "2 s"), (10.0, 130.0, "time (s)")];
        let wrong = [
            (10.0, 10.0, "milk"),
            (14.0, 12.0, "tea"),
            (270.0, 40.0, "bread"),
            (10.0, 70.0, "strawberries and cream"),
        ];
        // The fonts are ready from the second frame.
        if ui.ctx().cumulative_frame_nr() == 0 {
            return ui.ctx().request_repaint();
        }
        for (x, y, text) in ticks.into_iter().chain(wrong) {
            ui.put(Rect::from_min_size(pos2(x, y), vec2(60.0, 20.0)), Label::new(text).truncate());
        }
    });
    let labels = painted(&window.output().shapes);
    let found = defects(&labels, Rect::NOTHING);
    assert!(found[0].ends_with("is shortened"), "{found:?}");
    assert_eq!(found[1..], ["“bread” is cut off", "“milk” overlaps “tea”"]);
    assert_eq!(count_time_axes(&labels), 2);
}
