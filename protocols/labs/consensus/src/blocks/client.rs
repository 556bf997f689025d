//! The buyer: a client that sends the shop an order with a payment, and waits for the goods.

use super::{Coin, Context, Fact, LedgerProtocol, Message, OrderOutcome, Payment, Settings, Timer};
use sim::client::UniqueValueGenerator;
use sim::prelude::*;

/// The maximum length of an item's name, in characters.
const MAX_ITEM_NAME_CHARS: usize = 20;

/// A client that orders items, such as `tea`, from the shop. In the automatic workload, each order gets a unique item name.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Buyer {
    item_name_generator: UniqueValueGenerator,
}

type OpenOrder = OutstandingRequest<Arc<str>>;

impl Requests for Buyer {
    type Protocol = LedgerProtocol;
    type Request = Arc<str>;

    sim::default_pacing!(Timer, Settings);

    fn read(_: &str, args: &[Arc<str>]) -> Result<Arc<str>, String> {
        match args {
            [item] if item.chars().count() <= MAX_ITEM_NAME_CHARS => Ok(Arc::clone(item)),
            [_] => Err(format!(
                "the item's name can have at most {MAX_ITEM_NAME_CHARS} characters, as in “buy c1 tea”"
            )),
            _ => Err("expected a command such as “buy c1 tea”".to_owned()),
        }
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<Arc<str>> {
        Some(client.memory.item_name_generator.next_value(context.me(), context.settings().clients))
    }

    fn begin(&mut self, text: &Arc<str>, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let id = context.invoke_operation("buy", "", [Value::Text(Arc::clone(text))], format!("buy {text}"));
        (id, context.settings().shop_id())
    }

    fn send(&mut self, open: &mut OpenOrder, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let text = Arc::clone(&open.request);
        let coin = Coin { owner: context.me(), number: open.number };
        let payment = Payment { coin, to: open.node, text: Arc::clone(&text) };
        context.rule("buy", || format!("pays {} for {text} with its coin {}", open.node, coin.number));
        context.report_fact(if is_retry { Fact::Retried { text } } else { Fact::RequestSent { text } });
        context.send(open.node, Message::Order { number: open.number, payment });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OpenOrder, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: Arc::clone(&open.request) });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let told: Arc<str> = answer.label().into();
        context.report_fact(Fact::ResponseReceived { text: open.request, answer: Arc::clone(&told) });
        let (outcome, output) = match answer {
            OrderOutcome::Delivered => (OperationOutcome::Ok, None),
            _ => (OperationOutcome::Failed, Some(Value::Text(told))),
        };
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// Returns the user command that would repeat `operation`, such as `buy c1 tea`.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    Some(format!("buy {} {}", operation.client, operation.input.first()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buy_commands_are_parsed_or_rejected() {
        let read =
            |words: &str| Buyer::read("buy", &words.split_whitespace().map(Into::into).collect::<Vec<_>>());
        assert_eq!(read("tea"), Ok("tea".into()));
        for words in ["", "some tea", "a-pound-of-the-very-best-tea"] {
            assert!(read(words).is_err(), "{words}");
        }
    }
}
