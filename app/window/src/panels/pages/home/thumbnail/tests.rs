//! Tests of the thumbnails, and a sheet of all of them for whoever draws one.

use drawing::raster::{self, ScreenshotOptions};
use eframe::egui::{Context, Pos2, RawInput, Shape, Theme, Vec2, vec2};

use super::*;

fn loaded() -> ThumbnailCache {
    ThumbnailCache { drawings: format::parse_all(FILE.text()).unwrap(), ..ThumbnailCache::default() }
}

/// The shapes of each drawing, painted at `size`.
fn painted(drawings: &[Drawing], size: Vec2) -> Vec<Vec<Shape>> {
    let context = Context::default();
    theme::install_theme(&context);
    let frame = Rect::from_min_size(Pos2::ZERO, size);
    let shapes_of = |drawing| {
        let show = |ui: &mut Ui| paint::paint(ui.painter(), frame, drawing, theme::palette(ui));
        let mut output = context.run_ui(RawInput::default(), show);
        let shapes = std::mem::take(&mut output.shapes);
        output.drop_without_applying_deltas();
        Vec::from_iter(shapes.into_iter().map(|clipped| clipped.shape))
    };
    drawings.iter().map(shapes_of).collect()
}

#[test]
fn each_lab_has_a_drawing_of_its_own_and_each_lesson_has_one() {
    let mut cache = loaded();
    let mut taken = Vec::new();
    for lab in catalog::labs() {
        let index = cache.index_for(ThumbnailSubject::Lab(*lab));
        assert!(index.is_some() && !taken.contains(&index), "{}", lab.about().id);
        taken.push(index);
    }

    for lesson in lessons::all() {
        assert!(cache.index_for(ThumbnailSubject::Lesson(&lesson.id)).is_some(), "{}", lesson.id);
    }
    assert!(cache.index_of(FALLBACK_NAME).is_some());
}

#[test]
fn each_name_is_used_once_and_means_something() {
    let cache = loaded();
    let names = Vec::from_iter(cache.drawings.iter().flat_map(|drawing| &drawing.names));
    for (index, name) in names.iter().enumerate() {
        let is_setting = || catalog::labs().iter().any(|lab| Run::new(*lab).parameters.assign(name).is_ok());
        let is_known = catalog::lab(name).is_some() || lessons::lesson_exists(name) || *name == FALLBACK_NAME;
        assert!(is_known || is_setting(), "{name} is not a lab, a lesson or a setting");
        assert!(!names[..index].contains(name), "{name} has two drawings");
    }
}

#[test]
fn a_lesson_or_a_setting_overrides_the_lab() {
    let mut cache = loaded();
    let mut run = Run::new(catalog::lab("yours").unwrap());
    assert_eq!(cache.index_for(ThumbnailSubject::Problem("Plain", &run)), cache.index_of("yours"));

    run.parameters.assign("workload=lock").unwrap();
    assert_eq!(cache.index_for(ThumbnailSubject::Problem("Lock", &run)), cache.index_of("lock"));
    assert_eq!(cache.index_for(ThumbnailSubject::Lesson("two-proposers")), cache.index_of("paxos"));
    assert_ne!(cache.index_for(ThumbnailSubject::Lesson("merkle-trees")), cache.index_of("dynamo"));
}

#[test]
fn drawings_stay_in_their_frames_and_their_labels_do_not_overlap() {
    let drawings = loaded().drawings;
    let mut wrong = Vec::new();
    for size in [format::SIZE, vec2(148.0, 83.0), vec2(92.0, 56.0)] {
        let frame = Rect::from_min_size(Pos2::ZERO, size);
        for (drawing, shapes) in drawings.iter().zip(painted(&drawings, size)) {
            let mut labels: Vec<Rect> = Vec::new();
            for shape in &shapes {
                let rect = shape.visual_bounding_rect();
                let is_label = matches!(shape, Shape::Text(_));
                let overlaps = is_label && labels.iter().any(|other| other.shrink(1.0).intersects(rect));
                if overlaps || rect.is_positive() && !frame.contains_rect(rect) {
                    wrong.push(format!("{} at {size}: {rect}", drawing.names[0]));
                }
                labels.extend(is_label.then_some(rect));
            }
            assert!(labels.is_empty() || size.x > 100.0, "labels are too small to read in a list");
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_line_that_is_not_valid_is_named() {
    let lines = ["box blue 1 2 3", "box mauve 1 2 3 4", "line ink 1 2 3 4 5", "icon ink 1 2 3 : cat", "star"];
    for line in lines {
        let error = format::parse_all(&format!("# a\n{line}")).err();
        assert_eq!(error, Some(format!("line 2 is not a valid shape: {line}")));
    }
    assert!(format::parse_all("disc ink 1 2 3").is_err(), "a shape needs a heading");
}

/// Reads the file from disk, so that a changed drawing can be seen without compiling.
#[test]
#[ignore = "writes every thumbnail into a PNG file for each theme, in the temporary folder"]
fn write_thumbnail_sheets() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/reference/thumbnails.txt");
    let drawings = format::parse_all(&std::fs::read_to_string(path).unwrap()).unwrap();
    let columns = 6;
    let pitch = format::SIZE + Vec2::splat(8.0);
    let size = pitch * vec2(columns as f32, drawings.len().div_ceil(columns) as f32);

    for (theme, name) in [(Theme::Light, "thumbnails-light.png"), (Theme::Dark, "thumbnails-dark.png")] {
        let options = ScreenshotOptions { size, theme, scale: 2.0, frames: 2 };
        let image = raster::take_screenshot(options, |ui| {
            for (index, drawing) in drawings.iter().enumerate() {
                let place = vec2((index % columns) as f32 + 0.5, (index / columns) as f32 + 0.5);
                let frame = Rect::from_center_size((pitch * place).to_pos2(), format::SIZE);
                ui.painter().rect_filled(frame, 8.0, theme::palette(ui).panel);
                paint::paint(ui.painter(), frame, drawing, theme::palette(ui));
            }
        });
        std::fs::write(std::env::temp_dir().join(name), raster::encode_png(&image)).unwrap();
    }
}
