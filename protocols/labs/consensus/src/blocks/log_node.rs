//! A node that stores the signed log: the operator, a witness or the shop (RFC 6962).
//!
//! Every reader receives every entry, recomputes the Merkle root and compares it with the signed tree head. This proves that
//! each version that the reader sees extends the previous one, but not that all readers see the same log. To check that, the
//! shop asks the witnesses before it delivers.

use super::merkle_log::PaymentLog;
use super::{
    Coin, Context, DiskRecord, Durable, Event, Fact, LOG_OPERATOR, Message, OrderOutcome, Payment, Shop,
    SignedTreeHead, Timer, fact,
};
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct SignedLogNode {
    /// Whether this node is the operator, a witness or the shop.
    pub role: Role,
    pub history: PaymentLog,
    /// The second log that a Byzantine operator shows to the nodes that it deceives, or `None` if it has not forked its log. In
    /// this version the shop is paid, while the main log pays the same coins to the operator.
    pub(super) forked_log_shown_to_victims: Option<PaymentLog>,
    /// The last signed tree head that this node verified.
    pub head: Option<SignedTreeHead>,
    /// Two conflicting signed tree heads, if this node has seen such a pair. They prove that the operator has shown different
    /// logs to different nodes (a split view).
    pub proof: Option<[SignedTreeHead; 2]>,
    pub shop: Shop,
    /// At the shop: for each witness, how many entries from the start of the shop's log it has confirmed as matching
    /// its own.
    pub agreed: SortedMap<ActorId, u64>,
    unsynced_writes: UnsyncedWrites,
}

impl SignedLogNode {
    pub fn start(durable: &Durable, context: &mut Context<'_>) -> Self {
        let history = PaymentLog::from_entries(&durable.entries);
        let role = match context.me() {
            LOG_OPERATOR => fact::LOG_OPERATOR_ROLE,
            me if me == context.settings().shop_id() => fact::SHOP_ROLE,
            _ => fact::LOG_WITNESS_ROLE,
        };
        context.report_fact(Fact::Starts { role, size: history.size() });
        context.set_timer(Timer::Status, context.settings().status_interval);
        Self {
            role,
            history,
            forked_log_shown_to_victims: None,
            head: durable.head,
            proof: None,
            shop: Shop::from_delivered_coins(&durable.delivered),
            agreed: SortedMap::new(),
            unsynced_writes: UnsyncedWrites::default(),
        }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Status) => {
                context.set_timer(Timer::Status, context.settings().status_interval);
                if context.me() != LOG_OPERATOR {
                    self.request_new_log_entries(context);
                    self.ask_witnesses_to_confirm_head(context);
                }
            }
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(_) | Event::LabCommand { .. } | Event::DiskFailed { .. } => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Order { number, payment } => {
                let is_new = self.shop.try_open_order(from, number, &payment, self.unsynced_writes, context);
                if is_new {
                    let coin = payment.coin;
                    // Send no more payments to an operator that was caught equivocating.
                    if self.proof.is_none() {
                        context.send(LOG_OPERATOR, Message::Payment(payment));
                    }
                    self.try_settle_orders_paid_with(&[coin], context);
                }
            }
            Message::Payment(payment) => self.append_payment(payment, context),
            Message::Poll { size } => self.send_log_entries(from, size, context),
            Message::Entries { head, first, entries } => self.on_entries(head, first, &entries, context),
            Message::Compare(head) => self.on_compare_log_request(from, head, context),
            // The shop may have lost that tree head in a crash and received a different log since, so check it again.
            Message::Agree { head } if head.try_detect_conflict(&self.history) == Some(false) => {
                let agreed = self.agreed.entry(from).or_default();
                *agreed = head.size.max(*agreed);
                self.try_settle_orders_paid_with(&self.shop.coins_of_open_orders(), context);
            }
            Message::Conflict { heads } => {
                let Some(other) = heads.iter().find(|head| self.conflicts_with_own_log(head)) else { return };
                self.record_conflicting_head(*other, context);
            }
            _ => {}
        }
    }

    // --- the operator ---

    /// At the node that writes the log: appends `payment` unless its coin is already spent, and sends the new entry to
    /// the witnesses and the shop once it is on disk.
    fn append_payment(&mut self, payment: Payment, context: &mut Context<'_>) {
        if context.me() != LOG_OPERATOR || self.history.find_spend(&payment.coin).is_some() {
            return;
        }
        let readers = context.settings().node_ids().skip(1);
        let lies = readers.clone().any(|reader| shows_forked_log_to(reader, context));
        if lies && self.forked_log_shown_to_victims.is_none() {
            context.report_fact(Fact::Splits { text: Arc::clone(&payment.text) });
            self.forked_log_shown_to_victims = Some(self.history.clone());
        }
        if let Some(other) = &mut self.forked_log_shown_to_victims {
            other.push(payment.clone());
        }
        if lies && context.is_replaying_for_explanation() {
            let victims = join_as_prose_list(readers.clone().filter(|it| shows_forked_log_to(*it, context)));
            let (entry, item) = (self.history.size() + 1, &payment.text);
            context.rule("sign", || {
                format!("shows only {victims} the version in which entry {entry} pays the shop for {item}")
            });
            context.concerns(&payment);
        }
        let entry = if lies { payment.with_payee(LOG_OPERATOR) } else { payment };
        let first = self.history.size();
        self.history.push(entry.clone());
        context.report_fact(Fact::Writes { size: first + 1, text: Arc::clone(&entry.text) });
        let record = DiskRecord::Entries { entries: [entry].into(), head: None };
        self.unsynced_writes.write_and_sync(record, context);
        readers.for_each(|reader| self.send_log_entries(reader, first, context));
    }

    /// At the operator: sends the log entries from index `first_index` on, with a signed tree head, to `reader` (a witness or the
    /// shop).
    fn send_log_entries(&mut self, reader: ActorId, first_index: u64, context: &mut Context<'_>) {
        let other =
            self.forked_log_shown_to_victims.as_ref().filter(|_| shows_forked_log_to(reader, context));
        let history = other.unwrap_or(&self.history);
        if context.me() != LOG_OPERATOR || first_index == history.size() {
            return;
        }
        let Some(head) = history.signed_tree_head() else { return };
        let entries = history.entries().range(first_index.min(head.size), head.size).cloned().collect();
        let message = Message::Entries { head, first: first_index, entries };
        let skip_fsync = context.settings().potholes.sign_before_fsync;
        context.rule("sign", || {
            let is_early = skip_fsync && self.unsynced_writes.pending_sync().is_some();
            let sends = format!("sends {reader} a signed tree head of size {}", head.size);
            match is_early {
                true => format!("{sends} without waiting for fsync of entry {}", head.size),
                false => format!("{sends} once its log is durable"),
            }
        });
        context.concerns(&(reader, head));
        let sync = self.unsynced_writes.pending_sync().filter(|_| !skip_fsync);
        context.send_when_synced(sync, reader, message);
    }

    // --- all readers ---

    fn request_new_log_entries(&self, context: &mut Context<'_>) {
        if self.proof.is_none() {
            context.send(LOG_OPERATOR, Message::Poll { size: self.history.size() });
        }
    }

    /// Handles a `batch` of log entries from the operator, starting at index `first`. Appends the new ones if the
    /// resulting Merkle root matches the signed `head`. A different root shows that the operator has signed two
    /// conflicting logs.
    fn on_entries(&mut self, head: SignedTreeHead, first: u64, batch: &[Payment], context: &mut Context<'_>) {
        let size = self.history.size();
        if self.proof.is_some() || !head.has_valid_signature() {
            return;
        }
        let new = usize::try_from(size.saturating_sub(first)).ok().and_then(|known| batch.get(known..));
        let new = new.filter(|_| first <= size).unwrap_or_default();
        match self.history.merkle_root_after_appending(new, head.size) {
            // Some earlier entries are missing.
            None => self.request_new_log_entries(context),
            Some(root) if root != head.root => self.record_conflicting_head(head, context),
            Some(_) if new.is_empty() => {}
            Some(_) => self.append_verified_entries(head, new, context),
        }
    }

    /// Appends and persists `new`, which the caller has verified against `head`. The shop then asks the witnesses to
    /// confirm `head`, and answers the orders whose outcome is known.
    fn append_verified_entries(&mut self, head: SignedTreeHead, new: &[Payment], context: &mut Context<'_>) {
        new.iter().for_each(|entry| self.history.push(entry.clone()));
        self.head = Some(head);
        context.rule("verify", || {
            let size = head.size;
            format!("accepts the tree head of size {size}, because its own copy has the same root hash")
        });
        context.report_fact(Fact::Reads { size: head.size });
        let record = DiskRecord::Entries { entries: new.into(), head: Some(head) };
        self.unsynced_writes.write_and_sync(record, context);
        self.ask_witnesses_to_confirm_head(context);
        self.try_settle_orders_paid_with(&self.shop.coins_of_open_orders(), context);
    }

    fn conflicts_with_own_log(&self, head: &SignedTreeHead) -> bool {
        head.has_valid_signature() && head.try_detect_conflict(&self.history) == Some(true)
    }

    /// Stores `other` and this node's last verified tree head as proof that the operator has signed two conflicting
    /// logs. The shop then declines its open orders.
    fn record_conflicting_head(&mut self, other: SignedTreeHead, context: &mut Context<'_>) {
        let (None, Some(head)) = (self.proof, self.head) else { return };
        self.proof = Some([head, other]);
        context.rule("verify", || {
            let sizes = format!("{} and {}", head.size, other.size);
            format!("stops trusting the operator, because the signed tree heads of sizes {sizes} conflict")
        });
        context.report_fact(Fact::Catches { size: other.size });
        self.try_settle_orders_paid_with(&self.shop.coins_of_open_orders(), context);
    }

    /// Tells the shop whether `head` matches this witness's log. A confirmation waits for fsync, so that a crash cannot undo
    /// it.
    fn on_compare_log_request(&mut self, shop: ActorId, head: SignedTreeHead, context: &mut Context<'_>) {
        if self.conflicts_with_own_log(&head) {
            self.record_conflicting_head(head, context);
        }
        if let Some(heads) = self.proof {
            context.send(shop, Message::Conflict { heads });
        } else if head.try_detect_conflict(&self.history) == Some(false) {
            context.rule("witness", || {
                format!("confirms the shop's tree head of size {}, which matches its own log", head.size)
            });
            self.unsynced_writes.send_after_sync(shop, Message::Agree { head }, context);
        } else {
            self.request_new_log_entries(context);
        }
    }

    // --- the shop ---

    /// The length of the longest prefix of the shop's log that at least `majority` witnesses have confirmed, or 0 if
    /// too few have replied.
    pub fn witness_confirmed_log_size(&self, majority: usize) -> u64 {
        let mut agreed: Vec<u64> = self.agreed.values().copied().collect();
        agreed.sort_unstable();
        agreed.iter().rev().nth(majority - 1).copied().unwrap_or(0)
    }

    /// At the shop: asks the witnesses whether their logs match its latest signed tree head (the log's size and Merkle
    /// root), unless a majority has already said so. Does nothing at other nodes.
    fn ask_witnesses_to_confirm_head(&self, context: &mut Context<'_>) {
        let settings = context.settings();
        let (Some(head), None) = (self.head, self.proof) else { return };
        let is_open = self.witness_confirmed_log_size(settings.witness_majority_size()) < self.history.size();
        if context.me() == settings.shop_id() && is_open && !settings.potholes.no_witnesses {
            context.broadcast(settings.witness_ids(), &Message::Compare(head));
        }
    }

    /// At the shop: answers each open order whose coin is in `coins`, once a majority of witnesses has confirmed the log entry
    /// that spends the coin. The shop delivers the goods if that entry pays the shop, and otherwise declines.
    ///
    /// If the shop has proof that the operator has signed conflicting logs, it declines all these orders at once. With the
    /// `no_witnesses` pothole (injected bug), it does not wait for the witnesses.
    fn try_settle_orders_paid_with(&mut self, coins: &[Coin], context: &mut Context<'_>) {
        use OrderOutcome::{Delivered, NotPaid, SplitViewDetected};
        let (me, settings) = (context.me(), context.settings());
        let trusting = settings.potholes.no_witnesses;
        let majority = settings.witness_majority_size();
        let upto = if trusting { self.history.size() } else { self.witness_confirmed_log_size(majority) };
        let settled = |coin: &Coin| {
            if self.proof.is_some() {
                return Some((*coin, 0, SplitViewDetected));
            }
            let (at, payment) = self.history.find_spend(coin).filter(|(at, _)| *at < upto)?;
            let answer = if payment.to == me { Delivered } else { NotPaid };
            Some((*coin, at + 1, answer))
        };
        for (coin, at, answer) in coins.iter().filter_map(settled) {
            context.rule("settle", || match answer {
                Delivered if trusting => {
                    let item = self.shop.ordered_item(&coin);
                    format!("delivers {item} for entry {at} without asking any witness")
                }
                Delivered => format!(
                    "delivers for entry {at}, because most witnesses confirm the log up to entry {upto}"
                ),
                NotPaid => format!("refuses to deliver, because entry {at} pays the coin to another payee"),
                SplitViewDetected => {
                    "refuses to deliver, because the operator has signed conflicting logs".to_owned()
                }
            });
            context.concerns(&coin);
            self.shop.settle_order(coin, answer, at, &mut self.unsynced_writes, context);
        }
    }
}

fn shows_forked_log_to(reader: ActorId, context: &Context<'_>) -> bool {
    context.byzantine_behaviour() == Some("split-view") && context.is_byzantine_towards(reader)
}
