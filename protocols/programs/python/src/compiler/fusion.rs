//! Prepares finished code for the inner loop.

use crate::bytecode::{Code, HostCall, Op, OtherOp};
use crate::heap::Value;
use crate::names::Interner;
use crate::syntax::ast::Collection;

/// The length of the longest sequence that is fused.
const MAX_FUSED: usize = 8;

/// Replaces the first instruction of each common sequence with one that does the work of all. The others stay where they are, so
/// labels remain valid, and the main loop can still run the sequence one instruction at a time.
pub(super) fn fuse(code: &mut Code, names: &Interner) {
    let signature = code.signature;
    let is_plain = signature.positional == signature.named
        && !(signature.has_rest || signature.has_keywords || code.is_generator || code.is_async)
        && code.cells.is_empty()
        && code.captures.is_empty();
    code.host_call = host_call(code, names).filter(|_| is_plain && !code.is_user);
    code.plain_parameters = (is_plain && code.host_call.is_none()).then_some(signature.named as u32);
    for index in 0..code.ops.len() {
        let length =
            code.lines[index..].iter().take(MAX_FUSED).take_while(|line| **line == code.lines[index]).count();
        if let Some(op) = fused(&code.ops[index..index + length], names) {
            code.ops[index] = op;
        }
    }
}

fn fused(ops: &[Op], names: &Interner) -> Option<Op> {
    Some(match *ops {
        [Op::LoadLocal(slot), Op::LoadAttribute(name), ..] => Op::LoadLocalAttribute(slot, name),
        [Op::LoadLocal(slot), Op::LoadMethod(name), ..] => Op::LoadLocalMethod(slot, name),
        [Op::LoadLocal(slot), Op::Constant(Value::Object(key)), Op::LoadItem, ..] => {
            Op::LoadLocalItem(slot, names.name_at(key)?)
        }
        [Op::LoadLocal(first), Op::LoadLocal(second), ..] if fused(&ops[1..], names).is_none() => {
            Op::LoadLocals(first, second)
        }
        [Op::Constant(Value::Int(right)), Op::Binary(op) | Op::InPlace(op), ..] => Op::BinaryWith(op, right),
        [Op::Constant(right), Op::Compare(relation), Op::JumpIf(truth, target), ..] => {
            Op::CompareWithAndJumpIf(relation, truth, target, right)
        }
        [Op::Constant(right), Op::Is { negated }, Op::JumpIf(truth, target), ..] => {
            Op::IsAndJumpIf(truth != negated, target, right)
        }
        [Op::Compare(relation), Op::JumpIf(truth, target), ..] => {
            Op::CompareAndJumpIf(relation, truth, target)
        }
        [
            Op::Other(OtherOp::Build(Collection::Tuple, built)),
            Op::Other(OtherOp::Unpack { count, star: None }),
            ..,
        ] if built == count => Op::Reverse(count),
        [Op::Constant(first), ..] => {
            let count = ops.iter().take_while(|op| matches!(op, Op::Constant(_))).count();
            match ops[count..] {
                [
                    Op::Other(OtherOp::Build(Collection::Tuple | Collection::List, built)),
                    Op::In { .. },
                    ..,
                ] if built as usize == count => Op::InConstants(built, first),
                _ => return None,
            }
        }
        _ => return None,
    })
}

fn host_call(code: &Code, names: &Interner) -> Option<HostCall> {
    let [Op::LoadGlobal(callee), Op::Constant(Value::Object(name)), ref rest @ ..] = code.ops[..] else {
        return None;
    };
    let (loads, [Op::Call { count, keywords: 0, is_method: false }, end @ ..]) =
        rest.split_at_checked(code.signature.named)?
    else {
        return None;
    };
    let returns_result = match end {
        [Op::Return, ..] => true,
        [Op::Pop, Op::Constant(Value::None), Op::Return, ..] => false,
        _ => return None,
    };
    let passes_parameters = *count as usize == loads.len() + 1
        && loads.iter().zip(0..).all(|(op, index)| matches!(op, Op::LoadLocal(slot) if *slot == index));
    (names.text(callee) == "_host" && passes_parameters)
        .then_some(HostCall { name: names.name_at(name)?, returns_result })
}
