//! Blocks and a node's block tree, which consists of its main chain and the side branches that it has received (Nakamoto 2008,
//! sections 3 to 5).

use super::{Coin, Payment};
use sim::environment::random::{finalize_hash, mix_u64};
use sim::prelude::*;

/// The initial difficulty: the work that one block represents before any adjustment.
pub const INITIAL_DIFFICULTY: u64 = 1_000;
/// The number of blocks between adjustments of the mining difficulty, if the `retarget` setting is on.
const RETARGET_PERIOD_BLOCKS: u64 = 8;
/// Adjustments never raise the mining difficulty above [`INITIAL_DIFFICULTY`] times this factor, or lower it below
/// [`INITIAL_DIFFICULTY`] divided by it.
const MAX_FACTOR_FROM_INITIAL_DIFFICULTY: u64 = 16;

/// Identifies a block by its height (from 1) and the hash of its contents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct BlockId {
    pub height: u64,
    pub hash: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Block {
    pub id: BlockId,
    pub parent: BlockId,
    /// The node that mined the block.
    pub miner: ActorId,
    /// The block's timestamp: the miner's wall-clock time when it mined the block, raised if necessary to be later than
    /// the parent block's timestamp.
    pub stamp: Time,
    /// How hard this block was to mine, which is also the proof of work that it adds to its chain's total. It is
    /// [`INITIAL_DIFFICULTY`] unless the difficulty has been adjusted.
    pub work: u64,
    /// The total work of the chain up to and including this block.
    pub total: u64,
    pub payments: Arc<[Payment]>,
}

/// A node's block tree: the main chain that it follows, and the blocks that it has received on other branches.
#[derive(Clone, Debug, Default, Serialize)]
pub struct BlockTree {
    main_chain: ChunkedVec<Arc<Block>>,
    side_blocks: SortedMap<BlockId, Arc<Block>>,
    /// For each coin spent on the main chain, the height of the spending block and the payee.
    spends_by_coin: Arc<SortedMap<Coin, CoinSpend>>,
}

/// The height of the block that spends a coin, and who receives the coin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct CoinSpend {
    height: u64,
    payee: ActorId,
}

/// The blocks that leave and join the main chain when a node moves to a new tip.
#[derive(Clone, Debug, Default)]
pub struct Reorganisation {
    /// The height of the last block that the old and new chains share.
    pub from: u64,
    /// The blocks that left the main chain, lowest first.
    pub dropped: Vec<Arc<Block>>,
    /// The blocks that joined the main chain, lowest first.
    pub added: Arc<[Arc<Block>]>,
}

impl BlockTree {
    /// Rebuilds the block tree from a persisted main chain.
    pub fn from_main_chain(main_chain: &ChunkedVec<Arc<Block>>) -> Self {
        let spent = main_chain.iter().flat_map(|block| coins_spent_in(block)).collect();
        Self { main_chain: main_chain.clone(), spends_by_coin: Arc::new(spent), ..Self::default() }
    }

    pub fn height(&self) -> u64 {
        self.main_chain.len()
    }

    /// The sum of the difficulties of the main chain's blocks, or 0 if it is empty. Nodes follow the chain with the
    /// most.
    pub fn total_work(&self) -> u64 {
        self.main_chain.last().map_or(0, |block| block.total)
    }

    /// Returns the main chain's block at `height`, counting from 1, or `None` at height 0 or beyond the newest block.
    pub fn main_chain_block_at(&self, height: u64) -> Option<&Arc<Block>> {
        self.main_chain.get(height.checked_sub(1)?)
    }

    /// The ID of the main chain's block at `height`. Returns the default ID, which stands for the genesis block, at height 0 or
    /// beyond the tip.
    pub fn block_id_at_height(&self, height: u64) -> BlockId {
        self.main_chain_block_at(height).map_or(BlockId::default(), |block| block.id)
    }

    pub fn blocks_between(&self, above: u64, up_to: u64) -> impl DoubleEndedIterator<Item = &Arc<Block>> {
        self.main_chain.range(above, up_to)
    }

    /// The blocks of the main chain, from height 1.
    pub(super) fn main_chain(&self) -> &ChunkedVec<Arc<Block>> {
        &self.main_chain
    }

    /// Returns the known blocks at `height` that are not on the main chain.
    pub(super) fn side_branch_blocks_at(&self, height: u64) -> impl Iterator<Item = &Arc<Block>> {
        let ids = BlockId { height, hash: 0 }..=BlockId { height, hash: u64::MAX };
        self.side_blocks.range(ids).map(|(_, block)| block)
    }

    fn is_on_main_chain(&self, id: BlockId) -> bool {
        id.height <= self.height() && self.block_id_at_height(id.height) == id
    }

    pub fn contains(&self, id: BlockId) -> bool {
        self.is_on_main_chain(id) || self.side_blocks.contains_key(&id)
    }

    pub fn get(&self, id: BlockId) -> Option<&Arc<Block>> {
        let is_main = self.is_on_main_chain(id);
        if is_main { self.main_chain_block_at(id.height) } else { self.side_blocks.get(&id) }
    }

    /// Returns the height of the main-chain block that spends `coin` and who receives the coin, or `None` if it is
    /// unspent.
    pub fn spend_height_and_payee(&self, coin: &Coin) -> Option<(u64, ActorId)> {
        self.spends_by_coin.get(coin).map(|spend| (spend.height, spend.payee))
    }

    // --- new blocks ---

    /// Returns the difficulty that a child of `parent` must have. It changes only every [`RETARGET_PERIOD_BLOCKS`]
    /// blocks, by at most a factor of 4, to bring the time between blocks towards `block_time`. `None` turns that
    /// adjustment off.
    fn difficulty_for_child_of(&self, parent: BlockId, block_time: Option<Span>) -> u64 {
        let Some(last) = self.get(parent) else { return INITIAL_DIFFICULTY };
        let ends_period = parent.height.is_multiple_of(RETARGET_PERIOD_BLOCKS);
        let Some(block_time) = block_time.filter(|_| ends_period) else { return last.work };
        let mut first = last;
        for _ in 1..RETARGET_PERIOD_BLOCKS {
            let Some(before) = self.get(first.parent) else { break };
            first = before;
        }
        let since = self.get(first.parent).map_or(Time::ZERO, |before| before.stamp);
        let elapsed = u128::from(last.stamp.since(since).0.max(1));
        let work = u128::from(last.work) * u128::from(block_time.0 * RETARGET_PERIOD_BLOCKS) / elapsed;
        let (min, max) = (last.work / 4, last.work * 4);
        let scaled = u64::try_from(work).unwrap_or(max).clamp(min, max);
        let factor = MAX_FACTOR_FROM_INITIAL_DIFFICULTY;
        scaled.clamp(INITIAL_DIFFICULTY / factor, INITIAL_DIFFICULTY * factor)
    }

    /// Builds a block on top of the main chain. `block_time` is the desired time between blocks, or `None` if the
    /// difficulty is fixed.
    pub fn build_next_block(
        &self,
        miner: ActorId,
        wall_time: Time,
        payments: Vec<Payment>,
        block_time: Option<Span>,
    ) -> Block {
        let parent = self.block_id_at_height(self.height());
        let before = self.get(parent).map_or(Time::ZERO, |block| block.stamp);
        let stamp = wall_time.max(Time(before.0 + 1));
        let work = self.next_difficulty(block_time);
        let contents = [u64::from(miner.raw()), stamp.0, sim::trace::digest::hash_of(&payments)];
        let hash = finalize_hash(contents.into_iter().fold(parent.hash, mix_u64));
        let id = BlockId { height: parent.height + 1, hash };
        Block { id, parent, miner, stamp, work, total: self.total_work() + work, payments: payments.into() }
    }

    /// The difficulty that the next block on the main chain must have. `block_time` is the target block interval, or
    /// `None` if the difficulty is fixed.
    pub fn next_difficulty(&self, block_time: Option<Span>) -> u64 {
        self.difficulty_for_child_of(self.block_id_at_height(self.height()), block_time)
    }

    /// Validates a block whose parent is known: its difficulty must be correct, and it must not spend a coin twice on its
    /// branch.
    pub fn is_valid_block(&self, block: &Block, block_time: Option<Span>) -> bool {
        let before = self.get(block.parent).map_or(0, |parent| parent.total);
        let difficulty = self.difficulty_for_child_of(block.parent, block_time);
        if block.work != difficulty || block.total != before + block.work {
            return false;
        }
        let branch = self.side_branch_ending_at(block.parent);
        let fork = branch.last().map_or(block.parent, |first| first.parent).height;
        block.payments.iter().enumerate().all(|(index, payment)| {
            let has_coin = |payments: &[Payment]| payments.iter().any(|other| other.coin == payment.coin);
            let below = self.spend_height_and_payee(&payment.coin).is_some_and(|(height, _)| height <= fork);
            let is_in_branch = || branch.iter().any(|ancestor| has_coin(&ancestor.payments));
            !below && !has_coin(&block.payments[..index]) && !is_in_branch()
        })
    }

    pub fn insert(&mut self, block: Arc<Block>) {
        self.side_blocks.insert(block.id, block);
    }

    /// Returns block `id` and its ancestors, highest first, stopping before the first that is on the main chain. The
    /// result is empty if `id` is unknown or on the main chain.
    fn side_branch_ending_at(&self, mut id: BlockId) -> Vec<Arc<Block>> {
        let mut branch = Vec::new();
        while let Some(block) = self.side_blocks.get(&id).filter(|_| !self.is_on_main_chain(id)) {
            branch.push(Arc::clone(block));
            id = block.parent;
        }
        branch
    }

    /// Makes the branch that ends in block `id` the main chain, and returns what changed.
    pub fn switch_to_tip(&mut self, id: BlockId) -> Reorganisation {
        let mut added = self.side_branch_ending_at(id);
        added.reverse();
        let Some(first) = added.first() else { return Reorganisation::default() };
        let from = first.parent.height;
        let dropped: Vec<Arc<Block>> = self.blocks_between(from, self.height()).cloned().collect();
        self.main_chain.truncate(from);
        let spent = Arc::make_mut(&mut self.spends_by_coin);
        for block in &dropped {
            block.payments.iter().for_each(|payment| _ = spent.remove(&payment.coin));
            self.side_blocks.insert(block.id, Arc::clone(block));
        }
        for block in &added {
            spent.extend(coins_spent_in(block));
            self.side_blocks.remove(&block.id);
            self.main_chain.push(Arc::clone(block));
        }
        Reorganisation { from, dropped, added: added.into() }
    }

    // --- synchronising with peers ---

    /// Builds a block locator: IDs from height `max_height` downwards, at exponentially growing distances. A peer uses it to find a
    /// block that both chains share.
    pub fn block_locator(&self, max_height: u64) -> Arc<[BlockId]> {
        let (mut height, mut step, mut locator) = (max_height, 1, Vec::new());
        while height > 0 {
            locator.push(self.block_id_at_height(height));
            height = height.saturating_sub(step);
            step *= 2;
        }
        locator.into()
    }

    /// The main-chain blocks that a peer lacks, up to `max_height`. `locator` samples the peer's chain, newest first.
    /// The result starts after the newest sampled block that both chains share, or at height 1 if there is none.
    pub fn blocks_after_locator(&self, locator: &[BlockId], max_height: u64) -> Arc<[Arc<Block>]> {
        let common_height = locator.iter().find(|id| self.is_on_main_chain(**id)).map_or(0, |id| id.height);
        self.blocks_between(common_height.min(max_height), max_height).cloned().collect()
    }
}

fn coins_spent_in(block: &Block) -> impl Iterator<Item = (Coin, CoinSpend)> {
    let height = block.id.height;
    block.payments.iter().map(move |payment| (payment.coin, CoinSpend { height, payee: payment.to }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use Span;

    const N1: ActorId = ActorId::node(1);
    const SHOP: ActorId = ActorId::node(7);

    fn payment(number: u64, to: ActorId) -> Payment {
        Payment { coin: Coin { owner: N1, number }, to, text: "tea".into() }
    }

    /// Appends a block with timestamp `at`, in milliseconds, to the main chain.
    fn append_block(chain: &mut BlockTree, at: u64, payments: &[Payment]) -> BlockId {
        let block = chain.build_next_block(N1, Time::millis(at), payments.to_vec(), None);
        let id = block.id;
        assert!(chain.is_valid_block(&block, None));
        chain.insert(Arc::new(block));
        chain.switch_to_tip(id);
        id
    }

    /// Appends `count` empty blocks, `apart` milliseconds apart.
    fn append_empty_blocks(chain: &mut BlockTree, count: u64, apart: u64) {
        for at in 1..=count {
            append_block(chain, at * apart, &[]);
        }
    }

    #[test]
    fn a_reorganisation_reverses_a_payment() {
        let mut chain = BlockTree::default();
        append_block(&mut chain, 1, &[]);
        let fork = chain.clone();
        let coin = payment(1, SHOP).coin;
        append_block(&mut chain, 2, &[payment(1, SHOP)]);
        assert_eq!(chain.spend_height_and_payee(&coin), Some((2, SHOP)));
        let mut other = fork;
        let ids = [append_block(&mut other, 3, &[payment(1, N1)]), append_block(&mut other, 4, &[])];
        for id in ids {
            let block = Arc::clone(other.get(id).unwrap());
            assert!(chain.is_valid_block(&block, None), "the coin is spent in the other branch alone");
            chain.insert(block);
        }
        let change = chain.switch_to_tip(ids[1]);
        assert_eq!((change.from, change.dropped.len(), change.added.len()), (1, 1, 2));
        assert_eq!((chain.height(), chain.spend_height_and_payee(&coin)), (3, Some((2, N1))));
        let back = BlockTree::from_main_chain(&chain.main_chain);
        assert_eq!((back.spends_by_coin, back.main_chain.len()), (Arc::clone(&chain.spends_by_coin), 3));
    }

    #[test]
    fn a_coin_is_spent_once_in_a_branch() {
        let mut chain = BlockTree::default();
        append_block(&mut chain, 1, &[payment(1, SHOP)]);
        let again = chain.build_next_block(N1, Time::millis(2), vec![payment(1, N1)], None);
        assert!(!chain.is_valid_block(&again, None));
        let twice = chain.build_next_block(N1, Time::millis(2), vec![payment(2, SHOP), payment(2, N1)], None);
        assert!(!chain.is_valid_block(&twice, None), "nor twice in one block");
        let easy = Block { work: 1, ..chain.build_next_block(N1, Time::millis(2), Vec::new(), None) };
        assert!(!chain.is_valid_block(&easy, None));
    }

    #[test]
    fn a_block_locator_yields_the_missing_blocks() {
        let mut chain = BlockTree::default();
        append_empty_blocks(&mut chain, 40, 1);
        let mut behind = BlockTree::default();
        append_empty_blocks(&mut behind, 9, 1);
        let lacks = chain.blocks_after_locator(&behind.block_locator(9), 40);
        assert_eq!((lacks.len(), lacks[0].id.height), (31, 10));
        assert_eq!(chain.blocks_after_locator(&[], 40).len(), 40);
        assert!(behind.blocks_after_locator(&chain.block_locator(40), 9).len() <= 9);
    }

    #[test]
    fn difficulty_doubles_when_blocks_arrive_twice_as_fast() {
        let mut chain = BlockTree::default();
        append_empty_blocks(&mut chain, 8, 100);
        assert_eq!(chain.next_difficulty(Some(Span::millis(200))), 2 * INITIAL_DIFFICULTY);
        assert_eq!(chain.next_difficulty(Some(Span::millis(100))), INITIAL_DIFFICULTY);
        assert_eq!(chain.next_difficulty(None), INITIAL_DIFFICULTY);
    }
}
