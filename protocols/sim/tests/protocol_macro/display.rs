//! `#[derive(Display)]` and `#[derive(ToValue)]`.

use sim::trace::timeline_data::{ToValue, Value};

#[derive(sim::Display, sim::ToValue)]
#[display("t{it}")]
#[value(self.0)]
struct Term(u64);

#[derive(sim::Display, sim::ToValue)]
enum Vote {
    #[display("granted in {term}")]
    Granted { term: Term },
    #[display("denied by {} nodes", it + 1)]
    Denied(u16),
}

#[test]
fn a_value_is_the_displayed_text_unless_another_is_given() {
    assert_eq!(Term(3).to_value(), Value::Int(3));
    assert_eq!(Vote::Granted { term: Term(3) }.to_value(), Value::from("granted in t3"));
    assert_eq!(Vote::Denied(1).to_string(), "denied by 2 nodes");
}
