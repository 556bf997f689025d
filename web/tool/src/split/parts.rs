//! Divides the deferred functions into parts, each of which calls only itself, earlier parts and the main module.

use std::collections::BTreeSet;

use super::Fallible;
use super::module::ParsedModule;

/// Returns the parts in the order in which they must be instantiated. A part ends as soon as it has `part_bytes` of code and
/// calls nothing in a later part, so mutually recursive functions stay together.
pub fn divide(
    module: &ParsedModule<'_>,
    functions: &BTreeSet<u32>,
    part_bytes: usize,
) -> Fallible<Vec<BTreeSet<u32>>> {
    let mut parts = Vec::new();
    let mut part = BTreeSet::new();
    let mut bytes = 0;
    let mut unplaced = functions.clone();
    // The unplaced functions that the current part calls.
    let mut missing = BTreeSet::new();

    for function in callees_first(module, functions)? {
        part.insert(function);
        bytes += module.body(function).map_or(0, |body| body.as_bytes().len());
        unplaced.remove(&function);
        missing.remove(&function);
        missing.extend(module.callees(function)?.into_iter().filter(|callee| unplaced.contains(callee)));

        if missing.is_empty() && (bytes >= part_bytes || unplaced.is_empty()) {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
    }
    Ok(parts)
}

/// Lists `functions` in depth-first postorder, which puts each after its callees unless it is recursive.
fn callees_first(module: &ParsedModule<'_>, functions: &BTreeSet<u32>) -> Fallible<Vec<u32>> {
    let mut order = Vec::new();
    let mut unvisited = functions.clone();

    while let Some(root) = unvisited.pop_first() {
        let mut stack = vec![(root, module.callees(root)?)];
        while let Some((function, callees)) = stack.last_mut() {
            match callees.pop() {
                Some(callee) if unvisited.remove(&callee) => stack.push((callee, module.callees(callee)?)),
                Some(_) => {}
                None => {
                    order.push(*function);
                    stack.pop();
                }
            }
        }
    }
    Ok(order)
}
