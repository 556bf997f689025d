//! Resource budgets for a whole run, for labs whose nodes execute untrusted programs.
//!
//! A budget is a token bucket on virtual time. The kernel holds the buckets, so they are shared by all nodes, survive
//! crashes, and are the same in every replay.

use crate::time::{Span, Time};

/// Budgets stop growing after this much virtual time.
const MAX_BUDGET_GROWTH_DURATION: Span = Span::secs(1_200);

/// A limit on how much of one resource a run may use, as a token bucket that refills over virtual time.
#[derive(Clone, Copy, Debug)]
pub struct ResourceBudget {
    /// The name of the resource. Budgets with the same name draw from the same token bucket.
    pub resource_name: &'static str,
    /// How many units of the resource the token bucket holds when full, before any growth.
    pub burst_capacity: u64,
    /// How many units of the resource the token bucket regains per second of virtual time, at the start of a run. The rate rises
    /// later if [`Self::capacity_growth_period`] is set.
    pub refill_per_second: u64,
    /// Makes the budget grow linearly with virtual time. The capacity and the refill rate are twice their initial values after
    /// one period, three times after two, and so on for up to 20 minutes. `None` keeps both constant.
    pub capacity_growth_period: Option<Span>,
}

impl ResourceBudget {
    /// Returns the value that `amount`, an initial capacity or refill rate, has grown to at time `now`. See
    /// [`Self::capacity_growth_period`] for how it grows.
    #[inline]
    fn scale_for_elapsed_time(&self, amount: u64, now: Time) -> u64 {
        let Some(period) = self.capacity_growth_period else { return amount };
        let (elapsed, period) = (now.0.min(MAX_BUDGET_GROWTH_DURATION.0), period.0.max(1));
        if let Some(product) = amount.checked_mul(elapsed) {
            return amount.saturating_add(product / period);
        }
        let extra = u128::from(amount) * u128::from(elapsed) / u128::from(period);
        amount.saturating_add(u64::try_from(extra).unwrap_or(u64::MAX))
    }
}

/// The state of a budget at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BudgetBalance {
    /// The amount of the resource that can be spent now.
    pub available: u64,
    /// The token bucket's current capacity, which is the most that `available` can be.
    pub capacity: u64,
}

#[derive(Clone, Debug)]
struct TokenBucket {
    resource_name: &'static str,
    /// The tokens that have been spent and not yet refilled. The unit is a billionth of a token, so that the refill over one
    /// nanosecond is a whole number.
    spent_nanotokens: u128,
    updated_at: Time,
}

/// The token buckets of one run, one for each named resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct TokenBuckets(Vec<TokenBucket>);

impl TokenBuckets {
    /// Spends `amount` from the budget, and returns the remaining balance. Spending never fails: if too little is available, the
    /// bucket goes into debt, and the balance is 0 until refills have repaid it.
    #[inline(always)]
    pub fn spend(&mut self, budget: &ResourceBudget, amount: u64, now: Time) -> BudgetBalance {
        let second = u128::from(Span::secs(1).0);
        // Comparing addresses first is quicker, and nearly always enough.
        let by_address =
            self.0.iter().position(|bucket| std::ptr::eq(bucket.resource_name, budget.resource_name));
        let index = by_address.unwrap_or_else(|| self.find_or_add(budget.resource_name, now));
        let bucket = &mut self.0[index];
        let elapsed = u128::from(now.0.saturating_sub(bucket.updated_at.0));
        let refill = elapsed * u128::from(budget.scale_for_elapsed_time(budget.refill_per_second, now));
        bucket.spent_nanotokens =
            bucket.spent_nanotokens.saturating_sub(refill).saturating_add(u128::from(amount) * second);
        bucket.updated_at = now;
        let capacity = budget.scale_for_elapsed_time(budget.burst_capacity, now);
        let spent = match u64::try_from(bucket.spent_nanotokens) {
            Ok(nanotokens) => nanotokens.div_ceil(Span::secs(1).0),
            Err(_) => u64::try_from(bucket.spent_nanotokens.div_ceil(second)).unwrap_or(u64::MAX),
        };
        BudgetBalance { available: capacity.saturating_sub(spent), capacity }
    }

    #[cold]
    fn find_or_add(&mut self, resource_name: &'static str, now: Time) -> usize {
        self.0.iter().position(|bucket| bucket.resource_name == resource_name).unwrap_or_else(|| {
            self.0.push(TokenBucket { resource_name, spent_nanotokens: 0, updated_at: now });
            self.0.len() - 1
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FLAT: ResourceBudget = ResourceBudget {
        resource_name: "flat",
        burst_capacity: 100,
        refill_per_second: 10,
        capacity_growth_period: None,
    };
    const GROWING: ResourceBudget =
        ResourceBudget { resource_name: "growing", capacity_growth_period: Some(Span::secs(10)), ..FLAT };

    #[test]
    fn a_budget_refills_up_to_its_capacity() {
        let mut buckets = TokenBuckets::default();
        assert_eq!(buckets.spend(&FLAT, 70, Time::ZERO).available, 30);
        assert_eq!(buckets.spend(&FLAT, 0, Time::millis(2_000)).available, 50);
        assert_eq!(buckets.spend(&FLAT, 0, Time::millis(90_000)).available, 100);
    }

    #[test]
    fn an_overdraft_must_be_repaid() {
        let mut buckets = TokenBuckets::default();
        assert_eq!(buckets.spend(&FLAT, 150, Time::ZERO).available, 0);
        assert_eq!(buckets.spend(&FLAT, 0, Time::millis(5_000)).available, 0);
        assert_eq!(buckets.spend(&FLAT, 0, Time::millis(6_000)).available, 10);
        assert_eq!(buckets.spend(&GROWING, 0, Time::ZERO).available, 100, "each name has its own bucket");
    }

    #[test]
    fn a_budget_grows_for_twenty_minutes() {
        let capacity =
            |seconds: u64| TokenBuckets::default().spend(&GROWING, 0, Time::millis(seconds * 1_000)).capacity;
        assert_eq!([0, 10, 1_200, 9_000].map(capacity), [100, 200, 12_100, 12_100]);
    }
}
