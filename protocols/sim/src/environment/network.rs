//! A lab's initial network model: latency distributions and link behaviour. Run-time link state is in `kernel`.

use crate::environment::random::KeyedRng;
use crate::ids::ActorId;
use crate::time::Span;
use serde::Serialize;
use std::sync::Arc;

/// A distribution of one-way message latencies.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum LatencyModel {
    /// A constant latency.
    Fixed(Span),
    /// Uniform over a half-open range.
    Uniform(Span, Span),
    /// `min` plus an exponentially distributed delay.
    Exponential {
        /// The minimum latency.
        min: Span,
        /// The mean of the added delay.
        mean: Span,
    },
    /// A heavy-tailed Pareto distribution: `scale · U^(-1/shape)`, where `U` is uniform between 0 and 1.
    Pareto {
        /// The minimum latency.
        scale: Span,
        /// The shape parameter, in thousandths.
        shape_milli: u32,
    },
    /// A random choice among several distributions, given as `(weight, distribution)` with weights in basis points. If the
    /// weights add up to less than 10,000, the last distribution gets the remainder.
    Mixture(Arc<[(u32, LatencyModel)]>),
}

impl LatencyModel {
    /// Samples a latency. It uses `libm`, so the result is bit-identical on every platform.
    #[inline]
    pub fn sample(&self, mut draw: KeyedRng) -> Span {
        match self {
            LatencyModel::Fixed(span) => *span,
            LatencyModel::Uniform(low, high) => Span(draw.random_between(low.0, high.0)),
            other => other.sample_non_uniform(draw),
        }
    }

    /// A lower bound of the samples.
    pub(crate) fn minimum(&self) -> Span {
        match self {
            Self::Fixed(min) | Self::Exponential { min, .. } | Self::Pareto { scale: min, .. } => *min,
            Self::Uniform(low, high) => *low.min(high),
            Self::Mixture(parts) => parts.iter().map(|(_, part)| part.minimum()).min().unwrap_or(Span::ZERO),
        }
    }

    fn sample_non_uniform(&self, mut draw: KeyedRng) -> Span {
        match self {
            LatencyModel::Fixed(_) | LatencyModel::Uniform(..) => self.sample(draw),
            LatencyModel::Exponential { min, mean } => {
                let added = -libm::log(draw.random_fraction()) * mean.0 as f64;
                *min + Span(clamp_to_one_hour(added))
            }
            LatencyModel::Pareto { scale, shape_milli } => {
                let power = -1000.0 / f64::from((*shape_milli).max(1));
                Span(clamp_to_one_hour(scale.0 as f64 * libm::pow(draw.random_fraction(), power)))
            }
            LatencyModel::Mixture(parts) => {
                let mut pick = draw.random_below(10_000) as u32;
                for (weight, part) in parts.iter() {
                    if pick < *weight {
                        return part.sample(draw);
                    }
                    pick -= weight;
                }
                parts.last().map_or(Span::ZERO, |(_, part)| part.sample(draw))
            }
        }
    }
}

/// Caps a sample at one hour, so that a heavy tail cannot overflow virtual time.
fn clamp_to_one_hour(nanos: f64) -> u64 {
    nanos.clamp(0.0, 3_600e9) as u64
}

/// A link's latency, reliability and ordering.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct LinkProfile {
    /// The distribution of one-way latencies.
    pub latency: LatencyModel,
    /// The probability that a message is lost, in basis points (10,000 means always). On a TCP-like link (`stream`), the message
    /// is retransmitted instead, which adds twice the latency.
    pub loss: u32,
    /// The probability that a message is delivered twice, in basis points (10,000 means always). Ignored on a TCP-like link
    /// (`stream`).
    pub duplicate: u32,
    /// The probability that a message is delayed so that later ones can overtake it, in basis points (10,000 means always). The
    /// extra delay is up to five times its latency. Ignored on a TCP-like link (`stream`).
    pub reorder: u32,
    /// The bandwidth in bytes per second, or `None` for unlimited. Messages queue at the sender.
    pub bandwidth: Option<u64>,
    /// Whether messages arrive in the order sent, as on a TCP connection.
    pub stream: bool,
}

impl LinkProfile {
    /// A link with this latency and no injected loss, duplication or reordering.
    pub const fn lossless(latency: LatencyModel) -> Self {
        Self { latency, loss: 0, duplicate: 0, reorder: 0, bandwidth: None, stream: false }
    }

    /// Whether sampling a latency is all that the link needs to do for a message. This is false if it can lose, duplicate or
    /// reorder messages, limits bandwidth, or has to keep messages in order (`stream`).
    #[inline]
    pub(crate) fn only_delays_messages(&self) -> bool {
        (self.loss | self.duplicate | self.reorder) == 0 && self.bandwidth.is_none() && !self.stream
    }
}

/// A lab's network configuration at the start of a run, before any faults.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Network {
    /// The profile of links between nodes.
    pub nodes: LinkProfile,
    /// The profile of links between a client and a node, in both directions.
    pub clients: LinkProfile,
    /// Whether the canvas draws a link between every pair of nodes.
    pub mesh: bool,
}

impl Network {
    /// Creates a lossless network in which every link's latency is drawn uniformly from the range `(min, max)`.
    pub fn with_uniform_latency(latency_range: (Span, Span)) -> Self {
        let profile = LinkProfile::lossless(LatencyModel::Uniform(latency_range.0, latency_range.1));
        Self::full_mesh(profile.clone(), profile)
    }

    /// A full mesh with these profiles for node links and client links.
    pub fn full_mesh(node_links: LinkProfile, client_links: LinkProfile) -> Self {
        Self { nodes: node_links, clients: client_links, mesh: true }
    }

    /// Returns a link's profile, before any faults.
    #[inline]
    pub fn link_profile(&self, from: ActorId, to: ActorId) -> &LinkProfile {
        if from.is_client() || to.is_client() { &self.clients } else { &self.nodes }
    }
}
