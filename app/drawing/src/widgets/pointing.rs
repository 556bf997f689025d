//! Lets a figure say where it has drawn the candidates of a question that is answered by pointing.
//!
//! A figure reports only the outlines of its items. The caller of [`collect`] paints them and handles input, so all figures behave alike.

use eframe::egui::{Context, Id, Pos2, Rect, Ui, Vec2};
use run::pictures::scene::{Candidates, Target};
use sim::whiteboard::DiagramItem;
use sim::{ActorId, MessageId};

const CORNER_RADIUS: f32 = 6.0;
const TEXT_MARGIN: f32 = 6.0;

/// The shape of a candidate, in screen coordinates.
#[derive(Clone, Debug)]
pub enum Outline {
    /// A rectangle and the radius of its corners.
    Box(Rect, f32),
    /// A frame that may contain other candidates, and the heading at its top.
    Frame { frame: Rect, heading: Rect },
    /// Closely spaced points along an arrow, and the place on it where a button hides least.
    Path { points: Vec<Pos2>, handle: Pos2 },
}

impl Outline {
    pub fn boxed(rect: Rect) -> Self {
        Self::Box(rect, CORNER_RADIUS)
    }

    pub fn round(rect: Rect) -> Self {
        Self::Box(rect, rect.size().min_elem() / 2.0)
    }
}

/// A place where a figure shows a candidate.
#[derive(Clone, Debug)]
pub struct Spot {
    /// The index of the candidate's choice.
    pub choice: usize,
    pub outline: Outline,
    /// The part of the figure that is in view.
    pub clip: Rect,
}

#[derive(Clone)]
struct Collection {
    candidates: Candidates,
    /// The index of the figure that is being drawn.
    figure: usize,
    spots: Vec<Spot>,
}

fn collection_id() -> Id {
    Id::unique("candidates")
}

fn load(ctx: &Context) -> Option<Collection> {
    ctx.data(|data| data.get_temp(collection_id()))
}

fn store(ctx: &Context, collection: Collection) {
    ctx.data_mut(|data| data.insert_temp(collection_id(), collection));
}

/// Calls `show_figures`, and returns the spots that the candidates' figure has offered.
pub fn collect(ctx: &Context, candidates: Candidates, show_figures: impl FnOnce()) -> Vec<Spot> {
    store(ctx, Collection { candidates, figure: 0, spots: Vec::new() });
    show_figures();

    let spots = load(ctx).map(|collection| collection.spots);
    ctx.data_mut(|data| data.remove::<Collection>(collection_id()));
    spots.unwrap_or_default()
}

/// Says that the next offers come from the scene's figure with this index.
pub fn begin_figure(ctx: &Context, figure: usize) {
    if let Some(collection) = load(ctx) {
        store(ctx, Collection { figure, ..collection });
    }
}

/// Offers the outlines of whatever parts of each candidate the figure has. It does nothing unless this is the candidates' figure.
pub fn offer<I: IntoIterator<Item = Outline>>(ui: &Ui, outlines_of: impl Fn(&Target) -> I) {
    let is_asked = |collection: &Collection| collection.figure == collection.candidates.figure;
    let Some(mut collection) = load(ui.ctx()).filter(is_asked) else { return };

    let clip = ui.clip_rect();
    for (choice, target) in collection.candidates.targets.iter() {
        let outlines = outlines_of(target).into_iter();
        collection.spots.extend(outlines.map(|outline| Spot { choice: *choice, outline, clip }));
    }
    store(ui.ctx(), collection);
}

pub(crate) fn offer_actor(ui: &Ui, rect: Rect, actor: ActorId) {
    offer(ui, |target| target.actors.contains(&actor).then(|| Outline::boxed(rect)));
}

pub(crate) fn offer_message(ui: &Ui, pill: Rect, message: MessageId) {
    offer(ui, |target| target.messages.contains(&message).then(|| Outline::round(pill)));
}

/// Widens an item's rectangle where its text touches the side, as a heading's does, so that a line round it leaves a margin.
pub(crate) fn clear_of_text(rect: Rect, texts: &[Rect]) -> Rect {
    let inside = texts.iter().filter(|text| rect.expand(1.0).contains_rect(**text));
    let touching = inside.filter(|text| text.left() < rect.left() + 1.5 || text.right() > rect.right() - 1.5);
    touching.fold(rect, |rect, text| rect.union(text.expand2(Vec2::new(TEXT_MARGIN, 0.0))))
}

/// Offers a panel's items, whose rectangles and texts are relative to `offset`. `sets` has the heading and the frame of each nested set,
/// and `dots` the items that are round.
pub(crate) fn offer_items(
    ui: &Ui,
    items: &[(Rect, DiagramItem)],
    texts: &[Rect],
    sets: &[(Rect, Rect)],
    offset: Vec2,
    dots: &[Rect],
) {
    offer(ui, |target| {
        let selected = items.iter().filter(|(_, item)| target.selects(item));
        Vec::from_iter(selected.map(|(rect, _)| match sets.iter().find(|(heading, _)| heading == rect) {
            Some((_, frame)) => {
                Outline::Frame { frame: frame.translate(offset), heading: rect.translate(offset) }
            }
            None if dots.contains(rect) => Outline::round(rect.translate(offset).expand(3.0)),
            None => Outline::Box(clear_of_text(*rect, texts).translate(offset), 2.0),
        }))
    });
}
