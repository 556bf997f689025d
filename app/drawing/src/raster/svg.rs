//! Writes the shapes that egui has painted as an SVG file, so that a saved figure needs no drawing code of its own.
//!
//! Text stays text. Each run of it has the width that it has on screen, so the layout survives a viewer that lacks our fonts.

use std::fmt::Write as _;

use eframe::egui::epaint::text::Glyph;
use eframe::egui::epaint::{
    ClippedShape, ColorMode, Mesh, PathStroke, RectShape, TextShape, Vertex, WHITE_UV,
};
use eframe::egui::{Color32, FontId, Pos2, Rect, Shape, Stroke, StrokeKind, TextFormat, Vec2};

use crate::theme::{self, FontWeight, TextSize};
use text::escape::escape_markup;

/// What a screen reader says in place of the picture.
pub struct TextAlternative {
    pub title: String,
    pub description: String,
}

/// The SVG file of `shapes`, on a page of `size` that has the colour `ground`.
pub(super) fn document(
    shapes: &[ClippedShape],
    size: Vec2,
    ground: Color32,
    alternative: &TextAlternative,
) -> String {
    let Vec2 { x: width, y: height } = size;
    let mut svg = Svg(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
         role=\"img\" font-family=\"Inter, 'Inter Variable', Helvetica, Arial, sans-serif\" \
         stroke-linejoin=\"round\" xml:space=\"preserve\">\n\
         <title>{}</title>\n<desc>{}</desc>\n",
        escape_markup(&alternative.title),
        escape_markup(&alternative.description),
    ));
    let page = Rect::from_min_size(Pos2::ZERO, size);
    svg.element("rect", &rect_attributes(page), ground, Stroke::NONE);

    // What is clipped away entirely, such as the rest of a scrolled panel, must not be in the file at all.
    let is_visible = |clipped: &&ClippedShape| {
        clipped.clip_rect.intersect(page).intersects(clipped.shape.visual_bounding_rect())
    };
    let visible = Vec::from_iter(shapes.iter().filter(is_visible));
    for (index, group) in visible.chunk_by(|one, next| one.clip_rect == next.clip_rect).enumerate() {
        let clip = group[0].clip_rect.intersect(page);
        let is_clipped =
            group.iter().any(|clipped| !clip.contains_rect(clipped.shape.visual_bounding_rect()));
        if is_clipped {
            let _ = writeln!(
                svg.0,
                "<clipPath id=\"clip{index}\"><rect {}/></clipPath>\n<g clip-path=\"url(#clip{index})\">",
                rect_attributes(clip)
            );
        }
        group.iter().for_each(|clipped| svg.shape(&clipped.shape));
        if is_clipped {
            svg.0.push_str("</g>\n");
        }
    }
    svg.0 + "</svg>\n"
}

/// Returns a triangle's mean colour and its outline. A mesh smooths an edge by fading it to transparent corners, which a viewer of
/// SVG has no need of, so the outline stops half-way to those.
fn without_feathering(corners: [&Vertex; 3]) -> Option<(Color32, Vec<Pos2>)> {
    let is_solid = |corner: &Vertex| corner.color != Color32::TRANSPARENT;
    let mut colours = corners.into_iter().filter(|corner| is_solid(corner)).map(|corner| corner.color);
    let first = colours.next()?;
    let colour =
        colours.zip([2.0, 3.0]).fold(first, |mean, (next, count)| mean.lerp_to_gamma(next, 1.0 / count));

    let mut outline = Vec::new();
    for (from, to) in [0, 1, 2].map(|index| (corners[index], corners[(index + 1) % 3])) {
        outline.extend(is_solid(from).then_some(from.pos));
        outline.extend((is_solid(from) != is_solid(to)).then(|| from.pos.lerp(to.pos, 0.5)));
    }
    Some((colour, outline))
}

struct Svg(String);

impl Svg {
    fn shape(&mut self, shape: &Shape) {
        match shape {
            Shape::Noop | Shape::Callback(_) | Shape::Clear(_) => {}
            Shape::Vec(shapes) => shapes.iter().for_each(|shape| self.shape(shape)),
            Shape::Circle(circle) => {
                self.ellipse(circle.center, Vec2::splat(circle.radius), 0.0, circle.fill, circle.stroke);
            }
            Shape::Ellipse(oval) => {
                self.ellipse(oval.center, oval.radius, oval.angle, oval.fill, oval.stroke)
            }
            Shape::LineSegment { points, stroke } => {
                self.path("L", points, false, Color32::TRANSPARENT, *stroke)
            }
            Shape::Path(path) => {
                self.path("L", &path.points, path.closed, path.fill, solid(&path.stroke, shape))
            }
            Shape::QuadraticBezier(curve) => {
                self.path("Q", &curve.points, curve.closed, curve.fill, solid(&curve.stroke, shape))
            }
            Shape::CubicBezier(curve) => {
                self.path("C", &curve.points, curve.closed, curve.fill, solid(&curve.stroke, shape))
            }
            Shape::Band(band) => {
                let top = band.points.iter().map(|point| Pos2::new(point.x, point.y.min));
                let bottom = band.points.iter().rev().map(|point| Pos2::new(point.x, point.y.max));
                self.path("L", &Vec::from_iter(top.chain(bottom)), true, band.fill, band.stroke);
            }
            Shape::Rect(rect) => self.rect(rect),
            Shape::Text(text) => self.text(text),
            Shape::Mesh(mesh) => self.mesh(mesh),
        }
    }

    fn element(&mut self, name: &str, attributes: &str, fill: Color32, stroke: Stroke) {
        if fill == Color32::TRANSPARENT && stroke.is_empty() {
            return;
        }
        let _ = write!(self.0, "<{name} {attributes}{}", paint("fill", fill));
        if !stroke.is_empty() {
            let _ =
                write!(self.0, "{} stroke-width=\"{}\"", paint("stroke", stroke.color), round(stroke.width));
        }
        self.0.push_str("/>\n");
    }

    fn ellipse(&mut self, centre: Pos2, radius: Vec2, angle: f32, fill: Color32, stroke: Stroke) {
        // egui strokes the outside of the outline, and SVG its middle.
        let radius = radius + Vec2::splat(if stroke.is_empty() { 0.0 } else { stroke.width / 2.0 });
        let [x, y, rx, ry] = [centre.x, centre.y, radius.x, radius.y].map(round);
        let attributes = format!("cx=\"{x}\" cy=\"{y}\" rx=\"{rx}\" ry=\"{ry}\"{}", rotation(angle, centre));
        self.element("ellipse", &attributes, fill, stroke);
    }

    /// `command` is the path command that takes all of `points` but the first.
    fn path(&mut self, command: &str, points: &[Pos2], is_closed: bool, fill: Color32, stroke: Stroke) {
        let [first, rest @ ..] = points else { return };
        if rest.is_empty() {
            return;
        }
        let close = if is_closed { "Z" } else { "" };
        let data = format!("d=\"M{}{command}{}{close}\"", coordinates(&[*first]), coordinates(rest));
        self.element("path", &data, fill, stroke);
    }

    fn rect(&mut self, shape: &RectShape) {
        // A blurred rectangle is a shadow.
        if shape.blur_width > 0.0 || shape.brush.is_some() {
            return;
        }
        let outset = match shape.stroke_kind {
            _ if shape.stroke.is_empty() => 0.0,
            StrokeKind::Inside => -shape.stroke.width / 2.0,
            StrokeKind::Middle => 0.0,
            StrokeKind::Outside => shape.stroke.width / 2.0,
        };
        let rect = shape.rect.expand(outset);
        if rect.is_negative() {
            return;
        }

        let radii = shape.corner_radius;
        let corners = [
            (rect.left_top(), radii.nw, Vec2::DOWN, Vec2::RIGHT),
            (rect.right_top(), radii.ne, Vec2::LEFT, Vec2::DOWN),
            (rect.right_bottom(), radii.se, Vec2::UP, Vec2::LEFT),
            (rect.left_bottom(), radii.sw, Vec2::RIGHT, Vec2::UP),
        ];
        let fit = |radius: u8| match radius {
            0 => 0.0,
            _ => (f32::from(radius) + outset).max(0.0).min(rect.size().min_elem() / 2.0),
        };
        let turn = rotation(shape.angle, rect.center());
        if radii.is_same() {
            let attributes = format!("{} rx=\"{}\"{turn}", rect_attributes(rect), round(fit(radii.nw)));
            return self.element("rect", &attributes, shape.fill, shape.stroke);
        }

        let mut data = String::new();
        for (corner, radius, before, after) in corners {
            let radius = round(fit(radius));
            let [from, to] = [before, after].map(|side| coordinates(&[corner + side * radius]));
            let command = if data.is_empty() { 'M' } else { 'L' };
            let _ = write!(data, "{command}{from}A{radius},{radius} 0 0 1 {to}");
        }
        self.element("path", &format!("d=\"{data}Z\"{turn}"), shape.fill, shape.stroke);
    }

    /// SVG cannot blend between a triangle's corners, so each triangle gets their mean colour.
    fn mesh(&mut self, mesh: &Mesh) {
        let mut paths: Vec<(Color32, String)> = Vec::new();
        for indices in mesh.indices.as_chunks::<3>().0 {
            let corners = [0, 1, 2].map(|corner| mesh.vertices.get(indices[corner] as usize));
            let [Some(a), Some(b), Some(c)] = corners else { continue };
            if a.uv != WHITE_UV {
                continue;
            }

            // Overlapping triangles of opposite winding would cancel each other out.
            let is_clockwise = (b.pos - a.pos).rot90().dot(c.pos - a.pos) < 0.0;
            let Some((colour, points)) = without_feathering(if is_clockwise { [a, b, c] } else { [a, c, b] })
            else {
                continue;
            };
            let polygon = format!("M{}Z", coordinates(&points));
            match paths.iter_mut().find(|(other, _)| *other == colour) {
                Some((_, data)) => data.push_str(&polygon),
                None => paths.push((colour, polygon)),
            }
        }

        for (colour, data) in paths {
            self.element("path", &format!("d=\"{data}\""), colour, Stroke::NONE);
        }
    }

    fn text(&mut self, shape: &TextShape) {
        // A row has one glyph for each of its characters, but does not say which section they come from.
        let job = &shape.galley.job;
        let mut formats = job.sections.iter().flat_map(|section| {
            let range = &section.byte_range;
            let text = job.text.get(range.start.0..range.end.0).unwrap_or_default();
            text.chars().map(|_| &section.format)
        });
        let Some(last) = job.sections.last() else { return };
        for row in &shape.galley.rows {
            let glyphs = row.glyphs.iter().map(|glyph| (glyph, formats.next().unwrap_or(&last.format)));
            let glyphs = Vec::from_iter(glyphs);
            for run in glyphs.chunk_by(|one, next| std::ptr::eq(one.1, next.1)) {
                self.text_run(shape, shape.pos + row.pos.to_vec2(), run);
            }
            if row.ends_with_newline {
                formats.next();
            }
        }
    }

    /// Writes glyphs that have one format, in the row that begins at `origin`.
    fn text_run(&mut self, shape: &TextShape, origin: Pos2, run: &[(&Glyph, &TextFormat)]) {
        let is_ink = |(glyph, _): &(&Glyph, &TextFormat)| !glyph.chr.is_whitespace();
        let (Some(start), Some(end)) = (run.iter().position(is_ink), run.iter().rposition(is_ink)) else {
            return;
        };
        let (first, format) = run[start];
        let text = String::from_iter(run[start..=end].iter().map(|(glyph, _)| glyph.chr));
        let baseline = origin + first.pos.to_vec2();
        let width = run[end].0.max_x() - first.pos.x;

        let own = if format.color == Color32::PLACEHOLDER { shape.fallback_color } else { format.color };
        let colour = shape.override_text_color.unwrap_or(own).gamma_multiply(shape.opacity_factor);
        let top_left = baseline - Vec2::new(0.0, first.font_ascent);
        let background = Rect::from_min_size(top_left, Vec2::new(width, first.font_height));
        self.element("rect", &rect_attributes(background), format.background, Stroke::NONE);

        let decoration =
            match (format.underline.is_empty() && shape.underline.is_empty(), format.strikethrough) {
                (false, _) => " text-decoration=\"underline\"",
                (true, line) if !line.is_empty() => " text-decoration=\"line-through\"",
                _ => "",
            };
        let _ = writeln!(
            self.0,
            "<text x=\"{}\" y=\"{}\" textLength=\"{}\" lengthAdjust=\"spacingAndGlyphs\" {}{}{decoration}{}{}>{}</text>",
            round(baseline.x),
            round(baseline.y),
            round(width),
            font_attributes(&format.font_id),
            if format.italics { " font-style=\"italic\"" } else { "" },
            paint("fill", colour),
            rotation(shape.angle, shape.pos),
            escape_markup(&text),
        );
    }
}

fn font_attributes(font: &FontId) -> String {
    const MONOSPACE: &str = " font-family=\"'JetBrains Mono', Menlo, Consolas, monospace\"";
    let size = TextSize::Body;
    let faces = [
        (theme::text_font(size, FontWeight::Medium), "", " font-weight=\"500\""),
        (theme::text_font(size, FontWeight::Semibold), "", " font-weight=\"600\""),
        (theme::mono_font(size), MONOSPACE, ""),
        (theme::mono_medium_font(size), MONOSPACE, " font-weight=\"500\""),
    ];
    let face = faces.into_iter().find(|(face, ..)| face.family == font.family);
    let (family, weight) = face.map_or(("", ""), |(_, family, weight)| (family, weight));
    format!("font-size=\"{}\"{family}{weight}", round(font.size))
}

/// The stroke of `shape` in one colour, which for a gradient is the colour at its centre.
fn solid(stroke: &PathStroke, shape: &Shape) -> Stroke {
    let colour = match &stroke.color {
        ColorMode::Solid(colour) => *colour,
        ColorMode::UV(gradient) => {
            let bounds = shape.visual_bounding_rect();
            gradient(bounds, bounds.center())
        }
    };
    Stroke::new(stroke.width, colour)
}

/// The attributes that give `property`, which is `fill` or `stroke`, a colour.
fn paint(property: &str, colour: Color32) -> String {
    let [red, green, blue, alpha] = colour.to_srgba_unmultiplied();
    let opaque = format!(" {property}=\"#{red:02x}{green:02x}{blue:02x}\"");
    match alpha {
        0 => format!(" {property}=\"none\""),
        u8::MAX => opaque,
        _ => format!("{opaque} {property}-opacity=\"{}\"", round(f32::from(alpha) / 255.0)),
    }
}

fn rotation(radians: f32, centre: Pos2) -> String {
    if radians == 0.0 {
        return String::new();
    }
    format!(" transform=\"rotate({} {})\"", round(radians.to_degrees()), coordinates(&[centre]))
}

fn rect_attributes(rect: Rect) -> String {
    let [x, y, width, height] = [rect.left(), rect.top(), rect.width(), rect.height()].map(round);
    format!("x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\"")
}

fn coordinates(points: &[Pos2]) -> String {
    Vec::from_iter(points.iter().map(|point| format!("{},{}", round(point.x), round(point.y)))).join(" ")
}

/// Rounds to two decimals, which keeps the file small.
fn round(value: f32) -> f32 {
    (value * 100.0).round() / 100.0
}

#[cfg(test)]
mod tests {
    use eframe::egui::{Align2, CornerRadius, RichText, Theme, Ui, pos2, vec2};
    use resvg::{tiny_skia, usvg};

    use super::*;
    use crate::raster::{ScreenshotOptions, take_screenshot, take_svg};

    const SIZE: Vec2 = vec2(240.0, 160.0);

    fn options(theme: Theme) -> ScreenshotOptions {
        ScreenshotOptions { size: SIZE, theme, ..ScreenshotOptions::default() }
    }

    fn svg_of(theme: Theme, paint: impl FnMut(&mut Ui)) -> String {
        let alternative = TextAlternative { title: "<A> & B".to_owned(), description: "</desc>".to_owned() };
        take_svg(options(theme), &alternative, paint)
    }

    fn parse(svg: &str) -> usvg::Tree {
        let fonts = usvg::FontdbResolver::new(|| {
            let mut database = usvg::fontdb::Database::new();
            database.load_font_data(assets::INTER.to_vec());
            database
        });
        let resolvers = usvg::Resolvers { font: &fonts, ..Default::default() };
        usvg::Tree::from_str(svg, &usvg::Options::default(), &resolvers).unwrap()
    }

    fn paint_shapes(ui: &mut Ui) {
        let palette = theme::palette(ui);
        let painter = ui.painter();
        let stroke = Stroke::new(4.0, palette.broken);
        let square = |x, y| Rect::from_min_size(pos2(x, y), vec2(50.0, 40.0));
        painter.rect(square(10.0, 10.0), 8, palette.accent.gamma_multiply(0.5), stroke, StrokeKind::Outside);
        painter.rect_filled(
            square(80.0, 10.0),
            CornerRadius { nw: 20, ..CornerRadius::ZERO },
            palette.leader,
        );
        painter.circle(pos2(180.0, 30.0), 18.0, palette.text, stroke);
        painter.line_segment([pos2(10.0, 70.0), pos2(230.0, 90.0)], stroke);
        let corners = vec![pos2(10.0, 100.0), pos2(60.0, 110.0), pos2(20.0, 150.0)];
        painter.add(Shape::convex_polygon(corners, palette.accent, Stroke::NONE));
        painter.with_clip_rect(square(80.0, 100.0)).circle_filled(pos2(80.0, 100.0), 35.0, palette.text);
        let mut mesh = Mesh::default();
        mesh.add_colored_rect(square(150.0, 100.0), palette.leader);
        painter.add(mesh);
    }

    #[test]
    fn shapes_look_as_they_do_on_screen() {
        for theme in [Theme::Light, Theme::Dark] {
            let mut pixmap = tiny_skia::Pixmap::new(SIZE.x as u32, SIZE.y as u32).unwrap();
            let tree = parse(&svg_of(theme, paint_shapes));
            resvg::render(&tree, tiny_skia::Transform::default(), &mut pixmap.as_mut());

            let screen = take_screenshot(options(theme), paint_shapes);
            let pairs = screen.pixels().iter().zip(pixmap.pixels());
            let different = pairs.filter(|(ours, theirs)| {
                // The two renderers smooth edges differently.
                ours.r().abs_diff(theirs.red()).max(ours.b().abs_diff(theirs.blue())) > 100
            });
            let count = different.count();
            assert!(count < 60, "{count} pixels differ in the {theme:?} theme");
        }
    }

    #[test]
    fn text_stays_text_whatever_it_contains() {
        let svg = svg_of(Theme::Light, |ui| {
            ui.label(RichText::new("</text><script>&\nsecond line"));
            let font = theme::mono_font(TextSize::Body);
            let colour = theme::palette(ui).text;
            ui.painter().text(pos2(0.0, 500.0), Align2::LEFT_TOP, "off the page", font, colour);
        });
        assert!(svg.contains("<title>&lt;A&gt; &amp; B</title>") && !svg.contains("off the page"));

        assert_eq!(texts(parse(&svg).root()), ["</text><script>&", "second line"], "{svg}");
    }

    fn texts(group: &usvg::Group) -> Vec<String> {
        let of_node = |node: &usvg::Node| match node {
            usvg::Node::Text(text) => vec![text.chunks()[0].text().to_owned()],
            usvg::Node::Group(inner) => texts(inner),
            _ => Vec::new(),
        };
        group.children().iter().flat_map(of_node).collect()
    }

    #[test]
    fn a_feathered_edge_ends_half_way() {
        let corner = |x, y, color| Vertex { pos: Pos2::new(x, y), uv: WHITE_UV, color };
        let solid = corner(0.0, 0.0, Color32::RED);
        let [right, below] = [corner(2.0, 0.0, Color32::TRANSPARENT), corner(0.0, 2.0, Color32::TRANSPARENT)];

        let outline = vec![Pos2::ZERO, Pos2::new(1.0, 0.0), Pos2::new(0.0, 1.0)];
        assert_eq!(without_feathering([&solid, &right, &below]), Some((Color32::RED, outline)));
        assert_eq!(without_feathering([&right, &right, &below]), None);
    }
}
