//! Rasterises a single triangle: finds the pixels that it covers, and shades and blends them.

use actions::within::Within;
use eframe::egui::{Color32, epaint};

/// The number of subpixel steps per pixel. Positions are rounded to these.
const SUBPIXELS_PER_PIXEL: i64 = 256;
/// Positions are clamped to this many pixels from the origin, so that their products do not overflow.
const MAX_VERTEX_COORDINATE: f32 = 1_048_576.0;

/// The scissor rectangle in pixels. `left` and `top` are inclusive, and `right` and `bottom` are exclusive.
#[derive(Clone, Copy)]
pub(super) struct ScissorRect {
    pub left: usize,
    pub top: usize,
    pub right: usize,
    pub bottom: usize,
}

/// The image being painted.
pub(super) struct RenderTarget<'a> {
    pub size: [usize; 2],
    pub pixels: &'a mut [Color32],
}

/// Red, green, blue, alpha, premultiplied, each 0 to 255.
type RgbaChannels = [f32; 4];

fn to_channels(colour: Color32) -> RgbaChannels {
    colour.to_array().map(f32::from)
}

/// A texture that vertices sample from.
pub(super) struct Texture {
    size: [usize; 2],
    texels: Vec<Color32>,
    uses_nearest_filter: bool,
}

impl Texture {
    pub fn new(size: [usize; 2], texels: &[Color32], uses_nearest_filter: bool) -> Self {
        let mut texels = texels.to_vec();
        texels.resize(size[0] * size[1], Color32::TRANSPARENT);
        Self { size, texels, uses_nearest_filter }
    }

    /// Replaces the region of the texture that starts at `origin`. Any part outside the texture is ignored.
    pub fn replace_region(&mut self, origin: [usize; 2], size: [usize; 2], texels: &[Color32]) {
        let width = size[0].min(self.size[0].saturating_sub(origin[0]));
        let height = size[1].min(self.size[1].saturating_sub(origin[1]));
        for row in 0..height {
            let to = (origin[1] + row) * self.size[0] + origin[0];
            let from = row * size[0];
            if let Some(source) = texels.get(from..from + width) {
                self.texels[to..to + width].copy_from_slice(source);
            }
        }
    }

    fn texel(&self, x: f32, y: f32) -> RgbaChannels {
        let within = |at: f32, size: usize| at.within(0.0, size as f32 - 1.0) as usize;
        let at = within(y, self.size[1]) * self.size[0] + within(x, self.size[0]);
        to_channels(self.texels.get(at).copied().unwrap_or(Color32::TRANSPARENT))
    }

    /// Samples the colour at a position in texels. `[0.5, 0.5]` is the centre of the first texel.
    fn sample(&self, [x, y]: [f32; 2]) -> RgbaChannels {
        if self.uses_nearest_filter {
            return self.texel(x.floor(), y.floor());
        }
        let (left, top) = ((x - 0.5).floor(), (y - 0.5).floor());
        let (right_part, bottom_part) = (x - 0.5 - left, y - 0.5 - top);
        let row = |y: f32| {
            let first = self.texel(left, y);
            if right_part == 0.0 {
                first
            } else {
                lerp_channels(first, self.texel(left + 1.0, y), right_part)
            }
        };
        let first = row(top);
        if bottom_part == 0.0 { first } else { lerp_channels(first, row(top + 1.0), bottom_part) }
    }
}

fn lerp_channels(from: RgbaChannels, to: RgbaChannels, fraction: f32) -> RgbaChannels {
    std::array::from_fn(|at| from[at] + (to[at] - from[at]) * fraction)
}

/// A triangle's vertex: its position in subpixels (see [`SUBPIXELS_PER_PIXEL`]), its texture coordinates in texels, and its
/// colour.
#[derive(Clone, Copy)]
pub(super) struct Vertex {
    x: i64,
    y: i64,
    texel_position: [f32; 2],
    colour: Color32,
}

impl Vertex {
    pub fn new(vertex: &epaint::Vertex, pixels_per_point: f32, texture: &Texture) -> Self {
        let fixed = |points: f32| {
            ((points * pixels_per_point).within(-MAX_VERTEX_COORDINATE, MAX_VERTEX_COORDINATE)
                * SUBPIXELS_PER_PIXEL as f32)
                .round() as i64
        };
        Self {
            x: fixed(vertex.pos.x),
            y: fixed(vertex.pos.y),
            texel_position: [vertex.uv.x * texture.size[0] as f32, vertex.uv.y * texture.size[1] as f32],
            colour: vertex.color,
        }
    }
}

/// The edge function `x_coeff * x + y_coeff * y + constant_term`, which is positive inside the triangle. A pixel exactly on the
/// edge is inside only if this is a top or left edge.
struct EdgeFunction {
    x_coeff: i64,
    y_coeff: i64,
    constant_term: i64,
    /// The smallest value of the edge function at which a pixel is inside the triangle: 0 for a top or left edge, and 1
    /// otherwise.
    min_inside_value: i64,
}

impl EdgeFunction {
    fn new(from: &Vertex, to: &Vertex) -> Self {
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let is_top_or_left = dy < 0 || (dy == 0 && dx > 0);
        Self {
            x_coeff: -dy,
            y_coeff: dx,
            constant_term: dy * from.x - dx * from.y,
            min_inside_value: if is_top_or_left { 0 } else { 1 },
        }
    }

    /// Evaluates the function at the centre of pixel (`x`, `y`).
    fn evaluate_at(&self, x: i64, y: i64) -> i64 {
        self.x_coeff * (x * SUBPIXELS_PER_PIXEL + SUBPIXELS_PER_PIXEL / 2)
            + self.y_coeff * (y * SUBPIXELS_PER_PIXEL + SUBPIXELS_PER_PIXEL / 2)
            + self.constant_term
    }

    /// Narrows the span `left..right` of row `y` to the pixels on the inside of this edge.
    fn clip_span(&self, y: i64, left: &mut i64, right: &mut i64) {
        let missing = self.min_inside_value - self.evaluate_at(0, y);
        let step = self.x_coeff * SUBPIXELS_PER_PIXEL;
        match step.cmp(&0) {
            std::cmp::Ordering::Greater => *left = (*left).max(-(-missing).div_euclid(step)),
            std::cmp::Ordering::Less => *right = (*right).min((-missing).div_euclid(-step) + 1),
            std::cmp::Ordering::Equal if missing > 0 => *right = *left,
            std::cmp::Ordering::Equal => {}
        }
    }
}

/// Barycentric interpolation of vertex attributes: the first vertex's values, and the differences to the second and third.
struct BarycentricInterpolator<const N: usize> {
    first_vertex_values: [f32; N],
    delta_to_second_vertex: [f32; N],
    delta_to_third_vertex: [f32; N],
}

impl<const N: usize> BarycentricInterpolator<N> {
    fn new([a, b, c]: [[f32; N]; 3]) -> Self {
        Self {
            first_vertex_values: a,
            delta_to_second_vertex: std::array::from_fn(|at| b[at] - a[at]),
            delta_to_third_vertex: std::array::from_fn(|at| c[at] - a[at]),
        }
    }

    fn interpolate(&self, second_weight: f32, third_weight: f32) -> [f32; N] {
        std::array::from_fn(|at| {
            self.first_vertex_values[at]
                + self.delta_to_second_vertex[at] * second_weight
                + self.delta_to_third_vertex[at] * third_weight
        })
    }
}

/// Paints one triangle, with either winding order.
pub(super) fn draw_triangle(
    target: &mut RenderTarget<'_>,
    texture: &Texture,
    clip: ScissorRect,
    [a, mut b, mut c]: [&Vertex; 3],
) {
    if [a, b, c].iter().all(|corner| corner.colour == Color32::TRANSPARENT) {
        return;
    }
    let mut area = (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
    if area < 0 {
        std::mem::swap(&mut b, &mut c);
        area = -area;
    }
    if area == 0 {
        return;
    }
    let edges = [EdgeFunction::new(a, b), EdgeFunction::new(b, c), EdgeFunction::new(c, a)];
    let top = a.y.min(b.y).min(c.y).div_euclid(SUBPIXELS_PER_PIXEL).max(clip.top as i64);
    let bottom = (a.y.max(b.y).max(c.y).div_euclid(SUBPIXELS_PER_PIXEL) + 1).min(clip.bottom as i64);

    let shader = Shader::new(texture, [a, b, c]);
    for y in top..bottom {
        let (mut left, mut right) = (clip.left as i64, clip.right as i64);
        for edge in &edges {
            edge.clip_span(y, &mut left, &mut right);
        }
        if left >= right {
            continue;
        }
        let start = y as usize * target.size[0];
        let row = &mut target.pixels[start + left as usize..start + right as usize];
        // The barycentric weights of the second and third vertices at the row's first pixel, and their change per pixel.
        let part = |value: i64| (value as f64 / area as f64) as f32;
        let (second, third) = (part(edges[2].evaluate_at(left, y)), part(edges[0].evaluate_at(left, y)));
        let steps =
            (part(edges[2].x_coeff * SUBPIXELS_PER_PIXEL), part(edges[0].x_coeff * SUBPIXELS_PER_PIXEL));
        shader.shade_row(row, (second, third), steps);
    }
}

/// How a triangle's pixels are coloured. The variants are fast paths for attributes that are constant.
enum Shader<'a> {
    /// Every pixel has this colour, because neither the vertex colour nor the texture coordinates vary. Most of a frame's area is
    /// painted this way.
    FlatColour(RgbaChannels),
    /// Constant texel and varying colour, as on the anti-aliased edges of shapes.
    VaryingColour { colours: BarycentricInterpolator<4> },
    /// Constant colour and varying texel, as in glyphs and discs.
    Textured { texture: &'a Texture, texel_positions: BarycentricInterpolator<2>, tint: RgbaChannels },
    /// The general case, in which both the colour and the texture coordinates vary across the triangle.
    VaryingColourAndTexel {
        texture: &'a Texture,
        texel_positions: BarycentricInterpolator<2>,
        colours: BarycentricInterpolator<4>,
    },
}

fn modulate_texel(texel: RgbaChannels, colour: RgbaChannels) -> RgbaChannels {
    std::array::from_fn(|at| texel[at] * colour[at] / 255.0)
}

impl<'a> Shader<'a> {
    fn new(texture: &'a Texture, corners: [&Vertex; 3]) -> Self {
        let [a, b, c] = corners;
        let one_colour = a.colour == b.colour && b.colour == c.colour;
        let one_texel = a.texel_position == b.texel_position && b.texel_position == c.texel_position;
        let colours = corners.map(|corner| to_channels(corner.colour));
        match (one_colour, one_texel) {
            (true, true) => Self::FlatColour(modulate_texel(texture.sample(a.texel_position), colours[0])),
            (false, true) => {
                let texel = texture.sample(a.texel_position);
                Self::VaryingColour {
                    colours: BarycentricInterpolator::new(
                        colours.map(|colour| modulate_texel(texel, colour)),
                    ),
                }
            }
            (true, false) => Self::Textured {
                texture,
                texel_positions: BarycentricInterpolator::new(corners.map(|corner| corner.texel_position)),
                tint: colours[0],
            },
            (false, false) => Self::VaryingColourAndTexel {
                texture,
                texel_positions: BarycentricInterpolator::new(corners.map(|corner| corner.texel_position)),
                colours: BarycentricInterpolator::new(colours),
            },
        }
    }

    fn shade_row(&self, row: &mut [Color32], start_weights: (f32, f32), weight_steps: (f32, f32)) {
        match self {
            Self::FlatColour(tint) if tint[3] >= 255.0 => {
                row.fill(composite_over(*tint, Color32::TRANSPARENT))
            }
            Self::FlatColour(tint) => {
                for pixel in row {
                    *pixel = composite_over(*tint, *pixel);
                }
            }
            Self::VaryingColour { colours } => {
                shade_span(row, start_weights, weight_steps, |second, third| {
                    colours.interpolate(second, third)
                });
            }
            Self::Textured { texture, texel_positions, tint } => {
                shade_span(row, start_weights, weight_steps, |second, third| {
                    modulate_texel(texture.sample(texel_positions.interpolate(second, third)), *tint)
                })
            }
            Self::VaryingColourAndTexel { texture, texel_positions, colours } => {
                shade_span(row, start_weights, weight_steps, |second, third| {
                    modulate_texel(
                        texture.sample(texel_positions.interpolate(second, third)),
                        colours.interpolate(second, third),
                    )
                })
            }
        }
    }
}

/// Blends a varying colour over `row`, a horizontal run of pixels inside a triangle. `colour` maps the barycentric weights of the
/// second and third vertices to a pixel's colour. The weights are `start_weights` at the first pixel and grow by `weight_steps`
/// per pixel.
fn shade_span(
    row: &mut [Color32],
    start_weights: (f32, f32),
    weight_steps: (f32, f32),
    colour: impl Fn(f32, f32) -> RgbaChannels,
) {
    for (at, pixel) in row.iter_mut().enumerate() {
        let at = at as f32;
        let source = colour(start_weights.0 + weight_steps.0 * at, start_weights.1 + weight_steps.1 * at);
        if source != [0.0; 4] {
            *pixel = composite_over(source, *pixel);
        }
    }
}

/// Composites `source` over `below`. Both are premultiplied.
fn composite_over(source: RgbaChannels, below: Color32) -> Color32 {
    let rest = 1.0 - source[3] / 255.0;
    let below = to_channels(below);
    let [red, green, blue, alpha] =
        std::array::from_fn(|at| (source[at] + below[at] * rest + 0.5).within(0.0, 255.0) as u8);
    Color32::from_rgba_premultiplied(red, green, blue, alpha)
}
