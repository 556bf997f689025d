//! Finds misspelt global names without running the code that uses them.

use crate::bytecode::{Access, Code, Op, OtherOp};
use crate::machine::Machine;

impl Machine {
    /// Each line of the learner's files that reads a name which nothing defines, with that name. The top level must have run.
    /// `module_at` gives the `__name__` of the file that has a line.
    pub fn undefined_names<'a>(&self, module_at: impl Fn(u32) -> &'a str) -> Vec<(u32, &str)> {
        let instructions = || {
            let codes = self.program.0.codes.iter().filter(|code| code.is_user);
            codes.flat_map(|Code { lines, ops, .. }| lines.iter().copied().zip(ops))
        };
        let assigned = Vec::from_iter(instructions().filter_map(|(line, op)| match *op {
            Op::Other(OtherOp::Global(Access::Store, name)) => Some((module_at(line), name)),
            _ => None,
        }));

        let undefined = instructions().filter_map(|(line, op)| {
            let Op::LoadGlobal(name) = *op else { return None };
            let text = self.heap.name_text(name);
            let is_defined = self.heap.lookup_text(self.builtins, text).is_some()
                || self.global(module_at(line), text).is_some()
                || assigned.contains(&(module_at(line), name));
            (!is_defined).then_some((line, text))
        });
        undefined.collect()
    }
}
