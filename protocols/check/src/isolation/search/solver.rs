//! A small conflict-driven clause-learning solver (CDCL: Marques-Silva and Sakallah 1996; Eén and Sörensson's
//! MiniSat) with graph acyclicity as its theory, maintained by a [`DynamicTopologicalOrder`].
//!
//! A literal is `2 * variable`, plus one for the negation. Each literal enables some edges, and a cycle yields a
//! clause that forbids its literals. Decisions follow the current topological order, so a good initial order needs
//! few corrections. Variables from recent conflicts are decided first.

use std::collections::BinaryHeap;

use super::order::{DynamicTopologicalOrder, UNCONDITIONAL_EDGE_LITERAL};

const UNSET_REASON_CLAUSE: u32 = u32::MAX;
/// The number of conflicts between restarts.
const CONFLICTS_BETWEEN_SOLVER_RESTARTS: u64 = 256;

/// The result of one [`AcyclicitySolver::run_one_iteration`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SolverStatus {
    /// Still searching.
    Running,
    /// All variables are assigned and the graph is acyclic.
    Satisfied,
    /// No acyclic assignment exists.
    Unsatisfiable,
}

/// A SAT solver in which each true literal adds edges to a graph, and the graph must stay acyclic.
#[derive(Clone, Debug)]
pub(super) struct AcyclicitySolver {
    pub(super) topological_order: DynamicTopologicalOrder,
    /// The edges that each literal enables.
    edges_by_literal: Vec<Vec<(u32, u32)>>,
    /// For each variable, a pair of nodes. A decision sets the variable to true if the first precedes the second in the current
    /// topological order.
    phase_hint_by_variable: Vec<(u32, u32)>,
    clauses: Vec<Vec<u32>>,
    /// For each literal, the clauses to visit when it becomes false.
    watch_lists: Vec<Vec<u32>>,
    /// Whether each literal is true.
    is_literal_true: Vec<bool>,
    /// For each literal, whether the edges that it enables are currently in the graph.
    is_literal_in_graph: Vec<bool>,
    decision_level_by_variable: Vec<u32>,
    reason_clause_by_variable: Vec<u32>,
    trail: Vec<u32>,
    propagated_trail_len: usize,
    /// For each decision, the trail length and the number of conditional edges just before it was made. Backjumping restores
    /// both.
    backjump_points: Vec<(usize, usize)>,
    last_activity_bump_by_variable: Vec<u64>,
    activity_bump_count: u64,
    decision_queue: BinaryHeap<(u64, u32)>,
    conflict_count: u64,
    is_unsatisfiable: bool,
    seen_in_conflict_analysis: Vec<bool>,
    /// For each variable, whether it was assigned at decision level 0 and a conflict depended on it. Such variables belong to the
    /// unsatisfiable core.
    is_variable_in_unsat_core: Vec<bool>,
}

impl AcyclicitySolver {
    pub(super) fn new(topological_order: DynamicTopologicalOrder) -> Self {
        Self {
            topological_order,
            edges_by_literal: Vec::new(),
            phase_hint_by_variable: Vec::new(),
            clauses: Vec::new(),
            watch_lists: Vec::new(),
            is_literal_true: Vec::new(),
            is_literal_in_graph: Vec::new(),
            decision_level_by_variable: Vec::new(),
            reason_clause_by_variable: Vec::new(),
            trail: Vec::new(),
            propagated_trail_len: 0,
            backjump_points: Vec::new(),
            last_activity_bump_by_variable: Vec::new(),
            activity_bump_count: 0,
            decision_queue: BinaryHeap::new(),
            conflict_count: 0,
            is_unsatisfiable: false,
            seen_in_conflict_analysis: Vec::new(),
            is_variable_in_unsat_core: Vec::new(),
        }
    }

    /// Roughly how many bytes the variables and the learned clauses take.
    pub(super) fn memory_bytes(&self) -> u64 {
        const BYTES_PER_VARIABLE: u64 = 400;
        const BYTES_PER_CLAUSE: u64 = 150;
        self.phase_hint_by_variable.len() as u64 * BYTES_PER_VARIABLE
            + self.clauses.len() as u64 * BYTES_PER_CLAUSE
    }

    /// Adds a variable and returns its index. `phase_hint` is a pair of nodes `(a, b)` that guides decisions. When the solver has
    /// to guess the variable's value, it picks true if `a` precedes `b` in the current topological order.
    pub(super) fn add_variable(&mut self, phase_hint: (u32, u32)) -> u32 {
        let variable = self.phase_hint_by_variable.len() as u32;
        self.phase_hint_by_variable.push(phase_hint);
        self.decision_level_by_variable.push(0);
        self.reason_clause_by_variable.push(UNSET_REASON_CLAUSE);
        self.last_activity_bump_by_variable.push(0);
        self.seen_in_conflict_analysis.push(false);
        self.is_variable_in_unsat_core.push(false);
        for _ in 0..2 {
            self.edges_by_literal.push(Vec::new());
            self.watch_lists.push(Vec::new());
            self.is_literal_true.push(false);
            self.is_literal_in_graph.push(false);
        }
        self.decision_queue.push((0, variable));
        variable
    }

    /// Returns an unsatisfiable core: variables whose constraints cannot all be met. It holds every variable that took part in a
    /// conflict while solving, and those that forced their values, so it may not be minimal.
    pub(super) fn unsatisfiable_core(&self) -> Vec<u32> {
        let count = self.phase_hint_by_variable.len() as u32;
        let mut core: Vec<bool> = (0..count as usize)
            .map(|at| self.last_activity_bump_by_variable[at] > 0 || self.is_variable_in_unsat_core[at])
            .collect();
        let mut open: Vec<u32> = (0..count).filter(|variable| core[*variable as usize]).collect();
        while let Some(variable) = open.pop() {
            let reason = self.reason_clause_by_variable[variable as usize];
            let clause = self.clauses.get(reason as usize).map_or(&[][..], Vec::as_slice);
            for other in clause.iter().map(|literal| literal / 2) {
                if !std::mem::replace(&mut core[other as usize], true) {
                    open.push(other);
                }
            }
        }
        (0..count).filter(|variable| core[*variable as usize]).collect()
    }

    /// Undoes all decisions.
    pub(super) fn restart(&mut self) {
        self.backjump(0);
    }

    /// Whether the solver is at decision level 0, that is, no decision is in effect.
    fn is_at_level_zero(&self) -> bool {
        self.backjump_points.is_empty()
    }

    /// Adds an edge from node `from` to node `to` that is in the graph whenever `literal` is true. The solver must be at decision
    /// level 0.
    pub(super) fn add_edge(&mut self, literal: u32, from: u32, to: u32, steps_left: &mut u64) {
        debug_assert!(self.is_at_level_zero());
        self.edges_by_literal[literal as usize].push((from, to));
        if self.is_literal_in_graph[literal as usize]
            && let Err(cycle) = self.topological_order.insert_conditional_edge(from, to, literal, steps_left)
        {
            self.mark_unsatisfiable(&cycle);
        }
    }

    /// Adds a clause, which requires at least one of `literals` to be true. The solver must be at decision level 0.
    pub(super) fn add_clause(&mut self, literals: &[u32]) {
        debug_assert!(self.is_at_level_zero());
        let mut open: Vec<u32> =
            literals.iter().copied().filter(|literal| !self.is_false(*literal)).collect();
        open.sort_unstable();
        open.dedup();
        if open.iter().any(|literal| self.is_literal_true[*literal as usize]) {
            return;
        }
        match open[..] {
            [] => self.mark_unsatisfiable(literals),
            [only] => self.assign_literal(only, UNSET_REASON_CLAUSE),
            _ => {
                self.attach_clause(open);
            }
        }
    }

    fn attach_clause(&mut self, clause: Vec<u32>) -> u32 {
        let number = self.clauses.len() as u32;
        self.watch_lists[clause[0] as usize].push(number);
        self.watch_lists[clause[1] as usize].push(number);
        self.clauses.push(clause);
        number
    }

    fn mark_unsatisfiable(&mut self, literals: &[u32]) {
        self.is_unsatisfiable = true;
        for literal in literals {
            self.is_variable_in_unsat_core[(literal / 2) as usize] = true;
        }
    }

    fn is_false(&self, literal: u32) -> bool {
        self.is_literal_true[(literal ^ 1) as usize]
    }

    fn is_unassigned(&self, literal: u32) -> bool {
        !self.is_literal_true[literal as usize] && !self.is_false(literal)
    }

    fn assign_literal(&mut self, literal: u32, reason: u32) {
        let variable = (literal / 2) as usize;
        self.is_literal_true[literal as usize] = true;
        self.decision_level_by_variable[variable] = self.backjump_points.len() as u32;
        self.reason_clause_by_variable[variable] = reason;
        self.trail.push(literal);
    }

    /// Takes one solver step: propagates the assigned literals, then either learns from a conflict or makes the next decision.
    /// Subtracts the work done from `steps_left`.
    pub(super) fn run_one_iteration(&mut self, steps_left: &mut u64) -> SolverStatus {
        *steps_left = steps_left.saturating_sub(1);
        if self.is_unsatisfiable {
            return SolverStatus::Unsatisfiable;
        }
        if let Err(conflict) = self.propagate_all(steps_left) {
            self.conflict_count += 1;
            if self.is_at_level_zero() || conflict.is_empty() {
                self.mark_unsatisfiable(&conflict);
                return SolverStatus::Unsatisfiable;
            }
            self.learn_from_conflict(conflict, steps_left);
            if self.conflict_count.is_multiple_of(CONFLICTS_BETWEEN_SOLVER_RESTARTS) {
                self.restart();
            }
            return SolverStatus::Running;
        }
        while let Some((touch, variable)) = self.decision_queue.pop() {
            let literal = 2 * variable;
            if !self.is_unassigned(literal) || touch != self.last_activity_bump_by_variable[variable as usize]
            {
                continue;
            }
            let (first, second) = self.phase_hint_by_variable[variable as usize];
            let is_before = self.topological_order.position(first) < self.topological_order.position(second);
            self.backjump_points.push((self.trail.len(), self.topological_order.conditional_edge_count()));
            self.assign_literal(literal + u32::from(!is_before), UNSET_REASON_CLAUSE);
            return SolverStatus::Running;
        }
        SolverStatus::Satisfied
    }

    /// Propagates all pending literals through edges and clauses. The error is a conflicting clause.
    fn propagate_all(&mut self, steps_left: &mut u64) -> Result<(), Vec<u32>> {
        while let Some(literal) = self.trail.get(self.propagated_trail_len).copied() {
            self.propagated_trail_len += 1;
            for index in 0..self.edges_by_literal[literal as usize].len() {
                let (from, to) = self.edges_by_literal[literal as usize][index];
                debug_assert_ne!(literal, UNCONDITIONAL_EDGE_LITERAL);
                if let Err(cycle) =
                    self.topological_order.insert_conditional_edge(from, to, literal, steps_left)
                {
                    return Err(cycle.into_iter().map(|literal| literal ^ 1).collect());
                }
            }
            self.is_literal_in_graph[literal as usize] = true;
            self.propagate_false_literal(literal ^ 1, steps_left)?;
        }
        Ok(())
    }

    /// Performs unit propagation on the clauses that watch `literal`, which has just become false. The error is a clause whose
    /// literals are all false.
    fn propagate_false_literal(&mut self, literal: u32, steps_left: &mut u64) -> Result<(), Vec<u32>> {
        let watching = std::mem::take(&mut self.watch_lists[literal as usize]);
        let mut kept = Vec::with_capacity(watching.len());
        let mut conflict = None;
        for (at, number) in watching.iter().copied().enumerate() {
            *steps_left = steps_left.saturating_sub(1);
            let clause = &mut self.clauses[number as usize];
            if clause[0] == literal {
                clause.swap(0, 1);
            }
            if self.is_literal_true[clause[0] as usize] {
                kept.push(number);
                continue;
            }
            let truth = &self.is_literal_true;
            if let Some(other) = (2..clause.len()).find(|other| !truth[(clause[*other] ^ 1) as usize]) {
                clause.swap(1, other);
                self.watch_lists[clause[1] as usize].push(number);
                continue;
            }
            kept.push(number);
            let first = clause[0];
            if self.is_false(first) {
                conflict = Some(self.clauses[number as usize].clone());
                kept.extend(&watching[at + 1..]);
                break;
            }
            self.assign_literal(first, number);
        }
        self.watch_lists[literal as usize] = kept;
        conflict.map_or(Ok(()), Err)
    }

    /// Learns the first-UIP (unique implication point) clause, backjumps, and assigns the asserting literal.
    fn learn_from_conflict(&mut self, conflict: Vec<u32>, steps_left: &mut u64) {
        let current = self.backjump_points.len() as u32;
        let mut learned = vec![0];
        let mut open = 0;
        let mut index = self.trail.len();
        let mut clause = conflict;
        let uip = loop {
            for literal in clause {
                *steps_left = steps_left.saturating_sub(1);
                let variable = literal / 2;
                if self.decision_level_by_variable[variable as usize] == 0 {
                    self.is_variable_in_unsat_core[variable as usize] = true;
                    continue;
                }
                if self.seen_in_conflict_analysis[variable as usize] {
                    continue;
                }
                self.seen_in_conflict_analysis[variable as usize] = true;
                self.bump_activity(variable);
                if self.decision_level_by_variable[variable as usize] == current {
                    open += 1;
                } else {
                    learned.push(literal);
                }
            }
            // Find the most recent literal of this level that the conflict depends on.
            let literal = loop {
                index -= 1;
                let literal = self.trail[index];
                if self.seen_in_conflict_analysis[(literal / 2) as usize] {
                    break literal;
                }
            };
            open -= 1;
            if open == 0 {
                break literal;
            }
            self.seen_in_conflict_analysis[(literal / 2) as usize] = false;
            let reason = self.reason_clause_by_variable[(literal / 2) as usize];
            clause =
                self.clauses[reason as usize].iter().copied().filter(|other| *other != literal).collect();
        };
        learned[0] = uip ^ 1;
        for literal in &learned {
            self.seen_in_conflict_analysis[(*literal / 2) as usize] = false;
        }
        let level_of = |literal: &u32| self.decision_level_by_variable[(*literal / 2) as usize];
        let back = learned[1..].iter().map(level_of).max().unwrap_or(0);
        if let Some(second) = (1..learned.len()).max_by_key(|at| level_of(&learned[*at])) {
            learned.swap(1, second);
        }
        self.backjump(back as usize);
        let asserted = learned[0];
        let reason = if learned.len() == 1 { UNSET_REASON_CLAUSE } else { self.attach_clause(learned) };
        self.assign_literal(asserted, reason);
    }

    fn bump_activity(&mut self, variable: u32) {
        self.activity_bump_count += 1;
        self.last_activity_bump_by_variable[variable as usize] = self.activity_bump_count;
    }

    fn backjump(&mut self, level: usize) {
        let Some((trail, edges)) = self.backjump_points.get(level).copied() else { return };
        self.backjump_points.truncate(level);
        self.topological_order.truncate_conditional_edges(edges);
        for literal in self.trail.drain(trail..) {
            self.is_literal_true[literal as usize] = false;
            self.is_literal_in_graph[literal as usize] = false;
            let variable = literal / 2;
            self.decision_queue.push((self.last_activity_bump_by_variable[variable as usize], variable));
        }
        self.propagated_trail_len = self.propagated_trail_len.min(trail);
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::graph::{EdgeList, Graph};
    use super::*;

    /// Decides satisfiability by brute force.
    fn is_possible(nodes: u32, edges: &[Vec<(u32, u32)>], clauses: &[Vec<u32>]) -> bool {
        let variables = edges.len() / 2;
        (0..1_u32 << variables).any(|choice| {
            let is_true = |literal: u32| (choice >> (literal / 2)) & 1 == literal & 1;
            let chosen = (0..edges.len() as u32).filter(|literal| is_true(*literal));
            let pairs: Vec<(u32, u32)> = chosen.flat_map(|literal| edges[literal as usize].clone()).collect();
            let mut reach = vec![0_u32; nodes as usize];
            for _ in 0..nodes {
                for (from, to) in &pairs {
                    reach[*from as usize] |= 1 << to | reach[*to as usize];
                }
            }
            (0..nodes).all(|node| reach[node as usize] & 1 << node == 0)
                && clauses.iter().all(|clause| clause.iter().any(|literal| is_true(*literal)))
        })
    }

    #[test]
    fn the_solver_agrees_with_brute_force() {
        let mut random = 11_u64;
        let mut draw = |below: u32| {
            random = random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
            (random >> 33) as u32 % below
        };
        let mut possible = 0;
        let rounds: u32 = testkit::pick_by_test_depth(600, 3_000);
        for _ in 0..rounds {
            let nodes = 3 + draw(5);
            let order: Vec<u32> = (0..nodes).collect();
            let graph = Graph::new(nodes, EdgeList::default());
            let mut solver = AcyclicitySolver::new(DynamicTopologicalOrder::new(graph, &order));
            let variables = 1 + draw(8);
            let mut edges = vec![Vec::new(); 2 * variables as usize];
            let mut clauses: Vec<Vec<u32>> = Vec::new();
            for variable in 0..variables {
                solver.add_variable((draw(nodes), draw(nodes)));
                for literal in [2 * variable, 2 * variable + 1] {
                    for _ in 0..1 + draw(2) {
                        let pair = (draw(nodes), draw(nodes));
                        edges[literal as usize].push(pair);
                        solver.add_edge(literal, pair.0, pair.1, &mut u64::MAX.clone());
                    }
                }
            }
            // Use two rounds, because the search adds constraints lazily.
            for round in 0..2 {
                for _ in 0..draw(4) {
                    let clause: Vec<u32> = (0..1 + draw(3)).map(|_| draw(2 * variables)).collect();
                    solver.add_clause(&clause);
                    clauses.push(clause);
                }
                if round == 1 {
                    let (literal, pair) = (draw(2 * variables), (draw(nodes), draw(nodes)));
                    edges[literal as usize].push(pair);
                    solver.add_edge(literal, pair.0, pair.1, &mut u64::MAX.clone());
                }
                let end = loop {
                    match solver.run_one_iteration(&mut u64::MAX.clone()) {
                        SolverStatus::Running => {}
                        end => break end,
                    }
                };
                let expected = is_possible(nodes, &edges, &clauses);
                assert_eq!(end == SolverStatus::Satisfied, expected);
                possible += u32::from(expected);
                solver.restart();
            }
        }
        assert!(possible > rounds / 6, "{possible}");
    }
}
