//! Prepares finished code for the inner loop.

use crate::bytecode::{Code, Op};
use crate::heap::Value;
use crate::names::Interner;

/// Replaces the first instruction of each common sequence with one that does the work of all. The others stay where they are, so
/// labels remain valid, and the main loop can still run the sequence one instruction at a time.
pub(super) fn fuse(code: &mut Code, names: &Interner) {
    for index in 0..code.ops.len() {
        let length =
            code.lines[index..].iter().take(3).take_while(|line| **line == code.lines[index]).count();
        code.ops[index] = match code.ops[index..index + length] {
            [Op::LoadLocal(slot), Op::LoadAttribute(name), ..] => Op::LoadLocalAttribute(slot, name),
            [Op::LoadLocal(slot), Op::Constant(Value::Object(key)), Op::LoadItem]
                if let Some(key) = names.name_at(key) =>
            {
                Op::LoadLocalItem(slot, key)
            }
            [Op::Compare(relation), Op::JumpIf(truth, target), ..] => {
                Op::CompareAndJumpIf(relation, truth, target)
            }
            _ => continue,
        };
    }
    let signature = code.signature;
    let is_plain = signature.positional == signature.named
        && !(signature.has_rest || signature.has_keywords || code.is_generator || code.is_async)
        && code.cells.is_empty()
        && code.captures.is_empty();
    code.plain_parameters = is_plain.then_some(signature.named);
}
