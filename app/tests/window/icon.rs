//! The desktop icon must match the web app's. `UPDATE=1` regenerates it.

use std::path::Path;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Options, Resolvers, Tree};

/// The icon's width and height, in pixels.
const SIZE: u32 = 256;

#[test]
fn the_desktop_icon_matches_the_web_icon() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let drawing = std::fs::read(here.join("web/page/icon.svg")).unwrap();
    let drawing = Tree::from_data(&drawing, &Options::default(), &Resolvers::default()).unwrap();
    let mut painted = Pixmap::new(SIZE, SIZE).unwrap();
    let scale = 256.0 / drawing.size().width();
    resvg::render(&drawing, Transform::from_scale(scale, scale), &mut painted.as_mut());
    let colours = painted.pixels().iter().map(|pixel| pixel.demultiply());
    let bytes =
        colours.flat_map(|colour| [colour.red(), colour.green(), colour.blue(), colour.alpha()]).collect();
    let painted = image::RgbaImage::from_raw(SIZE, SIZE, bytes).unwrap();
    if std::env::var_os("UPDATE").is_some() {
        painted.save(here.join("assets/icon.png")).unwrap();
        return;
    }
    let kept = image::load_from_memory(assets::ICON).unwrap().into_rgba8();
    // Another CPU may round differently.
    let close = |a: u8, b: u8| a.abs_diff(b) <= 2;
    let same = kept.iter().zip(painted.iter()).all(|(a, b)| close(*a, *b));
    assert!(kept.dimensions() == (SIZE, SIZE) && same, "UPDATE=1 paints assets/icon.png anew");
}
