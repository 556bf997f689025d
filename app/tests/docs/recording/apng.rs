//! Encodes an animated PNG. To keep the file small, it has one palette, and each frame stores only the pixels that changed.

use std::collections::BTreeMap;

use image::RgbaImage;

type Rgb = [u8; 3];

/// The palette index of a pixel that shows the previous frame.
const TRANSPARENT: u8 = 0;

struct Pixel {
    x: u32,
    y: u32,
    colour: Rgb,
}

struct Frame {
    /// Never empty.
    changes: Vec<Pixel>,
    /// How long the frame is shown.
    ticks: u16,
}

#[derive(Default)]
pub struct Animation {
    frames: Vec<Frame>,
    latest: Option<RgbaImage>,
}

impl Animation {
    /// Shows `image` for one tick. All images must have the same size.
    pub fn push(&mut self, image: RgbaImage) {
        let changes = changed_pixels(self.latest.as_ref(), &image);
        if !changes.is_empty() {
            self.frames.push(Frame { changes, ticks: 0 });
        }
        self.latest = Some(image);
        self.hold(1);
    }

    /// Shows the latest image for longer.
    pub fn hold(&mut self, ticks: u16) {
        self.frames.last_mut().unwrap().ticks += ticks;
    }

    /// Returns a file that loops forever. A viewer that cannot play it shows the last image.
    pub fn encode(mut self, ticks_per_second: u16) -> Result<Vec<u8>, png::EncodingError> {
        let last = self.latest.unwrap();
        let mut file = Vec::new();
        let mut encoder = png::Encoder::new(&mut file, last.width(), last.height());
        encoder.set_animated(self.frames.len() as u32, 0)?;
        encoder.set_sep_def_img(true)?;
        self.frames.insert(0, Frame { changes: changed_pixels(None, &last), ticks: 0 });

        let (palette, indices) = choose_palette(&self.frames);
        encoder.set_color(png::ColorType::Indexed);
        encoder.set_palette(palette.concat());
        encoder.set_trns(vec![0_u8]);
        encoder.set_blend_op(png::BlendOp::Over)?;
        encoder.set_compression(png::Compression::High);
        encoder.set_filter(png::Filter::NoFilter);
        let mut writer = encoder.write_header()?;
        for Frame { changes, ticks } in &self.frames {
            let (left, width) = extent(changes.iter().map(|pixel| pixel.x));
            let (top, height) = extent(changes.iter().map(|pixel| pixel.y));
            let mut region = vec![TRANSPARENT; (width * height) as usize];
            for Pixel { x, y, colour } in changes {
                region[((y - top) * width + x - left) as usize] = indices[colour];
            }
            // The writer checks the new size against the old position.
            writer.reset_frame_position()?;
            writer.set_frame_dimension(width, height)?;
            writer.set_frame_position(left, top)?;
            writer.set_frame_delay(*ticks, ticks_per_second)?;
            writer.write_image_data(&region)?;
        }
        writer.finish()?;
        Ok(file)
    }
}

fn changed_pixels(before: Option<&RgbaImage>, after: &RgbaImage) -> Vec<Pixel> {
    let row_bytes = 4 * after.width() as usize;
    let mut old_rows = before.into_iter().flat_map(|image| image.as_raw().chunks(row_bytes));
    let mut changes = Vec::new();
    for (y, row) in (0..).zip(after.as_raw().chunks(row_bytes)) {
        let old_row = old_rows.next();
        if old_row == Some(row) {
            continue;
        }
        for x in 0..after.width() {
            let at = 4 * x as usize;
            let colour = [row[at], row[at + 1], row[at + 2]];
            if old_row.is_none_or(|old| [old[at], old[at + 1], old[at + 2]] != colour) {
                changes.push(Pixel { x, y, colour });
            }
        }
    }
    changes
}

/// The start and length of the smallest range that covers `values`.
fn extent(values: impl Iterator<Item = u32>) -> (u32, u32) {
    let (min, max) = values.fold((u32::MAX, 0), |(min, max), value| (min.min(value), value.max(max)));
    (min, max - min + 1)
}

/// Returns a palette, and the index of the nearest entry for each colour in `frames`. It repeatedly adds the colour whose pixels
/// have the largest total error, so flat areas keep their exact colours and only antialiased edges are approximated.
fn choose_palette(frames: &[Frame]) -> (Vec<Rgb>, BTreeMap<Rgb, u8>) {
    struct Usage {
        pixels: u64,
        nearest: u8,
        error: u64,
    }
    let mut colours = BTreeMap::new();
    for pixel in frames.iter().flat_map(|frame| &frame.changes) {
        let unused = Usage { pixels: 0, nearest: TRANSPARENT, error: u32::MAX.into() };
        colours.entry(pixel.colour).or_insert(unused).pixels += 1;
    }
    let mut palette = vec![Rgb::default()];
    for index in 1..=u8::MAX {
        let worst: Rgb = *colours.iter().max_by_key(|(_, usage)| usage.pixels * usage.error).unwrap().0;
        palette.push(worst);
        for (colour, usage) in &mut colours {
            let error: u64 = colour.iter().zip(worst).map(|(a, b)| u64::from(a.abs_diff(b)).pow(2)).sum();
            if error < usage.error {
                (usage.nearest, usage.error) = (index, error);
            }
        }
    }
    (palette, colours.into_iter().map(|(colour, usage)| (colour, usage.nearest)).collect())
}

#[test]
fn a_frame_stores_only_what_changed() {
    const RED: [u8; 4] = [200, 0, 0, 255];
    let mut image = RgbaImage::from_pixel(5, 3, image::Rgba([9, 9, 9, 255]));
    let mut animation = Animation::default();
    animation.push(image.clone());
    for x in [1, 3] {
        image.put_pixel(x, 2, image::Rgba(RED));
    }
    animation.push(image.clone());
    animation.push(image.clone());

    let mut decoder = png::Decoder::new(std::io::Cursor::new(animation.encode(10).unwrap()));
    decoder.set_transformations(png::Transformations::EXPAND);
    let mut reader = decoder.read_info().unwrap();
    let mut pixels = vec![0; image.as_raw().len()];
    for expected in [image.into_raw(), [9, 9, 9, 255].repeat(15), [RED, [0; 4], RED].concat()] {
        let length = reader.next_frame(&mut pixels).unwrap().buffer_size();
        assert_eq!(pixels[..length], expected[..]);
    }
    let last = reader.info().frame_control.unwrap();
    assert_eq!((last.x_offset, last.y_offset, last.delay_num, last.delay_den), (1, 2, 2, 10));
}
