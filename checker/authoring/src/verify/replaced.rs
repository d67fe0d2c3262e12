//! Finds settings in a suite that a later call replaces, as in `.requests(a).requests(b)`.
//!
//! Some of the simulator's builder methods add to a list and others set a value, and their names do
//! not say which. Overriding what a function has returned, as in `contract().faults(…)`, or
//! overriding it under a condition, is how scenarios vary a specification, and is not reported.

use std::collections::{BTreeMap, BTreeSet};
use std::{fs, mem};

use syn::visit::{self, Visit};
use syn::{Block, Expr, ExprAssign, ExprMethodCall, Ident, ImplItemFn, Local, Pat};

use course::model::{Course, Exercise};
use course::rust_source::modules;

/// The builder methods that set a value. Those that are joined by `/` set the same one.
const SETTINGS: &str = "\
    after_recovery also_with_interrupted_calls assuming before_sending client_patience \
    clients/one_client_per_node connections crashes/crashes_of delay detour_runs detours down_for \
    drift duplicates_after duplication expecting explore extended_search faults holds \
    interleaved_runs judged largest_requests lasting liars lies lives loss machine_losses \
    many_operations max_backlog max_events_per_second max_latency max_nodes max_requests \
    max_steady_requests messages_per_operation most_faults must_serve nodes/names not_before \
    one_way_partitions only only_from operation_is_a operations other_sizes partition_for \
    partitions pause_for pauses/pauses_of promise reads requests runs safe_with_clients \
    safe_with_requests schedules seeds shrink_inside skew spacing state_is_bounded_at state_size states step_is_a steps success timeouts warm_up what_if \
    when/as_long_as/despite_faults workload workloads";

/// These turn a specification into a scenario, which has settings of its own.
const CONVERSIONS: [&str; 2] = ["scenario", "standard"];

/// A warning for each replaced setting in the exercise's suite, its debrief, and their modules.
pub fn warnings(course: &Course, exercise: &Exercise) -> Vec<String> {
    let mut files = BTreeSet::new();
    for top in ["tests/grade.rs", "debrief.rs"] {
        let top = exercise.relative(&course.root, &exercise.folder.join(top));
        files.extend(modules::below(&course.root, &top));
        files.insert(top);
    }

    let mut warnings = Vec::new();
    for file in files {
        // The compiler reports a file that cannot be read or parsed.
        let code = fs::read_to_string(course.root.join(&file)).unwrap_or_default();
        warnings.extend(replacements(&code).iter().map(|found| found.warning(&file)));
    }
    warnings
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Call {
    line: usize,
    method: String,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Replacement {
    earlier: Call,
    later: Call,
}

impl Replacement {
    fn warning(&self, file: &str) -> String {
        let Replacement { earlier, later } = self;
        let advice = match later.method.as_str() {
            "requests" | "reads" => {
                "To send both kinds of request, choose between them in one function, for example \
                 with `g.random().chance(0.5)`."
            }
            _ => "Combine the two calls, or remove one.",
        };
        format!(
            "`{file}:{}`: this `.{}(…)` replaces the `.{}(…)` on line {}, instead of adding to it. \
             {advice}",
            later.line, later.method, earlier.method, earlier.line
        )
    }
}

fn replacements(code: &str) -> BTreeSet<Replacement> {
    let mut search = Search::default();
    if let Ok(file) = syn::parse_file(code) {
        search.visit_file(&file);
    }
    search
        .found
        .retain(|found| !search.own_methods.contains(&found.later.method));
    search.found
}

fn setting(method: &str) -> Option<&'static str> {
    let mut settings = SETTINGS.split(' ');
    settings.find(|methods| methods.split('/').any(|known| known == method))
}

#[derive(Default)]
struct Search {
    /// The calls that have built each variable of the current block.
    variables: BTreeMap<String, Vec<Call>>,
    /// Methods are recognized by name, so those that the file defines may not be the simulator's.
    own_methods: BTreeSet<String>,
    found: BTreeSet<Replacement>,
}

impl Search {
    /// The calls that have built a value, in order.
    fn calls(&self, value: &Expr) -> Vec<Call> {
        match value {
            Expr::MethodCall(last) if !CONVERSIONS.iter().any(|name| last.method == name) => {
                // The original of a clone keeps its settings, and may still be used.
                if last.method == "clone" {
                    return Vec::new();
                }
                let mut calls = self.calls(&last.receiver);
                calls.push(call(&last.method));
                calls
            }
            Expr::Paren(inner) => self.calls(&inner.expr),
            _ => variable(value)
                .and_then(|name| self.variables.get(&name).cloned())
                .unwrap_or_default(),
        }
    }
}

impl<'ast> Visit<'ast> for Search {
    fn visit_expr_method_call(&mut self, expression: &'ast ExprMethodCall) {
        let later = call(&expression.method);
        if let Some(changed) = setting(&later.method) {
            let mut before = self.calls(&expression.receiver).into_iter();
            if let Some(earlier) = before.rfind(|call| setting(&call.method) == Some(changed)) {
                self.found.insert(Replacement { earlier, later });
            }
        }
        visit::visit_expr_method_call(self, expression);
    }

    fn visit_local(&mut self, local: &'ast Local) {
        visit::visit_local(self, local);
        let pattern = match &local.pat {
            Pat::Type(typed) => &*typed.pat,
            untyped => untyped,
        };
        if let (Pat::Ident(name), Some(value)) = (pattern, &local.init) {
            self.variables
                .insert(name.ident.to_string(), self.calls(&value.expr));
        }
    }

    fn visit_expr_assign(&mut self, assignment: &'ast ExprAssign) {
        visit::visit_expr_assign(self, assignment);
        if let Some(name) = variable(&assignment.left) {
            self.variables.insert(name, self.calls(&assignment.right));
        }
    }

    // An inner block or an arm may not run, so the earlier settings can still take effect.
    fn visit_block(&mut self, block: &'ast Block) {
        let outer = mem::take(&mut self.variables);
        visit::visit_block(self, block);
        self.variables = outer;
    }

    fn visit_arm(&mut self, arm: &'ast syn::Arm) {
        let outer = mem::take(&mut self.variables);
        visit::visit_arm(self, arm);
        self.variables = outer;
    }

    fn visit_impl_item_fn(&mut self, method: &'ast ImplItemFn) {
        self.own_methods.insert(method.sig.ident.to_string());
        visit::visit_impl_item_fn(self, method);
    }
}

fn call(method: &Ident) -> Call {
    Call {
        line: method.span().start().line,
        method: method.to_string(),
    }
}

fn variable(expression: &Expr) -> Option<String> {
    match expression {
        Expr::Path(name) => name.path.get_ident().map(Ident::to_string),
        _ => None,
    }
}
