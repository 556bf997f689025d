//! Reconstructs the expression that a record evaluated.

use super::Trace;
use super::record::{Extra, RecordId};
use crate::bytecode::{Access, MatchStep, Op, OtherOp};
use crate::heap::Value;
use crate::names::Name;
use crate::syntax::ast::{Collection, UnaryOp};

/// Operands that are nested more deeply are written as an ellipsis.
const MAX_DEPTH: u32 = 7;
/// A longer list of arguments or items is written as an ellipsis.
const MAX_LIST_BYTES: usize = 48;
const MAX_LIST_ITEMS: usize = 5;

impl Trace {
    pub(super) fn text(&self, name: Name) -> &str {
        self.program.0.names.text(name)
    }

    /// The name of the variable that an instruction reads or assigns, unless it is one of the compiler's own.
    pub(super) fn variable(&self, id: RecordId) -> Option<&str> {
        let name = match self.op(id)? {
            Op::LoadLocal(slot)
            | Op::StoreLocal(slot)
            | Op::LoadCell(slot)
            | Op::Other(OtherOp::StoreCell(slot)) => self.code_of(self.get(id).call).locals[slot as usize],
            Op::LoadGlobal(name) | Op::Other(OtherOp::Global(Access::Load | Access::Store, name)) => name,
            _ => return None,
        };
        Some(self.text(name)).filter(|text| !text.starts_with('<'))
    }

    /// The expression that gave a record its value. For an assignment, its target.
    pub(super) fn expression(&self, id: RecordId) -> String {
        self.write(id, MAX_DEPTH)
    }

    fn write(&self, id: RecordId, depth: u32) -> String {
        self.try_write(id, depth).unwrap_or_else(|| "…".to_owned())
    }

    fn try_write(&self, id: RecordId, depth: u32) -> Option<String> {
        if let Some(name) = self.variable(id) {
            return Some(name.to_owned());
        }
        let (depth, operands) = (depth.checked_sub(1)?, self.operands_of(id));
        let plain = |index: usize| self.write(operands[index], depth);
        let tight = |index: usize| match self.op(operands[index]) {
            Some(Op::Binary(_) | Op::Compare(_) | Op::Delegate | Op::Next(_)) => {
                format!("({})", plain(index))
            }
            _ => plain(index),
        };
        if let Extra::Unpacked(index) = self.get(id).extra {
            return Some(format!("{}[{index}]", tight(0)));
        }
        Some(match self.op(id)? {
            Op::Constant(value) => self.constant(value)?,
            Op::LoadAttribute(name) | Op::LoadMethod(name) => format!("{}.{}", tight(0), self.text(name)),
            Op::StoreAttribute(name) => format!("{}.{}", tight(1), self.text(name)),
            Op::LoadItem | Op::Other(OtherOp::Match(MatchStep::Key, _)) => {
                format!("{}[{}]", tight(0), plain(1))
            }
            Op::Other(OtherOp::Match(MatchStep::Field, _)) => {
                format!("{}.{}", tight(0), self.constant_text(self.get(operands[2]).value)?)
            }
            Op::StoreItem => format!("{}[{}]", tight(1), plain(2)),
            Op::Binary(op) | Op::InPlace(op) => format!("{} {} {}", tight(0), op.symbol(), tight(1)),
            Op::Compare(relation) => format!("{} {} {}", tight(0), relation.symbol(), tight(1)),
            Op::Other(OtherOp::Unary(UnaryOp::Minus)) => format!("-{}", tight(0)),
            Op::JumpOrPop(..) | Op::Other(OtherOp::Iterate | OtherOp::Await) => plain(0),
            Op::Delegate if self.code_of(self.get(id).call).is_async => format!("await {}", plain(0)),
            Op::Delegate => format!("yield from {}", plain(0)),
            Op::Next(_) => format!("item of {}", plain(0)),
            Op::Call { .. } if let Some(Op::Other(OtherOp::MakeFunction(code, _))) = self.op(operands[0]) => {
                match self.program.0.code(code).name.as_str() {
                    "<listcomp>" => format!("[… in {}]", plain(operands.len() - 1)),
                    "<setcomp>" | "<dictcomp>" => format!("{{… in {}}}", plain(operands.len() - 1)),
                    _ => return None,
                }
            }
            Op::Call { keywords, .. } => {
                let keywords = &self.code_of(self.get(id).call).keyword_lists[keywords as usize];
                format!(
                    "{}({})",
                    self.try_write(operands[0], depth)?,
                    self.list(self.arguments_of(id), keywords, depth)
                )
            }
            Op::CallUnpacked { .. } => format!("{}(…)", plain(0)),
            Op::Other(OtherOp::Build(Collection::List, _)) => {
                format!("[{}]", self.list(operands, &[], depth))
            }
            Op::Other(OtherOp::Build(Collection::Tuple, 1)) => format!("({},)", plain(0)),
            Op::Other(OtherOp::Build(Collection::Tuple, _)) => {
                format!("({})", self.list(operands, &[], depth))
            }
            Op::Other(OtherOp::BuildDict(0)) => "{}".to_owned(),
            Op::Other(OtherOp::BuildDict(_) | OtherOp::Merge { .. } | OtherOp::Insert(_)) => "{…}".to_owned(),
            Op::Other(OtherOp::BuildSlice) => {
                let is_omitted =
                    |index: usize| matches!(self.op(operands[index]), Some(Op::Constant(Value::None)));
                let bound = |index| if is_omitted(index) { String::new() } else { plain(index) };
                format!("{}:{}{}{}", bound(0), bound(1), if is_omitted(2) { "" } else { ":" }, bound(2))
            }
            _ => return None,
        })
    }

    /// Writes arguments or items, the last of which have these keywords.
    fn list(&self, items: &[RecordId], keywords: &[Name], depth: u32) -> String {
        let mut text = String::new();
        for (index, &item) in items.iter().enumerate() {
            text += if index > 0 { ", " } else { "" };
            if let Some(keyword) = (index + keywords.len()).checked_sub(items.len()) {
                text.extend([self.text(keywords[keyword]), "="]);
            }
            text += &self.write(item, depth);
            if text.len() > MAX_LIST_BYTES || items.len() > MAX_LIST_ITEMS {
                return "…".to_owned();
            }
        }
        text
    }

    /// The text of a string that the source contains.
    pub(super) fn constant_text(&self, value: Value) -> Option<&str> {
        if let Value::Object(handle) = value { self.program.0.names.text_at(handle) } else { None }
    }

    fn constant(&self, value: Value) -> Option<String> {
        match value {
            Value::Object(_) => self
                .constant_text(value)
                .filter(|text| text.len() <= MAX_LIST_BYTES)
                .map(|text| format!("{text:?}")),
            _ => super::preview::scalar(value),
        }
    }
}
