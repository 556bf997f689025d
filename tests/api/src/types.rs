//! Prints types and signatures. Module paths, lifetimes and parameter names are left out, so that moving an item between private
//! modules or renaming a parameter does not change a listing.

use rustdoc_types::{
    AssocItemConstraintKind, FunctionSignature, GenericArg, GenericArgs, GenericBound, Path, Term, Type,
};

pub fn join(items: impl IntoIterator<Item = String>) -> String {
    Vec::from_iter(items).join(", ")
}

pub fn print(ty: &Type) -> String {
    match ty {
        Type::ResolvedPath(resolved) => path(resolved),
        Type::Generic(name) | Type::Primitive(name) => name.clone(),
        Type::DynTrait(object) => {
            format!("dyn {}", Vec::from_iter(object.traits.iter().map(|it| path(&it.trait_))).join(" + "))
        }
        Type::ImplTrait(all) => format!("impl {}", bounds(all)),
        Type::FunctionPointer(function) => format!("fn{}", signature(&function.sig)),
        Type::Tuple(parts) => format!("({})", join(parts.iter().map(print))),
        Type::Slice(element) => format!("[{}]", print(element)),
        Type::Array { type_, len } => format!("[{}; {len}]", print(type_)),
        Type::BorrowedRef { is_mutable, type_, .. } => {
            format!("&{}{}", if *is_mutable { "mut " } else { "" }, print(type_))
        }
        Type::RawPointer { is_mutable, type_ } => {
            format!("*{} {}", if *is_mutable { "mut" } else { "const" }, print(type_))
        }
        Type::QualifiedPath { name, self_type, .. } => format!("{}::{name}", print(self_type)),
        Type::Pat { type_, .. } => print(type_),
        Type::Infer => "_".to_owned(),
    }
}

pub fn path(path: &Path) -> String {
    let name = path.path.rsplit("::").next().unwrap_or_default();
    let arguments = match path.args.as_deref() {
        Some(GenericArgs::Parenthesized { inputs, output }) => {
            return format!("{name}{}", call(inputs, output.as_ref()));
        }
        Some(GenericArgs::AngleBracketed { args, constraints }) => {
            let types = args.iter().filter_map(|argument| match argument {
                GenericArg::Type(ty) => Some(print(ty)),
                GenericArg::Const(constant) => Some(constant.expr.clone()),
                GenericArg::Lifetime(_) | GenericArg::Infer => None,
            });
            join(types.chain(constraints.iter().map(|constraint| match &constraint.binding {
                AssocItemConstraintKind::Equality(Term::Type(ty)) => {
                    format!("{} = {}", constraint.name, print(ty))
                }
                _ => constraint.name.clone(),
            })))
        }
        Some(GenericArgs::ReturnTypeNotation) | None => String::new(),
    };
    if arguments.is_empty() { name.to_owned() } else { format!("{name}<{arguments}>") }
}

pub fn bounds(bounds: &[GenericBound]) -> String {
    let traits = bounds.iter().filter_map(|bound| match bound {
        GenericBound::TraitBound { trait_, .. } => Some(path(trait_)),
        GenericBound::Outlives(_) | GenericBound::Use(_) => None,
    });
    Vec::from_iter(traits).join(" + ")
}

pub fn signature(signature: &FunctionSignature) -> String {
    call(signature.inputs.iter().map(|(_, ty)| ty), signature.output.as_ref())
}

fn call<'a>(inputs: impl IntoIterator<Item = &'a Type>, output: Option<&Type>) -> String {
    let result = output.map(|ty| format!(" -> {}", print(ty))).unwrap_or_default();
    format!("({}){result}", join(inputs.into_iter().map(print)))
}
